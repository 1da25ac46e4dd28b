"""A distant link with delay, jitter and loss. It relays between two tap devices, so the kernel needs no netem.

    network.add_link(Distance(round_trip_ms=80))    # Machines that boot from now on are behind it.
    network.link.set(FAR)

TCP runs from end to end, so handshakes, retransmissions and slow start take as long as on a real network.
"""
import collections
import contextlib
import fcntl
import os
import random
import select
import struct
import subprocess
import sys
import time
from typing import NamedTuple

TUNSETIFF = 0x400454CA
IFF_TAP, IFF_NO_PI = 0x0002, 0x1000
ARP = b"\x08\x06"


class Distance(NamedTuple):
    """The values are those that ping would show, so each direction has half of them."""
    round_trip_ms: float = 0
    jitter_ms: float = 0
    loss_percent: float = 0

    @classmethod
    def parse(cls, text: str) -> "Distance":
        """Takes "80" or "300,20,1"."""
        return cls(*map(float, text.split(",")))


FAR = Distance(300, 20, 1)  # The exporters need no setting up to this distance.


def open_tap(name: str) -> int:
    descriptor = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP | IFF_NO_PI))
    return descriptor


class DistantLink:
    """Creates the two devices. The relay is a process of its own, so that busy threads of the caller add no delay."""

    def __init__(self, near_device: str, far_device: str, distance: Distance) -> None:
        taps = [open_tap(near_device), open_tap(far_device)]
        # In a session of its own it is scheduled promptly.
        self._relay = subprocess.Popen([sys.executable, "-I", __file__, *map(str, taps)], stdin=subprocess.PIPE, pass_fds=taps,
                                       start_new_session=True)
        for tap in taps:
            os.close(tap)
        self.set(distance)

    def set(self, distance: Distance) -> None:
        """Applies to the packets that enter the link from now on."""
        assert self._relay.stdin
        self._relay.stdin.write(",".join(map(str, distance)).encode() + b"\n")
        self._relay.stdin.flush()


def relay(near: int, far: int) -> None:
    """Runs until the standard input ends, whose lines are distances. Packets keep their order."""
    distance = Distance()
    queues: dict[int, collections.deque[tuple[float, bytes]]] = {near: collections.deque(), far: collections.deque()}
    while True:
        due = min((queue[0][0] for queue in queues.values() if queue), default=None)
        for source in select.select([0, near, far], [], [], None if due is None else max(0, due - time.monotonic()))[0]:
            data = os.read(source, 65536)
            destination = far if source == near else near
            if source == 0 and not data:
                return
            if source == 0:
                distance = Distance.parse(data.decode().splitlines()[-1])
            elif data[12:14] == ARP:  # A real link is routed, so ARP does not cross it.
                deliver(destination, data)
            elif random.uniform(0, 100) >= distance.loss_percent / 2:
                round_trip_ms = distance.round_trip_ms + random.uniform(-distance.jitter_ms, distance.jitter_ms)
                queues[destination].append((time.monotonic() + round_trip_ms / 2000, data))
        for destination, queue in queues.items():
            while queue and queue[0][0] <= time.monotonic():
                deliver(destination, queue.popleft()[1])


def deliver(tap: int, frame: bytes) -> None:
    """A device that is not up yet loses the frame."""
    with contextlib.suppress(OSError):
        os.write(tap, frame)


if __name__ == "__main__":
    relay(*map(int, sys.argv[1:]))
