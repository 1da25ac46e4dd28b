"""Set-ups of fake Pi-holes (tests/lab/fake-pihole): unusual ones that work, and ones that resolve no names."""
import functools
from typing import Any, Callable

from rig.machines import Machine
from rig.piholes import Pihole, tell
from scene import Scene, Start, Step, add, staged

setup = functools.partial(staged, "pihole")

NAMES = ("pihole1", "pihole2")
# A list may lack most of the usual names, ads.google.com among them.
FEW_ADS = ["trc.taboola.com", "pagead.l.google.com"]


def piholes(api: dict[str, str] | None = {}, count: int = 2, **switches: Any) -> Start:
    """Starts Pi-holes with these switches. `api` has further keys for the exporter's `api` section, or is None to leave
    that section out."""
    def start(scene: Scene) -> dict[str, Any]:
        entries = [Pihole(scene.machine(name), **switches).entry(**api or {}) for name in NAMES[:count]]
        if api is None:
            for entry in entries:
                del entry["api"]
        return {"piholes": entries}
    return start


def all_are(state: str) -> Step:
    return lambda scene: [tell(scene[name], state=state) for name in NAMES]


def send(action: Callable[[Machine, str], object], *names: str) -> Step:
    return lambda scene: [action(scene[name], "pihole") for name in names]


add(
    setup("dns-demo", "as the demo has it", piholes({"password": "app"}, password="secret", app_password="app")),
    setup("dns-no-api", "the API is not for us", piholes(None)),
    setup("dns-alone", "one Pi-hole, scraped once a minute", piholes(count=1), scrape_seconds=60),
    setup("dns-few-ads", "lists without most of the usual names", piholes(ads=FEW_ADS)),
    setup("dns-few-ads-no-api", "the same, without the API", piholes(None, ads=FEW_ADS)),
    setup("dns-patterns", "lists of patterns (||NAME^)", piholes(ads=["||doubleclick.net^", "||adnxs.com^"])),
    setup("dns-v5", "version 5", piholes(v5=True)),
    setup("dns-nxdomain", "blocked names do not exist", piholes(blocking_mode="NX")),
    setup("dns-nodata", "blocked names have no address", piholes(blocking_mode="NODATA")),
    setup("dns-own-address", "blocked names lead to the Pi-hole", piholes(blocking_mode="IP")),
    setup("dns-wrong-password", "our password is wrong", piholes({"password": "wrong"}, password="secret")),
    setup("dns-second-factor", "our password alone is not enough",
          piholes({"password": "secret"}, password="secret", totp="123456")),
    setup("dns-no-seat", "others have taken every session", piholes({"password": "s"}, password="s", foreign_seats=16)),
    setup("dns-redirect", "the API leads to another name", piholes(redirect="pi.hole")),
    setup("dns-api-dead", "the API hangs", piholes(), all_are("api-dead")),
    setup("dns-slow", "each answer takes 300 ms", piholes(dns_delay_seconds=0.3)),
    setup("dns-no-tcp", "DNS over UDP alone", piholes(dns_tcp="closed")),
    setup("dns-blocking-off", "blocking is off for five minutes", piholes(), all_are("blocking-off-timer"), up=0),
    setup("dns-one-stopped", "one of two is stopped", piholes(), send(Machine.stop, NAMES[0])),
    # An exporter that cannot poll must raise only the alert for that.
    setup("dns-not-for-us", "it answers its own network alone", piholes(dns="silent"),
          up=None, alerts="PiholeNobodyLooking"),
    setup("dns-limited", "it refuses whoever asks too often, and that is us", piholes(dns="limited"),
          up=None, alerts="PiholeNobodyLooking"),
    *(setup("dns-" + name, "SICK: " + what, piholes(), event, 0, "PiholesDown")
      for name, what, event in (
          ("upstream-dead", "no upstream answers", all_are("upstream-dead")),
          ("port-taken", "something else has port 53", all_are("port-taken")),
          ("stopped", "all are stopped", send(Machine.stop, *NAMES)),
          ("frozen", "all are frozen", send(Machine.freeze, *NAMES)))),
)
