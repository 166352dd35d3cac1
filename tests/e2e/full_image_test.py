"""The full image, started from the shipped Compose files as docs/docker.md describes."""

import json
import pathlib
import re
import socket
import ssl
import sys
import threading
import time
import unittest

import lockout_test
from harness.client import HeldRequest
from harness.container_hosts import IMAGE, INTERNET, VPS, ComposeCase, ComposeHost, set_up_internet
from harness.containers import KIND
from harness.pages import command_of, commands_of, files_of, section_of
from harness.php import php_fpm_program
from harness.process import ROOT, Process, run
from harness.wait import holds_for

UP, SERVE = commands_of("docker.md", "Start a balancer")
# Maps root to the user nobody, as a rootless engine does. The process keeps CAP_SYS_ADMIN until it
# has created the namespace, because Ubuntu 24.04 restricts user namespaces without that capability.
IN_USER_NAMESPACE = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
                     "--inh-caps=+sys_admin", "--ambient-caps=+sys_admin",
                     "unshare", "--map-root-user", "--net")
# Creates an interface and a socket with the given names, and then runs a script for a role.
ROOTLESS = f"""ip link add $0 type bridge
exec {sys.executable} -c 'import socket, subprocess, sys
engine = socket.socket(socket.AF_UNIX)
engine.bind(chr(0) + sys.argv[1])
subprocess.run(["sh", "-c", sys.argv[3], "sh", sys.argv[2]], check=True)' "$@"
"""
WEBSOCKET_SERVER = f"""import signal, sys
sys.path.insert(0, "{ROOT}/tests/e2e")
import lockout_test
lockout_test.Server(("127.0.0.1", 8090))
signal.pause()
"""


def setUpModule():
    set_up_internet()


def labels(name):
    return {"scrimplb.domains": f"{name}.example.com", "scrimplb.port": "80"}


def connect(case, name="shop"):
    context = ssl.create_default_context(cafile=case.folder / "root.pem")
    return context.wrap_socket(socket.create_connection((VPS, 443), 60),
                               server_hostname=f"{name}.example.com")


def serve_on_localhost(case, host):
    server = Process(host.machine.network.command("busybox", "httpd", "-f", "-p", "127.0.0.1:8080",
                                                  "-h", host.folder), host.folder / "httpd.log")
    (host.folder / "index.html").write_text("hello")
    case.addCleanup(server.kill)


class Short(ComposeCase):
    def test_a_balancer_serves_and_survives_a_crash_and_a_recreation(self):
        vps = ComposeHost(self, "vps", VPS, "compose.yaml")
        vps.engine.run("wiki", labels("wiki"))
        serve_on_localhost(self, vps)
        started = time.monotonic()
        vps.compose(UP)
        vps.compose(SERVE)
        self.wait_served(vps, "shop")
        print(f"\n{KIND}: trusted HTTPS after {time.monotonic() - started:.1f} s")
        self.wait_served(vps, "wiki")
        vps.wait_healthy()
        self.assertIn("\n0 problems", vps.try_run("scrimplb doctor").stdout)
        self.assertIn("worker process (handover)", vps.run("ps -o args"))
        self.check_privileges(vps)
        self.check_crashes(vps)
        self.check_cache(vps)
        self.check_lockout(vps)
        self.check_dashboard(vps)
        self.check_first_guesses(vps)
        self.check_recreation(vps)

    def test_a_balancer_recognizes_the_host_network_of_rootless_docker(self):
        check = pathlib.Path(ROOT, "packaging/container/missing-privileges").read_text()
        for *words, is_rejected in (("tap0", "containerd", "balancer", True),
                                    ("eth0", "containerd", "balancer", False),
                                    ("tap0", "other", "balancer", False),
                                    ("tap0", "containerd", "backend", False)):
            output = run(*IN_USER_NAMESPACE, "sh", "-ec", ROOTLESS, *words, check, cwd="/")
            self.assertEqual("rootless Docker" in output, is_rejected, words)

    def check_privileges(self, vps):
        status = vps.run("cat /proc/$(cat /run/*/services/scrimplb/process-group)/status")
        self.assertRegex(status, r"(?s)Uid:\s+65532.*CapEff:\s+0+\n.*NoNewPrivs:\s+1")
        vps.engine.socket.chmod(0o666)
        ping = "curl -sf --unix-socket /run/engine/engine.sock http://engine/_ping"
        vps.run(ping)
        for script in (ping, "touch /etc/scrimplb/x", "touch /data/nginx/x", "touch /data/x"):
            self.assertNotEqual(vps.try_run(script, "65532").returncode, 0, script)

    def check_crashes(self, vps):
        master = vps.run("cat /run/nginx.pid")
        vps.run(f"kill -KILL {master}")
        vps.wait(lambda: vps.try_run(f"grep -vx {master} /run/nginx.pid").returncode == 0,
                 "nginx has a new master")
        self.wait_served(vps, "shop")
        log = "readlink /data/nginx/.scrimplb.conf.requests"
        vps.wait(lambda: "/dev/shm/" in vps.run(log), "nginx writes its log to memory")
        vps.run(". /usr/lib/scrimplb/container/common.sh; s6-svc -Ok $services/scrimplb")
        vps.wait(lambda: ".direct" in vps.run(log), "nginx no longer writes its log to memory")
        vps.run("systemctl start scrimplb")
        vps.run("systemctl stop nginx")
        vps.wait(lambda: "proxy does not answer" in vps.health().stdout, "the health check fails")
        status = " ".join(vps.try_run("scrimplb status").stdout.split())
        self.assertNotIn("systemctl", status)
        vps.compose(re.search("`(docker compose .*?)`", status)[1])
        vps.wait_healthy()
        self.wait_served(vps, "wiki")
        self.assertNotIn("has not listed its containers", vps.logs())

    def check_cache(self, vps):
        vps.run("scrimplb set shop.example.com cache-lifetime 1h")
        visit = ("curl --silent --insecure --include --resolve shop.example.com:443:127.0.0.1 "
                 "https://shop.example.com/")
        for status in ("MISS", "HIT"):
            self.assertIn(f"x-cache-status: {status}", vps.run(visit))
        vps.run("scrimplb unset shop.example.com cache-lifetime")

    def check_lockout(self, vps):
        server = Process(vps.machine.network.command(sys.executable, "-c", WEBSOCKET_SERVER),
                         vps.folder / "websocket.log")
        self.addCleanup(server.kill)
        vps.wait(lambda: ":8090" in vps.machine.network.run("ss", "-ltn"), "it listens")
        vps.run("scrimplb serve shop.example.com/socket 8090")
        with connect(self) as websocket:
            websocket.sendall("GET /socket HTTP/1.1\r\nHost: shop.example.com\r\n"
                              f"{lockout_test.UPGRADE}\r\n".encode())
            self.assertIn(b" 101 ", websocket.recv(4096))
            self.assertTrue(lockout_test.echoes(websocket))
            vps.run("scrimplb set shop.example.com/socket deny --add 192.0.2.9")
            holds_for(lambda: lockout_test.echoes(websocket), 1, "another address is not affected")
            vps.run(f"scrimplb set shop.example.com/socket deny --add {websocket.getsockname()[0]}")
            vps.wait(lambda: not lockout_test.echoes(websocket), "the WebSocket is closed")
        vps.run("scrimplb unserve shop.example.com/socket --drop-guards")

    def check_dashboard(self, vps):
        self.assertNotIn(":9990", vps.machine.network.run("ss", "-ltn"))
        for topic in ("dashboard", "backup", "ssl"):
            page = re.search(r"/\S+\.md", vps.try_run(f"scrimplb {topic}").stdout)[0]
            vps.run(f"test -s {page}")
        _, token = map(vps.compose, commands_of("docker.md", "Open the dashboard"))
        vps.machine.network.run("curl", "--fail", "--noproxy", "*",
                                "--oauth2-bearer", token, "http://127.0.0.1:9990/v1/status")

    def check_first_guesses(self, vps):
        for target, advice in (("web:80", "[scrimplb.domains=new.example.com, scrimplb.port=80]"),
                               ("/srv/www", "`- /srv/www:/srv/www:ro` to `volumes`")):
            rejected = vps.try_run(f"scrimplb serve new.example.com {target}")
            self.assertEqual(rejected.returncode, 1)
            self.assertIn(advice, " ".join(rejected.stdout.split()))
        self.assertNotIn("new.example.com", vps.run("scrimplb apps"))

    def check_recreation(self, vps):
        def identity():
            members = json.loads(vps.run("scrimplb members --format json"))["members"]
            with connect(self) as connection:
                return (members[0]["name"], vps.run("cat /etc/scrimplb/keyring.json"),
                        connection.getpeercert()["serialNumber"])

        vps.run(f"scrimplb set shop.example.com allow {INTERNET}")
        before = identity()
        held = HeldRequest(connect(self), "shop.example.com")
        stopping = threading.Thread(target=vps.compose, args=["docker compose stop"])
        stopping.start()
        vps.wait(lambda: self.visit("shop") == 0, "nginx no longer accepts connections")
        self.assertEqual(held.response().status, 200)
        stopping.join()
        self.assertEqual(vps.engine("inspect", "--format={{.State.ExitCode}}", "scrimplb"), "0")
        vps.configure(hostname="another")
        vps.compose(UP)
        for name in ("shop", "wiki"):
            self.wait_served(vps, name)
        vps.wait_healthy()
        self.assertEqual(identity(), before)
        self.assertIn("allow was added", vps.run("scrimplb events --since 1d"))


class Php(ComposeCase):
    def test_a_php_fpm_container_runs_a_site(self):
        vps = ComposeHost(self, "vps", VPS, "compose.yaml")
        site = vps.folder / "site"
        (site / "data").mkdir(parents=True)
        (site / "index.php").write_text("<?php echo $_SERVER['HTTPS'], ' ', gethostname();")
        (site / "data/.htaccess").write_text("Require all denied\n")
        (site / "data/a.txt").touch()
        (site / "pool.ini").write_text("[global]\nerror_log=/dev/null\n[www]\nuser=33\ngroup=33\n"
                                       "listen=9000\npm=static\npm.max_children=2\n")
        volume = f"{site}:/srv/dokuwiki:ro"
        vps.configure(volumes=[volume])
        vps.compose(UP)
        vps.wait_healthy()
        self.assertIn("--php-fpm 9000", " ".join(
            vps.try_run("scrimplb serve wiki.example.com /srv/dokuwiki --php").stdout.split()))
        programs = [each for each in ("/usr", "/lib", "/lib64") if pathlib.Path(each).exists()]
        vps.engine("run", "--detach", "--hostname=php", "--publish=127.0.0.1:9000:9000",
                   f"--volume={volume}", *(f"--volume={each}:{each}:ro" for each in programs),
                   f"--entrypoint={php_fpm_program()}", "app", "-Fny", "/srv/dokuwiki/pool.ini")
        serve = command_of("php.md", "scrimplb serve wiki")
        vps.wait(lambda: vps.try_run(serve).returncode == 0, "php-fpm has started")
        visit = "curl -sk --resolve wiki.example.com:443:127.0.0.1 https://wiki.example.com"
        self.assertEqual(vps.run(f"{visit}/a/page"), "on php")
        self.assertIn("403 Forbidden", vps.run(f"{visit}/data/a.txt"))


class Long(ComposeCase):
    def test_a_home_joins_through_the_tunnel(self):
        _, invite, select, _ = commands_of("docker.md", "Add a backend")
        vps = ComposeHost(self, "vps", VPS, "compose.yaml")
        vps.configure(command="balancer --tunnel")
        vps.compose(UP)
        vps.wait(lambda: "Add NET_RAW to" in vps.health().stdout, "the reason is shown")
        vps.override(*files_of(section_of("docker.md", "Add a backend"), "yaml"))
        vps.compose(UP)
        invitation = vps.compose(invite)
        home = self.add_home(re.search(r"COMPOSE_FILE=(\S+)", select)[1])
        home.engine.run("photos", labels("photos"))
        home.compose(UP)
        home.wait(lambda: "an invitation is needed" in home.health().stdout, "the reason is shown")
        started = time.monotonic()
        home.compose(UP, SCRIMPLB_INVITATION=invitation)
        self.wait_served(home, "photos")
        print(f"\n{KIND}: a home is served after {time.monotonic() - started:.1f} s")
        serve_on_localhost(self, home)
        home.compose(SERVE)
        home.compose("docker compose down")
        self.assertIn("machine-left", vps.try_run("scrimplb status").stdout)
        for host in (home, vps):
            host.compose(f"{UP} --force-recreate")
            for name in ("photos", "shop"):
                self.wait_served(host, name)
            host.wait_healthy()
        self.assertEqual(len(json.loads(vps.run("scrimplb members --format json"))["members"]), 2)

    def test_an_allow_list_never_accepts_the_visitors_that_the_engine_hides(self):
        vps = ComposeHost(self, "vps", VPS, "examples/containers/published-ports.yaml")
        vps.compose(UP)
        vps.engine.run("wiki", labels("wiki"), "--network=scrimplb", "--publish=8081:80")
        self.wait_served(vps, "wiki")
        vps.run("mkdir -p /srv/www; echo hello >/srv/www/index.html")
        allowed = f"10.0.0.0/8,172.16.0.0/12,{INTERNET}"
        serve = f"scrimplb serve lan.example.com /srv/www --allow {allowed}"
        rejected = vps.try_run(serve)
        self.assertEqual(rejected.returncode, 1, rejected.stdout)
        gateway = re.search(r"any visitor appear as (\S+); add that to `deny`", rejected.stdout)[1]
        vps.run(f"{serve} --deny {gateway}")
        self.wait_served(vps, "lan")
        # Both engines relay the connections to the host's localhost.
        self.assertEqual(self.visit("lan", "127.0.0.1", vps.machine.network.command()), 403)
        self.assertIn(f"must not include {gateway}",
                      vps.try_run("scrimplb set trusted-proxies 10.0.0.0/8 172.16.0.0/12").stdout)
        # An empty record is what a start in the host's network leaves.
        for command, is_new in (("true", False), (": >/data/container/engine-addresses", True)):
            vps.run(command)
            vps.compose("docker compose restart scrimplb")
            self.wait_served(vps, "lan")
            self.assertEqual("network has changed" in vps.compose("docker compose logs"), is_new)

    def test_a_home_joins_a_balancer_with_published_ports(self):
        vps = ComposeHost(self, "vps", VPS, "examples/containers/published-ports.yaml")
        vps.override(*files_of(section_of("docker.md", "Add a backend"), "yaml"))
        vps.configure(command=f"balancer --tunnel-endpoint {VPS}",
                      ports=["51820:51820", "51820:51820/udp"])
        vps.compose(UP)
        home = self.add_home("examples/containers/home.yaml")
        home.engine.run("photos", labels("photos"))
        home.compose(UP, SCRIMPLB_INVITATION=vps.run("scrimplb invite --print"))
        self.wait_served(home, "photos")

    def test_it_runs_unattended_on_a_bind_mount_that_root_owns(self):
        vps = ComposeHost(self, "vps", VPS, "compose.yaml")
        data = vps.folder / "data"
        data.mkdir(0o700)
        vps.configure(volumes=[f"{data}:/data"])
        vps.engine.run("wiki", labels("wiki"))
        vps.compose(UP)
        self.wait_served(vps, "wiki")
        logs = [data / "log/error.log", data / "log/scrimplb-requests.log"]
        for log in logs:
            with log.open("a") as file:
                file.write("filler\n" * 6_000_000)
        time.sleep(70)  # This outlasts the watchdog's timer and the root helper's idle time.
        self.assertNotIn("restarting", vps.logs())
        vps.wait(lambda: all(log.stat().st_size < 1e6 for log in logs), "the logs are rotated")
        vps.run("systemctl kill --signal=STOP scrimplb")
        self.assertEqual(vps.health().returncode, 1)
        vps.wait_healthy()
        self.assertIn("has not responded", vps.logs())
        vps.compose("docker compose down")
        run("chown", "-hR", "0:0", data)  # A backup may have been copied without its owners.
        run("rm", "-r", data / "log")  # It may also omit the logs.
        vps.compose(UP)
        vps.engine.run("blog", labels("blog"))
        for name in ("wiki", "blog"):
            self.wait_served(vps, name)

    def test_a_plain_copy_of_the_volume_is_a_backup(self):
        vps = ComposeHost(self, "vps", VPS, "compose.yaml")
        volume = vps.folder / "volume"
        volume.mkdir()
        vps.configure(volumes=[f"{volume}:/data"])
        serve_on_localhost(self, vps)
        vps.compose(UP)
        vps.compose(SERVE)
        self.wait_served(vps, "shop")
        vps.run("echo sesame | scrimplb set shop.example.com basic-auth ann")
        with connect(self) as connection:
            serial = connection.getpeercert()["serialNumber"]
        for copy in ("cp -r volume copy", "rsync -rl volume/ copy",
                     "mkdir copy; tar -cC volume . | tar -x --no-same-owner -C copy",
                     "cp -r volume copy; chown -hR 1234:1234 copy; chmod -R go= copy"):
            vps.compose("docker compose down")
            run("sh", "-ec", f"{copy}; rm -r volume; mv copy volume", cwd=vps.folder)
            vps.compose(UP)
            self.wait_served(vps, "ann:sesame@shop")
            self.assertEqual(self.visit("shop"), 401)
            vps.wait_healthy()
            with connect(self) as connection:
                self.assertEqual(connection.getpeercert()["serialNumber"], serial)
            self.assertIn("basic-auth was added", vps.run("scrimplb events --since 30d"))
            self.assertNotRegex(vps.try_run("scrimplb status").stdout, "damaged|guards-lost")

    def test_the_redirect_is_turned_off_and_a_new_certificate_is_forced(self):
        def serial():
            with connect(self, "wiki") as connection:
                return connection.getpeercert()["serialNumber"]

        vps = ComposeHost(self, "vps", VPS, "compose.yaml")
        serve_on_localhost(self, vps)
        for command in commands_of("README.md", "Run it with Docker"):
            vps.compose(command.replace("shop", "wiki"))
        vps.run(*commands_of("tls.md", "Turn off the HTTPS redirect"))
        self.assertEqual(run("curl", "--noproxy", "*", "-HHost: wiki.example.com", VPS), "hello")
        self.wait_served(vps, "wiki")
        before = serial()
        vps.run("; ".join(commands_of("tls.md", "Force a new certificate")))
        vps.wait(lambda: serial() != before, "a new certificate is served")

    def test_a_wrong_service_is_told_what_to_change(self):
        engine = ComposeHost(self, "vps", VPS, "compose.yaml").engine
        engine.socket.chmod(0o666)
        for flag, fix in {"--cap-drop=SETUID": "Add SETUID to", "--user=1000": "remove `user`",
                          f"--volume={engine.socket}:/var/run/docker.sock": "Mount it at"}.items():
            done = engine.try_execute(KIND, "run", "--rm", flag, IMAGE)
            self.assertEqual(done.returncode, 1)
            self.assertIn(fix, done.stderr)


if __name__ == "__main__":
    unittest.main()
