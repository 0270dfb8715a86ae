"""How the page calls the player whose turn it is."""

from random import Random

from page import HERE, expect
from selenium.webdriver import Chrome
from server import Server
from staged import NAMING, TRICK, StagedPage, turn


def on_a_phone(server: Server, driver: Chrome) -> StagedPage:
    page = StagedPage(server, driver)
    page.run((HERE / "device.js").read_text())
    return page


def called(server: Server, driver: Chrome, draw: Random) -> None:
    """Title, vibration and sound come once for each own turn. The screen stays on during the match."""
    page = on_a_phone(server, driver)
    calls = "[document.title, device.vibrations, device.notes]"
    page.stage()
    page.press("[data-tool=sound]")
    page.until("m.settings.sound")
    expect(page.see(calls) == ["Hokm", [], 0], f"another player's turn: {page.see(calls)}")
    page.events(turn(0))
    page.stage(trick=TRICK, turn=0)
    expect(page.see(calls) == ["● Your turn – Hokm", [80], 2], f"the own turn, sent twice: {page.see(calls)}")
    page.keys("m")
    page.stage(**NAMING, deadline_ms=12_000)
    expect(page.see(calls) == ["● Choose the trump – Hokm", [80, 80], 2], f"muted: {page.see(calls)}")
    page.until("document.querySelector('.spoken').textContent.includes('10 seconds left')")
    page.until("device.audio === 'suspended' && device.locks === 1")
    for hidden in (True, False):
        page.run("device.hide(arguments[0])", hidden)
        page.until(f"device.locks === {int(not hidden)}")
    page.events({"type": "match", "winner": 0, "score": [7, 2]})
    page.until("device.locks === 0 && document.title === 'Hokm'")
    expect(page.see("device.asked") == 0, "the page asked for a permission by itself")
    page.close()


def reminded(server: Server, driver: Chrome, draw: Random) -> None:
    """A hidden page notifies a player who asked for it, until the player returns or the turn ends."""
    page = on_a_phone(server, driver)
    page.wait_for_worker()
    page.press("[data-action=remind]")
    page.until("m.toast?.text.includes('Allow notifications') && !m.settings.remind")
    page.run("device.answer = 'granted'; device.hide(true)")
    page.stage(turn=0)
    expect(page.see("device.shown") == [], "a notification although the switch is off")
    page.run("device.hide(false)")
    page.stage(phase="waiting", turn=None, cards=[])
    page.settle()
    page.press("[data-action=remind]")
    page.until("document.querySelector('[data-action=remind]').ariaChecked === 'true'")
    page.stage(turn=0)
    expect(page.see("device.shown") == [], "a notification from a visible page")
    page.run("device.hide(true)")
    for ply, end in ((16, lambda: page.events(turn(1))), (20, lambda: page.run("device.hide(false)"))):
        page.events(turn(0, ply))
        page.until("device.shown.join() === 'Your turn'")
        end()
        page.until("device.shown.length === 0")
    page.close()


SCENARIOS = [called, reminded]
