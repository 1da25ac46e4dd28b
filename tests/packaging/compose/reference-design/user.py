"""Writes to the application of varied-project as a user would, and measures its outages without the suite."""
import itertools

from rig.client import Client
from rig.name_servers import PUBLIC_NAME, resolve
from rig.sites import serves
from world import RESOLVER

NUMBERS = itertools.count(1)  # Several phases may write to one table.


def write(number):
    assert serves(resolve(RESOLVER, PUBLIC_NAME), f"/write/{number}", 4, PUBLIC_NAME)


class User(Client):
    """Inserts one row each second through the public name. `home` is the site that has the leader at the start and at the end."""

    def __init__(self, home):
        home.sql("create table if not exists writes (number int)")
        self._home = home
        super().__init__(write, interval_seconds=1, at_once=5, numbers=NUMBERS)

    def outages(self):
        """Returns the beginning and the end of each, in Unix time."""
        times = sorted(attempt.wall for attempt in self.taken())
        return [(before, after) for before, after in itertools.pairwise(times) if after - before > 8]

    def missing_writes(self):
        """Returns the confirmed attempts whose rows the database does not have."""
        confirmed = self.taken()
        stored = {number for number, in self._home.sql("select number from writes")}
        return [attempt for attempt in confirmed if attempt.number not in stored]
