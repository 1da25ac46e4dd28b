"""Chooses the panels for the exporters of an installation, and places them without gaps."""
from __future__ import annotations

import zlib
from collections.abc import Collection, Iterator
from typing import Any

Json = dict[str, Any]
Exporters = frozenset[str]

POSTGRES_HA, REDIS_SENTINEL, PIHOLE_EXPORTER, BACKUP_STATUS, SITE_PROBE = (
    frozenset([name]) for name in ("postgres-ha", "redis-sentinel", "pihole", "backup-status", "site-probe"))
OF_DATABASES = POSTGRES_HA | REDIS_SENTINEL
OF_SERVICES = OF_DATABASES | PIHOLE_EXPORTER | SITE_PROBE  # These measure downtime.
COLUMNS = 24


def needing(exporters: Exporters, *parts: Json) -> list[Json]:
    """Marks panels or annotations that are left out unless the installation has one of these exporters."""
    return [part | {"needs": exporters} for part in parts]


def kept(parts: list[Json], exporters: Exporters) -> list[Json]:
    return [{key: value for key, value in part.items() if key != "needs"}
            for part in parts if "needs" not in part or part["needs"] & exporters]


def is_small(exporters: Collection[str]) -> bool:
    """Such an installation may have one server of each kind, so downtime and load come before leaders and failovers."""
    return len(exporters) <= 3


def _lines(panels: list[Json]) -> Iterator[list[Json]]:
    """Breaks the panels into lines, as words in a paragraph. The width of a panel is the least that it needs."""
    line: list[Json] = []
    for panel in panels:
        if sum(one["gridPos"]["w"] for one in (*line, panel)) > COLUMNS:
            yield line
            line = []
        line.append(panel)
    if line:
        yield line


def placed(panels: list[Json]) -> list[Json]:
    """Stretches the panels of each line to fill it, and drops the heading of a row that has no panels.

    A panel's id is derived from its title, so that links remain valid when another panel is inserted or left out.
    """
    kinds = [*(panel["type"] for panel in panels), "row"]
    panels = [panel for panel, following in zip(panels, kinds[1:]) if not panel["type"] == following == "row"]
    result = []
    top = 0
    for line in _lines(panels):
        widths = [panel["gridPos"]["w"] for panel in line]
        edges = [COLUMNS * sum(widths[:index]) // sum(widths) for index in range(len(line) + 1)]
        height = max(panel["gridPos"]["h"] for panel in line)
        for panel, left, right in zip(line, edges, edges[1:]):
            result.append(panel | {"gridPos": {"x": left, "y": top, "w": right - left, "h": height},
                                   "id": zlib.crc32(panel["title"].encode()) % 99991 + 1})
        top += height
    return result
