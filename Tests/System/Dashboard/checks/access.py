"""The keyboard, contrast in both themes, and phones."""

from cluster import Cluster, wait
from proxy import Proxy
from samples import with_everything
from selenium.webdriver import Chrome, Keys
from tab import Tab


def the_keyboard_reaches_chart_nodes_and_dialogs(cluster: Cluster, driver: Chrome) -> None:
    with Tab(driver, cluster.entry.url) as tab:
        tab.has("#plot .past")
        tab.tab_to("#plot")
        tab.keys(Keys.ARROW_LEFT, Keys.ARROW_LEFT)
        tab.shows(".tip", r"\d\d:\d\d [\d,]+ players [\d,]+ seats")
        tab.tab_to("#nodes [value=b1]")
        assert tab.run("return getComputedStyle(document.activeElement).outlineStyle") == "solid"
        tab.keys(Keys.ENTER)
        # The focus must survive the update that draws these charts.
        tab.has(".details path.players[d^=M]")
        assert tab.focused() == "b1"
        tab.tab_to("#drain:enabled")
        tab.keys(Keys.SPACE)
        tab.shows("dialog", r"Drain b1\?")
        assert tab.run("return document.activeElement.matches('dialog *')")
        tab.keys(Keys.ESCAPE)
        wait("the focus returns to the button", lambda: tab.focused() == "drain")
        tab.tab_to(".filters [value=deploy]")
        tab.keys(Keys.ENTER)
        tab.has(".filters [value=deploy][aria-pressed=true]")


def check_phone(tab: Tab) -> None:
    tab.check_fit()
    small = tab.run("""return [...document.querySelectorAll("button, a, input, select")]
        .filter((control) => control.offsetHeight > 0 && control.offsetHeight < 36 && !control.closest("#old"))
        .map((control) => control.innerText)""")
    assert not small, f"lower than 36 px: {small}"


def both_tabs_have_contrast_and_fit_a_phone(cluster: Cluster, driver: Chrome) -> None:
    with Proxy(cluster.entry.address("admin"), with_everything) as proxy, Tab(driver, proxy.url + "/#overview?node=s1") as tab:
        for part in ("#suggestion", "#fold", ".details", "#plot .past"):
            tab.has(part)
        tab.check_access()
        tab.look(390, "dark")
        tab.check_access()
        check_phone(tab)
        tops = tab.run("return arguments[0].map((id) => document.getElementById(id).offsetTop)",
                       ["headline", "alarms", "players-number", "history", "events", "nodes", "totals"])
        assert tops == sorted(tops), tops
        tab.shows(".details", r"Memory \d+ MiB")
        tab.click("nav [href='#scaling']")
        tab.click("#decisions td button")
        tab.has("#days")
        tab.look(390, "light")
        tab.check_access()
        check_phone(tab)
        tab.look(1440, "dark")
        tab.check_access()
        tab.look(390, "dark")
        tab.click("#switch")
        tab.check_access()
        check_phone(tab)


CHECKS = [the_keyboard_reaches_chart_nodes_and_dialogs, both_tabs_have_contrast_and_fit_a_phone]
