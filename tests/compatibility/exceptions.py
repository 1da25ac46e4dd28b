"""Applies exceptions.yml, which lists the deliberate breaks, to the faults that a check has found."""
import pathlib
import re
from typing import Iterable, Iterator

import yaml

FILE = pathlib.Path(__file__).resolve().with_name("exceptions.yml")
NOTES = FILE.parents[2] / "exporters/UPGRADE.md"
CHECKS = ("interfaces", "probes", "pages", "stored_data")
EARLIER_NOTES = "\n## 0.10.0\n"  # No step from here on can explain a break of that release.

Exceptions = dict[str, dict[str, list[str]]]  # The patterns by upgrade step and check.


def listed() -> Exceptions:
    return yaml.safe_load(FILE.read_text(encoding="utf-8")) or {}


def matches(pattern: str, fault: str) -> bool:
    return bool(re.fullmatch(".*".join(map(re.escape, pattern.split("*"))), fault, re.DOTALL))


def complaints(check: str, faults: Iterable[str], exceptions: Exceptions) -> list[str]:
    """Returns the faults without an exception, and the exceptions without a fault."""
    found = sorted(set(faults))
    patterns = [pattern for checks in exceptions.values() for pattern in checks.get(check, ())]
    return [*(f"BROKEN: {fault}" for fault in found if not any(matches(pattern, fault) for pattern in patterns)),
            *(f"STALE EXCEPTION: {pattern}" for pattern in patterns if not any(matches(pattern, fault) for fault in found))]


def verdict(check: str, faults: Iterable[str]) -> str:
    """Returns the message with which the check must fail, or an empty text."""
    found = complaints(check, faults, listed())
    advice = f"Restore what is broken. If users gain from a break, list it for `{check}` in {FILE}. Delete a stale exception there."
    return "\n".join([*found, advice]) if found else ""


def listing_faults(exceptions: Exceptions, notes: str) -> Iterator[str]:
    steps = re.findall(r"(?m)^### (.*)\n+(?!#).", notes.partition(EARLIER_NOTES)[0])
    for step, checks in exceptions.items():
        if step not in steps:
            yield f"the upgrade notes have no new step '### {step}'"
        if not checks:
            yield f"'{step}' has no exception"
        for check, patterns in (checks or {}).items():
            if check not in CHECKS:
                yield f"'{step}' names the unknown check {check}"
            elif not (patterns and isinstance(patterns, list) and all(isinstance(one, str) and one.strip("* ") for one in patterns)):
                yield f"'{step}' needs a list of texts for {check}"
