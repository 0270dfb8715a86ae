"""Calls each script of the package as its contract allows, and then lets the service's scaler call it."""

import base64
import json
import re
import sys
from pathlib import Path

from datacentre import Datacentre, entry
from hetzner_mock import TOKEN, Hetzner
from network import BRIDGE, DOMAIN, until
from openstack_mock import OpenStack
from support.processes import Process

SCRIPTS = "/usr/libexec/hokmd"
MOTO = Path(__file__).resolve().parents[3] / ".build/ecs-run/bin/moto_server"
POLICY = """apiVersion: hokmd/v1
kind: ScalingPolicy
policy: fixed
limits: {{min: 0, max: 1}}
capacity: {{playersPerInstance: auto}}
policies: {{fixed: {{fixed: 1}}}}
provisioner: {{type: command, command: {command}}}
"""


class Script:
    def __init__(self, machine, name, options, credentials):
        self.machine, self.words, self.credentials = machine, [f"{SCRIPTS}/{name}", *options], credentials

    def call(self, *words, cluster="big_one"):
        """Returns the exit code and the output."""
        mode = "balancer" if "-b" in words[-1] else "server"
        variables = [f"HOKMD_CLUSTER={cluster}", f"HOKMD_MODE={mode}", "PATH=/usr/local/bin:/usr/bin",
                     f"HOKMD_INSTANCE_CLOUD_INIT=#cloud-config\nhostname: {cluster}-{words[-1]}"]
        text = self.machine.run("runuser", "-u", "hokmd", "--", "env", *variables, "sh", "-c", '"$@"; echo $?', "-",
                                *self.words, *words)
        *lines, code = text.splitlines()
        return int(code), lines

    def expect(self, *words, **more):
        code, lines = self.call(*words, **more)
        assert code == 0, (words, code, lines)
        return lines

    def names(self):
        return sorted(line.split()[0] for line in self.expect("list"))

    def check_contract(self, count):
        """`count` returns the machines that the provider bills."""
        self.machine.add_secret("/etc/hokmd/cloud.env", "")
        code, lines = self.call("list")
        assert code == 1 and len(lines) == 1, lines
        print(f"{self.words[0]} without credentials: {lines[0]}", flush=True)
        self.machine.add_secret("/etc/hokmd/cloud.env", self.credentials)
        assert self.names() == []
        for name in "auto-1", "auto-11", "auto-b1", "auto-1":
            self.expect("launch", name)
        self.expect("launch", "auto-1", cluster="other")
        lines = self.expect("list")
        assert len(lines) == 3 and count() == 4, lines
        assert all(re.fullmatch(r"auto-\w+ (\d{10}|-) - [\d.,]+", line) for line in lines), lines
        for name in "auto-1", "auto-1", "auto-7":
            self.expect("terminate", name)
        assert self.names() == ["auto-11", "auto-b1"] and count() == 3

    def check_quota(self, provider):
        provider.quota = 0
        code, lines = self.call("launch", "auto-2")
        assert code == 75 and len(lines) == 1, (code, lines)
        provider.quota = 20

    def check_service(self, count):
        """The machine never boots, so the scaler takes its launch back when the policy wants none."""
        machine, before = self.machine, count()
        policy = POLICY.format(command=json.dumps(self.words))
        machine.write("/etc/hokmd/policy.yaml", policy)
        assert re.search(r"provisioner +ok +lists 0 nodes", text := machine.run("hokmd", "check")), text
        machine.run("systemctl", "start", "hokmd")
        until("the scaler launches", machine, lambda: count() == before + 1)
        machine.write("/etc/hokmd/policy.yaml", policy.replace("fixed: 1", "buffer: {of: players, free: 0, hold: 1s}"))
        until("the scaler terminates", machine, lambda: count() == before)
        machine.run("systemctl", "stop", "hokmd")
        print(f"{self.words[0]}: ok", flush=True)


def hetzner(datacentre, machine):
    mock = datacentre.enter_context(Hetzner(BRIDGE))
    script = Script(machine, "hetzner", ["--type", "cx23", "--image", "debian-12"],
                    f"HCLOUD_TOKEN={TOKEN}\nHCLOUD_ENDPOINT={mock.url}\n")
    script.check_contract(lambda: len(mock.running()))
    modes = {each["name"]: each["labels"]["hokmd-mode"] for each in mock.running()}
    assert (modes["big-one-auto-11"], modes["big-one-auto-b1"]) == ("server", "balancer"), modes
    script.check_quota(mock)
    script.check_service(lambda: len(mock.running()))


def ec2(datacentre, machine):
    moto = datacentre.enter_context(Process(datacentre.folder / "moto.log", [MOTO, "-H", BRIDGE, "-p", 5000]))
    moto.wait_until("it listens", lambda: "Running on" in moto.text())
    # Debian's release of the program has no variable for another endpoint.
    wrapper = f'AWS_EC2_METADATA_DISABLED=true exec /usr/bin/aws --endpoint-url http://{BRIDGE}:5000 "$@"'
    machine.write("/usr/local/bin/aws", f"#!/bin/sh\n{wrapper}\n", 0o755)
    credentials = ("PATH=/usr/local/bin:/usr/bin\nAWS_DEFAULT_REGION=eu-west-1\n"
                   "AWS_ACCESS_KEY_ID=test\nAWS_SECRET_ACCESS_KEY=test\n")

    def aws(words, query):
        return machine.run("env", *credentials.split(), "/usr/local/bin/aws", *words.split(), "--output", "text",
                           "--query", query).split()

    def running():
        return aws("ec2 describe-instances", "Reservations[].Instances[?State.Name=='running'].InstanceId")

    (network,) = aws("ec2 describe-vpcs", "Vpcs[0].VpcId")
    (image,) = aws("ec2 describe-images", "Images[0].ImageId")
    (group,) = aws(f"elbv2 create-target-group --name hokm --protocol TCP --port 443 --vpc-id {network}",
                   "TargetGroups[0].TargetGroupArn")
    script = Script(machine, "ec2", ["--image-id", image, "--instance-type", "t3.small"],
                    f"{credentials}HOKMD_TARGET_GROUP={group}\n")
    script.check_contract(lambda: len(running()))
    (target,) = aws(f"elbv2 describe-target-health --target-group-arn {group}", "TargetHealthDescriptions[].Target.Id")
    (data,) = aws(f"ec2 describe-instance-attribute --attribute userData --instance-id {target}", "UserData.Value")
    assert base64.b64decode(data) == b"#cloud-config\nhostname: big_one-auto-b1\n", data
    script.check_service(lambda: len(running()))


def openstack(datacentre, machine):
    mock = datacentre.enter_context(OpenStack(BRIDGE))
    script = Script(machine, "openstack", ["--flavor", "small", "--image", "debian"],
                    f"OS_AUTH_TYPE=admin_token\nOS_TOKEN=test\nOS_ENDPOINT={mock.url}/v2\nHOKMD_POOL=pool\n")
    script.check_contract(lambda: len(mock.running()))
    assert mock.user_data[0] == "#cloud-config\nhostname: big_one-auto-1\n", mock.user_data
    assert [(each["address"], each["protocol_port"]) for each in mock.members] == [("10.0.0.3", 443)], mock.members
    script.expect("terminate", "auto-b1")
    assert mock.members == []
    script.check_quota(mock)
    script.check_service(lambda: len(mock.running()))


def nsupdate(datacentre, machine):
    """Checks the installed script. names.py checks its rules."""
    words = ["env", "HOKMD_TTL=30", "HOKMD_CLUSTER_ID=0123456789abcdef", f"{SCRIPTS}/nsupdate", "ns1.example.org"]
    assert "can't read /etc/hokmd/nsupdate.key" in machine.run(*words, DOMAIN, "203.0.113.7", fails=True)
    machine.add_secret("/etc/hokmd/nsupdate.key", datacentre.key)
    machine.run(*words, DOMAIN, "203.0.113.1")
    machine.run(*words, DOMAIN, "203.0.113.7", "203.0.113.8", "2001:db8::1")
    assert entry() == {"203.0.113.7", "203.0.113.8"}
    assert "REFUSED" in machine.run(*words, "files.example.org", "203.0.113.7", fails=True)
    error = machine.run(*words[:-1], "missing.example.org", DOMAIN, "203.0.113.7", fails=True)
    assert "missing.example.org" in error and "syntax error" not in error, error
    print(f"{SCRIPTS}/nsupdate: ok", flush=True)


def main():
    with Datacentre(*sys.argv[1:4]) as datacentre:
        machine = datacentre.start("m1", 1).install(datacentre.package)
        machine.run("hokmd", "invite")
        machine.configure(dry_run="false")
        machine.run("systemctl", "stop", "hokmd")
        for check in nsupdate, openstack, ec2, hetzner:
            check(datacentre, machine)


main()
