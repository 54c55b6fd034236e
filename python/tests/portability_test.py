"""The wheel's binaries on other distributions: the symbols that they need, and missing client libraries."""
import os
import pathlib
import platform
import subprocess
import sys
import unittest

import varpulis
from program import Program, main

HERE = pathlib.Path(__file__).resolve().parent
SITE = pathlib.Path(varpulis.__file__).parents[1]
EXECUTABLE = SITE / "bin/varpulis"


class Binaries(unittest.TestCase):
    def test_the_bundled_plugins_are_found(self):
        subprocess.run([sys.executable, HERE / "smoke.py"], check=True)

    # Only the builds of Debian 12 promise it.
    if platform.freedesktop_os_release().get("VERSION_CODENAME") == "bookworm":
        def test_no_symbol_is_newer_than_the_baseline(self):
            subprocess.run([sys.executable, HERE.parents[1] / "tools/release/binaries.py", "linux", EXECUTABLE, *SITE.rglob("*.so*")], check=True)


class MissingLibraries(Program):
    def test_the_error_names_the_packages(self):
        lookup = "\nstream S = T .enrich(C, key: id, fields: [a]) .emit(a: a)"
        for library, rule, apt, dnf in (
            ("librdkafka.so.1", 'kafka(brokers: "127.0.0.1:1", topic: "t")\nstream S = T.from(C) .emit(a: a)', "librdkafka1", "librdkafka"),
            ("libcurl.so.4", 'http(url: "http://127.0.0.1:1/")' + lookup, "libcurl4", "libcurl"),
            ("libsqlite3.so.0", 'database(url: "sqlite:x.db", query: "SELECT $1 AS a")' + lookup, "libsqlite3-0", "sqlite-libs"),
        ):
            with self.subTest(library):
                self.path(library, "not a library")
                done = subprocess.run([EXECUTABLE, "run", "-e", "connector C = " + rule], cwd=self.folder.name, input="", capture_output=True, text=True,
                                      env=os.environ | {"LD_LIBRARY_PATH": self.folder.name}, timeout=60, check=False)
                self.assertEqual(done.returncode, 1, done.stderr)
                self.assertIn(f"`apt install {apt}` or `dnf install {dnf}`", done.stderr)
                self.assertEqual(done.stderr.count("Hint:") + done.stderr.count("help:"), 1, done.stderr)


if __name__ == "__main__":
    main()
