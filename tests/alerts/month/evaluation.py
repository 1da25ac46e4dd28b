"""Evaluates recording rules in a real Prometheus at chosen times of the past, and writes their results back to it.

Unlike promtool, it can leave evaluations out, as a Prometheus does while it is off. Each value of the label `env` stands
for a Prometheus of its own, so that one pass serves many."""
import contextlib
import http.client
import json
import pathlib
import struct
import sys
import urllib.parse
from typing import Iterable, Iterator, Optional

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))

from rig import prometheus  # noqa: E402
from rig.host import loopback  # noqa: E402

Labels = frozenset[tuple[str, str]]
Sample = tuple[Labels, float, Optional[float]]  # The value None is a staleness marker.
STALE = struct.pack("<Q", 0x7FF0000000000002)


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number % 128 + 128]) + varint(number // 128)


def field(number: int, content: bytes) -> bytes:
    return bytes([number * 8 + 2]) + varint(len(content)) + content


def write_request(samples: Iterable[Sample]) -> bytes:
    """Returns a remote write: a protocol buffer, as one uncompressed block of Snappy."""
    message = b"".join(
        field(1, b"".join(field(1, field(1, name.encode()) + field(2, text.encode())) for name, text in sorted(labels))
              + field(2, b"\x09" + (STALE if value is None else struct.pack("<d", value)) + b"\x10" + varint(round(time * 1000))))
        for labels, time, value in samples)
    return varint(len(message)) + b"\xfc" + struct.pack("<I", len(message) - 1) + message


class Evaluator:
    def __init__(self, address: str) -> None:
        self.url = "http://" + address
        self.connection = http.client.HTTPConnection(address, timeout=120)
        self.recorded: dict[int, set[Labels]] = {}  # The series of each rule at its last evaluation.

    def post(self, path: str, body: bytes, content_type: str) -> bytes:
        self.connection.request("POST", "/api/v1/" + path, body, {"Content-Type": content_type})
        response = self.connection.getresponse()
        text = response.read()
        if response.status >= 300:
            raise ValueError(f"{path}: {text.decode()}")
        return text

    def write(self, samples: list[Sample]) -> None:
        if samples:
            self.post("write", write_request(samples), "application/x-protobuf")

    def query(self, expr: str, time: float) -> dict[Labels, float]:
        form = urllib.parse.urlencode({"query": expr, "time": time}).encode()
        result = json.loads(self.post("query", form, "application/x-www-form-urlencoded"))["data"]["result"]
        return {frozenset(one["metric"].items()): float(one["value"][1]) for one in result}

    def evaluate(self, rules: list[dict[str, str]], time: float, off: set[str]) -> None:
        """`off` has the environments that evaluate nothing. They forget their series, and so mark none as stale."""
        def is_on(labels: Labels) -> bool:
            return dict(labels).get("env") not in off

        for number, rule in enumerate(rules):
            result = {frozenset((dict(labels) | {"__name__": rule["record"]}).items()): value
                      for labels, value in self.query(rule["expr"], time).items() if is_on(labels)}
            series = {*result, *filter(is_on, self.recorded.get(number, ()))}
            self.write([(labels, time, result.get(labels)) for labels in series])
            self.recorded[number] = set(result)


@contextlib.contextmanager
def evaluating(folder: pathlib.Path) -> Iterator[Evaluator]:
    flags = ["--log.level=warn", "--storage.tsdb.retention.time=100y", "--web.enable-remote-write-receiver"]
    with contextlib.closing(prometheus.Prometheus(loopback(folder), {}, flags)) as started:
        yield Evaluator(started.address)
