"""What the generator lists: the alerts that can be held back, and the rules that decide on it."""
import functools
import pathlib
import sys
from typing import NamedTuple

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "alerts/src"))
from rule_compiler.groups import Compiler  # noqa: E402
from rule_compiler.holds import with_beginnings  # noqa: E402
from rule_compiler.promql import one_line  # noqa: E402
from rule_compiler.rule import P0, P1, Alert, Named, Rule, RuleFile  # noqa: E402
from rule_compiler.settings import Settings  # noqa: E402
from rule_installer import suite  # noqa: E402

# With a Prometheus on each site, one that has lost its own network holds alerts back, too.
SETTINGS = Settings(thresholds={"site:other_prometheus_servers": 1})


class Source(NamedTuple):
    file: RuleFile
    rules: list[Rule]

    @property
    def named(self) -> dict[str, Named]:
        return {rule.name: rule for rule in self.rules if isinstance(rule, Named)}

    def compiler(self) -> Compiler:
        return Compiler(self.file, list(with_beginnings(self.rules, self.file.prefix)), SETTINGS, has_own_jobs=False)


ALL = [Source(file, list(rules)) for file, rules in suite.sources(SETTINGS)]
HELD = [(rule, source) for source in ALL for rule in source.rules if isinstance(rule, Alert) and rule.covered_by]
PAGES = {alert.name: alert for alert, _ in HELD if alert.priority in (P0, P1)}
SOURCES = {alert.name: source for alert, source in HELD}
FILES = list(suite.rule_files(SETTINGS).values())


@functools.cache
def holder_query(holder: str) -> str:
    if ":" not in holder:
        return f'ALERTS{{alertname="{holder}",alertstate="firing"}}'
    source = next(source for source in ALL if holder in source.named)
    return one_line(source.compiler().rewriter.rewrite(holder))
