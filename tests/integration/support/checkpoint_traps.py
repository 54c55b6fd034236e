"""Stops a checkpoint halfway through a write, so that a test does not have to catch it in progress."""
import os
import pathlib
import signal
from unittest import mock

from preload import preloading
from program import Program
from snapshot_process import SnapshotProcess, snapshot_processes
from waiting import wait_until

# A trap is the file KIND-PID. The write that renames it is caught, so each trap catches one.
TRAPS = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { header_bytes_max = 256 };
static pid_t server;
static ssize_t (*next_write)(int, const void*, size_t);

__attribute__((constructor)) static void start(void) {
  server = getpid();
  next_write = dlsym(RTLD_NEXT, "write");
}

static int is_caught(int file, int is_child, char* caught, size_t size) {
  char trap[4096], link[64], path[4096] = "";
  snprintf(trap, sizeof trap, "%s/%s-%d", getenv("CHECKPOINT_TRAPS"), is_child ? "snapshot" : "file", server);
  snprintf(caught, size, "%s.caught", trap);
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (access(trap, F_OK) != 0 || readlink(link, path, sizeof path - 1) < 0) return 0;
  if (is_child ? fnmatch("pipe:*", path, 0) : fnmatch("*checkpoint-*.new", path, 0) || lseek(file, 0, SEEK_CUR) > 2 * header_bytes_max) return 0;
  return rename(trap, caught) == 0;
}

ssize_t write(int file, const void* bytes, size_t count) {
  if (!next_write) start();
  char caught[4200];
  const int error = errno, is_child = getpid() != server;
  if (count < 2 * header_bytes_max || !is_caught(file, is_child, caught, sizeof caught)) {
    errno = error;
    return next_write(file, bytes, count);
  }
  const ssize_t written = next_write(file, bytes, header_bytes_max);
  if (is_child) raise(SIGSTOP);
  else while (access(caught, F_OK) == 0) usleep(1000);
  return written;
}
"""


class CheckpointTraps:
    """For the servers that the test starts afterwards."""

    def __init__(self, test: Program) -> None:
        self.test, self.folder = test, pathlib.Path(test.path("traps"))
        self.folder.mkdir()
        test.enterContext(mock.patch.dict(os.environ, preloading(test, "traps", TRAPS), CHECKPOINT_TRAPS=str(self.folder)))

    def suspend_next_snapshot(self, server: int) -> None:
        (self.folder / f"snapshot-{server}").touch()

    def has_caught_snapshot(self, server: int) -> bool:
        return not (self.folder / f"snapshot-{server}").exists()

    def suspended_snapshot(self, server: int) -> SnapshotProcess:
        wait_until(lambda: self.has_caught_snapshot(server), "a snapshot process")
        (child,) = wait_until(lambda: [each for each in snapshot_processes(server) if each.state() == "T"], "the snapshot process to stop")
        self.test.addCleanup(child.send, signal.SIGKILL)
        return child

    def block_next_file(self, server: int) -> None:
        """Also releases the checkpoint that is blocked. Other threads of the server go on."""
        (self.folder / f"file-{server}.caught").unlink(missing_ok=True)
        (self.folder / f"file-{server}").touch()

    def blocked_file(self, server: int, state: str) -> pathlib.Path:
        """The temporary file, once it has its header."""
        wait_until((self.folder / f"file-{server}.caught").exists, "a checkpoint")
        pattern = f"checkpoint-*.{server}-*.new"
        (file,) = wait_until(lambda: [each for each in pathlib.Path(state).rglob(pattern) if each.stat().st_size >= 256], "the header")
        return file
