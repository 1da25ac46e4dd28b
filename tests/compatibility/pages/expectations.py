"""Reads which alerts each suite demands for each of its faults, without running it. Alerts that a suite only tolerates are left out."""
import concurrent.futures
import importlib
import pathlib
import re
import runpy
import sys
from typing import Callable, Iterator

from statements import Expectation, asserted_pages, awaited_alerts, expected_pages

ANY_PAGE = "any"  # The suite demands a page, but does not name its alert.

Faults = Iterator[tuple[str, list[Expectation]]]


def set_ups(folder: pathlib.Path) -> Faults:
    runpy.run_path(str(folder / "run"))["load"]()
    for name, setup in importlib.import_module("scene").SETUPS.items():
        alerts = {*setup.expected.pages.split(), *setup.expected.paged_once.split()}
        yield name, [Expectation(alert, setup.seconds) for alert in alerts]


def lost_data(folder: pathlib.Path) -> Faults:
    """A page for ordinary work is a known false alarm, so those cases are no faults."""
    wait_seconds = importlib.import_module("trial").WAIT_SECONDS
    for path in folder.glob("*_cases.py"):
        table = importlib.import_module(path.stem).TABLE
        store, = (each for each in importlib.import_module("table").Store.__subclasses__() if each.__module__ == path.stem)
        for name, case in table.cases.items():
            if not case.__qualname__.startswith("Table.ordinary."):
                yield name, list(awaited_alerts(case, store, wait_seconds))


def maintenance(_: pathlib.Path) -> Faults:
    detection_seconds = importlib.import_module("judge").DETECTION_S
    for name, service in importlib.import_module("plan").SERVICES.items():
        for outage in service.OUTAGES:
            yield f"{name}/{outage}", [Expectation(ANY_PAGE, service.OBJECTIVE_S + service.MARGIN_S + detection_seconds)]


def incidents(_: pathlib.Path) -> Faults:
    tables = importlib.import_module("incidents")
    for name, pages in tables.EXPECTED.items():
        # A page with several alerts does not name them, but the plain route sends each of them alone.
        grouped = set(tables.PLAIN_ROUTE.get(name, ())) - {page.alert for page in pages} or {ANY_PAGE}
        yield name, [Expectation(alert, page.patience) for page in pages for alert in ([page.alert] if page.alert else grouped)]


def returns(folder: pathlib.Path) -> Faults:
    tables = runpy.run_path(str(folder / "returns"))
    for name, alerts in tables["NEEDED"].items():
        yield name, [Expectation(alert) for alert in alerts - tables["MOVED"]]


def aftermath(folder: pathlib.Path) -> Faults:
    for name, alerts in runpy.run_path(str(folder / "aftermath"))["NOTIFIED"].items():
        yield name, [Expectation(alert) for alert in alerts]


def scrape_phases(_: pathlib.Path) -> Faults:
    for name, expected in importlib.import_module("expected").EXPECTED.items():
        yield name, [Expectation(alert) for alert in expected.pages]
        # A threshold demands its page only after a long outage, so it must not stand in for a page that is always due.
        yield f"{name}/long", [Expectation(each.alert, each.seconds) for each in expected.thresholds]


def reference_design(_: pathlib.Path) -> Faults:
    phases = importlib.import_module("phases")

    def expectations(play: Callable, alerts: list[str]) -> list[Expectation]:
        is_timed = phases.check_page_on_lost_site.__name__ in play.__code__.co_names
        deadlines = dict.fromkeys(("SiteDown", "PostgresPromoteByHand"), phases.LATEST_PAGE_SECONDS) if is_timed else {}
        return [Expectation(alert, deadlines.get(alert)) for alert in alerts]

    for phase in (*phases.PHASES, *importlib.import_module("worst_day").DAYS):
        yield phase.__name__, expectations(phase, asserted_pages(phase))
    for scenario in importlib.import_module("ordinary_month").SCENARIOS:
        yield f"ordinary_month/{scenario.name}", expectations(scenario.act, re.findall(r"([A-Z]\w+): ", scenario.page))
    days = importlib.import_module("days_after")
    for name, step in vars(days.DaysAfter).items():
        if name in days.days_after.__code__.co_names:
            yield f"days_after/{name}", [Expectation(alert, days.USUAL_SECONDS[alert]) for alert in expected_pages(step)]


# Each suite has its folder below tests/, and its reader.
SUITES: dict[str, tuple[str, Callable[[pathlib.Path], Faults]]] = {
    "aftermath": ("alerts/incidents", aftermath),
    "incidents": ("alerts/incidents", incidents),
    "lost-data": ("scenarios/lost-data", lost_data),
    "maintenance": ("scenarios/maintenance", maintenance),
    "reference-design": ("packaging/compose/reference-design", reference_design),
    "returns": ("alerts/incidents", returns),
    "scrape-phases": ("alerts/scrape-phases", scrape_phases),
    "set-ups": ("scenarios/alerts", set_ups),
}


def read_suite(root: pathlib.Path, suite: str) -> dict[str, list[Expectation]]:
    folder, reader = SUITES[suite]
    tests = root / "tests"
    sys.path[:0] = [str(tests / folder), str(tests), str(tests / "dashboards")]
    return {f"{suite}/{name}": expectations for name, expectations in reader(tests / folder)}


def read_suites(root: pathlib.Path) -> dict[str, list[Expectation]]:
    """Returns the expectations by SUITE/FAULT. Each suite is imported in a new process, because their modules share names."""
    faults: dict[str, list[Expectation]] = {}
    for suite in SUITES:
        with concurrent.futures.ProcessPoolExecutor(1) as process:
            faults |= process.submit(read_suite, root, suite).result()
    return faults
