"""Runs schemathesis against a node that this script starts."""

import os
import subprocess
import sys
from pathlib import Path

from site_node import site_node

from support.paths import ROOT

with site_node("--auth", "optional") as node:
    subprocess.run([
        Path(sys.executable).with_name("schemathesis"), "--config-file", Path(__file__).with_name("schemathesis.toml"),
        "run", ROOT / "schemas/openapi.yaml", "--url", f"http://{node.admin_address}",
        "--header", f"Authorization: Bearer {node.token}", "--max-examples", os.environ.get("EXAMPLES", "10"),
        "--seed", os.environ.get("SEED", "1"),
    ], cwd=node.folder, env={"PYTHONHASHSEED": "0"}, check=True)
print("generated: schemathesis has found nothing")
