"""A certificate authority for tests: Debian's pebble, with a DNS server of its own."""

import contextlib
import json
import os
import ssl
import subprocess
import tempfile
import urllib.request
from pathlib import Path

from support.keys import certify
from support.waiting import PATIENCE, wait


class Authority(contextlib.ExitStack):
    """Takes fixed ports, so the caller needs a network of its own."""

    def __init__(self, host):
        super().__init__()
        folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.url = f"https://{host}:14000/dir"
        self.certificate = f"{folder}/cert.pem"
        certify(self.certificate, folder / "key.pem")
        (folder / "pebble.json").write_text(json.dumps({"pebble": {
            "listenAddress": f"{host}:14000", "managementListenAddress": "127.0.0.1:15000",
            "certificate": self.certificate, "privateKey": f"{folder}/key.pem", "httpPort": 80, "tlsPort": 443}}))
        self.start("pebble-challtestsrv", "-http01=", "-https01=", "-tlsalpn01=", "-defaultIPv6=")
        self.start("pebble", "-config", folder / "pebble.json", "-dnsserver", "127.0.0.1:8053")

    def start(self, *words):
        # Each order is validated anew, and nothing is left to chance.
        settings = {"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"}
        process = self.enter_context(subprocess.Popen(words, env=os.environ | settings, stdout=subprocess.DEVNULL))
        self.callback(process.kill)

    def request(self, url, body=None):
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.certificate)))
        return wait(url, lambda: opener.open(url, body, PATIENCE), tolerated=(OSError,)).read().decode()

    def trust(self):
        """A TLS context that accepts only this authority's certificates."""
        return ssl.create_default_context(cadata=self.request("https://127.0.0.1:15000/roots/0"))

    def resolve_to(self, address):
        """Makes the DNS entry of every name."""
        self.request("http://127.0.0.1:8055/set-default-ipv4", json.dumps({"ip": address}).encode())
