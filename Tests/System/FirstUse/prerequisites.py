"""Checks the first line that make prints on a machine that lacks something. Scripts stand in for its programs."""

import shutil
import subprocess
import tempfile
from pathlib import Path

REAL = ("make", "bash", "dirname", "cksum", "env", "sed", "sort", "xargs", "echo")
COMPLETE = {
    "swift": "echo 'Swift version 6.3.1 (swift-6.3.1-RELEASE)'",
    "dpkg-query": "echo install ok installed",
    "id": "echo 0",
    "apt-get": "exit 100",
}
NO_SODIUM = {"dpkg-query": '[ "$4" = libsodium-dev ] || echo install ok installed'}
NO_ROOT = {"id": "echo 1000", "sudo": "exit 1"}
BUILDS = ("run", "test", "check", "check-release", "deb", "lint", "simulate", "ci")
# The targets, the programs that differ from a complete machine's (None: absent), and parts of the first line.
CASES: list[tuple[tuple[str, ...], dict[str, str | None], list[str]]] = [
    (BUILDS, {"swift": None}, ["Swift is missing", "https://www.swift.org/install"]),
    (BUILDS, {"swift": "echo 'Swift version 5.10.1 (x)'"}, ["Swift 5.10.1 is too old", "install Swift 6.3"]),
    (("run", "test"), {**NO_SODIUM, **NO_ROOT}, ["as root", "apt-get install libsodium-dev"]),
    (("run", "test"), {**NO_SODIUM}, ["apt-get installs them now: libsodium-dev"]),
    (("run",), {**NO_SODIUM, "swift": "exit 127"}, ["apt-get installs them now"]),
    (("run",), {**NO_SODIUM, "swift": "echo 'Swift version 6.10 (x)'"}, ["apt-get installs them now"]),
    (("run",), {"dpkg-query": None}, ["pkg-config is missing", "install this system's"]),
    (("run",), {"dpkg-query": None, "pkg-config": '[ "$2" != libsodium ]'}, ["headers of libsodium", "libsodium-dev"]),
    (("ci", "check-release"), {**NO_ROOT}, ["root is missing", "sudo"]),
    (("check-release",), {}, ["micromamba is missing", "https://"]),
]


def machine(folder: Path, scripts: dict[str, str | None]) -> Path:
    """Returns a folder that serves as the whole PATH."""
    path = Path(tempfile.mkdtemp(dir=folder))
    for name in REAL:
        (path / name).symlink_to(str(shutil.which(name)))
    for name, script in scripts.items():
        if script is not None:
            (path / name).write_text(f"#!/bin/sh\n{script}\n")
            (path / name).chmod(0o755)
    return path


def check(root: Path, folder: Path) -> None:
    for targets, differences, parts in CASES:
        environment = {"PATH": str(machine(folder, {**COMPLETE, **differences}))}
        for target in targets:
            done = subprocess.run(
                ["make", target], cwd=root, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
            )
            first = done.stdout.partition("\n")[0]
            assert done.returncode != 0 and all(part in first for part in parts), (target, differences, done.stdout)
    print("first use: the first line names a missing toolchain, library or root, and how to get it")
