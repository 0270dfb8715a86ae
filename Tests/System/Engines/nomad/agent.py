"""Starts a Nomad agent, and deploys hokmd on it with the commands of docs/deploying.md."""

import contextlib
import http.client
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import results
from lifecycle import Lifecycle, containers, load_image, run, wait
from operations import Operations
from support.admin import Admin
from support.postgres import Postgres

FILES = Path("packaging/nomad")
ADDRESS = "127.0.0.1:4646"


def nomad(arguments: str) -> str:
    return run("nomad", *arguments.split())


def get(path: str) -> Any:
    with contextlib.closing(http.client.HTTPConnection(ADDRESS, timeout=30)) as connection:
        connection.request("GET", f"{path}?namespace=hokmd", headers={"X-Nomad-Token": os.environ["NOMAD_TOKEN"]})
        return json.load(connection.getresponse())


class Nomad:
    health_path = "/readyz"

    def __init__(self, image: str, work: Path) -> None:
        self.image = self.server_image = image
        self.deployments = 0
        self.start_agent(work)
        nomad("namespace apply hokmd")
        os.environ["NOMAD_NAMESPACE"] = "hokmd"
        nomad(f"acl policy apply -namespace hokmd -job hokmd -group scaler hokmd-scaler {FILES}/scaler-acl.hcl")
        if nomad("version").startswith("Nomad v1.6."):
            run("sh", "-c", "nomad acl token create -policy hokmd-scaler -t '{{.SecretID}}'"
                " | nomad var put -out none nomad/jobs/hokmd/scaler token=-")
        run("sh", "-c", "openssl rand -base64 32 | nomad var put -out none nomad/jobs key=-")

    def start_agent(self, work: Path) -> None:
        """The agent ends with the namespaces of with-docker."""
        client = (FILES / "client.hcl").read_text().replace("/srv/hokmd", str(work))
        for folder in re.findall(r'path = "(.*)"', client):
            os.mkdir(folder)
            os.chown(folder, 10001, 10001)
        (work / "client.hcl").write_text(client)
        os.environ["NOMAD_ADDR"] = f"http://{ADDRESS}"
        command = f"nomad agent -data-dir {work}/d -config Tests/System/Engines/nomad/agent.hcl -config {work}/client.hcl"
        with (work / "agent.log").open("w") as log:
            subprocess.Popen([*command.split(), "-server", "-bootstrap-expect=1"], stdout=log, stderr=log)

        def bootstrap() -> bool:
            os.environ["NOMAD_TOKEN"] = json.loads(nomad("acl bootstrap -json"))["SecretID"]
            return True

        wait("the agent", bootstrap)
        wait("its client", lambda: [node["Status"] for node in get("/v1/nodes")] == ["ready"])

    def deploy(self, servers: int) -> None:
        # A new tag makes Nomad replace balancers and scaler.
        self.deployments += 1
        image = f"{self.image}-{self.deployments}"
        run("docker", "tag", self.image, image)
        self.upgrade(self.server_image)
        sizes = f"-var min_servers={servers} -var max_servers={servers}"
        nomad(f"job run -var image={image} -var players_port=0 {sizes} {FILES}/hokmd.nomad.hcl")
        assert "hokm" in nomad("alloc exec -i=false -job hokmd hokmd status")
        for job in "hokmd", "hokmd-server":
            assert {"LTarget": "${attr.cpu.arch}", "Operand": "=", "RTarget": "amd64"} in get(f"/v1/job/{job}")["Constraints"]

    def upgrade(self, image: str) -> None:
        self.server_image = image
        nomad(f"job run -var image={image} {FILES}/hokmd-server.nomad.hcl")

    def stop_server(self, name: str) -> None:
        nomad(f"job stop -yes hokmd-server/dispatch-{name}-")

    def kill(self, victims: list[str]) -> None:
        run("docker", "kill", *victims)

    def balancers(self) -> list[tuple[str, int]]:
        return [(each["Address"], each["Port"]) for each in get("/v1/service/hokmd")]


def check_database(engine: Nomad) -> None:
    with contextlib.ExitStack() as cleanup:
        database = Postgres(cleanup)
        url = f"{database.url()}?sslmode=verify-full&sslrootcert=/secrets/store.crt"
        nomad(f"var put -out none nomad/jobs/hokmd store_url={url} store_ca=@{database.require_tls()}")
        engine.deploy(2)
        wait("three nodes use PostgreSQL", lambda: "connected: balancer-0 balancer-1 scaler" in nomad(
            "alloc exec -i=false -job hokmd hokmd status"))
        wait("a commit", lambda: database.sql("SELECT summary IS NOT NULL FROM hokmd.store") == "t")


def lose_and_restore(engine: Nomad, cluster: Lifecycle, work: Path) -> None:
    """Loses all jobs and volumes, and restores the results with the commands of docs/deploying.md."""

    def scaler() -> Any:
        return next(each for each in get("/v1/allocations")
                    if (each["TaskGroup"], each["ClientStatus"]) == ("scaler", "running"))

    def request(method: str, body: object) -> Any:
        ports = get(f"/v1/allocation/{scaler()['ID']}")["AllocatedResources"]["Shared"]["Ports"]
        port = next(each["Value"] for each in ports if each["Label"] == "admin")
        status, text = Admin(f"127.0.0.1:{port}").request(results.PATH, body, method)
        if not 200 <= status < 300:
            raise ChildProcessError(f"{method} {results.PATH} answered {status}: {text}")
        return json.loads(text)

    result = results.make_result(request, wait)
    run("sh", "-ec", f"cd {work}; ALLOC={scaler()['ID']}; {results.backup_command('Nomad')}")
    for job in "hokmd", *(each["ID"] for each in get("/v1/jobs") if each["ID"].startswith("hokmd-server/")):
        nomad(f"job stop -yes -purge -detach {job}")
    wait("all nodes end", lambda: not containers())
    for volume in "scaler", "balancer-0", "balancer-1":
        run("find", str(work / volume), "-mindepth", "1", "-delete")
    run("sh", "-c", "openssl rand -base64 32 | nomad var put -force -out none nomad/jobs key=-")

    command = results.documented("compose-restore").partition("\n")[2]
    command = command.replace("hokmd_scaler:", f"{work}/scaler:").replace("--volume hokmd_secrets:/secrets", "")
    run("sh", "-ec", f"cd {work}; {command}")
    engine.deploy(2)
    cluster.settle("a restore", servers=2, gone=[])
    wait("the new cluster has the result", lambda: request("GET", None).get("result") == result)


def operate(engine: Nomad, cluster: Lifecycle, work: Path) -> None:
    lose_and_restore(engine, cluster, work)
    Operations(cluster, get, work).steps()


if __name__ == "__main__":
    IMAGE = load_image(sys.argv[1])
    WORK = Path(sys.argv[2])
    if sys.argv[3:] == ["--database"]:
        sys.exit(check_database(Nomad(IMAGE, WORK)))
    ENGINE = Nomad(IMAGE, WORK)
    CLUSTER = Lifecycle(ENGINE, IMAGE)
    CLUSTER.check(lambda: operate(ENGINE, CLUSTER, WORK))
