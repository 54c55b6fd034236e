"""A failed sync of a directory is reported, and nothing relies on it.   usage: failed_sync_test.py PROGRAM"""
import errno
import json
import os
import pathlib
import shutil
import unittest

from api import Api
from preload import preloading
from program import Program, main
from waiting import wait_until

FAILING_SYNC = r"""
#define _GNU_SOURCE
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int file) {
  char link[64], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) < 0 || fnmatch(getenv("SYNC_PATH"), path, 0) != 0) return (int)syscall(SYS_fsync, file);
  errno = atoi(getenv("SYNC_ERROR"));
  return -1;
}
"""
EVENT = {"event_type": "T", "timestamp": "2026-03-02T09:00:00Z", "v": 1}
EIO = os.strerror(errno.EIO)


@unittest.skipUnless(shutil.which("cc"), "a C compiler is not installed")
class FailedSync(Program):
    def failing(self, pattern: str, error: int = errno.EIO) -> dict[str, str]:
        """The environment in which fsync() fails for the paths that match."""
        return preloading(self, "failing_sync", FAILING_SYNC) | {"SYNC_PATH": pattern, "SYNC_ERROR": str(error)}

    def run_to(self, file: str, environment: dict[str, str], code: int, more_input: str = "") -> str:
        os.makedirs(self.path("out"), exist_ok=True)
        os.makedirs(self.path("letters"), exist_ok=True)
        self.path("rules.vpl", f'connector Out = file(path: "out/{file}")\nstream All = T .emit(v: v) .to(Out)\n')
        self.path("events.jsonl", json.dumps(EVENT) + "\n" + more_input)
        shutil.rmtree(self.path("saved"), ignore_errors=True)
        return self.run_program("run", "rules.vpl", "events.jsonl", "--checkpoint-dir", "saved", "--dead-letter", "letters/bad.jsonl",
                                env=environment, code=code).stderr

    def test_a_server_keeps_its_durable_checkpoints_and_its_journal(self) -> None:
        server = Api(self, "--state-dir", "state", "--checkpoint-interval", "100ms")
        server.deploy("stream Counts = T .window(3) .aggregate(n: count()) .emit(n: n)\n")
        server.inject("rules", "T")
        server.stop()
        (directory,) = pathlib.Path(self.path("state")).glob("programs/*/state")
        durable = set(directory.glob("checkpoint*"))
        self.assertTrue(durable)
        server.variables = self.failing("*/programs/*/state")
        server.start()
        server.inject("rules", "T")
        wait_until(lambda: EIO in server.call("GET", "/api/v1/pipelines/rules").json["status"], "the error")
        server.kill()
        self.assertLessEqual(durable, set(directory.glob("checkpoint*")))
        server.variables = {}
        server.start()
        wait_until(lambda: server.call("GET", "/api/v1/pipelines/rules").json["status"] == "running", "recovery")
        self.assertEqual([row["n"] for row in server.inject("rules", "T")], [3])

    def test_file_sinks_fail(self) -> None:
        for file in ("rows.jsonl", "rows.parquet"):
            with self.subTest(file):
                self.assertIn(EIO, self.run_to(file, self.failing("*/out"), 1))

    def test_no_checkpoint_covers_a_dead_letter_that_is_not_durable(self) -> None:
        for pattern in ("*/letters", "*/bad.jsonl"):
            with self.subTest(pattern):
                self.assertIn(EIO, self.run_to("rows.jsonl", self.failing(pattern), 1, "{no event\n"))
                self.assertLessEqual(len(list(pathlib.Path(self.path("saved")).rglob("checkpoint*"))), 1)  # one precedes the first event

    def test_directories_that_cannot_be_synced_are_usable(self) -> None:
        for error in (errno.EINVAL, errno.ENOTSUP):
            for pattern in ("*/out", "*/letters", "*/saved/varpulis-run"):
                with self.subTest(error=error, pattern=pattern):
                    self.run_to("rows.jsonl", self.failing(pattern, error), 0, "{no event\n")


if __name__ == "__main__":
    main()
