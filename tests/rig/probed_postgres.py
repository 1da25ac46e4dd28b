"""PostgreSQL without Patroni, and the two exporters that serve its statistics: for the test and the benchmark of /probe."""
import contextlib
import re
import subprocess
import urllib.error

from .exporter import Exporter as ProgramUnderTest
from .exporter import WebService
from .host import Host, loopback
from .postgres import Postgres, connect
from .waiting import wait_for

PEER = "prometheus-postgres-exporter"
# Before version 0.13, postgres_exporter has table statistics only as custom queries, which its package includes.
TABLES_OF_OLD_PEER = "--extend.query-path=/usr/share/doc/prometheus-postgres-exporter/examples/queries.yaml"
SETTINGS = {"shared_buffers": "16MB", "wal_level": "logical", "max_slot_wal_keep_size": "1GB", "archive_mode": "on",
            "archive_command": "true"}


class Server(Postgres):
    """A primary with the role `monitor`, which has pg_monitor, or a standby of `upstream` with a replication slot."""

    def __init__(self, lab, name, upstream=None, encoding="UTF8", **settings):
        host = Host(name, "127.0.0.1", f"{lab.directory}/{name}", "postgres")
        if upstream:
            upstream.sql(f"select pg_create_physical_replication_slot('{name}')")
            settings["primary_slot_name"] = name
        super().__init__(host, SETTINGS | settings, upstream, port=host.reserve_port(), encoding=encoding)
        if not upstream:
            self.sql("create role monitor login in role pg_monitor")

    def run(self, script):
        """Runs a shell script in the server's directory, as its user."""
        self.host.run("sh", "-ec", f"PATH={self.programs}:$PATH\n{script}")

    def stop(self):
        self.host.stop("postgres")

    def signal(self, name):
        {"STOP": self.host.freeze, "CONT": self.host.thaw}[name]("postgres")

    def connect(self, database="postgres", **options):
        return connect(self.address, port=self.port, dbname=database, connect_timeout=60, **options)

    def sql(self, *statements):
        """Returns the first value of the last statement's result, if it has one."""
        rows = super().sql(*statements, connect_timeout=60)
        return rows[0][0] if rows else None


class Exporter(ProgramUnderTest):
    """postgres-ha-exporter for the cluster `lab`. `members` maps names to ports, and `keys` go into its entry."""

    def __init__(self, lab, program, members, user="monitor", more="", keys=""):
        listed = ", ".join(f"{{name: {name}, host: 127.0.0.1, port: {port}}}" for name, port in members.items())
        config = f"defaults: {{user: {user}, sslmode: disable}}\n{more}\nclusters: [{{name: lab, members: [{listed}], {keys}}}]\n"
        super().__init__(loopback(lab.files), program, config, keeps_state=False)

    def probe(self, member):
        return self.scrape("/probe?target=lab/" + member)

    def probe_until(self, member, what, condition):
        """Returns the first page for which the condition holds."""
        pages = []

        def holds():
            with contextlib.suppress(urllib.error.HTTPError):  # The member is not known yet.
                pages[:] = [self.probe(member)]
            return pages and condition(pages[0])
        try:
            wait_for(120, what, holds)
        except TimeoutError as error:
            state = re.findall(r"^(?:# (?!HELP|TYPE)|pg_up|pg_scrape_collector_success.* 0$).*",
                               pages[0].text if pages else "", re.MULTILINE)
            raise AssertionError("\n".join(state)) from error
        return pages[0]

    def complete_probe(self, member):
        def complete(page):
            sizes = page.all("pg_database_size_bytes")
            databases = page.all("pg_database_connection_limit")
            return page.get("pg_exporter_last_scrape_error") == 0 and len(sizes) == len(databases)
        return self.probe_until(member, "the page is complete", complete)


def peer_version(program):
    reported = subprocess.run([program, "--version"], capture_output=True, text=True, check=True)
    return re.search(r"version (\S+)", reported.stdout + reported.stderr)[1]


class Peer(WebService):
    """postgres_exporter with its default collectors, for the server at `port`. It sees the tables of one database."""

    def __init__(self, lab, port, program=PEER, flags=(), database="postgres", login="monitor", sslmode="disable"):
        super().__init__(loopback(lab.files), "peer")
        source = f"DATA_SOURCE_NAME=postgresql://{login}@127.0.0.1:{port}/{database}?sslmode={sslmode}"
        self._launch([source, program, *flags], None, "/")
