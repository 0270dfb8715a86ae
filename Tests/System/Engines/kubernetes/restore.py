"""Loses a cluster with all its volumes, and restores its results with the commands of docs/deploying.md."""

import json
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import results
from common import SECONDS_MAX, call_admin, run, wait
from installation import Installation


def restore_into(folder: Path, backup: Path, image: str) -> None:
    """This machine has containerd and no Docker, so a pod stands in for `docker run`."""
    container = {"name": "restore", "image": image, "args": ["restore", "--found", "--original-is-gone", "-"],
                 "stdin": True,
                 "stdinOnce": True, "securityContext": {"runAsUser": 0},
                 "volumeMounts": [{"name": "state", "mountPath": "/var/lib/hokmd"}]}
    pod = {"spec": {"containers": [container], "volumes": [{"name": "state", "hostPath": {"path": str(folder)}}]}}
    with backup.open("rb") as file:
        subprocess.run(["kubectl", "run", "restore", "--image", image, "--restart", "Never", "--rm", "--stdin",
                        "--overrides", json.dumps(pod)], stdin=file, timeout=SECONDS_MAX, check=True)


def lose_and_restore(site: Installation, install: Callable[[], None]) -> None:
    def request(method: str, body: object) -> Any:
        address = site.get("pod/hokmd-balancer-0")["status"]["podIP"]
        flags = ["--json", json.dumps(body)] if body else []
        with site.secret() as secret:
            return json.loads(call_admin(address, secret, results.PATH, "-X", method, *flags))

    with tempfile.TemporaryDirectory() as work:
        result = results.make_result(request, wait)
        run("sh", "-ec", f"cd {work}; {results.backup_command('Kubernetes')}")
        image = site.images()[0]
        run("kubectl", "delete", "namespace", site.namespace)
        site.create_namespace()
        install()

        folder = Path(work, "restored")
        folder.mkdir()
        restore_into(folder, Path(work, "hokmd.backup"), image)
        run("sh", "-ec", f"FOLDER={folder}; " + results.documented("kubernetes-restore").replace("sudo ", ""))
        wait("the scaler logs the import", lambda: "results imported" in site.scaler_log())
        wait("the new cluster has the result", lambda: request("GET", None).get("result") == result)
        site.settle("a restore", 2)
        site.play_briefly()
