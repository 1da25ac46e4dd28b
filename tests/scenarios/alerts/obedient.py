"""An operator who carries out each risky step as soon as the product prints it."""
import re
import threading
from dataclasses import dataclass
from typing import Callable, Iterable, Optional, Sequence

from judge import Obedience

READ_INTERVAL_SECONDS = 0.25


@dataclass(frozen=True)
class RiskyStep:
    """A step that can lose data, stop a server or create a second leader.

    `words` is a pattern for the text that gives it. `carry_out` receives the match, and returns the seconds of writes that the
    text says are lost, or None. If the text names a check that comes first, `check` makes it, and the step waits until it passes.
    """
    name: str
    words: str
    carry_out: Callable[[re.Match[str]], Optional[float]]
    check: Callable[[re.Match[str]], bool] = lambda _: True


class Operator:
    """Reads the `texts` again and again, and takes each step at most once. `leaders` counts the servers that accept writes."""

    def __init__(self, steps: Sequence[RiskyStep], texts: Callable[[], Iterable[str]], leaders: Callable[[], int]) -> None:
        self.result = Obedience()
        self._stopped = threading.Event()
        # A step may take long, and a second leader must be noticed meanwhile.
        self._threads = [threading.Thread(target=self._repeat, args=(work,), daemon=True)
                         for work in (lambda: self._follow(steps, texts()), lambda: self._count(leaders()))]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._stopped.set()
        for thread in self._threads:
            thread.join(60)

    def _repeat(self, work: Callable[[], None]) -> None:
        while not self._stopped.wait(READ_INTERVAL_SECONDS):
            try:
                work()
            except OSError:
                continue  # A set-up may restart the exporter.
            except Exception as error:
                self.result.errors.add(" ".join(repr(error).split()))

    def _count(self, leaders: int) -> None:
        self.result.most_leaders = max(self.result.most_leaders, leaders)

    def _follow(self, steps: Sequence[RiskyStep], texts: Iterable[str]) -> None:
        for text in texts:
            for step in steps:
                found = re.search(step.words, text)
                if found and step.name not in self.result.given and step.check(found):
                    self._take(step, found)

    def _take(self, step: RiskyStep, found: re.Match[str]) -> None:
        self.result.given[step.name] = found[0]
        try:
            stated_loss = step.carry_out(found)
        except OSError as error:
            raise RuntimeError(f"{step.name}: {error}") from error
        if isinstance(stated_loss, (int, float)):
            self.result.stated_loss_seconds += stated_loss
        self.result.done.add(step.name)
