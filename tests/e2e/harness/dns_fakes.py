"""Fakes of Cloudflare, Route 53 and Hetzner for one zone, by their documented interfaces. They
enforce tokens, signatures and conditions, answer in pages, and can limit the rate."""

import itertools
import json
import re
import urllib.parse
from xml.etree import ElementTree
from xml.sax.saxutils import escape

from .http_service import HttpService, Reply
from .s3_server import is_signed

ZONE = "example.test"
TOKEN = "a-token-for-the-zone"


class Fake(HttpService):
    """`records` has one dict for each, with id, name, type, content as in a zone file, and ttl."""

    def __init__(self, address):
        super().__init__(address)
        self.records = []
        self.limited = 0  # So many requests are refused for their rate.
        self.retry_after = None
        self.before_write = []  # One is called before each write, as by another client.
        self._ids = itertools.count(1)

    def put(self, name, kind, content, ttl=60, **more):
        self.records.append({"id": f"r{next(self._ids)}", "name": name, "type": kind,
                             "content": content, "ttl": ttl, **more})

    def find(self, name, kind):
        return [each for each in self.records if (each["name"], each["type"]) == (name, kind)]

    def drop(self, records):
        self.records = [each for each in self.records if each not in records]

    def values(self, name, kind="A"):
        return {each["content"].removeprefix('"').removesuffix('"')
                for each in self.find(name, kind)}

    def answer(self, request):
        if self.limited:
            self.limited -= 1
            reply = self.refuse_rate()
            reply.headers = {"Retry-After": self.retry_after} if self.retry_after else {}
            return reply
        if request.method == "POST" and self.before_write:
            self.before_write.pop()()
        path, _, query = request.path.partition("?")
        return self.route(request, path, dict(urllib.parse.parse_qsl(query)))


class Cloudflare(Fake):
    PAGE = 2

    @staticmethod
    def refuse(status, code, message):
        return Reply(status, json.dumps(
            {"success": False, "errors": [{"code": code, "message": message}], "result": None}))

    def refuse_rate(self):
        return self.refuse(429, 971, "Please wait")

    def route(self, request, path, query):
        if request.headers.get("Authorization") != "Bearer " + TOKEN:
            return self.refuse(403, 9109, f"Invalid token {request.headers.get('Authorization')}")
        if path == "/client/v4/zones":
            return Reply(200, json.dumps({"result": [{"id": "z1"}] * (query["name"] == ZONE)}))
        if path == "/client/v4/zones/z1/dns_records":
            found, page = self.find(query["name.exact"], query["type"]), int(query["page"])
            return Reply(200, json.dumps({
                "success": True, "result": found[(page - 1) * self.PAGE:page * self.PAGE],
                "result_info": {"total_count": len(found),
                                "total_pages": -(-len(found) // self.PAGE)}}))
        if path == "/client/v4/zones/z1/dns_records/batch":
            return self._batch(json.loads(request.body))
        return self.refuse(404, 7003, "No route")

    def _batch(self, batch):
        deletes, patches, posts = (batch.get(key, []) for key in ("deletes", "patches", "posts"))
        known = {each["id"]: each for each in self.records}
        if any(each["id"] not in known for each in deletes + patches):
            return self.refuse(404, 81044, "Record does not exist.")
        for each in posts:
            if self.find(each["name"], "CNAME"):
                return self.refuse(400, 81054, "A CNAME record with that host already exists.")
            if each["content"] in [old["content"] for old in self.find(each["name"], each["type"])]:
                return self.refuse(400, 81058, "An identical record already exists.")
            if each["ttl"] != 1 and each["ttl"] < 60:
                return self.refuse(400, 9021, "Invalid TTL.")
        self.drop([known[each["id"]] for each in deletes])
        for each in patches:
            known[each["id"]].update(each)
        for each in posts:
            self.put(kind=each.pop("type"), **each)
        return Reply(200, json.dumps({"success": True, "result": {}}))


class Hetzner(Fake):
    """A write takes effect when its action is asked for."""

    def __init__(self, address):
        super().__init__(address)
        self._actions = {}

    @staticmethod
    def refuse(status, code, message):
        return Reply(status, json.dumps({"error": {"code": code, "message": message}}))

    def refuse_rate(self):
        return self.refuse(429, "rate_limit_exceeded", "limit reached")

    def route(self, request, path, _query):
        if request.headers.get("Authorization") != "Bearer " + TOKEN:
            return self.refuse(401, "unauthorized", "unable to authenticate")
        if path == f"/v1/zones/{ZONE}":
            return Reply(200, json.dumps({"zone": {"mode": "primary", "ttl": 3600}}))
        if path.startswith("/v1/actions/"):
            return Reply(200, json.dumps({"action": self._run(*self._actions.pop(path))}))
        asked = re.fullmatch(rf"/v1/zones/{ZONE}/rrsets/([^/]+)/(\w+)(?:/actions/(\w+))?", path)
        if not asked:
            return self.refuse(404, "not_found", "zone not found")
        name = ZONE if asked[1] == "@" else f"{asked[1]}.{ZONE}"
        found = self.find(name, asked[2])
        if not found and asked[3] != "add_records":
            return self.refuse(404, "not_found", "rrset not found")
        if not asked[3]:
            return Reply(200, json.dumps({"rrset": {"ttl": found[0]["ttl"], "records": [
                {"value": each["content"], "comment": each.get("comment", "")}
                for each in found]}}))
        body = json.loads(request.body)
        if not body["records"] or body.get("ttl", 60) < 60 or self.find(name, "CNAME"):
            return self.refuse(422, "invalid_input", "no records, a short TTL, or a CNAME")
        number = next(self._ids)
        self._actions[f"/v1/actions/{number}"] = (name, asked[2], asked[3], body)
        return Reply(201, json.dumps({"action": {"id": number, "status": "running"}}))

    def _run(self, name, kind, action, body):
        found = self.find(name, kind)
        ttl = found[0]["ttl"] if found else body.get("ttl")
        if body.get("ttl", ttl) != ttl:
            return {"status": "error", "error": {"code": "invalid_input", "message": "another TTL"}}
        named = [each["value"] for each in body["records"]]
        self.drop([each for each in found if action == "set_records" or each["content"] in named])
        for each in body["records"] * (action != "remove_records"):
            self.put(name, kind, each["value"], ttl, comment=each.get("comment", ""))
        return {"status": "success"}


class Route53(Fake):
    """Has a private zone of the same name too. The secret key is that of harness.s3_case."""

    change_status = "PENDING"
    _SPACE = "https://route53.amazonaws.com/doc/2013-04-01/"
    _CLAIM = re.compile(r"AWS4-HMAC-SHA256 Credential=[^/]+/"
                        r"(?P<scope>\d{8}/us-east-1/route53/aws4_request), "
                        r"SignedHeaders=(?P<names>[a-z0-9;-]+), Signature=(?P<signature>\w+)")

    def _reply(self, status, root, inner):
        return Reply(status, f'<?xml version="1.0"?><{root} xmlns="{self._SPACE}">{inner}</{root}>')

    def refuse(self, status, code, message):
        return self._reply(status, "ErrorResponse",
                           f"<Error><Code>{code}</Code><Message>{message}</Message></Error>")

    def refuse_rate(self):
        return self.refuse(400, "Throttling", "Rate exceeded")

    def route(self, request, path, query):
        claim = self._CLAIM.fullmatch(request.headers.get("Authorization", ""))
        if not claim or not is_signed(request, claim):
            return self.refuse(403, "SignatureDoesNotMatch", "Check your secret access key")
        if path == "/2013-04-01/hostedzonesbyname":
            zones = "".join(f"<HostedZone><Id>/hostedzone/{name}</Id><Name>{ZONE}.</Name><Config>"
                            f"<PrivateZone>{private}</PrivateZone></Config></HostedZone>"
                            for name, private in (("Z0", "true"), ("Z1", "false")))
            return self._reply(200, "ListHostedZonesByNameResponse",
                               f"<HostedZones>{zones}</HostedZones>")
        if path == "/2013-04-01/change/C1":
            return self._reply(200, "GetChangeResponse",
                               f"<ChangeInfo><Status>{self.change_status}</Status></ChangeInfo>")
        if path.rstrip("/") != "/2013-04-01/hostedzone/Z1/rrset":
            return self.refuse(404, "NoSuchHostedZone", "No hosted zone found")
        if request.method == "POST":
            return self._change(ElementTree.fromstring(request.body))
        later = sorted({(each["name"], each["type"]) for each in self.records
                        if (each["name"], each["type"]) >= (query["name"][:-1], query["type"])})
        sets = "".join(self._set_text(*each) for each in later[:int(query["maxitems"])])
        return self._reply(200, "ListResourceRecordSetsResponse",
                           f"<ResourceRecordSets>{sets}</ResourceRecordSets><MaxItems>1</MaxItems>")

    def _set_text(self, name, kind):
        found = self.find(name, kind)
        values = "".join(
            f"<ResourceRecord><Value>{escape(each['content'])}</Value></ResourceRecord>"
            for each in found)
        rest = found[0].get("xml") or \
            f"<TTL>{found[0]['ttl']}</TTL><ResourceRecords>{values}</ResourceRecords>"
        return (f"<ResourceRecordSet><Name>{name}.</Name><Type>{kind}</Type>{rest}"
                "</ResourceRecordSet>")

    def _change(self, document):
        before = list(self.records)
        for change in document.iterfind("ChangeBatch/Changes/Change", {"": self._SPACE}):
            action, name, kind, ttl, *values = (
                each.text for each in change.iter() if not len(each))
            found = self.find(name[:-1], kind)
            had = [(each["content"], each["ttl"]) for each in found]
            if action == "DELETE" and had == [(each, int(ttl)) for each in values]:
                self.drop(found)
            elif action == "CREATE" and not found and not self.find(name[:-1], "CNAME"):
                for each in values:
                    self.put(name[:-1], kind, each, int(ttl))
            else:
                self.records = before
                return self.refuse(400, "InvalidChangeBatch", "Another set, or a CNAME, is there")
        return self._reply(200, "ChangeResourceRecordSetsResponse",
                           "<ChangeInfo><Id>/change/C1</Id></ChangeInfo>")


class DuckDns(HttpService):
    """`texts` has one value for each of its domains."""

    def __init__(self, address):
        super().__init__(address)
        self.texts = {}

    def answer(self, request):
        query = dict(urllib.parse.parse_qsl(request.path.removeprefix("/update?")))
        if query.get("token") != TOKEN:
            return Reply(200, "KO")
        self.texts[query["domains"]] = "" if query.get("clear") == "true" else query["txt"]
        return Reply(200, "OK")
