"""The command line that the programs of tests/lab share: PROGRAM VERB DIR WORD..."""
import inspect
import os
import signal
import sys
from typing import Callable, Collection, Mapping, NoReturn

from .lab import Lab


def fail(message: object) -> NoReturn:
    sys.exit(f"{os.path.basename(sys.argv[0])}: {message}")


def main(usage: str, verbs: Mapping[str, Callable[..., object]], kind: type[Lab] = Lab, /, **choices: Collection[str]) -> None:
    """Calls the verb's function with the lab and the words, and prints the text that it returns. Failures exit with 1.

    `choices` has the words that a parameter of that name accepts. Only `up` and Lab.down work where there is no lab.
    """
    try:
        verb, directory, *words = sys.argv[1:]
        function = verbs[verb]
        given = inspect.signature(function).bind(directory, *words).arguments
    except (ValueError, KeyError, TypeError):
        sys.exit(usage)
    if any(given[name] not in choices[name] for name in given.keys() & choices.keys()):
        sys.exit(usage)
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda *_: sys.exit(1))  # The exception lets an unfinished `up` remove its lab.
    try:
        lab = kind(directory)
        if verb != "up" and function is not Lab.down and not lab.exists():
            fail(f"{directory}: no lab there")
        os.environ["LAB_PROGRAMS"] = lab.option("PROGRAMS")
        result = function(lab, *words)
    except (RuntimeError, OSError) as error:
        fail(error)
    if result and isinstance(result, str):
        print(result)
