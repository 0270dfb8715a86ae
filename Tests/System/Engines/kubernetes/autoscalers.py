"""Runs the chart's HPAs in the real controller. A mock stands for the metrics server and the metrics adapter."""

import contextlib
import http.server
import json
import ssl
import tempfile
import threading
import time
from collections.abc import Iterator
from typing import Any

from common import playing, run, wait
from installation import Installation

GROUPS = ["metrics.k8s.io", "external.metrics.k8s.io"]


class Metrics(http.server.BaseHTTPRequestHandler):
    """Reports busy balancers, and the desired number of servers."""

    servers = 2
    # The pods of the balancers that the HPA scales.
    balancers: tuple[str, ...] = ()

    def do_GET(self) -> None:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        body: dict[str, Any]
        match self.path.partition("?")[0].split("/")[2:]:
            case [group, version]:
                body = {"kind": "APIResourceList", "groupVersion": f"{group}/{version}",
                        "resources": [{"name": "pods", "namespaced": True, "kind": "PodMetrics", "verbs": ["get"]}]}
            case [*_, "pods"]:
                body = {"items": [{"metadata": {"name": name}, "timestamp": now, "window": "1s",
                                   "containers": [{"name": "hokmd", "usage": {"cpu": "100m"}}]}
                                  for name in self.balancers]}
            case [*_, "hokmd_scaler_target_instances"]:
                body = {"items": [{"timestamp": now, "value": str(self.servers)}]}
            case _:
                self.send_error(404)
                return
        text = json.dumps(body).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def serving_metrics(site: Installation) -> Iterator[None]:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with tempfile.NamedTemporaryFile() as key, tempfile.NamedTemporaryFile() as certificate:
        run("openssl", "req", "-x509", "-nodes", "-subj", "/CN=metrics", "-keyout", key.name, "-out", certificate.name)
        tls.load_cert_chain(certificate.name, key.name)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Metrics)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    site.kubectl("create service externalname metrics --external-name localhost")
    services = "\n".join(json.dumps({
        "apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": f"v1beta1.{group}"},
        "spec": {"group": group, "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
                 "service": {"namespace": site.namespace, "name": "metrics", "port": server.server_port},
                 "insecureSkipTLSVerify": True}}) for group in GROUPS)
    site.kubectl("create -f -", stdin=services)
    try:
        yield
    finally:
        site.kubectl("delete -f -", stdin=services)
        server.shutdown()


def scale_balancers(site: Installation) -> None:
    def balancers() -> Any:
        pods = site.get("pods -l hokmd/voter=false,app.kubernetes.io/component=balancer")["items"]
        Metrics.balancers = tuple(pod["metadata"]["name"] for pod in pods)
        return site.get("deployment/hokmd-edge")

    with playing(site.address()):
        site.helm("balancer.maxReplicas=4")
        wait("the HPA adds a balancer", lambda: balancers()["status"].get("readyReplicas") == 2)
        site.helm("balancer.cpuPercent=70")
        assert balancers()["spec"]["replicas"] == 2, "an upgrade must keep the HPA's number"
    with playing(site.address(), "--max-closed", "1000"):
        site.helm("balancer.maxReplicas=3")
        wait("the HPA removes a balancer", lambda: balancers()["status"]["replicas"] == 1)


def add_twelfth_server(site: Installation) -> None:
    # The HPA also counts pods that have no machine, and these use no CPU time.
    run("kubectl", "cordon", "node")
    for count in 11, 12:
        Metrics.servers = count
        wait(f"the HPA follows the metric to {count} servers", lambda: len(site.pods()) == Metrics.servers)
    site.kubectl("delete deployment/hokmd-server")
    run("kubectl", "uncordon", "node")


def with_metrics(site: Installation) -> None:
    with serving_metrics(site):
        site.helm("scaledBy=hpa")
        site.settle("scaled by an HPA", 2)
        scale_balancers(site)
        add_twelfth_server(site)
