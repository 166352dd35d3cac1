"""Requests and commands for the tests of a move from another proxy."""

import base64
import http.client
import json
import os
import socket
import ssl
import subprocess

from .container_case import BALANCER, Host
from .node import scrimplb
from .pages import commands_of
from .wait import NotInTime, wait_until

Headers = dict[str, str]

USER = "joe:$apr1$saltsalt$LrttParrLPdxvgutaSXWJ0"
PASSWORD = {"Authorization": "Basic " + base64.b64encode(b"joe:secret").decode()}
WEB_PORTS = ("--publish=80:80", "--publish=443:443")
(PREVIEW,) = commands_of("containers.md", "Move from another proxy")
(CONFIRM,) = commands_of("container-labels.md", "Confirm what is unknown")


def answer_of(url: str, headers: Headers, source: str = BALANCER,
              method: str = "GET") -> http.client.HTTPResponse:
    scheme, _, host, path = url.split("/", 3)
    connection = http.client.HTTPConnection(host)
    connection.sock = socket.create_connection(
        (BALANCER, 443 if scheme == "https:" else 80), 10, (source, 0))
    if scheme == "https:":
        connection.sock = ssl._create_unverified_context().wrap_socket(
            connection.sock, server_hostname=host)
    with connection.sock:
        connection.request(method, "/" + path, headers=headers)
        return connection.getresponse()


def status_of(url: str, headers: Headers, source: str = BALANCER) -> int:
    return answer_of(url, headers, source).status


def wait_status(status: int, url: str, headers: Headers, source: str = BALANCER) -> None:
    try:
        wait_until(lambda: status_of(url, headers, source) == status, 30,
                   f"{url} returns {status} to {source}")
    except NotInTime as late:
        raise NotInTime(f"{late}; it returns {status_of(url, headers, source)}") from None


def wait_watching(host: Host) -> None:
    """A stopped watcher leaves a fault in its file, until the next one has read the engine."""
    wait_until(lambda: not json.loads(host.file.read_text())["fault"], 30,
               "the watcher follows the engine")


def type_command(host: Host, command: str) -> subprocess.CompletedProcess[str]:
    """Runs a `scrimplb` command with the host's configuration file and engine."""
    done: subprocess.CompletedProcess[str] = scrimplb(
        *command.split()[1:], "--config-file", host.node.config_path, seconds=120,
        env={**os.environ, "DOCKER_HOST": f"unix://{host.engine.socket}"})
    print(f"\n$ {command}\n{done.stdout}{done.stderr}", flush=True)
    return done


def preview(host: Host, role: str = "balancer") -> subprocess.CompletedProcess[str]:
    return type_command(host, PREVIEW.replace("balancer", role))


def confirm(host: Host, *names: str) -> subprocess.CompletedProcess[str]:
    return type_command(host, CONFIRM.replace("wiki", " ".join(names)))


def create_old_proxy(host: Host, name: str, image: str, *flags: str,
                     arguments: tuple[str, ...] = ()) -> None:
    """Creates a container that looks like a stopped proxy. Its image is the test application."""
    host.engine("tag", "app", image)
    host.engine("create", f"--name={name}", *flags, image, *arguments)
