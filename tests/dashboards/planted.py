"""Typical mistakes to inject into the dashboards. Each must be detected by the check whose message it names."""


def put(path, value):
    """Sets a field of the panel."""
    def plant(_, panel):
        *way, last = path
        for key in way:
            panel = panel[key]
        panel[last] = value
    return plant


def edit(old, new, index=0):
    """Changes the expression of a query."""
    def plant(_, panel):
        query = panel["targets"][index]
        if old not in query["expr"]:
            raise ValueError(f"{panel['title']} does not ask {old}: {query['expr']}")
        query["expr"] = query["expr"].replace(old, new)
    return plant


def edit_column(heading, name, value):
    """Sets a property of a table's column."""
    def plant(_, panel):
        column = next(one for one in panel["fieldConfig"]["overrides"] if one["matcher"]["options"] == heading)
        next(one for one in column["properties"] if one["id"] == name)["value"] = value
    return plant


def board(**fields):
    return lambda all_, _: all_.update(fields)


def edit_variable(name, **fields):
    return lambda all_, _: next(one for one in all_["templating"]["list"] if one["name"] == name).update(fields)


def joined(label):
    return put(["transformations", 0], {"id": "joinByField", "options": {"byField": label, "mode": "outer"}})


def colour_by_thresholds(_, panel):
    panel["fieldConfig"]["defaults"].update(color={"mode": "thresholds"},
                                            thresholds={"mode": "absolute", "steps": [{"value": None, "color": "#808080"}]})


def without_step(name):
    return lambda _, panel: panel.update(transformations=[step for step in panel["transformations"] if step["id"] != name])


def finer_steps(_, panel):
    panel["maxDataPoints"] *= 30
    panel["targets"][0]["interval"] = "4s"


def twin(all_, panel):
    all_["panels"].append({**panel, "gridPos": {"x": 0, "y": 900, "w": 1, "h": 1}})


# For each mistake: the panel, the function that injects it, and text that the reported fault must contain.
FAULTS = {
    "a metric that was renamed": ("Service status", edit("ha_service_up", "ha_service_ok"), "no exporter has"),
    "a missing bracket": ("Service status", edit("max(", "max "), "parse error"),
    "a variable that is not defined": ("Replication lag", edit("$scope", "$cluster"), "is not defined"),
    "too much for a ConfigMap": ("Service status", put(["description"], "<" * 44000), "too large for kubectl apply"),
    "a missing description": ("Service status", put(["description"], ""), "no description"),
    "a runbook that is not there": ("Service status", put(["description"], "Open the runbook of SiteGone."), "no runbook"),
    "no word for no data": ("Service status", put(["fieldConfig", "defaults", "noValue"], ""), "no word for no data"),
    "no unit": ("Replication lag", put(["fieldConfig", "defaults", "unit"], ""), "no unit"),
    "minutes with decimals": ("RTO and RPO", edit_column("Longest outage", "unit", "s"), "1.33 mins"),
    "a timeline that keeps its empty results": ("Backup history", without_step("filterFieldsByName"), "a time field"),
    "names as numbers": ("Active alerts", put(["fieldConfig", "defaults", "unit"], "none"), "names for numbers"),
    "the last value of a range as the present one": ("Service status", put(["targets", 0, "instant"], False), "shows the last one"),
    "a limit on text": ("PostgreSQL cluster", edit_column("Writable members", "unit", "string"), "no limit gives a colour"),
    "a panel over another": ("Site status", put(["gridPos", "w"], 20), "it lies over"),
    "a panel beyond the edge": ("Active alerts", put(["gridPos", "w"], 21), "right edge"),
    "two panels of one title": ("Service status", twin, "another panel has its id or title"),
    "the data source of one's own Grafana": ("Service status", put(["targets", 0, "datasource", "uid"], "P1809"), "data source"),
    "rate() of a gauge": ("Blocked queries", edit("pihole_queries_observed_total", "pihole_queries"), "which is no counter"),
    "a counter as it is": ("Replication lag", edit("postgres_ha_replication_lag_seconds", "ha_outages_total"),
                           "without rate()"),
    "a rate over too short a time": ("Blocked queries", edit("[5m]", "[1m]"), "has gaps"),
    "a patience of less than two scrapes": ("Leader history", edit("[89s]", "[44s]"), "gaps"),
    "whichever data source comes first": ("Service status", edit_variable("datasource", current={}), "provisioned data source"),
    "links of an old bookmark": ("Service status", edit_variable("runbooks", skipUrlSync=False), "keep its old value"),
    "a link to nowhere": ("Service status", put(["fieldConfig", "defaults", "links", 0, "url"], "/d/sentinel-fail"), "a link to"),
    "a uid to which no alert links": ("Service status", board(uid="ha"), "no alert links"),
    "the format of a newer Grafana": ("Service status", board(schemaVersion=42), "schemaVersion 39"),
    "the name of a job in a query": ("Service status", edit("service=", 'job="pihole",service='), "name of a job"),
    "a query of all environments": ("Replication lag", edit(',team=~"$team"', ""), "ignores the variable"),
    "the name of a site in a query": ("Service status", edit("service=", 'target_site="north",service='), "by its name"),
    "unknown in the colour of good": (
        "Service status", put(["fieldConfig", "defaults", "mappings", 0, "options", "4", "color"], "green"), "UNKNOWN is green"),
    "a label that the metric does not have": (
        "Replication lag", edit("pg_cluster=~", "master_name=~"), "always empty"),
    "a legend that names two series alike": ("Leader history", put(["targets", 0, "legendFormat"], "{{scope}}"), "two series"),
    "a column that goes with its last value": ("PostgreSQL members", joined("id"), "no column"),
    "a join that keeps one of two leaders": ("Active database primary", joined("what"), "split brain: it shows"),
    "a time range for only one query": ("Failover events", without_step("filterByValue"), "old failovers: it shows"),
    "thresholds in a timeline": ("Backup history", colour_by_thresholds, "<grey>"),
    "a link without the data source": ("Service status", put(["fieldConfig", "defaults", "links", 0, "url"], "/d/sentinel-failover"),
                                       "drops ${datasource"),
    "a panel without a test": ("Machines", put(["title"], "Disks"), "no claim tests"),
    "two columns of one name": ("Failover events", put(["transformations", -1, "options", "renameByName", "Value #B"], "Data loss"),
                                "two columns"),
    "a subquery with thirty times the points": ("RTO and RPO", finer_steps, "evaluations"),
    "a subquery with a fixed step": ("RTO and RPO", edit("[$__range:$__interval]", "[$__range:1m]"), "fixed step"),
    "a range of too many samples": ("Replication lag", edit("[89s]", "[1h]"), "it reads"),
    "timestamp() in a timeline": ("Leader history", edit(" offset 90s", " offset 90s and timestamp(ha_active)"), "timestamp() at many"),
    "timestamp() in a subquery": ("Prometheus federation", edit("present_over_time(prometheus_build_info[1m])", "timestamp(prometheus_build_info)"),
                                  "timestamp() at many"),
    "a query that fills pages": ("Service status", edit("max(", "max(" + "up or " * 400), "bytes, more than"),
    "the names of all alerts, three times": ("Service status", edit("$alerts", "$alerts|$alerts|$alerts"), "its request has"),
    "a tile at the end of the range": ("Active alerts", lambda _, panel: panel.pop("timeFrom"), "ends in the future"),
    "a table that ignores the range": ("Failover events", put(["timeFrom"], "5m"), "ignores the time range"),
    "a rate that skips most of a week": ("Redis commands", edit("$__rate_interval", "5m"), "fixed range"),
    "a locked dashboard": ("Service status", board(editable=False), "cannot be edited"),
    "two exporters counted twice": ("Failover readiness", edit("max by (namespace, env, environment, team, what)",
                                    "sum by (namespace, env, environment, team, what)", 5), "it says"),
    "samples of a dead exporter as the present": ("Service status", edit("[89s]", "[899s]", 7), "it says"),
    "a history that dies with its exporter": ("Failover events", edit("[$__range])", "[89s])"), "rows, not"),
    "a service that vanishes with its exporter": ("Service status", edit("max_over_time(ha_look_interval_seconds",
                                                  "max_over_time(ha_open_outage_start_timestamp_seconds", 4), "it says"),
}
