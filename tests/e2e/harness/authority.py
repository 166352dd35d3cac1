"""A certificate authority of the tests', by openssl's command line."""

import os
import time

from .process import run

NEW_EC = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"]
NEW_RSA = ["-newkey", "rsa:2048"]

_SETTINGS = """\
[ca]
default_ca = ca
database = {stem}.index
serial = {stem}.serial
default_md = sha256
policy = policy
[policy]
commonName = supplied
"""


def _openssl(*words):
    run("openssl", *words)


class Authority:
    """Its own certificate is `path`; with `other`, which is PEM too, before it. With a
    `parent` it is an intermediate authority."""

    def __init__(self, directory, other, parent=None):
        self._directory = os.path.join(directory, "authority")
        os.makedirs(self._directory)
        self.certificate = os.path.join(self._directory, "ca.pem")
        self._key = os.path.join(self._directory, "ca.key")
        self._made = 0
        signer = ["-CA", parent.certificate, "-CAkey", parent._key] if parent else []
        _openssl("req", "-x509", "-nodes", "-days", "90", *NEW_EC, *signer,
                 "-subj", "/CN=intermediate" if parent else "/CN=tests",
                 "-addext", "keyUsage=critical,keyCertSign,cRLSign",
                 "-keyout", self._key, "-out", self.certificate)
        self.path = os.path.join(self._directory, "trusted.pem")
        with open(self.path, "w", encoding="ascii") as trusted:
            for pem in (other, self.certificate):
                with open(pem, encoding="ascii") as text:
                    trusted.write(text.read())

    def sign(self, *domains, new=None, days=89, age=0):
        """(chain, key) for these domains, as texts. It is `age` days old, and has `days` left."""
        self._made += 1
        stem = os.path.join(self._directory, str(self._made))
        names = ",".join(f"DNS:{domain}" for domain in domains)
        with open(f"{stem}.ext", "w", encoding="ascii") as extensions:
            extensions.write(f"subjectAltName={names}\nauthorityKeyIdentifier=keyid\n")
        _openssl("req", "-nodes", "-subj", "/CN=x", *(new or NEW_EC), "-keyout", f"{stem}.key",
                 "-out", f"{stem}.csr")
        for ending, text in (("cnf", _SETTINGS.format(stem=stem)), ("index", ""),
                             ("serial", f"{self._made:04x}\n")):
            with open(f"{stem}.{ending}", "w", encoding="ascii") as file:
                file.write(text)
        start, end = (time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + offset * 86400))
                      for offset in (-age, days))
        _openssl("ca", "-batch", "-notext", "-config", f"{stem}.cnf", "-in", f"{stem}.csr", "-cert",
                 self.certificate, "-keyfile", self._key, "-outdir", self._directory, "-startdate",
                 start, "-enddate", end, "-extfile", f"{stem}.ext", "-out", f"{stem}.crt")
        texts = []
        for ending in ("crt", "key"):
            with open(f"{stem}.{ending}", encoding="ascii") as made:
                texts.append(made.read())
        return tuple(texts)

    def revoke(self, certificate):
        """Returns the path of a revocation list that contains the certificate in this file."""
        stem = os.path.join(self._directory, "revoked")
        for ending, text in (("cnf", _SETTINGS.format(stem=stem)), ("index", "")):
            with open(f"{stem}.{ending}", "w", encoding="ascii") as file:
                file.write(text)
        command = ["ca", "-config", f"{stem}.cnf", "-cert", self.certificate, "-keyfile", self._key]
        _openssl(*command, "-revoke", certificate)
        _openssl(*command, "-gencrl", "-crldays", "1", "-out", f"{stem}.crl")
        return f"{stem}.crl"
