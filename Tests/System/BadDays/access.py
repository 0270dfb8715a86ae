"""With the default settings, a stranger gets no secret, no seat and no other address."""

import contextlib
import os
import socket
import subprocess
from collections.abc import Iterator

from rooms import ask
from support.paths import BINARY, ROOT
from support.waiting import PATIENCE, wait
from world import NeedsNamespaces, SiteNode, World

NOBODY = 65534
UNPIN = ROOT / "packaging/debian/unpin-defaults"


@contextlib.contextmanager
def as_nobody() -> Iterator[None]:
    """The sockets that this process opens meanwhile belong to another user."""
    try:
        os.seteuid(NOBODY)
    except OSError:
        raise NeedsNamespaces from None
    try:
        yield
    finally:
        os.seteuid(0)


def command(node: SiteNode, *words: str, user: int | None = None) -> subprocess.CompletedProcess[str]:
    # Another user may not be able to enter the program's folder.
    with open(BINARY, "rb") as program:
        return subprocess.run(["hokmd", *words, "--admin", node.admin_address], user=user, cwd="/", text=True,
                              executable=f"/proc/self/fd/{program.fileno()}", pass_fds=[program.fileno()],
                              capture_output=True, timeout=PATIENCE, check=False)


def test_another_user_of_the_machine_may_only_look(world: World) -> None:
    node = world.node().run()
    wait("the order", lambda: node.order("m1")[0] in (200, 201))
    room = node.get("/v1/matches/m1")["room"]
    with as_nobody():
        for path in "/", "/readyz", "/metrics", "/v1/status", "/v1/members", "/v1/events", "/v1/webhooks":
            status, text = node.request(path)
            assert status == 200 and room not in text, (path, status, text)
        assert node.get("/v1/status")["operator"] == {"name": None, "role": "look", "tokens": False}
        for path in "/v1/backup", "/v1/matches", "/v1/matches/m1", "/v1/rooms", f"/v1/rooms/{room}":
            assert node.request(path)[0] == 403, path
        for path in "/v1/invite", "/v1/token", "/v1/keys/add", "/v1/users/erase", "/v1/announce", "/v1/drain":
            assert node.request(path, {})[0] == 403, path
        assert node.request("/v1/matches/m1", method="DELETE")[0] == node.order("m2")[0] == 403
    assert command(node, "status", user=NOBODY).returncode == 0
    refused = command(node, "invite", user=NOBODY)
    assert refused.returncode == 1 and "use sudo" in refused.stderr, refused
    assert node.get("/v1/matches/m1")["state"] == "waiting"
    assert node.request("/v1/announce", {"text": "from root"})[0] == 200


def test_a_request_does_not_count_as_that_of_root_when_its_socket_is_closed(world: World) -> None:
    node = world.node().run()
    body = '{"level":"trace"}'
    request = (f"POST /v1/log-level HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
               f"Content-Length: {len(body)}\r\n\r\n{body}")
    # The node accepts the connection only when the kernel alone still has the client's socket.
    with node.process.frozen(), as_nobody(), socket.create_connection(("127.0.0.1", node.ports["admin"])) as client:
        client.sendall(request.encode())
    node.wait_for_log("admin request refused")
    assert node.get("/v1/log-level")["level"] == "info"


def test_a_token_from_root_lets_a_browser_act_until_the_node_restarts(world: World) -> None:
    node = world.node().run()
    node.token = command(node, "token").stdout.strip()
    with as_nobody():
        assert node.get("/v1/status")["operator"]["role"] == "operate"
        assert node.request("/v1/announce", {"text": "hello"})[0] == 200
        assert node.request("/v1/token", {})[0] == 403
    assert node.token not in node.text()
    node.stop()
    node.run()
    with as_nobody():
        assert node.request("/v1/announce", {"text": "hello"})[0] == 403
        assert node.get("/v1/status")["operator"]["role"] == "look"


def test_a_token_for_another_service_takes_no_seat(world: World) -> None:
    node = world.node().run()
    wait("the order", lambda: node.order("m1")[0] in (200, 201))
    room = node.get("/v1/matches/m1")["room"]
    for audience in "another-service", ["another-service", "hokm"], []:
        reply = ask(node, "join", room=room, auth=world.signer.token("u1", aud=audience))
        assert reply["code"] == "auth_audience" and "auth-audience" in reply["message"], reply
    node.wait_for_log("without auth-audience")
    assert ask(node, "join", room=room, auth=world.signer.token("u1"))["type"] == "joined"


def test_a_trusted_proxy_needs_its_protocol(world: World) -> None:
    node = world.node({"proxy-protocol-from": "127.0.0.1"})
    process = node.spawn(BINARY)
    assert process.wait(PATIENCE) == 64 and "proxy-protocol-from needs proxy-protocol" in process.text()
    node.settings["proxy-protocol"] = "never"
    node.run()


def options(text: str) -> list[str]:
    return [line for line in text.splitlines() if line and not line.startswith("#")]


def test_an_upgrade_takes_only_the_pinned_defaults_out(world: World) -> None:
    released = (ROOT / "Tests/Fixtures/Released/0.5.0/hokmd.yaml").read_text()
    shipped = options((ROOT / "packaging/debian/hokmd.yaml").read_text())
    edited = released.replace("bots: normal", "bots: strong").replace("hold: 30s", "hold: 30s  # mine") + "# mine\n"
    proxied = released + "proxy-protocol-from: [10.0.0.0/8]\n"
    for number, (text, kept) in enumerate([
            (released, []), (released.replace("\n", "\r\n"), []), (edited, ["hold: 30s  # mine", "bots: strong"]),
            (proxied, ["proxy-protocol: optional", "proxy-protocol-from: [10.0.0.0/8]"])]):
        file, link = world.folder / f"{number}.yaml", world.folder / f"link-{number}"
        file.write_bytes(text.encode())
        file.chmod(0o640)
        link.symlink_to(file)
        for _ in range(2):
            done = subprocess.run([UNPIN, link], check=True, capture_output=True, text=True)
            assert ("a client can name any address" in done.stderr) == (text == proxied)
            assert options(link.read_text()) == shipped + kept, options(link.read_text())
            assert file.with_suffix(".yaml.before-0.6.0").read_bytes() == text.encode()
        assert link.is_symlink() and file.stat().st_mode & 0o777 == 0o640
        assert ("\n# mine\n" in file.read_text()) == (text == edited)
