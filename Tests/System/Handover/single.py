"""Checks of a balancer that runs alone, without TLS and state directory."""

import os
import pathlib
import re
import socket
import subprocess
from collections.abc import Sequence

from balancers import upgrade
from support.nodes import BareNode
from support.paths import FIXTURES
from support.processes import Process
from support.waiting import PATIENCE, wait
from support.wire import Client

NOBODY = 65534


def listening_sockets() -> str:
    return "\n".join(re.findall(r"(?m)^.* 00010000 .*$", pathlib.Path("/proc/net/unix").read_text(errors="replace")))


class Single(BareNode):
    """`prefix` is a command that runs the program."""

    def __init__(self, program: str, folder: str, prefix: Sequence[str] = ()) -> None:
        name, self.prefix = f"single-{os.urandom(6).hex()}", prefix
        self.configuration = pathlib.Path(f"{folder}/{name}.yaml")
        self.configuration.write_text("echo: true")
        super().__init__(folder, name, "balancer",
                         flags=["--config", self.configuration, "--key-file", f"{folder}/cluster.key"])
        self.start(program)

    def launch(self, words: Sequence[object]) -> Process:
        return super().launch([*self.prefix, *words])


def check_plain(program: str, folder: str) -> str:
    """The new process has the new configuration. A client that does not move gets 1012."""
    old = Single(program, folder)
    client = Client(old.ports["players"], None, "/v1/echo")
    old.configuration.write_text("log-format: json\ntls-own-records: false")
    code, answer = upgrade(program, "--name", old.name, "--timeout", f"{PATIENCE}s")
    assert code == 0 and "1 connection to move" in answer, answer + old.log.read_text()
    client.echo()
    assert client.close_code() == 1012 and old.process.wait(PATIENCE) == 0
    wait("the new log format", lambda: '"took over"' in old.log.read_text())
    return answer.split(": ")[1].strip()


def check_preloaded(program: str, folder: str) -> str:
    """Only a program with a static Swift runtime, as in the package, can lose its arguments."""
    source, library = FIXTURES / "Faults/surroundings.c", f"{folder}/faults.so"
    subprocess.run(["clang", "-shared", "-fPIC", "-o", library, source], check=True)
    pathlib.Path(f"{folder}/setenv").touch()
    old = Single(program, folder, ["env", f"LD_PRELOAD={library}", f"FAULTS={folder}", "HOKMD_PLAYERS=127.0.0.1:0"])
    code, answer = upgrade(program, "--name", old.name, "--timeout", f"{PATIENCE}s")
    assert code == 0 and old.log.read_text().count(f"starting mode=balancer node={old.name}") == 2, answer
    return "both processes had their arguments, although a preloaded library called setenv"


def check_refusals(program: str, folder: str) -> str:
    isolated = ["unshare", "--pid", "--kill-child"]
    if os.geteuid() != 0 or subprocess.run([*isolated, "true"], check=False).returncode != 0:
        print("skipped: two refusals need root and namespaces", flush=True)
        return "the refusals of process 1 and of another user were not checked"
    first = Single(program, folder, isolated)
    done = subprocess.run(
        ["nsenter", f"--pid=/proc/{first.process.pid}/ns/pid_for_children", program, "upgrade", "--name", first.name],
        capture_output=True, text=True, check=False, timeout=PATIENCE)
    assert done.returncode == 69 and "replace the container" in done.stderr, done
    name = re.search(rf"hokmd/1/{first.name}/\w+", listening_sockets())[0]
    with socket.socket(socket.AF_UNIX) as stranger:
        stranger.settimeout(PATIENCE)
        os.seteuid(NOBODY)
        try:
            stranger.connect(f"\0{name}")
        finally:
            os.seteuid(0)
        assert b"only root and the balancer's user" in stranger.recv(200)
    return "process 1 refuses, and another user is refused"
