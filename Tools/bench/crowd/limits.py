"""The work that further nodes do not share: the lobby's and the store's. The runs have the form of scenarios.py."""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster.nodes import connect
from cluster.processes import Failure, Workspace
from crowd.players import start_cluster
from crowd.scenarios import MEASURED_SECONDS, Figures
from crowd.visitors import Visitors, start_site

# The lobby's queue holds 5,000.
SEEKERS = 4_000
CONNECTING_MAX = 32
STORING_PLAYERS = 2_000


def lobby(workspace: Workspace, program: Path, _tool: Path) -> Figures:
    """Connected players ask for any table at once."""
    cluster = start_cluster(workspace, program, 3, 1, flags=["--overload-delay", 0])
    with contextlib.ExitStack() as stack:
        port = cluster.balancers[0].ports["players"]
        # One after the other, the first would be closed as idle before the last has connected.
        with ThreadPoolExecutor(CONNECTING_MAX) as pool:
            clients = list(pool.map(lambda _: stack.enter_context(connect("ws", port, "/v1/play")), range(SEEKERS)))
        requests = [client.request("quick", name=f"p{number}") for number, client in enumerate(clients)]
        clocks = [server.process.cpu_clock() for server in cluster.servers]
        before, start = [clock() for clock in clocks], time.monotonic()
        for client, request in zip(clients, requests, strict=True):
            client.write(request)
        for client in clients:
            if (answer := client.until(lambda message: message["type"] in ("joined", "error")))["type"] == "error":
                raise Failure(f"a player got no seat: {answer}")
        seconds = time.monotonic() - start
        busiest = max(clock() - former for clock, former in zip(clocks, before, strict=True))
    return {"lobby: seats a second": SEEKERS / seconds,
            "lobby: CPU of the busiest server for a seat, µs": 1e6 * busiest / SEEKERS}


def store(workspace: Workspace, program: Path, tool: Path) -> Figures:
    """Three replicas store each move of pages that do not think."""
    flags = ["--state-dir", "{name}", "--durability", "move", "--overload-delay", 0, *start_site(workspace)]
    cluster = start_cluster(workspace, program, 3, 1, "wss", flags)
    visitors = Visitors(workspace, tool, think="1ms")
    visitors.add(STORING_PLAYERS, cluster.balancers, patience=MEASURED_SECONDS)
    time.sleep(MEASURED_SECONDS)
    if problems := visitors.total("problems"):
        raise Failure(f"the players have found {problems} problems")
    return {"store: rooms written a second": visitors.last(MEASURED_SECONDS).moves_per_second}
