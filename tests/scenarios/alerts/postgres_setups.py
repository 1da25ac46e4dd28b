"""Set-ups of PostgreSQL without Patroni: unusual servers that work, and each way in which writes can fail."""
import dataclasses
import functools
import signal
from typing import Any, Sequence

from rig.certificates import Authority
from rig.postgres import (PASSWORD, POOLER_PORT, Postgres, Settings, add_pgbouncer, alter_system, hold_sessions, members_entry,
                          postgres_bin, postgres_config, sql, sql_in_background, tls_settings)
from rig.proxies import TCP_PROXY
from rig.waiting import until
from scene import Scene, Start, Step, add, staged

setup = functools.partial(staged, "postgres-ha")

SETTINGS = {"max_connections": 40, "autovacuum": "on"}
SCRAM = ("local all all scram-sha-256", "host all all all scram-sha-256", "host replication all all scram-sha-256")
# These add to the rig's roles, of which `exporter` has the rights that the manual requires, and `visitor` none.
ROLES = f"""ALTER ROLE exporter CONNECTION LIMIT 12
CREATE ROLE aloof LOGIN NOINHERIT PASSWORD '{PASSWORD}' IN ROLE pg_monitor
CREATE ROLE hardened LOGIN PASSWORD '{PASSWORD}' IN ROLE pg_monitor
ALTER ROLE hardened SET default_transaction_read_only = on
ALTER ROLE hardened SET default_transaction_isolation = serializable
ALTER ROLE hardened SET search_path = exporter, pg_catalog
ALTER ROLE hardened SET statement_timeout = '1s'
CREATE ROLE barred NOLOGIN PASSWORD '{PASSWORD}'
CREATE ROLE hurried LOGIN PASSWORD '{PASSWORD}'
ALTER ROLE hurried SET statement_timeout = 1
CREATE DATABASE latin ENCODING LATIN1 LOCALE 'C' TEMPLATE template0""".splitlines()


@dataclasses.dataclass(frozen=True)
class Node:
    settings: Settings = dataclasses.field(default_factory=dict)
    follows: str = ""  # The name of the node from which it receives WAL.
    site: str = "here"


PAIR = (Node(), Node(follows="a"))


def pair_with(**settings: str) -> tuple[Node, Node]:
    return Node(settings), Node(settings, "a")


def start_nodes(scene: Scene, nodes: Sequence[Node], hba: Sequence[str] = SCRAM) -> dict[str, Postgres]:
    """Starts the nodes on the machines a, b and c."""
    started: dict[str, Postgres] = {}
    authority = Authority(scene.observer)
    for name, node in zip("abc", nodes):
        machine = scene.machine(name, "postgres")
        machine.run("mkdir", "archive")
        tls = tls_settings(authority.issue(machine)) if "ssl" in node.settings else {}
        started[name] = Postgres(machine, SETTINGS | tls | node.settings, started.get(node.follows), hba)
        if not node.follows:
            started[name].sql(*ROLES)
        if "restore_command" in node.settings:
            started[name].set("primary_conninfo", "")
    return started


def start_pooler(scene: Scene, **settings: object) -> str:
    return add_pgbouncer(scene["a"], auth_type="scram-sha-256", **settings)


def servers(*nodes: Node, role: str = "exporter", password: str = PASSWORD, watched: str = "abc", pooler: str = "",
            hba: Sequence[str] = SCRAM, heartbeat: bool = False, **keys: Any) -> Start:
    """Starts the nodes, and configures the exporter for those in `watched`, with further `keys` for each site.
    `pooler` is the mode of a PgBouncer that is the route for writing."""
    def start(scene: Scene) -> Settings:
        sites: dict[str, list[Postgres]] = {}
        for node, server in zip(nodes, start_nodes(scene, nodes, hba).values()):
            if server.name in watched:
                sites.setdefault(node.site, []).append(server)
        routes = {"routes": {"rw": start_pooler(scene, pool_mode=pooler)}} if pooler else {}
        clusters = [members_entry(*members, site=site, **routes, **keys) for site, members in sites.items()]
        return postgres_config(*clusters, login={"user": role, "password": password}, heartbeat={"enabled": heartbeat})
    return start


def members_of(config: Settings) -> list[Settings]:
    return config["clusters"][0]["members"]


def behind_pooler(**settings: object) -> Start:
    """The member's configured address is that of a PgBouncer."""
    def start(scene: Scene) -> Settings:
        config = servers(Node())(scene)
        start_pooler(scene, **settings)
        members_of(config)[0]["port"] = POOLER_PORT
        return config
    return start


def two_addresses(scene: Scene) -> Settings:
    config = servers(*PAIR)(scene)
    for number, member in enumerate(members_of(config), 1):
        member["host"] = member["name"]
        scene[member["name"]].add_address(f"10.77.3.{number}")
        scene.network.add_name(member["name"], f"10.77.3.{number}")
    return config


def through_socket(scene: Scene) -> Settings:
    config = servers(Node())(scene)
    members_of(config)[0]["host"] = scene["a"].path("data")
    return config


def two_names(scene: Scene) -> Settings:
    """One server is listed under a second name, as with a virtual address."""
    config = servers(*PAIR)(scene)
    members_of(config).insert(0, {"name": "vip", "host": "a"})
    return config


def behind_proxies(scene: Scene) -> Settings:
    """The exporter reaches each member through a proxy, while clients connect directly."""
    config = servers(*PAIR, routes={"rw": "a:5432"})(scene)
    for member in members_of(config):
        member["port"] = 5433
        proxy = ["LAB_ADDRESS=" + member["host"], TCP_PROXY, "5433", "5432", "--control", "control"]
        scene[member["name"]].add_service("proxy", proxy, user="root")
    return config


def close_ways(mode: str) -> Step:
    return lambda scene: [scene[name].run(TCP_PROXY, "tell", "control", mode, user="root") for name in "ab"]


def setting(name: str, value: str) -> Step:
    return lambda scene: alter_system("a", name, value)


# GetNewTransactionId stops assigning IDs at this value. 256 kB of commit log hold 2^20 transactions.
USE_UP = """
rm -f data/postmaster.pid
oldest=$(LC_ALL=C pg_controldata data | sed -n "s/.*oldestXID: *//p")
next=$((oldest + 2144483647))
pg_resetwal -f -u "$oldest" -x "$next" data
head -c 262144 /dev/zero >"data/pg_xact/$(printf %04X $((next >> 20)))"
"""


def use_up_transaction_ids(scene: Scene) -> None:
    scene["a"].kill("postgres")
    scene["a"].run("sh", "-ec", f"PATH=$PATH:{postgres_bin()}{USE_UP}")
    scene["a"].start("postgres")
    until("the server runs again", lambda: sql("a", "SELECT 1"), 60)


def wipe_standby(scene: Scene) -> None:
    """The standby becomes the primary of a new data set, while the old primary is down."""
    for name in "ab":
        scene[name].kill("postgres")
    scene["b"].run("rm", "-rf", "data")
    Postgres(scene["b"], SETTINGS, hba=SCRAM)


def hang_commits(scene: Scene) -> None:
    """Makes commits wait for a standby that streams but no longer replays."""
    alter_system("a", "synchronous_commit", "remote_apply")
    alter_system("a", "synchronous_standby_names", "b")
    sql("b", "SELECT pg_wal_replay_pause()")
    sql_in_background("a", "CREATE TABLE waits ()")


def lock_logins(scene: Scene) -> None:
    """Takes a lock that blocks every login, but no session that is already open."""
    hold_sessions("a", 1, "BEGIN; LOCK TABLE pg_database IN ACCESS EXCLUSIVE MODE")


def expire(scene: Scene) -> None:
    """Lets the password of the exporter's role expire. Its open session continues."""
    sql("a", "ALTER ROLE exporter VALID UNTIL 'yesterday'")


add(
    setup("pg-alone", "one server, no standby, no Patroni", servers(Node())),
    setup("pg-slow-scrapes", "scraped once a minute", servers(*PAIR), scrape_seconds=60),
    setup("pg-bare-role", "our role has no rights", servers(*PAIR, role="visitor")),
    setup("pg-noinherit", "our role does not inherit pg_monitor", servers(*PAIR, role="aloof")),
    setup("pg-hardened", "our role is read-only, serializable, with a search_path of its own",
          servers(*PAIR, role="hardened")),
    setup("pg-hurried", "our role's statements end after a millisecond", servers(*PAIR, role="hurried")),
    setup("pg-latin1", "our database is in LATIN1", servers(*PAIR, database="latin")),
    setup("pg-localhost", "names with two addresses", two_addresses),
    setup("pg-socket", "a Unix socket", through_socket),
    setup("pg-tls", "TLS with a certificate that nobody signed",
          servers(*pair_with(ssl="on"), sslmode="require")),
    setup("pg-idle-timeout", "the server ends idle sessions after a second",
          servers(*pair_with(idle_session_timeout="1s"))),
    setup("pg-temp-files", "nobody may write temporary files", servers(Node({"temp_file_limit": 0}))),
    setup("pg-serializable", "serializable by default, on a standby as well",
          servers(*pair_with(default_transaction_isolation="serializable"))),
    setup("pg-local-commit", "the synchronous standby is gone, and commits do not wait for it",
          servers(Node({"synchronous_standby_names": "gone", "synchronous_commit": "local"}), Node(follows="a"))),
    setup("pg-cascade", "a standby of a standby, hot_standby_feedback on one side",
          servers(Node(), Node({"hot_standby_feedback": "on"}, "a"), Node(follows="b"))),
    setup("pg-archive-fed", "the other site gets its WAL from the archive alone",
          servers(Node({"archive_mode": "on", "archive_timeout": "10s", "archive_command": "cp %p ../archive/%f"}),
                  Node({"restore_command": "cp ../../a/archive/%f %p"}, "a", "there"))),
    setup("pg-delayed", "one of two standbys is an hour behind on purpose",
          servers(Node(), Node(follows="a"), Node({"recovery_min_apply_delay": "1h"}, "a"))),
    setup("pg-two-names", "one server is known by two names", two_names),
    setup("pg-standby-only", "the primary is watched by others", servers(*PAIR, watched="b"), up=None),
    setup("pg-pooler-session", "PgBouncer on the port for writing",
          servers(*PAIR, pooler="session")),
    setup("pg-pooler-transaction", "the same, which mixes sessions",
          servers(*PAIR, pooler="transaction")),
    setup("pg-behind-pooler", "the server is reached through PgBouncer alone", behind_pooler(pool_mode="transaction")),
    setup("pg-pool-of-one", "reached through a PgBouncer that has one session for each user",
          behind_pooler(pool_mode="session", default_pool_size=1)),
    setup("pg-standby-killed", "a standby is gone", servers(*PAIR), lambda scene: scene["b"].kill("postgres"),
          alerts="PostgresNoFailoverCandidate"),
    setup("pg-way-dropped", "our packets to the members are dropped, clients go on", behind_proxies,
          close_ways("blackhole")),
    setup("pg-way-refused", "the members' ports are closed for us alone", behind_proxies, close_ways("refuse")),
    setup("pg-empty-successor", "SICK: the primary is gone, and the standby leads with an empty directory",
          servers(*PAIR), wipe_standby, alerts="PostgresDataLost"),
    # An exporter that cannot poll must raise only the alert for that.
    setup("pg-expired", "our password expires while our session is open", servers(*PAIR), expire),
    setup("pg-wrong-password", "our password is wrong", servers(*PAIR, password="wrong"),
          up=None, alerts="PostgresNobodyLooking"),
    setup("pg-no-login", "our role may not log in",
          servers(*PAIR, role="barred"), up=None, alerts="PostgresNobodyLooking"),
    setup("pg-tls-required", "the server takes TLS alone, and we do not speak it",
          servers(*pair_with(ssl="on"), hba=("hostnossl all exporter all reject", *SCRAM), sslmode="disable"),
          up=None, alerts="PostgresNobodyLooking"),
    setup("pg-no-database", "our database does not exist", servers(*PAIR, database="none"),
          up=None, alerts="PostgresNobodyLooking"),
    setup("pg-wrong-ca", "we trust another CA",
          servers(*pair_with(ssl="on"), sslmode="verify-full", sslrootcert="/etc/ssl/certs/ca-certificates.crt"),
          up=None, alerts="PostgresNobodyLooking"),
    setup("pg-pooler-killed", "SICK: PgBouncer is gone from the port for writing",
          servers(*PAIR, pooler="session"),
          lambda scene: scene["a"].kill("pgbouncer"), alerts="PostgresWriteRouteDown"),
    setup("pg-pooler-paused", "SICK: somebody paused PgBouncer on the port for writing",
          servers(*PAIR, pooler="transaction"),
          lambda scene: scene["a"].send_signal("pgbouncer", signal.SIGUSR1), alerts="PostgresWriteRouteDown"),
    *(setup("pg-" + name, "SICK: " + what, start, event, 0, alerts)
      for name, what, start, event, alerts in (
          ("read-only", "read-only for all", servers(*PAIR), setting("default_transaction_read_only", "on"),
           "PostgresNoLeader"),
          ("sync-missing", "commits wait for a synchronous standby", servers(*PAIR),
           setting("synchronous_standby_names", "gone"), "PostgresNoLeader"),
          ("wraparound", "no transaction IDs are left", servers(Node()), use_up_transaction_ids,
           "PostgresNoLeader"),
          ("commits-hang", "commits wait for a standby that no longer replays", servers(*PAIR), hang_commits,
           "PostgresNoLeader"),
          ("login-locked", "a lock stops every login", servers(*PAIR), lock_logins, "PostgresNoLeader"),
          ("heartbeat", "as sync-missing, where our role has no rights, but a heartbeat",
           servers(*PAIR, role="visitor", heartbeat=True),
           setting("synchronous_standby_names", "gone"), "PostgresNoLeader"),
          ("full", "clients hold every session", servers(*PAIR), lambda scene: hold_sessions("a", 100), "PostgresNoLeader"),
          ("hung-postmaster", "no new sessions", servers(*PAIR), lambda scene: scene["a"].send_signal("postgres", signal.SIGSTOP),
           "PostgresNoLeader"),
          ("killed", "the primary is killed", servers(*PAIR), lambda scene: scene["a"].kill("postgres"), "PostgresNoLeader"),
          ("frozen", "the primary is frozen", servers(*PAIR), lambda scene: scene["a"].freeze("postgres"), "PostgresNoLeader"))),
)
