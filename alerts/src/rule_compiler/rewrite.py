"""Adapts an expression to a Prometheus that also holds other environments, other jobs and copies of the same series.

- Each selector gets the user's matchers.
- Each aggregation and each `on (...)` gets the kept labels, so that no rule mixes two environments.
- The side of a join that must be unique is aggregated, unless it provably is unique.
- A label of the exporters that the targets have, too, gets the name that Prometheus gives it: exported_LABEL.
- The shared series are read from their corrected copies if Prometheus has renamed `service`.

The scrape jobs that sentinel-rules writes need less: they rename no label of the rules, and have each address once.

Expressions may use the following beyond PromQL:

    fresh(SERIES)               the series without samples that are too old to be evidence
    true_time(SERIES)           a timestamp that an exporter took, corrected for the error of its clock
    apart(SERIES, "LABELS")     the series, or fresh(SERIES), with the label `fingerprint` of what LABELS name in its exporter.
                                Aggregate and join by that, too, so that a target is not overruled by another of the same name.
                                With CHECK_LABELS as a third argument, the series also gets those.
    began(ALERTS{...}[10m])     when each of these alerts began. A restart of Prometheus dates it anew, so the earliest beginning
                                within the range counts. That is not enough after a long pause: see dates.py.
    together(A, B, "LABELS")    those times of A that are within a few minutes of the latest time of B with the same labels
    A or in_other_jobs(B)       B is left out if sentinel-rules wrote the scrape jobs
    scalar(THRESHOLD)           the number
    DEFINITION{MATCHERS}        the expression of that name
    job="postgres-ha"           the name that the settings give to that job; job=~"JOBS" for all five
    on (ANY_ENVIRONMENT, ...)   a join or aggregation across environments
    KEPT                        all kept labels, in a list of labels, in a matcher, or in quotes for label_join
    CHECK_LABELS                the kept labels that a check has itself, as check_NAME, in a list of labels or in a matcher
"""
from __future__ import annotations

import json
import math
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from rule_compiler.promql import SET_OPERATORS, Aggregation, Binary, Call, Literal, Matcher, Node, Selector, Shifted, one_line, parse
from rule_compiler.rule import Named

KEPT, ANY_ENVIRONMENT, CHECK_LABELS = "KEPT", "ANY_ENVIRONMENT", "CHECK_LABELS"
# Recorded series without labels of an environment.
SAME_EVERYWHERE = {"sentinel:links", "month:number", "month:rest_seconds", "month:target_ratio"}
# Recorded series whose environment is read from the label series_key: see all_sites.py.
KEYED = {"global:active_sample_timestamp_seconds", "global:newest_sample_timestamp_seconds"}
TRUE_TIME = """({series}) - on (job, instance) group_left ()
    (sentinel_exporter_time_seconds - timestamp(sentinel_exporter_time_seconds)) or {series}"""
APART = """{series} * on (job, instance, {name}) group_left ({copied}) {prefix}_target_info
    or on (job, instance, {name}) {series}"""
TOGETHER = "abs(({own}) - on ({same}) group_left () ({others})) < scalar({prefix}:same_event_seconds)"
WAS_RENAMED = Matcher("exported_service", "!=", '""')
LONGEST_FRESHNESS_SECONDS = 86400  # A threshold may be any number, but a range may not.


class Shape(NamedTuple):
    """What is known of a result without data. None stands for any labels, as on scraped series."""
    labels: frozenset[str] | None  # It has no other labels.
    key: frozenset[str] | None  # No two of its series agree in all of these.
    is_scalar: bool = False

    def has_environment(self) -> bool:
        return self.labels is None or KEPT in self.labels


SCRAPED, UNLABELLED, SCALAR = Shape(None, None), Shape(frozenset(), frozenset()), Shape(frozenset(), frozenset(), True)


def _union(first: frozenset[str] | None, second: Iterable[str] | None) -> frozenset[str] | None:
    return None if first is None or second is None else first | frozenset(second)


def _within(labels: frozenset[str] | None, allowed: Iterable[str]) -> bool:
    return labels is not None and labels <= frozenset(allowed)


def map_children(node: Node, change: Callable[[Node], Node]) -> Node:
    if isinstance(node, Binary):
        return replace(node, left=change(node.left), right=change(node.right))
    if isinstance(node, Shifted):
        return replace(node, inner=change(node.inner))
    if isinstance(node, (Call, Aggregation)):
        return replace(node, arguments=tuple(map(change, node.arguments)))
    return node


def _filtered(node: Node, matcher: Matcher) -> Node:
    """Applies a matcher to the result of an expression, by moving it into the selectors."""
    if isinstance(node, Selector):
        wider = [one for one in node.matchers if one.label == matcher.label and one.operator == "=~"
                 and matcher.operator == "=" and re.fullmatch(one.value[1:-1], matcher.value[1:-1])]
        return replace(node, matchers=(matcher, *(one for one in node.matchers if one not in wider)))
    is_dropped = isinstance(node, Aggregation) and matcher.label not in node.labels
    is_written = isinstance(node, Call) and Literal(f'"{matcher.label}"') in node.arguments[1:2]
    if is_dropped or is_written:
        raise ValueError(f"{matcher} cannot be applied to {one_line(node)}")
    if isinstance(node, Binary) and node.operator == "and" and isinstance(node.right, Call) and node.right.function == "present_over_time":
        return replace(node, left=_filtered(node.left, matcher))
    if isinstance(node, Binary) and node.operator != "or" and node.matching == "on" and matcher.label not in node.labels:
        return replace(node, left=_filtered(node.left, matcher))
    return map_children(node, lambda child: _filtered(child, matcher))


def _began(alerts: Node) -> Node:
    if not isinstance(alerts, Shifted) or not isinstance(alerts.inner, Selector):
        raise ValueError(f"began() needs a range of ALERTS, not {one_line(alerts)}")
    times = Selector("ALERTS_FOR_STATE", tuple(one for one in alerts.inner.matchers if one.label != "alertstate"))
    return parse(f"min_over_time({one_line(times)}{alerts.suffix}) and ignoring (alertstate) {one_line(alerts.inner)}")


def _with_kept(labels: tuple[str, ...], wanted: bool) -> tuple[str, ...]:
    own = tuple(label for label in labels if label != ANY_ENVIRONMENT)
    return (KEPT, *own) if wanted and not {ANY_ENVIRONMENT, KEPT} & set(labels) else own


def _unique(node: Node, shape: Shape, on: tuple[str, ...], copied: tuple[str, ...]) -> Node:
    if _within(shape.key, on):
        return node
    if copied:
        return Aggregation("topk", (Literal("1"), node), on)
    return Aggregation("max", (node,), on)


@dataclass
class Rewriter:
    kept_labels: tuple[str, ...]
    selector: tuple[Matcher, ...] = ()  # For the exporters' series.
    node_selector: tuple[Matcher, ...] = ()  # For node_exporter's.
    recorded_selector: tuple[Matcher, ...] = ()  # For recorded series and ALERTS, which have only the kept labels.
    jobs: dict[str, str] = field(default_factory=dict)
    prefix: str = ""
    thresholds: dict[str, float] = field(default_factory=dict)
    named: dict[str, Named] = field(default_factory=dict)
    renamed_labels: dict[str, str] = field(default_factory=dict)
    has_own_jobs: bool = False  # sentinel-rules wrote the scrape job of each exporter.
    check_labels: tuple[str, ...] = ()  # What CHECK_LABELS stands for.
    _shapes: dict[str, Shape] = field(default_factory=dict, init=False)

    def rewrite(self, expression: str) -> Node:
        return self.select(self._separate(self.expand(parse(expression)))[0])

    def with_fresh_records(self, expression: str, own_name: str, may_be_late: bool) -> str:
        """Applies fresh() to the present value of each recorded series but the rule's own.

        If a recorded series ends while Prometheus restarts, it is never marked stale, and stays visible for five minutes.
        After `unless` it can only delay the result, so a rule that `may_be_late` stays shorter there."""
        def guarded(node: Node, excludes: bool = False) -> Node:
            if isinstance(node, Shifted) or isinstance(node, Call) and node.function == "timestamp":
                return node
            if isinstance(node, Selector) and node.name in self.named and node.name != own_name:
                return node if excludes and may_be_late else Call("fresh", (node,))
            if isinstance(node, Binary) and node.operator == "unless":
                return replace(node, left=guarded(node.left, excludes), right=guarded(node.right, not excludes))
            return map_children(node, lambda child: guarded(child, excludes))

        return one_line(guarded(self.expand(parse(expression))))

    def restrict(self, expression: str) -> Node:
        """Only adds the user's matchers. The expression names KEPT itself where it separates environments."""
        return self.select(parse(expression))

    def expand(self, node: Node) -> Node:
        """Replaces macros, thresholds and definitions."""
        if isinstance(node, Shifted) and isinstance(node.inner, Selector) and ":" not in node.suffix:
            if node.inner.name in self.named and not self.named[node.inner.name].recorded:
                raise ValueError(f"{node.inner.name} has no past, because it is not recorded")
            return node
        if isinstance(node, Binary) and isinstance(node.right, Call) and node.right.function == "in_other_jobs":
            return self.expand(node.left if self.has_own_jobs else replace(node, right=node.right.arguments[0]))
        if isinstance(node, Call) and node.function == "fresh":
            return self._fresh(node.arguments[0])
        if isinstance(node, Call) and node.function == "true_time":
            return self.expand(parse(TRUE_TIME.format(series=one_line(node.arguments[0]))))
        if isinstance(node, Call) and node.function == "apart":
            return self._apart(node.arguments[0], one_line(node.arguments[1])[1:-1], ("fingerprint", *map(one_line, node.arguments[2:])))
        if isinstance(node, Call) and node.function == "began":
            return _began(node.arguments[0])
        if isinstance(node, Call) and node.function == "together":
            own, others, same = map(one_line, node.arguments)
            latest = others if isinstance(node.arguments[1], Selector) else f"max by ({same[1:-1]}) ({others})"
            return self.expand(parse(TOGETHER.format(own=own, others=latest, same=same[1:-1], prefix=self.prefix)))
        if isinstance(node, Selector) and node.name in self.thresholds:
            return Literal(f"{self.thresholds[node.name]:.12g}")
        if isinstance(node, Selector) and node.name in self.named and self.named[node.name].inlined:
            inlined = self.expand(parse(self.named[node.name].expr))
            for matcher in node.matchers:
                inlined = _filtered(inlined, matcher)
            return inlined
        node = map_children(node, self.expand)
        is_constant = isinstance(node, Call) and node.function == "scalar" and isinstance(node.arguments[0], Literal)
        return node.arguments[0] if is_constant and isinstance(node, Call) else node

    def _apart(self, series: Node, name: str, copied: tuple[str, ...]) -> Node:
        """A series without a fingerprint stays as it is. One check of its age serves both cases."""
        if isinstance(series, Call) and series.function == "fresh":
            fresh = self._fresh(series.arguments[0])
            return replace(fresh, left=self._apart(fresh.left, name, copied), matching="ignoring", labels=copied)
        return self.expand(parse(APART.format(series=one_line(series), name=name, copied=", ".join(copied), prefix=self.prefix)))

    def _fresh(self, series: Node) -> Binary:
        """A sample that is never marked stale, as behind a broken link between sites, stays visible for five minutes.

        A range costs Prometheus less than arithmetic on timestamps. Prometheus 2 includes its beginning, so it is a second shorter
        than the threshold. It repeats only a matcher that normally selects nothing."""
        if not isinstance(series, Selector):
            raise ValueError(f"fresh() needs a series, not {one_line(series)}")
        seconds = min(self.thresholds[f"{self.prefix}:freshness_seconds"], LONGEST_FRESHNESS_SECONDS)
        is_renamed = any(one.label == WAS_RENAMED.label for one in series.matchers)
        wider = replace(series, matchers=(WAS_RENAMED,) if is_renamed else ())
        return Binary("and", series, Call("present_over_time", (Shifted(wider, f"[{max(math.ceil(seconds) - 1, 1)}s]"),)))

    def select(self, node: Node, only_time_is_read: bool = False) -> Node:
        """Adds the user's matchers, and replaces KEPT and the labels that Prometheus renames."""
        reads_only_time = isinstance(node, Call) and node.function in ("timestamp", "present_over_time")
        passes_it_on = only_time_is_read and isinstance(node, Shifted)
        node = map_children(node, lambda child: self.select(child, reads_only_time or passes_it_on))
        if isinstance(node, (Aggregation, Binary)):
            node = replace(node, labels=self._listed(node.labels))
            return replace(node, copied=self._listed(node.copied)) if isinstance(node, Binary) else node
        if isinstance(node, Call) and node.function in ("label_replace", "label_join"):
            return self._with_resolved_labels(node)
        if not isinstance(node, Selector) or node.name in SAME_EVERYWHERE | KEYED:
            return node
        matchers = [one for matcher in node.matchers for one in self._resolved(matcher)]
        if ":" in node.name or node.name.startswith("ALERTS"):
            matchers += self.recorded_selector
        elif not node.name.startswith("prometheus_"):
            matchers += self.node_selector if node.name.startswith("node_") else self.selector
        # Where Prometheus renamed the label `service`, rules read the corrected copies of the shared series.
        is_chosen_elsewhere = only_time_is_read and not node.matchers
        may_have_copy = node.name.startswith("ha_") and not self.has_own_jobs
        if may_have_copy and not is_chosen_elsewhere and all(one.label != "exported_service" for one in matchers):
            matchers.append(Matcher("exported_service", "=", '""'))
        return replace(node, matchers=tuple(dict.fromkeys(matchers)))

    def _listed(self, labels: tuple[str, ...]) -> tuple[str, ...]:
        # Without honor_labels, a ServiceMonitor moves the address of an etcd member to exported_endpoint.
        replaced = {KEPT: self.kept_labels, CHECK_LABELS: self.check_labels,
                    "endpoint": ("endpoint",) if self.has_own_jobs else ("endpoint", "exported_endpoint")}
        return tuple(one for label in labels for one in replaced.get(label, (self._renamed(label),)))

    def _renamed(self, label: str) -> str:
        """If the exporters' label is exported_LABEL, only a further clash would give exported_exported_LABEL."""
        is_displaced = label in self.renamed_labels.values()
        return f"exported_{label}" if is_displaced else self.renamed_labels.get(label, label)

    def _with_resolved_labels(self, call: Call) -> Call:
        def resolved(argument: Node) -> list[Node]:
            label = one_line(argument)[1:-1]
            return [Literal(f'"{one}"') for one in (self.kept_labels if label == KEPT else [self._renamed(label)])]

        series, written, text, *rest = call.arguments
        sources, pattern = (rest, []) if call.function == "label_join" else (rest[:1], rest[1:])
        if written == Literal('"job"') and one_line(text)[1:-1] in self.jobs:
            text = Literal(json.dumps(self.jobs[one_line(text)[1:-1]], ensure_ascii=False))
        read = [label for source in sources for label in resolved(source)]
        return replace(call, arguments=(series, *resolved(written), text, *read, *pattern))

    def _resolved(self, matcher: Matcher) -> list[Matcher]:
        if matcher.label == KEPT:
            return [matcher._replace(label=label) for label in self.kept_labels]
        if matcher.label == CHECK_LABELS:  # A template compares it with $labels.CHECK_LABELS.
            return [Matcher(label, matcher.operator, matcher.value.replace(CHECK_LABELS, label)) for label in self.check_labels]
        if matcher == ("job", "=~", '"JOBS"'):
            names = (re.sub(r"[^\w/ -]", lambda sign: re.escape(sign[0]), job) for job in self.jobs.values())
            return [matcher._replace(value=json.dumps("|".join(names), ensure_ascii=False))]
        if matcher.label == "job" and matcher.value[1:-1] in self.jobs:
            return [matcher._replace(value=json.dumps(self.jobs[matcher.value[1:-1]], ensure_ascii=False))]
        return [matcher._replace(label=self._renamed(matcher.label))]

    def _separate(self, node: Node) -> tuple[Node, Shape]:
        """Keeps environments apart and makes joins unique."""
        if isinstance(node, Literal):
            return node, SCALAR
        if isinstance(node, Selector):
            return node, self._shape_of(node.name)
        if isinstance(node, Shifted):
            inner, shape = self._separate(node.inner)
            return replace(node, inner=inner), shape
        if isinstance(node, Binary):
            return self._separate_binary(node)
        separated = [self._separate(argument) for argument in node.arguments]
        node = replace(node, arguments=tuple(argument for argument, _ in separated))
        shape = next((shape for _, shape in separated if not shape.is_scalar), UNLABELLED)
        if isinstance(node, Call):
            return node, self._shape_of_call(node, shape)
        if node.without:
            return node, SCRAPED
        node = replace(node, labels=_with_kept(node.labels, shape.has_environment()))
        if node.operator in ("topk", "bottomk"):
            return node, shape._replace(key=frozenset(node.labels)) if node.arguments[0] == Literal("1") else shape
        return node, Shape(frozenset(node.labels), frozenset(node.labels))

    def _shape_of(self, name: str) -> Shape:
        if name in self.named and name not in self._shapes:
            self._shapes[name] = SCRAPED  # Holds for a rule that reads its own past.
            self._shapes[name] = self._separate(self.expand(parse(self.named[name].expr)))[1]
        return self._shapes.get(name, SCRAPED)

    @staticmethod
    def _shape_of_call(call: Call, argument: Shape) -> Shape:
        if call.function == "scalar" and argument.has_environment():
            raise ValueError(f"{one_line(call)} mixes environments: join with `on () group_left ()` instead")
        if call.function in ("scalar", "time"):
            return SCALAR
        if call.function == "absent":
            return UNLABELLED
        if call.function in ("label_replace", "label_join"):
            labels = _union(argument.labels, [one_line(call.arguments[1])[1:-1]])
            return Shape(labels, labels if labels == argument.labels else argument.key)
        return argument

    def _joins_one_target(self, node: Binary, right: Shape) -> bool:
        """A target is in one environment. Other joins still list the kept labels, which their results or their uniqueness need."""
        needs_only_match = node.operator in SET_OPERATORS or node.group == "group_left" and right == SCRAPED
        return self.has_own_jobs and {"job", "instance"} <= set(node.labels) and needs_only_match

    def _separate_binary(self, node: Binary) -> tuple[Node, Shape]:
        left, left_shape = self._separate(node.left)
        right, right_shape = self._separate(node.right)
        node = replace(node, left=left, right=right)
        if left_shape.is_scalar or right_shape.is_scalar:
            return node, right_shape if left_shape.is_scalar else left_shape
        if node.matching == "on":
            may_mix = left_shape.has_environment() and right_shape.has_environment() and not self._joins_one_target(node, right_shape)
            on = _with_kept(node.labels, may_mix)
            node = replace(node, labels=on)
            if node.operator not in SET_OPERATORS:
                node = replace(node,
                               left=left if node.group == "group_left" else _unique(left, left_shape, on, node.copied),
                               right=right if node.group == "group_right" else _unique(right, right_shape, on, node.copied))
            if _within(left_shape.labels, on) and _within(right_shape.labels, on):
                node = replace(node, matching="", labels=(), group="", copied=())
        if node.operator == "or":
            labels = _union(left_shape.labels, right_shape.labels)
            return node, Shape(labels, labels)
        if node.group:
            many = left_shape if node.group == "group_left" else right_shape
            return node, many._replace(labels=_union(many.labels, node.copied))
        if node.matching == "on" and node.operator not in SET_OPERATORS:
            return node, Shape(frozenset(node.labels), frozenset(node.labels))
        return node, left_shape
