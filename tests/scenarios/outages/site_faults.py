"""Site drills: the preferred site fails, and DNS for the public name sends clients to the other site and back."""
import statistics
import time

import measured
import site_truth
from rig.site_lab import SiteLab
from rig.waiting import wait_for

SITE, OTHER = "on-premise", "cloud"
PACE_S, TIMEOUT_S = 1, 1            # These match the lab's configuration.
PROVIDER_CHECK_S = 3 * PACE_S       # To spare a failing server, the exporter repeats the provider's check only so often.
MID_ERROR_S, MEDIAN_ERROR_S, LOOSE_S = 1.5, 0.5, 60
FAULTS = {"killed": ("fault", "killed"), "hung": ("fault", "hung"), "cut": ("cut",)}
ENDS = {"cut": ("heal",), "fault": ("fault", "normal")}
ALL = {"service": "site", "scope": "all"}


def scope_of(who):
    return {"service": "site_path" if who in SiteLab.resolvers else "site", "scope": who}


def outages(page, who):
    return page.get("ha_outages_total", **scope_of(who))


def leads_home(page, resolver):
    return page.get("site_dns_active", resolver=resolver, target_site=SITE) == 1


def ready(lab, exporter):
    """Waits until every client is served by the preferred site, and returns the metrics page."""
    everybody = (SITE, OTHER, "all", *lab.resolvers)

    def well():
        page = exporter.scrape()
        return (page.get("site_mode", mode="normal") == 1 and all(leads_home(page, r) for r in lab.resolvers)
                and all(page.get("ha_service_up", **scope_of(who)) == 1 for who in everybody)) and page
    return wait_for(30 + 2 * int(lab["PINNED_TTL"]), "all is normal", well)


class Watch:
    """Scrapes during a fault, and records the modes and the last expected failover time, which disappears
    afterwards."""

    def __init__(self, exporter):
        self.exporter, self.expected, self.modes = exporter, None, []

    def page(self):
        page = self.exporter.scrape()
        self.expected = page.get("site_failover_expected_timestamp_seconds", target_site=SITE) or self.expected
        mode = next(labels["mode"] for labels, value in page.all("site_mode") if value)
        if mode not in self.modes[-1:]:
            self.modes.append(mode)
        return page

    def until(self, seconds, what, condition):
        def holds():
            page = self.page()
            return condition(page) and page
        return wait_for(seconds, what, holds)


def over(before, who):
    return lambda page: (outages(page, who) == outages(before, who) + 1
                         and page.get("ha_service_up", **scope_of(who)) == 1)


def judge_policy(lab, watch, page, before, began, strict):
    """Returns the errors in the exporter's metrics about the DNS provider. `began` is the fault's Unix time."""
    changed = next(unix for site, _, unix in lab.changes() if site == OTHER and unix > began)
    seen = page.get("site_failover_phase_timestamp_seconds", phase="dns_flip")
    if watch.expected is None or seen is None:
        return ["nothing is said of the provider"]
    wrong = []
    if measured.grown(page, before, "site_failovers_unexpected_total", target_site=OTHER):
        wrong.append("the failover was called unexpected")
    by = 3 * int(lab["INTERVAL"]) + int(lab["TIMEOUT_MS"]) / 1000
    if strict and not max(by, changed - began) <= watch.expected - began <= by + PROVIDER_CHECK_S + 2 * TIMEOUT_S:
        wrong.append(f"the record changed {changed - began:.1f} s after the fault,"
                     f" and was to change by {watch.expected - began:.1f}")
    if strict and not -0.1 <= seen - changed <= PACE_S + 2 * TIMEOUT_S:
        wrong.append(f"the change of the record was seen {seen - changed:.1f} s later")
    return wrong


def judge_resolvers(lab, page):
    ttl = page.get("site_record_ttl_seconds")
    longer = [labels["resolver"] for labels, value in page.all("site_dns_max_ttl_seconds") if value > ttl]
    return [] if longer == ["pinned"] else [f"who overrides the TTL: {longer or 'nobody'}"]


def judge_kind(page, before, kind):
    grown = {labels["kind"]: value - (before.get("ha_failovers_total", **labels) or 0)
             for labels, value in page.all("ha_failovers_total", **ALL)}
    happened = {name: n for name, n in grown.items() if n}
    return [] if happened == {kind: 1} else [f"expected one {kind}, and it says {happened}"]


def show_outages(name, page, clients, since, strict):
    """Prints a row for each scope. Returns whether all are right, and the errors of the best estimates."""
    truths = {client.resolver: client.outage(since) for client in clients}
    of_clients = [truth for who, truth in truths.items() if who in SiteLab.resolvers]
    lengths = {who: site_truth.length([truth]) for who, truth in truths.items()}
    lengths["all"] = site_truth.length(of_clients)
    errors, right = [], True
    for who, truth in lengths.items():
        seen = measured.bounds(page, "ha_last_outage_seconds", **scope_of(who))
        wrong = measured.compare("outage", truth, seen, MID_ERROR_S if strict else LOOSE_S, site_truth.EVERY_S)
        if None not in seen:
            errors.append(abs(seen[1] - truth[1]))
            if strict and seen[2] - seen[0] > 2 * (PACE_S + TIMEOUT_S):
                wrong.append(f"the bounds are {seen[2] - seen[0]:.3f} apart")
        cells = {"outage (s)": name, "scope     ": who, "truth": truth[1]}
        cells.update(zip(("low", "mid", "high"), seen))
        right = measured.show(cells, wrong) and right
    return right, errors


def lose(lab, exporter, name, strict=True):
    """Causes a failover and a failback, and returns the same as show_outages. Without `strict`, the machine may be
    under any load: the bounds must contain the true value, but may be of any width."""
    before = ready(lab, exporter)
    verb, *state = FAULTS[name]
    watch = Watch(exporter)
    clients = [site_truth.Client(lab, who) for who in (SITE, *lab.resolvers)]
    try:
        for client in clients:
            wait_for(10, "clients are served", client.taken)
        time.sleep(3)
        since, began = time.monotonic(), time.time()
        lab.do("site", verb, SITE, *state)
        # The site recovers before the resolver that overrides the TTL has switched to the other site.
        most = 4 * int(lab["INTERVAL"]) + int(lab["TTL"]) + 30
        for cache in ("cache1", "cache2"):
            page = watch.until(most, f"clients of {cache} are served elsewhere", over(before, cache))
        wrong = judge_policy(lab, watch, page, before, began, strict) + judge_kind(page, before, "failover")
        lab.do("site", ENDS[verb][0], SITE, *ENDS[verb][1:])
        for who in (SITE, "pinned", "all"):
            watch.until(30, f"the outage of {who} is over", over(before, who))
        failed_over = watch.until(most, "DNS leads back", lambda page: page.get("ha_active", holder=SITE, **ALL) == 1)
        wrong += judge_kind(failed_over, page, "switchover") + judge_resolvers(lab, failed_over)
        page = ready(lab, exporter)
    finally:
        for client in clients:
            client.stop()
    right, errors = show_outages(name, page, clients, since, strict)
    wrong += [f"{who} had {outages(page, who) - outages(before, who):.0f} outages"
              for who in (SITE, OTHER, "all", *lab.resolvers)
              if outages(page, who) - outages(before, who) != (who != OTHER)]
    cells = {"modes": name, "in this order" + " " * 40: " ".join(watch.modes)}
    return measured.show(cells, wrong) and right, errors


def isolated(lab, exporter):
    """Cuts the exporter off from all other machines, while the clients remain connected."""
    before = ready(lab, exporter)
    lab.do("site", "cut", "observer")
    try:
        wait_for(30, "it knows that it is alone", lambda: exporter.scrape().get("site_observer_isolated") == 1)
        time.sleep(20)
        alone = exporter.scrape()
    finally:
        lab.do("site", "heal", "observer")
    page = ready(lab, exporter)
    wrong = [f"{labels['scope']} is called down" for labels, value in alone.all("ha_service_up") if not value]
    wrong += [f"{labels['scope']} had an outage" for labels, value in page.all("ha_outages_total")
              if value != before.get("ha_outages_total", **labels)]
    known = len(alone.all("ha_service_up"))
    return measured.show({"observer": "cut off", "services that it claims to know": known}, wrong)


def all_faults(lab, exporter):
    rows = [lose(lab, exporter, name) for name in FAULTS]
    median = statistics.median(error for _, errors in rows for error in errors)
    print(f"\nmedian error of the best estimates: {median:.3f} s, at most {MEDIAN_ERROR_S} s are allowed", flush=True)
    return all([isolated(lab, exporter), median <= MEDIAN_ERROR_S, *(right for right, _ in rows)])


def real_time(lab, exporter):
    return lose(lab, exporter, "killed")[0]


def once(lab, exporter):
    return lose(lab, exporter, "killed", strict=False)[0]


DRILLS = {"sites": all_faults, "sites-once": once, "sites-real-time": real_time}
