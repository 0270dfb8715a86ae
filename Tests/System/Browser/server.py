"""The server under test: the built binary on ports of its own choice, or one that runs already."""

import os
import signal
import subprocess
import tempfile
import urllib.request

from sources import serve_sources
from support.nodes import BareNode

STOP_SECONDS = 10
BOT_THINK = ["--bot-think", os.environ.get("BOT_THINK", "0")]


def page_url(node: BareNode) -> str:
    url = f"http://{node.address('players')}"
    return serve_sources(url) if os.environ.get("SOURCES") else url


class Server:
    def __init__(self, binary: str) -> None:
        self.binary = os.path.abspath(binary)
        self.process = None
        self.url = os.environ.get("HOKM_URL")
        if self.url:
            return
        self.folder = tempfile.TemporaryDirectory(prefix="hokmd-browser-")
        node = BareNode(self.folder.name, "node", "all", flags=["--dry-run", *BOT_THINK])
        self.process = node.start(self.binary)
        self.url = page_url(node)

    def get(self, path, headers=None):
        """Status, headers and body; errors of HTTP are answers too."""
        request = urllib.request.Request(self.url + path, headers=headers or {})
        try:
            with urllib.request.urlopen(request, timeout=10) as answer:
                return answer.status, answer.headers, answer.read()
        except urllib.error.HTTPError as error:
            return error.code, error.headers, error.read()

    def stop(self):
        """Ends the process that was started here; its exit code, None where there is none."""
        if self.process is None:
            return None
        self.process.send_signal(signal.SIGTERM)
        try:
            self.process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self.process.end()
        return self.process.returncode
