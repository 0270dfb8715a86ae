"""The part of the Hetzner Cloud's API that `hcloud server create`, `list` and `delete` use."""

import time

from api import JSONServer

TOKEN = "t" * 64
TIME = "2027-01-01T00:00:00+00:00"
# A small page, so that each list needs several.
PAGE = 2
# For so many seconds, a deleted machine is still listed.
DELETING = 10


def refusal(status, code, message):
    return status, {"error": {"code": code, "message": message}}


class Hetzner(JSONServer):
    """`start(server, user data)` and `end(server)` are called for each machine, and must not block."""

    def __init__(self, host, start=lambda *_: None, end=lambda _: None):
        self.start, self.end = start, end
        self.servers, self.deleted = [], {}
        self.quota = 20
        super().__init__(host)

    def running(self):
        return [server for server in self.servers if server["id"] not in self.deleted]

    def listed(self):
        return [each for each in self.servers if time.monotonic() - self.deleted.get(each["id"], 1e18) < DELETING]

    def answer(self, method, path, query, body, headers):
        if headers["Authorization"] != f"Bearer {TOKEN}":
            return refusal(401, "unauthorized", "unable to authenticate")
        action = {"id": 1, "status": "success", "command": "", "progress": 100, "started": TIME, "resources": []}
        match method, path:
            case "GET", [("server_types" | "images" | "networks") as kind]:
                return 200, {kind: [{"id": 1, "name": query["name"], "ip_range": "10.0.0.0/8", "architecture": "x86"}]}
            case "GET", ["actions", _]:
                return 200, {"action": action}
            case "GET", ["actions"]:
                return 200, {"actions": [action]}
            case "GET", ["servers"]:
                return 200, self.page(query)
            case "POST", ["servers"]:
                return self.create(body, action)
            case "GET", ["servers", number]:
                return 200, {"server": self.servers[int(number) - 1]}
            case "DELETE", ["servers", number]:
                server = self.servers[int(number) - 1]
                server["status"], self.deleted[server["id"]] = "deleting", time.monotonic()
                self.end(server)
                return 200, {"action": action}
        return refusal(404, "not_found", f"the mock has no {method} {path}")

    def page(self, query):
        labels = dict(pair.split("=") for pair in query.get("label_selector", "").split(",") if pair)
        found = [each for each in self.listed()
                 if labels.items() <= each["labels"].items() and query.get("name", each["name"]) == each["name"]]
        page = int(query.get("page", 1))
        following = page + 1 if page * PAGE < len(found) else None
        return {"servers": found[(page - 1) * PAGE:page * PAGE],
                "meta": {"pagination": {"page": page, "per_page": PAGE, "next_page": following}}}

    def create(self, body, action):
        if any(each["name"] == body["name"] for each in self.listed()):
            return refusal(409, "uniqueness_error", "server name is already used")
        if len(self.running()) >= self.quota:
            return refusal(403, "resource_limit_exceeded", "server limit reached")
        number = len(self.servers) + 1
        server = {
            "id": number, "name": body["name"], "status": "running", "created": TIME, "labels": body["labels"],
            "public_net": {"ipv4": {"id": number, "ip": f"203.0.113.{100 + number}"},
                           "ipv6": {"id": number, "ip": f"2001:db8:{number}::/64"}},
            "server_type": {"id": 1}, "datacenter": {"id": 1, "location": {"id": 1}}}
        self.servers.append(server)
        self.start(server, body["user_data"])
        return 201, {"server": server, "action": action, "next_actions": [], "root_password": "secret"}
