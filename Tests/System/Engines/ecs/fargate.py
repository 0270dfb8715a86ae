"""Stands for Fargate: runs the template's tasks as Docker containers.

moto is the ECS API. It checks each signature, and each action against the scaler's role; it does not
evaluate the role's resources and conditions, and has no Spot. A volume stands for EFS, and a network alias
for Cloud Map.
"""

import json
import logging
import re
import sys
import threading
import time
from typing import Any

import boto3
from moto import settings
from moto.core import DEFAULT_ACCOUNT_ID
from moto.ecs.models import ecs_backends
from moto.moto_api import state_manager
from moto.server import ThreadedMotoServer

import keys
from lifecycle import Lifecycle, containers, is_ready, load_image, run, status, wait
from template import REGION, STACK, Template

ECS = ecs_backends[DEFAULT_ACCOUNT_ID][REGION]


class Fargate:
    def __init__(self, image: str) -> None:
        self.template = Template(Image=image, SpotPercent="0")
        self.health_path = self.template.properties("Targets")["HealthCheckPath"]
        self.has_capacity = threading.Event()
        host = self.create_network()
        # By default, moto moves a task towards STOPPED whenever it is described.
        state_manager.set_transition("ecs::task", {"progression": "manual", "times": 10**9})
        logging.getLogger("werkzeug").setLevel(logging.ERROR)
        server = ThreadedMotoServer(host, 0, verbose=False)
        server.start()
        self.endpoint = f"http://{host}:{server.get_host_and_port()[1]}"
        self.create_resources()
        self.credentials = self.assume_role()
        settings.INITIAL_NO_AUTH_ACTION_COUNT = 0
        self.check_that_signatures_count()
        # The task definition and the address of each container that belongs to a service.
        self.services: dict[str, tuple[str, str]] = {}
        self.servers: dict[str, str] = {}
        threading.Thread(target=self.run_servers, daemon=True).start()

    def create_network(self) -> str:
        run("docker", "network", "create", "--subnet", self.template.values["VpcCidr"], "vpc")
        self.addresses = (f"172.31.1.{number}" for number in range(1, 255))
        return "172.31.0.1"

    def client(self, service: str, key: str = "setup", token: str | None = None) -> Any:
        return boto3.Session(key, "setup", token, REGION).client(service, endpoint_url=self.endpoint)

    def create_resources(self) -> None:
        ec2, ecs, values = self.client("ec2"), self.client("ecs"), self.template.values
        subnets = ec2.describe_subnets()["Subnets"]
        values["SubnetA"], values["SubnetB"] = (each["SubnetId"] for each in subnets[:2])
        ec2.modify_vpc_attribute(VpcId=subnets[0]["VpcId"], EnableDnsHostnames={"Value": True})
        values["NodesGroup"] = ec2.create_security_group(GroupName="nodes", Description="nodes")["GroupId"]
        recipe = self.template.properties("ClusterKey")["GenerateSecretString"]
        values["ClusterKey"] = self.client("secretsmanager").get_random_password(**recipe)["RandomPassword"]
        ecs.create_cluster(clusterName=STACK)
        self.register_server_task()

    def register_server_task(self) -> None:
        container = self.template.container("ServerTask")
        memory = self.template.properties("ServerTask")["Memory"]
        self.template.values["ServerTask"] = ECS.register_task_definition(
            family=self.template.properties("ServerTask")["Family"],
            network_mode="awsvpc",
            memory=memory,
            # Unlike Fargate, moto runs no task whose container lacks a memory limit of its own.
            container_definitions=[{"name": container["Name"], "image": container["Image"], "memory": int(memory)}],
        ).arn

    def assume_role(self) -> dict[str, str]:
        iam, role = self.client("iam"), self.template.properties("ScalerRole")
        trust = json.dumps(role["AssumeRolePolicyDocument"])
        arn = iam.create_role(RoleName="scaler", AssumeRolePolicyDocument=trust)["Role"]["Arn"]
        policy = role["Policies"][0]["PolicyDocument"]
        for statement in policy["Statement"]:
            statement.pop("Condition", None)
            statement["Resource"] = "*"
        iam.put_role_policy(RoleName="scaler", PolicyName="servers", PolicyDocument=json.dumps(policy))
        session = self.client("sts").assume_role(RoleArn=arn, RoleSessionName="scaler")["Credentials"]
        return {
            "AWS_ACCESS_KEY_ID": session["AccessKeyId"],
            "AWS_SECRET_ACCESS_KEY": session["SecretAccessKey"],
            "AWS_SESSION_TOKEN": session["SessionToken"],
            "AWS_REGION": REGION,
            "AWS_EC2_METADATA_DISABLED": "true",
        }

    def check_that_signatures_count(self) -> None:
        ecs = self.client("ecs", self.credentials["AWS_ACCESS_KEY_ID"], self.credentials["AWS_SESSION_TOKEN"])
        try:
            ecs.list_tasks(cluster=STACK)
        except ecs.exceptions.ClientError as error:
            assert "SignatureDoesNotMatch" in str(error), error
        else:
            raise AssertionError("moto accepts a wrong signature")

    def start(self, task: str, overrides: dict[str, str], image: str = "") -> tuple[str, str]:
        """Returns the container and its address. As on Fargate, each task has a new address."""
        container, address = self.template.container(task), next(self.addresses)
        secrets = {each["Name"]: each["ValueFrom"] for each in container["Secrets"]}
        variables = self.template.environment(task) | secrets | overrides
        flags = f"--detach --init --no-healthcheck --network vpc --ip {address}".split()
        flags.append(f"--read-only={container.get('ReadonlyRootFilesystem', False)}")
        flags += [f"--cap-drop={each}" for each in container["LinuxParameters"].get("Capabilities", {}).get("Drop", [])]
        flags += ["--dns=127.0.0.1", f"--stop-timeout={container.get('StopTimeout', 30)}"]
        if task == "ScalerTask":
            variables |= self.credentials
            variables["POLICY"] += f"  endpoint: {self.endpoint}\n"
        if task == "BalancerTask":
            name = ".".join(self.template.properties(each)["Name"] for each in ("BalancerNames", "Namespace"))
            flags.append(f"--network-alias={name}")
        flags += [f"--env={name}={value}" for name, value in variables.items()]
        flags += [f"--volume=efs:{each['ContainerPath']}" for each in container.get("MountPoints", [])]
        program, *arguments = container["EntryPoint"] + container["Command"]
        # Without a registry, an image's id stands for its digest.
        image = (image or container["Image"]).rpartition("@")[2]
        return run("docker", "run", *flags, "--entrypoint", program, image, *arguments)[:12], address

    def run_servers(self) -> None:
        """Keeps containers and moto's tasks in step."""
        started: dict[str, str] = {}
        while self.has_capacity.wait():
            running = containers()
            for arn, task in list(ECS.tasks.get(STACK, {}).items()):
                if arn not in started:
                    override = task.overrides["containerOverrides"][0]
                    assert override["name"] == self.template.container("ServerTask")["Name"]
                    variables = {each["name"]: each["value"] for each in override["environment"]}
                    assert variables["HOKMD_NAME"] not in self.servers, "a server was launched twice"
                    image = ECS.describe_task_definition(task.task_definition_arn).container_definitions[0]["image"]
                    started[arn] = self.servers[variables["HOKMD_NAME"]] = self.start("ServerTask", variables, image)[0]
                elif started[arn] not in running:
                    task.last_status = task.desired_status = "STOPPED"
                elif task.desired_status == "STOPPED":
                    run("docker", "stop", started[arn])
            time.sleep(0.5)

    def start_in_service(self, task: str) -> str:
        container, address = self.start(task, {})
        self.services[container] = (task, address)
        return container

    def wait_until_healthy(self, container: str) -> None:
        task, address = self.services[container]
        if check := self.template.container(task).get("HealthCheck"):
            wait("a healthy scaler", lambda: run("docker", "exec", container, *check["Command"][1:]))
        else:
            target = (address, self.template.properties("Targets")["Port"])
            wait("a healthy balancer", lambda: is_ready(target, self.health_path))

    def deploy(self, servers: int) -> None:
        self.template.values |= {"MinServers": str(servers), "MaxServers": str(servers)}
        if not self.services:
            self.wait_until_healthy(self.start_in_service("ScalerTask"))
            for _ in range(int(self.template.properties("BalancerService")["DesiredCount"])):
                # ECS would stop a balancer that fails its check while there is no server.
                self.wait_until_healthy(self.start_in_service("BalancerTask"))
            self.has_capacity.set()
            return
        for old, (task, _) in list(self.services.items()):
            # ECS may start the new task while the old one still drains.
            name, new = status(old)["self"], self.start_in_service(task)
            del self.services[old]
            self.stop(old)
            self.wait_until_healthy(new)
            assert status(new)["self"] == name

    def upgrade(self, image: str) -> None:
        self.template.values["Image"] = image
        self.register_server_task()
        self.deploy(servers=2)

    def stop(self, container: str) -> None:
        run("docker", "stop", container)
        assert run("docker", "wait", container) == "0", "the node did not drain within its StopTimeout"

    def stop_server(self, name: str) -> None:
        self.stop(self.servers[name])

    def kill(self, victims: list[str]) -> None:
        run("docker", "kill", *victims)
        for container in self.services.keys() & victims:
            self.start_in_service(self.services.pop(container)[0])

    def balancers(self) -> list[tuple[str, int]]:
        port = self.template.properties("Targets")["Port"]
        return [(address, port) for task, address in list(self.services.values()) if task == "BalancerTask"]

    def check_metrics(self) -> None:
        """The scaler's log must have each field that the template's metric filters read."""
        scaler = next(container for container, (task, _) in self.services.items() if task == "ScalerTask")

        def reports() -> list[str]:
            # The crashed server of the last step has raised an alarm.
            return [line for line in run("docker", "logs", scaler).splitlines()
                    if '"node_failed"' in line or '"server_replaced"' in line]

        wait("a status in the scaler's log", reports)
        paths = re.findall(r"\$\.([\w.\[*\]]+)", json.dumps(self.template.document["Resources"]))
        assert paths
        for path in paths:
            value = json.loads(reports()[-1])
            for key in re.findall(r"\w+|\*", path):
                value = value[0 if key == "*" else key]
            assert value is not None, path
        print("ok: the log has the fields of all metrics")

    def operate(self, cluster: Lifecycle) -> None:
        """Changes the key, and replaces all tasks by an image that is named by its digest."""
        def execute(words: str) -> str:
            # ECS Exec runs commands as root.
            return run("docker", "exec", "--user", "0", cluster.nodes["scaler-1"], "hokmd", *words.split())

        self.check_metrics()
        with cluster.players():
            old, self.template.values["ClusterKey"] = keys.use_new_key(cluster.nodes["scaler-1"])
            self.upgrade("hokmd@" + run("docker", "inspect", "--format", "{{.Id}}", cluster.image))
            cluster.settle("a new key and an image by digest", servers=2, gone=list(cluster.nodes.values()))
            execute("rollout status --wait")
        execute(f"keys remove --now --yes {old}")
        assert all(old not in keys.ids(each) for each in cluster.nodes.values())


if __name__ == "__main__":
    IMAGE = load_image(sys.argv[1])
    FARGATE = Fargate(IMAGE)
    CLUSTER = Lifecycle(FARGATE, IMAGE)
    CLUSTER.check(lambda: FARGATE.operate(CLUSTER))
