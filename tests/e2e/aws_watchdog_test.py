"""Runs the AWS module's services on a virtual clock, with a real node and the real jq. Scripts
stand in for the AWS CLI, curl and systemctl."""

import json
import os
import pathlib
import shutil
import socket
import unittest

from harness import socket_client
from harness.node import SCRIMPLB, application, scrimplb
from harness.process import ROOT, try_run
from harness.swarm import Swarm
from harness.wait import wait_until

BOOT = pathlib.Path(ROOT, "deploy/aws/boot")
# Each of the 15 rounds takes two minutes, so a run lasts three times replace_after_seconds.
VIRTUAL_CLOCK = """
export MINUTE=0
sleep() { ((MINUTE += 2, MINUTE <= 30)) || exit 0; }
cut() { echo $((MINUTE * 60)); }
. "./$0"
"""
SETTINGS = """region=test release_url=test replace_after_seconds=600 deployment_seconds=1200
role=backend cluster=shop bucket=b balancer_address=lb notify=https://ntfy.example/topic port=1
secrets=('a*b[c' '') group_prefix=group. live_group_parameter=p serve_arguments=(a.example 1)
http_port=80
"""
AWS = """echo "$MINUTE $*" >>calls
case $* in
    *Unhealthy*) echo "request $MINUTE" ;;
    *get-parameter*) /bin/cat live-group ;;
    *put-object*) /bin/cat report.[0-9]* >uploaded ;;
esac"""


class Watchdog(unittest.TestCase):
    def setUp(self) -> None:
        swarm = self.enterContext(Swarm(0, 1))
        self.node, = swarm.backends
        self.listener = self.enterContext(socket.create_server((self.node.address, 0)))
        self.node.config["backend-config"]["applications"] = [
            application("web", 443, self.listener.getsockname()[1])]
        self.folder = pathlib.Path(shutil.copytree(BOOT, f"{swarm.directory}/boot"))
        (self.folder / "settings").write_text(SETTINGS)
        (self.folder / "live-group").write_text("group.own")
        for step in ("set_up_node", "serve_application", "provision"):
            (self.folder / f"{step}.done").touch()
        # The scripts must leave this machine's console and /run alone.
        for script in self.folder.glob("*.sh"):
            script.write_text(script.read_text().replace("/dev/console", "console")
                              .replace("/run/scrimplb-", ""))
        self.real_command = f'"{SCRIMPLB}" "$@" --socket {self.node.admin_socket}'

    def start_node(self, is_healthy: bool) -> None:
        if not is_healthy:
            self.listener.close()
        self.node.start()
        wait_until(lambda: is_healthy == ("healthy" == socket_client.ask(
            self.node, "/v1/applications").json["applications"][0]["state"]), 60, "the node runs")

    def replaced_at(self, service: str = "watchdog.sh", **scripts: str) -> int | None:
        """Returns the minute of the first replacement request. `scripts` replace programs."""
        stand_ins = {"scrimplb": self.real_command, "systemctl": "echo active", "aws": AWS,
                     "cat": "echo i-1", "journalctl": "", "ss": "",
                     "curl": "case $* in *groupName) echo group.own; esac"}
        (self.folder / "calls").write_text("")
        for name, script in (stand_ins | scripts).items():
            (self.folder / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.folder / name).chmod(0o755)
        done = try_run("bash", "-c", VIRTUAL_CLOCK, service, cwd=self.folder,
                       env={"PATH": f"{self.folder}:{os.environ['PATH']}"})
        self.assertEqual(done.returncode, 0, done.stderr)
        self.output = done.stdout + done.stderr
        requests = done.stdout.partition("\nrequest ")[2]
        return int(requests.split()[0]) if requests else None

    def minutes_of(self, words: str) -> list[int]:
        """Returns the minutes of the last run's calls that contain the words."""
        return [int(line.split()[0]) for line in (self.folder / "calls").read_text().splitlines()
                if words in line]

    def test_it_is_silent_about_health_drains_and_maintenance(self) -> None:
        self.start_node(is_healthy=True)
        for words in (["members"], ["drain"], ["maintenance", "on"]):
            scrimplb(*words, "--socket", self.node.admin_socket).check_returncode()
            self.assertIsNone(self.replaced_at())
            self.assertEqual(self.output, "")

    def test_a_broken_application_is_replaced_if_a_successor_can_be_installed(self) -> None:
        self.start_node(is_healthy=False)
        self.assertEqual(self.replaced_at(), 10)
        self.assertIsNone(self.replaced_at(curl="exit 7"))

    def test_a_replacement_that_cannot_reach_the_release_is_announced_once(self) -> None:
        self.start_node(is_healthy=False)
        curl = "case $* in *install.sh) exit 7 ;; *topic) echo $MINUTE $* >>calls; esac"
        self.assertIsNone(self.replaced_at(curl=curl))
        self.assertEqual(self.minutes_of("could not reach the release"), [10])
        (self.folder / "set_up_node.done").unlink()
        self.replaced_at(curl=curl)
        self.assertEqual(self.minutes_of("topic"), [])
        (self.folder / "failed-step").write_text("install_backend")
        self.replaced_at(curl=curl)
        self.assertEqual(self.minutes_of("The step install_backend fails"), [8])

    def test_a_backend_makes_room_for_its_replacement_only_if_another_serves(self) -> None:
        self.start_node(is_healthy=False)
        for drain, shutdowns, undrains in (("echo safe to stop", [20], []),
                                           ("echo warning: no other backend", [], [20]),
                                           ("exit 1", [], [20])):
            self.replaced_at(systemctl="echo $MINUTE $* >>calls", scrimplb=f"""case $1 in
                drain) {drain} ;; undrain) echo $MINUTE $* >>calls ;;
                *) {self.real_command}; esac""")
            self.assertEqual((self.minutes_of("poweroff")[:1], self.minutes_of("undrain")[:1]),
                             (shutdowns, undrains), drain)

    def test_an_installation_that_never_finishes_is_replaced(self) -> None:
        self.node.config["backend-config"]["applications"] = []
        self.node.start()
        wait_until(lambda: socket_client.ask(self.node, "/v1/status"), 60, "the node runs")
        self.assertEqual(self.replaced_at(), 10)

    def test_a_check_that_cannot_run_is_logged_and_does_not_count(self) -> None:
        self.start_node(is_healthy=True)
        for scripts, error in (({"scrimplb": f"{self.real_command} --json"}, "--json"),
                               ({"scrimplb": "echo '{}'"}, "jq: error"),
                               ({"scrimplb": ""}, "could not run"),
                               ({"scrimplb": "exit 124", "systemctl": "exit 1"}, "could not run"),
                               ({"jq": "missing-jq"}, "not found")):
            self.assertIsNone(self.replaced_at(**scripts), scripts)
            self.assertIn(error, self.output)

    def test_a_check_that_sometimes_cannot_run_only_pauses_the_timer(self) -> None:
        self.start_node(is_healthy=False)
        self.assertEqual(
            self.replaced_at(scrimplb=f"[ $((MINUTE % 4)) = 0 ] && {self.real_command}"), 20)

    def test_a_node_that_cannot_start_is_replaced_and_a_stopped_node_is_kept(self) -> None:
        for state, minute in (("failed", 10), ("activating", 10), ("inactive", None)):
            self.assertEqual(self.replaced_at(systemctl=f"echo {state}"), minute, state)

    def test_a_failed_launch_rolls_back_only_a_group_that_is_not_live(self) -> None:
        for step in ("serve_application", "provision"):
            (self.folder / f"{step}.done").unlink()
        for live, rollbacks in (("group.own", []), ("group.other", [10])):
            (self.folder / "live-group").write_text(live)
            self.assertIsNone(self.replaced_at())
            self.assertEqual(self.minutes_of("heartbeat")[0], 6)
            self.assertEqual(self.minutes_of("ABANDON")[0], 10)
            self.assertEqual(self.minutes_of("--desired-capacity 0")[:1], rollbacks)

    def test_a_deployment_is_rolled_back_only_if_it_is_known_not_to_be_accepted(self) -> None:
        (self.folder / "live-group").unlink()
        self.replaced_at("deployment.sh")
        self.assertEqual(self.minutes_of("--desired-capacity"), [])
        for live, rollbacks in (("group.other", [22]), ("group.own2", [22]), ("group.own", []),
                                ("A warning of the CLI.\ngroup.own", [])):
            (self.folder / "live-group").write_text(live)
            self.replaced_at("deployment.sh")
            self.assertEqual(self.minutes_of("--desired-capacity 0"), rollbacks, live)

    def test_an_instance_that_does_not_know_its_group_is_not_accepted(self) -> None:
        self.replaced_at("deployment.sh", curl="")
        self.assertIn("does not name this instance's group", self.output)
        self.assertFalse((self.folder / "accepted").exists())
        self.assertEqual(self.minutes_of("--desired-capacity"), [])

    def test_only_a_group_that_is_newer_than_the_live_one_replaces_the_options(self) -> None:
        for live, flag in (("group.202601", "--all-backends"), ("group.202602", ""),
                           ("group.202603", ""), ("", "--all-backends")):
            done = try_run("bash", "-ec", f"""group_prefix=group. live_group_parameter=p
                . ./site.sh
                own_group() {{ echo group.202602; }}
                aws() {{ echo {live}; }}
                deployment_flag""", cwd=self.folder)
            self.assertEqual((done.returncode, done.stdout.strip()), (0, flag), live)

    def test_the_options_of_a_failed_deployment_are_undone(self) -> None:
        (self.folder / "accepted").touch()
        for code, live, minutes in (("option-superseded", "group.own", [24]),
                                    ("option-superseded", "group.other", []),
                                    ("machine-offline", "group.own", [])):
            (self.folder / "live-group").write_text(live)
            report = json.dumps({"problems": [{"code": code}]})
            self.replaced_at("deployment.sh", scrimplb=f"echo $MINUTE $* >>calls; echo '{report}'")
            self.assertEqual(self.minutes_of("--all-backends")[:1], minutes)

    def test_options_are_not_restored_while_the_next_deployment_may_be_running(self) -> None:
        (self.folder / "accepted").touch()
        report = json.dumps({"problems": [{"code": "option-superseded"}],
                             "members": [{"name": "NAME", "state": "alive"}]})
        self.replaced_at("deployment.sh", scrimplb=f"""echo $MINUTE $* >>calls
            echo '{report}' | sed s/NAME/backend$((MINUTE >= 4))/""")
        self.assertEqual(self.minutes_of("--all-backends")[:1], [28])
        self.replaced_at("deployment.sh", scrimplb=f"""echo $MINUTE $* >>calls
            [ $1 != members ] && echo '{report}'""")
        self.assertEqual(self.minutes_of("--all-backends"), [], "the members are unknown")

    def test_the_last_backend_keeps_serving_after_a_spot_notice(self) -> None:
        self.start_node(is_healthy=True)
        logged = f"echo $MINUTE $* >>calls; {self.real_command}"
        self.replaced_at("drain.sh", scrimplb=logged)
        self.assertEqual(self.minutes_of(""), [])
        self.replaced_at("drain.sh", scrimplb=logged,
                         curl="case $* in *instance-action) echo notice; esac")
        self.assertEqual((self.minutes_of("drain"), self.minutes_of("leave")), ([], [2]))

    def test_an_instance_that_is_interrupted_while_it_launches_ends_its_hook(self) -> None:
        notice = "case $* in *instance-action) echo notice; esac"
        self.replaced_at("drain.sh", scrimplb="exit 127", curl=notice)
        self.assertEqual(self.minutes_of("ABANDON"), [])
        (self.folder / "provision.done").unlink()
        self.replaced_at("drain.sh", scrimplb="exit 127", curl=notice)
        self.assertEqual(self.minutes_of("launch --lifecycle-action-result ABANDON")[0], 0)

    def test_a_drain_is_undone_if_the_other_backends_were_interrupted_too(self) -> None:
        warning = "warning: no other backend"
        self.assertIn(warning, pathlib.Path(ROOT, "src/service/queries/deployment.cc").read_text())
        for output, minutes in (("safe to stop", ([], [0])), (warning, ([0], [2]))):
            self.replaced_at("drain.sh", scrimplb=f"echo $MINUTE $* >>calls; echo {output}",
                             jq="/bin/cat", curl="case $* in *instance-action) echo notice; esac")
            self.assertEqual((self.minutes_of("undrain"), self.minutes_of("leave")), minutes)

    def test_a_balancer_is_replaced_only_if_its_proxy_or_node_is_broken(self) -> None:
        (self.folder / "settings").write_text(SETTINGS + "role=balancer")
        self.assertEqual(self.replaced_at(systemctl="echo failed"), 10)
        self.start_node(is_healthy=False)
        self.assertIsNone(self.replaced_at())
        self.assertEqual(self.output, "")
        self.assertEqual(self.replaced_at(curl="case $* in *127.0.0.1*) exit 7; esac"), 10)
        self.assertIsNone(self.replaced_at(curl="exit 7"))

    def test_the_balancer_is_checked_on_its_configured_port(self) -> None:
        (self.folder / "settings").write_text(SETTINGS + "role=balancer http_port=8080")
        self.start_node(is_healthy=True)
        self.assertIsNone(self.replaced_at(curl="case $* in *1:8080/*) ;; *127.0*) exit 7; esac"))
        self.assertEqual(self.replaced_at(curl="case $* in *1:8080/*) exit 52; esac"), 10)

    def test_a_backend_recognizes_a_balancer_that_requires_the_proxy_protocol(self) -> None:
        self.start_node(is_healthy=False)
        for status, minute in ((52, 10), (56, 10), (7, None), (28, None)):
            self.assertEqual(self.replaced_at(curl=f"case $* in *//lb:80/*) exit {status}; esac"),
                             minute)

    def test_a_report_has_the_error_and_no_secrets(self) -> None:
        errors = ["/etc/app-start.sh: line 1: pyhton3: command not found", "KeyError: 'NAME'",
                  "curl: (22) The requested URL returned error: 404"]
        (self.folder / "log").write_text("\n".join([
            *errors, "git clone https://ann:sesame@example.com/a", "GET /a?signature=sesame",
            "DB_PASSWORD=sesame", '{"apiKey": "sesame"}', "Authorization: Basic sesame",
            "SECRET_KEY_BASE = 'open sesame'", "ghp_" + "sesame" * 6, "ses/sesame+" * 4,
            "is a*b[c", "+ login sesame", "to https://ntfy.example/topic"]))
        self.replaced_at(systemctl="echo failed", journalctl="/bin/cat log")
        report = (self.folder / "uploaded").read_text()
        self.assertIn("\n".join(errors), report)
        self.assertNotRegex(report, r"sesame|topic|a\*b")

    def test_no_boot_script_discards_error_output(self) -> None:
        for script in BOOT.iterdir():
            self.assertNotRegex(script.read_text(), r"(2>|&>|>&) */dev/null|/dev/null +2>&1|2>&-")


if __name__ == "__main__":
    unittest.main()
