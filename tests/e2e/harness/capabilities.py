"""Limits a node to the capabilities of the packaged unit, although the tests run as root.

tests/README.md lists every exception, and tests/house checks that list.
"""

import os
import pathlib
import re
import stat

from .process import ROOT

_UNIT = pathlib.Path(ROOT, "packaging/systemd/scrimplb.service")
PACKAGED = " ".join(re.findall(r"^AmbientCapabilities=(.*)", _UNIT.read_text(), re.M)).split()
WITHOUT_HELPER = ("CAP_CHOWN", "CAP_NET_BIND_SERVICE")
"""A balancer without the root helper gives its files to the proxy's group, and runs `nginx -t`."""


def _is_checkout_private() -> bool:
    """True if root needs a capability to read the checkout, as in another user's home."""
    return any(status.st_uid != 0 and not status.st_mode & stat.S_IXOTH
               for status in map(os.stat, _UNIT.parents))


def as_packaged(*extra: str) -> list[str]:
    """Returns the words to put before the node's command. The node keeps its user, and receives
    the `extra` capabilities too, which are spelled as in a unit."""
    if os.geteuid() != 0:
        return []
    names = [*PACKAGED, *extra, *(["CAP_DAC_READ_SEARCH"] if _is_checkout_private() else [])]
    kept = "".join(f",+{name.removeprefix('CAP_').lower()}" for name in names)
    return ["setpriv", f"--bounding-set=-all{kept}", "--inh-caps=-all", "--no-new-privs", "--"]
