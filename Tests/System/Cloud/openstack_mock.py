"""The part of Nova, Glance and Octavia that the script `openstack` uses, behind a fixed token."""

import base64
import re

from api import JSONServer

# A small page, so that each list needs several.
PAGE = 2


class OpenStack(JSONServer):
    def __init__(self, host):
        self.servers, self.members, self.user_data = [], [], []
        self.quota = 20
        super().__init__(host)

    def running(self):
        return [server for server in self.servers if server["status"] != "SOFT_DELETED"]

    def answer(self, method, path, query, body, _):
        flavor = {"id": "small", "name": "small", "ram": 1024, "vcpus": 1, "disk": 10}
        image = {"id": "debian", "name": "debian", "status": "active"}
        pool = {"id": "pool", "name": "pool"}
        match method, [word for word in path if not re.fullmatch(r"v2(\.\d)?|lbaas|", word)]:
            case "GET", []:
                links = [{"rel": "self", "href": f"{self.url}/v2"}]
                return 200, {"versions": [{"id": "v2.0", "status": "CURRENT", "links": links}]}
            case "GET", ["flavors", _]:
                return 200, {"flavor": flavor}
            case "GET", ["images", _]:
                return 200, image
            case "GET", ["servers", "detail"]:
                after = self.servers[int(query.get("marker", "s0")[1:]):]
                return 200, {"servers": [each for each in after if re.search(query["name"], each["name"])][:PAGE]}
            case "POST", ["servers"]:
                return self.create(body["server"])
            case "GET", ["servers", name]:
                return 200, {"server": self.servers[int(name[1:]) - 1]}
            case "DELETE", ["servers", name]:
                self.servers[int(name[1:]) - 1]["status"] = "SOFT_DELETED"
                return 204, None
            case "GET", ["pools"]:
                return 200, {"pools": [pool]}
            case "GET", ["pools", _, "members"]:
                return 200, {"members": [each for each in self.members if query.items() <= each.items()]}
            case "POST", ["pools", _, "members"]:
                self.members.append(body["member"] | {"id": body["member"]["name"]})
                return 201, {"member": self.members[-1]}
            case "DELETE", ["pools", _, "members", name]:
                self.members = [each for each in self.members if each["id"] != name]
                return 204, None
        return 404, {"itemNotFound": {"code": 404, "message": f"the mock has no {method} {path}"}}

    def create(self, request):
        if len(self.running()) >= self.quota:
            return 403, {"forbidden": {"code": 403, "message": "Quota exceeded for instances: Requested 1"}}
        number = len(self.servers) + 1
        addresses = [{"addr": f"10.0.0.{number}", "version": 4}, {"addr": f"203.0.113.{100 + number}", "version": 4}]
        self.servers.append({
            "id": f"s{number}", "name": request["name"], "status": "ACTIVE", "addresses": {"net": addresses},
            "image": {"id": "debian"}, "flavor": {"id": "small"}, "metadata": request["metadata"]})
        self.user_data.append(base64.b64decode(request["user_data"]).decode())
        return 202, {"server": {"id": f"s{number}"}}
