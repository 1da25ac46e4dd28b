"""All files that the generator writes, as texts by their relative paths."""
import functools
import re
import textwrap
from collections.abc import Sequence

from rule_compiler.groups import groups_of, links_group
from rule_compiler.output import MARK, prometheus_rule, rule_file
from rule_compiler.rewrite import CHECK_LABELS
from rule_compiler.rule import Alert, Rule, RuleFile, Threshold
from rule_compiler.settings import EXPORTERS, Known, Settings
from rule_installer.wiring import DISCARD, route, scrape_jobs
from rule_sources import all_sites, backup_status, lost_site, month, nodes, pihole, postgres_ha, redis_sentinel, site_probe
from rule_sources.inhibitions import alertmanager_config, ending_before_its_cause, fixed_labels, inhibit_entries

# In a folder of its own, because Prometheus loads every file beside the rules as rules.
JOBS_FILE = "scrape/jobs.yml"
ROUTE_FILE = "route.yml"
# Labels of alerts, or of series that the rules read, that no expression names.
UNNAMED_LABELS = ("seq", "answers", "others", "who", "cause", "kind", "version", "revision", "flavor", "standby", "type",
                  "collector", "target", "sequence", "setting", "successor", "active_value", "successor_value")
LINKS = """
The addresses with which the links in alerts begin. Set the labels in your copy, or `links` in the settings of
sentinel-rules:

  runbooks      any exporter, with a slash at the end: http://10.0.0.9:10061/
  dashboards    the address of Grafana, without a slash at the end: https://grafana.example.org
  status        the status page of your exporter, or the page of all exporters: http://10.0.0.9:10061/service

Without this file, or while a label is empty, alerts leave that link out.
"""


def sources(settings: Settings) -> list[tuple[RuleFile, Sequence[Rule]]]:
    files: list[tuple[RuleFile, Sequence[Rule]]] = [
        (postgres_ha.FILE, postgres_ha.RULES), (redis_sentinel.FILE, redis_sentinel.RULES), (pihole.FILE, pihole.RULES),
        (site_probe.FILE, lost_site.after_site_down(site_probe.RULES, settings.exporters)),
        (backup_status.FILE, backup_status.RULES),
        (nodes.FILE, nodes.rules(all_selected=bool(settings.node_selector))), (month.FILE, month.RULES),
        (all_sites.FILE, all_sites.RULES)]
    return [(file, [ending_before_its_cause(rule, file.component) for rule in rules])
            for file, rules in files if file.group in settings.exporters or file.group not in EXPORTERS]


def thresholds(settings: Settings = Settings()) -> list[Threshold]:
    return list(dict.fromkeys(rule for _, rules in sources(settings) for rule in rules if isinstance(rule, Threshold)))


def alert_labels(settings: Settings) -> list[dict[str, str]]:
    """The fixed labels of each alert that these settings give."""
    return [fixed_labels(rule, file.component) for file, rules in sources(settings)
            for rule in rules if isinstance(rule, Alert) and rule.name not in settings.leave_out]


def _labels_of(exporter: str) -> set[str]:
    text = " ".join(rule.expr for _, rules in sources(Settings(exporters=(exporter,))) for rule in rules
                    if not isinstance(rule, Threshold))
    lists = re.findall(r"\b(?:by|without|on|ignoring|group_left) \(([^)]*)\)", text)
    used = {*re.findall(r"\w+", " ".join(lists)), *re.findall(r'(\w+)(?:=~?|!=|!~)"', text), *UNNAMED_LABELS}
    used.discard(CHECK_LABELS)
    return used | {label.removeprefix("exported_") for label in used}


@functools.cache
def known() -> Known:
    alerts = {rule.name for _, rules in sources(Settings()) for rule in rules if isinstance(rule, Alert)}
    return Known(alerts, {one.name: one.most for one in thresholds()}, {name: _labels_of(name) for name in EXPORTERS})


def _listed(key: str, entries: str) -> str:
    return f"{key}:\n{textwrap.indent(entries, '  ')}" if entries else f"{key}: []\n"


def rule_files(settings: Settings) -> dict[str, str]:
    files = {}
    for file, rules in sources(settings):
        is_for_other_store = file == all_sites.FILE
        groups = groups_of(file, rules, settings, has_own_jobs=settings.only_generated_jobs and not is_for_other_store)
        files[file.path] = rule_file(f"{file.about.strip()}\n\n{MARK}", groups)
    files["links.yml"] = rule_file(LINKS, [links_group(settings)])
    if settings.targets or settings.node_targets:
        files[JOBS_FILE] = ("# Add these jobs to your prometheus.yml. Prometheus 2.43 and later can also load this file with\n"
                            f"# scrape_config_files.\n# {MARK}\n{_listed('scrape_configs', scrape_jobs(settings))}")
    return files


def prometheus_rules(settings: Settings) -> dict[str, str]:
    files = {file.path: prometheus_rule(file.group.removeprefix("sentinel-"), groups_of(file, rules, settings), settings)
             for file, rules in sources(settings)}
    return files | {"links.yml": prometheus_rule("links", [links_group(settings)], settings)}


def inhibit_rules(settings: Settings) -> str:
    """The key `inhibit_rules` of alertmanager.yml."""
    return _listed("inhibit_rules", inhibit_entries(settings, alert_labels(settings)))


def alertmanager_files(settings: Settings) -> dict[str, str]:
    alerts = alert_labels(settings)
    files = {"inhibit-rules.yml": f"# Add these rules to your alertmanager.yml.\n# {MARK}\n{inhibit_rules(settings)}",
             "alertmanager-config.yml": f"# {MARK}\n{alertmanager_config(settings, alerts)}"}
    if settings.receivers:
        routes = textwrap.indent(_listed("routes", route(settings, alerts)), "  ")
        files[ROUTE_FILE] = (f"# Add this route to your alertmanager.yml, before your own routes, and this receiver.\n# {MARK}\n"
                             f"route:\n{routes}receivers:\n  - name: {DISCARD}\n")
    return files
