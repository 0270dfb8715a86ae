"""A knock-out evening of matches for two. Each result moves its winner on, until one user is left."""

import sqlite3
import uuid
from typing import Any

from ratings import rating_of

SCHEMA = """
CREATE TABLE IF NOT EXISTS entrants (user TEXT PRIMARY KEY);
-- `first` has the better rating. Without a `second`, that user moves on without a match.
CREATE TABLE IF NOT EXISTS ties (
    id TEXT PRIMARY KEY, round INTEGER, title TEXT, first TEXT, second TEXT, room TEXT, winner TEXT, score TEXT);
"""


def is_running(db: sqlite3.Connection) -> bool:
    return bool(db.execute("SELECT 1 FROM ties WHERE winner IS NULL").fetchone())


def start(db: sqlite3.Connection) -> bool:
    """Replaces the last cup by one for the present entrants. Returns False if that is not possible."""
    users = [row["user"] for row in db.execute("SELECT user FROM entrants ORDER BY rowid")]
    if is_running(db) or len(users) <= 1:
        return False
    db.execute("DELETE FROM entrants")
    db.execute("DELETE FROM ties")
    _draw(db, 1, users)
    return True


def advance(db: sqlite3.Connection, result: dict[str, Any]) -> bool:
    """Takes a result, and draws the next round after the last one. Returns False for a match outside the cup."""
    tie = db.execute("SELECT * FROM ties WHERE id = ? AND winner IS NULL", [result["id"]]).fetchone()
    if not tie:
        return False
    # An evening can't wait for a repeat. So without a winner, the better rating moves on.
    winner = tie["second"] if result["winner"] == 1 else tie["first"]
    score = "{} : {}".format(*result["score"])
    if result["reason"] != "completed":
        score += f" ({result['reason'].replace('_', ' ')})"
    db.execute("UPDATE ties SET winner = ?, score = ? WHERE id = ?", [winner, score, tie["id"]])
    winners = [row["winner"] for row in db.execute("SELECT winner FROM ties WHERE round = ?", [tie["round"]])]
    if all(winners) and len(winners) > 1:
        _draw(db, tie["round"] + 1, winners)
    return True


def _draw(db: sqlite3.Connection, number: int, users: list[str]) -> None:
    """The best user meets the worst. The best ones sit out, if that leaves a power of two for the next round."""
    ranked: list[str | None] = [*sorted(users, key=lambda user: -rating_of(db, user))]
    places = 1 << (len(ranked) - 1).bit_length()
    ranked += [None] * (places - len(ranked))
    title = {2: "Cup, final", 4: "Cup, semi-final"}.get(places, f"Cup, round {number}")
    for first, second in zip(ranked[:places // 2], reversed(ranked), strict=False):
        db.execute("INSERT INTO ties (id, round, title, first, second, winner) VALUES (?, ?, ?, ?, ?, ?)",
                   [f"cup-{uuid.uuid4().hex}", number, title, first, second, None if second else first])
