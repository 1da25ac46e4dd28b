"""Records the failovers, switchovers and restarts of labs.py, for tests/alerts/record.

It scrapes 20 times a second. A recording has every change of state, and the measurements once a second. The status page's advice is
recorded as a further series. Each transition has a newly started exporter, so that it shows no events of earlier ones.
"""
import contextlib
import itertools
import json
import re
import time

from labs import LABS, Stage
from recorder import Recorder, Scrape, save, scraping, timeline
from rig.exporter import Exporter
from rig.waiting import until
from states import ADVICE, state_of

INTERVAL_S = 0.05
LEAST_RATE = 10
CALM_S = 12  # This is longer than Patroni's loop, and than the period in which Sentinels request INFO.
CLOCK = re.compile(r"\d\d:\d\d:\d\d")


def await_calm(exporters: list[Exporter]) -> None:
    """Waits until all services have been up for CALM_S, without a cause above a note."""
    troubled_at = time.monotonic()

    def is_calm() -> bool:
        nonlocal troubled_at
        pages = [exporter.scrape() for exporter in exporters]
        faults = [labels for page in pages for labels, _ in page.all("ha_cause_level_info") if labels["cause_level"] != "note"]
        faults += [labels for page in pages for labels, is_up in page.all("ha_service_up") if not is_up]
        if faults:
            troubled_at = time.monotonic()
            raise RuntimeError(faults)  # A wait that times out reports this.
        return time.monotonic() - troubled_at > CALM_S

    until("the exporters report no fault", is_calm)


def advice_of(exporter: Exporter) -> dict[str, str]:
    """Returns the status page's advice as series."""
    try:
        reports = json.loads(exporter.get("/report?brief"))["reports"]
    except OSError:
        return {}
    texts = [text for report in reports for label, text in report["now"]["rows"] if label.startswith("Do now")]
    return {f"{ADVICE}{{text={json.dumps(CLOCK.sub('TIME', text))}}}": "1" for text in texts}


def thinned(scrapes: list[Scrape], fault: float) -> list[tuple[float, dict[str, str]]]:
    kept: list[tuple[float, dict[str, str]]] = []
    for at, series in timeline(scrapes, fault):
        if not kept or at >= kept[-1][0] + 1 or state_of(series) != state_of(kept[-1][1]):
            kept.append((at, series))
    return kept


def record(recorder: Recorder, stage: Stage, name: str) -> bool:
    """Records LAB/TRANSITION, and returns whether the scrapes were frequent enough."""
    with contextlib.ExitStack() as ends:
        exporters = [ends.enter_context(contextlib.closing(Exporter(stage.host, recorder.program(kind), config)))
                     for kind, config in stage.configs.items()]
        await_calm(exporters)
        scraped = {exporter.kind: ends.enter_context(scraping(exporter, INTERVAL_S, advice_of)) for exporter in exporters}
        fault = time.time()
        stage.transitions[name.partition("/")[2]](exporters[0])
        await_calm(exporters)
    rates = []
    for kind, scrapes in scraped.items():
        save(recorder.folder / name / f"{kind}.txt.gz", thinned(scrapes, fault))
        times = sorted(scrape.at for scrape in scrapes)
        rates.append(len(times) / (times[-1] - times[0]))
        gap = max(later - earlier for earlier, later in itertools.pairwise(times))
        print(f"{name}, {kind}: {times[-1] - fault:.0f} s, {rates[-1]:.1f} scrapes a second, longest gap {gap:.2f} s", flush=True)
    return min(rates) >= LEAST_RATE


def record_lab(recorder: Recorder, lab: str, names: list[str]) -> bool:
    with LABS[lab]() as stage:
        ordered = [name for transition in stage.transitions if (name := f"{lab}/{transition}") in names]
        return all([record(recorder, stage, name) for name in ordered])
