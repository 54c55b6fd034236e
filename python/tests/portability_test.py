"""The wheel's binaries on other distributions: the symbols that they need, and missing client libraries."""
import os
import pathlib
import platform
import subprocess
import sys
import tempfile
import unittest

import varpulis
from program import Program, main

HERE = pathlib.Path(__file__).resolve().parent
SITE = pathlib.Path(varpulis.__file__).parents[1]
EXECUTABLE = SITE / "bin/varpulis"
# Takes the loader's lock for good once the program opens its configuration, and then sends invalid YAML, for which yaml-cpp throws.
LOCK_HOLDER = """
#define _GNU_SOURCE
#include <fcntl.h>
#include <link.h>
#include <pthread.h>
#include <unistd.h>
static int file;
static int hold(struct dl_phdr_info* object, size_t size, void* data) { write(file, "server: [", 9); close(file); for (;;) pause(); }
static void* serve(void* data) { file = open("broken.yaml", O_WRONLY); dl_iterate_phdr(hold, data); return data; }
__attribute__((constructor)) static void start(void) { pthread_t thread; pthread_create(&thread, 0, serve, 0); }
"""


class Binaries(unittest.TestCase):
    def test_the_bundled_plugins_are_found(self):
        subprocess.run([sys.executable, HERE / "smoke.py"], check=True)

    def test_timed_waits_use_the_monotonic_clock(self):
        self.assertIn("pthread_cond_clockwait", subprocess.check_output(["nm", "--dynamic", EXECUTABLE], text=True))

    # Only the builds of Debian 12 promise it.
    if platform.freedesktop_os_release().get("VERSION_CODENAME") == "bookworm":
        def test_no_symbol_is_newer_than_the_baseline(self):
            subprocess.run([sys.executable, HERE.parents[1] / "tools/release/binaries.py", "linux", EXECUTABLE, *SITE.rglob("*.so*")], check=True)

        def test_an_exception_does_not_need_the_lock_of_the_loader(self):
            """A snapshot process inherits that lock from any thread that holds it at the fork."""
            directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
            subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-", "-o", directory / "holder.so"], input=LOCK_HOLDER, text=True, check=True)
            os.mkfifo(directory / "broken.yaml")
            done = subprocess.run([EXECUTABLE, "--config", "broken.yaml", "run", "-e", "stream S = T"], cwd=directory, input="", capture_output=True, text=True,
                                  env=os.environ | {"LD_PRELOAD": str(directory / "holder.so")}, timeout=30, check=False)
            self.assertIn("invalid YAML", done.stderr)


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
