"""A cluster of real processes on loopback, with players, for the dashboard to show."""

import contextlib
import functools
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Self

from support import paths, waiting
from support.keys import make_cluster_key
from support.nodes import BareNode

BINARY = Path(paths.BINARY).resolve()
PATIENCE = float(os.environ.get("PATIENCE", "120"))
MODES = {"b": "balancer", "s": "server", "sc": "scaler"}
NEW_COST_KEYS = ", currency: EUR, revenuePerMatch: 0.0065, fixedPerHour: 0.6"
POLICY = """\
apiVersion: hokmd/v1
kind: ScalingPolicy
policy: buffer
limits: {{min: {least}, max: 20}}
capacity: {{playersPerInstance: {seats}, startTime: auto}}
cost: {{pricePerInstanceHour: 0.1, budgetPerDay: 32{cost_keys}}}
policies:
  buffer: {{of: players, free: 20%, hold: 15m}}
  target: {{targets: [{{metric: players / instances, value: {target}}}]}}
  predictive:
    forecast: {{metric: players}}
    lead: {{out: start, in: 20m}}
    floor: {{buffer: {{of: players, free: 5%}}}}
    fallback: buffer
provisioner: {{type: process, program: {program}{more_keys}}}
"""

wait = functools.partial(waiting.wait, seconds=PATIENCE, pause=0.1)


class Node(BareNode):
    """A node whose name tells its mode: b1, s1, sc1. It keeps its ports and state over a restart."""

    def __init__(self, folder: Path, name: str, seed: BareNode | None, flags: list[str]) -> None:
        super().__init__(folder, name, MODES[name.rstrip("0123456789")], seed, [
            *flags, "--key-file", folder / "cluster.key", "--state-dir", folder / name,
            "--audit-log", folder / f"{name}.audit"], patience=PATIENCE)

    @property
    def url(self) -> str:
        return f"http://{self.admin_address}"

    def audit_lines(self) -> list[str]:
        return (self.folder / f"{self.name}.audit").read_text().splitlines()


class Cluster:
    """Ends all of its processes on exit. The first node is the `entry`, which players and pages use."""

    def __init__(self, binary: Path = BINARY, seats: int = 150) -> None:
        self._temporary = tempfile.TemporaryDirectory(prefix="hokmd-dashboard-", ignore_cleanup_errors=True)
        self.folder = Path(self._temporary.name)
        self.seats = seats
        self.nodes: dict[str, Node] = {}
        self.loads: list[subprocess.Popen[bytes]] = []
        self.install(binary)
        make_cluster_key(binary, self.folder)
        self.write_policy()

    def __enter__(self) -> Self:
        signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        for process in self.loads + [node.process for node in reversed(self.nodes.values())]:
            process.kill()
            process.wait()
        for pid in self.launched().values():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        if failure:
            print(self.logs(), file=sys.stderr)
        self._temporary.cleanup()

    def logs(self) -> str:
        return "".join(f"--- {node.name}\n{node.log.read_text()[-1000:]}" for node in self.nodes.values())

    @property
    def entry(self) -> Node:
        return next(iter(self.nodes.values()))

    def install(self, binary: Path) -> None:
        """Chooses the program of all nodes that start from now on."""
        (self.folder / "next").symlink_to(binary)
        (self.folder / "next").replace(self.folder / "hokmd")

    def write(self, name: str, text: str) -> str:
        (self.folder / "next").touch(0o600)
        (self.folder / "next").write_text(text)
        return str((self.folder / "next").replace(self.folder / name))

    def write_policy(self, least: int = 1, cost_keys: str = NEW_COST_KEYS, rollout: str = "") -> None:
        """With a `rollout` section, the file hokmd-V in the folder is the program of version V."""
        text = POLICY.format(least=least, cost_keys=cost_keys, seats=self.seats, target=self.seats * 3 // 4,
                             program=self.folder / "hokmd",
                             more_keys=rollout and f", programs: '{self.folder}/hokmd-{{version}}'")
        self.write("policy.yaml", text + (rollout and f"rollout: {rollout}\n"))

    def generate_history(self, scaler: str, days: int, peak: float = 1800) -> None:
        subprocess.run([sys.executable, paths.FIXTURES / "History" / "generate.py", self.folder / scaler,
                        f"--days={days}", f"--peak={peak}", f"--seats={self.seats}"], check=True)

    def start(self, names: str, *flags: str) -> None:
        """Starts the nodes, and waits until they are ready."""
        for name in names.split():
            words = [*flags, "--zone", "abc"[len(self.nodes) % 3]]
            if name.startswith("sc"):
                words += ["--policy", str(self.folder / "policy.yaml")]
                # A scaler that found no server would launch one.
                wait("the servers are ready", lambda: self.nodes.keys() <= self.ready().keys())
            self.nodes[name] = Node(self.folder, name, self.entry if self.nodes else None, words)
            self.nodes[name].start(self.folder / "hokmd")
        wait(f"{names} are ready", lambda: set(names.split()) <= self.ready().keys())

    def status(self) -> dict[str, Any]:
        return self.entry.ask("/v1/status")

    def ready(self) -> dict[str, dict[str, Any]]:
        return {node["node"]: node for node in self.status().get("nodes", [])
                if (node["status"], node["state"]) == ("alive", "ready")}

    def wait_for_scaler(self) -> None:
        wait("a scaler acts", lambda: self.status()["servers"]["wanted"] is not None)
        wait("the scaler answers", lambda: "days" in self.entry.ask("/v1/costs"))

    def play(self, players: int, think: str = "1s", ramp: str = "1s") -> subprocess.Popen[bytes]:
        self.loads.append(subprocess.Popen(
            [BINARY, "load", "ramp", "--url", f"ws://{self.entry.address('players')}", "--players", f"1-{players}",
             "--duration", ramp, "--plateau", "30m", "--think", think], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        return self.loads[-1]

    def launched(self) -> dict[str, int]:
        """The process ids of the servers that this cluster's scalers launched. They outlive a scaler."""
        servers = {}
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                log = (process / "fd" / "2").readlink()
                if log.is_relative_to(self.folder) and log.parent.name == "servers":
                    servers[log.stem] = int(process.name)
        return servers

    def send_signal(self, name: str, number: signal.Signals) -> None:
        os.kill(self.nodes[name].process.pid if name in self.nodes else self.launched()[name], number)
