"""Compares an exporter's last outage with that of an independent client."""
from typing import Sequence

from rig.client import Attempt, longest_pause
from rig.waiting import until
from scene import Scene


def await_end(scene: Scene, **service: str) -> None:
    until(f"the outage of {service['service']} has ended",
          lambda: scene.exporter.scrape().get("ha_last_outage_seconds", **service), 150, pause=1)


def compare_outage(scene: Scene, attempts: Sequence[Attempt], since: float, **service: str) -> None:
    """The client's longest pause after `since` must lie within the bounds of the service's only outage."""
    before, after = longest_pause(attempts, since)
    failed = [each for each in attempts if not each.taken and before.end <= each.begin and each.end <= after.end]
    first_end = min(each.end for each in failed if each.member == before.member)
    last_begin = max(each.begin for each in failed if each.member == after.member)
    least, most = last_begin - first_end, after.end - before.begin
    page = scene.exporter.scrape()
    low, estimate, high = (page.get(f"ha_last_outage{bound}_seconds", **service) for bound in ("_low", "", "_high"))
    scene.notes.append(f"{service['service']}: client {least:.1f} to {most:.1f} s, exporter {estimate:.1f} s ({low:.1f} to {high:.1f})")
    if low > most or high < least:
        scene.faults.add("WRONG BOUNDS: " + service["service"])
    if page.get("ha_outages_total", **service) != 1:
        scene.faults.add("SEVERAL OUTAGES: " + service["service"])
