"""Compiles the rules of a file for the user's settings, and arranges them in groups.

tests/alerts/portability checks these guarantees on the generated files:

- Every aggregation, join and template query keeps environments apart, and no join fails because a series has copies.
- No rule reads other jobs' series, except for the node alerts. `up` and `push_time_seconds` only show which targets are foreign.
- A P0 or P1 reads the exporters' series through at most MOST_DEPTH recording rules.
- No group has more than MOST_RULES rules. A P0 or P1 reads recorded series only from its own group, and a ticket also from a
  more frequent one.
"""
from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from rule_compiler import check_labels, holds
from rule_compiler.promql import Literal, Matcher, Node, Selector, names_in, one_line, parse, walk
from rule_compiler.pruning import without_site_probe
from rule_compiler.rewrite import Rewriter
from rule_compiler.rule import P0, P1, P2, SEVERITIES, TUNED_ALERTS, Alert, Compiled, Named, Rule, RuleFile, Threshold, record
from rule_compiler.schedule import MOST_RULES, NORMAL_INTERVAL, SLOW_INTERVAL, TICKET_INTERVAL, Part, parts_of, seconds
from rule_compiler.settings import EXPORTERS, LINKS, Settings
from rule_compiler.simplify import simplified

MOST_DEPTH = 2  # Recording rules between a P0 or P1 and the exporters' series.
LOOKBACK_SECONDS = 300  # An alert that waits this long outlasts a series that was never marked stale.
# The shared series that month.yml and global/sentinel.yml read.
READ_BY_OTHER_FILES = {"ha_service_up", "ha_active", "ha_unavailable_seconds_total", "ha_failovers_total"}
# Some rule asks for the age or the past of these series. The copy of any other may stay visible for as long as the series itself.
READ_OVER_TIME = {"ha_active", "ha_cause_info", "ha_cause_level_info", "ha_downtime_ratio", "ha_failed_machine_info", "ha_failovers_total",
                  "ha_last_outage_end_timestamp_seconds", "ha_look_interval_seconds", "ha_open_outage_seconds", "ha_outages_total",
                  "ha_service_up", "ha_split_brain", "ha_split_brain_seconds_total", "ha_unavailable_seconds_total", "ha_without"}
TEMPLATE_LABEL = re.compile(r'([lL]abels\.|[lL]abel ")(\w+)')
TEMPLATE_QUERY = re.compile(r'printf "([^"]*)"((?: (?:\$labels|\.Labels)\.\w+)*) \| query|\bquery "([^"]*)"')


@dataclass(frozen=True)
class Group:
    name: str
    interval: str
    rules: list[Compiled]
    comment: str = ""


class Compiler:
    def __init__(self, file: RuleFile, rules: Sequence[Rule], settings: Settings, has_own_jobs: bool) -> None:
        self.file, self.settings = file, settings
        self.rewriter = Rewriter(
            settings.keep_labels, settings.selector, settings.node_selector,
            tuple(one for one in settings.selector if one.label in settings.keep_labels), settings.jobs, file.prefix,
            {one.name: settings.thresholds.get(one.name, one.value) for one in rules if isinstance(one, Threshold)},
            {one.name: one for one in rules if isinstance(one, Named)}, settings.renamed_labels, has_own_jobs,
            tuple(map(check_labels.of_check, settings.keep_labels)))
        self.alerts_on_checks = [{"alertname": one.name, "severity": SEVERITIES[one.priority], "component": file.component}
                                 for one in rules if isinstance(one, Alert) and one.is_on_check]

    def compile(self, rule: Rule) -> Compiled:
        try:
            if isinstance(rule, Threshold):
                return Compiled("record", rule.name, self.rewriter.rewrite(f"vector({rule.name})"),
                                f"{rule.why} Recorded for runbooks and dashboards; the rules contain the number itself.")
            if isinstance(rule, Named):
                return Compiled("record", rule.name, self._expression(rule), self._comment(rule), stays_true=rule.stays_true)
            return self._alert(rule)
        except ValueError as error:
            raise ValueError(f"{rule.name}: {error}") from None

    def _expression(self, rule: Named | Alert) -> Node:
        source = holds.source_of(rule, self.file.prefix, self.rewriter.named) if isinstance(rule, Alert) else rule.expr
        is_patient = isinstance(rule, Alert) and seconds(self.settings.for_.get(rule.name, rule.for_)) >= LOOKBACK_SECONDS
        if not is_patient and holds.SINCE not in rule.name and self.file.group in EXPORTERS:
            may_be_late = isinstance(rule, Alert) and rule.priority != P0
            source = self.rewriter.with_fresh_records(source, rule.name, may_be_late)
        expression = simplified(self.rewriter.rewrite(source))
        return check_labels.in_exporters_environment(expression, self.settings.keep_labels, self.alerts_on_checks)

    def _alert(self, alert: Alert) -> Compiled:
        holds.check(alert, self.rewriter.named)
        queried: set[str] = set()
        labels = {"severity": SEVERITIES[alert.priority], "priority": alert.priority, "component": self.file.component,
                  "site": alert.site} | {name: self._template(text, queried) for name, text in alert.labels.items()}
        if "job" in labels:
            labels["job"] = self.settings.jobs[labels["job"]]
        shown = self._chosen_database(alert, labels["component"])
        annotations = {"summary": self._template(alert.summary, queried),
                       "description": self._template(alert.description, queried) + self._runbook_in_text(alert),
                       "runbook_url": self._link("runbooks", f"runbooks/{alert.name}.md"),
                       "dashboard_url": self._link("dashboards", f"/d/{alert.dashboard}{shown}"),
                       "status_url": self._link("status", "")}
        kept = self.settings.keep_labels
        annotations = {name: check_labels.querying_exporter(text, kept) if alert.is_on_check else text
                       for name, text in annotations.items() if text}
        durations = {"for": self.settings.for_.get(alert.name, alert.for_), "keep_firing_for": alert.keep}
        return Compiled("alert", alert.name, check_labels.labelled(alert, self._expression(alert), kept), self._comment(alert),
                        {key: value for key, value in durations.items() if value},
                        {key: value for key, value in labels.items() if value}, annotations, frozenset(queried),
                        is_urgent=alert.is_urgent)

    def _chosen_database(self, alert: Alert, component: str) -> str:
        """The dashboards' variable `scope` selects databases. Any other value would hide all of them."""
        parameter = f"?var-scope={{{{ $labels.{alert.of} }}}}" if alert.of else ""
        if not parameter or component in ("postgres", "redis"):
            return parameter
        is_of_any_service = self.file.group not in EXPORTERS
        return f'{{{{ if match "postgres|redis" $labels.service }}}}{parameter}{{{{ end }}}}' if is_of_any_service else ""

    def _runbook_in_text(self, alert: Alert) -> str:
        """Some receivers, such as ntfy, show only the summary and the description. Only a page is worth a second query of links.yml."""
        has_address = self.settings.targets or self.settings.links.get("runbooks")
        needs_link = alert.priority in (P0, P1) or alert.priority == P2 and has_address
        return self._link("runbooks", f"runbooks/{alert.name}.md", before=" ") if needs_link else ""

    def _link(self, name: str, path: str, before: str = "") -> str:
        """Settings with targets are complete. Otherwise links.yml may have the address, or the link is empty."""
        if address := self.settings.links.get(name):
            return before + address + path
        if self.settings.targets:
            return "" if name == "dashboards" else f"{before}http://{self._exporter_address()}/{path}"
        return f"""{{{{ with query "sentinel:links{{{name}!=''}}" }}}}{before}{{{{ first . | label "{name}" }}}}{path}{{{{ end }}}}"""

    def _exporter_address(self) -> str:
        """Of this file's exporter, or of any. Among several it is one that is up, because a lost site takes its own with it."""
        targets = self.settings.targets
        exporter = self.file.group if self.file.group in targets else next(iter(targets))
        if len(targets[exporter]) == 1:
            return targets[exporter][0]
        return self._template(f"""
            {{{{ with query "up{{job='{exporter}'}} == 1" }}}}{{{{ sortByLabel "instance" . | first | label "instance"
            }}}}{{{{ else }}}}{targets[exporter][0]}{{{{ end }}}}""", set())

    def _comment(self, rule: Named | Alert) -> str:
        """The reason for the rule and for the definitions in it, and the names of its numbers."""
        reasons: dict[str, None] = {rule.why: None}
        numbers: dict[str, None] = {}

        def visit(expression: str) -> None:
            for name in (one.name for one in walk(parse(expression)) if isinstance(one, Selector)):
                named = self.rewriter.named.get(name)
                if name in self.rewriter.thresholds:
                    numbers[f"{name} = {self.rewriter.thresholds[name]:.12g}"] = None
                elif named and named.inlined and not named.recorded:
                    reasons[named.why] = None
                    visit(named.expr)

        visit(rule.expr)
        return " ".join([*reasons, f"Thresholds: {', '.join(numbers)}." if numbers else ""]).strip()

    def _template(self, text: str, queried: set[str]) -> str:
        """Restricts the queries in a template to the alert's environment."""
        own = tuple(Matcher(label, "=", f"\0$labels.{label}\0") for label in self.settings.keep_labels)
        rewriter = replace(self.rewriter, kept_labels=(), selector=self.settings.selector + own, recorded_selector=own)

        def restricted(found: re.Match[str]) -> str:
            query = found[1] or found[3]
            for argument in (found[2] or "").split():
                query = re.sub("%q|'%s'", f'"\0{argument}\0"', query, count=1)
            node = rewriter.rewrite(query)
            queried.update(names_in(node))
            query = one_line(node).replace('"', "'").replace("\\", "\\\\")
            arguments = re.findall("\0(.*?)\0", query)
            query = re.sub("'\0.*?\0'|\0.*?\0", "%q", query.replace("%", "%%"))
            return " ".join([f'printf "{query}"', *arguments, "| query"])

        text = " ".join(text.split())
        text = TEMPLATE_LABEL.sub(lambda found: found[1] + self.settings.renamed_labels.get(found[2], found[2]), text)
        return TEMPLATE_QUERY.sub(restricted, text)


def _check_depth(rules: list[Compiled]) -> None:
    """The record that dates a fault does not count, because a late sample of it cannot delay the page."""
    depths: dict[str, int] = {}
    for rule in (rule for rule in rules if holds.SINCE not in rule.name):
        depth = max((depths[name] + 1 for name in names_in(rule.expr) & depths.keys()), default=0)
        if rule.kind == "record":
            depths[rule.name] = depth
        elif rule.labels["priority"] in (P0, P1) and depth > MOST_DEPTH:
            raise ValueError(f"{rule.name}: reads through {depth} recording rules, more than {MOST_DEPTH}")


def _packed(name: str, interval: str, rules: list[Compiled], parts: list[list[Compiled]], comment: str = "") -> list[Group]:
    bins: list[list[Compiled]] = []
    for part in parts:
        if not bins or len(bins[-1]) + len(part) > MOST_RULES:
            bins.append([])
        bins[-1] += part
    return [Group(f"{name}-{number}" if number > 1 else name, interval, sorted(one, key=rules.index), comment)
            for number, one in enumerate(bins, 1)]


def _arranged(name: str, file: RuleFile, rules: list[Compiled], parts: list[Part], comment: str = "") -> list[Group]:
    """The groups at the file's own interval have no suffix."""
    suffixes = {file.interval: "", NORMAL_INTERVAL: "-normal", TICKET_INTERVAL: "-tickets", SLOW_INTERVAL: "-slow"}
    suffixes[file.interval] = ""
    return [group for interval, suffix in suffixes.items()
            for group in _packed(name + suffix, interval, rules, [part for its, part in parts if its == interval], comment)]


def _corrected_copies(compiler: Compiler, parts: list[Part]) -> list[Group]:
    file = compiler.file
    intervals = dict.fromkeys(READ_BY_OTHER_FILES, NORMAL_INTERVAL)
    for interval, part in sorted(parts, key=lambda one: one.interval == file.interval):
        read = {name for rule in part for name in names_in(rule.expr) | rule.queried if name.startswith("ha_")}
        intervals |= dict.fromkeys(read, interval if interval == file.interval else NORMAL_INTERVAL)

    def copy_of(name: str) -> Compiled:
        renamed = f'{name}{{exported_service=~"{file.services}"}}'
        source = f"fresh({renamed})" if name in READ_OVER_TIME else renamed
        return compiler.compile(record(name, f'max without (exported_service) (label_join({source}, "service", "", "exported_service"))'))

    copies = list(map(copy_of, sorted(intervals)))
    return _arranged(f"{file.group}-renamed-labels", file, copies, [Part(intervals[copy.name], [copy]) for copy in copies], """
        These rules normally record nothing. If Prometheus has renamed the label `service` to `exported_service`, they record
        corrected copies of the shared series, so that all alerts still work. ExporterLabelsRenamed fires meanwhile.""")


def _with_tuned_alerts(prefix: str, rules: Sequence[Rule], settings: Settings) -> list[Rule]:
    """An exporter judges by the defaults, so its causes must not overrule an alert that the user has left out or changed."""
    named = {rule.name: rule for rule in rules if isinstance(rule, Named)}
    changed = {rule.name for rule in rules if isinstance(rule, Threshold) and settings.thresholds.get(rule.name, rule.value) != rule.value}
    changed.discard(f"{prefix}:freshness_seconds")  # It describes the scrapes, and no fault.

    def reads_changed(expr: str, seen: frozenset[str] = frozenset()) -> bool:
        names = names_in(parse(expr)) - seen
        return bool(names & changed) or any(reads_changed(named[name].expr, seen | names) for name in names & named.keys())

    tuned = [rule.name for rule in rules if isinstance(rule, Alert) and (
        rule.name in settings.leave_out or settings.for_.get(rule.name, rule.for_) != rule.for_ or changed and reads_changed(rule.expr))]
    pattern = "".join(f"|{name}" for name in tuned)
    return [replace(rule, expr=rule.expr.replace(f"|{TUNED_ALERTS}", pattern)) if isinstance(rule, Named) else rule for rule in rules]


def groups_of(file: RuleFile, rules: Sequence[Rule], settings: Settings, has_own_jobs: bool = False) -> list[Group]:
    """Raises ValueError if the rules are too deep, or do not fit into groups.

    has_own_jobs: the rules are for a Prometheus that scrapes all exporters with the jobs of `targets`."""
    rules = _with_tuned_alerts(file.prefix, rules, settings)
    rules = list(holds.with_beginnings([rule for rule in rules if rule.name not in settings.leave_out], file.prefix))
    compiler = Compiler(file, rules, settings, has_own_jobs)
    compiled = [compiler.compile(rule) for rule in rules if isinstance(rule, Alert) or rule.recorded]
    if "site-probe" not in settings.exporters and file.group in EXPORTERS:
        compiled = without_site_probe(compiled)
    _check_depth(compiled)
    parts = parts_of(compiled, file.interval)
    return _arranged(file.group, file, compiled, parts) + (_corrected_copies(compiler, parts) if file.services and not has_own_jobs else [])


def links_group(settings: Settings) -> Group:
    labels = {name: settings.links.get(name, "") for name in LINKS}
    if settings.targets and not labels["runbooks"]:  # Dashboards and reports link to the runbooks, too.
        labels["runbooks"] = f"http://{next(iter(settings.targets.values()))[0]}/"
    return Group("sentinel-links", NORMAL_INTERVAL, [Compiled("record", "sentinel:links", Literal("vector(1)"), labels=labels)])
