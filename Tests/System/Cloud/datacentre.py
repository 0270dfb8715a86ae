"""A private and a public network with a name server, a package's web server, and booted Debians."""

import contextlib
import functools
import os
import shutil
import signal
import ssl
import subprocess
import threading
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from machine import Machine
from network import BRIDGE, DOMAIN, ip, make_bridge
from support.keys import certify
from support.processes import Process
from support.waiting import wait

PUBLIC = "203.0.113.254"
ZONE = f"""$TTL 5
@ SOA ns1 admin 1 60 60 60 5
@ NS ns1
ns1 A {BRIDGE}
files A {BRIDGE}
play A 203.0.113.1
play A 203.0.113.2
"""


def entry():
    """The addresses of the players' host name."""
    return set(subprocess.check_output(["dig", "+short", f"@{BRIDGE}", DOMAIN], text=True).split())


class Quiet(SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Computer(Machine):
    """A machine whose disk is an overlay of the image. `user_data` is what its cloud-init gets."""

    def __init__(self, datacentre, name, number, user_data=None):
        self.name, self.address = name, f"203.0.113.{number}"
        folder = datacentre.folder / name
        for part in "root", "upper", "work":
            (folder / part).mkdir(parents=True)
        layers = f"lowerdir={datacentre.image},upperdir={folder}/upper,workdir={folder}/work"
        subprocess.run(["mount", "-t", "overlay", "overlay", "-o", layers, folder / "root"], check=True)
        self.root = str(folder / "root")
        self.prepare(datacentre, user_data)
        super().__init__(self.root)
        self.leader = wait(f"{name} starts", self.child)
        self.cable = f"cable{number}"
        ip(f"link add {self.cable} up master bridge0 type veth peer name eth0 netns {self.leader}")
        for words in f"address add 10.77.0.{number + 1}/24 dev eth0", f"address add {self.address}/24 dev eth0":
            ip(words, self)
        ip("link set eth0 up", self)

    def prepare(self, datacentre, user_data):
        files = {
            "/etc/hostname": "debian" if user_data else self.name,
            "/etc/hosts": f"127.0.0.1 localhost debian {self.name}",
            "/etc/resolv.conf": f"nameserver {BRIDGE}",
            "/etc/apt/sources.list": "",
            "/etc/apt/apt.conf.d/99zz-test": 'Acquire::https::Proxy "DIRECT"; Acquire::https::CAInfo "/files.pem";',
            "/files.pem": datacentre.certificate.read_text()}
        if user_data:
            files |= {
                "/var/lib/cloud/seed/nocloud/user-data": user_data,
                "/var/lib/cloud/seed/nocloud/meta-data": f"instance-id: {self.name}",
                "/etc/cloud/cloud.cfg.d/99-test.cfg": "network: {config: disabled}\napt_preserve_sources_list: true"}
        else:
            files["/etc/cloud/cloud-init.disabled"] = ""
        shutil.rmtree(f"{self.root}/etc/apt/sources.list.d")
        for path, text in files.items():
            self.write(path, text + "\n")

    def install(self, package):
        assert self.boot(), self.console()
        shutil.copy(package, f"{self.root}/hokmd.deb")
        self.run("apt-get", "install", "-y", "/hokmd.deb")
        return self

    def add_secret(self, path, text):
        self.run("install", "-m", "640", "-g", "hokmd", "/dev/stdin", path, text=text)

    def switch_off(self):
        if leader := self.leader:
            self.leader = None
            ip(f"link delete {self.cable}")
            os.kill(int(leader), signal.SIGKILL)
            self.container.wait()

    def end(self):
        self.switch_off()
        super().end()


class Datacentre(contextlib.ExitStack):
    """Takes fixed ports and mounts, so the caller needs namespaces of its own."""

    def __init__(self, image, folder, package):
        super().__init__()
        self.image, self.folder, self.package = image, Path(folder), Path(package)
        make_bridge()
        ip(f"address add {PUBLIC}/24 dev bridge0")
        self.start_name_server()
        self.serve_package()

    def start_name_server(self):
        self.key = subprocess.check_output(["tsig-keygen", "hokmd"], text=True)
        (self.folder / "zone").write_text(ZONE)
        (self.folder / "named.conf").write_text(self.key + f"""
            options {{ directory "{self.folder}"; pid-file none; session-keyfile none; recursion no;
                       dnssec-validation no; listen-on {{ {BRIDGE}; }}; listen-on-v6 {{ none; }}; }};
            controls {{ }};
            zone "example.org" {{ type primary; file "zone";
                                  update-policy {{ grant hokmd name {DOMAIN} A AAAA;
                                                   grant hokmd name _hokmd.{DOMAIN} TXT; }}; }};""")
        words = ["named", "-g", "-c", self.folder / "named.conf"]
        named = self.enter_context(Process(self.folder / "named.log", words))
        named.wait_until("it runs", lambda: " running\n" in named.text())

    def serve_package(self):
        self.certificate = self.folder / "files.pem"
        certify(self.certificate, self.folder / "files.key", "files.example.org")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.folder / "files.key")
        server = ThreadingHTTPServer((BRIDGE, 443), functools.partial(Quiet, directory=self.package.parent))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def start(self, name, number, user_data=None):
        return self.enter_context(Computer(self, name, number, user_data))
