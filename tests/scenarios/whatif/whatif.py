"""The programs under test: the exporters, and `sentinelctl whatif` as an operator runs it."""
import json
import subprocess
from dataclasses import dataclass
from typing import Any, Optional, Sequence

from rig.exporter import Exporter
from rig.machines import Network


def start_exporter(network: Network, kind: str, config: dict[str, Any]) -> Exporter:
    return Exporter(network.observer, f"{network.build}/{kind}-exporter", config)


@dataclass
class Answer:
    exit_status: int
    seconds: Optional[float]  # The longest downtime that is forecast. It is absent unless the answer is yes.
    why: str
    document: dict[str, Any]  # The output of --json.


def ask(network: Network, exporters: Sequence[Exporter], name: str, wait_seconds: int = 0) -> Answer:
    command = [f"{network.build}/sentinelctl", "whatif", name, "--json"]
    if wait_seconds:
        command += ["--wait", f"{wait_seconds}s"]
    for exporter in exporters:
        command += ["--exporter", exporter.address]
    done = subprocess.run(command, capture_output=True, text=True, timeout=wait_seconds + 60)
    document = json.loads(done.stdout)
    forecasts = document.get("forecasts", [])
    seconds = max(forecast["seconds"] for forecast in forecasts) if done.returncode == 0 else None
    sentences = [*document.get("gaps", []), *(forecast.get("why", "") for forecast in forecasts)]
    sentences += ["It exceeds the objectives." for forecast in forecasts if forecast.get("within_objectives") is False]
    return Answer(done.returncode, seconds, " ".join(dict.fromkeys(sentences)), document)
