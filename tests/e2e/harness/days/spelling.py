"""The ways in which people type a site. This module does no I/O."""

import random
from typing import NamedTuple

from .sites import Site


class Spelling(NamedTuple):
    text: str
    names_port: bool
    """True if the text has a scheme or a port, which excludes the site's twin."""


def usual(site: Site, names_port: bool = False) -> Spelling:
    scheme = "https://" if names_port and not site.is_plain else ""
    return Spelling(scheme + str(site), names_port or site.is_plain)


def odd(site: Site, dice: random.Random, names_port: bool, allows_star: bool) -> Spelling:
    """An unusual spelling that still means `site`."""
    def sometimes(text: str) -> str:
        return text if dice.random() < 0.35 else ""

    port = sometimes(f":{site.listen_port}")
    scheme = "http://" if site.is_plain else "https://"
    if port or not (names_port or site.is_plain):
        scheme = sometimes(dice.choice((scheme, scheme.upper())))
    domain = dice.choice((str.upper, str.title, str.lower))(site.domain) + sometimes(".")
    ending = sometimes(dice.choice(("/", "/*") if allows_star else ("/",)))
    text = scheme + domain + port + site.path.rstrip("/") + ending
    text = sometimes(f"<{text}>") or text
    return Spelling(sometimes(" ") + text + sometimes("  "), bool(scheme or port))


def unrepresentable(site: Site) -> list[str]:
    """Texts that would mean `site` if a verb ignored the part that it cannot represent."""
    scheme = "http://" if site.is_plain else ""
    return [*(f"{site}{ending}" for ending in ("/*/api", "/*.ics", "/menü", "//x", "?page=2")),
            f"{scheme}ann@{site.name}"]


def with_wrong_port(site: Site) -> str:
    return f"{site.domain}:8443{site.path.rstrip('/')}"
