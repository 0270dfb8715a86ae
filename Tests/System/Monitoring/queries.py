"""Runs every query of the Grafana dashboard and the alerts in a Prometheus that scrapes a real node.

    queries.py HOKMD PROMETHEUS PROMTOOL        started by packaging/monitoring/check
"""

import asyncio
import contextlib
import functools
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import urllib.parse
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))

from support import waiting
from support.admin import Admin
from support.nodes import BareNode
from support.paths import ROOT
from support.player import Player
from support.processes import Process

SHIPPED = ROOT / "packaging" / "monitoring"
PATIENCE_SECONDS = 120
POLICY = """\
apiVersion: hokmd/v1
kind: ScalingPolicy
policy: few
limits: {min: 1, max: 4}
capacity: {playersPerInstance: 150}
policies: {few: {buffer: {of: players, free: 1}}}
cost: {pricePerInstanceHour: 0.1, budgetPerDay: 32, currency: EUR, revenuePerMatch: 0.0065}
"""
LAUNCHING_POLICY = """\
apiVersion: hokmd/v1
kind: ScalingPolicy
policy: two
limits: {min: 2, max: 2}
capacity: {playersPerInstance: 4}
policies: {two: {fixed: 2}}
provisioner: {type: process, flags: [--capacity, "4"]}
"""
# What Grafana substitutes. A longer name comes before its prefix.
VARIABLES = {"$node": ".+", "$__rate_interval": "1m", "$__range": "5m", "$__interval_ms": "1000",
             "$__interval": "1s", "$job": "hokmd", "$cluster": "", "$namespace": ""}
# Panels that are empty for a healthy node without a certificate.
MAY_BE_EMPTY = {"Alerts that fire", "Time until the certificate expires"}
# Some kernels do not count the disk traffic of processes.
MAY_BE_EMPTY |= set() if Path("/proc/self/io").exists() else {"Disk"}

wait = functools.partial(waiting.wait, seconds=PATIENCE_SECONDS, pause=0.1)


def check(prometheus: Admin, end_node: Callable[[], None]) -> None:
    query = functools.partial(ask, prometheus)
    for fact in ("hokmd_cluster_seats == 150", 'hokmd_node_scaler_budget{currency="EUR"} == 32'):
        wait(fact, lambda: query(fact))
    dashboard = json.loads((SHIPPED / "grafana-dashboard.json").read_text())
    targets = [(panel["title"], target["expr"]) for panel in dashboard["panels"]
               for target in panel.get("targets", [])]
    for title, expression in targets:
        query(expression)
        with_zeros = expression.removesuffix(" > 0")
        wait(f"data for '{title}': {expression}", lambda: query(with_zeros) or title in MAY_BE_EMPTY)
    for annotation in dashboard["annotations"]["list"]:
        query(annotation["expr"])
    groups = json.loads(prometheus.read("/api/v1/rules"))["data"]["groups"]
    rules = [rule for group in groups for rule in group["rules"]]
    for rule in rules:
        query(rule["query"])
        # A rule with a misspelled label would never fire.
        for selector in re.findall(r"\b(?:hokmd|process)_\w+(?:\{[^}]*\})?", rule["query"]):
            wait(f"{rule['name']}: {selector}", lambda: query(selector) or "certificate" in selector)
        for grouping in re.findall(r"\b(?:sum|min|max|avg|count|group)\b\s*(by \([^)]*\))?", rule["query"]):
            assert {"job", "namespace", "cluster"} <= set(re.findall(r"\w+", grouping)), f"{rule['name']} mixes clusters"
    for expression in [rule["query"] for rule in rules] + [expression for _, expression in targets]:
        for name in re.findall(r"\b(?:hokmd|process)_\w+", expression):
            assert re.match("hokmd_(node_|cluster_|alarm_active|members)", name), f"{name} misses the nodes that are not scraped"
        assert not re.search(r"sum( by \([^)]*\))? ?\((\w+\()?hokmd_", expression), f"{expression} counts nodes twice"
    for title, expression in targets + [(each["name"], each["expr"]) for each in dashboard["annotations"]["list"]]:
        for labels in re.findall(r"\b(?:hokmd_\w+|process_\w+|ALERTS)(\{[^}]*\})?", expression):
            assert 'job="$job",cluster="$cluster",namespace="$namespace"' in labels, f"'{title}' mixes clusters"
    end_node()
    for panel in (panel for panel in dashboard["panels"] if panel["type"] == "stat"):
        title, (target,) = panel["title"], panel["targets"]
        assert target.get("instant"), f"'{title}' would show the last value in the range, however old"
        if "$__range" not in target["expr"] and "$__rate_interval" not in target["expr"]:
            expected = ["-1"] if title == "Majority" else []
            wait(f"'{title}' has no old value", lambda: [row["value"][1] for row in query(target["expr"])] == expected)
    assert targets and rules
    print(f"monitoring: Prometheus answers {len(targets)} queries of panels and {len(rules)} of alerts")


@contextlib.contextmanager
def scraping(program: str, folder: Path, nodes: list[BareNode], rules: Path) -> Iterator[Admin]:
    (folder / "prometheus.yml").write_text(json.dumps({
        "global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": [str(rules)],
        "scrape_configs": [{"job_name": "hokmd", "static_configs": [{"targets": [node.admin_address for node in nodes]}]}]}))
    data = tempfile.mkdtemp(dir=folder)
    command = [program, f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={data}",
               "--web.listen-address=127.0.0.1:0"]
    with Process(Path(f"{data}.log"), command, PATIENCE_SECONDS, env={"PATH": os.environ["PATH"]}) as server:
        address = server.wait_until("it is ready", lambda: "is ready" in server.text() and re.search(
            r"Listening on.*address=(127\.0\.0\.1:[1-9]\d*)\s", server.text()))[1]
        yield Admin(address, patience=PATIENCE_SECONDS)


def ask(prometheus: Admin, expression: str) -> list[dict[str, Any]]:
    for name, value in VARIABLES.items():
        expression = expression.replace(name, value)
    path = "/api/v1/query?" + urllib.parse.urlencode({"query": expression})
    return json.loads(prometheus.read(path))["data"]["result"]


async def fill_and_slow_down(balancer: BareNode, scaler: BareNode, prometheus: Admin) -> None:
    """Takes all seats of two launched servers, and lets their commits wait."""
    def fires(alert: str) -> bool:
        return bool(ask(prometheus, f'ALERTS{{alertname="{alert}",alertstate="firing"}}'))

    async with contextlib.AsyncExitStack() as stack:
        players = [await stack.enter_async_context(Player(f"ws://{balancer.address('players')}/v1/play")) for _ in range(8)]
        for player in players[:4]:
            await player.open_table()
        wait("four players", lambda: ask(prometheus, "sum(hokmd_node_players) == 4"))
        assert not fires("HokmdFull") and not fires("HokmdSlow")
        for player in players[4:]:
            await player.open_table()
        wait("HokmdFull fires", lambda: fires("HokmdFull"))
        successor = balancer.get(f"/v1/rooms/{players[0].entered['room']}")["successor"]
        (pid,) = (pid for pid in launched(scaler) if successor in Path(f"/proc/{pid}/cmdline").read_text().split("\0"))
        for _ in range(3):
            os.kill(pid, signal.SIGSTOP)
            await players[0].send("say", text="hello")
            # The fault's length: above the alert's limit, and below that of a link's silence.
            await asyncio.sleep(0.35)
            os.kill(pid, signal.SIGCONT)
            while (await players[0].receive())["type"] != "ok":
                pass
        wait("HokmdSlow fires", lambda: fires("HokmdSlow"))


def launched(scaler: BareNode) -> list[int]:
    assert scaler.process
    tasks = Path(f"/proc/{scaler.process.pid}/task").glob("*/children")
    return [int(pid) for task in tasks for pid in task.read_text().split()]


def check_launched_servers(hokmd: str, program: str) -> None:
    """The only servers are launched ones, and Prometheus reaches none of them."""
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as stack:
        folder = Path(name)
        (folder / "policy.yaml").write_text(LAUNCHING_POLICY)
        # The shipped rules, without their minutes of patience.
        (folder / "alerts.yml").write_text(re.sub(r"for: \w+", "for: 0s", (SHIPPED / "alerts.yml").read_text()))
        balancer = BareNode(folder, "b1", "balancer", flags=["--bootstrap-expect", "1"], patience=PATIENCE_SECONDS)
        scaler = BareNode(folder, "sc1", "scaler", balancer, ["--policy", folder / "policy.yaml"], patience=PATIENCE_SECONDS)
        stack.enter_context(balancer.start(hokmd))
        stack.enter_context(scaler.start(hokmd))
        stack.callback(lambda: [os.kill(pid, signal.SIGKILL) for pid in launched(scaler)])
        wait("two servers are ready", lambda: balancer.ask("/v1/status").get("capacity") == 8)
        with scraping(program, folder, [balancer], folder / "alerts.yml") as prometheus:
            wait("all nodes answer", lambda: ask(prometheus, "sum(hokmd_node_up) == 4"))
            asyncio.run(fill_and_slow_down(balancer, scaler, prometheus))
        with scraping(program, folder, [balancer, scaler], folder / "alerts.yml") as prometheus:
            wait("both give all nodes", lambda: ask(prometheus, "sum(hokmd_node_up) == 8"))
            dashboard = json.loads((SHIPPED / "grafana-dashboard.json").read_text())
            (versions,) = (panel["targets"][0]["expr"] for panel in dashboard["panels"] if panel["title"] == "Nodes by version")
            assert [row["value"][1] for row in ask(prometheus, versions)] == ["4"]
        own = balancer.read("/metrics?nodes=own")
        assert set(re.findall(r'node="([^"]*)"', own)) == {"b1"}
    print("monitoring: one scraped node lets the alerts fire for launched servers")


def main(hokmd: str, prometheus: str, promtool: str) -> None:
    check_launched_servers(hokmd, prometheus)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "policy.yaml").write_text(POLICY)
        flags = ["--dry-run", "--policy", f"{folder}/policy.yaml", "--audit-log", f"{folder}/audit.log"]
        node = BareNode(folder, "hokmd", "all", flags=flags, patience=PATIENCE_SECONDS)
        with node.start(hokmd) as process:
            process.wait_until("the scaler runs", lambda: "scaler runs" in node.text())
            with scraping(prometheus, folder, [node], SHIPPED / "alerts.yml") as server:
                def end_node() -> None:
                    subprocess.run([promtool, "check", "metrics"], input=node.read("/metrics").encode(), check=True)
                    node.kill()
                check(server, end_node)


if __name__ == "__main__":
    main(*sys.argv[1:])
