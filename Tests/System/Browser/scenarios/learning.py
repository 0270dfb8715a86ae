"""The replay of a match, and the guided hand and the hints for new players."""

from random import Random

from friend import Friend, finish_match
from page import PHONE, Page, expect
from play import MINE, open_table, play_card
from readable import expect_readable
from selenium.webdriver import Chrome
from selenium.webdriver.common.keys import Keys
from server import Server
from situations import situations
from staged import CARDS, PLAYS, StagedPage, turn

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
# Each step of the guided hand: the wrong cards with words of their explanation in English, and the right card.
LESSON = [({}, None), ({"6C": "began with hearts", "7H": "7 of hearts would lose"}, "KH"),
          ({"3S": "any card"}, "4D"), ({"3S": "began with clubs"}, "6C"), ({}, None), ({"7H": "would lose"}, "3S")]
# Gives each legal card the star in turn. Returns the cards whose rank or suit sign it touches, and hidden stars.
STARS = """const cards = [...document.querySelectorAll(".held")], findings = [];
    const mark = (parent, style) => {
      const probe = parent.appendChild(document.createElement("i"));
      probe.style.cssText = `position: absolute; ${style}`;
      const box = probe.getBoundingClientRect();
      probe.remove();
      return box;
    };
    const indexOf = (card) => {
      const width = card.offsetWidth / 240, lift = getComputedStyle(card.firstChild).translate.split(" ")[1] ?? "0px";
      return mark(card, `left: ${14 * width}px; top: calc(${18 * width}px + ${lift});
        width: ${46 * width}px; height: ${122 * width}px`);
    };
    for (const card of document.querySelectorAll(".held.legal")) {
      card.classList.add("advised");
      const { left, top, width, height } = getComputedStyle(card, "::after");
      const star = mark(card, `left: ${left}; top: ${top}; width: ${width}; height: ${height}`);
      card.classList.remove("advised");
      for (const other of cards) {
        const index = indexOf(other);
        const across = Math.min(star.right, index.right) - Math.max(star.left, index.left);
        const down = Math.min(star.bottom, index.bottom) - Math.max(star.top, index.top);
        if (across > 1 && down > 2) findings.push(`the star of ${card.dataset.card} covers ${other.dataset.card}`);
      }
      const seen = document.elementFromPoint((star.left + star.right) / 2, star.top + star.height * 0.75);
      if (seen !== card) findings.push(`the star of ${card.dataset.card} is hidden`);
    }
    return findings"""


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


def star(server: Server, driver: Chrome, draw: Random) -> None:
    """The star can be seen on each card of either row, and covers no rank and no suit sign."""
    page = StagedPage(server, driver)
    findings = []
    for size in ((320, 568), (360, 640), (390, 844), (667, 375), (844, 390), (1280, 800)):
        page.resize(*size)
        # The player follows a suit of the lower row and one of the upper row, and leads from rows of two lengths.
        for led, more in ((["7H"], []), (["7S"], []), ([], []), ([], ["2S", "2C", "2H"])):
            page.stage(cards=CARDS + more, trick=[{"seat": 3, "card": card} for card in led], turn=0)
            page.settle()
            # The hand takes no pointer for a moment after it has lost a card.
            page.until("getComputedStyle(document.querySelector('.held')).pointerEvents !== 'none'")
            findings += [f"{size} {led}: {finding}" for finding in page.run(STARS)]
    expect(not findings, "\n".join(findings))
    page.close()


def expect_whole_step(page: Page, where: str) -> None:
    hidden = page.run("const body = document.querySelector('.dialog-body'); return body.scrollHeight - body.clientHeight")
    expect(hidden <= 0, f"{where} must be scrolled by {hidden} px")
    expect("lesson." not in page.text("dialog") and "rules." not in page.text("dialog"), f"{where} lacks a text")
    page.audit(where, with_axe=page.is_chromium)


def guided(server: Server, driver: Chrome, draw: Random) -> None:
    """A visitor plays the guided hand on a small phone without a socket, tries wrong cards, and goes on to practise."""
    for language, theme in (("en", "day"), ("fa", "night")):
        page = Page(driver, server.url, PHONE, language, settings={"theme": theme})
        page.run("globalThis.Socket = WebSocket; globalThis.WebSocket = null")
        page.press("[data-tool=rules]")
        for step, (wrong, right) in enumerate(LESSON):
            for card, words in wrong.items():
                page.press(f".lesson [data-card='{card}']")
                page.until("document.querySelector('.lesson-prompt.wrong') !== null")
                expect(language == "fa" or words in page.text(".lesson-prompt"), page.text(".lesson-prompt"))
                expect(card in shown_cards(page, ".lesson-hand"), f"{card} was played")
                expect(shown_cards(page, ".lesson .advised") == [right], f"{right} has no star")
                expect_whole_step(page, f"{language} step {step} after {card}")
            if right:
                page.press("[data-action=next]")
                page.press(f".lesson [data-card='{right}']")
                page.until("document.querySelectorAll('.lesson .played').length === 4")
            expect_whole_step(page, f"{language} step {step}")
            if step == 1:
                page.shot(f"lesson-{language}")
                expect_readable(page, "lesson", [(320, 568, 100), (844, 390, 100), (1280, 800, 100)]
                                + [(320, 568, 200)] * page.is_chromium)
            page.press("[data-action=next]")
        won = page.run("return ['ours', 'theirs'].map((side) => document.querySelectorAll(`.${side} .won`).length)")
        expect(won == [7, 5], f"the tricks are {won}")
        expect_whole_step(page, f"{language} last step")
        page.run("globalThis.WebSocket = Socket")
        # A tap right after the one on "Next" counts as a double tap.
        page.keys(Keys.ENTER)
        page.until("m.screen === 'table' && m.panel === null && s.turn !== null")
        page.close()


def guided_by_keys(server: Server, driver: Chrome, draw: Random) -> None:
    """At a table, the guided hand works with keys, is spoken, plays no real card and offers no practice."""
    page = StagedPage(server, driver, (1280, 800, False))
    page.stage(turn=0)
    for button in ("[data-tool=menu]", "[data-action=rules]", "[data-action=lesson]"):
        page.press(button)
    page.keys(Keys.ENTER)
    spoken = page.run("return document.querySelector('.lesson [aria-live=polite]').textContent")
    expect("partner: 4 of hearts. opponent: queen of hearts" in spoken, spoken)
    # The numbers of Tab presses from the first card to the right one.
    for tabs in (1, 3, 2, None, 0):
        if tabs is not None:
            page.keys(*[Keys.TAB] * tabs, Keys.ENTER)
        expect(page.focused() == "Next", f"the focus is on {page.focused()}")
        page.keys(Keys.ENTER)
    expect(page.focused() == "Close", f"the lesson ends at {page.focused()}")
    page.keys(Keys.ENTER)
    page.until("m.panel === null")
    expect(page.see("moves") == [], "the lesson played a card at the table")
    page.close()


def hint_on_a_phone(server: Server, driver: Chrome, draw: Random) -> None:
    """A hint hides neither the last trick nor the number of cards to discard."""
    for language in "en", "fa":
        page = StagedPage(server, driver, (360, 640, True), language, settings={"hints": True})
        page.stage()
        page.events(*PLAYS, {"type": "played", "seat": 0, "card": "KD"},
                    {"type": "trick", "winner": 2, "tricks": [3, 1]}, {"type": "played", "seat": 2, "card": "2H"},
                    {"type": "played", "seat": 3, "card": "QH"}, turn(0, 18))
        page.until("['.hint', '.last-tool'].every((css) => document.querySelector(css).checkVisibility())")
        page.settle()
        page.shot(f"hint-phone-{language}")
        page.show(situations(["Mina", "Sara", "Omid", "Kian"])["discard"])
        page.until("document.querySelector('.hint p').innerText.includes(hokm.t('discard', { n: 2 }))")
        page.settle()
        page.shot(f"hint-discard-{language}")
        page.close()


SCENARIOS = [hint_on_a_phone, replayed, hinted, star, guided, guided_by_keys]
