"""Follows the guides to three machines in three modes, switches the policy, and loses and restores each machine.

    unshare --net Tests/System/Package/modes.py ROOT HOKMD.deb
"""

import contextlib
import re
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from hosts import Host
from network import launched, make_bridge, until

BACKUP = "hokmd.backup"


class Guided:
    def __init__(self, cleanup: contextlib.ExitStack, template: str, package: str) -> None:
        self.cleanup, self.template, self.package = cleanup, template, package
        self.hosts = [self.new_host(f"n{number}", f"10.77.0.{number + 1}") for number in (1, 2, 3)]

    def new_host(self, name: str, address: str) -> Host:
        host = Host(self.cleanup, self.template, name, address, self.package)
        host.follow("installing.md", "install")
        return host

    def expect_calm(self, line: str) -> None:
        """Each machine shows this line and all nodes, needs only the balancer, and reports no problem."""
        wanted = [line, r"(?m)^needs +machine \S+ \(without it, the cluster loses all balancers\)$",
                  *(rf"(?m)^{each.name} +alive +ready" for each in self.hosts)]

        def is_calm(host: Host) -> bool:
            text = host.run("hokmd", "status")
            return all(re.search(each, text) for each in wanted) and not re.search(r"(?m)^(warning|critical):", text)
        for host in self.hosts:
            until(f"{host.name} is calm", host.machine, lambda host=host: is_calm(host))

    def join(self) -> None:
        balancer, server, scaler = self.hosts
        for host, mode in (server, "server"), (scaler, "scaler"):
            line = balancer.follow("clusters.md", "invite").splitlines()[-1]
            host.run("sh", "-c", line.replace("--mode all", f"--mode {mode}"))
        balancer.follow("clusters.md", "balancer")
        scaler.follow("scaling.md", "act")
        until("the scaler starts a server", scaler.machine, lambda: len(launched(scaler.machine)) == 1)
        self.expect_calm("policy predictive")
        assert re.search(r"(?m)^n1 \* +alive +ready +balancer ", text := balancer.run("hokmd", "members")), text

    def send_backup(self, host: Host) -> bytes:
        """Returns the decrypted file that the timer has sent. The machine stands for the other one too."""
        host.run("sh", "-ec", """
            age-keygen -o /backup.key && age-keygen -y /backup.key >/root/backup.recipient
            useradd --create-home archive && mkdir -p /root/.ssh /home/archive/.ssh
            ssh-keygen -q -N '' -f /root/.ssh/id_rsa && cp /root/.ssh/id_rsa.pub /home/archive/.ssh/authorized_keys
            echo 127.0.0.1 backup.example >>/etc/hosts && ssh-keyscan backup.example >/root/.ssh/known_hosts""")
        host.follow("operating.md", "offsite")
        host.run("sh", "-c", "age -d -i /backup.key -o /sent.backup /home/archive/*.backup.age")
        return (host.root / "sent.backup").read_bytes()

    def replace(self, index: int, rotates: bool) -> None:
        lost = self.hosts[index]
        backup = self.send_backup(lost)
        if rotates:
            lost.run("hokmd", "keys", "rotate")
        lost.lose()
        witness = self.hosts[index - 1]
        until("the loss is reported", witness.machine,
              lambda: f"node failed: {lost.name}" in witness.run("hokmd", "status"))
        host = self.hosts[index] = self.new_host(f"new{index}", lost.host)
        (host.root / BACKUP).write_bytes(backup)
        text = host.follow("operating.md", "restore", fails=rotates)
        if rotates:
            line = witness.follow("clusters.md", "invite").splitlines()[-1]
            text = host.run("sh", "-c", f"{line} {text.partition('these words to it: ')[2]}")
        assert f"{lost.name} has {'joined' if rotates else 'rejoined'}" in text, text
        host.name = lost.name
        self.expect_calm("policy buffer")
        assert host.run("hokmd", "rooms").strip() == "no rooms"

    def run(self) -> None:
        self.join()
        self.hosts[2].follow("scaling.md", "switch")
        self.expect_calm("policy buffer")
        for index in range(3):
            self.replace(index, rotates=index == 2)
        print(self.hosts[0].run("hokmd", "status"))
        print("modes: the guides lead to three modes, another policy, and back from each loss", flush=True)
        # This is faster than a shutdown.
        for host in self.hosts:
            host.lose()


def main() -> None:
    make_bridge()
    with contextlib.ExitStack() as cleanup:
        Guided(cleanup, *sys.argv[1:3]).run()


main()
