"""Cluster keys and certificates."""

import os
import subprocess
from pathlib import Path


def write_secret(path: str | Path, text: str) -> None:
    with open(path, "w", encoding="utf-8", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
        file.write(text)


def make_cluster_key(program: str | Path, folder: str | Path) -> None:
    """Writes the file cluster.key."""
    write_secret(f"{folder}/cluster.key", subprocess.check_output([program, "keygen"], text=True))


def certify(certificate: str | Path, key: str | Path, name: str = "localhost", days: int = 30) -> None:
    """Writes a self-signed P-256 certificate for `name` and 127.0.0.1, and its key."""
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
         "-days", str(days), "-subj", f"/CN={name}", "-addext", f"subjectAltName=DNS:{name},IP:127.0.0.1",
         "-keyout", key, "-out", certificate], check=True, capture_output=True)
