"""The packages of earlier releases."""

import subprocess
from collections.abc import Sequence


def unpack(package: str, folder: str) -> str:
    """Extracts a release's package, and returns the path of its program."""
    subprocess.run(["dpkg-deb", "-x", package, folder], check=True)
    return f"{folder}/usr/bin/hokmd"


def release(program: str) -> str:
    return subprocess.check_output([program, "--version"], text=True).strip()


def compatible(program: str, packages: Sequence[str]) -> list[str]:
    """The packages whose nodes form a cluster with the program's: of its minor release, and the one before."""
    def numbers(version: str) -> list[int]:
        return [int(part) for part in version.split(".")[:2]]

    major, minor = numbers(release(program))
    return [package for package in packages
            if numbers(subprocess.check_output(["dpkg-deb", "--field", package, "Version"], text=True))
            in ([major, minor], [major, minor - 1])]


def previous(program: str, packages: Sequence[str]) -> list[str]:
    """The compatible packages, for a test that needs one."""
    return expected(compatible(program, packages), "the previous release")


def expected(packages: list[str], what: str) -> list[str]:
    """Returns the packages. If there are none, it prints the line by which Tests/step detects a skipped test."""
    if not packages:
        print(f"skipped: there is no package of {what}", flush=True)
    return packages
