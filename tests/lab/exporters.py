"""Starts the exporters under test and parses their metrics pages, for drills and benchmarks."""
import os
import re
import subprocess
import urllib.request

from labs import ROOT, wait


class Page:
    """A metrics page. get(name, label=value...) returns the value of the only matching sample, or
    None."""

    sample = re.compile(r'(\w+)(?:\{(.*)\})? (\S+)$')
    label = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')

    def __init__(self, text):
        self.text = text
        self.samples = []
        for line in text.splitlines():
            found = self.sample.match(line)
            if found and not line.startswith("#"):
                labels = dict(self.label.findall(found[2] or ""))
                self.samples.append((found[1], labels, float(found[3])))

    def all(self, name, **labels):
        return [(found, value) for sample, found, value in self.samples
                if sample == name and labels.items() <= found.items()]

    def get(self, name, **labels):
        found = self.all(name, **labels)
        return found[0][1] if len(found) == 1 else None


class Program:
    """An exporter with the given configuration. `within` is a command prefix that runs it."""

    def __init__(self, lab, program, config, name="exporter", within=(), flags=()):
        file_name = f"{lab.files}/{name}.yml"
        with open(file_name, "w", encoding="utf-8") as file:
            file.write(config)
        self.log = f"{lab.files}/{name}.log"
        with open(self.log, "w", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                [*within, program, "--config.file=" + file_name,
                 "--web.listen-address=127.0.0.1:0", *flags], stderr=log)
        self.port = wait(10, "the exporter listens", self.listening)

    def listening(self):
        with open(self.log, encoding="utf-8") as log:
            text = log.read()
        if self.process.poll() is not None:
            raise RuntimeError("the exporter ended: " + text)
        found = re.search(r"msg=listening .*port=(\d+)", text)
        return found and int(found[1])

    def scrape(self):
        url = f"http://127.0.0.1:{self.port}/metrics"
        return Page(urllib.request.urlopen(url, timeout=15).read().decode())

    def close(self):
        self.process.terminate()
        if self.process.wait(20) != 0:
            raise RuntimeError("the exporter did not end well")


def sites(lab):
    """Returns the configuration's `clusters`, with everything in the lab that can be monitored."""
    etcd = "', '".join(lab["ETCD_URLS"].split(","))
    return [
        f"{{name: sentinel, site: on-premise, patroni: ['{lab['PG1_PATRONI_URL']}'],"
        f" routes: {{rw: '127.0.0.1:{lab['HAPROXY_RW_PORT']}',"
        f" ro: '127.0.0.1:{lab['HAPROXY_RO_PORT']}'}},"
        f" haproxy: [{{url: 'unix:{lab['HAPROXY_SOCKET']}'}}],"
        f" etcd: {{endpoints: ['{etcd}'], watch: true, scope: {lab['SCOPE']}}}}}",
        f"{{name: sentinel, site: cloud, patroni: ['{lab['PGC1_PATRONI_URL']}']}}"]


class PostgresExporter(Program):
    """postgres-ha-exporter, which monitors `clusters`, or by default both sites of the lab."""

    def __init__(self, lab, program, clusters=None, name="exporter", more=""):
        clusters = clusters or [
            f"{{name: sentinel, site: on-premise, patroni: ['{lab['PG1_PATRONI_URL']}']}}",
            f"{{name: sentinel, site: cloud, patroni: ['{lab['PGC1_PATRONI_URL']}']}}"]
        config = (f"defaults: {{user: {lab['EXPORTER_USER']},"
                  f" password_file: {lab['EXPORTER_PASSWORD_FILE']}}}\n{more}clusters:\n"
                  + "".join(f"  - {cluster}\n" for cluster in clusters))
        super().__init__(lab, program, config, name)


class OnMachine0(Program):
    """An exporter that runs on machine 0, the observer, if the lab has separate machines."""

    def __init__(self, lab, program, config, flags=()):
        self.lab = lab
        within = ("nsenter", "--net=" + lab["MACHINE0"]) if lab["MACHINES"] else ()
        super().__init__(lab, program, config, within=within, flags=flags)

    def scrape(self):
        with self.lab.machine(0):
            return super().scrape()


class RedisExporter(OnMachine0):
    """redis-sentinel-exporter, configured with the address of only one Sentinel."""

    def __init__(self, lab, program):
        user = f"{{user: {lab['EXPORTER_USER']}, password_file: "
        config = (f"deployments:\n  - name: drill\n    sentinels: '{lab.name('s2')}'\n"
                  f"    sentinel_auth: {user}{lab['SENTINEL_EXPORTER_PASSWORD_FILE']}}}\n"
                  f"    redis_auth: {user}{lab['REDIS_EXPORTER_PASSWORD_FILE']}}}\n")
        super().__init__(lab, program, config)


def exporter_program(argument, name="postgres-ha-exporter"):
    """Returns the program to test: the given one, or the one in the default build directory."""
    program = argument or os.path.join(ROOT, "build", name)
    if not os.access(program, os.X_OK):
        raise SystemExit(f"{program}: no such program; build it, or say --exporter FILE")
    return os.path.realpath(program)
