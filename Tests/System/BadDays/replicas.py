"""Nodes, each on a machine of its own, and the faults of their disks."""

import contextlib
import re
from collections.abc import Iterator, Sequence
from typing import Literal

from support.waiting import wait
from world import SiteNode, World


def add_node(world: World, settings: dict[str, object] | None = None) -> SiteNode:
    number = len(world.nodes) + 1
    node = world.node({"machine": f"m{number}", **(settings or {})})
    node.preload("faults", HUNG_FILE=f"{node.state}.hung", FULL_FILE=f"{node.state}.full", SOCKET_MARK=number,
                 NO_DRAFT_FILE=f"{node.state}.no_draft")
    return node


def wait_for_replicas(nodes: Sequence[SiteNode]) -> list[SiteNode]:
    """Waits until exactly these nodes are the replicas. Returns them with the primary first."""
    by_name = {node.name: node for node in nodes}

    def lists() -> set[str]:
        return {["", *re.findall(r"store replicas nodes=(\S+)", node.process.text())][-1] for node in nodes}

    def agreed() -> list[SiteNode] | None:
        names = ",".join(lists()).split(",")
        return [by_name[name] for name in names] if sorted(names) == sorted(by_name) else None
    return wait(f"the replicas are {', '.join(by_name)}", agreed, details=lists)


def wait_for_three_voters(nodes: Sequence[SiteNode]) -> None:
    """Waits until the quorum survives any one node."""
    def views() -> list[str]:
        return [["", *re.findall(r"info view installed (.*)", node.process.text())][-1] for node in nodes]
    wait("three nodes vote", lambda: all("voters=3" in view for view in views()), details=views)


@contextlib.contextmanager
def broken_disk(node: SiteNode, fault: Literal["hung", "full", "no_draft"]) -> Iterator[None]:
    file = node.state.with_suffix(f".{fault}")
    file.touch()
    try:
        yield
    finally:
        file.unlink()
