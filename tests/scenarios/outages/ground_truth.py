"""Who knows the truth: a writer that tries every member, every 20 ms, all the time."""
import functools
import itertools
import time
from dataclasses import dataclass

from rig.client import Attempt, Client, longest_pause
from rig.lab import wait

EVERY_S = 0.02
INSERT = "insert into app.rows values (%s, clock_timestamp())"
numbers = itertools.count(1)


@dataclass
class Outage:
    """A time in which nobody took a row. It took at least `least` and at most `most` seconds."""
    before: Attempt
    after: Attempt
    least: float
    most: float

    @property
    def seconds(self):
        return self.after.end - self.before.end


class Writer:
    """One client and one session for each member; each row has a number of its own."""

    def __init__(self, lab):
        self.lab, self.connections = lab, {}
        self.clients = [Client(functools.partial(self.write, member), interval_seconds=EVERY_S, numbers=numbers, member=member)
                        for member in lab.members]

    def stop(self):
        for client in self.clients:
            client.stop()

    def write(self, member, number):
        if member not in self.connections or self.connections[member].closed:
            self.connections[member] = self.lab.connect(member, "app", self.lab["APP_DATABASE"])
        with self.connections[member].cursor() as cursor:
            cursor.execute(INSERT, (number,))

    @property
    def attempts(self):
        return [attempt for client in self.clients for attempt in list(client.attempts)]

    def taken(self):
        return sorted((attempt for attempt in self.attempts if attempt.taken), key=lambda attempt: attempt.end)

    def await_row(self):
        since = time.monotonic()
        wait("rows are written", lambda: any(attempt.begin > since for attempt in self.taken()), 25)

    def outage(self, since):
        """The longest time without a row that ended after `since`."""
        before, after = longest_pause(self.attempts, since)
        # What failed meanwhile where the last row was taken, and where the next one was.
        left = [a for a in self.attempts if a.member == before.member and not a.taken
                and before.end <= a.begin and a.end <= after.end]
        arrived = [a for a in self.attempts if a.member == after.member and not a.taken
                   and before.end <= a.begin and a.end <= after.end]
        least = max(0.0, arrived[-1].begin - left[0].end) if left and arrived else 0.0
        return Outage(before, after, least, after.end - before.begin)

    def written(self, number):
        """When the first row after `number` was committed; None if there is none."""
        later = [a for a in self.taken() if a.number > number]
        return later and min((a.begin + a.end) / 2 for a in later) or None
