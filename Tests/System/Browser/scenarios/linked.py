"""A user who comes from a site by a link, without a frame."""

from random import Random

from framed import Tab, signing_node
from relay import relay_to, response
from selenium.webdriver import Chrome
from server import Server
from support.admin import Admin
from support.waiting import wait

SITE = response("200 OK", '<!doctype html><link rel="icon" href="data:,"><a id="play">Play</a>')


def follow(tab: Tab, site: str, link: str) -> None:
    tab.go(site + "/")
    tab.run("document.querySelector('#play').href = arguments[0]", link)
    tab.click("#play")


def way_back(server: Server, driver: Chrome, _: Random) -> None:
    """The brand names no `home`, and the user reloads during the match."""
    with signing_node(server, "--auth", "optional", "--state-dir", "state") as (node, signer), \
            relay_to(server.url) as site:
        site.answer = lambda _: SITE
        admin, tab, game = Admin(node.admin_address), Tab(driver), f"http://{node.address('players')}/hokm/"
        order = {"seats": [{"user": "ann"}, {"bot": "easy"}], "on_absence": "forfeit"}
        wait("the order", lambda: admin.request("/v1/matches/m1", order, "PUT")[0] in (200, 201))
        follow(tab, site.url, f"{game}#auth={signer.token('ann')}&room={admin.get('/v1/matches/m1')['room']}")
        tab.until("s.hand === 1")
        driver.refresh()
        tab.until("s.hand === 1 && m.status.kind === 'open'")
        admin.request("/v1/matches/m1", method="DELETE")
        tab.press("main.quiet [data-action=home]")
        wait("the site", lambda: driver.current_url == site.url + "/")

        follow(tab, site.url, f"{game}#replay=unknown")
        tab.until("m.refusal")
        tab.complaints()
        tab.press("[data-action='site.back']")
        wait("the site", lambda: driver.current_url == site.url + "/")
        tab.close()


SCENARIOS = [way_back]
