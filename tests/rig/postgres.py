"""PostgreSQL without a failover manager, PgBouncer, and an application that writes.

The hosts must belong to the user postgres. Every data set has the roles and the table of SCHEMA.
"""
import glob
import os
import signal
from contextlib import closing, suppress
from typing import Any, NamedTuple, Optional, Sequence, Union

import psycopg2

from .certificates import Certificate
from .client import INTERVAL_SECONDS, Client
from .host import Host
from .machines import Machine
from .waiting import in_background, until

Settings = dict[str, Any]

PASSWORD = "secret"  # Of every role. It matters only where a set-up replaces TRUST.
POOLER_PORT = 6432
TRUST = ("local all all trust", "host all all all trust", "host replication all all trust")
# Without fsync nothing is lost when processes are killed, because the kernel keeps what they wrote.
SMALL_SERVER = {"shared_buffers": "4MB", "fsync": "off", "autovacuum": "off", "dynamic_shared_memory_type": "mmap",
                "unix_socket_directories": ".", "jit": "off"}
SCHEMA = (f"alter role postgres password '{PASSWORD}'",
          f"create role exporter login connection limit 14 password '{PASSWORD}' in role pg_monitor",
          f"create role visitor login password '{PASSWORD}'",
          f"create role app login password '{PASSWORD}'",
          "create table writes (number bigint)",
          "alter table writes owner to app")

_held_sessions = []


def postgres_bin() -> str:
    """Returns the directory of the newest PostgreSQL, or that of LAB_PROGRAMS."""
    chosen = os.environ.get("LAB_PROGRAMS")
    if chosen and os.path.exists(chosen + "/postgres"):
        return chosen
    return max(glob.glob("/usr/lib/postgresql/*/bin"), key=lambda path: float(path.split("/")[-2]))


def connect(host: str, **options: Any) -> Any:
    """Returns a session in autocommit mode. `options` are those of libpq, and the default user is the superuser."""
    defaults = {"user": "postgres", "password": PASSWORD, "dbname": "postgres", "connect_timeout": 10}
    connection = psycopg2.connect(host=host, **defaults | options)
    connection.autocommit = True
    return connection


def sql(host: str, *statements: str, **options: Any) -> list[tuple]:
    """Runs the statements in one new session, and returns the rows of the last."""
    with closing(connect(host, **options)) as connection:
        cursor = connection.cursor()
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall() if cursor.description else []


def sql_in_background(host: str, statement: str, **options: Any) -> None:
    in_background(lambda: sql(host, statement, **options))


def hold_sessions(host: str, count: int, statement: str = "", **options: Any) -> int:
    """Opens sessions that stay open, until there are so many or the server accepts no more. Returns their number."""
    for opened in range(count):
        try:
            _held_sessions.append(connect(host, **options))
        except psycopg2.OperationalError:
            return opened
        if statement:
            _held_sessions[-1].cursor().execute(statement)
    return count


def alter_system(host: str, name: str, value: object, **options: Any) -> None:
    sql(host, f"alter system set {name} = '{value}'", "select pg_reload_conf()", **options)


def writer(host: str, persistent: bool = True, statement: str = "insert into writes values (%s)",
           interval_seconds: float = INTERVAL_SECONDS, **options: Any) -> Client:
    """Returns a client with the role `app`. A persistent one keeps its connection until a statement fails."""
    where = {"user": "app", "connect_timeout": 2, "tcp_user_timeout": 2000, "keepalives_idle": 1, "keepalives_interval": 1}
    if "," in host:
        where["target_session_attrs"] = "read-write"
    where |= options
    kept = []

    def write(number: int) -> None:
        connection = kept.pop() if kept else connect(host, **where)
        try:
            connection.cursor().execute(statement, (number,))
        except psycopg2.Error:
            connection.close()  # The client keeps each error, whose traceback would keep the connection open.
            raise
        if persistent:
            kept.append(connection)

    def stored() -> list[int]:
        # The fault may be a lock on this table.
        return [row[0] for row in sql(host, "set local lock_timeout = '5s'; select number from writes", **where)]

    return Client(write, stored, interval_seconds)


def initdb(host: Host, programs: str, directory: str = "data", encoding: str = "UTF8", options: Sequence[str] = ()) -> None:
    host.run(programs + "/initdb", "--no-sync", "--wal-segsize=1", "--username=postgres", "--locale=C", "--encoding=" + encoding,
             *options, directory)


def add_postgres(host: Host, programs: str, *options: str) -> None:
    """Starts or restarts the service "postgres" on the directory "data"."""
    host.add_service("postgres", [programs + "/postgres", "-D", "data", *options], signal.SIGINT)


def create_data(host: Host, programs: str, encoding: str = "UTF8") -> None:
    initdb(host, programs, encoding=encoding)
    # Single-user mode would otherwise assign the OIDs of system objects, whose data pg_upgrade leaves behind.
    host.run(programs + "/pg_resetwal", "--next-oid=16384", "data")
    # In single-user mode, each line is one statement.
    host.run(programs + "/postgres", "--single", "-F", "-D", "data", "postgres", stdin="\n".join(SCHEMA) + "\n")


def remove_lock_files(host: Host) -> None:
    """Process IDs repeat at each boot of a namespace, so PostgreSQL would take an old lock file for a live one."""
    for name in ("postmaster.pid", ".s.PGSQL.5432.lock"):
        with suppress(FileNotFoundError):
            os.remove(host.path("data/" + name))


def tls_settings(certificate: Certificate) -> Settings:
    return {"ssl": "on", "ssl_cert_file": certificate.file, "ssl_key_file": certificate.key}


class Upstream(NamedTuple):
    """A server that a standby can follow, although a failover manager runs it."""
    address: str
    port: int = 5432


class Postgres:
    """The service "postgres", with its data in the directory "data". It is a standby if it `follows` another server."""

    def __init__(self, host: Host, settings: Optional[Settings] = None, follows: Union["Postgres", Upstream, None] = None,
                 hba: Sequence[str] = TRUST, port: int = 5432, programs: Optional[str] = None, encoding: str = "UTF8") -> None:
        self.host = host
        self.name = host.name
        self.address = host.address
        self.port = port
        self.programs = programs or postgres_bin()
        if follows:
            host.run(self.programs + "/pg_basebackup", "--no-sync", "--checkpoint=fast", "--write-recovery-conf", "--pgdata=data",
                     f"--dbname=host={follows.address} port={follows.port} user=postgres password={PASSWORD}")
        else:
            create_data(host, self.programs, encoding)
        if isinstance(host, Machine):
            host.at_boot.append(lambda: remove_lock_files(host))
        self.configure(settings or {}, hba)
        self.start()

    def configure(self, settings: Settings, hba: Sequence[str] = TRUST) -> None:
        """Replaces postgresql.conf and pg_hba.conf. The server reads them at its next start or reload."""
        addresses = "*" if isinstance(self.host, Machine) else self.address
        own = {"listen_addresses": addresses, "port": self.port, "cluster_name": self.name, "wal_keep_size": "64MB",
               "wal_retrieve_retry_interval": "1s"}
        lines = [f"{name} = '{value}'\n" for name, value in (SMALL_SERVER | own | settings).items()]
        self.host.write("data/postgresql.conf", "".join(lines))
        self.host.write("data/pg_hba.conf", "\n".join(hba) + "\n")

    def start(self) -> None:
        add_postgres(self.host, self.programs)
        # SHOW takes no snapshot, so it also works on a standby whose default isolation level is serializable.
        until(self.name + " accepts connections", lambda: self.sql("show port"), 120, pause=0.2)

    def sql(self, *statements: str, **options: Any) -> list[tuple]:
        return sql(self.address, *statements, **{"port": self.port} | options)

    def set(self, name: str, value: object) -> None:
        alter_system(self.address, name, value, port=self.port)

    def writer(self, **options: Any) -> Client:
        return writer(self.address, **{"port": self.port} | options)


def members_entry(*servers: Postgres, **keys: Any) -> Settings:
    """Returns an entry in the exporter's list `clusters`."""
    members = [{"name": server.name, "host": server.address, "port": server.port} for server in servers]
    return {"name": "shop", "members": members, **keys}


def postgres_config(*clusters: Settings, login: Optional[Settings] = None, **keys: Any) -> Settings:
    """Returns the exporter's configuration. `login` has further keys for `defaults`."""
    return {"defaults": {"user": "exporter", "password": PASSWORD, **(login or {})}, "clusters": list(clusters), **keys}


def add_pgbouncer(host: Host, server_address: str = "127.0.0.1", databases: str = "*", **settings: object) -> str:
    """Starts the service "pgbouncer", and returns its address and port. The superuser is its administrator."""
    host.write("users", "".join(f'"{role}" "{PASSWORD}"\n' for role in ("postgres", "exporter", "visitor", "app")))
    defaults = {"listen_addr": "*", "listen_port": POOLER_PORT, "unix_socket_dir": "", "auth_type": "trust", "auth_file": "users",
                "pool_mode": "transaction", "admin_users": "postgres"}
    lines = "".join(f"{name} = {value}\n" for name, value in (defaults | settings).items())
    host.write("pgbouncer.conf", f"[databases]\n{databases} = host={server_address}\n[pgbouncer]\n{lines}")
    host.add_service("pgbouncer", ["pgbouncer", "pgbouncer.conf"])
    return f"{host.address}:{POOLER_PORT}"
