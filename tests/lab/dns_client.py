"""Queries a DNS server for the first address of a name."""
import os
import socket
import struct

A, IN = 1, 1


def question(number, name):
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack("!6H", number, 0x0100, 1, 0, 0, 0) + labels + b"\0" + struct.pack("!2H", A, IN)


def after_name(data, at):
    while data[at] and data[at] < 0xC0:
        at += 1 + data[at]
    return at + (2 if data[at] else 1)


def first_address(data):
    """Returns (address, TTL) from a response, or None."""
    _, _, questions, answers, _, _ = struct.unpack_from("!6H", data)
    at = 12
    for _ in range(questions):
        at = after_name(data, at) + 4
    for _ in range(answers):
        at = after_name(data, at)
        kind, _, ttl, size = struct.unpack_from("!2HIH", data, at)
        at += 10 + size
        if kind == A:
            return socket.inet_ntoa(data[at - size:at]), ttl
    return None


def ask(server, name, timeout_s=1.0):
    """Returns (address, TTL) or None. `server` is (host, port). Raises OSError if it does not
    respond."""
    number = int.from_bytes(os.urandom(2), "big")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(timeout_s)
        client.connect(server)
        client.send(question(number, name))
        data = client.recv(4096)
    return first_address(data) if data[:2] == number.to_bytes(2, "big") else None
