"""Issues certificates with the key types and the size of those of Let's Encrypt: a P-256 key, a
P-384 intermediate and an RSA root."""

import concurrent.futures
import os
import pathlib
from collections.abc import Iterable

from harness.process import run  # type: ignore

PADDING_BYTES = 400
"""Stands in for the URLs, policies and certificate transparency proofs of a public authority."""
CA_EXTENSIONS = ("basicConstraints=critical,CA:true", "keyUsage=critical,keyCertSign")
"""Python 3.13 rejects an authority that has no key usage."""


class Authority:
    """Clients trust the certificate in the file `root`."""

    def __init__(self, folder: pathlib.Path) -> None:
        folder.mkdir()
        self._folder = folder
        self.root = folder / "root.crt"
        self._issue("root", None, ["rsa:4096"], *CA_EXTENSIONS)
        self._issue("intermediate", "root", ["ec", "-pkeyopt", "group:P-384"], *CA_EXTENSIONS)

    def issue_all(self, domains: Iterable[str]) -> None:
        """Issues the certificates ahead of their use, on all cores."""
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            list(pool.map(self.chain_and_key, domains))

    def chain_and_key(self, domain: str) -> str:
        if not (self._folder / f"{domain}.crt").exists():
            self._issue(domain, "intermediate", ["ec", "-pkeyopt", "group:P-256"],
                        f"subjectAltName=DNS:{domain}")
        return "".join((self._folder / name).read_text()
                       for name in (f"{domain}.crt", "intermediate.crt", f"{domain}.key"))

    def _issue(self, name: str, issuer: str | None, key: list[str], *extensions: str) -> None:
        signer = ["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key"] if issuer else []
        padding = f"2.999.1=ASN1:FORMAT:HEX,OCTETSTRING:{os.urandom(PADDING_BYTES).hex()}"
        added = [word for each in (*extensions, padding) for word in ("-addext", each)]
        run("openssl", "req", "-x509", "-config", os.devnull, "-nodes", "-days", "89", *signer,
            "-newkey", *key, "-subj", f"/CN={name}", *added,
            "-keyout", f"{name}.key", "-out", f"{name}.crt", cwd=self._folder)
