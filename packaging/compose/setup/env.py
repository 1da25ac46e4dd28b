"""The values of .env, as Compose has read them, and the lines on which they stand."""
import dataclasses
import os
import pathlib
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import yaml  # type: ignore[import]

EXAMPLE = pathlib.Path(__file__).resolve().parents[1]
SITE_ADDRESSES = {"on-premise": "ON_PREMISE_ADDRESS", "cloud": "CLOUD_ADDRESS"}
# The variable that turns each exporter on.
SWITCHES = {"postgres-ha": "PATRONI_SCOPE", "redis-sentinel": "REDIS_SENTINEL", "pihole": "PIHOLE_1",
            "backup-status": "BACKUP_DIRECTORY", "site-probe": "PUBLIC_URL"}
PROMETHEUS_PORT = 10060
ASSIGNMENT = re.compile(r"\s*(?:export\s+)?([\w.-]+)\s*[=:]\s*(.*)")
VARIABLE = re.compile(r"\$\{(\??)(\w+)\}")

Mistakes = Iterator[tuple[str, str]]  # Each is the name of a variable, and a text.


class Refusal(Exception):
    """Its text tells the user what to change."""


class Line(NamedTuple):
    number: int
    name: str  # It is empty if the line is no assignment.
    text: str  # The value as it is written, with quotes and comment.


@dataclasses.dataclass(frozen=True)
class Env:
    values: dict[str, str]
    lines: list[Line]

    def __getitem__(self, name: str) -> str:
        return self.values.get(name, "")

    def has_line(self, name: str) -> bool:
        return any(line.name == name for line in self.lines)

    def message(self, name: str, text: str) -> str:
        """A message that begins with the line of that variable. It has no value, which could be a secret."""
        numbers = [line.number for line in self.lines if line.name == name]
        return f".env:{numbers[-1]}: {name}: {text}" if numbers else f".env: no line has {name}: {text}"


def read_env() -> Env:
    text = (EXAMPLE / ".env").read_text(encoding="utf-8-sig", errors="replace")
    lines = [Line(number, found[1], found[2].rstrip()) if (found := ASSIGNMENT.match(line)) else Line(number, "", line)
             for number, line in enumerate(text.split("\n"), 1) if line.strip() and not line.lstrip().startswith("#")]
    given = dict(os.environ)
    address = given.get(SITE_ADDRESSES.get(given.get("SITE", ""), ""), "")
    prometheus = "http://prometheus:9090" if given.get("PROMETHEUS_DIRECTORY") else f"http://{address}:{PROMETHEUS_PORT}"
    defaults = {"LISTEN_ADDRESS": address, "PROMETHEUS_FILE": "prometheus.yml", "PROMETHEUS_URL": prometheus}
    values = given | {name: value for name, value in defaults.items() if not given.get(name)}
    return Env(values | {"TUNNEL_ADDRESS": values["LISTEN_ADDRESS"] if given.get("CLOUD_ADDRESS") else ""}, lines)


def local_exporters(env: Env) -> list[str]:
    """pihole-by-site.yml says why the cloud has no Pi-hole exporter."""
    return [name for name, switch in SWITCHES.items() if env[switch] and (name != "pihole" or env["SITE"] == "on-premise")]


def lines_read_by(exporter: str, env: Env) -> str:
    """Says where to look when a server has refused a value, such as a password."""
    path = EXAMPLE / "config" / (f"{exporter}.{env['SITE']}.yml" if exporter == "backup-status" else f"{exporter}.yml")
    names = {name for _, name in VARIABLE.findall(path.read_text())}
    lines = [f".env:{line.number}: {line.name}" for line in env.lines if line.name in {*names, SWITCHES[exporter], "NETWORK"}]
    return f"{exporter} reads config/{path.name}, with {', '.join(lines)}"


def _is_wanted(node: Any, env: Env) -> bool:
    if isinstance(node, str):
        return all(env[name] for is_optional, name in VARIABLE.findall(node) if is_optional)
    return not isinstance(node, dict) or "needs" not in node or bool(env[node["needs"]])


def _filled(node: Any, env: Env) -> Any:
    if isinstance(node, list):
        return [_filled(item, env) for item in node if _is_wanted(item, env)]
    if isinstance(node, dict):
        return {key: _filled(value, env) for key, value in node.items() if key != "needs" and _is_wanted(value, env)}
    return VARIABLE.sub(lambda found: env.values.get(found[2], found[0]), node) if isinstance(node, str) else node


def read_template(name: str, env: Env) -> Any:
    """Reads config/NAME with the variables filled in, and without the entries whose `needs` or ${?NAME} is empty."""
    try:
        with (EXAMPLE / "config" / name).open("rb") as file:
            return _filled(yaml.safe_load(file), env)
    except yaml.YAMLError as error:
        raise Refusal(f"config/{name} is not valid YAML: {error}") from None
