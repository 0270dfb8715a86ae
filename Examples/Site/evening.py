"""The cup's pages: the bracket, and the ways from it to a table or a replay."""

import contextlib
import logging
import sqlite3
from collections.abc import Callable

from flask import Blueprint, abort, redirect, render_template, session
from flask.typing import ResponseReturnValue as Answer

from hokmd import Hokmd
from league import League


def order_ties(league: League, hokmd: Hokmd) -> None:
    """Orders the cup's matches that have no room yet. Each visit of the bracket repeats what has failed."""
    for tie in league.rows("SELECT * FROM ties WHERE winner IS NULL AND room IS NULL"):
        try:
            room = hokmd.order_tie(tie["id"], [tie["first"], tie["second"]], league.target, tie["title"])
        except OSError as error:
            logging.getLogger(__name__).warning("match %s was not ordered: %s", tie["id"], error)
            return
        league.rows("UPDATE ties SET room = ? WHERE id = ?", room, tie["id"])


def cup_pages(league: League, hokmd: Hokmd, user: Callable[[], str], signed: Callable[[str, str], str]) -> Blueprint:
    pages = Blueprint("cup", __name__, url_prefix="/cup")

    def running_score(tie: sqlite3.Row) -> str:
        if tie["room"] and not tie["winner"]:
            with contextlib.suppress(OSError):
                match = hokmd.match(tie["id"])
                return "{} : {}".format(*match["score"]) if match["state"] == "playing" else str(match["state"])
        return str(tie["score"] or "")

    def room_of(match: str) -> str:
        [tie] = league.rows("SELECT room FROM ties WHERE id = ? AND room IS NOT NULL", match) or abort(404)
        return str(tie["room"])

    @pages.get("")
    def bracket() -> Answer:
        order_ties(league, hokmd)
        ties = [{**tie, "score": running_score(tie)} for tie in league.rows("SELECT * FROM ties ORDER BY rowid")]
        names = {row["id"]: row["name"] for row in league.rows("SELECT id, name FROM users")}
        entrants = [row["user"] for row in league.rows("SELECT user FROM entrants ORDER BY rowid")]
        return render_template("cup.html", ties=ties, names=names, entrants=entrants)

    @pages.post("/enter")
    def enter() -> Answer:
        if not league.is_banned(user()):
            league.rows("INSERT OR IGNORE INTO entrants VALUES (?)", user())
        return redirect("/cup", 303)

    @pages.get("/<match>")
    def in_frame(match: str) -> Answer:
        """Players and spectators get the same page. hokmd seats those whom the order names."""
        user()
        room = room_of(match)
        return render_template("game.html", page_url=hokmd.page_url, room=room, token_url="/token", home="/cup")

    @pages.get("/<match>/link")
    def by_link(match: str) -> Answer:
        return redirect(f"{hokmd.page_url}/#auth={signed(user(), session['name'])}&room={room_of(match)}", 303)

    @pages.get("/<match>/replay")
    def replay(match: str) -> Answer:
        room_of(match)
        try:
            return redirect(f"{hokmd.page_url}/#replay={hokmd.replay_key(match)}", 303)
        except OSError:
            return render_template("retry.html"), 503

    return pages
