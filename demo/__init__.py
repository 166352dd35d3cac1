"""The demo that `./dev demo` runs, and the script that takes the pictures of the dashboard."""

import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests" / "e2e"))
