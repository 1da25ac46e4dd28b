"""The kinds of Prometheus installation in which the incidents are replayed. The committed rules must send the same
pages in all of them."""
import re
from typing import Iterator, NamedTuple

from incidents import EXPECTED, LOSS_AND_PROMOTION, PROMOTION, SITE_DOWN, Page

FOREIGN_TARGETS = 1000  # Each has five series.


class Target(NamedTuple):
    """How Prometheus scrapes an exporter. "{}" in a label stands for the exporter's name."""
    labels: dict[str, str]
    honor_labels: bool = False
    healthy: bool = False  # A healthy target keeps serving the metrics from before the fault.

    def labels_of(self, exporter: str) -> dict[str, str]:
        labels = {"job": exporter, "instance": "10.0.0.9:10060"} | self.labels
        # A Kubernetes Service may well have a name that is also a value of the exporter's own label `service`.
        return {name: value.format(exporter, short=exporter.partition("-")[0]) for name, value in labels.items()}


class Installation(NamedTuple):
    targets: list[Target]
    has_foreign_series: bool = False
    more_pages: tuple[Page, ...] = ()
    # Renamed labels delay SiteDown, and a database's page waits only 10 s for it, so that a fault in that rule cannot hide the page.
    may_page_promotion_alone: bool = False


SERVICE_MONITOR = {"job": "{}-exporter", "namespace": "production", "service": "{short}", "endpoint": "metrics",
                   "pod": "{}-5d8f7", "container": "exporter"}
INSTALLATIONS = {
    "manual": Installation([Target({})]),
    "service-monitor": Installation([Target(SERVICE_MONITOR)], more_pages=(Page("ExporterLabelsRenamed", "honor_labels"),),
                                    may_page_promotion_alone=True),
    "honor-labels": Installation([Target(SERVICE_MONITOR, honor_labels=True)]),
    "other-jobs": Installation([Target({"job": "monitoring/{}"})]),
    "twin": Installation([Target({"namespace": "production"}), Target({"namespace": "staging"}, healthy=True)]),
    "foreign-series": Installation([Target({})], has_foreign_series=True),
    "central-store": Installation([Target({"site": site, "replica": site}) for site in ("on-premise", "cloud")]),
}


def foreign_series() -> Iterator[tuple[str, float]]:
    """Yields kubelet series that differ only in metrics_path, and full disks on machines that the suite does not monitor."""
    for number in range(FOREIGN_TARGETS):
        instance = f'instance="10.200.{number // 250}.{number % 250}:10250"'
        for path in ("/metrics", "/metrics/probes"):
            yield f'process_start_time_seconds{{job="kubelet",{instance},metrics_path="{path}"}}', 1
        for name, value in (("size", 1000), ("free", 0), ("avail", 0)):
            yield f'node_filesystem_{name}_bytes{{job="node-exporter",{instance},fstype="ext4",mountpoint="/"}}', value


def wrong_pages(incident: str, installation: Installation, pages: list[tuple[str, str]]) -> list[str]:
    """Returns how `pages`, given as (alert, text), differ from the pages that the incident must send."""
    # An alert about the installation itself is sent at most once for each exporter.
    left = [(alert, text) for alert, text in pages if not any(alert == page.alert for page in installation.more_pages)]
    expected, wrong = EXPECTED[incident], []
    if installation.may_page_promotion_alone and any(alert == PROMOTION.alert for alert, _ in left):
        expected = [part for page in expected for part in ((SITE_DOWN, PROMOTION) if page == LOSS_AND_PROMOTION else (page,))]
    for page in expected:
        found = next((one for one in left if one[0] == page.alert and re.search(page.words, one[1])), None)
        if found:
            alone = [one for one in left[:left.index(found)] if one[0] == page.may_follow]
            for one in [found, *alone[:1]]:
                left.remove(one)
        else:
            wrong.append(f"no page {page.alert}: {page.words}")
    wrong += [f"unexpected page {alert}: {text}" for alert, text in left]
    if not EXPECTED[incident]:
        wrong += [f"no page {page.alert}" for page in installation.more_pages
                  if not any(alert == page.alert and re.search(page.words, text) for alert, text in pages)]
    return wrong
