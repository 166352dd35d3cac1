"""Every site option is either covered by a feature, or is older than the table of features.
tests/house/suites_test.py checks that. Do not add to the list: give a new option a feature."""

from .features import FEATURES

CROSSED = {key for feature in FEATURES.values() for key in feature.options}

OLDER_THAN_THE_TABLE = {
    "$schema", "application-host", "application-socket", "backend-keepalive", "balance",
    "basic-auth", "body-limit", "buffer-uploads", "client-ca", "compression", "connect-timeout",
    "cors-origins", "deny", "error-page", "host-header", "hsts", "maintenance-page", "paths",
    "plain-http", "proxy-protocol", "rate-limit", "read-timeout", "redirect-to", "redirects",
    "request-headers", "satisfy", "security-headers", "send-timeout", "skip-auth-preflight", "spa",
    "strip-prefix", "tls-passthrough", "verify-backend", "weight", "www"}
