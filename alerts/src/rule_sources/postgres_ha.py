"""The rules of alerts/postgres-ha.yml."""
import functools

from rule_compiler.rule import (FAILOVER, HEALTH, ON_SITE, OVERVIEW, P0, P1, P2, P3, TARGET_SITE, Rule, RuleFile, Together, alert, define,
                                in_words, record, threshold, with_own)
from rule_sources.between_sites import (LINK_DOWN, SILENT_LEADERS, SITES_WITH_MEMBER, SITES_WITHOUT_MEMBER, behind_link, cut_off,
                                        failover_awaited, page_awaited)
from rule_sources.common import (AT, IS, about_to_fire, above_objective, all_causes, cause_query, causes, certificate_expiring, declared,
                                 event_window, exporter_down, exporter_faults, freshness, halved_while_firing, labels_renamed, last_outage,
                                 name_conflict, no_exporter, nothing_shared, one_cause, open_outage, rto_missed, same_event,
                                 weakened, with_failed_machine, young_exporters)
from rule_sources.inhibitions import NO_LEADER, POSTGRES_DOWN, POSTGRES_PARTS
from rule_sources.judged import Example, judged
from rule_sources.namesakes import overruled_without_proof
from rule_sources.undiagnosed import failing_again, fails_often, needs_attention, often_down

FILE = RuleFile(
    "postgres-ha.yml", group="postgres-ha", interval="5s", prefix="postgres", component="postgres", services="postgres.*",
    about="""
Alerts on PostgreSQL clusters. Load this file only if you run postgres-ha-exporter: without it, PostgresNoExporter fires.
README.md explains the conventions, and runbooks/ALERT.md what to do.
""")
# A series that this exporter always has, and no other.
MARKER = "postgres_ha_replication_lag_objective_seconds"

# What a member's poll has met, and the faults that explain an outage better than that.
FAILED_POLLS = "denied|failing|full|limited|refused|silent|starting|unreachable"
ROOT_CAUSES = ("commits|disk_full|etcd_(silent|stuck|without_majority)|new_sessions|read_only|shut_down|site_silent"
               "|synchronous_standby|transaction_ids")


def deciding_cause(*patterns: str, otherwise: str = "") -> str:
    """The end of a summary: a cause of the first pattern that has one."""
    selectors = (f"ha_cause_info{{service='postgres',scope=%q,cause=~'{pattern}'}}" for pattern in patterns)
    return one_cause(cause_query(*selectors, arguments="$labels.scope", ranked=True), otherwise=otherwise)


def _quoted(name: str, matchers: str, others: str, labels: str) -> str:
    """A query for the causes that declare the alert `name`, or else for those of other alerts whose names match `others`."""
    selectors = [f"ha_cause_level_info{{service='postgres',scope=%q,cause_alert=~'{name}'{matchers}}}"]
    if others:
        selectors.append(f"ha_cause_info{{service='postgres',scope=%q,cause=~'{others}'{matchers}}}")
    return cause_query(*selectors, arguments=labels, ranked=True)


def cluster_cause(name: str, matchers: str = "", others: str = "", label: str = "pg_cluster") -> str:
    """The end of a summary. `matchers` leave out the causes that would only repeat it."""
    return one_cause(_quoted(name, matchers and "," + matchers, others, f"$labels.{label}"))


def member_cause(name: str, others: str = "") -> str:
    """The same for the causes that concern the member of the alert."""
    return one_cause(_quoted(name, ",who=%q", others, "$labels.pg_cluster $labels.member"), IS)


def members_with(cause: str, within: str = "") -> str:
    """The members for which an exporter reports a cause with these matchers, or has reported it `within` that time."""
    reported = f'ha_cause_level_info{{service="postgres",{cause}}}'
    return f"""label_replace(label_replace(
              {f"last_over_time({reported}[{within}])" if within else reported},
              "pg_cluster", "$1", "scope", "(.+)"), "member", "$1", "who", "(.+)")"""


def only_out_of_reach(alert_name: str) -> str:
    """The members that an exporter cannot reach, and because of which it does not declare this alert. It has then seen another
    server stream to them."""
    return f"""(
              fresh(postgres_ha_member_up) == 0
              and on (job, instance, pg_cluster, member) {members_with('cause_alert="PostgresStandbyMissing"')}
              unless on (job, instance, pg_cluster) {members_with(f'cause_alert="{alert_name}"')})"""


# Such a change has no estimate of its loss. Its outage may include a time in which only the link was down.
LEADER_WAS_OUT_OF_REACH = "(ha_change_lost_low_seconds unless ha_change_lost_seconds)"


def of_failover(metric: str, words: str) -> str:
    """Quotes a figure of the change of leader that the alert names, which need not be the last one."""
    return f"""{{{{ range printf "max({metric} and ignoring (from, to, kind) topk(1,
    ha_change_timestamp_seconds{{service='postgres',scope=%q,to=%q,kind=%q}}))" $labels.scope $labels.to $labels.kind
    | query }}}}; {words} {{{{ .Value | humanizeDuration }}}}{{{{ end }}}}"""


def blocker(label: str = "pg_cluster", condition: str = "", otherwise: str = "") -> str:
    """The end of a summary: the transaction at the head of a lock queue. condition: a further series of the cluster that it needs."""
    query = f'"topk(1, postgres_ha_lock_blocker_pid{{pg_cluster=%q}}){condition and " and on () " + condition}"'
    return "{{ range printf " + query + f" $labels.{label}" * query.count("%q") + """ | query }}; {{ if .Value }}pid {{
        printf "%.0f" .Value }} of {{ .Labels.application }}, {{ .Labels.state }}, {{ else }}a prepared transaction {{ end }}holds a
        lock{{ range printf "max(postgres_ha_lock_blocker_transaction_seconds{pg_cluster=%q,member=%q})" .Labels.pg_cluster
        .Labels.member | query }} ({{ .Value | humanizeDuration }} old){{ end }}{{ else }}""" + otherwise + "{{ end }}"


# Begins the text for an exporter that monitors only standbys, if none of them accepts connections.
IF_STANDBYS_ARE_DOWN = """{{ if printf "postgres_ha_leader_elsewhere{pg_cluster=%q} == 1 unless on (pg_cluster)
    postgres_ha_member_state{state!~'refused|timeout|unreachable|starting'} == 1" $labels.scope | query }}"""

SUCCESSORS = """printf "topk(1, ha_cause_info{service='postgres',cause='only_by_hand',scope=%q})" $labels.scope | query"""

OUTAGES = f"{POSTGRES_DOWN}|PostgresClientsBlocked"
DURING_OUTAGE = {f"{POSTGRES_DOWN}|PostgresSplitBrain": "pg_cluster"}
# A write port that fails explains no fault of the members.
WITHOUT_LEADER = {f"{NO_LEADER}|PostgresSplitBrain": "pg_cluster"}
SITE_DECIDES = {"postgres:behind_link|postgres:page_awaited": "scope"}
ON_ITS_SITE = "pg_cluster, target_site"
# The write port may have been on the lost site.
AWAITED = {"SiteFailoverAwaited": Together(age='min by (scope) (ha_open_outage_seconds{service="postgres_rw"})', age_by="scope")}
OUT_OF_REACH = {"SiteLost|SiteLinkDown": "target_site"}
WITHOUT_STANDBY = {"PostgresSiteWithoutStandby": ON_ITS_SITE, "postgres:standby_page_pending": ON_ITS_SITE}

ticket = functools.partial(judged, "postgres_ha_condition", dashboard=HEALTH)
A_SITE = {"pg_cluster": "shop", "target_site": "north"}
A_MEMBER = A_SITE | {"member": "pg1"}
JUDGED = [
    ticket(
        "PostgresHaproxyMismatch", for_="90s", site=TARGET_SITE, of="pg_cluster",
        summary="""
            {{ $labels.pg_cluster }}: HAProxy's {{ $labels.proxy }}/{{ $labels.server }} disagrees with the role
            that {{ $labels.member }} reports over SQL""",
        description="""
            HAProxy sends sessions to a member with the wrong role, or none to a member with the right one. Its health check has
            disagreed with SQL for more than a minute.""",
        examples=[Example(A_MEMBER | {"haproxy": "lb:7000", "proxy": "primary", "server": "a"}, 1,
                          "shop: HAProxy's primary/a disagrees with the role that pg1 reports over SQL")]),
    ticket(
        "PostgresConnectionsNearLimit", for_="5m", site=TARGET_SITE, of="pg_cluster",
        summary="""
            {{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $value | humanizePercentage }} of the connections are
            in use""" + cluster_cause("PostgresConnectionsNearLimit", "cause!='many_connections'", others="logins_refused"),
        description="""
            Reserved connections do not count. At 100 % clients get "too many clients". Find out which application
            holds them, and in which state.""",
        examples=[Example(A_MEMBER, 0.81, "shop/pg1: 81% of the connections are in use"),
                  Example(A_MEMBER, 0.1, "shop/pg1: 10% of the connections are in use; role app: is at its limit",
                          ['ha_cause_info{service="postgres",scope="shop",who="role app",cause="logins_refused",is="is at its limit"}'])]),
    ticket(
        "PostgresPoolNearLimit", for_="5m", site=TARGET_SITE, of="pg_cluster",
        summary="""
            {{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $labels.application }} has {{ $value }} sessions,
            close to the limit of its pool""",
        description="""
            When the pool is full, requests wait for a session. Look for sessions that are idle in transaction or
            wait for a lock before you enlarge the pool.""",
        examples=[Example(A_MEMBER | {"application": "web"}, 17, "shop/pg1: web has 17 sessions, close to the limit of its pool")]),
    ticket(
        "PostgresFailoverPaused", for_="1h", site=TARGET_SITE, of="pg_cluster",
        summary="{{ $labels.pg_cluster }}: Patroni" + ON_SITE + " has been paused for an hour",
        description="""
            While Patroni is paused, it promotes no standby if the leader fails. It may not have been resumed after
            maintenance. The runbook says what to check first, because resuming rewinds a member that has diverged.""",
        examples=[Example(A_SITE, 1, "shop: Patroni on site north has been paused for an hour")]),
    ticket(
        "PostgresClockOffset", for_="5m", has_veto=True, site=TARGET_SITE, of="pg_cluster",
        why="An exporter with a wrong clock reports an offset for every member, so another one may overrule it.",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: its clock is off by {{ $value | humanizeDuration }}",
        description="""
            Timestamps of this server are wrong, which breaks schedules, token lifetimes and comparisons of logs.
            Check its time synchronisation. If all members are off, check the exporter's.""",
        examples=[Example(A_MEMBER, 0.75, "shop/pg1: its clock is off by 750ms")]),
    ticket(
        "PostgresTargetSilent", for_="5m", has_veto=True,
        why="Members, routes and etcd that do not respond have their own alerts, and so has a site without a member.",
        summary="""
            {{ $labels.target }}: {{ $labels.collector }} {{ if match "pgbouncer" $labels.collector }}cannot be
            checked by{{ else }}does not respond to{{ end }} any exporter""",
        description="""
            {{ if match "pgbouncer" $labels.collector }}The exporter's status page shows the error.{{ else if eq
            $labels.collector "haproxy" }}The state of its servers is unknown.{{ else }}Its data are missing: Patroni's failover
            candidates and pause, or the phases of failovers. A Patroni that is down also cannot fail over.{{ end }}""",
        examples=[Example({"collector": "haproxy", "target": "shop/lb"}, 1, "shop/lb: haproxy does not respond to any exporter",
                          description="The state of its servers is unknown."),
                  Example({"collector": "pgbouncer", "target": "shop/db"}, 1, "shop/db: pgbouncer cannot be checked by any exporter",
                          description="The exporter's status page shows the error.")]),
    ticket(
        "PostgresDetailsHidden", for_="5m", has_veto=True, site=TARGET_SITE, of="pg_cluster",
        why="Without Patroni, a role that lacks pg_monitor is only a note.",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: responds, but the exporter cannot read its statistics"
        + member_cause("PostgresDetailsHidden"),
        description="""
            Leader, outages and lag are monitored, but some alerts cannot fire for this member. The status page shows the
            error.""",
        examples=[Example(A_MEMBER, 1, "shop/pg1: responds, but the exporter cannot read its statistics")]),
]

RULES: list[Rule] = [
    freshness("postgres"),
    event_window("postgres"),
    same_event("postgres"),
    threshold("postgres:promotion_margin_seconds", 15,
              """
        How long a failover may take beyond its expected time, which is at most `objectives.rto`, before it pages. A server without
        automatic failover may be down for so long."""),
    threshold("postgres:exporter_start_seconds", 5, "How long an exporter needs after its start to reach the members."),
    threshold("postgres:route_patience_seconds", 30,
              """
        How long a route may fail while the leader is up. HAProxy finds a new leader after 5 to 7 s, or after 25 s if
        the old one is frozen."""),
    threshold("postgres:blocked_clients_seconds", 60, """
        For how much of the last three minutes clients may wait without progress, or fail, while the leader is up.
        `objectives.client_wait` and `objectives.lock_queue` decide which waits count.""", most=170),
    threshold("postgres:repeated_route_outages", 2, """
        From how many outages within three minutes those of a write route that leads to a standby are added up."""),
    threshold("postgres:archiver_patience_seconds", 300, """
        How long a finished WAL file may wait until the archiver counts as hung. The alert then waits five more minutes."""),
    threshold("postgres:wraparound_margin_ratio", 0.5, """
        How much of the way from the forced VACUUM to wraparound a database may go. With the server's defaults, 0.5 is
        an age of 1.2 billion transactions."""),
    threshold("postgres:slot_limit_ratio", 0.8, """
        Which share of max_slot_wal_keep_size a replication slot may retain. `objectives.slot_retained` limits it, too."""),
    threshold("postgres:sequence_used_ratio", 0.9, "Which share of its values a sequence may use."),
    threshold("postgres:repeated_crashes", 3, "How many crashes of the leader within an hour, without a failover, raise a warning."),
    threshold("postgres:split_brain_window_seconds", 300, """
        How long after an exporter's start its whole split-brain counter counts as new."""),
    young_exporters("postgres", "split_brain_window_seconds"),

    # Faults that were measured.

    define("postgres:service_up:fresh", 'max by (service, scope) (fresh(ha_service_up{service=~"postgres.*"}))'),
    define(
        "postgres:leader_up:fresh",
        expr="""
            max by (pg_cluster) (label_join(
              fresh(ha_service_up{service="postgres"}), "pg_cluster", "", "scope"))"""),
    open_outage("postgres", 'service=~"postgres.*"'),
    record(
        "postgres:promotion_patience_seconds",
        why="""
            The time that an automatic failover needs: the configured failover_time, or the time for Patroni's lock to
            expire and its loop to notice. It is 0 without either, and never longer than the RTO. The threshold
            postgres:promotion_margin_seconds (15 s) is added, so raise that if a single server may be down for longer.""",
        expr="""
            min by (scope) (
              max by (scope) (label_join(
                postgres_ha_failover_time_seconds
                or on (pg_cluster) postgres_ha_patroni_ttl_seconds + postgres_ha_patroni_loop_wait_seconds,
                "scope", "", "pg_cluster"))
              or on (scope) 0 * max by (scope) (ha_rto_objective_seconds{service="postgres"})
              or ha_rto_objective_seconds{service="postgres"}
            )
            + scalar(postgres:promotion_margin_seconds)"""),
    define(
        "postgres:outage_start_missed",
        why="Every exporter that reports the outage was restarted around its beginning, and may have missed a shutdown.",
        expr="""
            ha_open_outage_seconds{service="postgres"}
            and on (job, instance) changes(sentinel_exporter_start_time_seconds[5m]) > 0
            unless on (scope) (
              ha_open_outage_seconds{service="postgres"} + scalar(postgres:exporter_start_seconds)
              < on (job, instance) group_left () sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds
            )"""),
    # The cause disappears shortly before the end, because Patroni starts the server as a standby. The value is a time, so that
    # a sample from before a restart of Prometheus expires.
    record(
        "postgres:planned_outage",
        why="""
            The time at which the RTO runs out after a clean shutdown of the leader. A restart, reboot or upgrade may take that long.""",
        expr="""
            time() + (
              max by (scope) (ha_rto_objective_seconds{service="postgres"})
              - on (scope) max by (scope) (fresh(ha_open_outage_seconds{service="postgres"})) >= 0
            )
            and on (scope) (
              ha_cause_info{cause="shut_down"}
              or last_over_time(ha_cause_info{cause="shut_down"}[45s])
              or postgres:outage_start_missed
            )"""),
    define("postgres:member_up:fresh", "max by (pg_cluster, target_site, member) (fresh(postgres_ha_member_up))"),
    define(
        "postgres:member_writable:fresh",
        expr="max by (pg_cluster, target_site, member) (fresh(postgres_ha_member_writable))"),
    record(
        "postgres:silent_leaders",
        why="""
            The sites that do not respond and may have the leader. An exporter that has seen no leader since its start, on a site that
            is down, cannot know whether the other site has been promoted. SiteDown and SiteLinkDown report what it sees.""",
        expr=f"""
            {SILENT_LEADERS}
            or group by (scope, target_site) (
              label_join(postgres_ha_member_state{{state=~"timeout|unreachable"}} == 1, "scope", "", "pg_cluster")
              and on (job, instance, scope) ha_open_outage_seconds{{service="postgres"}} + scalar(postgres:exporter_start_seconds)
                >= on (job, instance) group_left () sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds
              and on () (
                label_join(site_observer_info, "scope", "", "target_site") and on (job, instance, scope) ha_service_up == 0))"""),
    *behind_link("postgres", "postgres:silent_leaders", SITES_WITH_MEMBER),
    *page_awaited("postgres", SITES_WITHOUT_MEMBER, SITES_WITH_MEMBER, "PostgresPromoteByHand"),
    cut_off("postgres"),
    failover_awaited("postgres"),
    about_to_fire("postgres:standby_page_pending", "PostgresSiteWithoutStandby"),
    about_to_fire("postgres:divergence_page_pending", "PostgresMemberDiverged"),
    define(
        "postgres:outage_page_pending",
        why="The cluster has no leader, and PostgresNoLeader will report that unless it ends in time.",
        expr="""
            label_join(
              ha_open_outage_seconds{service="postgres"} < ha_rto_objective_seconds + scalar(postgres:freshness_seconds),
              "pg_cluster", "", "scope")"""),
    define(
        "postgres:loss_reported", 'began(ALERTS{alertname="PostgresDataLost",kind!="size_collapsed"}[10m])',
        why="PostgresDataLost fires. The failed leader is now a missing standby, and may hold the lost writes."),

    # The offset lets the form in lost_site.py fire first, where it can.
    define(
        "postgres:down_with_site",
        why="SiteDown fires for a site that is still down, and on which no member is up. A clean shutdown is then no reason to wait.",
        expr=f"""
            {SITES_WITHOUT_MEMBER}
            and on (target_site) ALERTS{{alertname="SiteDown"}} offset 10s
            and on (target_site) postgres:site_up:fresh == 0"""),
    # It comes before PostgresNoLeader, which must see it in the same evaluation. Its summary gives no figure for the loss,
    # because the link may have failed before the leader. lost_site.py has the form that fires with SiteDown.
    alert(
        "PostgresPromoteByHand", P0, keep="150s", labels={"pg_cluster": "{{ $labels.scope }}"},
        when="""
            only a manual failover to another site can help, and writes have failed for 15 s, or for the RTO after a clean
            shutdown; a lost site makes it wait for SiteDown""",
        why="There is no automatic failover to wait for.",
        expr="""
            postgres:open_outage_seconds:fresh{service="postgres"} > scalar(postgres:promotion_margin_seconds)
            and on (scope) ha_cause_info{cause="only_by_hand"}
            unless on (scope) ha_cause_info{cause=~"about_to_take_over|not_taken_over"}
            unless on (scope) (postgres:planned_outage >= time() unless on (scope) postgres:down_with_site)""",
        summary="""
            {{ $labels.scope }}: {{ with printf "ha_cause_info{service='postgres',cause='site_silent',scope=%q} unless on (who)
            label_replace(ha_service_up{service='site'} == 0, 'who', '$1', 'scope', '(.+)')" $labels.scope | query }}site {{ first .
            | label "who" }} or the link to it is down; check by another path that its leader is off before you promote{{ range """
        + SUCCESSORS + """ }} {{ .Labels.who }}{{ end }}{{ else }}writes fail and there is no automatic failover{{ range """
        + SUCCESSORS + """ }}; promote {{ .Labels.who }} once the old leader is off, which loses all writes
            that have not reached it{{ end }}{{ end }}""",
        description="""
            Only a manual failover can help. A leader that does not respond may still accept writes, so first confirm at its console
            or its provider that it is off and stays off. Then promote the other site as the runbook describes.""",
        dashboard=FAILOVER, of="scope", covered_by=SITE_DECIDES),

    alert(
        "PostgresNoLeader", P0, labels={"pg_cluster": "{{ $labels.scope }}"},
        when="""
            no member has accepted writes for 15 s longer than an automatic failover needs; after a clean shutdown, for
            longer than the RTO""",
        why="""
            A failover or a planned restart that ends in time needs no operator. A leader behind a broken link may still serve its
            users.""",
        expr="""
            postgres:open_outage_seconds:fresh{service="postgres"}
            > on (scope) group_left () postgres:promotion_patience_seconds
            unless on (scope) postgres:planned_outage >= time()""",
        summary="{{ $labels.scope }}: no writable member for {{ $value | humanizeDuration }}"
        + blocker("scope", "ha_cause_info{scope=%q,cause='lock_queue'}", otherwise=deciding_cause(ROOT_CAUSES, FAILED_POLLS, ".+")),
        description="""
            All writes fail, and the time that is allowed for a recovery has passed""" + all_causes(causes("postgres")) + """.
            Fix the cause that the summary names. Without one, read PostgreSQL's log.""",
        dashboard=FAILOVER, of="scope", covered_by={"PostgresPromoteByHand": "scope"} | SITE_DECIDES),

    define(
        "postgres:split_brain_seconds:recent",
        why="""
            The counter also shows a split brain that ended between two scrapes. The rule subtracts instead of using
            increase(), which extrapolates 7 s to 9 s at one scrape a minute.""",
        expr="""
            max by (service, scope) (
              ha_split_brain_seconds_total{service="postgres"}
                - min_over_time(ha_split_brain_seconds_total{service="postgres"}[5m]) > 0
              or (
                ha_split_brain_seconds_total{service="postgres"} > 0
                and on (job, instance) postgres:young_exporters
              )
              or (
                ha_split_brain{service="postgres"} == 1
                and time() - timestamp(ha_split_brain{service="postgres"})
                  < scalar(postgres:freshness_seconds)
              )
            )"""),
    define(
        "postgres:one_leader",
        why="""
            Every member reports its role, and at most one accepts writes. A member that does not respond may still
            accept writes.""",
        expr="""
            label_join(
              max by (pg_cluster) (fresh(postgres_ha_writable_members)) <= 1
              unless on (pg_cluster)
              max by (pg_cluster) (
                postgres_ha_member_state{state!~"primary|read_only|standby|refused|starting"}) == 1,
              "scope", "", "pg_cluster")"""),
    alert(
        "PostgresSplitBrain", P0, labels={"pg_cluster": "{{ $labels.scope }}"},
        when="two members accept writes",
        why="Each further write on the second leader will be lost. Once only one is left, PostgresSplitBrainOver is a ticket.",
        expr="postgres:split_brain_seconds:recent unless on (scope) postgres:one_leader",
        summary="""
            {{ $labels.scope }}: two members accepted writes at the same time, for at least {{ $value |
            humanizeDuration }} of the last five minutes""",
        description="""
            SQL polls prove it: one member accepted writes, then the other, then the first again, in the same
            cluster""" + all_causes(causes("postgres")) + """.
            Their histories have diverged, and the commits of one side will be lost. The runbook explains which side to
            fence, and how to save its data.""",
        dashboard=FAILOVER, of="scope"),
    alert(
        "PostgresSplitBrainOver", P2, labels={"pg_cluster": "{{ $labels.scope }}"},
        expr="postgres:split_brain_seconds:recent and on (scope) postgres:one_leader",
        summary="""
            {{ $labels.scope }}: two members accepted writes at the same time, for at least {{ $value | humanizeDuration
            }}; only one does now""",
        description="""
            No member needs to be fenced any more. Writes that the other member accepted are lost unless they reached
            the leader. PostgresDataLost reports how much. Find out why that member was not stopped in time.""",
        dashboard=FAILOVER, of="scope"),

    record(
        "postgres:routes_at_fault",
        why="""
            Routes that fail although the leader is up. Only an exporter that reaches the leader can distinguish a broken route
            from its own network. HAProxy also needs a moment after the leader has returned.""",
        expr="""
            group by (service, scope) (
              ha_service_up{service=~"postgres_r."} == 0
              and on (job, instance, scope) ha_service_up{service="postgres"} == 1
              unless on (job, instance, scope)
              timestamp(ha_last_outage_end_timestamp_seconds{service="postgres"})
                - true_time(ha_last_outage_end_timestamp_seconds{service="postgres"})
                <= scalar(postgres:route_patience_seconds)
            )"""),
    define(
        "postgres:route_outage_seconds:fresh",
        expr="postgres:open_outage_seconds:fresh and on (service, scope) postgres:routes_at_fault"),
    record(
        "postgres:write_route_wrong_role_seconds:increase3m",
        why="""
            How long the write port has led to a read-only member. A port that has mostly failed in another way is down, even if it
            led to a standby for a moment.""",
        expr="""
            label_join(
              max by (pg_cluster) (increase(
                postgres_ha_route_state_seconds_total{
                  route="rw",session="fresh",state="wrong_role"}[3m]
              ) >= ignoring (state) (
                sum without (state) (increase(
                  postgres_ha_route_state_seconds_total{route="rw",session="fresh",state=~"refused|timeout|other"}[3m]))
                or 0 * sum without (state) (postgres_ha_route_state_seconds_total{route="rw",session="fresh"})
              )),
              "scope", "", "pg_cluster") > 0"""),
    record(
        "postgres:write_route_flapping_seconds:increase3m",
        why="""
            A port that alternates between the leader and a standby has several outages, each too short for an alert. They add
            up if the leader had none. The lowest sum of all exporters counts.""",
        expr="""
            min by (service, scope) (
              (
                ha_unavailable_seconds_total{service="postgres_rw"}
                - min_over_time(ha_unavailable_seconds_total{service="postgres_rw"}[3m])
              )
              * (ha_outages_total - min_over_time(ha_outages_total{service="postgres_rw"}[3m])
                >= bool scalar(postgres:repeated_route_outages))
              and on (job, instance, scope) ha_service_up{service="postgres"} == 1
              and on (job, instance, scope) changes(ha_unavailable_seconds_total{service="postgres"}[3m]) == 0
            )"""),
    alert(
        "PostgresWriteRouteDown", P0, labels={"pg_cluster": "{{ $labels.scope }}"},
        when="the leader is up, but the write port has failed for 30 s",
        why="Clients cannot write, and no failover will help, because the leader is healthy.",
        expr="""
            postgres:route_outage_seconds:fresh{service="postgres_rw"}
            > scalar(postgres:route_patience_seconds)
            unless on (scope) postgres:write_route_wrong_role_seconds:increase3m""",
        summary="""
            {{ $labels.scope }}: clients have been unable to reach the leader for {{ $value | humanizeDuration }}"""
        + cluster_cause("PostgresWriteRoute.+", "cause!='write_port_astray'", others="pooler_unreadable", label="scope"),
        description="""
            A member accepts writes, but new sessions through the write port fail. The database is up, and the route to
            it is down. Check the proxy or pooler at that port.""",
        dashboard=FAILOVER, of="scope", covered_by=AWAITED),

    alert(
        "PostgresWriteRouteReadOnly", P0, labels={"pg_cluster": "{{ $labels.scope }}"},
        when="the write port has led to a read-only member for 30 s",
        why="Clients can connect, so their health checks pass, but their writes fail.",
        expr=f"""
            (
              postgres:route_outage_seconds:fresh{{service="postgres_rw"}} > scalar(postgres:route_patience_seconds)
              or postgres:write_route_flapping_seconds:increase3m >= on (scope) group_left () ({halved_while_firing(
                  "PostgresWriteRouteReadOnly", "scope", "postgres:blocked_clients_seconds", "ha_outages_total")})
            )
            and on (scope) postgres:write_route_wrong_role_seconds:increase3m""",
        summary="""
            {{ $labels.scope }}: the write port has led to a read-only member for {{ $value | humanizeDuration }}""",
        description="""
            A member accepts writes, but new sessions through the write port reach one that does not: clients get
            "read-only transaction". A few seconds of this are normal after a change of leader; this has lasted
            longer. Compare the server to which that port leads with the leader on the status page.""",
        dashboard=FAILOVER, of="scope"),

    *failing_again(FILE),
    often_down(FILE, "PostgresOftenDown", P0, {OUTAGES: "pg_cluster"}, "pg_cluster",
               outages_of="the leader, the write port or the application"),
    fails_often(FILE, "pg_cluster", {f"{OUTAGES}|PostgresOftenDown|PostgresReadRouteDown": "pg_cluster"}),

    alert(
        "PostgresClientsBlocked", P0,
        when="""
            the leader is up, but clients have been stuck behind a lock or in a pool, or have failed, for 60 s of the last
            three minutes""",
        why="The other alerts on outages mean that the exporter's own requests fail. Here they succeed.",
        expr="max by (pg_cluster) (fresh(postgres_ha_clients_blocked_seconds)) >= " + halved_while_firing(
            "PostgresClientsBlocked", "pg_cluster", "postgres:blocked_clients_seconds", "postgres_ha_clients_blocked_seconds"),
        summary="{{ $labels.pg_cluster }}: clients have waited or failed for {{ $value | humanizeDuration }}"
        + blocker(otherwise=cluster_cause("PostgresClientsBlocked", others="lock_queue|pool_exhausted")),
        description="""
            The leader accepts writes, but clients queue behind a lock, get no connection, or fail with the application's
            identity""" + all_causes(causes("postgres", "pg_cluster")) + """.
            The exporter's status page shows the details and what to do.""",
        dashboard=HEALTH, of="pg_cluster",
        covered_by={"PostgresNoLeader|PostgresPromoteByHand|PostgresWriteRouteDown": "pg_cluster"}),

    define("postgres:read_ports", 'group by (pg_cluster, target_site) (postgres_ha_route_state_seconds_total{route="ro"})'),
    record(
        "postgres:read_port_site",
        expr="""
            postgres:read_ports and on (pg_cluster, target_site) postgres_ha_member_writable == 1
            or on (pg_cluster) postgres:read_ports"""),
    alert(
        "PostgresReadRouteDown", P2, for_="90s", labels={"pg_cluster": "{{ $labels.scope }}"},
        why="The port on the leader's site counts, if it has one. A port that was lost with its site is a detail of SiteDown.",
        expr="""
            postgres:route_outage_seconds:fresh{service="postgres_ro"}
            unless on (scope) label_join(
              postgres:read_port_site and on (target_site) ALERTS{alertname="SiteLost"}, "scope", "", "pg_cluster")""",
        summary="""
            {{ $labels.scope }}: the read port{{ with printf "postgres:read_port_site{pg_cluster=%q,target_site!='local'}"
            $labels.scope | query }} on site {{ first . | label "target_site" }}{{ end }} has not led to a standby for {{ $value |
            humanizeDuration }}""",
        description="""
            New sessions through the read port fail or reach the primary. Writes are unaffected. Usually no standby is
            healthy: check for a missing standby first, then check HAProxy.""",
        dashboard=HEALTH, of="scope"),

    define(
        "postgres:archive_fed",
        why="""
            A standby that has neither streamed nor led for a day is fed from the archive (restore_command). It is
            always some files behind, and only PostgresRpoAtRisk applies to it. The exporter knows if it should stream.""",
        expr=f"""
            max by (pg_cluster, target_site, member) (
              max_over_time(postgres_ha_replication_receiver_streaming[1d])) == 0
            unless on (pg_cluster, target_site, member)
            max_over_time(postgres_ha_member_writable[1d]) == 1
            unless on (pg_cluster, member) {members_with('cause="data_old",cause_level=~"defect|danger"')}"""),
    record(
        "postgres:replication_lag_seconds:fresh",
        why="""
            An exporter that cannot reach a member overestimates its lag, so an exporter that reaches it takes
            precedence. A member that no exporter reaches is missing, which is another alert.""",
        expr="""
            (
              max by (pg_cluster, target_site, member) (
                fresh(postgres_ha_replication_lag_seconds)
                and postgres_ha_member_up == 1
              )
              or
              max by (pg_cluster, target_site, member) (fresh(postgres_ha_replication_lag_seconds))
              unless on (pg_cluster, target_site, member) postgres_ha_replication_receiver_streaming == 1
            )
            and on (pg_cluster, target_site, member) postgres:member_up:fresh == 1"""),
    record(
        "postgres:unused_broken_standby",
        why="""
            A standby that does not stream, and has had no readers for ten minutes, while another on its site keeps up.
            It does no more harm than a stopped one, and PostgresStandbyMissing reports both.""",
        expr="""
            max by (pg_cluster, target_site, member) (postgres_ha_replication_receiver_streaming) == 0
            and on (pg_cluster, target_site) (
              postgres:replication_lag_seconds:fresh
              <= on (pg_cluster) group_left () min by (pg_cluster) (postgres_ha_replication_lag_objective_seconds)
            )
            and on (pg_cluster, target_site, member) postgres_ha_application_connections
            unless on (pg_cluster, target_site, member)
            max_over_time(postgres_ha_application_connections{application!~"sentinel_exporter|Patroni.*"}[10m]) > 0
            unless on (pg_cluster, member) increase(postgres_ha_route_sessions_total{route="ro"}[10m]) > 0"""),
    record(
        "postgres:lagging_on_purpose",
        why="""
            A standby whose replay was paused raises only a ticket, as long as it receives WAL and no proxy sends it readers. One that
            is fed from the WAL archive, or follows a standby that is, is expected to lag.""",
        expr=f"""group by (pg_cluster, member) (
            postgres:archive_fed or {members_with('cause="replay_paused"')}
            or {members_with('cause="data_old",cause_level="note"')})"""),
    record(
        "postgres:leader_out_of_reach",
        why="No exporter sees the leader or anything else on its site, so it is unknown how far a standby is behind.",
        expr=f"""
            group by (pg_cluster) (label_join({SILENT_LEADERS}, "pg_cluster", "", "scope"))
            unless on (pg_cluster) postgres:leader_up:fresh == 1"""),
    record(
        "postgres:delayed_on_purpose",
        why="A standby with recovery_min_apply_delay may lag by that much in addition to the objective.",
        expr="""
            postgres:replication_lag_seconds:fresh
            - on (pg_cluster, target_site, member) (
              max by (pg_cluster, target_site, member) (postgres_ha_replay_delay_seconds) > 0
            )
            <= on (pg_cluster) group_left ()
            max by (pg_cluster) (postgres_ha_replication_lag_objective_seconds)"""),
    record("postgres:lagging_last_standby",
           f"""group by (pg_cluster, member) ({members_with('cause="data_old",cause_alert="PostgresNoFailoverCandidate"')})""",
           why="PostgresNoFailoverCandidate reports the last standby if it cannot catch up by itself."),
    record(
        "postgres:lag_explained",
        why="""
            Another page, such as PostgresSiteWithoutStandby, reports the standbys of this site or is about to. Or the site or its
            link was lost a moment ago, and its standbys need time to catch up.""",
        expr="""
            group by (pg_cluster, target_site) (
              ALERTS{alertname=~"PostgresSiteWithoutStandby|PostgresNoFailoverCandidate",alertstate="firing"}
              or postgres:standby_page_pending
              or postgres_ha_member_up and on (target_site) ALERTS{alertname=~"SiteLost|SiteLinkDown"})"""),
    alert(
        "PostgresReplicationLag", P1, for_="90s", keep="1m", site=TARGET_SITE,
        when="""
            a standby has been more than `objectives.replication_lag` behind for 90 s; one without readers raises only a ticket if its
            replay was paused, or if it is disconnected while another keeps up""",
        why="""
            Readers get old data, and a failover to this standby would lose writes or wait for their replay. Each `unless` below leaves
            out a lag that is intended, or that another alert reports.""",
        expr=above_objective("PostgresReplicationLag", "pg_cluster, member", "postgres:replication_lag_seconds:fresh",
                             "on (pg_cluster) group_left () max by (pg_cluster) (postgres_ha_replication_lag_objective_seconds)") + """
            unless on (pg_cluster, member) postgres:lagging_on_purpose
            unless on (pg_cluster, member) postgres:lagging_last_standby
            unless on (pg_cluster, target_site, member) postgres_ha_member_diverged == 1
            unless on (pg_cluster, target_site, member) postgres:unused_broken_standby
            unless on (pg_cluster, target_site, member) postgres:delayed_on_purpose
            unless on (pg_cluster) postgres:leader_out_of_reach""",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $value | humanizeDuration }} behind the leader"
        + member_cause("PostgresReplicationLag", others="lower_limits"),
        description="""
            What this standby""" + ON_SITE + """ has replayed is older than the objective allows.
            Reads from it are outdated, and a failover to it would lose writes or take long. Check whether it
            receives WAL (link, slot) or only replays it too slowly (a long query, I/O).""",
        dashboard=HEALTH, of="pg_cluster",
        covered_by=WITHOUT_LEADER | {"postgres:lag_explained": ON_ITS_SITE}),

    record(
        "postgres:healthy_members:count",
        why="""
            Members that respond and are not known to be unhealthy. A WAL receiver whose state the exporter may not read
            counts as healthy. The candidates of an only member are standbys that are not configured.""",
        expr="""
            1 + max by (pg_cluster, target_site) (fresh(postgres_ha_patroni_failover_candidates) > 0)
            and on (pg_cluster) count by (pg_cluster) (postgres:member_up:fresh) == 1
            or count by (pg_cluster, target_site) (
              postgres:member_up:fresh == 1
              unless on (pg_cluster, target_site, member) (
                max by (pg_cluster, target_site, member) (
                  postgres_ha_replication_receiver_streaming) == 0
                unless on (pg_cluster, target_site, member) postgres:archive_fed
              )
              unless on (pg_cluster, target_site, member)
              max by (pg_cluster, target_site, member) (postgres_ha_member_diverged) == 1
              unless on (pg_cluster, target_site, member)
              max by (pg_cluster, target_site, member) (postgres_ha_member_foreign) == 1
            )
            or 0 * max by (pg_cluster, target_site) (postgres_ha_expected_members)"""),
    define(
        "postgres:unmonitored_sites",
        why="The sites for whose servers an exporter has no usable address.",
        expr="""
            group by (pg_cluster, target_site) (label_replace(label_replace(
              fresh(ha_cause_info{service="postgres",cause="site_not_monitored"}),
              "pg_cluster", "$1", "scope", "(.+)"), "target_site", "$1", "who", "site (.+)"))"""),
    define(
        "postgres:former_leader_sites",
        why="After a takeover, their members must stay stopped. PostgresStandbyMissing reports them, and nothing pages.",
        expr="""
            group by (pg_cluster, target_site) (label_join(label_join(
              ha_cause_info{service="postgres",cause="former_leader_site"}, "pg_cluster", "", "scope"), "target_site", "", "who"))"""),
    record(
        "postgres:sites_without_standby",
        why="""
            The sites without a healthy member. The leader may still stream to a member that no exporter reaches. Patroni gives the
            standby's session the member's name.""",
        expr=f"""
            max by (pg_cluster, target_site) (postgres_ha_expected_members) > 0
            and on (pg_cluster, target_site) postgres:healthy_members:count == 0
            unless on (pg_cluster, target_site) postgres:former_leader_sites
            unless on (pg_cluster, target_site) (
              postgres:member_up:fresh == 0
              and on (pg_cluster, member) label_replace(
                {with_own('postgres_ha_replication_sender_state{state="streaming"}', "standby")} == 1,
                "member", "$1", "standby", "(.+)")
            )
            unless on (pg_cluster, target_site) {only_out_of_reach("PostgresSiteWithoutStandby")}"""),
    record(
        "postgres:own_replicas",
        why="""
            The leader's Patroni cluster may span two sites with one member on each. Replicas of a standby cluster do
            not count.""",
        expr="""
            max by (pg_cluster) (
              postgres_ha_patroni_role{role=~"replica|sync_standby|quorum_standby"} == 1
              unless on (pg_cluster, target_site) postgres_ha_patroni_role{role="standby_leader"} == 1
            )
            unless on (pg_cluster) label_join(ha_cause_info{cause="former_leader_site"}, "pg_cluster", "", "scope")"""),
    record(
        "postgres:sites_expecting_standby",
        why="A site should have several members, or its only member has streamed to a standby that is not configured.",
        expr=f"""
            max by (pg_cluster, target_site) (postgres_ha_expected_members) > 1
            or
            max by (pg_cluster, target_site) (postgres_ha_expected_members) and on (pg_cluster) {members_with('cause="standby_gone"')}"""),
    define(
        "postgres:failover_candidates:fresh",
        why="""
            Candidates on the leader's site, if it should have more than one member or if members of other sites are
            eligible.""",
        expr="""
            max by (pg_cluster, target_site) (fresh(postgres_ha_patroni_failover_candidates))
            and on (pg_cluster, target_site) fresh(postgres_ha_member_writable) == 1
            and on (pg_cluster, target_site) (
              postgres:sites_expecting_standby
              or
              postgres_ha_expected_members and on (pg_cluster) (postgres:own_replicas unless on (pg_cluster) postgres:sites_without_standby)
            )"""),
    record(
        "postgres:member_lost_timestamp_seconds",
        why="A page on a diverged member or on lost data has begun at this time, or is about to. That member is no standby.",
        expr="""
            max by (pg_cluster) (
              began(ALERTS{alertname="PostgresMemberDiverged",alertstate="firing"}[10m])
              or postgres:divergence_page_pending or postgres:loss_reported)"""),
    alert(
        "PostgresNoFailoverCandidate", P1, for_="2m", keep="1m", site=TARGET_SITE,
        when="no standby on the leader's site has been able to replace it for 2 minutes",
        why="The next failure of the leader would last until an operator repairs it.",
        expr="postgres:failover_candidates:fresh == 0",
        summary="{{ $labels.pg_cluster }}: no standby" + ON_SITE + " can be promoted"
        + cluster_cause("PostgresNoFailoverCandidate", "who!=''"),
        description="""
            The cluster is up, but if the leader failed now, no standby on its site could replace it. Each is down, disconnected,
            too far behind, or not eligible. The status page shows the reason.""",
        dashboard=FAILOVER, of="pg_cluster",
        covered_by=WITHOUT_LEADER | {"postgres:member_lost_timestamp_seconds": Together("pg_cluster")}),

    *weakened("Postgres", "postgres", "postgres", "pg_cluster",
              {f"{POSTGRES_PARTS}|SiteLost": "pg_cluster", "SiteLinkDown": Together()}),

    alert(
        "PostgresStandbyMissing", P2, for_="2m", site=TARGET_SITE,
        expr="""
            (
              max by (pg_cluster, target_site) (postgres_ha_expected_members)
              - on (pg_cluster, target_site) postgres:healthy_members:count
            ) > 0
            and on (pg_cluster) postgres:leader_up:fresh == 1
            unless on (pg_cluster, target_site) postgres:sites_without_standby
            unless on (pg_cluster, target_site) postgres:failover_candidates:fresh == 0""",
        summary="""
            {{ $labels.pg_cluster }}: {{ $value }} {{ if eq $value 1.0 }}member is{{ else }}members are{{ end }}
            missing""" + ON_SITE
        + cluster_cause("PostgresStandbyMissing", "who!~'|site .+'", others="diverged|data_old"),
        description="""
            Fewer members than expected respond, follow the leader and share its history. Find out which member is missing, and
            why it does not follow.""",
        dashboard=HEALTH, of="pg_cluster", covered_by=OUT_OF_REACH),

    record(
        "postgres:sites_never_polled", why="PostgresSiteNotMonitored reports a site on which no exporter polls a member.",
        expr="postgres:unmonitored_sites unless on (pg_cluster, target_site) postgres:member_up:fresh"),
    alert(
        "PostgresSiteWithoutStandby", P1, for_="2m", keep="90s", site=TARGET_SITE,
        when="no member of a site has followed the leader for 2 minutes",
        why="That site's copy grows older, so it could not replace the leader's site without losing data.",
        expr="""
            postgres:sites_without_standby and on (pg_cluster) postgres:leader_up:fresh == 1
            unless on (pg_cluster, target_site) postgres:sites_never_polled""",
        summary="""
            {{ $labels.pg_cluster }}: no member""" + ON_SITE + """ follows the leader, {{ $value }}
            expected""",
        description="""
            The leader on the other site is up, but no member on this site responds, follows it and shares its history.
            If the leader's site were lost now, all writes since then would be lost with it. Check the link between the sites, then
            the members on this site.""",
        dashboard=HEALTH, of="pg_cluster",
        covered_by=WITHOUT_LEADER | OUT_OF_REACH | {"PostgresMemberDiverged|postgres:divergence_page_pending": Together(ON_ITS_SITE)}),

    record(
        "postgres:site_prospective_loss_seconds:fresh",
        why="""
            A site loses what its best member lacks. An exporter that reaches the member takes precedence over one that
            does not.""",
        expr="""
            min by (pg_cluster, target_site) (
              max by (pg_cluster, target_site, member) (
                fresh(postgres_ha_prospective_loss_seconds)
                and postgres_ha_member_up == 1
              )
              or
              0 * max by (pg_cluster, target_site, member) (
                postgres_ha_replication_receiver_streaming == 1
                and on (pg_cluster, target_site, member) postgres_ha_prospective_loss_seconds
              )
              or
              max by (pg_cluster, target_site, member) (fresh(postgres_ha_prospective_loss_seconds))
            )"""),
    define(
        "postgres:rpo_objective_seconds",
        expr="""
            max by (pg_cluster) (label_join(
              ha_rpo_objective_seconds{service="postgres"}, "pg_cluster", "", "scope"))"""),
    record("postgres:sites_with_unknown_loss",
           f"group by (pg_cluster, target_site) {only_out_of_reach('PostgresRpoAtRisk')} or postgres:former_leader_sites",
           why="The sites with a member that only the exporter cannot reach, and the site of a former leader."),
    record(
        "postgres:loss_beyond_rpo_seconds",
        why="The loss that exceeds the RPO. Once the alert fires, it lasts until half of the RPO, or for five minutes below it.",
        expr=above_objective("PostgresRpoAtRisk", "pg_cluster, target_site", "postgres:site_prospective_loss_seconds:fresh",
                             "on (pg_cluster) group_left () postgres:rpo_objective_seconds")),
    alert(
        "PostgresRpoAtRisk", P1, for_="90s", keep="1m", site=TARGET_SITE,
        when="a failover to a site would lose more than the RPO",
        why="The site's best standby counts. A loss that is only unknown, because a server is out of reach, has other alerts.",
        expr="""
            postgres:loss_beyond_rpo_seconds
            unless on (pg_cluster, target_site) postgres:sites_with_unknown_loss
            unless on (pg_cluster) postgres:leader_out_of_reach""",
        summary="""
            {{ $labels.pg_cluster }}: a failover to site {{ $labels.target_site }} now would lose {{ $value |
            humanizeDuration }} of writes""",
        description="""
            The best standby of this site lacks more of what the leader wrote than the recovery point objective
            allows. Nothing is lost yet. Do not fail over to this site unless the leader is gone for good. Repair
            the replication stream first.""",
        dashboard=FAILOVER, of="pg_cluster",
        covered_by=WITHOUT_LEADER | OUT_OF_REACH | WITHOUT_STANDBY | {
            "PostgresNoFailoverCandidate": ON_ITS_SITE,
            "PostgresReplicationLag|PostgresMemberDiverged":
                Together(ON_ITS_SITE, age="postgres:site_prospective_loss_seconds:fresh", age_by=ON_ITS_SITE)}),

    alert(
        "PostgresMemberDiverged", P1, for_="90s", keep="105s", site=TARGET_SITE,
        when="a member has WAL that the leader never had",
        why="That member cannot follow the leader, and may hold the only copy of some commits.",
        expr="""
            max by (pg_cluster, target_site, member) (
              fresh(postgres_ha_member_ahead_bytes)
              and postgres_ha_member_diverged == 1
            )""",
        summary="""
            {{ $labels.pg_cluster }}/{{ $labels.member }}: has {{ $value | humanize1024 }}B of WAL that the leader
            never had""",
        description="""
            Its history has diverged from the leader's. It cannot follow the leader without discarding that WAL,
            which may be the only copy of acknowledged commits. Pause any failover manager, and copy the rows before the member
            is rewound.""",
        dashboard=FAILOVER, of="pg_cluster", covered_by=WITHOUT_LEADER | {"postgres:loss_reported": Together("pg_cluster")}),

    define("postgres:canary_up:fresh", "max by (pg_cluster, target_site, member) (fresh(postgres_ha_canary_up))"),
    define("postgres:refusing_standbys", members_with('cause_alert="PostgresSessionsRefused"')),
    define(
        "postgres:lately_refusing_standbys",
        why="A standby may refuse some sessions and let others hang, so that neither fault lasts long enough for its alert.",
        expr=members_with('cause_alert="PostgresSessionsRefused"', within="75s") + " and on (pg_cluster, member) postgres_ha_member_up == 1"),
    alert(
        "PostgresSessionsRefused", P1, for_="90s", keep="1m", site=TARGET_SITE,
        when="a standby has refused new sessions for 90 s",
        why="Its open sessions still work, but it serves no new reader, and might serve no client after a failover.",
        expr="postgres:canary_up:fresh == 0 and on (pg_cluster, member) (postgres:refusing_standbys or postgres:lately_refusing_standbys)",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: this standby refuses new sessions"
        + member_cause("PostgresSessionsRefused"),
        description="""
            Its open sessions work, so a health check that keeps its session does not notice this. New readers fail, and so would
            all clients after a failover to it. Read the error in its log.""",
        dashboard=HEALTH, of="pg_cluster", covered_by=DURING_OUTAGE),
    alert(
        "PostgresHungPostmaster", P1, for_="90s", keep="1m", site=TARGET_SITE,
        when="a member has accepted no new sessions for 90 s",
        why="Its open sessions still work, so a failover manager may take it for healthy.",
        expr="""
            max by (pg_cluster, target_site, member) (postgres_ha_canary_session_duration_seconds)
            and on (pg_cluster, target_site, member) postgres:canary_up:fresh == 0
            and on (pg_cluster, target_site, member) postgres:member_up:fresh == 1
            unless on (pg_cluster, member) postgres:refusing_standbys""",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: new sessions fail"
        + member_cause("PostgresHungPostmaster", others="new_sessions"),
        description="""
            The server responds to existing sessions but accepts no new ones. A health check that keeps its session does not
            notice this. Try to open a new session yourself.""",
        dashboard=HEALTH, of="pg_cluster", covered_by=DURING_OUTAGE),

    record(
        "postgres:etcd_healthy:count",
        why="A member is healthy if it has a quorum and can commit.",
        expr="""
            sum by (pg_cluster, target_site) (
              max by (pg_cluster, target_site, endpoint) (
                (postgres_ha_etcd_healthy or postgres_ha_etcd_up)
                and time() - timestamp(postgres_ha_etcd_up) < scalar(postgres:freshness_seconds)
              )
            )"""),
    record(
        "postgres:sites_without_quorum", why="No etcd member on the site is healthy. PostgresDcsAlarm reports an alarm.",
        expr="""
            postgres:etcd_healthy:count == 0 unless postgres:former_leader_sites
            unless on (pg_cluster, target_site) postgres_ha_etcd_alarms > 0"""),
    alert(
        "PostgresDcsWithoutQuorum", P1, for_="90s", keep="1m", site=TARGET_SITE,
        when="etcd has had no quorum for 90 s",
        why="""
            Patroni can then promote no member. If no member responds to the exporter while Patroni still reaches etcd, only the
            exporter's connection is broken.""",
        expr="""
            postgres:sites_without_quorum
            unless on (pg_cluster, target_site) (
              max by (pg_cluster, target_site) (postgres_ha_etcd_up) == 0
              and on (pg_cluster, target_site)
              max by (pg_cluster, target_site) (
                changes(postgres_ha_patroni_dcs_last_seen_timestamp_seconds[2m])) > 0
            )""",
        summary="{{ $labels.pg_cluster }}: etcd" + ON_SITE + " has no quorum"
        + cluster_cause("PostgresDcsWithoutQuorum", "who=''"),
        description="""
            No etcd member can commit: a majority is down, or none responds. Unless failsafe_mode is on, Patroni's leader
            steps down after about ttl seconds. No member can be promoted until etcd is back.
            The status page and the runbook say what to start.""",
        dashboard=HEALTH, of="pg_cluster",
        covered_by=WITHOUT_LEADER | {"postgres:outage_page_pending": "pg_cluster"} | OUT_OF_REACH | WITHOUT_STANDBY),
    alert(
        "PostgresDcsAlarm", P1, for_="90s", keep="1m", site=TARGET_SITE,
        when="etcd has accepted no writes for 90 s because of an alarm",
        why="Patroni must write to etcd to keep or move the leader lock, and an alarm stays until an operator clears it.",
        expr="postgres:etcd_healthy:count == 0 and on (pg_cluster, target_site) postgres_ha_etcd_alarms > 0",
        summary="{{ $labels.pg_cluster }}: etcd has raised an alarm and accepts no writes" + ON_SITE,
        description="""
            No member can be promoted until the alarm is disarmed. `etcdctl alarm list` names it. For NOSPACE, compact and
            defragment etcd first.""",
        dashboard=HEALTH, of="pg_cluster",
        covered_by=WITHOUT_LEADER | {"postgres:outage_page_pending": "pg_cluster"} | OUT_OF_REACH),

    alert(
        "PostgresDcsMemberDown", P2, for_="5m", site=TARGET_SITE,
        expr="""
            (
              max by (pg_cluster, target_site) (postgres_ha_etcd_endpoints)
              - on (pg_cluster, target_site) (postgres:etcd_healthy:count > 0)
            ) > 0""",
        summary="""
            {{ $labels.pg_cluster }}: {{ $value }} etcd {{ if eq $value 1.0 }}member is{{ else }}members are{{ end
            }} unhealthy""" + ON_SITE,
        description="""
            etcd still has a quorum, but fewer healthy members than configured. Of three, one more failure makes
            Patroni's leader step down. Bring the member back before you change anything else.""",
        dashboard=HEALTH, of="pg_cluster"),

    record(
        "postgres:connections:ratio",
        why="The runbook of PostgresConnectionsNearLimit reads it. Only superusers can use the reserved connections.",
        expr="""
            sum by (pg_cluster, target_site, member) (
              max by (pg_cluster, target_site, member, state) (postgres_ha_connections)
            )
            / on (pg_cluster, target_site, member) (
              max by (pg_cluster, target_site, member) (postgres_ha_max_connections)
              - max by (pg_cluster, target_site, member) (postgres_ha_reserved_connections)
            )"""),

    record("postgres:slow_archivers", f"""group by (pg_cluster, member) ({members_with('cause="archiving_slow"')})"""),
    record(
        "postgres:unarchived_seconds",
        why="""
            How long no WAL has been archived. A command that hangs reports no failure, so waiting files count as well. If no file was
            ever archived, they also give the duration. A backlog that the archiver is working on is a ticket.""",
        expr="""
            max by (pg_cluster, target_site, member) (postgres_ha_archiver_waiting_seconds) > 0
            and on (pg_cluster, target_site, member) postgres_ha_archiver_last_failure_timestamp_seconds
            unless on (pg_cluster, target_site, member) postgres_ha_archiver_last_success_timestamp_seconds
            or
            time() - (
              max by (pg_cluster, target_site, member) (
                postgres_ha_archiver_last_success_timestamp_seconds)
              < max by (pg_cluster, target_site, member) (
                postgres_ha_archiver_last_failure_timestamp_seconds)
              or (
                max by (pg_cluster, target_site, member) (
                  postgres_ha_archiver_last_failure_timestamp_seconds)
                unless max by (pg_cluster, target_site, member) (
                  postgres_ha_archiver_last_success_timestamp_seconds)
              )
            )
            or max by (pg_cluster, target_site, member) (postgres_ha_archiver_waiting_seconds)
              > scalar(postgres:archiver_patience_seconds)
            unless on (pg_cluster, member) postgres:slow_archivers"""),
    alert(
        "PostgresArchiverFailing", P1, for_="5m", keep="90s", site=TARGET_SITE,
        when="archiving WAL has failed or hung for 5 minutes",
        why="""
            WAL that is not archived cannot be restored, and fills the disk. Only the leader counts, because a former leader keeps
            reporting its last failure.""",
        expr="""
            postgres:unarchived_seconds
            and on (pg_cluster, target_site, member) postgres_ha_archiver_enabled == 1
            and on (pg_cluster, target_site, member) postgres:member_writable:fresh == 1""",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: no WAL archived for {{ $value | humanizeDuration }}",
        description="""
            Attempts to archive WAL fail or hang, and none has succeeded since. Restores cannot go beyond that
            point, and pg_wal grows until the disk is full, which stops the leader.
            Fix the error in PostgreSQL's log, and delete nothing in pg_wal.""",
        dashboard=HEALTH, of="pg_cluster", covered_by=WITHOUT_LEADER | {"postgres:cut_off": Together()}),

    alert(
        "PostgresSlotRetention", P2, for_="10m", site=TARGET_SITE,
        why="max_slot_wal_keep_size may be below the objective, so a share of that limit counts as well.",
        expr="""
            max by (pg_cluster, target_site, member, slot) (postgres_ha_slot_retained_bytes)
            > on (pg_cluster) group_left ()
            max by (pg_cluster) (postgres_ha_slot_retained_objective_bytes)
            or max by (pg_cluster, target_site, member, slot) (
              postgres_ha_slot_retained_bytes
              > (postgres_ha_slot_retained_bytes + postgres_ha_slot_safe_bytes) * scalar(postgres:slot_limit_ratio))""",
        summary="""
            {{ $labels.pg_cluster }}/{{ $labels.member }}: slot {{ $labels.slot }} holds back {{ $value |
            humanize1024 }}B of WAL""",
        description="""
            The reader of this slot has stopped, or is too slow. pg_wal grows until the disk is full, or until the
            slot reaches its limit and is dropped; its standby must then be rebuilt.""",
        dashboard=HEALTH, of="pg_cluster"),

    alert(
        "PostgresOldTransaction", P2, for_="5m", site=TARGET_SITE,
        why="A transaction that other sessions keep waiting for counts at any age.",
        expr="""
            time() - min by (pg_cluster, target_site, member) (
              max by (pg_cluster, target_site, member) (
                postgres_ha_oldest_transaction_start_timestamp_seconds)
              or label_replace(
                max by (pg_cluster, target_site, member) (
                  postgres_ha_oldest_prepared_transaction_start_timestamp_seconds),
                "of", "prepared", "", "")
            )
            > on (pg_cluster) group_left ()
            max by (pg_cluster) (postgres_ha_oldest_transaction_objective_seconds)
            or max by (pg_cluster, target_site, member) (
              postgres_ha_lock_blocker_transaction_seconds or postgres_ha_lock_queue_seconds)
            unless on (pg_cluster, target_site, member) postgres_ha_lock_queue_seconds < scalar(postgres:blocked_clients_seconds)""",
        summary="""
            {{ $labels.pg_cluster }}/{{ $labels.member }}: a transaction has been open for {{ $value |
            humanizeDuration }}""" + blocker(),
        description="""
            While it is open, VACUUM removes no row that has died since, tables bloat, and its locks remain.
            Usually a session is idle in transaction, or a prepared transaction was never committed. Find its owner
            before you end it.""",
        dashboard=HEALTH, of="pg_cluster"),

    alert(
        "PostgresWraparoundApproaching", P2, for_="5m", site=TARGET_SITE,
        why="The limit follows autovacuum_freeze_max_age, because every database reaches that age in normal operation.",
        expr="""
            max by (pg_cluster, target_site, member, kind) (postgres_ha_wraparound_used_ratio)
            > max by (pg_cluster, target_site, member, kind) (
              postgres_ha_wraparound_vacuum_ratio
              + (1 - postgres_ha_wraparound_vacuum_ratio) * scalar(postgres:wraparound_margin_ratio))""",
        summary="""
            {{ $labels.pg_cluster }}/{{ $labels.member }}: {{ $value | humanizePercentage }} of the {{ $labels.kind }}
            IDs are used""",
        description="""
            VACUUM does not freeze old rows fast enough, or cannot. The server stops accepting writes just before 100%. Look
            for an old transaction or an abandoned replication slot, then vacuum the oldest tables.""",
        dashboard=HEALTH, of="pg_cluster"),

    alert(
        "PostgresSequenceRunningOut", P2, for_="5m",
        expr="max by (pg_cluster, sequence) (postgres_ha_sequence_used_ratio) >= scalar(postgres:sequence_used_ratio)",
        summary="""
            {{ $labels.pg_cluster }}: sequence {{ $labels.sequence }} has used {{ $value | humanizePercentage }} of its
            values""",
        description="""
            Inserts fail at 100%. Plan to change the column and its sequence to bigint, which locks the table while it is
            rewritten.""",
        dashboard=HEALTH, of="pg_cluster"),

    alert(
        "PostgresPendingRestart", P3, for_="15m", site=TARGET_SITE,
        expr="max by (pg_cluster, target_site, member) (postgres_ha_patroni_pending_restart) == 1",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: a restart is pending",
        description="""
            A changed setting takes effect only after a restart, so members may run with different settings.
            The runbook has the order of the restarts.""",
        dashboard=HEALTH, of="pg_cluster"),

    *JUDGED,

    # Blindness: the state is unknown.

    define(
        "postgres:leader_elsewhere",
        why="""
            An exporter that monitors only standbys cannot judge writes. That is expected as long as a standby responds.""",
        expr="""
            label_replace(label_replace(
              max by (pg_cluster) (postgres_ha_leader_elsewhere) == 1
              and on (pg_cluster) postgres:member_up:fresh == 1,
              "scope", "$1", "pg_cluster", "(.+)"), "service", "postgres", "", "")"""),
    record(
        "postgres:without_verdict",
        why="""
            Services that are monitored (ha_look_interval_seconds is always present) but whose state is unknown. A route that
            has never admitted the exporter is a ticket.""",
        expr="""
            max by (service, scope) (ha_look_interval_seconds{service=~"postgres|postgres_r."})
            unless on (service, scope) postgres:service_up:fresh
            unless on (service, scope) postgres:leader_elsewhere
            unless on (service, scope) (
              label_replace(ha_cause_info{cause="route_unverified",who=~"write.+"}, "service", "postgres_rw", "", "")
              or label_replace(ha_cause_info{cause="route_unverified",who=~"read.+"}, "service", "postgres_ro", "", "")
            )"""),
    record(
        "postgres:unseen_members:count",
        why="The states of the members that do not respond.",
        expr="""
            count by (pg_cluster, state) (
              max by (pg_cluster, member, state) (
                postgres_ha_member_state{state!~"primary|read_only|standby"}) == 1)"""),
    define("postgres:leader_behind_link", f"{SILENT_LEADERS} and on (target_site) {LINK_DOWN}",
           why="The leader is on a site that SiteLinkDown reports."),
    alert(
        "PostgresNobodyLooking", P1, for_="90s", keep="1m", labels={"pg_cluster": "{{ $labels.scope }}"},
        when="the state of a cluster has been unknown for 90 s",
        why="An outage would go unnoticed. PostgresDataLost reports a leader that has lost the exporter's database.",
        expr="""
            max by (scope) (postgres:without_verdict)
            unless on (scope) (
              fresh(ha_cause_level_info{cause_alert="PostgresDataLost",cause=~"role_gone|size_collapsed"})
              unless on (scope) ha_cause_level_info{cause_alert="PostgresNobodyLooking"})""",
        summary="{{ $labels.scope }}: " + IF_STANDBYS_ARE_DOWN + """the standby is down{{ else }}unknown state
            of{{ range $i, $unknown := printf "postgres:without_verdict{scope=%q}" $labels.scope |
            query | sortByLabel "service" }}{{ if $i }} and{{ end }} {{ $unknown.Labels.service |
            reReplaceAll "postgres_rw" "the write port" | reReplaceAll "postgres_ro" "the read port" }}{{ end }}{{ end }}"""
        + deciding_cause(FAILED_POLLS, ".+", otherwise="""{{ range printf "postgres:unseen_members:count{pg_cluster=%q}" $labels.scope
            | query | sortByLabel "state" }}; {{ .Value }} {{ if eq .Value 1.0 }}member{{ else }}members{{ end }} {{ .Labels.state
            }}{{ end }}"""),
        description=IF_STANDBYS_ARE_DOWN + """The exporter monitors only standbys, and none accepts its connections. Check on the
            standby's machine whether PostgreSQL runs, and read its log.{{ else }}The exporter runs, but would not notice a failure.
            The database may be healthy. The status page shows the error. Check the exporter's password, pg_hba.conf and the
            network.{{ end }}""",
        dashboard=OVERVIEW, of="scope",
        covered_by=WITHOUT_LEADER | {"postgres:leader_behind_link": "scope",
                                     "postgres:failover_awaited|postgres:cut_off": Together()}),

    alert(
        "PostgresSiteNotMonitored", P1, for_="3m", keep="1m", site=TARGET_SITE,
        when="an exporter has had no usable address for the servers of a configured site for 3 minutes",
        why="One exporter is enough, because lag and loss are known only to an exporter that polls both sites.",
        expr="postgres:unmonitored_sites",
        summary="{{ $labels.pg_cluster }}: an exporter cannot poll the servers of site {{ $labels.target_site }}"
        + cluster_cause("PostgresSiteNotMonitored"),
        description="""
            Their lag or failure may go unnoticed. Each server needs an address that no other site uses, and that the
            exporters of all sites can reach. The status page says what to do.""",
        dashboard=HEALTH, of="pg_cluster",
        covered_by=WITHOUT_LEADER | OUT_OF_REACH | {"PostgresNobodyLooking": "pg_cluster", "PostgresSiteWithoutStandby": ON_ITS_SITE}),

    *no_exporter("Postgres", "postgres-ha", MARKER, "PostgreSQL is"),

    exporter_down("Postgres", "postgres-ha", MARKER, """
        its own site. The view of clients on this exporter's site is missing, and so is the state of the
        link from there."""),

    *needs_attention(FILE, "Postgres", "pg_cluster",
                     covered_by="PostgresWeakened|PostgresStandbyMissing|PostgresSiteWithoutStandby|PostgresLeaderCrashing",
                     never_covered="logins_refused|slot_lost|archiving_slow|replay_paused|checksum_failures|size_collapsed|.+_unverified"
                                   "|acceptance_ahead",
                     # A lost site exceeds the RPO only minutes later.
                     excused="""
                         ha_cause_level_info{cause_alert="PostgresRpoAtRisk"} and on (who)
                         label_replace(ALERTS{alertname=~"SiteLost|SiteLinkDown"}, "who", "site $1", "target_site", "(.+)")"""),

    *exporter_faults("Postgres", MARKER),
    *certificate_expiring("postgres", MARKER),

    labels_renamed(FILE, {
        **dict.fromkeys(("pg_cluster", "target_site", "member"), "postgres_ha_member_up"),
        **dict.fromkeys(("condition", "haproxy", "proxy", "server", "target"), "postgres_ha_condition"),
        **dict.fromkeys(("route", "session"), "postgres_ha_route_state_seconds_total"),
        "state": "postgres_ha_member_state", "endpoint": "postgres_ha_etcd_up", "role": "postgres_ha_patroni_role",
        "application": "postgres_ha_application_connections", "slot": "postgres_ha_slot_retained_bytes",
        "kind": "postgres_ha_incidents_total",
        "sequence": "postgres_ha_sequence_used_ratio", "failed_machine": "ha_failed_machine_info"}),

    define("postgres:leader_start_seconds", """
        postgres_ha_member_start_timestamp_seconds and ignoring (state) fresh(postgres_ha_member_state{state="primary"}) == 1"""),
    name_conflict(
        nothing_shared("postgres_ha_member_info", "pg_cluster", "system_identifier",
                       ("target_site", "member", "server_version", "host", "port", "exported_host", "exported_port")) + """
        or stddev by (pg_cluster) (postgres:leader_start_seconds) > 0
          unless on (pg_cluster) postgres_ha_writable_members > 1
        or """ + overruled_without_proof("postgres", "pg_cluster"),
        "{{ $labels.pg_cluster }}", of="pg_cluster", why="""
            The members of one cluster have the same system identifier. So has a physical copy, but its leader has started at
            another time. An exporter that sees both leaders reports a split brain instead. A dead server counts if it is on its
            exporter's own machine, or if the alert already fires."""),

    alert(
        "PostgresLagUnknown", P2, for_="5m", site=TARGET_SITE,
        why="An exporter that monitors only standbys is not meant to know their lag, and Amazon Aurora hides it.",
        expr=f"""
            max by (pg_cluster, target_site, member) (postgres_ha_member_state{{state="standby"}}) == 1
            and on (pg_cluster, target_site, member) postgres:member_up:fresh == 1
            and on (pg_cluster) postgres:leader_up:fresh == 1
            unless on (pg_cluster, target_site, member) postgres:replication_lag_seconds:fresh
            unless on (pg_cluster, target_site, member) postgres_ha_member_diverged == 1
            unless on (pg_cluster, member) {members_with('cause="lag_hidden"', within="2m")}
            unless on (pg_cluster, target_site, member) (
              postgres_ha_member_up and on (job, instance, pg_cluster) postgres_ha_leader_elsewhere == 1)""",
        summary="{{ $labels.pg_cluster }}/{{ $labels.member }}: the lag of this standby is unknown",
        description="""
            No exporter reaches both the leader and this standby, or the standby belongs to another cluster. Its lag is
            unknown, and so is the data loss of a failover to it.""",
        dashboard=HEALTH, of="pg_cluster", covered_by={"PostgresSiteNotMonitored": "pg_cluster"}),

    # Events.

    record(
        "postgres:last_failover_timestamp_seconds",
        why="""
            The newest change of leader that any exporter reports, with its names. An exporter that missed the change dates it
            later, so one that observed it takes precedence, and has a minute in which to be scraped.""",
        expr="""
            topk by (service, scope) (1, max by (service, scope, from, to, kind) (
              ha_last_failover_info{service="postgres"}
              * ignoring (from, to, kind) group_left ()
              true_time(ha_last_failover_timestamp_seconds{service="postgres"})
              unless (
                ha_last_failover_info{service="postgres",kind="unseen"}
                and on (scope, from, to) ha_last_failover_info{service="postgres",kind!="unseen"}
                or ha_last_failover_info{kind="unseen"} unless ha_last_failover_info offset 1m
              )
            ))"""),
    record(
        "postgres:crashes:increase1h",
        why="""
            A crash drops every session, even if the recovery is too quick to count as an outage. The rule subtracts instead
            of using increase(), which extrapolates.""",
        expr="""
            max by (service, scope, kind) (label_replace(label_replace(
              postgres_ha_incidents_total{kind="in_place_recovery"}
                - min_over_time(postgres_ha_incidents_total{kind="in_place_recovery"}[1h])
              and time() - true_time(postgres_ha_last_incident_timestamp_seconds)
                < scalar(postgres:event_window_seconds),
              "scope", "$1", "pg_cluster", "(.+)"), "service", "postgres", "", ""))"""),
    alert(
        "PostgresFailover", P2, labels={"pg_cluster": "{{ $labels.scope }}"},
        why="A switchover is intended. It raises no alert, and does not end the alert of an earlier failover.",
        expr="""
            time() - topk by (service, scope) (1,
              max_over_time(postgres:last_failover_timestamp_seconds{kind!="switchover"}[1h]))
            < scalar(postgres:event_window_seconds)""",
        summary="{{ $labels.scope }}: {{ $labels.to }} took over from {{ $labels.from }} ({{ $labels.kind }}) " + AT
        + of_failover(f"(ha_change_outage_seconds unless {LEADER_WAS_OUT_OF_REACH})", "downtime")
        + of_failover("ha_change_lost_seconds", "estimated loss of writes"),
        description="""
            The leader has changed, and no planned switchover was observed""" + all_causes(causes("postgres", only="demoted")) + """.
            Find out why, and whether the old leader follows the new one.""",
        dashboard=FAILOVER, of="scope"),
    alert(
        "PostgresLeaderCrashing", P2, labels={"pg_cluster": "{{ $labels.scope }}"},
        expr="postgres:crashes:increase1h >= scalar(postgres:repeated_crashes)",
        summary="{{ $labels.scope }}: the leader crashed {{ $value }} times within an hour",
        description="Each crash ended all sessions and their open transactions. PostgreSQL's log names the process that died.",
        dashboard=FAILOVER, of="scope"),

    define(
        "postgres:rto_objective_seconds",
        why="""
            Only writes have an objective. The read port is down after every failover in a cluster of two, which
            PostgresReadRouteDown reports.""",
        expr='max by (service, scope) (ha_rto_objective_seconds{service=~"postgres|postgres_rw"})'),
    *last_outage("postgres", 'service=~"postgres.*"', spans_sites=True),
    alert(
        "PostgresRtoMissed", P2, labels={"pg_cluster": "{{ $labels.scope }}"},
        why="It waits while a promotion is asked for, because a site that returns may prove that its leader never stopped.",
        expr=f"max by (scope) {rto_missed('postgres')}",
        summary="""
            {{ $labels.scope }}: clients could not write for at least {{ $value | humanizeDuration }}, longer than
            the objective""",
        description="""
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective. If it is
            ongoing, follow PostgresNoLeader or the alert on the route. This alert is for reporting.""",
        dashboard=FAILOVER, of="scope", covered_by={"PostgresPromoteByHand": "scope"}),

    record(
        "postgres:lost_bytes:low",
        why="""
            The proven loss of the last change of leader, or of a discarded history. The next change replaces it in the
            exporter's series.""",
        expr="""
            max by (pg_cluster, kind) (
              label_replace(label_replace(
                ha_last_failover_lost_low_bytes{service="postgres"}
                and time() - true_time(ha_last_failover_timestamp_seconds)
                  < scalar(postgres:event_window_seconds),
                "pg_cluster", "$1", "scope", "(.+)"), "kind", "failover", "", "")
              or
              postgres_ha_last_incident_lost_low_bytes
              and time() - true_time(postgres_ha_last_incident_timestamp_seconds)
                < scalar(postgres:event_window_seconds)
            )"""),
    record(
        "postgres:lost_seconds:low",
        expr="""
            max by (pg_cluster, kind) (
              label_replace(label_replace(
                ha_last_failover_lost_low_seconds{service="postgres"}
                and time() - true_time(ha_last_failover_timestamp_seconds)
                  < scalar(postgres:event_window_seconds),
                "pg_cluster", "$1", "scope", "(.+)"), "kind", "failover", "", "")
              or
              postgres_ha_last_incident_lost_low_seconds
              and time() - true_time(postgres_ha_last_incident_timestamp_seconds)
                < scalar(postgres:event_window_seconds)
            )"""),
    record(
        "postgres:loss_timestamp_seconds",
        expr="""
            max by (pg_cluster, kind) (
              label_replace(label_replace(
                true_time(ha_last_failover_timestamp_seconds{service="postgres"})
                and (ha_last_failover_lost_low_bytes > 0 or ha_last_failover_lost_low_seconds > 0),
                "pg_cluster", "$1", "scope", "(.+)"), "kind", "failover", "", "")
              or
              true_time(postgres_ha_last_incident_timestamp_seconds)
              and (
                postgres_ha_last_incident_lost_low_bytes > 0 or postgres_ha_last_incident_lost_low_seconds > 0
                or postgres_ha_incidents_total{kind="timeline_regression"})
            )"""),
    record(
        "postgres:lost_bytes:max1h",
        why="The largest loss of the last hour.",
        expr="""
            max_over_time(postgres:lost_bytes:low[1h])
            and on (pg_cluster, kind)
            time() - max_over_time(postgres:loss_timestamp_seconds[1h]) < scalar(postgres:event_window_seconds)"""),
    record(
        "postgres:lost_seconds:max1h",
        expr="""
            max_over_time(postgres:lost_seconds:low[1h])
            and on (pg_cluster, kind)
            time() - max_over_time(postgres:loss_timestamp_seconds[1h]) < scalar(postgres:event_window_seconds)"""),
    record(
        "postgres:lost_seconds:missed",
        expr="postgres:lost_seconds:max1h > on (pg_cluster) group_left () postgres:rpo_objective_seconds"),
    define(
        "postgres:missing_data",
        why="Data that is gone, and neither restored nor accepted, for each database. Its amount is unknown, so the value is 0.",
        expr="""
            0 * group by (pg_cluster, kind, who) (label_replace(label_replace(label_replace(
              fresh(ha_cause_level_info{cause_alert="PostgresDataLost",cause!="writes_lost"}),
              "pg_cluster", "$1", "scope", "(.+)"), "kind", "$1", "cause", "(.+)"), "who", "$1", "who", "(database .+)|.*"))"""),
    define(
        "postgres:timeline_went_back",
        why="An older timeline became the leader again. That proves a loss even if its amount is unknown.",
        expr="""
            0 * (time() - postgres:loss_timestamp_seconds{kind="timeline_regression"} < scalar(postgres:event_window_seconds))"""),
    alert(
        "PostgresDataLost", P1, keep="1m",
        when="""
            confirmed commits were lost within the last hour, a declared database is gone or nearly gone, the last database with
            data was dropped, or the leader is empty or an older copy""",
        why="""
            The next backup or rewind may replace the last copy. A failover to an older timeline is reported once, as a timeline
            regression. The alert on an older copy ends when the exporter stops reporting it.""",
        expr="""
            postgres:lost_bytes:max1h > 0
            unless on (pg_cluster, kind) (
              max_over_time(postgres:loss_timestamp_seconds{kind="failover"}[1h])
              <= on (pg_cluster) group_left () max_over_time(postgres:loss_timestamp_seconds{kind="timeline_regression"}[1h]))
            unless on (pg_cluster, kind) (
              postgres:lost_bytes:max1h{kind="older_data"}
              unless on (pg_cluster) label_replace(ha_cause_level_info{cause="older_data"}, "pg_cluster", "$1", "scope", "(.+)"))
            or postgres:missing_data or postgres:timeline_went_back""",
        summary="""
            {{ $labels.pg_cluster }}: {{ if gt $value 0.0 }}at least {{ $value | humanize1024 }}B of WAL was lost"""
        + in_words("kind", {
                "failover": " (failover)", "in_place_recovery": " (crash)", "restart": " (restart)", "demotion": " (demotion)",
                "split_brain": " (split brain)", "older_data": " (older data came back)",
                "timeline_regression": " (an older timeline became the leader again)"}) + """{{
            range printf "postgres:lost_seconds:missed{pg_cluster=%q,kind=%q}" $labels.pg_cluster $labels.kind |
            query }}, {{ .Value | humanizeDuration }} of writes and more than the objective allows{{ end }}{{ else }}data is
            missing{{ if $labels.who }}""" + one_cause(_quoted("PostgresDataLost", ",who=%q", "", "$labels.pg_cluster $labels.who"))
        + "{{ else }}" + one_cause(_quoted("PostgresDataLost", ",cause=%q", "", "$labels.pg_cluster $labels.kind")) + "{{ end }}"
        + in_words("kind", {"timeline_regression": ": an older timeline became the leader again"}) + "{{ end }}",
        description="""
            A former leader, a standby, the previous volume or a backup may have the only copy. Do not start, rewind, clone or
            replace any of them before you have saved its data, as the runbook describes. If missing data is intended, the status
            page has the values for accept_data_loss (this time) and transient (for good).""",
        dashboard=FAILOVER, of="pg_cluster"),
    alert(
        "PostgresDataMayBeLost", P2, keep="1m", labels={"pg_cluster": "{{ $labels.scope }}"},
        why="It does not wait, because the next rotation of the backups may remove the last copy.",
        expr=declared("PostgresDataMayBeLost"),
        summary="{{ $labels.scope }}: data may be lost" + cluster_cause("PostgresDataMayBeLost", label="scope"),
        description="""
            The exporter cannot tell whether that is intended. Keep the backups until the data's owner has confirmed it. The
            status page has the sizes, and the values for accept_data_loss (this time) and transient (for good).""",
        dashboard=FAILOVER, of="scope"),
]
RULES = with_failed_machine(RULES, "postgres", "5m", {
    "PostgresNoFailoverCandidate": "postgres_ha_expected_members",
    "PostgresStandbyMissing": "postgres_ha_expected_members"})
