"""What a Pi-hole in the state that the switches say answers to a question."""
import re
import time
import zlib

from . import lists, message
from .message import Answer

BLOCK_TTL, LOCAL_TTL = 2, 0
LOCAL_NAMES = {"nas.lan": "192.0.2.100", "printer.lan": "192.0.2.101"}
ALIASES = {"files.lan": "nas.lan"}
VERSIONS = {"version.bind": "dnsmasq-pi-hole-v2.92test21", "version.ftl": "v6.4.1-dirty"}
CACHE_SIZE = 10000


class Resolver:
    def __init__(self, switches, statistics, api_urls):
        self.switches, self.statistics, self.api_urls = switches, statistics, api_urls
        self.cache = {}  # (name, type) -> since when it is there
        self.verdicts, self.loads = {}, 0  # (name, type) -> whether it is blocked, by those lists

    def answer(self, question):
        """The answer, or None: none comes. Counted as FTL counts it."""
        answer, how = self.decide(question)
        self.statistics.count(question, how, reply_name(answer, question))
        return answer

    def decide(self, question):
        if question.kind == message.CHAOS:
            return self.chaos(question), "local"
        if question.name in ("pi.hole", *LOCAL_NAMES, *ALIASES):
            return self.local(question), "local"
        if self.is_blocked(question):
            return self.blocked(question), "blocked"
        if self.is_blocked_upstream(question):
            # FTL rewrites the response to look like its own, but adds no extended error.
            return self.blocked(question, ede="never"), "blocked"
        return self.resolve(question)

    def is_blocked_upstream(self, question):
        filters = self.switches.upstream_filters and self.switches.upstream == "normal"
        return filters and question.name in lists.UPSTREAM_HOSTS

    def is_blocked(self, question):
        """FTL looks into its lists when a client first asks for a name, and then remembers the verdict
        until it loads them anew. That blocking is switched off it asks each time."""
        if self.switches.blocking_now()[0] == "disabled":
            return False
        if self.loads != self.switches.loads:
            self.verdicts, self.loads = {}, self.switches.loads
        verdicts = self.verdicts  # Another question may begin new ones meanwhile.
        listed = self.switches.blocks and bool(lists.entries(self.switches.ads, question.name))
        return verdicts.setdefault((question.name, question.type), listed)

    def resolve(self, question):
        """From the cache until its time is over; whoever asks then gets what there is, and has it renewed.
        What clients ask for all the time (`names`) was there before we looked."""
        addresses, now = self.addresses(question.name), time.monotonic() + self.switches.ahead
        key, upstream = (question.name, question.type), self.switches.upstream == "normal"
        if self.switches.cached and question.name in self.switches.names:
            self.cache.setdefault(key, now)
        if self.switches.cached and key in self.cache:
            age, ttl = now - self.cache[key], self.switches.ttl_seconds
            if 0 <= age < ttl:
                return self.known(question, addresses, ttl - age), "cached"
            if upstream and age >= ttl:
                self.cache[key] = now + self.switches.upstream_seconds
            return self.known(question, addresses, 0, stale=True), "stale"
        if not upstream:
            return self.dead_upstream(), "unanswered"
        if not addresses:
            return Answer("NXDOMAIN"), "forwarded"
        self.cache[key] = now
        return self.known(question, addresses, self.switches.ttl_seconds), "forwarded"

    def addresses(self, name):
        """Of a name on the Internet, where everything exists but what probes make up: 16 letters."""
        made_up = any(re.fullmatch("[a-z]{16}", label) for label in name.split("."))
        own = 20 + zlib.crc32(name.encode()) % 230
        return self.switches.names.get(name) or ([] if made_up else [f"192.0.2.{own}", f"2001:db8::{own}"])

    @staticmethod
    def known(question, addresses, ttl, stale=False):
        of_type = {"A": addresses[:1], "AAAA": addresses[1:2]}.get(question.type, [])
        return Answer(records=[("", question.type, int(ttl), address) for address in of_type],
                      ede=(message.STALE, "") if stale else None)

    def dead_upstream(self):
        how = self.switches.upstream
        if how == "refused":
            return Answer("REFUSED", ede=(message.NOT_READY, ""))
        return Answer("SERVFAIL") if how == "servfail" else None

    def local(self, question):
        name = ALIASES.get(question.name, question.name)
        address = LOCAL_NAMES.get(name, self.switches.address)
        records = []
        if name != question.name:
            records.append(("", "CNAME", LOCAL_TTL, name))
        owner = name if records else ""
        if question.type == "A":
            records.append((owner, "A", LOCAL_TTL, address))
        if question.type == "AAAA" and name == "pi.hole":
            records.append((owner, "AAAA", LOCAL_TTL, self.switches.address6))
        return Answer(records=records, authoritative=bool(records))

    def blocked(self, question, ede=None):
        mode, kind = self.switches.blocking_mode, question.type
        own = {"A": self.switches.address, "AAAA": self.switches.address6}
        addresses = {"NULL": {"A": "0.0.0.0", "AAAA": "::"}, "IP": own,
                     "IP_NODATA_AAAA": {"A": own["A"]}}.get(mode, {})
        records = [("", kind, BLOCK_TTL, addresses[kind])] if kind in addresses else []
        ede = ede or self.switches.ede
        if ede == "recorded":
            ede = "never" if mode == "NULL" and self.statistics.was_blocked(question) else "always"
        return Answer("NXDOMAIN" if mode == "NX" else "NOERROR", records,
                      authoritative=bool(records),
                      ede=(message.BLOCKED, "gravity") if ede == "always" else None)

    def chaos(self, question):
        counters = self.statistics.snapshot()
        texts = {
            "cachesize.bind": [str(CACHE_SIZE)],
            "insertions.bind": [str(counters["inserted"])],
            "evictions.bind": ["0"],
            "hits.bind": [str(counters["local"])],
            "misses.bind": [str(counters["forwarded"])],
            "auth.bind": ["0"],
            "servers.bind": [f"{self.switches.upstream_server} {counters['forwarded']} {counters['failed']}"],
            "api.ftl": self.api_urls,
            **{name: [text] for name, text in VERSIONS.items()},
        }.get(question.name)
        if not texts or question.type != "TXT":
            return Answer("REFUSED")
        return Answer(records=[("", "TXT", 0, texts)])


def reply_name(answer, question):
    """How FTL's statistics call the answer."""
    if answer is None:
        return "UNKNOWN"
    if answer.rcode != "NOERROR":
        return answer.rcode
    if not answer.records:
        return "NODATA"
    return {"A": "IP", "AAAA": "IP", "TXT": "BLOB", "CNAME": "CNAME"}[answer.records[0][1]]
