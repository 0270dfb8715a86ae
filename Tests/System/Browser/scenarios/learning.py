"""The replay of a match, and the hints for new players."""

from random import Random

from friend import Friend, finish_match
from page import PHONE, Page, expect
from play import MINE, open_table, play_card
from selenium.webdriver import Chrome
from selenium.webdriver.common.keys import Keys
from server import Server

# Passes each record through the function `forge` before the page reads it.
FORGER = """const { onmessage } = wire;
    wire.onmessage = ({ data }) => {
      const frame = JSON.parse(data);
      if (frame.type === "replay") forge(frame.events, (type) => frame.events.find((event) => event.type === type));
      onmessage({ data: JSON.stringify(frame) });
    }"""
FORGERIES = {
    "another seed": "first('hand').reveal.seed = '0'.repeat(64)",
    "another player's card": "const [a, b] = events.filter(({ type }) => type === 'played'); a.card = b.card",
    "a deal that starts at another seat": "first('hakem').seat ^= 1",
    "cards other than those that the page got": "for (const event of events) if ('seat' in event) event.seat ^= 2",
}


def shown_cards(page: Page, css: str) -> list[str]:
    return page.see(f"[...document.querySelectorAll('{css} .card use')].map((use) => use.getAttribute('href').slice(6))")


def open_replay(page: Page) -> bool:
    """Returns whether the page calls the first deal fair."""
    page.to_front().press("[data-action=replay]")
    return page.until("document.querySelector('.verdict')?.className") == "verdict fair"


def replayed(server: Server, driver: Chrome, draw: Random) -> None:
    """The replay shows the match that was played, by buttons and keys, and finds a forged record."""
    page = Friend(server, driver, draw, "Mina", view=PHONE)
    open_table(page, target=5, turn_seconds=0)
    page.press("[data-action=start]")
    finish_match([page])
    hands = page.see("s.hands")
    open_replay(page)
    for hand in hands:
        page.until(f"m.subject.replay.hand === {hand['hand']}")
        expect(page.text(".verdict.fair") and len(set(shown_cards(page, ".open-hand"))) == 52, f"the deal of {hand}")
        page.press("[data-action='next.hand']")
    tricks = sum(hands[-1]["tricks"])
    page.press("[data-action='next.trick']")
    page.keys(Keys.ARROW_LEFT, *[Keys.ARROW_RIGHT] * tricks)
    last = {play["card"] for play in page.see("s.lastTrick.cards")}
    expect(set(shown_cards(page, ".replay-play")) == last, f"the last trick is not {last}")
    expect(len(shown_cards(page, ".open-hand")) == 52 - 4 * tricks, "played cards stay in the hands")
    expect(page.text("dialog .spoken p:last-child").count(" played the ") == 4, "the trick is not spoken")
    page.audit("the replay", with_axe=True)
    page.keys(Keys.PAGE_UP)
    page.until(f"m.subject.replay.hand === {len(hands) - 1}")

    page.run(FORGER)
    for name, forgery in FORGERIES.items():
        page.press(".dialog-close")
        page.run(f"globalThis.forge = (events, first) => {{ {forgery} }}")
        expect(not open_replay(page), f"the page accepts {name}")
    page.audit("a forged replay", with_axe=True)
    page.run("""wire.send('{"type":"again","ready":true}')""")
    page.until("s.matchNumber === 2 && m.panel === null")
    page.close()


def hinted(server: Server, driver: Chrome, draw: Random) -> None:
    """A first-time player gets hints until switching them off. A player of earlier days gets none."""
    page = Page(driver, server.url)
    expect(not page.see("m.settings.hints"), "a known player gets hints")
    page.close()
    page = Page(driver, server.url, (390, 844, True), "en", name="")
    page.press("#name")
    page.keys("Mina")
    page.press("[data-way=bots]")
    if page.until(f"{MINE} && s.turn.action") == "trump":
        page.press("[data-suit=S]")
    for _ in range(3):
        card = page.until(f"{MINE} && document.querySelector('.advised.legal')?.dataset.card")
        expect(page.text(".hint p") in page.text(".spoken p:last-child"), "the hint is not spoken")
        play_card(page, draw, card)
    driver.refresh()
    page.until(MINE)
    page.audit("a hint", with_axe=True)
    page.press("[data-action='hints.off']")
    page.until("!m.settings.hints")
    driver.refresh()
    page.until(f"{MINE} && !document.querySelector('.advised, .hint:not([hidden])')")
    for button in ("[data-tool=menu]", "[data-action=settings]", "[data-setting=hints] [value=true] + label"):
        page.press(button)
    page.until("document.querySelector('.advised') !== null")
    page.close()


SCENARIOS = [replayed, hinted]
