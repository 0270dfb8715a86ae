"""A copy of packaging/compose on the engine of Tests/System/Engines/with-docker."""

import json
import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import results
from support.paths import ROOT
from support.waiting import wait

SECONDS_MAX = 240


class Failed(Exception):
    """A command failed."""


def shell(script: str) -> str:
    done = subprocess.run(
        ["bash", "-euo", "pipefail", "-c", script], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if done.returncode:
        raise Failed(f"{script}\nended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


def documented(name: str) -> str:
    """Runs a block of commands of docs/deploying.md."""
    start = time.monotonic()
    output = shell(results.documented(name))
    print(f"compose: ran {name} ({time.monotonic() - start:.0f} s)")
    return output


def wait_until(what: str, holds: Callable[[], object]) -> None:
    """A command that fails counts as "not yet", because the container that it asks may be starting."""
    start = time.monotonic()
    wait(what, holds, SECONDS_MAX, pause=0.5, tolerated=(Failed,))
    print(f"compose: {what} ({time.monotonic() - start:.0f} s)")


def prepare(work: Path, archive: str, tools: Path) -> str:
    """Copies the project, enters its folder and loads the images. Returns the name of hokmd's image."""
    for name in ("compose", "monitoring"):
        shutil.copytree(
            ROOT / "packaging" / name, work / name, ignore=shutil.ignore_patterns("tls", "hokmd.backup"))
    os.chdir(work / "compose")
    shell("chmod -R a+rX ..")
    plugins = work / "client/cli-plugins"
    plugins.mkdir(parents=True)
    (plugins / "docker-compose").symlink_to(next(p for p in tools.rglob("docker-compose") if p.is_file()))
    os.environ["DOCKER_CONFIG"] = str(plugins.parent)
    os.environ["DOCKER_SOCKET"] = os.environ["DOCKER_HOST"].removeprefix("unix://")
    image = shell(f"docker load --quiet --input '{archive}'").split()[-1]
    # The test has no registry. Debian's Prometheus runs with the user and the paths of the official
    # image. Debian has no Grafana, so only its settings are checked.
    Path("compose.override.yaml").write_text(json.dumps({"services": {
        "prometheus": {
            "image": image, "user": "65534:65534", "working_dir": "/tmp", "tmpfs": ["/tmp:mode=1777"],
            "healthcheck": {"disable": True}, "volumes": [f"{tools}/prometheus/usr/bin:/opt:ro"],
            "entrypoint": ["/opt/prometheus", "--config.file=/etc/prometheus/prometheus.yml",
                           "--storage.tsdb.path=/tmp/data"]},
        "grafana": {"image": image, "user": "472:0", "working_dir": "/", "profiles": ["absent"]}}}))
    return image


def edit(path: str, pattern: str, replacement: str) -> None:
    text, count = re.subn(pattern, replacement, Path(path).read_text())
    assert count, f"{path} has no {pattern}"
    Path(f"{path}.new").write_text(text)
    os.chmod(f"{path}.new", 0o644)
    os.rename(f"{path}.new", path)


def status() -> dict[str, Any]:
    return json.loads(shell("docker exec hokmd-scaler-1 hokmd status --json"))


def servers() -> set[str]:
    """The node names of the running server containers."""
    return set(shell("""docker ps --filter label=hokmd.instance --format '{{.Label "hokmd.instance"}}'""").split())


def is_settled(count: int) -> bool:
    """Whether exactly so many containers serve, the other nodes vote, and each room has its copy."""
    now = status()
    view, rooms = now["view"], now["rooms"]
    return bool(
        view and now["quorum"] and len(view["serving"]) == count and set(view["serving"]) == servers()
        and {"balancer-1", "balancer-2", "scaler"} <= set(view["voters"])
        and rooms["unreplicated"] == rooms["paused"] == 0)


def crash(container: str) -> None:
    """`docker kill` would count as a wanted stop, on which no restart policy acts."""
    pid = int(shell(f"docker inspect --format '{{{{.State.Pid}}}}' {container}"))
    assert pid > 1, f"{container} does not run"
    os.kill(pid, 9)


def prometheus(path: str) -> dict[str, Any]:
    return json.loads(shell(f"curl -fsSg -m 30 'http://127.0.0.1:9090/api/v1/{path}'"))["data"]


def logs() -> str:
    return shell("""
        docker ps --all
        for name in $(docker ps --all --format '{{.Names}}'); do
            echo "--- $name"
            docker logs --tail 60 "$name" 2>&1 || true
        done""")
