"""Shortens the exporters' output of --check-config=connect for ../check. It leaves out only lines that it knows to be harmless."""
import itertools
import re
from collections.abc import Iterator
from dataclasses import dataclass

HEADING = re.compile(r"(?m)^== (\S+) (passed|failed)\n")
RESULT = re.compile(r"(\d+ of \d+ targets? .*): the configuration is valid.*")
# Two spaces separate the kind of a target from its name. An error follows the first colon with a space.
HARMLESS_TARGET = re.compile(r"  \S[^:]*  ((?!: ).)+: (ok|not polled)")
# All exporters read config/shared.yml, so they may repeat these.
SHARED_NOTE = re.compile(r"  (Warning: |The(se)? peers are not running)")
OPTIONAL_KEYS = "# Optional: "


@dataclass(frozen=True)
class Check:
    exporter: str
    has_passed: bool
    lines: list[str]


def _checks(output: str) -> list[Check]:
    parts = HEADING.split(output)[1:]
    return [Check(exporter, result == "passed", text.splitlines()) for exporter, result, text in zip(parts[::3], parts[1::3], parts[2::3])]


def _findings(lines: list[str]) -> Iterator[str]:
    """The indented lines before the first empty one repeat the configuration."""
    is_configuration = "" in lines
    for line in lines:
        if not line:
            is_configuration = False
        elif not line.startswith(" "):
            yield f"  {line}"
        elif not is_configuration and not HARMLESS_TARGET.fullmatch(line):
            yield line


def _shortened(check: Check) -> Iterator[str]:
    title = f"{check.exporter}: {'passed' if check.has_passed else 'FAILED'}"
    for number, line in enumerate(check.lines):
        if result := RESULT.fullmatch(line):
            yield f"{title}, {result[1]}"
            yield from _findings(check.lines[:number])
            advice = itertools.takewhile(lambda text: not text.startswith(OPTIONAL_KEYS), check.lines[number + 1:])
            yield from (f"  {text}" for text in advice if text)
            return
    # The exporter has refused its configuration, or has not run at all.
    yield title
    yield from (f"  {line}" for line in check.lines if line)


def summary_of(output: str) -> str:
    """`output` has a line `== EXPORTER passed` or `== EXPORTER failed` before what each exporter has printed. Failures come last."""
    lines: list[str] = []
    for check in sorted(_checks(output), key=lambda one: not one.has_passed):
        lines += [line for line in _shortened(check) if not (SHARED_NOTE.match(line) and line in lines)]
    return "\n".join(lines)
