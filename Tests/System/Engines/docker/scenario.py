"""A scaler launches, replaces and ends servers on a real engine, while players play. `run` starts it."""

import contextlib
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from support.keys import write_secret
from support.processes import Process
from support.waiting import wait

ARCHIVE, ENGINE, LOG_DRIVER = sys.argv[1:]
USER = 10001


def engine(command: str) -> str:
    done = subprocess.run([ENGINE, *command.split()], capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command}: {done.stderr}"
    return done.stdout.strip()


def status() -> dict[str, Any]:
    return json.loads(engine("exec node hokmd status --json"))


def wait_for_servers(count: int, without: str = "") -> list[str]:
    def settled() -> list[str] | None:
        names, now = sorted(engine("ps --filter label=hokmd.instance --format {{.Names}}").split()), status()
        serving = sorted(f"hokm-{name}" for name in now["view"]["serving"] if name != "node")
        is_settled = names == serving and len(names) == count and not now["rooms"]["unreplicated"]
        return names if is_settled and without not in names else None

    return wait(f"{count} servers serve", settled, 120, pause=1, tolerated=(AssertionError,),
                details=lambda: subprocess.getoutput(f"{ENGINE} logs --tail 30 node"))


def write_policy(folder: Path, image: str, servers: int) -> None:
    draft = folder / "draft"
    draft.write_text(json.dumps({
        "apiVersion": "hokmd/v1", "kind": "ScalingPolicy", "policy": "buffer",
        "limits": {"min": servers, "max": servers}, "capacity": {"playersPerInstance": 100},
        "policies": {"buffer": {"of": "players", "free": 10}},
        "provisioner": {
            "type": "docker", "host": "unix:///engine.sock", "image": image, "pull": "never", "network": "hokm",
            "aliases": ["server"], "memory": "256m", "cpus": 0.5, "volumes": [f"{folder}:/config:ro"],
            "environment": {"HOKMD_KEY_FILE": "/config/cluster.key"}}}))
    draft.chmod(0o644)
    draft.replace(folder / "policy.yaml")


def check_container(name: str) -> None:
    engine(f"exec {name} touch /tmp/written /var/lib/hokmd/written")
    container = json.loads(engine(f"inspect {name}"))[0]
    logs = container["HostConfig"]["LogConfig"]
    if ENGINE == "podman":
        assert logs["Size"] == "20MB", logs
    else:
        assert logs["Type"] == LOG_DRIVER, logs
        assert logs["Config"].get("max-size") == ("20m" if LOG_DRIVER == "json-file" else None), logs
    metrics = subprocess.check_output(
        ["nsenter", "--net", f"--target={container['State']['Pid']}",
         "curl", "-fsS", "--noproxy", "*", "http://127.0.0.1:7801/metrics"], text=True).splitlines()
    assert {f"hokmd_memory_limit_bytes {256 << 20}", "hokmd_cpu_limit_cores 0.5"} <= set(metrics), [
        line for line in metrics if "_limit_" in line]


def occupy_next_name(server: str, image: str) -> str:
    """Gives the name of the next server to a failed container, such as one that is kept for its log."""
    instance = f"auto-{int(server.removeprefix('hokm-auto-')) + 1}"
    labels = json.loads(engine(f"inspect {server}"))[0]["Config"]["Labels"] | {"hokmd.instance": instance}
    flags = " ".join(f"--label {key}={value}" for key, value in labels.items() if key.startswith("hokmd."))
    # The scaler would skip the name if it listed the container while that runs.
    init = json.loads(engine("inspect node"))[0]["State"]["Pid"]
    scaler = int(Path(f"/proc/{init}/task/{init}/children").read_text().split()[0])
    os.kill(scaler, signal.SIGSTOP)
    engine(f"run --detach --name hokm-{instance} {flags} --network none --entrypoint false {image}")
    engine(f"wait hokm-{instance}")
    os.kill(scaler, signal.SIGCONT)
    return f"hokm-{instance}"


def check(folder: Path, api: Path) -> None:
    image = engine(f"load --quiet --input {ARCHIVE}").split()[-1]
    engine("network create hokm")
    write_secret(folder / "cluster.key", engine(f"run --rm --network none {image} keygen"))
    for path in (folder, folder / "cluster.key", api):
        os.chown(path, USER, USER)
    write_policy(folder, image, servers=1)
    engine(f"run --detach --name node --network hokm --volume {folder}:/config:ro --volume {api}:/engine.sock {image} "
           "--name node --key-file /config/cluster.key --policy /config/policy.yaml")
    (first,) = wait_for_servers(1)
    second = occupy_next_name(first, image)
    write_policy(folder, image, servers=2)
    assert wait_for_servers(2) == [first, second], "a name in use made a launch fail"
    check_container(second)

    engine(f"run --detach --name load --network container:node --no-healthcheck {image} "
           "load burst --size 16 --duration 1h")
    wait("the players are seated", lambda: status()["players"] == 16, pause=1)
    engine(f"kill {first}")
    wait_for_servers(2, without=first)
    write_policy(folder, image, servers=1)
    kept = {first, *wait_for_servers(1)}
    wait("the ended container is removed, and the failed one stays",
         lambda: set(engine("ps --all --filter label=hokmd.instance --format {{.Names}}").split()) == kept, pause=1)
    engine("kill --signal INT load")
    assert engine("wait load") == "0", engine("logs load")


def main() -> None:
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="hokmd-docker-")))
        syslog = stack.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        syslog.bind(("127.0.0.1", 514))
        if ENGINE == "podman":
            api = Path("/run/podman.sock")
            service = Process(folder / "podman.log", ["podman", "system", "service", "--time=0", f"unix://{api}"])
            stack.enter_context(service).wait_until("it listens", api.exists)
        else:
            api = Path(os.environ["DOCKER_HOST"].removeprefix("unix://"))
        check(folder, api)
    print(f"{ENGINE}, log driver {LOG_DRIVER}: servers are launched, replaced and ended, and no move is lost")


main()
