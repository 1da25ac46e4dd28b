"""The runner that the suites share, so that an option means the same in each of them.

A suite names its cases, lets `select` choose among them, and gives `run` the function that plays one.
"""
import argparse
import contextlib
import os
import shutil
import signal
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, Iterable, Iterator, Optional, Sequence, TypeVar

from . import ROOT, isolation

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


def command_line(manual: Optional[str]) -> argparse.ArgumentParser:
    """Returns a parser with the options of `select`."""
    parser = argparse.ArgumentParser(description=manual, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true", help="print the selected cases, and run nothing")
    parser.add_argument("--only", action="append", metavar="NAME",
                        help="the case of that name, or else all whose names begin with it; may be repeated")
    parser.add_argument("--part", type=part, default="1/1", metavar="K/N", help="only the Kth of N equal parts of the cases")
    return parser


def add_build_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--build", type=os.path.realpath, default=ROOT + "/build-test", metavar="DIR",
                        help="the folder with the programs; default: build-test")


def add_seeds_option(parser: argparse.ArgumentParser, default: str) -> None:
    parser.add_argument("--seeds", type=seeds, default=default, help=f"such as 7, 1-10 or 3,8-9; default: {default}")


def add_run_options(parser: argparse.ArgumentParser, at_once: int) -> None:
    parser.add_argument("--at-once", type=int, default=at_once, metavar="N", help=f"how many run side by side; default: {at_once}")
    parser.add_argument("--logs", type=os.path.realpath, metavar="DIR", help="the folder for the logs; default: a temporary one")
    parser.add_argument("--keep", action="store_true", help="also keep the logs of the cases that are right")


def select(options: argparse.Namespace, cases: Iterable[str], about: Callable[[str], str] = lambda _: "",
           file_of: Callable[[str], str] = lambda _: "") -> list[str]:
    """Returns the cases that --only and --part choose, in their order. With --list, it prints them and ends the program."""
    names = list(cases)
    wanted = set()
    for word in options.only or [""]:
        matches = [word] if word in names else [name for name in names if name.startswith(word) or file_of(name) == word]
        if not matches:
            sys.exit(f"--only {word}: no case has such a name; --list prints them")
        wanted.update(matches)
    chosen = [name for name in names if name in wanted][options.part]
    if not chosen:
        sys.exit("this part has no case")
    if options.list:
        for name in chosen:
            print(f"{name:24} {about(name)}".rstrip())
        sys.exit(0)
    return chosen


@contextlib.contextmanager
def log_directory(options: argparse.Namespace) -> Iterator[None]:
    """Provides the folder `options.logs`. Afterwards it prints the name, or removes the folder if it is empty."""
    options.logs = options.logs or tempfile.mkdtemp(prefix="suite-")
    os.makedirs(options.logs, exist_ok=True)
    yield
    if os.listdir(options.logs):
        print("logs:", options.logs)
    else:
        os.rmdir(options.logs)


def discard_logs(options: argparse.Namespace, folder: str) -> None:
    """Removes the logs of a case that was right, unless --keep asks for them."""
    if not options.keep:
        shutil.rmtree(folder)


def run(options: argparse.Namespace, play: Callable[[T], R], items: Sequence[T], apart_seconds: float = 1) -> list[R]:
    """Plays the items side by side. They begin some seconds apart, because servers need most of their CPU time at their start."""
    isolation.skip_without_namespaces()
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # The networks end with this process.
    turn = threading.Lock()

    def in_turn(item: T) -> R:
        with turn:
            time.sleep(apart_seconds)
        return play(item)

    with log_directory(options), ThreadPoolExecutor(options.at_once) as pool:
        return list(pool.map(in_turn, items))
