"""A value for each key of an application, and what a visitor needs to pass its guards."""

import json
import pathlib

from .. import login
from ..fleet import OFFICE, VISITOR
from ..process import ROOT
from .sites import Options

SOURCES = {(True, True): OFFICE, (False, True): VISITOR,
           (True, False): "10.0.0.252", (False, False): "10.0.0.251"}
"""A visitor's address, by whether it passes `allow` and `deny`."""
CREDENTIALS = {"basic-auth": ("Authorization", "Basic YW5uOnNlY3JldA=="),  # ann:secret
               "forward-auth": ("Cookie", "session=ann")}
MARK = "x-step"
"""The header by which an answer shows the step that set `response-headers`."""

NOT_DRAWN = {"$schema", "name", "domains", "paths", "path-options", "listen-port", "plain-http",
             "application-port", "application-socket", "folder", "spa", "protocol", "redirect-to",
             "standby", "shared-data", "share", "php", "php-fpm", "publish", "tls"}
"""They say which site is meant, and what serves it. Only `scrimplb share` creates links."""
NEEDS = {"satisfy": ("allow", "basic-auth"), "skip-auth-preflight": ("basic-auth",)}


def option_keys() -> list[str]:
    schema = json.loads(pathlib.Path(ROOT, "packaging", "scrimplb.schema.json").read_text())
    return sorted(schema["definitions"]["application"]["properties"].keys() - NOT_DRAWN)


def samples(folder: str, address: str, step: int) -> Options:
    """For the backend at `address`. `folder` has page.html, and chain.pem of the visitors."""
    return {
        "allow": f"{SOURCES[True, True]}/32,{SOURCES[True, False]}/32,192.0.2.{step % 256}/32",
        "deny": f"{SOURCES[True, False]}/32,{SOURCES[False, False]}/32",
        "basic-auth": "ann:$apr1$days$ugQ5/sOM5Lpxdq3zg9UjP0",
        "forward-auth": json.dumps({"application": "login", "path": login.PATH,
                                    "open-paths": ["/admin/hook"], "headers": ["x-team"]}),
        "client-ca": f"{folder}/chain.pem",
        "satisfy": "any", "skip-auth-preflight": "true", "auth-check": "/admin",
        "response-headers": f"{MARK}={step}",
        "request-headers": json.dumps({"x-a": str(step), "x-c": None}),
        "weight": "50", "label": "new", "canary": '{"label": "new", "share": 40}',
        "balance": "least-conn", "sticky-cookie": "backend", "backend-keepalive": "false",
        "bots": "challenge", "underscore-headers": "true", "cache": "true", "cache-lifetime": "1h",
        "health-check": '{"type": "http", "path": "/", "interval": "5s", "rise": 1}',
        "connect-timeout": "9s", "read-timeout": "4h", "send-timeout": "2m",
        "body-limit": "20m", "buffer-uploads": "true", "concurrency-limit": "500",
        "rate-limit": '{"rate": "5000/s", "burst": 5000}',
        "www": "remove", "redirects": '[{"from": "/admin/old", "to": "/new", "status": 308}]',
        "cors-origins": "https://app.scrimp.test,https://other.scrimp.test",
        "compression": "false", "hsts": "false", "security-headers": "false",
        "error-page": f"{folder}/page.html", "maintenance-page": f"{folder}/page.html",
        "application-host": address, "host-header": "inner.scrimp.test", "strip-prefix": "true",
        # The applications speak plain HTTP only.
        "verify-backend": "false", "proxy-protocol": "false", "tls-passthrough": "false",
    }
