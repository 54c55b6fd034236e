"""The child process that writes the checkpoints of `varpulis run`, when the kernel or the memory fails it."""
import json
import os
import pathlib
import signal
import subprocess

from preload import preloading
from program import SLOWDOWN, Program, assert_names, main, read_until, terminate
from snapshot_process import snapshot_processes
from waiting import wait_until

MB = 1 << 20
PAUSE = "pauses to write a checkpoint"
# An old kernel. The cgroup is the directory `cgroup`, and the child suspends itself while the file `hold` exists.
SYSTEM = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
int close_range(unsigned first, unsigned last, int flags) { errno = ENOSYS; return -1; }
static const char* redirected(const char* path) {
  if (strcmp(path, "/proc/self/cgroup") == 0) return "cgroup/self";
  return strncmp(path, "/sys/fs/cgroup/", 15) == 0 ? path + 8 : path;
}
#define FOPEN(name) FILE* name(const char* path, const char* mode) { \
  return ((FILE* (*)(const char*, const char*))dlsym(RTLD_NEXT, #name))(redirected(path), mode); }
FOPEN(fopen) FOPEN(fopen64)
#define OPEN(name) int name(const char* path, int flags, int mode) { \
  if (strcmp(path, "/proc/self/oom_score_adj") == 0 && access("hold", F_OK) == 0) raise(SIGSTOP); \
  return ((int (*)(const char*, int, ...))dlsym(RTLD_NEXT, #name))(path, flags, mode); }
OPEN(open) OPEN(open64)
"""


class Snapshots(Program):
    def setUp(self):
        super().setUp()
        os.mkdir(self.path("cgroup"))
        self.path("cgroup/self", "0::/\n")
        self.path("cgroup/memory.max", f"{1000 * MB}\n")
        self.path("cgroup/memory.stat", f"anon 1\ninactive_file {3 * MB}\nactive_file {2 * MB}\n")
        self.set_free_memory(900)
        self.process = subprocess.Popen(
            [self.program, "run", "-e", "stream S = T .distinct(k) .where(k < 0) .emit(k: k)", "--state-dir", "state", "--checkpoint-interval", "50ms"],
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, cwd=self.folder.name,
            env=os.environ | preloading(self, "system", SYSTEM))
        self.addCleanup(self.process.communicate)
        self.addCleanup(self.process.kill)
        self.sent = 0

    def set_free_memory(self, megabytes):
        os.replace(self.path("usage", f"{(1005 - megabytes) * MB}\n"), self.path("cgroup/memory.current"))

    def send(self, events=1):
        self.process.stdin.writelines(json.dumps({"event_type": "T", "k": self.sent + i}) + "\n" for i in range(events))
        self.process.stdin.flush()
        self.sent += events

    def suspended_child(self):
        def suspended():
            self.send()
            return [child for child in snapshot_processes(self.process.pid) if child.state() == "T"]

        self.path("hold", "")
        wait_until(suspended, "a snapshot process", 10)
        return suspended()[0]

    def warning(self):
        return read_until(self.process.stderr, PAUSE, "Hint: ", seconds=10)

    def test_descriptors_are_closed_without_close_range(self):
        child = self.suspended_child()
        self.assertCountEqual(os.listdir(f"/proc/{child.pid}/fd"), "01234")

    def test_a_killed_child_is_reported_and_tried_again(self):
        child = self.suspended_child()
        child.send(signal.SIGKILL)
        assert_names(self.warning(), "warning", PAUSE, "signal 9")
        self.assertNotEqual(self.suspended_child().pid, child.pid)

    def test_the_child_is_abandoned_before_the_limit(self):
        self.send(300_000)
        child = self.suspended_child()
        self.set_free_memory(20)
        self.send(300_000)  # the process copies more than the 4 MB above its reserve
        assert_names(self.warning(), PAUSE, "20 MB", "copied")
        self.assertEqual(child.state(), "")
        pathlib.Path(self.path("hold")).unlink()
        terminate(self.process)
        self.assertEqual(self.process.wait(60 * SLOWDOWN), 0)

    def test_no_child_starts_without_free_memory(self):
        self.set_free_memory(10)
        self.send()
        assert_names(self.warning(), PAUSE, "only 10 MB of memory are free. ")
        self.assertEqual(snapshot_processes(self.process.pid), [])


if __name__ == "__main__":
    main()
