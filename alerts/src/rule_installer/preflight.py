"""Finds what would go wrong between the suite's files and what the user's prometheus.yml already loads."""
import contextlib
import dataclasses
import glob
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import yaml  # type: ignore[import]

from rule_compiler.settings import NODE_PORT, Settings
from rule_installer import folder
from rule_installer.insertion import readable
from rule_installer.suite import JOBS_FILE
from rule_installer.wiring import discovery_url, usual_job
from rule_sources.nodes import BESIDE_PROMETHEUS


def matched_files(config: Any, key: str, directory: pathlib.Path) -> set[pathlib.Path]:
    """As in Prometheus, `**` means no more than `*`."""
    patterns = [pathlib.Path(glob.escape(str(directory)), str(pattern)) for pattern in _values(config, key)]
    return {pathlib.Path(path).resolve() for pattern in patterns for path in glob.glob(str(pattern))}


def _values(node: Any, *keys: str) -> list[Any]:
    """All values at that path, through any lists."""
    if isinstance(node, list):
        return [value for item in node for value in _values(item, *keys)]
    if not keys:
        return [] if node is None else [node]
    return _values(node.get(keys[0]), *keys[1:]) if isinstance(node, dict) else []


def users_jobs(config: Any, directory: pathlib.Path, rules: pathlib.Path) -> dict[str, Any]:
    """The user's own scrape jobs by their names, with those of `scrape_config_files`."""
    files = [config]
    for path in matched_files(config, "scrape_config_files", directory) - {(rules / JOBS_FILE).resolve()}:
        with contextlib.suppress(yaml.YAMLError):  # Prometheus reports it.
            files.append(yaml.safe_load(readable(folder.readable_text(path))))
    return {str(job.get("job_name")): job for job in _values(files, "scrape_configs") if isinstance(job, dict)}


def _is_discovered(exporter: str, jobs: dict[str, Any], settings: Settings) -> bool:
    return discovery_url(exporter, settings) in _values(list(jobs.values()), "http_sd_configs", "url")


def beside_users_jobs(jobs: dict[str, Any], settings: Settings) -> Settings:
    """Leaves out each job for the usual series whose name or targets the user already has."""
    return dataclasses.replace(settings, usual_jobs={exporter: name for exporter, name in settings.usual_jobs.items()
                                                     if name not in jobs and not _is_discovered(exporter, jobs, settings)})


def _is_relabelled_to(exporter: str, job: Any, settings: Settings) -> bool:
    """A job of blackbox_exporter needs only the new address, and its replacement would change `instance`."""
    return any(address in settings.targets[exporter] for address in _values(job, "relabel_configs", "replacement"))


def _kept_jobs(jobs: dict[str, Any], settings: Settings) -> Iterator[str]:
    for exporter, name in settings.usual_jobs.items():
        if name in jobs and not _is_discovered(exporter, jobs, settings) and not _is_relabelled_to(exporter, jobs[name], settings):
            yield (f"your job {name!r} stays as it is. To get its series from {exporter}-exporter instead, replace it with:\n"
                   + usual_job(exporter, settings).rstrip())


def _collisions(loaded: set[pathlib.Path], rules: pathlib.Path, settings: Settings) -> Iterator[str]:
    for path in sorted(loaded):
        if path == settings.file:
            yield f"rule_files matches the settings {path}, so Prometheus will not start; move them to /etc/sentinel/"
        elif folder.is_other_output(path):
            yield f"rule_files matches {path}, which is not a rule file, so Prometheus will not start; narrow the pattern"
        elif rules not in path.parents and folder.duplicates_rules(path, rules):
            yield f"rule_files matches {path}, an earlier copy of the rules in {rules}, so they would run twice; remove it"


def _has_alertmanager(config: Any) -> bool:
    entries = _values(config, "alerting", "alertmanagers")
    is_discovered = any(str(key).endswith("_sd_configs") for entry in entries if isinstance(entry, dict) for key in entry)
    return is_discovered or bool(_values(entries, "static_configs", "targets"))


def _lacks_nodes(config: Any, settings: Settings) -> bool:
    is_unwanted = {"NodeDiskNearLimit", "NodeMemoryNearLimit"} <= set(settings.leave_out)
    if is_unwanted or settings.node_selector:
        return False
    hosts = [re.escape(address.rpartition(":")[0]) for addresses in settings.targets.values() for address in addresses]
    covered = f"({'|'.join([BESIDE_PROMETHEUS, *hosts])}):{NODE_PORT}"
    return not any(re.fullmatch(covered, str(one)) for one in _values(config, "scrape_configs", "static_configs", "targets"))


def warnings(config: Any, directory: pathlib.Path, rules: pathlib.Path, settings: Settings) -> Iterator[str]:
    """`config` is the prometheus.yml in `directory`, and `rules` is the folder of the suite's rule files."""
    yield from _collisions(matched_files(config, "rule_files", directory), rules.resolve(), settings)
    yield from _kept_jobs(users_jobs(config, directory, rules), settings)
    if not settings.alertmanagers and not _has_alertmanager(config):
        yield "no Alertmanager is configured, so no alert will be sent; name yours in the setting alertmanagers"
    if _lacks_nodes(config, settings):
        yield ("no static target is a node_exporter beside Prometheus or an exporter, so the disk and memory alerts may cover "
               "no machine; choose the machines with the setting node_selector or node_targets")
