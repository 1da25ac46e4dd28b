"""Builds Grafana's classic dashboards (schemaVersion 39): panels, queries and layout."""
from __future__ import annotations

import dataclasses
import string
from typing import Any

from layout import Exporters, Json, kept, placed

DATA_SOURCE: Json = {"type": "prometheus", "uid": "${datasource}"}
# Each colour has one meaning and always comes with a word. White text is legible on the darker green, even at night.
GREEN, RED, ORANGE, YELLOW, BLUE, PURPLE, GREY = "semi-dark-green", "red", "orange", "yellow", "blue", "purple", "#808080"
WORKS, BROKEN, EVENT, LEADS, UNKNOWN = GREEN, RED, ORANGE, BLUE, PURPLE
# A healthy table cell has no colour, so that the unhealthy cells stand out.
CALM = "transparent"
# boards.py gives this label to the series of each environment, so that tables and legends tell them apart.
ENVIRONMENT = "environment_name"
# This unit writes "1 minute" and "47 minutes". The unit "s" would write "1 mins" and "1.33 mins".
DURATION = "dtdurations"
# This unit writes "00:01:20". With a second unit, DURATION would write "27 seconds, 314 milliseconds".
CLOCK = "dthms"
# A graph has at most so many points, so that it costs no more where the layout makes it wider.
GRAPH_STEPS = 360


@dataclasses.dataclass(frozen=True)
class Query:
    """An expression, the legend of its series, and their colour if it follows from the expression."""
    expr: str
    legend: str = ""
    color: str = ""
    min_step: str = ""  # The least value of $__interval.


def words(values: dict[str, tuple[str, str]]) -> list[Json]:
    """Shows each value as a word in a colour."""
    return [{"type": "value", "options": {
        value: {"text": text, "color": color, "index": index}
        for index, (value, (text, color)) in enumerate(values.items())}}]


def renamed(texts: dict[str, str]) -> list[Json]:
    """Shows a value that matches a pattern as its text, in which $1 is the first group."""
    return [{"type": "regex", "options": {"pattern": pattern, "result": {"text": text, "index": index}}}
            for index, (pattern, text) in enumerate(texts.items())]


def _between(low: float, high: float, text: str) -> Json:
    return {"type": "range", "options": {"from": low, "to": high, "result": {"text": text}}}


def when_negative(text: str) -> list[Json]:
    """DURATION would write "1 minute ago"."""
    return [_between(-1e12, -1e-9, text), *TINY]


TINY = [_between(0, 0.000999, "0 seconds")]  # DURATION has no text for less than a millisecond.
BELOW_A_SECOND = [_between(0.001, 0.999999999, "less than a second")]  # CLOCK would write "00:00:00".


def limits(base: str, *steps: tuple[float, str]) -> Json:
    """Returns thresholds that start with the colour `base` and change at each step. `base` is also the colour of no data."""
    return {"mode": "absolute", "steps": [
        {"value": None, "color": base}, *({"value": value, "color": color} for value, color in steps)]}


def link(title: str, url: str, new_tab: bool = False) -> Json:
    return {"title": title, "url": url, "targetBlank": new_tab}


def _targets(queries: list[Query], over_time: bool, table: bool = False) -> list[Json]:
    targets = []
    for letter, query in zip(string.ascii_uppercase, queries):
        target: Json = {"refId": letter, "datasource": DATA_SOURCE, "editorMode": "code",
                        "expr": " ".join(query.expr.split()), "instant": not over_time, "range": over_time}
        if query.min_step:
            target["interval"] = query.min_step
        if table:
            target["format"] = "table"
        else:
            target["legendFormat"] = query.legend
        targets.append(target)
    return targets


def _panel(kind: str, title: str, about: str, size: tuple[int, int], targets: list[Json], options: Json,
           defaults: Json, overrides: list[Json], transformations: list[Json] | None = None) -> Json:
    panel: Json = {
        "type": kind, "title": title, "description": " ".join(about.split()), "datasource": DATA_SOURCE,
        "gridPos": {"w": size[0], "h": size[1]}, "targets": targets, "options": options,
        "fieldConfig": {"defaults": defaults, "overrides": overrides}}
    if transformations:
        panel["transformations"] = transformations
    # Grafana evaluates an instant query at the end of the range, which for Today or This month has no samples yet.
    if all(target["instant"] and "$__range" not in target["expr"] for target in targets):
        panel |= {"timeFrom": "5m", "hideTimeOverride": True}
    return panel


def _colors(queries: list[Query]) -> list[Json]:
    return [{"matcher": {"id": "byFrameRefID", "options": letter},
             "properties": [{"id": "color", "value": {"mode": "fixed", "fixedColor": query.color}}]}
            for letter, query in zip(string.ascii_uppercase, queries) if query.color]


_LATEST: Json = {"calcs": ["lastNotNull"], "fields": "", "values": False}


def tiles(title: str, about: str, size: tuple[int, int], queries: list[Query], nothing: str, *,
          unit: str = "none", decimals: int | None = None, mappings: list[Json] | None = None,
          thresholds: Json | None = None, links: list[Json] | None = None, name: bool = True, letters: int,
          solid: bool = True) -> Json:
    """Returns a panel with one tile for each series, which shows its current value.

    `solid` colours the whole tile instead of only the text. `nothing` is the text that appears without any series.
    `letters` is the font size in pixels. Grafana's automatic size depends on the longest word, so one tile would shrink
    all others, and a wide word would be cut off.
    """
    defaults: Json = {"unit": unit, "noValue": nothing, "color": {"mode": "thresholds"},
                      "thresholds": thresholds or limits(GREY), "mappings": mappings or [], "links": links or []}
    if decimals is not None:
        defaults["decimals"] = decimals
    return _panel("stat", title, about, size, _targets(queries, over_time=False), {
        "colorMode": "background_solid" if solid else "value", "graphMode": "none", "justifyMode": "auto", "textMode": "value_and_name" if name else "value",
        "text": {"titleSize": 14, "valueSize": letters}, "wideLayout": False, "orientation": "auto", "reduceOptions": _LATEST, "showPercentChange": False,
        "percentChangeColorMode": "standard"}, defaults, _colors(queries))


def worst_of_each(panel: Json) -> Json:
    """Turns `tiles` into one tile for each legend, which shows the highest value of the queries with that legend."""
    panel["options"]["reduceOptions"] = {**_LATEST, "values": True}
    for target in panel["targets"]:
        name = target.pop("legendFormat")
        target |= {"format": "table", "expr": f'label_replace({target["expr"]}, "tile", "{name}", "", "")'}
    # Without the grouping, Grafana 13 calls every tile Worst.
    fields = {"tile": {"operation": "groupby", "aggregations": []}, "Worst": {"operation": "aggregate", "aggregations": ["max"]}}
    worst = reduced("Worst", "max", [f"Value #{target['refId']}" for target in panel["targets"]])
    return panel | {"transformations": [{"id": "merge", "options": {}}, worst, {"id": "groupBy", "options": {"fields": fields}}]}


def all_of(fields: dict[str, list[Query]]) -> list[Query]:
    return [query for queries in fields.values() for query in queries]


def highest_of(fields: dict[str, list[Query]]) -> list[Json]:
    """Adds each field to a table of `all_of(fields)`, with the highest value that its queries return for the row."""
    letters = iter(string.ascii_uppercase)
    return [reduced(name, "max", [f"Value #{next(letters)}" for _ in queries]) for name, queries in fields.items()]


def reduced(name: str, reducer: str, fields: list[str]) -> Json:
    """Adds a field with the `max` or `min` of those fields that have a value in the row."""
    return {"id": "calculateField", "options": {"mode": "reduceRow", "alias": name, "reduce": {"reducer": reducer, "include": fields}}}


def quotient(name: str, dividend: str, divisor: str) -> Json:
    """Adds a field with the quotient of two fields. Prometheus would have to evaluate the dividend again."""
    return {"id": "calculateField", "options": {"mode": "binary", "alias": name, "binary": {"left": dividend, "operator": "/", "right": divisor}}}


def only_with(field: str) -> Json:
    """Drops the rows in which this field has no value."""
    return {"id": "filterByValue", "options": {"type": "exclude", "match": "any", "filters": [
        {"fieldName": field, "config": {"id": "isNull", "options": {}}}]}}


def bars(title: str, about: str, size: tuple[int, int], queries: list[Query], unit: str, nothing: str) -> Json:
    """One horizontal bar for each series, with its current value. All bars have the same scale.

    Grafana reserves room for the names in a size that grows with the bars, from 12 pixels, and omits the spacing of the letters.
    A long name therefore fits only if it is drawn smaller than that. It loses its end if it needs over 40 % of the width.
    """
    return _panel("bargauge", title, about, size, _targets(queries, over_time=False), {
        "orientation": "horizontal", "displayMode": "basic", "showUnfilled": True, "valueMode": "text", "namePlacement": "left",
        "sizing": "auto", "minVizWidth": 8, "minVizHeight": 16, "maxVizHeight": 40, "text": {"titleSize": 12, "valueSize": 14},
        "reduceOptions": _LATEST},
        {"unit": unit, "decimals": 1, "noValue": nothing, "min": 0, "color": {"mode": "thresholds"}, "thresholds": limits(BLUE),
         "links": []}, [])


def timeline(title: str, about: str, size: tuple[int, int], queries: list[Query], mappings: list[Json], nothing: str, *,
             legend: bool = True, value: str = "auto", links: list[Json] | None = None) -> Json:
    """Returns a panel with one row for each series. A bar lasts while the value is constant; missing data leave a gap.

    A name that needs over 40 % of the panel's width loses its beginning.
    The colour mode must not be `thresholds`: Grafana would replace each value by its threshold, and ignore the mappings.
    The transformation drops the empty results, for which Grafana would say "Data does not have a time field".
    """
    # Grafana measures a name without the spacing of its letters, so a long one would lose its first letter instead of these spaces.
    queries = [dataclasses.replace(query, legend=f"    {query.legend}") for query in queries]
    return _panel("state-timeline", title, about, size, _targets(queries, over_time=True), {
        "mergeValues": True, "showValue": value, "alignValue": "left", "rowHeight": 0.85,
        "legend": {"showLegend": legend, "displayMode": "list", "placement": "bottom"},
        "tooltip": {"mode": "single", "sort": "none"}},
        {"unit": "none", "noValue": nothing, "color": {"mode": "fixed", "fixedColor": GREY},
         "mappings": mappings, "links": links or [], "custom": {"fillOpacity": 80, "lineWidth": 0}}, [],
        [{"id": "filterFieldsByName", "options": {"include": {"pattern": ".*"}}}])


def graph(title: str, about: str, size: tuple[int, int], queries: list[Query], unit: str, nothing: str, *,
          largest: float | None = None, stacked: bool = False, logarithmic: bool = False,
          links: list[Json] | None = None, steps: int = GRAPH_STEPS) -> Json:
    """Returns a line graph whose axis starts at 0. A query with a colour is a limit, and is drawn dashed."""
    defaults: Json = {
        "unit": unit, "noValue": nothing, "min": 0, "color": {"mode": "palette-classic"},
        "thresholds": limits(GREEN), "links": links or [],
        "custom": {"drawStyle": "line", "lineWidth": 1, "fillOpacity": 30 if stacked else 0, "showPoints": "auto",
                   "spanNulls": False, "stacking": {"mode": "normal" if stacked else "none", "group": "A"}}}
    if logarithmic:  # This scale keeps both short and long durations readable.
        defaults["custom"]["scaleDistribution"] = {"type": "symlog", "log": 10, "linearThreshold": 1}
        defaults["mappings"] = [{"type": "value", "options": {"-1": {"text": " ", "index": 0}}}]  # Hides the tick label -1.
    if unit == "none":  # Sessions and clients are whole numbers.
        defaults["decimals"] = 0
    if largest is not None:
        defaults["max"] = largest
    overrides = _colors(queries)
    for override in overrides:
        override["properties"].append({"id": "custom.lineStyle", "value": {"fill": "dash", "dash": [10, 10]}})
    return with_steps(steps, _panel("timeseries", title, about, size, _targets(queries, over_time=True), {
        "legend": {"showLegend": True, "displayMode": "list", "placement": "bottom", "calcs": []},
        "tooltip": {"mode": "multi", "sort": "desc"}}, defaults, overrides))


@dataclasses.dataclass(frozen=True)
class Column:
    """A column of a table: its field in the data (a label, "Value #A" or a computed field), and its formatting."""
    field: str
    heading: str
    width: int | None = None
    unit: str = ""
    decimals: int | None = None
    mappings: list[Json] | None = None
    thresholds: Json | None = None
    links: list[Json] | None = None
    solid: bool = True  # The colour fills the cell, not only the text.
    keeps_width: bool = False  # The columns of a table as wide as the page otherwise get equal shares.


def duration(field: str, heading: str, special: dict[str, tuple[str, str]] | None = None) -> Column:
    """Returns a column with the largest unit of a duration, such as "4 minutes". `special` has the words for other values."""
    return Column(field, heading, 135, DURATION, 0, (words(special) if special else []) + TINY)


def measured(field: str, heading: str, special: dict[str, tuple[str, str]] | None = None) -> Column:
    """Returns a column for a downtime, which must not be rounded down to whole minutes."""
    return Column(field, heading, 150, CLOCK, mappings=(words(special) if special else []) + BELOW_A_SECOND)


def data_loss(field: str) -> Column:
    """Returns a column for the seconds of lost writes. Without fixed decimals, Grafana keeps the digits of a small value."""
    return Column(field, "Data loss", 100, "suffix:s")


def age(field: str) -> Column:
    """Returns a column with the two largest units of an age, such as "1 day, 7 hours"."""
    return Column(field, "Age", 190, DURATION, 1, [_between(0, 59.999999999, "less than a minute")])


def days(field: str, heading: str, when_over: str = "") -> Column:
    """Returns a column for a number of days. DURATION would write "1 week" for 13 of them."""
    over = [_between(-1e12, 0, when_over)] if when_over else []
    return Column(field, heading, 125, "suffix: days", 0, [*over, _between(-1e12, 1, "less than a day"), _between(1, 1.5, "1 day")])


def time_left(field: str, heading: str, when_over: str) -> Column:
    """Returns a column that turns red below 0. The first colour is that of an empty cell."""
    return Column(field, heading, 110, DURATION, 0, when_negative(when_over), limits("text", (-1e12, RED), (0, "text")), solid=False)


def _cell(column: Column) -> Json:
    properties: list[Json] = []

    def put(name: str, value: Any) -> None:
        if value is not None and value != "":
            properties.append({"id": name, "value": value})

    put("unit", column.unit or ("none" if column.thresholds else ""))  # Thresholds cannot colour a string.
    put("decimals", column.decimals)
    put("noValue", "-")  # The panel's own text is meant for a table without rows.
    put("mappings", column.mappings)
    put("thresholds", column.thresholds)
    if column.mappings and not column.thresholds:  # A value without a mapping gets no colour.
        put("thresholds", limits("transparent" if column.solid else "text"))
    if column.mappings or column.thresholds:
        kind = {"type": "color-background", "mode": "basic"} if column.solid else {"type": "color-text"}
        put("custom.cellOptions", kind)
    if column.mappings and not column.unit and not column.thresholds or column.unit.startswith("date"):  # Text is left-aligned.
        put("custom.align", "left")
    put("custom.width", column.width)
    put("links", column.links)
    return {"matcher": {"id": "byName", "options": column.heading}, "properties": properties}


def table(title: str, about: str, size: tuple[int, int], queries: list[Query], columns: list[Column],
          nothing: str, *, sort: str = "", links: list[Json] | None = None, computed: list[Json] | None = None,
          equal_shares: bool = True) -> Json:
    """Returns a table in which the series of all queries share a row if they agree in their common labels.

    A query with more labels than the others comes first. If it has several series for one key, such as two leaders, each
    gets a row with the values of the other queries. Grafana's `joinByField` would keep only one of them.
    `nothing` is the text of a table without rows. `sort` lists column headings, most significant first. A leading minus
    sorts that column in descending order. `computed` adds fields to the merged rows. Without `equal_shares`, all columns keep
    their widths, and those without one share the rest.
    """
    columns = [*columns, Column(ENVIRONMENT, "Environment", 110)]  # Grafana omits it if no series has the label.
    if size[0] == 24 and equal_shares:  # With fixed widths, one column would take most of the page.
        columns = [one if one.keeps_width else dataclasses.replace(one, width=None) for one in columns]
    options: Json = {"showHeader": True, "cellHeight": "sm", "frameIndex": 0}
    if sort:
        options["sortBy"] = [{"displayName": one.removeprefix("-"), "desc": one.startswith("-")} for one in sort.split(", ")]
    panel = _panel(
        "table", title, about, size, _targets(queries, over_time=False, table=True), options,
        # Any other unit parses a name as a number where it can, and shows an empty name as 0.
        {"unit": "string", "noValue": nothing, "color": {"mode": "thresholds"}, "thresholds": limits(GREY),
         "custom": {"align": "auto", "cellOptions": {"type": "auto"}, "inspect": False, "minWidth": 60}},
        [_cell(column) for column in columns],
        [{"id": "merge", "options": {}}, *(computed or []),
         {"id": "filterFieldsByName", "options": {"include": {"names": [c.field for c in columns]}}},
         {"id": "organize", "options": {
             "excludeByName": {}, "indexByName": {c.field: i for i, c in enumerate(columns)},
             "renameByName": {c.field: c.heading for c in columns}}}])
    return {**panel, "links": links or []}  # Links also appear by the title: not every cell looks like a link.


def with_steps(steps: int, panel: Json) -> Json:
    """Sets how many times $__interval fits into the time range, and so the cost. The default is the panel's width in pixels."""
    return panel | {"maxDataPoints": steps}


def row(title: str) -> Json:
    return {"type": "row", "title": title, "collapsed": False, "gridPos": {"w": 24, "h": 1}, "panels": []}


def variable(name: str, label: str, query: str) -> Json:
    """Returns a multi-value variable that selects All by default."""
    return {"name": name, "label": label, "type": "query", "datasource": DATA_SOURCE, "definition": query,
            "query": {"query": query, "refId": "StandardVariableQuery"}, "refresh": 2, "sort": 1, "multi": True,
            "includeAll": True, "allValue": ".+", "hide": 0, "regex": "", "options": [],
            "current": {"selected": True, "text": ["All"], "value": ["$__all"]}}


def setting(name: str, query: str) -> Json:
    """Returns a hidden variable that holds the single value of a query. The user cannot change it."""
    chosen = variable(name, "", query)
    del chosen["allValue"]
    return {**chosen, "multi": False, "includeAll": False, "hide": 2, "current": {}, "skipUrlSync": True}


def constant(name: str, value: str) -> Json:
    """Returns a hidden variable for a long text that many queries share."""
    return {"name": name, "type": "constant", "query": value, "hide": 2, "skipUrlSync": True,
            "current": {"selected": False, "text": value, "value": value}}


def annotation(name: str, color: str, expr: str, title: str, text: str) -> Json:
    """Returns an annotation that marks each time (in ms) that the expression has as its value.

    Grafana 10 and 11 read `expr` and `step`. Later versions read `target`.
    """
    step = "2m"
    return {"name": name, "datasource": DATA_SOURCE, "enable": True, "hide": False, "iconColor": color,
            "expr": expr, "step": step, "target": {"refId": "Anno", "expr": expr, "interval": step}, "useValueForTime": True,
            "titleFormat": title, "textFormat": text, "tagKeys": "service,scope"}


def dashboard(uid: str, title: str, about: str, since: str, panels: list[Json], exporters: Exporters, *, variables: list[Json],
              annotations: list[Json], links: list[Json], refresh: str = "30s") -> Json:
    source = {"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus", "regex": "",
              "hide": 0, "includeAll": False, "multi": False, "refresh": 1, "options": [],
              # This is the source of provisioning/datasources.yml. Without it, Grafana takes the first Prometheus by name.
              "current": {"selected": True, "text": "Sentinel", "value": "sentinel-prometheus"}}
    return {"uid": uid, "title": title, "description": about, "tags": ["sentinel-exporters"], "editable": True,
            "schemaVersion": 39, "version": 1, "refresh": refresh, "timezone": "browser", "graphTooltip": 1,
            "fiscalYearStartMonth": 0, "liveNow": False, "weekStart": "", "timepicker": {},
            "time": {"from": since, "to": "now"}, "links": links, "templating": {"list": [source, *variables]},
            "annotations": {"list": kept(annotations, exporters)}, "panels": placed(kept(panels, exporters))}
