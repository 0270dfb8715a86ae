"""WebKit and Firefox. They offer only standard WebDriver: a window instead of an emulated phone, a mouse instead of a
finger, and no console. Their windows always prefer reduced motion."""

import contextlib
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from selenium import webdriver
from selenium.webdriver.common.actions.action_builder import ActionBuilder
from selenium.webdriver.common.actions.pointer_input import PointerInput
from selenium.webdriver.firefox.service import Service
from selenium.webdriver.remote.webdriver import WebDriver

# The toolbars would keep the windows wider than a phone.
NARROW_GTK = "* { min-width: 0; padding: 0; margin: 0; border-width: 0; font-size: 4px; }"
NARROW_FIREFOX = ":root, #navigator-toolbox * { min-width: 0 !important; } #navigator-toolbox { display: none; }"
RESIZE_SECONDS = 20
# Stands in for the console, from the moment at which the page has loaded. The hand sets its height when its width
# changes, and a ResizeObserver reports in the way of an error that it delivers that change a frame later.
RECORD_ERRORS = """globalThis.errors = [];
    addEventListener("error", ({ message }) => message.startsWith("ResizeObserver loop") || errors.push(message));
    addEventListener("unhandledrejection", ({ reason }) => errors.push(String(reason)))"""


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@contextlib.contextmanager
def display() -> Iterator[str]:
    """Starts an X server on a free display, and yields its name."""
    with subprocess.Popen(["Xvfb", "-displayfd", "1", "-screen", "0", "1400x1200x24", "-nolisten", "tcp"],
                          stdout=subprocess.PIPE, text=True) as server:
        try:
            yield f":{int(server.stdout.readline())}"
        finally:
            server.terminate()


@contextlib.contextmanager
def webkit() -> Iterator[WebDriver]:
    # The browser's processes outlive the driver for a moment, and may still write to their caches.
    with tempfile.TemporaryDirectory(prefix="hokmd-webkit-", ignore_cleanup_errors=True) as home, display() as name:
        write(Path(home, "gtk-3.0", "gtk.css"), NARROW_GTK)
        write(Path(home, "gtk-3.0", "settings.ini"), "[Settings]\ngtk-enable-animations=false\n")
        os.environ.update(DISPLAY=name, XDG_CONFIG_HOME=home, XDG_CACHE_HOME=home, XDG_DATA_HOME=home, NO_AT_BRIDGE="1")
        options = webdriver.WebKitGTKOptions()
        options.binary_location = str(next(Path("/usr/lib").glob("*/webkit2gtk-4.*/MiniBrowser")))
        options.add_argument("--automation")
        options.set_capability("acceptInsecureCerts", True)
        with webdriver.WebKitGTK(executable_path=shutil.which("WebKitWebDriver"), options=options) as driver:
            yield driver


@contextlib.contextmanager
def firefox() -> Iterator[WebDriver]:
    with tempfile.TemporaryDirectory(prefix="hokmd-firefox-") as profile:
        write(Path(profile, "chrome", "userChrome.css"), NARROW_FIREFOX)
        options = webdriver.FirefoxOptions()
        options.binary_location = shutil.which("firefox-esr")
        for argument in ("-headless", "-profile", profile):
            options.add_argument(argument)
        for name in ("ui.prefersReducedMotion", "ui.useOverlayScrollbars"):
            options.set_preference(name, 1)
        options.accept_insecure_certs = True
        options.set_preference("toolkit.legacyUserProfileCustomizations.stylesheets", True)
        service = Service(shutil.which("geckodriver"), log_path=os.devnull)
        with webdriver.Firefox(service=service, options=options) as driver:
            yield driver


def wait_for_paint(driver: WebDriver) -> None:
    driver.execute_async_script("requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(arguments[0])))")


def resize_window(driver: WebDriver, width: int, height: int) -> None:
    """Makes the page itself this large."""
    end = time.monotonic() + RESIZE_SECONDS
    while (inner := driver.execute_script("return [innerWidth, innerHeight]")) != [width, height]:
        if time.monotonic() > end:
            raise TimeoutError(f"the page has the size {inner}, not {width} by {height}")
        outer = driver.get_window_size()
        driver.set_window_size(outer["width"] + width - inner[0], outer["height"] + height - inner[1])
        wait_for_paint(driver)


def click(driver: WebDriver, x: float, y: float) -> None:
    actions = ActionBuilder(driver, mouse=PointerInput("mouse", "mouse"), duration=0)
    actions.pointer_action.move_to_location(round(x), round(y)).pointer_down().pointer_up()
    actions.perform()
