"""A network that blocks WebSocket, and a player who navigates away."""

from random import Random

from friend import Friend
from page import BLANK, PHONE, Page, expect
from play import open_table
from readable import expect_readable
from relay import CLOSE, relay_to, response
from selenium.webdriver import Chrome
from server import Server

from scenarios.meeting import wording


def blocked(server: Server, driver: Chrome, draw: Random) -> None:
    """The page says that the network blocks its socket, and gets its table when the network lets it through."""
    for language, refusal in (("en", CLOSE), ("fa", response("403 Forbidden"))):
        with relay_to(server.url) as relay:
            relay.answer = lambda path, refusal=refusal: refusal if path == "/v1/play" else None
            page = Page(driver, relay.url, PHONE, language)
            page.press("[data-way=bots]")
            page.until("m.status.cause === 'blocked'")
            expect(page.text(".banner") == wording(page, "blocked"), page.text(".banner"))
            page.audit("a blocked socket")
            page.shot(f"blocked-{language}")
            relay.answer = lambda path: None
            page.run("dispatchEvent(new Event('online'))")
            page.until("s.turn?.seat === s.seat && s.turn && document.querySelector('.banner').hidden")
            page.run("""const banner = document.querySelector(".banner");
                Object.assign(banner, { hidden: false, className: "banner long", textContent: arguments[0] })""",
                     wording(page, "blocked"))
            expect_readable(page, "blocked", [(320, 568, 100), (844, 390, 100)])
            page.close()


def navigated_away(server: Server, driver: Chrome, draw: Random) -> None:
    """The page that the browser keeps for Back is offline, and has its seat again after Back."""
    host = Friend(server, driver, draw, "Mina")
    guest = Friend(server, driver, draw, "Sara", room=open_table(host)).sit()
    guest.run("globalThis.isKept = true; location.href = arguments[0]", BLANK)
    # The server would notice the silence of a frozen page only after 10 s.
    host.to_front().until("s.seats[1]?.online === false", patience=8)
    guest.to_front().driver.back()
    guest.until("m.status.kind === 'open'")
    expect(guest.see("globalThis.isKept"), "the browser has loaded the page anew, so this test shows nothing")
    host.to_front().until("s.seats[1].online")
    for page in (guest, host):
        page.close()


SCENARIOS = [blocked, navigated_away]
