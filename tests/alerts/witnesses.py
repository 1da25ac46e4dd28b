"""Finds a rule test that fails without a clause (clauses.py).

Most tests lack the series that a given clause needs. If what a test can reach of the rules (reachable.py) is the same with and
without the clause, the test cannot notice the deletion, and is not run. Otherwise promtool evaluates only that part.
"""
import collections
import functools
import json
import pathlib
import re
import subprocess
import sys
import tempfile

from clauses import SOURCES, compiled_without
from reachable import Inputs
from rules import (ALERTS, FAST_GO, HERE, alerts_in, as_strings, groups_in, name_of, reduced, rules_read_by, test_files, tests_in,
                   with_annotations)
from scrape_intervals import at_other_pace, seconds

sys.path.append(str(ALERTS / "src"))
from rule_compiler.groups import groups_of  # noqa: E402
from rule_compiler.output import rule_file  # noqa: E402
from rule_compiler.promql import parse  # noqa: E402
from rule_compiler.settings import Settings  # noqa: E402

# Some clauses have no effect in the committed rules, so their tests need the rules for `prometheus_on_each_site`.
ON_EACH_SITE = HERE / "prometheus_on_each_site.yml"
# The tests that have noticed a deletion in each rule. They are the most likely ones to notice another.
_witnesses = collections.defaultdict(set)


def settings_for(on_each_site):
    return Settings(thresholds={"site:other_prometheus_servers": 1}) if on_each_site else Settings()


@functools.cache
def text_of_rules(path, on_each_site):
    """It is compiled from the source, so that a rule file that is out of date cannot pass for the effect of a deletion."""
    file = next(file for file in SOURCES if file.path == path)
    return rule_file("", groups_of(file, SOURCES[file], settings_for(on_each_site)))


def passes(test, rule_files):
    """Neither a crash nor an invalid rule counts as a failed test. The latter raises ValueError."""
    with tempfile.TemporaryDirectory() as name:
        for file, text in (rule_files | {"test.yml": test}).items():
            pathlib.Path(name, file).write_text(text)
        run = subprocess.run(["promtool", "test", "rules", f"{name}/test.yml"], capture_output=True, text=True, env=FAST_GO)
    if run.returncode != 1:
        run.check_returncode()
    if invalid := re.search(r"\.rules: (.*)", run.stdout + run.stderr):
        raise ValueError(invalid[1])
    return run.returncode == 0


class Test:
    def __init__(self, path, head, text):
        self.text, self.alerts, self.on_each_site = text, alerts_in(text), path == ON_EACH_SITE
        self.files = [str(file.resolve().relative_to(ALERTS)) for file in rules_read_by(path)]
        self.source = head(", ".join(f"{number}.rules" for number in range(len(self.files)))) + text
        self.rules_of = functools.cache(self._rules_of)
        self.file_for_promtool = functools.cache(self._file_for_promtool)
        self.passes_unchanged = functools.cache(lambda other_pace: self.passes({}, other_pace))

    @functools.cached_property
    def cost(self):
        """It grows with the number of evaluations, and with that of the series."""
        last = max(map(seconds, re.findall(r"eval_time: (\d+[smh])\b", self.text)), default=0)
        return last * (len(self.text) + 5000)

    def _rules_of(self, file):
        needed = json.loads(reduced(text_of_rules(file, self.on_each_site), self.text))
        return {name_of(rule): rule for rule in needed["groups"][0]["rules"]}

    def _file_for_promtool(self, other_pace):
        return (at_other_pace if other_pace else with_annotations)(self.source)

    @functools.cached_property
    def inputs(self):
        return Inputs(as_strings(self.source)["tests"][0].get("input_series", ()))

    def expressions(self, changes):
        """changes: the new expressions, by file and name."""
        return {file: {name: changes.get(file, {}).get(name) or parse(rule["expr"]) for name, rule in self.rules_of(file).items()}
                for file in self.files}

    @functools.cached_property
    def productive(self):
        return self.inputs.productive_among(self.expressions({}).values())

    def can_notice(self, changes):
        def effective(expr):
            return self.inputs.effective(expr, self.productive)

        return any(effective(expr) != effective(parse(self.rules_of(file)[name]["expr"]))
                   for file in self.files for name, expr in changes.get(file, {}).items() if name in self.rules_of(file))

    def passes(self, changes, other_pace):
        expressions = self.expressions(changes)
        productive = self.inputs.productive_among(expressions.values(), self.productive)

        def text_of(file):
            return self.inputs.rule_file(self.rules_of(file), expressions[file], productive)

        test = self.file_for_promtool(other_pace)
        return not test or passes(test, {f"{number}.rules": text_of(file) for number, file in enumerate(self.files)})


@functools.cache
def all_tests():
    files = {path: tests_in(path.read_text()) for path in (*test_files(), ON_EACH_SITE)}
    return [Test(path, head, text) for path, (head, texts) in files.items() for text in texts]


def changes_of(clause, on_each_site):
    def changed(file):
        before = {name_of(rule): rule["expr"] for group in groups_in(text_of_rules(file.path, on_each_site)) for rule in group["rules"]}
        after = compiled_without(clause, file, settings_for(on_each_site))
        return {name: expr for name, expr in after.items() if expr != parse(before[name])}

    return {file.path: changed(file) for file in {place.file for place in clause.places}}


def witness(clause):
    """The first test that passes with the clause and fails without it, at one scrape interval or the other. None if there is none."""
    changes_with = functools.cache(functools.partial(changes_of, clause))
    successful = _witnesses[clause.places[0].rule]
    tests = sorted(all_tests(), key=lambda test: (test.on_each_site, test not in successful, not test.alerts & clause.alerts, test.cost))
    for other_pace in (False, True):
        for test in tests:
            changes = changes_with(test.on_each_site)
            if test.can_notice(changes) and not test.passes(changes, other_pace) and test.passes_unchanged(other_pace):
                successful.add(test)
                return test
    return None
