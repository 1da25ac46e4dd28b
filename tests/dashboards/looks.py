"""Runs single queries of a panel, for the checks of their cost and their series. viewer.py shows whole panels."""
import re

# The variables for the kept labels, with All chosen.
ENVIRONMENT = dict.fromkeys(("namespace", "env", "environment", "team"), ".*")
WIDTH = 1600  # pixels
STEPS = [1, 2, 5, 10, 15, 20, 30, 60, 120, 300, 600, 900, 1200, 1800, 3600, 7200, 10800, 21600, 43200, 86400]
SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def seconds_of(duration):
    return int(duration[:-1]) * SECONDS[duration[-1]]


def span_of(board):
    """Returns the dashboard's default time range in seconds."""
    return seconds_of(board["time"]["from"].removeprefix("now-"))


def asked(query, at, span, step):
    """Returns the expression with its variables substituted."""
    values = {"__interval_ms": step * 1000, "__interval": f"{step}s", "__range_s": span, "__range": f"{span}s",
              "__rate_interval": f"{max(step + 15, 60)}s", "__from": int((at - span) * 1000), "__to": int(at * 1000),
              "scope": ".+", "alerts": ".+"} | ENVIRONMENT
    return re.sub(r"\$(\w+)", lambda m: str(values.get(m[1], m[0])), query["expr"])


def step_of(panel, span, query=None):
    """Returns the query step in seconds: at most one point per pixel, and at least one scrape interval."""
    points = panel.get("maxDataPoints", WIDTH * panel["gridPos"]["w"] / 24)
    least = seconds_of((query or {}).get("interval", "15s"))
    return next((step for step in STEPS if step >= max(least, span / points)), 7 * STEPS[-1])


def ask(server, panel, query, at, span):
    """Runs one query of a panel for the time range that ends at `at`, and returns its series."""
    step = step_of(panel, span, query)
    expr = asked(query, at, span, step)
    if query["instant"]:
        return server.series(expr, at)
    return server.series(expr, at // step * step, (at - span) // step * step, step)


def queries_of(board):
    """Yields each query that a load of the dashboard sends, with its panel. An annotation counts as a graph of the full width."""
    for panel in board["panels"]:
        yield from ((panel, query) for query in panel.get("targets", []))
    for mark in board["annotations"]["list"]:
        yield {"title": mark["name"], "gridPos": {"w": 24}}, mark["target"] | {"instant": False}


def name_of(query, labels):
    return re.sub(r"\{\{(\w+)\}\}", lambda m: labels.get(m[1], ""), query["legendFormat"])
