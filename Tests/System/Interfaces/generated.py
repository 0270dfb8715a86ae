"""Runs schemathesis against a node that this script starts."""

import os
import subprocess
import sys
from pathlib import Path

from site_node import site_node

from support.paths import ROOT

HERE = Path(__file__).resolve().parent
examples = os.environ.get("EXAMPLES")
# Chains of requests depend on the node's answers, so they differ from run to run.
phases = "examples,coverage,fuzzing" + ",stateful" * bool(examples)

with site_node("--auth", "optional") as node:
    subprocess.run([
        Path(sys.executable).with_name("schemathesis"), "--config-file", HERE / "schemathesis.toml",
        "run", ROOT / "schemas/openapi.yaml", "--url", f"http://{node.admin_address}",
        "--header", f"Authorization: Bearer {node.token}", "--phases", phases, "--max-examples", examples or "10",
        "--seed", os.environ.get("SEED", "1"),
    ], cwd=node.folder, env={"PYTHONHASHSEED": "0", "PYTHONPATH": str(HERE)}, check=True)
print("generated: schemathesis has found nothing")
