"""The dashboard in a tab of the browser that Tests/System/Browser drives."""

import base64
import re
import sys
from collections.abc import Callable
from typing import Self

from cluster import wait
from selenium.webdriver import Chrome, Keys
from support.paths import ROOT

sys.path.append(str(ROOT / "Tests" / "System" / "Browser"))

import axe
from page import Page, start_browser

__all__ = ["PICTURES", "Tab", "start_browser"]

PICTURES = ROOT / "artifacts" / "dashboard"
HEIGHT = 900


class Tab(Page):
    """On exit, it fails if the page threw an error or broke its Content-Security-Policy."""

    def __init__(self, driver: Chrome, url: str) -> None:
        self.driver, self.touch, self.preferences = driver, False, {}
        driver.switch_to.new_window("tab")
        self.handle = driver.current_window_handle
        self.look(1440, "light")
        self.cdp("Storage.clearDataForOrigin", origin=url.split("/#")[0], storageTypes="local_storage")
        driver.get_log("browser")
        driver.get(url)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        if failure:
            self.shot("failure")
            print(self.text()[:1500], self.text("dialog"), *self.complaints(), sep="\n", file=sys.stderr)
        self.close()

    def complaints(self) -> list[str]:
        """The console also lists each refused request, which the page handles."""
        return [line for line in super().complaints() if not re.search(r"/v1/.*Failed to load resource", line)]

    def look(self, width: int, theme: str) -> None:
        self.media("prefers-color-scheme", theme)
        self.resize(width, HEIGHT)

    def count(self, css: str) -> int:
        return self.run("return document.querySelectorAll(arguments[0]).length", css)

    def wait_for(self, what: str, condition: Callable[[], object]) -> None:
        """Meanwhile it shortens the page's pause between two requests for the status to a second."""
        def hurry() -> None:
            if "updated 1\u00a0s ago" in self.text("#bar"):
                self.skip(3)

        wait(what, lambda: condition() or hurry())

    def has(self, css: str) -> None:
        self.wait_for(f"the page has {css}", lambda: self.count(css))

    def lacks(self, css: str) -> None:
        self.wait_for(f"the page has no {css}", lambda: not self.count(css))

    def shows(self, css: str, pattern: str) -> None:
        self.wait_for(f"{css} shows {pattern}", lambda: re.search(pattern, " ".join(self.text(css).split())))

    def click(self, css: str) -> None:
        """Finds and clicks the control in one step, as new figures can move it at any time."""
        self.wait_for(f"{css} can be clicked", lambda: self.run("""
            const control = document.querySelector(arguments[0]);
            if (!control || control.disabled) return false;
            control.scrollIntoView({ block: "center" });
            const { x, y, width, height } = control.getClientRects()[0] ?? new DOMRect();
            if (!control.contains(document.elementFromPoint(x + width / 2, y + height / 2))) return false;
            control.focus();
            control.click();
            return true;""", css))

    def fill(self, name: str, text: str) -> None:
        self.click(f"dialog [name={name}]")
        self.run("document.activeElement.select()")
        self.cdp("Input.insertText", text=text)

    def confirm(self) -> None:
        self.click("#confirm")
        self.lacks("dialog[open]")

    def tab_to(self, css: str) -> None:
        self.has(css)
        for _ in range(200):
            if self.run("return document.activeElement.matches(arguments[0])", css):
                return
            self.keys(Keys.TAB)
        raise AssertionError(f"the Tab key does not reach {css}")

    def skip(self, seconds: int) -> None:
        """Advances the page's clock, and has it drawn again."""
        self.run("const now = Date.now, skipped = arguments[0] * 1000; Date.now = () => now() + skipped;"
                 "dispatchEvent(new Event('resize'))", seconds)

    def check_access(self) -> None:
        """Runs axe on a still copy of the page. An update during its run would cause false findings."""
        self.run("""globalThis.copies = [...document.querySelectorAll("header, main")].map((part) => {
            const copy = part.cloneNode(true);
            part.replaceWith(copy);
            return [copy, part];
        })""")
        findings = axe.violations(self.driver)
        self.run("for (const [copy, part] of copies) copy.replaceWith(part); dispatchEvent(new Event('resize'))")
        assert not findings, "\n".join(findings)

    def check_fit(self) -> None:
        wide = self.run("""return [...document.querySelectorAll("html, dialog, .scrolls")]
            .filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.parentElement?.id || box.tagName)""")
        assert not wide, f"scrolls sideways: {wide}"

    def shot(self, name: str) -> None:
        """Saves a picture of the whole page."""
        width, height = self.run("return [innerWidth, document.documentElement.scrollHeight]")
        self.resize(width, height)
        PICTURES.mkdir(parents=True, exist_ok=True)
        (PICTURES / f"{name}.png").write_bytes(base64.b64decode(self.cdp("Page.captureScreenshot")["data"]))
        self.resize(width, HEIGHT)
