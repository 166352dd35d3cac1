"""python3 packaging/pages/schema.py [FILE]: the JSON schema of every file that scrimplb reads as its
configuration, into packaging/scrimplb.schema.json or FILE. It is made of the tables in docs/ that tell each
key: what they say of types, words and bounds is what an editor checks and completes. So a key that is
told is in the schema, and src/app/config/config_schema_test.cc holds both to the program.

Draft 7, because editors know it best. A little more lenient than the program, which also looks at what
goes together, and stricter in two things: keys in small letters, and no null where it says nothing."""

import json
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
TARGET = ROOT / "packaging" / "scrimplb.schema.json"
LINE_CHARS_MAX = 110



def ref(name):
    """What stands beside it is a description or a default: a validator may pass over those."""
    return {"$ref": f"#/definitions/{name}"}


def any_case(words):
    """Words match in whatever letters, with any separator; a schema has no other way to say so."""
    return "|".join(re.sub("[a-z]", lambda m: f"[{m.group().upper()}{m.group()}]",
                           word.replace("-", "[-_ ]?")) for word in words)


def spelled(kind, pattern):
    """A value of this type, or a text that is read as one. The pattern is for texts only."""
    return {"type": [kind, "string"], "pattern": rf"^\s*({pattern})\s*$"}


def one_or_list(item, **bounds):
    """One value is a list of one."""
    return {"anyOf": [{"type": "array", "items": item, **bounds}, item]}


YES, NO = any_case(["true", "yes", "on"]), any_case(["false", "no", "off"])
BOOL = spelled("boolean", f"{YES}|{NO}")
TEXT = {"type": "string"}
TEXTS = {"type": ["array", "string"], "items": TEXT}
PORT_NUMBER = {"type": "integer", "minimum": 1, "maximum": 65535}
NUMBER = r"[0-9]+([.,][0-9]+)?"
TIME_UNITS = any_case([
    "ns", "nsec", "nanoseconds?", "us", "usec", "microseconds?", "ms", "msecs?", "millis",
    "milliseconds?", "s", "secs?", "seconds?", "m", "mins?", "minutes?", "h", "hrs?", "hours?", "d",
    "days?", "w", "weeks?"])
DURATION, PORT, URL = ref("duration"), ref("port"), ref("url")
SIMPLE = {
    "duration": {"type": "string", "pattern":
                 rf"^\s*\+?(0|(({NUMBER}|[0-9]+\.|\.[0-9]+)\s*({TIME_UNITS}|µs|μs)\.?[\s,]*)+)\s*$"},
    "port": {"anyOf": [PORT_NUMBER, {"type": "string", "pattern": r"^\s*:?[0-9]{1,5}\s*$"}]},
    "url": {"type": "string", "pattern": r"^\s*https?://"}}
PORT_RANGE = r"[0-9]{1,5}(\s*[-–]\s*[0-9]{1,5})?"
PORT_RANGES = one_or_list({"anyOf": [
    PORT_NUMBER, {"type": "string", "pattern": rf"^\s*{PORT_RANGE}(\s*,\s*{PORT_RANGE})*\s*$"}]})
COMMAND = {"type": ["array", "string"], "items": TEXT, "minItems": 1}
RATE = {"type": "string", "pattern": r"^\s*[1-9][0-9]{0,4}/[sm]\s*$"}
HEADERS = {"type": "object", "additionalProperties": {"type": ["string", "null"]}}
STATUS = {"anyOf": [{"type": "integer", "minimum": 100, "maximum": 599},
                    {"type": "string", "pattern": r"^\s*[1-5][0-9][0-9](\s*-\s*[1-5][0-9][0-9])?\s*$"}]}


def in_any_case(words):
    return {"anyOf": [{"enum": words}, {"type": "string", "pattern": rf"^\s*({any_case(words)})?\s*$"}]}


# By what the column "type" says.
BY_TYPE = {"true or false": BOOL, "bool": BOOL, "flag": BOOL, "port": PORT, "duration": DURATION,
           "path": TEXT, "string": TEXT, "IP address": TEXT, "path, or `off`": TEXT,
           "IP address, perhaps with a port": TEXT, "IP address with a port": TEXT,
           "list of strings": TEXTS, "URL or command": TEXTS,
           "list of ports and ranges": PORT_RANGES, "number, string or list of them": {
               "anyOf": [STATUS["anyOf"][0], STATUS["anyOf"][1], {"type": "array", "items": STATUS}]},
           "three numbers": {"type": "array", "minItems": 3, "maxItems": 3,
                             "items": {**spelled("integer", "[0-9]+"), "minimum": 0, "maximum": 255}}}

# Keys whose row names the words that they may have, in whatever letters.
WORDS = {"log-level", "gossip-profile", "provider", "resolver", "generator", "on-all-unhealthy",
         "health-check.type", "protocol", "tls-profile", "balance", "www"}

# Where the tables have no column for the type, or the type is an object.
BY_KEY = {
    "allow": TEXTS, "deny": TEXTS, "basic-auth": TEXTS, "domains": TEXTS, "nodes": TEXTS,
    "cidrs": TEXTS, "ports": PORT_RANGES, "paths": TEXTS, "command": COMMAND, "config": {"type": "object"},
    "body-limit": {"anyOf": [{"type": "integer", "minimum": 0}, {"type": "string", "pattern":
                   rf"^\s*{NUMBER}\s*([kmgtKMGT]?([iI]?[bB])?|[kmgtKMGT]?[a-zA-Z]*[bB]ytes?)\s*$"}]},
    "connect-timeout": DURATION, "read-timeout": DURATION, "send-timeout": DURATION,
    "expiry": DURATION, "timeout": DURATION, "port": PORT,
    "skip-auth-preflight": BOOL, "compression": BOOL, "hsts": BOOL, "security-headers": BOOL, "path-style": BOOL, "publish": BOOL,
    "allow-imdsv1": BOOL, "request-headers": HEADERS, "response-headers": HEADERS,
    "headers": {"type": "object", "additionalProperties": TEXT},
    "health-check.headers": {"type": "object", "maxProperties": 16, "additionalProperties": {
        "type": ["string", "number", "null"]}},
    "url": URL, "publish-url": URL, "endpoint": URL, "directory": URL,
    "endpoints": one_or_list(URL, minItems=1, maxItems=16),
    "redirects": one_or_list({
        "type": "object", "additionalProperties": False, "required": ["from", "to"],
        "properties": {"from": TEXT, "to": TEXT,
                       "status": {"enum": [301, 302, 307, 308, "301", "302", "307", "308"]}}}, maxItems=32),
    "rate-limit": {"anyOf": [RATE, {
        "type": "object", "additionalProperties": False, "required": ["rate", "burst"],
        "properties": {"rate": RATE, "burst": {**spelled("integer", "[0-9]+"),
                                               "minimum": 1, "maximum": 10000}}}]},
    "canary": {"type": "object", "additionalProperties": False, "required": ["label", "share"],
               "properties": {"label": TEXT,
                              "share": {**spelled("integer", r"[0-9]+\s*%?"),
                                        "minimum": 1, "maximum": 99}}},
    "family": in_any_case(["ipv4", "ipv6"]), "scope": in_any_case(["private", "public"]),
    "provider-s3.mode": in_any_case(["auto", "conditional", "prefix"]),
    "provider-dns.type": in_any_case(["auto", "a", "srv"]),
}
PLAIN_TEXTS = {"label", "sticky-cookie", "bucket", "region", "key", "profile", "credentials-file",
               "ca-file", "ca-location", "token-file", "username", "password-file", "name", "server",
               "path", "ip", "address", "interface", "email"}

APPLICATION_REQUIRED = ["name", "listen-port", "application-port", "protocol", "domains"]


def section(page, heading):
    """The text below the first heading that begins so, up to the next of any depth."""
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    found = re.search(rf"^#+ {re.escape(heading)}.*\n((?:(?!#+ ).*\n)*)", text, re.M)
    if not found:
        raise SystemExit(f"docs/{page}: there is no heading '{heading}' any more")
    return found.group(1)


def tables(text):
    """Each table as rows, {heading: cell}."""
    found = []
    for block in re.findall(r"(?:^\|.*\n)+", text, re.M):
        lines = [[cell.strip() for cell in line.strip("|").split("|")] for line in block.splitlines()]
        found.append([dict(zip(lines[0], cells)) for cells in lines[2:]])
    return found


def plain(markdown):
    """A description: links are their text, and what is below in a document is not below here."""
    markdown = re.sub(r"[,;] (\[below\]\([^)]*\)|below)$", "", markdown)
    return re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", markdown)


def words_in(cell):
    return re.findall(r"`(\$?[a-z0-9-]+)`", cell)


def bounds_in(cell):
    """The first "1 to 100", or "0 16" where a column is called so."""
    found = re.search(r"\b(\d+) (?:to )?(\d+)\b", cell)
    return {**spelled("integer", r"[0-9]+\s*%?" if "percent" in cell else "[0-9]+"),
            "minimum": int(found.group(1)), "maximum": int(found.group(2))}


def shape(place, key, row):
    """What the value may be: of the key, else of the type in its row."""
    told = row.get("type") or row.get("value") or ""
    everything = " ".join(list(row.values())[1:])
    named = f"{place}.{key}"
    if named in BY_KEY:
        return BY_KEY[named]
    words = words_in(told) or words_in(everything)
    if {key, named} & WORDS:
        return in_any_case(words)
    if key == "supported-protocols":
        return {"anyOf": [{"type": "array", "items": in_any_case(words)}, TEXT]}
    if "from … to" in row:  # Of gossip's timers, the one that is a time has units.
        return DURATION if row["`lan`"].startswith("`") else bounds_in(row["from … to"])
    if told == "number" or key == "weight":
        return bounds_in(everything)
    if told in BY_TYPE:
        return BY_TYPE[told]
    if key in BY_KEY:
        return BY_KEY[key]
    if key in PLAIN_TEXTS:
        return TEXT
    raise SystemExit(f"packaging/pages/schema.py: what may stand at '{named}'? its row does not say")


def default_in(row):
    """Where the cell is a value and nothing else."""
    found = re.fullmatch(r"`(.*)`", row.get("default", ""))
    try:
        return {"default": json.loads(found.group(1))} if found else {}
    except ValueError:
        return {}


def properties(place, rows, inner=None):
    """Of the rows of a table; `inner` has the keys that hold objects with tables of their own."""
    made = {}
    for row in rows:
        cells = list(row.values())
        for key in words_in(cells[0]):
            what = (inner or {}).get(key) or shape(place, key, row)
            description = plain(cells[-1])
            made[key] = {**({"description": description} if description else {}), **what, **default_in(row)}
    return made


def closed(made, required=()):
    return {"type": "object", "additionalProperties": False,
            **({"required": list(required)} if required else {}), "properties": made}


def required_in(rows):
    return [key for row in rows if row.get("default") in ("required", "must be given")
            for key in words_in(list(row.values())[0])]


def settings(place, rows):
    return closed(properties(place, rows), required_in(rows))


def short_settings(place, cell):
    """Of the cell that lists them all: `ip` (required), `port` (`9999`)."""
    outside = re.sub(r"\([^)]*\)", "", cell)
    rows = [{"key": f"`{key}`", "meaning": ""} for key in words_in(outside)]
    return closed(properties(place, rows), re.findall(r"`([a-z-]+)` \(required\)", cell))


def plugins():
    """The settings of each provider and resolver, by `provider-NAME` and `resolver-NAME`."""
    seeds = lambda heading: tables(section("seeds.md", heading))  # noqa: E731
    command = tables(section("helpers.md", "Helpers"))[0]
    clouds = seeds("The clouds' metadata services")[0]
    common = [row for row in clouds if "allow-imdsv1" not in row["key"]]
    made = {"provider-s3": settings("provider-s3", tables(section("seeds.md", "Seeds in S3"))[0]),
            "provider-exec": settings("provider-exec", command),
            "resolver-exec": settings("resolver-exec",
                                      [row for row in command if "publish" not in row["key"]])}
    for name in ("http", "etcd", "dns"):
        made[f"provider-{name}"] = settings(f"provider-{name}", seeds(name)[0])
    for kind, heading in (("provider", "Providers"), ("resolver", "Resolvers")):
        for row in seeds(heading)[0]:
            for name in words_in(row[kind]):
                if f"{kind}-{name}" in made:
                    continue
                if "…" in row["settings"] or "scope" in row["settings"]:
                    made[f"{kind}-{name}"] = settings(kind, clouds if name == "ec2" else common)
                else:
                    made[f"{kind}-{name}"] = short_settings(kind, row["settings"])
    return made


def choices(kind, made):
    """The settings are those of the plug-in that is named beside them."""
    return {"allOf": [{"if": {"properties": {kind: {"pattern": rf"^\s*({any_case([name.removeprefix(kind + '-')])})\s*$"}},
                    "required": [kind]},
             "then": {"properties": {f"{kind}-config": ref(name)}}}
            for name in sorted(made) if name.startswith(kind)]}


def application():
    """The original's five keys, the check, and options; and the options again, for balancers."""
    own = tables(section("configuration.md", "Applications"))[1]
    asked = tables(section("applications.md", "What an application may ask"))[0]
    options = properties("application", asked)
    check = {"anyOf": [ref("health-check"), BOOL]}
    made = {**properties("application", own, {"health-check": check}), "$schema": TEXT}
    made = {**made, **{key: what for key, what in options.items() if key not in made}}
    overridable = {key: {"description": what.pop("description"), "anyOf": [what, {"type": "null"}]}
                   for key, what in ((key, dict(what)) for key, what in options.items())
                   if key not in ("protocol", "weight", "label")}
    overridable["protocol"] = options["protocol"]
    # Of nodes, by their names.
    overridable["weight"] = {"description": "By node or pattern, instead of what the node announces, "
                                            "`scrimplb weight` included.",
                             "type": "object", "maxProperties": 1000,
                             "additionalProperties": options["weight"]}
    return closed(made, APPLICATION_REQUIRED), closed(overridable)


def node(made):
    page = lambda heading: tables(section("configuration.md", heading))  # noqa: E731
    everywhere = properties("node", page("Every node")[0], {
        "provider-config": {"type": "object"}, "resolver-config": {"type": "object"},
        "providers": one_or_list(ref("provider"), maxItems=16),
        **{name: ref(name) for name in ("gossip-config", "load-balancer-config", "backend-config")}})
    provider = closed({key: everywhere[key] for key in ("provider", "provider-config")}, ["provider"])
    gossip = page("Gossip")
    balancer = properties("load-balancer-config", page("A load balancer")[0], {
        "automatic-https": ref("automatic-https"),
        "admission": one_or_list(ref("admission-rule"), minItems=1),
        "applications": {"type": "object", "additionalProperties": ref("override")}})
    backend = properties("backend-config", page("Applications")[0],
                         {"applications": one_or_list(ref("application"))})
    return {
        "node": {**closed(everywhere), "allOf": [ref("provider-choice"), ref("resolver-choice")]},
        "provider": {**provider, "allOf": [ref("provider-choice")]},
        "provider-choice": choices("provider", made), "resolver-choice": choices("resolver", made),
        "gossip-config": closed(properties("gossip-config", gossip[0] + gossip[1])),
        "load-balancer-config": closed(balancer), "backend-config": closed(backend),
        "health-check": closed(properties("health-check", page("Health checks")[0])),
        "automatic-https": closed(properties(
            "automatic-https", tables(section("caddy.md", "Automatic HTTPS"))[0])),
        "admission-rule": closed(properties(
            "admission-rule", tables(section("security.md", "Rules"))[0]))}


def schema():
    made = plugins()
    one, override = application()
    several = closed({"$schema": TEXT, "applications": one_or_list(ref("application"))},
                     ["applications"])
    return {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "Scrimp LB: the configuration of a node, or a file of its application-config-dir",
        "$comment": "Made of the tables in docs/ by packaging/pages/schema.py.",
        "if": {"anyOf": [{"type": "array"}, {"required": ["name"]}, {"required": ["applications"]}]},
        "then": ref("application-file"), "else": ref("node"),
        "definitions": {
            **node(made),
            "application-file": {"if": {"type": "array"}, "then": {"items": ref("application")},
                                 "else": {"if": {"required": ["applications"]}, "then": several,
                                          "else": ref("application")}},
            "application": one, "override": override, **dict(sorted(made.items())), **SIMPLE}}


def lines(value, indent=""):
    """JSON to be read, and to be compared by lines: what is short stands on one."""
    flat = json.dumps(value, ensure_ascii=False)
    if len(flat) + len(indent) <= LINE_CHARS_MAX or not isinstance(value, (dict, list)):
        return flat
    inner = indent + "  "
    if isinstance(value, list):
        return "[\n" + ",\n".join(inner + lines(item, inner) for item in value) + f"\n{indent}]"
    return "{\n" + ",\n".join(f"{inner}{json.dumps(key)}: {lines(item, inner)}"
                              for key, item in value.items()) + f"\n{indent}}}"


def text():
    return lines(schema()) + "\n"


if __name__ == "__main__":
    (pathlib.Path(sys.argv[1]) if len(sys.argv) > 1 else TARGET).write_text(text(), encoding="utf-8")
