"""Finds the lines of .env that Compose would refuse, or read otherwise than they were meant. It needs none of the values."""
import re
from collections.abc import Iterator

from env import Env, Mistakes

SECRETS = ("POSTGRES_EXPORTER_PASSWORD", "REDIS_PASSWORD", "SENTINEL_PASSWORD", "PIHOLE_PASSWORD", "S3_ACCESS_KEY", "S3_SECRET_KEY",
           "HAPROXY_STATS_PASSWORD", "PAGE_URL", "TICKET_URL")
QUOTED = r"""('([^'\\]|\\.)*'|"([^"\\]|\\.)*")\s*(#.*)?"""
IN_SINGLE_QUOTES = "put the value in single quotes"


def _expanded(text: str) -> str:
    """The part of a value in which Compose replaces variables."""
    if text.startswith("'"):
        return ""
    return re.sub(r"\$\$|\\\$", "", text if text.startswith('"') else re.sub(r"\s#.*", "", text))


def unreadable_lines(env: Env) -> Iterator[str]:
    """Compose's own error would name another line or none, and quote the value."""
    for line in env.lines:
        if not line.name:
            yield f".env:{line.number}: is neither NAME=VALUE nor a comment"
        elif line.text.startswith(("'", '"')) and not re.fullmatch(QUOTED, line.text):
            yield f".env:{line.number}: {line.name}: its quotes do not match; within single quotes, write a quote as \\'"
        elif re.search(r"\$\{(?![A-Za-z_]\w*(\}|:?[-+?].*\}))", _expanded(line.text)):
            yield f".env:{line.number}: {line.name}: Compose takes the ${{ for the start of a variable; {IN_SINGLE_QUOTES}"


def misread_lines(env: Env) -> Mistakes:
    first: dict[str, int] = {}
    for line in filter(lambda line: line.name, env.lines):
        if line.name in first:
            yield line.name, f"is already set on line {first[line.name]}"
        expanded = _expanded(line.text)
        has_default = re.search(r"\$\{\w+:?[-+]", expanded)
        unknown = [] if has_default else [name for name in re.findall(r"\$\{?([A-Za-z_]\w*)", expanded) if name not in first]
        if line.text.startswith("#"):
            yield line.name, f"Compose takes the # for the value; move a comment to a line of its own, or {IN_SINGLE_QUOTES}"
        elif unknown and line.name in SECRETS:
            yield line.name, f"Compose takes the $ for the start of a variable; {IN_SINGLE_QUOTES}"
        elif unknown:
            yield line.name, f"uses {unknown[0]}, which no earlier line sets"
        elif line.name in SECRETS and re.match(r"""[^"'].*\s#\S""", line.text):
            yield line.name, f"Compose takes the # for the start of a comment; {IN_SINGLE_QUOTES}"
        first.setdefault(line.name, line.number)
