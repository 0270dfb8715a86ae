"""Applies readable.js on several screens and with several default font sizes.

`expect_readable(page, "name")` checks what any page shows now. An entry in situations.py is checked without more code.
"""

from collections.abc import Iterator

from page import HERE, Page, expect

# Width, height, and the browser's default font size in percent.
View = tuple[int, int, int]

SCREENS = [(320, 568), (360, 640), (390, 844), (667, 375), (844, 390), (768, 1024), (1280, 800)]
NORMAL_TEXT = [(*screen, 100) for screen in SCREENS]
LARGE_TEXT = [(320, 568, 200), (320, 568, 150), (390, 844, 150), (390, 844, 200), (844, 390, 200), (768, 1024, 200),
              (1280, 800, 200), (360, 640, 200), (390, 664, 200)]
READABLE = "const readable = () => {" + (HERE / "readable.js").read_text() + "};"


def set_view(page: Page, view: View) -> None:
    """Resizes the tab, and changes the preference behind "Font size" in the browser's settings."""
    width, height, percent = view
    if not page.is_chromium:
        expect(percent == 100, "only Chromium lets a test set the font size")
        return page.resize(width, height)
    page.cdp("Page.setFontSizes", fontSizes={"standard": 16 * percent // 100, "fixed": 13 * percent // 100})
    # Chromium reuses cached styles of the former size until an inherited value changes.
    page.run("document.documentElement.style.setProperty('--font-percent', arguments[0])", percent)
    page.resize(width, height)


def each_view(page: Page, views: list[View]) -> Iterator[str]:
    """Sets each view and yields its name. Afterwards the page has its former size, with normal text."""
    width, height, language = page.run("return [innerWidth, innerHeight, document.documentElement.lang]")
    for view in views:
        set_view(page, view)
        yield f"{language}-{view[0]}x{view[1]}-{view[2]}"
    set_view(page, (width, height, 100))


def unreadable(page: Page) -> list[str]:
    """Returns the findings for the page as it is."""
    return page.run(READABLE + "return readable()")


def expect_readable(page: Page, name: str, views: list[View] = NORMAL_TEXT + LARGE_TEXT) -> None:
    """Fails with the findings of all views, and saves a screenshot of each view that has some."""
    findings = []
    for view in each_view(page, views):
        if found := unreadable(page):
            page.shot(f"failure-{name}-{view}")
            findings.append(f"{name} {view}: {'; '.join(found)}")
    expect(not findings, "\n".join(findings))
