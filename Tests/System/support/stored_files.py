"""Changes the SQLite files of a stopped node. `results.db` is that of release 0.3.0."""

import contextlib
import sqlite3
from pathlib import Path


def edit_results(state: Path, statement: str, *values: object) -> None:
    with contextlib.closing(sqlite3.connect(state / "results.db")) as database, database:
        database.execute(statement, values)


def copy_result(state: Path, original: str, prefix: str, count: int, delivered: bool = True) -> None:
    """Adds copies of one result, with the keys and `webhook-id`s PREFIX-1 and so on. Their data is the original's."""
    edit_results(state, """
        WITH RECURSIVE numbers(number) AS (SELECT 1 UNION ALL SELECT number + 1 FROM numbers WHERE number < ?1)
        INSERT INTO entries (change, key, event, webhook_id, room, digest, fingerprint, time, timestamp, delivered,
                             checksum, due, ref, data)
        SELECT head + number, ?2 || '-' || number, event, ?2 || '-' || number, room, digest, fingerprint, time,
               timestamp, ?3, checksum, iif(?3, NULL, 0), ref, data
        FROM numbers, entries, state WHERE key = ?4""", count, prefix, int(delivered), original)


def flip_value(file: Path, query: str) -> None:
    """Flips a bit in the value that the query selects, and in the remains of it in unused space."""
    with contextlib.closing(sqlite3.connect(file)) as database:
        value = database.execute(query).fetchone()[0][:48]
    content = file.read_bytes()
    assert value in content
    file.write_bytes(content.replace(value, value[:-1] + bytes([value[-1] ^ 1])))
