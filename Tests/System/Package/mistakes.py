"""What a tired operator does to the service. Each failure must name the step that mends it."""

import re

from hosts import Host
from network import ip, until

CONFIGURATION = "/etc/hokmd/hokmd.yaml"


def move_the_state(host: Host) -> None:
    host.run("install", "-d", "-o", "hokmd", "/srv/hokmd")
    host.machine.configure(state_dir="/srv/hokmd")
    text = host.run("hokmd", "check", fails=True)
    assert "add ReadWritePaths=/srv/hokmd" in text, text
    host.machine.write("/etc/systemd/system/hokmd.service.d/override.conf", "[Service]\nReadWritePaths=/srv/hokmd\n")
    host.run("systemctl", "daemon-reload")
    host.run("hokmd", "check")
    host.machine.configure(state_dir="/var/lib/hokmd")
    host.run("systemctl", "revert", "hokmd")


def expose_the_token(host: Host, path: str) -> None:
    host.run("install", "-m", "644", path, f"{path}.copy")
    host.run("mv", f"{path}.copy", path)
    text = host.run("hokmd", "check", fails=True)
    advice = re.search(r"others may read this secret; (.*)", text)
    assert advice, text
    host.run("sh", "-c", advice[1])
    host.run("hokmd", "check")
    text = host.run("runuser", "-u", "nobody", "hokmd", "status", fails=True)
    assert "use sudo" in text, text


def check_without_sudo(host: Host) -> None:
    check = ("runuser", "-u", "nobody", "hokmd", "check")
    assert "run sudo hokmd check" in (text := host.run(*check)), text
    kept = (host.root / CONFIGURATION[1:]).read_text()
    host.machine.write(CONFIGURATION, f"{kept}log-levl: debug\n")
    assert "did you mean log-level" in (text := host.run(*check, fails=True)), text
    host.machine.write(CONFIGURATION, kept)
    host.run("chmod", "700", "/etc/hokmd")
    assert "permission denied" in (text := host.run(*check, fails=True)), text
    host.run("chmod", "755", "/etc/hokmd")


def reload_too_much(host: Host) -> None:
    host.machine.configure(auth="required")
    host.run("systemctl", "reload", "hokmd")
    assert re.search(r"(?m)^auth +required +required +same", text := host.run("hokmd", "config")), text
    host.machine.configure(auth="optional", bot_think="5ms..30ms")
    assert "failed" in host.run("systemctl", "reload", "hokmd", fails=True)
    assert "The change of bot-think takes effect only after a restart" in host.run("hokmd", "status")
    host.machine.configure(bot_think="5ms..20ms")
    host.run("systemctl", "reload", "hokmd")


def start_before_the_address(host: Host) -> None:
    """By default, systemd gives up after five starts."""
    kept = (host.root / CONFIGURATION[1:]).read_text()
    host.machine.configure(players="10.77.0.99:8080")
    host.run("systemctl", "--no-block", "restart", "hokmd")
    until("systemd tries again", host.machine, lambda: int(host.machine.show("hokmd", "NRestarts")["NRestarts"]) > 5)
    ip("address add 10.77.0.99/24 dev eth0", host.machine)
    until("the service starts", host.machine, host.is_ready)
    host.machine.write(CONFIGURATION, kept)
    host.run("systemctl", "restart", "hokmd")
    ip("address delete 10.77.0.99/24 dev eth0", host.machine)
