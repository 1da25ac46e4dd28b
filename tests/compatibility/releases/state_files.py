"""Checks that a release's state files open whole: each fact in them is also in the file that today's exporter saves next.

A folder `state*` of a release has a configuration NAME.yml, and in NAME/ the files that the released exporter wrote. None of
the servers runs, so the exporter learns nothing that could replace a fact.
"""
import json
import math
import os
import pathlib
import time
from typing import Any, Iterator

import yaml

from rig.exporter import Exporter
from rig.host import loopback
from rig.waiting import until

# They describe the file, or the moment at which it was saved.
NO_FACTS = ("boot_id", "saved_boot_seconds", "saved_unix_seconds", "reader", "first_fail_ago", "last_fail_ago", "last_ok_ago",
            "end_ago", "is_failing")
# An episode of downtime gets older, and the last one continues because no server runs.
GROWING = (".episodes[].begin_ago", ".episodes[].failed_seconds", ".episodes[].outages")
# The value of each of these keys is now somewhere below another key of the same object.
MOVED = {"lost_unix_seconds": "losses"}
# No rule draws the first conclusion any more. Only the median of a new survey ever decided anything, never a saved one.
OBSOLETE = (".databases.histories[].nearly_all", ".median_table")
# Version 0.5 wrote them. No rule reads the state of its login, and its sum of all databases is among their histories.
OBSOLETE += (".login.locked_out", ".login.stopped", ".login.rejected", ".data.lasting")
# Versions up to 0.9 wrote them. A job's output may hold a secret, and no rule asks any more which databases were ever used.
OBSOLETE += (".failed_run.message", ".served.used")
MASK = ".losses[].databases"  # Its bits are now a list of numbers.
ROUNDED = ".seen_unix_seconds"  # Each save rounds it down to a whole second.
TOLERANCE = 0.01
YEAR = 365 * 86400


def shifted_to_now(value: Any, moment: float) -> Any:
    """Moves all times by the same whole seconds, so that `moment` has just passed."""
    shift = math.floor(time.time() - moment)

    def moved(value: Any) -> Any:
        if isinstance(value, dict):
            return {key: moved(member) for key, member in value.items()}
        if isinstance(value, list):
            return [moved(item) for item in value]
        is_time = isinstance(value, (int, float)) and abs(value - moment) < YEAR
        return value + shift if is_time else value

    return moved(value)


def as_of_now(state: dict[str, Any]) -> dict[str, Any]:
    """Moves all times, as if the file had just been saved before a reboot. Some facts expire within minutes."""
    if "saved_unix_seconds" not in state:
        return state
    return {**shifted_to_now(state, state["saved_unix_seconds"]), "boot_id": "another"}


def values_below(value: Any) -> list[Any]:
    if not isinstance(value, (dict, list)):
        return [value]
    return [leaf for member in (value.values() if isinstance(value, dict) else value) for leaf in values_below(member)]


def lost_facts(old: Any, new: Any, path: str = "") -> Iterator[str]:
    """Yields what `old` has and `new` lacks. An item of a list may have moved, and a list may have grown."""
    if path.endswith(OBSOLETE):
        return
    if path.endswith(MASK) and isinstance(old, int):
        old = [number for number in range(old.bit_length()) if old >> number & 1]
    if isinstance(old, dict):
        members = new if isinstance(new, dict) else {}
        for key in old.keys() - NO_FACTS:
            if key in MOVED:
                yield from lost_facts([old[key]], values_below(members.get(MOVED[key])), f"{path}.{MOVED[key]}")
            else:
                yield from lost_facts(old[key], members.get(key), f"{path}.{key}")
    elif isinstance(old, list):
        candidates = new if new and isinstance(new, list) else [None]
        for item in old:
            yield from min((list(lost_facts(item, other, path + "[]")) for other in candidates), key=len)
    elif path.endswith(GROWING) and isinstance(new, (int, float)):
        if new < old - TOLERANCE:
            yield f"{path} was {old}, is only {new}"
    elif (isinstance(old, float) or path.endswith(ROUNDED)) and isinstance(new, (int, float)):
        if abs(old - new) > (1 if path.endswith(ROUNDED) else TOLERANCE):
            yield f"{path} was {old}, is {new}"
    elif old not in (None, "", new):
        yield f"{path} was {old!r}, is {new!r}"


def with_news(config: dict[str, Any], states: list[dict[str, Any]], scratch: pathlib.Path) -> dict[str, Any]:
    """Returns a configuration with which the exporter has something to save. That is a failing route for Redis, and a new
    file for a backup. The other exporters record an outage by themselves."""
    for deployment in config.get("deployments", ()):
        if "sentinels" in deployment:
            deployment["masters"] = [master["name"] for master in states[0]["masters"]]
            deployment["routes"] = {"rw": "127.0.0.1:9"}
    for backup in config.get("backups", ()):
        folder = scratch / backup["name"]
        folder.mkdir()
        made = time.time() - 3600
        file = folder / time.strftime(backup["files"]["names"].replace("*", "new"), time.localtime(made))
        file.write_text("-- a backup\n")
        os.utime(file, (made, made))
        backup["places"][0]["directory"] = str(folder)
    return config


def faults(config: pathlib.Path, program: pathlib.Path, scratch: pathlib.Path) -> Iterator[str]:
    folder = scratch / "whole"
    folder.mkdir()
    states = {folder / path.name: as_of_now(json.loads(path.read_text())) for path in config.with_suffix("").glob("*.json")}
    if not states:
        yield "it has no state file"
        return
    texts = {path: json.dumps(state) for path, state in states.items()}
    for path, text in texts.items():
        path.write_text(text)
    exporter = Exporter(loopback(scratch), str(program), config.read_text(), [f"--state.dir={folder}"], keeps_state=False)
    try:
        exporter.reload(with_news(yaml.safe_load(config.read_text()), list(states.values()), scratch))
        until("the state is saved again", lambda: all(path.read_text() != text for path, text in texts.items()), 60, pause=0.1)
    except TimeoutError as error:
        yield f"{error}: {exporter.log[-500:]}"
    finally:
        exporter.stop()
    for path, state in states.items():
        yield from (f"{path.name}: {fact}" for fact in sorted(set(lost_facts(state, json.loads(path.read_text())))))
