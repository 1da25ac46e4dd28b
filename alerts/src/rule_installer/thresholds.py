"""The output of `sentinel-rules thresholds`, which is itself a valid file of settings."""
from collections.abc import Iterable

from rule_compiler.output import comment
from rule_compiler.rule import Threshold
from rule_compiler.settings import Settings
from rule_installer import suite

# These express what an operator accepts. Most others follow from how the exporters, Prometheus and the servers work.
OFTEN_CHANGED = ("postgres:promotion_margin_seconds", "postgres:sequence_used_ratio", "redis:failover_margin_seconds", "site:failure_ratio",
                 "backup:wal_wait_seconds", "node:disk_used_objective_ratio", "node:memory_used_objective_ratio", "month:target_ratio")
OBJECTIVES = """
    The objectives are not listed here: the limits on outages (RTO), lost data (RPO), replication lag, connections, memory and the
    certificates of sites and checks. Set them under `objectives` in each exporter's configuration, /etc/sentinel/NAME.yml, and
    those on backups with each backup. /usr/share/doc/NAME-exporter/example.yml has their keys."""


def thresholds_text(settings: Settings) -> str:
    def section(heading: str, thresholds: Iterable[Threshold]) -> str:
        return f"\n  ## {heading}\n" + "".join(
            f'{comment(one.why, 2)}  "{one.name}": {settings.thresholds.get(one.name, one.value):.12g}\n' for one in thresholds)

    used = suite.thresholds(settings)
    return (f"{comment(OBJECTIVES)}thresholds:"
            + section("Often changed", (one for one in used if one.name in OFTEN_CHANGED))
            + section("Rarely changed", (one for one in used if one.name not in OFTEN_CHANGED)))
