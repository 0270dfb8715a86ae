"""Use without a pointer and without sight. Other scenarios run axe on the screens that are not staged here."""

from random import Random

from page import DESKTOP, PHONE, Page, expect
from selenium.webdriver import Chrome
from selenium.webdriver.common.keys import Keys
from server import Server
from situations import situations
from staged import StagedPage, turn

SCREENS = situations()
# The buttons that lead from a screen through its dialogs.
DIALOGS = {
    "waiting": [["[data-action=options]"], [".chair-top", "[data-action=remove]"], ["[data-tool=chat]"]],
    "waiting-guest": [["[data-action=rules]"]],
    "table": [["[data-tool=menu]", "[data-action='last.trick']"]],
    "end": [[".story"]],
}


def audits(server: Server, driver: Chrome, draw: Random) -> None:
    """Every screen of a table and its dialogs: English on a phone by day, Persian on a desktop at night."""
    for view, language, theme in (((390, 844, True), "en", "day"), (DESKTOP, "fa", "night")):
        page = StagedPage(server, driver, view, language, settings={"theme": theme})
        for name, frames in SCREENS.items():
            page.show(frames)
            page.audit(f"{language} {name}", with_axe=True)
            for buttons in DIALOGS.get(name, []):
                for button in buttons:
                    before = page.see("String(m.panel)")
                    page.press(button)
                    panel = page.until(f"m.panel !== '{before}' && m.panel")
                    page.audit(f"{language} {name} {panel}", with_axe=True)
                page.keys(Keys.ESCAPE)
                page.until("m.panel === null")
        page.close()


def queue(server: Server, driver: Chrome, draw: Random) -> None:
    """The queue of quick matches, which a server with room passes too fast."""
    page = Page(driver, server.url, PHONE)
    page.run("""WebSocket.prototype.send = function () {
        this.onmessage({ data: '{"type":"queued","position":3}' }) }""")
    page.press("[data-way=quick]")
    page.until("m.screen === 'queue'")
    page.audit("the queue", with_axe=True)
    page.close()


def accessible_names(page: Page, role: str) -> list[str]:
    """Returns the names that the browser gives to screen readers."""
    nodes = page.cdp("Accessibility.getFullAXTree")["nodes"]
    return [node["name"]["value"] for node in nodes if not node["ignored"] and node["role"]["value"] == role]


def tab_to(page: Page, css: str) -> None:
    for _ in range(30):
        if page.run("return document.activeElement.matches(arguments[0])", css):
            return
        page.keys(Keys.TAB)
    expect(False, f"Tab does not reach {css}")


def expect_spoken(page: StagedPage, event: dict[str, object], text: str) -> None:
    page.events(event)
    spoken = page.text(".spoken p:last-child").replace("\u2068", "").replace("\u2069", "")
    expect(spoken == text, f"{event} is spoken as: {spoken}")


def unseen(server: Server, driver: Chrome, draw: Random) -> None:
    """The waiting room, an absence, the stock and the rematch with a keyboard and a screen reader."""
    page = StagedPage(server, driver, DESKTOP)
    page.show(SCREENS["waiting"])
    expect(page.focused() == "Your table", f"a new screen starts at {page.focused()}")
    buttons = accessible_names(page, "button")
    expect({"Omid your partner", "Sara opponent", "Free seat tap to sit here"} <= set(buttons), str(buttons))
    tab_to(page, ".chair-right")
    page.keys(Keys.ENTER)
    tab_to(page, "[data-action=swap][data-seat='2']")
    page.keys(Keys.ENTER)
    page.until("sent.at(-1).seats?.join() === '0,2,1,3'")
    expect_spoken(page, {"type": "moved", "seats": [0, 2, 1, 3]}, "Your partner is Sara")
    expect(page.focused() == "Omid", f"after the swap, the focus is on {page.focused()}")
    tab_to(page, "[data-action=options]")
    page.keys(Keys.ENTER, Keys.TAB, Keys.ARROW_LEFT)
    tab_to(page, "[data-option=redeal]")
    page.keys(Keys.SPACE, Keys.TAB, Keys.ENTER)
    page.until("sent.at(-1).options?.target === 5 && sent.at(-1).options.redeal && !m.panel")
    tab_to(page, "[data-action=start]")
    page.keys(Keys.ENTER)
    page.until("sent.at(-1).type === 'start'")
    expect_spoken(page, {"type": "host", "seat": 2}, "Sara is the host")

    page.show(SCREENS["full-hand"])
    absence = {"type": "presence", "online": True, "stand_in": True}
    expect_spoken(page, {**absence, "seat": 3}, "A bot plays for Kian")
    expect_spoken(page, {**absence, "seat": 0}, "A bot plays for you. Press any key or tap to return.")
    page.run("sent.length = 0")
    page.keys("x")
    page.until("sent[0]?.type === 'back'")

    page.show(SCREENS["trump-house"])
    page.keys(*[Keys.ARROW_RIGHT] * 7, Keys.ENTER)
    page.until("sent.at(-1).type === 'redeal'")
    page.show(SCREENS["draw"])
    expect_spoken(page, {**turn(0), "action": "draw"}, "Your turn. Keep the queen of spades, or take the next card.")
    page.keys(Keys.ARROW_RIGHT, Keys.ENTER)
    page.until("sent.at(-1).keep === false")

    page.show(SCREENS["full-hand"])
    expect_spoken(page, {"type": "match", "winner": 0, "score": [7, 4]}, "You won the match, 7 to 4")
    expect(page.focused() == "You won the match", f"the end starts at {page.focused()}")
    tab_to(page, "[data-action=rematch]")
    expect_spoken(page, {"type": "ready", "seats": [1], "starts_ms": 30_000}, "Sara is ready. Starts in 30 s.")
    page.keys(Keys.ENTER)
    page.until("sent.at(-1).ready === true")
    page.events({"type": "ready", "seats": [0, 1], "starts_ms": 20_000})
    page.keys(Keys.ENTER)
    page.until("sent.at(-1).ready === false")
    page.close()


SCENARIOS = [audits, queue, unseen]
