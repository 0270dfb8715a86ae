"""During an upgrade, the pages and the nodes of two releases meet in every combination."""

import contextlib
import tempfile
from collections.abc import Callable
from random import Random
from urllib.parse import urlsplit

from cluster import CLUSTER_PATIENCE, Cluster
from friend import Friend, finish_match
from page import PHONE, expect
from play import open_table
from relay import relay_to
from selenium.webdriver import Chrome
from server import BOT_THINK, Server, page_url
from sources import source_file
from support.nodes import BareNode, Node, cluster
from support.paths import ROOT
from support.releases import previous, release, unpack
from support.wire import Client

# `make released-packages` writes it.
PACKAGES = ROOT / ".build" / "released" / "list"


def with_previous(server: Server, check: Callable[[str, str], None]) -> str:
    """Calls `check` with the program of each compatible release and an empty folder. Returns the releases."""
    releases = []
    for package in previous(server.binary, [str(ROOT / line) for line in PACKAGES.read_text().splitlines()]):
        with tempfile.TemporaryDirectory(prefix="hokmd-browser-") as folder:
            program = unpack(package, folder)
            check(program, folder)
            releases.append(release(program))
    return ", ".join(releases)


def play_trick(pages: list[Friend]) -> None:
    count = pages[0].to_front().see("s.tricks[0] + s.tricks[1]") + 1
    for page in pages:
        page.play_while(f"s.tricks[0] + s.tricks[1] < {count}")
    for page in pages:
        page.to_front().until(f"s.tricks[0] + s.tricks[1] >= {count} || s.phase === 'over'", CLUSTER_PATIENCE)


def mixed_cluster(server: Server, driver: Chrome, draw: Random) -> str:
    """The pages of both releases play one hand while each node is killed in turn, and then begin a rematch."""
    def check(released: str, top: str) -> None:
        folder = f"{top}/cluster"
        old_balancer = Node(folder, "b-old", "balancer", None, BOT_THINK, patience=CLUSTER_PATIENCE)
        new_balancer, old_server, new_server = (
            Node(folder, name, mode, old_balancer, BOT_THINK, patience=CLUSTER_PATIENCE)
            for name, mode in (("b-new", "balancer"), ("s-old", "server"), ("s-new", "server")))
        nodes = [old_balancer, new_balancer, old_server, new_server]
        with cluster(server.binary, folder, nodes), contextlib.ExitStack() as stack:
            for node in nodes:
                node.start(released if node in (old_balancer, old_server) else server.binary)
            running = Cluster(nodes)
            running.wait_until_ready()
            origins = [stack.enter_context(relay_to(url))
                       for url in (page_url(new_balancer), f"http://{old_balancer.address('players')}")]
            host = Friend(origins[0], driver, draw, "New", view=PHONE)
            room = open_table(host, target=1, turn_seconds=0)
            pages = [host, Friend(origins[1], driver, draw, "Old", room=room).sit()]
            host.to_front().press("[data-action=start]")
            commitment = host.until("s.commitment")
            play_trick(pages)

            # Both pages end up on the new balancer, and then on the old one. The room moves both ways under each.
            for killed, remaining in (old_balancer, new_balancer), (new_balancer, old_balancer):
                for origin in origins:
                    origin.target = urlsplit(f"http://{remaining.address('players')}")
                for node in killed, old_server, new_server:
                    node.kill()
                    play_trick(pages)
                    node.start(node.binary)
                    running.wait_until_ready()

            finish_match(pages)
            for page in pages:
                page.to_front().until("m.result === 'match' && s.notes.tally[s.seat]")
                outcome = page.see("[s.hands.map((hand) => hand.commitment), m.toast?.kind === 'bad']")
                expect(outcome == [[commitment], False], f"{page.name} shows {outcome}")
                page.shot(f"mixed-{page.name.lower()}-page")
                page.press("[data-action=rematch]")
            for page in pages:
                page.to_front().until("s.matchNumber === 2 && s.hand === 1")
                page.close()
    return with_previous(server, check)


def room_of_a_bot(server: Server, driver: Chrome, draw: Random) -> str:
    """Today's page plays a match in a room that a bot has opened on the previous release."""
    def check(released: str, folder: str) -> None:
        node = BareNode(folder, "old", "all", flags=["--dry-run", *BOT_THINK])
        try:
            node.start(released).wait_until("it is ready", node.is_ready)
            with relay_to(f"http://{node.address('players')}") as origin, Client(node.ports["players"], None) as bot:
                origin.answer = source_file
                room = bot.ask("create", name="Bot", options={"target": 1, "turn_seconds": 0})["room"]
                page = Friend(origin, driver, draw, "Mina", view=PHONE, room=room).sit()
                bot.ask("leave")
                page.until("s.seats[0] === null")
                page.press("[data-action=start]")
                finish_match([page])
                page.until("m.result === 'match'")
                page.audit("the end in the room of a bot")
                page.shot("room-of-a-bot")
                page.press("[data-action=home]")
                page.until("m.screen === 'lobby'")
                page.close()
        finally:
            node.kill()
    return with_previous(server, check)


SCENARIOS = [mixed_cluster, room_of_a_bot]
