"""How much PromQL a set of rule files makes Prometheus evaluate."""
import sys

from rules import ALERTS, groups_in
from scrape_intervals import seconds

sys.path.append(str(ALERTS / "src"))
from rule_compiler.promql import Selector, parse, walk  # noqa: E402


def selectors_a_minute(files):
    """files: their texts. Each evaluated selector costs Prometheus about the same CPU time, and little else matters."""
    return sum(sum(isinstance(node, Selector) for node in walk(parse(rule["expr"]))) * 60 / seconds(group["interval"])
               for text in files for group in groups_in(text) for rule in group["rules"])
