"""Stages each problem of the reverse proxy, and checks its code in a waiting command and in status.

SCRIMP_ENGINE selects the proxy.
"""

import json
import os
import signal
import socket
import unittest

import activation_test
import delivery_test
import full_disk_test
from harness import socket_client
from harness.fleet import (APPLICATION_PORT, DEGRADED, ENGINE, FAILED, OFFICE, PATIENCE, WELL,
                           Balancer, Host, Json, site)
from harness.node import Node, application
from harness.process import run
from harness.proxy import read
from harness.wait import wait_until

PORT = 8443
OTHER = "other.scrimp.test"
THIS_PROCESS = f"(by {read('/proc/self/comm').strip()}, process {os.getpid()})"

needs_udp = unittest.skipUnless(ENGINE == "nginx", f"{ENGINE} lacks udp")


def hold_port(case: unittest.TestCase, address: str, port: int, udp: bool = False,
              reuse_address: bool = False) -> socket.socket:
    """Listens in the current network until the test ends. An IPv6 socket is IPv6-only."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    holder = socket.socket(family, socket.SOCK_DGRAM if udp else socket.SOCK_STREAM)
    case.addCleanup(holder.close)
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, reuse_address)
    if family == socket.AF_INET6:
        holder.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, True)
    holder.bind((address, port))
    if not udp:
        holder.listen()
    return holder


def reload_result(node: Node, timeout: str = "30s") -> Json:
    """Returns the last line of the API's response to a reload."""
    lines = socket_client.ask(node, "/v1/reload", {"timeout": timeout}).text.splitlines()
    return dict(json.loads(lines[-1]))


def wait_for_code(code: str, *nodes: Node) -> None:
    wait_until(lambda: all(code in node.codes() for node in nodes), PATIENCE,
               f"the status of each node reports {code}", every=0.1)


class ProblemCase(delivery_test.DeliveryCase):
    def start_pair(self) -> tuple[Balancer, Host]:
        balancer = self.start_balancer()
        folder = os.path.dirname(self.write("apps/web.json", site()))
        backend = self.backend("b1", config={"backend-config": {"application-config-dir": folder}})
        balancer.wait_answer(200)
        self.wait_together()
        return balancer, backend

    def assert_reload_fails(self, host: Host, code: str, timeout: str = "30s") -> str:
        result = reload_result(host.node, timeout)
        self.assertEqual((result["done"], result.get("code")), (False, code), result)
        self.assertNotRegex(result["detail"], r"(?<!pinned to generation )\b[0-9a-f]{16}|\d+#\d+:")
        return str(result["detail"])


class Ports(ProblemCase):
    def start_balancer(self, name: str = "lb1", config: Json | None = None) -> Balancer:
        """There is no root helper, so the node itself finds the process that holds a port."""
        balancer = super().start_balancer(name, config)
        balancer.node.stop()
        balancer.node.capabilities.append("CAP_SYS_PTRACE")
        balancer.start()
        return balancer

    def setUp(self) -> None:
        super().setUp()
        self.lb, self.b1 = self.start_pair()
        hold_port(self, self.b1.address, APPLICATION_PORT, udp=True)

    def hold(self, address: str, port: int = PORT, **options: bool) -> socket.socket:
        with self.lb.network.enter():
            return hold_port(self, address, port, **options)

    def serve(self, udp: bool, status: int) -> str:
        published = f"{'udp' if udp else 'https'}://{OTHER}:{PORT}"
        return self.b1.must("serve", published, str(APPLICATION_PORT),
                            "--config-file", self.b1.node.config_path, status=status)

    def assert_in_use(self, udp: bool, holder: str) -> None:
        cause = f"{'UDP' if udp else 'TCP'} port {PORT} is already in use on lb1 {holder}."
        output = self.serve(udp, FAILED)
        self.assertIn(f"scrimplb: {cause} Choose another port.\n", output)
        self.assertRegex(output, r"(?m)^kept ")
        for host in (self.lb, self.b1):
            host.wait_status(DEGRADED, cause)
        wait_for_code("port-in-use", self.lb.node, self.b1.node)
        self.b1.must("set", "web.scrimp.test", "allow", OFFICE,
                     "--config-file", self.b1.node.config_path)
        self.assertEqual((self.lb.get().status, self.lb.get(source=OFFICE).status), (403, 200))
        self.assertFalse(self.lb.proxy.failed_reloads())

    def check_holder(self, address: str, udp: bool = False, **options: bool) -> None:
        holder = self.hold(address, udp=udp, **options)
        self.assert_in_use(udp, THIS_PROCESS)
        holder.close()
        self.serve(udp, WELL)
        self.lb.wait_status(WELL)

    def test_tcp_port_held_on_all_addresses(self) -> None:
        self.check_holder("0.0.0.0")

    def test_tcp_port_held_on_one_address(self) -> None:
        self.check_holder("127.0.0.1")

    def test_tcp_port_held_only_for_ipv6(self) -> None:
        self.check_holder("::")

    @needs_udp
    def test_udp_port_held_by_a_program_that_would_share_it(self) -> None:
        self.check_holder("0.0.0.0", udp=True, reuse_address=True)

    @needs_udp
    def test_udp_port_held_on_one_ipv6_address(self) -> None:
        self.check_holder("::1", udp=True)

    @needs_udp
    def test_udp_port_held_by_the_kernel(self) -> None:
        """Like the kernel's WireGuard, a VXLAN interface has a socket without a process."""
        with self.lb.network.enter():
            run("ip", "link", "add", "overlay", "up", "type", "vxlan", "id", "1",
                "dstport", str(PORT))
        self.assert_in_use(True, "(by VXLAN)")
        with self.lb.network.enter():
            run("ip", "link", "delete", "overlay")
        self.serve(True, WELL)

    @needs_udp
    def test_ports_that_the_proxy_can_bind_are_accepted(self) -> None:
        """A local resolver shares its UDP port, and TCP and UDP ports are independent."""
        self.hold("127.0.0.53", udp=True, reuse_address=True)
        self.hold("0.0.0.0")
        self.write_site("other", listen_port=PORT, protocol="udp")
        self.b1.must("reload")

    def test_a_port_that_the_proxy_itself_holds_is_accepted(self) -> None:
        self.serve(False, WELL)
        self.write_site("second", listen_port=PORT, allow=[OFFICE])
        self.b1.must("reload")

    def test_the_http_port_held_by_another_web_server(self) -> None:
        self.lb.node.stop()
        holder = self.hold("0.0.0.0", 8000)
        self.lb.settings["http-port"] = 8000
        self.lb.start()
        self.lb.wait_status(DEGRADED, f"TCP port 8000 is already in use on lb1 {THIS_PROCESS}.",
                            "Stop that program")
        wait_for_code("port-in-use", self.lb.node)
        holder.close()
        self.lb.must("reload")


class UnprivilegedDaemon(activation_test.HelperCase):
    def test_the_activation_helper_names_a_process_of_another_user(self) -> None:
        self.start_unprivileged()
        self.cluster.wait_routed(self.cluster.add_backend("one").start())
        port = hold_port(self, "0.0.0.0", 0).getsockname()[1]
        two = self.cluster.add_backend("two", "other")
        served = two.node.config["backend-config"]["applications"]
        served[0] = application("other", port, served[0]["application-port"])
        two.start()
        wait_for_code("port-in-use", self.balancer, two.node)
        result = reload_result(two.node)
        self.assertEqual(result["code"], "port-in-use")
        self.assertIn(THIS_PROCESS, result["detail"])


class Rollouts(ProblemCase):
    def setUp(self) -> None:
        super().setUp()
        self.lb, self.b1 = self.start_pair()

    def assert_change_fails(self, code: str, *hosts: Host, timeout: str = "30s") -> None:
        self.write("apps/web.json", site(allow=[OFFICE]))
        self.assertIn("Your change is kept", self.assert_reload_fails(self.b1, code, timeout))
        wait_for_code(code, *(host.node for host in hosts))

    def run_before(self, key: str, script: str) -> None:
        """Makes the command in `key` run `script` first, with the candidate's path as $0."""
        self.lb.node.stop()
        program, *arguments = self.lb.settings[key]
        self.lb.settings[key] = [
            "sh", "-c", f'{script}; exec "$@"', "{candidate}",
            self.lb.node.program if program == "scrimplb" else program, *arguments]
        self.lb.start()
        self.wait_together()
        self.b1.must("reload")

    def run_after_change(self, key: str, script: str) -> None:
        changed = f"grep -q {OFFICE} {self.directory}/apps/web.json"
        self.run_before(key, f"if {changed}; then {script}; fi")

    def test_proxy_not_running(self) -> None:
        self.lb.proxy.stop()
        wait_for_code("proxy-not-running", self.lb.node)
        self.assert_change_fails("proxy-not-running", self.lb, self.b1)

    def test_proxy_check_failed(self) -> None:
        self.break_proxy(self.lb)
        self.assert_change_fails("proxy-check-failed", self.lb, self.b1)
        detail = self.assert_reload_fails(self.b1, "proxy-check-failed")
        self.assertNotIn("application 'web'", detail, "the only site is not to blame")

    def test_proxy_rejects_site(self) -> None:
        self.run_before("check-command", 'grep -q :8081 "$0" && echo unknown directive && exit 1')
        hold_port(self, self.b1.address, 8081)
        self.write_site("odd", application_port=8081)
        self.assert_reload_fails(self.b1, "proxy-rejects-site")
        wait_for_code("proxy-rejects-site", self.lb.node, self.b1.node)
        self.lb.wait_answer(200)

    def test_proxy_reload_failed_because_the_command_fails(self) -> None:
        self.run_after_change("reload-command", "echo the unit is masked; exit 1")
        self.assert_change_fails("proxy-reload-failed", self.lb, self.b1)

    def test_proxy_reload_failed_because_the_command_has_no_effect(self) -> None:
        self.run_after_change("reload-command", "exit 0")
        self.assert_change_fails("proxy-reload-failed", self.lb, self.b1)

    def test_config_pinned(self) -> None:
        self.pin(self.lb)
        self.assert_change_fails("config-pinned", self.lb, self.b1)

    def test_change_pending(self) -> None:
        self.run_after_change("check-command", "sleep 20")
        self.assert_change_fails("change-pending", self.b1, timeout="2s")

    def test_balancer_silent(self) -> None:
        """The second balancer keeps the backend from reporting that it has no balancer."""
        self.start_balancer("lb2").wait_answer(200)
        self.wait_together()
        os.kill(self.lb.node.pid, signal.SIGSTOP)
        self.assert_change_fails("balancer-silent", self.b1)


class FullDisks(ProblemCase):
    def setUp(self) -> None:
        full_disk_test.setUpModule()
        super().setUp()
        self.lb, self.b1 = self.start_pair()

    def fill(self, folder: str) -> None:
        """Replaces the folder with a full disk, and adds a guard to the site."""
        full_disk_test.mount(self, folder, "-t", "tmpfs", "-o", "size=64k", "tmpfs")
        full_disk_test.fill(self, folder)
        self.write("apps/web.json", site(allow=[OFFICE]))

    def test_proxy_config_not_written(self) -> None:
        self.fill(os.path.dirname(self.lb.proxy.target))
        detail = self.assert_reload_fails(self.b1, "proxy-config-not-written")
        self.assertIn("Free some disk space on lb1.", detail)
        wait_for_code("proxy-config-not-written", self.b1.node)

    def test_change_not_stored(self) -> None:
        self.fill(self.lb.config["state-dir"])
        detail = self.assert_reload_fails(self.b1, "change-not-stored")
        self.assertTrue(detail.startswith("The change is in effect"), detail)
        self.assertEqual(self.lb.get().status, 403)
        wait_for_code("change-not-stored", self.b1.node)
