"""Updates the suite's files in a folder of the user's, and leaves every other file alone."""
import json
import os
import pathlib
import re
import secrets
import shutil
from collections.abc import Collection, Iterator, Mapping

from rule_compiler.output import SIGNATURE

LARGEST_FILE_BYTES = 16 << 20
RUNBOOKS = pathlib.Path(__file__).resolve().parents[2] / "runbooks"


class ForeignFiles(Exception):
    """Its text has a line for each file that is in the way."""


def _is_own_dashboard(name: str, text: str) -> bool:
    try:
        board = json.loads(text)
        # Grafana adds an ID to a dashboard that the user has saved or exported there.
        return f"{board['uid']}.json" == name and "sentinel-exporters" in board["tags"] and "id" not in board
    except (ValueError, KeyError, TypeError, RecursionError):
        return False


def _rule_names(text: str, kinds: str) -> list[str]:
    return re.findall(rf"""(?m)(?:^[ -]*|[{{,] *)["']?(?:{kinds})["']?: *["']?([\w:]+)""", re.sub(r"(?m)^\s*#.*", "", text))


def _is_own_links(text: str) -> bool:
    """The user may have set the addresses, but added no rule."""
    return _rule_names(text, "record|alert") == ["sentinel:links"]


def _has_added_alert(text: str) -> bool:
    """Each alert of the suite has a runbook."""
    return RUNBOOKS.is_dir() and not all((RUNBOOKS / f"{name}.md").exists() for name in _rule_names(text, "alert"))


def _text(path: pathlib.Path) -> str:
    with path.open("rb") as file:
        return file.read(LARGEST_FILE_BYTES).decode(errors="replace").replace("\r\n", "\n")


def _is_own(path: pathlib.Path) -> bool:
    if path.is_symlink() or not path.is_file():
        return False
    text = _text(path)
    if path.suffix == ".json":
        return _is_own_dashboard(path.name, text)
    if path.name == "links.yml":
        return _is_own_links(text)
    return f"\n# {SIGNATURE}" in f"\n{text}" and not _has_added_alert(text)


def readable_text(path: pathlib.Path) -> str:
    return _text(path) if path.is_file() and os.access(path, os.R_OK) else ""


def is_other_output(path: pathlib.Path) -> bool:
    """Whether sentinel-rules wrote the file, but not as a rule file."""
    text = readable_text(path)
    return SIGNATURE in text and not re.search(r"(?m)^groups:", text)


def duplicates_rules(path: pathlib.Path, folder: pathlib.Path) -> bool:
    """Whether the file records a series that the suite's rules in `folder` record. That also finds renamed and edited copies."""
    def recorded(file: pathlib.Path) -> set[str]:
        return set(_rule_names(readable_text(file), "record"))

    names = recorded(path)
    return any(names & recorded(file) for file in folder.glob("*.yml"))


def _addresses(links: str, names: str = "runbooks|dashboards|status") -> list[str]:
    return re.findall(rf"""\b(?:{names}): *["']?([^\s"',}}#]+)""", re.sub(r"(?m)^\s*#.*", "", links))


def dashboards_address(folder: pathlib.Path) -> str:
    """The address of Grafana that the user has set in links.yml, if any."""
    path = folder / "links.yml"
    return next(iter(_addresses(_text(path), "dashboards")), "") if _is_own(path) else ""


def _would_lose_addresses(old: str, new: str) -> bool:
    """The manual has users set the addresses in the rule file, but not in a PrometheusRule."""
    return bool(_addresses(old)) and not _addresses(new) and "kind: PrometheusRule" not in old + new


def _replace(path: pathlib.Path, text: str) -> None:
    """Replaces the file at once, so that Prometheus never loads half of it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    unfinished = path.with_name(f".{path.name}.{secrets.token_hex(4)}")
    file = unfinished.open("x", encoding="utf-8")
    try:
        with file:
            file.write(text)
        if path.exists():
            shutil.copymode(path, unfinished)
            if os.geteuid() == 0:
                os.chown(unfinished, path.stat().st_uid, path.stat().st_gid)
        unfinished.replace(path)
    finally:
        unfinished.unlink(missing_ok=True)


def _obstacle(path: pathlib.Path) -> str:
    reason = "is a symbolic link" if path.is_symlink() else "was not written by sentinel-rules, or was changed since"
    return f"{path} {reason}"


def update(folder: pathlib.Path, files: Mapping[str, str], outdated: Collection[str]) -> Iterator[str]:
    """Writes `files`, removes the suite's own among `outdated`, and yields a line for each file.

    Raises ForeignFiles before it changes anything."""
    texts = {folder / name: text for name, text in files.items()}
    current = {path for path, text in texts.items() if path.is_file() and _text(path) == text}
    foreign = [path for path in texts if path not in current and os.path.lexists(path) and not _is_own(path)]
    foreign += {path.parent for path in texts if path.parent != folder and path.parent.is_file()}
    if foreign:
        raise ForeignFiles("\n".join(map(_obstacle, foreign)))
    for path, text in texts.items():
        if path in current:
            yield f"unchanged {path}"
        elif path.name == "links.yml" and path.exists() and _would_lose_addresses(_text(path), text):
            yield f"kept {path}, because it has addresses and the settings have no links"
        else:
            _replace(path, text)
            yield f"wrote {path}"
    for path in (folder / name for name in outdated):
        if _is_own(path):
            path.unlink()
            yield f"removed {path}"
