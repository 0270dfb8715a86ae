"""No file costs a command much more memory or time than its content justifies."""

import os
import resource
import subprocess
from pathlib import Path

from configured import ConfiguredNode
from support.paths import BINARY, ROOT
from support.waiting import PATIENCE
from world import World

POLICY = ROOT / "config/policy.yaml"
# The largest valid trace has 250 MB.
MEGABYTES_MAX = 450
FORECAST = "forecast: {metric: players}, lead: {out: start, in: 20m}"


def refusal(*words: object, megabytes: int = 150) -> str:
    """The message of a command, which must fail in an orderly way within a cap on its memory and CPU time."""
    def cap() -> None:
        resource.setrlimit(resource.RLIMIT_DATA, (1 << 30, 1 << 30))
        resource.setrlimit(resource.RLIMIT_CPU, (int(PATIENCE), int(PATIENCE)))
    with subprocess.Popen([BINARY, *map(str, words)], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                          stderr=subprocess.PIPE, text=True, preexec_fn=cap) as process:
        message = process.stderr.read()
        _, status, usage = os.wait4(process.pid, 0)
    assert os.waitstatus_to_exitcode(status) in (1, 64, 69, 78), (words, status, message)
    assert usage.ru_maxrss < megabytes << 10, (words, usage.ru_maxrss)
    return message


def sparse(file: Path, start: bytes = b"") -> Path:
    file.write_bytes(start)
    file.chmod(0o600)
    os.truncate(file, 1 << 30)
    return file


def test_a_trace_with_a_wrong_time_names_its_line(world: World) -> None:
    trace = world.folder / "trace.csv"
    day = [f"{1_790_000_000 + minute * 60},100" for minute in range(1440)]
    trace.write_text("\n".join(["time,players", "0,100", *day]))
    assert "trace.csv:3: " in refusal("policy", "backtest", "--policy", POLICY, "--trace", trace)
    trace.write_text("\n".join(["time,players", *(f"{1_000_000_000 + year * 31_000_000},100" for year in range(25))]))
    assert "use --step 187" in refusal("policy", "backtest", "--policy", POLICY, "--trace", trace)


def test_a_damaged_length_in_a_backup_takes_no_memory(world: World) -> None:
    node = ConfiguredNode(world).run()
    (node.state / "history").mkdir(exist_ok=True)
    (node.state / "history/long").write_bytes(bytes(9 << 20))
    node.backup()
    node.command("verify", node.backup_file)
    damaged = sparse(world.folder / "damaged", b"hokmd backup 1\n\x01" + (1_000_000_000).to_bytes(4, "little"))
    for command in "verify", "restore":
        assert "is damaged" in refusal(command, damaged)


def test_a_policy_that_doubles_with_each_line_is_refused(world: World) -> None:
    named = "".join(f"  p{n}: {{{FORECAST}, floor: p{n + 1}, fallback: p{n + 1}}}\n" for n in range(40))
    named = named.replace("{forecast", "{predictive: {forecast").replace("}\n", "}}\n") + "  p40: {fixed: 2}\n"
    nested = "  p0: " + f"{{predictive: {{{FORECAST}, floor: " * 12 + "{fixed: 2}" + "}}" * 12 + "\n"
    node = world.node({"policy": (file := world.folder / "policy.yaml")})
    file.write_text(POLICY.read_text())
    node.run()
    for policies in named, nested:
        text = POLICY.read_text().replace("policies:\n", "policies:\n" + policies)
        file.write_text(text.replace("policy: predictive", "policy: p0"))
        assert "more than 1000 parts" in refusal("policy", "check", file)
        node.wait_for_alarm("more than 1000 parts")


def test_no_command_reads_a_huge_or_endless_file(world: World) -> None:
    files = [sparse(world.folder / "huge"), sparse(world.folder / "huge.json", b'{"a":"'), "/dev/zero"]
    files.append(world.folder / "values.json")
    files[-1].write_bytes(b'{"events":[' + b"0," * 6_000_000 + b"0]}")
    files[-1].chmod(0o600)
    for file in files:
        for words in [["verify"], ["restore"], ["policy", "check"], ["audit", "list"], ["audit", "verify"],
                      ["keys", "add"], ["status", "--admin-token-file"], ["--config"],
                      ["policy", "backtest", "--trace", POLICY, "--policy"],
                      ["policy", "backtest", "--policy", POLICY, "--trace"],
                      ["load", "burst", "--players", "4", "--url", "ws://127.0.0.1:1", "--auth-keys-file"],
                      *(["check", f"--{option}"] for option in ("config", "key-file", "policy", "word-filter",
                                                                "admin-token-file")),
                      ["check", "--auth", "required", "--auth-keys-file"],
                      ["check", "--tls-key", file, "--tls-cert"],
                      ["check", "--state-dir", world.folder / "state", "--store-url-file"]]:
            refusal(*words, file, megabytes=MEGABYTES_MAX)
