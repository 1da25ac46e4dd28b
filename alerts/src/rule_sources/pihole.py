"""The rules of alerts/pihole.yml."""
import functools

from rule_compiler.rule import FAILOVER, HEALTH, OVERVIEW, P1, P2, Rule, RuleFile, Together, alert, define, record, threshold
from rule_sources.between_sites import cut_off
from rule_sources.common import (cause_query, certificate_expiring, declared, event_window, exporter_down, exporter_faults, freshness,
                                 labels_renamed, last_outage, no_exporter, one_cause, rto_missed, same_event)
from rule_sources.judged import Example, judged
from rule_sources.namesakes import seen_by
from rule_sources.undiagnosed import failing_again, fails_often, needs_attention, often_down, with_latest_outage

FILE = RuleFile(
    "pihole.yml", group="pihole", interval="15s", prefix="pihole", component="dns", services="dns|dns_route|dns_redundancy", about="""
Alerts on Pi-holes. Load this file only if you run pihole-exporter: without it, PiholeNoExporter fires.
README.md explains the conventions, and runbooks/ALERT.md what to do.

- `scope` of the shared series is the Pi-hole's name, or "all" for all of them together.
- The service `dns_redundancy` has only a share of downtime: the times in which two or more Pi-holes were down at once.
- Exporters overrule each other only about a Pi-hole with the same `fingerprint` in pihole_target_info.
- `site` is always `all`, because clients may query any Pi-hole.
""")
# A series that this exporter always has, and no other.
MARKER = "pihole_drift_objective_seconds"
# Without the Internet, no upstream responds.
CUT_OFF = {"pihole:cut_off": Together()}


def cause(alerts: str, label: str = "pihole", of_reason: bool = False) -> str:
    """The end of a summary: a cause that names one of these alerts. of_reason: only the one in the label `reason`."""
    matcher, argument = (",cause=%q", " $labels.reason") if of_reason else ("", "")
    selector = f"ha_cause_level_info{{service=~'dns|dns_route',scope=%q,cause_alert=~'{alerts}'{matcher}}}"
    return one_cause(cause_query(selector, arguments=f"$labels.{label}{argument}"),
                     ": {{ .Labels.is }}{{ with .Labels.who }} ({{ . }}){{ end }}")


def quoted(alert_name: str, text: str, more: str = 'who=""') -> str:
    """A cause of the Pi-hole in the examples."""
    return f'ha_cause_level_info{{service="dns",scope="a",cause_alert="{alert_name}",is="{text}",{more}}}'


ticket = functools.partial(judged, "pihole_condition")
A = {"pihole": "a"}
DRIFT_CAUSES = [quoted("PiholeConfigDrift", "it differs", f'who="{who}"') for who in ("clients and groups", "dns.revServers")]

JUDGED = [
    ticket(
        "PiholeDown", for_="90s", is_apart=True,
        summary="""
            {{ $labels.pihole }}: does not resolve names{{ range printf "group by (state) (pihole:state:fresh{state!='ok',pihole='%s'} == 1)"
            $labels.pihole | query }}, {{ .Labels.state }}{{ end }}""" + cause("PiholeDown")
        + seen_by("pihole_dns_up{pihole=%q} == 0", "pihole_dns_up{pihole=%q} == 1", "$labels.pihole"),
        description="""
            The mandatory DNS probes fail. Clients that query this Pi-hole wait for a timeout.
            The status page says what to do.""",
        dashboard=HEALTH,
        examples=[
            Example(A, 1, "a: does not resolve names"),
            Example(A, 1, "a: does not resolve names, rate_limited: it refuses the router",
                    ['pihole_state{pihole="a",state="rate_limited"}', 'pihole_state{pihole="b",state="hung"}',
                     quoted("PiholeDown", "it refuses the router"), quoted("ServiceFailsOften", "it is not quoted")])]),

    ticket(
        "PiholeUpstreamDead", for_="2m", is_apart=True,
        summary="{{ $labels.pihole }}: new names do not resolve" + cause("PiholeUpstreamDead"),
        description="""
            Local and cached names still resolve, for an hour at most. Other names do not. The API may still report
            "enabled".""",
        dashboard=HEALTH, covered_by=CUT_OFF,
        examples=[Example({**A, "state": "upstream_dead"}, 1, "a: new names do not resolve")]),

    ticket(
        "PiholeDegraded", for_="3m", is_apart=True,
        summary="{{ $labels.pihole }}: resolves and blocks, but is degraded ({{ $labels.reason }})" + cause("PiholeDegraded", of_reason=True),
        description="""
            The Pi-hole is up, but has a fault that its clients may notice. The status page says what to do.""",
        dashboard=HEALTH,
        examples=[
            Example({**A, "reason": "network_ignored"}, 1,
                    "a: resolves and blocks, but is degraded (network_ignored): it has ignored a client (10.0.5.7)",
                    [quoted("PiholeDegraded", "it has ignored a client", 'cause="network_ignored",who="10.0.5.7"'),
                     quoted("PiholeDegraded", "it is not quoted", 'cause="slow"')])]),

    ticket(
        "PiholeFilteringBroken", for_="15m", is_apart=True,
        summary="{{ $labels.pihole }}: filtering fails"
        + cause("PiholeFilteringBroken|PiholeGravityUnreadable|PiholeDnsEngineFailed"),
        description="""
            Names that it should block get their real address. Check its lists. On a Pi-hole, the gravity database may be
            unreadable or empty, or it was updated and not loaded.""",
        dashboard=HEALTH, covered_by={"PiholeGravityUnreadable": "pihole"},
        examples=[Example(A, 1, "a: filtering fails")]),

    ticket(
        "PiholeBlockingOff",
        why="""
            An exporter that sees a blocked name does not overrule it, because the Pi-hole's upstream may block that name.""",
        summary="{{ $labels.pihole }}: blocking has been off for {{ $value | humanizeDuration }}",
        description="""
            Blocking was switched off, with or without a timer, and has stayed off for longer than the objective allows.""",
        dashboard=HEALTH,
        examples=[Example(A, 960, "a: blocking has been off for 16m 0s")]),

    ticket(
        "PiholeApiDead", for_="5m", is_apart=True,
        summary="""
            {{ $labels.pihole }}: DNS is up, but its API fails{{ with $labels.path }} for {{ . }}{{ end }}""" + cause("PiholeApiDead"),
        description="""
            DNS resolves and blocks. The status page quotes any error of the API. If it accepts connections
            and does not respond, it is overloaded or has hit a known fault of FTL's web server after simultaneous
            requests to two of its ports. Only a restart of pihole-FTL fixes that fault. Details and drift of this
            Pi-hole are not monitored.""",
        dashboard=HEALTH,
        examples=[
            Example({**A, "state": "api_dead_dns_alive"}, 1, "a: DNS is up, but its API fails"),
            Example({**A, "path": "/api/lists"}, 1, "a: DNS is up, but its API fails for /api/lists")]),

    ticket(
        "PiholeApiDenied", for_="15m", is_apart=True,
        summary="""
            {{ $labels.pihole }}: its API refuses the login{{ range printf "max by (state)
            (pihole_api_state{pihole='%s'}) == 1" $labels.pihole | query }}, {{ .Labels.state }}{{ end }}""" + cause("PiholeApiDenied"),
        description="""
            DNS is up. The password is wrong (a full sync copies that of the primary), all API sessions are in use, a
            second factor is required, or a certificate or a redirect prevents the login. Details and drift of this
            Pi-hole are not monitored.""",
        dashboard=HEALTH,
        examples=[
            Example({**A, "state": "api_denied"}, 1, "a: its API refuses the login, auth_failed",
                    ['pihole_api_state{pihole="a",state="auth_failed"}'])]),

    ticket(
        "PiholeGravityUnreadable", for_="5m", is_apart=True,
        summary="{{ $labels.pihole }}: its list database cannot be read",
        description="""
            FTL reports a negative number of blocked domains: gravity.db is damaged, missing or locked. New domains
            are not blocked, and after a restart none are.""",
        dashboard=HEALTH,
        examples=[Example(A, 1, "a: its list database cannot be read")]),

    ticket(
        "PiholeGravityStale", for_="1h", is_apart=True,
        summary="{{ $labels.pihole }}: its lists were last updated {{ $value | humanizeDuration }} ago",
        description="The weekly update of the lists did not run, or failed as a whole.",
        dashboard=HEALTH,
        examples=[Example(A, 777600, "a: its lists were last updated 9d 0h 0m 0s ago")]),

    ticket(
        "PiholeConfigDrift",
        why="Each component has its own alert, so only that for `dns_settings` names further settings.",
        summary="""
            {{ $labels.pihole }}: {{ $labels.settings }} have differed from those of {{ $labels.reference }} for {{ $value |
            humanizeDuration }}{{ if eq $labels.settings "dns_settings" }}{{ with printf
            "ha_cause_level_info{cause_alert='PiholeConfigDrift',scope=%q,who=~'.+[.].+'}" $labels.pihole | query
            }}: {{ first . | label "who" }}{{ end }}{{ end }}""",
        description="""
            Clients may get other responses from this Pi-hole than from the reference. Check that the reference is right before
            you run the sync, or list an intended difference under accept_differences (SENTINEL_ACCEPT_DIFFERENCES).""",
        dashboard=HEALTH,
        examples=[
            Example({**A, "settings": "groups", "reference": "r"}, 3000,
                    "a: groups have differed from those of r for 50m 0s", DRIFT_CAUSES),
            Example({**A, "settings": "dns_settings", "reference": "r"}, 3000,
                    "a: dns_settings have differed from those of r for 50m 0s: dns.revServers", DRIFT_CAUSES)]),

    ticket(
        "PiholeSeatsLow", for_="30m",
        summary="{{ $labels.pihole }}: {{ $value }} API sessions are in use",
        description="""
            When all sessions are in use, every login fails, including that of the web interface. Usually a client logs in
            repeatedly instead of keeping its session.""",
        dashboard=HEALTH,
        examples=[Example(A, 13, "a: 13 API sessions are in use")]),

    ticket(
        "PiholeBlockingUnknown", for_="1h", is_apart=True,
        summary="{{ $labels.pihole }}: resolves names, but it is unknown whether it blocks" + cause("PiholeBlockingUnknown"),
        description="""
            The well-known advertising domains may be on none of its lists, or its responses for them are inconclusive.
            Configure the exporter with a name that is on its lists.""",
        dashboard=HEALTH,
        examples=[
            Example(A, 1, "a: resolves names, but it is unknown whether it blocks: it blocks none",
                    [quoted("PiholeBlockingUnknown", "it blocks none")])]),
]

RULES: list[Rule] = [
    freshness("pihole"),
    threshold("pihole:step_seconds", 15, """
        How much earlier than its first scrape an outage of all Pi-holes may have begun."""),
    event_window("pihole"),
    same_event("pihole"),
    cut_off("pihole"),

    # Faults that were measured.

    define("pihole:verdict:fresh", 'max by (scope, fingerprint) (apart(fresh(ha_service_up{service=~"dns|dns_route"}), "scope"))'),
    define("pihole:dns_up:fresh", 'max by (pihole, fingerprint) (apart(fresh(pihole_dns_up), "pihole"))'),
    define("pihole:route_up:fresh", 'max by (route, fingerprint) (apart(fresh(pihole_route_dns_up), "route"))'),
    define(
        "pihole:state:fresh",
        why="A state counts if every exporter that sees the Pi-hole reports it.",
        expr='min by (pihole, fingerprint, state) (apart(fresh(pihole_state), "pihole"))'),
    record(
        "pihole:failed",
        why="Pi-holes whose clients get no response, or only cached names.",
        expr="""
            group by (pihole, fingerprint) (
              pihole:dns_up:fresh == 0 or pihole:state:fresh{state="upstream_dead"} == 1
            )"""),
    record("pihole:not_resolving", "group by (pihole) (pihole:failed)", why="Their names."),
    record("pihole:route_down", "min by (route) (pihole:route_up:fresh) == 0"),
    record(
        "pihole:outage",
        why="""
            Two Pi-holes have failed, or the only one, or a shared address. An exporter's only Pi-hole counts whatever other exporters
            watch, unless a shared address still serves its clients.""",
        expr="""
            count(group by (pihole) (pihole:failed)) > 1
            or count(pihole:failed) == count(pihole:dns_up:fresh) unless max(pihole_configured) > 1
            or count(
              pihole_target_info and on (pihole, fingerprint) pihole:failed
              and on (job, instance) pihole_configured == 1
              unless on (job, instance) pihole_route_dns_up == 1)
            or count(pihole:route_down)"""),
    define(
        "pihole:further_outage",
        why="""
            While the alert already fires, the last Pi-hole or a shared address has failed, too. The label `further` makes that a
            page of its own.""",
        expr="""
            (
              label_replace(count(pihole:failed) == count(pihole:dns_up:fresh), "further", "all", "", "")
              or label_replace(count(pihole:route_down), "further", "route", "", "")
            )
            and on (further) (
              ALERTS{alertname="PiholesDown"}
              or (
                label_replace(max(pihole_resolving offset 1m) > 0, "further", "all", "", "")
                or label_replace(min(pihole_route_dns_up offset 1m) > 0, "further", "route", "", "")
              ) and on () ALERTS{alertname="PiholesDown",alertstate="firing"} offset 1m)"""),
    alert(
        "PiholesDown", P1, for_="90s",
        when="two Pi-holes, all of an exporter, or their shared address have not resolved names for 90 s",
        why="""
            Clients often know only two Pi-holes, so two that are down can leave them without DNS. A single one is only a ticket,
            if its exporter lists another that clients can use. If the state of the others is unknown, PiholeNobodyLooking pages instead.""",
        expr="pihole:outage or pihole:further_outage",
        summary="""
            DNS: {{ with query "pihole:route_down" }}no name resolves at {{ first . | label "route" }}, which clients use{{ else
            }}no name resolves at{{ range query "pihole:not_resolving" | sortByLabel "pihole"
            }} {{ .Labels.pihole }}{{ end }}{{ end }}""" + seen_by("pihole_resolving == 0", "pihole_resolving > 0"),
        description="""
            {{ if query "pihole:route_down" }}Its clients have no DNS, whatever the other Pi-holes do.{{ else
            }}Each Pi-hole that is named here does not respond or cannot reach its upstream. Clients wait seconds for every
            name, or get no response. If every upstream is down, check the internet connection first.{{ end
            }}{{ range query "group by (scope, is) (ha_cause_info{service=~'dns|dns_route',scope!='all'})" | sortByLabel "scope" }} {{
            .Labels.scope }}: {{ .Labels.is }}.{{ end }}""",
        dashboard=OVERVIEW, covered_by=CUT_OFF),

    *JUDGED,

    *failing_again(FILE, apart_by="scope"),
    often_down(FILE, "PiholesOftenDown", P1, {"PiholesDown": with_latest_outage(FILE.services)},
               outages_of="all Pi-holes, or of their shared address,",
               subject="""
                   {{ if query "ha_cause_level_info{service='dns_redundancy'}" }}Several Pi-holes{{ else }}DNS{{ end
                   }}{{ if ne $labels.scope "all" }} at {{ $labels.scope }}{{ end }}"""),
    fails_often(FILE, "pihole", {"PiholesDown": with_latest_outage(FILE.services), "PiholesOftenDown": Together(),
                                 "PiholeDown|PiholeUpstreamDead": "pihole"}),

    alert(
        "PiholeDnsEngineFailed", P2, for_="5m",
        why="This also fires if another process serves port 53 and blocks.",
        expr='max by (pihole) (pihole_blocking_state{state="failure"}) == 1',
        summary="{{ $labels.pihole }}: its DNS engine has failed" + cause("PiholeDnsEngineFailed|PiholeDown"),
        description="""
            FTL runs and its API responds, but it does not serve DNS: another process holds port 53, or a line in its
            configuration is wrong. If names still resolve there, that other process resolves them, with lists that are
            not monitored.""",
        dashboard=HEALTH, covered_by={"PiholeDown": "pihole"}),

    alert(
        "PiholeListFailing", P2, for_="2d",
        why="The range prevents a failed scrape from restarting the two days.",
        expr="""
            max by (pihole) (sum without (type, exported_type, status) (
              last_over_time(pihole_lists{enabled="true",status=~"failed.*"}[30m]))) > 0""",
        summary="""
            {{ $labels.pihole }}: {{ $value }} {{ if eq $value 1.0 }}list{{ else }}lists{{ end }} cannot be
            downloaded""",
        description="""
            For two days at least one enabled list has failed to download. Pi-hole uses its old copy, or nothing.""",
        dashboard=HEALTH),

    # Blindness: the state is unknown.

    record(
        "pihole:only_defective",
        why="The Pi-holes whose failure would raise only a ticket. Their unknown state is then a ticket, too.",
        expr=f"""
            group by (scope) (fresh(ha_cause_level_info{{service="dns",cause_level="defect"}}))
            unless on () {declared("PiholeNobodyLooking")}"""),
    record(
        "pihole:without_verdict", why="The Pi-holes and shared addresses of which it is unknown whether they resolve names.",
        expr="""
            max by (service, scope) (
              apart(ha_look_interval_seconds{service=~"dns|dns_route"}, "scope")
              unless on (scope, fingerprint) (
                pihole:verdict:fresh
                or label_replace(pihole:dns_up:fresh, "scope", "$1", "pihole", "(.+)")
                or label_replace(pihole:route_up:fresh, "scope", "$1", "route", "(.+)")))
            unless on (scope) (pihole:only_defective or label_replace(max(fresh(pihole_dns_up)), "scope", "all", "", ""))
            unless (max by (service, scope) (ha_look_interval_seconds{service="dns_route"}) unless on () fresh(pihole_dns_up))"""),
    alert(
        "PiholeNobodyLooking", P1, for_="90s", keep="1m",
        when="the state of DNS has been unknown for 90 s",
        why="An outage would go unnoticed. PiholeBlockingUnknown covers a Pi-hole that is known to resolve.",
        expr="pihole:without_verdict",
        summary="""
            {{ $labels.scope }}: the state of DNS is unknown, although an exporter polls it every {{ $value |
            humanizeDuration }}""" + cause("PiholeNobodyLooking|PiholeNeedsAttention|PiholeDegraded", "scope"),
        description="""
            The Pi-holes may be healthy, but their failure would raise no alert. The status page says what the exporter has
            observed.""",
        dashboard=OVERVIEW, covered_by=CUT_OFF),

    *no_exporter("Pihole", "pihole", MARKER, "The Pi-holes are"),

    exporter_down("Pihole", "pihole", MARKER, "its own site."),

    # A route shares the faults of its holder, whose alerts report them.
    *needs_attention(FILE, "Pihole", "pihole",
                     excused='ha_cause_level_info{service="dns_route"} and on (cause_alert) pihole:active_alerts'),

    *exporter_faults("Pihole", MARKER),
    *certificate_expiring("pihole", MARKER),

    labels_renamed(FILE, {
        **dict.fromkeys(("component", "reference"), "pihole_config_drift_items"),
        **dict.fromkeys(("condition", "settings"), "pihole_condition"),
        **dict.fromkeys(("enabled", "status"), "pihole_lists"),
        "path": "pihole_api_endpoint_up", "pihole": "pihole_dns_up", "state": "pihole_state", "reason": "pihole_degraded", "route": "pihole_route_dns_up"}),

    # Events.

    define(
        "pihole:rto_objective_seconds",
        expr='max by (service, scope) (ha_rto_objective_seconds{service="dns",scope="all"})'),
    *last_outage("pihole", 'service="dns",scope="all"'),
    define(
        "pihole:none_resolves",
        why="""
            The shared series also report an outage while the Pi-holes resolve but do not block. PiholeBlockingOff and
            PiholeFilteringBroken cover that case.""",
        expr="max(last_over_time(pihole_resolving[90s])) == 0 or max(last_over_time(pihole_route_dns_up[90s])) == 0"),
    record(
        "pihole:none_resolves_since",
        expr="(pihole:none_resolves_since or pihole:none_resolves + time()) and pihole:none_resolves"),
    record(
        "pihole:none_resolves_seconds",
        why="The length of the current episode. Earlier ones are not added.",
        expr="time() - pihole:none_resolves_since + scalar(pihole:step_seconds)"),
    alert(
        "PiholeRtoMissed", P2,
        expr=rto_missed("pihole") + """
            and on () (
              max_over_time(pihole:none_resolves_seconds[70m]) >= on () group_left () max(pihole:rto_objective_seconds)
            )""",
        summary="""
            {{ $labels.service }}: down for at least {{ $value | humanizeDuration }}, longer than the objective""",
        description="""
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective of DNS, and
            no name resolved for longer than that objective. If it is ongoing, follow PiholesDown. This alert is for
            reporting.""",
        dashboard=FAILOVER),
]
