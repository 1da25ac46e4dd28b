"""What the command lines of the suites share."""
import argparse
import contextlib
import os
import signal
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, Iterator, Optional, Sequence, TypeVar

from . import ROOT

T = TypeVar("T")
R = TypeVar("R")


def seeds(text: str) -> list[int]:
    """Parses a list such as 7, 1-10 or 3,8-9."""
    ranges = [part.split("-") for part in text.split(",")]
    return [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]


def part(text: str) -> slice:
    """Parses K/N into the slice of a list that the Kth of N runners takes."""
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return slice(number - 1, None, count)


def add_build_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--build", type=os.path.realpath, default=ROOT + "/build-test", metavar="DIR")


def add_options(parser: argparse.ArgumentParser, at_once: Optional[int] = None) -> None:
    add_build_option(parser)
    parser.add_argument("--part", type=part, default="1/1", metavar="K/N", help="only the Kth of N equal parts")
    if at_once:
        parser.add_argument("--at-once", type=int, default=at_once, metavar="N", help=f"side by side; default: {at_once}")


def side_by_side(function: Callable[[T], R], items: Sequence[T], at_once: int, apart_seconds: float = 1) -> list[R]:
    """The calls begin some seconds apart, because servers need most of their CPU time at their start."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # The networks end with this process.
    turn = threading.Lock()

    def in_turn(item: T) -> R:
        with turn:
            time.sleep(apart_seconds)
        return function(item)

    with ThreadPoolExecutor(at_once) as pool:
        return list(pool.map(in_turn, items))


@contextlib.contextmanager
def log_directory(given: Optional[str], suite: str) -> Iterator[str]:
    """Yields a directory. Afterwards it prints the name, or removes the directory if it is empty."""
    directory = given or tempfile.mkdtemp(prefix=suite + "-")
    os.makedirs(directory, exist_ok=True)
    yield directory
    if os.listdir(directory):
        print("logs:", directory)
    else:
        os.rmdir(directory)
