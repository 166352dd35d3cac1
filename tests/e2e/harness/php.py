"""A private php-fpm."""

import getpass
import glob
import os
import pathlib

from .process import Process
from .wait import wait_until


def php_fpm_program():
    return max(glob.glob("/usr/sbin/php-fpm[0-9]*"))


class PhpFpm:
    """`listen` is a socket's path, or an address with a port. `prefix` precedes the command."""

    def __init__(self, folder, listen, workers=4, prefix=()):
        self.listen, self._prefix = str(listen), prefix
        self._config = pathlib.Path(folder, f"php-fpm-{os.path.basename(listen)}.conf")
        self._log = self._config.with_suffix(".log")
        self._config.write_text(
            f"[global]\nerror_log={self._log}\n[www]\nuser={getpass.getuser()}\nlisten={listen}\n"
            f"listen.mode=0666\npm=static\npm.max_children={workers}\n")
        self.start()

    def start(self):
        self._log.write_text("")
        self.process = Process([*self._prefix, php_fpm_program(), "-FRy", str(self._config)],
                               self._log)
        wait_until(lambda: "ready to handle" in self._log.read_text(), 60, "php-fpm listens")

    def stop(self):
        self.process.stop()
