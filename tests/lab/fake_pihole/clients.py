"""The clients of the fake Pi-hole and their rate limit, which follows FTL 6.4: dnsmasq_interface.c and gc.c."""
import threading
import time
from dataclasses import dataclass
from typing import Any, Optional


@dataclass
class Client:
    queries: int = 0
    in_interval: int = 0
    is_limited: bool = False
    accepted_at: float = 0
    message: Optional[dict[str, Any]] = None


class Clients:
    def __init__(self, switches: Any) -> None:
        self._switches = switches
        self._lock = threading.Lock()
        self._clients: dict[str, Client] = {}
        self._interval_began = time.time()
        self._log: list[dict[str, Any]] = []

    def _end_intervals(self, now: float) -> None:
        """A limit lasts until the end of an interval in which the client has stayed below it."""
        limit, seconds = self._switches.rate_limit
        while now - self._interval_began >= seconds:
            self._interval_began += seconds
            for address, client in self._clients.items():
                if client.is_limited and client.in_interval <= limit:
                    client.is_limited = False
                    self._log.append({"timestamp": self._interval_began, "message": f"Ending rate-limitation of {address}"})
                client.in_interval = 0

    def accepts(self, address: str) -> bool:
        """Counts a query."""
        limit, seconds = self._switches.rate_limit
        with self._lock:
            now = time.time()
            self._end_intervals(now)
            client = self._clients.setdefault(address, Client())
            client.queries += 1
            client.in_interval += 1
            if limit and client.in_interval > limit and not client.is_limited:
                client.is_limited = True
                client.in_interval = 0
                left = int(self._interval_began + seconds - now)
                client.message = {"id": 2, "timestamp": int(now), "type": "RATE_LIMIT",
                                  "plain": f"Rate-limiting {address} for at least {left} seconds"}
                self._log.append({"timestamp": now, "message": client.message["plain"]})
            if not client.is_limited:
                client.accepted_at = now
            return not client.is_limited

    def messages(self) -> list[dict[str, Any]]:
        with self._lock:
            return [client.message for client in self._clients.values() if client.message]

    def log(self) -> list[dict[str, Any]]:
        with self._lock:
            self._end_intervals(time.time())
            return list(self._log)

    def top(self) -> list[dict[str, Any]]:
        with self._lock:
            return [{"ip": address, "name": "", "count": client.queries} for address, client in self._clients.items()]

    def newest_query(self, address: str) -> list[dict[str, Any]]:
        with self._lock:
            client = self._clients.get(address)
            return [{"time": client.accepted_at, "client": {"ip": address}}] if client else []
