"""Static checks of a dashboard, which need no data: structural faults, and metrics that no exporter provides."""
import contextlib
import functools
import json
import pathlib
import re
import sys

import yaml

import looks

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(ROOT / "tests/alerts"))
from rules import metrics_of  # noqa: E402

sys.path.append(str(ROOT / "alerts/src"))
from rule_compiler.promql import Aggregation, Binary, Call, Literal, Selector, Shifted, parse, walk  # noqa: E402

# The alerts link to these, and to the variable `scope`.
UIDS = ["sentinel-ha-overview", "sentinel-failover", "sentinel-component-health"]
# These series come from Prometheus itself, its rules, and node_exporter.
OTHERS = {"up", "ALERTS", "ALERTS_FOR_STATE", "sentinel:links", "month:seconds", "month:budget_seconds", "month:target_ratio",
          "month:down_seconds", "prometheus_build_info", "node_filesystem_avail_bytes",
          "node_filesystem_size_bytes", "node_memory_MemAvailable_bytes", "node_memory_MemTotal_bytes"}
# Series of postgres_exporter and redis_exporter, which /probe also serves.
STANDARD = dict.fromkeys(("pg_stat_database_xact_commit", "pg_stat_database_xact_rollback", "pg_stat_database_blks_hit",
                          "pg_stat_database_blks_read", "redis_commands_processed_total", "redis_keyspace_hits_total",
                          "redis_keyspace_misses_total"), "counter") | {
    "pg_database_size_bytes": "gauge", "redis_connected_clients": "gauge"}
KEPT_LABELS = ("namespace", "env", "environment", "team")
ONE_MOMENT = ("stat", "bargauge", "table")
# The series of the suite, which each environment has for itself.
OF_ENVIRONMENT = re.compile(r"(ha|postgres_ha|redis_sentinel|pihole|backup|site)_\w+|ALERTS.*")
# A query must fit on a screen. VictoriaMetrics accepts 16 KiB, after Grafana has inserted the variables.
LONGEST_QUERY_BYTES, LONGEST_REQUEST_BYTES = 2200, 8192
# How often one load may evaluate an operator, function or selector, whatever the time range. Prometheus' time follows this
# number, whereas its count of samples leaves out most of those in subqueries.
MOST_EVALUATIONS = 750_000
BELOW_A_MINUTE = ("Pi-holes", "Response time by phase")  # Their durations are those of single requests.
LONG_ENOUGH = ("5m", "10m", "1h")
VARIABLE = re.compile(r"\$\{?([a-zA-Z_]\w*)")
BUILT_IN = re.compile(r"__\w+")
# Server names differ in every installation, so a query may select them only through $scope.
OWN_NAME = re.compile(r'\b(target_site|pg_cluster|master_name|member|node|pihole|backup|check|resolver|holder)=~?"(?!\$)\w')
# A status word has the same colour everywhere, so that word and colour always agree.
COLOURS = {"UNKNOWN": "purple", "DOWN": "red", "NO": "red", "FAILED": "red", "UP": "semi-dark-green", "AUTOMATIC": "semi-dark-green",
           "OK": "semi-dark-green"}


@functools.cache
def known_metrics():
    """Maps each metric name to its type, according to METRICS.md."""
    found = dict(STANDARD)
    for page in ROOT.glob("exporters/*/METRICS.md"):
        for name, kind in re.findall(r"^\| `(\w+)` \| (\w+) \|", page.read_text(), re.M):
            found[name] = kind
            if kind == "histogram":
                found.update({f"{name}_bucket": "counter", f"{name}_sum": "counter", f"{name}_count": "counter"})
    return found


def flat(expression):
    """Replaces Grafana's variables, which are not valid PromQL."""
    return re.sub(r"\$\{?\w+(:\w+)?\}?", "1", expression)


def ranges_of(expression):
    """Returns each function that requires a counter, with its argument."""
    return re.findall(r"\b(rate|irate|increase)\(\s*(\w+)", expression)


def keeps(node, label):
    is_grouped = isinstance(node, Aggregation) or isinstance(node, Binary) and node.matching == "on"
    return not is_grouped or label in node.labels


def unrestricted(node, label, only_mixed=False):
    """Returns the metrics through which an environment that was not chosen can affect the result. With `only_mixed`, a join
    drops the results of those environments, so they matter only where they are mixed with others."""
    if isinstance(node, Literal):
        return set()
    if isinstance(node, Selector):
        chosen_by = f"exporter_{label}" if ("labels_from", "=", '"check"') in node.matchers else label
        is_open = OF_ENVIRONMENT.fullmatch(node.name) and (chosen_by, "=~", f'"${label}"') not in node.matchers
        return {node.name} if is_open and not only_mixed else set()
    parts = [node.left, node.right] if isinstance(node, Binary) else [node.inner] if isinstance(node, Shifted) else node.arguments
    if not keeps(node, label):
        is_filter = isinstance(node, Binary) and node.operator in ("and", "unless")
        return set().union(*(unrestricted(part, label, only_mixed and is_filter and part is parts[0]) for part in parts))
    if isinstance(node, Binary) and node.operator != "or":
        for chosen, other in ((node.left, node.right), (node.right, node.left))[:1 if node.operator == "unless" else 2]:
            names_it = any(isinstance(one, Selector) and f'"${label}"' in (each.value for each in one.matchers) for one in walk(chosen))
            if names_it and not unrestricted(chosen, label):
                return unrestricted(other, label, only_mixed=True)
    return set().union(*(unrestricted(part, label, only_mixed) for part in parts))


def cost_faults(tree, is_repeated):
    """Reports what costs Prometheus much more time than the samples that it counts. `is_repeated` is true for a range query."""
    subqueries = [one for one in walk(tree) if isinstance(one, Shifted) and ":" in one.suffix]
    repeated = [tree] if is_repeated else [one.inner for one in subqueries]
    if any(isinstance(one, Call) and one.function == "timestamp" for part in repeated for one in walk(part)):
        yield "timestamp() at many steps, for each of which Prometheus 2 reads the series anew"
    if any(one in subqueries for part in repeated for one in walk(part)):
        yield "a subquery at many steps"
    if any(re.match(r"\[\$__range:[^$]", one.suffix) for one in subqueries):
        yield "a subquery with a fixed step, whose cost grows with the time range until VictoriaMetrics rejects it"


def query_faults(panel, query, metrics, variables):
    expr = query["expr"]
    if panel.get("datasource", {}).get("uid") != "${datasource}" or query["datasource"]["uid"] != "${datasource}":
        yield "its data source is not ${datasource}"
    for name in sorted(metrics_of(flat(expr)) - OTHERS - metrics.keys()):
        yield f"no exporter has {name}"
    if re.search(r"\bjob[=!]", expr):
        yield "it depends on the name of a job"
    with contextlib.suppress(ValueError):  # Prometheus reports a syntax error.
        tree = parse(expr)
        for label in KEPT_LABELS:
            for name in sorted(unrestricted(tree, label)):
                yield f"{name} ignores the variable {label}"
        yield from cost_faults(tree, is_repeated=not query.get("instant"))
    if OWN_NAME.search(expr):
        yield f"it asks for a server by its name: {OWN_NAME.search(expr)[0]}"
    for name in sorted(set(VARIABLE.findall(expr)) - variables):
        if not BUILT_IN.fullmatch(name):
            yield f"${name} is not defined"
    for call, name in ranges_of(expr):
        if metrics.get(name, "gauge") != "counter":
            yield f"{call}() of {name}, which is no counter"
    for name, kind in metrics.items():
        if kind != "counter" or not re.search(rf"\b{name}\b", expr):
            continue
        is_compared_with_its_past = re.search(rf"{name}{{[^}}]*}} == min_over_time\({name}\b", expr)
        if name not in (counter for _, counter in ranges_of(expr)) and not is_compared_with_its_past:
            yield f"{name} without rate() or increase()"
    if panel["type"] in ONE_MOMENT and not query.get("instant"):
        yield "a range query behind one value shows the last one for hours after the data have ended"
    if panel["type"] not in ONE_MOMENT and re.search(r"\bincrease\([^[]*\[\d", expr):
        yield "increase() over a fixed range misses what lies between two points that are further apart"
    for minutes in re.findall(r"\brate\([^[]*\[(.*?)\]", expr):
        has_fallback = minutes == "$__rate_interval" and expr.count("[5m]") >= expr.count(f"[{minutes}]")
        if minutes not in LONG_ENOUGH and not has_fallback:
            yield f"rate() over {minutes} has gaps when there is one scrape a minute"
    if not query.get("instant") and re.search(r"\brate\(", expr) and "$__rate_interval" not in expr:
        yield "rate() over a fixed range misses what lies between two points that are further apart"


def panel_faults(panel, metrics, variables):
    if panel["type"] == "row":
        return
    defaults = panel["fieldConfig"]["defaults"]
    if not panel.get("description"):
        yield "it has no description"
    for alert in re.findall(r"\b(?:Postgres|Redis|Pihole|Site|Backup)[A-Z]\w+", panel["description"]):
        if not (ROOT / f"alerts/runbooks/{alert}.md").exists():
            yield f"there is no runbook of {alert}"
    if not defaults.get("noValue"):
        yield "it has no word for no data"
    if not defaults.get("unit"):
        yield "it has no unit"
    elif panel["type"] == "table" and defaults["unit"] != "string":
        yield "it takes names for numbers"
    if "'s'" in re.findall(r"(?:'unit':|'unit', 'value':) ('\w+')", str(panel["fieldConfig"])) and panel["title"] not in BELOW_A_MINUTE:
        yield 'the unit s writes "1 mins" and "1.33 mins"'
    for text, color in re.findall(r"'text': '(\w+)', 'color': '([\w-]+)'", str(panel["fieldConfig"])):
        if color != "transparent" and COLOURS.get(text, color) != color:
            yield f"{text} is {color}"
    for override in panel["fieldConfig"]["overrides"]:
        properties = {one["id"]: one["value"] for one in override["properties"]}
        limits = len(properties.get("thresholds", {}).get("steps", [])) > 1
        if properties.get("custom.cellOptions", {}).get("type") == "color-text" and "'transparent'" in str(properties):
            yield f"{override['matcher']['options']} has words that nobody can see"
        if panel["type"] == "table" and limits and properties.get("unit", "string") == "string":
            yield f"{override['matcher']['options']} is text, which no limit gives a colour"
    for step in panel.get("transformations", []):
        if step["id"] == "joinByField":
            yield "joinByField keeps only one of the rows that have the same key"
        headings = list(step["options"].get("renameByName", {}).values())
        for heading in {heading for heading in headings if headings.count(heading) > 1}:
            yield f"two columns are called {heading}"
    reads_range = any("$__range" in query["expr"] for query in panel["targets"])
    if panel["type"] in ONE_MOMENT and reads_range == ("timeFrom" in panel):
        yield "it ignores the time range" if reads_range else "it is empty for a range that ends in the future"
    if not panel["targets"]:
        yield "it asks nothing"
    for query in panel["targets"]:
        for fault in query_faults(panel, query, metrics, variables):
            yield f"{query['refId']}: {fault}"


def place_faults(panels):
    cells = {}
    for panel in panels:
        at = panel["gridPos"]
        if at["x"] + at["w"] > 24:
            yield panel["title"], "it ends beyond the right edge"
        for cell in ((x, y) for x in range(at["x"], at["x"] + at["w"]) for y in range(at["y"], at["y"] + at["h"])):
            other = cells.setdefault(cell, panel["title"])
            if other != panel["title"]:
                yield panel["title"], f"it lies over {other}"
                break


def variable_faults(variables):
    """Reports variables that get a wrong value when a dashboard is opened for the first time or from an old bookmark.
    Grafana 10.0 finds a data source by its name, and later versions by its uid."""
    source, = yaml.safe_load((ROOT / "dashboards/provisioning/datasources.yml").read_text())["datasources"]
    for variable in variables:
        start = variable["current"].get("text"), variable["current"].get("value")
        if variable["type"] == "datasource" and start != (source["name"], source["uid"]):
            yield f"{variable['name']}: it does not start with the provisioned data source"
        if variable["hide"] == 2 and not variable.get("skipUrlSync"):
            yield f"{variable['name']}: a bookmark would keep its old value"


def link_faults(board):
    """Reports links that lose a choice of the user, or that name a runbook differently than the alerts do."""
    choices = ["${__url_time_range}", *(f"${{{one['name']}:queryparam}}" for one in board["templating"]["list"] if not one["hide"])]
    for url in sorted(set(re.findall(r'"url": "([^"]+)"', json.dumps(board)))):
        path, _, parameters = url.partition("?")
        if path.startswith("/d/"):
            for choice in (choice for choice in choices if choice not in parameters.split("&")):
                yield f"a link to {path} drops {choice}"
        elif "runbooks/" in path and not path.endswith(".md"):
            yield f"the link {url} works only on an exporter, and not in a repository"
    for link in board["links"]:
        if link["type"] == "dashboards" and not (link["includeVars"] and link["keepTime"]):
            yield f"the links {link['title']} drop the variables or the time range"


def length_faults(board, longest_bytes=LONGEST_QUERY_BYTES):
    """Reports queries that are too long, as written or with the dashboard's constants."""
    constants = {one["name"]: one["query"] for one in board["templating"]["list"] if one["type"] == "constant"}
    for panel in board["panels"]:
        for query in panel.get("targets", []):
            if len(query["expr"]) > longest_bytes:
                yield f"{panel['title']}: {query['refId']}: it has {len(query['expr'])} bytes, more than {longest_bytes}"
            if len(VARIABLE.sub(lambda found: constants.get(found[1], found[0]), query["expr"])) > LONGEST_REQUEST_BYTES:
                yield f"{panel['title']}: {query['refId']}: its request has more than {LONGEST_REQUEST_BYTES} bytes"


def evaluations(node, steps):
    """Returns how often Prometheus evaluates the parts of an expression, whose variables must be substituted."""
    if isinstance(node, Literal):
        return 0
    if isinstance(node, Shifted):
        subquery = re.match(r"\[(\w+):(\w+)\]", node.suffix)
        return evaluations(node.inner, steps * (looks.seconds_of(subquery[1]) // looks.seconds_of(subquery[2]) if subquery else 1))
    parts = (node.left, node.right) if isinstance(node, Binary) else () if isinstance(node, Selector) else node.arguments
    return steps + sum(evaluations(part, steps) for part in parts)


def work_faults(board):
    for span in (looks.span_of(board), 7 * 86400, 365 * 86400):
        total = 0
        for panel, query in looks.queries_of(board):
            step = looks.step_of(panel, span, query)
            with contextlib.suppress(ValueError):  # Prometheus reports a syntax error.
                total += evaluations(parse(looks.asked(query, span, span, step)), 1 if query.get("instant") else span // step)
        if total > MOST_EVALUATIONS:
            yield f"a load for {span // 3600} h takes {total} evaluations, more than {MOST_EVALUATIONS}"


def size_faults(board):
    """`kubectl apply` copies the chart's ConfigMap into an annotation, as JSON in which <, > and & are escaped too."""
    limit_bytes = 255 * 1024  # This leaves 1 KiB for the metadata.
    text = json.dumps(json.dumps(board, separators=(",", ":")))
    size_bytes = len(re.sub("[<>&]", lambda found: f"\\u{ord(found[0]):04x}", text))
    if size_bytes > limit_bytes:
        yield f"it is {size_bytes - limit_bytes} bytes too large for kubectl apply"


def provisioning_faults(sources, providers):
    """Reports what the files in dashboards/provisioning would change in an existing Grafana. Grafana identifies data
    sources by their name, and dashboard folders by the name of the provider."""
    for source in sources["datasources"]:
        if source["name"].lower() in ("prometheus", "default") or source.get("isDefault"):
            yield f"data source {source['name']}: it would take the place of one that is there"
        if not source.get("uid"):
            yield f"data source {source['name']}: each start may give it another uid"
    for provider in providers["providers"]:
        if provider["name"] == "default" or not provider.get("folder"):
            yield f"provider {provider['name']}: its dashboards would stand among others"


def faults(board):
    """Yields each fault of the dashboard as one line."""
    name, panels = board.get("uid"), board["panels"]
    metrics = known_metrics()
    variables = {variable["name"] for variable in board["templating"]["list"]}
    if name not in UIDS:
        yield f"{name}: no alert links to this uid"
    if board["schemaVersion"] != 39:
        yield f"{name}: Grafana 10 reads schemaVersion 39"
    if not board["editable"]:
        yield f"{name}: its panels cannot be edited"
    for mark in board["annotations"]["list"]:
        yield from (f"{name}: {mark['name']}: {fault}" for fault in cost_faults(parse(mark["expr"]), is_repeated=True))
    asked = {v["name"]: v["definition"].partition("(")[2] for v in board["templating"]["list"] if "definition" in v}
    asked.update({mark["name"]: mark["target"]["expr"] for mark in board["annotations"]["list"]})
    for place, text in asked.items():
        if unknown := metrics_of(flat(text.rpartition(",")[0] if place in variables else text)) - OTHERS - metrics.keys():
            yield f"{name}: {place}: no exporter has {unknown.pop()}"
    for fault in (*variable_faults(board["templating"]["list"]), *link_faults(board), *size_faults(board), *length_faults(board),
                  *work_faults(board)):
        yield f"{name}: {fault}"
    for missing in {"datasource", "scope", *KEPT_LABELS} - variables:
        yield f"{name}: it lacks the variable {missing}"
    ids = [panel["id"] for panel in panels]
    titles = [panel["title"] for panel in panels]
    for panel in panels:
        if ids.count(panel["id"]) > 1 or titles.count(panel["title"]) > 1:
            yield f"{name}: {panel['title']}: another panel has its id or title"
        for fault in panel_faults(panel, metrics, variables):
            yield f"{name}: {panel['title']}: {fault}"
    for title, fault in place_faults(panels):
        yield f"{name}: {title}: {fault}"
    for uid in sorted(set(re.findall(r"/d/([\w-]+)", str(board))) - set(UIDS)):
        yield f"{name}: a link to /d/{uid}, which is none of these dashboards"
