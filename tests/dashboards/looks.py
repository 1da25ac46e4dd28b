"""Models what a dashboard displays: runs its queries as Grafana does, and maps the results to texts and colours."""
import re

# The variables for the kept labels, with All chosen.
ENVIRONMENT = dict.fromkeys(("namespace", "env", "environment", "team"), ".*")
WIDTH = 1600  # pixels
STEPS = [1, 2, 5, 10, 15, 20, 30, 60, 120, 300, 600, 900, 1200, 1800, 3600, 7200, 10800, 21600, 43200, 86400]
SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def span_of(board):
    """Returns the dashboard's default time range in seconds."""
    number, unit = re.fullmatch(r"now-(\d+)([smhd])", board["time"]["from"]).groups()
    return int(number) * SECONDS[unit]


def asked(query, at, span, step, scope):
    """Returns the expression with its variables substituted."""
    values = {"__interval_ms": step * 1000, "__interval": f"{step}s", "__range_s": span, "__range": f"{span}s",
              "__from": int((at - span) * 1000), "__to": int(at * 1000), "scope": scope} | ENVIRONMENT
    return re.sub(r"\$(\w+)", lambda m: str(values.get(m[1], m[0])), query["expr"])


def step_of(panel, span, width=WIDTH):
    """Returns the query step in seconds: at most one point per pixel, and at least one scrape interval."""
    pixels = width * panel["gridPos"]["w"] / 24
    return next(step for step in STEPS if step >= max(15, span / pixels))


def ask(server, panel, query, at, span, scope=".+", width=WIDTH):
    """Runs one query of a panel for the time range that ends at `at`, and returns its series."""
    step = step_of(panel, span, width)
    expr = asked(query, at, span, step, scope)
    if query["instant"]:
        return server.series(expr, at)
    return server.series(expr, at // step * step, (at - span) // step * step, step)


def name_of(query, labels):
    return re.sub(r"\{\{(\w+)\}\}", lambda m: labels.get(m[1], ""), query["legendFormat"])


def shown(panel, query, value):
    """Returns the text and the colour of a tile."""
    defaults, text, color = panel["fieldConfig"]["defaults"], f"{float(value):g}", None
    for step in defaults["thresholds"]["steps"]:
        if step["value"] is None or float(value) >= step["value"]:
            color = step["color"]
    for override in panel["fieldConfig"]["overrides"]:
        if override["matcher"] == {"id": "byFrameRefID", "options": query["refId"]}:
            color = override["properties"][0]["value"]["fixedColor"]
    for mapping in defaults["mappings"]:
        if text in mapping["options"]:
            text, color = mapping["options"][text]["text"], mapping["options"][text]["color"]
    return text, color


def tiles(server, panel, at, span, scope=".+"):
    """Maps the name of each tile to its text and colour. A duplicate name is a fault of the panel."""
    found = {}
    for query in panel["targets"]:
        for labels, values in ask(server, panel, query, at, span, scope):
            name = name_of(query, labels)
            if name in found:
                raise ValueError(f"two tiles are called {name}")
            found[name] = shown(panel, query, values[-1][1])
    return found


def rows(server, panel, at, span, scope=".+"):
    """Maps each row of a table that is joined by a label to the texts of its cells, by column heading. A duplicate row
    is reported with both texts, because Grafana would show two rows."""
    steps = {step["id"]: step["options"] for step in panel["transformations"]}
    by, headings = steps["joinByField"]["byField"], steps["organize"]["renameByName"]
    mappings = {override["matcher"]["options"]: {text: to for one in prop["value"] for text, to in one["options"].items()}
                for override in panel["fieldConfig"]["overrides"] for prop in override["properties"] if prop["id"] == "mappings"}
    found = {}
    for query in panel["targets"]:
        for labels, values in ask(server, panel, query, at, span, scope):
            cells = found.setdefault(labels[by], {})
            for field, text in {**labels, f"Value #{query['refId']}": f"{float(values[-1][1]):g}"}.items():
                if field != by and field in headings:
                    heading = headings[field]
                    word = mappings.get(heading, {}).get(text, {"text": text})["text"]
                    cells[heading] = f"{cells[heading]} and {word}" if heading in cells else word
    return found
