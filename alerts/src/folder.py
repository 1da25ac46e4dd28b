"""Updates the suite's files in a folder of the user's, and leaves every other file alone."""
import hashlib
import json
import os
import pathlib
import re
import secrets
import shutil
from collections.abc import Collection, Iterator, Mapping

from output import SIGNATURE

# The first 16 digits of the SHA-256 of the rule files that were released without a mark. Users set their thresholds in
# those files, so only an unchanged one may be replaced.
UNMARKED_RELEASES = {
    "1bee3ced19e42063", "37491baacdca4a0b", "3c3819f229b37894", "3eaf92b35b332914", "42fed254c70a1e9c", "4659730c03ca35c0",
    "4b9fdbce7265f6a6", "79313456d5af323a", "7c632cf8ec4d1f1d", "88f8d137b1ae7fcb", "8a6cdbefb19e4dcb", "8ab4d3a8ecf30951",
    "8bd068b123eb03b9", "9bc8ddd6b46f8785", "b88a7739c2a456ea", "c1ee41362aa57492", "c43db0151ef3699e", "e41081b5d37b26b4",
}
LARGEST_FILE_BYTES = 16 << 20
RUNBOOKS = pathlib.Path(__file__).resolve().parents[1] / "runbooks"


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
    """Every alert that the suite ever had keeps its runbook."""
    return RUNBOOKS.is_dir() and not all((RUNBOOKS / f"{name}.md").exists() for name in _rule_names(text, "alert"))


def _is_unmarked_object(text: str) -> bool:
    """Recognises a PrometheusRule of version 0.2.0 by its alerts, which all link to a dashboard of the suite."""
    alerts = len(re.findall(r"^ +- alert: ", text, re.M))
    links = len(re.findall(r"^ +dashboard_url: (?:>-\s+)?.*/d/sentinel-", text, re.M))
    return text.startswith("apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\n") and alerts == links > 0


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
    if _has_added_alert(text):
        return False
    return (f"\n# {SIGNATURE}" in f"\n{text}" or _is_unmarked_object(text)
            or hashlib.sha256(text.encode()).hexdigest()[:16] in UNMARKED_RELEASES)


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
