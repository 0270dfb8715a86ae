"""A cluster of real processes on loopback, with players, for the dashboard to show."""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, Self

ROOT = Path(__file__).resolve().parents[3]
BINARY = Path(os.environ.get("BINARY", ROOT / ".build" / "debug" / "hokmd")).resolve()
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


def wait(what: str, condition: Callable[[], Any]) -> Any:
    """Returns the first true value of `condition`."""
    deadline = time.monotonic() + PATIENCE
    while not (value := condition()):
        assert time.monotonic() < deadline, f"not within {PATIENCE:.0f} s: {what}"
        time.sleep(0.1)
    return value


class Node:
    """A node whose name tells its mode: b1, s1, sc1. It keeps its ports and state over a restart."""

    def __init__(self, folder: Path, name: str, flags: list[str]) -> None:
        self.name, self.flags, self.folder = name, flags, folder
        self.mode = MODES[name.rstrip("0123456789")]
        self.log = folder / f"{name}.log"
        ports = ["gossip", "link", "admin"] + ["players"] * (self.mode == "balancer")
        self.addresses = dict.fromkeys(ports, "127.0.0.1:0")

    def start(self) -> None:
        words = [str(self.folder / "hokmd"), "--mode", self.mode, "--name", self.name, *self.flags]
        words += ["--state-dir", str(self.folder / self.name), "--audit-log", str(self.folder / f"{self.name}.audit")]
        words += [f"--{port}={address}" for port, address in self.addresses.items()]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(words, stdout=log, stderr=log, env={"PATH": os.environ["PATH"]})
        wait(f"{self.name} listens", self._listens)
        self.url = f"http://{self.addresses['admin']}"

    def _listens(self) -> bool:
        assert self.process.poll() is None, f"{self.name} ended:\n{self.log.read_text()}"
        lines = "".join(re.findall(r" listening .*\n", self.log.read_text()))
        found = dict(re.findall(r" (gossip|link|admin|players)=(127\.0\.0\.1:\d+)", lines))
        self.addresses |= found
        return self.addresses.keys() - {"link"} <= found.keys()

    def ask(self, path: str, body: dict[str, str] | None = None) -> dict[str, Any]:
        """The JSON of an answer or a refusal. A request with a body is a POST."""
        data = json.dumps(body).encode() if body else None
        request = urllib.request.Request(self.url + path, data, {"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
                return json.load(answer)
        except urllib.error.HTTPError as refusal:
            return json.load(refusal)

    def audit_lines(self) -> list[str]:
        return (self.folder / f"{self.name}.audit").read_text().splitlines()

    def stop(self, how: signal.Signals = signal.SIGKILL) -> None:
        self.process.send_signal(how)
        self.process.wait(PATIENCE)


class Cluster:
    """Ends all of its processes on exit. The first node is the `entry`, which players and pages use."""

    def __init__(self, binary: Path = BINARY, seats: int = 150) -> None:
        self._temporary = tempfile.TemporaryDirectory(prefix="hokmd-dashboard-", ignore_cleanup_errors=True)
        self.folder = Path(self._temporary.name)
        self.seats = seats
        self.nodes: dict[str, Node] = {}
        self.loads: list[subprocess.Popen[bytes]] = []
        self.install(binary)
        self.key_file = self.write("cluster.key", subprocess.check_output([binary, "keygen"], text=True))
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
        subprocess.run([sys.executable, ROOT / "Tests" / "Fixtures" / "History" / "generate.py", self.folder / scaler,
                        f"--days={days}", f"--peak={peak}", f"--seats={self.seats}"], check=True)

    def start(self, names: str, *flags: str) -> None:
        """Starts the nodes, and waits until they are ready."""
        for name in names.split():
            words = [*flags, "--key-file", self.key_file, "--zone", "abc"[len(self.nodes) % 3]]
            words += ["--join", self.entry.addresses["gossip"]] if self.nodes else []
            if name.startswith("sc"):
                words += ["--policy", str(self.folder / "policy.yaml")]
                # A scaler that found no server would launch one.
                wait("the servers are ready", lambda: self.nodes.keys() <= self.ready().keys())
            self.nodes[name] = Node(self.folder, name, words)
            self.nodes[name].start()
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
            [BINARY, "load", "ramp", "--url", f"ws://{self.entry.addresses['players']}", "--players", f"1-{players}",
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
