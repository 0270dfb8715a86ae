"""The league's data in SQLite: users, their coins, and their matches."""

import contextlib
import sqlite3
import time
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from werkzeug.security import check_password_hash, generate_password_hash

import cup
import ratings

STAKE = 50
SCHEMA = """
CREATE TABLE IF NOT EXISTS users (
    id TEXT PRIMARY KEY, name TEXT UNIQUE COLLATE NOCASE, password_hash TEXT,
    coins INTEGER DEFAULT 1000, played INTEGER DEFAULT 0, won INTEGER DEFAULT 0);
-- A match is `open` while it takes players, `closed` once its seats are fixed, and `ended` with its result.
CREATE TABLE IF NOT EXISTS matches (id TEXT PRIMARY KEY, state TEXT DEFAULT 'open', target INTEGER, room TEXT);
CREATE TABLE IF NOT EXISTS seats (user TEXT, match TEXT, reason TEXT, gain INTEGER, PRIMARY KEY (user, match));
-- An entry is `open` from its payment, `used` while its match runs, and `closed` with its result or its refund.
CREATE TABLE IF NOT EXISTS entries (id TEXT PRIMARY KEY, user TEXT, state TEXT DEFAULT 'open');
CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, paid_at INTEGER);
CREATE TABLE IF NOT EXISTS webhooks (id TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS disputes (match TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS bans (user TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS mutes (user TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS reports (id TEXT PRIMARY KEY, user TEXT, reason TEXT);
CREATE TABLE IF NOT EXISTS settled (match TEXT PRIMARY KEY);
"""


class League:
    def __init__(self, path: Path, target: int) -> None:
        self.path, self.target = path, target
        with self.transaction() as db:
            db.executescript(SCHEMA + cup.SCHEMA + ratings.SCHEMA)

    @contextlib.contextmanager
    def transaction(self) -> Iterator[sqlite3.Connection]:
        with contextlib.closing(sqlite3.connect(self.path)) as db, db:
            db.row_factory = sqlite3.Row
            db.execute("BEGIN IMMEDIATE")
            yield db

    def rows(self, query: str, *values: object) -> list[sqlite3.Row]:
        with self.transaction() as db:
            return db.execute(query, values).fetchall()

    def log_in(self, name: str, password: str) -> str | None:
        """Returns the user's ID, or None for a wrong password. The first login with a name registers it."""
        self.rows("INSERT OR IGNORE INTO users (id, name, password_hash) VALUES (?, ?, ?)",
                  uuid.uuid4().hex, name, generate_password_hash(password))
        [user] = self.rows("SELECT id, password_hash FROM users WHERE name = ?", name)
        return user["id"] if check_password_hash(user["password_hash"], password) else None

    def leaderboard(self) -> list[sqlite3.Row]:
        return self.rows("SELECT name, coins, played, won, coalesce(rating, ?) AS rating FROM users LEFT JOIN ratings "
                         "ON user = id ORDER BY rating DESC, coins DESC, name LIMIT 50", ratings.FIRST_RATING)

    def rating(self, user: str) -> int:
        with self.transaction() as db:
            return ratings.rating_of(db, user)

    def note(self, user: str, match: str) -> str | None:
        """What the user has after a match; None until its result is paid out."""
        if not self.rows("SELECT 1 FROM settled WHERE match = ?", match):
            return None
        [own] = self.rows("SELECT coins FROM users WHERE id = ?", user)
        return f"You now have {own['coins']} coins, and a rating of {self.rating(user)}."

    def last_match(self, user: str) -> sqlite3.Row | None:
        return next(iter(self.rows(
            "SELECT * FROM seats JOIN matches ON id = match WHERE user = ? ORDER BY seats.rowid DESC LIMIT 1", user)),
            None)

    def players(self, match: str) -> list[sqlite3.Row]:
        return self.rows("SELECT id, name FROM seats JOIN users ON id = user WHERE match = ? ORDER BY seats.rowid",
                         match)

    def sit(self, user: str) -> None:
        """Seats a user at the open table. One match at a time ensures that the user can pay the stake."""
        with self.transaction() as db:
            if db.execute("SELECT 1 FROM seats WHERE user = ? AND reason IS NULL", [user]).fetchone():
                return
            if db.execute("SELECT 1 FROM users WHERE id = ? AND coins < ?", [user, STAKE]).fetchone():
                return
            if db.execute("SELECT 1 FROM bans WHERE user = ?", [user]).fetchone():
                return
            table = db.execute("SELECT id FROM matches WHERE state = 'open'").fetchone()
            match = table["id"] if table else f"league-{uuid.uuid4().hex}"
            db.execute("INSERT OR IGNORE INTO matches (id, target) VALUES (?, ?)", [match, self.target])
            db.execute("INSERT INTO seats (user, match) VALUES (?, ?)", [user, match])
            db.execute("UPDATE matches SET state = 'closed' "
                       "WHERE id = ? AND (SELECT count(*) FROM seats WHERE match = id) = 4", [match])

    def stand_up(self, user: str) -> None:
        self.rows("DELETE FROM seats WHERE user = ? AND match IN (SELECT id FROM matches WHERE state = 'open')", user)

    def close_table(self, user: str) -> None:
        """Fixes the seats of the user's table, so that bots get the free ones."""
        self.rows("UPDATE matches SET state = 'closed' "
                  "WHERE state = 'open' AND id IN (SELECT match FROM seats WHERE user = ?)", user)

    def set_room(self, match: str, room: str) -> None:
        self.rows("UPDATE matches SET room = ? WHERE id = ?", room, match)

    def entry(self, user: str) -> tuple[str, int] | None:
        """Returns the user's open entry and the time of its payment, or sells one. None if the user can't pay."""
        with self.transaction() as db:
            if found := db.execute("SELECT * FROM entries LEFT JOIN payments USING (id) "
                                   "WHERE user = ? AND state = 'open'", [user]).fetchone():
                return found["id"], found["paid_at"]
            # A seat at the league's table is paid after its match, so its stake must remain.
            [seats] = db.execute("SELECT count(*) FROM seats WHERE user = ? AND reason IS NULL", [user]).fetchone()
            if not db.execute("UPDATE users SET coins = coins - ? WHERE id = ? AND coins >= ?",
                              [STAKE, user, STAKE * (1 + seats)]).rowcount:
                return None
            db.execute("INSERT INTO entries (id, user) VALUES (?, ?)", [entry := uuid.uuid4().hex, user])
            db.execute("INSERT INTO payments VALUES (?, ?)", [entry, now := int(time.time())])
            return entry, now

    def return_entries(self, user: str, withdraw: Callable[[str], bool]) -> None:
        """Refunds the user's open entries that no match has used."""
        for entry in self.rows("SELECT id FROM entries WHERE user = ? AND state = 'open'", user):
            is_unused = withdraw(entry["id"])
            with self.transaction() as db:
                if db.execute("UPDATE entries SET state = ? WHERE id = ? AND state = 'open'",
                              ["closed" if is_unused else "used", entry["id"]]).rowcount and is_unused:
                    db.execute("UPDATE users SET coins = coins + ? WHERE id = ?", [STAKE, user])

    def dispute(self, user: str, match: str) -> None:
        self.rows("INSERT OR IGNORE INTO disputes SELECT match FROM seats "
                  "WHERE user = ? AND match = ? AND reason IS NOT NULL", user, match)

    def disputes(self) -> list[str]:
        return [row["match"] for row in self.rows("SELECT match FROM disputes ORDER BY rowid DESC LIMIT 50")]

    def ban(self, user: str) -> None:
        self.rows("INSERT OR IGNORE INTO bans VALUES (?)", user)
        self.stand_up(user)

    def is_banned(self, user: str) -> bool:
        return bool(self.rows("SELECT 1 FROM bans WHERE user = ?", user))

    def is_muted(self, user: str) -> bool:
        return bool(self.rows("SELECT 1 FROM mutes WHERE user = ?", user))

    def report(self, webhook_id: str, report: dict[str, Any]) -> None:
        self.rows("INSERT OR IGNORE INTO reports VALUES (?, ?, ?)", webhook_id, report["user"], report["reason"])

    def settle(self, webhook_id: str, result: dict[str, Any]) -> None:
        """Pays a result out once. hokmd may repeat a webhook, so its ID is stored in the same transaction."""
        with self.transaction() as db:
            if not db.execute("INSERT OR IGNORE INTO webhooks VALUES (?)", [webhook_id]).rowcount:
                return
            # Friendly matches have results too, but no order and no entries.
            is_ordered = db.execute("UPDATE matches SET state = 'ended' WHERE id = ?", [result["id"]]).rowcount
            if cup.advance(db, result) or is_ordered or any(seat.get("entry") for seat in result["seats"]):
                ratings.rate(db, result)
                db.execute("INSERT OR IGNORE INTO settled VALUES (?)", [result["id"]])
            for seat in result["seats"]:
                has_paid = db.execute("UPDATE entries SET state = 'closed' WHERE id = ? AND state != 'closed'",
                                      [seat.get("entry")]).rowcount
                if not (is_ordered or has_paid):
                    continue
                # Without a winner the match is void, except for the players who walked away from it.
                counts = result["winner"] is not None or seat.get("forfeited", False)
                stake = (result["ref"]["stake"] if is_ordered else STAKE) if counts else 0
                won = seat["team"] == result["winner"]
                gain = stake if won else -stake
                db.execute("UPDATE users SET coins = coins + ?, played = played + ?, won = won + ? WHERE id = ?",
                           [gain + STAKE * has_paid, counts, won, seat["user"]])
                db.execute("UPDATE seats SET reason = ?, gain = ? WHERE user = ? AND match = ?",
                           [result["reason"], gain, seat["user"], result["id"]])
