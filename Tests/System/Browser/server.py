"""The server under test: the built binary on ports of its own choice, or one that runs already."""

import os
import re
import signal
import subprocess
import tempfile
import threading
import urllib.request
from collections.abc import Sequence
from pathlib import Path

from sources import serve_sources

ROOT = Path(__file__).resolve().parents[3]
DEBUG_BINARY = str(ROOT / ".build" / "debug" / "hokmd")
START_SECONDS = 60
STOP_SECONDS = 10
ADDRESS = re.compile(r" (\w+)=(127\.0\.0\.1:\d+)")


class Server:
    def __init__(self, binary: str, mode: str = "all", options: Sequence[str] = ("--dry-run",)) -> None:
        self.binary = os.path.abspath(binary)
        self.ports = {"gossip", "admin"} | (set() if mode == "server" else {"players"})
        self.addresses: dict[str, str] = {}
        self.process = None
        self.lines = []
        self.url = os.environ.get("HOKM_URL") if mode == "all" else None
        if self.url:
            return
        self.folder = tempfile.TemporaryDirectory(prefix="hokmd-browser-")
        self.ready = threading.Event()
        self.process = subprocess.Popen(
            [self.binary, "--mode", mode, "--bot-think", os.environ.get("BOT_THINK", "0"), *options,
             *(word for port in self.ports | {"link"} for word in (f"--{port}", "127.0.0.1:0"))],
            cwd=self.folder.name, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        threading.Thread(target=self.read, daemon=True).start()
        if not self.ready.wait(START_SECONDS) or not self.ports <= self.addresses.keys():
            self.stop()
            raise SystemExit("the server did not start:\n" + "".join(self.lines))
        if "players" in self.ports:
            url = f"http://{self.addresses['players']}"
            self.url = serve_sources(url) if os.environ.get("SOURCES") else url

    def read(self):
        for line in self.process.stdout:
            self.lines.append(line)
            if " listening " in line:
                self.addresses.update(ADDRESS.findall(line))
            if self.ports <= self.addresses.keys():
                self.ready.set()
        self.ready.set()

    def get(self, path, headers=None):
        """Status, headers and body; errors of HTTP are answers too."""
        request = urllib.request.Request(self.url + path, headers=headers or {})
        try:
            with urllib.request.urlopen(request, timeout=10) as answer:
                return answer.status, answer.headers, answer.read()
        except urllib.error.HTTPError as error:
            return error.code, error.headers, error.read()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def stop(self):
        """Ends the process that was started here; its exit code, None where there is none."""
        if self.process is None:
            return None
        self.process.send_signal(signal.SIGTERM)
        try:
            self.process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self.kill()
        return self.process.returncode
