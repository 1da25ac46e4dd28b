"""Finds the parts of the rules that are always empty in a test, because the test lacks their series.

Prometheus evaluates all of an expression, and most tests have the series of only a few of its clauses.
"""
import collections
import dataclasses
import json
import re
import sys

from rules import ALERTS, as_strings, name_of, reduced

sys.path.append(str(ALERTS / "src"))
from rule_compiler.promql import Aggregation, Binary, Call, Selector, Shifted, one_line, parse  # noqa: E402
from rule_compiler.settings import accepts  # noqa: E402

# These have a result without series.
KEPT_WHOLE = ("absent", "absent_over_time", "scalar")
LABEL = re.compile(r"""(\w+)=(["'])(.*?)\2""")


def pruned(node, may_exist):
    """The expression without its parts that are always empty, or None if nothing is left."""
    if isinstance(node, Selector):
        return node if may_exist(node) else None
    if isinstance(node, Shifted):
        inner = pruned(node.inner, may_exist)
        return inner and Shifted(inner, node.suffix)
    if isinstance(node, Binary):
        left = pruned(node.left, may_exist)
        right = pruned(node.right, may_exist) if left or node.operator == "or" else None
        if left and right:
            return dataclasses.replace(node, left=left, right=right)
        return {"or": left or right, "unless": left}.get(node.operator)
    if isinstance(node, Aggregation) or isinstance(node, Call) and node.function not in KEPT_WHOLE:
        arguments = tuple(pruned(argument, may_exist) for argument in node.arguments)
        if not all(arguments):
            return None
        # timestamp() would change its meaning if only a selector were left of its argument.
        is_timestamp = isinstance(node, Call) and node.function == "timestamp"
        return node if is_timestamp else dataclasses.replace(node, arguments=arguments)
    return node


class Inputs:
    """The input series of a test. A rule is productive if it may have a result with these."""

    def __init__(self, input_series):
        self.series = collections.defaultdict(list)
        for one in input_series:
            self.series[one["series"].partition("{")[0]].append({name: value for name, _, value in LABEL.findall(one["series"])})

    def may_exist(self, selector, productive):
        if selector.name.startswith("ALERTS"):
            on_name = [matcher for matcher in selector.matchers if matcher.label == "alertname"]
            if any(all(accepts(matcher, name) for matcher in on_name) for name in productive):
                return True
        return selector.name in productive or any(all(accepts(matcher, labels.get(matcher.label, "")) for matcher in selector.matchers)
                                                  for labels in self.series.get(selector.name, ()))

    def effective(self, expr, productive):
        return pruned(expr, lambda selector: self.may_exist(selector, productive))

    def productive_among(self, files, known=frozenset({"sentinel:links"})):
        """Adds the names of the productive rules to those that are known. Each file maps the names of its rules to their expressions."""
        while further := {name for file in files for name, expr in file.items() if name not in known and self.effective(expr, known)}:
            known = known | further
        return known

    def rule_file(self, rules, expressions, productive):
        """The text of a file with what is effective of these rules and their expressions, which are both given by name."""
        kept = [rule | {"expr": one_line(expr)} for name, rule in rules.items() if (expr := self.effective(expressions[name], productive))]
        return json.dumps({"groups": [{"name": "needed", "rules": kept}]})


def reachable(rule_files, test):
    """Shortens rule files that reduced() has made, for the text of a file with one test."""
    (content,) = as_strings(test)["tests"]
    inputs = Inputs(content.get("input_series", ()))
    # Prometheus expands the templates at each evaluation, but promtool compares only those of an expected alert.
    shown = {moment["alertname"] for moment in content.get("alert_rule_test", ()) if moment.get("exp_alerts")}
    files = [{name_of(rule): {key: value for key, value in rule.items() if key != "annotations" or name_of(rule) in shown}
              for rule in json.loads(text)["groups"][0]["rules"]} for text in rule_files]
    expressions = [{name: parse(rule["expr"]) for name, rule in file.items()} for file in files]
    productive = inputs.productive_among(expressions)
    # Some records were read only by what has been left out.
    return [reduced(inputs.rule_file(rules, trees, productive), test) for rules, trees in zip(files, expressions)]
