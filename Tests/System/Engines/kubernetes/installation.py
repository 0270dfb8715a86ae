"""One installation of hokmd in the Kubernetes of with-cluster."""

import base64
import contextlib
import json
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from common import CHART, metric, run, wait
from support import waiting
from support.paths import BINARY

SERVERS = "app.kubernetes.io/component=server"
SCALERS = "app.kubernetes.io/component=scaler"


class Installation:
    def __init__(self, namespace: str) -> None:
        self.namespace = namespace
        self.create_namespace()

    def create_namespace(self) -> None:
        run("kubectl", "create", "namespace", self.namespace)
        run("kubectl", "label", "namespace", self.namespace, "pod-security.kubernetes.io/enforce=restricted")

    def kubectl(self, command: str, *words: str | Path, stdin: str = "") -> str:
        return run("kubectl", "-n", self.namespace, *command.split(), *words, stdin=stdin)

    def get(self, what: str) -> Any:
        return json.loads(self.kubectl(f"get -o json {what}"))

    def helm(self, *settings: str) -> None:
        run("helm", "upgrade", "--install", "hokmd", CHART, "-n", self.namespace, "--reset-then-reuse-values",
            *(f"--set={setting}" for setting in settings))

    def hokmd(self, words: str) -> str:
        return self.kubectl(f"exec hokmd-balancer-0 -- hokmd {words}")

    def images(self) -> list[str]:
        return [pod["spec"]["containers"][0]["image"] for pod in self.get(f"pods -l {SERVERS}")["items"]]

    def tag_image(self, tag: str) -> None:
        ctr = ["ctr", "--namespace", "k8s.io", "images"]
        image = next(name for name in run(*ctr, "list", "--quiet").split() if name.endswith("/" + self.images()[0]))
        run(*ctr, "tag", "--force", image, f"{image.rpartition(':')[0]}:{tag}")

    @contextlib.contextmanager
    def secret(self) -> Iterator[Path]:
        """A folder with the files of the Secret."""
        with tempfile.TemporaryDirectory() as folder:
            for file, value in self.get("secret/hokmd")["data"].items():
                Path(folder, file).write_bytes(base64.b64decode(value))
            yield Path(folder)

    def metric(self, pod: dict[str, Any], name: str) -> float:
        with self.secret() as secret:
            return metric(pod["status"]["podIP"], secret, name)

    def acting_scaler(self) -> dict[str, Any]:
        pods = self.get(f"pods -l {SCALERS}")["items"]
        return waiting.wait("a scaler acts",
                            lambda: [pod for pod in pods if self.metric(pod, "hokmd_scaler_acting")])[0]

    def evict(self, pod: str) -> str:
        eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
        return self.kubectl(f"create --raw /api/v1/namespaces/{self.namespace}/pods/{pod}/eviction -f -",
                            stdin=eviction)

    def servers(self) -> list[dict[str, Any]]:
        members = json.loads(self.hokmd("members --json"))["members"]
        return [member for member in members if member["node"].startswith("auto-")
                and (member["status"], member["state"]) == ("alive", "ready")]

    def pods(self) -> set[str]:
        return {pod["metadata"]["name"] for pod in self.get(f"pods -l {SERVERS}")["items"]}

    def settle(self, what: str, count: int) -> None:
        """Waits until Kubernetes and hokmd both have exactly this number of servers."""
        def is_settled() -> bool:
            deployment = self.get("deployment/hokmd-server")
            return (count == deployment["spec"]["replicas"] == deployment["status"].get("readyReplicas")
                    == len(self.pods()) == len(self.servers()))

        for workload in "statefulset/hokmd-scaler", "statefulset/hokmd-balancer", "deployment/hokmd-server":
            self.kubectl("rollout status", workload)
        wait(f"{what}: {count} servers", is_settled)

    def address(self) -> str:
        host = self.get("service/hokmd")["spec"]["clusterIP"]
        return f"[{host}]:80" if ":" in host else f"{host}:80"

    def play_briefly(self) -> None:
        run(BINARY, "load", "burst", "--size", "40", "--duration", "5s", "--url", f"ws://{self.address()}")

    def scaler_log(self) -> str:
        return self.kubectl(f"logs --tail -1 -l {SCALERS}")


def fixed(count: int) -> str:
    return f"policy.policies.test.fixed={count}"


def send(signal: str, pod: dict[str, Any]) -> None:
    container = pod["status"]["containerStatuses"][0]["containerID"].removeprefix("containerd://")
    run("ctr", "--namespace", "k8s.io", "tasks", "kill", "--all", "--signal", signal, container)
