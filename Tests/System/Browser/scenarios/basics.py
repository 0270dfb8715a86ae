"""What needs no match: the files, the units, the lobby."""

import re

from page import DESKTOP, HERE, PHONE, Page, expect
from selenium.webdriver.common.keys import Keys
from sources import CLIENT, serve_sources
from support.paths import ROOT

SOURCES = ROOT / "Sources"
TYPES = {
    ".html": "text/html", ".js": "text/javascript", ".svg": "image/svg+xml",
    ".webmanifest": "application/manifest+json", ".png": "image/png", ".jpg": "image/jpeg",
    ".ts": "application/typescript",
}


def files(server, driver, draw):
    """The server has each file that is not a part of the page, as it lies in the source, and nothing else."""
    for path in sorted(file for file in CLIENT.rglob("*") if file.is_file()):
        name = "/" if path.name == "index.html" else "/" + path.relative_to(CLIENT).as_posix()
        status, headers, body = server.get(name)
        is_part = name.startswith(("/js/", "/css/", "/outdated.js")) and name not in ("/js/en.js", "/js/fa.js")
        expect(status == (404 if is_part else 200), f"{name} is answered {status}")
        if is_part:
            continue
        if name not in ("/", "/sdk/hokm.js"):
            expect(re.sub(rb"\?v=\w+", b"", body) == path.read_bytes(), f"{name} is not what lies in the source")
        expect(headers["Content-Type"].startswith(TYPES[path.suffix]), f"{name} is {headers['Content-Type']}")
    policy = server.get("/")[1]["Content-Security-Policy"] or ""
    expect("default-src 'self'" in policy and "unsafe" not in policy, f"the policy is {policy}")
    for path in ("/js", "/index.html/", "/../Package.swift", "/web.c", "/js/none.js"):
        expect(server.get(path)[0] == 404, f"{path} is not 404")


def linked(server, driver, draw):
    """The page contains each module and style sheet, and no module has text that linking would change."""
    page = server.get("/")[2].decode()

    def rules(text):
        return " ".join(re.sub(r"/\*.*?\*/", "", text, flags=re.S).split())

    sheets = [rules(sheet) for sheet in re.findall("<style>(.*?)</style>", page, re.S)]
    for path in (CLIENT / "css").iterdir():
        expect(rules(path.read_text()) in sheets, f"index.html does not name {path.name}")
    expect(page.index('"is-outdated";') < page.index('<script type="module">'), "the browser is not tested first")
    for path in (CLIENT / "js").rglob("*.js"):
        expect(f'$modules["/{path.relative_to(CLIENT)}"] =' in page, f"no module imports {path.name}")
        for line in path.read_text().splitlines():
            expect(line.lstrip().startswith("//") or line.count("`") % 2 == 0,
                   f"{path.name}: a template literal spans lines: {line}")


def unloaded(server, driver, draw):
    """Where the script does not run there is a word for it, and a way to try again."""
    page = Page(driver, server.url, PHONE)
    page.cdp("Emulation.setScriptExecutionDisabled", value=True)
    driver.refresh()
    expect("Opening the game" in page.text("main") and "باز کردن بازی" in page.text("main"), "the wait has words")
    page.shot("unloaded")
    page.cdp("Emulation.setScriptExecutionDisabled", value=False)
    driver.get_log("browser")
    page.press(".loading a")
    page.until("m.screen === 'lobby'")
    expect(page.text(".loading") == "", "and they go")
    page.close()


def words(server, driver, draw):
    """Every error of the protocol has a text of its own, and every text is there in both languages."""
    page = Page(driver, server.url)
    codes = re.findall(r'^    case (\w+)(?: = "(\w+)")?$', (SOURCES / "Game" / "PlayerProtocol" / "ErrorCode.swift").read_text(), re.M)
    expect(len(codes) > 20, "the codes are found")
    missing = driver.execute_async_script("""const [codes, done] = arguments;
        Promise.all([import("/js/en.js"), import("/js/fa.js")]).then(([{ en }, { fa }]) =>
          done([...codes.map((code) => `error.${code}`), ...Object.keys(en)].filter((key) => !(key in en && key in fa))))""",
        [wire or name for name, wire in codes])
    expect(not missing, f"no text for {missing}")
    page.close()


def units(server, driver, draw):
    """The pure modules and the hand, tested in the browser that runs them."""
    page = Page(driver, serve_sources(server.url), still=False)
    page.driver.set_script_timeout(20)
    count = 0
    harness = (HERE / "units" / "harness.js").read_text()
    for file in sorted((HERE / "units").glob("*.js")):
        if file.name in ("harness.js", "sockets.js"):
            continue
        body = file.read_text()
        if "withSockets" in body:
            body = (HERE / "units" / "sockets.js").read_text() + body
        results = driver.execute_async_script(
            "const done = arguments[0]; (async () => {" + harness + body
            + "\nreturn run(); })().then(done, (e) => done([{ name: 'loading', error: String(e) }]))")
        wrong = [f"{file.name}: {one['name']}: {one['error']}" for one in results if one["error"]]
        expect(results and not wrong, "\n".join(wrong) or f"{file.name} holds no test")
        count += len(results)
    page.close()
    return f"{count} tests"


def lobby(server, driver, draw):
    """The front door in both languages, by day and night, on both screens."""
    for language, view, scheme in (("fa", PHONE, "light"), ("en", DESKTOP, "dark"), ("fa", DESKTOP, "dark"),
                                   ("en", PHONE, "light")):
        page = Page(driver, server.url, view, language)
        page.media("prefers-color-scheme", scheme)
        with_axe = (language == "fa") == (view is PHONE)
        where = f"lobby {language} {view[0]} {scheme}"
        page.audit(where, with_axe)
        page.shot(where.replace(" ", "-"))
        page.press("[data-way=join]")
        page.audit(f"{where} join", with_axe)
        page.press(".sheet-card .row button:last-child")
        for tool in ("settings", "rules"):
            page.press(f".lobby-top [data-tool={tool}]")
            page.audit(f"{where} {tool}", with_axe)
            page.press(".dialog-close")
        page.close()


def manners(server, driver, draw):
    """What goes wrong at the door is said in words, and names are only ever text."""
    page = Page(driver, server.url, name="", language="en")
    page.press("[data-way=friends]")
    expect("What should we call you" in page.text(".problem"), "a missing name is asked for")
    expect(page.focused() == "name", "and the field has the focus")
    page.keys("<b>x</b> &amp;")
    page.press("[data-way=join]")
    page.press("#code")
    page.keys("abc")
    page.press("[data-action=sit]")
    expect("six" in page.text(".problem"), "a short code is refused here")
    page.keys(Keys.BACKSPACE * 3 + "zzzz00")
    page.press("[data-action=sit]")
    page.until("m.refusal && m.screen === 'lobby'")
    expect("does not exist" in page.text(".problem"), f"an unknown room is said: {page.text('.problem')}")
    page.press(".sheet-card .row button:last-child")
    page.press("[data-way=friends]")
    page.until("s.phase === 'waiting'")
    expect("<b>x</b>" in page.text(".chair-bottom"), "markup in a name is shown as it is")
    expect(page.run("return document.querySelectorAll('.chair b').length") == 0, "and makes no element")
    page.close()


def languages(server, driver, draw):
    """A newcomer is met in the first of the browser's languages that is here; a choice is kept."""
    page = Page(driver, server.url)
    agent = page.run("return navigator.userAgent")

    def met(wanted):
        page.cdp("Emulation.setUserAgentOverride", userAgent=agent, acceptLanguage=wanted)
        driver.refresh()
        return page.run("return document.documentElement.lang")

    page.run("localStorage.removeItem('hokm.settings')")
    for wanted, language in (("en-US,en", "en"), ("fa-IR,en", "fa"), ("de-DE,en-GB,fa", "en"), ("de-DE", "fa")):
        expect(met(wanted) == language, f"{wanted} is met in {language}")
    page.press("[data-tool=settings]")
    page.press(".settings fieldset:nth-of-type(2) label:last-of-type")
    expect(met("en-US") == "en", "another setting is no choice of the language")
    page.press(".lobby-top [lang=fa]")
    expect(met("en-US") == "fa", "a choice is kept")
    page.close()


SCENARIOS = [files, linked, unloaded, words, units, lobby, manners, languages]
