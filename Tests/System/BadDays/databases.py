"""Nodes whose store is in PostgreSQL."""

import subprocess

from replicas import add_node, wait_for_replicas, wait_for_three_voters
from support.keys import write_secret
from support.paths import BINARY
from support.postgres import Postgres
from world import SiteNode, World


def set_url(node: SiteNode, url: str | None) -> SiteNode:
    """A running node uses another URL from its next connection on."""
    node.settings["store-url-file"] = url and f"{node.name}.url"
    write_secret(node.folder / f"{node.name}.url", url or "")
    return node


def run_one(world: World) -> tuple[Postgres, SiteNode]:
    database = Postgres(world.cleanup)
    node = set_url(add_node(world), database.url()).run()
    assert not node.results()
    return database, node


def run_three(world: World, url: str | None) -> list[SiteNode]:
    """Returns them with the primary first."""
    nodes = [set_url(add_node(world), url) for _ in range(3)]
    world.run_cluster()
    wait_for_three_voters(nodes)
    return wait_for_replicas(nodes)


def command(node: SiteNode, *words: str, fails: bool = False) -> str:
    """Runs a command with the node's flags, or against its admin port."""
    flags = node.options() if words[0] in ("store", "check") else ["--admin", node.admin_address]
    done = subprocess.run([BINARY, *words, *flags], cwd=node.folder, env=node.environment, capture_output=True,
                          text=True, timeout=node.patience, check=False)
    assert (done.returncode != 0) == fails, (words, done.returncode, done.stdout, done.stderr)
    return done.stdout + done.stderr


def disconnect(database: Postgres) -> None:
    database.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'games'")


def stored_results(database: Postgres) -> set[str]:
    return set(database.sql("SELECT id FROM hokmd.results").split())


def expect_no_password(world: World, database: Postgres) -> None:
    for node in world.nodes:
        routes = [node.request(path)[1] for path in ("/v1/status", "/v1/members", "/v1/webhooks", "/metrics")]
        assert database.password not in "".join([node.text(), *routes])
