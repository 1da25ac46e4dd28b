"""The exporters, configured for the labs of tests/lab."""
import os

from . import ROOT
from .exporter import Exporter
from .host import loopback


class Program(Exporter):
    """An exporter beside the lab, without a state directory."""

    def __init__(self, lab, program, config, **options):
        super().__init__(loopback(lab.files), program, config, keeps_state=False, **options)


def sites(lab, etcd_and_haproxy=True):
    """Returns the configuration's `clusters`, by default with everything in the lab that can be monitored."""
    etcd = "', '".join(lab["ETCD_URLS"].split(","))
    more = (f", haproxy: [{{url: 'unix:{lab['HAPROXY_SOCKET']}'}}],"
            f" etcd: {{endpoints: ['{etcd}'], watch: true, scope: {lab['SCOPE']}}}") if etcd_and_haproxy else ""
    return [
        f"{{name: sentinel, site: on-premise, patroni: ['{lab['PG1_PATRONI_URL']}'],"
        f" routes: {{rw: '127.0.0.1:{lab['HAPROXY_RW_PORT']}', ro: '127.0.0.1:{lab['HAPROXY_RO_PORT']}'}}{more}}}",
        f"{{name: sentinel, site: cloud, patroni: ['{lab['PGC1_PATRONI_URL']}']}}"]


class PostgresExporter(Program):
    """postgres-ha-exporter, which monitors `clusters`, or by default both sites of the lab."""

    def __init__(self, lab, program, clusters=None, more=""):
        clusters = clusters or [
            f"{{name: sentinel, site: on-premise, patroni: ['{lab['PG1_PATRONI_URL']}']}}",
            f"{{name: sentinel, site: cloud, patroni: ['{lab['PGC1_PATRONI_URL']}']}}"]
        config = (f"defaults: {{user: {lab['EXPORTER_USER']},"
                  f" password_file: {lab['EXPORTER_PASSWORD_FILE']}}}\n{more}clusters:\n"
                  + "".join(f"  - {cluster}\n" for cluster in clusters))
        super().__init__(lab, program, config)


class OnMachine0(Program):
    """An exporter that runs on machine 0, the observer, if the lab has separate machines."""

    def __init__(self, lab, program, config, flags=()):
        self.lab = lab
        within = ("nsenter", "--net=" + lab["MACHINE0"]) if lab["MACHINES"] else ()
        super().__init__(lab, program, config, within=within, flags=flags)

    def get(self, path="/metrics", seconds=60):
        with self.lab.machine(0):
            return super().get(path, seconds)


class RedisExporter(OnMachine0):
    """redis-sentinel-exporter, configured with the address of only one Sentinel."""

    def __init__(self, lab, program):
        user = f"{{user: {lab['EXPORTER_USER']}, password_file: "
        config = (f"deployments:\n  - name: drill\n    sentinels: '{lab.name('s2')}'\n"
                  f"    sentinel_auth: {user}{lab['SENTINEL_EXPORTER_PASSWORD_FILE']}}}\n"
                  f"    redis_auth: {user}{lab['REDIS_EXPORTER_PASSWORD_FILE']}}}\n")
        super().__init__(lab, program, config)


def exporter_program(argument, name="postgres-ha-exporter", build=ROOT + "/build-test"):
    """Returns the program to test: the given one, or the one in the build directory."""
    program = argument or os.path.join(build, name)
    if not os.access(program, os.X_OK):
        raise SystemExit(f"{program}: no such program; build it, or say --exporter FILE")
    return os.path.realpath(program)
