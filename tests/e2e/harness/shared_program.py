"""A program for a user other than root."""

import atexit
import pathlib
import shutil
import stat
import tempfile


def open_to_all(program):
    """The program itself, or a copy of it if a folder above is closed to others, as /root is.
    Its helpers are copied too, since it looks for them beside itself."""
    if all(folder.stat().st_mode & stat.S_IXOTH for folder in pathlib.Path(program).parents):
        return program
    folder = pathlib.Path(tempfile.mkdtemp(prefix="scrimp-program-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    folder.chmod(0o755)
    for helper in pathlib.Path(program).parent.glob("scrimplb-*"):
        if helper.is_file() and helper.stat().st_mode & stat.S_IXUSR:
            shutil.copy(helper, folder)
    return shutil.copy(program, folder)
