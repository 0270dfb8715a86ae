"""Lag never costs a card."""

import os
import time
from random import Random

from friend import Friend
from page import PHONE, Page, expect
from play import MINE, choose_trump, legal, open_table
from selenium.webdriver import Chrome, Keys
from server import Server
from slow_link import slow_link_to
from staged import CARDS, PLAYS, TRICK, StagedPage, turn

from scenarios.troubles import hear
from scenarios.meeting import wording

# The points that win the match of `bad_link`. With 1, it has one hand.
TARGET = int(os.environ.get("LAG_TARGET", "1"))
# The least time between two stalls, in seconds.
STALL_GAP = 6
# Records what the page sends, which cards its seat plays, and what it shows about the link.
WATCH = """globalThis.log = { pings: [], played: [], banners: [], isSlow: false, sockets: new Set() };
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (text) {
      if (JSON.parse(text).type === "ping") log.pings.push(performance.now());
      log.sockets.add(this);
      send.call(this, text);
    };
    wire.addEventListener("message", ({ data }) => log.played.push(...(JSON.parse(data).events ?? [])
      .filter(({ type, seat }) => type === "played" && seat === hokm.model.state.seat).map(({ card }) => card)));
    new MutationObserver(() => {
      const banner = document.querySelector(".banner:not([hidden])");
      if (banner) log.banners.push(banner.textContent);
      log.isSlow ||= Boolean(document.querySelector(".slow-sign:not([hidden])"));
    }).observe(document.body, { childList: true, subtree: true, attributes: true })"""
# Records the table at the first frame after a click.
FIRST_FRAME = """addEventListener("click", () => requestAnimationFrame(() => {
      const cards = (css) => [...document.querySelectorAll(css)].map(({ dataset }) => dataset.card);
      const prompt = document.querySelector(".prompt").innerText;
      globalThis.frame = { trick: cards(".played"), hand: cards(".held"), prompt };
    }), { once: true })"""
# Taps the spot once more, as soon as the server has answered. That is the worst moment, and a driver can't hit it.
# A timer that a busy machine has delayed beyond the page's 400 ms would make a new choice, so it taps nothing.
TAP_AT_ANSWER = """const spot = arguments;
    const look = (previous) => {
      const now = performance.now();
      if (hokm.model.pending) setTimeout(look, 20, now);
      else if (now - previous < 350) document.elementFromPoint(...spot).closest(".held")?.click();
    };
    globalThis.isRepeating = false;
    addEventListener("click", () => {
      globalThis.isRepeating = true;
      setTimeout(look, 0, performance.now());
    }, { once: true })"""
# A driver on a busy machine may deliver a repeated tap so late that it is a new choice. This drops such a tap.
DROP_LATE_TAPS = """addEventListener("click", (event) => {
      if (globalThis.isRepeating && event.isTrusted && !hokm.model.pending) event.stopPropagation();
    }, { capture: true })"""


def at_once(server: Server, driver: Chrome, draw: Random) -> None:
    """A tapped card is on the table within a frame, and returns with a reason. Further taps and keys select nothing."""
    for language in ("en", "fa"):
        page = StagedPage(server, driver, (390, 664, True), language)
        page.run("wire.send = (text) => sent.push(JSON.parse(text))")
        page.stage()
        page.events(*PLAYS, turn(0))
        spot = page.point(".held[data-card=KD]")
        page.run(FIRST_FRAME)
        page.press_at(*spot)
        frame = page.until("globalThis.frame")
        expect(frame["trick"][-1] == "KD" and "KD" not in frame["hand"] and not frame["prompt"].strip(), str(frame))
        page.press_at(*spot)
        page.keys(Keys.ENTER)
        page.shot(f"lag-pending-{language}")
        move = page.see("sent.find(({ card }) => card)")
        hear(page, {"type": "error", "re": move["id"], "code": "stale"})
        page.until("document.querySelectorAll('.held').length === 10 && document.querySelector('.toast .bad') !== null")
        expect(page.text(".toast") == wording(page, "error.stale") and not page.see("m.early"), page.text(".toast"))
        expect(page.see("document.querySelectorAll('.played').length") == len(TRICK), "the card stays on the table")
        page.shot(f"lag-refused-{language}")

        # A bot plays for the player, so the hand shifts under a finger that is on its way.
        page.point(".held[data-card='4D']")
        played = {"type": "events", "version": 2000, "events": [{"type": "played", "seat": 0, "card": "KD"}]}
        page.run("""wire.onmessage({ data: JSON.stringify(arguments[0]) });
            document.querySelector(".held[data-card='4D']").click()""", played)
        expect(page.see("[m.early, s.cards.length]") == [None, len(CARDS) - 1], "the tap has chosen a card")
        page.press(".held[data-card='4D']")
        page.until("m.early === '4D'")
        expect(page.see("sent.filter(({ card }) => card).length") == 1, "another card was sent")
        page.close()


def tap_impatiently(page: Page, card: str, draw: Random) -> None:
    """The pauses are those of the player's finger."""
    spot = page.point(f".held[data-card='{card}']")
    page.run(TAP_AT_ANSWER, *spot)
    page.press_at(*spot)
    page.until("globalThis.isRepeating")
    for _ in range(draw.randint(1, 3)):
        time.sleep(draw.uniform(0.05, 0.25))
        page.press_at(*spot)
    page.until("!m.pending")


def bad_link(server: Server, driver: Chrome, draw: Random) -> str:
    """A whole match through round trips of 300 to 1,500 ms with stalls, by a player who taps each card repeatedly."""
    language = draw.choice(("en", "fa"))
    with slow_link_to(server.url, draw) as link:
        page = Friend(link, driver, draw, "Sara", language, PHONE)
        open_table(page, target=TARGET)
        page.run(WATCH)
        page.run(DROP_LATE_TAPS)
        link.round_trip = (0.3, 1.5)
        page.press("[data-action=start]")
        chosen, stalls, began = [], 0, time.monotonic()
        while (what := page.until(f"s.phase === 'over' ? 'done' : ({MINE}) ? s.turn.action : null")) != "done":
            if time.monotonic() > link.stalled_until + STALL_GAP and (not stalls or draw.random() < 0.5):
                link.stall()
                stalls += 1
            if what == "trump":
                page.run("globalThis.isRepeating = false")
                choose_trump(page, draw)
                page.until("s.trump !== null")
                continue
            if len(chosen) == 4:
                page.shot(f"lag-slow-{language}")
            chosen.append(draw.choice(legal(page)))
            tap_impatiently(page, chosen[-1], draw)
        log = page.see("{ ...log, sockets: log.sockets.size }")
        expect(log["played"] == chosen, f"the player chose {chosen}, and the table has {log['played']}")
        expect(not log["banners"] and log["sockets"] == 1, f"{log['sockets']} sockets, and banners: {log['banners']}")
        expect(log["isSlow"], "no sign showed that the link is slow")
        pings = log["pings"]
        expect(all(later - pings[index] > 60_000 for index, later in enumerate(pings[10:])), f"pings at {pings}")
        page.close()
    return f"{len(chosen)} cards, {stalls} stalls and {len(pings)} pings in {time.monotonic() - began:.0f} s"


def last_second(server: Server, driver: Chrome, draw: Random) -> None:
    """At a round trip of 1.5 s, a card counts that leaves the phone half a second before the turn's end there."""
    with slow_link_to(server.url, draw) as link:
        page = Friend(link, driver, draw, "Sara", view=PHONE)
        page.rewrite("if (message.options) message.options.turn_seconds = 6")
        open_table(page)
        page.run(WATCH)
        link.round_trip = (1.5, 1.5)
        page.press("[data-action=start]")
        page.play_while("s.trump === null")
        page.until(f"{MINE} && s.turn.action === 'play'")
        card = draw.choice(legal(page))
        page.run("""const wait = hokm.model.state.turn.endsAt - Date.now() - 500;
            setTimeout(() => document.querySelector(arguments[0]).click(), wait)""", f".held[data-card='{card}']")
        page.until("log.played.length > 0 && !m.pending")
        outcome = page.see("[log.played, m.toast, Boolean(s.seats[s.seat].stand_in)]")
        expect(outcome == [[card], None, False], f"the cards, the toast and the stand-in are {outcome}")
        page.close()


SCENARIOS = [bad_link, at_once, last_second]
