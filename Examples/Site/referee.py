"""The referee's pages: disputed matches, and bans."""

import hmac
import json
from collections import Counter
from typing import Any

from flask import Blueprint, Response, abort, flash, redirect, render_template, request, session
from flask.typing import ResponseReturnValue as Answer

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
        users = league.rows("SELECT id, name, id IN (SELECT user FROM bans) AS banned FROM users ORDER BY name")
        return render_template("referee.html", users=users, disputes=league.disputes())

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
