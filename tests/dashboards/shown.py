"""Checks what Grafana shows of the dashboards, in each version that the viewer runs."""
import re

import claims
import scenario
import situations
import truth
import viewer

TIMES = {name: scenario.BASE + at for name, at in truth.MOMENTS.items()} | situations.TIMES


def views(grafana, prometheus, board, title, moment, **view):
    """Yields each different view of a panel, with the start of a message that names the versions which show it."""
    shown = grafana.show(prometheus, board, viewer.parts_of(board)[title], TIMES[moment], **view)
    alike = {}
    for version, one in shown.items():
        alike.setdefault(repr([one.get(key) for key in ("rows", "columns", "nothing", "error")]), []).append(version)
    for versions in alike.values():
        yield f"{board['uid']}: {title}: Grafana {', '.join(versions)}: {moment}", shown[versions[0]]


def without_colour(text):
    return re.sub(r"<\w+>$", "", text)


def false_claims(grafana, prometheus, boards, left_out=()):
    """Reports the claims that a panel does not fulfil, and the panels that have none. `left_out` has pairs of a title
    and a moment."""
    for board in boards:
        for title, part in viewer.parts_of(board).items():
            own = claims.CLAIMS.get(board["uid"], {}).get(title, [])
            if part.get("description") and not own:
                yield f"{board['uid']}: {title}: no claim tests it"
            for claim in (claim for claim in own if (title, claim.moment) not in left_out):
                for where, view in views(grafana, prometheus, board, title, claim.moment, **claim.view()):
                    rows = [" | ".join(row) for row in view["rows"]]
                    if "error" in view or not claim.holds(rows):
                        yield f"{where}: it shows {view.get('error', rows)}, not {list(claim.rows)} ({claim.about or 'a variation'})"


def cells_of(view, expected):
    """Maps the name of each tile to its text, or the first cell of each row to those of its cells that have an expected
    value. A name that appears twice gets a mark."""
    found = {}
    for row in view["rows"]:
        name, *cells = map(without_colour, row)
        name += " again" * (name in found)
        if "columns" in view:
            by_heading = dict(zip(view["columns"][1:], cells))
            found[name] = {heading: by_heading.get(heading) for heading in expected.get(name, by_heading)}
        else:
            found[name], = cells
    return found


def lies(grafana, prometheus, boards, whom):
    """Reports tiles and tables that differ from the expected values in truth.py."""
    cases = [(moment, None, expected) for moment, (_, expected) in truth.TILES.items()]
    cases.append(("all is well", {"scope": [truth.CHOSEN]}, truth.TILES_OF_CHOSEN))
    for board in boards:
        titles = viewer.parts_of(board).keys()
        for moment, chosen, expected in cases:
            for title in expected.keys() & titles:
                for where, view in views(grafana, prometheus, board, title, moment, chosen=chosen):
                    if (said := view.get("error") or cells_of(view, expected[title])) != expected[title]:
                        yield f"{where}, {whom}: it says {said}, not {expected[title]}"
        for title in truth.ROWS.keys() & titles:
            for moment, rows in truth.ROWS[title].items():
                for where, view in views(grafana, prometheus, board, title, moment):
                    if len(view["rows"]) != rows:
                        yield f"{where}, {whom}: it has {len(view['rows'])} rows, not {rows}"


def columns_gone(grafana, prometheus, boards):
    """Reports tables that drop a column when it has no values, or that have a row without a name."""
    for board in boards:
        for panel in (panel for panel in board["panels"] if panel["type"] == "table"):
            headings = [one for one in panel["transformations"][-1]["options"]["renameByName"].values() if one != "Environment"]
            for moment in (*truth.TILES, "environments", "small faults"):
                for where, view in views(grafana, prometheus, board, panel["title"], moment):
                    if "error" in view:
                        yield f"{where}: {view['error']}"
                    if missing := [one for one in headings if one not in view.get("columns", headings)]:
                        yield f"{where}: no column for {', '.join(missing)}"
                    if any(row[0] == "-" for row in view["rows"]):
                        yield f"{where}: a row has no name: {view['rows']}"


def contradictions(grafana, prometheus, boards):
    """Reports moments at which Overall status shows OK although Service status shows a problem."""
    overview = next(board for board in boards if "Overall status" in viewer.parts_of(board))
    for moment in TIMES:
        overall, services = ({without_colour(text) for _, view in views(grafana, prometheus, overview, title, moment) for _, text in view["rows"]}
                             for title in ("Overall status", "Service status"))
        if overall == {"OK"} and services != {"UP"}:
            yield f"Overall status: {moment}: it says OK, and Service status says {services}"


def future_lies(grafana, prometheus, boards):
    """Reports tiles and tables that differ between the ranges Today and Today so far. The claims cover the columns of
    RTO and RPO that depend on the end of the range."""
    def cells(view):
        skipped = ("Status", "Availability", "Monitored") if "Longest outage" in view.get("columns", ()) else ()
        return [[cell for index, cell in enumerate(row) if not skipped or view["columns"][index] not in skipped] for row in view["rows"]]

    so_far = claims.TODAY["span"] - claims.TODAY["ahead"]
    for board in boards:
        for title, part in viewer.parts_of(board).items():
            if not all(query["instant"] for query in part.get("targets", [])):
                continue
            for moment in ("small faults", "fresh failover", "change without outage", "absent witness", "lost after its link", "broken link"):
                (_, expected), *_ = views(grafana, prometheus, board, title, moment, span=so_far)
                for where, view in views(grafana, prometheus, board, title, moment, **claims.TODAY):
                    if "error" in view or cells(view) != cells(expected):
                        yield f"{where}: for Today it shows {view.get('error', view['rows'])}, not {expected['rows']}"


def without_data(grafana, prometheus, boards):
    """Reports panels that show a value, or no explanation, although Prometheus has no series."""
    for board in boards:
        for title, part in viewer.parts_of(board).items():
            if any(claim.moment == "no data" for claim in claims.CLAIMS[board["uid"]].get(title, [])):
                continue
            for where, view in views(grafana, prometheus, board, title, "no data"):
                is_explained = "gridPos" not in part or view.get("nothing") == part["fieldConfig"]["defaults"]["noValue"]
                if view["rows"] or "error" in view or not is_explained:
                    yield f"{where}: it shows {view}"


def wrong_choices(_, prometheus, boards):
    """Reports variables that do not offer the databases and environments that exist."""
    expected = {"scope": ["billing", "sessions"], "namespace": ["production", "staging"], "team": ["qa"], "env": [], "environment": [],
                "runbooks": ["http://docs.example/"]}
    for board in boards:
        for variable in (one for one in board["templating"]["list"] if one["type"] == "query"):
            selector, label = re.fullmatch(r"label_values\((.+), (\w+)\)", variable["query"]["query"]).groups()
            now = TIMES["environments"]
            series = prometheus.get("series", **{"match[]": re.sub(r"\$\w+", ".*", selector), "start": now - 3600, "end": now})
            if (offered := sorted({one[label] for one in series if label in one})) != expected[variable["name"]]:
                yield f"{board['uid']}: the variable {variable['name']} offers {offered}"
