"""What the table shows and accepts in given situations."""

import tempfile
from random import Random

from page import HERE, PHONE, Page, expect
from play import open_table
from selenium.webdriver import Chrome
from server import Server, page_url
from staged import CARDS, NAMING, PLAYS, TRICK, StagedPage, turn
from support.nodes import BareNode

from scenarios.troubles import WIRE

# Records for how long each event is the latest one shown, the time left when an own turn is shown, and whether
# anything flies over a played card.
WATCH_STEPS = """globalThis.steps = { events: [], shownAt: [], timesLeft: [], isCovered: false };
    const first = hokm.model.shown;
    wire.addEventListener("message", ({ data }) => steps.events.push(...JSON.parse(data).events ?? []));
    new MutationObserver(() => {
      const { shown, state, lastEvent } = hokm.model;
      steps.isCovered ||= state.trick.length > 0 && document.querySelector(".flight") !== null;
      if (steps.shownAt.length === shown - first) return;
      while (steps.shownAt.length < shown - first) steps.shownAt.push(Date.now());
      if (lastEvent.type === "turn" && lastEvent.seat === state.seat) steps.timesLeft.push(state.turn.endsAt - Date.now());
    }).observe(document.body, { childList: true, subtree: true, attributes: true })"""
# The least milliseconds for each step.
STEP_TIMES = {"played": 220, "trick": 1340, "hand": 1800, "hakem": 700, "deal": 350, "trump": 1650,
              "no_trump": 1650, "redeal": 1800, "drew": 220}


def lefts(page: Page, css: str) -> list[float]:
    return page.run("return [...document.querySelectorAll(arguments[0])].map((e) => e.getBoundingClientRect().x)", css)


def glance(server: Server, driver: Chrome, draw: Random) -> None:
    """The table shows and speaks whose turn it is, which card wins and what may be played."""
    page = StagedPage(server, driver)
    page.stage(**NAMING)
    held = page.run("return [...document.querySelectorAll('.trump-held')].map((e) => e.innerText.trim())")
    expect(held == ["K 9 5", "none", "K", "A"], f"the suits list {held}")
    page.audit("the choice of the trump")
    page.steady()
    page.keys("3")
    page.until("moves.join() === 'D'")

    page.stage()
    page.events(*PLAYS, turn(0))
    page.until("document.querySelector('.winning.ours[data-card=AD]') && !!document.querySelector('.slot.at-bottom .suit-D')")
    expect(page.text(".prompt").split("\n") == ["Your turn", "Play diamonds"], page.text(".prompt"))
    rings = page.see("[...document.querySelectorAll('.ring')].map((ring) => ring.checkVisibility())")
    expect(rings == [False, False, False, True], f"these seats have a ring: {rings}")
    spoken = page.see("document.querySelector('.spoken p:last-child').textContent")
    expect(spoken == "Your turn. The lead is diamonds. \u2068Omid\u2069 is winning with the ace of diamonds.", spoken)
    expect(page.focused() == "king of diamonds", f"the focus is on {page.focused()}")
    page.events(turn(1))
    page.run("document.querySelector('[data-tool=menu]').focus()")
    page.events(turn(0))
    expect(page.focused() == "Menu", "the turn took the focus from another control")
    page.close()


def persian(server: Server, driver: Chrome, draw: Random) -> None:
    """The bar is mirrored and the felt is not. Each of 13 cards has room for a finger."""
    page = StagedPage(server, driver, language="fa")
    page.stage(trick=TRICK, turn=0, cards=CARDS + ["2S", "2C", "2H"])
    expect(lefts(page, ".score-side.ours") > lefts(page, ".score-side.theirs"), "our score is not at the right")
    right, top, left = lefts(page, ".played")
    expect(right > top > left, "the trick is mirrored")
    row = lefts(page, ".held")[:7]
    expect(all(b - a >= 44 for a, b in zip(row, row[1:])), f"the upper row is at {row}")
    page.close()


def early(server: Server, driver: Chrome, draw: Random) -> None:
    """A card that is tapped early is played in the player's turn, unless it is cancelled or illegal."""
    page = StagedPage(server, driver, (390, 844, False))
    for taps, moves in ((["KD", "KD"], []), (["3H"], []), (["3H", "4D"], ["4D"])):
        page.stage()
        for card in taps:
            page.press(f".held[data-card='{card}']")
        expect(page.see("moves") == [], "a card was sent before the turn")
        page.events(*PLAYS, turn(0))
        expect(page.see("[moves, m.early]") == [moves, None], f"after {taps}: {page.see('[moves, m.early]')}")
    page.close()


def rhythm(server: Server, driver: Chrome, draw: Random) -> str:
    """With the shipped bots, each step has its time and each turn its 30 s, until a bot has led a later hand."""
    players = draw.choice((2, 3, 4))
    with tempfile.TemporaryDirectory(prefix="hokmd-rhythm-") as folder:
        node = BareNode(folder, "node", "all", flags=["--dry-run", "--bot-think", "500ms..1400ms"])
        process = node.start(server.binary)
        try:
            page = Page(driver, page_url(node), PHONE, "en", settings={"speed": "calm"}, still=False)
            page.run(WIRE)
            page.run((HERE / "autoplay.js").read_text(), draw.randrange(1, 1 << 30))
            open_table(page, target=15, players=players, no_trump=True, redeal=True)
            page.run(WATCH_STEPS + "; autoplay.wanted = () => true")
            page.press("[data-action=start]")
            steps = page.until("s.hand > 1 && s.hakem !== s.seat && s.lastTrick && !m.result && steps", 900)
            page.close()
        finally:
            process.end()
    times = steps["shownAt"]
    # A page's clock is coarse.
    short = [(event["type"], end - start) for event, start, end in zip(steps["events"], times, times[1:])
             if end - start < STEP_TIMES.get(event["type"], 0) - 100]
    least = min(steps["timesLeft"])
    # The timers of a busy machine are late.
    expect(not short and not steps["isCovered"] and least > 29_000,
           f"steps cut short: {short}; a flight over a card: {steps['isCovered']}; a turn began with {least} ms")
    return f"{players} players, {len(times)} steps, turns of at least {least} ms"


def skipped_deal(server: Server, driver: Chrome, draw: Random) -> None:
    """The deal stops flying when a tap has brought the first card early."""
    page = StagedPage(server, driver, settings={"speed": "calm"}, still=False)
    page.stage(**{**NAMING, "hakem": 1, "turn": 1})
    frame = {"type": "events", "version": 2000, "events": [{"type": "trump", "seat": 1, "suit": "S"}, PLAYS[0]]}
    counts = page.run("""const count = (css) => document.querySelectorAll(css).length;
        wire.onmessage({ data: JSON.stringify(arguments[0]) });
        const flying = count(".flight");
        document.querySelector(".cloth").click();
        return [flying, count(".played"), count(".flight")]""", frame)
    expect(counts == [12, 1, 0], f"the flights before the tap, and the cards and flights after it: {counts}")
    page.close()


SCENARIOS = [glance, persian, early, rhythm, skipped_deal]
