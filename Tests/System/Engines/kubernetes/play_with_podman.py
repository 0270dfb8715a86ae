"""Plays on the pods of the small overlay. There is no API server, so the scaler runs as it does beside an HPA."""

import json
import sys
import tempfile
from pathlib import Path

import yaml
from podman_pod import NETWORK, SUBNET, Pod
from common import KUSTOMIZE, kustomize, metric, parse, passed, playing, run, wait


def value(pod: Pod, name: str) -> float:
    return metric(pod.address, pod.folder / "secret", name)


def play(balancer: Pod, scaler: Pod, labelled: Pod, self_named: Pod) -> None:
    wait("a server's pod waits for its name", lambda: "waiting for the scaler" in labelled.log())
    labelled.fields["metadata.labels['hokmd/instance']"] = "auto-7"
    labelled.sync_volumes()
    for pod in labelled, self_named, scaler, balancer:
        wait(f"{pod.name} passes its probes", pod.passes_probes)

    def zones() -> dict[str, str]:
        members = json.loads(scaler.podman("exec", "hokmd", "members", "--json"))["members"]
        return {member["node"][:6]: member["zone"][:22] for member in members if member["node"].startswith("auto-")}

    wait("the servers have their names and zones",
         lambda: zones() == {"auto-7": "zone-a", "auto-1": "a-machine-with-a-name-"})

    with playing(f"{balancer.address}:8080"):
        wait("40 players sit", lambda: value(labelled, "hokmd_players") + value(self_named, "hokmd_players") >= 40)
        policy = scaler.objects["ConfigMap/hokmd-policy"]["data"]
        policy["policy.yaml"] = policy["policy.yaml"].replace("min: 2", "min: 5")
        scaler.sync_volumes()
        wait("a changed ConfigMap changes the metric for an HPA",
             lambda: value(scaler, "hokmd_scaler_target_instances") == 5)
        wait("they play", lambda: sum(value(pod, "hokmd_commit_seconds_count") for pod in (labelled, self_named)) > 80)

        labelled.podman("exec", *labelled.container["lifecycle"]["preStop"]["exec"]["command"])
        wait("the preStop hook moves the players", lambda: value(self_named, "hokmd_players") >= 40)
        labelled.podman(f"stop --time {labelled.spec['terminationGracePeriodSeconds']}")
        assert labelled.podman("inspect --format {{.State.ExitCode}}").strip() == "0"
        passed("SIGTERM ends the server")


def main(folder: Path) -> None:
    run("podman", "load", "--input", sys.argv[1])
    run("podman", "network", "create", "--subnet", f"{SUBNET}.0/24", NETWORK)
    secret = parse(run(KUSTOMIZE / "make-secret"))
    usual, with_hpa = kustomize("overlays/small") | secret, kustomize("overlays/small", "hpa") | secret
    # A scaler needs a list before it decides. Beside an HPA the list from Kubernetes is empty too.
    policy = with_hpa["ConfigMap/hokmd-policy"]["data"]
    policy["policy.yaml"] = yaml.safe_dump(
        yaml.safe_load(policy["policy.yaml"]) | {"provisioner": {"type": "command", "command": "/bin/true"}})
    pods = [
        Pod(usual, "StatefulSet/hokmd-balancer", folder),
        Pod(usual, "StatefulSet/hokmd-balancer", folder),
        Pod(with_hpa, "StatefulSet/hokmd-scaler", folder),
        Pod(usual, "Deployment/hokmd-server", folder, zone="zone-a"),
        Pod(with_hpa, "Deployment/hokmd-server", folder, node="a-machine-with-a-name-too-long-for-a-zone"),
    ]
    for pod in pods:
        pod.start()
    # By default all pods together get the CPU time of one process, too little on a busy machine.
    shares = Path("/sys/fs/cgroup/cpu/libpod_parent/cpu.shares")
    if shares.exists():
        shares.write_text("10240")
    try:
        play(*pods[1:])
    except Exception:
        for pod in pods:
            print(f"--- {pod.name}\n{pod.log()[-4000:]}")
        raise


with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
    main(Path(temporary))
