"""Checks that each alert of a release keeps its labels, its priority and its links, and that no page waits longer."""
import json
import re

from rules import ALERTS, groups_in, rule_files
from scrape_intervals import seconds

URGENT = ("P0", "P1", "none")


def described_alerts():
    """Yields what routes, silences and links rely on, for each rule."""
    for path in rule_files():
        for group in groups_in(path.read_text()):
            for rule in (rule for rule in group["rules"] if "alert" in rule):
                links = {name: re.search(r"runbooks/\w+\.md|/d/.*", url)[0] for name, url in rule["annotations"].items()
                         if name in ("runbook_url", "dashboard_url")}
                yield {"file": str(path.relative_to(ALERTS)), "alert": rule["alert"], "labels": sorted(rule["labels"]),
                       "priority": rule["labels"]["priority"], "component": rule["labels"].get("component"), "links": links,
                       "for": seconds(rule.get("for", "0s")), "interval": seconds(group["interval"])}


def differences(was, now):
    yield from (f"has lost its label {label}" for label in set(was["labels"]) - set(now["labels"]))
    yield from (f"has the {key} {now[key]}" for key in ("priority", "component") if now[key] != was[key])
    yield from (f"has the {name} {now['links'].get(name)}" for name, url in was["links"].items() if now["links"].get(name) != url)
    if was["priority"] in URGENT:
        yield from (f"has `{key}: {now[key]:g}s`" for key in ("for", "interval") if now[key] > was[key])


def faults(path):
    today = list(described_alerts())
    for was in json.loads(path.read_text()):
        # One file may have several rules of the same name.
        namesakes = [now for now in today if (now["file"], now["alert"]) == (was["file"], was["alert"])]
        for text in min((list(differences(was, now)) for now in namesakes), key=len, default=["is gone"]):
            yield f"{was['alert']} in {was['file']} {text}"
