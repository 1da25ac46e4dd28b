"""What the exporter says of the lab, what is wrong with it, and how a drill prints that."""
import os
import statistics
import time

from rig.lab import wait
from rig.waiting import wait_for

SERVICE = {"service": "postgres", "scope": "sentinel"}
ROUTE = {"service": "postgres_rw", "scope": "sentinel"}
CLUSTER = {"pg_cluster": "sentinel"}
ONE_WRITE_S = 0.02  # between two writes of those who know the truth
# What every member that responds has, and what a standby has in addition.
DETAILS = ("max_connections", "reserved_connections", "synchronous_commit_info", "wal_keep_bytes", "archiver_enabled",
           "archiver_archived_total", "archiver_failed_total")
STANDBY_DETAILS = ("replication_receiver_streaming", "replay_paused", "replication_lag_seconds")
checks = "all"  # The option --checks of `run`.
heads_shown = None
wrong_rows = 0


def limit(idle, busy):
    """The limit for a machine that does nothing else, or the one for a lab beside other tests."""
    return idle if checks == "all" else busy


def await_page(exporter, seconds, what, condition):
    """The first page that meets the condition."""
    return wait_for(seconds, what, lambda: condition(page := exporter.scrape()) and page)


def await_lab(lab):
    wait("the lab is healthy", lab.healthy, 120)
    lab.await_routes()


def ready(lab, exporter, needs_routes=False):
    """Waits until all is well, by HAProxy too, and the exporter says so; returns its page."""
    await_lab(lab)
    services = (SERVICE, ROUTE) if needs_routes or checks == "all" else (SERVICE,)
    return await_page(exporter, limit(60, 30), "the exporter sees the services, and the details of all members",
                      lambda page: all(page.get("ha_service_up", **s) == 1 for s in services)
                      and not incomplete(page, lab.members))


def closed(exporter, service, before, seconds=150):
    """The page once the service has had one more outage than `before`, and it is over."""
    expected = before.get("ha_outages_total", **service) + 1
    return await_page(exporter, seconds, f"an outage of {service['service']} is over",
                      lambda page: page.get("ha_service_up", **service) == 1
                      and page.get("ha_outages_total", **service) == expected)


def await_takeover_forecast(exporter, service, holder, seconds, also=lambda page: True):
    """The forecast campaigns start a new exporter for each failure, so they cannot see what an earlier one leaves behind."""
    await_page(exporter, seconds, "the next failover would be automatic",
               lambda page: page.get("ha_without", by="part", gone=holder, after="takes_over", **service) == 1 and also(page))


def differs(page, name, expected, /, **labels):
    """What is wrong if the sample has another value, or is absent."""
    found = page.get(name, **labels)
    return [] if found == expected else [f"{name}{labels} is {found}, not {expected}"]


def miscounted(page, before, name, growth, /, **labels):
    """What is wrong if the counter has not grown by so much. An exporter that sees only one case must have begun at 0."""
    start = before.get(name, **labels) if checks == "all" else 0
    return differs(page, name, (start or 0) + growth, **labels)


def wrong_change(page, before, service, kind, old, new):
    """What is wrong unless there was exactly one change of the holder, and of that kind."""
    wrong = differs(page, "ha_last_failover_info", 1, kind=kind, to=new, **{"from": old}, **service)
    wrong += differs(page, "ha_active", 1, holder=new, **service) + differs(page, "ha_active", 0, holder=old, **service)
    for other in "failover", "switchover", "unseen":
        wrong += miscounted(page, before, "ha_failovers_total", other == kind, kind=other, **service)
    return wrong


def wrong_state(page, member, state):
    states = {labels["state"]: value for labels, value in page.all("postgres_ha_member_state", member=member) if value}
    wrong = [] if states == {state: 1} else [f"{member} is {states}, not {state}"]
    return wrong + differs(page, "postgres_ha_member_up", state in ("primary", "standby"), member=member)


def incomplete(page, members):
    """What the page lacks of these healthy members."""
    wrong = []
    for member in members:
        leads = page.get("postgres_ha_member_writable", member=member) == 1
        wrong += wrong_state(page, member, "primary" if leads else "standby")
        wrong += differs(page, "sentinel_exporter_collector_success", 1, collector="postgres", target="sentinel/" + member)
        wrong += [f"{member} lacks {name}" for name in DETAILS + (() if leads else STANDBY_DETAILS)
                  if not page.all("postgres_ha_" + name, member=member)]
        if len(page.all("postgres_ha_connections", member=member)) != 5:
            wrong.append(f"{member} lacks connections")
    return wrong


def bad_scrapes(exporter):
    """What is wrong with five scrapes. One that waited for a failed server would take at least half a second."""
    wrong, seconds = [], []
    for _ in range(5):
        begin = time.monotonic()
        page = exporter.scrape()
        seconds.append(time.monotonic() - begin)
        series = {(name, frozenset(labels.items())) for name, labels, _ in page.samples}
        if len(series) != sum(not line.startswith("#") for line in page.text.splitlines()):
            wrong = ["the page has a broken or a duplicate line"]
    return wrong + (["scrapes are slow"] if statistics.median(seconds) > 0.4 else [])


def bounds(page, name, **labels):
    """A measurement as it is exported: low, best estimate, high; absent ones are None."""
    stem = name.rsplit("_", 1)
    return [page.get(f"{stem[0]}{bound}_{stem[1]}", **labels) for bound in ("_low", "", "_high")]


def compare(what, truth, measured, error, within=ONE_WRITE_S):
    """What is wrong with [low, mid, high]. `truth`: least, best, most. At most `error` may be off. That
    [low, high] and [least, most] overlap is not enough: it must hold the best, which is known
    `within` so much."""
    low, mid, high = measured
    least, best, most = truth
    if None in measured:
        return [f"{what}: not there"]
    wrong, slack = [], limit(0, 0.3)
    within = max(within, slack)
    if low - slack > most or high + slack < least:
        wrong.append(f"{what}: the truth, {least:.3f} to {most:.3f}, is outside")
    if low - within > best:
        wrong.append(f"{what}: low, {low:.3f}, is above the truth, {best:.3f}")
    if high + within < best:
        wrong.append(f"{what}: high, {high:.3f}, is below the truth, {best:.3f}")
    if abs(mid - best) > error:
        wrong.append(f"{what}: mid is off by {mid - best:.3f}")
    return wrong


def grown(page, before, name, **labels):
    return (page.get(name, **labels) or 0) - (before.get(name, **labels) or 0)


def kind_of(page, before):
    """What the exporter says that happened, with from and to."""
    for labels, value in page.all("ha_failovers_total", **SERVICE):
        if value > before.get("ha_failovers_total", **labels):
            info = page.all("ha_last_failover_info", **SERVICE)[0][0]
            return info["kind"], info["from"], info["to"]
    for labels, value in page.all("postgres_ha_incidents_total"):
        if value > before.get("postgres_ha_incidents_total", **labels):
            return labels["kind"], "", ""
    return "nothing", "", ""


def text_of(value):
    if isinstance(value, float):
        return f"{value:.3f}" if abs(value) < 1e4 else f"{value:.0f}"
    return "-" if value is None else str(value)


def show(cells, wrong):
    """A line of a table, which begins anew when its columns change; returns whether all is right."""
    global heads_shown, wrong_rows
    wrong_rows += bool(wrong)
    text = [text_of(value) for value in cells.values()]
    widths = [max(len(head), 7) + 2 for head in cells]
    widths[0] = 18
    if heads_shown != list(cells):
        heads_shown = list(cells)
        print("\n" + "".join(h.ljust(w) for h, w in zip(cells, widths)) + "load")
    print("".join(t.ljust(w) for t, w in zip(text, widths)) + f"{os.getloadavg()[0]:.1f}  "
          + ("FAIL: " + "; ".join(wrong) if wrong else "PASS"), flush=True)
    return not wrong
