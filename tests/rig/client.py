"""An ordinary client that is independent of the exporters. What it records is the truth."""
import itertools
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Callable, Collection, Iterator, Optional, Sequence

INTERVAL_SECONDS = 0.25
CATCH_UP_SECONDS = 1  # A client with several requests at once makes up for a delay of its own, up to this length.


@dataclass
class Attempt:
    number: int
    member: str  # The server that the client is tied to, if there is one.
    begin: float  # Both are monotonic times.
    end: float
    wall: float  # The end in Unix time.
    error: Optional[Exception]

    @property
    def taken(self) -> bool:
        return self.error is None


def longest_pause(attempts: Sequence[Attempt], since: float) -> tuple[Attempt, Attempt]:
    """Returns the successes before and after the longest time without one that ended after `since`."""
    taken = sorted((attempt for attempt in attempts if attempt.taken), key=lambda attempt: attempt.end)
    pairs = [(before, after) for before, after in itertools.pairwise(taken) if after.end > since]
    return max(pairs, key=lambda pair: pair[1].end - pair[0].end)


class Client:
    """Calls `request(number)` once in each interval, with a new number each time. An exception means that it failed.

    `stored` returns the numbers that the service has now. A service that stores nothing has no such function.
    A request that hangs delays the next one, unless several may run `at_once`. `jitter` is the share by which intervals vary.
    """

    def __init__(self, request: Callable[[int], object], stored: Optional[Callable[[], Collection[int]]] = None,
                 interval_seconds: float = INTERVAL_SECONDS, *, at_once: int = 1, jitter: float = 0,
                 numbers: Optional[Iterator[int]] = None, member: str = "") -> None:
        self.attempts: list[Attempt] = []  # In the order of their ends.
        self.skipped = 0  # Requests that were left out because `at_once` were still running.
        self.member = member
        self._request = request
        self._stored = stored
        self._interval_seconds = interval_seconds
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, args=(numbers or itertools.count(1), at_once, jitter), daemon=True)
        self._thread.start()

    def stop(self, wait_seconds: float = 10) -> None:
        """Waits for the requests that are still running."""
        self._stopped.set()
        self._thread.join(wait_seconds)

    def taken(self) -> list[Attempt]:
        return [attempt for attempt in list(self.attempts) if attempt.taken]

    @property
    def last_error(self) -> str:
        errors = [attempt.error for attempt in list(self.attempts) if not attempt.taken]
        return " ".join(str(errors[-1]).split()) if errors else ""

    def gaps(self, since: float) -> list[float]:
        """Returns the pauses between successes, beyond the usual one. The last pause lasts until now."""
        times = [attempt.end for attempt in self.taken()]
        first = max((at for at in times if at <= since), default=since)
        edges = [first, *(at for at in times if at > since), time.monotonic()]
        return [max(0.0, end - begin - self._interval_seconds) for begin, end in itertools.pairwise(edges)]

    def successes(self, since: float) -> int:
        return sum(attempt.end >= since for attempt in self.taken())

    def failures(self, since: float) -> int:
        return sum(attempt.end >= since and not attempt.taken for attempt in list(self.attempts))

    def is_steady(self, seconds: float = 3) -> bool:
        """Whether all requests have succeeded, without a noticeable pause, for that long."""
        since = time.monotonic() - seconds
        return bool(self.taken()) and not self.failures(since) and max(self.gaps(since)) < 1

    def lost_writes(self) -> int:
        """Returns how many acknowledged writes the service no longer has."""
        if self._stored is None:
            return 0
        numbers = {attempt.number for attempt in self.taken()}
        return len(numbers.difference(self._stored()))

    def has_lost_first_write(self) -> bool:
        """A failover loses only the newest writes. A service that cannot be read now has lost nothing yet."""
        if self._stored is None or not (taken := self.taken()):
            return False
        try:
            return taken[0].number not in self._stored()
        except Exception:
            return False

    def _attempt(self, number: int) -> None:
        begin = time.monotonic()
        error = None
        try:
            self._request(number)
        except Exception as caught:
            error = caught.with_traceback(None)  # Its frames would keep the failed connection open.
            error.__context__ = None
        self.attempts.append(Attempt(number, self.member, begin, time.monotonic(), time.time(), error))

    def _run(self, numbers: Iterator[int], at_once: int, jitter: float) -> None:
        free = threading.Semaphore(at_once)
        due = time.monotonic()
        with ThreadPoolExecutor(at_once) as pool:
            while not self._stopped.wait(max(0.0, due - time.monotonic())):
                if at_once == 1:
                    self._attempt(next(numbers))
                elif free.acquire(blocking=False):
                    pool.submit(self._attempt, next(numbers)).add_done_callback(lambda _: free.release())
                else:
                    self.skipped += 1
                due += self._interval_seconds * random.uniform(1 - jitter, 1 + jitter)
                due = max(due, time.monotonic() - (CATCH_UP_SECONDS if at_once > 1 else 0))
