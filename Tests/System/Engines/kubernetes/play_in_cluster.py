"""Operates hokmd in the Kubernetes of with-cluster, with the commands of docs/deploying.md."""

import json
import subprocess
import sys
import tempfile
from pathlib import Path

from rollouts import switch_and_go_back
from autoscalers import with_metrics
from canary import with_canary
from common import KUSTOMIZE, passed, playing, refusal, run, wait
from installation import Installation, fixed, send
from outages import with_outages
from restore import lose_and_restore


def check_permissions(site: Installation) -> None:
    account = f"system:serviceaccount:{site.namespace}:hokmd-scaler"
    for request in ["get secrets", "create pods", "create pods --subresource exec", "patch deployments/hokmd-server",
                    "patch deployments/other --subresource scale", "list pods -n default"]:
        assert refusal("kubectl", "-n", site.namespace, "auth", "can-i", "--as", account, *request.split()) == "no\n"
    passed("the scaler's Role allows nothing else")


def scale_and_replace(site: Installation) -> None:
    site.helm(fixed(5))
    site.settle("a changed policy", 5)
    pod = min(site.pods())
    send("SIGKILL", site.get(f"pod/{pod}"))
    wait("Kubernetes notices a killed server", lambda: pod not in site.pods()
         or site.get(f"pod/{pod}")["status"]["containerStatuses"][0]["restartCount"])
    site.settle("a killed server", 5)
    before = site.pods()
    site.helm(fixed(2))
    site.settle("scale-in", 2)
    assert site.pods() < before, "Kubernetes removed a server that the scaler had not chosen"

    pod = min(site.pods())
    site.evict(pod)
    site.settle("an eviction", 2)
    assert pod not in site.pods()

    before = site.pods()
    site.kubectl("scale deployment/hokmd-server --replicas 4")
    site.settle("spare pods are removed", 2)
    assert site.pods() == before


def survive_broken_image(site: Installation) -> None:
    site.helm("policy.guards.failedAction.readyWithin=20s", "policy.guards.failedAction.backoff=1s..2s", fixed(3))
    site.settle("before a broken image", 3)
    before, seen = site.pods(), set()
    site.kubectl("patch deployment/hokmd-server --field-manager helm -p", json.dumps({"spec": {"template": {"spec": {
        "containers": [{"name": "hokmd", "image": "hokmd:missing", "imagePullPolicy": "Never"}]}}}}))

    def has_failed_twice() -> bool:
        seen.update(site.pods() - before)
        return len(seen) > 2

    wait("two launches of a broken image fail", has_failed_twice)
    assert len(site.pods() & before) == len(site.servers()) == 2
    site.kubectl("rollout undo deployment/hokmd-server")
    site.settle("rollout undo", 3)


def lose_all_pods(site: Installation, count: int) -> None:
    site.kubectl("delete pods --all")
    site.settle("all pods deleted", count)
    site.play_briefly()
    # Stopped processes can't leave in order, as in a power cut.
    for pod in site.get("pods")["items"]:
        send("SIGSTOP", pod)
    site.kubectl("delete pods --all --grace-period 1")
    site.settle("all pods killed", count)
    site.play_briefly()


def with_helm(site: Installation) -> None:
    site.helm("policy.policy=test", "scaler.replicas=1", fixed(2))
    site.settle("helm install", 2)
    assert {server["zone"] for server in site.servers()} == {"zone-a"}, site.servers()
    check_permissions(site)
    with playing(site.address()):
        scale_and_replace(site)
    with playing(site.address(), "--max-closed", "1000"):
        before = {pod["metadata"]["uid"] for pod in site.get("pods")["items"]}
        site.helm("config.bots=easy", "scaler.replicas=3")
        site.settle("an upgrade of all pods", 2)
        assert not before & {pod["metadata"]["uid"] for pod in site.get("pods")["items"]}
        survive_broken_image(site)


def apply_manifests(site: Installation) -> None:
    site.kubectl("create -f -", stdin=run(KUSTOMIZE / "make-secret"))
    site.kubectl("apply --dry-run=server -k", KUSTOMIZE / "overlays/production")
    site.kubectl("apply -k", KUSTOMIZE / "overlays/small")
    site.settle("kubectl apply", 2)


def with_kustomize(site: Installation) -> None:
    apply_manifests(site)
    before = site.pods()
    site.kubectl("apply -k", KUSTOMIZE / "overlays/small")
    site.settle("applied again", 2)
    assert site.pods() == before
    with subprocess.Popen(["kubectl", "-n", site.namespace, "port-forward", "service/hokmd", "8080:80"],
                          stdout=subprocess.DEVNULL) as forward:
        try:
            wait("port-forward serves the page", lambda: "<html" in run("curl", "-fsS", "http://127.0.0.1:8080"))
        finally:
            forward.kill()
    lose_all_pods(site, 2)

    with tempfile.TemporaryDirectory() as backup:
        assert "cluster.key" in site.kubectl("get secret hokmd -o yaml")

        def copies_history() -> bool:
            site.kubectl("cp hokmd-scaler-0:/var/lib/hokmd/history", backup)
            return any(Path(backup).iterdir())

        wait("a backup has the history", copies_history)
    lose_and_restore(site, lambda: apply_manifests(site))

    site.kubectl("apply -f", KUSTOMIZE / "components/hpa/hpa.yaml")
    site.kubectl("delete pod", min(site.pods()))
    wait("the scaler refuses to act beside an HPA", lambda: "HorizontalPodAutoscaler hokmd-server" in site.scaler_log())


def with_hpa(site: Installation) -> None:
    """There is no adapter for the metric, so the HPA only keeps its minimum."""
    site.helm("scaledBy=hpa", "policy.policy=test", fixed(4))
    site.settle("scaled by an HPA", 2)
    wait("the metric has the desired number",
         lambda: site.metric(site.acting_scaler(), "hokmd_scaler_target_instances") == 4)
    lose_all_pods(site, 2)


def with_rollouts(site: Installation) -> None:
    site.helm("policy.policy=test", "policy.rollout.observe=5s", fixed(2))
    site.settle("helm install", 2)
    site.tag_image("next")
    with playing(site.address()):
        switch_and_go_back("next", site.hokmd, site.images, wait)
        site.settle("a blue-green release and its undo", 2)
        site.hokmd("rollout start --version next --wait")
        site.settle("a rolling release", 2)
        assert site.images() == ["hokmd:next"] * 2, site.images()


SCENARIOS = {"helm": with_helm, "hokmd": with_kustomize, "hpa": with_hpa, "rollout": with_rollouts,
             "canary": with_canary, "outages": with_outages, "metrics": with_metrics}
for name in sys.argv[1:] or SCENARIOS:
    installation = Installation(name)
    try:
        SCENARIOS[name](installation)
    except Exception:
        for report in "get pods --show-labels", "logs --prefix --tail 25 -l app.kubernetes.io/name=hokmd":
            subprocess.run(["kubectl", "-n", name, *report.split()], check=False)
        raise
    run("kubectl", "delete", "namespace", name, "--wait=false")
