"""Compares Scrimp LB with Traefik and Caddy, each as its installation leaves it.

    __main__      options, and the order of a run
    measurements  one function for each part of the comparison
    sites         the sites and their options
    products      how each product is installed, and how it receives sites
    machines      private Debian systems, and the packages to install there
    certificates  a certificate for each site
    origin        the applications behind the products, and a slow network in front of them
    clients       h2load, curl, TLS handshakes and WebSockets
    usage         CPU time and memory of processes
    results       rows, samples and ratios
    goals         the limits that the results are checked against
    report        Markdown and JSON output
"""

import os
import pathlib
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "e2e"))

# Clients and servers use OpenSSL's defaults, as on a fresh Debian, instead of the preferences of
# this machine. Python reads the variable when the ssl module is imported.
os.environ["OPENSSL_CONF"] = os.devnull
