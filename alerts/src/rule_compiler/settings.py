"""Reads the settings file of sentinel-rules. packaging/examples/sentinel-rules.yml explains each key."""
import difflib
import functools
import itertools
import math
import pathlib
import re
import sys
import warnings
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, NoReturn, Optional

import yaml  # type: ignore[import]

from rule_compiler.promql import Matcher, parse_matchers

EXPORTERS = ("postgres-ha", "redis-sentinel", "pihole", "backup-status", "site-probe")
DURATION = r"(?=.)(\d{1,4}[dD])?(\d{1,6}[hH])?(\d{1,6}m)?(\d{1,6}[sS])?"  # A capital M could mean months.
FIRST_PORT = 10061  # The exporters' ports follow in the order above.
NODE_PORT, ALERTMANAGER_PORT = 9100, 9093
NODE_JOB = "sentinel-node"  # The job of `node_targets`.
# The jobs of `usual_series`. The chart and exporters/REPLACING.md use the same names.
USUAL_JOBS = {"postgres-ha": "postgres", "redis-sentinel": "redis", "pihole": "pihole-servers", "site-probe": "blackbox"}
LINKS = ("runbooks", "dashboards", "status")
LARGEST_FILE_BYTES = 1 << 20
MOST_VALUES = 200_000
DEEPEST_NESTING = 32
# A rule that kept one of these would no longer merge the exporters of one service, or would overwrite the label.
NOT_KEPT = {"instance", "job", "pod", "site", "replica", "prometheus_replica", "alertname", "alertstate", "severity",
            "priority", "component"}
TARGET_LABELS = {"job", "instance", "site"}  # The rules use them, but no exporter sets them.
# PromQL reads the first two as numbers. The dashboards already have variables with the other names.
RESERVED_NAMES = {"inf", "nan", "datasource", "runbooks"}
# The labels of the rules that targets must not have. Settings that were once accepted stay valid, so these lists never grow:
# the rules give way if a target has any other of their labels.
RESERVED_BY_ALL = """KEPT ANY_ENVIRONMENT alertname answers cause component flavor fstype holder host instance is job kind mountpoint
    others revision scope service site standby type version who"""
RESERVED_BY = {
    "postgres-ha": """after application by collector endpoint from gone haproxy member pg_cluster port proxy role route server
        server_version session slot state system_identifier target target_site to""",
    "redis-sentinel": "after by deployment error event from gone key master_name node reason run_id sentinel to",
    "pihole": "enabled pihole reason reference settings state status",
    "backup-status": "backup drill place state target_site",
    "site-probe": "address anchor check dependency master_name node peer pg_cluster reason record resolver role state target_site"}
KUBERNETES_NAME = r"[a-zA-Z0-9]([\w.-]{0,61}[a-zA-Z0-9])?"
# What no message repeats: the user and password of a URL, a query, and whatever follows "password=" or "Bearer".
CREDENTIALS = (r"(?<=://)[^\s:/]*:.*(?=@)|(?<=://)[^\s/]+(?=@)", r"(?<=')[\w.@-]*:(?!//).*(?=@)", r"(?<=\?)[^\s']*=[^\s']*",
               r"(?i)(?:(?<=password)|(?<=passwd)|(?<=secret)|(?<=token)) *=.*|(?<=bearer ).*")


class SettingsError(Exception):
    """Its text names file, line and key."""


@dataclass(frozen=True)
class Settings:
    file: Optional[pathlib.Path] = field(default=None, compare=False)
    selector: tuple[Matcher, ...] = ()
    node_selector: tuple[Matcher, ...] = ()
    keep_labels: tuple[str, ...] = ("namespace", "env", "environment", "team")
    exporters: tuple[str, ...] = EXPORTERS
    jobs: dict[str, str] = field(default_factory=lambda: {name: name for name in EXPORTERS})
    targets: dict[str, tuple[str, ...]] = field(default_factory=dict)
    only_generated_jobs: bool = False  # Prometheus scrapes the exporters with no other jobs than those written for `targets`.
    usual_jobs: dict[str, str] = field(default_factory=dict)  # The name of the job for each exporter's /discovery.
    node_targets: tuple[str, ...] = ()
    alertmanagers: tuple[str, ...] = ()
    target_labels: dict[str, str] = field(default_factory=dict)
    receivers: dict[str, str] = field(default_factory=dict)
    links: dict[str, str] = field(default_factory=dict)
    thresholds: dict[str, float] = field(default_factory=dict)
    for_: dict[str, str] = field(default_factory=dict)
    leave_out: tuple[str, ...] = ()
    name_prefix: str = "sentinel-"
    namespace: str = ""
    object_labels: dict[str, str] = field(default_factory=dict)
    # The labels that both the targets and the exporters have, each with the name that Prometheus gives to the exporters' one.
    renamed_labels: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Known:
    """What settings may refer to."""
    alerts: Collection[str]
    thresholds: Mapping[str, float]  # With the largest value of each.
    labels: Mapping[str, Collection[str]]  # Those that the rules use themselves, for each exporter.

    def reserved(self, exporters: Collection[str] = EXPORTERS) -> set[str]:
        return {label for exporter in exporters for label in self.labels[exporter]
                if label.removeprefix("exported_") in f"{RESERVED_BY_ALL} {RESERVED_BY[exporter]}".split()}


@dataclass(frozen=True)
class _Value:
    """A value with its place in the file."""
    node: yaml.Node
    file: str
    key: str

    def message(self, problem: str) -> str:
        # A key that is not a name may be a misplaced value. The problem quotes it anyway.
        key = self.key if re.fullmatch(r"[^@=?]*", self.key) else ""
        for pattern in CREDENTIALS:
            problem = re.sub(pattern, "***", problem)
        return ": ".join(filter(None, (f"{self.file}:{self.node.start_mark.line + 1}", key, problem)))

    def fail(self, problem: str) -> NoReturn:
        raise SettingsError(self.message(problem))

    def is_empty(self) -> bool:
        return self.node.tag.endswith(":null")

    def text(self, pattern: str = ".*", expected: str = "one line of text") -> str:
        if not isinstance(self.node, yaml.ScalarNode):
            self.fail(f"expected {expected}")
        text: str = "" if self.is_empty() else self.node.value.strip()
        if not re.fullmatch(pattern, text, re.ASCII) or not text.isprintable():
            self.fail(f"expected {expected}, found {text!r}")
        return text

    def one_of(self, known: Collection[str], what: str) -> str:
        text = self.text(".+", f"the name of one {what}")
        if text not in known:
            similar = difflib.get_close_matches(text, list(known), 1)
            self.fail(f"unknown {what} {text!r}" + (f"; did you mean {similar[0]!r}?" if similar else ""))
        return text

    def items(self) -> list["_Value"]:
        if not self.is_empty() and not isinstance(self.node, yaml.SequenceNode):
            self.fail("expected a list")
        return [] if self.is_empty() else [_Value(item, self.file, self.key) for item in self.node.value]

    def entries(self, known: Optional[Collection[str]] = None, what: str = "key") -> dict[str, "_Value"]:
        if not self.is_empty() and not isinstance(self.node, yaml.MappingNode):
            self.fail("expected keys with values")
        entries: dict[str, _Value] = {}
        merged: dict[str, _Value] = {}
        for key_node, value_node in [] if self.is_empty() else self.node.value:
            if key_node.tag.endswith(":merge"):
                merged = _Value(value_node, self.file, self.key).merged_entries(known, what) | merged
                continue
            name = _Value(key_node, self.file, self.key).text(".+", "a key")
            key = _Value(key_node, self.file, f"{self.key}.{name}".lstrip("."))
            if not self.key and name.startswith(("x-", ".")):  # These only hold anchors.
                continue
            if known is not None:
                key.one_of(known, what)
            if name in entries:
                key.fail("is given twice")
            entries[name] = _Value(value_node, self.file, key.key)
        return merged | entries

    def merged_entries(self, known: Optional[Collection[str]], what: str) -> dict[str, "_Value"]:
        """The entries of the value of `<<`, which is a map or a list of maps. Earlier maps win."""
        maps = self.items() if isinstance(self.node, yaml.SequenceNode) else [self]
        return {name: value for one in reversed(maps) for name, value in one.entries(known, what).items()}


def _selector(value: _Value) -> tuple[Matcher, ...]:
    text = value.text(expected="""label matchers in quotes, such as 'cluster="eu1"'""")
    try:
        matchers = parse_matchers(text.removeprefix("{").removesuffix("}"))
    except ValueError as error:
        value.fail(str(error))
    for label, operator, quoted in matchers:
        if label.startswith("__") or quoted == "%q" or re.search(r"""["'`]|  |\{\{|\}\}""", quoted[1:-1]):
            value.fail(f"{label}: reserved labels, and values with quotes, double spaces or double braces, are not supported")
        if "\\" in quoted.replace("\\\\", ""):
            value.fail(f"{label}: write a backslash twice, as PromQL requires")
        if "~" in operator:
            _check_regular_expression(value, quoted[1:-1].replace("\\\\", "\\"))
    return tuple(one._replace(value=f'"{one.value[1:-1]}"') for one in matchers)


def _check_selector(value: _Value, settings: Settings, known: Known) -> None:
    """A matcher on one of the exporters' own labels must accept the series that lack this label."""
    own = known.reserved(settings.exporters) - TARGET_LABELS
    for matcher in settings.selector:
        if matcher.label in own and not accepts(matcher, ""):
            value.fail(f"{matcher.label}: the exporters use this label themselves, so the rules would miss their series; "
                       "select by a label that only the targets have, such as job or namespace")
    for exporter, addresses in settings.targets.items():
        for address, matcher in itertools.product(addresses, settings.selector):
            labels = settings.target_labels | {"job": settings.jobs[exporter], "instance": address}
            if not accepts(matcher, labels.get(matcher.label, "")):
                value.fail(f"{matcher} leaves out the target {address}; give it that label with target_labels")


@functools.cache
def accepts(matcher: Matcher, text: str) -> bool:
    wanted = matcher.value[1:-1].replace("\\\\", "\\")
    is_match = bool(_compiled(wanted).fullmatch(text)) if "~" in matcher.operator else text == wanted
    return is_match != matcher.operator.startswith("!")


def _compiled(pattern: str) -> re.Pattern[str]:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # Python warns of [[:alpha:]], which Prometheus supports.
        return re.compile(pattern)


def _check_regular_expression(value: _Value, pattern: str) -> None:
    try:
        _compiled(pattern)
    except re.error as error:
        value.fail(f"{pattern!r} is not a regular expression: {error}")
    if re.search(r"\(\?(<?[=!]|[>#]|P=)|\\[1-9Z]|[*+?}]\+", re.sub(r"\\\W", "x", pattern)):
        value.fail(f"{pattern!r}: Prometheus supports no lookaround, backreferences, possessive matching or \\Z")


def _can_be_kept(label: str, known: Known) -> bool:
    return label not in NOT_KEPT | known.reserved() and label.lower() not in RESERVED_NAMES


def _kept_label(value: _Value, known: Known) -> str:
    label = value.text(r"(?!__)[a-zA-Z_]\w*", "the name of a label")
    if not _can_be_kept(label, known):
        value.fail(f"{label!r} cannot be kept: the rules use that label, or it differs between exporters of one service")
    return label


def _renamed_labels(entries: Mapping[str, _Value], settings: Settings, known: Known) -> dict[str, str]:
    """Warns of each, because the settings do not say whether the scrape job honours the exporters' labels."""
    keys = (dict.fromkeys(settings.target_labels, "target_labels") | {one.label: "selector" for one in settings.selector}
            | dict.fromkeys(settings.keep_labels, "keep_labels"))
    shared = {label for exporter in settings.exporters for label in known.labels[exporter]} - known.reserved(settings.exporters)
    renamed = {label: f"exported_{label}" for label in keys if label in shared}
    for label, name in renamed.items():
        print(entries[keys[label]].message(
            f"warning: the exporters have the label {label}, too, so the rules and dashboards read theirs as {name}. With "
            "honor_labels: true they miss the series that have it; alerts/METHOD.md lists what those add"), file=sys.stderr)
    return renamed


def _threshold(value: _Value, most: float) -> float:
    number = float(value.text(r"\d+(\.\d+)?", "a number that is not negative, without a unit"))
    if not math.isfinite(number) or number > most:
        value.fail(f"must be at most {most:g}")
    return number


def _link(name: str, value: _Value) -> str:
    address = value.text(r"""(https?://[^\s"'`{}\\]+)?""", "an address that begins with http:// or https://").rstrip("/")
    address, logins = re.subn(r"(?<=://)(?:[^/]*|[^/:\[]*:(?!\d+/).*)@", "", address, count=1)
    if logins:
        print(value.message("warning: the user and password are left out, because every notification would show them"), file=sys.stderr)
    return address + "/" if address and name == "runbooks" else address


def _jobs(value: _Value) -> dict[str, str]:
    entries = value.entries(EXPORTERS, "exporter")
    jobs = Settings().jobs | {name: one.text(r"""[^\s"'`{}\\]+( [^\s"'`{}\\]+)*""", "the name of a job")
                              for name, one in entries.items()}
    for name, one in entries.items():
        if other := next((other for other, job in jobs.items() if other != name and job == jobs[name]), None):
            one.fail(f"is also the job of {other}; leave a shared job out, and the rules recognise each exporter by its series")
    return jobs


def _address(value: _Value, default_port: int) -> str:
    address = value.text(r"([\w.-]+|\[[\da-fA-F:.]+\])(:[1-9]\d{0,4})?", "HOST or HOST:PORT")
    port = re.search(r":(\d+)$", address)
    if port and int(port[1]) > 65535:
        value.fail(f"{port[1]} is not a port")
    return address if port else f"{address}:{default_port}"


def _addresses(value: _Value, default_port: int) -> tuple[str, ...]:
    items = value.items() if isinstance(value.node, yaml.SequenceNode) and value.node.value else [value]
    return tuple(dict.fromkeys(_address(item, default_port) for item in items))


def _targets(value: _Value) -> dict[str, tuple[str, ...]]:
    return {exporter: _addresses(one, FIRST_PORT + EXPORTERS.index(exporter))
            for exporter, one in value.entries(EXPORTERS, "exporter").items()}


def _check_generated_jobs(value: _Value, settings: Settings) -> None:
    if missing := [exporter for exporter in settings.exporters if exporter not in settings.targets]:
        value.fail(f"needs every exporter in targets, which lacks {', '.join(missing)}; "
                   "remove this key if you write a scrape job yourself")


def _usual_jobs(value: _Value, settings: Settings) -> dict[str, str]:
    """None has the name of an exporter's job, because the rules would take each server for an exporter."""
    def unused(name: str) -> str:
        return unused(f"{name}-servers") if name in settings.jobs.values() else name

    if not settings.targets:
        value.fail("needs the exporters' addresses in targets")
    return {exporter: unused(name) for exporter, name in USUAL_JOBS.items() if exporter in settings.targets}


def _target_label(name: str, value: _Value, known: Known) -> str:
    if not re.fullmatch(r"(?!__)[a-zA-Z_]\w*", name, re.ASCII):
        value.fail("is not the name of a label")
    if not _can_be_kept(name, known):
        value.fail("the exporters or the rules use this label themselves")
    return value.text(".+")


def _receivers(value: _Value) -> dict[str, str]:
    receivers = {key: one.text(".+", "the name of a receiver") for key, one in value.entries(("page", "ticket")).items()}
    if receivers and "page" not in receivers:
        value.fail("needs the key page, with the receiver of P0 and P1 alerts")
    return receivers


def _kubernetes_label(name: str, value: _Value) -> str:
    if not re.fullmatch(rf"([a-z0-9.-]{{1,253}}/)?{KUBERNETES_NAME}", name, re.ASCII):
        value.fail("is not the name of a Kubernetes label")
    return value.text(f"({KUBERNETES_NAME})?", "the value of a Kubernetes label")


def _kubernetes(value: _Value) -> dict[str, Any]:
    fields: dict[str, Any] = {}
    for key, one in value.entries(("name_prefix", "namespace", "labels")).items():
        if key == "labels":
            fields["object_labels"] = {name: _kubernetes_label(name, label) for name, label in one.entries().items()}
        elif key == "namespace":
            fields[key] = one.text("([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)?", "lower-case letters, digits and inner hyphens")
        else:
            fields[key] = one.text("([a-z0-9][a-z0-9-]{0,62})?", "lower-case letters, digits and hyphens")
    return fields


def _check_expanded_size(document: _Value) -> None:
    """Also ends an alias inside its own anchor."""
    pending = [(document.node, 0)]
    for _ in range(MOST_VALUES):
        if not pending:
            return
        node, depth = pending.pop()
        if depth > DEEPEST_NESTING or len(pending) > MOST_VALUES:
            break
        if isinstance(node, yaml.CollectionNode):
            pending += [(item[1] if isinstance(node, yaml.MappingNode) else item, depth + 1) for item in node.value]
    document.fail(f"with its aliases expanded, it has more than {MOST_VALUES} values or {DEEPEST_NESTING} levels")


def _document(path: pathlib.Path) -> Optional[yaml.Node]:
    try:
        with path.open("rb") as file:
            content = file.read(LARGEST_FILE_BYTES + 1)
        if len(content) > LARGEST_FILE_BYTES:
            raise SettingsError(f"{path}: is larger than {LARGEST_FILE_BYTES} bytes")
        documents = [one for one in yaml.compose_all(content, yaml.SafeLoader) if not one.tag.endswith(":null")]
        if len(documents) > 1:
            _Value(documents[1], str(path), "").fail("one document per file")
        for document in documents:
            _check_expanded_size(_Value(document, str(path), ""))
        return documents[0] if documents else None
    except OSError as error:
        raise SettingsError(f"{path}: {error.strerror}") from None
    except yaml.MarkedYAMLError as error:
        raise SettingsError(f"{path}:{error.problem_mark.line + 1 if error.problem_mark else 1}: {error.problem}") from None
    except (yaml.YAMLError, RecursionError):
        raise SettingsError(f"{path}: is not UTF-8 text, or is nested too deeply") from None


def read_settings(path: pathlib.Path, known: Known) -> Settings:
    """Raises SettingsError."""
    document = _document(path)
    keys = ("selector", "node_selector", "keep_labels", "exporters", "jobs", "targets", "target_labels", "receivers", "links",
            "thresholds", "for", "leave_out", "kubernetes", "node_targets", "alertmanagers", "only_generated_jobs",
            "prometheus_on_each_site", "usual_series")
    fields: dict[str, Any] = {"file": path.resolve()}
    entries = _Value(document, str(path), "").entries(keys) if document else {}
    for key, value in entries.items():
        if key in ("selector", "node_selector"):
            fields[key] = _selector(value)
        elif key == "keep_labels":
            fields[key] = tuple(dict.fromkeys(_kept_label(one, known) for one in value.items()))
        elif key == "exporters":
            fields[key] = tuple(one.one_of(EXPORTERS, "exporter") for one in value.items())
        elif key == "jobs":
            fields[key] = _jobs(value)
        elif key == "targets":
            fields[key] = _targets(value)
        elif key in ("only_generated_jobs", "prometheus_on_each_site", "usual_series"):
            fields[key] = value.text("(?i)true|false", "true or false").lower() == "true"
        elif key in ("node_targets", "alertmanagers"):
            fields[key] = _addresses(value, NODE_PORT if key == "node_targets" else ALERTMANAGER_PORT)
        elif key == "target_labels":
            fields[key] = {name: _target_label(name, one, known) for name, one in value.entries().items()}
        elif key == "receivers":
            fields[key] = _receivers(value)
        elif key == "links":
            fields[key] = {name: _link(name, one) for name, one in value.entries(LINKS).items()}
        elif key == "thresholds":
            fields[key] = {name: _threshold(one, known.thresholds[name])
                           for name, one in value.entries(known.thresholds, "threshold").items()}
        elif key == "for":
            fields["for_"] = {name: one.text(DURATION, "a duration such as 90s or 5m").lower()
                              for name, one in value.entries(known.alerts, "alert").items()}
        elif key == "leave_out":
            fields[key] = tuple(one.one_of(known.alerts, "alert") for one in value.items())
        else:
            fields |= _kubernetes(value)
    if fields.get("targets"):
        fields.setdefault("exporters", tuple(fields["targets"]))
    if "node_targets" in fields:
        fields.setdefault("node_selector", (Matcher("job", "=", f'"{NODE_JOB}"'),))
    if fields.pop("prometheus_on_each_site", False):
        fields["thresholds"] = {"site:other_prometheus_servers": 1} | fields.get("thresholds", {})
    has_usual_series = fields.pop("usual_series", False)
    settings = Settings(**fields)
    if has_usual_series:
        settings = replace(settings, usual_jobs=_usual_jobs(entries["usual_series"], settings))
    for exporter in settings.targets:
        if exporter not in settings.exporters:
            entries["targets"].entries()[exporter].fail("is not in exporters, so it would have no alerts")
    if settings.only_generated_jobs:
        _check_generated_jobs(entries["only_generated_jobs"], settings)
    if settings.selector:
        _check_selector(entries["selector"], settings, known)
    # Otherwise the rules for two values of a label would record the same series in a store that has both.
    selected = [one.label for one in settings.selector if one.operator == "=" and _can_be_kept(one.label, known)]
    return replace(settings, keep_labels=tuple(dict.fromkeys([*settings.keep_labels, *selected])),
                   renamed_labels=_renamed_labels(entries, settings, known))
