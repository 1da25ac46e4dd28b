"""A client without a pool: a new session through the port for writing for each row, every 20 ms."""
import contextlib

import psycopg2

import ground_truth
from rig.client import Client

EVERY_S = 0.02     # on average
MOST_AT_ONCE = 48  # sessions; a stuck one delays no other until then
RISE = 10          # successes in a row that end an outage, as the exporter's kRise (routes.cc)


def state_of(attempt):
    if attempt.taken:
        return "ok"
    return "wrong_role" if isinstance(attempt.error, psycopg2.errors.ReadOnlySqlTransaction) else "failed"


class RouteWriter(Client):
    def __init__(self, lab, port="HAPROXY_RW_PORT"):
        self.lab, self.port = lab, lab[port]
        # In step with another client each would always get the same server of HAProxy's turns.
        super().__init__(self.write, interval_seconds=EVERY_S, at_once=MOST_AT_ONCE, jitter=0.5, numbers=ground_truth.numbers)

    def stop(self):
        super().stop(60)
        self.attempts.sort(key=lambda attempt: attempt.begin)

    def write(self, number):
        session = self.lab.session(self.port, "app", self.lab["APP_DATABASE"], sslmode="disable",
                                   options="-c statement_timeout=2000")
        with contextlib.closing(session):
            session.cursor().execute(ground_truth.INSERT, (number,))

    def outage(self, since):
        """The longest one after `since`: least, best and most seconds. An attempt proves something of
        some moment between its begin and its end."""
        outages, last_ok, first, last, rising = [(0.0, 0.0, 0.0)], None, None, None, []
        for attempt in self.attempts:
            if not attempt.taken:
                first, last, rising = first or attempt, attempt, []
                continue
            rising.append(attempt)
            if first and len(rising) == RISE and first.begin > since:
                outages.append((last.begin - first.end,
                                rising[0].begin - first.begin, rising[0].end - last_ok.begin))
            if len(rising) >= RISE:
                first = None
            if not first:
                last_ok = attempt
        return max(outages, key=lambda outage: outage[1])

    def gap(self, since):
        """The longest time between two rows, as a client feels it that tries again and again."""
        ends = sorted(a.end for a in self.attempts if a.taken and a.end > since)
        return max((b - a for a, b in zip(ends, ends[1:])), default=0.0)

    def seconds(self, state):
        """Each attempt stands for the time until the next one."""
        return sum(b.begin - a.begin for a, b in zip(self.attempts, self.attempts[1:])
                   if state_of(a) == state)
