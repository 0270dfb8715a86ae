"""What an operator does with packaging/compose, while players play. Tests/System/Engines/compose/run starts it."""

import json
import re
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from canary import run_canaries
from database import move_to_database
from project import (
    crash, documented, edit, is_settled, logs, prepare, prometheus, servers, shell, status, wait_until)
from rollouts import switch_and_go_back
from support.load import OUT_OF_REACH

PORTS = (8443, 8444)
PLAYERS = 40
NODES = "docker ps --quiet --filter volume=hokmd_secrets --filter health=healthy"


@contextmanager
def players(image: str, closed_max: int) -> Iterator[None]:
    """Players play through the published ports. Their referee must find no lost move and no lost room."""
    shell("docker compose exec -T balancer-1 openssl x509 -in /secrets/tls.pem >ca.pem; chmod 644 ca.pem")
    for port in PORTS:
        shell(f"""docker run --detach --name load-{port} --network host --no-healthcheck \
            --volume "$PWD/ca.pem:/ca.pem" --env SSL_CERT_FILE=/ca.pem {image} load burst --json \
            --size {PLAYERS // 2} --duration 1h --think 500ms --url wss://127.0.0.1:{port} \
            --max-closed {closed_max}""")
    wait_for_players()
    yield
    wait_for_players()
    for port in PORTS:
        code = shell(f"docker kill --signal INT load-{port} >/dev/null; docker wait load-{port}")
        report = json.loads(shell(f"docker logs load-{port}"))
        del report["samples"]
        assert code == "0" and report["moves"] > 0, report
        assert report["lost_moves"] == report["ended_rooms"] == report["new_deals"] == 0, report
        assert OUT_OF_REACH not in report["refusals"], report
        print(f"compose: {report['moves']} moves, none lost, {report['closed_sockets']} sockets closed")
        shell(f"docker rm --volumes load-{port}")


def wait_for_players() -> None:
    wait_until(
        f"{PLAYERS} players play", lambda: min(map(status().__getitem__, ("players", "connections"))) >= PLAYERS)


def wait_for_servers(count: int) -> None:
    wait_until(f"{count} servers serve, and each room has a copy", lambda: is_settled(count))


def start() -> None:
    documented("compose-start")
    wait_for_servers(2)


def stop() -> None:
    documented("compose-stop")
    assert not shell("docker ps --all --quiet --filter label=com.docker.compose.project"), "down left containers"


def monitor() -> None:
    wait_until(
        "Prometheus scrapes all nodes",
        lambda: len(prometheus("query?query=hokmd_ready==1")["result"]) == 3 + len(servers()))
    assert "HokmdAllDown" in json.dumps(prometheus("rules"))
    assert documented("compose-password") == shell("""docker compose run --rm --no-deps -T --entrypoint sh grafana \
        -ec 'test -r $GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH; test ! -r /secrets/admin.token
             cat $GF_SECURITY_ADMIN_PASSWORD__FILE'""")


def scale() -> None:
    documented("compose-scale")
    wait_for_servers(5)
    edit("config/policy.yaml", "min: 5, max: 20", "min: 2, max: 2")
    wait_for_servers(2)
    edit("config/policy.yaml", "max: 2,", "max: 20,")


def kill_server() -> None:
    running = servers()
    victim = max((node["rooms"], node["node"]) for node in status()["nodes"] if node["node"] in running)[1]
    crash(f"hokmd-{victim}")
    wait_until("the killed server is replaced", lambda: victim not in servers() and is_settled(2))


def roll_out(image: str) -> None:
    shell(f"docker tag {image} hokmd:green")
    switch_and_go_back(
        "green", lambda words: shell(f"docker compose exec -T balancer-1 hokmd {words}"),
        lambda: shell("docker ps --filter label=hokmd.instance --format '{{.Image}}'").split(), wait_until)
    wait_for_servers(2)


def kill_balancer() -> None:
    name = "hokmd-balancer-1-1"
    crash(name)
    state = "docker inspect --format '{{.RestartCount}} {{.State.Health.Status}}' " + name
    wait_until("the killed balancer is back", lambda: shell(state) == "1 healthy")
    wait_for_players()


def upgrade(image: str) -> None:
    wait_until("all nodes are healthy", lambda: len(shell(NODES).split()) == 5)
    shell(f"docker tag {image} hokmd:NEW")
    documented("compose-upgrade")
    wait_for_servers(2)
    wait_until(
        "all nodes have the new image",
        lambda: shell("docker inspect --format '{{.Config.Image}}' $(%s)" % NODES).split() == ["hokmd:NEW"] * 5)


def change_certificate() -> None:
    shell("""mkdir tls; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost \
        -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout tls/privkey.pem -out tls/fullchain.pem""")
    documented("compose-certificate")
    wait_until(
        "the new certificate is in use", lambda: shell("curl -fs --cacert tls/fullchain.pem https://localhost:8443/"))


def change_key() -> None:
    """All nodes write the same key file."""
    node = "docker compose exec -T balancer-1"
    key = shell(f"{node} sh -c 'hokmd keygen --out new.key && cat new.key'").split()[-1]
    shell(f"{node} hokmd keys add new.key")
    shell(f"""{node} hokmd keys use "$({node} hokmd keys list | awk '$2 == "accepted" {{ print $1 }}')" """)
    wait_until("the new key is the first", lambda: shell(f"{node} grep -v '^#' /secrets/cluster.key").startswith(key))


def down_and_up(image: str, is_brief: bool) -> None:
    with players(image, closed_max=4 * PLAYERS):
        if not is_brief:
            shell("docker compose down")
            start()
            wait_for_players()
        stop()
        start()


def restart_and_restore(image: str) -> None:
    key_file = "docker compose exec -T balancer-1 grep -v '^#' /secrets/cluster.key"
    key = shell(key_file)
    down_and_up(image, is_brief=False)
    assert shell(key_file) == key, "the key did not survive down and up"
    audit_log = "docker compose exec -T --user hokmd scaler cat /var/lib/hokmd/audit.log"
    launches = set(re.findall(r"launch:auto-\d+", shell(audit_log)))
    assert len(launches) >= 5, launches
    documented("compose-backup")
    shell("docker compose down --remove-orphans --volumes")
    documented("compose-restore")
    start()
    assert shell(key_file) == key, "the key was not restored"
    assert launches <= set(re.findall(r"launch:auto-\d+", shell(audit_log))), "the audit log was not restored"


def main(work: Path, archive: str, tools: str, *flags: str) -> None:
    image = prepare(work, archive, Path(tools))
    services = json.loads(shell("docker compose --file compose.yaml config --format json"))["services"]
    platforms = {service.get("platform") for service in services.values() if service["image"] == image}
    assert platforms == {shell("docker inspect --format '{{.Os}}/{{.Architecture}}' " + image)}, platforms
    start()
    first = servers()
    shell("docker compose up --detach")
    assert servers() == first, "a second up removed servers"
    with players(image, closed_max=0):
        monitor()
        scale()
        if "--brief" not in flags:
            kill_server()
            roll_out(image)
            run_canaries(image)
    if "--brief" not in flags:
        # A player's socket ends at most twice: when its balancer is killed, and when it is replaced.
        with players(image, closed_max=PLAYERS):
            kill_balancer()
            upgrade(image)
        change_certificate()
        change_key()
        restart_and_restore(image)
    else:
        down_and_up(image, is_brief=True)
    with players(image, closed_max=4 * PLAYERS):
        move_to_database(image)
    stop()
    print("compose: ok")


with tempfile.TemporaryDirectory(prefix="hokmd-compose-") as folder:
    try:
        main(Path(folder), *sys.argv[1:])
    except Exception:
        print(logs(), file=sys.stderr)
        raise
