"""Each kind of table is played to each kind of end. What its players read must agree with the webhook."""

import contextlib
import json
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from typing import Any

from framed import Tab, signing_node
from friend import MATCH_PATIENCE
from page import HERE, expect, start_browser
from relay import relay_to, response
from scenarios.embedding import HOST, hurry, posted, sign_in
from selenium.webdriver import Chrome
from server import Server
from support.admin import Admin
from support.tokens import Signer
from support.waiting import wait
from support.webhook import Site, make_webhook_secret

SMALL_PHONE = (360, 640, True)
STAKE = "50 coins"
FACE = response("200 OK", """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8">
    <path d="M0 0h8v8H0" fill="teal"/><circle cx="4" cy="4" r="2" fill="wheat"/></svg>""").replace(
    b"text/html", b"image/svg+xml")
WON = {"en": "You won", "fa": "بردید"}
FORFEITED = {"en": "You forfeited", "fa": "بازنده اعلام شدید"}
CAUSES = {"left": {"en": "left the table", "fa": "ترک کرد"}, "time": {"en": "ran out of time", "fa": "تمام شد"},
          "no_show": {"en": "did not come", "fa": "نیامد"}}


@dataclass
class User:
    name: str
    language: str
    tab: Tab
    token: str = ""

    def words(self, key: str) -> str:
        return self.tab.run("return hokm.t(arguments[0])", key)


@dataclass
class Tables:
    """A node with its site, and two users on phones, who sit in the site's frame."""

    url: str
    admin: Admin
    signer: Signer
    site: Site
    users: list[User]
    draw: Random
    count: int = 0
    # Further claims of both tokens.
    claims: dict[str, Any] = field(default_factory=dict)

    def load(self, user: User, room: str | None = None) -> None:
        user.tab.go("about:blank")
        user.tab.go(self.url)
        posted(user.tab, "ready")
        sign_in(user.tab, user.token, language=user.language, **({"room": room} if room else {}))
        user.tab.until("m.user")
        user.tab.run((HERE / "autoplay.js").read_text(), self.draw.randrange(1, 1 << 30))

    def sign(self, hokm: dict[str, Any] | None = None) -> None:
        """New users, so that no seat of an earlier case is left."""
        self.count += 1
        for user in self.users:
            claims = {"hokm": {**hokm, "entry": f"{user.language}-{self.count}"}} if hokm else {}
            user.token = self.signer.token(f"{user.language}-{self.count}", name=user.name, **claims, **self.claims)

    def look(self, user: User, name: str) -> None:
        user.tab.audit(name)
        user.tab.shot(f"ending-{name}-{user.language}")

    def order(self, terms: dict[str, Any], present: int = 2) -> str:
        self.sign()
        path = f"/v1/matches/m{self.count}"
        order = {"seats": [{"user": f"{user.language}-{self.count}"} for user in self.users], **terms}
        wait("the order", lambda: self.admin.request(path, order, "PUT")[0] in (200, 201))
        room = self.admin.get(path)["room"]
        for user in self.users[:present]:
            self.load(user, room)
        return room

    def pool(self, terms: dict[str, Any]) -> str:
        self.sign({"pool": "gold", "bots": False, **terms})
        for user in self.users:
            self.load(user)
            about = user.tab.text("[data-way=quick]")
            expect(STAKE in about and not user.tab.text("[data-way='quick.short']"), f"the lobby says {about}")
            self.look(user, "lobby")
            user.tab.press("[data-way=quick]")
            user.tab.until("m.screen === 'queue' || s.room")
            expect(user.words("queue.about") not in user.tab.text(), "the page promises bots")
        return self.users[0].tab.until("s.room")

    def friends(self, _: object) -> str:
        self.sign()
        host, guest = self.users
        self.load(host)
        host.tab.press("[data-way=friends]")
        room = host.tab.until("s.phase === 'waiting' && s.room")
        host.tab.press("[data-action=options]")
        for css in ("[data-option=target] [value='1'] + label", "[data-option=players] [value='2'] + label",
                    "[data-action=save]"):
            host.tab.press(css)
        self.load(guest, room)
        host.tab.until("s.seats.every(Boolean)")
        host.tab.press("[data-action=start]")
        return room

    def strangers(self, _: object) -> str:
        self.sign()
        for user in self.users:
            self.load(user)
            user.tab.press("[data-way='quick.short']")
            room = user.tab.until("s.room")
        self.users[0].tab.press("[data-action=start]")
        return room

    def result(self, room: str) -> dict[str, Any]:
        def results() -> list[dict[str, Any]]:
            return [json.loads(body)["data"] for events in list(self.site.events.values()) for _, body in events]
        return wait("the webhook", lambda: [one for one in results() if one["room"] == room], MATCH_PATIENCE)[0]

    def compare(self, room: str, reason: str, cause: str = "", users: list[User] | None = None) -> None:
        result = self.result(room)
        expect(result["reason"] == reason, f"the webhook has {result}")
        for user in users or self.users:
            user.tab.until("m.screen === 'ended' || s.phase === 'over'")
            [seat] = [one for one in result["seats"] if one["user"] == f"{user.language}-{self.count}"]
            ended = posted(user.tab, "ended")
            has_stake = result["pool"] is not None or not result["id"].startswith("~")
            wanted = {"match": result["id"] if has_stake else None, "seat": seat["seat"],
                      **{key: result[key] for key in ("reason", "winner", "score")}}
            expect(wanted.items() <= ended.items(), f"the frame posts {ended}, and the webhook has {wanted}")
            expect(seat["entry"] == (seat["user"] if result["pool"] else None), f"the seat is {seat}")
            points = user.tab.see("[...document.querySelectorAll('.final-points')].map((one) => one.textContent)")
            own_first = [result["score"][seat["team"]], result["score"][1 - seat["team"]]]
            expect([int(one) for one in points] == ([] if reason == "no_show" else own_first), f"the score is {points}")
            title = user.tab.text("h1")
            if result["winner"] is None:
                expect(title == user.words(f"ended.{reason}"), f"{user.name} reads {title}")
            else:
                has_won = user.words("match.won.us") == title or WON[user.language] in title
                expect(has_won == (result["winner"] == seat["team"]), f"{user.name} reads {title}")
            expect((FORFEITED[user.language] in title) == seat["forfeited"], f"{user.name} reads {title}")
            if cause:
                expect(CAUSES[cause][user.language] in user.tab.text(".quiet-text"), user.tab.text(".quiet-text"))
            expect(user.words("rematch") != user.tab.text("[data-action=rematch]") or not has_stake, "no stake follows")
            self.look(user, f"{reason}-{cause}-{'pool' if result['pool'] else 'other'}-{seat['forfeited']}")


@contextlib.contextmanager
def running_tables(server: Server, driver: Chrome, draw: Random, *flags: str) -> Iterator[Tables]:
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder, contextlib.ExitStack() as stack:
        make_webhook_secret(folder)
        site, host = stack.enter_context(Site()), stack.enter_context(relay_to(server.url))
        stack.callback(site.shutdown)
        host.answer = lambda path: FACE if path.endswith(".svg") else HOST
        node, signer = stack.enter_context(signing_node(
            server, "--auth", "required", "--state-dir", "state", "--embed-origin", host.url, "--webhook-url",
            f"http://127.0.0.1:{site.server_port}/", "--webhook-secret-file", f"{folder}/webhook.secret",
            "--picture-origin", host.url, *flags))
        wait("the node is ready", node.is_ready)
        users = [User("Ann", "en", Tab(driver, SMALL_PHONE)),
                 User("بابک", "fa", Tab(stack.enter_context(start_browser()), SMALL_PHONE))]
        tables = Tables(f"{host.url}/#http://{node.address('players')}/hokm/", Admin(node.admin_address), signer, site,
                        users, draw)
        for user in users:
            user.token = signer.token("settings")
            tables.load(user)
            user.tab.press("[data-way=bots]")
            user.tab.until("s.hand === 1")
            hurry(user.tab)
        yield tables
        for user in users:
            user.tab.close()


def choose(user: User, action: str) -> str:
    """Opens a dialog of the menu, and returns its text."""
    user.tab.until("s.hand === 1")
    user.tab.press("[data-tool=menu]")
    user.tab.press(f"[data-action={action}]")
    return user.tab.text(".dialog-body")


def play_out(users: list[User]) -> None:
    for user in users:
        user.tab.run("autoplay.wanted = () => true")


def complete(tables: Tables, room: str, _: bool) -> None:
    play_out(tables.users)
    tables.compare(room, "completed")


def concede(tables: Tables, room: str, _: bool) -> None:
    ann, babak = tables.users
    are_partners = ann.tab.until("s.hand === 1 && [s.seats.length === 4 && !s.seats[(s.seat + 2) % 4].bot]")[0]
    for user in tables.users if are_partners else [babak]:
        choose(user, "concede")
        user.tab.press("[data-action='concede.yes']")
    tables.compare(room, "conceded")
    if ann.tab.see("s.terms?.match"):
        tables.load(ann, room)
        tables.compare(room, "conceded", users=[ann])


def leave(tables: Tables, room: str, forfeits: bool) -> None:
    ann, babak = tables.users
    question = choose(ann, "leave")
    expect(("forfeit" in question, "bot" in question) == (forfeits, not forfeits), f"the page asks: {question}")
    tables.look(ann, f"leaving-{forfeits}")
    ann.tab.press("[data-action=leave-now]")
    if forfeits:
        return tables.compare(room, "forfeit", "left")
    posted(ann.tab, "leave")
    play_out([babak])
    return tables.compare(room, "completed", users=[babak])


def vanish(tables: Tables, room: str, forfeits: bool) -> None:
    """A user is offline at the end, and returns afterwards."""
    ann, babak = tables.users
    rules = choose(ann, "rules")
    expect(("forfeit" in rules, "a bot plays" in rules) == (forfeits, not forfeits), f"the rules are: {rules}")
    if forfeits:
        line = babak.tab.until("s.hand === 1 && document.querySelector('.stake')?.innerText")
        expect(STAKE in line and "۵ ثانیه" in line, f"the table shows {line}")
        tables.look(babak, "table")
    babak.tab.go("about:blank")
    play_out([ann])
    tables.result(room)
    tables.load(babak, room)
    tables.compare(room, *(("forfeit", "time") if forfeits else ("completed",)))


def cancel(tables: Tables, room: str, _: bool) -> None:
    ann = tables.users[0]
    match = ann.tab.until("s.hand === 1 && s.terms.match")
    tables.users[1].tab.until("s.hand === 1")
    ann.tab.press("[data-tool=chat]")
    expect(not ann.tab.find(".chat-field").is_displayed() and not ann.tab.find(".hint").is_displayed(), "chat or hints")
    expect(tables.admin.request(f"/v1/matches/{match}", method="DELETE")[0] == 200, "no cancellation")
    tables.compare(room, "cancelled")


def terms_of(on_absence: str) -> dict[str, Any]:
    return {"options": {"players": 2, "target": 1}, "on_absence": on_absence, "time_bank": 5, "stake": STAKE,
            "hints": False, "chat": False}


def each_end(tables: Tables, open_table: Callable[[dict[str, Any]], str]) -> None:
    for on_absence in ("forfeit", "bot"):
        for end in (complete, concede, leave, vanish, cancel):
            end(tables, open_table(terms_of(on_absence)), on_absence == "forfeit")


def ends_without_stake(server: Server, driver: Chrome, draw: Random) -> None:
    with running_tables(server, driver, draw) as tables:
        for open_table in (tables.friends, tables.strangers):
            for end in (complete, concede, leave):
                end(tables, open_table(None), False)


def ends_of_orders(server: Server, driver: Chrome, draw: Random) -> None:
    with running_tables(server, driver, draw) as tables, tempfile.TemporaryDirectory() as folder:
        ann, babak = tables.users
        each_end(tables, tables.order)

        room = tables.order({**terms_of("forfeit"), "join_within": 5}, present=1)
        expect("forfeits" in ann.tab.until("document.querySelector('.countdown')?.innerText"), "no deadline")
        tables.look(ann, "waiting")
        tables.result(room)
        tables.load(babak, room)
        tables.compare(room, "no_show", "no_show")

        room = tables.order({**terms_of("forfeit"), "options": {"turn_seconds": 1}})
        file = Path(folder, "record.json")
        file.write_text(tables.admin.read(f"/v1/matches/{tables.result(room)['id']}/record"))
        for user in tables.users:
            tables.load(user)
            user.tab.find(".open-replay input").send_keys(str(file))
            moments = user.tab.until("m.panel === 'record' && m.subject.moments.map(({ type }) => type).slice(-2)")
            expect(moments == ["started", "stopped"], f"the record of a forfeit in the first hand shows {moments}")
            tables.look(user, "record")


def ends_of_pools(server: Server, driver: Chrome, draw: Random) -> None:
    with running_tables(server, driver, draw) as tables:
        each_end(tables, tables.pool)
        ann = tables.users[0]
        ann.tab.press("[data-action='match.next']")
        ann.tab.press("[data-way=quick]")
        expect(posted(ann.tab, "expired")["entry"], "the page does not ask for a new entry")
        sign_in(ann.tab, ann.token)
        expect("entry is used up" in ann.tab.until("m.refusal"), f"the page says {ann.tab.see('m.refusal')}")


SCENARIOS = [ends_without_stake, ends_of_orders, ends_of_pools]
