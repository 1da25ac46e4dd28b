"""Outages of PostgreSQL itself: switchover, loss of the leader's machine, recovery in place."""
import time

import ground_truth
import measured

MID_ERROR_S = 0.5
SERVICE = measured.SERVICE


def inject(lab, name, leader):
    if name == "switchover":
        lab.switch_over()
    elif name == "failover":
        lab.kill_leader()
    else:
        lab.kill(leader, "postgres")


def wrong_events(name, page, before, leader, replica):
    wrong = measured.miscounted(page, before, "ha_outages_total", 1, **SERVICE)
    wrong += measured.miscounted(page, before, "ha_split_brain_seconds_total", 0, **SERVICE)
    for labels, _ in page.all("postgres_ha_incidents_total"):
        is_expected = name == "recovery" and labels["kind"] == "in_place_recovery"
        wrong += measured.miscounted(page, before, "postgres_ha_incidents_total", is_expected, **labels)
    if name == "failover":
        wrong += measured.wrong_state(page, leader, "refused")
    if name != "recovery":
        return wrong + measured.wrong_change(page, before, SERVICE, name, leader, replica)
    for labels, _ in page.all("ha_failovers_total"):
        wrong += measured.miscounted(page, before, "ha_failovers_total", 0, **labels)
    if page.all("ha_last_failover_info") != (before.all("ha_last_failover_info") if measured.checks == "all" else []):
        wrong.append("there is a new last failover")
    return wrong + measured.differs(page, "ha_active", 1, holder=leader, **SERVICE)


def wrong_times(name, page, before, truth, seen):
    wrong = measured.compare("outage", (truth.least, truth.seconds, truth.most), seen, MID_ERROR_S)
    if abs(measured.grown(page, before, "ha_unavailable_seconds_total", **SERVICE) - seen[1]) > 0.001:
        wrong.append("the unavailable seconds are not those of the outage")
    end = truth.after.wall - (truth.after.end - truth.after.begin)
    moments = {"outage_start": truth.before.wall, "outage_end": end} | ({} if name == "recovery" else {"failover": end})
    for what, unix in moments.items():
        error = (page.get(f"ha_last_{what}_timestamp_seconds", **SERVICE) or 0) - unix
        if abs(error) > MID_ERROR_S:
            wrong.append(f"the time of {what} is off by {error:.3f}")
    return wrong


def drill(lab, exporter, name):
    before, leader, replica = measured.ready(lab, exporter), lab.leader(), lab.replica()
    writer = ground_truth.Writer(lab)
    try:
        writer.await_row()
        since = time.monotonic()
        inject(lab, name, leader)
        page = measured.closed(exporter, SERVICE, before, int(lab["TTL"]) + 55)
        writer.await_row()
    finally:
        writer.stop()
    truth = writer.outage(since)
    seen = measured.bounds(page, "ha_last_outage_seconds", **SERVICE)
    said = measured.kind_of(page, before)
    wrong = wrong_events(name, page, before, leader, replica)
    if said[0] != ("in_place_recovery" if name == "recovery" else name):
        wrong.append("the kind is wrong")
    if name != "recovery" and (truth.before.member, truth.after.member) != (leader, replica):
        wrong.append(f"the writer went from {truth.before.member} to {truth.after.member}")
    if seen[1] is None:
        wrong.append("the outage has no length")
    elif measured.checks != "basic":
        wrong += wrong_times(name, page, before, truth, seen) + measured.bad_scrapes(exporter)
    right = measured.show({"outage (s)": name, "truth": truth.seconds, "low": seen[0],
                           "mid": seen[1], "high": seen[2], "kind             ": said[0],
                           "from": said[1], "to": said[2]}, wrong)
    if name == "failover" and measured.checks != "basic":
        lab.start(leader)
    # With a read port, the forecast is rightly unknown: no standby would remain for it.
    if name == "failover" and measured.checks == "lab":
        measured.await_lab(lab)
        measured.await_takeover_forecast(exporter, SERVICE, replica, 105)
    return right


DRILLS = {name: lambda lab, exporter, name=name: drill(lab, exporter, name)
          for name in ("switchover", "failover", "recovery")}
