"""Elo ratings. hokmd keeps none, so the site computes them from the results, and signs them into each token."""

import sqlite3
from statistics import mean
from typing import Any

FIRST_RATING = 1500
# The most that one match can change a rating.
STEP = 32
SCHEMA = "CREATE TABLE IF NOT EXISTS ratings (user TEXT PRIMARY KEY, rating INTEGER);"


def rating_of(db: sqlite3.Connection, user: str) -> int:
    row = db.execute("SELECT rating FROM ratings WHERE user = ?", [user]).fetchone()
    return row["rating"] if row else FIRST_RATING


def rate(db: sqlite3.Connection, result: dict[str, Any]) -> None:
    """Counts a match that one side of users has won against another."""
    seats = [seat for seat in result["seats"] if seat.get("user")]
    winners = {seat["user"]: rating_of(db, seat["user"]) for seat in seats if seat["team"] == result["winner"]}
    losers = {seat["user"]: rating_of(db, seat["user"]) for seat in seats if seat["team"] != result["winner"]}
    if not winners or not losers:
        return
    gain = round(STEP / (1 + 10 ** ((mean(winners.values()) - mean(losers.values())) / 400)))
    for side, change in [(winners, gain), (losers, -gain)]:
        db.executemany("INSERT OR REPLACE INTO ratings VALUES (?, ?)",
                       [(user, rating + change) for user, rating in side.items()])
