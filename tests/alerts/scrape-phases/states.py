"""The states of an exporter. A state is what its metrics show, apart from the exact size of measurements."""
import functools
import re
from typing import Mapping, Union

from rig.exporter import Page

ADVICE = "status_page_advice"
OPEN_OUTAGE = "ha_open_outage_start_timestamp_seconds"
MEASUREMENT = re.compile(r"_(seconds|bytes|ratio|total|connections|clients|changes|writes)$")
Series = Mapping[str, Union[float, str]]


@functools.cache
def is_measurement(series: str) -> bool:
    return bool(MEASUREMENT.search(series.partition("{")[0]))


def state_of(page: Series) -> frozenset:
    return frozenset((series, None if is_measurement(series) else float(value)) for series, value in page.items())


def labels_in(page: Series, metric: str) -> list[dict[str, str]]:
    return [dict(Page.LABEL.findall(series)) for series in page if series.startswith(metric + "{")]
