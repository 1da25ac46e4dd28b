"""Set-ups on the servers of the demo (tests/lab): a Patroni cluster on two sites behind HAProxy, and Redis with ACLs."""
import functools
import json

from rig.postgres_lab import PostgresLab
from rig.redis_lab import RedisLab
from rig.waiting import http, until
from scene import Scene, Start, Step, add, staged

setup = functools.partial(staged, "postgres-ha")
redis_setup = functools.partial(staged, "redis-sentinel")

TWO_SITES = """
  - {name: shop, site: here, patroni: 'PG1_PATRONI_URL'HERE}
  - {name: shop, site: there, patroni: 'PGC1_PATRONI_URL'}
"""
SPANNED = """
  - {name: shop, site: here, patroni: 'PG1_PATRONI_URL'}
  - {name: shop, site: there, patroni: 'PG2_PATRONI_URL'}
"""
ROUTES = ", routes: {rw: '127.0.0.1:HAPROXY_RW_PORT', ro: '127.0.0.1:HAPROXY_RO_PORT'}"
ETCD = ", etcd: {endpoints: [ETCD_URLS], watch: true, scope: sentinel"


@functools.cache
def postgres_lab() -> PostgresLab:
    """Starts the lab at the first call. Each set-up is a process of its own, with which the lab ends."""
    return PostgresLab.temporary()


def watched(clusters: str = TWO_SITES, here: str = ROUTES, more: str = "", refused_by: str = "") -> Start:
    """Gives the exporter a role without a connection limit. The pg_hba.conf of the member `refused_by` rejects that role.
    Words in capitals are keys of lab.env."""
    def start(_: Scene) -> str:
        lab, name = postgres_lab(), "watcher"
        lab.ask(lab.leader(), f"CREATE ROLE {name} LOGIN INHERIT PASSWORD '{lab.secret('exporter')}' IN ROLE pg_monitor")
        if refused_by:
            file = lab.ask(refused_by, "SHOW hba_file")[0]
            with open(file, encoding="utf-8") as lines:
                rules = lines.read()
            with open(file, "w", encoding="utf-8") as lines:
                lines.write(f"host all {name} 127.0.0.1/32 reject\n{rules}")
            lab.ask(refused_by, "SELECT pg_reload_conf()")
        text = clusters.replace("HERE", here)
        for key in sorted(lab.values, key=len, reverse=True):
            text = text.replace(key.removeprefix("LAB_"), lab.values[key])
        return (f"defaults: {{user: {name}, password_file: {lab['EXPORTER_PASSWORD_FILE']}}}\n{more}\n"
                f"clusters:{text}")
    return start


add(
    setup("patroni", "as the demo has it",
          watched(here=ROUTES + ETCD + "}, haproxy: [{url: 'unix:HAPROXY_SOCKET'}]")),
    setup("patroni-slow-scrapes", "scraped once a minute", watched(), scrape_seconds=60),
    setup("patroni-other-site", "the exporter of the other site, without routes", watched(here="")),
    setup("patroni-etcd-login", "we log in to an etcd without users",
          watched(here=ETCD + ", user: monitor, password: any}")),
    setup("patroni-etcd-hidden", "we cannot reach etcd, and Patroni can",
          watched(here=", etcd: {endpoints: ['http://127.0.0.1:1']}")),
    setup("patroni-heartbeat", "with heartbeats", watched(more="heartbeat: {enabled: true}")),
    setup("patroni-two-urls", "the sites' entries are swapped",
          watched("""
  - {name: shop, site: there, patroni: 'PGC1_PATRONI_URL'}
  - {name: shop, site: here, patroni: ['PG1_PATRONI_URL', 'PG2_PATRONI_URL']}
""")),
    setup("patroni-spans-sites", "one Patroni cluster has a member on each site, and both list all",
          watched(SPANNED)),
    setup("patroni-standby-cluster", "its primary is watched by others",
          watched("\n  - {name: shop, site: there, patroni: 'PGC1_PATRONI_URL'}\n"), up=None),
    setup("patroni-refused", "the leader's pg_hba.conf refuses us", watched(refused_by="pg1"),
          up=None, alerts="PostgresNobodyLooking"),
)


def do(*words: str) -> Step:
    return lambda _: postgres_lab().do(*words)


def kill(script: str, *members: str) -> Step:
    return lambda _: [postgres_lab().do(script, "kill", member) for member in members]


def patch(settings: str) -> Step:
    return do("patroni", "patch", "sentinel", settings)


def rename_and_lead(_: Scene) -> None:
    """Renames the standby, which keeps its address, and switches over to it. PostgreSQL keeps running."""
    lab = postgres_lab()
    lab.reconfigure("pg2", {"name": "db2"})
    until("db2 leads", lambda: http(lab["PG1_PATRONI_URL"] + "/switchover", "POST", {"leader": "pg1", "candidate": "db2"}), 60)


def lose_synchronous_standby(scene: Scene) -> None:
    patch('{"synchronous_mode": true, "synchronous_mode_strict": true}')(scene)
    until("commits wait for pg2", lambda: postgres_lab().ask("pg1", "SHOW synchronous_standby_names")[0] not in ("", "*"), 60)
    kill("patroni", "pg2")(scene)


def fill_etcd(_: Scene) -> None:
    """Raises the NOSPACE alarm, so that etcd reports a full database and rejects writes."""
    url = postgres_lab()["ETCD1_URL"] + "/v3/maintenance"
    member = json.loads(http(url + "/status", "POST", {}))["header"]["member_id"]
    http(url + "/alarm", "POST", {"action": "ACTIVATE", "memberID": member, "alarm": "NOSPACE"})


add(
    setup("patroni-switchover", "a planned switchover while nobody writes", watched(here=ROUTES + ETCD + "}"),
          do("patroni", "switchover")),
    setup("patroni-synchronous", "a synchronous standby, and maintenance mode", watched(),
          patch('{"synchronous_mode": true, "synchronous_mode_strict": true, "pause": true}')),
    setup("patroni-renamed", "a standby gets another name, and then leads", watched(here=ROUTES + ETCD + "}"),
          rename_and_lead),
    setup("patroni-spanned-lost", "one Patroni on two sites: that of the leader is lost, and the other one takes over",
          watched(SPANNED), kill("patroni", "pg1"), alerts="PostgresSiteWithoutStandby"),
    setup("patroni-no-watchdog", "SICK: the standby lacks the watchdog that it needs", watched(),
          do("patroni", "watchdog", "pg2", "required"), alerts="PostgresNoFailoverCandidate"),
    setup("patroni-strict", "SICK: commits wait for a synchronous standby, and the last one is gone", watched(),
          lose_synchronous_standby, 0, "PostgresNoLeader"),
    setup("patroni-without-patroni", "SICK: PostgreSQL of the standby works, and its Patroni is dead", watched(),
          do("patroni", "kill", "pg2", "patroni"), alerts="PostgresNoFailoverCandidate"),
    setup("patroni-etcd-full", "SICK: the database of etcd is full, so nobody could take over",
          watched(here=ROUTES + ETCD + "}"), fill_etcd, alerts="PostgresDcsAlarm"),
    setup("patroni-no-etcd", "SICK: etcd is gone, and Patroni gives up the lead", watched(here=ROUTES + ETCD + "}"),
          kill("etcd", "1", "2", "3"), 0, "PostgresNoLeader"),
    setup("patroni-no-members", "SICK: leader and standby are killed", watched(),
          kill("patroni", "pg1", "pg2"), 0, "PostgresPromoteByHand"),
)


def demo(more: str = "", password: str = "REDIS") -> Start:
    """Starts the demo's Redis servers, with an application that writes and with the rights that the manual lists."""
    def start(_: Scene) -> str:
        lab = RedisLab.temporary()
        lab.start_writer()
        user = f"{{user: {lab['EXPORTER_USER']}, password_file: "
        return (f"deployments:\n  - name: shop\n    sentinels: ['{lab.name('s1')}']\n"
                f"    sentinel_auth: {user}{lab['SENTINEL_EXPORTER_PASSWORD_FILE']}}}\n"
                f"    redis_auth: {user}{lab[password + '_EXPORTER_PASSWORD_FILE']}}}\n{more}")
    return start


add(
    redis_setup("redis-demo", "as the demo has it", demo("    expected: {sentinels: 3, replicas: 2}\n")),
    redis_setup("redis-demo-no-canary", "the canary lacks its rights", demo("    canary: {enabled: true}\n")),
    redis_setup("redis-demo-denied", "the nodes do not take our password", demo(password="SENTINEL"),
                up=None, alerts="RedisNobodyLooking"),
)
