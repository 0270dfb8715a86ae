"""Runs one pod of a workload with podman, and does the parts of the kubelet's work that podman lacks."""

import base64
import copy
import json
import os
import tempfile
import uuid
from pathlib import Path
from typing import Any

from common import Objects, run

NETWORK = "hokmd"
SUBNET = "10.89.7"


class Pod:
    count = 0

    def __init__(self, objects: Objects, workload: str, folder: Path, node: str = "node", zone: str = "") -> None:
        Pod.count += 1
        self.name = f"{workload.partition('/')[2]}-{Pod.count}"
        self.address = f"{SUBNET}.{10 + Pod.count}"
        self.folder = folder / self.name
        self.objects = objects
        self.workload = objects[workload]["spec"]
        self.spec = self.workload["template"]["spec"]
        self.container = self.spec["containers"][0]
        self.fields = {
            "status.podIP": self.address, "spec.nodeName": node, "metadata.uid": str(uuid.uuid4()),
            "metadata.labels['topology.kubernetes.io/zone']": zone, "metadata.annotations['hokmd/image']": ""}

    def start(self) -> None:
        self.sync_volumes()
        spec = copy.deepcopy(self.spec)
        container = spec["containers"][0]
        spec["restartPolicy"] = "Never"
        spec["volumes"] = [
            {"name": path.name, "hostPath": {"path": str(path), "type": "Directory"}} for path in self.folder.iterdir()]
        # podman would publish the ports, and run the probes with curl in the container.
        for key in "ports", "startupProbe", "readinessProbe", "livenessProbe":
            container.pop(key, None)
        for variable in container["env"]:
            if "valueFrom" in variable:
                variable["value"] = self.fields[variable.pop("valueFrom")["fieldRef"]["fieldPath"]]
        labels = self.workload["template"]["metadata"]["labels"]
        aliases = "".join(
            f",alias={item['metadata']['name']}" for item in self.objects.values()
            if item["kind"] == "Service" and item["spec"]["selector"].items() <= labels.items())
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": self.name}, "spec": spec}
        run("podman", "kube", "play", "--log-driver", "k8s-file", "--network",
            f"{NETWORK}:ip={self.address}{aliases}", "-", stdin=json.dumps(pod))

    def sync_volumes(self) -> None:
        """Writes the volumes as the kubelet does: files of root and fsGroup, behind a link that it swaps."""
        claims = [claim["metadata"] for claim in self.workload.get("volumeClaimTemplates", [])]
        for volume in self.spec["volumes"] + claims:
            folder = self.folder / volume["name"]
            folder.mkdir(parents=True, exist_ok=True)
            os.chown(folder, 0, self.spec["securityContext"]["fsGroup"])
            folder.chmod(0o2775)
            files = self.files(volume)
            if not files:
                continue
            version = Path(tempfile.mkdtemp(prefix="..", dir=folder))
            version.chmod(0o2755)
            for name, text in files.items():
                (version / name).write_text(text)
                (version / name).chmod(volume.get("secret", {}).get("defaultMode", 0o644))
                if not (folder / name).is_symlink():
                    (folder / name).symlink_to(f"..data/{name}")
            (folder / "..data_tmp").symlink_to(version.name)
            (folder / "..data_tmp").rename(folder / "..data")

    def files(self, volume: dict[str, Any]) -> dict[str, str]:
        if "configMap" in volume:
            return self.objects[f"ConfigMap/{volume['configMap']['name']}"]["data"]
        if "secret" in volume:
            data = self.objects[f"Secret/{volume['secret']['secretName']}"]["data"]
            return {name: base64.b64decode(value).decode() for name, value in data.items()}
        items = volume.get("downwardAPI", {}).get("items", [])
        return {item["path"]: self.fields.get(item["fieldRef"]["fieldPath"], "") for item in items}

    def passes_probes(self) -> bool:
        ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        probes = [value["httpGet"] for key, value in self.container.items() if key.endswith("Probe")]
        return all(
            run("curl", "-fsSk", "--max-time", "20", "--noproxy", "*",
                f"{probe['scheme']}://{self.address}:{ports[probe['port']]}{probe['path']}") for probe in probes)

    def podman(self, command: str, *words: str) -> str:
        return run("podman", *command.split(), f"{self.name}-{self.container['name']}", *words)

    def log(self) -> str:
        return Path(self.podman("inspect --format {{.HostConfig.LogConfig.Path}}").strip()).read_text()
