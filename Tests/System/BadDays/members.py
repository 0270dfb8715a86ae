"""Machines whose files change only when a test edits them, and checks of what their players get."""

import base64
import contextlib
import json
import socket
import ssl
from datetime import UTC, datetime, timedelta

from configured import ConfiguredNode, common_version, enrol, replace
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from replicas import wait_for_three_voters
from support.nodes import agree
from support.waiting import PATIENCE, wait

ANY_PORT = "127.0.0.1:0"


class Member(ConfiguredNode):
    """Takes a free port for players at each start. A flag with the former port would be an edit."""

    def __init__(self, world, **options):
        super().__init__(world, **{"players": ANY_PORT, **options})
        del self.ports["players"]

    def address(self, port):
        if port != "players":
            return super().address(port)
        address = wait("the player port is open", lambda: self.get("/v1/status")["addresses"].get("players"))
        return f"127.0.0.1:{address.rpartition(':')[2]}"

    def restart(self):
        self.stop()
        return self.run()

    def install(self, certificate, key=None):
        """Writes the files of a `Certificate`, as certbot does, and names them in the configuration."""
        replace(self.home / "key.pem", key or certificate.key)
        replace(self.home / "cert.pem", certificate.text)
        self.configure({"players": ANY_PORT, "tls-cert": f"{self.name}/cert.pem", "tls-key": f"{self.name}/key.pem"})
        return self

    def served_certificate(self):
        """The serial number, or None for a port without TLS."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        host, _, port = self.address("players").rpartition(":")
        with (contextlib.suppress(ssl.SSLError), socket.create_connection((host, port), PATIENCE) as plain,
              context.wrap_socket(plain) as secure):
            return x509.load_der_x509_certificate(secure.getpeercert(binary_form=True)).serial_number
        return None

    def has_stored(self, text):
        """Whether a file in the state directory has the text, or the stored configuration has it in base64."""
        contents = []
        for path in self.state.rglob("*"):
            with contextlib.suppress(FileNotFoundError, IsADirectoryError):
                contents.append(path.read_bytes())
                if path.name == "configuration":
                    contents += map(base64.b64decode, json.loads(contents[-1])["data"])
        return any(text.encode() in content for content in contents)


class Certificate:
    """A self-signed certificate with its key. It has expired if `days` is negative."""

    def __init__(self, host="play.example.org", days=30):
        key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
        name = x509.Name.from_rfc4514_string(f"CN={host}")
        self.serial = x509.random_serial_number()
        draft = x509.CertificateBuilder(name, name, key.public_key(), self.serial, now - timedelta(days=90),
                                        now + timedelta(days=days))
        draft = draft.add_extension(x509.SubjectAlternativeName([x509.DNSName(host)]), critical=False)
        self.text = draft.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()
        self.key = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
                                     serialization.NoEncryption()).decode()


def add(world, inviter, mode="all", **options):
    return enrol(Member(world, **options), inviter, mode).run()


def grow(world, first, **options):
    """Starts the first node, and two more with these options. The cluster then survives the loss of any one."""
    nodes = [first.run(), *(add(world, first, **options) for _ in range(2))]
    wait("all nodes are ready", lambda: agree(nodes))
    wait_for_three_voters(nodes)
    common_version(nodes)
    return nodes


def start_disputed(node, inviter, *options):
    """Joins a balancer that has other values than its cluster. It must name them, and must not serve."""
    enrol(node, inviter, "balancer").start(node.program)
    expected = f"{node.name}/hokmd.yaml:", *options
    wait("its status names the options", lambda: all(text in node.command("status") for text in expected),
         details=lambda: node.command("status"), pause=0.2)
    assert all(option in node.process.text() for option in options)
    assert not node.is_ready() and not node.get("/v1/status")["addresses"].get("players")
    return node


def expect_tokens(nodes, signer, refused=None):
    """Each node seats the signer's users, and neither guests nor the users of `refused`."""
    for node in nodes:
        assert node.admission() == "auth_required", node.name
        assert node.admission(signer.token(f"user of {node.name}")) == "joined", node.name
        assert not refused or node.admission(refused.token("u")).startswith("auth_"), node.name


def wait_for_admission(nodes, expected, token=None):
    for node in nodes:
        wait(f"{node.name} answers {expected}", lambda node=node: node.admission(token) == expected, pause=0.2,
             details=node.alarms)


def wait_for_certificate(nodes, certificate):
    wait("all serve the certificate", lambda: {node.served_certificate() for node in nodes} == {certificate.serial},
         details=nodes[0].alarms)


def wait_for_calm(nodes, name="configuration_refused"):
    wait(f"no alarm {name}", lambda: not any(node.alarm(name) for node in nodes),
         details=lambda: [node.alarms() for node in nodes])
