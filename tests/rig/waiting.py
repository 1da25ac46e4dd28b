"""Commands, HTTP requests and waits, each with a deadline."""
import functools
import json
import subprocess
import threading
import time
from contextlib import suppress
from typing import Any, Callable, Mapping, Optional, Sequence, TypeVar

T = TypeVar("T")


def until(what: str, condition: Callable[[], Optional[T]], seconds: float = 180, pause: float = 0.5,
          tolerated: tuple[type[Exception], ...] = (Exception,)) -> T:
    """Returns the first true result. A tolerated exception counts as "not yet", and the last one is reported."""
    deadline = time.monotonic() + seconds
    error = ""
    while True:
        try:
            if result := condition():
                return result
        except tolerated as caught:
            error = f" ({' '.join(str(caught).split())})"
        if time.monotonic() >= deadline:
            raise TimeoutError(f"not within the deadline of {seconds:.0f} s: {what}{error}")
        time.sleep(pause)


def wait_for(seconds: float, what: str, condition: Callable[[], Optional[T]]) -> T:
    """Is for conditions that must not raise, such as the scrape of a running exporter. Any exception ends the wait."""
    return until(what, condition, seconds, pause=0.1, tolerated=())


def happens(condition: Callable[[], object], seconds: float) -> bool:
    """Whether a condition that must not raise becomes true in time."""
    with suppress(TimeoutError):
        return bool(wait_for(seconds, "it happens", condition))
    return False


def execute(command: Sequence[str], stdin: str = "", environment: Optional[Mapping[str, str]] = None) -> str:
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, env=environment, timeout=300)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


@functools.cache
def without_proxy() -> Any:
    """Returns an opener of URLs. urllib is imported late, because it takes longer than most commands of tests/lab."""
    import urllib.request
    return urllib.request.build_opener(urllib.request.ProxyHandler({}))


def http(url: str, method: str = "GET", body: Any = None, seconds: Optional[float] = None) -> str:
    """Returns the response, or raises OSError. A request with a body changes something, and may take a minute."""
    from urllib.request import Request
    request = Request(url, None if body is None else json.dumps(body).encode(), method=method)
    with without_proxy().open(request, timeout=seconds or (3 if body is None else 60)) as response:
        return response.read().decode()


def in_background(action: Callable[[], object]) -> None:
    """Starts work that a fault is expected to block or break, so its errors are ignored."""
    def run() -> None:
        with suppress(Exception):
            action()

    threading.Thread(target=run, daemon=True).start()


def repeat(action: Callable[[], object], pause: float = 0.1, seconds: float = 1800) -> None:
    """Repeats the action in the background, whether or not it fails, as an application would."""
    def run() -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            with suppress(Exception):
                action()
            time.sleep(pause)

    in_background(run)
