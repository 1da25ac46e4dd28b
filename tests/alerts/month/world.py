"""Generates a month from a seed: its outages, and what two exporters report about them. Times are seconds since the
start of the month."""
import random
from typing import Iterator, NamedTuple, Optional

MINUTE, HOUR, DAY = 60, 3600, 86400
SERVICES = (("postgres", "orders"), ("dns", "all"))


class Outage(NamedTuple):
    start: float
    seconds: float
    planned: bool = False

    @property
    def end(self) -> float:
        return self.start + self.seconds


class Exporter(NamedTuple):
    """An exporter and its faults, as (begin, end) periods. While `blind`, it does not know the state of the service.
    While `cut_off`, it reports outages that are not real. While `away`, it is down, as in a restart. Its clock jumps
    ahead at one moment. `late` is the offset of its scrapes from the others. `before` is the downtime that it had
    counted before its first scrape."""
    instance: str
    late: float
    blind: tuple[tuple[float, float], ...] = ()
    cut_off: tuple[tuple[float, float], ...] = ()
    away: tuple[tuple[float, float], ...] = ()
    clock_jumps: tuple[float, float] = (1e9, 0)  # The time and the size of the jump.
    before: float = 0


class World:
    """A generated month. `slow` stretches all durations except the month itself. With `alone`, there is only one
    exporter, which is restarted once and later replaced by another."""

    def __init__(self, seed: int, slow: float = 1, alone: bool = False) -> None:
        self.slow, self.random = slow, random.Random(seed)
        self.outages = {service: list(self.invented()) for service in SERVICES}
        if alone:
            restart, replaced = self.calmest(6 * DAY, 14 * DAY), self.calmest(16 * DAY, 24 * DAY)
            self.exporters = (
                Exporter("a:1", 3 * slow, away=((restart, restart + 90 * slow), (replaced, 1e9))),
                Exporter("b:1", 3 * slow, away=((0, replaced),), before=3000 * slow))
            return
        # The first exporter's blind period ends during one long outage, and the other exporter restarts during the next
        # one.
        longer = [one for one in self.outages[SERVICES[0]] if one.start > 9 * DAY and one.seconds > 50 * slow]
        sees, moment = longer[0].start + 30 * slow, longer[1].start + longer[1].seconds / 2
        self.exporters = (
            Exporter("a:1", 3 * slow, blind=((sees - DAY, sees),), clock_jumps=(18.3 * DAY, HOUR)),
            Exporter("b:1", 42 * slow, cut_off=((21 * DAY, 21 * DAY + 120 * MINUTE * slow),),
                     away=((6.2 * DAY, 6.2 * DAY + 90 * slow), (moment, moment + 20 * slow))))

    def invented(self) -> Iterator[Outage]:
        """Yields random outages, except those that would not be settled yet when the sums are compared."""
        at = float(DAY)
        while at < 34 * DAY:
            planned = self.random.random() < 0.25
            seconds = self.random.uniform(1, 8) if planned else self.random.choice((4, 27, 80, 300)) * self.random.uniform(0.5, 2)
            one = Outage(at, seconds * self.slow, planned)
            if not any(one.start < end < one.end + 10 * MINUTE * self.slow for end in (31 * DAY, 34 * DAY)):
                if not planned and 60 < seconds < 100:  # A switchover with almost no downtime precedes this outage.
                    yield Outage(at - 6 * MINUTE * self.slow, 0.004 * self.slow, True)
                yield one
            at = one.end + self.random.uniform(max(0.2 * DAY, 20 * MINUTE * self.slow), 2.5 * DAY)

    def calmest(self, begin: float, end: float) -> float:
        """Returns the moment that is farthest from any outage."""
        edges = [edge for outages in self.outages.values() for one in outages for edge in (one.start, one.end)]
        return max((begin + (end - begin) * part / 200 for part in range(200)), key=lambda t: min(abs(t - edge) for edge in edges))

    def truth(self, service: tuple[str, str], begin: float, end: float, planned: bool) -> float:
        return sum(max(0, min(end, one.end) - max(begin, one.start))
                   for one in self.outages[service] if one.planned == planned)


def within(spans: tuple[tuple[float, float], ...], t: float) -> bool:
    return any(begin <= t < end for begin, end in spans)


def without(begin: float, end: float, spans: tuple[tuple[float, float], ...]) -> float:
    """Returns the seconds from begin to end that lie in none of the spans."""
    return max(0, end - begin) - sum(max(0, min(end, b) - max(begin, a)) for a, b in spans)


def started(exporter: Exporter, t: float) -> float:
    return max([0.0] + [end for _, end in exporter.away if end <= t])


def page(world: World, exporter: Exporter, service: tuple[str, str], t: float) -> Optional[dict[str, float]]:
    """Returns the series that the exporter serves for one service, or None while it is down."""
    t -= exporter.late
    if within(exporter.away, t):
        return None
    since = started(exporter, t)
    down = sum(without(max(one.start, since), min(one.end, t), exporter.blind)
               for one in world.outages[service] if one.start < t and one.end > since)
    down += sum(max(0, min(end, t) - max(begin, since)) for begin, end in exporter.cut_off)
    found = {"ha_unavailable_seconds_total": round(down + exporter.before, 2)}
    for kind, planned in (("switchover", True), ("failover", False)):
        found[f'ha_failovers_total{{kind="{kind}"}}'] = sum(
            since <= one.end <= t and not within(exporter.blind, one.end)
            for one in world.outages[service] if one.planned == planned)
    if not within(exporter.blind, t):
        found["ha_service_up"] = int(not any(one.start <= t < one.end for one in world.outages[service])
                                     and not within(exporter.cut_off, t))
    return found


def ahead(exporter: Exporter, t: float) -> float:
    """Returns how far the exporter's clock is ahead."""
    return exporter.clock_jumps[1] if t >= exporter.clock_jumps[0] else 0


def last_outage(world: World, exporter: Exporter, service: tuple[str, str], t: float, first: float) -> dict[str, float]:
    """Returns the series for the last outage whose end the exporter observed. The exporter keeps them across a restart,
    and takes the times from its own clock."""
    t -= exporter.late
    if within(exporter.away, t):
        return {}
    seen = [one for one in world.outages[service] if one.end <= t and not within(exporter.blind, one.start)
            and not within(exporter.cut_off, one.start)]
    seen += [Outage(begin, end - begin) for begin, end in exporter.cut_off if end <= t]
    if not seen:
        return {}
    last = max(seen, key=lambda one: one.end)
    start = first + last.start + ahead(exporter, last.end)
    name, of = "ha_last_outage", 'from="a",to="b"'
    found = {f"{name}_start_timestamp_seconds": start, f"{name}_end_timestamp_seconds": start + last.seconds,
             f"{name}_low_seconds": max(0.0, last.seconds - 0.25), f"{name}_seconds": last.seconds, f"{name}_high_seconds": last.seconds + 0.25}
    if last.end - last.start < 3600:
        found["ha_last_failover_timestamp_seconds"] = start + last.seconds
        found[f'ha_last_failover_info{{{of},kind="{"switchover" if last.planned else "failover"}"}}'] = 1
    return found
