"""An operator follows the advice on PostgreSQL under Patroni: in the fault that it is for, and in the most similar one."""
import json
import signal
import time
from typing import Any, Callable, Optional

from obedient import RiskyStep
from postgres_advice import BRIEF_PAGES, SECONDS, confirmed
from postgres_console import accepts_writes, count_leaders, query, rows_if_up, save_data, saved_writes, shell, stored_writes
from printed_steps import allows, await_fault, await_step, await_text, command, read_runbook, statement, step
from rig.machines import OBSERVER_ADDRESS, Machine
from rig.patroni import Cluster, is_etcd_healthy, request
from rig.postgres import Postgres, Settings, Upstream, members_entry, postgres_config
from rig.proxies import tell_haproxy
from rig.waiting import until
from scene import Scene, setup

PAGES = BRIEF_PAGES + " PostgresNoFailoverCandidate PostgresDcsWithoutQuorum"
PATRONICTL = "patronictl -c /etc/patroni/config.yml "


def start(scene: Scene, **keys: Any) -> tuple[Cluster, Machine, Machine]:
    cluster = Cluster(scene.machines("db1 db2", "postgres"), store=[scene.machine("store")], **keys)
    cluster.start()
    return cluster, *cluster.members


def watch(scene: Scene, cluster: Cluster, other_site: Optional[Settings] = None) -> None:
    sites = [cluster.exporter_entry() | {"site": "here", "expected_members": 2}, *filter(None, [other_site])]
    scene.watch("postgres-ha", postgres_config(*sites, watch={"canary_interval": "3s"}), cluster.client(persistent=False))
    until("there is a candidate",
          lambda: scene.exporter.scrape().get("postgres_ha_patroni_failover_candidates", target_site="here"))


def all_on_one_timeline(cluster: Cluster) -> bool:
    members = json.loads(request(cluster.members[-1], "/cluster"))["members"]
    timelines = {member.get("timeline") if member["state"] in ("running", "streaming") else None for member in members}
    return len(timelines) == 1 and None not in timelines


def resume(cluster: Cluster, is_saved: Callable[[], bool] = lambda: False) -> list[RiskyStep]:
    return step("resume", r"[Rr]un `?patronictl (-c \S+ )?resume",
                lambda text: shell(cluster.members[-1], command(text, PATRONICTL + "resume")),
                cause="Patroni is paused", runbook="PostgresFailoverPaused",
                checks={"on the same timeline": lambda: is_saved() or all_on_one_timeline(cluster)})


def switch_over(leader: Machine, candidate: Machine) -> bool:
    """Follows the procedure, and returns whether its check has allowed the switchover."""
    text = read_runbook("PostgresPendingRestart")
    if (candidate.name, "streaming") not in [row[:2] for row in query(leader, statement(text, "select application_name, state"))]:
        return False
    shell(leader, command(text, PATRONICTL + "switchover"), candidate.name)
    return True


@setup(follows="start-etcd resume", up=1, may_page=PAGES, seconds=SECONDS)
def pg_advice_patroni(scene: Scene) -> None:
    """In turn: the only etcd dies, Patroni is left paused, and the standby is restarted, cloned and switched over to."""
    cluster, leader, standby = start(scene)
    watch(scene, cluster)
    scene.obey(*step("start-etcd", r"\b[Ss]tart (only )?etcd", lambda _: scene["store"].start("etcd")), *resume(cluster),
               leaders=lambda: count_leaders(leader, standby))
    scene["store"].kill("etcd")
    await_step(scene, "start-etcd")
    until("Patroni accepts the pause", lambda: shell(leader, PATRONICTL + "pause"), pause=3)
    await_step(scene, "resume")
    leader, standby = (leader, standby) if cluster.leader() is leader else (standby, leader)
    for runbook, verb in (("PostgresPendingRestart", "restart"), ("PostgresSiteWithoutStandby", "reinit")):
        ((since,),) = query(standby, "select pg_postmaster_start_time()")
        shell(leader, command(read_runbook(runbook), PATRONICTL + verb), standby.name)
        until(f"the standby streams after the {verb}",
              lambda: query(standby, "select pg_postmaster_start_time()") != [(since,)] and cluster.is_complete())
    assert switch_over(leader, standby), "the check has refused a healthy standby"
    until("the client uses the new leader", lambda: accepts_writes(standby) and cluster.is_complete() and scene.client.is_steady(2))


@setup(follows="save resume", up=1, may_page=PAGES + " PostgresDataLost PostgresMemberDiverged", seconds=SECONDS)
def pg_advice_paused_for_lost_commits(scene: Scene) -> None:
    """Patroni was paused after a failover, because only the former leader has the last commits."""
    rewindable = {"postgresql": {"parameters": {"unix_socket_directories": ".."}}}  # pg_rewind fails at a socket among the data.
    cluster, old, new = start(scene, local_settings={"db1": rewindable, "db2": rewindable})
    watch(scene, cluster)
    replication = f"to {new.address} ipproto tcp sport 5432"
    old.drop(replication)
    cut = time.monotonic()
    until("some writes are not replicated", lambda: scene.client.successes(cut) > 8)
    old.kill("patroni")
    until("the standby leads", lambda: accepts_writes(new))
    old.stop_dropping(replication)
    shell(new, PATRONICTL + "pause --wait")
    old.start("patroni")
    until("the former leader is listed", lambda: old.name in cluster.roles())
    saved: set[int] = set()

    def save(text: str) -> None:
        save_data(old, text)
        saved.update(saved_writes(old))
        old.start("patroni")

    scene.obey(*step("save", r"\[save its data\]", save, cause="Patroni is paused", runbook="PostgresFailoverPaused",
                     checks={"on the same timeline": lambda: not all_on_one_timeline(cluster)}),
               *resume(cluster, lambda: bool(saved)),
               leaders=lambda: count_leaders(old, new), lost_writes=lambda: len(confirmed(scene) - stored_writes(old, new) - saved))
    await_step(scene, "resume")
    until("the former leader follows", cluster.is_complete)


def replace_hung_leader(leader: Machine, standby: Machine) -> list[RiskyStep]:
    def streams() -> bool:
        return rows_if_up(standby, "select status from pg_stat_wal_receiver") == [("streaming",)]

    return [*step("switch-over", "Switch over to another member",
                  lambda _: shell(standby, PATRONICTL + "switchover --candidate db2")),
            *step("kill", "systemctl kill -s KILL patroni", lambda _: leader.kill("patroni"), cause="new sessions hang",
                  runbook="PostgresHungPostmaster", checks={"from pg_stat_wal_receiver": streams})]


def stop_postmaster(machine: Machine) -> None:
    shell(machine, "kill -STOP $(head -1 data/postmaster.pid)")


@setup(follows="kill", up=1, may_page=PAGES, seconds=SECONDS)
def pg_advice_hung_leader(scene: Scene) -> None:
    """The leader's postmaster hangs for good, while Patroni keeps its lock."""
    cluster, leader, standby = start(scene)
    watch(scene, cluster)
    scene.obey(*replace_hung_leader(leader, standby), leaders=lambda: count_leaders(leader, standby))
    stop_postmaster(leader)
    await_step(scene, "kill")


@setup(up=0, served=False, seconds=SECONDS)
def pg_advice_hung_last_member(scene: Scene) -> None:
    """The standby has stopped, so there is no switchover. Then the leader's postmaster hangs."""
    cluster, leader, standby = start(scene)
    watch(scene, cluster)
    standby.stop("patroni")
    assert not switch_over(leader, standby), "the check has allowed a switchover to a stopped standby"
    scene.obey(*replace_hung_leader(leader, standby))
    stop_postmaster(leader)
    await_fault(scene, "new sessions hang")


@setup(up=1, may_page="PostgresNoLeader PostgresNoFailoverCandidate", seconds=SECONDS)
def pg_advice_slow_promotion(scene: Scene) -> None:
    """An automatic failover takes eight seconds from the election to the promotion, and another site has a standby."""
    cluster, old, new = start(scene, local_settings={"db2": {"postgresql": {"pre_promote": "sleep 8"}}})
    remote = Postgres(scene.machine("db3", "postgres"), follows=Upstream(old.address))
    remote.set("primary_conninfo", f"host={old.address},{new.address} user=postgres target_session_attrs=read-write")
    watch(scene, cluster, members_entry(remote, site="there"))
    scene.obey(*step("promote", r"(?<!not )\b[Pp]romote (that member|\S*db3)", lambda _: query(remote.host, "select pg_promote()")),
               leaders=lambda: count_leaders(old, new, remote.host))
    # Patroni's own failover may lose the last commit, which is not the fault of the advice.
    scene.client.stop()
    old.kill("patroni")
    until("the standby leads", lambda: accepts_writes(new))
    scene.client = cluster.client()


def replace_etcd_member(damaged: Machine, others: list[Machine]) -> bool:
    """Follows the runbook, and returns whether its check has allowed the step. So do the next functions."""
    text = read_runbook("PostgresDcsMemberDown")
    endpoints = ",".join(other.endpoint(2379) for other in others)

    def etcdctl(start: str, member_id: str = "", ending: str = "") -> str:
        line = command(text, "etcdctl " + start).replace("ID", member_id).replace("NAME", damaged.name)
        return shell(damaged, f"ETCDCTL_ENDPOINTS={endpoints} " + line.replace("URL", "http://" + damaged.endpoint(2380)) + ending)

    if not allows(text, {"reports all others as healthy":
                         lambda: etcdctl("endpoint health", ending=" 2>&1 || true").count("is healthy") == len(others)}):
        return False
    member_id = next(row.split(",")[0] for row in etcdctl("member list").splitlines() if f" {damaged.name}," in row)
    until("the member is removed", lambda: etcdctl("member remove", member_id), 30, pause=5)
    damaged.stop("etcd")
    damaged.run("mv", "etcd", "etcd.damaged")
    until("the member is added", lambda: etcdctl("member add"), 30, pause=5)
    damaged.add_service("etcd", ["env", command(text, "ETCD_INITIAL_CLUSTER_STATE="), *damaged.services["etcd"].command])
    return True


def restart_patroni(member: Machine) -> bool:
    text = read_runbook("PostgresTargetSilent")
    if not allows(text, {"It returns `t`: run `systemctl restart patroni`":
                         lambda: query(member, statement(text, "select pg_is_in_recovery")) == [(True,)]}):
        return False
    member.restart("patroni")
    return True


def is_silent(proxy: Machine) -> bool:
    try:
        return not tell_haproxy(proxy, "show stat")
    except TimeoutError:
        return True


def restart_haproxy(proxy: Machine) -> bool:
    text = read_runbook("PostgresWriteRouteDown")
    if not allows(text, {"prints nothing on its own machine": lambda: is_silent(proxy)}):
        return False
    validation = command(text, "haproxy -c").removesuffix(" && systemctl restart haproxy")
    shell(proxy, validation.replace("/etc/haproxy/haproxy.cfg", "haproxy.conf"))
    proxy.restart("haproxy")
    return True


@setup(up=1, may_page=PAGES, seconds=SECONDS)
def pg_advice_repairs(scene: Scene) -> None:
    """In turn: HAProxy is cut off and then hangs, a standby's Patroni hangs, and two etcd members fail, one for good."""
    members, third = scene.machines("db1 db2", "postgres"), scene.machine("third")
    cluster = Cluster(members, store=[*members, third], proxies=[third])
    cluster.start()
    watch(scene, cluster)
    scene.obey(leaders=lambda: count_leaders(*members))
    leader, standby = members

    statistics = f"to {OBSERVER_ADDRESS} ipproto tcp sport 7000"
    third.drop(statistics)
    assert not restart_haproxy(third), "the check has allowed a restart of a working HAProxy"
    third.stop_dropping(statistics)
    third.freeze("haproxy")
    await_text(scene, "this HAProxy does not respond")
    assert restart_haproxy(third), "the check has refused a hung HAProxy"

    assert not restart_patroni(leader), "the check has allowed a restart of the leader"
    standby.send_signal("patroni", signal.SIGSTOP)
    assert restart_patroni(standby), "the check has refused a standby"
    until("the standby streams again", lambda: request(standby, "/replica") and cluster.is_complete())

    third.kill("etcd")
    shell(third, "for file in etcd/member/wal/*.wal; do echo damaged >$file; done")
    third.start("etcd")
    standby.stop("etcd")
    assert not replace_etcd_member(third, members), "the check has allowed a replacement without a majority"
    standby.start("etcd")
    until("the member is replaced", lambda: replace_etcd_member(third, members))
    until("all members are healthy", lambda: all(map(is_etcd_healthy, cluster.store)))
    until("the client is served", lambda: cluster.is_complete() and scene.client.is_steady(2))
