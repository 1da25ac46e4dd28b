"""The scrape jobs, Alertmanagers and route, which connect the exporters to Prometheus and its alerts to the user's receivers."""
import json
import re
from collections.abc import Sequence

from rule_compiler.settings import NODE_JOB, Settings
from rule_sources.inhibitions import ON_DNS

# The receiver without any channel.
DISCARD = "sentinel-discard"
# The P1 alerts that mean that users or clients fail now.
OUTAGES = ("Site(CheckDown|ClientsNotServed|AddressDown|RequestsFail|FailoverOverdue)|Piholes(Often)?Down"
           "|Postgres(HungPostmaster|SessionsRefused)|Redis(WritesRefused|ReadOnlyErrors|ClientsRefused|CanaryFailing|AofWriteFailing)")


def discovery_url(exporter: str, settings: Settings) -> str:
    """Only the first exporter of a kind is used, because the samples of two would collide."""
    return f"http://{settings.targets[exporter][0]}/discovery"


def usual_job(exporter: str, settings: Settings) -> str:
    """The entry of `scrape_configs` for the usual series. A label in the exporter's configuration overrides one of `target_labels`."""
    labels = [{"source_labels": [name], "regex": "", "target_label": name, "replacement": value.replace("$", "$$")}
              for name, value in settings.target_labels.items()]
    relabelling = "".join(f"    - {json.dumps(one, ensure_ascii=False)}\n" for one in labels)
    return (f"- job_name: {json.dumps(settings.usual_jobs[exporter])}\n  scrape_interval: 15s\n"
            f"  http_sd_configs:\n    - url: {json.dumps(discovery_url(exporter, settings))}\n"
            + (relabelling and f"  relabel_configs:\n{relabelling}"))


def scrape_jobs(settings: Settings) -> str:
    """The entries of `scrape_configs`."""
    labels = f"      labels: {json.dumps(settings.target_labels, ensure_ascii=False)}\n" if settings.target_labels else ""
    jobs = {settings.jobs[exporter]: addresses for exporter, addresses in settings.targets.items()}
    if settings.node_targets:
        jobs[NODE_JOB] = settings.node_targets
    static = "".join(f"- job_name: {json.dumps(job, ensure_ascii=False)}\n  scrape_interval: 15s\n"
                     f"  static_configs:\n    - targets: {json.dumps(addresses)}\n{labels}"
                     for job, addresses in jobs.items())
    return static + "".join(usual_job(exporter, settings) for exporter in settings.usual_jobs)


def alertmanagers(settings: Settings) -> str:
    """The entries of `alerting.alertmanagers`.

    Prometheus sends no further alert until every Alertmanager has responded or timed out. The default of 10 s would use up the
    group_wait of a P0 while a site is lost, so its alerts would no longer make one message."""
    if not settings.alertmanagers:
        return ""
    timeout = "  timeout: 3s    # A silent Alertmanager delays the alerts to the others for so long.\n"
    entry = f"- static_configs:\n    - targets: {json.dumps(settings.alertmanagers)}\n"
    return entry + timeout if len(settings.alertmanagers) > 1 else entry


def route(settings: Settings, alerts: Sequence[dict[str, str]]) -> str:
    """One entry of `routes`. It names each alert, so that it takes none of the installation's own.

    An installation may have a Watchdog of its own, whose route the suite's shall follow."""
    def one_of(label: str) -> str:
        return "|".join(sorted({alert[label] for alert in alerts if alert["alertname"] != "Watchdog"}))

    def if_any(pattern: str, text: str) -> str:
        """A route for those of the alerts that the installation has. The text has {} for their names."""
        names = "|".join(sorted({alert["alertname"] for alert in alerts if re.fullmatch(pattern, alert["alertname"])}))
        return names and text.format(names)

    def group_by(*labels: str) -> str:
        return f"group_by: {json.dumps([*labels, *settings.keep_labels])}"

    page = f"receiver: {json.dumps(settings.receivers['page'], ensure_ascii=False)}"
    ticket = settings.receivers.get("ticket")
    ticket_line = f"  receiver: {json.dumps(ticket, ensure_ascii=False)}\n" if ticket else ""
    failed_machine = settings.renamed_labels.get("failed_machine", "failed_machine")
    by_machine = group_by("priority", failed_machine)
    outages = if_any(OUTAGES, """\
        # A further outage must not wait a minute behind the first.
        - matchers: ['alertname=~"{}"']
          group_interval: 20s
""")
    moves = if_any(ON_DNS, """\
    # The users may return from a standby within minutes.
    - matchers: ['alertname=~"{}"']
      group_wait: 5s
      group_interval: 1m
""")
    return f"""\
- matchers:
    - 'component=~"{one_of("component")}"'
    - 'priority=~"P0|P1|P2|P3|none"'
    - 'alertname=~"{one_of("alertname")}"'
{ticket_line}\
  {group_by("alertname", "site", "pg_cluster", "master_name")}
  group_wait: 1m
  group_interval: 5m
  repeat_interval: 1d
  routes:
    # These are for dashboards, or only hold back other alerts.
    - matchers: ['priority=~"P3|none"']
      receiver: {DISCARD}
    # The service is down. One failed machine is one notification of each priority.
    - matchers: ['priority="P0"']
      {page}
      group_wait: 10s
      group_interval: 20s    # A second Alertmanager sends 15 s later, and would repeat an ended page with less.
      repeat_interval: 4h
      routes:
        - matchers: ['{failed_machine}!=""']
          {by_machine}
        # A lost site is one notification, with the databases that need a manual failover.
        - matchers: ['target_site!=""']
          {group_by("priority", "target_site")}
          # With a multiple of the rules' 5 s, it would be sent during an evaluation, when only some of its alerts have ended.
          group_interval: 20300ms
    # The rules have already waited. Only a notification of several different alerts waits for the last of them.
    - matchers: ['priority="P1"']
      {page}
      group_wait: 5s
      group_interval: 1m
      repeat_interval: 4h
      routes:
        - matchers: ['{failed_machine}!=""']
          {by_machine}
          group_wait: 1m
        - matchers: ['alertname=~".+NoExporter"']
          {group_by("priority")}
          group_wait: 1m
          repeat_interval: 1d
{outages}\
    - matchers: ['{failed_machine}!=""']
      {by_machine}
{moves}\
    # The next snapshot or rotation may replace the last copy, and the exporter has already waited for a reload.
    - matchers: ['alertname=~".+DataMayBeLost"']
      group_wait: 5s
      group_interval: 1m
"""
