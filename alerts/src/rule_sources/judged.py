"""Tickets that fire on an exporter's judgement. Each exporter has a table of them, from which their rules and tests are generated.

The exporter publishes PREFIX_condition{condition="NAME"} with the ticket's labels and value: see common/verdict/condition.h.
"""
from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from rule_compiler.groups import LOOKBACK_SECONDS
from rule_compiler.rule import P2, Alert
from rule_compiler.schedule import seconds


class Example(NamedTuple):
    """A condition and the summary that it gives. The generated test begins and ends it."""
    labels: Mapping[str, str]
    value: float
    summary: str
    quoted: Sequence[str] = ()  # Further series that the texts query. Their value is 1.
    description: str = ""  # Only if that is a template.


@dataclass(frozen=True)
class Judged(Alert):
    series: str = ""
    has_veto: bool = False
    is_apart: bool = False
    examples: Sequence[Example] = field(default_factory=tuple)


def judged(metric: str, name: str, priority: str = P2, *, examples: Sequence[Example], has_veto: bool = False,
           is_apart: bool = False, **parts: Any) -> Judged:
    """The ticket has the labels of its examples. parts: those of any alert, except for the expression.

    has_veto: an exporter that finds the subject healthy overrules the others. Without it, one exporter is enough.
    is_apart: it does so only for a subject with the same label `fingerprint`, and never for a namesake."""
    by = ", ".join(dict.fromkeys(label for example in examples for label in example.labels))
    series = f'{metric}{{condition="{name}"}}'
    may_fire_on_old_sample = seconds(parts.get("for_", "")) < LOOKBACK_SECONDS
    present = f"fresh({series})" if may_fire_on_old_sample else series
    if is_apart:
        expr = f"max by ({by}) (min by ({by}, fingerprint) ({present})) >= 0"
    elif has_veto:
        expr = f"min by ({by}) ({present}) >= 0"
    else:
        expr = f"max by ({by}) ({present})"
    return Judged(name, priority, expr, series=series, has_veto=has_veto or is_apart, is_apart=is_apart, examples=examples, **parts)
