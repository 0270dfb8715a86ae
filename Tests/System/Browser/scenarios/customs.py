"""Conceding, claims, the tally, the bots' strength and the draw for partners, at real tables."""

import asyncio
import json
import subprocess
from random import Random

from friend import Friend
from page import ARTIFACTS, Page, expect
from play import open_table
from readable import each_view, unreadable
from selenium.webdriver import Chrome
from server import Server
from support.player import Message, Player

VIEWS = [(320, 568, 100), (320, 568, 200), (1280, 800, 100)]
VIEW = (390, 844, True)
# The pause after a claim or a draw lasts until a tap on the table.
HOLD = """const later = setTimeout;
    globalThis.setTimeout = (act, time) =>
      later(act, time > 2000 && ["claimed", "partners"].includes(hokm.model.lastEvent?.type) ? 1e6 : time)"""
SAVE_FRAMES = """globalThis.saved = [];
    const { parse } = JSON;
    JSON.parse = (text) => { const value = parse(text); if (value?.events) saved.push(value); return value; }"""


def look(page: Page, name: str, allowed: str = "") -> None:
    page.audit(name)
    page.shot(f"customs-{name}-{page.see('m.settings.language')}")
    for view in each_view(page, VIEWS):
        expect(not (found := set(unreadable(page)) - {allowed}), f"{name} {view}: {found}")


def offer_to_concede(page: Page) -> None:
    page.to_front().until("s.turn")
    for css in ("[data-tool=menu]", "[data-action=concede]", "[data-action='concede.yes']"):
        page.press(css)


def wait_for_tally(page: Page, numbers: list[int]) -> None:
    page.to_front().until(f"""document.querySelector('.match-tally')?.textContent.match(/[0-9۰-۹]/g)
        ?.map((digit) => digit.charCodeAt(0) % 16).join() === {numbers}.join()""")


def conceding(server: Server, driver: Chrome, draw: Random) -> None:
    """Two friends concede as opponents and as partners, keep a tally, and draw partners."""
    host = Friend(server, driver, draw, "Mina", "en", VIEW)
    host.run(SAVE_FRAMES)
    guest = Friend(server, driver, draw, "سارا", "fa", VIEW, open_table(host, turn_seconds=0, bots="easy")).sit()
    guest.until("s.notes.bots === 'easy'")
    host.to_front().press("[data-action=start]")
    offer_to_concede(host)
    wait_for_tally(host, [0, 1])
    look(host, "conceded")
    (saved := ARTIFACTS / "conceded.json").write_text(json.dumps(host.see("saved")))
    expect("hand 1: dealt as promised" in subprocess.check_output([server.binary, "verify", saved], text=True),
           "the unfinished hand is not revealed")
    wait_for_tally(guest, [1, 0])

    host.to_front().press("[data-action=partners]")
    host.press("[data-action=pairing]")
    host.wait_for_name("top", guest.name)
    look(host, "waiting")
    host.press("[data-action=start]")
    for asker, partner, answer in ((host, guest, "no"), (guest, host, "yes")):
        offer_to_concede(asker)
        partner.to_front().point("[data-action='concede.open']")
        look(partner, "offer")
        partner.press("[data-action='concede.open']")
        partner.audit("the question", with_axe=True)
        partner.shot(f"customs-question-{answer}")
        partner.press(f"[data-action='concede.{answer}']")
        partner.until(f"s.notes.conceding.length === 0 && s.notes.conceded === {json.dumps(answer == 'yes')}")
    guest.to_front()
    driver.refresh()
    wait_for_tally(guest, [0, 2, 1, 2])
    look(guest, "conceded")

    for page in (guest, host):
        page.to_front().run(f"{HOLD}; Object.defineProperty(document, 'hidden', {{ value: false }})")
    host.press("[data-action=partners]")
    host.press("[data-action=aces]")
    for page in (guest, host):
        page.to_front().until("document.querySelectorAll('.cloth .winning').length === 2")
        aces = page.see("s.draw.filter(({ card }) => card[0] === 'A').map(({ seat }) => seat === s.seat)")
        # The drawn cards lie in piles.
        look(page, "aces", allowed=".card covers .played")
        page.press(".cloth")
        page.until("s.turn")
        expect(page.see("[0, 2].map((by) => (s.hakem + by) % 4 === s.seat)") == aces, "the seats ignore the aces")
        page.close()


def practising(server: Server, driver: Chrome, draw: Random) -> None:
    """Practice keeps its length and strength, and then starts with one tap."""
    for language, bots in (("fa", "easy"), ("en", "strong")):
        page = Friend(server, driver, draw, "Mina", language, VIEW)
        for css in ("[data-action=practice]", "[value='3'] + label", f"[value={bots}] + label"):
            page.press(css)
        look(page, "practice")
        for start in ("[data-action=start]", "[data-way=bots]"):
            page.press(start)
            page.until(f"s.turn?.seat === s.seat && s.target === 3 && s.notes.bots === '{bots}'")
            offer_to_concede(page)
            page.press("[data-action=home]")
        page.close()


class Hoarder(Player):
    """Keeps the high cards for the end, and stops when it may claim."""

    async def receive(self) -> Message:
        message = await super().receive()
        if message["type"] == "claimable":
            self.winner = self.entered["seat"] % 2
        return message

    async def _handle(self, event: Message) -> None:
        self.cards.sort(key=lambda card: "23456789TJQKA".index(card[0]))
        if event["type"] == "turn" and event["seat"] == self.entered["seat"] and not self.led:
            # An offer arrives before this reply.
            await self.ask("back")
        if self.winner is None:
            await super()._handle(event)


async def seat_with_claim(url: str) -> Message:
    # The pause keeps four players in turn below the rate limit.
    players = [await Hoarder(url, pause=0.015).connect() for _ in range(4)]
    first, options = players[0], {"hosted": True, "target": 25, "turn_seconds": 0}
    first.entered = await first.ask("create", name="Mina", options=options)
    for player, name in zip(players[1:], ("Omid", "Sara", "Kian"), strict=True):
        player.entered = await player.ask("join", name=name, room=first.entered["room"])
    await first.send("start")
    done, waiting = await asyncio.wait([asyncio.create_task(player.play()) for player in players],
                                       return_when=asyncio.FIRST_COMPLETED)
    for task in waiting:
        task.cancel()
    await asyncio.gather(*done, *(player.socket.close() for player in players))
    return next(player.entered for player in players if player.winner is not None)


def claiming(server: Server, driver: Chrome, draw: Random) -> None:
    """A page that has seen no trick offers the claim, shows its cards, and wins the hand."""
    for language in ("fa", "en"):
        seat = asyncio.run(seat_with_claim(server.url.replace("http", "ws", 1) + "/v1/play"))
        page = Friend(server, driver, draw, "Mina", language, VIEW)
        page.run("sessionStorage.setItem('hokm.seat', JSON.stringify({ ...arguments[0], at: Date.now() }))", seat)
        driver.refresh()
        hand = page.until("s.hand")
        page.run(HOLD)
        for name, css in (("claim", "[data-action=claim]"), ("claimed", ".claimed")):
            page.point(css)
            look(page, name)
            page.press(css)
        page.until(f"s.hands[{hand - 1}]?.winner === s.seat % 2 && !document.querySelector('.ending:not([hidden])')")
        page.close()


SCENARIOS = [conceding, practising, claiming]
