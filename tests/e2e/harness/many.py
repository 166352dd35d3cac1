"""With SCRIMP_FORM=many, nginx's configuration has the form of a large installation: certificates
are chosen by a map, and sites with equal options share a server."""

import contextlib
import functools
import os
import pathlib
import re
import tempfile
import time
from typing import Any

from .authority import Authority
from .node import application

IS_MANY = os.environ.get("SCRIMP_FORM") == "many"
IDLE_CERTIFICATES = 33
SERVER_BUDGET = 10
MAP = "map $ssl_server_name"


@functools.cache
def _idle_certificates() -> list[str]:
    with tempfile.TemporaryDirectory() as directory:
        authority = Authority(directory, "/dev/null")
        return ["".join(authority.sign(f"idle{number}.example"))
                for number in range(IDLE_CERTIFICATES)]


def cause_search(folder: pathlib.Path) -> None:
    """A deleted certificate goes at the second search of its folder, which a new file brings on.
    Call it while you wait."""
    with contextlib.suppress(FileExistsError):
        (folder / f"note-{int(time.monotonic()) // 3}").open("x").close()


class ManyCertificates:
    """A folder with the tests' certificate, and enough others."""

    def __init__(self, directory: str, chain: str, key: str) -> None:
        os.chmod(directory, 0o755)
        self.folder = pathlib.Path(directory, "many")
        self.folder.mkdir()
        (self.folder / "tests.pem").write_text(
            pathlib.Path(chain).read_text() + pathlib.Path(key).read_text())
        self.are_many = False
        self.change_form()

    def change_form(self) -> None:
        self.are_many = not self.are_many
        for number, text in enumerate(_idle_certificates()):
            path = self.folder / f"idle{number}.pem"
            path.write_text(text) if self.are_many else path.unlink()


def filler_sites(port: int, application_port: int) -> list[dict[str, Any]]:
    """Returns sites that use up the budget of server blocks in the large form. Their certificates
    sort before the tests' certificate, which nginx then reads at each handshake."""
    domains = [f"idle{number}.example" for number in range(SERVER_BUDGET)]
    return [application("filler", port, application_port, domains)] if IS_MANY else []


def is_read_at_handshake(text: str, domain: str) -> bool:
    """Returns whether the domain's server block has a variable in the path of its certificate."""
    return any(f"server_name {domain};" in block and re.search(r"ssl_certificate .*\$", block)
               for block in text.split("\nserver {"))


def with_twins(applications: list[dict[str, Any]], refused: set[str]) -> list[dict[str, Any]]:
    """In the large form each application gets another with the same options, on other domains."""
    twins = [{**each, "name": each["name"] + "-twin",
              "domains": [domain.replace(".scrimp", "-twin.scrimp") if ".scrimp" in domain
                          else domain + "-twin" for domain in each["domains"]]}
             for each in applications
             if IS_MANY and each["name"] not in refused and each["protocol"] not in ("tcp", "udp")]
    return applications + twins
