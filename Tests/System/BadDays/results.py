"""Fills a store with copies of one played match, by way of a backup."""

import hashlib
import struct
from collections.abc import Iterator
from pathlib import Path

from configured import ConfiguredNode
from matches import Matches
from world import World

TITLE = b"hokmd backup 1\n"
ROWS = 3
MATCH = "match-000000"
# One byte counts the rows of a chunk.
ROWS_PER_CHUNK = 50


def copy(row: bytes, number: int) -> bytes:
    """The user u1 has played every tenth match, and u2 the others."""
    row = row.replace(MATCH.encode(), b"match-%06d" % number)
    return row.replace(b'"u1"', b'"u2"') if number % 10 else row


def multiplied(backup: bytes, count: int) -> Iterator[tuple[int, bytes]]:
    """The chunks of a backup with one result, and with so many copies in its place."""
    offset = len(TITLE)
    while offset < len(backup):
        kind, length = struct.unpack_from("<BI", backup, offset)
        payload, offset = backup[offset + 5:offset + 5 + length], offset + 5 + length + 16
        if kind != ROWS:
            yield kind, payload
            continue
        for first in range(0, count, ROWS_PER_CHUNK):
            rows = (copy(payload[1:], first + number) for number in range(ROWS_PER_CHUNK))
            yield kind, bytes([ROWS_PER_CHUNK]) + b"".join(rows)


def write(path: Path, chunks: Iterator[tuple[int, bytes]]) -> None:
    checksum = b""
    with path.open("wb") as file:
        file.write(TITLE)
        for kind, payload in chunks:
            chunk = struct.pack("<BI", kind, len(payload)) + payload
            checksum = hashlib.blake2b(checksum + chunk, digest_size=16).digest()
            file.write(chunk + checksum)


def lost_node(world: World, count: int) -> ConfiguredNode:
    """Returns a node whose machine is lost, and whose `backup_file` has so many results."""
    node = ConfiguredNode(world, results_size="4GiB").run()
    matches = Matches(world, [node])
    matches.play([MATCH])
    matches.expect_one_result_each()
    node.wait_for_backlog(0)
    node.backup()
    node.lose()
    write(node.backup_file, multiplied(node.backup_file.read_bytes(), count))
    node.patience = max(node.patience, count / 300)
    return node
