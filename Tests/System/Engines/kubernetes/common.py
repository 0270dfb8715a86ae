"""What the tests of the Kubernetes files share."""

import contextlib
import json
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import yaml
from support import waiting
from support.load import OUT_OF_REACH
from support.paths import BINARY, ROOT

CHART = ROOT / "packaging/helm"
KUSTOMIZE = ROOT / "packaging/kubernetes"
SECONDS_MAX = 300
BEGAN = time.monotonic()

# Kubernetes objects by "KIND/NAME".
Objects = dict[str, Any]


class CommandError(Exception):
    """A command ended with an exit code other than 0."""


def run(*words: str | Path, stdin: str = "") -> str:
    done = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
    if done.returncode != 0:
        raise CommandError(f"{' '.join(map(str, words))}:\n{done.stdout}{done.stderr}")
    return done.stdout


def refusal(*words: str | Path) -> str:
    """The output of a command that must fail."""
    try:
        run(*words)
    except CommandError as error:
        return str(error).partition("\n")[2]
    raise AssertionError(f"succeeded: {words}")


def passed(what: str) -> None:
    print(f"ok {time.monotonic() - BEGAN:4.0f} s  {what}", flush=True)


def wait(what: str, condition: Callable[[], object]) -> None:
    """Polls until the condition holds. A command that fails counts as "not yet"."""
    waiting.wait(what, condition, SECONDS_MAX, pause=0.5, tolerated=(CommandError,))
    passed(what)


def parse(text: str) -> Objects:
    return {f"{item['kind']}/{item['metadata']['name']}": item for item in yaml.safe_load_all(text) if item}


def kustomize(folder: str, *components: str) -> Objects:
    """Renders a folder as a user's own overlay would."""
    with tempfile.TemporaryDirectory() as overlay:
        way = os.path.relpath(KUSTOMIZE, overlay)
        Path(overlay, "kustomization.yaml").write_text(json.dumps({
            "namespace": "hokmd", "resources": [f"{way}/{folder}"],
            "components": [f"{way}/components/{name}" for name in components]}))
        return parse(run("kubectl", "kustomize", overlay))


def call_admin(address: str, secret: Path, path: str, *flags: str) -> str:
    """Calls a pod's admin port with curl. `secret` is a folder with the files of the Secret."""
    return run("curl", "-fsS", "--max-time", "20", "--noproxy", "*", "--cacert", secret / "tls.crt",
               "--resolve", f"hokmd:7801:{address}", "--oauth2-bearer", (secret / "admin.token").read_text().strip(),
               *flags, f"https://hokmd:7801{path}")


def metric(address: str, secret: Path, name: str) -> float:
    """Scrapes a pod as the PodMonitor does."""
    text = call_admin(address, secret, "/metrics")
    return sum(float(line.split()[-1]) for line in text.splitlines() if line.startswith(f"{name} "))


@contextlib.contextmanager
def playing(address: str, *flags: str) -> Iterator[None]:
    """Lets 40 players play during the block. `hokmd load` fails if a move or a room is lost."""
    words = [BINARY, "load", "burst", "--size", "40", "--duration", "30m", "--url", f"ws://{address}", *flags]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as load:
        try:
            yield
            assert load.poll() is None, load.communicate()[0]
            load.send_signal(signal.SIGINT)
            report = load.communicate(timeout=SECONDS_MAX)[0]
            assert load.returncode == 0 and OUT_OF_REACH not in report, report
            totals = [line for line in report.splitlines() if line.startswith(("moves ", "lost ", "closed "))]
            passed(" ".join("; ".join(totals).split()))
        finally:
            load.kill()
