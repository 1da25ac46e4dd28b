"""The port for writing, as a client meets it that opens a new session for each row."""
import time

import measured
import route_writer
from rig.waiting import wait_for

MID_ERROR_S, WRONG_ROLE_ERROR_S = 1.0, 0.5
WRONG_ROLE = {"session": "fresh", "route": "rw", "state": "wrong_role"}
PHASES = ("detect", "elect", "promote", "route")


def wrong_switchover(page, before):
    """It loses nothing, and the route takes longer than the database, because it leads to the wrong server for a while."""
    wrong = measured.miscounted(page, before, "ha_outages_total", 1, **measured.SERVICE)
    for unit in "seconds", "bytes":
        if (lost := measured.bounds(page, "ha_last_failover_lost_" + unit, **measured.SERVICE)) != [0, 0, 0]:
            wrong.append(f"the lost {unit} are {lost}")
    database, route = (page.get("ha_last_outage_seconds", **service) for service in (measured.SERVICE, measured.ROUTE))
    if database is None or route is None or route <= database:
        wrong.append(f"the route was down for {route} s, and the database for {database} s")
    if not any(measured.grown(page, before, "postgres_ha_route_state_seconds_total", **WRONG_ROLE | {"route": name}) > 0
               for name in ("rw", "ro")):
        wrong.append("no route had the wrong role")
    if (page.get("postgres_ha_last_failover_phase_seconds", phase="route") or 0) <= 0:
        wrong.append("the phase route took no time")
    return wrong


def switchover_without_writer(lab, exporter, before):
    """A busy machine cannot keep up fifty logins a second, so there is no truth to compare with."""
    lab.switch_over()
    page = measured.closed(exporter, measured.ROUTE, before, 75)
    cells = {"route (s)": "route-switchover", "mid": page.get("ha_last_outage_seconds", **measured.ROUTE)}
    return measured.show(cells, wrong_switchover(page, before))


def drill(lab, exporter, name):
    before, leader = measured.ready(lab, exporter, needs_routes=True), lab.leader()
    if measured.checks != "all":
        return switchover_without_writer(lab, exporter, before)
    # For some seconds HAProxy alternates between the old and the new leader. If the writer took some of the exporter's turns,
    # chance would decide how many of the exporter's few sessions reach each.
    writer = route_writer.RouteWriter(lab, "HAPROXY_TWIN_PORT")
    wait_for(10, "rows are written", lambda: len(writer.attempts) > 50)
    since = time.monotonic()
    if name == "route-switchover":
        lab.switch_over()
    else:
        lab.kill_leader()
    page = measured.closed(exporter, measured.ROUTE, before, 75 if name == "route-switchover" else 150)
    time.sleep(2)  # the exporter goes on counting after the edge
    page = exporter.scrape()
    writer.stop()
    if name == "route-failover":
        lab.start(leader)
    truth, wrong_role = writer.outage(since), writer.seconds("wrong_role")
    seen = measured.bounds(page, "ha_last_outage_seconds", **measured.ROUTE)
    counted = measured.grown(page, before, "postgres_ha_route_state_seconds_total", **WRONG_ROLE)
    wrong = measured.compare("outage", truth, seen, MID_ERROR_S)
    if abs(counted - wrong_role) > WRONG_ROLE_ERROR_S:
        wrong.append(f"wrong_role is off by {counted - wrong_role:.3f}")
    if name == "route-switchover":
        wrong += wrong_switchover(page, before)
    if writer.skipped:
        wrong.append(f"the writer left out {writer.skipped} rows")
    cells = {"route (s)": name, "truth": truth[1], "low": seen[0], "mid": seen[1], "high": seen[2],
             "gap": writer.gap(since), "wrong role": wrong_role, "counted": counted}
    cells.update((phase, page.get("postgres_ha_last_failover_phase_seconds", phase=phase))
                 for phase in PHASES)
    return measured.show(cells, wrong)


DRILLS = {name: lambda lab, exporter, name=name: drill(lab, exporter, name)
          for name in ("route-switchover", "route-failover")}
