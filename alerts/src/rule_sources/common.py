"""Rules that several exporters have."""
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from rule_compiler.dates import firing
from rule_compiler.rule import (FAILOVER, HEALTH, OVERVIEW, P1, P2, Alert, Named, Reason, Rule, RuleFile, Threshold, alert, define, record,
                                threshold)
from rule_sources.between_sites import last_outage_behind_link, since_site_loss, site_loss, targets_on_silent_sites

# The time of day, where an alert's value is how long ago it was: mails are read later.
AT = 'at {{ (printf "vector(time() - %f)" $value | query | first | value | toTime).Format "15:04" }} UTC'
# A cause with and without its server: "; pg1: the disk is full".
WHO_IS, IS = "; {{ with .Labels.who }}{{ . }}: {{ end }}{{ .Labels.is }}", "; {{ .Labels.is }}"
# `true_time` gives slightly different results for one timestamp, because scrapes take time.
_CLOCK_JITTER_SECONDS = 5


def cause_query(*selectors: str, arguments: str, ranked: bool = False) -> str:
    """A template's pipeline for the causes. ranked: a selector counts only if those before it find nothing."""
    joined = (" or on () " if ranked else " or ").join(selectors)
    return f'printf "group by (cause, who, is) ({joined})" {" ".join(arguments for _ in selectors)} | query | sortByLabel "who"'


def one_cause(query: str, text: str = WHO_IS, otherwise: str = "") -> str:
    """The end of a summary, which has room for one fact. The status page has the others."""
    fallback = otherwise and "{{ else }}" + otherwise
    return "{{ with " + query + ' | sortByLabel "cause" }}{{ with first . }}' + text + "{{ end }}" + fallback + "{{ end }}"


def all_causes(query: str) -> str:
    """The end of a sentence in a description."""
    return "{{ range " + query + " }}" + WHO_IS + "{{ end }}"


def causes(service: str, scope_label: str = "scope", only: str = "", and_those_of: str = "") -> str:
    """The query for the causes on a service's status page.

    only: a pattern for their names. and_those_of: an alert whose causes count whatever their names, if they name a server."""
    matchers = f"service='{service}',scope=%q"
    named = f"ha_cause_info{{{matchers}" + (f",cause=~'{only}'}}" if only else "}")
    declaring = f"ha_cause_level_info{{{matchers},cause_alert='{and_those_of}',who!~'|site .+'}}"
    selectors = [declaring, *([named] if only else [])] if and_those_of else [named]
    return cause_query(*selectors, arguments=f"$labels.{scope_label}")


def first_names(query: str, label: str, before: str, between: str) -> str:
    """A list in a summary, with at most three values of the label."""
    return f"""{{{{ range $i, $one := {query} | query | sortByLabel "{label}" }}}}{{{{ if lt $i 3 }}}}{{{{ if $i }}}}{between}{{{{ else
        }}}}{before}{{{{ end }}}} {{{{ $one.Labels.{label} }}}}{{{{ else if eq $i 3 }}}}{between} others{{{{ end }}}}{{{{ end }}}}"""


def declared(name: str, by: str = "scope") -> str:
    """The condition that an exporter reports a cause whose alert is `name`."""
    return f'group by ({by}) (fresh(ha_cause_level_info{{cause_alert="{name}"}}))'


def about_to_fire(name: str, cause: str) -> Named:
    """For `covered_by`, where the alert on a cause may wait longer than that on its consequence."""
    began = f'ALERTS_FOR_STATE{{alertname="{cause}"}}'
    return define(
        name, f"{began} > time() - 180 unless changes({began}[8m]) > 0",
        why=f"""
            {cause} became pending in the last three minutes, and will report the fault. It does not count if it keeps becoming
            pending anew, because it may then never fire.""")


def halved_while_firing(name: str, by: str, limit: str, subjects: str) -> str:
    """The threshold `limit` for each of the `subjects`. A sum over a few minutes varies by chance, so its alert ends lower than it begins."""
    return f"scalar({limit}) * (group by ({by}) ({firing(name)}) / 2 or group by ({by}) ({subjects}))"


def above_objective(name: str, by: str, series: str, objective: str, *, peak: str = "") -> str:
    """A value that swings around its objective is one fault. So the alert `name` ends at half of the objective, or after
    five minutes below it. objective: with its modifiers for the comparison. peak: the highest value of those minutes, unless `series`
    is recorded."""
    return f"""(
        {series} > {objective}
        or {series} > {objective} * 0.5 and on ({by}) {firing(name)} and {peak or f"max_over_time({series}[5m])"} > {objective})"""


def with_failed_machine(rules: list[Rule], service: str, window: str, needs: dict[str, str]) -> list[Rule]:
    """Gives alerts the label `failed_machine` while their service shares a failed machine with another one. Alertmanager then
    sends one notification for the machine.

    window: how long the label stays. It has to outlast the alerts, because a label that changes starts a new one.
    needs: for each alert, a series without which it cannot fire. That keeps it firing if no machine has failed.
    These alerts share a record, which is named after the first. They must fit into one group, in case the settings
    remove their waiting times."""
    failed = f'group by (scope, failed_machine) (last_over_time(ha_failed_machine_info{{service="{service}"}}[{window}]))'
    # A choice between two machines could change at each evaluation, and the alert would then never fire.
    shared = f"""
        {failed}
        and on (failed_machine) count by (failed_machine) ({failed}) > 1
        and on (scope) count by (scope) ({failed}) == 1"""

    alerts = [rule for rule in rules if isinstance(rule, Alert) and rule.name in needs]
    for label in sorted({one.of for one in alerts} - {"scope"}):
        shared = f'label_replace({shared}, "{label}", "$1", "scope", "(.+)")'
    machine = record(f"{service}:failed_machine:{re.sub('(?<=.)(?=[A-Z])', '_', next(iter(needs))).lower()}", shared,
                     why="This only adds the label of a machine with which several services have failed.")

    def labelled(rule: Rule) -> Rule:
        if not isinstance(rule, Alert) or rule.name not in needs:
            return rule
        each = f"{machine.name} or on ({rule.of}) group by ({rule.of}) ({needs[rule.name]})"
        return replace(rule, expr=f"({rule.expr})\n* on ({rule.of}) group_left (failed_machine) ({each})")

    first = rules.index(alerts[0])
    return [*rules[:first], machine, *map(labelled, rules[first:])]


def freshness(prefix: str, recorded: bool = False) -> Threshold:
    """What `fresh(...)` compares with."""
    return threshold(f"{prefix}:freshness_seconds", 90,
                     "How old a sample may be to count as evidence: one scrape a minute, plus half a minute of delay.",
                     recorded=recorded)


def same_event(prefix: str) -> Threshold:
    """What `together(...)` compares with."""
    return threshold(f"{prefix}:same_event_seconds", 240,
                     "How far apart two faults may begin to count as one event, of which only the cause notifies.")


def event_window(prefix: str) -> Threshold:
    return threshold(f"{prefix}:event_window_seconds", 3600, "How long an event remains an alert, up to one hour.", most=3600)


def _within_a_day(marker: str) -> str:
    return " or ".join(f"last_over_time({series}[1d])" for series in marker.split(" or "))


def no_exporter(begin: str, job: str, marker: str, unwatched: str, priority: str = P1, for_: str = "90s") -> list[Rule]:
    """begin: of the alert's name. marker: series that only this exporter has, joined by `or`. unwatched: what is not
    monitored then."""
    lately = _within_a_day(marker)
    shared = threshold(f"{begin.lower()}:shared_address_seconds", 900, """
        How long an exporter's address must have been in several environments at once to count as shared. After a change of
        labels, the old series may stay visible beside the new one for five minutes.""")
    shared_address = f"""300 * count_over_time(
        (count by (ANY_ENVIRONMENT, job, instance) (group by (job, instance) ({marker.partition(" or ")[0]})) > 1)[1d:5m]
        ) > scalar({shared.name})"""
    out_of_reach = record(
        f"{begin.lower()}:exporters_out_of_reach",
        why="The exporters on a site that is lost or cut off. The alert on that site covers them for a day.",
        expr=f"count by (job, instance) ({targets_on_silent_sites(job)})")
    all_out_of_reach = define(
        f"{begin.lower()}:all_exporters_out_of_reach",
        f'count by (job) ({out_of_reach.name}) == count by (job) (up{{job="{job}"}})',
        why="All exporters of the job are on a site that is lost or cut off, which has its own page.")
    return [shared, out_of_reach, all_out_of_reach, alert(
        f"{begin}NoExporter", priority, for_=for_, labels={"job": job},
        when=f"no {job}-exporter of an environment has responded for {for_.replace('s', ' s')}",
        why=f"""
            Without an exporter, an outage would go unnoticed. The rule reads {marker} only to recognise the exporter, so
            another program in this job does not replace it. An environment needs an exporter if it has a target in this job, or
            had an exporter in any job within the last day. If the same job and instance now respond with other environment
            labels, the exporter was only relabelled, and the old environment does not page. It does page if a target with
            that job and instance is down, or if several environments have used that address at once.""",
        expr=f"""
            label_replace(group(({lately}) unless on (ANY_ENVIRONMENT, job, instance) (
              ({marker}) unless on (ANY_ENVIRONMENT, job, instance) (up == 0 or in_other_jobs({shared_address}))))
            unless on () ({marker} or sentinel_exporter_build_info{{job="{job}"}} and on (job, instance) ({lately}))
            or (group(up{{job="{job}"}}) unless on () (up{{job="{job}"}} == 1 or {marker}))
            or (absent(up{{job="{job}"}}) unless on () ({lately})), "job", "{job}", "", "")""",
        summary=f"{job}: no exporter responds",
        description=f"""
                   Prometheus cannot scrape any exporter of this kind, or has no target for it. {unwatched} not
                   monitored, and no other alert of this rule file can fire. Start the exporter, which also serves
                   the runbook.""",
        dashboard=OVERVIEW, covered_by={all_out_of_reach.name: "job"})]


def exporter_down(begin: str, job: str, marker: str, left: str) -> Alert:
    """left: what another exporter still sees."""
    return alert(
        f"{begin}ExporterDown", P2, for_="5m",
        why=f"""
            One of several exporters is down. If all are, {begin}NoExporter fires instead. In another job, an exporter is
            recognised by its series of the last day.""",
        expr=f"""
            (max by (job, instance) (up{{job="{job}"}}) == 0 and on (job) up{{job="{job}"}} == 1
            or max by (job, instance) (up and on (job, instance) ({_within_a_day(marker)})) == 0 and on () ({marker}))
            unless on (job, instance) {begin.lower()}:exporters_out_of_reach""",
        summary="{{ $labels.instance }}: the exporter does not respond",
        description=f"Another exporter still monitors the service, but only from {left}",
        dashboard=OVERVIEW)


def exporter_faults(begin: str, marker: str) -> list[Rule]:
    """The exporter runs, but does not deliver what is configured."""
    def ticket(name: str, condition: str, summary: str, description: str) -> Alert:
        return alert(name, P2, for_="1m", expr=f"{condition} and on (job, instance) ({marker})",
                     summary="{{ $labels.instance }}: the exporter " + summary, description=description, dashboard=OVERVIEW)

    return [
        ticket(f"{begin}ReloadFailed", "max by (job, instance) (sentinel_exporter_config_last_reload_successful) == 0",
               "rejected its new configuration",
               "The exporter keeps running with the old configuration. Its log names file, line and key."),
        ticket("ExporterInternalErrors", "sum by (job, instance) (increase(sentinel_exporter_internal_errors_total[5m])) > 0",
               "has internal errors",
               "A bug makes a poll, forecast or request fail, which can hide a fault. The exporter's log has the details."),
        ticket("ExporterSamplesDropped",
               "sum by (job, instance) (increase(sentinel_exporter_collector_samples_dropped_total[5m])) > 0",
               "drops samples that exceed its limit",
               "Alerts that need the dropped series cannot fire. The exporter's status page names their source.")]


def certificate_expiring(prefix: str, marker: str, servers: str = "a server that the exporter connects to") -> list[Rule]:
    """The one warning for every TLS server that an exporter connects to. servers: those that it covers, in words."""
    remaining = "sentinel_exporter_certificate_remaining_seconds"
    return [
        threshold(f"{prefix}:certificate_warning_seconds", 14 * 86400, f"""
            The earliest time before its expiry at which a certificate is an alert, if {prefix}:certificate_warning_ratio allows
            that, too. It covers {servers}."""),
        threshold(f"{prefix}:certificate_warning_ratio", 0.16, """
            Such a certificate is an alert only in this last share of its validity, when its renewal is overdue. For 90 days, 0.16 is
            14 days."""),
        alert(
            "ServerCertificateExpiring", P2, for_="5m",
            why="The remaining time is that at the last handshake, so a connection that outlives a renewal raises no alert.",
            expr=f"""
                min by (tls_server) (
                  {remaining} < scalar({prefix}:certificate_warning_seconds)
                  and {remaining} < sentinel_exporter_certificate_validity_seconds * scalar({prefix}:certificate_warning_ratio)
                  and on (job, instance) ({marker})
                )""",
            summary="""
                {{ $labels.tls_server }}: its TLS certificate {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value |
                humanizeDuration }}{{ end }}""",
            description="""
                After the expiry, clients that verify this server cannot open new connections. Renew its certificate, or the
                one in its chain that expires first, and reload the server.""",
            dashboard=HEALTH)]


def labels_renamed(file: RuleFile, labels: dict[str, str]) -> Alert:
    """labels: a series for each of the exporter's labels that its rules use. tests/alerts/portability reports missing ones."""
    renamed = [f'{series}{{exported_{label}!=""}}'.replace("}{", ",") for label, series in labels.items()]
    if file.services:
        renamed[:0] = [f'ha_look_interval_seconds{{exported_service=~"{file.services}"}}',
                       f'ha_look_interval_seconds{{service=~"{file.services}",exported_scope!=""}}']
    return alert(
        "ExporterLabelsRenamed", P1, for_="1m",
        when="Prometheus renames an exporter's labels",
        why="Rules that do not find the exporter's labels can miss an outage.",
        expr=f"group by (job) ({' or '.join(renamed)})",
        summary="{{ $labels.job }}: Prometheus renames the exporter's labels to exported_*; set honor_labels: true",
        description="""
            The target has a label that the exporter also uses, usually `service` or `endpoint`. Dashboards and reports are
            incomplete, and alerts may be late or missing. Set `honor_labels: true` in the scrape configuration, or
            `honorLabels: true` in the ServiceMonitor or PodMonitor. If the platform overrides that setting, drop the
            target's labels instead: `relabelings: [{action: labeldrop, regex: service|endpoint}]`. Add each other label
            that has become `exported_*` to that regex.""",
        dashboard=OVERVIEW)


def nothing_shared(series: str, name: str, identity: str, others: Sequence[str] = ()) -> str:
    """The number of exporters that report `name`, if no value of the label `identity` is reported by all of them.

    others: the remaining labels of the series itself. Any target label distinguishes exporters, because in a central store
    two of them may have the same job and instance."""
    by = f"{name}, " if name else ""
    return f"""(
        count by ({name}) (group without ({", ".join([identity, *others])}) ({series}))
        > max by ({name}) (count by ({by}{identity}) (group without ({", ".join(others)}) ({series}))))"""


def name_conflict(expr: str, name: str, why: str, of: str = "") -> Alert:
    """name: a template for what the exporters have in common."""
    return alert(
        "ServiceNameConflict", P1, for_="5m", why=why, expr=expr,
        when="two exporters use one name for different servers, so that a healthy service would hide the outage of another",
        summary=f"{name}: exporters use this name for different servers",
        description="""
            The rules treat exporters with the same name as observers of one service, so a healthy service hides an outage of
            the other one. Give the targets different values of a kept label, such as `env`, or give the services different
            names.""",
        dashboard=OVERVIEW, of=of)


def start_time(prefix: str) -> Named:
    return define(
        f"{prefix}:start_time_seconds",
        "sentinel_exporter_start_time_seconds - sentinel_exporter_time_seconds + timestamp(sentinel_exporter_time_seconds)")


def young_exporters(prefix: str, window: str) -> Named:
    return define(
        f"{prefix}:young_exporters",
        why="The counters of an exporter that has just started began at 0, so their first sample is new, too.",
        expr=f"sentinel_exporter_time_seconds - sentinel_exporter_start_time_seconds < scalar({prefix}:{window})")


def open_outage(prefix: str, match: str) -> Named:
    """match: of the services."""
    return define(
        f"{prefix}:open_outage_seconds:fresh",
        why="The service is down if no exporter sees it up. The value is the shortest outage that one of them reports.",
        expr=f"""
            min by (service, scope) (fresh(ha_open_outage_seconds{{{match}}}))
            and on (service, scope) {prefix}:service_up:fresh == 0""")


def reported_outage(prefix: str, match: str, seconds: str = "", unless: str = "") -> list[Rule]:
    """As `open_outage`, for alerts on the whole length of an outage."""
    seconds = seconds or f"fresh(ha_open_outage_seconds{{{match}}})"
    witnessed = f"{prefix}:witnessed_outage_seconds"
    return [
        record(
            witnessed, stays_true=True,
            why="""
                What the exporters report that were there when the last one saw the service fail. An exporter that joins later was
                blind, and would shorten the outage.""",
            expr=f"""
                {seconds}
                and ({witnessed} or on (service, scope) ha_open_outage_seconds)
                and on (service, scope) max by (service, scope) (fresh(ha_service_up{{{match}}})) == 0
                {unless}"""),
        define(f"{prefix}:reported_outage_seconds:fresh", f"min by (service, scope) ({witnessed})")]


def reportable_outage(prefix: str, match: str, within_objective: str, low: str = "", witnesses: str = "", unless: str = "") -> list[Rule]:
    """Records PREFIX:reportable_outage_seconds.

    low: each exporter's lower bound. witnesses: the exporters that disprove an outage by not reporting it."""
    acceptable, limit = f"{prefix}:acceptable_outage_end_timestamp_seconds", f"{prefix}:outage_limit_seconds"
    ends, end = f"{prefix}:end_timestamp_seconds", f"{prefix}:outage_end_timestamp_seconds"
    lowest = "ha_last_outage_low_seconds"
    return [
        record(ends, f"true_time(ha_last_outage_end_timestamp_seconds{{{match}}})"),
        define(end, f"max by (service, scope) ({ends})"),
        define(f"{prefix}:outage_start_timestamp_seconds", f"max by (service, scope) ({ends} - {lowest})"),
        record(
            limit,
            why="""
                How long the last outage can have been: the lowest sum of an upper bound and the width of its range. An exporter that
                was blind for a part of it has a wide range or no upper bound, and so limits nothing.""",
            expr=f"""
                min by (service, scope) (
                  (2 * ha_last_outage_high_seconds - {lowest} or {lowest} + 1e9)
                  and {ends} >= on (service, scope) group_left () {prefix}:outage_start_timestamp_seconds
                  {witnesses and f"or 0 * ({witnesses})"})"""),
        record(
            f"{prefix}:last_outage_low_seconds",
            why="The highest lower bound within that limit. An exporter with a broken network path reports more.",
            expr=f"""
                max by (service, scope) (
                  {low or lowest}
                  and time() - {ends} < scalar({prefix}:event_window_seconds)
                  unless {lowest} > on (service, scope) group_left () {limit})
                {unless}"""),
        record(
            acceptable, stays_true=True,
            why="The end of the last outage, if that was within the objective. The rule waits until all exporters were scraped.",
            expr=f"{end} < time() - 90 and on (service, scope) {limit} {within_objective}"),
        record(
            f"{prefix}:reportable_outage_seconds",
            why="""
                The last outage, unless it has proved to be within the objective. The exporter that proved this may restart or be
                removed, and the remaining one may have been cut off from the service for longer.""",
            expr=f"""
                {prefix}:last_outage_low_seconds
                unless on (service, scope) {end} < max_over_time({acceptable}[65m]) + {_CLOCK_JITTER_SECONDS}""")]


def missed_outage(prefix: str) -> list[Rule]:
    """Compares the open and the last outage with PREFIX:rto_objective_seconds, for `rto_missed`."""
    return [
        define(f"{prefix}:overdue_outage_seconds",
               f"{prefix}:reported_outage_seconds:fresh > on (service, scope) {prefix}:rto_objective_seconds"),
        record(
            f"{prefix}:missed_outage_end_timestamp_seconds",
            why="""
                When an outage ended that was too long, once all exporters were scraped. A later, shorter outage replaces it in
                the exporters' series.""",
            expr=f"""
                {prefix}:outage_end_timestamp_seconds
                and on (service, scope)
                {prefix}:rto_objective_seconds
                  < on (service, scope) {prefix}:reportable_outage_seconds
                  < on (service, scope) {prefix}:reportable_outage_seconds offset 90s""")]


def last_outage(prefix: str, match: str, spans_sites: bool = False) -> list[Rule]:
    """What `rto_missed` compares with PREFIX:rto_objective_seconds. spans_sites: the file has the rules of `behind_link`."""
    low = open_seconds = last_behind_link = open_behind_link = ""
    if spans_sites:
        lost = f"{prefix}:site_lost_timestamp_seconds"
        low = since_site_loss(prefix, "ha_last_outage_low_seconds", f"{prefix}:end_timestamp_seconds", f"last_over_time({lost}[1m])")
        open_seconds = since_site_loss(prefix, f"fresh(ha_open_outage_seconds{{{match}}})", "timestamp(ha_open_outage_seconds)", lost)
        last_behind_link = f"unless on (service, scope) {last_outage_behind_link(prefix, match)}"
        open_behind_link = f"unless on (scope) {prefix}:behind_link"
    # Those that started before the outage, and have known the state in each scrape of the last five minutes.
    witnesses = f"""
        0 * (count_over_time(ha_service_up{{{match}}}[5m]) >= count_over_time(ha_look_interval_seconds[5m]))
        + on (job, instance) group_left () {prefix}:start_time_seconds
        < on (service, scope) group_left () {prefix}:outage_start_timestamp_seconds"""
    return [
        start_time(prefix),
        *(site_loss(prefix) if spans_sites else []),
        *reported_outage(prefix, match, open_seconds, open_behind_link),
        *reportable_outage(prefix, match, f"<= on (service, scope) {prefix}:rto_objective_seconds", low, witnesses, last_behind_link),
        *missed_outage(prefix)]


def weakened(begin: str, prefix: str, service: str, scope: str, covered_by: Mapping[str, Reason]) -> list[Rule]:
    """A single failure would take the service down, and would not have before.

    scope: how its other alerts call it. covered_by: the alerts that explain the weakness."""
    what = "service, scope, by, gone"

    def with_holder(forecasts: str) -> str:
        return f"""(
            {forecasts} * on (job, instance, service, scope) group_left (holder) (
              ha_active{{service="{service}"}} == 1
              or on (job, instance, service, scope) group by (job, instance, service, scope) (ha_without{{service="{service}"}})))"""

    # After a power failure, Prometheus still shows the forecasts for the former holder.
    survivable = with_holder(
        f'(timestamp(ha_without{{service="{service}",after=~"works|takes_over"}}) > time() - scalar({prefix}:freshness_seconds))')
    fatal = with_holder(f'(fresh(ha_without{{service="{service}",after=~"by_hand|down"}}))')
    return [
        threshold(f"{prefix}:weakened_window_seconds", 86400,
                  """
        How long lost redundancy remains an alert. After that it counts as intended."""),
        record(
            f"{prefix}:survivable_timestamp_seconds",
            why="""
                When an exporter last reported that the service would survive the loss of this part, machine or site. Each active
                server has its own history, because a weakness that only moves with the active role is not new.""",
            expr=f"""
                max by ({what}, holder) {survivable}
                or last_over_time({prefix}:survivable_timestamp_seconds[5m])"""),
        record(
            f"{prefix}:new_weakness:fresh",
            why="A successor with a breaking difference is never intended, so it counts however long it has been so.",
            expr=f"""
                group by ({what}) (
                  {fatal}
                  and on ({what}, holder)
                  {prefix}:survivable_timestamp_seconds < time() - scalar({prefix}:freshness_seconds)
                    > time() - scalar({prefix}:weakened_window_seconds)
                )
                or
                group by ({what}) (fresh(ha_without{{service="{service}",by="part",after=~"by_hand|down"}}))
                and on (service, scope) ha_difference_info{{service="{service}",effect="breaking"}}
                and on (service, scope, gone) label_replace(ha_active{{service="{service}"}} == 1, "gone", "$1", "holder", "(.+)")
                unless on ({what})
                {prefix}:survivable_timestamp_seconds >= time() - scalar({prefix}:freshness_seconds)"""),
        alert(
            f"{begin}Weakened", P2, for_="5m", labels={scope: "{{ $labels.scope }}"},
            why="Most causes have an alert of their own, which inhibits this one.",
            expr=f"""
                count by (service, scope) ({prefix}:new_weakness:fresh)
                and on (service, scope) {prefix}:service_up:fresh == 1""",
            summary="{{ $labels.scope }}: would no longer survive the loss of"
            + first_names(f'printf "{prefix}:new_weakness:fresh{{scope=%q}}" $labels.scope', "gone", "", " or"),
            description="""
                The service is up. But if one of these parts failed now, it would be down or need a manual failover.
                That is new, or a successor differs from the active server. The status page shows the reason.""",
            dashboard=FAILOVER, of="scope", covered_by=covered_by)]


def rto_missed(prefix: str) -> str:
    """The seconds of an outage that takes or took too long, for as long as an event is an alert."""
    return f"""(
              {prefix}:overdue_outage_seconds
              or
              ({prefix}:reportable_outage_seconds > on (service, scope) {prefix}:rto_objective_seconds)
              or
              (
                max_over_time({prefix}:reportable_outage_seconds[1h])
                and on (service, scope)
                time() - max_over_time({prefix}:missed_outage_end_timestamp_seconds[1h])
                  < scalar({prefix}:event_window_seconds)
              )
            )"""
