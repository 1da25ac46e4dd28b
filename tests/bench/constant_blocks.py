"""Writes blocks of Prometheus in which every series is constant. promtool would take hours for 100 million samples.

Series with the same value and interval share their chunks. The format is that of tsdb/docs/format in Prometheus' source.
"""
import json
import struct

BLOCK_HOURS = [54] * 13 + [6] * 2 + [2] * 3  # Prometheus compacts 30 days into such blocks.
CHUNK_SAMPLES = 120
CHUNKS_HEAD, INDEX_HEAD, XOR_ENCODING = b"\x85\xbd\x40\xdd\x01\0\0\0", b"\xba\xaa\xd7\x00\x02", b"\x01"


def crc_of_byte(byte):
    for _ in range(8):
        byte = byte >> 1 ^ 0x82F63B78 * (byte & 1)
    return byte


CRC_TABLE = [crc_of_byte(byte) for byte in range(256)]


def with_checksum(data):
    """Appends the CRC-32C."""
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[(crc ^ byte) & 255] ^ crc >> 8
    return data + struct.pack(">I", crc ^ 0xFFFFFFFF)


def unsigned(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + unsigned(number >> 7)


def signed(positive_number):
    return unsigned(2 * positive_number)


def text(word):
    return unsigned(len(word.encode())) + word.encode()


def section(entries):
    body = struct.pack(">I", len(entries)) + b"".join(entries)
    return struct.pack(">I", len(body)) + with_checksum(body)


def add_chunks(chunks, value, step_ms, start_ms, end_ms):
    """Appends the chunks of one series, and returns their entry for the index."""
    firsts = range(start_ms + step_ms, end_ms, CHUNK_SAMPLES * step_ms)
    entry, previous = unsigned(len(firsts)), None
    for first in firsts:
        length = unsigned((CHUNK_SAMPLES - 1) * step_ms)
        if previous is None:
            entry += signed(first) + length + unsigned(len(chunks))
        else:
            entry += unsigned(step_ms) + length + signed(len(chunks) - previous)
        previous = len(chunks)
        # A sample with the same interval and value as the previous one takes two bits of zero.
        data = struct.pack(">H", CHUNK_SAMPLES) + signed(first) + struct.pack(">d", value) + unsigned(step_ms) + bytes(CHUNK_SAMPLES // 4)
        chunks += unsigned(len(data)) + with_checksum(XOR_ENCODING + data)
    return entry


def index_of(series, chunk_entries):
    words = sorted({"", *(word for labels, _ in series for pair in labels for word in pair)})
    numbers = {word: number for number, word in enumerate(words)}
    index = bytearray(INDEX_HEAD + section([text(word) for word in words]))
    series_at, postings = len(index), {}
    for labels, samples in series:
        index += bytes(-len(index) % 16)
        for pair in (("", ""), *labels):
            postings.setdefault(pair, []).append(struct.pack(">I", len(index) // 16))
        body = unsigned(len(labels)) + b"".join(unsigned(numbers[word]) for pair in labels for word in pair) + chunk_entries[samples]
        index += unsigned(len(body)) + with_checksum(body)
    index += bytes(-len(index) % 4)
    postings_at, offsets = len(index), []
    for name, value in sorted(postings):
        offsets.append(unsigned(2) + text(name) + text(value) + unsigned(len(index)))
        index += section(postings[name, value])
    tables_at, no_labels = len(index), section([])
    contents = struct.pack(">6Q", len(INDEX_HEAD), series_at, postings_at, tables_at, postings_at, tables_at + len(no_labels))
    return index + no_labels + section(offsets) + with_checksum(contents)


def write_month(folder, series, end):
    """Writes the 30 days before the Unix time `end`. `series` maps sorted pairs of labels to (value, interval in ms)."""
    series = sorted(series.items())
    start_ms = (end - 3600 * sum(BLOCK_HOURS)) * 1000
    for number, hours in enumerate(BLOCK_HOURS):
        block, end_ms = folder / f"01{number:024}", start_ms + hours * 3_600_000
        chunks = bytearray(CHUNKS_HEAD)
        entries = {samples: add_chunks(chunks, *samples, start_ms, end_ms) for samples in {samples for _, samples in series}}
        (block / "chunks").mkdir(parents=True)
        (block / "chunks/000001").write_bytes(chunks)
        (block / "index").write_bytes(index_of(series, entries))
        (block / "meta.json").write_text(json.dumps({"ulid": block.name, "minTime": start_ms + 1, "maxTime": end_ms + 1, "version": 1,
                                                     "compaction": {"level": 1, "sources": [block.name]}}))
        start_ms = end_ms
