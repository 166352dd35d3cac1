"""Builds a balancer's configuration that sets every key of the JSON schema.

A key has the value that `Settings.values` lists. Otherwise a flag has the opposite of its default,
and any other key has its default. A new key without a default fails until it is listed here.
"""

import base64
import json
import pathlib
from typing import Any

from .fleet import Balancer
from .node import SCRIMPLB
from .process import ROOT, run

Json = dict[str, Any]

DEFINITIONS: Json = json.loads(
    pathlib.Path(ROOT, "packaging/scrimplb.schema.json").read_text(encoding="utf-8"))["definitions"]
SECRET = "TOPSECRET"
"""Every secret that the test chooses contains this word."""
NOWHERE = "127.0.0.1:9"
"""Every remote service is at this address, where nothing listens."""
GOSSIP_KEY = base64.b64encode(bytes(range(32))).decode()
OMITTED = object()


def choices(kind: str) -> list[str]:
    """Returns the names of the seed providers, the resolvers or the DNS providers."""
    return [name.removeprefix(f"{kind}-") for name in DEFINITIONS
            if name.startswith(f"{kind}-") and name != f"{kind}-choice"]


class Settings:
    def __init__(self, balancer: Balancer, folder: pathlib.Path) -> None:
        self.folder = folder
        public_key = run(SCRIMPLB, "token", "keygen", "--output", folder / "permits.key").strip()
        self.permit = run(SCRIMPLB, "token", "new", "--key", folder / "permits.key",
                          "--node", "*").strip()
        url = f"https://{NOWHERE}/{SECRET}-path"
        command = ["/bin/false", f"--token={SECRET}-argument"]
        page = self.file("page.html", "<p>Sorry")
        (folder / "certificates").mkdir()
        self.values: Json = {
            # Keys that have the same meaning in several sections.
            "$schema": "scrimplb.schema.json", "timeout": "1s", "expiry": "1h", "command": command,
            "notify": url, "url": url, "publish-url": url, "endpoint": f"https://{NOWHERE}",
            "server": NOWHERE, "name": "lb.scrimp.test", "family": "ipv4", "scope": "private",
            "config": {"password": f"{SECRET}-config"}, "profile": "default", "key": "seeds",
            "headers": {"X-Token": f"{SECRET}-header"}, "ca-file": balancer.proxy.chain,
            "token-file": self.file("token", f"{SECRET}-token"), "zone-id": "a" * 32,
            "password-file": self.file("password", f"{SECRET}-password"),
            "credentials-file": self.file(
                "credentials", "[default]\naws_access_key_id = AKIAEXAMPLE\n"
                               f"aws_secret_access_key = {SECRET}-aws\n"),
            "key-file": self.file("tsig", f"hmac-sha256:update:{SECRET}{'A' * 35}"),
            # The node. It cannot have both `provider` and `providers`, and `layout` only selects
            # defaults, which are paths outside the test's folder.
            **balancer.config, "provider": OMITTED, "provider-config": OMITTED, "layout": OMITTED,
            "advertise-address": balancer.address, "admin-socket": balancer.node.admin_socket,
            "admin-token-file": self.file("admin-token", f"{SECRET}-admin-token"),
            "admin-listen": "127.0.0.1:9990", "firewalled-ports": [8080],
            "delegate-versions": [0, 0, 0], "tunnel": OMITTED,
            # Gossip.
            "label": "ours", "allowed-cidrs": ["10.0.0.0/8"],
            "keyring-file": self.file("keyring.json", json.dumps([GOSSIP_KEY])),
            **dict.fromkeys(("push-pull-interval", "gossip-to-the-dead-time", "tcp-timeout",
                             "probe-interval", "leave-timeout", "dead-node-reclaim-time",
                             "reconnect-interval"), "2s"),
            **dict.fromkeys(("probe-timeout", "gossip-interval"), "300ms"),
            **dict.fromkeys(("indirect-checks", "retransmit-mult", "suspicion-mult", "gossip-nodes",
                             "suspicion-max-timeout-mult", "confirmations",
                             "awareness-max-multiplier"), 3),
            # Seed providers, resolvers and DNS.
            "endpoints": [f"https://{NOWHERE}"], "username": "scrimplb", "ip": balancer.address,
            "path": str(folder / "seeds.json"), "bucket": "seeds", "region": "eu-west-1",
            "interface": "eth0", "address": balancer.address, "zone": "scrimp.test",
            "names": ["lb.scrimp.test"],
            # The balancer. What the test's proxy needs comes last.
            "push-jitter": "1s", "error-page": page, "maintenance-page": page,
            "certificate-directory": str(folder / "certificates"), "public-https-port": 443,
            **dict.fromkeys(("trusted-proxies", "identity-proxies", "device-networks", "cidrs"),
                            ["10.0.0.0/8"]),
            "supported-protocols": ["http", "https", "grpc", "tcp"], "old-workers-max": 20,
            "supported-listen-ports": ["1-9000"], "permit-public-keys": [public_key],
            "challenges": ["*"], "challenge-socket": str(folder / "challenges.sock"),
            "nodes": ["*"], "domains": ["*"], "ports": ["1-9000"], "traffic-metrics": True,
            "directory": url, "email": f"{SECRET}@scrimp.test", "ca-location": balancer.proxy.chain,
            "eab-key-id": f"{SECRET}-id", "eab-key-file": self.file("eab", f"{SECRET}AAA"),
            "applications": {"name.scrimp.test": {"request-headers": {"X-A": f"{SECRET}-rule"}}},
            **dict.fromkeys(("runtime-socket", "stream-target", "access-log", "template",
                             "activation-socket", "floating-address", "proxy-protocol-from"),
                            OMITTED),
            "generator-stdout": False, **balancer.settings,
            # The balancer's own applications.
            "application-config-dir": balancer.config["backend-config"]["application-config-dir"],
            "permit": self.permit, "permit-file": OMITTED}

    def file(self, name: str, text: str) -> str:
        path = self.folder / name
        path.write_text(text, encoding="utf-8")
        path.chmod(0o600)
        return str(path)

    def section(self, name: str, **own: Any) -> Json:
        """Returns an object of the schema with all of its keys. `own` has values for only this
        object, with underscores for dashes."""
        values = self.values | {key.replace("_", "-"): value for key, value in own.items()}
        made: Json = {}
        for key, schema in DEFINITIONS[name].get("properties", {}).items():
            if key in values:
                made[key] = values[key]
            elif schema.get("$ref") == "#/definitions/flag":
                made[key] = not schema.get("default", False)
            elif "default" in schema:
                made[key] = schema["default"]
            else:
                raise KeyError(f"{name}.{key} has no default, so Settings.values must list it")
        return {key: value for key, value in made.items() if value is not OMITTED}

    def working(self, resolver: str = "static", dns: str = "exec") -> Json:
        """Returns a configuration whose proxy works."""
        public_dns = self.section("public-dns", provider=dns,
                                  provider_config=self.section(f"dns-{dns}"))
        return self.section(
            "node", resolver=resolver, resolver_config=self.section(f"resolver-{resolver}"),
            providers=[self.section("provider", provider=name,
                                    provider_config=self.section(f"provider-{name}"))
                       for name in choices("provider")],
            gossip_config=self.section("gossip-config"),
            backend_config=self.section("backend-config", applications=[]),
            load_balancer_config=self.section(
                "load-balancer-config", notify=OMITTED, public_dns=public_dns,
                automatic_https=self.section("automatic-https"),
                admission=[self.section("admission-rule")]))

    def remaining(self) -> Json:
        """Returns a configuration with the keys that working() omits, because they exclude others
        or need a helper that runs as root."""
        config = self.working()
        del config["providers"], config["backend-config"]["permit"]
        config["backend-config"]["permit-file"] = self.file("permit", self.permit)
        config |= {"provider": "http", "provider-config": self.section("provider-http"),
                   "tunnel": self.section("tunnel", public_key=GOSSIP_KEY, network="10.99.0.0/16",
                                          endpoint="10.0.0.1", hostname="lb.scrimp.test")}
        balancer = config["load-balancer-config"]
        if balancer["generator"] != "caddy":
            balancer["proxy-protocol-from"] = balancer.pop("trusted-proxies")
        balancer |= {
            "http3": False, "notify": config.pop("notify"),
            "floating-address": self.section("floating-address"),
            "activation-socket": str(self.folder / "activate.sock")}
        return config

    def with_template(self) -> Json:
        config = self.working()
        for key in ("stream-target", "runtime-socket", "traffic-metrics", "access-log", "http3",
                    "automatic-https"):
            config["load-balancer-config"].pop(key, None)
        config["load-balancer-config"] |= {
            "generator": "custom", "generator-target": str(self.folder / "custom.conf"),
            "template": self.file("template", f"# {SECRET}-template\n"), "generator-stdout": True}
        return config
