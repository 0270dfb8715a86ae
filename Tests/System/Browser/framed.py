"""The page in the frame of another site."""

import contextlib
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from page import PHONE, Page
from selenium.webdriver import Chrome
from server import BOT_THINK, Server
from support.nodes import BareNode
from support.paths import ROOT
from support.processes import Process
from support.tokens import Signer, write_keys
from support.waiting import wait

# What a browser does to a frame whose storage it blocks.
NO_STORAGE = """for (const name of window === top ? [] : ["localStorage", "sessionStorage"]) {
    Object.defineProperty(window, name, { get() { throw new DOMException("blocked", "SecurityError"); } });
}"""


class Tab(Page):
    """A tab that shows any site. After `enter`, its methods act on the page in the site's frame."""

    def __init__(self, driver: Chrome, view: tuple[int, int, bool] = PHONE) -> None:
        self.open_tab(driver, view)

    def go(self, url: str) -> None:
        self.offset = (0, 0)
        self.driver.get(url)

    def click(self, css: str) -> None:
        """Presses a button of the site, which may still be loading."""
        wait(css, lambda: self.run("return document.querySelector(arguments[0])", css)).click()

    def enter(self) -> None:
        self.leave()
        frame = wait("the frame", lambda: self.run("return document.querySelector('iframe[src]')"))
        self.offset = (frame.rect["x"], frame.rect["y"])
        self.driver.switch_to.frame(frame)

    def leave(self) -> None:
        self.offset = (0, 0)
        self.driver.switch_to.default_content()


@contextlib.contextmanager
def signing_node(server: Server, *flags: object) -> Iterator[tuple[BareNode, Signer]]:
    """Runs a node below /hokm that accepts the signer's tokens. Its brand is in the folder `brand`."""
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder:
        signer = Signer("HS256")
        write_keys(Path(folder, "keys.json"), [signer])
        Path(folder, "brand").mkdir()
        node = BareNode(folder, "node", "all", flags=[
            "--dry-run", *BOT_THINK, "--auth-keys-file", "keys.json", "--base-path", "/hokm", "--brand-dir", "brand",
            *flags])
        with node.start(server.binary):
            yield node, signer


@contextlib.contextmanager
def running_example(server: Server) -> Iterator[tuple[str, Path]]:
    """Runs Examples/Site with a node of its own, and yields its URL and its state folder."""
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder, example_in(folder, server) as (site, _):
        yield f"http://127.0.0.1:{site}", Path(folder, "state")


@contextlib.contextmanager
def example_in(folder: str, server: Server, ports: tuple[str, ...] = ("0", "0")) -> Iterator[tuple[str, ...]]:
    """Takes and yields the ports of the site and of the game."""
    with Process(Path(folder, f"site-{ports[0]}.log"), [
            ROOT / "Examples/Site/run", "--hokmd", server.binary, "--state", f"{folder}/state", "--port", ports[0],
            "--game-port", ports[1], "--", *BOT_THINK]) as site:
        try:
            ready = site.wait_until("it is ready", lambda: re.search(r"url=\S+:(\d+) game=\S+:(\d+)", site.text()))
            yield ready.groups()
        finally:
            # Only a site that is asked to end waits for its node.
            site.terminate()
            site.wait(site.patience)
