"""Finds what would go wrong between the suite's files and what the user's prometheus.yml already loads."""
import glob
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import folder
from nodes import BESIDE_PROMETHEUS
from settings import NODE_PORT, Settings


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
    if not settings.alertmanagers and not _has_alertmanager(config):
        yield "no Alertmanager is configured, so no alert will be sent; name yours in the setting alertmanagers"
    if _lacks_nodes(config, settings):
        yield ("no static target is a node_exporter beside Prometheus or an exporter, so the disk and memory alerts may cover "
               "no machine; choose the machines with the setting node_selector or node_targets")
