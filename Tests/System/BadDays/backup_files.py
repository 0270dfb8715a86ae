"""A backup is whole wherever it goes, and whatever links lead to the node's files."""

import fcntl
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor

from configured import ConfiguredNode
from support.paths import BINARY
from support.waiting import wait
from world import World


def run(node: ConfiguredNode, *words: object, stdin: bytes = b"") -> bytes:
    """Returns what the command has written to standard output."""
    return subprocess.run([BINARY, *words], cwd=node.folder, env={"HOKMD_ADMIN": node.admin_address}, input=stdin,
                          stdout=subprocess.PIPE, timeout=node.patience, check=True).stdout


def backup(node: ConfiguredNode, target: object) -> bytes:
    return run(node, "backup", target, "--config", f"{node.name}/hokmd.yaml")


def test_a_backup_goes_through_standard_output_and_a_pipe(world: World) -> None:
    node = ConfiguredNode(world).run()
    matches = node.finish("match", 2)
    streamed = backup(node, "-")
    assert not (world.folder / "-").exists()
    os.mkfifo(pipe := world.folder / "pipe")
    with ThreadPoolExecutor() as pool:
        piped = pool.submit(subprocess.check_output, ["cat", pipe], timeout=node.patience)
        assert backup(node, pipe) == b""
    assert b"is whole" in run(node, "verify", "-", stdin=piped.result())
    node.lose()
    run(node, "restore", "-", stdin=streamed)
    assert node.run().results() == set(matches)


def test_a_folder_gets_a_dated_file_and_loses_only_abandoned_drafts(world: World) -> None:
    node = ConfiguredNode(world).run()
    (folder := world.folder / "saved").mkdir()
    for name in "a1-old.backup.new.123", "a1-busy.backup.new.456", "notes.new.1":
        (folder / name).write_text("hokmd backup 1\n")
    with (folder / "a1-busy.backup.new.456").open() as busy:
        fcntl.flock(busy, fcntl.LOCK_EX)
        backup(node, "saved")
    dated, *others = sorted(path.name for path in folder.iterdir())
    assert re.fullmatch(r"a1-\d{4}-\d\d-\d\dT\d{6}Z\.backup", dated), dated
    assert others == ["a1-busy.backup.new.456", "notes.new.1"]
    assert "the backup of a1 of hokm" in node.command("verify", folder / dated)
    (folder / dated).write_bytes((folder / dated).read_bytes()[:-30])
    assert "damaged or incomplete" in node.command("verify", folder / dated, fails=True)


def test_the_status_and_a_metric_show_the_age_of_the_latest_whole_backup(world: World) -> None:
    node = ConfiguredNode(world).run()
    assert "no space" in node.command("backup", "/dev/full", "--config", "a1/hokmd.yaml", fails=True)
    node.stop()
    assert node.run().get("/v1/status")["backup_age_seconds"] is None
    assert "hokmd_backup_age_seconds" not in node.read("/metrics")
    node.backup()
    node.stop()
    node.run()
    wait("the metric", lambda: "hokmd_backup_age_seconds" in node.read("/metrics"))
    assert re.search(r"^backup +\d+ ?s ago$", node.command("status"), re.MULTILINE)


def test_the_files_behind_symbolic_links_are_saved(world: World) -> None:
    node = ConfiguredNode(world)
    (vault := node.home / "vault").mkdir(mode=0o700)
    (history := node.state / "history").mkdir()
    for path in node.configuration, node.home / "webhook-secret-file":
        path.symlink_to(path.rename(vault / path.name).relative_to(node.home))
    (vault / "notes").write_text("kept")
    (history / "notes").symlink_to("../../vault/notes")
    (history / "loop").symlink_to("loop")
    matches = node.run().finish("match", 1)
    node.backup()
    node.lose()
    node.command("restore", "--original-is-gone", node.backup_file)
    assert node.run().results() == set(matches)
    assert (history / "notes").is_symlink() and (history / "notes").read_text() == "kept"


def test_a_file_that_needs_the_nodes_variables_is_restored(world: World) -> None:
    node = ConfiguredNode(world, state_dir=None)
    node.environment["HOKMD_STATE_DIR"] = "a1/state"
    matches = node.run().finish("match", 1)
    subprocess.run([BINARY, "backup", node.backup_file, "--config", "a1/hokmd.yaml"], cwd=node.folder, check=True,
                   env={"HOKMD_ADMIN": node.admin_address, "HOKMD_STATE_DIR": "a1/state"})
    node.lose()
    node.command("restore", "--original-is-gone", node.backup_file)
    assert node.run().results() == set(matches)
