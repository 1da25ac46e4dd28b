"""The PostgreSQL of the labs that make backups. Its clients are programs: psql, pg_dump and the backup tools."""
from .lab import Lab, wait
from .postgres import add_postgres, initdb, postgres_bin


class Database:
    """A server of the lab, which has its socket in its directory, and the superuser's password in the file "pass" there.

    Commands of `client` run in that directory, with libpq directed at the server and with these further `variables`.
    """

    def __init__(self, lab: Lab, name: str, port: int = 5432, **variables: str) -> None:
        self.lab = lab
        self.port = port
        self.programs = postgres_bin()
        self.server = lab.server(name)
        self.home = self.server.directory
        self.server.environment["PGPASSFILE"] = self.server.path("pass")
        self.client = lab.server(name)
        self.client.environment = self.server.environment | variables | {
            "PATH": f"{self.programs}:{lab.environment['PATH']}", "PGHOST": self.home, "PGPORT": str(port), "PGUSER": "postgres"}

    def create(self, *options: str) -> None:
        """The options are those of initdb. Without any, clients need the password, and a WAL segment has 1 MiB."""
        password = self.lab.secret(self.server.name)
        self.server.write("pass", f"*:*:*:*:{password}\n", 0o600)
        initdb(self.server, self.programs, options=["--locale=C.UTF-8", "--auth=scram-sha-256",
                                                    "--pwfile=" + self.server.write("secret", password, 0o600), *options])

    def start(self, **settings: object) -> None:
        """The settings are on the command line, so that no backup contains them."""
        own = {"listen_addresses": "", "unix_socket_directories": self.home, "port": self.port, "fsync": "off"}
        add_postgres(self.server, self.programs, *(f"--{name}={value}" for name, value in (own | settings).items()))
        self.await_start()

    def await_start(self) -> None:
        wait(self.server.name + " starts",
             lambda: not self.server.pid("postgres") or "\nready" in self.server.read("data/postmaster.pid"))
        if not self.server.pid("postgres"):
            raise RuntimeError(f"{self.server.name} has ended; see {self.server.log_path()}")

    def sql(self, *statements: str, database: str = "", script: str = "") -> str:
        """Runs the statements, or else the script, in one session of psql. Returns a line for each row."""
        options = ["--dbname=" + database] if database else []
        return self.client.run("psql", "-XAtqw", "--set=ON_ERROR_STOP=1", *options,
                               *("--command=" + statement for statement in statements), stdin=script)

    def shell(self, script: str) -> str:
        return self.client.run("sh", "-ec", script)

    def switch_wal(self) -> str:
        """Closes a segment, and returns its name. The server would not switch if nothing were written to it."""
        return self.sql("select pg_logical_emit_message(false, 'lab', 'x')", "select pg_walfile_name(pg_switch_wal())").split()[-1]

    def configure_pgbackrest(self, file: str, stanza: str, repository: str, more: str) -> None:
        """Writes a configuration for this server. `more` continues its section [global]."""
        self.server.write(file, f"""[global]
repo1-path={self.home}/{repository}
repo1-retention-full=2
lock-path={self.home}/lock
compress-type=lz4
start-fast=y
{more}
[{stanza}]
pg1-path={self.home}/data
pg1-socket-path={self.home}
pg1-port={self.port}
pg1-user=postgres
""")
