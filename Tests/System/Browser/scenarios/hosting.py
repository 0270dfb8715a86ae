"""The waiting room, unwanted guests and a missed turn, at real tables."""

from random import Random

from friend import Friend
from page import PHONE, expect
from play import open_table
from selenium.webdriver import Chrome
from server import Server


def seating(server: Server, driver: Chrome, draw: Random) -> None:
    """Pictures reach the others. Guests move, the host swaps, and a moved seat survives a reload."""
    host = Friend(server, driver, draw, "Mina")
    room = open_table(host, target=5, turn_seconds=60)
    guest = Friend(server, driver, draw, "سارا", "fa", PHONE, room)
    guest.press("[data-tool=picture]")
    guest.audit("the pictures", with_axe=True)
    guest.press("[data-picture='6']")
    guest.until("m.settings.picture === 6 && !history.state.depth")
    driver.refresh()
    guest.sit()
    expect(guest.text(".terms-line p") == "تا ۵ امتیاز، هر نوبت ۶۰ ثانیه", guest.text(".terms-line p"))
    guest.press(".chair-right")
    host.wait_for_name("top", guest.name)
    expect(host.see("s.seats[2].picture") == 6, "the chosen picture did not arrive")
    host.press(".chair-top")
    host.press("[data-action=swap][data-seat='3']")
    guest.wait_for_name("right", host.name)
    driver.refresh()
    guest.until("m.screen === 'table' && s.seat === 3")

    watcher = Friend(server, driver, draw, "", room=room)
    watcher.press("[data-action=watch]")
    watcher.until("s.spectator")
    watcher.press(".chair-top")
    watcher.audit("a watcher's name", with_axe=True)
    watcher.keys("Omid\n")
    host.wait_for_name("top", "Omid")
    host.press("[data-action=options]")
    host.press("[data-option=players] [value='2'] + label")
    host.press("[data-action=save]")
    host.until("document.querySelector('dialog .problem').textContent.includes('More people')")
    guest.close()
    host.to_front().until("document.querySelector('.chair-left.offline small')?.textContent === 'away'")
    for page in (watcher, host):
        page.close()


def unwanted(server: Server, driver: Chrome, draw: Random) -> None:
    """The host mutes a guest, reports the name, and removes the guest, who cannot return."""
    host = Friend(server, driver, draw, "Mina")
    guest = Friend(server, driver, draw, "Pest", room=open_table(host)).sit()

    def heard(text: str) -> bool:
        guest.to_front().press(".chat-field")
        guest.keys(text + "\n")
        version = guest.until(f"s.chat.at(-1)?.text === '{text}' && s.version")
        host.to_front().until(f"s.version >= {version}")
        return text in host.see("document.querySelector('#app').textContent") + host.text(".spoken")

    def choose(action: str) -> None:
        host.press(".chair-right")
        host.press(f"[data-action={action}]")

    guest.press("[data-tool=chat]")
    expect(heard("noise 1"), "the chat does not arrive")
    choose("mute")
    expect(not heard("noise 2") and "noise" not in host.text(".lines"), "a muted player's lines are shown or spoken")
    choose("unmute")
    expect(heard("noise 3"), "the player stays muted")
    choose("report")
    host.press("[data-action='report.chat']")
    host.until("m.toast?.text === 'Your report was sent.'")
    choose("remove")
    host.press("[data-action=remove-now]")
    host.wait_for_name("right", "Free seat")
    room = host.see("s.room")
    guest.to_front().until("m.screen === 'lobby' && m.refusal?.includes('removed you') && !history.state.depth")
    driver.get(f"{server.url}/?room={room}")
    guest.press("[data-action=sit]")
    guest.until("m.refusal?.includes('removed you')")
    for page in (guest, host):
        page.close()


def latecomer(server: Server, driver: Chrome, draw: Random) -> None:
    """A late friend sees no card until the host admits her, and the table still shows that after she has left."""
    host = Friend(server, driver, draw, "Mina", view=PHONE)
    room = host.start_with_bots()
    late = Friend(server, driver, draw, "سارا", "fa", PHONE, room).sit()
    late.until("s.queued === 1")
    late.run("hokm.drop()")
    late.until("m.toast !== null && s.queued === 1")
    expect(late.see("s.spectator && s.cards.length === 0") and "دور بعد" in late.text(".watcher"), late.text(".watcher"))
    late.audit("waiting for the next deal")
    late.shot("latecomer-waits-fa-phone")
    host.to_front().until("s.latecomers.waiting.length === 1")
    host.audit("a latecomer asks", with_axe=True)
    host.shot("latecomer-asks-en-phone")
    host.press("[data-action='late.admit']")
    late.to_front().until("s.seat === 1 && s.cards.length === s.counts[1] && s.latecomers.seated.length === 1")
    expect("اجازه‌ی میزبان" in late.text(".latecomers"), late.text(".latecomers"))
    late.audit("admitted")
    late.shot("latecomer-admitted-fa-phone")
    late.press("[data-tool=menu]")
    late.press("[data-action=leave]")
    late.press("[data-action=leave-now]")
    late.until("m.screen === 'lobby'")
    late.close()
    host.to_front().until("s.seats[1].bot")
    driver.refresh()
    host.until("s.latecomers.seated.length === 1")
    expect("سارا" in host.text(".latecomers"), "the line left with its person")
    host.close()


def missed_turn(server: Server, driver: Chrome, draw: Random) -> None:
    """A bot stands in after a missed turn, and the player takes over again by the button, or by reconnecting."""
    page = Friend(server, driver, draw, "Mina", view=PHONE)
    page.rewrite("if (message.options) message.options.turn_seconds = 1")
    open_table(page)
    page.press("[data-action=start]")
    page.until("s.deserted && document.title.includes('A bot plays for you')")
    expect("A bot plays for you" in page.text(".prompt"), page.text(".prompt"))
    page.run("wire.addEventListener('message', () => { globalThis.returned ||= !document.querySelector('.absent') })")
    page.press("[data-action='im.back']")
    page.until("globalThis.returned && s.deserted")
    page.rewrite("globalThis.isBack ||= message.type === 'back'")
    page.run("hokm.drop()")
    page.until("globalThis.isBack")
    page.close()


def counted(server: Server, driver: Chrome, draw: Random) -> None:
    """The server accepts the page's report of a visit."""
    page = Friend(server, driver, draw, "Mina")
    page.run("localStorage.removeItem('hokm.visit')")
    open_table(page)
    page.until("JSON.parse(localStorage.getItem('hokm.visit'))?.day > 0")
    page.close()


SCENARIOS = [seating, unwanted, latecomer, missed_turn, counted]
