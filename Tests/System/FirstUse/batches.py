"""Checks that the package's compiler settings accept a C struct whichever file of a batch uses it first."""

import itertools
import json
import subprocess
from pathlib import Path

# Both modules include <time.h>, so each has a definition of `timespec`.
MODULES = ("Glibc", "CSodium")
FLAGS = {
    "enableUpcomingFeature": "-enable-upcoming-feature",
    "enableExperimentalFeature": "-enable-experimental-feature",
}


def features(root: Path, folder: Path) -> list[str]:
    """The flags for the language features that any target switches on."""
    command = ["swift", "package", "--scratch-path", folder / "manifest", "dump-package"]
    targets = json.loads(subprocess.check_output(command, cwd=root))["targets"]
    kinds = [kind for target in targets for setting in target["settings"] for kind in setting["kind"].items()]
    found = {(FLAGS[kind], value["_0"]) for kind, value in kinds if kind in FLAGS}
    assert found, "no language feature was found in the manifest"
    return [word for pair in sorted(found) for word in pair]


def check(root: Path, folder: Path) -> None:
    files = [folder / f"Uses{module}.swift" for module in MODULES]
    for module, file in zip(MODULES, files, strict=True):
        file.write_text(f"import {module}\nfunc secondsOf{module}() -> Int {{ timespec().tv_sec }}\n")
    command = ["swiftc", "-typecheck", "-whole-module-optimization", "-I", root / "Sources/Base/CSodium"]
    command += features(root, folder)
    for order in itertools.permutations(files):
        subprocess.run([*command, *order], check=True)
    print("first use: files that share a C struct compile in any order")
