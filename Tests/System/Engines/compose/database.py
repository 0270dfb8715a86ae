"""The profile `database`. The test has no registry, so this machine's PostgreSQL stands in for the official image."""

import json
from pathlib import Path

from project import documented, status, wait_until
from support.postgres import program

# What the official image does with its variables.
START = """
    [ -s "$PGDATA/PG_VERSION" ] || {
        initdb --username "$POSTGRES_USER" --pwfile "$POSTGRES_PASSWORD_FILE" --encoding UTF8
        echo "CREATE DATABASE $POSTGRES_USER" | postgres --single postgres
        echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
    }
    exec postgres -h '*'
"""


def move_to_database(image: str) -> None:
    """The cluster must run, and runs again afterwards."""
    Path("passwd").write_text("postgres:x:999:999::/:/bin/sh\n")
    override = json.loads(Path("compose.override.yaml").read_text())
    override["services"]["database"] = {
        "image": image, "working_dir": "/", "entrypoint": ["/bin/sh", "-ec", START.replace("$", "$$")],
        "stop_signal": "SIGINT", "volumes": ["/usr:/usr:ro", "./passwd:/etc/passwd:ro"],
        "environment": {"PGDATA": "/tmp/data", "PATH": f"{Path(program('postgres')).parent}:/usr/bin"}}
    Path("compose.override.yaml").write_text(json.dumps(override))
    documented("compose-database")
    assert "both sides are equal" in documented("compose-import")

    def connected() -> list[str]:
        return ((status()["storage"] or {}).get("database") or {}).get("connected", [])
    wait_until("three nodes use PostgreSQL", lambda: len(connected()) == 3)
