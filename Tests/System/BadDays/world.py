"""The folder, the site and the nodes of one test."""

import contextlib
import os
import re
import shutil
import socket
import sqlite3
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

from support.keys import make_cluster_key
from support.nodes import BareNode, agree
from support.paths import BINARY
from support.tokens import Signer, write_keys
from support.waiting import PATIENCE, wait
from support.webhook import Site, make_webhook_secret

IN_NAMESPACES = "BAD_DAYS_IN_NAMESPACES"
DAY = 86_400


class NeedsNamespaces(Exception):
    """The test can't run on this machine."""


class SiteNode(BareNode):
    """A node of mode `all`. `settings` are its options; one with the value None is left out."""

    def __init__(self, world, name, settings):
        super().__init__(world.folder, name, "all")
        self.state = world.folder / name
        self.program = BINARY
        self.settings = {
            "dry-run": "true", "name": name, "state-dir": self.state, "key-file": "cluster.key", "bot-think": 0,
            "auth-keys-file": "keys.json", "auth": "optional", "webhook-secret-file": "webhook.secret",
            "webhook-url": f"http://127.0.0.1:{world.site.server_port}/", **settings}
        self.environment["XDG_RUNTIME_DIR"] = str(world.folder)

    def options(self):
        settings = {"mode": self.mode, **self.settings, **{port: self.address(port) for port in self.ports}}
        return [f"--{name}={value}" for name, value in settings.items() if value is not None]

    def run(self):
        self.start(self.program).wait_until("it is ready", self.is_ready)
        return self

    def refusal(self, settings=None):
        """Starts once with other settings. Returns the last line of that start, which must fail."""
        usual, self.settings = self.settings, self.settings | (settings or {})
        process = self.spawn(BINARY)
        self.settings = usual
        wait("the start ends", lambda: process.poll() is not None or " listening " in process.text())
        assert process.poll() in (69, 78), f"the node has started with {settings}"
        return process.text().splitlines()[-1]

    def preload(self, name, **variables):
        """The next starts load the C file of this name."""
        library = self.folder / f"{name}.so"
        if not library.exists():
            subprocess.run(["clang", "-shared", "-fPIC", "-o", library, Path(__file__).with_name(f"{name}.c")],
                           check=True)
        libraries = " ".join({str(library), *self.environment.get("LD_PRELOAD", "").split()})
        self.environment |= {key: str(value) for key, value in {"LD_PRELOAD": libraries, **variables}.items()}

    def shift_clock(self, seconds):
        """The first call must come before a start."""
        file = self.folder / f"{self.name}.shift"
        with file.open("r+b" if file.exists() else "wb") as shift:
            shift.write(struct.pack("q", int(seconds)))
        self.preload("clock", CLOCK_FILE=file)

    def order(self, match):
        order = {"seats": [{"user": "u1"}, *[{"bot": "easy"}] * 3], "ref": f"<{match}>".ljust(900, ".")}
        return self.request(f"/v1/matches/{match}", order, "PUT")

    def finish(self, prefix, count):
        """Orders and cancels matches, which gives each a result. Returns their IDs."""
        matches = [f"{prefix}-{number:03}" for number in range(count)]
        for match in matches:
            wait(f"{match} is ordered", lambda match=match: self.order(match)[0] in (200, 201))
            self.cancel(match)
        return matches

    def cancel(self, match):
        wait(f"{match} is cancelled", lambda: self.request(f"/v1/matches/{match}", method="DELETE")[0] == 200)

    def results(self):
        """The IDs of the results that the store's primary lists."""
        found, cursor = set(), ""
        while cursor is not None:
            page = wait("the results are listed", lambda cursor=cursor: self.get(f"/v1/matches?cursor={cursor}"))
            found |= {match["id"] for match in page["matches"]}
            cursor = page["cursor"]
        return found

    def stored_results(self):
        """The IDs of the results on this node's own disk. The node must have ended."""
        with contextlib.closing(sqlite3.connect(self.state / "store.db")) as database:
            return {key for key, in database.execute("SELECT key FROM entries WHERE event = 'match.ended'")}

    def wait_for_backlog(self, count):
        wait(f"{count} undelivered events", lambda: (self.get("/v1/webhooks") or {}).get("undelivered") == count)

    def alarms(self):
        return " ".join(alarm["text"] for alarm in self.get("/v1/status")["alarms"])

    def wait_for_alarm(self, text):
        wait(f"an alarm with: {text}", lambda: text in self.alarms(), details=self.alarms)

    def follow_advice(self, alarm, expected):
        """Waits until this alarm has the command `hokmd EXPECTED`, and runs that as it is printed."""
        def advised():
            todos = [each["todo"] for each in self.get("/v1/status")["alarms"] if each["name"] == alarm]
            return todos and all(re.findall("`hokmd ([^`]*)`", todo) == [expected] for todo in todos)
        wait(f"{alarm} advises: {expected}", advised, details=self.alarms)
        words = [BINARY, *expected.split(), "--admin", self.admin_address]
        # A recovery is refused during the first seconds without a quorum.
        wait(f"{expected} succeeds", lambda: not subprocess.run(words, check=False, timeout=PATIENCE).returncode,
             pause=1)

    def wait_for_log(self, text):
        self.process.wait_until(f"it logs: {text}", lambda: text in self.process.text())

    def webhooks(self, *words):
        return subprocess.check_output([BINARY, "webhooks", *words, "--admin", self.admin_address], text=True,
                                       timeout=PATIENCE)

    def recover_store(self):
        """Lets a single node continue from a disk that was rolled back."""
        assert self.request("/v1/matches")[0] == 503
        subprocess.run([BINARY, "recover", "--lost", self.name, "--admin", self.admin_address], check=True,
                       stdout=subprocess.DEVNULL, timeout=PATIENCE)

    def former_files(self):
        return sorted(path.name for path in self.state.glob("*.old*"))


class World:
    def __init__(self, folder, cleanup):
        self.folder, self.cleanup, self.nodes = folder, cleanup, []
        self.site = cleanup.enter_context(Site())
        cleanup.callback(self.site.shutdown)
        make_cluster_key(BINARY, folder)
        self.signer = Signer("HS256")
        write_keys(folder / "keys.json", [self.signer])
        make_webhook_secret(folder)

    def node(self, settings=None):
        self.nodes.append(SiteNode(self, f"a{len(self.nodes) + 1}", settings or {}))
        return self.nodes[-1]

    def run_cluster(self):
        """Starts all nodes as one cluster."""
        for node in self.nodes:
            node.settings["bootstrap-expect"] = len(self.nodes)
            if node is not self.nodes[0]:
                node.settings["join"] = self.nodes[0].address("gossip")
            node.start(node.program)
        wait("all nodes are ready", lambda: agree(self.nodes))

    def mount_small_disk(self, node):
        require_namespaces()
        node.state.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m,mode=700", "tmpfs", node.state], check=True)
        self.cleanup.callback(subprocess.run, ["umount", node.state], check=True)


def require_namespaces():
    if IN_NAMESPACES not in os.environ:
        raise NeedsNamespaces


def set_host_name(name):
    require_namespaces()
    socket.sethostname(name)


@contextlib.contextmanager
def new_world():
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as cleanup:
        world = World(Path(folder), cleanup)
        try:
            yield world
        except Exception:
            for node in world.nodes:
                print(f"--- {node.name}\n{node.text()[-3000:] if node.process else ''}", file=sys.stderr)
                if node.process and "KEPT_LOGS" in os.environ:
                    shutil.copy(node.log, os.environ["KEPT_LOGS"])
            raise
        finally:
            for node in world.nodes:
                node.kill()
