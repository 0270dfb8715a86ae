"""One tab of a browser, seen as a player sees it: pointers, fingers, keys, and the text on
the page. The page's own model (`hokm.model`) is only read, to know when to look."""

import json
import os
import shutil
import time
from pathlib import Path

import axe
import engines
from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.action_chains import ActionChains
from selenium.webdriver.common.by import By
from support.paths import ROOT

HERE = Path(__file__).resolve().parent
ARTIFACTS = ROOT / "artifacts" / "browser"
PATIENCE = float(os.environ.get("PATIENCE", "60"))
DESKTOP = (1280, 800, False)
PHONE = (360, 640, True)
# A document of the same origin that runs no code. A tab prepares its storage there.
BLANK = "/worker.js"
# Tabs share their storage. An invited tab stands for another browser, so it must not find the host's seat.
OTHER_BROWSER = """{ const { getItem } = Storage.prototype;
    Storage.prototype.getItem = function (key) {
      return this === localStorage && key === "hokm.seat" ? null : getItem.call(this, key);
    } }"""
# These ignore a tap that closely follows another tap or a change of the table.
MOVES = ".held, .center button, [data-action=claim]"
# The name of the picture of a failure. Several runs share the folder.
FAILURE = f"failure-{os.getpid()}"


class Failure(Exception):
    pass


def start_browser(preferences=None):
    options = webdriver.ChromeOptions()
    options.add_experimental_option("prefs", preferences or {})
    options.binary_location = shutil.which("chromium")
    for flag in (
        "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
        "--hide-scrollbars", "--ignore-certificate-errors", "--disable-background-timer-throttling",
        "--disable-renderer-backgrounding", "--disable-backgrounding-occluded-windows",
        # Each window would render its invisible address bar in a process of its own.
        "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI,PreloadTopChromeWebUI",
    ):
        options.add_argument(flag)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    return webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)


class Page:
    """A tab with settings, storage and a size of its own."""

    patience = PATIENCE
    # Where the page's frame is in the tab.
    offset = (0, 0)

    def __init__(self, driver, url, view=DESKTOP, language="fa", name="سارا", settings=None, path="/",
                 still=True):
        self.url = url
        self.open_tab(driver, view, still)
        wanted = json.dumps({"speed": "instant", "sound": False, "language": language, **(settings or {})})
        driver.get(url + BLANK)
        self.run("""sessionStorage.clear();
            for (const item of ['seat', 'key', 'tables', 'replays', 'muted']) localStorage.removeItem(`hokm.${item}`);
            localStorage.setItem('hokm.settings', arguments[0]);
            localStorage.setItem('hokm.name', JSON.stringify(arguments[1]))""", wanted, name)
        self.complaints()
        if path != "/" and self.is_chromium:
            self.cdp("Page.addScriptToEvaluateOnNewDocument", source=OTHER_BROWSER)
        driver.get(url + path)
        if not self.is_chromium:
            self.until("true")
            self.run(engines.RECORD_ERRORS)

    @property
    def is_chromium(self):
        return isinstance(self.driver, webdriver.Chrome)

    def open_tab(self, driver, view, still=True):
        self.driver, self.touch = driver, view[2]
        self.preferences = {}
        driver.switch_to.new_window("tab" if self.is_chromium else "window")
        self.handle = driver.current_window_handle
        self.resize(*view[:2])
        if not self.is_chromium:
            return
        self.cdp("Emulation.setTouchEmulationEnabled", enabled=view[2])
        if still:
            self.media("prefers-reduced-motion", "reduce")

    def cdp(self, command, **parameters):
        return self.driver.execute_cdp_cmd(command, parameters)

    def resize(self, width, height):
        """Another screen; its page is laid out when this returns."""
        if not self.is_chromium:
            return engines.resize_window(self.driver, width, height)
        self.cdp("Emulation.setDeviceMetricsOverride", width=width, height=height,
                 deviceScaleFactor=1, mobile=self.touch)
        engines.wait_for_paint(self.driver)

    def media(self, feature, value):
        """Sets one preference of the user. Chromium resets those that a call does not repeat."""
        self.preferences[feature] = value
        self.cdp("Emulation.setEmulatedMedia",
                 features=[{"name": name, "value": chosen} for name, chosen in self.preferences.items()])

    def to_front(self):
        if self.driver.current_window_handle != self.handle:
            self.driver.switch_to.window(self.handle)
        return self

    def run(self, script, *arguments):
        # Firefox runs the script in a sandbox with a global object of its own.
        return self.driver.execute_script("const globalThis = window;" + script, *arguments)

    def see(self, expression):
        """A value of the page's model `m`; `s` is the table. None while the page loads."""
        return self.run(f"if (!globalThis.hokm) return null; const m = hokm.model, s = m.state; return {expression}")

    def until(self, expression, patience=None):
        end = time.monotonic() + (patience or self.patience)
        pause = 0.015
        while not (value := self.see(expression)):
            if time.monotonic() > end:
                self.shot(FAILURE)
                state = self.see("JSON.stringify({...m, settings: null}).slice(0, 1500)")
                raise Failure(f"never came: {expression}\n{state}")
            time.sleep(pause)
            # A long wait leaves the CPU to the pages.
            pause = min(pause * 1.05, 0.25)
        return value

    def interrupt(self, css: str) -> tuple[str, str]:
        """Breaks the connection and waits for the next one. Returns the text of `css` in between, and the
        toast after it. The page records both, because it may be back within 150 ms."""
        self.run("""const texts = globalThis.interruption = {}, text = (css) => document.querySelector(css)?.innerText;
            new MutationObserver((_, observer) => {
              if (hokm.model.status.kind === "reconnecting") texts.during = text(arguments[0]) ?? "";
              else if ("during" in texts && (texts.after = text(".toast"))) observer.disconnect();
            }).observe(document.body, { childList: true, subtree: true, attributes: true, characterData: true });
            hokm.drop()""", css)
        texts = self.until("m.status.kind === 'open' && interruption.after && interruption")
        return texts["during"], texts["after"]

    def wait_for_worker(self) -> None:
        self.run("return navigator.serviceWorker.ready.then(() => true)")

    def find(self, css):
        return self.driver.find_element(By.CSS_SELECTOR, css)

    def text(self, css="body"):
        return self.run("return document.querySelector(arguments[0])?.innerText ?? ''", css).strip("\n")

    def point(self, css):
        """A point of the element that a finger can hit: not covered by anything else."""
        script = """
            const element = document.querySelector(arguments[0]);
            if (!element) return "is not there";
            if (element.closest(arguments[1]) && globalThis.hokm?.isSteady() === false) return "takes no tap";
            element.scrollIntoView({ block: "nearest" });
            const box = element.getBoundingClientRect();
            // A point at the very edge could go to the neighbour, so its surroundings must hit too.
            const hits = (x, y) => [[-4, -4], [4, -4], [-4, 4], [4, 4]]
              .every(([dx, dy]) => element.contains(document.elementFromPoint(x + dx, y + dy)));
            for (const across of [0.5, 0.25, 0.15]) {
              for (const down of [0.5, 0.2, 0.8]) {
                const x = box.left + box.width * across, y = box.top + box.height * down;
                if (hits(x, y)) return [x, y];
              }
            }
            return "is covered";"""
        # The page may still be handling the previous tap.
        end = time.monotonic() + self.patience
        while isinstance(found := self.run(script, css, MOVES), str) and time.monotonic() < end:
            time.sleep(0.05)
        if isinstance(found, str):
            self.shot(FAILURE)
            raise Failure(f"{css} {found}")
        return found

    def press(self, css):
        """A click, or a tap where there are fingers."""
        self.press_at(*self.point(css))

    def press_at(self, x, y):
        x, y = x + self.offset[0], y + self.offset[1]
        if not self.is_chromium:
            engines.click(self.driver, x, y)
        elif self.touch:
            self.cdp("Input.dispatchTouchEvent", type="touchStart", touchPoints=[{"x": x, "y": y}])
            self.cdp("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])
        else:
            for kind in ("mousePressed", "mouseReleased"):
                self.cdp("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1)

    def steady(self) -> None:
        """Waits until the page takes a tap or a key as the choice of a move."""
        self.until("hokm.isSteady()")

    def keys(self, *keys):
        actions = ActionChains(self.driver)
        actions.send_keys(*keys).perform()

    def focused(self):
        return self.run("""const e = document.activeElement;
            return e.getAttribute('aria-label') ?? (e.id || e.innerText.split('\\n')[0])""")

    def audit(self, where, with_axe=False):
        """What audit.js finds, as a failure that says where. axe needs a page that stands still."""
        findings = self.run((HERE / "audit.js").read_text()) + (axe.violations(self.driver) if with_axe else [])
        if findings:
            self.shot(FAILURE)
            raise Failure(f"{where}: " + "\n".join(findings))

    def shot(self, name):
        ARTIFACTS.mkdir(parents=True, exist_ok=True)
        if not self.is_chromium and name != FAILURE:
            name = f"{type(self.driver).__module__.split('.')[2]}-{name}"
            engines.wait_for_paint(self.driver)
        self.driver.save_screenshot(str(ARTIFACTS / f"{name}.png"))

    def complaints(self):
        """What the console holds against the page. A broken socket or a server that is down is not its fault,
        and an icon is asked for by the bare script that a tab begins with. Chromium on Linux lacks web-share."""
        if not self.is_chromium:
            return self.run("return globalThis.errors?.splice(0) ?? []")
        excused = ("WebSocket", "/readyz", "/v1/lobby", "ERR_CONNECTION_REFUSED", "/favicon.ico", "'web-share'")
        return [entry["message"] for entry in self.driver.get_log("browser")
                if entry["level"] in ("SEVERE", "WARNING") and not any(word in entry["message"] for word in excused)]

    def close(self):
        self.to_front()
        complaints = self.complaints()
        self.driver.close()
        self.driver.switch_to.window(self.driver.window_handles[0])
        if complaints:
            raise Failure("the console says: " + "\n".join(complaints))


def expect(condition, message):
    if not condition:
        raise Failure(message)
