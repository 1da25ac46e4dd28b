"""An operator follows the runbooks for a cluster with no leader, two leaders or a full etcd, and tries the most similar faults."""
import json
import re
import signal

import patroni_advice
import postgres_advice
from patroni_advice import PAGES, PATRONICTL
from postgres_advice import SECONDS, confirmed
from postgres_console import accepts_writes, count_leaders, query, rows_if_up, save_data, saved_writes, shell, stored_writes
from printed_steps import allows, await_text, command, read_runbook, says, statement
from rig.machines import Machine
from rig.patroni import Cluster, is_etcd_healthy, request
from rig.postgres import Postgres, Upstream, members_entry
from rig.waiting import http, until
from scene import Scene, reports_of, setup

MAXIMUM_LAG_BYTES = 1 << 20  # This is Patroni's default for maximum_lag_on_failover.


def await_client(scene: Scene) -> None:
    until("the client is served", lambda: scene.client.is_steady(2), 90)


def page_says(scene: Scene, words: str) -> bool:
    """Leaves out the alerts, which outlast their cause."""
    return says(json.dumps([report["now"] for report in reports_of(scene.exporter)]), words)


# No leader

def none_was_promoted(*machines: Machine) -> bool:
    return all(rows_if_up(machine, "select pg_is_in_recovery()") != [(False,)] for machine in machines)


def lists_leader(member: Machine) -> bool:
    return "Leader" in shell(member, PATRONICTL + "list")


def start_leader(leader: Machine, *others: Machine) -> bool:
    """Follows the runbook, and returns whether its checks have allowed the step. So do the functions for the other steps."""
    text = read_runbook("PostgresNoLeader")
    if not allows(text, {"no other member or site has taken over": lambda: none_was_promoted(*others)}):
        return False
    leader.start(command(text, "systemctl start").split()[-1])
    return True


def force_failover(old: Machine, candidate: Machine, *other_site: Machine) -> bool:
    text = read_runbook("PostgresNoLeader")
    if not allows(text, {"must show no Leader": lambda: not lists_leader(candidate),
                         "at its console that the old leader is off": lambda: not old.is_on,
                         "no other site has been promoted": lambda: none_was_promoted(*other_site)}):
        return False
    shell(candidate, command(text, PATRONICTL + "failover") + " --force", candidate.name)
    return True


def fall_behind(leader: Machine, standby: Machine) -> None:
    """Returns once Patroni knows that the standby is too far behind for an automatic failover."""
    leader.drop(f"to {standby.address} ipproto tcp sport 5432")
    query(leader, f"select pg_logical_emit_message(true, 'filler', repeat('x', {3 * MAXIMUM_LAG_BYTES}))")
    until("Patroni knows the lag", lambda: any(member.get("lag", 0) > MAXIMUM_LAG_BYTES
                                               for member in json.loads(request(standby, "/cluster"))["members"]), 60)


def await_lock_expiry(scene: Scene, standby: Machine) -> None:
    until("the leader lock expires", lambda: not lists_leader(standby), 90, pause=3)
    await_text(scene, "it is too far behind")


@setup(up=1, may_page=PAGES + " PostgresDataLost", seconds=SECONDS)
def pg_advice_no_leader(scene: Scene) -> None:
    """In turn: both members are stopped, the leader of a lagging standby is cut off, and it loses power."""
    cluster, old, new = patroni_advice.start(scene)
    patroni_advice.watch(scene, cluster)
    given_up: set[int] = set()
    scene.obey(leaders=lambda: count_leaders(old, new),
               lost_writes=lambda: len(confirmed(scene) - stored_writes(old, new) - given_up))

    new.stop("patroni")
    old.stop("patroni")
    await_text(scene, "was shut down cleanly|refuses connections")
    assert start_leader(old, new), "the check has refused to start the only leader"
    await_client(scene)
    new.start("patroni")
    replicated = confirmed(scene)
    until("the standby catches up", lambda: cluster.is_complete() and replicated <= stored_writes(new), 90)

    fall_behind(old, new)
    assert not force_failover(old, new), "the checks have allowed a failover beside a healthy leader"
    # Without its Patroni, the leader loses its lock and still accepts writes.
    old.send_signal("patroni", signal.SIGKILL)
    old.disconnect()
    await_lock_expiry(scene, new)
    assert accepts_writes(old), "the leader has not outlived its Patroni"
    assert not force_failover(old, new), "the checks have allowed a failover beside a leader that is only cut off"

    old.lose_power()
    given_up.update(confirmed(scene) - replicated)  # The runbook has the owner agree to the loss of what the standby lacks.
    assert force_failover(old, new), "the checks have refused a failover although the leader is off"
    await_client(scene)
    assert not start_leader(old, new), "the check has allowed starting a leader that was replaced"


@setup(up=0, served=False, seconds=SECONDS)
def pg_advice_other_site_took_over(scene: Scene) -> None:
    """The leader of a lagging standby dies, and another site is promoted behind a broken link."""
    cluster, old, standby = patroni_advice.start(scene)
    remote = Postgres(scene.machine("db3", "postgres"), follows=Upstream(old.address))
    patroni_advice.watch(scene, cluster, members_entry(remote, site="there"))
    scene.obey(leaders=lambda: count_leaders(old, standby, remote.host))
    fall_behind(old, standby)
    remote.host.disconnect()
    old.kill("patroni")
    postgres_advice.promote(remote)
    await_text(scene, "refuses connections")
    assert not start_leader(old, standby, remote.host), "the check has allowed starting a leader beside the other site's"
    old.lose_power()
    await_lock_expiry(scene, standby)
    assert not force_failover(old, standby, remote.host), "the checks have allowed a failover beside the other site's leader"


def promote_manually(old: Machine, standby: Machine) -> bool:
    text = read_runbook("PostgresNoLeader")
    if not allows(text, {"Without a failover manager, confirm at its console that the old leader is off": lambda: not old.is_on}):
        return False
    query(standby, statement(text, "select pg_promote"))
    return True


@setup(up=1, may_page="PostgresNoLeader PostgresNoFailoverCandidate", seconds=SECONDS)
def pg_advice_manual_failover(scene: Scene) -> None:
    """In turn: the leader of a pair without a failover manager is cut off, and it loses power."""
    old, standby = postgres_advice.pair(scene, {"wal_receiver_timeout": "5s"})
    old.set("synchronous_standby_names", standby.name)
    postgres_advice.watch(scene, old, standby)
    postgres_advice.obey(scene, [], old, standby)
    old.host.disconnect()
    await_text(scene, "db2: no failover manager is configured")
    assert not promote_manually(old.host, standby.host), "the check has allowed a promotion beside a leader that is only cut off"
    old.host.lose_power()
    assert promote_manually(old.host, standby.host), "the check has refused a promotion although the leader is off"
    await_client(scene)


# Two leaders

def names_two_leaders(scene: Scene) -> bool:
    return page_says(scene, "accepts writes at the same time as another member")


def cut_power(scene: Scene, victim: Machine) -> bool:
    """The operator cannot log in to the victim, so only the status page tells whether there are two leaders."""
    text = read_runbook("PostgresSplitBrain")
    if not (says(text, "cut its power") and allows(text, {"the status page still names two": lambda: names_two_leaders(scene)})):
        return False
    victim.lose_power()
    if says(text, "boot it again only with its network disconnected"):
        victim.at_boot.append(victim.disconnect)
    return True


# The fenced side has the higher timeline, so its writes are reported as those of a timeline that was given up.
@setup(up=1, pages="PostgresSplitBrain", may_page="PostgresDataLost PostgresNoFailoverCandidate", seconds=SECONDS)
def pg_advice_power_cut(scene: Scene) -> None:
    """One of two leaders allows no login. A second operator is paged after the first has cut its power."""
    leader, rival = postgres_advice.pair(scene)
    # The client prefers the rival, and would return to it after a boot.
    postgres_advice.watch(scene, rival, leader)
    postgres_advice.promote(rival)
    until("the client writes to the rival", lambda: stored_writes(rival.host) - stored_writes(leader.host), 60)
    await_text(scene, "two members accepted writes")
    assert cut_power(scene, rival.host), "the check has refused although there are two leaders"
    until("the status page names one leader", lambda: not names_two_leaders(scene), 60)
    assert not cut_power(scene, leader.host), "the check has allowed cutting the power of the only leader"

    fenced = confirmed(scene)
    rival.host.boot()
    until("the fenced server has started at boot", lambda: accepts_writes(rival.host), 60)
    until("the client continues to write", lambda: len(confirmed(scene) - fenced) > 3, 60)
    save_data(rival.host, read_runbook("PostgresSplitBrain"))
    saved = saved_writes(rival.host)
    assert max(saved) <= max(fenced) + 1, "the client has written to the fenced server"
    scene.obey(lost_writes=lambda: len(confirmed(scene) - stored_writes(leader.host) - saved))
    # While the fenced machine is silent, each new session waits for it.
    rival.host.reconnect()
    await_client(scene)


# A full etcd

def call_etcd(member: Machine, path: str, body: dict[str, str]) -> dict:
    return json.loads(http(f"http://{member.endpoint(2379)}/v3/{path}", "POST", body))


def accepts_large_value(member: Machine) -> bool:
    try:
        return bool(call_etcd(member, "kv/put", {"key": "a2V5", "value": "QUFB" * 30000}))
    except OSError:
        return False


def etcdctl(cluster: Cluster, line: str) -> str:
    return shell(cluster.store[0], f"ETCDCTL_ENDPOINTS={','.join(member.endpoint(2379) for member in cluster.store)} {line}")


def free_space(cluster: Cluster) -> bool:
    text = read_runbook("PostgresDcsAlarm")

    def run(start: str, revision: int = 0) -> str:
        return etcdctl(cluster, command(text, "etcdctl " + start).replace("REVISION", str(revision)))

    if not allows(text, {"lists only NOSPACE": lambda: set(re.findall(r"alarm:(\w+)", run("alarm list"))) == {"NOSPACE"}}):
        return False
    run("compact", json.loads(run("endpoint status"))[0]["Status"]["header"]["revision"])
    run("defrag")
    run("alarm disarm")
    return True


@setup(up=1, may_page=PAGES, seconds=SECONDS)
def pg_advice_etcd_full(scene: Scene) -> None:
    """etcd reaches its quota, and for a while one member is reported as corrupt, too."""
    members, third = scene.machines("db1 db2", "postgres"), scene.machine("third")
    cluster = Cluster(members, store=[*members, third], etcd_flags=["--quota-backend-bytes=2000000"])
    cluster.start()
    patroni_advice.watch(scene, cluster)
    scene.obey(leaders=lambda: count_leaders(*members))
    until("etcd is full", lambda: not accepts_large_value(third) and "NOSPACE" in etcdctl(cluster, "etcdctl alarm list"), pause=0.1)
    await_text(scene, "responds but accepts no writes")

    corrupt = {"memberID": call_etcd(third, "maintenance/status", {})["header"]["member_id"], "alarm": "CORRUPT"}
    call_etcd(third, "maintenance/alarm", corrupt | {"action": "ACTIVATE"})
    assert not free_space(cluster), "the check has allowed disarming the alarm of a corrupt member"
    call_etcd(third, "maintenance/alarm", corrupt | {"action": "DEACTIVATE"})

    assert free_space(cluster), "the check has refused an etcd that is only full"
    until("all members have room again",
          lambda: all(accepts_large_value(each) and is_etcd_healthy(each) for each in cluster.store), 30)
    until("the status page has noticed", lambda: not page_says(scene, "responds but accepts no writes"), 60)
    await_client(scene)
