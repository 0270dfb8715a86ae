"""The pages of earlier releases, which stay open in browsers and caches after an upgrade."""

import contextlib
import tempfile
import urllib.error
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from random import Random

from friend import Friend, finish_match
from page import PHONE, expect
from play import open_table
from relay import Relay, relay_to, response
from selenium.webdriver import Chrome
from server import Server
from support.nodes import BareNode
from support.paths import ROOT
from support.releases import unpack

# `make released-packages` writes it.
PACKAGES = ROOT / ".build" / "released" / "list"


@contextlib.contextmanager
def with_page_of(package: str, server: Server) -> Iterator[Relay]:
    """Yields an origin whose files come from the package's program, and whose sockets go to the server."""
    with tempfile.TemporaryDirectory(prefix="hokmd-page-") as folder, relay_to(server.url) as relay:
        node = BareNode(folder, "earlier", "all", flags=["--dry-run"])
        process = node.start(unpack(package, folder))

        served = []

        def file(path: str) -> bytes | None:
            if path.startswith("/v1/"):
                return None
            try:
                with urllib.request.urlopen(f"http://{node.address('players')}{path}") as answer:
                    body, kind = answer.read(), answer.headers["Content-Type"]
            except urllib.error.HTTPError:
                return response("404 Not Found")
            served.append(kind)
            return f"HTTP/1.1 200 OK\r\nContent-Type: {kind}\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body

        relay.answer = file
        try:
            yield relay
            expect(any("javascript" in kind for kind in served), f"{package} did not serve the page")
        finally:
            process.end()


def earlier_pages(server: Server, driver: Chrome, draw: Random) -> str:
    """The pages of the latest three releases chat and play a match with today's page at a public table."""
    packages = [ROOT / line for line in PACKAGES.read_text().splitlines()[-3:]]
    with contextlib.ExitStack() as stack:
        host = Friend(server, driver, draw, "Today", view=PHONE)
        host.rewrite("if (message.options) Object.assign(message.options, { public: true, target: 1 })")
        room = open_table(host)
        pages = [host]
        for package in packages:
            origin = stack.enter_context(with_page_of(str(package), server))
            pages.append(Friend(origin, driver, draw, Path(package).name.split("_")[1], room=room).sit())
        host.to_front().press("[data-action=start]")
        host.press("[data-tool=chat]")
        host.press("[data-emote=hello]")
        finish_match(pages)
        outcomes = [page.to_front().see("[s.score, s.chat.map(({ emote }) => emote), m.toast?.kind === 'bad']")
                    for page in pages]
        expect(outcomes == [[outcomes[0][0], ["hello"], False]] * len(pages), f"the pages show {outcomes}")
        for page in pages:
            page.close()
    return ", ".join(page.name for page in pages)


SCENARIOS = [earlier_pages]
