"""Tells a lost site from a broken link to it, for the rules of all exporters. Only site-probe reaches a site by another path."""
from rule_compiler.dates import beginning
from rule_compiler.rule import Named, Rule, define, record, threshold

# An exporter inside a site cannot see whether users reach it. It counts only while no exporter outside has a result.
_VERDICTS = 'label_join(fresh(ha_service_up{service="site",scope!="all"}), "target_site", "", "scope")'
SITE_UP = f"""(
    max by (target_site) ({_VERDICTS} unless on (job, instance, target_site) site_observer_info)
    or max by (target_site) ({_VERDICTS}))"""
# The sites on which a server responds to an exporter.
SERVERS_RESPOND = """group by (target_site) (
    fresh(postgres_ha_member_state{state=~"primary|read_only|standby"}) == 1
    or
    fresh(postgres_ha_etcd_up) == 1
    or
    redis_sentinel_node_site_info and on (master_name, node)
    fresh(redis_sentinel_node_up) == 1)"""
# The clusters whose leader is on a site where nothing responds.
SILENT_LEADERS = """group by (scope, target_site) (label_join(
    fresh(ha_cause_info{cause="site_silent"}), "target_site", "", "who"))"""
# The sites on which no member of a cluster is up.
SITES_WITHOUT_MEMBER = 'label_join(max by (pg_cluster, target_site) (postgres_ha_member_up) == 0, "scope", "", "pg_cluster")'
# The sites on which a cluster has a member.
SITES_WITH_MEMBER = 'label_join(postgres_ha_member_up, "scope", "", "pg_cluster")'
# The user's own checks of a site usually go through the link.
_OWN = 'check!~"public|provider"'
# The public check counts, because a site that is down from outside may still pass it for its own exporter.
CHECKS_PASS = 'group by (target_site) (fresh(site_check_up{check!="provider"}) == 1)'
# A good response may be old: the last one of a lost site's own exporter remains until its next scrape has timed out.
RESPONDS_WITH_ERROR = '(site_http_status_code{check="public"} unless site_check_up == 1)'
LINK_DOWN = 'ALERTS{alertname="SiteLinkDown"}'
# The sites at which no check gets a connection. Unlike SiteLost, this includes a standby site. An exporter may never reach
# the public address of its own site.
SILENT_SITES = """(
    site_check_failure_info{check="public",reason=~"connect_timeout|unreachable"}
    and on (target_site) max by (target_site) (site_check_up) == 0
    unless on (job, instance, target_site) site_observer_info)"""

_NO_RESPONSE = "connect_.*|unreachable|no_reply"
_CUT_SHORT = "tls_timeout|no_answer|slow_.*"  # The check has connected, but the link may have broken right after that.
_SILENT_CHECKS = f'site_check_failure_info{{{_OWN},reason=~"{_NO_RESPONSE}"}}'
_PASSED = f"site_check_last_success_timestamp_seconds{{{_OWN}}}"
# A check proves that the link works only if it passed this long after another request went unanswered.
_CHECK_MARGIN_SECONDS = 15
_OUTAGE_MARGIN_SECONDS = 2
_SITE_DOWN_WITHIN_SECONDS = 180  # For so long a lost site may pass for one behind a broken link.
_BY_OBSERVER = "max by (job, instance, target_site)"
_CHECKS_RESPOND = f"""(
    fresh(site_check_failure_info{{{_OWN},reason!~"{_NO_RESPONSE}"}})
    or {_BY_OBSERVER} (fresh({_PASSED}))
      unless {_BY_OBSERVER} ({_PASSED} - {_CHECK_MARGIN_SECONDS})
        <= {_BY_OBSERVER} ({_PASSED} and on (job, instance, target_site, check) {_SILENT_CHECKS}))"""
# A refusal is no sign of a broken link, because it usually comes from the server's machine.
_LEADER_TIMES_OUT = f"""(
    group by (target_site) (postgres_ha_member_state{{state=~"timeout|unreachable"}} == 1)
    and on (target_site) {SILENT_LEADERS}
    unless on (target_site) site_check_up{{{_OWN}}})"""
# A firewall may also reject the link's packets. The site's own exporter is then out of reach, too.
_CHECKS_TIME_OUT = f"""group by (target_site) (
    site_check_failure_info{{{_OWN},reason=~"connect_timeout|unreachable"}}
    or {_SILENT_CHECKS} and on (target_site) last_over_time(site_observer_info[1d]))"""
_MACHINES_RESPOND = f"({SERVERS_RESPOND} or fresh(site_observer_info))"
# The sites from which nothing arrives, although they have servers. If such a site serves its users, the link to it is down.
UNREACHED = f"""(
    (
      {_CHECKS_TIME_OUT}
      and on (target_site) (postgres_ha_member_up or redis_sentinel_node_site_info)
      unless on (target_site) {_CHECKS_RESPOND}
      or {_LEADER_TIMES_OUT}
    )
    unless on (target_site) {_MACHINES_RESPOND})"""
_TIMEOUTS = f'site_check_failures_total{{{_OWN},reason=~"connect_timeout|unreachable"}}'
_CHECKS_PASS_AGAIN = f"""(
    {_TIMEOUTS} unless {_TIMEOUTS} == site_check_failures_total offset 1m
    unless on (job, instance, target_site, check) site_check_failure_info)"""


def behind_link(service: str, sites: str, servers: str, responding: str = "") -> list[Rule]:
    """Records SERVICE:behind_link: the scopes that are down only as seen from here, or may yet prove to be.

    sites: the `scope` and `target_site` of each service's active server. servers: the sites on which that may be.
    responding: those among `sites` where a server responds."""
    unless_responding = responding and f"unless on (scope, target_site) {responding}"

    outage = f'ha_open_outage_seconds{{service="{service}"}}'
    # A Prometheus that starts during an outage needs its own time to notice a broken link.
    seen = f"{outage} - (min_over_time({outage}[5m]) > scalar({service}:unseen_outage_seconds)) or {outage}"

    def at_most(seconds: str, threshold_name: str) -> str:
        return f"{sites} and on (scope) min by (scope) ({seconds}) <= scalar({service}:{threshold_name})"

    began = f'max by (scope) (true_time(ha_open_outage_start_timestamp_seconds{{service="{service}"}}))'
    no_check_has_passed_since = f"""
        {sites} * on (scope) group_left () {began}
        >= on (target_site) group_left () max by (target_site) (true_time({_PASSED}) - {_OUTAGE_MARGIN_SECONDS})
        unless on (target_site) site_check_failure_info{{{_OWN},reason!~"{_NO_RESPONSE}|{_CUT_SHORT}"}}"""
    # The scrape that shows the link's return may be newer than the one that shows the outage.
    link_has_just_returned = f"""(
        ({_CHECKS_PASS_AGAIN} or last_over_time({service}:unreached_sites[1m]) and on (target_site) {_MACHINES_RESPOND})
        unless on (target_site) min_over_time({service}:site_up:fresh[3m]) == 0)"""
    return [
        threshold(f"{service}:link_check_seconds", 45, "How long site-probe's checks of a site may need to notice a broken link."),
        threshold(f"{service}:link_alert_seconds", 180, "How long an outage behind a broken link waits for SiteLinkDown."),
        record(f"{service}:site_up:fresh", SITE_UP, why="Whether each site serves its users, according to site-probe."),
        record(f"{service}:unreached_sites", UNREACHED),
        # A check that has passed since the outage began proves that the link works, unless the link has only just returned. The value
        # is the time of the evaluation. When the link returns, the site responds a moment before the outage ends, so the last value
        # stays until later scrapes.
        record(
            f"{service}:behind_link",
            why="""
                The services that cannot be reached from here while their site still serves its users. SiteLinkDown pages for them.
                If it does not, the outage pages after all.""",
            expr=f"""
                time() * group by (scope) ((
                  {sites} and on (target_site) {LINK_DOWN} unless on (target_site) {service}:site_up:fresh == 0
                  or (
                    {at_most(seen, "link_alert_seconds")} and on (target_site) ({service}:unreached_sites or {link_has_just_returned})
                    or {at_most(outage, "link_check_seconds")} and on (target_site) ({_LEADER_TIMES_OUT} or {no_check_has_passed_since})
                  )
                  and on (target_site) {service}:site_up:fresh == 1
                ) {unless_responding})
                or (
                  last_over_time({service}:behind_link[1m]) > time() - scalar({service}:link_check_seconds)
                  and on (scope) ({servers} and on (target_site) {LINK_DOWN})
                )""")]


def cut_off(prefix: str) -> Named:
    return define(f"{prefix}:cut_off", 'began(ALERTS{alertname="SiteLost",others="unknown"}[10m])', why="""
        This Prometheus has lost its own network, so SiteLost has `others="unknown"`. Its page would arrive only after the outage. The
        other site's Prometheus pages.""")


def failover_awaited(prefix: str) -> Named:
    """For alerts that wait 90 s, which thus fire when SiteFailoverAwaited ends, or after six minutes if the objective is longer."""
    return define(
        f"{prefix}:failover_awaited",
        why="All servers that an exporter knows may have been on a lost site, whose failover can still meet its objective.",
        expr="""
            time() - (ha_open_outage_seconds{service="site"} < clamp_max(ha_rto_objective_seconds, 300) - 30)
            and on () ALERTS{alertname="SiteFailoverAwaited"}""")


def newly_seen(prefix: str, match: str) -> list[Rule]:
    """Defines PREFIX:newly_seen_outage. match: of the services."""
    seconds = f"ha_open_outage_seconds{{{match}}}"
    return [
        threshold(f"{prefix}:unseen_outage_seconds", 65, """
            An outage that is older than this at its first scrape began while a host or its connection was down."""),
        define(
            f"{prefix}:newly_seen_outage",
            why="""
                An outage that began while this Prometheus could not see it. The host has just returned, and its servers get 55 s
                to start.""",
            expr=f"""
                min_over_time({seconds}[90s]) > scalar({prefix}:unseen_outage_seconds)
                unless ha_open_outage_seconds offset 55s > scalar({prefix}:unseen_outage_seconds)""")]


def page_awaited(service: str, sites: str, servers: str, site_page: str) -> list[Rule]:
    """Records SERVICE:page_awaited: the scopes whose outage must not page yet.

    sites: the `scope` and `target_site` of the sites with which a service may have failed. servers: those on which it may run.
    site_page: the page on the outage that also has a form in lost_site.py."""
    # The offset gives SiteDown two evaluations in which to fire.
    overdue = """label_join(
        min by (scope) (ha_open_outage_seconds{service="site"} offset 10s) > on () group_left () max(site_down_objective_seconds),
        "target_site", "", "scope")"""
    return [*newly_seen(service, f'service="{service}"'), record(
        f"{service}:page_awaited",
        why="""
            The outage is part of that of a site, or may end in a moment. If the service's site no longer responds, the page waits for
            SiteDown, so that a short break does not wake you. No second page follows one that came with SiteDown, or with
            SitesDown for all of the service's sites. If a host has just returned, its servers get 55 s to start.""",
        expr=f"""
            group by (scope) (
              {sites} and on (target_site) {service}:site_up:fresh == 0
              unless on (target_site) (
                {overdue}
                or {RESPONDS_WITH_ERROR} unless on (target_site) ALERTS{{alertname="SiteLost"}})
              or count by (scope) ({servers} and on (target_site) ALERTS{{alertname="SiteLost"}}) == count by (scope) ({servers})
                and on (scope) together(time() - ha_open_outage_seconds{{service="{service}"}}, {beginning("SitesDown")}, "")
              or {service}:newly_seen_outage
              or ALERTS{{alertname="{site_page}",target_site!="",alertstate="firing"}})""")]


def site_loss(service: str) -> list[Rule]:
    """Records SERVICE:site_lost_timestamp_seconds."""
    name = f"{service}:site_lost_timestamp_seconds"
    margin = threshold(f"{service}:same_failure_seconds", 15, "How far apart two exporters may date one failure.")
    return [margin, record(
        name,
        why="When the site failed behind whose link the service was. Its downtime begins only then. The value stays for a day.",
        expr=f"""
            0 * last_over_time({service}:behind_link[1m]) + on () group_left () max(
              true_time(ha_open_outage_start_timestamp_seconds{{service="site"}})
              and on (scope) label_join({service}:unreached_sites and {service}:site_up:fresh == 0, "scope", "", "target_site"))
            or last_over_time({name}[5m]) > time() - 86400""")]


def since_site_loss(service: str, seconds: str, end: str, lost: str) -> str:
    """Shortens each exporter's outage of `seconds` until `end` to the time since `lost`, if that lies within it."""
    return f"({end} - on (scope) group_left () {lost} >= 0 < {seconds} - scalar({service}:same_failure_seconds) or {seconds})"


def hidden_until(service: str, window: str) -> str:
    """When the service was last behind a broken link, unless that ended with the loss of its site."""
    last = f"max_over_time({service}:behind_link[{window}])"
    return f"({last} unless {last} < last_over_time({service}:site_lost_timestamp_seconds[1m]) + {_SITE_DOWN_WITHIN_SECONDS})"


def last_outage_behind_link(service: str, match: str) -> str:
    """The services whose last outage was behind a broken link until its end, or is only known from an exporter beyond that link.
    The Prometheus beside that exporter has seen which part of it was downtime."""
    return f"""(
        (
          {service}:end_timestamp_seconds
          <= on (scope) group_left () {hidden_until(service, "65m")} + scalar({service}:freshness_seconds)
          and on () last_over_time({LINK_DOWN}[65m])
        )
        or (
          ha_last_outage_low_seconds{{{match}}} > scalar({service}:freshness_seconds)
          and on () last_over_time({LINK_DOWN}[1d])
          and on (service, scope) count by (service, scope) (ha_look_interval_seconds) > 1
          unless on (service, scope) max_over_time(ha_open_outage_seconds{{{match}}}[65m])
        ))"""


def targets_on_silent_sites(job: str) -> str:
    """The job's targets on the machine of a site that is lost or cut off. The site-probe exporter there has named its site."""
    def with_host(series: str) -> str:
        return f'label_replace({series}, "exporter_host", "$1", "instance", "(.+):[0-9]+")'

    return f"""(
        {with_host(f'up{{job="{job}"}}')} and on (exporter_host) (
          {with_host("last_over_time(site_observer_info[1d])")}
          and on (target_site) ALERTS{{alertname=~"SiteLost|SiteLinkDown|SiteStandbyNotReady"}}
          unless on (target_site) fresh(site_observer_info)))"""
