"""Checks the dashboards that sentinel-rules writes for installations with only some of the exporters."""
import itertools
import json
import re
import sys

import shown
import structure
import viewer

sys.path.append(str(structure.ROOT / "dashboards/src"))
from boards import chart_layouts, dashboard_files  # noqa: E402
from rule_compiler.settings import EXPORTERS, Settings  # noqa: E402

FIRST_SCREEN_ROWS = 24  # A window with a height of 1080 pixels shows so many rows of the grid.
SUBSETS = [names for count in range(1, len(EXPORTERS) + 1) for names in itertools.combinations(EXPORTERS, count)]
# What a query contains if it reads the series of an exporter.
READS = {"postgres-ha": r'postgres_ha_|\bpg_(stat|database)_|service=~?"[^"]*postgres', "redis-sentinel": r'\bredis_|service=~?"[^"]*redis',
         "pihole": r'pihole_|service=~?"[^"]*dns', "backup-status": r"\bbackup_", "site-probe": r'\bsite_(?!path)|service=~?"[^"]*site'}
# These are about the monitoring itself, or about every service that has downtime.
OF_EVERY_EXPORTER = {"Overall status", "Active alerts", "Certificates", "Exporters", "Unreachable targets", "Prometheus federation", "Machines"}
OF_EVERY_SERVICE = {"Failover events", "Availability this month"}
LOADS = {"postgres-ha": "PostgreSQL load", "redis-sentinel": "Redis load", "pihole": "DNS load"}
SMALL = {"one PostgreSQL": "postgres-ha", "one Redis": "redis-sentinel", "only Pi-holes": "pihole"}
LIKE_AN_ERROR = re.compile(r"time field|not scraped|not recorded|no data", re.I)


def boards_of(*exporters):
    return [json.loads(text) for text in dashboard_files(Settings(exporters=exporters)).values()]


def exporters_of(panel):
    """Returns the exporters of which a panel needs one, according to its queries."""
    if panel["title"] in OF_EVERY_EXPORTER:
        return set(EXPORTERS)
    if panel["title"] in OF_EVERY_SERVICE:
        return set(EXPORTERS) - {"backup-status"}
    queries = " ".join(query["expr"] for query in panel["targets"])
    found = {name for name, pattern in READS.items() if re.search(pattern, queries)}
    return found | ({"postgres-ha", "redis-sentinel"} if "ha_difference_info" in queries else set())


def layout_faults(board):
    panels = board["panels"]
    yield from (f"{title}: {fault}" for title, fault in structure.place_faults(panels))
    height = max(panel["gridPos"]["y"] + panel["gridPos"]["h"] for panel in panels)
    if sum(panel["gridPos"]["w"] * panel["gridPos"]["h"] for panel in panels) != 24 * height:
        yield "the panels leave a gap"
    for panel, following in zip(panels, [*panels[1:], {"type": "row"}]):
        if panel["type"] == following["type"] == "row":
            yield f"the row {panel['title']} has no panels"


def variable_faults(board, exporters):
    defined = {one["name"] for one in board["templating"]["list"]}
    used = {name for name in structure.VARIABLE.findall(json.dumps(board)) if not structure.BUILT_IN.fullmatch(name)}
    yield from (f"${name} is not defined" for name in used - defined)
    if ("scope" in defined) != bool({"postgres-ha", "redis-sentinel"} & set(exporters)):
        yield "it needs the variable scope if and only if it has databases, whose alerts link to that"
    yield from structure.link_faults(board)


def subset_faults(shipped):
    """Reports what is wrong with the dashboards of any set of exporters. `shipped` has those for all five."""
    def without_place(panel):
        return {key: value for key, value in panel.items() if key != "gridPos"}

    whole = {board["uid"]: {panel["title"]: panel for panel in board["panels"] if panel["type"] != "row"} for board in shipped}
    for exporters in SUBSETS:
        boards = boards_of(*exporters)
        if [board["uid"] for board in boards] != structure.UIDS:
            yield f"{exporters}: the uids have changed"
        for board in boards:
            faults = [*layout_faults(board), *variable_faults(board, exporters)]
            panels = {panel["title"]: panel for panel in board["panels"] if panel["type"] != "row"}
            expected = {title: panel for title, panel in whole[board["uid"]].items() if exporters_of(panel) & set(exporters)}
            faults += (f"{title} is {'missing' if title in expected else 'of no use'}" for title in panels.keys() ^ expected.keys())
            for title in panels.keys() & expected.keys():
                original = json.dumps(without_place(expected[title]))
                if not any(one["name"] == "scope" for one in board["templating"]["list"]):
                    original = original.replace("&${scope:queryparam}", "").replace("$scope", ".+")
                if without_place(panels[title]) != json.loads(original):
                    faults.append(f"{title} differs from the shipped panel in more than its place, which the chart cannot imitate")
            if board["uid"] == "sentinel-ha-overview" and len(exporters) <= 3:
                for title in panels.keys() & {"Service status", "Downtime this month", "Availability history", *LOADS.values()}:
                    if panels[title]["gridPos"]["y"] + panels[title]["gridPos"]["h"] > FIRST_SCREEN_ROWS:
                        faults.append(f"{title} is not on the first screen")
            yield from (f"{board['uid']} for {', '.join(exporters)}: {fault}" for fault in faults)
    if (structure.ROOT / "packaging/helm/sentinel-exporters/dashboard-layouts.json").read_text() != chart_layouts():
        yield "dashboard-layouts.json: not what dashboards/src/generate writes"


def empty_panels(grafana, prometheus):
    """Reports the first screens of small installations that have several empty panels, and texts that read like errors."""
    for moment, exporter in SMALL.items():
        for board in boards_of(exporter):
            empty = set()
            for panel in (one for one in board["panels"] if "targets" in one):
                for where, view in shown.views(grafana, prometheus, board, panel["title"], moment):
                    if "error" in view or LIKE_AN_ERROR.search(view.get("nothing", "")):
                        yield f"{where}: it says {view.get('error') or view['nothing']}"
                    if not view["rows"] and panel["gridPos"]["y"] < FIRST_SCREEN_ROWS:
                        empty.add(panel["title"])
            if len(empty) > 1 or LOADS[exporter] in empty:
                yield f"{board['uid']}: {moment}: the first screen has nothing in {', '.join(sorted(empty))}"
            yield from (f"{board['uid']}: {moment}: it has no {title}" for title in [LOADS[exporter]]
                        if board["uid"] == "sentinel-ha-overview" and title not in viewer.parts_of(board))
