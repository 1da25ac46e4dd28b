"""Writes groups of rules as YAML that is meant to be read."""
import json
import re
import textwrap

from rule_compiler.groups import Group
from rule_compiler.promql import lines_of
from rule_compiler.rule import Compiled
from rule_compiler.settings import Settings

WIDTH = 125
SIGNATURE = "sentinel-rules wrote this file."  # This identifies installed files, so it must never change.
MARK = f"{SIGNATURE} Change its settings instead of editing the file: see alerts/README.md."


def comment(text: str, indent: int = 0) -> str:
    return "".join(f"{' ' * indent}# {line}\n" for line in _wrapped(text, indent + 2))


def rule_file(about: str, groups: list[Group]) -> str:
    head = textwrap.indent(about.strip() + "\n", "# ", lambda line: True).replace("# \n", "#\n")
    return head + _groups(groups)


def prometheus_rule(name: str, groups: list[Group], settings: Settings) -> str:
    """The same groups as an object of the Prometheus Operator."""
    head = kubernetes_head("v1", "PrometheusRule", name, settings)
    return f"# {MARK}\n{head}" + textwrap.indent(_groups(groups), "  ")


def kubernetes_head(version: str, kind: str, name: str, settings: Settings) -> str:
    """An object of the Prometheus Operator, up to the line `spec:`."""
    text = f"apiVersion: monitoring.coreos.com/{version}\nkind: {kind}\nmetadata:\n  name: {settings.name_prefix}{name}\n"
    if settings.namespace:
        text += f"  namespace: {json.dumps(settings.namespace)}\n"
    if settings.object_labels:
        text += f"  labels: {json.dumps(settings.object_labels)}\n"
    return text + "spec:\n"


def _groups(groups: list[Group]) -> str:
    if not groups:
        return "groups: []\n"
    return "groups:\n" + "\n".join(
        f"{comment(group.comment, 2)}  - name: {group.name}\n    interval: {group.interval}\n    rules:\n"
        + "\n".join(map(_rule, group.rules)) for group in groups)


def _rule(rule: Compiled) -> str:
    text = f"{comment(rule.comment, 6)}      - {rule.kind}: {rule.name}\n" + _entry("expr", lines_of(rule.expr, WIDTH - 10), 8)
    text += "".join(f"        {key}: {duration}\n" for key, duration in rule.durations.items())
    for key, values in (("labels", rule.labels), ("annotations", rule.annotations)):
        if values:
            text += f"        {key}:\n"
        for name, value in values.items():
            text += _entry(name, [value] if name.endswith("_url") or not value else _wrapped(value, 12), 10)
    return text


def _wrapped(text: str, indent: int) -> list[str]:
    return textwrap.wrap(" ".join(text.split()), WIDTH - indent, break_long_words=False, break_on_hyphens=False)


def _entry(key: str, lines: list[str], indent: int) -> str:
    """A key with its text: plain, in quotes, or as a block if the text is long or has quotes itself."""
    start, text = f"{' ' * indent}{key}: ", lines[0]
    if len(lines) == 1 and len(start + text) < WIDTH:
        if re.fullmatch(r"(?!(?i:y|n|yes|no|on|off|true|false|null)$)[a-zA-Z](?!.*(: | #|:$)).*", text):
            return f"{start}{text}\n"
        if not re.search(r'["\\]', text):
            return f'{start}"{text}"\n'
    return f"{start}>-\n" + textwrap.indent("\n".join(lines) + "\n", " " * (indent + 2))
