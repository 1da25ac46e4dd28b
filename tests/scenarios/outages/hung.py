"""A postmaster that hangs: sessions go on, new ones are never answered, and nobody else notices.

Clients that connect now cannot write: the service is down."""
import os
import time

import measured
from rig.waiting import wait_for

NOTICED_WITHIN_S = 25  # a canary every 15 s, and what may be a moment's load
DIRECT, OF_A_ROUTE = 2, 2  # sessions that the exporter may have
ESTABLISHED = "01"


def inodes(process):
    """Those of its sockets."""
    links = []
    for name in os.listdir(f"/proc/{process}/fd"):
        try:
            links.append(os.readlink(f"/proc/{process}/fd/{name}"))
        except OSError:
            pass  # closed meanwhile
    return {link[8:-1] for link in links if link.startswith("socket:[")}


def sockets(process, port):
    """How many connections the process has to the port."""
    with open(f"/proc/{process}/net/tcp", encoding="ascii") as lines:
        fields = [line.split() for line in lines][1:]
    own = inodes(process)
    return sum(f[3] == ESTABLISHED and int(f[2].split(":")[1], 16) == port and f[9] in own
               for f in fields)


def canary(page, leader):
    return page.get("postgres_ha_canary_up", member=leader)


def route_ok(page, route):
    return page.get("postgres_ha_route_ok", route=route, session="fresh")


def await_logins(exporter, leader, seconds):
    measured.await_page(exporter, seconds, "the canary sings, and both routes take new sessions",
                        lambda page: canary(page, leader) == route_ok(page, "rw") == route_ok(page, "ro") == 1)


def wrong_while_hung(lab, page, leader):
    """The page is the first one on which new sessions fail, directly and through the route."""
    if not page:
        return ["new sessions were not seen to fail"]
    others = [member for member in lab.members if member != leader]
    return measured.differs(page, "postgres_ha_route_ok", 1, route="rw", session="kept") + measured.incomplete(page, others)


def changed(page, before, leader):
    """What else of the member changed, that should not have."""
    same = [("postgres_ha_member_up", {"member": leader}),
            ("postgres_ha_patroni_up", {"member": leader})]
    return [f"{name} changed" for name, labels in same
            if page.get(name, **labels) != before.get(name, **labels)]


def backends(lab, leader, seconds):
    """The most sessions that the exporter had within the next seconds."""
    connection, most, end = lab.connect(leader), 0, time.monotonic() + seconds
    with connection.cursor() as cursor:
        while time.monotonic() < end:
            cursor.execute("select count(*) from pg_stat_activity where usename = %s",
                           (lab["EXPORTER_USER"],))
            most = max(most, cursor.fetchone()[0])
            time.sleep(0.01)
    connection.close()
    return most


def drill(lab, exporter):
    before, leader = measured.ready(lab, exporter, needs_routes=True), lab.leader()
    await_logins(exporter, leader, measured.limit(20, 25))
    begin, most, wrong = time.monotonic(), 0, []
    lab.freeze(leader, "postmaster")
    noticed = failing = None
    try:
        while time.monotonic() < begin + NOTICED_WITHIN_S + 10:
            page = exporter.scrape()
            if page.get("ha_service_up", **measured.SERVICE) == 0 and not noticed:
                noticed = time.monotonic() - begin
            if canary(page, leader) == route_ok(page, "rw") == 0:
                failing = failing or page
            if measured.checks == "all":  # On a busy machine, any poll can time out.
                wrong = wrong or changed(page, before, leader)
            most = max(most, sockets(exporter.pid, lab.port(leader)))
            time.sleep(0.2)
        wrong += wrong_while_hung(lab, failing, leader) + measured.bad_scrapes(exporter)
    finally:
        lab.thaw(leader, "postmaster")
    thawed = time.monotonic()
    behind = backends(lab, leader, 3)
    await_logins(exporter, leader, 32)
    wait_for(measured.limit(5, 20), "the service is up again",
             lambda: exporter.scrape().get("ha_service_up", **measured.SERVICE) == 1)
    back = time.monotonic() - thawed
    if measured.checks == "all":
        wrong += changed(exporter.scrape(), before, leader)
    if noticed is None or noticed > NOTICED_WITHIN_S + measured.limit(0, 10):
        wrong.append("noticed too late")
    if most > DIRECT:
        wrong.append(f"more than {DIRECT} direct connections")
    if measured.checks == "all" and behind > DIRECT + OF_A_ROUTE:
        wrong.append(f"more than {DIRECT + OF_A_ROUTE} sessions after the thaw")
    return measured.show({"hung": "hung-postmaster", "noticed (s)": noticed, "back (s)": back,
                          "most direct": most, "sessions after": behind}, wrong)


DRILLS = {"hung-postmaster": drill}
