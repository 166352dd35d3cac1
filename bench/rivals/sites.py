"""The sites that every product serves."""

import dataclasses

from . import origin


@dataclasses.dataclass(frozen=True)
class Site:
    domain: str
    port: int = origin.WEB_PORT
    compress: bool = False
    """Turns compression on in the rivals. Scrimp LB compresses by default."""
    basic_auth: bool = False
    guarded_path: str = ""
    """Only this path has basic auth."""
    forward_auth: bool = False
    folder: str = ""
    """Traefik cannot serve files, so it forwards this site to the origin."""
    response_header: tuple[str, str] | None = None

    def url(self, path: str = "/") -> str:
        return f"https://{self.domain}{path}"


COMPRESSED = Site("compressed.example.com", compress=True)
PROTECTED = Site("protected.example.com", basic_auth=True)
APPLICATION = Site("application.example.com", port=origin.APPLICATION_PORT)
SHOP = Site("shop.example.com", guarded_path="/admin")
LOGIN = Site("login.example.com")
STAGING = Site("staging.example.com", response_header=("X-Robots-Tag", "noindex"))
MIXED = [COMPRESSED, PROTECTED, APPLICATION, SHOP, LOGIN,
         Site("wiki.example.com", forward_auth=True),
         Site("files.example.com", folder="/srv/files"),
         STAGING]
SITES_MIN, SITES_MAX = len(MIXED) + 1, 1000
"""The maximum is the number of certificates that a balancer accepts."""
DOMAINS_MAX = SITES_MAX - 1
"""A node accepts as many applications as certificates, and the guarded path is one of them."""


def numbered_site(number: int) -> Site:
    return Site(f"site{number:04}.example.com")


def initial_sites(count: int) -> list[Site]:
    """Returns the mixed sites, followed by sites without options."""
    return MIXED + [numbered_site(number) for number in range(len(MIXED), min(count, DOMAINS_MAX))]
