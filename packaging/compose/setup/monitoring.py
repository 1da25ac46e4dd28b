"""Runs sentinel-rules with the values of .env, for the rules, the dashboards, and the configurations of Prometheus and Alertmanager."""
import json
import pathlib
import re
import string
import subprocess
import sys
import tempfile

import yaml  # type: ignore[import]

from env import EXAMPLE, SWITCHES, Env, Refusal, read_template

GENERATOR = EXAMPLE / "../../alerts/src"
sys.path.append(str(GENERATOR))

from rule_installer.insertion import with_entries  # noqa: E402

# As the tunnel returns, the other host's alert can arrive before its Alertmanager's notification log, and would page again.
# This host's own alert reports the same break, and fires until well after the Alertmanagers have reconnected.
_LINK_INHIBIT_RULE = """\
- source_matchers: ['alertname="SiteLinkDown"', 'target_site!="{site}"']
  target_matchers: ['alertname="SiteLinkDown"', 'target_site="{site}"']
  equal: [namespace, env, environment, team]
"""


def _run(*command: object, stdin: bytes = b"") -> bytes:
    done = subprocess.run([str(word) for word in command], input=stdin, stdout=subprocess.PIPE, timeout=600)
    if done.returncode:
        raise Refusal(f"{pathlib.PurePath(str(command[0])).name} has failed, for the reason above")
    return done.stdout


def _settings(env: Env) -> str:
    """Each Prometheus scrapes all exporters, but only its own node_exporter, because node alerts take its label `site`."""
    hosts = [env[name] for name in ("ON_PREMISE_ADDRESS", "CLOUD_ADDRESS") if env[name]]
    added: dict[str, object] = {
        "targets": {name: hosts[:1] if name == "pihole" else hosts for name, switch in SWITCHES.items() if env[switch]},
        "node_targets": env["LISTEN_ADDRESS"],
        "alertmanagers": hosts,
        "links": {"dashboards": env["GRAFANA_URL"]}}
    own = (EXAMPLE / "config/sentinel-rules.yml").read_text()
    if len(hosts) > 1 and not re.search(r"(?m)^prometheus_on_each_site *:", own):
        added["prometheus_on_each_site"] = True
    lines = "".join(f"{key}: {json.dumps(value)}\n" for key, value in added.items())
    return f"{own}\n{lines}"


def try_files(env: Env) -> None:
    """Finds mistakes in config/ before an `up` has stopped the running Alertmanager for them."""
    with tempfile.TemporaryDirectory() as scratch:
        for folder in ("prometheus", "alertmanager"):
            pathlib.Path(scratch, folder).mkdir()
        write_files(Env(env.values | {"PROMETHEUS_DIRECTORY": ""}, env.lines), pathlib.Path(scratch), may_patch=False)


def write_files(env: Env, etc: pathlib.Path, may_patch: bool) -> None:
    """Writes into the folders prometheus, alertmanager and dashboards of `etc`. The user's own Prometheus needs `may_patch`."""
    with tempfile.TemporaryDirectory() as scratch:
        settings, alertmanager = pathlib.Path(scratch, "sentinel-rules.yml"), pathlib.Path(scratch, "alertmanager.yml")
        settings.write_text(_settings(env))
        rules = [GENERATOR / "sentinel-rules", "--settings", settings]

        # Only the variables that are set are replaced, so that those of Alertmanager's templates stay.
        alertmanager.write_text(string.Template((EXAMPLE / "config/alertmanager.yml").read_text()).safe_substitute(env.values))
        _run("patch", "--quiet", alertmanager, stdin=_run(*rules, "patch", alertmanager))
        routing = alertmanager.read_text()
        if env["CLOUD_ADDRESS"] and env[SWITCHES["site-probe"]]:
            routing = with_entries(routing, ("inhibit_rules",), _LINK_INHIBIT_RULE.format(site=env["SITE"]))

        prometheus = etc / "prometheus" / env["PROMETHEUS_FILE"]
        if not env["PROMETHEUS_DIRECTORY"]:
            prometheus.write_text(yaml.safe_dump(read_template("prometheus.yml", env), sort_keys=False))
        _run(*rules, "rules", etc / "prometheus/sentinel")
        _run(*rules, "dashboards", etc / "dashboards")
        (etc / "alertmanager/alertmanager.yml").write_text(routing)
        patch = _run(*rules, "patch", prometheus)

    if not env["PROMETHEUS_DIRECTORY"]:
        _run("patch", "--quiet", prometheus, stdin=patch)
    elif may_patch:
        print(_run("patch", "-b", "-V", "numbered", prometheus, stdin=patch).decode(), end="")
    elif patch:
        print(patch.decode(), end="")
        print(f"Your {prometheus.name} needs the changes above. To make them: docker compose run --rm setup prometheus")
