"""What the table shows and accepts in given situations."""

from random import Random

from page import Page, expect
from selenium.webdriver import Chrome
from server import Server
from staged import CARDS, NAMING, PLAYS, TRICK, StagedPage, turn


def lefts(page: Page, css: str) -> list[float]:
    return page.run("return [...document.querySelectorAll(arguments[0])].map((e) => e.getBoundingClientRect().x)", css)


def glance(server: Server, driver: Chrome, draw: Random) -> None:
    """The table shows and speaks whose turn it is, which card wins and what may be played."""
    page = StagedPage(server, driver)
    page.stage(**NAMING)
    held = page.run("return [...document.querySelectorAll('.trump-held')].map((e) => e.innerText.trim())")
    expect(held == ["K 9 5", "none", "K", "A"], f"the suits list {held}")
    page.audit("the choice of the trump")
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


SCENARIOS = [glance, persian, early]
