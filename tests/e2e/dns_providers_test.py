"""`scrimplb-fetch records` with each DNS provider: the same cases for all, then their own. Knot is
real, `exec` is our example script, and the others are fakes. Also `public-dns` and `doctor`."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import socket
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest

from harness import dns_fakes
from harness.dns_fakes import TOKEN, ZONE
from harness.helper import FETCH, ask
from harness.http_service import HttpService, Reply
from harness.knot import Knot
from harness.network import listen_on
from harness.node import scrimplb
from harness.process import ROOT
from harness.s3_case import SECRET

DONE, OUTDATED, FAILED = range(3)
CHECK, PUBLISH, WITHDRAW, AWAIT = 0, 4, 5, 7
NAME = "lb." + ZONE
ONE, TWO, THREE = "192.0.2.1", "192.0.2.2", "192.0.2.3"


class Case(unittest.TestCase):
    provider = "rfc2136"

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.config = {"server": "127.0.0.1:1", "key-file": "/nonexistent"}

    def write(self, name, text):
        (self.folder / name).write_bytes(text.encode())
        return str(self.folder / name)

    def change(self, name=NAME, kind="A", zone=ZONE, **change):
        """Makes one change, if any is given, and reads its set."""
        named = {"name": name, "type": kind}
        request = {"zone": {"provider": self.provider, "name": zone, "config": self.config},
                   "changes": [{**named, "ttl": 60, **change}] if change else [], "reads": [named]}
        return json.loads(subprocess.run([FETCH, "records"], input=json.dumps(request), text=True,
                                         capture_output=True, check=True, timeout=60).stdout)

    def order_step(self, step, zone=ZONE, **members):
        request = {"zone": {"provider": self.provider, "name": zone, "config": self.config},
                   "step": step, "txt_name": "_acme-challenge." + zone,
                   "proof": {"answer": "-proof"}, **members}
        return json.loads(subprocess.run([FETCH, "acme"], input=json.dumps(request), text=True,
                                         capture_output=True, check=True, timeout=60).stdout)

    def assert_set(self, result, values, ttl=60, fate=DONE):
        self.assertEqual(result["fate"], fate, result)
        self.assertEqual((result["sets"][0]["values"], result["sets"][0]["ttl"]),
                         (sorted(values), ttl if values else 0))

    def assert_fails(self, result, *words):
        self.assertEqual(result["fate"], FAILED, result)
        for word in words:
            self.assertIn(word, result["reason"])

    def balancer_file(self, **keys):
        dns = {"provider": self.provider, "provider-config": self.config, "zone": ZONE, **keys}
        return self.write("scrimp.json", json.dumps(
            {"lb": True, "bind-address": "127.0.0.1", "load-balancer-config": {"public-dns": dns}}))

    def doctor(self, **keys):
        """The verdict and the finding of each check of `public-dns`."""
        told = scrimplb("doctor", "--config-file", self.balancer_file(**keys), "--format", "json",
                        seconds=120)
        return [f"{each['verdict']}: {each['found']}" for each in json.loads(told.stdout)["checks"]
                if each["check"].startswith("public-")]


class Contract:
    """Needs put() and values(), which go past the program under test."""

    def test_adds_and_removes_values_and_leaves_the_others(self):
        self.assert_set(self.change(), [])
        self.put(NAME, "A", THREE, 300)
        for _ in range(2):
            self.assert_set(self.change(add=[ONE, TWO]), [ONE, TWO, THREE], ttl=300)
        for _ in range(2):
            self.assert_set(self.change(remove=[ONE, TWO]), [THREE], ttl=300)
        self.assertEqual(self.values(NAME, "A"), {THREE})

    def test_creates_replaces_and_empties_a_set_at_the_apex(self):
        old, new = "2001:db8::1", "2001:db8::2"
        self.assert_set(self.change(ZONE, "AAAA", add=[old], ttl=120), [old], ttl=120)
        self.assert_set(self.change(ZONE, "AAAA", add=[new], remove=[old], expected=[old]), [new],
                        ttl=120)
        self.assert_set(self.change(ZONE, "AAAA", remove=[new], expected=[new]), [])

    def test_changes_nothing_if_the_set_is_not_as_expected(self):
        self.change(add=[ONE, TWO, THREE])
        result = self.change(remove=[TWO], expected=[ONE, TWO])
        self.assert_set(result, [ONE, TWO, THREE], fate=OUTDATED)
        self.assertEqual(result["has_condition"], self.has_condition)
        self.assert_set(self.change(remove=[TWO], expected=[ONE, TWO, THREE]), [ONE, THREE])

    def test_texts_of_balancers_that_write_at_once_all_count(self):
        texts = ["plain", 'a "b" \\ <c> & d', "x" * 255]
        self.put(NAME, "TXT", '"of" "others"', 60)
        for verb, left in (("add", texts), ("remove", [])):
            with concurrent.futures.ThreadPoolExecutor() as pool:
                runs = [pool.submit(self.change, kind="TXT", **{verb: [each]}) for each in texts]
            self.assertEqual([each.result()["reason"] for each in runs], [""] * 3)
            self.assert_set(self.change(kind="TXT"), left + ["ofothers"])
        self.assertEqual(self.values(NAME, "TXT"), {'of" "others'})

    def test_doctor_proves_it_and_leaves_nothing(self):
        self.assertEqual(self.doctor(names="lb", address=ONE), [
            f"ok: {self.provider} added and removed a TXT record at _scrimplb.{NAME}",
            f"ok: visitors are sent to {ONE}"])
        self.assertEqual(self.values("_scrimplb." + NAME, "TXT"), set())


class FakeContract(Contract):
    def start(self, fake, **config):
        self.fake = self.enterContext(fake("127.0.0.1"))
        self.put, self.values = self.fake.put, self.fake.values
        self.config = {"endpoint": self.fake.url, **config}

    def test_a_value_stays_when_the_other_balancer_has_just_removed_ours(self):
        self.change(add=[ONE, TWO])
        self.fake.before_write.append(lambda: self.fake.drop(self.fake.find(NAME, "A")[:1]))
        self.assertNotEqual(self.change(remove=[TWO], expected=[ONE, TWO])["fate"], FAILED)
        self.assertEqual(len(self.values(NAME)), 1)

    def test_a_text_that_another_has_just_added_stays(self):
        self.change(kind="TXT", add=["ours", "old"])
        self.fake.before_write.append(lambda: self.put(NAME, "TXT", '"new"'))
        self.assert_set(self.change(kind="TXT", remove=["ours"]), ["new", "old"])

    def test_a_rate_limit_is_waited_for_or_reported(self):
        self.fake.limited = 1
        self.assert_set(self.change(), [])
        self.fake.limited, self.fake.retry_after = 9, "300"
        self.assertEqual(self.change(add=[ONE])["retry_seconds"], 300)
        self.assertEqual((self.fake.limited, self.fake.records), (8, []))

    def test_refusals_have_the_providers_words_and_no_secret(self):
        self.put(NAME, "CNAME", "elsewhere.test.")
        self.assert_fails(self.change(add=[ONE]), "CNAME")
        self.assert_fails(self.change("other.test", zone="other.test"), "other.test", "'zone'")
        secret = self.folder / "secret"
        secret.write_text(secret.read_text().replace(TOKEN, "mistaken").replace(SECRET, "mistaken"))
        result = self.change()
        self.assert_fails(result, "answers 40", "credentials")
        self.assertNotIn("mistaken", result["reason"])


class Cloudflare(FakeContract, Case):
    provider, has_condition = "cloudflare", False

    def setUp(self):
        super().setUp()
        token_file = self.write("secret", f"\ufeff{TOKEN}\r\n")
        self.start(dns_fakes.Cloudflare, **{"token-file": token_file})

    def test_a_removal_between_two_pages_hides_no_record(self):
        self.change(add=[ONE, TWO, THREE])
        route = self.fake.route

        def with_removal(request, path, query):
            if query.get("page") == "2":
                self.fake.drop([each for each in self.fake.records if each["content"] == ONE])
            return route(request, path, query)

        self.fake.route = with_removal
        self.assert_set(self.change(remove=[THREE]), [TWO])

    def test_a_new_record_is_proxied_like_its_set_and_comments_stay(self):
        self.put(NAME, "A", ONE, 1, proxied=True, comment="mine")
        first = dict(self.fake.records[0])
        self.config["zone-id"] = "z1"
        self.assert_set(self.change(add=[TWO], expected=[ONE]), [ONE, TWO], ttl=300)
        self.assertEqual(self.fake.records[0], first)
        self.assertEqual([self.fake.records[1][key] for key in ("proxied", "ttl")], [True, 1])
        self.assertTrue(all("/z1/" in each.path for each in self.fake.requests))


class Hetzner(FakeContract, Case):
    provider, has_condition = "hetzner", True

    def setUp(self):
        super().setUp()
        self.start(dns_fakes.Hetzner, **{"token-file": self.write("secret", f'TOKEN="{TOKEN}"\n')})

    def test_comments_and_the_zones_ttl_stay_and_a_short_ttl_is_raised(self):
        self.put(NAME, "A", ONE, None, comment="mine")
        self.change(add=[TWO])
        self.assert_set(self.change(remove=[TWO], expected=[ONE, TWO]), [ONE], ttl=3600)
        self.assertEqual(self.fake.records[0]["comment"], "mine")
        self.assert_set(self.change(kind="TXT", add=["a"], ttl=5), ["a"], ttl=60)


class Route53(FakeContract, Case):
    provider, has_condition = "route53", True

    def setUp(self):
        super().setUp()
        keys = f"[default]\naws_access_key_id = AKIAOURS\naws_secret_access_key = {SECRET}\n"
        self.start(dns_fakes.Route53, **{"credentials-file": self.write("secret", keys)})

    def test_the_next_set_is_not_taken_for_ours_and_an_alias_is_refused(self):
        self.config["zone-id"] = "/hostedzone/Z1"
        self.put("z." + ZONE, "A", ONE, xml="<AliasTarget><DNSName>a.test.</DNSName></AliasTarget>")
        self.assert_set(self.change(), [])
        self.assert_fails(self.change("z." + ZONE, add=[TWO]), "alias")

    def test_a_challenge_waits_until_its_change_is_in_sync(self):
        change = self.order_step(PUBLISH)["change"]
        self.assertIn("still copying", self.order_step(AWAIT, change=change)["reason"])
        self.fake.change_status = "INSYNC"
        self.assertEqual(self.order_step(AWAIT, change=change)["fate"], DONE)


class Exec(Contract, Case):
    provider, has_condition = "exec", False

    def setUp(self):
        super().setUp()
        scripts = pathlib.Path(ROOT, "examples", "scripts")
        self.duckdns = (scripts / "dns-duckdns.py").read_text(encoding="utf-8")
        self.config = {"command": [sys.executable, "-SI", str(scripts / "dns-sqlite.py")],
                       "config": {"database": str(self.folder / "db")}}
        self.db = self.enterContext(
            contextlib.closing(sqlite3.connect(self.folder / "db", isolation_level=None)))
        self.db.execute("create table records (name, type, value, ttl)")

    def put(self, *record):
        self.db.execute("insert into records values (?, ?, ?, ?)", record)

    def values(self, *key):
        rows = self.db.execute("select value from records where name = ? and type = ?", key)
        return {value.strip('"') for (value,) in rows}

    def test_the_example_for_duckdns_sets_and_clears_a_challenge_without_list(self):
        duck = self.enterContext(dns_fakes.DuckDns("127.0.0.1"))
        program = self.duckdns.replace("https://www.duckdns.org", duck.url).replace(
            "/etc/scrimplb/dns-token", self.write("token", TOKEN + "\n"))
        self.config = {"command": [sys.executable, "-SI", self.write("duck.py", program)]}
        for step, value in ((PUBLISH, "-proof"), (WITHDRAW, "")):
            result = self.order_step(step, "me.duckdns.org")
            self.assertEqual((result["fate"], result["is_unread"]), (DONE, True), result)
            self.assertEqual(duck.texts, {"me": value})
        self.assertRegex(self.doctor(zone="me.duckdns.org")[0], "^ok")
        self.assert_fails(self.change(add=[ONE]), "cannot list")
        self.write("token", "wrong")
        self.assertIn("DuckDNS refuses", self.order_step(PUBLISH, "me.duckdns.org")["reason"])

    def test_a_program_that_fails_or_does_nothing_is_reported(self):
        for script, words in (("echo no >&2; echo quota >&2; exit 3", "status 3: quota"),
                              ("""echo '{"error": "no zone"}'""", "no zone"),
                              ("echo hello", "must answer 'list'"),
                              ("""echo '{"values": []}'""", "does not show it")):
            self.config["command"] = ["sh", "-c", script]
            self.assert_fails(self.change(add=[ONE]), words)

    def test_what_does_not_belong_into_the_zone_is_refused(self):
        self.assert_fails(self.change("lb.badexample.test", add=[ONE]), "not a name in the zone")
        self.assert_fails(self.change(add=["2001:db8::1"]), "cannot be a value")
        self.assert_fails(self.change(kind="NS", add=["a"]), "none of")


class Rfc2136(Contract, Case):
    has_condition = True

    def setUp(self):
        super().setUp()
        self.knot = self.enterContext(Knot(
            "127.0.0.1", self.folder, names=[ZONE, NAME, "_scrimplb." + NAME, "www." + ZONE],
            records=["www CNAME ns", f"*.any A {THREE}", f"*.own A {ONE}", f"own A {ONE}"]))
        self.config = self.knot.public_dns()["provider-config"]
        self.values = self.knot.values

    def put(self, name, kind, content, ttl):
        self.knot.update(f"add {name}. {ttl} {kind} {content}")

    def test_of_two_balancers_that_remove_each_other_one_succeeds(self):
        for _ in range(10):
            self.change(add=[ONE, TWO])
            with concurrent.futures.ThreadPoolExecutor() as pool:
                runs = [pool.submit(self.change, remove=[each], expected=[ONE, TWO])
                        for each in (ONE, TWO)]
            self.assertEqual(sorted(each.result()["fate"] for each in runs), [DONE, OUTDATED])
            self.assertEqual(len(self.values(NAME)), 1)

    def test_a_wildcard_or_a_cname_is_not_taken_for_the_set(self):
        self.assert_set(self.change("lb.any." + ZONE), [])
        self.assert_set(self.change("own." + ZONE), [ONE])
        self.assert_set(self.change("www." + ZONE), [])
        self.assert_fails(self.change("www." + ZONE, add=[ONE]), "has a CNAME record")

    def test_keys_are_read_as_their_tools_save_them_and_wrong_ones_are_explained(self):
        line = pathlib.Path(self.knot.key_file).read_text().splitlines()[0].lstrip("# ")
        bind = ('key "ScrimpLB." {\r\n\talgorithm HMAC-SHA256;\r\n\tsecret "%s";\r\n};\r\n'
                % line.split(":")[2])
        for text in (line, bind):
            self.config["key-file"] = self.write("key", text)
            self.assert_set(self.change(), [])
        self.assert_fails(self.change("other." + ZONE, add=[ONE]), "may update other." + ZONE)
        self.assert_fails(self.change("other.test", zone="other.test"), "has the zone other.test")
        self.assertIn("problem: cannot change a TXT record at _acme-challenge.", self.doctor()[0])
        for text, words in (("hmac-sha256:scrimplb:YWJj", "BADSIG"), (bind * 2, "several keys"),
                            (line.replace("scrimplb", "other"), "and the key 'other'"),
                            ("YWJj", "no TSIG key"),
                            (line.replace("sha256", "md5"), "unsupported algorithm")):
            self.config["key-file"] = self.write("key", text)
            self.assert_fails(self.change(), words)
        self.config = self.knot.public_dns()["provider-config"]
        self.knot.stop()
        self.assert_fails(self.change(), "no answer from the name server", "refused")

    def test_an_answer_that_was_altered_on_its_way_is_refused(self):
        def relay():
            with listener.accept()[0] as client, \
                    socket.create_connection(("127.0.0.1", self.knot.port), 30) as server:
                server.sendall(client.recv(4096))
                size = server.recv(2, socket.MSG_WAITALL)
                answer = server.recv(int.from_bytes(size, "big"), socket.MSG_WAITALL)
                client.sendall(size + answer.replace(socket.inet_aton(ONE), socket.inet_aton(TWO)))

        listener = self.enterContext(listen_on("127.0.0.1"))
        threading.Thread(target=relay, daemon=True).start()
        self.config["server"] = f"127.0.0.1:{listener.getsockname()[1]}"
        self.assert_fails(self.change("own." + ZONE), "has not signed")

    def test_a_debug_archive_hides_the_secret_but_not_the_keys_name(self):
        secret = pathlib.Path(self.knot.key_file).read_text().split()[-1]
        path = self.folder / "debug.tar.gz"
        mistaken = self.balancer_file(names=secret)  # The error quotes it.
        scrimplb("debug", "--config-file", mistaken, "--output", str(path), seconds=120)
        with tarfile.open(path) as archive:
            text = b"".join(archive.extractfile(each).read() for each in archive if each.isfile())
        self.assertNotIn(secret.encode(), text)
        self.assertIn(b"scrimplb", text)

    def test_other_algorithms_work(self):
        for algorithm in ("hmac-sha1", "hmac-sha384", "hmac-sha512"):
            with Knot("127.0.0.1", self.folder / algorithm, algorithm=algorithm) as knot:
                self.config = knot.public_dns()["provider-config"]
                self.assert_set(self.change(add=[ONE]), [ONE])


class Lexicon(Case):
    """Debian's lexicon, whose provider ddns asks port 53."""

    provider = "lexicon"

    def setUp(self):
        super().setUp()
        adapter = pathlib.Path(FETCH).with_name("scrimplb-lexicon")
        if "is not installed" in subprocess.check_output([adapter, "ddns"], text=True, timeout=60):
            self.skipTest("lexicon is not installed; Debian 13 has none")
        self.knot = self.enterContext(Knot("127.0.53.1", self.folder, port=53))
        self.key = pathlib.Path(self.knot.key_file).read_text().splitlines()[0].lstrip("# ")
        self.config = {"name": "ddns", "token-file": self.write("secret", self.key),
                       "config": {"ddns-server": self.knot.address}}

    def test_changes_addresses_and_texts_and_doctor_proves_it(self):
        self.assert_set(self.change(add=[ONE]), [ONE])
        self.assert_set(self.change(kind="TXT", add=["two words"]), ["two words"])
        self.assertRegex(self.doctor()[0], "^ok")
        self.assertEqual(self.knot.values("_acme-challenge." + ZONE, "TXT"), set())

    def test_secrets_are_read_as_people_save_them_and_never_shown(self):
        for text in ('\ufeff# mine\r\nexport LEXICON_DDNS_AUTH_TOKEN="%s"\r\n',
                     "ddns:\n  auth_token: %s\n", '{"auth-token": "%s"}'):
            self.write("secret", text % self.key)
            self.assert_set(self.change(), [])
        self.write("secret", f"auth-token={self.key}\n{self.key}\n")
        self.assert_fails(result := self.change(), "with these names: auth-token, ddns-server")
        self.assertNotIn(self.key.split(":")[2], result["reason"])
        self.config["name"] = "porkbum"
        self.assert_fails(self.change(), "did you mean 'porkbun'?")


class Answering(HttpService):
    """Answers every request with the text that its path names."""

    def answer(self, request):
        return Reply(200, request.path.rpartition("/")[2].replace("public-ipv4", THREE) + "\n")


class Settings(Case):
    def test_a_domain_is_registered_below_its_public_suffix(self):
        self.provider = ""
        for registered in ("shop.co.uk", "me.duckdns.org", "example.org"):
            self.assertEqual(self.order_step(CHECK, domain="*.a." + registered)["registered"],
                             registered)

    def test_mistakes_are_named_with_their_keys(self):
        cloudflare = {"provider": "cloudflare", "provider-config": {"token-file": "/t"}}
        for keys, words in (
                ({"zone": None}, "zone: required"), ({"provider": None}, "provider: required"),
                ({"provider": "route35"}, "did you mean 'route53'"),
                ({"provider-config": {}}, "provider-config.server: required"),
                ({"names": "lb.other.test"}, "is not in the zone"),
                ({"names": "*." + ZONE}, "is a wildcard"), ({"names": list("abcdefghi")}, "than 8"),
                ({**cloudflare, "ttl": "30s"}, "ttl: must be at least 60s"),
                ({"address": [ONE, TWO]}, "IPv4 and IPv6"), ({"address": "0.0.0.0"}, "visitors"),
                ({"address": "ip.example"}, "https://"), ({"address": "192.0.2"}, "an IP address")):
            told = scrimplb("validate", self.balancer_file(**keys))
            self.assertEqual(told.returncode, 2, keys)
            self.assertIn(words, told.stderr)

    def test_names_and_addresses_are_understood_as_typed(self):
        server = self.enterContext(Answering("127.0.0.1"))
        problem, *addresses = self.doctor(zone=" Example.TEST. ", names=["LB.example.test.", "@"],
                                          address=["2001:DB8:0::1", f"{server.url}/{TWO}"])
        self.assertIn(f"_scrimplb.{NAME}: key-file: '/nonexistent' cannot be opened", problem)
        self.assertEqual(addresses,
                         [f"ok: visitors are sent to {each}" for each in (TWO, "2001:db8::1")])
        self.assertEqual(self.doctor(names="lb", address="lo")[1],
                         "ok: visitors are sent to 127.0.0.1")
        self.assertIn("address alone", ask("resolve", "http", {"url": server.url + "/html"}).error)

    def test_the_cloud_of_the_resolver_is_asked_for_the_public_address(self):
        server = self.enterContext(Answering("127.0.0.1"))
        path = pathlib.Path(self.balancer_file(names="lb"))
        path.write_text(json.dumps({**json.loads(path.read_text()), "resolver": "hetzner",
                                    "resolver-config": {"endpoint": server.url}}))
        self.assertIn(f"visitors are sent to {THREE}",
                      scrimplb("doctor", "--config-file", os.fspath(path), seconds=120).stdout)


if __name__ == "__main__":
    unittest.main()
