"""Redis and its Sentinels: the master is killed, frozen, failed over by command, cut off; and it
comes back."""
import math
import time

import measured
import redis_truth
from rig.lab import wait

SERVICE = {"service": "redis", "scope": "mymaster"}
SCOPE = {"master_name": "mymaster"}
MID_ERROR_S, SPLIT_ERROR_S, WRITES_ERROR = 0.5, 0.5, 0.03
ONE_LOOK_S = 0.2       # of the fast pace
DOWN_S = 8.0           # after the failover, before the old master comes back


def ready(lab, exporter):
    """Waits until all is well and the exporter says so at its calm pace; returns its page."""
    lab.await_health()
    master = lab.name(lab.master())
    collectors = {"redis": lab.nodes, "sentinel": lab.sentinels, "sentinel_events": lab.sentinels}

    def well(page):
        return (page.get("ha_service_up", **SERVICE) == page.get("ha_active", holder=master, **SERVICE) == 1
                and page.get("redis_sentinel_failover_possible", **SCOPE) == 1
                and len(page.all("redis_sentinel_node_up", **SCOPE)) == 3
                and all(page.get("sentinel_exporter_collector_success", collector=kind, target="drill/" + lab.name(server)) == 1
                        for kind, servers in collectors.items() for server in servers))
    return measured.await_page(exporter, measured.limit(60, 30), "the exporter sees all", well)


class Truth:
    def __init__(self, lab, name, old):
        self.client = redis_truth.Client(lab)
        # And one that stays on the master's side, or has its address for good.
        self.clients = [self.client]
        if name == "redis-cut":
            self.clients.append(redis_truth.Client(lab, int(old[1])))
        elif name != "redis-failover":
            self.clients.append(redis_truth.Client(lab, fixed=old))
        self.roles = [redis_truth.Roles(lab, node) for node in lab.nodes]
        for client in self.clients:
            wait("keys are written", client.taken, 10)

    def stop(self):
        for watcher in self.clients + self.roles:
            watcher.stop()


def two_are_masters(truth):
    return sum(role.open for role in truth.roles) > 1


def until_one_is_left(truth):
    wait("two masters", lambda: two_are_masters(truth), 40)
    wait("one of them gave way", lambda: not two_are_masters(truth), 60)
    time.sleep(3)


def begin_and_end(lab, name, old):
    host, machine = lab.host(old), int(old[1])
    return {"redis-kill": (host.kill, lambda: lab.start(old)), "redis-hang": (host.freeze, host.thaw),
            "redis-cut": (lambda: lab.switch.disconnect(machine), lambda: lab.switch.reconnect(machine))}[name]


def wrong_master(lab, page, before, kind, old):
    # The Sentinel that led the failover is the last one to say so in all its responses.
    new = wait("the Sentinels name another master", lambda: (master := lab.master()) != old and master, 20)
    wrong = measured.miscounted(page, before, "ha_outages_total", kind == "failover", **SERVICE)
    return wrong + measured.wrong_change(page, before, SERVICE, kind, lab.name(old), lab.name(new))


def lose_master(lab, exporter, name, old, before):
    """Begins the fault, and judges what needs no client once there is another master."""
    since = time.monotonic()
    begin_and_end(lab, name, old)[0]()
    page = measured.await_page(exporter, 45, "another master", lambda page: (
        kind_of(page, before) and page.get("ha_service_up", **SERVICE) == 1 and page.all("ha_last_outage_seconds", **SERVICE)
        and measured.grown(page, before, "ha_outages_total", **SERVICE)))
    most = time.monotonic() - since
    wrong = wrong_master(lab, page, before, "failover", old)
    wrong += measured.differs(page, "ha_open_outage_start_timestamp_seconds", None, **SERVICE)
    low, _, high = measured.bounds(page, "ha_last_outage_seconds", **SERVICE)
    if None in (low, high) or low > most or high < int(lab["DOWN_AFTER_MS"]) / 1000:
        wrong.append("the outage is longer than the fault, or shorter than down-after")
    elif measured.checks != "basic" and low <= 0.5:
        wrong.append("low is far below down-after")
    right = measured.show({"master (s)": name, "low": low, "high": high}, wrong)

    def heard(page, event):
        return sum(value for _, value in page.all("redis_sentinel_events_total", event=event))
    for event in "+sdown", "+odown", "+switch-master":
        measured.await_page(exporter, 20, "the event " + event, lambda page: heard(page, event) > heard(before, event))
    return right


def fault(lab, exporter, name, old, truth, before):
    """All of it; returns the page, and whether what needs no client was right."""
    if name == "redis-failover":
        lab.fail_over()
        deadline = time.monotonic() + 45
        until_one_is_left(truth)
        seconds = measured.limit(0, deadline - time.monotonic())
        page = measured.await_page(exporter, seconds, "two masters were counted, and one is left", lambda page: (
            measured.grown(page, before, "ha_split_brain_seconds_total", **SERVICE) > 3
            and page.get("ha_split_brain", **SERVICE) == 0))
        return page, measured.show({"master": name}, wrong_master(lab, page, before, "switchover", old))
    right = lose_master(lab, exporter, name, old, before)
    time.sleep(DOWN_S)
    begin_and_end(lab, name, old)[1]()
    until_one_is_left(truth)
    return exporter.scrape(), right


def judge_writes(name, lost, low, best, high):
    """Exact while the old master is reachable. Of one that was killed and came back what it took
    before the first look and after the last one is known to nobody."""
    of_a_look = ONE_LOOK_S / redis_truth.EVERY_S
    if name == "redis-kill":
        found, allowed = low, max(WRITES_ERROR * lost, 2 * of_a_look)
    else:
        found, allowed = best, max(WRITES_ERROR * lost, of_a_look)
    if found is None:
        return ["lost writes: not there"]
    if (low or 0) > lost or (high is not None and high < lost):
        return [f"lost writes: {lost} are outside"]
    return [] if abs(found - lost) <= allowed else [f"lost writes: off by {found - lost:.0f}"]


def kind_of(page, before):
    return [labels["kind"] for labels, value in page.all("ha_failovers_total", **SERVICE)
            if value > before.get("ha_failovers_total", **labels)]


def judge_outage(name, page, before, truth, since):
    """truth, low, mid, high; and what is wrong."""
    outage = truth.client.outage(since)
    if name == "redis-failover":
        grown = measured.grown(page, before, "ha_outages_total", **SERVICE)
        return (outage[1], None, None, None), ["an outage that was none"] if grown else []
    seen = measured.bounds(page, "ha_last_outage_seconds", **SERVICE)
    within = max(measured.ONE_WRITE_S, truth.client.late(since))
    return (outage[1], *seen), measured.compare("outage", outage, seen, measured.limit(MID_ERROR_S, math.inf), within)


def drill(lab, exporter, name):
    before, old = ready(lab, exporter), lab.master()
    if measured.checks == "basic":
        return lose_master(lab, exporter, name, old, before)
    truth = Truth(lab, name, old)
    try:
        time.sleep(3)
        since = time.monotonic()
        page, right = fault(lab, exporter, name, old, truth, before)
    finally:
        truth.stop()
    outage, wrong = judge_outage(name, page, before, truth, since)
    both = redis_truth.two_masters(truth.roles, since)
    counted = measured.grown(page, before, "ha_split_brain_seconds_total", **SERVICE)
    lost = sum(len(client.lost(lab.master())) for client in truth.clients)
    writes = measured.bounds(page, "redis_sentinel_last_failover_lost_writes", **SCOPE)
    if measured.checks == "all":  # On a busy machine, the clients' own requests time out.
        wrong += judge_writes(name, lost, *writes)
        if abs(counted - both) > SPLIT_ERROR_S:
            wrong.append(f"two masters: off by {counted - both:.3f}")
    kind = " ".join(kind_of(page, before))
    if kind != ("switchover" if name == "redis-failover" else "failover"):
        wrong.append("the kind is wrong")
    cells = {"redis (s)": name, "kind      ": kind}
    cells.update(zip(("outage", "low", "mid", "high"), outage))
    cells.update({"2 masters": both, "counted": counted, "lost writes": lost})
    cells.update(zip(("low ", "mid ", "high "), (v if v is None else int(v) for v in writes)))
    right = measured.show(cells, wrong) and right
    if name == "redis-kill":
        lab.await_health()
        measured.await_takeover_forecast(exporter, SERVICE, lab.name(lab.master()), 75,
                                         also=lambda page: page.get("redis_sentinel_eligible_replicas", **SCOPE) == 2)
    return right


DRILLS = {name: lambda lab, exporter, name=name: drill(lab, exporter, name)
          for name in ("redis-kill", "redis-hang", "redis-failover", "redis-cut")}
