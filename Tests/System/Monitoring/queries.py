"""Runs every query of the Grafana dashboard and the alerts in a Prometheus that scrapes a real node.

    queries.py HOKMD PROMETHEUS PROMTOOL        started by packaging/monitoring/check
"""

import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

SHIPPED = Path(__file__).resolve().parents[3] / "packaging" / "monitoring"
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
# What Grafana substitutes. A longer name comes before its prefix.
VARIABLES = {"$instance": ".+", "$__rate_interval": "1m", "$__range": "5m", "$__interval_ms": "1000",
             "$__interval": "1s"}
# Panels that are empty for a healthy node without a certificate.
MAY_BE_EMPTY = {"Alerts that fire", "Time until the certificate expires"}
# Some kernels do not count the disk traffic of processes.
MAY_BE_EMPTY |= set() if Path("/proc/self/io").exists() else {"Disk"}


def wait(what: str, condition: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (value := condition()):
        assert time.monotonic() < deadline, f"not within {PATIENCE_SECONDS} s: {what}"
        time.sleep(0.1)
    return value


@contextlib.contextmanager
def running(command: list[str], log: Path, listening: str, ready: str) -> Iterator[str]:
    """Runs a program. Yields the address that follows `listening` in its log, once the log has `ready`."""
    with log.open("wb") as output:
        process = subprocess.Popen(command, stdout=output, stderr=output, env={"PATH": os.environ["PATH"]})

    def address() -> re.Match[str] | None:
        assert process.poll() is None, f"{command[0]} ended"
        text = log.read_text(errors="replace")
        return re.search(listening + r"(127\.0\.0\.1:[1-9]\d*)\s", text) if ready in text else None

    try:
        yield wait(f"{command[0]} listens", address)[1]
    except BaseException:
        print(log.read_text(errors="replace")[-3000:], file=sys.stderr)
        raise
    finally:
        process.kill()
        process.wait()


def get(address: str, path: str) -> bytes:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f"http://{address}{path}", timeout=PATIENCE_SECONDS) as answer:
            return answer.read()
    except urllib.error.HTTPError as error:
        raise AssertionError(f"{urllib.parse.unquote_plus(path)}: {error.read().decode()}") from None


def check(prometheus: str) -> None:
    def query(expression: str) -> list[dict[str, Any]]:
        for name, value in VARIABLES.items():
            expression = expression.replace(name, value)
        path = "/api/v1/query?" + urllib.parse.urlencode({"query": expression})
        return json.loads(get(prometheus, path))["data"]["result"]

    for fact in ("hokmd_cluster_seats == 150", 'hokmd_scaler_budget{currency="EUR"} == 32'):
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
    groups = json.loads(get(prometheus, "/api/v1/rules"))["data"]["groups"]
    rules = [rule for group in groups for rule in group["rules"]]
    for rule in rules:
        query(rule["query"])
        # A rule with a misspelled label would never fire.
        for selector in re.findall(r"\b(?:hokmd|process)_\w+(?:\{[^}]*\})?", rule["query"]):
            wait(f"{rule['name']}: {selector}", lambda: query(selector) or "certificate" in selector)
    assert targets and rules
    print(f"monitoring: Prometheus answers {len(targets)} queries of panels and {len(rules)} of alerts")


def main(hokmd: str, prometheus: str, promtool: str) -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "policy.yaml").write_text(POLICY)
        command = [hokmd, "--dry-run", "--policy", f"{folder}/policy.yaml", "--audit-log", f"{folder}/audit.log"]
        for port in ("players", "admin", "gossip", "link"):
            command += [f"--{port}", "127.0.0.1:0"]
        with running(command, folder / "hokmd.log", "listening .*admin=", "scaler runs") as node:
            (folder / "prometheus.yml").write_text(json.dumps({
                "global": {"scrape_interval": "1s"}, "rule_files": [str(SHIPPED / "alerts.yml")],
                "scrape_configs": [{"job_name": "hokmd", "static_configs": [{"targets": [node]}]}]}))
            command = [prometheus, f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/data",
                       "--web.listen-address=127.0.0.1:0"]
            with running(command, folder / "prometheus.log", "Listening on.*address=", "is ready") as server:
                check(server)
            subprocess.run([promtool, "check", "metrics"], input=get(node, "/metrics"), check=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
