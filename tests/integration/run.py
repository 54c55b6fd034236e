"""Runs one file with all directories of tests/integration on the module path, so that modules import each other by name.

usage: run.py FILE PROGRAM [unittest options]
"""
import os
import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
AREAS = ("support", "cli", "composition", "formats", "connectors", "server", "cluster", "transfer", "packaging")

if __name__ == "__main__":
    path = [str(HERE), *(str(HERE / area) for area in AREAS), *filter(None, [os.environ.get("PYTHONPATH")])]
    harness = [str(HERE / "support" / "wine.py")] if sys.argv[2:] and sys.argv[2].endswith(".exe") else []
    os.execve(sys.executable, [sys.executable, *harness, *sys.argv[1:]], os.environ | {"PYTHONPATH": os.pathsep.join(path)})
