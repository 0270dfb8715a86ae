"""A client of a node's admin port."""

import contextlib
import http.client
import json
from typing import Any

from support.waiting import PATIENCE, Failure


class Admin:
    """`admin_address` is HOST:PORT. The client ignores the proxies that the environment names."""

    def __init__(self, admin_address: str, token: str | None = None, patience: float = PATIENCE) -> None:
        self.admin_address, self.token, self.patience = admin_address, token, patience

    def request(self, path: str, body: object = None, method: str | None = None) -> tuple[int, str]:
        """The status and the body; the status is 0 if the port does not listen. A body implies POST."""
        headers = {"Content-Type": "application/json"}
        if self.token:
            headers["Authorization"] = f"Bearer {self.token}"
        implied, data = ("GET", None) if body is None else ("POST", json.dumps(body).encode())
        with contextlib.closing(http.client.HTTPConnection(self.admin_address, timeout=self.patience)) as connection:
            try:
                connection.request(method or implied, path, data, headers)
                answer = connection.getresponse()
                return answer.status, answer.read().decode()
            except ConnectionError:
                return 0, ""

    def read(self, path: str) -> str:
        """The body of an answer that must be a success."""
        status, text = self.request(path)
        if status != 200:
            raise Failure(f"{self.admin_address}{path} answered {status}: {text}")
        return text

    def get(self, path: str) -> Any:
        """The JSON of an answer, or None while the node refuses."""
        status, text = self.request(path)
        return json.loads(text) if status == 200 else None

    def ask(self, path: str, body: object = None) -> Any:
        """The JSON of an answer or of a refusal."""
        status, text = self.request(path, body)
        if not status:
            raise Failure(f"{self.admin_address} does not listen")
        return json.loads(text)

    def metric(self, name: str) -> float:
        """The sum of the series that begin with `name`."""
        lines = self.request("/metrics")[1].splitlines()
        return sum(float(line.split()[-1]) for line in lines if line.startswith(name))

    def is_ready(self) -> bool:
        return self.request("/readyz")[0] == 200

    def members(self) -> set[str]:
        return ready_members(self.get("/v1/members") or {"members": []})


def ready_members(report: dict[str, Any]) -> set[str]:
    """The names of the members that are alive and ready, from an answer of /v1/members."""
    return {member["node"] for member in report["members"] if (member["status"], member["state"]) == ("alive", "ready")}
