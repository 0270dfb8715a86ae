"""Strangers find each other, and players see who else is at their table."""

import contextlib
import json
import re
from collections.abc import Iterator
from random import Random

from framed import Tab, signing_node
from friend import MATCH_PATIENCE, Friend
from page import DESKTOP, HERE, PHONE, Page, expect
from play import open_table
from relay import relay_to, response
from selenium.webdriver import Chrome
from server import Server
from support.waiting import wait

from scenarios.embedding import HOST, posted, sign_in

NAMES = {"en": ("Mina", "Reza", "Omid", "Sara"), "fa": ("مینا", "رضا", "امید", "سارا")}
SIZES = {"en": [(1280, 800), (320, 568)], "fa": [(320, 568), (390, 844)]}
ISOLATES = r"[\u2066-\u2069]"
# A toast may be gone before a test on a busy machine looks.
RECORD_TOASTS = f"""globalThis.toasts = [];
    const toast = document.querySelector(".toast");
    new MutationObserver(() => toasts.push(toast.textContent.replace(/{ISOLATES}/g, "")))
      .observe(toast, {{ childList: true }})"""


@contextlib.contextmanager
def quiet_server(shared: Server) -> Iterator[Server]:
    """Runs a server without the players and public tables of other scenarios."""
    server = Server(shared.binary)
    try:
        yield server
    finally:
        server.stop()


def wording(page: Page, key: str, **values: object) -> str:
    return page.to_front().run("return hokm.t(...arguments)", key, values)


def reads(page: Page, css: str, key: str, **values: object) -> None:
    """Waits until an element is shown with a text of the dictionary."""
    text = json.dumps(wording(page, key, **values))
    page.until(f"""[...document.querySelectorAll("{css}")].some((element) =>
        element.checkVisibility() && element.innerText.replace(/{ISOLATES}/g, "").includes({text}))""")


def told_once(page: Page, key: str, **values: object) -> None:
    text = json.dumps(wording(page, key, **values))
    count = page.until(f"toasts.filter((toast) => toast.includes({text})).length")
    expect(count == 1, f"{count} toasts with {text}")


def inspect(page: Page, name: str) -> None:
    """Checks the page at each size, and saves its screenshots."""
    language = page.to_front().see("m.settings.language")
    for width, height in SIZES[language]:
        page.resize(width, height)
        page.shot(f"meeting-{name}-{language}-{width}")
        page.audit(f"{name} at {width}", with_axe=(language, width) == ("fa", 390))
        findings = page.run((HERE / "overlaps.js").read_text())
        expect(not findings, f"{name} at {width}: {findings}")


def leave(page: Page) -> None:
    page.to_front().press("[data-tool=menu]")
    page.press("[data-action=leave]")
    if page.until("m.panel === 'leave' ? 'asked' : m.screen === 'lobby'") == "asked":
        page.press("[data-action=leave-now]")
    page.until("m.screen === 'lobby' && !history.state.depth")


def open_public_table(page: Friend, **options: int) -> str:
    """Opens a table like that of "Play now", but with time limits that a busy machine does not exceed."""
    terms = {"public": True, "stand_in": True, "turn_seconds": 300, "bots_after": 600, **options}
    page.rewrite(f"if (message.type === 'create') message.options = {json.dumps(terms)}")
    return open_table(page)


def strangers(server: Server, driver: Chrome, draw: Random) -> None:
    """A newcomer finds a running table in the list or by "Play now", and plays there from its next deal."""
    for language, (mina, reza, *_) in NAMES.items():
        with quiet_server(server) as quiet:
            first = Friend(quiet, driver, draw, mina, language, PHONE)
            reads(first, ".online", "online.none")
            first.run(RECORD_TOASTS)
            room = open_public_table(first)
            shown = first.until("s.botsAt && document.querySelector('.countdown').innerText")
            inspect(first, "countdown")
            first.until(f"document.querySelector('.countdown').innerText !== '{shown}'")
            first.press("[data-action=start]")
            first.play_while("s.trump === null")
            wait("the running table is listed", lambda: b'"hand":1' in quiet.get("/v1/lobby")[2])

            second = Friend(quiet, driver, draw, reza, language, PHONE)
            reads(second, ".online", "online", n=1)
            inspect(second, "front")
            second.press("[data-action=tables]")
            reads(second, ".open-tables", "seats.free", n=3)
            expect(mina in second.text(".open-tables"), "the list does not name the player")
            inspect(second, "tables")
            second.press(".open-tables button")
            second.until(f"s.room === '{room}' && s.queued === 1")
            second.press("[data-action='line.skip']")
            second.until(f"s.room !== '{room}' && s.seat !== null && s.botsAt")
            leave(second)
            wait("only one table is listed", lambda: len(json.loads(quiet.get("/v1/lobby")[2])["tables"]) == 1)

            second.press("[data-way=quick]")
            reads(second, ".watcher", "line.public")
            inspect(second, "next-deal")
            driver.refresh()
            second.until(f"s.room === '{room}' && s.queued === 1 && s.cards.length === 0")
            second.press("[data-tool=chat]")
            reads(second, ".chat", "chat.closed")
            reads(second, ".lines", "chat.none")
            reads(first, ".audience", "audience.line", people=reza)
            told_once(first, "audience.arrived", name=reza)
            first.play_while("s.hand === 1")
            first.until(f"s.hand === 2 && s.seats.some((player) => player.name === '{reza}')", MATCH_PATIENCE)
            second.to_front().until("s.seat !== null && !document.querySelector('.audience, .line-note')")
            leave(second)
            second.press("[data-way='quick.short']")
            second.until("s.seat !== null && s.target === 3")
            for page in (second, first):
                page.close()


def stranded(server: Server, driver: Chrome, draw: Random) -> None:
    """A newcomer in line gets another table, again a short one, when the only player is away."""
    with quiet_server(server) as quiet:
        first = Friend(quiet, driver, draw, "Mina")
        room = open_public_table(first, target=3)
        first.press("[data-action=start]")
        wait("the running table is listed", lambda: b'"hand":1' in quiet.get("/v1/lobby")[2])
        second = Friend(quiet, driver, draw, "رضا", "fa", PHONE)
        second.press("[data-way='quick.short']")
        second.until(f"s.room === '{room}' && s.queued === 1")
        first.close()
        second.to_front().until(f"s.room !== '{room}' && s.seat !== null && s.target === 3")
        second.close()


def directory(server: Server, driver: Chrome, draw: Random) -> None:
    """The count moves no button and rests in a hidden page. A failed request causes no error."""
    table = {"room": "K7M2QX", "target": 3, "hand": 0, "score": [0, 0], "open": 1,
             "players": [{"name": name, "picture": 99} for name in (None, "<img src=x>", "W" * 24)]}
    answers = {"/v1/lobby": response("404 Not Found")}
    with relay_to(server.url) as relay:
        relay.answer = answers.get
        page = Tab(driver, (320, 568, True))
        page.cdp("Page.addScriptToEvaluateOnNewDocument", source="""globalThis.polls = 0;
            const { fetch: get, setTimeout: later } = globalThis;
            globalThis.fetch = (url) => { polls++; return get(url); };
            globalThis.setTimeout = (act, delay) => later(act, delay / 100);""")
        page.go(relay.url)
        page.until("polls > 1")
        expect(page.text(".online") + page.text(".problem") == "", "a failed request causes a message")
        place = page.find(".ways").rect
        answers["/v1/lobby"] = response("200 OK", json.dumps({"online": 12345, "tables": [table]}))
        page.point("[data-action=tables]")
        expect(page.find(".ways").rect == place, "the count moved the buttons")
        page.press("[data-action=tables]")
        reads(page, ".open-tables", "player")
        expect("<img src=x>" in page.text(".open-tables"), "a name is not shown as text")
        page.audit("long names in the list")

        def polls_after(statement: str) -> int:
            return page.run(f"""{statement}; polls = 0;
                return new Promise((done) => setTimeout(() => done(polls), 30_000))""")

        hide = "Object.defineProperty(document, 'hidden', { value: true, configurable: true })"
        expect(polls_after(hide) == 0, "a hidden page polls")
        page.run("delete document.hidden; document.dispatchEvent(new Event('visibilitychange'))")
        page.until("polls > 0")
        expect(polls_after("document.querySelector('.lobby').remove()") == 0, "the polling outlasts the front page")
        page.close()


def directory_framed(server: Server, driver: Chrome, draw: Random) -> None:
    """The list and an invitation's names also work below a path, in a frame, and with a site's users."""
    with relay_to(server.url) as host, signing_node(
            server, "--auth", "required", "--embed-origin", host.url) as (node, signer):
        host.answer = lambda path: HOST
        wait("the node is ready", node.is_ready)
        game = f"http://{node.address('players')}/hokm/"
        ann = Tab(driver)
        ann.go(f"{game}#auth={signer.token('ann', name='Ann')}")
        ann.press("[data-way=quick]")
        room = ann.until("s.room")
        bob = Tab(driver)
        bob.go(f"{host.url}/#{game}?room={room}")
        posted(bob, "ready")
        sign_in(bob, signer.token("bob", name="Bob"))
        bob.until("document.querySelector('.inviter')?.innerText.includes('Ann')")
        bob.press("[data-action=tables]")
        bob.press(".open-tables button")
        bob.until(f"s.room === '{room}' && (s.seat !== null || s.queued)")
        for tab in (bob, ann):
            tab.close()


def watchers(server: Server, driver: Chrome, draw: Random) -> None:
    """Friends at a full table are shown on each screen and can chat. The first in line gets the host's seat."""
    for language, (mina, reza, omid, sara) in NAMES.items():
        host = Friend(server, driver, draw, mina, language, PHONE)
        host.rewrite("if (message.options) Object.assign(message.options, { players: 2, target: 1, turn_seconds: 0 })")
        room = open_table(host)
        host.run(RECORD_TOASTS + "; navigator.share = async (shared) => { globalThis.shared = shared; }")
        host.press("[data-action=share]")
        expect(mina in host.until("globalThis.shared?.text"), "the shared text does not name its sender")
        guest = Friend(server, driver, draw, reza, language, PHONE, room).sit()
        guest.run(RECORD_TOASTS)
        late = Friend(server, driver, draw, omid, language, PHONE, room)
        reads(late, ".inviter", "invited.by", name=mina)
        expect(reza in late.text(".inviter"), "the invitation does not name the other player")
        inspect(late, "invitation")
        late.sit().run(RECORD_TOASTS)
        told_once(host, "audience.arrived", name=omid)
        reads(host, ".audience", "audience.line", people=omid)

        watcher = Friend(server, driver, draw, "", language, DESKTOP, room)
        watcher.press("[data-action=watch]")
        reads(host, ".audience", "audience.guests.one")
        inspect(host, "waiting")
        chat_and_mute(watcher, sara, host)

        host.press(".chair-top")
        host.press("[data-action=swap]")
        host.until("s.seat === 1")
        leave(host)
        host.close()
        told_once(guest, "host.new.me")
        guest.shot(f"meeting-host-{language}")
        told_once(late, "host.new", name=reza)
        late.until("s.seat === 1")
        leave(late)
        late.close()

        guest.to_front().press("[data-action=start]")
        reads(guest, ".table .audience", "audience.watching", people=sara)
        guest.play_while("s.trump === null || s.stock > 0")
        guest.until("s.turn?.action === 'play' && s.turn.seat === s.seat", MATCH_PATIENCE)
        inspect(guest, "table")
        guest.play_while("true")
        guest.until("s.phase === 'over'", MATCH_PATIENCE)
        reads(guest, ".end .audience", "audience.watching", people=sara)
        inspect(guest, "end")
        for page in (watcher, guest):
            page.close()


def chat_and_mute(watcher: Friend, name: str, host: Friend) -> None:
    watcher.to_front().press("[data-tool=chat]")
    reads(watcher, ".chat", "chat.name")
    inspect(watcher, "name")
    watcher.keys(name + "\n")
    watcher.until("document.activeElement.enterKeyHint === 'send'")
    watcher.keys("<b>salam\n")
    reads(watcher, ".line.mine", "audience.name", name=name)
    host.to_front().until("m.unread === 1")
    expect("<b>salam" in host.text(".spoken"), "the message is not announced")
    host.press("[data-tool=chat]")
    reads(host, ".line.watching", "audience.name", name=name)
    inspect(host, "chat")
    host.press(f".audience-list [aria-label$='{name}']")
    host.until("s.muted.length === 1")
    host.run("wire.addEventListener('message', ({ data }) => { globalThis.isBravo ||= data.includes('bravo'); })")
    watcher.to_front().interrupt(".chat")
    watcher.press("[data-emote=bravo]")
    host.to_front().until("globalThis.isBravo")
    pattern = "salam|" + re.escape(wording(host, "emote.bravo"))
    expect(host.see("s.chat.length") == 1 and not re.search(pattern, host.text(".lines")), "a muted watcher is shown")
    host.press(".chat-close")


def late_friend(server: Server, driver: Chrome, draw: Random) -> None:
    """One press puts an invited friend in line at a running table. The friend may still choose the partner."""
    host = Friend(server, driver, draw, "Mina", view=PHONE)
    room = open_table(host, turn_seconds=0)
    host.press("[data-action=start]")
    host.play_while("s.trump === null")
    friends = []
    for language, seat in (("en", 2), ("fa", 3)):
        friend = Friend(server, driver, draw, NAMES[language][1], language, PHONE, room).sit()
        reads(friend, ".watcher", "line.next.host")
        friend.press(f"[data-action=take][data-seat='{seat}']")
        friend.point(f"[data-seat='{seat}'][aria-pressed=true]")
        inspect(friend, "late")
        friends.append((friend, seat))
    inspect(host, "asked")
    host.play_while("s.hand === 1")
    for friend, seat in friends:
        friend.to_front().until(f"s.seat === {seat}", MATCH_PATIENCE)
        friend.close()
    host.close()


SCENARIOS = [strangers, stranded, directory, directory_framed, watchers, late_friend]
