"""The referee's pages: the start of a cup, reports, disputed matches, mutes and bans."""

import hmac
import json
from collections import Counter
from typing import Any

from flask import Blueprint, Response, abort, flash, redirect, render_template, request, session
from flask.typing import ResponseReturnValue as Answer

import cup
from evening import order_ties
from hokmd import Hokmd
from league import League


def moves_by_seat(record: list[Any]) -> Counter[tuple[int, str]]:
    """Counts the moves of each seat by who made them."""
    header, *hands = record
    events = (event for hand in hands + header["unfinished"] for event in hand["events"])
    return Counter((event["seat"], event["by"]) for event in events if "by" in event)


def referee_pages(league: League, hokmd: Hokmd, password: str) -> Blueprint:
    pages = Blueprint("referee", __name__, url_prefix="/referee")

    @pages.before_request
    def require_login() -> Answer | None:
        if hmac.compare_digest(request.form.get("password", "").encode(), password.encode()):
            session["referee"] = True
        status = 200 if request.method == "GET" else 403
        return None if session.get("referee") else (render_template("referee.html"), status)

    @pages.route("/", methods=["GET", "POST"])
    def overview() -> Answer:
        users = league.rows("SELECT id, name, id IN (SELECT user FROM bans) AS banned, "
                            "id IN (SELECT user FROM mutes) AS muted FROM users ORDER BY name")
        reports = league.rows("SELECT name, reason FROM reports JOIN users ON users.id = user "
                              "ORDER BY reports.rowid DESC LIMIT 50")
        return render_template("referee.html", users=users, reports=reports, disputes=league.disputes())

    @pages.post("/cup")
    def start_cup() -> Answer:
        with league.transaction() as db:
            has_started = cup.start(db)
        if not has_started:
            flash("A cup needs two entrants, and the last cup must be over.")
        order_ties(league, hokmd)
        return redirect("/cup" if has_started else "/referee/", 303)

    @pages.post("/mute")
    def mute() -> Answer:
        # The site's further tokens have the claim `muted`, and hokmd mutes the earlier ones.
        league.rows("INSERT OR IGNORE INTO mutes VALUES (?)", request.form["user"])
        try:
            hokmd.mute(request.form["user"])
        except OSError:
            flash("The user may still chat at a table. Unmute the user, and mute again.")
        return redirect("/referee/", 303)

    @pages.post("/unmute")
    def unmute() -> Answer:
        league.rows("DELETE FROM mutes WHERE user = ?", request.form["user"])
        return redirect("/referee/", 303)

    @pages.post("/ban")
    def ban() -> Answer:
        # The site signs no further token from now on, and hokmd refuses the earlier ones.
        league.ban(request.form["user"])
        try:
            hokmd.remove(request.form["user"])
        except OSError:
            flash("The user may still sit at a table. Ban the user again.")
        return redirect("/referee/", 303)

    def record(match: str) -> Any:
        return hokmd.record(match) if match in league.disputes() else abort(404)

    @pages.get("/matches/<match>")
    def dispute(match: str) -> Answer:
        file = record(match)
        return render_template("dispute.html", header=file[0], moves=moves_by_seat(file), page_url=hokmd.page_url)

    @pages.get("/matches/<match>/record")
    def download(match: str) -> Answer:
        headers = {"Content-Disposition": f"attachment; filename={match}.json"}
        return Response(json.dumps(record(match)), mimetype="application/json", headers=headers)

    return pages
