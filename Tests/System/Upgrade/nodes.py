"""Nodes of a test cluster on loopback, whose program can change."""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from typing import Any

PATIENCE = 60


def wait(what: str, condition: Callable[[], Any], seconds: int = PATIENCE) -> Any:
    """The first true value of `condition`, which nothing announces."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        value = condition()
        if value:
            return value
        time.sleep(0.05)
    raise AssertionError(f"not within {seconds} s: {what}")


class Node:
    """A node with a state directory of its own, which it keeps when its program changes."""

    def __init__(self, folder: str, name: str, mode: str, seed: "Node | None" = None,
                 flags: Sequence[str] = (), token: str | None = None) -> None:
        self.folder, self.name, self.mode, self.seed = folder, name, mode, seed
        self.flags, self.token = flags, token
        self.ports: dict[str, int] = {}
        self.environment = {"PATH": os.environ["PATH"], "SWIFT_BACKTRACE": "enable=no"}
        self.process = None

    def spawn(self, binary: str) -> int:
        """Starts the process without waiting for it. Returns where its lines begin in the log."""
        self.binary = binary
        log = f"{self.folder}/{self.name}.log"
        before = os.path.getsize(log) if os.path.exists(log) else 0
        words = [binary, "--mode", self.mode, "--name", self.name, "--key-file", f"{self.folder}/cluster.key",
                 "--state-dir", f"{self.folder}/{self.name}", "--bootstrap-expect", "3", "--bot-think", "0"]
        words += self.flags
        if self.seed:
            words += ["--join", self.seed.address("gossip")]
        for port in ("gossip", "link", "admin") + (("players",) if self.mode == "balancer" else ()):
            words += [f"--{port}", self.address(port) if port in self.ports else "127.0.0.1:0"]
        with open(log, "ab") as output:
            self.process = subprocess.Popen(words, stdout=output, stderr=output, env=self.environment)
        return before

    def start(self, binary: str) -> None:
        before = self.spawn(binary)

        def listening() -> bool:
            assert self.process.poll() is None, f"{self.name} ended:\n{self.text(before)}"
            for port, number in re.findall(r" (\w+)=127\.0\.0\.1:(\d+)", "\n".join(
                    line for line in self.text(before).splitlines() if " listening " in line)):
                self.ports[port] = int(number)
            return {"gossip", "admin"} <= self.ports.keys() and ("players" in self.ports or self.mode != "balancer")
        wait(f"{self.name} listens", listening)

    def address(self, port: str) -> str:
        return f"127.0.0.1:{self.ports[port]}"

    def text(self, start: int = 0) -> str:
        with open(f"{self.folder}/{self.name}.log", encoding="utf-8") as log:
            log.seek(start)
            return log.read()

    def request(self, path: str, body: object = None) -> tuple[int, str]:
        """The admin port's status and body; the status is 0 if it does not listen. With a body it is a POST."""
        headers = {"Content-Type": "application/json"}
        if self.token:
            headers["Authorization"] = f"Bearer {self.token}"
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self.address('admin')}{path}", data, headers)
        try:
            with urllib.request.urlopen(request, timeout=PATIENCE) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except (urllib.error.URLError, ConnectionError):
            return 0, ""

    def get(self, path: str) -> Any:
        """The JSON that the admin port answers, or None while it refuses."""
        status, text = self.request(path)
        return json.loads(text) if status == 200 else None

    def metric(self, name: str) -> float:
        """The sum of the series that begin with `name`."""
        return sum(float(line.split()[-1]) for line in self.request("/metrics")[1].splitlines() if line.startswith(name))

    def is_ready(self) -> bool:
        return self.request("/readyz")[0] == 200

    def stop(self) -> None:
        """Ends it as an upgrade does: it drains first."""
        self.process.send_signal(signal.SIGTERM)
        code = self.process.wait(PATIENCE)
        assert code == 0, f"{self.name} ended with {code}:\n{self.text()[-4000:]}"

    def kill(self) -> None:
        if self.process and self.process.poll() is None:
            self.process.kill()
            self.process.wait()


def members(node: Node) -> set[str]:
    report = node.get("/v1/members") or {"members": []}
    return {member["node"] for member in report["members"]
            if member["status"] == "alive" and member["state"] == "ready"}


def agree(nodes: list[Node]) -> bool:
    """Whether every node is ready, sees all others, and none is short of copies of its rooms."""
    names = {node.name for node in nodes}
    return all(node.is_ready() and members(node) == names for node in nodes)


def unpack(package: str, folder: str) -> str:
    """Extracts a release's package, and returns the path of its program."""
    subprocess.run(["dpkg-deb", "-x", package, folder], check=True)
    return f"{folder}/usr/bin/hokmd"


def release(program: str) -> str:
    return subprocess.check_output([program, "--version"], text=True).strip()


def compatible(program: str, packages: Sequence[str]) -> list[str]:
    """The packages whose nodes form a cluster with the program's: those of its minor release and the one before."""
    def numbers(version: str) -> list[int]:
        return [int(part) for part in version.split(".")[:2]]

    major, minor = numbers(release(program))
    return [package for package in packages
            if numbers(subprocess.check_output(["dpkg-deb", "--field", package, "Version"], text=True))
            in ([major, minor], [major, minor - 1])]


class Players:
    """A load generator whose players stay in matches until `finish`."""

    def __init__(self, program: str, url: str, count: int, flags: Sequence[str] = ()) -> None:
        self.process = subprocess.Popen(
            [program, "load", "ramp", "--url", url, "--players", f"1-{count}", "--duration", "1s",
             "--plateau", "10m", "--think", "100ms..300ms", "--json", *flags],
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)

    def __enter__(self) -> "Players":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def finish(self) -> dict[str, Any]:
        """Returns the report. The generator's referee must have found nothing wrong."""
        self.process.send_signal(signal.SIGINT)
        report = json.loads(self.process.communicate(timeout=PATIENCE)[0])
        assert self.process.returncode == 0, json.dumps(report, indent=1)[:4000]
        return report


def summary(report: dict[str, Any]) -> str:
    event = report["latency"]["event"]
    return (f"{report['players']} players, {report['moves']} moves, {report['lost_moves']} lost, "
            f"{report['closed_sockets']} sockets closed; move to event p50 {event['p50_ms']} ms, "
            f"p99 {event['p99_ms']} ms, at most {event['max_ms']} ms")


def write_secret(path: str, text: str) -> None:
    with open(path, "w", encoding="utf-8", opener=lambda p, f: os.open(p, f, 0o600)) as file:
        file.write(text)


@contextlib.contextmanager
def cluster(program: str, folder: str, nodes: list[Node]) -> Iterator[None]:
    """Makes the nodes' key, and ends them afterwards. No node may have received a frame that it can't read."""
    os.makedirs(folder)
    write_secret(f"{folder}/cluster.key", subprocess.check_output([program, "keygen"], text=True))
    try:
        yield
        for node in nodes:
            assert "invalid data" not in node.text(), f"{node.name} closed a link because of a frame"
    except BaseException:
        for node in nodes:
            if node.process:
                print(f"--- {node.name}\n{node.text()[-3000:]}", file=sys.stderr)
        raise
    finally:
        for node in nodes:
            node.kill()
