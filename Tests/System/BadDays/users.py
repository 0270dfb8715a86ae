"""A site stays in charge of its users: through restarts, an identity provider's outage, and a cheat's second device."""

import asyncio
import base64
import json
import subprocess
import threading
import time
from datetime import datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import jwt
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from replicas import add_node, wait_for_replicas
from support.keys import write_secret
from support.nodes import agree
from support.paths import BINARY
from support.player import Player
from support.tokens import Signer
from support.waiting import PATIENCE, wait
from world import SiteNode, World


def player_at(node: SiteNode, **options: object) -> Player:
    return Player(f"ws://{node.address('players')}/v1/play", pause=0.05, **options)


def outcome(node: SiteNode, kind: str = "create", **fields: object) -> str:
    async def ask() -> str:
        async with player_at(node) as player:
            reply = await player.ask(kind, **fields)
            return reply.get("code", reply["type"])
    return asyncio.run(ask())


async def until(player: Player, kind: str) -> dict:
    while (message := await player.receive())["type"] != kind:
        pass
    return message


def test_a_removed_user_leaves_all_tables_and_stays_out_after_restarts(world: World) -> None:
    nodes = [add_node(world, {"audit-log": f"audit-{index}.log"}) for index in range(3)]
    world.run_cluster()
    wait_for_replicas(nodes)
    old = world.signer.token("cheat", iat=int(time.time()))

    async def remove() -> list[str]:
        players = [await player_at(node).connect() for node in nodes * 2]
        for player in players:
            await player.expect("joined", "create", auth=old, options={"hosted": True})
        assert nodes[0].request("/v1/users/remove", {"user": "cheat"})[0] == 200
        for player in players:
            assert (await until(player, "notice"))["code"] == "auth_revoked"
        return [player.token for player in players]

    def expect_refusals(nodes: list[SiteNode]) -> None:
        for node, seat_token in zip(nodes, seat_tokens, strict=False):
            # A balancer that has just started leaves the check to the room.
            assert outcome(node, auth=old) in ("auth_revoked", "removed")
            assert outcome(node, auth=world.signer.token("cheat")) in ("auth_revoked", "removed")
            assert outcome(node, "resume", token=seat_token, version=0) != "joined"
            assert outcome(node, auth=world.signer.token("cheat", iat=int(time.time()) + 2)) == "joined"

    seat_tokens = asyncio.run(remove())
    assert [outcome(node, auth=old) for node in nodes] == ["auth_revoked"] * 3
    expect_refusals(nodes)
    assert "users remove" in (world.folder / "audit-0.log").read_text()
    for node in nodes:
        node.kill()
    world.run_cluster()
    expect_refusals(nodes)
    expect_refusals([add_node(world, {"state-dir": None, "join": nodes[0].address("gossip")}).run()])


def test_a_node_that_starts_long_before_the_others_admits_no_removed_user(world: World) -> None:
    early, *others = nodes = [add_node(world) for _ in range(3)]
    world.run_cluster()
    wait_for_replicas(nodes)
    assert early.request("/v1/users/remove", {"user": "cheat"})[0] == 200
    for node in nodes:
        node.kill()
    early.start(early.program)
    wait("it has waited longer than for a store that is down", lambda: early.get("/v1/status")["uptime_seconds"] > 5)
    for node in others:
        node.spawn(node.program)
    wait("all nodes are ready", lambda: agree(nodes))
    # A third of the rooms are on that node.
    assert {outcome(early, auth=world.signer.token("cheat")) for _ in range(12)} <= {"auth_revoked", "removed"}


def test_a_second_device_gets_the_running_match_of_its_pool_which_the_site_can_find_and_cancel(world: World) -> None:
    nodes = [add_node(world) for _ in range(3)]
    world.run_cluster()
    wait_for_replicas(nodes)
    pool = {"pool": "gold", "rating": "1500.00", "options": {"players": 2}, "on_absence": "forfeit", "bots": False}

    async def seek(node: SiteNode, user: str) -> tuple[Player, str]:
        player = await player_at(node).connect()
        await player.send("quick", auth=world.signer.token(user, hokm=pool))
        return player, (await until(player, "joined"))["room"]

    async def play() -> None:
        (_, room), (bob, _) = await asyncio.gather(seek(nodes[0], "ann b"), seek(nodes[1], "bob"))
        assert (await seek(nodes[2], "ann b"))[1] == room
        [match] = nodes[2].get("/v1/matches?state=running&user=ann+b")["matches"]
        assert (match["room"], match["pool"], match["state"]) == (room, "gold", "playing"), match
        assert nodes[0].get("/v1/matches?state=running&user=ann")["matches"] == []
        assert nodes[1].get(f"/v1/matches/{match['id']}")["state"] == "playing"
        assert nodes[0].request(f"/v1/matches/{match['id']}", method="DELETE")[0] == 200
        assert (await until(bob, "notice"))["code"] == "cancelled"
        assert [each["id"] for each in nodes[1].get("/v1/matches?user=bob")["matches"]] == [match["id"]]
    asyncio.run(play())


def test_a_record_verifies_unless_it_is_changed_and_also_after_its_user_is_erased(world: World) -> None:
    write_secret(world.folder / "header", "Bearer sesame\n")
    node = add_node(world, {"webhook-authorization-file": "header", "audit-log": "audit.log"}).run()
    world.site.answer_all(404)
    order = {"seats": [{"user": "user-7"}, *[{"bot": "easy"}] * 3], "options": {"target": 1}}
    wait("the order", lambda: node.request("/v1/matches/m1", order, "PUT")[0] in (200, 201))

    async def play() -> None:
        async with player_at(node) as player:
            token = world.signer.token("user-7", name="Mina")
            player.entered = await player.ask("join", room=node.get("/v1/matches/m1")["room"], auth=token)
            await player.play()

    def verify(text: str) -> tuple[int, str]:
        (world.folder / "saved.json").write_text(text)
        done = subprocess.run([BINARY, "verify", world.folder / "saved.json"], capture_output=True, text=True,
                              timeout=PATIENCE)
        return done.returncode, done.stdout + done.stderr

    asyncio.run(play())
    record = node.read("/v1/matches/m1/record")
    assert "moves replayed" in verify(json.dumps(json.loads(record), indent=1, sort_keys=True))[1]
    for old, new in [('"by":"bot"', '"by":"player"'), ('"user-7"', '"user-8"'), ('"joined"', '"left"')]:
        assert old in record and verify(record.replace(old, new, 1))[0] == 1, old
    result = node.get("/v1/matches/m1")["result"]
    swapped = {**result, "winner": 1 - result["winner"], "score": result["score"][::-1]}
    assert verify(json.dumps(swapped))[0] == 1

    # The site must get the result as it was made.
    assert node.request("/v1/users/erase", {"user": "user-7"})[0] == 409
    world.site.answer_all(200)
    node.webhooks("resend")
    node.wait_for_backlog(0)
    assert world.site.authorization == "Bearer sesame"
    assert node.request("/v1/users/erase", {"user": "user-7"})[0] == 200
    record = node.read("/v1/matches/m1/record")
    assert "user-7" not in record and "Mina" not in record and verify(record)[0] == 0
    assert node.get("/v1/matches?user=user-7")["matches"] == []
    audit = (world.folder / "audit.log").read_text()
    assert "users erase" in audit and "user-7" not in audit


class Provider(ThreadingHTTPServer):
    """Publishes the public keys of `signers` after the entries `others`, or answers 503 while there is no signer."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.server.fetches += 1
            body = json.dumps({"keys": self.server.others + [signer.jwk() for signer in self.server.signers]}).encode()
            self.send_response(200 if self.server.signers else 503)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            pass

    def __init__(self, signer: Signer) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.signers, self.others, self.fetches = [signer], [], 0
        threading.Thread(target=self.serve_forever, daemon=True).start()


def test_keys_from_a_url_follow_a_new_kid_and_outlast_an_outage_and_a_restart(world: World) -> None:
    first, second = Signer("ES256", "first"), Signer("PS256", "second")
    provider = world.cleanup.enter_context(Provider(first))
    world.cleanup.callback(provider.shutdown)
    node = add_node(world, {"auth-keys-url": f"http://127.0.0.1:{provider.server_port}/keys?v=1",
                            "auth-user-claim": "user_id"}).run()
    assert outcome(node, auth=first.token("", user_id=7)) == "joined"
    assert outcome(node, auth=first.token("u")) == "auth_no_subject"
    assert outcome(node, auth=first.token("", user_id=7, aud="another-service")) == "auth_audience"
    provider.signers = [first, second]
    token = second.token("", user_id=7)
    assert [outcome(node, auth=token) for _ in range(3)] == ["auth_unknown_key"] * 3
    cache = "auth-keys-*.json"
    wait("the new key is stored", lambda: any("second" in file.read_text() for file in node.state.glob(cache)))
    wait("the new key works", lambda: outcome(node, auth=token) == "joined")
    assert provider.fetches == 2
    provider.signers = []
    node.kill()
    node.run()
    assert outcome(node, auth=token) == "joined"
    node.wait_for_alarm("answered 503")


def node_of_provider(world: World, signer: Signer) -> tuple[SiteNode, Provider]:
    """A node that has no other keys, and repeats a fetch after half a second."""
    provider = world.cleanup.enter_context(Provider(signer))
    world.cleanup.callback(provider.shutdown)
    node = world.node({"auth": "required", "auth-keys-file": None, "time-scale": 0.05,
                       "auth-keys-url": f"http://127.0.0.1:{provider.server_port}/keys"})
    node.environment["HOKMD_TESTING"] = "1"
    return node, provider


def private_jwk(signer: Signer) -> dict:
    return {**json.loads(jwt.get_algorithm_by_name(signer.algorithm).to_jwk(signer.key)), "kid": signer.kid}


def certificate_of(signer: Signer) -> str:
    name = x509.Name.from_rfc4514_string("CN=provider")
    draft = x509.CertificateBuilder(name, name, signer.key.public_key(), 1, datetime(2020, 1, 1), datetime(2040, 1, 1))
    return base64.b64encode(draft.sign(signer.key, hashes.SHA256()).public_bytes(serialization.Encoding.DER)).decode()


def test_a_provider_s_unusable_keys_are_skipped_and_logged_once(world: World) -> None:
    plain, twin, dotnet, certified = [Signer("RS256", kid) for kid in ("plain", "plain", "dotnet", "certified")]
    short, secret, private, encrypting = [
        Signer(*each) for each in [("RS256", "short"), ("HS256", "secret"), ("ES256", "private"), ("RS256", "enc")]]
    short.key = rsa.generate_private_key(65537, 1024)
    node, provider = node_of_provider(world, plain)
    provider.others = [
        short.jwk(), secret.jwk(), private_jwk(private), {**encrypting.jwk(), "use": "enc", "alg": "RSA-OAEP"},
        json.loads(jwt.get_algorithm_by_name("ES384").to_jwk(ec.generate_private_key(ec.SECP384R1()).public_key())),
        {"kty": "RSA", "kid": "damaged", "n": "?", "e": "AQAB"}, {"kty": "AKP", "alg": "ML-DSA-44"}, {}, None,
        twin.jwk(), {**dotnet.jwk(), "key_ops": [], "oth": [], "x5c": [], "alg": None, "d": None, "use": ""},
        {"kty": "RSA", "kid": "certified", "x5c": [certificate_of(certified)]},
        *[{**encrypting.jwk(), "use": "enc", "x5c": [certificate_of(encrypting)]}] * 250]

    def expect_outcomes() -> None:
        for signer in plain, twin, dotnet, certified:
            assert outcome(node, auth=signer.token("u")) == "joined", signer.kid
        for signer in short, secret, private, encrypting:
            assert outcome(node, auth=signer.token("u")) == "auth_unknown_key", signer.kid

    node.run()
    expect_outcomes()
    provider.others.reverse()
    fetches = provider.fetches
    wait("two more fetches", lambda: outcome(node, auth=short.token("u")) and provider.fetches >= fetches + 2)
    assert node.text().count("auth keys fetched") == node.text().count("n has 1024 bits") == 1
    assert "auth-keys-url" not in node.alarms()
    provider.signers = []
    node.kill()
    node.run()
    expect_outcomes()


def test_a_balancer_that_requires_tokens_has_a_critical_alarm_while_it_has_no_key(world: World) -> None:
    def severities() -> dict[str, str]:
        return {each["name"]: each["severity"] for each in node.get("/v1/status")["alarms"] if "auth" in each["name"]}

    signer, refused = Signer("ES256"), {"auth_keys_refused": "warning"}
    node, provider = node_of_provider(world, Signer("HS256"))
    node.run()
    wait("a critical alarm", lambda: severities() == {**refused, "auth_keys_missing": "critical"}, details=severities)
    provider.signers = [signer]
    wait("the alarms end", lambda: not severities())
    provider.signers = []
    wait("a warning", lambda: outcome(node, auth=Signer("ES256", "next").token("u")) and severities() == refused)
    assert outcome(node, auth=signer.token("u")) == "joined"
    # The last keys would stay in use, but now anyone can sign with this one.
    provider.others, provider.signers = [private_jwk(signer)], [signer]
    wait("the critical alarm returns", lambda: "auth_keys_missing" in severities())
    assert outcome(node, auth=signer.token("u")) == "auth_unknown_key"
