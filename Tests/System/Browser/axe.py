"""Checks a page's accessibility with axe-core, which is installed below .build on first use."""

import fcntl
import functools
import subprocess
import sys
from pathlib import Path

from selenium.webdriver import Chrome
from support.paths import ROOT

REQUIREMENTS = Path(__file__).resolve().with_name("requirements.txt")
TOOLS = ROOT / ".build" / "axe"
# A large page takes long on a busy machine.
CHECK_SECONDS = 120


@functools.cache
def source() -> str:
    TOOLS.parent.mkdir(exist_ok=True)
    installed = TOOLS / REQUIREMENTS.name
    # Several test programs can start at the same time.
    with TOOLS.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not installed.exists() or installed.read_text() != REQUIREMENTS.read_text():
            subprocess.run([sys.executable, "-m", "venv", "--clear", TOOLS], check=True)
            subprocess.run([TOOLS / "bin" / "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps",
                            "-r", REQUIREMENTS], check=True)
            installed.write_text(REQUIREMENTS.read_text())
    return next(TOOLS.glob("lib/*/site-packages/*/axe.min.js")).read_text()


def violations(driver: Chrome) -> list[str]:
    """Returns a line for each element of the current tab that breaks one of axe's default rules."""
    if not driver.execute_script("return 'axe' in globalThis"):
        driver.execute_cdp_cmd("Runtime.evaluate", {"expression": source()})
    driver.set_script_timeout(CHECK_SECONDS)
    return driver.execute_script("""
        return axe.run({ resultTypes: ["violations"], preload: false }).then(({ violations }) =>
          violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.target}: ${node.failureSummary}`)))""")
