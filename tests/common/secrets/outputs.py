"""Marked secrets, and the search for them in everything that the programs put out."""
import base64
import http.client
import json
import os
import pathlib
import re
import subprocess
import unittest
import urllib.parse

from rig.exporter import Exporter
from rig.waiting import until

# Each end is looked for by itself, because a message may cut a secret short.
HEAD, TAIL = "Zq7xKp", "Wv9kTm"
PATHS = ("/", "/?explain", "/service", "/report", "/report?brief", "/metrics", "/discovery", "/probe", "/scrape", "/health",
         "/-/healthy", "/-/ready", "/runbooks/")
OPEN_METRICS = {"Accept": "application/openmetrics-text; version=1.0.0"}
COMMANDS = (("status",), ("status", "--json"), ("whatif", "--explain"), ("whatif", "--json"))
# No program may use these, or show them.
PROXY_VARIABLES = {name: f"http://me:{HEAD}Proxy{TAIL}@127.0.0.1:1" for name in ("http_proxy", "HTTPS_PROXY", "ALL_PROXY")}


def mark(name):
    """Returns a secret that names its input, and that percent-encoding changes."""
    return f"{HEAD}/{name}+{TAIL}"


def plain_mark(name):
    """Is for the places that allow only letters and digits."""
    return HEAD + name + TAIL


def spellings(text):
    """Yields the text, and its Base64 at each of the three possible offsets."""
    yield text
    for offset in range(3):
        yield base64.b64encode(b"x" * offset + text.encode()).decode()[(0, 2, 3)[offset]:(offset + len(text)) * 4 // 3]


MARKED = re.compile("|".join(map(re.escape, (HEAD[:4], *spellings(HEAD), *spellings(TAIL)))), re.IGNORECASE)


def leaks_in(text):
    return sorted({text[max(0, found.start() - 60):found.end() + 30] for found in MARKED.finditer(text)})


class Case(unittest.TestCase):
    build = network = None  # The script sets these.
    maxDiff = None

    def folder(self, name):
        path = pathlib.Path(self.network.observer.path(f"{self.id()}-{name}"))
        path.mkdir()
        return path

    def secret_file(self, name, text):
        return self.network.observer.write(f"{self.id()}-{name}", text + "\n", 0o600)

    def run_program(self, *command, **variables):
        ran = subprocess.run(command, env=os.environ | PROXY_VARIABLES | variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                             text=True, errors="replace", timeout=120)
        return ran.stdout

    def sentinelctl(self, *words, **variables):
        return self.run_program(self.build + "/sentinelctl", *words, **variables)

    def start(self, kind, config=None, flags=(), **variables):
        """Starts the exporter that the other methods examine."""
        self.program, self.flags, self.variables = f"{self.build}/{kind}-exporter", list(flags), variables
        environment = [f"{name}={value}" for name, value in (PROXY_VARIABLES | variables).items()]
        self.exporter = Exporter(self.network.observer, self.program, config, [*flags, "--log.level=debug"], environment)
        self.addCleanup(self.exporter.stop)
        if config:
            self.flags.append("--config.file=" + self.exporter.host.path(self.exporter.service + ".yml"))

    def request(self, path, headers=None):
        """Returns the headers and the body, whatever the status."""
        connection = http.client.HTTPConnection(self.exporter.address, timeout=60)
        try:
            connection.request("GET", path, headers=headers or {})
            response = connection.getresponse()
            return f"{response.headers}{response.read().decode(errors='replace')}"
        finally:
            connection.close()

    def await_shown(self, *texts):
        """Waits until the report or the log has each text."""
        for text in texts:
            try:
                until(f"the exporter shows {text!r}", lambda: json.dumps(text)[1:-1] in self.request("/report") + self.exporter.log,
                      60, pause=0.2)
            except TimeoutError as error:
                self.fail(f"{error}\n{self.exporter.log[-3000:]}")

    def await_sample(self, name, value, **labels):
        until(f"{name}{labels} is {value}", lambda: value in [found for _, found in self.exporter.scrape().all(name, **labels)], 60,
              pause=0.2)

    def outputs(self):
        """Stops the exporter, so that it saves its state. Returns each output by its name."""
        found = {path: self.request(path) for path in PATHS}
        for target in re.findall(r'"__param_target":\s*"([^"]*)"', found["/discovery"]):
            found["/probe of " + target] = self.request("/probe?" + urllib.parse.urlencode({"target": target}))
        found["OpenMetrics"] = self.request("/metrics", OPEN_METRICS)
        self.assertIn("sentinel_exporter_build_info", found["OpenMetrics"])
        for words in COMMANDS:
            found[" ".join(("sentinelctl", *words))] = self.sentinelctl(*words, "--exporter", self.exporter.address)
        self.assertEqual(self.exporter.stop(), 0)
        found["the log"] = self.exporter.log
        for file in pathlib.Path(self.exporter.host.path(self.exporter.service)).iterdir():
            found["state file " + file.name] = file.read_text(errors="replace")
        for mode in ("--check-config", "--check-config=connect"):
            found[mode] = self.run_program(self.program, *self.flags, mode, "--log.level=debug", "--log.format=json", **self.variables)
        self.assertIn("the configuration is valid", found["--check-config"])
        return found

    def assert_hidden(self, found):
        leaks = [f"{name}: {leak!r}" for name, text in found.items() for leak in leaks_in(name + "\n" + text)]
        if leaks:
            self.fail("a secret is shown\n" + "\n".join(leaks))
