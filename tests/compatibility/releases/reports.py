"""Checks that backup-status exports each figure and reason of a release's reports. NAME.json is a drill's if NAME ends in -drill."""
import json
import pathlib
from typing import Any, Iterator

from rig.exporter import Exporter
from rig.host import loopback
from rig.waiting import until
from state_files import TOLERANCE, shifted_to_now


def figures_of_run(report: dict[str, Any]) -> dict[str, float]:
    return {"backup_last_run_timestamp_seconds": report["finished_at"],
            "backup_last_run_duration_seconds": report["finished_at"] - report["started_at"],
            "backup_last_run_exit_code": report["exit_code"],
            "backup_last_success_timestamp_seconds": report["last_success_at"]}


def figures_of_drill(report: dict[str, Any]) -> dict[str, float]:
    figures = {"backup_drill_timestamp_seconds": report["finished_at"],
               "backup_drill_success": report["exit_code"] == 0,
               "backup_drill_successes_in_row": report["successes_in_row"],
               "backup_drill_last_success_timestamp_seconds": report["last_success_at"]}
    if "seconds" in (restore := report.get("restore", {})):
        figures |= {"backup_drill_restore_seconds": restore["seconds"],
                    "backup_drill_lost_seconds": report["started_at"] - restore["newest_data_at"],
                    "backup_drill_tables": restore["tables"],
                    "backup_drill_rows": restore["rows"]}
    return figures


def reasons_of(report: dict[str, Any]) -> Iterator[str]:
    if "signal" in report:
        yield f"signal {report['signal']}"
    if reason := report.get("restore", {}).get("public_reason"):
        yield reason


def faults(folder: pathlib.Path, program: pathlib.Path, scratch: pathlib.Path) -> Iterator[str]:
    reports = {path.stem: json.loads(path.read_text()) for path in folder.glob("*.json")}
    reports = {name: shifted_to_now(report, report["finished_at"]) for name, report in reports.items()}
    for name, report in reports.items():
        (scratch / f"{name}.json").write_text(json.dumps(report))
    drills = {name for name in reports if name.endswith("-drill")}
    config = {"reports": str(scratch), "drills": [{"name": name} for name in drills],
              "backups": [{"name": name} for name in reports.keys() - drills]}
    exporter = Exporter(loopback(scratch), str(program), config)
    try:
        until("the reports are read", lambda: exporter.get("/-/ready") is not None, 60, pause=0.1)
        page, status = exporter.scrape(), exporter.get("/")
    finally:
        exporter.stop()
    for name, report in reports.items():
        label, figures = ("drill", figures_of_drill(report)) if name in drills else ("backup", figures_of_run(report))
        for metric, expected in figures.items():
            value = page.get(metric, **{label: name})
            if value is None or abs(value - expected) > TOLERANCE:
                yield f"{name}.json: {metric} is {value}, and not {expected}"
        yield from (f"{name}.json: the status page does not say '{reason}'" for reason in reasons_of(report) if reason not in status)
