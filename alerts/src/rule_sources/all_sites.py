"""The rules of alerts/global/sentinel.yml."""
from rule_compiler.rule import FAILOVER, FOR_ALERTMANAGER, OVERVIEW, P0, P1, Rule, RuleFile, alert, define, record, threshold

FILE = RuleFile(
    "global/sentinel.yml", group="sentinel-global", interval="15s", prefix="global", component="site", about="""
Alerts that need the metrics of all sites. Load this file only in a store that has them: a Prometheus that receives them by
remote_write or federation, or Thanos Ruler. Each site's Prometheus must have the label `site` in its `external_labels`.
../README.md explains the conventions, and ../runbooks/ALERT.md what to do.
""")


def keyed(series: str, *labels: str) -> str:
    """Copies the labels that identify a series into one label, series_key.

    Thanos Ruler adds its external labels to every series that it records, and they replace labels of the same name. An alert
    therefore takes its labels from the exporters' series, and matches recorded series only by this key."""
    quoted = ", ".join(f'"{label}"' for label in ("KEPT", *labels))
    return f'label_join({series}, "series_key", ",", {quoted})'


def unchanged(timestamps: str, duration: str) -> str:
    """The keys of the recorded timestamps that have not advanced for this long."""
    newest = "max by (ANY_ENVIRONMENT, series_key)"
    return f"{newest} ({timestamps}) <= {newest} ({timestamps} offset {duration})"


RULES: list[Rule] = [
    threshold("global:silence_objective_seconds", 180, "How long a site may send no metrics.", recorded=True),
    define(
        "global:leader_sample",
        expr=keyed("""
            max by (site, service, scope, holder) (
              timestamp(ha_active{service=~"postgres|redis"})
              and ha_active == 1
              and ignoring (holder) ha_service_up == 1
            )""", "site", "service", "scope", "holder")),
    record(
        "global:active_sample_timestamp_seconds",
        why="""
            The clocks of two Prometheus servers may differ. A series therefore counts as current if it has received a
            new sample recently, whatever its timestamp.""",
        expr="global:leader_sample"),
    define(
        "global:working_leader",
        why="""
            The leaders that an exporter sees accepting writes. While the sites are partitioned, each exporter sees only
            its own, and none can prove a split brain.""",
        expr=f"""
            group by (service, scope, holder) (
              global:leader_sample
              unless on (ANY_ENVIRONMENT, series_key) {unchanged("global:active_sample_timestamp_seconds", "90s")}
            )"""),
    record("global:working_leader:fresh", "global:working_leader"),
    alert(
        "SitesDisagreeOnLeader", P0, for_="90s", keep="1m",
        when="exporters on different sites have seen different leaders for 90 s",
        why="While the link is broken, only a store with the metrics of both sites can see that each has a leader.",
        expr="count by (service, scope) (global:working_leader) > 1",
        summary="""
            {{ $labels.scope }}: {{ $value }} {{ $labels.service }} leaders accept writes:{{ range printf
            "group by (holder) (ha_active{service=%q,scope=%q} == 1 and ignoring (holder) ha_service_up == 1)"
            $labels.service $labels.scope | query | sortByLabel "holder" }} {{ .Labels.holder }}{{ end }}""",
        description="""
            Exporters on different sites see different leaders accept writes, and have done so for more than a
            minute. What one side writes will be lost. Fence one side first, and choose later which data to keep.""",
        dashboard=FAILOVER, of="scope", covered_by={"PostgresSplitBrain|RedisSplitBrain": "service, scope"}),

    define(
        "global:newest_sample",
        why="Only the exporters' series count. Their `up` series keep arriving while the exporters are down.",
        expr="""
            max by (site) (max_over_time(
              (timestamp(up{site!="",job=~"JOBS"}) or timestamp(sentinel_exporter_build_info{site!=""}))[1d:1m]))"""),
    record("global:newest_sample_timestamp_seconds", keyed("global:newest_sample", "site")),
    record("global:silence_seconds", "time() - global:newest_sample"),
    define(
        "global:reported_sites",
        why="Another alert reports that the site is down or cut off. On its way to the store, its own label `site` may have been replaced.",
        expr='label_join(ALERTS{alertname=~"SiteLost|SiteLinkDown|SiteDown"}, "site", "", "target_site")'),
    alert(
        "SiteMetricsStale", P1, keep="1m", site="",
        when="a site has sent no metrics to the central store for 3 minutes",
        why="""
            The central store cannot alert on that site. A site whose clock is behind sends samples with old timestamps, but new
            ones keep arriving.""",
        expr=f"""
            max by (site) (
              time() - {keyed("global:newest_sample", "site")} > scalar(global:silence_objective_seconds)
              and on (ANY_ENVIRONMENT, series_key) {unchanged("global:newest_sample_timestamp_seconds", "2m")}
            )""",
        summary="{{ $labels.site }}: no metrics for {{ $value | humanizeDuration }}",
        description="""
            Its Prometheus has stopped, or cannot reach this store. The site may be healthy and still send its own
            alerts. Rules that need the metrics of both sites cannot fire.""",
        dashboard=OVERVIEW, covered_by={"global:reported_sites": "site"}),

    alert(
        "Watchdog", FOR_ALERTMANAGER, keep="",
        why="Alertmanager forwards it to an external service, which notifies you when it stops arriving.",
        expr="vector(1)",
        summary="The alerting pipeline is up",
        description="""
            This alert always fires. If it stops arriving, Prometheus, Alertmanager or the network has failed, and no
            other alert would arrive either.""",
        dashboard=OVERVIEW),
]
