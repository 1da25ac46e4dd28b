"""Computes the patch that adds the suite's entries to the user's prometheus.yml or alertmanager.yml.

Neither Alertmanager nor Prometheus 2.42 can include another file. The entries stand between two comments, so a later patch
replaces them where they stand. All other lines stay as they are.
"""
import difflib
import pathlib
import re
from collections.abc import Sequence
from typing import Any, Optional, Union

import yaml  # type: ignore[import]

from rule_compiler.settings import Settings, SettingsError
from rule_installer import suite
from rule_installer.insertion import BEGIN, END, Block, Keys, readable, with_block, with_entries, without_blocks
from rule_installer.preflight import beside_users_jobs, matched_files, users_jobs, warnings
from rule_installer.wiring import DISCARD, alertmanagers, route, scrape_jobs
from rule_sources.inhibitions import inhibit_entries

RULES_FOLDER = "sentinel"  # Beside prometheus.yml.
LARGEST_FILE_BYTES = 16 << 20
PROMETHEUS_KEYS = {"global", "alerting", "rule_files", "scrape_configs", "scrape_config_files", "remote_write"}
PLACEHOLDER = "entries-of-sentinel-rules"

Position = tuple[Union[str, int], ...]  # The keys and indexes that lead to an entry of a list, such as ("route", "routes", 2).


class CannotPatch(Exception):
    """Its text says why, and what to do instead."""


def _load(text: str) -> Any:
    return yaml.safe_load(readable(text))


def _at(config: Any, keys: Keys) -> list[Any]:
    for key in keys:
        config = config.get(key) if isinstance(config, dict) else None
    if not isinstance(config, (list, type(None))):
        raise CannotPatch(f"{'.'.join(keys)}: is not a list")
    return config or []


def _names(config: Any, key: str, name: str) -> list[str]:
    return [str(entry.get(name)) for entry in _at(config, (key,)) if isinstance(entry, dict)]


def _rule_file_entries(config: Any, folder: pathlib.Path) -> str:
    """A configuration that names some of the suite's files gets the others, one by one."""
    loaded = matched_files(config, "rule_files", folder)
    files = sorted((folder / RULES_FOLDER).glob("*.yml"))
    missing = [file.name for file in files if file.resolve() not in loaded]
    return "".join(f"- {RULES_FOLDER}/{name}\n" for name in (["*.yml"] if len(missing) == len(files) else missing))


def _prometheus_entries(config: Any, folder: pathlib.Path, settings: Settings) -> dict[Keys, str]:
    rules = (folder / RULES_FOLDER).resolve()
    if not all((rules / f"{name}.yml").is_file() for name in ("links", *settings.exporters)):
        raise CannotPatch(f"the rules are not in {rules}; write them first with `sentinel-rules rules`")
    loads_jobs = rules / suite.JOBS_FILE in matched_files(config, "scrape_config_files", folder)
    jobs = users_jobs(config, folder, rules)
    for exporter in settings.targets:
        if settings.jobs[exporter] in jobs:
            raise CannotPatch(f"scrape_configs: already has the job {settings.jobs[exporter]!r}; remove it, or choose another "
                              f"name with jobs.{exporter} in the settings")
    return {("alerting", "alertmanagers"): alertmanagers(settings),
            ("rule_files",): _rule_file_entries(config, folder),
            ("scrape_configs",): "" if loads_jobs else scrape_jobs(beside_users_jobs(jobs, settings))}


def _alertmanager_entries(config: Any, settings: Settings) -> dict[Keys, str]:
    receivers = _names(config, "receivers", "name")
    choice = f"choose one of {', '.join(receivers)}"
    if not settings.receivers:
        raise CannotPatch(f"the settings lack receivers.page; {choice}")
    for key, name in settings.receivers.items():
        if name not in receivers:
            raise CannotPatch(f"has no receiver {name!r}; for receivers.{key} in the settings, {choice}")
    alerts = suite.alert_labels(settings)
    return {("route", "routes"): route(settings, alerts),
            ("inhibit_rules",): inhibit_entries(settings, alerts),
            ("receivers",): "" if DISCARD in receivers else f"- name: {DISCARD}\n"}


def _without_entries(text: str) -> tuple[str, list[Block]]:
    text, blocks = without_blocks(text)
    if BEGIN in text or END in text:
        raise CannotPatch("one of the comments around the entries of sentinel-rules is missing; remove these entries")
    return text, blocks


def _placeholder_in(config: Any) -> Optional[Position]:
    children = config.items() if isinstance(config, dict) else enumerate(config) if isinstance(config, list) else ()
    for key, child in children:
        if (below := _placeholder_in(child)) is not None:
            return (key, *below)
    return () if config == PLACEHOLDER else None


def _position(text: str, block: Block) -> Position:
    """The user may have put entries above the block, or have moved it into a route of their own."""
    try:
        position = _placeholder_in(_load(with_block(text, block, f"- {PLACEHOLDER}\n")))
    except yaml.YAMLError:
        position = None
    if not position or not isinstance(position[-1], int):
        raise CannotPatch("two comments of sentinel-rules do not enclose entries of one list; indent them as its other entries")
    return position


def _with_values(config: Any, position: Position, values: Sequence[Any]) -> Any:
    step, rest = position[0], position[1:]
    if isinstance(step, int):
        entries = list(config or [])
        if rest:
            entries[step] = _with_values(entries[step], rest, values)
        else:
            entries[step:step] = values
        return entries
    config = config or {}
    if not isinstance(config, dict):
        raise CannotPatch(f"the key above {step} must have keys with values")
    return config | {step: _with_values(config.get(step), rest, values)}


def patched(text: str, folder: pathlib.Path, settings: Settings) -> str:
    """Returns the configuration with the suite's entries. `folder` is where it lies."""
    text, blocks = _without_entries(text if text.endswith("\n") else text + "\n")
    config = _load(text)
    if isinstance(config, dict) and isinstance(config.get("route"), dict):
        additions = _alertmanager_entries(config, settings)
    elif isinstance(config, dict) and config.keys() & PROMETHEUS_KEYS:
        additions = _prometheus_entries(config, folder, settings)
    else:
        raise CannotPatch("is a configuration neither of Prometheus nor of Alertmanager")
    positions = {block: _position(text, block) for block in blocks}
    earlier = {keys: block for block in reversed(blocks) for keys in additions if positions[block][:len(keys)] == keys}
    # The blocks return from the last to the first, so that their offsets stay valid. New ones follow.
    for keys in sorted(additions, key=lambda keys: -earlier[keys].offset if keys in earlier else 1):
        entries, block = additions[keys], earlier.get(keys)
        if not entries:
            continue
        _at(config, keys)
        config = _with_values(config, positions[block] if block else (*keys, 0), yaml.safe_load(entries))
        # An alias or a merge key can give an inserted line another meaning, so the result is read back.
        try:
            text = with_block(text, block, entries) if block else with_entries(text, keys, entries)
            is_right = _load(text) == config
        except (yaml.YAMLError, ValueError, RecursionError):
            is_right = False
        if not is_right:
            raise CannotPatch(f"{'.'.join(keys)}: cannot be extended as it is written; write it as a plain list")
    return text


def _lines(text: str) -> list[str]:
    return re.findall(r".*\n|.+", text)


def _with_line_endings(new: str, old: str) -> list[str]:
    """The lines of `new`. Those that `old` has keep their ending, and the others get that of its first line."""
    before, after = _lines(old), _lines(new)
    ending = "\r\n" if before[0].endswith("\r\n") else "\n"
    lines = [line.replace("\n", ending) for line in after]
    matcher = difflib.SequenceMatcher(None, [line.replace("\r\n", "\n") for line in before], after)
    for old_start, new_start, size in matcher.get_matching_blocks():
        lines[new_start:new_start + size] = before[old_start:old_start + size]
    return lines


def _read(path: pathlib.Path) -> str:
    with path.open("rb") as file:
        content = file.read(LARGEST_FILE_BYTES + 1)
    if len(content) > LARGEST_FILE_BYTES:
        raise CannotPatch(f"is larger than {LARGEST_FILE_BYTES} bytes")
    return content.decode()


def _prometheus_config(path: pathlib.Path) -> Optional[dict[str, Any]]:
    """A prometheus.yml without the suite's entries, or None for any other file. `patch_for` reports one that cannot be read."""
    try:
        config = _load(_without_entries(_read(path).replace("\r\n", "\n"))[0]) if path.is_file() else None
    except (OSError, CannotPatch, yaml.YAMLError, ValueError, RecursionError):
        return None
    return config if isinstance(config, dict) and "route" not in config else None


def settings_beside(path: pathlib.Path, rules: pathlib.Path, settings: Settings) -> Settings:
    """This prometheus.yml may load the file with the suite's jobs, and Prometheus refuses two jobs of one name."""
    try:
        return beside_users_jobs(users_jobs(_prometheus_config(path), path.parent, rules), settings)
    except (OSError, ValueError, RecursionError):
        return settings


def warnings_for(path: pathlib.Path, rules: pathlib.Path, settings: Settings) -> list[str]:
    config = _prometheus_config(path)
    try:
        return [] if config is None else [f"{path}: warning: {text}" for text in warnings(config, path.parent, rules, settings)]
    except (OSError, ValueError, RecursionError):
        return []


def patch_for(path: pathlib.Path, settings: Settings) -> str:
    """A unified diff without context, which could show passwords. Raises SettingsError."""
    try:
        old = _read(path)
        new = patched(old.replace("\r\n", "\n"), path.parent, settings)
        if _load(new) == _load(old):
            return ""
    except OSError as error:
        raise SettingsError(f"{path}: {error.strerror}") from None
    except CannotPatch as error:
        raise SettingsError(f"{path}: {error}") from None
    except yaml.MarkedYAMLError as error:
        raise SettingsError(f"{path}:{error.problem_mark.line + 1 if error.problem_mark else 1}: is not valid YAML") from None
    except (yaml.YAMLError, ValueError, RecursionError):
        raise SettingsError(f"{path}: is not YAML in UTF-8, or is nested too deeply") from None
    lines = difflib.unified_diff(_lines(old), _with_line_endings(new, old), str(path), str(path), n=0)
    return "".join(line if line.endswith("\n") else line + "\n\\ No newline at end of file\n" for line in lines)
