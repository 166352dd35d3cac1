"""A ban of one address needs no reload, and an address rule closes only that address's
connections. The balancer runs as the packages run it."""

import os
import pathlib
import re
import select
import socket
import unittest

from harness.client import Client
from harness.fleet import PATIENCE
from harness.machines.network import new_network
from harness.network import free_port
from harness.node import scrimplb
from harness.packaged import with_packaged_workers
from harness.process import ROOT, run
from harness.wait import wait_until
from lockout_test import UPGRADE, LockoutCase, accepts, echoes

TROLL, FRIEND, SCANNER, CDN = "203.0.113.7", "203.0.113.70", "203.0.113.9", "203.0.113.200"
CHAT = "chat.scrimp.test"
TABLE = "scrimplb_bans"


def upgrades(connection, header=""):
    try:
        connection.sendall(f"{header}GET /socket HTTP/1.1\r\nUpgrade: websocket\r\n\r\n".encode())
        return b" 101 " in connection.recv(4096)
    except ConnectionError:
        return False


class BanCase(LockoutCase):
    def make_cluster(self):
        self.enterContext(new_network())
        run("ip", "route", "add", "local", "203.0.113.0/24", "dev", "lo")
        return with_packaged_workers(super().make_cluster())

    def begin(self, **settings):
        self.cluster.balancer.config["load-balancer-config"] |= settings
        self.packaged = self.start_packaged()
        self.chat, = self.start_backend("chat")
        self.target = pathlib.Path(self.cluster.nginx.target)

    def add_stream(self, name, protocol="tcp", **options):
        port = free_port()
        self.add_server(name, **{"protocol": protocol, "listen-port": port, **options})
        self.command("reload")
        wait_until(lambda: f"{port}/{protocol}" in self.target.read_text(), PATIENCE, name)
        wait_until(lambda: protocol == "udp" or accepts(port), PATIENCE, "the port is open")
        self.cluster.wait_quiet(0.5)
        return port

    def reloads(self):
        return len(self.cluster.nginx.reload_moments())

    def status(self, source, forwarded=None):
        headers = {"X-Forwarded-For": forwarded} if forwarded else {}
        client = Client(self.cluster.nginx.chain, source=source)
        return client.get(CHAT, self.cluster.nginx.https_port, headers=headers).status

    def chatter(self, source, headers=""):
        raw = self.connect(source, self.cluster.nginx.https_port)
        connection = self.enterContext(self.cluster.client.secure(raw, CHAT))
        connection.sendall(
            f"GET /socket HTTP/1.1\r\nHost: {CHAT}\r\n{UPGRADE}{headers}\r\n".encode())
        self.assertIn(b" 101 ", connection.recv(4096))
        return connection

    def connect(self, source, port):
        return self.enterContext(
            socket.create_connection(("127.0.0.1", port), PATIENCE, (source, 0)))

    def player(self, source, port):
        """Returns a connection that echoes, or None if the site rejects it."""
        try:
            connection = self.connect(source, port)
        except ConnectionError:
            return None
        return connection if upgrades(connection) else None

    def run_boot_script(self):
        """The script receives the test's folder, and none of this machine's."""
        script = pathlib.Path(ROOT, "packaging/scrimplb-boot").read_text()
        script = script.replace("/var/lib/scrimplb-nginx", str(self.target.parent))
        run("sh", "-c", re.sub(" /(etc|var)/", " /nonexistent/", script))

    def wait_ended(self, connection):
        wait_until(lambda: not echoes(connection), PATIENCE, "the connection is closed", 0.1)


class WithoutReload(BanCase):
    def test_http_bans_need_no_reload_and_no_firewall(self):
        self.begin(**{"trusted-proxies": [CDN]})
        his, hers = self.chatter(TROLL), self.chatter(FRIEND)
        proxied = self.chatter(CDN, f"X-Forwarded-For: {TROLL}\r\n")
        before = self.reloads()
        self.command("ban", TROLL, "2001:db8:0:1::7")
        self.assertEqual([echoes(each) for each in (his, hers, proxied)], [False, True, True])
        self.assertEqual([self.status(TROLL), self.status(TROLL, FRIEND), self.status(FRIEND)],
                         [403, 403, 200])
        for address, status in ((TROLL, 403), ("::FFFF:cb00:7107", 403), (FRIEND, 200),
                                ("2001:DB8::1:0:0:0:0007", 403), ("probe", 200)):
            self.assertEqual(self.status(CDN, address), status, address)
        self.assertEqual(run("nft", "list", "ruleset"), "")
        self.command("unban", TROLL, "2001:db8:0:1::7")
        self.assertEqual(self.status(TROLL), 200)
        self.command("ban", TROLL, "--for", "1s")
        wait_until(lambda: not list(self.target.parent.glob(".*.bans*")), PATIENCE, "its end")
        self.assertEqual([self.status(TROLL), self.reloads()], [200, before])

        self.command("ban", "203.0.113.64/26")
        self.assertEqual([self.status(FRIEND), echoes(hers), echoes(proxied)], [403, False, True])

    def test_the_firewall_covers_only_the_sites_and_outlasts_a_flush_and_a_reboot(self):
        self.begin()
        game = self.add_stream("game")
        voice = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        voice.bind((self.backend.address, 0))
        voice_port = self.add_stream("voice", "udp", **{"application-port": voice.getsockname()[1]})
        sshd = self.enterContext(socket.create_server(("", 22)))
        login, his, hers = self.connect(TROLL, 22), *(self.player(x, game) for x in (TROLL, FRIEND))
        session = self.enterContext(sshd.accept()[0])
        before = self.reloads()
        self.command("ban", TROLL, SCANNER, "2001:db8::7")
        self.assertEqual([echoes(his), echoes(hers), self.player(TROLL, game)], [False, True, None])
        for source in (TROLL, FRIEND):
            with socket.socket(type=socket.SOCK_DGRAM) as sender:
                sender.bind((source, 0))
                sender.sendto(source.encode(), ("127.0.0.1", voice_port))
        self.assertTrue(select.select([voice], [], [], PATIENCE)[0])
        self.assertEqual(voice.recv(100), FRIEND.encode())
        login.sendall(b"ls")
        self.assertEqual(session.recv(100), b"ls")
        self.connect(TROLL, 22)

        run("nft", "flush", "ruleset")
        wait_until(lambda: TABLE in run("nft", "list", "tables"), PATIENCE, "the table is back")
        self.command("unban", SCANNER)
        self.assertEqual([echoes(self.player(SCANNER, game)), self.reloads()], [True, before])
        self.assertIsNone(self.player(TROLL, self.add_stream("other")))

        with self.packaged.daemon_stopped():
            run("nft", "flush", "ruleset")
            self.cluster.nginx.stop()
            self.run_boot_script()
            self.cluster.nginx.start()
            wait_until(lambda: accepts(game), PATIENCE, "nginx has started")
            self.assertEqual([self.status(TROLL), self.player(TROLL, game)], [403, None])
        wait_until(lambda: TROLL in scrimplb(
            "ban", "--config-file", self.cluster.balancer.config_path).stdout, PATIENCE, "a start")
        self.command("unban", TROLL, "2001:db8::7", node=self.cluster.balancer)
        self.assertEqual(run("nft", "list", "ruleset"), "")
        self.assertEqual(list(self.target.parent.glob(".*.bans*")), [])

    def test_behind_the_proxy_protocol_a_tcp_site_reloads_instead(self):
        self.begin()
        game = self.add_stream("game")
        self.command("ban", TROLL)
        with self.packaged.daemon_stopped():
            balancer = self.cluster.balancer
            balancer.config["load-balancer-config"]["proxy-protocol-from"] = [CDN]
            balancer.write_config()
        wait_until(lambda: "proxy_protocol" in self.target.read_text()
                   and not run("nft", "list", "ruleset"), PATIENCE, "the table is removed", 0.1)
        self.cluster.nginx.wait_for_old_workers(PATIENCE)
        for client, is_served in ((TROLL, False), (FRIEND, True)):
            with socket.create_connection(("127.0.0.2", game), PATIENCE, (CDN, 0)) as connection:
                header = f"PROXY TCP4 {client} 127.0.0.2 1000 {game}\r\n"
                self.assertEqual(upgrades(connection, header), is_served, client)

    def test_a_ban_reloads_if_the_workers_cannot_see_its_file(self):
        self.begin()
        os.chmod(self.target.parent, 0o750)
        self.command("ban", TROLL)
        self.assertEqual([self.status(TROLL), self.status(FRIEND)], [403, 200])
        self.assertIn("workers cannot read", self.cluster.balancer.log())


class AddressRules(BanCase):
    def test_only_the_addresses_that_are_locked_out_lose_their_connections(self):
        self.begin()
        game = self.add_stream("game")
        chatters = [self.chatter(each) for each in (TROLL, FRIEND)]
        players = [self.player(each, game) for each in (TROLL, FRIEND)]
        self.command("set", CHAT, "deny", "--add", SCANNER)
        self.command("set", "game", "deny", "--add", SCANNER)
        self.command("set", "game", "allow", FRIEND)
        self.wait_ended(players[0])
        self.assertTrue(echoes(chatters[0]))
        self.command("set", CHAT, "deny", "--add", TROLL)
        self.wait_ended(chatters[0])
        wait_until(lambda: len(self.chat.streams) == 1, PATIENCE, "the application has noticed")
        self.assertEqual([echoes(chatters[1]), echoes(players[1])], [True, True])
        self.assertNotIn("connections-not-closed", self.codes())

    def test_behind_a_cdn_an_address_rule_closes_all_connections_of_the_site(self):
        self.begin(**{"trusted-proxies": [CDN]})
        connection = self.chatter(CDN, f"X-Forwarded-For: {TROLL}\r\n")
        self.command("set", CHAT, "deny", "--add", TROLL)
        self.wait_ended(connection)

    def test_removing_an_unguarded_domain_keeps_the_websockets_of_its_target(self):
        self.begin()
        self.add_server("old", **{"application-port": self.chat.server_address[1]})
        self.command("reload")
        self.wait_status("old", 200)
        witness = self.add_server("witness")
        self.command("reload")
        self.wait_status("witness", 200)
        self.cluster.wait_quiet(0.5)
        connection = self.chatter(FRIEND)
        self.websocket("witness")
        self.command("unserve", "old.scrimp.test")
        self.command("unserve", "witness.scrimp.test")
        self.wait_closed(witness)
        self.assertTrue(echoes(connection))


if __name__ == "__main__":
    unittest.main()
