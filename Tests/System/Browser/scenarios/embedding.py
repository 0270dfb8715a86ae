"""The page inside a site: frames, tokens, the brand, ordered matches, and the SDK."""

import json
import re
import subprocess
import tempfile
import urllib.request
from pathlib import Path
from random import Random

from framed import NO_STORAGE, Tab, running_example, signing_node
from page import DESKTOP, HERE, expect, start_browser
from play import MINE, play_on
from relay import relay_to, response
from selenium.webdriver import Chrome
from server import Server
from support.admin import Admin
from support.nodes import BareNode
from support.waiting import wait

# A site whose frame shows the URL in its fragment. It records the frame's messages.
HOST = response("200 OK", """<!doctype html><link rel="icon" href="data:,">
    <meta name="viewport" content="width=device-width"><body style="margin: 0">
    <iframe allow="screen-wake-lock" style="display: block; width: 100vw; height: 100vh; border: 0"></iframe><script>
    const frame = document.querySelector("iframe"), messages = [];
    addEventListener("message", ({ data }) => messages.push(data));
    frame.src = location.hash.slice(1);
    </script>""")
MARKUP = "<img src=x>"


def sign_in(tab: Tab, token: str | None, **fields: str) -> None:
    tab.leave()
    tab.run("frame.contentWindow.postMessage(arguments[0], '*')", {"type": "auth", "token": token, **fields})
    tab.enter()


def posted(tab: Tab, kind: str) -> dict[str, object]:
    """Waits for a message of the frame, and removes it with all earlier ones."""
    tab.leave()
    message = wait(f"the message {kind}", lambda: tab.run(
        "return messages.splice(0, messages.findIndex(({ type }) => type === arguments[0]) + 1).at(-1)", kind))
    tab.enter()
    return message


def log_in(tab: Tab, url: str, name: str = "سارا") -> None:
    tab.go(url)
    tab.find("[name=name]").send_keys(name)
    tab.find("[name=password]").send_keys("a long password")
    tab.click("#login")


def hurry(tab: Tab) -> None:
    tab.press("[data-tool=menu]")
    tab.press("[data-action=settings]")
    tab.press("[value=instant] + label")
    tab.press(".dialog-close")


def example_site(server: Server, driver: Chrome, draw: Random) -> None:
    """A user plays in the example's frame, and ends the match on a second device that blocks storage."""
    with running_example(server) as (url, _):
        laptop = Tab(driver, DESKTOP)
        log_in(laptop, url)
        laptop.click("#sit")
        laptop.click("#bots")
        laptop.enter()
        laptop.until("s.ordered && s.hand === 1 && s.seats[s.seat].name === 'سارا'")
        felt = "getComputedStyle(document.body).getPropertyValue('--felt')"
        look = laptop.see(f"[location.pathname, document.title, {felt}]")
        expect(look[0] == "/hokm/" and "Saffron League" in look[1] and look[2] == "#3d1a4a", f"the frame has {look}")
        hurry(laptop)
        play_on(laptop, draw, f"s.lastTrick && {MINE}")
        laptop.shot("site-table-wide")
        place = "[s.room, s.seat, [...s.cards].sort()]"
        before = laptop.see(place)

        with start_browser() as other:
            phone = Tab(other)
            phone.cdp("Page.addScriptToEvaluateOnNewDocument", source=NO_STORAGE)
            log_in(phone, url)
            phone.click("#return")
            phone.enter()
            phone.until(MINE)
            expect(phone.see(place) == before, f"the second device has {phone.see(place)}, not {before}")
            laptop.until("m.screen === 'taken'")
            phone.shot("site-table-phone")
            hurry(phone)
            play_on(phone, draw, "s.phase === 'over'")
            phone.audit("the end of an ordered match")
            phone.shot("site-end-phone")
            expect(not phone.text("[data-action=rematch]"), "an ordered match has no rematch")
            phone.leave()
            wait("the site learns the end", lambda: phone.find("#ended").is_displayed())
            phone.enter()
            phone.press("[data-action=home]")
            phone.leave()
            wait("the site shows its front page", lambda: phone.text("#leaderboard"))
            wait("the webhook counts the match", lambda: other.refresh() or phone.text("td.played") == "1")
            phone.close()
        laptop.close()


def tokens(server: Server, driver: Chrome, draw: Random) -> None:
    """Only an allowed parent frames the page and signs users in. Each user has seats of their own."""
    with relay_to(server.url) as host, relay_to(server.url) as foreign, signing_node(
            server, "--auth", "required", "--embed-origin", host.url) as (node, signer):
        host.answer = foreign.answer = lambda path: HOST
        game = f"http://{node.address('players')}/hokm/"
        ann, bob = signer.token("ann", name=MARKUP), signer.token("bob", name="Bob")
        tab = Tab(driver)
        tab.go(f"{foreign.url}/#{game}")
        wait("the browser refuses the frame", lambda: any("frame-ancestors" in line for line in tab.complaints()))
        tab.go(game)
        tab.until("m.screen === 'lobby'")
        expect("Sign in to play" in tab.text() and not tab.text("[data-way]"), "a guest learns what is missing")
        tab.audit("a guest where tokens are required")

        tab.go(f"{host.url}/#{game}")
        posted(tab, "ready")
        # The browser lets no foreign page be the parent, so this message is simulated.
        message = {"type": "auth", "token": ann}
        tab.run("dispatchEvent(new MessageEvent('message', { ...arguments[0], source: parent }))",
                {"origin": foreign.url, "data": message})
        tab.run("addEventListener('message', () => { globalThis.heard = (globalThis.heard ?? 0) + 1; })")
        for neighbour in (foreign, host):
            tab.leave()
            driver.switch_to.frame(tab.run("""const other = document.createElement("iframe");
                other.src = arguments[0];
                return new Promise((done) => { document.body.appendChild(other).onload = () => done(other); })""",
                                           f"{neighbour.url}/other#about:blank"))
            tab.run("parent.frames[0].postMessage(arguments[0], '*')", message)
        tab.enter()
        expect(tab.until("globalThis.heard === 2 && [m.user]") == [None], "the page took a stranger's token")

        sign_in(tab, signer.token("ann", name=MARKUP, exp=1))
        tab.press("[data-way=friends]")
        posted(tab, "expired")
        sign_in(tab, ann)
        room = tab.until("s.phase === 'waiting' && s.room")
        expect(MARKUP in tab.text(".chair-bottom"), "a token's name is text")

        driver.refresh()
        posted(tab, "ready")
        sign_in(tab, bob)
        tab.until("m.user?.id === 'bob'")
        expect(tab.see("[m.busy, m.kept, s.room]") == [False, None, None], "Bob is offered Ann's seat")
        expect(tab.text(".you") == "Bob" and not tab.run("return document.querySelector('#name')"), "Bob is asked")
        sign_in(tab, ann)
        tab.until(f"m.status.kind === 'open' && s.room === '{room}' && s.seat === 0")
        tab.press("[data-tool=menu]")
        tab.press("[data-action=leave]")
        expect(posted(tab, "leave")["room"] == room, "the site learns that the player left")

        for token, text in ((bob[:-4] + "AAAA", "(\u2068auth_signature"), (signer.token("bob", exp=1), "has expired")):
            tab.go("about:blank")
            tab.go(f"{game}#auth={token}&room={room}")
            expect(text in tab.until("m.refusal"), f"the refusal is {tab.see('m.refusal')}")
        tab.close()


def brand(server: Server, driver: Chrome, draw: Random) -> None:
    """A brand changes while the node runs. A token in the fragment stays out of the address and the invitation."""
    with signing_node(server, "--auth", "optional") as (node, signer):
        settings = Path(node.folder, "brand", "brand.json")
        settings.write_text(json.dumps({"title": {"en": MARKUP}, "texts": {"en": {"friends": "Friends</script>"}},
                                        "invitation": "https://t.example/bot?start={room}"}))
        wait("the brand is loaded", lambda: "brand reloaded" in node.text())
        settings.write_text('{"titel": 1}')
        wait("the mistake is logged", lambda: re.search("brand refused.*titel", node.text()))
        admin = Admin(node.address("admin"))
        wait("an alarm names it", lambda: "brand_refused" in admin.read("/v1/status"))

        game = f"http://{node.address('players')}/hokm"
        tab = Tab(driver)
        tab.go(f"{game}#auth={signer.token('ann', name='Ann')}")
        tab.until("m.user")
        expect(driver.current_url == f"{game}/", f"the address is {driver.current_url}")
        expect(driver.title == tab.text("h1") == MARKUP and "Friends</script>" in tab.text(), "the last good brand")
        expect(tab.run("return navigator.serviceWorker.ready.then(({ scope }) => scope)") == f"{game}/", "the worker")
        tab.press("[data-way=friends]")
        room = tab.until("s.phase === 'waiting' && s.room")
        driver.refresh()
        tab.until(f"s.room === '{room}' && m.status.kind === 'open' && m.user.id === 'ann'")
        tab.run("navigator.clipboard.writeText = async (text) => { globalThis.copied = text; }")
        tab.press("[data-action=copy]")
        link = tab.until("globalThis.copied")
        expect(link == f"https://t.example/bot?start={room}", f"the invitation is {link}")

        tab.go(f"{game}/")
        expect(tab.until("[m.user, m.kept]") == [None, None], "a new visit has Ann's token or seat")
        tab.press("[data-way=join]")
        tab.find("#code").send_keys(link)
        tab.press("[data-action=watch]")
        tab.until(f"s.room === '{room}'")
        tab.close()


def ordered(server: Server, driver: Chrome, draw: Random) -> None:
    """An ordered match waits without a host's controls, refuses other users, and explains its early end."""
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as state, relay_to(server.url) as host, signing_node(
            server, "--auth", "required", "--embed-origin", host.url, "--state-dir", state) as (node, signer):
        host.answer = lambda path: HOST
        wait("the node is ready", node.is_ready)
        tab = Tab(driver)
        for language, refusal, title in (("en", "reserved", "cancelled"), ("fa", "مخصوص", "لغو شد")):
            path = f"/v1/matches/{language}"
            seats = [{"user": "ann"}, {"user": "bob"}, {"bot": "normal"}, {"user": "cy"}]
            room = json.loads(wait("the order", lambda path=path, seats=seats: site_request(
                node, "PUT", path, {"seats": seats}), tolerated=(OSError,)))["room"]
            tab.go("about:blank")
            tab.go(f"{host.url}/#http://{node.address('players')}/hokm/")
            posted(tab, "ready")
            sign_in(tab, signer.token("eve"), room=room, language=language)
            expect(refusal in tab.until("m.refusal"), f"the refusal is {tab.see('m.refusal')}")
            sign_in(tab, signer.token("ann", name="Ann"), room=room)
            tab.until("s.phase === 'waiting'")
            controls = "[data-action=share], [data-action=start], [data-action=options], .room-code, button.free"
            expect(not tab.run("return document.querySelector(arguments[0])", controls), "the page has controls")
            tab.audit("waiting for an ordered match")
            tab.shot(f"site-waiting-{language}")
            site_request(node, "DELETE", path)
            ended = posted(tab, "ended")
            expect((ended["match"], ended["reason"]) == (language, "cancelled"), f"the site got {ended}")
            expect(title in tab.text("h1"), f"the page says {tab.text('h1')}")
            tab.audit("a cancelled match")
            tab.shot(f"site-cancelled-{language}")
        tab.close()


def site_request(node: BareNode, method: str, path: str, body: object = None) -> bytes:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"http://{node.admin_address}{path}", data, {"Content-Type": "application/json"},
                                     method=method)
    with urllib.request.urlopen(request, timeout=10) as answer:
        return answer.read()


def sdk(server: Server, driver: Chrome, draw: Random) -> None:
    """A worker of another origin plays a match with the SDK, and its code fits the served declarations."""
    player = (HERE / "sdk" / "player.mjs").read_text()
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder:
        Path(folder, "hokm.d.ts").write_bytes(server.get("/sdk/hokm.d.ts")[2])
        Path(folder, "player.js").write_text(player)
        Path(folder, "wrong.js").write_text('import { Client } from "./hokm.js";\nnew Client({}).trump("X");\n')
        report = subprocess.run(
            ["tsc", "--checkJs", "--allowJs", "--strict", "--noEmit", "--target", "es2022", "--lib",
             "es2022,webworker", "--moduleResolution", "node", "player.js", "wrong.js"],
            cwd=folder, capture_output=True, text=True).stdout
        expect(re.findall(r"^[\w.]+(?=\()", report, re.M) == ["wrong.js"], f"tsc reports:\n{report}")

    with relay_to(server.url) as host, signing_node(
            server, "--auth", "required", "--allow-origin", host.url) as (node, signer):
        host.answer = lambda path: HOST
        tab = Tab(driver)
        tab.go(f"{host.url}/#about:blank")
        tab.run("""const worker = new Worker(URL.createObjectURL(new Blob([arguments[0]], { type: "text/javascript" })),
                                             { type: "module" });
            worker.onmessage = worker.onerror = ({ data, message }) => { globalThis.outcome = data ?? `${message}`; };
            worker.postMessage(arguments[1])""",
                player.replace('from "./', f'from "http://{node.address("players")}/hokm/sdk/'),
                signer.token("ann", name="Ann"))
        outcome = wait("the match ends", lambda: tab.run("return globalThis.outcome"))
        expect(outcome == {"refusal": "no_such_room", "name": "Ann", "statuses": ["open", "reconnecting", "taken"],
                           "target": 1, "seats": [2, 2], "replay": "replay",
                           "hasWon": True, "isSame": True, "legal": ["2H"], "afterClose": "unavailable"}, str(outcome))
        tab.close()


SCENARIOS = [tokens, brand, sdk, ordered, example_site]
