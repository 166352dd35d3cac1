#!/usr/bin/python3
"""An `exec` DNS provider that publishes certificate challenges at DuckDNS."""

import json
import sys
import urllib.parse
import urllib.request

request = json.load(sys.stdin)
if request["action"] == "list":
    sys.exit("DuckDNS cannot list records")
query = {"domains": request["zone"].removesuffix(".duckdns.org"), "txt": request["value"],
         "token": open("/etc/scrimplb/dns-token").read().strip()}
if request["action"] == "remove":
    query["clear"] = "true"
url = "https://www.duckdns.org/update?" + urllib.parse.urlencode(query)
if urllib.request.urlopen(url, timeout=30).read().strip() != b"OK":
    sys.exit("DuckDNS refuses the token or the zone")
