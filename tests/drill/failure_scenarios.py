"""Causes each failure scenario of a part, machine or site, and compares the outcome with the forecast in ha_without."""
import collections
import contextlib
import json
import subprocess
import time
from typing import NamedTuple

import measured
import redis_faults
import redis_truth
import route_writer
from rig.waiting import wait_for

REPLICA = "(replica)"  # A placeholder for the member that is the replica at that time.
GAP_S = 1  # A shorter pause in writes counts as a reconnection, not as an outage.
NEWS_S = 10  # Within this time the Sentinels and the exporter have polled a server that has just restarted.


class Weakness(NamedTuple):
    """A degraded state of a service: the commands that cause it, the series that shows it, and the commands that end it."""
    name: str
    begin: tuple = ()
    seen: tuple = ()  # A series, its value, and optionally its labels.
    end: tuple = ()


class Kind(NamedTuple):
    labels: dict     # The labels of the service.
    weaknesses: tuple
    settled_s: int   # After this time a failover has either finished or will not happen.
    ready: object    # Waits until the service is healthy and the exporter reports that.
    plugs: object    # Maps each scenario's name in ha_without to the servers that fail, as arguments of a lab script.
    client: object   # A client that writes continuously.


def redis_plugs(lab):
    names = {("part", lab.name(node)): (("redis", node),) for node in lab.nodes}
    names |= {("part", "Sentinel " + lab.name(sentinel)): (("redis", sentinel),) for sentinel in lab.sentinels}
    return names | {("machine", lab["HOST" + n]): (("redis", "r" + n), ("redis", "s" + n)) for n in "123"}


def postgres_plugs(lab):
    """Returns the scenarios. In the lab both sites share one etcd cluster, so the loss of a site leaves etcd running."""
    names = {("part", member): (("patroni", member),) for member in lab.members}
    names |= {("part", "etcd " + lab[f"ETCD{n}_URL"].removeprefix("http://")): (("etcd", n),) for n in "123"}
    names |= {("machine", "127.0.0.1" + n): (("etcd", n), ("patroni", member)) for n, member in zip("123", lab.members)}
    names |= {("site", "on-premise"): (("patroni", "pg1"), ("patroni", "pg2"), ("haproxy",)), ("site", "cloud"): (("patroni", "pgc1"),)}
    return names | {("part", "HAProxy " + lab["HAPROXY_SOCKET"]): (("haproxy",),)}


def postgres_ready(lab, exporter):
    measured.ready(lab, exporter)
    wait_for(60, "the exporter sees all of etcd, and who could take over", lambda: (p := exporter.scrape())
             and [value for _, value in p.all("postgres_ha_etcd_up")] == [1, 1, 1]
             and p.get("postgres_ha_patroni_failover_candidates", target_site="on-premise") == 1)


KINDS = {
    "plugs": Kind(redis_faults.SERVICE, (
        Weakness("healthy"),
        Weakness("without s3", (("redis", "kill", "s3"),), ("redis_sentinel_reachable_sentinels", 2), (("redis", "start", "s3"),)),
        Weakness("r3 is never promoted", (("redis", "priority", "r3", "0"),), ("redis_sentinel_eligible_replicas", 1),
                 (("redis", "priority", "r3", "100"),))), 25, redis_faults.ready, redis_plugs, redis_truth.Client),
    "plugs-postgres": Kind(measured.SERVICE, (
        Weakness("healthy"),
        Weakness("without etcd3", (("etcd", "kill", "3"),), ("postgres_ha_etcd_up", 0), (("etcd", "start", "3"),)),
        Weakness("Patroni is paused", (("patroni", "patch", "sentinel", '{"pause": true}'),), ("postgres_ha_patroni_paused", 1),
                 (("patroni", "patch", "sentinel", '{"pause": null}'),)),
        Weakness("replica has no watchdog", (("patroni", "watchdog", REPLICA, "required"),),
                 ("postgres_ha_patroni_failover_candidates", 0, {"target_site": "on-premise"}),
                 (("patroni", "watchdog", REPLICA, "off"),))),
        75, postgres_ready, postgres_plugs, route_writer.RouteWriter),
}


def said(kind, exporter, by, gone):
    """Returns the forecast outcome and its duration in seconds. The previous scenario has just restarted a server, so
    a forecast that is unknown gets NEWS_S to become known. Its reason is printed either way."""
    service = {**kind.labels, "by": by, "gone": gone}

    def forecast():
        page = exporter.scrape()
        after = [labels["after"] for labels, _ in page.all("ha_without", **service)]
        return (after or ["nothing"])[0], page.get("ha_without_seconds", **service)

    if (first := forecast())[0] != "unknown":
        return first
    for report in json.loads(exporter.get("/report"))["reports"]:
        for plug in report["plugs"]:
            if service.items() <= plug.items():
                print(f"  unknown at first: {plug['why']}", flush=True)
    with contextlib.suppress(TimeoutError):
        wait_for(NEWS_S, "the forecast is known", lambda: forecast()[0] != "unknown")
    return forecast()


def taken_after(client, since):
    return sorted(a.end for a in client.taken() if a.end > since)


def gaps(client, since):
    taken = [since, *taken_after(client, since)]
    return [(b - a, b) for a, b in zip(taken, taken[1:])]


def is_over(client, since):
    """Returns whether the client saw a pause in writes that ended more than 5 s ago."""
    return any(gap >= GAP_S and time.monotonic() - end > 5 for gap, end in gaps(client, since))


def pull(lab, kind, servers):
    """Kills the servers. Returns the outcome, and for how long writes failed."""
    client = kind.client(lab)
    try:
        wait_for(20, "writes are taken", lambda: taken_after(client, 0))
        since = time.monotonic()
        for script, *names in servers:
            lab.do(script, "kill", *names)
        while time.monotonic() < since + kind.settled_s and not is_over(client, since):
            time.sleep(1)
    finally:
        end = time.monotonic()  # The client may take a while to stop.
        client.stop()
    taken = gaps(client, since)
    if not taken or end - taken[-1][1] > 5:
        return "down", None
    gap = max(taken)[0]
    return ("works", 0) if gap < GAP_S else ("takes_over", gap)


def judge(expected, seconds, happened, took):
    if expected == "unknown":
        return "?"
    if happened != {"by_hand": "down"}.get(expected, expected):
        return "WRONG"
    return "late" if seconds and took and not 0.5 <= took / seconds <= 2 else ""


def with_replica(lab, weakness):
    """Replaces the placeholder REPLICA in the commands with the current replica."""
    if not any(REPLICA in words for words in weakness.begin):
        return weakness
    replica = lab.replica()
    begin, end = ([tuple(replica if word == REPLICA else word for word in words) for words in commands]
                  for commands in (weakness.begin, weakness.end))
    return weakness._replace(begin=begin, end=end)


def insist(lab, script, *words):
    """Repeats a lab command until it succeeds, because servers that have just started may reject it."""
    def taken():
        try:
            lab.do(script, *words)
        except subprocess.CalledProcessError:
            return False
        return True
    wait_for(90, f"{script} {words[0]}", taken)


def sees(page, series):
    if not series:
        return True
    name, expected, *labels = series
    return any(value == expected for _, value in page.all(name, **(labels or [{}])[0]))


def drill(lab, exporter, name):
    kind, verdicts = KINDS[name], collections.Counter()
    for one in kind.weaknesses:
        for (by, gone), servers in kind.plugs(lab).items():
            kind.ready(lab, exporter)
            weakness = with_replica(lab, one)
            for script, *words in weakness.begin:
                lab.do(script, *words)
            wait_for(60, "the exporter sees that", lambda: sees(exporter.scrape(), weakness.seen))
            expected, seconds = said(kind, exporter, by, gone)
            dead = {(script, *names) for script, verb, *names in weakness.begin if verb == "kill"}
            happened, took = pull(lab, kind, [server for server in servers if server not in dead])
            verdict = judge(expected, seconds, happened, took)
            verdicts[verdict] += 1
            print(f"{weakness.name:22} {by:8} {gone:28} said {expected:10} {seconds or 0:5.1f} s  was {happened:10} {took or 0:5.1f} s"
                  f"  {verdict}", flush=True)
            for script, *names in servers:
                lab.do(script, "start", *names)
            for words in weakness.end:
                insist(lab, *words)
    print(f"{sum(verdicts.values())} plugs: {verdicts['WRONG']} wrong, {verdicts['late']} at another time, {verdicts['?']} not known")
    return not verdicts["WRONG"] and verdicts["?"] * 20 < sum(verdicts.values())


DRILLS = {name: lambda lab, exporter, name=name: drill(lab, exporter, name) for name in KINDS}
