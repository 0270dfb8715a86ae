"""Requests over TLS go through the proxy of HTTPS_PROXY, and the other requests do not."""

import base64
import contextlib
import select
import socket
import socketserver
import ssl
import subprocess
import threading
import time
from typing import Any

from names import NAMES, OLD, Surroundings
from support.keys import certify
from support.paths import BINARY
from support.waiting import wait
from support.webhook import Site

PASSWORD = "only-for-the-proxy"


class Proxy(socketserver.ThreadingTCPServer):
    """Listens on the node's loopback, and connects every tunnel to the site. `heads` has the requests."""

    daemon_threads = True

    def __init__(self, place: Surroundings) -> None:
        self.place, self.status = place, 200
        self.heads: list[str] = []
        with place.node.namespace.entered():
            super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.url = f"http://hokmd:{PASSWORD}@127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=place.serve(self).serve_forever, daemon=True).start()

    def finish_request(self, request: Any, _: object) -> None:
        self.heads.append(request.recv(4096).decode())
        request.sendall(f"HTTP/1.1 {self.status} Proxy\r\n\r\n".encode())
        if self.status != 200:
            return
        with self.place.lan.entered():
            site = socket.create_connection((OLD, 443))
        with site, contextlib.suppress(ConnectionError):
            while data := (source := select.select([request, site], [], [])[0][0]).recv(65536):
                (site if source is request else request).sendall(data)


class SecureSite(Site):
    context: ssl.SSLContext

    def get_request(self) -> tuple[socket.socket, Any]:
        connection, address = super().get_request()
        return self.context.wrap_socket(connection, server_side=True), address


def behind_proxy(world: Any, url: str = "https://site.lan/", **variables: str) -> tuple[Surroundings, Proxy, Site]:
    """A node that has not started, its proxy, and the site at port 443."""
    place = Surroundings(world)
    place.node.configure({"webhook-url": url})
    certify(world.folder / "site.pem", world.folder / "site.key", "site.lan")
    with place.lan.entered():
        site = place.serve(SecureSite(OLD, 443))
    site.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    site.context.load_cert_chain(world.folder / "site.pem", world.folder / "site.key")
    proxy = Proxy(place)
    place.node.environment |= {"SSL_CERT_FILE": str(world.folder / "site.pem"), **variables}
    place.node.environment |= dict.fromkeys(["HTTPS_PROXY", "http_proxy", "ALL_PROXY"], proxy.url)
    return place, proxy, site


def test_results_go_through_the_proxy_without_a_lookup(world: Any) -> None:
    place, proxy, site = behind_proxy(world)
    site.wait_for(place.node.run().finish("some", 3))
    assert proxy.heads[0].startswith("CONNECT site.lan:443 "), proxy.heads
    assert base64.b64encode(f"hokmd:{PASSWORD}".encode()).decode() in proxy.heads[0]
    assert not place.names.queries["site.lan"]


def test_a_refusal_names_the_proxy_but_not_its_password(world: Any) -> None:
    place, proxy, site = behind_proxy(world)
    proxy.status = 407
    matches = place.node.run().finish("some", 1)
    wait("the status has the reason", lambda: "the proxy answered 407" in place.node.command("webhooks", "status"))
    assert PASSWORD not in place.node.command("webhooks", "status") + place.node.log.read_text()
    proxy.status = 200
    site.wait_for(matches)


def test_a_name_in_no_proxy_is_reached_directly(world: Any) -> None:
    place, proxy, site = behind_proxy(world, NO_PROXY="other.example,.lan")
    site.wait_for(place.node.run().finish("some", 1))
    assert not proxy.heads


def test_plain_http_and_commands_use_no_proxy(world: Any) -> None:
    place, proxy, _ = behind_proxy(world, "http://site.lan/")
    place.old.wait_for(place.node.run().finish("some", 1))
    subprocess.run(place.node.inside([BINARY, "members"]), cwd=place.node.folder,
                   env=place.node.environment, check=True, capture_output=True, timeout=place.node.patience)
    assert not proxy.heads


def test_a_node_answers_and_stops_while_the_lookup_of_the_proxy_hangs(world: Any) -> None:
    place, _, _ = behind_proxy(world)
    place.node.environment["HTTPS_PROXY"] = "http://proxy.lan:3128"
    place.names.silent.add("proxy.lan")
    place.node.resolver.write_text(f"nameserver {NAMES}\nsearch .\noptions timeout:30 attempts:5\n")
    place.node.run().finish("some", 1)
    wait("the request has timed out", lambda: "in time" in place.node.command("webhooks", "status"))
    assert place.names.queries["proxy.lan"]
    start = time.monotonic()
    place.node.stop()
    assert time.monotonic() - start < 30, "the node has waited for the lookup"
