"""A page that waits does almost no work. Without an animation, the browser repaints only after it has
recalculated styles or the layout, so the scenario counts those."""

from random import Random

from page import Page, expect
from selenium.webdriver import Chrome
from server import Server
from sources import CLIENT
from staged import TRICK, StagedPage, turn

OFFSET = "Number(document.querySelector('.turn .ring-time').getAttribute('stroke-dashoffset'))"


def work(page: Page) -> list[float]:
    metrics = {one["name"]: one["value"] for one in page.cdp("Performance.getMetrics")["metrics"]}
    return [metrics[name] for name in ("RecalcStyleCount", "LayoutCount", "Timestamp")]


def work_since(page: Page, before: list[float]) -> tuple[float, float]:
    """Returns the number of repaints and the seconds."""
    styles, layouts, seconds = (now - then for now, then in zip(work(page), before))
    return max(styles, layouts), seconds


def repaints(server: Server, driver: Chrome, draw: Random) -> None:
    """No repaint while nothing changes, and one a second under a countdown."""
    for sheet in (CLIENT / "css").iterdir():
        expect("infinite" not in sheet.read_text(), f"{sheet.name} has an endless animation")
    page = StagedPage(server, driver, still=False)
    page.cdp("Performance.enable")
    page.stage(trick=TRICK, turn=0)
    page.settle()
    # The browser ends the `:active` state of the last tap on a timer of its own, which costs a repaint.
    for _ in range(5):
        before = work(page)
        page.events()
        page.frames(20)
        if (count := work_since(page, before)[0]) == 0:
            break
    expect(count == 0, f"{count} repaints without a change")

    page.events(turn(1, deadline_ms=100_000))
    page.settle()
    before = work(page)
    page.until(f"{OFFSET} > {page.see(OFFSET)} + 1.5")
    count, seconds = work_since(page, before)
    expect(count <= seconds + 3, f"{count} repaints in {seconds:.1f} s")
    page.events(turn(2, deadline_ms=50))
    page.until(f"{OFFSET} === 100 && document.querySelector('.turn .hurry') !== null")
    page.close()


SCENARIOS = [repaints]
