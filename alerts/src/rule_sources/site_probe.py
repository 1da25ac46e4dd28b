"""The rules of alerts/site-probe.yml."""
from collections.abc import Callable

from rule_compiler.dates import beginning, firing
from rule_compiler.rule import (FAILOVER, FOR_ALERTMANAGER, HEALTH, OVERVIEW, P0, P1, P2, TARGET_SITE, Rule, RuleFile, Together, alert,
                                define, record, threshold)
from rule_sources.between_sites import SERVERS_RESPOND, SILENT_SITES, SITE_UP, UNREACHED, cut_off, newly_seen
from rule_sources.common import (about_to_fire, cause_query, certificate_expiring, declared, event_window, exporter_down, exporter_faults,
                                 first_names, freshness, labels_renamed, missed_outage, name_conflict, no_exporter, nothing_shared,
                                 one_cause, reportable_outage, reported_outage, rto_missed, same_event)
from rule_sources.inhibitions import DATABASE_FAILS, POSTGRES_DOWN, SERVICE_DOWN
from rule_sources.judged import Example, judged
from rule_sources.namesakes import seen_by
from rule_sources.undiagnosed import (counted_downtime, declared_share, failing_again, fails_often, lowest, needs_attention, often_down,
                                      repeated_outages, share_after_failure, with_latest_outage)

FILE = RuleFile(
    "site-probe.yml", group="site-probe", interval="5s", prefix="site", component="site", services="site|site_path",
    about="""
Alerts on the sites behind one public name. Load this file only if you run site-probe-exporter: without it, SiteNoExporter
fires. README.md explains the conventions, and runbooks/ALERT.md what to do.

- `scope` of service "site" is a site, or "all" for all clients. `scope` of service "site_path" is a resolver.
- Exporters overrule each other only about a check or resolver with the same `fingerprint` in site_target_info.
- A check's own kept labels, such as `check_env` in site_target_info, override those of its exporter on its alerts.
- The active site is the one to which most resolvers send clients.
- No Redis holds back a page on a site, because each site may have one of its own, and no user needs that of the standby.
""")
# A series that this exporter always has, and no other.
MARKER = "site_down_objective_seconds"
OUTAGES = "SiteDown|SitesDown|SiteUnreachable"
LACKS_DEPENDENCY = 'ha_cause_info{cause="dependency_down"}'
# The standby sites that lack only what a promotion gives them.
AWAITS_PROMOTION = 'ha_cause_info{cause="awaits_promotion"}'
SENT_TO_STANDBY = 'ha_cause_info{cause="sent_to_standby"}'
WITH_LATEST_OUTAGE = with_latest_outage("site|site_path", by="scope")
PATH_OUTAGE_SECONDS = 'ha_open_outage_seconds{service="site_path"}'

# The beginning of a summary. In a configuration with only checks, their site is called "none".
AT_SITE = '{{ if ne $labels.target_site "none" }}{{ $labels.target_site }}: {{ end }}'
# The cause that the status page shows for a check, for the end of a summary.
CHECK_CAUSE = '''{{ with printf "site_check_cause_info{target_site=%q,check=%q}" $labels.target_site $labels.check | query
    }}: {{ first . | label "is" }}{{ with first . | label "address" }} ({{ . }}){{ end }}{{ end }}'''
CHECK_SEEN_BY = seen_by("site_check_up{target_site=%q,check=%q} == 0", "site_check_up{target_site=%q,check=%q} == 1",
                        "$labels.target_site $labels.check")


def why_down(site: str) -> str:
    """The cause that the status page shows for a site, in brackets. An exporter that cannot judge the site has another."""
    return f'''{{{{ with printf "ha_cause_info{{service='site',scope=%q,who!=''}} unless on (job, instance, scope)
        ha_cause_info{{cause=~'never_seen_from_inside|behind_proxy|no_ipv6|own_network_fails'}}" {site} | query
        }}}} ({{{{ first . | label "is" }}}}){{{{ end }}}}'''


def why_some_fail(who: str) -> str:
    """Likewise for the requests that fail at an address or a site, while the site is up."""
    return f'''{{{{ with printf "ha_cause_info{{service='site',who=%q,cause!~'address_fails|some_requests_fail|slow'}}"
        {who} | query }}}} ({{{{ first . | label "is" }}}}){{{{ end }}}}'''


PROVIDER_CAUSE = '''{{ with printf "site_check_cause_info{target_site=%q,check='provider'}" $labels.target_site | query
    }} (provider's check: {{ first . | label "is" }}){{ end }}'''

# The series on repeated outages have one label for what the alerts name with others.
CHECK_SCOPE, SITE_SCOPE, TUNNEL_SCOPE = "([^/]+)/(.+)", "(.+?)(/public)?", "tunnel to (.+)"
BEYOND_THRESHOLDS = "site:beyond_thresholds"
FOR_PAGE = "site:lowest_downtime > scalar(site:often_down_ratio)"
FOR_TICKET = "site:lowest_downtime > scalar(site:failure_ratio)"
# The end of a summary. The value is a share only while outages keep recurring.
SHARE = "{{ if gt $value 0.0 }} {{ $value | humanizePercentage }} of the time{{ end }}"


def check_scope(series: str) -> str:
    return f'label_join({series}, "scope", "/", "target_site", "check")'


def site_scopes(series: str) -> str:
    """One address of a site has the scope of its public check."""
    return f"""(
        label_replace({series}, "scope", "$1", "target_site", "(.+)")
        or label_replace({series}, "scope", "$1/public", "target_site", "(.+)"))"""


def of_public_check(series: str) -> str:
    """series: with %s in the place of its matchers."""
    selected = series % '{service="site_check",scope=~".+/public"}'
    return f'label_replace({selected}, "target_site", "$1", "scope", "(.+)/public")'


def tunnel_scope(series: str) -> str:
    return f'label_replace({series}, "scope", "tunnel to $1", "peer", "(.+)")'


def labelled_by_scope(share: str, pattern: str, *labels: str, more: str = ", CHECK_LABELS") -> str:
    """Replaces the scope with the `labels` that `pattern` finds in it."""
    for number, label in enumerate(labels, 1):
        share = f'label_replace({share}, "{label}", "${number}", "scope", "{pattern}")'
    return f"max by ({', '.join(labels)}{more}) ({share})"


def share_of_downtime(name: str, with_scope: Callable[[str], str], begins: str = FOR_TICKET, by: str = "scope, CHECK_LABELS") -> str:
    """The share where the exporters report a cause for the alert `name`. with_scope: it gives that alert the label `scope`."""
    return repeated_outages(FILE, name, begins == FOR_PAGE, "site_check", begins, with_scope, by=by)


def share_of_check(name: str, begins: str) -> str:
    return labelled_by_scope(share_of_downtime(name, check_scope, begins), CHECK_SCOPE, "target_site", "check")


def with_labels_of_check(causes: str) -> str:
    """A cause names its check in `scope` or in `who`. The latter leaves out the site "none"."""
    def named(series: str) -> str:
        return f'label_replace(label_join({series}, "subject", "", "who"), "subject", "$1$2", "scope", "none/(.+)|(.+/.+)")'

    return f"""{named(causes)} * on (job, instance, subject) group_left (CHECK_LABELS) (
        {named('site_target_info{check!=""}')} or on (job, instance, subject) {named("ha_cause_level_info")})"""


# An exporter cannot see whether users reach its own site, nor the public name while that site is active.
INSIDE_ACTIVE_SITE = """
    label_replace(
      site_observer_info and on (job, instance, target_site)
        label_join(ha_active{service="site",scope="all"} == 1, "target_site", "", "holder"),
      "scope", "all", "", "")"""
INSIDE = f'{site_scopes("site_observer_info")} or {INSIDE_ACTIVE_SITE}'
# The alerts on a site or a check have other scopes than the causes that they cover.
EXCUSED_CAUSES = f"""
    ha_cause_level_info{{service="site_check"}}
      and on (scope) {check_scope('ALERTS{component="site",check!=""}')}
    or ha_cause_level_info{{service="site_check",cause_alert=~"SiteCheckUnknown|SiteNobodyLooking"}}
      and on (job, instance) (
        site_check_cause_info unless on (job, instance, target_site, check) site_check_up
        and on (target_site, check) site_check_up)"""
POSTGRES_SERVICES = '{service=~"postgres|postgres_rw"}'
POSTGRES_OUTAGE_SECONDS = f"last_over_time(ha_open_outage_seconds{POSTGRES_SERVICES}[3m])"  # The range covers keep_firing_for.

RULES: list[Rule] = [
    freshness("site"),
    event_window("site"),
    same_event("site"),
    threshold("site:outage_start_error_seconds", 15, """
        How much later than reported an outage may have begun. A check that passed until then proves nothing."""),
    threshold("site:unready_patience_seconds", 75, """
        How much longer than `objectives.down` a site may be down if it still responds, because its database or Redis may be failing over."""),
    threshold("site:database_margin_seconds", 30, """
        How long after a database's RTO its own page may arrive, which then holds back the page of a site that responds."""),

    threshold("site:link_patience_seconds", 30, "How long a site must serve its users while its servers do not respond from here."),

    threshold("site:other_prometheus_servers", 0, """
        How many Prometheus servers on other sites page for the same exporters. If there is one, a Prometheus that has lost its own
        network raises no alert on what it can no longer reach. The setting prometheus_on_each_site makes it 1."""),
    *newly_seen("site", 'service="site"'),
    cut_off("site"),

    threshold("site:failure_ratio", 0.05, """
        The share of the requests to a site or a check that may fail while others are served. Tickets on repeated outages need this
        share too, but a lower value does not bring them forward."""),
    threshold("site:repeated_outages", 0, """
        An alert on repeated outages begins only with more outages than this in ten minutes. At 0 the exporter alone decides."""),
    threshold("site:repeated_outage_ratio", 0, "Likewise for the share of those ten minutes that the outages take."),
    define(
        BEYOND_THRESHOLDS,
        expr="""
            max by (service, scope) (ha_downtime_ratio{service=~"site.*"}) > scalar(site:repeated_outage_ratio)
            unless max by (service, scope) (ha_recent_outages{service=~"site.*"}) <= scalar(site:repeated_outages)"""),
    record(
        "site:lowest_downtime", stays_true=True,
        why="The lowest share counts, because an exporter may have network problems of its own.",
        expr=f"{lowest(counted_downtime('site.*', INSIDE, 'service, scope'), is_apart=True)} and {BEYOND_THRESHOLDS}"),

    # Faults that were measured.

    define(
        "site:up",
        why="An exporter inside a site cannot see whether users reach it. It counts only while no exporter outside has a result.",
        expr=SITE_UP),
    record("site:up:fresh", "site:up", why="Whether each site serves its users."),
    define(
        "site:all_down",
        why="""
            All sites are known to be down. A site whose state is unknown may be serving the users. One that lacks a dependency may
            only await its promotion, which must not change the pages on the lost site.""",
        expr=f"max(site:up:fresh) == 0 unless on () (site_info unless on (target_site) site:up:fresh or {LACKS_DEPENDENCY})"),
    define(
        "site:clients_led_to_several:fresh",
        expr="""
            fresh(site_dns_active{target_site="mixed"}) == 1
            and on (job, instance, resolver) site_resolver_info{role="clients"}"""),
    define("site:holder", 'label_join(fresh(ha_active{service="site",scope="all"}) == 1, "target_site", "", "holder")'),
    record(
        "site:active:fresh",
        why="Where DNS names several sites at once, users are sent to each.",
        expr="""
            max by (target_site) (site:holder)
            or
            max by (target_site) (site_info)
            and on () site:clients_led_to_several:fresh
            unless on () ha_active{service="site",scope="all"} == 1"""),
    define(
        "site:outage_seconds",
        why="The shortest outage that an exporter reports.",
        expr='min by (target_site) (label_join(fresh(ha_open_outage_seconds{service="site",scope!="all"}), "target_site", "", "scope"))'),
    define("site:down", "site:up:fresh == 0"),
    record(
        "site:up_timestamp_seconds",
        why="Its last value separates a standby's outage from an earlier one, during which the site was active.",
        expr="(site:up == 1) * time()"),
    record(
        "site:active_down:fresh",
        why="""
            The site that was serving the users when it failed. It counts until it is up again, even after DNS has moved them, and
            across a restart of Prometheus. If it is unknown which site was active, the first one in the configuration counts.
            The value is the current time.""",
        expr="""
            site:down + time()
            and on (target_site) (
              site:active:fresh
              or last_over_time(site:active_down:fresh[3m])
                unless last_over_time(site:up_timestamp_seconds[3m]) > last_over_time(site:active_down:fresh[3m])
              or site_info{role="preferred"} unless on () site:active:fresh
              or label_join(ha_cause_level_info{cause_alert="SiteDown"}, "target_site", "", "scope")
            )"""),
    record(
        "site:answering:fresh",
        why="""
            Sites whose application still responds: the public URL with any HTTP status, or another check that has passed
            since the outage began.""",
        expr="""
            group by (target_site) (
              site_http_status_code{check="public"}
              and time() - timestamp(site_http_status_code) < scalar(site:freshness_seconds)
              or
              site_check_last_success_timestamp_seconds
              > on (job, instance, target_site) group_left ()
              label_join(
                ha_open_outage_start_timestamp_seconds{service="site",scope!="all"}
                  + scalar(site:outage_start_error_seconds),
                "target_site", "", "scope")
            )"""),
    define(
        "site:responding:fresh",
        why="""
            A server that presents a bad certificate or any other error is not lost either. A refusal or a reset may come from
            a router in front of the site, and the provider's URL from a CDN.""",
        expr="""
            site:answering:fresh
            or group by (target_site) (fresh(site_check_failure_info{
              check!="provider",
              reason!~"name_.*|connect_.*|unreachable|tls_timeout|no_answer|no_reply|reset|address_denied|proxy_failed|ours"}))"""),
    alert(
        "SiteFailoverAwaited", FOR_ALERTMANAGER, keep="75s", site=TARGET_SITE,
        why="""
            It notifies no receiver, but holds back other alerts. Until the objective has passed, a failover may restore all
            services of the lost site. It ends a minute after the objective.""",
        expr="""
            site:outage_seconds <= on () group_left () max(ha_rto_objective_seconds{service="site"}) - 15
            and on (target_site) site:active_down:fresh
            unless on (target_site) site:responding:fresh""",
        summary="{{ $labels.target_site }}: unreachable for {{ $value | humanizeDuration }}, a failover is expected",
        description="""
            Nothing on this site responds. The alerts on the write port and on servers in an unknown state are held
            back, because the failover may still complete in time. SiteDown reports the loss.""",
        dashboard=FAILOVER),

    define(
        "site:inhabited:fresh",
        why="If servers on the site respond to other exporters, only the site's entry point is down.",
        expr=SERVERS_RESPOND),
    about_to_fire("site:standby_page_pending", "SiteStandbyNotReady"),
    define(
        "site:lost_seconds:fresh",
        why="""
            SiteDown, SitesDown or SiteStandbyNotReady must be about to report the site. After a takeover it stays lost while its former
            leader must stay stopped, whichever other parts have been started.""",
        expr="""
            site:outage_seconds
            and on (target_site) (
              site:active_down:fresh or site:down and on () site:all_down
              or ALERTS{alertname="SiteStandbyNotReady",alertstate="firing"} or site:standby_page_pending)
            unless on (target_site) (
              (site:responding:fresh or site:inhabited:fresh)
              unless on (target_site) (
                label_join(ha_cause_info{cause="former_leader_site"}, "target_site", "", "who")
                and on (target_site) ALERTS{alertname="SiteLost"}))"""),
    define(
        "site:beyond_own_network",
        why="""
            If this Prometheus has lost its own network, all other sites are lost to it. Anchors that have not responded for a day
            prove nothing. The value is -1.""",
        expr="""
            group by (target_site) (label_join(ha_cause_info{cause="own_network_fails"}, "target_site", "", "scope")) - 2
            unless on (target_site) site:up:fresh
            and on () max_over_time(site_anchor_up[1d]) * scalar(site:other_prometheus_servers) > 0"""),
    alert(
        "SiteLost", FOR_ALERTMANAGER, keep="3m", site=TARGET_SITE, inhibits_checks=True,
        labels={"others": """
            {{ if lt $value 0.0 }}unknown{{ else if query "site:up:fresh == 1 or ha_cause_info{cause='dependency_down'}"
            }}work{{ else }}fail{{ end }}"""},
        why="""
            It notifies no receiver, but other alerts depend on it. It fires once for the site, and once for each PostgreSQL cluster and Redis
            master with a server there.""",
        expr="""
            (
              group by (target_site) (site:up:fresh or site_info)
              or group by (target_site, pg_cluster) (postgres_ha_member_state)
              or group by (target_site, master_name) (redis_sentinel_node_site_info)
            )
            * on (target_site) group_left () (site:lost_seconds:fresh or site:beyond_own_network)""",
        summary="""
            {{ $labels.target_site }}: {{ if lt $value 0.0 }}out of reach, because the exporter's own network is down{{ else
            }}nothing there has responded for {{ $value | humanizeDuration }}{{ end }}""",
        description="""
            Neither the checks of the site nor its database servers get a response. The alerts on the consequences are
            held back. SiteDown, SitesDown or SiteStandbyNotReady reports the loss.""",
        dashboard=FAILOVER),

    record("site:state", "site:up", why="The same as site:up:fresh, for rules that are evaluated less often."),
    define("site:serving", "site:state == 1"),
    threshold("site:short_outage_seconds", 45, """
        How long a site must be down to hold back the alerts on its checks, addresses and resolvers. Each hold starts their waiting
        time anew."""),
    record(
        "site:not_serving", "site:up == 0 unless site:outage_seconds < scalar(site:short_outage_seconds)",
        why="The site is down, which has its own page. Short outages have none, and must not hide a lasting fault between them."),
    record(
        "site:unreached_since_timestamp_seconds",
        why="Since when none of the site's servers and none of its own checks has responded, while it seemed to serve its users.",
        expr=f"""
            (last_over_time(site:unreached_since_timestamp_seconds[1m]) or time() * site:serving)
            and on (target_site) site:serving
            and on (target_site) {UNREACHED}"""),
    alert(
        "SiteLinkDown", P1, keep="3m", site=TARGET_SITE, inhibits_checks=True,
        when="a site has served its users for 30 s while none of its database servers responded from here",
        why="""
            The link to that site is probably down. A lost site seems to be up until its checks have failed, so only a request
            that it served after its servers stopped responding counts.""",
        expr="""
            max by (target_site) (true_time(site_check_last_success_timestamp_seconds{check="public"}))
            - on (target_site) site:unreached_since_timestamp_seconds > scalar(site:link_patience_seconds)""",
        summary="{{ $labels.target_site }}: the link to this site is down, and the site still serves its users; do not promote",
        description="""
            The site responds at its public address, but its servers do not respond from here{{ with printf
            "site_check_cause_info{target_site=%q}" $labels.target_site | query | sortByLabel "check" }} ({{ first . | label "check"
            }}: {{ first . | label "is" }}){{ end }}. A promotion would create a second leader. Replication between the sites has
            stopped. Check the tunnel from both ends.
            If SiteDown fires for this site, this no longer applies.""",
        dashboard=FAILOVER),

    record(
        "site:database_failed_timestamp_seconds",
        why="""
            When PostgreSQL failed, if this Prometheus has seen it up just before. After a power cut the exporters date old outages
            anew, so that these seem to have begun together. The ranges are shorter than such a cut.""",
        expr=f"""
            max by (service, scope) (time() - {POSTGRES_OUTAGE_SECONDS})
              and on (service, scope) max_over_time(ha_service_up{POSTGRES_SERVICES}[5m]) == 1
            or last_over_time(site:database_failed_timestamp_seconds[5m]) and on (service, scope) {POSTGRES_OUTAGE_SECONDS}"""),
    define("site:database_reported", f"site:database_failed_timestamp_seconds and on (scope) {firing(POSTGRES_DOWN)}",
           why="When PostgreSQL failed, while a page on it fires."),
    record(
        "site:database_awaited",
        why="""
            The site responds with errors, and PostgreSQL failed at the same time, as in a restart or an upgrade. The database then has
            its own RTO to recover, but no more than the site's RTO. After that, this applies only while a page on the database
            fires. The value is the time at which the site failed.""",
        expr="""
            time() - site:outage_seconds
            and on (target_site) site:answering:fresh
            and on (target_site) together(
              time() - site:outage_seconds,
              time() - (
                last_over_time(ha_open_outage_seconds{service="postgres"}[150s])
                < on (scope) group_left () max by (scope) (ha_rto_objective_seconds{service="postgres"})
                  + scalar(site:database_margin_seconds))
                and on () min(site:outage_seconds) < max(ha_rto_objective_seconds{service="site"})
              or site:database_reported, "")"""),
    define("site:objective_if_down", "site:down + on () group_left () max(site_down_objective_seconds)"),
    define("site:returning", 'label_join(site:newly_seen_outage, "target_site", "", "scope")',
           why="The site's outage began while this Prometheus could not see it. A host has just returned, and its servers are starting."),
    define("site:lately_serving", """
        site_check_last_success_timestamp_seconds{check="public"} > on (job, instance) group_left () sentinel_exporter_time_seconds - 60"""),
    define(
        "site:partly_serving",
        why="""
            A site that fails half of its requests is down and up by chance. While it still serves some, and the share is proven,
            SiteRequestsFail reports it.""",
        expr="min by (target_site) (site_failure_low_ratio) > scalar(site:failure_ratio) and on (target_site) site:lately_serving"),
    record(
        "site:overdue_seconds",
        why="""
            How long each site has been down, once that exceeds `objectives.down`. A site that still responds gets 75 s more, because
            its database may be failing over. Once SiteDown fires, `answers` keeps its value, so that a slow recovery does not page again.""",
        expr="""
            site:outage_seconds > on (target_site) group_left (answers) (
              0 * group by (target_site, answers) (ALERTS{alertname="SiteDown"})
              or on (target_site) (
                label_replace(site:objective_if_down unless site:answering:fresh, "answers", "no", "", "")
                or on (target_site) label_replace(
                  site:objective_if_down + scalar(site:unready_patience_seconds) and site:answering:fresh offset 75s
                    unless site:partly_serving,
                  "answers", "yes", "", "")
              ) unless on (target_site) site:returning)"""),
    alert(
        "SitesDown", P0, labels={"answers": "{{ $labels.answers }}"},
        when="all sites are down, after the same waiting time as SiteDown",
        why="""
            No user is served. The alert ends once a site is up again. `answers` keeps its first value, because another value
            would be another alert and another page.""",
        expr="""
            group by (answers) (ALERTS{alertname="SitesDown"}) and on () max(site:up:fresh) == 0
            or on () group by (answers) (site:overdue_seconds{answers="yes"} or on () site:overdue_seconds)
              and on () site:all_down
              unless on () (site:down unless on (target_site) site:overdue_seconds)""",
        summary="""
            No site serves the public name:{{ range $i, $site := query "site:up:fresh == 0" | sortByLabel "target_site" }} {{
            .Labels.target_site }}{{ if lt $i 2 }}""" + why_down(".Labels.target_site") + "{{ end }}{{ end }}",
        description="""
            Every site fails, even at its own address. Users get errors, and DNS has nowhere to send them. If the sites failed
            together, check what they share: a deployment, a certificate, the database.""",
        dashboard=OVERVIEW,
        covered_by={"site:database_awaited":
                    Together(age='label_replace(min(site:overdue_seconds), "answers", "yes", "", "")', age_by="answers")}),

    record(
        "site:down_with_all",
        why="All sites have failed together, so SitesDown pages instead. This lasts while one of them returns a moment after another.",
        expr=f"""
            site:down and on () site:all_down
            or together(time() - site:outage_seconds, {beginning("SitesDown")}, "")"""),
    alert(
        "SiteDown", P0, site=TARGET_SITE, inhibits_checks=True, labels={"answers": "{{ $labels.answers }}"},
        when="""
            the active site has been down for longer than `objectives.down`; a site that still responds gets 75 s more, and if
            PostgreSQL has failed too, the time that the database may take to recover (its RTO)""",
        why="""
            Users are not served until DNS moves them, and the standby site may need an operator. When you move back to a repaired
            site, DNS may send the users there just before its database is ready. So if a site responds with errors, the alert also
            waits until users have been sent there for a minute.""",
        expr="""
            site:overdue_seconds and on (target_site) site:active_down:fresh
            unless on (target_site) (
              site:overdue_seconds{answers="yes"} unless on (target_site) (site:active_down:fresh offset 1m or ALERTS{alertname="SiteDown"}))""",
        summary="""
            {{ $labels.target_site }}: down for {{ $value | humanizeDuration }}""" + why_down("$labels.target_site") + """,
            {{ if printf "site:active:fresh{target_site=%q}" $labels.target_site | query }}and users are sent
            there{{ else if query "ha_cause_info{cause='name_server_keeps_failed_site'}" }}and a name server still sends users
            there{{ else if query "site:active:fresh" }}users are sent elsewhere{{ if query
            "ha_cause_info{cause='sent_to_standby'}" }} and fail there, too{{ end }}{{ else }}and the active site is
            unknown{{ end }}""",
        description="""
            {{ if printf "site_check_up{target_site=%q,check='provider'} == 1 and on (target_site) site:active:fresh"
            $labels.target_site | query }}The site still passes the DNS provider's check, so the provider will not fail
            over. The runbook says when to move DNS manually. {{ end }}Users were sent to this site when it stopped serving the public name.
            If another site is up, the DNS provider should fail over, and users follow as their caches expire. The alert
            lasts until this site is up again. Check that DNS moves the users, and that the database accepts writes.""",
        dashboard=OVERVIEW, covered_by={"site:down_with_all|site:database_awaited": "target_site"}),

    record(
        "site:unready_sites",
        why="""
            The sites that do not respond, or that have been down or failed the provider's check for three minutes. A standby that
            awaits its promotion may fail a check that needs its database, so the exporter judges whether it has another reason.""",
        expr=f"""
            (
              site:down and on (target_site) ({SILENT_SITES} or site:up:fresh offset 3m == 0)
              or max by (target_site) (label_replace(
                min by (scope) (ha_downtime_ratio{{service="site_check"}}) > scalar(site:often_down_ratio)
                and {declared("SiteStandbyNotReady")}, "target_site", "$1", "scope", "(.+)/provider"))
            ) unless on (target_site) site:partly_serving
            or max by (target_site) (fresh(site_check_up{{check="provider"}})) == 0
              and max by (target_site) (site_check_up{{check="provider"}} offset 3m) == 0
              unless on (target_site) (
                site:active:fresh
                or label_join(
                  {AWAITS_PROMOTION} unless on (job, instance, who) ha_cause_level_info{{cause_alert="SiteStandbyNotReady"}},
                  "target_site", "", "who"))
              and on () site:active:fresh"""),
    alert(
        "SiteStandbyNotReady", P1, for_="2m", keep="1m", site=TARGET_SITE,
        when="the standby site has not responded for 2 minutes, or has been down or failed the DNS provider's check for 5 minutes",
        why="The loss of the active site would then be an outage without a failover.",
        expr="site:unready_sites unless on (target_site) site:active_down:fresh",
        summary="""
            {{ $labels.target_site }}: the standby site {{ if printf
            "site_check_failure_info{target_site=%q,check='public',reason=~'connect_timeout|unreachable'}" $labels.target_site
            | query }}does not respond, and {{ end }}is not ready for a failover{{ if printf
            "site:up:fresh{target_site=%q} == 0" $labels.target_site | query }}""" + why_down("$labels.target_site")
        + "{{ else }}" + PROVIDER_CAUSE + "{{ end }}",
        description="""
            The site does not serve the public URL at its own address, or fails the DNS provider's check. Users are
            unaffected. But if the active site failed now, they would be sent to a site that is down, or the provider
            would not fail over. Repair it before any work on the active site.""",
        dashboard=FAILOVER,
        covered_by={"site:down_with_all": "target_site"}),

    define(
        "site:clients_up:fresh",
        why="Each resolver has a series that shows whether its clients are served.",
        expr='max by (scope) (fresh(ha_service_up{service="site_path"}))'),
    record(
        "site:users_wait_since_timestamp_seconds",
        why="""
            The beginning of an outage that has its own page, and for which the users are waiting: that of the site to which DNS
            sends them, that of PostgreSQL, or a promotion. A lost site that has taken them back without serving them does not count,
            and none of these explains a wrong record.""",
        expr=f"""
            max(
              time() - site:outage_seconds
                and on (target_site) site:down
                and on (target_site) (site:active:fresh or site_dns_active == 1)
                unless on () {SENT_TO_STANDBY}
                unless on (target_site) (
                  ALERTS{{alertname="SiteDown",answers="no"}}
                  and on (target_site) site_http_status_code{{check="public"}}
                  and on (target_site) site_check_up{{check="provider"}} == 1)
              or site:database_failed_timestamp_seconds{{service="postgres"}}
                and on (scope) max by (scope) (ha_service_up{{service="postgres"}}) == 0
                and on () site:down
              or {beginning("PostgresPromoteByHand")} and on () {SENT_TO_STANDBY})
            unless on () (site_dns_active{{target_site="foreign"}} == 1 or ha_cause_info{{cause=~"name_gone|name_without_address"}})"""),
    define(
        "site:clients_partly_served",
        why="DNS sends these clients to a site that fails and serves in turn. The alerts on that site report it, once its share is known.",
        expr=f"""
            label_join(
              site_dns_active == 1
              and on (target_site) {of_public_check("ha_recent_outages%s")} > 1
              and on (target_site) site:lately_serving, "scope", "", "resolver")"""),
    alert(
        "SiteUnreachable", P0, for_="45s",
        when="a site is up, but DNS has sent no client to a site that serves it for 45 s",
        why="""
            The name is missing, or points to a wrong address or to a standby that was not promoted. After a site has returned, DNS
            gets the time that it needs to follow.""",
        expr="""
            max(site:clients_up:fresh) == 0
            unless on () (site:all_down or ha_cause_info{cause="dns_return_awaited"} or site:clients_partly_served)""",
        summary="""
            No client reaches the public service{{ range query
            "topk(1, site:active_down:fresh and site:active:fresh) unless on () ha_cause_info{cause='sent_to_standby'}" }}. Users are sent to {{
            .Labels.target_site }}, which is down""" + why_down(".Labels.target_site") + "{{ else }}"
        + one_cause(cause_query("ha_cause_info{service='site',scope='all',who!=''}", arguments=""),
                    ". {{ .Labels.who }}: {{ .Labels.is }}") + "{{ end }}",
        description="""
            A site is up, but no resolver sends its clients to an address that serves them. Check the DNS record of the public name
            first. If it leads to the standby while the first site is up, move it back, and do not promote.""",
        dashboard=OVERVIEW, covered_by={"SitesDown|site:users_wait_since_timestamp_seconds": Together(age=f"min({PATH_OUTAGE_SECONDS})")}),
    define(
        "site:resolvers_without_address",
        why="Resolvers that time out or respond with an error. Their clients fall back to another one.",
        expr="""
            max by (scope) (label_join(
              fresh(ha_cause_info{service="site",scope="all",cause=~"resolver_silent|name_error"}), "scope", "", "who"))"""),
    define(
        "site:resolver_fails:fresh",
        expr="""
            site:resolvers_without_address
            and on (scope) site:clients_up:fresh == 0
            and on () site:clients_up:fresh == 1"""),
    alert(
        "SiteResolverDown", P2, for_="5m",
        expr="""
            site:resolver_fails:fresh
            or max by (scope) (label_replace(fresh(ha_cause_info{cause="name_server_fails"}), "scope", "$1", "who", "(.+)"))""",
        summary="""
            {{ $labels.scope }}: this resolver {{ with printf "ha_cause_info{service='site',scope='all',who=%q}"
            $labels.scope | query }}{{ first . | label "is" }}{{ else }}is down{{ end }}, and others serve their clients""",
        description="""
            Clients with a second resolver wait slightly longer for each name. Clients with only this one cannot reach
            the service. If it is a Pi-hole, pihole-exporter shows the reason.""",
        dashboard=FAILOVER),
    define(
        "site:name_servers_astray",
        expr="""
            max by (scope) (label_join(
              fresh(ha_cause_info{cause=~"name_server_keeps_failed_site|name_server_lacks_name"}), "scope", "", "who"))"""),
    record(
        "site:cached_site_down_timestamp_seconds",
        why="When the site failed to which a resolver still sends its clients. Its cache may take until the site's RTO to expire.",
        expr="""
            max by (scope) (label_join(
              (site_dns_active == 1) * on (target_site) group_left () (time() - site:outage_seconds), "scope", "", "resolver"))
            unless site:name_servers_astray
            unless on (scope) ha_open_outage_seconds{service="site_path"} > on () group_left () max(ha_rto_objective_seconds{service="site"})"""),
    record(
        "site:failing_resolvers",
        why="Their clients are not served, for every exporter that queries the same server.",
        expr="""
            min by (scope) (max by (scope, fingerprint) (apart(fresh(ha_service_up{service="site_path"}), "scope"))) == 0"""),
    alert(
        "SiteClientsNotServed", P1, for_="2m", keep="1m", is_urgent=True,
        when="the clients of one resolver have not been served for 2 minutes",
        why="""
            These users have an outage while all others are served. A resolver that fails for every name has another alert, and so has
            an outage of all clients, unless it is short.""",
        expr=f"""
            site:failing_resolvers
            unless on (scope) site:resolvers_without_address
            unless on (scope) site:clients_partly_served
            unless on () (max(site:clients_up:fresh) == 0 unless min({PATH_OUTAGE_SECONDS}) < scalar(site:short_outage_seconds))
            unless on (scope) label_join(ha_cause_info{{cause="dns_return_awaited"}}, "scope", "", "who")
            or site:name_servers_astray""",
        summary="""
            {{ $labels.scope }}: clients of this resolver are not served{{ with printf
            "ha_cause_info{service='site',scope='all',who=%q}" $labels.scope | query }}: it {{ first . | label "is"
            }}{{ end }}""",
        description="""
            Clients of other resolvers are served. This resolver returns another address for the public name, or none,
            so its clients cannot reach the service. Look for a local record or a blocklist entry, and empty its cache.""",
        dashboard=FAILOVER,
        covered_by={"site:cached_site_down_timestamp_seconds":
                    Together("scope", age=f"min by (scope) ({PATH_OUTAGE_SECONDS})", age_by="scope")}),
    alert(
        "SiteAddressDown", P1, for_="2m", keep="1m", site=TARGET_SITE,
        when="one address of a site has been down for 2 minutes",
        why="Some users of the site fail, while its other addresses keep it up.",
        expr="max by (target_site, address) (fresh(site_address_up)) == 0",
        summary="{{ $labels.target_site }}: its address {{ $labels.address }} does not serve users, and another one does"
        + why_some_fail("$labels.address"),
        description="""
            DNS sends users to all addresses of a site in turn. Users who get this address see an error. Remove it from
            DNS, or repair the server behind it.""",
        dashboard=FAILOVER, covered_by={"site:not_serving": "target_site"}),
    *failing_again(FILE, "site_check", INSIDE, apart_by="service, scope"),
    threshold("site:repair_seconds", 420, """
        How long no request to a site must fail until SiteRequestsFail ends. A small share leaves pauses of minutes by chance."""),
    define("site:failed_share", f"min by (target_site) ({of_public_check('fresh(ha_downtime_ratio%s)')})"),
    define("site:since_failure_seconds", f"min by (target_site) ({of_public_check('ha_since_last_failure_seconds%s')})"),
    record(
        "site:single_failures:ratio",
        why="""
            Single failures between successes point to one broken server of several. The lower bound of their share begins the
            alert. That bound varies by chance, so the alert lasts until the measured share, which is the value, is below half of
            the threshold, or the failures have stopped.""",
        expr="""
            site:failed_share
              and on (target_site) min by (target_site) (fresh(site_failure_low_ratio)) > scalar(site:failure_ratio)
              unless on (target_site) (
                site:since_failure_seconds > scalar(site:recent_failure_seconds)
                unless on (target_site) ALERTS{alertname="SiteRequestsFail"})
            or site:failed_share > scalar(site:failure_ratio) / 2
              and on (target_site) last_over_time(site:single_failures:ratio[3m])
              and on (target_site) ALERTS{alertname="SiteRequestsFail",alertstate="firing"}
              and on (target_site) site:since_failure_seconds < scalar(site:repair_seconds)"""),
    record("site:often_down:ratio",
           labelled_by_scope(share_of_downtime("SiteRequestsFail", site_scopes, FOR_PAGE, by="scope"), SITE_SCOPE, "target_site", more=""),
           why="The share of downtime of a site or an address that keeps failing."),
    alert(
        "SiteRequestsFail", P1, for_="45s", keep="1m", site=TARGET_SITE,
        when="more than 5 % of the requests to a site fail, or it or one of its addresses is often down",
        why="Users notice these failures, although each is too short for an alert of its own.",
        expr="site:single_failures:ratio or site:often_down:ratio",
        summary="""
            {{ $labels.target_site }}: {{ $value | humanizePercentage }} of the recent requests have failed, and others were
            served""" + why_some_fail("$labels.target_site"),
        description="""
            The site is up, but some users get errors. Check for one broken server behind the load balancer, or for a
            limit that was reached.""",
        dashboard=FAILOVER,
        covered_by={"SiteDown|SiteLost|SiteStandbyNotReady": "target_site", "SiteAddressDown": Together("target_site")}),
    # With a record of its own, this P0 does not make the rules on all sites and checks as frequent as itself.
    share_after_failure(FILE, "site:public_name_failing_again", "site", INSIDE_ACTIVE_SITE, only=BEYOND_THRESHOLDS),
    record(
        "site:active_paged",
        why="The requests to the public name fail because those to the active site do, which has paged.",
        expr=f"""
            ha_active{{service="site",scope="all"}} == 1
            and on (holder) label_join({firing("SiteRequestsFail")}, "holder", "", "target_site")"""),
    often_down(FILE, "SiteOftenDown", P0, {f"{OUTAGES}|{POSTGRES_DOWN}": WITH_LATEST_OUTAGE, "site:active_paged": "scope"},
               subject="The public name", outages_of="the public name", again="site:public_name_failing_again"),
    fails_often(FILE, "target_site",
                {f"{OUTAGES}|{SERVICE_DOWN}": WITH_LATEST_OUTAGE, "SiteOftenDown|SiteRequestsFail|PostgresOftenDown|RedisOftenDown": Together(),
                 "SiteResolverDown|SiteClientsNotServed": "scope", "SiteStandbyNotReady": "target_site"},
                subject='{{ if eq $labels.scope "all" }}The public name{{ else }}{{ $labels.scope }}{{ end }}',
                # An open outage may be about to raise its own alert.
                begins=f"{FOR_TICKET} unless on (service, scope) ha_open_outage_seconds"),
    define("site:check_results", 'apart(site_check_up, "target_site, check")'),
    record(
        "site:slow_response_seconds",
        why="""
            A site needs the cause, because only the exporter knows how much a distant site may exceed the objective. A check counts
            if it is slow for every exporter for which it passes. Its value is 0.""",
        expr="""
            min by (target_site) (fresh(site_check_duration_seconds{check="public"}))
            > on () group_left () max(site_slow_objective_seconds)
              and on (target_site) label_replace(ha_cause_info{service="site",cause="slow"}, "target_site", "$1", "scope", "(.+)")
            or 0 * group by (target_site, check, CHECK_LABELS) (
              apart(fresh(site_check_cause_info{cause="slow"}), "target_site, check", CHECK_LABELS)
              unless on (target_site, check, fingerprint) (
                site:check_results == 1 unless on (job, instance, target_site, check) site_check_cause_info{cause="slow"}))"""),
    alert(
        "SiteSlow", P2, for_="5m", site=TARGET_SITE, is_on_check=True,
        why="A slow server responds in time now and then, which does not end the alert.",
        expr=f"""
            (site:slow_response_seconds or last_over_time(site:slow_response_seconds[4m]) and on (target_site, check) {firing("SiteSlow")})
            unless on (target_site) site:not_serving""",
        summary=AT_SITE + "{{ if $labels.check }}{{ $labels.check }} is slow" + CHECK_CAUSE
        + "{{ else }}users wait {{ $value | humanizeDuration }} for a response{{ end }}",
        description="""
            The server still responds, but so slowly that requests may soon time out. site_check_phase_seconds shows which
            phase takes the time.""",
        dashboard=FAILOVER),

    define("site:unpromoted", f'label_join(fresh({AWAITS_PROMOTION}), "target_site", "", "who")'),
    alert(
        "SiteProviderCheckMisleads", P2, for_="30s", keep="1m", site=TARGET_SITE,
        why="""
            The provider checks another URL than the one that users need. That matters if another site could serve them, once a
            failover of the database would be over. It also matters if DNS has moved them to a standby that cannot serve them.
            A site that still serves some requests passes that check by chance.""",
        expr="""
            max by (target_site) (site_check_up{check="provider"} unless on (job, instance, target_site) site:lately_serving) == 1
              and on (target_site) (site:state == 0 and site:state offset 90s == 0 and on () site:serving)
            or max by (target_site) (site_check_up{check="provider"}) == 1
              and on (target_site) (site:holder and on (target_site) site:unpromoted)""",
        summary="""
            {{ $labels.target_site }}: {{ with printf "ha_cause_info{cause='awaits_promotion',who=%q}" $labels.target_site | query
            }}DNS has moved the users to this standby, which {{ first . | label "is" }}{{ else }}does not serve users{{ end
            }}, but passes the check of the DNS provider""",
        description="""
            The provider sends users to a site that cannot serve them, or keeps them there. The runbook says when
            to move DNS manually. Let the provider check a URL that needs what the users need, such as /health/ready.""",
        dashboard=FAILOVER),

    alert(
        "SiteFailoverOverdue", P1, keep="1m", site=TARGET_SITE,
        when="DNS still returns a failed site, `objectives.failover_overdue` after the provider should have removed it",
        why="""
            Users are still sent to that site. The alert does not fire once the site is up again, or for five minutes after all
            sites were down, because the provider needs some time to notice that one is up.""",
        expr="""
            max by (target_site) (
              timestamp(site_failover_expected_timestamp_seconds)
              - true_time(site_failover_expected_timestamp_seconds)
            )
            > on () group_left () max(site_failover_overdue_objective_seconds)
            unless on (target_site) fresh(site:up:fresh) == 1
            unless on () min_over_time(max(site:up:fresh)[5m:15s]) == 0""",
        summary="""
            {{ $labels.target_site }}: fails the DNS provider's check, and is still in DNS {{ $value |
            humanizeDuration }} after it should have left""" + PROVIDER_CAUSE,
        description="""
            According to its own settings, the provider should have failed over. Its health check is disabled, is inverted,
            or checks something else. The runbook says when to move DNS manually.""",
        dashboard=FAILOVER,
        covered_by={"site:returning": "target_site", "site:database_reported": Together(age="site:outage_seconds", age_by="target_site")}),

    record(
        "site:overdue_certificates",
        why="When each certificate that is overdue for renewal expires.",
        expr="""
            min by (target_site, check, CHECK_LABELS) (
              apart(site_certificate_chain_expiry_timestamp_seconds, "target_site, check", CHECK_LABELS)
              and on (job, instance, target_site, check) site_certificate_warning_timestamp_seconds < time())"""),
    alert(
        "SiteCertificateExpiring", P2, for_="5m", site=TARGET_SITE, is_on_check=True,
        expr="min by (target_site, CHECK_LABELS) (site:overdue_certificates) - time()",
        summary=AT_SITE + """{{ if lt $value 0.0 }}a certificate has expired{{ else }}a certificate expires in {{ $value |
            humanizeDuration }}{{ end }}""" + first_names(
                'printf "site:overdue_certificates{target_site=%q,CHECK_LABELS=%q}" $labels.target_site $labels.CHECK_LABELS',
                "check", "; checks:", ","),
        description="""
            A certificate that was seen in the last ten minutes, or another one in its chain, is overdue for renewal. It
            may be on only one address or one server of a pool. On a standby site, renewal often fails because the name
            does not point there.""",
        dashboard=HEALTH),

    record(
        "site:record:fresh",
        expr="""
            max by (target_site) (
              site_dns_active{target_site!~"mixed|foreign|none"} == 1
              and on (job, instance, resolver) site_resolver_info{role="authoritative"}
            )"""),
    alert(
        "SiteResolverStale", P2, for_="5m", site=TARGET_SITE,
        expr="""
            max by (resolver, target_site) (
              site_dns_active{target_site!~"mixed|foreign|none"} == 1
              and on (job, instance, resolver) site_resolver_info{role="clients"}
            )
            unless on (target_site) site:record:fresh
            and on () site:record:fresh
            or max by (resolver, target_site) (site_dns_active == 1) and on (resolver)
              label_replace(fresh(ha_cause_info{cause="name_server_disagrees"}), "resolver", "$1", "who", "(.+)")""",
        summary="{{ $labels.resolver }}: still sends its clients to {{ $labels.target_site }}",
        description="""
            The record points to another site, and the resolver's cache should have expired. The resolver caches
            responses for longer than their TTL, or has its own entry for the name.""",
        dashboard=FAILOVER),

    define("site:paging_checks", 'apart(site_check_pages, "target_site, check")'),
    define("site:labelled_paging_checks", 'apart(site_check_pages, "target_site, check", CHECK_LABELS)'),
    define("site:check_often_down:ratio", share_of_check("SiteCheckDown", FOR_PAGE)),
    record(
        "site:paging_check_down",
        why="""
            The share of downtime of a paging check that keeps failing, or else 0 while it is down. An overloaded server may reject the
            exporter between its errors, which is no success.""",
        expr="""
            site:check_often_down:ratio
            or 0 * group by (target_site, check, CHECK_LABELS) (
              site:labelled_paging_checks
              and on (target_site, check, fingerprint) max by (target_site, check, fingerprint) (
                apart(fresh(site_check_up), "target_site, check")
                or apart(last_over_time(site_check_up[90s]), "target_site, check") == 0 and ignoring (fingerprint) site_http_status_code
              ) == 0)"""),
    define(
        "site:database_may_return",
        why="""
            PostgreSQL may still return within its RTO, of which four minutes count at most. The checks that have failed with it are
            released at the same moment, and so make one notification.""",
        expr="""
            time() - (
              ha_open_outage_seconds{service=~"postgres|postgres_rw"}
              < clamp_max(ha_rto_objective_seconds, 240) + scalar(site:database_margin_seconds))
            unless on (service, scope) ha_service_up == 1"""),
    alert(
        "SiteCheckDown", P1, for_="105s", keep="1m", site=TARGET_SITE, is_on_check=True,
        when="a check with `page: true` has failed all or many attempts for about 2 minutes, or for about a quarter of the time",
        why="""
            The configuration asks for this page. The first failure takes about 15 s to reach Prometheus. A check that fails with its
            whole site is a detail of that outage.""",
        expr="site:paging_check_down",
        summary=AT_SITE + "{{ $labels.check }} fails" + SHARE + CHECK_CAUSE + CHECK_SEEN_BY,
        description="""
            A check that is marked to page fails for every exporter that can judge it.
            Try the target from another network, and look at its last change.""",
        dashboard=HEALTH,
        covered_by={"SiteLost|SiteLinkDown|site:not_serving": "target_site", "site:database_may_return": Together()}),

    record(
        "site:failing_checks",
        why="""
            SiteVpnDown reports the check that tests a tunnel. If outages keep recurring, SiteDependencyDown stays open between
            them.""",
        expr=f"""
            (
              {labelled_by_scope(declared_share("site_check", "SiteCheckFailsOften"), CHECK_SCOPE, "target_site", "check", more="")}
                * on (target_site, check) group_right ()
                group by (target_site, check, dependency, CHECK_LABELS) (ALERTS{{alertname="SiteDependencyDown",alertstate="firing"}})
              or max by (target_site, check, dependency, CHECK_LABELS) (
                apart(fresh(site_dependency_up), "target_site, check", CHECK_LABELS) == 0
                unless on (target_site, check, fingerprint, dependency) apart(fresh(site_dependency_up), "target_site, check") == 1)
              or 0 * group by (target_site, check, CHECK_LABELS) (
                apart(site_check_up{{check!~"public|provider"}}, "target_site, check", CHECK_LABELS) == 0
                  unless on (target_site, check, fingerprint) (site:check_results == 1 or site:paging_checks)
                or apart(fresh(site_check_cause_info{{cause="address_fails"}}), "target_site, check", CHECK_LABELS))
            )
            unless on (target_site, check) site_check_cause_info{{cause=~"tunnel_down|tunnel_mtu"}}
            unless on (target_site) site:not_serving"""),
    alert(
        "SiteDependencyDown", P2, for_="2m", site=TARGET_SITE, is_on_check=True,
        expr="site:failing_checks",
        summary=AT_SITE + "{{ $labels.check }} fails" + SHARE + """{{ if $labels.dependency }}, {{ $labels.dependency }} is down{{ else
            }}""" + CHECK_CAUSE + "{{ end }}" + CHECK_SEEN_BY,
        description="A check, or a dependency that it reports, fails. site_check_failure_info shows the reason.",
        dashboard=HEALTH, covered_by={"SiteLinkDown": "target_site", SERVICE_DOWN: Together()}),

    define("site:check_failure_ratio", """
        max by (target_site, check) (
          min by (target_site, check, fingerprint) (apart(fresh(site_check_failure_low_ratio), "target_site, check")))"""),
    alert(
        "SiteCheckFailsOften", P2, for_="2m", site=TARGET_SITE, is_on_check=True,
        why="""
            The thresholds for outages do not hold back single failures between successes. The exporter reports no share below a
            twentieth, so the last part serves a threshold that is lower.""",
        expr=share_of_check("SiteCheckFailsOften", begins=f"""
            {FOR_TICKET} or label_replace(
              min by (scope) ({check_scope("site:check_failure_ratio")}) > scalar(site:failure_ratio),
              "service", "site_check", "", "")""") + """
            unless on (target_site) site:not_serving
            or max by (target_site, check, CHECK_LABELS) (
              min by (target_site, check, fingerprint, CHECK_LABELS) (
                apart(fresh(site_check_failure_low_ratio{check!~"public|provider"}), "target_site, check", CHECK_LABELS))
            ) > scalar(site:failure_ratio) <= 1 / 20
              unless on (target_site) site:not_serving""",
        summary=AT_SITE + "{{ $labels.check }} fails {{ $value | humanizePercentage }} of the time" + CHECK_CAUSE,
        description="""
            The check fails repeatedly while other attempts pass. One server of a pool may be broken, or a limit may have been
            reached. site_check_failures_total shows the reasons.""",
        dashboard=HEALTH,
        covered_by={"SiteDependencyDown|SiteCheckDown": "target_site, check", "SiteRequestsFail|SiteAddressDown": "target_site"}),

    alert(
        "SiteVpnDown", P2, for_="90s", is_on_check=True,
        why="""
            Each exporter watches the tunnels of its own host. An idle one is known to be down only after minutes, so its fault dates
            from the last handshake.""",
        expr=f"""
            {labelled_by_scope(share_of_downtime("SiteVpnDown", tunnel_scope), TUNNEL_SCOPE, "peer")}
            or min by (peer, CHECK_LABELS) (apart({tunnel_scope("site_wireguard_up")}, "scope", CHECK_LABELS)) == 0""",
        summary="{{ $labels.peer }}: the VPN tunnel to this peer is down" + SHARE + """{{ if printf
            "ha_cause_info{cause='tunnel_mtu',who=%q}" $labels.peer | query }} for large packets, while small ones pass: check its
            MTU{{ end }}""",
        description="""
            The tunnel does not carry all traffic. Replication and monitoring between the sites stall or stop, and the
            standby falls behind.""",
        dashboard=HEALTH,
        covered_by={"SiteLost|SiteLinkDown":
                    Together(age="time() - min by (peer) (true_time(site_wireguard_handshake_timestamp_seconds))", age_by="peer")}),

    # Blindness: the state is unknown.

    judged(
        "site_condition", "SiteAnchorDown", for_="1h",
        why="Each exporter needs its own anchors, so no other one overrules it.",
        examples=[Example({"anchor": "gateway"}, 1, "gateway: this reference address has not responded for an hour")],
        summary="{{ $labels.anchor }}: this reference address has not responded for an hour",
        description="""
            The exporter uses reference addresses (anchors) to distinguish a site outage from a failure of its own
            network. With one fewer, that distinction is less reliable. Configure an address that always responds.""",
        dashboard=HEALTH, covered_by={"SiteLost|SiteLinkDown": Together()}),
    alert(
        "SiteCheckUnknown", P2, for_="1h", site=TARGET_SITE, is_on_check=True,
        why="An inconclusive check never fails, so it needs an alert of its own. With one site, no provider has to act.",
        expr="""
            max by (target_site, check, reason, CHECK_LABELS) (
              apart(fresh(site_check_failure_info{check!="public"}), "target_site, check", CHECK_LABELS)
              unless on (target_site, check, fingerprint) site:check_results)
            unless on (target_site, check) (site_check_failure_info{check="provider"} unless on () site_info{role="standby"})""",
        summary=AT_SITE + "the result of check {{ $labels.check }} is unknown ({{ $labels.reason }})" + CHECK_CAUSE,
        description="""
            The response is inconclusive: the server rejects the exporter, does not report the state of a dependency, or
            its name cannot be resolved. A failure of this check would raise no alert.""",
        dashboard=HEALTH),
    alert(
        "SiteVpnUnwatched", P2, for_="5m",
        expr="max by (job, instance) (fresh(site_wireguard_source_up)) == 0",
        summary="{{ $labels.instance }}: the state of its VPN tunnels is no longer updated",
        description="""
            The exporter reads the state from a file, which is outdated or unreadable. A tunnel without a check of its
            own may be down unnoticed. Check sentinel-wireguard.timer on that host.""",
        dashboard=HEALTH),

    record(
        "site:paging_check_unknown",
        why="The checks with `page: true` that have no result, except those that await their first poll.",
        expr="""
            group by (target_site, check, is, CHECK_LABELS) (
              fresh(site_check_cause_info) * on (job, instance, target_site, check) group_left (CHECK_LABELS) (
                site:labelled_paging_checks unless on (target_site, check, fingerprint) site:check_results))
            unless on (target_site) site:state == 0"""),
    alert(
        "SiteNobodyLooking", P1, for_="90s", keep="1m", is_on_check=True,
        when="the state of a site, or of a check with `page: true`, has been unknown for 90 s",
        why="All checks with the same labels share one alert, because they usually become unknown together.",
        expr="""
            max by (scope) (ha_look_interval_seconds{service="site"})
            unless on (scope) fresh(ha_service_up{service="site"})
            or label_replace(count by (CHECK_LABELS) (site:paging_check_unknown), "scope", "none", "", "")""",
        summary="""
            {{ if eq "none" $labels.scope }}Checks that page have no result, such as {{ with printf
            "site:paging_check_unknown{CHECK_LABELS=%q}" $labels.CHECK_LABELS | query |
            sortByLabel "check" }}{{ first . | label "check" }}: {{ first . | label "is" }}{{ end }}{{ else
            }}{{ if eq "all" $labels.scope }}It is unknown whether the public name{{ else }}{{ $labels.scope }}: it is unknown
            whether the site{{ end }} serves users{{ with printf
            "ha_cause_info{service='site',scope=%q,who!=''}" $labels.scope | query }}: {{ with first . }}{{ if ne .Labels.who
            $labels.scope }}{{ .Labels.who }} {{ end }}{{ .Labels.is }}{{ end }}{{ end }}{{ end }}""",
        description="""
            The service may be healthy, but its failure would raise no alert. The status page says what the exporter has
            observed.""",
        dashboard=OVERVIEW, covered_by={"site:cut_off": Together()}),

    *no_exporter("Site", "site-probe", MARKER, "The sites are"),

    exporter_down("Site", "site-probe", MARKER, "its own location."),

    *needs_attention(FILE, "Site", "target_site", more_services="site_check", by_name=True, excused=EXCUSED_CAUSES,
                     held_by=f"SiteRequestsFail|SiteAddressDown|{DATABASE_FAILS}", with_check_labels=with_labels_of_check),

    *exporter_faults("Site", MARKER),
    *certificate_expiring("site", MARKER, "only the exporter's `peers`. For sites and checks, set `objectives.certificate` in the exporter"),

    labels_renamed(FILE, {
        **dict.fromkeys(("target_site", "role"), "site_info"), **dict.fromkeys(("record", "resolver"), "site_dns_active"),
        "check": "site_check_up", "reason": "site_check_failure_info", "dependency": "site_dependency_up",
        "address": "site_address_up", "anchor": "site_anchor_up", "condition": "site_condition", "peer": "site_wireguard_up"}),

    name_conflict(
        nothing_shared("site_dns_active", "", "record", ("resolver", "target_site"))
        + ' or count(group by (fingerprint) (site_target_info{scope="all"})) > 1', "public service",
        why="An environment has one public name. Exporters that query different names watch different services."),

    # Events.

    record("site:unexpected_failover_timestamp_seconds",
           "max by (target_site) (timestamp(site_failovers_unexpected_total) and irate(site_failovers_unexpected_total[3m]) > 0)"),
    alert(
        "SiteFailoverUnexpected", P2, site=TARGET_SITE,
        why="""
            The rule subtracts instead of using increase(), which extrapolates. After the failure of a site, the value is 0, and the
            alert ends when the users leave the standby. SiteProviderCheckMisleads reports a move to one that cannot serve them.""",
        expr="""
            max by (target_site) (
              site_failovers_unexpected_total - min_over_time(site_failovers_unexpected_total[1h])
            ) > 0
            unless on (target_site)
            time() - max_over_time(site:unexpected_failover_timestamp_seconds[1h]) >= scalar(site:event_window_seconds)
            or 0 * group by (target_site) (
              site:holder
              and on (target_site) site_info{role="standby"}
              and on () ALERTS{alertname=~"SiteDown|SiteFailoverAwaited|SiteFailoverUnexpected"}
              and on (job, instance)
                time() - true_time(ha_last_failover_timestamp_seconds{service="site"}) < scalar(site:event_window_seconds)
              unless on (target_site) site:unpromoted)""",
        summary="""
            {{ $labels.target_site }}: {{ if gt $value 0.0 }}became the active site without a visible reason{{ else }}DNS has moved the
            users to this site, because the previous one failed{{ end }}""",
        description="""
            Within the last hour the public name moved to this site, and no planned switchover was observed. If the previous site
            passed the DNS provider's check, the record was changed manually, or the provider gets other results than the exporter.""",
        dashboard=FAILOVER),

    *reported_outage("site", 'service="site",scope="all"'),
    define("site:rto_objective_seconds", 'max by (service, scope) (ha_rto_objective_seconds{service="site",scope="all"})'),
    *reportable_outage("site", 'service="site",scope="all"', "<= on (service, scope) site:rto_objective_seconds"),
    *missed_outage("site"),
    alert(
        "SiteRtoMissed", P2,
        expr=f"max by (scope) {rto_missed('site')}",
        summary="""
            {{ $labels.scope }} sites: some users were without the service for at least {{ $value |
            humanizeDuration }}, longer than the objective""",
        description="""
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective.
            ha_last_outage_seconds of service site_path shows how long the clients of each resolver were affected. If it
            is ongoing, follow SiteDown. This alert is for reporting.""",
        dashboard=FAILOVER),
]
