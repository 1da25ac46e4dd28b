"""Selects the cases of a long test for its option --changed. tests/tools/changed says what the change consists of.

A change of rule_sources shows in the generated files, so only those are compared. The release gate runs all cases.
"""
import functools
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Sequence
from typing import Optional, TypeVar

from rules import ALERTS, ROOT, RuleTest, alerts_in, groups_in, name_of, reduced, rule_files, rule_tests

Case = TypeVar("Case")
NO_RULES = "groups: []"


@functools.cache
def _changed(*options: str) -> list[str]:
    return subprocess.run([ROOT / "tests/tools/changed", *options], check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()


@functools.cache
def text_before(path: pathlib.Path) -> str:
    """The text is empty if the file is new."""
    name = str(path.relative_to(ROOT))
    if name not in _changed():
        return path.read_text()
    return subprocess.run(["git", "-C", ROOT, "show", f"{_changed('--since')[0]}:{name}"], capture_output=True, text=True).stdout


@functools.cache
def _folder_before() -> tempfile.TemporaryDirectory:
    """It has the rule files of the base revision, and lasts until the program ends."""
    folder = tempfile.TemporaryDirectory()
    for path in rule_files():
        copy = folder.name / path.relative_to(ALERTS)
        copy.parent.mkdir(exist_ok=True)
        copy.write_text(text_before(path) or NO_RULES)
    return folder


def differs(rules_in: Callable[[pathlib.Path], object]) -> bool:
    """Whether the change affects a case. `rules_in` returns the rules that the case evaluates, given a folder of rule files."""
    return rules_in(pathlib.Path(_folder_before().name)) != rules_in(ALERTS)


def _rules_that_differ(describe: Callable[[dict, str], object]) -> set[str]:
    """`describe` takes a rule and the text of its file."""
    def described(text: str) -> dict[str, object]:
        return {name_of(rule): describe(rule, text) for group in groups_in(text) for rule in group["rules"]}

    found = set()
    for path in rule_files():
        if text_before(path) != path.read_text():
            old, new = described(text_before(path) or NO_RULES), described(path.read_text())
            found |= {name for name in new if new[name] != old.get(name)}
    return found


def _is_new(test: RuleTest) -> bool:
    return test.text not in text_before(test.path)


@functools.cache
def edited_rules() -> set[str]:
    """The alerts and records that have changed themselves, and the alerts that have a new or changed test."""
    retested = (alerts_in(test.text) for test in rule_tests() if _is_new(test))
    return _rules_that_differ(lambda rule, _: rule).union(*retested)


@functools.cache
def changed_rules() -> set[str]:
    """The edited rules, and the alerts that read a changed record."""
    return edited_rules() | _rules_that_differ(lambda rule, text: "alert" in rule and reduced(text, f"alertname: {rule['alert']}"))


def _changed_tools(inputs: Iterable[pathlib.Path]) -> list[str]:
    """The changed files among the running script, its modules, and its other inputs."""
    modules = {pathlib.Path(file).resolve() for module in list(sys.modules.values()) if (file := getattr(module, "__file__", None))}
    tools = {module for module in modules if module.parent.name != "rule_sources"} | set(inputs)
    return [name for name in _changed() if not name.endswith(".md") and not tools.isdisjoint([ROOT / name, *(ROOT / name).parents])]


def selected(kind: str, cases: Sequence[Case], conditions: Sequence[Callable[[Case], object]], inputs: Iterable[pathlib.Path] = (),
             at_most: Optional[int] = None) -> list[Case]:
    """Returns the cases that meet a condition, or all if the test itself has changed, and prints how many those are.

    inputs: the files and folders that the test reads, apart from its modules and the rules.
    at_most: the cases of an earlier condition come first, and those of the condition that reaches the limit are sampled evenly."""
    if tools := _changed_tools(inputs):
        print(f"--changed: {tools[0]} has changed, which can affect all {kind}", flush=True)
        conditions = [*conditions, lambda _: True]
    ranks = [next((rank for rank, holds in enumerate(conditions) if holds(case)), None) for case in cases]
    taken: list[int] = []
    for rank in range(len(conditions)):
        numbers = [number for number, its_rank in enumerate(ranks) if its_rank == rank]
        count = len(numbers) if at_most is None else min(len(numbers), at_most - len(taken))
        taken += [numbers[step * len(numbers) // count] for step in range(count)]
    affected = len(cases) - ranks.count(None)
    left = f"; {affected - len(taken)} of them are left to the release gate" if len(taken) < affected else ""
    print(f"--changed: the change can affect {affected} of {len(cases)} {kind}{left}", flush=True)
    return [cases[number] for number in sorted(taken)]


def changed_tests(tests: Sequence[RuleTest], at_most: int) -> list[RuleTest]:
    conditions = (_is_new, lambda test: alerts_in(test.text) & edited_rules(), lambda test: alerts_in(test.text) & changed_rules())
    return selected("tests", tests, conditions, at_most=at_most)
