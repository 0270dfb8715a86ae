"""A card can be dragged onto the table."""

from random import Random

from page import DESKTOP, PHONE, expect
from selenium.webdriver import Chrome
from selenium.webdriver.common.actions.action_builder import ActionBuilder
from selenium.webdriver.common.actions.pointer_input import PointerInput
from server import Server
from staged import TRICK, StagedPage


def drag(page: StagedPage, card: str, *heights: int) -> None:
    """Moves a card to each of these heights above its place, and releases it."""
    x, y = (round(one) for one in page.point(f".held[data-card='{card}']"))
    kind = "touch" if page.touch else "mouse"
    actions = ActionBuilder(page.driver, mouse=PointerInput(kind, kind), duration=0)
    actions.pointer_action.move_to_location(x, y).pointer_down().move_to_location(x, y - 20)
    for height in heights:
        actions.pointer_action.pause(0.05).move_to_location(x, y - height)
    actions.pointer_action.pointer_up()
    actions.perform()
    page.settle()


def dragged_cards(server: Server, driver: Chrome, _: Random) -> None:
    for view in (PHONE, DESKTOP):
        page = StagedPage(server, driver, view)
        page.stage(trick=TRICK, turn=0)
        drag(page, "KD", 100, 200, 0)
        drag(page, "KS", 100, 200)
        expect(page.see("moves") == [], "a card that went back, or that must not be played, was played")
        expect(not page.see("document.querySelector('.dragged')"), "a card stays in the air")
        drag(page, "4D", 100, 200)
        expect(page.see("moves") == ["4D"], f"the moves are {page.see('moves')}")
        page.close()


SCENARIOS = [dragged_cards]
