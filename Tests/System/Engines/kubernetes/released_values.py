"""Renders the chart as `helm upgrade --reuse-values` does: with the last release's values as its defaults."""

import json
import shutil
from pathlib import Path
from typing import Any

import yaml
from common import CHART, Objects, parse, passed, refusal, run
from support.paths import BINARY, ROOT

[RELEASE] = (ROOT / "Tests/Fixtures/HelmValues").iterdir()
FEATURES = ("ingress.enabled=true,gateway.enabled=true,monitoring.enabled=true,monitoring.alerts=true,"
            "balancer.maxReplicas=5,site.namespace=shop,site.config.webhook-url=http://shop:8000/hook")
URL_PORTS = {
    "https://example.org": 443, "http://example.org/hook": 80, "HTTP://Example.org": 80,
    "http://shop.shop.svc:8000/hook": 8000, "https://example.org:8443?a=b:1": 8443, "https://10.0.0.1:080#a": 80,
    "http://[fd00::8]/a:1": 80, "https://[fd00::8]:9000": 9000, "https://example.org/100%?to=http://a:1": 443,
    "https://user:123@example.org": 443, "https://example.org/jwk/a@example.org:1": 443,
}


def render(chart: Path, *flags: str | Path, values: object = None) -> Objects:
    text = run("helm", "template", "hokmd", chart, "--namespace", "hokmd", "--set", "existingSecret=hokmd",
               "--kube-version", "1.30.0", "--values", "-", *flags, stdin=json.dumps(values or {}))
    objects = parse(text)
    assert ": null" not in json.dumps(objects), f"a value is missing with {chart.name} {flags}"
    return objects


def egress(objects: Objects, suffix: str) -> list[int]:
    policy = objects.get(f"NetworkPolicy/hokmd{suffix}", {}).get("spec", {})
    rules = policy["egress"] if "egress" in policy and "Egress" in policy["policyTypes"] else []
    return [each["port"] for rule in rules for each in rule["ports"]]


def check_missing_values() -> None:
    """Without its ports, the rule for the database would open all ports."""
    for value in "database", "database.ports":
        assert "missing property" in refusal("helm", "template", CHART, "--set", f"{value}=null"), value
    assert egress(render(CHART, "--set", "site.webhookPorts=null,config.webhook-url=http://shop"), "-site") == [80]
    passed("the chart names a value that it needs and lacks")


def check_timeouts(chart: Path) -> None:
    def timeouts(**gateway: Any) -> Any:
        route = render(chart, values={"gateway": {"enabled": True, **gateway}})["HTTPRoute/hokmd"]
        return route["spec"]["rules"][0].get("timeouts")

    assert timeouts() is None and timeouts(timeouts=None) is None
    assert timeouts(timeouts={}) is None
    assert timeouts(timeouts={"backendRequest": "1h"}) == {"backendRequest": "1h"}


def check_release(release: Path, folder: Path) -> list[Objects]:
    major, minor, _ = yaml.safe_load((CHART / "Chart.yaml").read_text())["version"].split(".")
    assert release.name in (f"{major}.{minor}.0", f"{major}.{int(minor) - 1}.0"), (
        "Tests/Fixtures/HelmValues must have the values of the newest release")
    chart = shutil.copytree(CHART, folder / release.name)
    shutil.copy(release / "values.yaml", chart)
    renderings = [render(chart, "--values", file) for file in sorted(release.iterdir())]
    for objects in renderings:
        run(BINARY, "policy", "check", "/dev/stdin", stdin=objects["ConfigMap/hokmd-policy"]["data"]["policy.yaml"])
    for scaler in "hokmd", "hpa", "keda":
        flags = ["--set", f"{FEATURES},scaledBy={scaler}"]
        renderings.append(render(chart, *flags))
        assert renderings[-1].keys() == render(CHART, *flags).keys() and 8000 in egress(renderings[-1], "-site")
    assert 80 in egress(render(chart, "--set", "site.config.webhook-url=http://shop"), "-site")
    assert egress(render(chart, "--set", "site.config.auth-keys-url=https://login"), "-balancer") == [443]
    check_timeouts(chart)
    passed(f"the chart renders with the values of {release.name}, also with all features")
    return renderings


def check_egress() -> None:
    for url, port in URL_PORTS.items():
        objects = render(CHART, values={"site": {"config": {"webhook-url": url, "auth-keys-url": url}}})
        assert egress(objects, "-site") == egress(objects, "-balancer") == [port], url
    shared, own = "config.webhook-url=http://shop:8000", "site.config.webhook-url=http://shop:9000"
    for settings, voters, is_for_servers in [
            (shared, [8000], False), (f"{shared},{own}", [9000], False), ("site.namespace=shop", [], False),
            (f"{shared},config.state-dir=/var/lib/hokmd", [8000], True),
            (f"{own},site.webhookPorts={{3000}}", [3000, 9000], False),
            (f"{own},site.webhookPorts={{9000}}", [9000], False)]:
        objects = render(CHART, "--set", settings)
        assert egress(objects, "-site") == voters and (8000 in egress(objects, "")) == is_for_servers, settings
    assert 7443 in egress(render(CHART, "--set", "policy.provisioner.address=https://api:7443"), "-scaler")
    passed("egress rules follow the ports of the webhook and of the API server")


def check_egress_by_role() -> None:
    """A port is open for the pods that connect to it, and for no others."""
    keys_url, store = "config.auth-keys-url=http://login", "config.store-url-file=/etc/hokmd/secret/url"
    for settings, port, suffixes in [
            (keys_url, 80, ["-balancer"]), (f"{keys_url},site.{keys_url}:81", 81, ["-balancer"]),
            (f"site.{store}", 5432, ["-site"]), (f"{store},config.state-dir=/var/lib/hokmd", 5432, ["", "-site"]),
            ("database.secret=url,database.ports={5432,5433}", 5433, ["-site"])]:
        objects = render(CHART, "--set", settings)
        found = [suffix for suffix in ("", "-balancer", "-scaler", "-site") if port in egress(objects, suffix)]
        assert found == suffixes, settings
    passed("only the pods that fetch keys or use the database may reach their ports")


def check(folder: Path) -> list[Objects]:
    """Returns the renderings, for a check against the schemas."""
    renderings = check_release(RELEASE, folder)
    check_missing_values()
    check_timeouts(CHART)
    check_egress()
    check_egress_by_role()
    return renderings
