"""The sums of checks and of Pi-holes, as a real Prometheus records them across the turn of a month. `sentinelctl month` must have the
same totals once the samples of the outages are beyond the retention. Each case is an environment."""
import csv
import pathlib
import subprocess
from typing import Iterator, NamedTuple

import evaluation
import server

FIRST = 1_764_547_200  # 1 December 2025. The other times are seconds since then.
SCRAPE, BEGIN, FORGOTTEN, END = 15, -600, 2100, 2400
NOTICED = 45  # So long after its start, an exporter shows an outage.


class Observer(NamedTuple):
    fingerprint: str
    outages: tuple[tuple[int, int], ...] = ()
    unscraped: range = range(0)
    ahead: int = 0  # Of its clock.


class Case(NamedTuple):
    down: int
    observers: tuple[Observer, ...]
    service: str = "site_check"
    paused: range = range(0)  # Prometheus is off.


ONE, TWO = ((300, 500),), ((300, 500), (900, 960))
CASES = {
    "healthy": Case(0, (Observer("a"),)),
    "alone": Case(260, (Observer("a", TWO),)),
    "also_retained": Case(300, (Observer("a", (*ONE, (2150, 2250))),)),
    "across_the_retention": Case(400, (Observer("a", ((1850, 2250),)),)),
    "last_month": Case(60, (Observer("a", ((-500, -300), (900, 960))),)),
    "only_last_month": Case(0, (Observer("a", ((-500, -300),)),)),
    "wrong_clock": Case(260, (Observer("a", TWO, ahead=-7200),)),
    "removed": Case(260, (Observer("a", TWO, unscraped=range(1200, END + 1)),)),
    "paused": Case(200, (Observer("a", ONE),), paused=range(200, 1300)),
    "two_observers": Case(200, (Observer("a", ONE), Observer("a", ((290, 530),)))),
    "overruled": Case(0, (Observer("a", ONE), Observer("a", unscraped=range(1500, 1800)))),
    "namesake": Case(260, (Observer("a", TWO), Observer("b"))),
    "both_namesakes": Case(300, (Observer("a", ONE), Observer("b", ((400, 600),)))),
    "dns_namesake": Case(200, (Observer("a", ONE), Observer("b")), "dns"),
    "dns_overruled": Case(0, (Observer("a", ONE), Observer("a")), "dns"),
    "dns_overruled_beside_namesake": Case(0, (Observer("a", ((700, 900),)), Observer("a"), Observer("b")), "dns"),
    "dns_namesake_lost": Case(200, (Observer("a", ONE, unscraped=range(600, END + 1)), Observer("b")), "dns"),
}


def page(service: str, observer: Observer, t: int) -> Iterator[tuple[str, dict[str, str], float]]:
    is_check = service == "site_check"
    own = {"service": service, "scope": "none/web" if is_check else "all"}
    check = {"target_site": "none", "check": "web"}
    origin = FIRST + observer.ahead
    open_since = [start for start, end in observer.outages if start + NOTICED <= t < end]
    ended = [(start, end) for start, end in observer.outages if end <= t]
    yield "sentinel_exporter_time_seconds", {}, origin + t
    yield "sentinel_exporter_build_info", {}, 1
    if is_check:
        yield "site_down_objective_seconds", {}, 60
        yield "site_check_up", check, not open_since
        yield "site_target_info", own | check | {"fingerprint": observer.fingerprint}, 1
    else:
        yield "ha_service_up", own, not open_since
        yield "ha_unavailable_seconds_total", own, sum(end - start for start, end in ended) + sum(t - start for start in open_since)
        yield "pihole_target_info", {"scope": "all", "fingerprint": observer.fingerprint}, 1
    for start in open_since:
        yield "ha_open_outage_start_timestamp_seconds", own, origin + start
        yield "ha_open_outage_seconds", own, t - start
    for start, end in ended[-1:]:
        yield "ha_last_outage_start_timestamp_seconds", own, origin + start
        yield "ha_last_outage_end_timestamp_seconds", own, origin + end
        yield from ((f"ha_last_outage_{name}", own, end - start) for name in ("low_seconds", "seconds", "high_seconds"))


def scrape(t: int) -> dict[evaluation.Labels, float]:
    return {frozenset((labels | {"__name__": name, "job": "x", "instance": f"{env}:{number}", "env": env}).items()): value
            for env, case in CASES.items() for number, observer in enumerate(case.observers)
            if t not in observer.unscraped and t not in case.paused for name, labels, value in page(case.service, observer, t)}


def retained(url: str) -> Iterator[str]:
    for labels, values in server.Prometheus(url).series(f'{{__name__=~".+"}}[{END - FORGOTTEN}s]', FIRST + END):
        name = labels.pop("__name__")
        yield from server.written([(name, labels, dict(values).get)], dict(values), 0)


def report_faults(program: pathlib.Path, url: str, stored: str) -> Iterator[str]:
    for env, case in CASES.items():
        command = [program, "month", "--to", str(FIRST + END), "--csv", "--prometheus", url, "--select", f"env={env}"]
        rows = csv.DictReader(subprocess.run(command, stdout=subprocess.PIPE, text=True).stdout.splitlines())
        seconds = {row["kind"]: float(row["seconds"] or 0) for row in rows}
        # The sums lag behind an outage that lasts.
        if abs(seconds.get("down", -1e9) - case.down) > (SCRAPE if env == "across_the_retention" else 1):
            yield f"{env}, with {stored}: the downtime is {seconds.get('down')} s, not {case.down} s"
        elif not case.paused and env != "removed" and seconds["not_watched"] > 120:
            yield f"{env}, with {stored}: {seconds['not_watched']} s were not monitored"


def faults(program: pathlib.Path, rules: list[dict[str, str]], folder: pathlib.Path) -> Iterator[str]:
    (folder / "retained").mkdir(parents=True)
    with evaluation.evaluating(folder) as evaluator:
        before: dict[evaluation.Labels, float] = {}
        for t in range(BEGIN, END + 1, SCRAPE):
            now = scrape(t)
            evaluator.write([(labels, FIRST + t, now.get(labels)) for labels in now | before])
            before = now
            if t % 60 == 0:
                evaluator.evaluate(rules, FIRST + t, {env for env, case in CASES.items() if t in case.paused})
        yield from report_faults(program, evaluator.url, "all samples")
        server.store(retained(evaluator.url), folder / "retained/data")
    with server.serving(folder / "retained/data") as prometheus:
        yield from report_faults(program, prometheus.url, "a short retention")
