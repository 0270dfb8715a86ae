"""An erased user is gone from every disk, `verify` checks all of a file, and a site's requests mean what they say."""

import asyncio
import json
import subprocess
import urllib.request

from configured import ConfiguredNode
from replicas import add_node, wait_for_replicas, wait_for_three_voters
from results import lost_node
from support.paths import BINARY, ROOT
from support.player import Player
from support.waiting import PATIENCE, wait
from users import player_at, until
from world import SiteNode, World

USER, NAME, LINE = "user-4711", "Farzaneh", "my phone is 555-0199"
REPORTS = {"webhook-events": "player.reported"}


def traces(*nodes: SiteNode) -> list[str]:
    """The files of the state directories that have the user's ID, name or chat."""
    found = []
    for file in [file for node in nodes for file in node.state.iterdir() if file.is_file()]:
        try:
            content = file.read_bytes()
        except FileNotFoundError:
            continue  # The node has renamed it.
        found += [f"{text} in {file}" for text in (USER, NAME, LINE) if text.encode() in content]
    return found


def erase(node: SiteNode) -> int:
    return wait("an answer", lambda: node.request("/v1/users/erase", {"user": USER})[0] % 503)


def finish(node: SiteNode, count: int) -> None:
    """Gives the user results of different sizes."""
    for number in range(count):
        order = {"seats": [{"user": USER}, {"user": f"other-{number}"}], "ref": "." * 37 * number}
        path = f"/v1/matches/m{number}"
        wait("the order", lambda order=order, path=path: node.request(path, order, "PUT")[0] in (200, 201))
        node.cancel(f"m{number}")


def three_replicas(world: World, results: int) -> list[SiteNode]:
    """A cluster that has delivered so many results of the user. Its primary is first."""
    nodes = [add_node(world) for _ in range(3)]
    world.run_cluster()
    replicas = wait_for_replicas(nodes)
    wait_for_three_voters(nodes)
    finish(replicas[0], results)
    replicas[0].wait_for_backlog(0)
    return replicas


def reports(world: World, count: int) -> list[dict]:
    """Waits for so many different bodies of reports."""
    wait(f"{count} reports", lambda: len(world.site.events.get(None, ())) == count)
    return [json.loads(body)["data"] for _, body in world.site.events[None]]


async def sit(world: World, node: SiteNode, user: str, name: str, room: str | None = None) -> Player:
    player = await player_at(node).connect()
    fields = {"room": room} if room else {"options": {"hosted": True}}
    player.entered = await player.ask("join" if room else "create", auth=world.signer.token(user, name=name), **fields)
    assert player.entered["type"] == "joined", player.entered
    return player


def test_no_disk_keeps_an_erased_user_also_one_that_was_down(world: World) -> None:
    primary, backup, down = nodes = three_replicas(world, results=12)
    assert all(traces(node) for node in nodes)
    down.kill()
    wait_for_replicas([primary, backup])
    primary.finish("later", 1)
    assert erase(backup) == 200
    assert traces(primary, backup) == []
    down.run()
    wait_for_replicas(nodes)
    assert traces(*nodes) == []
    assert len(down.results()) == 13


def test_a_node_that_is_no_longer_a_replica_keeps_no_erased_user(world: World) -> None:
    primary, backup, down = three_replicas(world, results=2)
    down.kill()
    heir = add_node(world, {"join": primary.address("gossip")}).run()
    wait_for_replicas([primary, backup, heir])
    assert erase(heir) == 200
    assert traces(primary, backup, heir) == [] and traces(down)
    down.run()
    wait("the former replica is clean", lambda: not traces(down), details=lambda: traces(down))


def test_a_player_who_has_left_is_reported_after_a_restart_and_erased_with_the_chat(world: World) -> None:
    node = add_node(world, REPORTS).run()

    async def play() -> None:
        host = await sit(world, node, "host", "Host")
        room = host.entered["room"]
        pest = await sit(world, node, USER, NAME, room)
        seat = pest.entered["seat"]
        person = (await until(host, "people"))["seats"][seat]
        await pest.expect("ok", "say", text=LINE)
        await pest.expect("ok", "leave")
        node.kill()
        node.run()
        host = await sit(world, node, "host", "Host", room)
        await host.expect("ok", "report", seat=seat)
        heir = await sit(world, node, "heir", "Heir", room)
        assert heir.entered["seat"] == seat
        await heir.expect("ok", "report", person=person)
        for report in reports(world, 2):
            assert (report["user"], report["name"]) == (USER, NAME), report
            assert report["chat"] == [{"seat": seat, "user": USER, "name": NAME, "text": LINE}], report
        node.wait_for_backlog(0)
        assert erase(node) == 200
        assert traces(node) == []

        # Neither a new report from that room nor a repeated one brings the user back.
        world.site.events.clear()
        await host.expect("bad_message", "report", person=person)
        await host.expect("ok", "report", seat=seat)
        node.webhooks("resend", "--since", "2000-01-01T00:00:00Z")
        sent = json.dumps(reports(world, 3))
        assert not any(text in sent for text in (USER, NAME, LINE)), sent
        assert traces(node) == []
    asyncio.run(play())


def test_a_user_is_erased_without_a_webhook(world: World) -> None:
    node = add_node(world, {"webhook-url": None, "webhook-secret-file": None}).run()
    finish(node, 3)
    assert erase(node) == 200
    assert traces(node) == [] and len(node.results()) == 3


def test_a_user_is_erased_from_more_results_than_one_search_returns(world: World) -> None:
    node = lost_node(world, 1_250)
    node.command("restore", "--original-is-gone", node.backup_file)
    node.start(node.program)
    node.wait_for_log("results imported")
    wait("the erasure", lambda: node.request("/v1/users/erase", {"user": "u2"})[0] == 200)
    assert node.get("/v1/matches?user=u2")["matches"] == []
    assert node.get("/v1/matches?user=u1")["matches"] and len(node.results()) == 1_250


def test_verify_checks_each_record_of_a_file(world: World) -> None:
    node = add_node(world).run()
    order = {"seats": [{"user": USER}, {"bot": "easy"}, {"bot": "easy"}, {"bot": "easy"}], "options": {"target": 1}}
    wait("the order", lambda: node.request("/v1/matches/played", order, "PUT")[0] in (200, 201))

    async def play() -> None:
        async with player_at(node) as player:
            room = node.get("/v1/matches/played")["room"]
            player.entered = await player.ask("join", room=room, auth=world.signer.token(USER, name=NAME))
            await player.play()

    def verify(text: str) -> int:
        (world.folder / "saved.json").write_text(text)
        return subprocess.run([BINARY, "verify", world.folder / "saved.json"], capture_output=True,
                              timeout=PATIENCE).returncode

    asyncio.run(play())
    record, page = node.read("/v1/matches/played/record"), node.read("/v1/matches")
    other = (ROOT / "Tests/Fixtures/Formats/result-record-1.json").read_text()
    edited = record.replace('"by":"bot"', '"by":"player"', 1)
    for form in ("@@", "[@]", "[@,[@]]", '{"saved":@}', f"{other}@", f"@{page}"):
        assert verify(form.replace("@", record)) == 0, form
        assert verify(form.replace("@", edited, 1).replace("@", record)) == 1, form
    for text in (record + "x", record + "7", record + '{"winner":1}', page.replace('"id":"played"', '"id":"x"', 1),
                 page.replace('{"matches":', '{"matches":[{"result":1}],"matches":')):
        assert verify(text) == 1, text[:60] + text[-20:]


def test_lists_filter_by_pool_and_name_the_parameters_that_they_ignore(world: World) -> None:
    node = add_node(world).run()
    node.finish("ordered", 2)

    async def seek(user: str, pool: str) -> Player:
        player = await player_at(node).connect()
        claim = {"pool": pool, "options": {"players": 2}, "bots": False}
        await player.send("quick", auth=world.signer.token(user, hokm=claim))
        await until(player, "joined")
        return player

    def listed(query: str) -> list[dict]:
        return node.get(f"/v1/matches?{query}")["matches"]

    async def play() -> None:
        pools = {"a": "gold cup", "b": "gold cup", "c": "tin", "d": "tin"}
        players = await asyncio.gather(*(seek(user, pool) for user, pool in pools.items()))
        running = wait("both matches run", lambda: len(found := listed("state=playing")) == 2 and found)
        assert [match["pool"] for match in listed("state=running&pool=gold+cup")] == ["gold cup"]
        for match in running:
            node.cancel(match["id"])
        await asyncio.gather(*(player.socket.close() for player in players))

    asyncio.run(play())
    assert [match["result"]["pool"] for match in listed("pool=tin&limit=1")] == ["tin"]
    assert listed("pool=tin&user=a") == listed("pool=") == [] and len(listed("pool=gold%20cup&user=a")) == 1
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{node.admin_address}/v1/matches?pol=tin&limit=9", timeout=PATIENCE) as answer:
        assert answer.headers["Ignored-Parameters"] == "pol"


def test_the_time_to_join_is_a_number_of_seconds_or_a_sum(world: World) -> None:
    node = add_node(world).run()
    for match, time in (("number", 1), ("sum", "1s500ms")):
        order = {"seats": [{"user": "a"}, {"user": "b"}], "join_within": time}
        path = f"/v1/matches/{match}"
        wait("the order", lambda order=order, path=path: node.request(path, order, "PUT")[0] in (200, 201))
        assert wait("the result", lambda path=path: node.get(path).get("result"))["reason"] == "no_show"


def test_the_list_of_open_matches_stays_text_in_a_spreadsheet(world: World) -> None:
    node = ConfiguredNode(world).run()
    for match in ("-A1", "007", "plain"):
        wait("the order", lambda match=match: node.order(match)[0] in (200, 201))
    node.backup()
    node.lose()
    assert "\n-A1\t" in node.command("restore", "--original-is-gone", node.backup_file)
    lines = (node.state / "open-matches.tsv").read_text().splitlines()
    assert sorted(line.split("\t")[0] for line in lines) == ["'-A1", "'007", "plain"]
