"""The rules of alerts/redis-sentinel.yml."""
import functools
from dataclasses import replace

from rule_compiler.dates import firing
from rule_compiler.rule import (FAILOVER, FOR_ALERTMANAGER, HEALTH, OVERVIEW, P0, P1, P2, TARGET_SITE, Alert, Rule, RuleFile, Together,
                                alert, define, in_words, record, threshold)
from rule_sources.between_sites import (CHECKS_PASS, LINK_DOWN, RESPONDS_WITH_ERROR, SERVERS_RESPOND, behind_link, failover_awaited,
                                        page_awaited)
from rule_sources.common import (AT, IS, about_to_fire, all_causes, cause_query, causes, certificate_expiring, event_window,
                                 exporter_down, exporter_faults, freshness, halved_while_firing, labels_renamed, last_outage, name_conflict,
                                 no_exporter, nothing_shared, one_cause, open_outage, rto_missed, same_event, weakened, with_failed_machine,
                                 young_exporters)
from rule_sources.inhibitions import REDIS_DOWN, REDIS_PARTS
from rule_sources.judged import Example, judged
from rule_sources.namesakes import ONLY_DEAD_LOCAL_SERVERS, overruled_without_proof
from rule_sources.undiagnosed import failing_again, fails_often, needs_attention, often_down

FILE = RuleFile(
    "redis-sentinel.yml", group="redis-sentinel", interval="5s", prefix="redis", component="redis", services="redis|redis_rw",
    about="""
Alerts on Redis with Sentinel. Load this file only if you run redis-sentinel-exporter: without it, RedisNoExporter fires.
README.md explains the conventions, and runbooks/ALERT.md what to do.

- `scope` of the shared series is `master_name` of all others: Sentinel's name of the master.
- `site` is `all` on each alert that notifies, because a master and its replicas span the sites.
""")
# This exporter always has one of these series, and no other exporter has them.
MARKER = "redis_sentinel_answering_sentinels or redis_sentinel_replication_lag_objective_bytes"
CONDITION = "redis_sentinel_condition"
OUTAGES = f"{REDIS_DOWN}|RedisLostWithSite"
# The counters of the errors that an outage causes show it for minutes afterwards.
DURING_OUTAGE = {f"{REDIS_DOWN}|RedisSplitBrain": "master_name"}
# The write port may have been on the lost site.
AWAITED = {"SiteFailoverAwaited": Together(age='min by (scope) (ha_open_outage_seconds{service="redis_rw"})', age_by="scope")}
OUT_OF_REACH = {"SiteLost|RedisBehindLink": "master_name"}
SITES_WITH_NODE = 'ha_holder_info{service="redis"}'
WITH_MASTER = "* on (job, instance, node) group_left (master_name) redis:set_of_node"
OF_DEPLOYMENT = "{{ with $labels.deployment }} (deployment {{ . }}){{ end }}"
# The causes for which connected clients may still be served.
NEW_CLIENTS = "no_room|protected_mode|certificate_expired|not_accepting|application_rejected|application_fails|not_monitored"
# A cause that names no server is the obstacle to a failover, unless it is one of these.
OBSTACLE = "ha_cause_info{service='redis',scope=%q,who='',cause!~'often_down|fails_often|unconfirmed'}"


def _by_node(series: str) -> str:
    """The highest value that any exporter has for each node of each master."""
    return f"max by (master_name, node) ({series} {WITH_MASTER})"


def _causes_of(alert_name: str, and_named: str = "") -> str:
    """Quotes the causes that declare this alert, and those of other alerts whose names match `and_named`."""
    return all_causes(causes("redis", "master_name", and_named, and_those_of=alert_name))


def _nodes_with(cause: str = "", alert_name: str = "") -> str:
    """The nodes for which an exporter reports this cause, or one that declares this alert."""
    named = cause and f'fresh(ha_cause_info{{service="redis",cause="{cause}"}})'
    declaring = alert_name and f'fresh(ha_cause_level_info{{cause_alert="{alert_name}"}})'
    return f"""label_replace(label_replace(
        {" or ".join(filter(None, (named, declaring)))}, "node", "$1", "who", "(.+)"), "master_name", "$1", "scope", "(.+)")"""


def _observed(alert_name: str, matchers: str = "") -> str:
    """The end of a summary on one node: the text of its cause that declares this alert."""
    selector = f"ha_cause_level_info{{scope=%q,who=%q,cause_alert='{alert_name}'{matchers}}}"
    return one_cause(cause_query(selector, arguments="$labels.master_name $labels.node"), IS)


def _measured(series: str, words: str) -> str:
    """A sentence with a duration of the alert's failover. It is left out once another change has replaced the figure."""
    query = (f"max({series}{{service='redis',scope=%q}} and on (job, instance, service, scope) "
             "ha_last_failover_info{kind='failover',to=%q})")
    return ('{{ range printf "' + query + '" $labels.scope $labels.to | query }} ' + words
            + " {{ .Value | humanizeDuration }}.{{ end }}")


def _lately_harmful(kind: str, alert_name: str) -> str:
    """A share of rejections near the limit crosses it by chance, which must not end the alert."""
    return f'max_over_time(redis_sentinel_rejections_harmful{{kind="{kind}"}}[5m]) == 1 and on (master_name, node) {firing(alert_name)}'


def _few_writes_rejected(alert_name: str) -> str:
    return f'(redis:harmful_rejections{{kind="writes"}} == 0 unless on (master_name, node) ({_lately_harmful("writes", alert_name)}))'


def _single_burst(name: str, alert_name: str) -> Rule:
    return define(
        name, why="The errors have stopped. If they have already stopped and returned within an hour, the pause no longer counts.",
        expr=f"""
            max by (node, error) (irate(redis_sentinel_node_errors_total[3m])) == 0
            unless on (node, error) changes(ALERTS_FOR_STATE{{alertname="{alert_name}"}}[1h]) > 0""")


ticket = functools.partial(judged, CONDITION)
MASTER, NODE, SENTINEL = {"master_name": "m"}, {"master_name": "m", "node": "n"}, {"deployment": "d", "sentinel": "s"}
JUDGED = [
    ticket(
        "RedisReplicationLag", for_="90s",
        summary="{{ $labels.master_name }}/{{ $labels.node }}: {{ $value | humanize1024 }}B behind its master",
        description="""
            This is more than the objective allows, and has lasted for more than a minute. Reads from this replica
            are outdated, and if it were promoted now, that much would be lost. Check whether the link or the node
            is too slow.""",
        dashboard=HEALTH, of="master_name",
        examples=[Example(NODE, 2097152, "m/n: 2MiB behind its master")]),
    ticket(
        "RedisBacklogTooSmall", for_="15m", has_veto=True,
        summary="{{ $labels.master_name }}: a replica can be disconnected for only {{ $value | humanizeDuration }}",
        description="""
            At the current write rate, the master's backlog covers less time than the objective requires. A replica that
            is disconnected for longer needs a full resynchronisation, which puts load on the master"""
        + _causes_of("RedisBacklogTooSmall") + ".",
        dashboard=HEALTH, of="master_name",
        examples=[Example(MASTER, 30, "m: a replica can be disconnected for only 30s")]),
    ticket(
        "RedisGhostSentinel", for_="10m",
        summary="""
            {{ $labels.master_name }}: {{ $value }} {{ if eq $value 1.0 }}Sentinel is{{ else }}Sentinels are{{ end
            }} unreachable, but still listed""",
        description="""
            All expected Sentinels respond, but they still list others. Sentinels never
            forget each other, and each one counts towards the majority that a failover needs.""",
        dashboard=HEALTH, of="master_name",
        examples=[Example(MASTER, 1, "m: 1 Sentinel is unreachable, but still listed"),
                  Example(MASTER, 2, "m: 2 Sentinels are unreachable, but still listed")]),
    ticket(
        "RedisReplicaListWrong", for_="10m",
        summary="""
            {{ $labels.master_name }}: {{ $value }} {{ $labels.kind }} {{ if eq $value 1.0 }}replica{{ else
            }}replicas{{ end }}""",
        description="""
            ghost: the Sentinels list this replica, but cannot reach it. Whatever Redis gets its address next is made a
            replica and loses its data. unknown: this replica follows the master, but no Sentinel lists it. A
            failover neither promotes nor reconfigures it, unless it is unlisted because of replica-announced no"""
        + _causes_of("RedisReplicaListWrong", "foreign|listed_twice") + ".",
        dashboard=HEALTH, of="master_name",
        examples=[Example(MASTER | {"kind": "ghost"}, 1, "m: 1 ghost replica"),
                  Example(MASTER | {"kind": "unknown"}, 2, "m: 2 unknown replicas")]),
    ticket(
        "RedisConfigMismatch", for_="5m",
        summary="{{ $labels.master_name }}: the Sentinels have different values for {{ $labels.key }}",
        description="""
            SENTINEL SET changes only one Sentinel. In a failover, the settings of the Sentinel that leads it apply. If
            the key is epoch, one Sentinel has missed the last failover. If it is deployment, some configured Sentinels
            know nothing of the others: they started apart, or belong to another deployment.""",
        dashboard=HEALTH, of="master_name",
        examples=[Example(MASTER | {"key": "quorum"}, 1, "m: the Sentinels have different values for quorum")]),
    ticket(
        "RedisSentinelTilt",
        summary="{{ $labels.sentinel }}: this Sentinel went into TILT" + OF_DEPLOYMENT,
        description="""
            Its process was paused for two seconds, or its clock jumped. For 30 s it takes no part in failovers. Its
            host may be overloaded, may have been suspended, or may set its clock in steps.""",
        dashboard=HEALTH,
        examples=[Example(SENTINEL, 1, "s: this Sentinel went into TILT (deployment d)")]),
    ticket(
        "RedisEventsUnheard", for_="5m", has_veto=True,
        summary="{{ $labels.sentinel }}: no events received from this Sentinel" + OF_DEPLOYMENT,
        description="""
            It responds to queries, but the exporter may not subscribe, or its events do not arrive. Without the events
            of any Sentinel, failovers are timed by polling alone, and a SENTINEL FAILOVER may be reported as a failure.""",
        dashboard=HEALTH,
        examples=[Example(SENTINEL, 1, "s: no events received from this Sentinel (deployment d)")]),
    ticket(
        "RedisRdbFailing", for_="5m", has_veto=True,
        summary="{{ $labels.master_name }}/{{ $labels.node }}: cannot save its snapshot",
        description="""
            The last RDB save or AOF rewrite failed. The node's log says whether space, permissions or memory were lacking. With
            stop-writes-on-bgsave-error the master will refuse writes, and full copies for replicas may fail as
            well"""
        + _causes_of("RedisRdbFailing", "rdb") + ".",
        dashboard=HEALTH, of="master_name", covered_by=DURING_OUTAGE,
        examples=[Example(NODE, 1, "m/n: cannot save its snapshot")]),
    ticket(
        "RedisMemoryNearLimit", for_="5m",
        summary="""
            {{ $labels.master_name }}/{{ $labels.node }}: uses {{ $value | humanizePercentage }} of its memory
            limit""",
        description="""
            At the limit, maxmemory-policy decides: keys are evicted, or writes are refused (noeviction, OOM). Find
            out what has grown, or raise maxmemory while the host has memory left"""
        + _causes_of("RedisMemoryNearLimit", "memory") + ".",
        dashboard=HEALTH, of="master_name", covered_by=DURING_OUTAGE,
        examples=[Example(NODE, 0.95, "m/n: uses 95% of its memory limit")]),
    ticket(
        "RedisClientsNearLimit", for_="5m",
        summary="""
            {{ if $labels.sentinel }}Sentinel {{ $labels.sentinel }}{{ else }}{{ $labels.master_name }}/{{ $labels.node }}{{ end
            }}: {{ $value | humanizePercentage }} of the allowed clients are connected""" + OF_DEPLOYMENT,
        description="""
            At maxclients, new connections are refused, including those of health checks and of this exporter"""
        + _causes_of("RedisClientsNearLimit", "no_room") + ".",
        dashboard=HEALTH, of="master_name", covered_by=DURING_OUTAGE,
        examples=[Example(NODE | dict.fromkeys(SENTINEL, ""), 0.95, "m/n: 95% of the allowed clients are connected")]),
    ticket(
        "RedisDataMayBeLost", keep="1m",
        why="It does not wait, because the next snapshot replaces the last copy.",
        summary="{{ $labels.master_name }}/{{ $labels.node }}: lost data{{ if $labels.kind }}: it has evicted keys at maxmemory"
        + "{{ else }} that may have been a cache" + _observed("RedisDataMayBeLost", ",cause!='evicted'") + "{{ end }}",
        description="""
            Unless that is intended, copy its data directory now, before a snapshot or a rewrite replaces the old files. Otherwise the
            status page gives accept_data_loss and, unless the database is inferred, transient. If the whole server is a cache, set
            persistence: none (SENTINEL_PERSISTENCE=none).""",
        dashboard=FAILOVER, of="master_name",
        examples=[Example(NODE | {"kind": "evicted"}, 1, "m/n: lost data: it has evicted keys at maxmemory"),
                  Example(NODE, 1, "m/n: lost data that may have been a cache; it was flushed",
                          ['ha_cause_level_info{scope="m",who="n",is="it was flushed",cause_alert="RedisDataMayBeLost"}'])]),
]

RULES: list[Rule] = [
    freshness("redis"),
    threshold("redis:failover_margin_seconds", 15,
              """
        How long a failover may take beyond `objectives.rto` before it pages."""),
    threshold("redis:route_patience_seconds", 30, "How long the address that clients use may fail while the master is up."),
    threshold("redis:refused_clients_tolerated", 30,
              """
        How many authentication errors in three minutes never page, whatever their share of the work."""),
    threshold("redis:canary_patience_seconds", 60, """
        For how many seconds in three minutes the test writes may fail."""),
    event_window("redis"),
    same_event("redis"),
    threshold("redis:repeated_restarts", 3, "How many restarts of one node within an hour raise a warning."),
    threshold("redis:demotion_seconds", 20, """
        How long two masters may coexist. Sentinel polls every 10 s and demotes a node that has reported itself as
        master for 8 s, so a returning master or a SENTINEL FAILOVER takes 10 s or more."""),
    threshold("redis:uninterrupted_ratio", 0.9, "The share of a scrape interval with two masters that counts as uninterrupted."),
    threshold("redis:snapshot_patience_seconds", 7200, """
        How long changes may remain unsaved if `persistence` promises snapshots: twice the longest default save interval. INFO does
        not show whether snapshots are configured."""),
    threshold("redis:failover_steps_seconds", 2,
              """
        How long election, promotion and announcement take after down-after has passed. Measured: 1.2 to 1.7 s.
        Both together must fit into `objectives.rto`.""",
        recorded=True),
    threshold("redis:counter_window_seconds", 300,
              """
        How long after an exporter's start its whole counters count as new, and how far apart two reports of one
        failover may be."""),
    young_exporters("redis", "counter_window_seconds"),

    # Faults that were measured.

    define("redis:service_up:fresh", 'max by (service, scope) (fresh(ha_service_up{service="redis"}))'),
    define(
        "redis:master_up:fresh",
        expr="""
            max by (master_name) (label_join(
              redis:service_up:fresh, "master_name", "", "scope"))"""),
    open_outage("redis", 'service="redis"'),
    define("redis:rto_objective_seconds", 'max by (service, scope) (ha_rto_objective_seconds{service="redis"})', recorded=True),
    define(
        "redis:set_of_node",
        why="A node's own series do not name its master, so the rules add that label. Two sites may use one address.",
        expr="topk by (job, instance, node) (1, redis_sentinel_node_up >= bool 0)"),
    record(
        "redis:master_site",
        why="The site of the master, or of the last one.",
        expr="""
            group by (scope, target_site) (
              ha_holder_info{service="redis"} and on (job, instance, scope, holder) ha_active{service="redis"} == 1)
            or on (scope) last_over_time(redis:master_site[5m]) and on (scope) ha_look_interval_seconds{service="redis"}"""),
    *behind_link("redis", "redis:master_site", SITES_WITH_NODE, responding="""
        label_join(
          redis_sentinel_node_site_info and on (job, instance, master_name, node) redis_sentinel_node_up == 1,
          "scope", "", "master_name")"""),
    *page_awaited("redis", "redis:master_site", SITES_WITH_NODE, "RedisNoMaster"),
    record(
        "redis:lost_with_its_site",
        why="""
            A master whose nodes are all on a lost site has no successor to promote, and the site's own alert reports it. The site's
            other servers may take a moment longer to stop.""",
        expr=f"""
            group by (scope, target_site) (ha_holder_info{{service="redis"}})
            and on (scope) count by (scope) (group by (scope, target_site) (ha_holder_info{{service="redis"}})) == 1
            and on (target_site) redis:site_up:fresh == 0
            and on () (redis:site_up:fresh == 1 or ha_cause_info{{cause="dependency_down"}})
            unless on (scope) redis:service_up:fresh == 1
            unless on (target_site) {RESPONDS_WITH_ERROR}
            unless on (scope, target_site) (
              group by (scope, target_site) (ha_holder_info{{service="redis"}})
              and on (target_site) ({SERVERS_RESPOND} or {CHECKS_PASS})
              and on (scope) ha_open_outage_seconds{{service="redis"}} > scalar(redis:link_check_seconds)
              unless on (target_site) ALERTS{{alertname="SiteLost"}})"""),
    alert(
        "RedisLostWithSite", FOR_ALERTMANAGER, keep="3m", site=TARGET_SITE,
        why="It notifies no receiver, and outlasts the alerts that it holds back.",
        expr="""
            group by (master_name, deployment) (redis_sentinel_deployment_info)
            * on (master_name) group_left (target_site)
            label_join(redis:lost_with_its_site, "master_name", "", "scope")""",
        summary="{{ $labels.master_name }}: all its nodes are on site {{ $labels.target_site }}, which is down",
        description="The alerts on this master and its Sentinels are held back. The alert on the site reports the loss.",
        dashboard=FAILOVER, of="master_name"),
    alert(
        "RedisBehindLink", FOR_ALERTMANAGER, keep="15s",
        why="It notifies no receiver, but holds back other alerts. A Redis that has no node beyond the link keeps all its alerts.",
        expr=f"""
            group by (master_name, deployment) (redis_sentinel_deployment_info)
            and on (master_name) (redis_sentinel_node_site_info and on (target_site) {LINK_DOWN})""",
        summary="{{ $labels.master_name }}: some of its nodes are behind a broken link",
        description="The alerts on its missing servers and on its failover are held back. SiteLinkDown reports the link.",
        dashboard=FAILOVER, of="master_name"),
    define("redis:site_just_returned", "last_over_time(redis:lost_with_its_site[90s]) and on (target_site) redis:site_up:fresh == 1",
           why="The master's lost site has returned within 90 s, and its web server may be seen before its Redis."),
    alert(
        "RedisNoMaster", P0, labels={"master_name": "{{ $labels.scope }}"},
        when="no master has accepted writes, or new clients have failed, for 15 s longer than the RTO",
        why="A failover within the objective needs no operator. A broken link and a lost site have their own alerts.",
        expr="""
            redis:open_outage_seconds:fresh
            > on (service, scope) redis:rto_objective_seconds + scalar(redis:failover_margin_seconds)""",
        summary="""
            {{ $labels.scope }}: {{ if printf "ha_cause_info{service='redis',scope=%q,cause=~'""" + NEW_CLIENTS + """'}"
            $labels.scope | query }}new clients have failed{{ else }}no writable master{{ end }} for {{ $value |
            humanizeDuration }}""" + one_cause(cause_query(
                "ha_cause_level_info{scope=%q,cause_alert='RedisNoMaster'}", arguments="$labels.scope")),
        description="""
            {{ range printf "group by (who, is) (ha_cause_info{service='redis',scope=%q,who!=''})" $labels.scope | query |
            sortByLabel "who" }}{{ .Labels.who }}: {{ .Labels.is }}. {{ end }}{{ range printf "group by (cause, is)
            (""" + OBSTACLE + """)" $labels.scope | query }}{{ if eq .Labels.cause "unsynced_replica"
            }}Set replica-priority 0 on a replica that lacks the data{{ else }}No failover{{ end }}: {{ .Labels.is }}. {{
            end }}This has lasted longer than the objective allows. Read the runbook before you start or promote a server:
            replicas copy whatever their master loads.""",
        dashboard=FAILOVER, of="scope",
        covered_by={"redis:behind_link|redis:lost_with_its_site|redis:page_awaited|redis:site_just_returned": "scope"}),

    define("redis:route_up:fresh", 'max by (service, scope) (fresh(ha_service_up{service="redis_rw"}))'),
    alert(
        "RedisWriteRouteDown", P0, labels={"master_name": "{{ $labels.scope }}"},
        when="the address that clients use has not led to the master for 30 s",
        why="""
            The route is at fault only if the master is up, and has been for long enough for a proxy to follow it. One exporter
            that gets through proves that the route works.""",
        expr="""
            min by (service, scope) (
              fresh(ha_open_outage_seconds{service="redis_rw"})
              unless on (job, instance, scope)
              timestamp(ha_last_outage_end_timestamp_seconds{service="redis"})
                - true_time(ha_last_outage_end_timestamp_seconds{service="redis"}) <= scalar(redis:route_patience_seconds)
            ) > scalar(redis:route_patience_seconds)
            and on (service, scope) redis:route_up:fresh == 0
            unless on (scope) redis:service_up:fresh == 0""",
        summary="{{ $labels.scope }}: clients have been unable to reach the master for {{ $value | humanizeDuration }}",
        description="The master is not down, but new connections fail at the address that clients use" + all_causes(causes("redis_rw"))
        + ". Repair that route, or point the clients at the master.",
        dashboard=FAILOVER, of="scope", covered_by=AWAITED),

    define(
        "redis:split_brain_baseline",
        why="The counter before this episode, or 0 if the exporter has just started.",
        expr="""
            last_over_time(redis:split_brain_seconds:before_episode[5m] offset 1s) <= ha_split_brain_seconds_total{service="redis"}
            or 0 * ha_split_brain_seconds_total{service="redis"} and on (job, instance) redis:young_exporters"""),
    record(
        "redis:split_brain_seconds:before_episode",
        why="""
            The counter at the last scrape between two episodes. An episode continues while the exporter reports it, or while the
            counter grows about as fast as the clock.""",
        expr="""
            ha_split_brain_seconds_total{service="redis"}
            unless (
              ha_split_brain{service="redis"} == 1
              or irate(ha_split_brain_seconds_total{service="redis"}[3m]) > scalar(redis:uninterrupted_ratio)
            )
            or redis:split_brain_baseline
            or ha_split_brain_seconds_total{service="redis"}"""),
    alert(
        "RedisSplitBrain", P0, labels={"master_name": "{{ $labels.scope }}"},
        when="two masters have accepted writes for more than 20 s in one episode",
        why="""
            The writes to one master will be lost. Each old master that returns causes a short episode, and these must not add up.
            Only the exporter can separate two episodes between two scrapes.""",
        expr="""
            max by (service, scope) (
              ha_split_brain_seconds_total{service="redis"} - redis:split_brain_baseline
              unless on (job, instance, scope) label_join(
                redis_sentinel_split_brain_longest_seconds <= scalar(redis:demotion_seconds), "scope", "", "master_name")
            )
            > scalar(redis:demotion_seconds)""",
        summary="""
            {{ $labels.scope }}: two masters accepted writes at the same time, for at least {{ $value | humanizeDuration
            }}""",
        description="""
            This is longer than an orderly change of master takes""" + all_causes(causes("redis")) + """.
            The network may be partitioned, or a former master may have returned. Writes to the second master will be lost. The
            runbook explains how to stop and save them.""",
        dashboard=FAILOVER, of="scope"),

    alert(
        "RedisSentinelsDisagree", P1, for_="90s", keep="90s",
        when="the Sentinels have announced different masters for 90 s",
        why="Clients may write to different masters. One exporter that sees a contradiction proves it.",
        expr="max by (master_name) (fresh(redis_sentinel_master_addresses)) > 1",
        summary="{{ $labels.master_name }}: the Sentinels send clients to {{ $value }} different masters"
        + one_cause(causes("redis", "master_name", and_those_of="RedisSentinelsDisagree")),
        description="""
            In a failover they disagree for a second or two; this has lasted longer. Clients write to the master
            that their Sentinel names, and the writes of one side will be lost. The Sentinels are cut off from each
            other, or were configured separately. If one only names a loopback address, its clients fail instead.
            Compare SENTINEL MASTER on each""" + _causes_of("RedisSentinelsDisagree") + """.
            If both masters accept writes, follow RedisSplitBrain first.""",
        dashboard=FAILOVER, of="master_name", covered_by=DURING_OUTAGE),
    about_to_fire("redis:disagreement_page_pending", "RedisSentinelsDisagree"),

    define(
        "redis:failover_possible:fresh",
        why="Whether the Sentinels could fail over. The exporter that reaches more Sentinels takes precedence.",
        expr="max by (master_name) (fresh(redis_sentinel_failover_possible))"),
    record(
        "redis:failover_blocked:fresh",
        expr="max by (master_name, reason) (fresh(redis_sentinel_failover_blocked)) == 1"),
    record(
        "redis:alone",
        why="""
            A master that has had no replica for a day, and is not configured to have any, is alone on purpose. Sentinels that
            cannot query the master never learn of its replicas.""",
        expr="""
            max by (master_name) (max_over_time(redis_sentinel_known_replicas[1d])) == 0
            unless on (master_name) redis_sentinel_expected_replicas
            unless on (master_name) redis:failover_blocked:fresh{reason=~"sentinels_rejected|sentinels_cut_off"}"""),
    alert(
        "RedisFailoverNotPossible", P1, for_="90s", keep="1m",
        when="the Sentinels could not fail over for 90 s",
        why="""
            The next failure of the master would last until an operator repairs it. After a failed attempt the Sentinels pause and
            then retry. RedisFailoverAborted reports that.""",
        expr="""
            redis:failover_possible:fresh == 0 unless on (master_name) redis:alone
            unless on (master_name) redis:failover_blocked:fresh{reason="pause"}""",
        summary="""
            {{ $labels.master_name }}: the Sentinels cannot fail over safely:{{ with printf "group by (is)
            (""" + OBSTACLE + """)" $labels.master_name | query }} {{ sortByLabel "is" . | first | label "is"
            }}{{ else }}{{ range printf "topk(1, redis:failover_blocked:fresh{master_name='%s'})"
            $labels.master_name | query }} {{ .Labels.reason }}{{ end }}{{ end }}""",
        description="""
            If the master failed now, no replica with the data would be promoted, whatever SENTINEL CKQUORUM reports"""
        + _causes_of("RedisReplicaMissing", "no_room|certificate_expired") + ". Fix that before any work on the master.",
        dashboard=FAILOVER, of="master_name",
        covered_by={"RedisNoMaster|RedisSplitBrain|RedisSentinelsDisagree|RedisLostWithSite|redis:disagreement_page_pending": "master_name",
                    "SiteLost|RedisBehindLink": Together("master_name")}),

    *weakened("Redis", "redis", "redis", "master_name", {REDIS_PARTS: "master_name"} | OUT_OF_REACH),

    record(
        "redis:missing_sentinels:fresh",
        expr="""
            (
              max by (master_name) (redis_sentinel_expected_sentinels)
              or max by (master_name) (redis_sentinel_known_sentinels)
            )
            - max by (master_name) (fresh(redis_sentinel_reachable_sentinels))"""),
    alert(
        "RedisSentinelMissing", P2, for_="2m",
        expr="""
            redis:missing_sentinels:fresh > 0
            unless on (master_name) (redis:failover_possible:fresh == 0 unless redis:alone)""",
        summary="""
            {{ $labels.master_name }}: {{ $value }} {{ if eq $value 1.0 }}Sentinel is{{ else }}Sentinels are{{ end
            }} missing""",
        description="""
            The others can still fail over, but perhaps not if one more is lost. Check whether the Sentinel is
            down, cut off, or no longer monitors this master"""
        + _causes_of("RedisSentinelMissing") + ".",
        dashboard=HEALTH, of="master_name", covered_by=OUT_OF_REACH),

    define(
        "redis:following_replicas:count",
        why="""
            Replicas that respond and are connected to their master. The number is unknown if only Sentinels are polled
            (redis_nodes: false), or if no node responds.""",
        expr="""
            count by (master_name) (
              max by (master_name, node) (fresh(redis_sentinel_replication_link_up)) == 1
            )
            or
            0 * max by (master_name) (redis_sentinel_known_replicas)
            and on (master_name) redis_sentinel_node_up == 1"""),
    record(
        "redis:missing_replicas",
        expr="""
            (
              max by (master_name) (redis_sentinel_expected_replicas)
              or max by (master_name) (redis_sentinel_known_replicas)
            )
            - redis:following_replicas:count"""),
    alert(
        "RedisReplicaMissing", P2, for_="2m",
        why="A replica that responds but does not follow counts even if enough others do.",
        expr="""
            (
              redis:missing_replicas > 0
              or count by (master_name) (max by (master_name, node) (fresh(redis_sentinel_replication_link_up)) == 0)
            )
            and on (master_name) redis:master_up:fresh == 1
            unless on (master_name) redis:failover_possible:fresh == 0""",
        summary="""
            {{ $labels.master_name }}: {{ $value }} {{ if eq $value 1.0 }}replica is{{ else }}replicas are{{ end }}
            missing""" + one_cause(causes("redis", "master_name", "no_replica_left")),
        description="""
            Fewer replicas than expected respond and are connected to the master""" + all_causes(causes("redis", "master_name")) + """.
            Find out which one is missing, and
            whether it is down, is loading its data, or cannot replicate.""",
        dashboard=HEALTH, of="master_name", covered_by=OUT_OF_REACH),

    alert(
        "RedisReplicationLoop", P1, for_="90s", keep="1m",
        when="replicas have followed each other instead of the master for 90 s",
        why="These replicas receive no writes, so their data grows older.",
        expr="max by (master_name) (fresh(redis_sentinel_replication_loop)) == 1",
        summary="{{ $labels.master_name }}: replication loop: some replicas follow each other instead of the master",
        description="""
            What clients write to the master does not reach these replicas. If one of them is promoted, those
            writes are lost. Compare their keys with the master's first, because a new master replaces their data.""",
        dashboard=HEALTH, of="master_name", covered_by={"RedisNoMaster|RedisSplitBrain": "master_name"}),

    alert(
        "RedisDownAfterTooLong", P2, for_="5m",
        expr="""
            max by (master_name) (redis_sentinel_view_down_after_seconds)
            > on (master_name) max by (master_name) (label_replace(
              redis:rto_objective_seconds, "master_name", "$1", "scope", "(.+)"))
              - scalar(redis:failover_steps_seconds)""",
        summary="""
            {{ $labels.master_name }}: Sentinel waits {{ $value | humanizeDuration }} before it declares a master
            down""",
        description="""
            A failover takes a second or two longer than down-after-milliseconds, so the recovery time objective
            cannot be met. Lower the value on every Sentinel, or raise objectives.rto (SENTINEL_OBJECTIVES_RTO).""",
        dashboard=FAILOVER, of="master_name"),

    record("redis:aof_off", f"{_by_node('redis_sentinel_persistence_aof_enabled')} == 0"),
    alert(
        "RedisAofWriteFailing", P1, for_="90s", keep="1m",
        when="a node has been unable to write its append-only file for 90 s",
        why="A master then refuses writes, and a restart loses whatever is not in the file.",
        expr=f"""
            (
              {_by_node('fresh(redis_sentinel_persistence_aof_write_ok)')} == 0
              unless on (master_name, node) redis:aof_off
            )""",
        summary="{{ $labels.master_name }}/{{ $labels.node }}: cannot write its append-only file",
        description="""
            The node refuses writes and even PING.
            Usually the disk is full. A replica stops, or loses the newer writes at a restart.
            Free space on the disk that CONFIG GET dir names, but delete none of its data files.""",
        dashboard=HEALTH, of="master_name", covered_by=DURING_OUTAGE),

    define(
        "redis:errors_stopped",
        why="Errors count only while they continue, so that short bursts do not add up to a lasting failure.",
        expr="redis_sentinel_node_errors_total == redis_sentinel_node_errors_total offset 90s"),
    record(
        "redis:node_errors:increase3m",
        why="""
            The rejected commands of three minutes, by error. A failover causes a few of these errors for up to a minute, which is
            shorter than the alerts wait.""",
        expr=f"""
            (max by (master_name, node, error) ((
              increase(redis_sentinel_node_errors_total{{error=~"MISCONF|NOREPLICAS|OOM|READONLY"}}[3m])
              unless redis:errors_stopped) {WITH_MASTER}) > 0)"""),
    record(
        "redis:harmful_rejections",
        why="Whether the rejections are a large share of the work.",
        expr="max by (master_name, node, kind) (redis_sentinel_rejections_harmful)"),
    _single_burst("redis:refusals_have_ended", "RedisWritesRefused"),
    alert(
        "RedisWritesRefused", P1, for_="4m", keep="1m",
        when="a node keeps rejecting a third or more of the writes with OOM or NOREPLICAS",
        why="The node responds, so Sentinel does not replace it. A few rejections beside much accepted work do not page.",
        expr=f"""
            redis:node_errors:increase3m{{error!~"READONLY|MISCONF"}}
            unless on (master_name, node) {_few_writes_rejected("RedisWritesRefused")}""",
        summary="""
            {{ $labels.master_name }}/{{ $labels.node }}: refused writes with {{ $labels.error }} {{ $value |
            humanize }} times in the last three minutes""",
        description="""
            OOM: it has reached its memory limit and may not evict anything. NOREPLICAS: fewer replicas follow it
            than min-replicas-to-write requires""" + all_causes(causes("redis", "master_name"))
        + ". Find out what has grown, or why the replicas are not connected.",
        dashboard=HEALTH, of="master_name", covered_by=DURING_OUTAGE | {"redis:refusals_have_ended": "node, error"}),

    _single_burst("redis:readonly_errors_have_ended", "RedisReadOnlyErrors"),
    alert(
        "RedisReadOnlyErrors", P1, for_="4m", keep="1m",
        when="a third or more of the writes go to a replica",
        why="A writable replica returns no error, and the writes are lost all the same.",
        expr=f"""
            redis:node_errors:increase3m{{error="READONLY"}}
            unless on (master_name, node) {_few_writes_rejected("RedisReadOnlyErrors")}
            or on (master_name, node) max by (master_name, node) (increase(redis_sentinel_replication_local_writes_total[3m]))
            and on (master_name, node) """ + _nodes_with("writes_stay_on_replica"),
        summary="""
            {{ $labels.master_name }}/{{ $labels.node }}: clients tried to write to this replica {{ $value |
            humanize }} times in the last three minutes""",
        description="""
            They {{ if $labels.error }}failed{{ else }}reach no other node{{ end }}, and are a large share of all writes. CLIENT
            LIST on this replica shows the clients. Point them at the master"""
        + _causes_of("RedisReadOnlyErrors") + ".",
        dashboard=FAILOVER, of="master_name", covered_by=DURING_OUTAGE | {"redis:readonly_errors_have_ended": "node, error"}),

    define(
        "redis:masters",
        expr="""
            label_replace(label_replace(
              ha_active{service="redis"} == 1, "node", "$1", "holder", "(.+)"), "master_name", "$1", "scope", "(.+)")"""),
    record(
        "redis:refused_clients:increase3m",
        why="The requests that a master has rejected in three minutes. Sentinels that cannot log in have an alert of their own.",
        expr=f"""
            (
              max by (master_name, node, error) ((
                increase(redis_sentinel_node_errors_total{{error=~"WRONGPASS|NOAUTH|NOPERM"}}[3m])
                unless redis:errors_stopped) {WITH_MASTER}) > 0
            )
            and on (master_name, node) redis:masters
            and on (master_name, node) (redis:harmful_rejections{{kind="clients"}} == 1 or {_lately_harmful("clients", "RedisClientsRefused")})
            unless on (master_name) redis:failover_blocked:fresh{{reason="sentinels_rejected"}}"""),
    _single_burst("redis:rejections_have_ended", "RedisClientsRefused"),
    alert(
        "RedisClientsRefused", P1, for_="2m", keep="1m",
        when="the master keeps rejecting a third or more of the requests",
        why="The rejected clients cannot work. A client whose login fails often gets two kinds of error, so the kinds add up.",
        expr="""
            redis:refused_clients:increase3m > scalar(redis:refused_clients_tolerated)
            or on (master_name, node) redis:refused_clients:increase3m and on (master_name, node)
            sum by (master_name, node) (redis:refused_clients:increase3m) > scalar(redis:refused_clients_tolerated)""",
        summary="""
            {{ $labels.master_name }}/{{ $labels.node }}: the master refused clients with {{ $labels.error }} {{ $value |
            humanize }} times in the last three minutes""",
        description="""
            That is a large share of its work. ACL LOG on the master names the users and their addresses"""
        + _causes_of("RedisClientsRefused", "application_rejected|application_fails") + ".",
        dashboard=FAILOVER, of="master_name", covered_by=DURING_OUTAGE | {"redis:rejections_have_ended": "node, error"}),

    record(
        "redis:loss_timestamp_seconds",
        why="The time of the last failover, if it lost writes.",
        expr="""
            max by (scope) (
              true_time(ha_last_failover_timestamp_seconds{service="redis"})
              and on (job, instance, scope) (
                ha_last_failover_lost_low_seconds{service="redis"} > 0
                or label_replace(
                  redis_sentinel_last_failover_lost_low_writes > 0, "scope", "$1", "master_name", "(.+)")
              )
            )"""),
    alert(
        "RedisDatasetReset", P1, keep="1m",
        when="data that must last is gone, and neither restored nor accepted",
        why="The next snapshot may replace the last copy.",
        expr=f"""
            max by (master_name, node, kind) (label_replace({_nodes_with(alert_name="RedisDatasetReset")},
              "kind", "$1", "cause", "(lost_again)|.*"))""",
        summary="{{ $labels.master_name }}/{{ $labels.node }}: lost data{{ if $labels.kind }} again"
        + _observed("RedisDatasetReset", ",cause='lost_again'") + "{{ else }}"
        + _observed("RedisDatasetReset", ",cause!='lost_again'") + "{{ end }}",
        description="""
            Copy each node's data directory now, before a snapshot or a rewrite replaces the old files. If a node still has
            the data, run SAVE there and copy its dump.rdb elsewhere. Do not stop or restart it. If the loss was intended, the
            status page gives accept_data_loss and, unless the database is inferred, transient. If the whole server is a cache, set
            persistence: none (SENTINEL_PERSISTENCE=none).""",
        dashboard=FAILOVER, of="master_name"),

    define("redis:promised_persistence", "max by (master_name, kind) (redis_sentinel_expected_persistence) == 1"),
    record(
        "redis:unsaved_changes:stale",
        why="The nodes that have unsaved changes, and whose next snapshot is overdue.",
        expr=f"""
            {_by_node('redis_sentinel_persistence_unsaved_changes')} > 0
            and on (master_name, node)
            time() - {_by_node('redis_sentinel_persistence_rdb_last_save_timestamp_seconds')}
              > scalar(redis:snapshot_patience_seconds)"""),
    alert(
        "RedisPersistenceOff", P1, for_="5m", keep="1m",
        when="a node does not save data that must survive a restart",
        why="A restart would lose that data. A replica that is never promoted endangers no data.",
        expr=f"""
            (
              label_replace(redis:aof_off, "kind", "aof", "", "")
              or label_replace(redis:unsaved_changes:stale, "kind", "rdb", "", "")
              or label_replace(redis:unsaved_changes:stale and on (master_name, node) redis:aof_off, "kind", "any", "", "")
            )
            and on (master_name, kind) redis:promised_persistence
            unless on (master_name, node) {_by_node('redis_sentinel_node_replica_priority')} == 0""",
        summary="""
            {{ $labels.master_name }}/{{ $labels.node }}: does not save its data (expected persistence: {{
            $labels.kind }})""",
        description="""
            The exporter's configuration says that the data must survive a restart. This node writes no append-only
            file, or has saved no snapshot for hours. If a master restarts empty, its replicas become empty, too.
            Switch it on with CONFIG SET, without a restart, or for a cache set persistence: none (SENTINEL_PERSISTENCE=none).""",
        dashboard=HEALTH, of="master_name"),

    alert(
        "RedisCanaryFailing", P1, keep="1m",
        when="test writes failed for one minute in three while the master was up",
        why="""
            The clients' writes probably fail, too. The best result of the exporters that see the master up counts, because the
            others may have a network problem. Outages of the master and missing rights do not count.""",
        expr="""
            min by (master_name) (
              (
                increase(redis_sentinel_canary_unavailable_seconds_total[3m])
                - on (job, instance, master_name) group_left () label_replace(
                  increase(ha_unavailable_seconds_total{service="redis"}[3m]), "master_name", "$1", "scope", "(.+)")
                or increase(redis_sentinel_canary_unavailable_seconds_total[3m])
              )
              and on (job, instance, master_name) label_replace(
                ha_service_up{service="redis"} == 1, "master_name", "$1", "scope", "(.+)")
            )
            > """ + halved_while_firing("RedisCanaryFailing", "master_name", "redis:canary_patience_seconds",
                                        "redis_sentinel_canary_unavailable_seconds_total"),
        summary="""
            {{ $labels.master_name }}: the master looks healthy, but test writes failed for {{ $value |
            humanizeDuration }} of the last three minutes""",
        description="""
            The exporter's canary writes as a client does, and fails, although the node reports that it is a
            writable master. Clients have the same problem: writes are refused, the master's address
            cannot be reached, or the master hangs for moments. Try a write from an application's host.""",
        dashboard=FAILOVER, of="master_name", covered_by=DURING_OUTAGE),

    *JUDGED,

    # Blindness: the state is unknown.

    failover_awaited("redis"),
    record("redis:new_clients_checked:fresh", "max by (master_name) (fresh(redis_sentinel_new_clients_checked))"),
    record(
        "redis:without_verdict",
        why="""
            The masters and routes whose state is unknown, and the deployments with more masters than an exporter monitors. Each
            monitored master has ha_look_interval_seconds, also while its state is unknown.""",
        expr="""
            max by (service, scope) (ha_look_interval_seconds{service="redis"})
            unless on (service, scope) redis:service_up:fresh
            or max by (service, scope) (ha_look_interval_seconds{service="redis_rw"})
              and on (scope) redis:service_up:fresh == 1
              unless on (service, scope) redis:route_up:fresh
            or max by (service, scope) (ha_look_interval_seconds{service="redis"})
              and on (scope) label_replace(redis:new_clients_checked:fresh == 0, "scope", "$1", "master_name", "(.+)")
            or label_replace(max by (deployment) (redis_sentinel_unwatched_masters) > 0, "scope", "$1", "deployment", "(.+)")"""),
    alert(
        "RedisNobodyLooking", P1, for_="90s", keep="1m", labels={"master_name": "{{ $labels.scope }}"},
        when="the state of a master has been unknown for 90 s",
        why="An outage would go unnoticed.",
        expr="redis:without_verdict",
        summary="""
            {{ $labels.scope }}: {{ if $labels.deployment }}{{ $value }} master{{ if ne $value 1.0 }}s{{ end }} too many{{ else }}the state of the {{ if eq
            $labels.service "redis_rw" }}route to the {{ end }}master is unknown, although an exporter polls it every {{ $value |
            humanizeDuration }}{{ end }}""",
        description="""
            The exporter runs, but would not notice a failure""" + all_causes(causes("redis")) + """.
            Redis may be healthy. The exporter's status page shows the reason.""",
        dashboard=OVERVIEW, of="scope",
        covered_by={"RedisNoMaster|RedisSplitBrain|RedisLostWithSite": "master_name", "RedisBehindLink": Together("master_name"),
                    "redis:failover_awaited": Together()}),

    alert(
        "RedisNoSentinelAnswers", P1, for_="90s", keep="1m",
        when="no Sentinel has responded for 90 s",
        why="""
            After a start this may be the only alert, because the exporter learns the masters from the Sentinels. All
            exporters give a deployment the same name.""",
        expr="max by (deployment) (redis_sentinel_answering_sentinels) == 0",
        summary="{{ $labels.deployment }}: no Sentinel responds to any exporter",
        description="""
            The exporter runs, but every Sentinel of this deployment rejects it or does not respond. Masters, their
            addresses and failovers are unknown. Either all Sentinels are down, or the exporter's password, its rights
            or the network are wrong. Try a Sentinel from the exporter's host.""",
        dashboard=OVERVIEW,
        covered_by={"RedisLostWithSite|RedisBehindLink": Together("deployment"), "redis:failover_awaited": Together()}),

    *no_exporter("Redis", "redis-sentinel", MARKER, "Redis is"),

    exporter_down("Redis", "redis-sentinel", MARKER, """
        its own site. The view of clients on this exporter's site is missing, and so is the state of the
        link from there."""),

    *failing_again(FILE),
    often_down(FILE, "RedisOftenDown", P0, {OUTAGES: "master_name"}, "master_name",
               outages_of="the master or of the address that clients use"),
    fails_often(FILE, "master_name", {f"{OUTAGES}|RedisOftenDown|RedisBehindLink": "master_name"}),

    *needs_attention(FILE, "Redis", "master_name", covered_by="RedisWeakened|RedisReplicaMissing|RedisFailoverNotPossible",
                     never_covered="some_.+|writable_replica|certificate_expired|undeclared_loss|flushed|acceptance_ahead",
                     # That alert stays quiet only while another exporter reaches a Sentinel.
                     excused='ha_cause_level_info{cause_alert="RedisNoSentinelAnswers"}'),

    *exporter_faults("Redis", MARKER),
    *certificate_expiring("redis", MARKER),

    labels_renamed(FILE, {
        **dict.fromkeys(("master_name", "node"), "redis_sentinel_node_up"),
        "deployment": "redis_sentinel_answering_sentinels", "sentinel": "redis_sentinel_sentinel_up",
        **dict.fromkeys(("condition", "key"), CONDITION), "kind": "redis_sentinel_incidents_total",
        "reason": "redis_sentinel_failover_blocked", "error": "redis_sentinel_node_errors_total",
        "target_site": "redis_sentinel_node_site_info", "failed_machine": "ha_failed_machine_info"}),

    record(
        "redis:node_run_ids",
        why="Which process each exporter finds at each address.",
        expr="""
            group by (master_name, node, run_id, job, instance) (
              fresh(redis_sentinel_node_info{exported_node=""})
              * on (job, instance, node) group_left (master_name) (redis_sentinel_node_up{exported_node=""} == 1)
            )"""),
    define("redis:dead_local_deployments", f'label_join({ONLY_DEAD_LOCAL_SERVERS}, "deployment", "", "scope")'),
    define("redis:dead_local_masters", """label_join(
        redis_sentinel_deployment_info and on (job, instance, deployment) redis:dead_local_deployments, "scope", "", "master_name")"""),
    name_conflict(
        f"""
        max by (master_name) (label_replace(
          {nothing_shared('ha_active{service="redis"}', "scope", "holder")}, "master_name", "$1", "scope", "(.+)"))
        unless on (master_name) count by (master_name, run_id) (redis:node_run_ids) > 1
        or max by (master_name) (count by (master_name, node) (group by (master_name, node, run_id) (redis:node_run_ids))) > 1
        or {overruled_without_proof("redis", "master_name", "redis:dead_local_masters")}
        or group by (master_name) (label_join(
          redis_sentinel_answering_sentinels == 0 and on (job, instance, deployment) redis:dead_local_deployments
          and on (deployment) redis_sentinel_answering_sentinels > 0, "master_name", "", "deployment"))""",
        "{{ $labels.master_name }}", of="master_name", why="""
            The exporters know no node in common, or find different servers at the same address. During a network partition
            they reach different nodes, but still know the same addresses. A dead server or Sentinel counts if it is on its
            exporter's own machine, and a dead server also if the alert already fires."""),

    # Events.

    record(
        "redis:change_timestamp_seconds",
        why="""
            The last change of master that each exporter reports, with its names. The next rule remembers them for an
            hour, because the next change replaces them.""",
        expr="""
            max by (service, scope, from, to, kind) (
              ha_last_failover_info{service="redis"}
              * ignoring (from, to, kind) group_left ()
              true_time(ha_last_failover_timestamp_seconds{service="redis"})
            )"""),
    record("redis:change_timestamp_seconds:max1h", "max_over_time(redis:change_timestamp_seconds[1h])"),
    record(
        "redis:changes",
        why="""
            Each change once. If one exporter reports a failover and another a switchover, the failover counts. A change
            that an exporter did not observe is ignored if another one observed it.""",
        expr="""
            redis:change_timestamp_seconds:max1h{kind="switchover"}
            unless ignoring (kind)
            abs(
              redis:change_timestamp_seconds:max1h{kind="switchover"}
              - ignoring (kind) redis:change_timestamp_seconds:max1h{kind="failover"}
            ) < scalar(redis:counter_window_seconds)
            or
            redis:change_timestamp_seconds:max1h{kind="unseen"}
            unless
            abs(
              redis:change_timestamp_seconds:max1h{kind="unseen"}
              - on (service, scope, to) group_left () max by (service, scope, to) (
                  redis:change_timestamp_seconds:max1h{kind!="unseen"})
            ) < scalar(redis:counter_window_seconds)
            or
            redis:change_timestamp_seconds:max1h{kind="failover"}"""),
    record(
        "redis:restarts:increase1h",
        why="""
            A restart drops every connection, even if it is too quick for a failover. The rule subtracts instead of using
            increase(), which extrapolates. A node that is down has no counter.""",
        expr=_by_node("""(
            last_over_time(redis_sentinel_node_restarts_total[5m]) - min_over_time(redis_sentinel_node_restarts_total[1h]))""")),
    alert(
        "RedisNodeRestarting", P2,
        expr="redis:restarts:increase1h >= scalar(redis:repeated_restarts)",
        summary="{{ $labels.master_name }}: {{ $labels.node }} restarted {{ $value }} times within an hour",
        description="Each restart ended all its connections. Its log, or the kernel's, shows why it stops.",
        dashboard=HEALTH, of="master_name"),
    alert(
        "RedisFailover", P2, labels={"master_name": "{{ $labels.scope }}"},
        why="""
            A switchover is intended. It raises no alert, and does not end the alert of an earlier failover.
            RedisWritesLost reports its loss.""",
        expr="""
            time() - topk by (service, scope) (1, redis:changes{kind!="switchover"})
            < scalar(redis:event_window_seconds)""",
        summary="{{ $labels.scope }}: {{ $labels.to }} took over from {{ $labels.from }} ({{ $labels.kind }}) " + AT,
        description="""
            {{ if eq $labels.kind "unseen" }}No exporter observed the change, so its cause is
            unknown.{{ else }}A replica was promoted.""" + _measured(
                "ha_last_failover_outage_seconds", "Downtime: about") + _measured(
                "ha_last_failover_lost_low_seconds", "Lost writes: at least") + _measured(
                "ha_last_failover_lost_high_seconds", "At most:") + """
            Check that the former master follows the new one.{{ end }}""",
        dashboard=FAILOVER, of="scope"),

    *last_outage("redis", 'service="redis"', spans_sites=True),
    alert(
        "RedisRtoMissed", P2, labels={"master_name": "{{ $labels.scope }}"},
        expr=f"""
            {rto_missed("redis")}
            unless on (scope) label_join(last_over_time(redis_sentinel_has_rto[65m]) == 0, "scope", "", "master_name")""",
        summary="""
            {{ $labels.scope }}: no writable master for at least {{ $value | humanizeDuration }}, longer than the
            objective""",
        description="""
            An outage that is ongoing, or ended within the last hour, exceeded the recovery time objective. If it is
            ongoing, follow RedisNoMaster. This alert is for reporting.""",
        dashboard=FAILOVER, of="scope"),

    record(
        "redis:lost_seconds:low",
        why="The proven loss of the last change of master. The next change replaces it in the exporter's series.",
        expr="""
            max by (service, scope) (
              ha_last_failover_lost_low_seconds{service="redis"}
              and time() - true_time(ha_last_failover_timestamp_seconds) < scalar(redis:event_window_seconds)
            )"""),
    record(
        "redis:lost_writes:low",
        why="""
            With the names of the change. If two exporters classify one change differently, a failover counts before a
            switchover, and both count before a change that was not observed.""",
        expr="""
            max by (scope, to) (
              label_replace(
                redis_sentinel_last_failover_lost_low_writes, "scope", "$1", "master_name", "(.+)")
              * on (job, instance, scope) group_left (to) ha_last_failover_info{service="redis"}
              and on (job, instance, scope)
              time() - true_time(ha_last_failover_timestamp_seconds{service="redis"})
                < scalar(redis:event_window_seconds)
            )
            + on (scope, to) group_left (from, kind) 0 * topk by (scope, to) (1,
              ha_last_failover_info{service="redis",kind="failover"}
              or 0 * ha_last_failover_info{service="redis",kind="switchover"}
              or -1 * ha_last_failover_info{service="redis"}
            )"""),
    record(
        "redis:lost_seconds:max1h",
        why="The largest loss of the last hour.",
        expr="""
            max_over_time(redis:lost_seconds:low[1h])
            and on (scope)
            time() - max_over_time(redis:loss_timestamp_seconds[1h]) < scalar(redis:event_window_seconds)"""),
    record(
        "redis:lost_writes:max1h",
        expr="""
            max_over_time(redis:lost_writes:low[1h])
            and on (scope)
            time() - max_over_time(redis:loss_timestamp_seconds[1h]) < scalar(redis:event_window_seconds)"""),
    record(
        "redis:lost_seconds:missed",
        expr="""
            redis:lost_seconds:max1h
            > on (service, scope) max by (service, scope) (ha_rpo_objective_seconds{service="redis"})"""),
    record(
        "redis:canary_lost_writes",
        why="Lost test writes prove a loss even if the old master is gone.",
        expr="""
            max by (scope) (label_replace(
              redis_sentinel_recent_lost_writes{kind="canary"} > 0
              or redis_sentinel_canary_lost_writes_total
                - min_over_time(redis_sentinel_canary_lost_writes_total[5m]) > 0
              or (
                redis_sentinel_canary_lost_writes_total > 0
                and on (job, instance) redis:young_exporters
              ),
              "scope", "$1", "master_name", "(.+)"))"""),
    define(
        "redis:unnamed_lost_writes",
        why="""
            The exporter's own record of a loss, if no scrape has shown the change of master behind it. That record outlasts later
            changes and a pause of Prometheus. It may also outlast a loss that has been paged by a moment.""",
        expr="""
            max by (scope, kind) (label_replace(
              last_over_time(redis_sentinel_recent_lost_writes{kind="failover"}[4m]) > 0, "scope", "$1", "master_name", "(.+)"))
            unless on (scope) max_over_time(redis:lost_writes:max1h[5m]) > 0"""),
    alert(
        "RedisWritesLost", P1, keep="1m", labels={"master_name": "{{ $labels.scope }}"},
        when="confirmed writes were lost within the last hour",
        why="The clients saw no error. The exporter knows whether the loss matters, and if it stops, its last assessment applies.",
        expr="""
            (redis:lost_writes:max1h > 0 or on (scope) redis:unnamed_lost_writes or on (scope) redis:canary_lost_writes)
            unless on (scope) label_replace(
              max by (master_name) (redis_sentinel_recent_lost_writes)
              or max by (master_name) (last_over_time(redis_sentinel_recent_lost_writes[65m])),
              "scope", "$1", "master_name", "(.+)") == 0""",
        summary="""
            {{ $labels.scope }}: at least {{ $value | humanize }} {{ if $labels.to }}writes were lost when {{
            $labels.to }} took over from {{ $labels.from }} ({{ $labels.kind }}){{ else if $labels.kind }}writes were
            lost in a change or restart of the master{{ else }}test {{ if eq $value 1.0
            }}write is{{ else }}writes are{{ end }} gone{{ end }}{{ range printf
            "redis:lost_seconds:missed{scope=%q}" $labels.scope | query }}, {{ .Value | humanizeDuration }} of work
            and more than the objective allows{{ end }}""",
        description="""
            Writes that were confirmed to clients are gone. A switchover on a busy master does this unless its writes are stopped
            first, as the runbook describes. Test writes are those of the exporter's canary: they are also lost if the data set
            is reset, or if a restart loses the last second.""",
        dashboard=FAILOVER, of="scope"),

    alert(
        "RedisFailoverAborted", P2,
        expr="""
            max by (master_name, kind) (
              increase(redis_sentinel_incidents_total{kind=~"failover_.+"}[5m]) > 0
              or (
                redis_sentinel_incidents_total{kind=~"failover_.+"} > 0
                and on (job, instance) redis:young_exporters
              )
            )""",
        summary="{{ $labels.master_name }}: the Sentinels aborted a failover" + in_words("kind", {
            "failover_not_elected": " because they elected no leader",
            "failover_no_good_replica": " because no replica was eligible",
            "failover_replica_timeout": " because the promotion timed out"}),
        description="""
            They began a failover and could not finish it: there were too few votes, no replica was eligible, or the
            replica did not become a master in time. They try again after twice the failover-timeout.""",
        dashboard=FAILOVER, of="master_name"),
]


def _with_deployment(rule: Rule) -> Rule:
    """Most masters are called mymaster, so a summary also names the deployment, unless that has the master's name."""
    if not isinstance(rule, Alert) or not rule.of:
        return rule
    return replace(rule, summary=rule.summary + f"""{{{{ range printf
        "group by (deployment) (redis_sentinel_deployment_info{{master_name=%q,deployment!=%q}})" $labels.{rule.of}
        $labels.{rule.of} | query }}}} (deployment {{{{ .Labels.deployment }}}}){{{{ end }}}}""")


RULES = [_with_deployment(rule) for rule in RULES]
RULES = with_failed_machine(RULES, "redis", "5m", {
    "RedisNoMaster": 'ha_rto_objective_seconds{service="redis"}'})
RULES = with_failed_machine(RULES, "redis", "5m", {
    "RedisFailoverNotPossible": "redis_sentinel_failover_possible",
    "RedisSentinelMissing": "redis:missing_sentinels:fresh",
    "RedisReplicaMissing": "redis:missing_replicas",
    "RedisWeakened": "redis:new_weakness:fresh",
    **{name: f'{CONDITION}{{condition="{name}"}}' for name in ("RedisGhostSentinel", "RedisReplicaListWrong")}})
RULES = with_failed_machine(RULES, "redis", "65m", {
    "RedisFailover": "redis:changes",
    "RedisNodeRestarting": "redis:restarts:increase1h",
    "RedisRtoMissed": "redis:rto_objective_seconds or max_over_time(redis:last_outage_low_seconds[1h])"})
RULES = with_failed_machine(RULES, "redis", "65m", {
    "RedisWritesLost": """redis:lost_writes:max1h or redis:canary_lost_writes
        or label_replace(last_over_time(redis_sentinel_recent_lost_writes[4m]), "scope", "$1", "master_name", "(.+)")"""})
