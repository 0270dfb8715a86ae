"""The repository and the program under test."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
FIXTURES = ROOT / "Tests/Fixtures"
DEBUG_BINARY = str(ROOT / ".build/debug/hokmd")
BINARY = os.path.abspath(os.environ.get("BINARY") or DEBUG_BINARY)
