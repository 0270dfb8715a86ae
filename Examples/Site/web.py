"""The site's pages, and the endpoint of the webhook."""

import hashlib
import hmac
import secrets

from flask import Flask, Response, abort, flash, redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue as Answer
from standardwebhooks import WebhookVerificationError

import telegram
from evening import cup_pages, order_ties
from hokmd import Hokmd
from league import STAKE, League
from referee import referee_pages

TELEGRAM_ORIGIN = "https://web.telegram.org"


def create_site(league: League, hokmd: Hokmd, cookie_key: str, referee_password: str,
                bot_token: str | None = None) -> Flask:
    site = Flask(__name__)
    site.register_blueprint(referee_pages(league, hokmd, referee_password))
    site.config.update(
        SECRET_KEY=cookie_key, SESSION_COOKIE_SAMESITE="Lax", MAX_CONTENT_LENGTH=1 << 20,
        SESSION_COOKIE_SECURE=hokmd.page_url.startswith("https:"))

    def user() -> str:
        return str(session.get("user") or abort(redirect("/", 303)))

    @site.before_request
    def refuse_forms_of_other_sites() -> None:
        # These requests have signatures of their own, and use no cookie.
        if request.endpoint in ("webhook", "telegram_token", "picture"):
            return
        expected = session.setdefault("csrf", secrets.token_urlsafe())
        if request.method == "POST" and not hmac.compare_digest(request.form["csrf"].encode(), expected.encode()):
            abort(403)

    @site.after_request
    def add_security_headers(response: Response) -> Response:
        parents = TELEGRAM_ORIGIN if request.endpoint == "telegram_page" else "'none'"
        response.headers["Content-Security-Policy"] = (
            f"default-src 'self'; frame-src {hokmd.page_url}/; frame-ancestors {parents}")
        response.headers["Cache-Control"] = "no-store"
        return response

    def return_entries(user: str) -> None:
        try:
            league.return_entries(user, hokmd.withdraw)
        except OSError as error:
            site.logger.warning("an entry stays open until the next visit: %s", error)

    @site.get("/")
    def home() -> Answer:
        return_entries(session.get("user", ""))
        match = league.last_match(session.get("user", ""))
        return render_template("home.html", stake=STAKE, leaderboard=league.leaderboard(), match=match,
                               players=league.players(match["id"]) if match else [],
                               is_disputed=match and match["id"] in league.disputes(),
                               is_banned=league.is_banned(session.get("user", "")))

    @site.post("/login")
    def login() -> Answer:
        name, password = request.form["name"].strip(), request.form["password"]
        if not (0 < len(name) <= 24 and name.isprintable() and len(password) >= 8):
            flash("A name has up to 24 characters, and a password at least 8.")
        elif found := league.log_in(name, password):
            session.update(user=found, name=name, csrf=secrets.token_urlsafe())
        else:
            flash("This name has another password.")
        return redirect("/", 303)

    @site.post("/logout")
    def logout() -> Answer:
        session.clear()
        return redirect("/", 303)

    @site.post("/table/<any(sit, stand, bots):action>")
    def change_table(action: str) -> Answer:
        {"sit": league.sit, "stand": league.stand_up, "bots": league.close_table}[action](user())
        return table()

    @site.get("/table")
    def table() -> Answer:
        """Players who wait load this again and again."""
        match = league.last_match(user())
        return redirect(f"/matches/{match['id']}" if match and match["state"] == "closed" else "/", 303)

    @site.get("/matches/<match_id>")
    def play(match_id: str) -> Answer:
        match = league.last_match(user())
        if not match or match["id"] != match_id or match["state"] != "closed":
            return redirect("/", 303)
        room = match["room"]
        if not room:
            users = [player["id"] for player in league.players(match_id)]
            try:
                room = hokmd.order(match_id, users, match["target"], STAKE)
            except OSError as error:
                site.logger.warning("match %s was not ordered: %s", match_id, error)
                return render_template("retry.html"), 503
            league.set_room(match_id, room)
        return render_template("game.html", page_url=hokmd.page_url, room=room, token_url="/token")

    @site.post("/matches/<match_id>/dispute")
    def dispute(match_id: str) -> Answer:
        league.dispute(user(), match_id)
        return redirect("/", 303)

    def signed(user: str, name: str, hokm: object = None, paid_at: int | None = None) -> str:
        # Other players see the picture's address, so it does not contain the user's ID.
        picture = url_for("picture", hue=hashlib.sha256(user.encode()).digest()[0], _external=True)
        traits = {"picture": picture, "label": league.rating(user), "muted": league.is_muted(user)}
        return abort(403) if league.is_banned(user) else hokmd.token(user, name, traits, hokm, paid_at)

    site.register_blueprint(cup_pages(league, hokmd, user, signed))

    @site.get("/pictures/<int:hue>.svg")
    def picture(hue: int) -> Answer:
        """Stands in for the photos that a real site has of its users."""
        return Response(render_template("picture.svg", degrees=hue * 360 // 256), mimetype="image/svg+xml")

    @site.get("/notes/<match_id>")
    def note(match_id: str) -> Answer:
        return {"text": league.note(user(), match_id)}

    @site.get("/duel")
    def duel() -> Answer:
        user()
        return render_template("game.html", page_url=hokmd.page_url, token_url="/duel/token")

    @site.post("/duel/token")
    def duel_token() -> Answer:
        """The user pays here, before any match. The frame asks for a new entry when hokmd has refused the last."""
        if request.form.get("needs_entry"):
            return_entries(user())
        entry, paid_at = league.entry(user()) or abort(402)
        return {"token": signed(user(), session["name"], hokmd.duel(entry, league.target, STAKE), paid_at)}

    @site.post("/token")
    def token() -> Answer:
        return {"token": signed(user(), session["name"])}

    @site.post("/webhook")
    def webhook() -> Answer:
        """Only this changes coins. A player could forge what the frame tells the page."""
        try:
            event = hokmd.event(request.get_data(), dict(request.headers))
        except WebhookVerificationError:
            abort(401)
        if event["type"] == "match.ended":
            league.settle(request.headers["webhook-id"], event["data"])
            order_ties(league, hokmd)
        elif event["type"] == "player.reported":
            league.report(request.headers["webhook-id"], event["data"])
        return "", 204

    @site.get("/telegram")
    def telegram_page() -> Answer:
        """The mini app: friendly matches, without a login."""
        return render_template("game.html", page_url=hokmd.page_url, token_url="/telegram/token")

    @site.post("/telegram/token")
    def telegram_token() -> Answer:
        """Telegram does not renew `initData` while the app is open, so the page gets a ticket for later tokens."""
        data, ticket = request.form["init_data"], request.form.get("ticket", "")
        found = telegram.verified_user(data, bot_token, ticket) if bot_token else None
        if not found or not bot_token:
            abort(401)
        ticket = telegram.ticket(data, bot_token)
        return {"token": signed(*found), "ticket": ticket, "room": telegram.invited_room(data)}

    return site
