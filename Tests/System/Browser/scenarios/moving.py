"""Pages change their balancer over HTTPS, and their players notice nothing."""

import contextlib
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from random import Random

from cluster import CLUSTER_PATIENCE
from friend import Friend
from page import PHONE, expect
from play import open_table
from relay import Relay, relay_to
from selenium.webdriver.remote.webdriver import WebDriver
from server import Server
from support.keys import certify
from support.nodes import Node, agree, cluster
from support.waiting import wait

sys.path.append(str(Path(__file__).resolve().parents[2] / "Handover"))
from balancers import Balancer, owning_successors

# Records each sign of a lost connection, and each change of a player's presence.
WITNESS = """globalThis.signs = new Set();
    globalThis.sockets = 0;
    const Wire = WebSocket;
    globalThis.WebSocket = class extends Wire {
      constructor(url, protocol) {
        super(url, protocol);
        this.addEventListener("open", () => globalThis.sockets++);
        this.addEventListener("message", ({ data }) => data.includes('"presence"') && signs.add(data));
      }
    };
    new MutationObserver(() => {
      const { status, toast } = hokm.model, banner = document.querySelector(".banner")?.textContent;
      if (status.kind !== "open") signs.add(status.kind);
      if (toast) signs.add(toast.text);
      if (/connect|restart/i.test(banner ?? "")) signs.add(banner);
    }).observe(document.body, { childList: true, subtree: true, attributes: true, characterData: true })"""


@contextlib.contextmanager
def two_balancers(binary: str) -> Iterator[tuple[Relay, Balancer, Balancer]]:
    """The relay stands for a name with two addresses: it tries the second one if the first refuses."""
    with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as top, owning_successors():
        folder = f"{top}/cluster"
        server = Node(folder, "s1", "server", patience=CLUSTER_PATIENCE)
        first, second = (Balancer(folder, name, server) for name in ("b1", "b2"))
        nodes = [server, first, second]
        with cluster(binary, folder, nodes):
            certify(f"{folder}/cert.pem", f"{folder}/key.pem")
            for node in nodes:
                node.start(binary)
            wait("the cluster is ready", lambda: agree(nodes), CLUSTER_PATIENCE)
            with relay_to(f"https://{first.address('players')}") as relay:
                relay.url = relay.url.replace("http:", "https:")
                relay.second_port = second.ports["players"]
                yield relay, first, second


def moved(server: Server, driver: WebDriver, draw: Random) -> None:
    """A player and a spectator stay at their table through a reload, an upgrade and a stop."""
    with two_balancers(server.binary) as (relay, first, second):
        player = Friend(relay, driver, draw, "Mina", view=PHONE)
        room = open_table(player, turn_seconds=0)
        player.press("[data-action=start]")
        watcher = Friend(relay, driver, draw, "Omid", room=room)
        watcher.press("[data-action=watch]")
        watcher.until("m.screen === 'table' && s.spectator")
        pages = [player, watcher]
        for page in pages:
            page.to_front().until("m.toast === null")
            page.run(WITNESS)

        def upgrade() -> None:
            first.install(shutil.copy(server.binary, f"{first.folder}/new-program"))
            first.upgrade()

        changes: list[Callable[[], None]] = [first.upgrade, upgrade, first.stop]
        for count, change in enumerate(changes, 1):
            player.play_while("s.phase !== 'over'")
            change()
            player.play_while("false")
            player.until("s.phase === 'over' || s.turn?.seat === s.seat && !m.pending")
            version = player.see("s.version")
            for page in pages:
                page.to_front().until(f"s.version >= {version}")
                sockets, *signs = page.see("[sockets, ...signs]")
                expect(sockets == count and not signs, f"{page.name} has opened {sockets} sockets, and shows {signs}")
        expect(second.metric("hokmd_gateway_messages_total") > 0, "no page has reached the second balancer")
        player.to_front().shot("moved-en-phone")
        for page in pages:
            page.close()


SCENARIOS = [moved]
