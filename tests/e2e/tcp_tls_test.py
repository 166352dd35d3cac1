"""TLS for a TCP site: Mosquitto's own broker and clients, our packages, and Pebble."""

import pathlib
import shutil
import tempfile
import unittest

from harness.authority import Authority
from harness.https_case import HERE, ISSUED, HttpsCase
from harness.pages import commands_of
from harness.process import Process, try_run
from harness.proxy import read
from harness.site_case import BALANCER
from harness.wait import wait_until

MQTT = "mqtt.scrimp.test"


class Mosquitto(HttpsCase):
    def client(self, program, *flags):
        """The client verifies the certificate and its name, which only its own hosts file has."""
        return ["unshare", "--mount", "sh", "-c",
                f'mount --bind {self.hosts} /etc/hosts; exec "$@"',
                "sh", program, "-h", MQTT, "-p", "8883", "--cafile", str(self.root), "-t", "room",
                "-q", "1", *flags]

    def publishes(self, message, *flags):
        return try_run(*self.client("mosquitto_pub", "-m", message, *flags)).returncode == 0

    def serial(self):
        return self.curl(f"openssl s_client -connect {BALANCER}:8883 2>/dev/null </dev/null | "
                         "openssl x509 -noout -serial")

    def test_a_subscriber_outlasts_a_renewal_and_guards_apply(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.hosts, heard = folder / "hosts", folder / "heard"
        self.hosts.write_text(f"{BALANCER} {MQTT}\n")
        balancer = self.add_https_balancer()
        self.point(BALANCER)
        broker = Process(balancer.network.command("/usr/sbin/mosquitto"), folder / "broker")
        self.addCleanup(broker.stop)
        serve, require_certificate = (each.replace("example.com", "scrimp.test")
                                      for each in commands_of("tcp-udp.md", "Add TLS"))
        output = self.type(balancer, serve)
        self.assertRegex(output, rf"(?s)tls://{MQTT}:8883.*{ISSUED}")
        self.assertNotIn("tcp://", output)
        subscriber = Process(["stdbuf", "-oL", *self.client("mosquitto_sub", "-d")], heard)
        self.addCleanup(subscriber.stop)
        wait_until(lambda: "Subscribed" in read(heard), 60, "the client has subscribed")
        self.assertTrue(self.publishes("before"))

        first = self.serial()
        self.front.due.add(self.renewal_id(balancer, MQTT))
        balancer.systemctl("kill", "scrimplb")  # It asks for the renewal window when it starts.
        balancer.systemctl("start", "scrimplb")
        wait_until(lambda: self.serial() != first, 60, "the port has the renewed certificate")
        self.assertTrue(self.publishes("after"))
        wait_until(lambda: "after" in read(heard), 60, "the message arrives")
        self.assertEqual(read(heard).count("sending CONNECT"), 1)
        self.assertIn("before", read(heard))
        self.assertRegex(self.type(balancer, f"scrimplb explain tls://{MQTT}:8883"), "certificate")

        devices = Authority(str(folder), "/dev/null")
        (folder / "device.pem").write_text("".join(devices.sign("device")))
        (folder / "stranger.pem").write_text("".join(self.own_authority.sign("device")))
        device, stranger = (["--cert", folder / name, "--key", folder / name]
                            for name in ("device.pem", "stranger.pem"))
        shutil.copy(devices.certificate, balancer.file("/etc/scrimplb/devices.pem"))
        self.type(balancer, require_certificate)
        wait_until(lambda: not subscriber.alive or read(heard).count("sending CONNECT") > 1, 60,
                   "the subscriber without a certificate is disconnected")
        self.assertEqual([self.publishes("guarded", *each) for each in ([], stranger, device)],
                         [False, False, True])
        self.assertNotIn("guarded", read(heard))
        self.assertIn("needs TLS", self.type(balancer, f"scrimplb unset {MQTT}:8883 tls", status=1))
        for allowed, expected in (("192.0.2.1", False), (HERE, True)):
            self.type(balancer, f"scrimplb set {MQTT}:8883 allow {allowed} --force")
            wait_until(lambda: self.publishes("allowed", *device) == expected, 60, allowed)


if __name__ == "__main__":
    unittest.main()
