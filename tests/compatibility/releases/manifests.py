"""Reads manifest.yml of each release, which lists all files of that release. A file with the same bytes is stored only once.

    stored       the names of the files in the release's own folder
    shared       each other name, with the stored file that has its bytes, as RELEASE/NAME
    unrecorded   each reason, with the names that this release lacks for it. The next release must list them again.
    ended        the same, for names that later releases need not list

A release must list each name of the version before it. Read the files through this module, because a search of the folders finds
neither the shared files nor the missing ones.
"""
import dataclasses
import itertools
import pathlib
import shutil
from typing import Iterator

import yaml

HERE = pathlib.Path(__file__).resolve().parent
MANIFEST = "manifest.yml"


@dataclasses.dataclass
class Manifest:
    stored: list[str]
    shared: dict[str, str] = dataclasses.field(default_factory=dict)
    unrecorded: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    ended: dict[str, list[str]] = dataclasses.field(default_factory=dict)

    def lasting_names(self) -> list[str]:
        return [*self.stored, *self.shared, *itertools.chain(*self.unrecorded.values())]

    def names(self) -> list[str]:
        return [*self.lasting_names(), *itertools.chain(*self.ended.values())]


def version_of(release: str) -> tuple[int, ...]:
    return tuple(map(int, release.partition("-")[0].split(".")))


def storage_faults(root: pathlib.Path, manifests: dict[str, Manifest]) -> Iterator[str]:
    listed = {f"{release}/{name}" for release, manifest in manifests.items() for name in manifest.stored}
    found = [str(path.relative_to(root)) for release in manifests for path in sorted((root / release).rglob("*"))
             if path.is_file() and path != root / release / MANIFEST]
    yield from (f"{path} is missing" for path in sorted(listed - set(found)))
    first_with: dict[bytes, str] = {}
    for path in found:
        first = first_with.setdefault((root / path).read_bytes(), path)
        if first != path:
            yield f"{path} repeats {first}: delete it, and list it as shared"
        elif path not in listed:
            yield f"{path} is not listed as stored"
    for release, manifest in manifests.items():
        yield from (f"{release}/{name} is shared with {path}, which is not stored"
                    for name, path in manifest.shared.items() if path not in listed)


def listing_faults(manifests: dict[str, Manifest]) -> Iterator[str]:
    versions = sorted(set(map(version_of, manifests)))
    version_before = dict(zip(versions[1:], versions))
    for release, manifest in manifests.items():
        names = manifest.names()
        yield from (f"{release}/{name} is listed twice" for name in sorted(set(names)) if names.count(name) > 1)
        for earlier in manifests:
            if version_of(earlier) == version_before.get(version_of(release)):
                forgotten = set(manifests[earlier].lasting_names()) - set(names)
                yield from (f"{release}/{name} is not listed, although {earlier} lists it" for name in sorted(forgotten))


def releases(root: pathlib.Path = HERE) -> dict[str, dict[str, pathlib.Path]]:
    """Maps each release to the names of its files, and those to the stored files. Exits if a manifest is wrong."""
    folders = sorted(root.glob("[0-9]*"), key=lambda folder: (version_of(folder.name), folder.name))
    manifests = {folder.name: Manifest(**yaml.safe_load((folder / MANIFEST).read_text())) for folder in folders}
    if not manifests:
        raise SystemExit(f"{root} has no release")
    if faults := [*storage_faults(root, manifests), *listing_faults(manifests)]:
        raise SystemExit("\n".join([f"The manifests in {root} are wrong. manifests.py describes them.", *faults]))
    return {release: {name: root / release / name for name in manifest.stored}
            | {name: root / path for name, path in manifest.shared.items()} for release, manifest in manifests.items()}


def files_named(name: str) -> dict[str, pathlib.Path]:
    """Maps each release that has a file of this name to the stored file."""
    found = {release: files[name] for release, files in releases().items() if name in files}
    if not found:
        raise SystemExit(f"no release has {name}")
    return found


def assemble(target: pathlib.Path, root: pathlib.Path = HERE) -> list[pathlib.Path]:
    """Copies all files of each release into a folder of its name below `target`, and returns those folders."""
    folders = []
    for release, files in releases(root).items():
        folders.append(target / release)
        for name, stored in files.items():
            (target / release / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(stored, target / release / name)
    return folders
