"""Invitation links outside the address bar."""

import re
import subprocess
import tempfile
from random import Random

from page import DESKTOP, PHONE, Page, expect
from play import open_table
from selenium.webdriver import Chrome
from server import Server
from sources import serve_sources


def pasted(server: Server, driver: Chrome, draw: Random) -> None:
    """The code field accepts a whole message with a link."""
    page = Page(driver, server.url, PHONE)
    page.press("[data-way=friends]")
    room = page.until("s.room")
    guest = Page(driver, server.url, PHONE, "en", "Reza")
    guest.press("[data-way=join]")
    guest.press("#code")
    guest.cdp("Input.insertText", text=f"Join us: {server.url}/?room={room}")
    guest.press("[data-action=sit]")
    guest.until(f"s.room === '{room}' && s.seat === 1")
    guest.close()


def preview(server: Server, driver: Chrome, draw: Random) -> None:
    """A messenger finds a title and a picture at the start of the page, without running a script."""
    start = server.get("/?room=K7M2QX")[2][:2048].decode(errors="ignore")
    tags = dict(re.findall(r'<meta property="og:([\w:]+)" content="([^"]+)"', start))
    expect("Hokm" in tags["title"] and "حکم" in tags["title"], f"the title is {tags['title']}")
    expect(tags["image"].startswith(server.url + "/"), f"the picture's URL is {tags['image']}")
    driver.switch_to.new_window("tab")
    driver.get(tags["image"])
    size = driver.execute_script("const [image] = document.images; return [image.naturalWidth, image.naturalHeight]")
    expect(size == [int(tags["image:width"]), int(tags["image:height"])], f"the picture's size is {size}")


def decoded(page: Page) -> list[str]:
    """Returns the texts of the QR codes that ZBar finds in a screenshot."""
    with tempfile.NamedTemporaryFile(suffix=".png") as file:
        page.driver.save_screenshot(file.name)
        return subprocess.run(["zbarimg", "--quiet", "--raw", "--nodbus", "-Sdisable", "-Sqrcode.enable", file.name],
                              stdout=subprocess.PIPE, text=True, check=False).stdout.split()


def scanned(server: Server, driver: Chrome, draw: Random) -> None:
    """A decoder reads the link from the waiting room, and the longest text of each size of code."""
    page = Page(driver, serve_sources(server.url), DESKTOP, settings={"theme": "night"})
    link = f"{page.url}/?room={open_table(page)}&table={page.see('s.table')}"
    expect(decoded(page) == [link], f"the code is not {link}")
    page.resize(300, 800)
    for length in (17, 18, 32, 53, 78, 106, 134, 154, 192, 230, 231):
        text = ("https://hokm.example/?room=K7M2QX" * 8)[:length]
        page.run("""return import("/js/views/invite.js").then(({ qrCode }) =>
            document.querySelector("#app").replaceChildren(qrCode(arguments[0]) ?? ""))""", text)
        expect(decoded(page) == ([text] if length <= 230 else []), f"the code of {length} bytes is wrong")
    page.close()


SCENARIOS = [pasted, preview, scanned]
