"""Reference clients that measure the real outage. Every 100 ms, each resolves the public name and sends a request
to the resulting site."""
from rig import client

EVERY_S, TIMEOUT_S = 0.1, 0.5


class Client(client.Client):
    """Has several requests under way, so that a request to an unresponsive site delays no other.
    `resolver` is the resolver to query, or the name of a site that the client always uses."""

    def __init__(self, lab, resolver):
        self.lab, self.resolver = lab, resolver
        super().__init__(self.request, interval_seconds=EVERY_S, at_once=int(2 * TIMEOUT_S / EVERY_S))

    def request(self, _):
        is_tied = self.resolver in self.lab.sites
        address = self.lab.address(self.resolver, "HTTP")[0] if is_tied else self.lab.resolve(self.resolver, TIMEOUT_S)
        if not self.lab.serves(address, "/health/ready", TIMEOUT_S):
            raise OSError(address + " does not respond with the status 200")

    def outage(self, since):
        """Finds the longest period without a response that ended after `since`. Returns the last success before
        it, its first and last failed attempts, and the first success after it."""
        before, after = client.longest_pause(list(self.attempts), since)
        failed = [a for a in list(self.attempts) if not a.taken and before.end <= a.end <= after.end]
        if not failed:
            return before, before, before, after
        return before, min(failed, key=lambda a: a.begin), max(failed, key=lambda a: a.begin), after


def length(outages):
    """Returns the lower bound, the best estimate and the upper bound of the seconds during which any of these
    clients was not served. Their outages must overlap."""
    before, first, last, after = zip(*outages)
    return (max(0.0, max(a.begin for a in last) - min(a.begin for a in first)),
            max(a.end for a in after) - min(a.end for a in before),
            max(a.end for a in after) - min(a.begin for a in before))
