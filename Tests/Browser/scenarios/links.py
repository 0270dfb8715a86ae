"""Invitation links outside the address bar."""

import re
from random import Random

from page import PHONE, Page, expect
from selenium.webdriver import Chrome
from server import Server


def pasted(server: Server, driver: Chrome, draw: Random) -> None:
    """The code field accepts a whole message with a link."""
    page = Page(driver, server.url, PHONE)
    page.press("[data-way=create]")
    page.press("[data-action=open]")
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


SCENARIOS = [pasted, preview]
