"""A small disk and little memory for the program of a test. Each is made for the test alone, and gone after it."""
import contextlib
import os
import pathlib
import shlex
import subprocess

from program import Program
from waiting import wait_until

MB = 1 << 20


def start_through(test: Program, name: str, command: str) -> None:
    """From now on the test starts its program by that line of the shell, which ends with the program."""
    script = test.path(name, f'#!/bin/sh\n{command} {shlex.quote(os.path.abspath(test.program))} "$@"\n')
    os.chmod(script, 0o700)
    test.program = script


class SmallDisk:
    """A tmpfs at `disk` in the folder of the test, in a mount namespace that ends with the test."""

    def __init__(self, test: Program, megabytes: int) -> None:
        place = test.path("disk")
        os.mkdir(place)
        self.state = f"{place}/state"  # as seen by the program
        if os.getuid() == 0 and all(line.split()[1] != "/" for line in pathlib.Path("/proc/self/mounts").read_text().splitlines()):
            # In a chroot, / is not a mount point, and unshare cannot make the mounts private.
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={megabytes}m", "none", place], check=True)
            test.addCleanup(subprocess.run, ["umount", "--lazy", place], check=True)
            self.folder = pathlib.Path(place)
            return
        as_root = [] if os.getuid() == 0 else ["--user", "--map-root-user"]
        mount = f"mount -t tmpfs -o size={megabytes}m none {shlex.quote(place)} && echo mounted && exec cat"
        try:
            holder = subprocess.Popen(["unshare", *as_root, "--mount", "--propagation", "private", "sh", "-c", mount], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                      stderr=subprocess.STDOUT, text=True)
        except FileNotFoundError:
            test.skipTest("unshare (util-linux) is not installed")
        test.addCleanup(holder.communicate)  # cat ends with its input
        assert holder.stdout is not None
        if (said := holder.stdout.readline().strip()) != "mounted":
            test.skipTest(f"this machine does not let the test mount a tmpfs in a namespace of its own: {said}")
        self.folder = pathlib.Path(f"/proc/{holder.pid}/root{place}")  # as seen from outside
        as_user = "--user --preserve-credentials" if as_root else ""
        # Entering a mount namespace resets the working directory to /, where relative paths would outlive the test.
        start_through(test, "on-small-disk", f'exec nsenter --target {holder.pid} {as_user} --mount env --chdir="$PWD"')

    def free(self) -> int:
        numbers = os.statvfs(self.folder)
        return numbers.f_bavail * numbers.f_frsize

    def fill(self, left: int = 0) -> None:
        """As another user of the disk would."""
        with open(self.folder / "filler", "ab") as file:
            while (more := self.free() - left) > 0:
                with contextlib.suppress(OSError):  # the program has written something meanwhile
                    # In steps, because a failed allocation is rolled back completely.
                    os.posix_fallocate(file.fileno(), file.seek(0, os.SEEK_END), min(max(more // 2, 4096), more))

    def make_room(self) -> None:
        (self.folder / "filler").unlink()


class SmallMemory:
    """A cgroup below that of the test."""

    def __init__(self, test: Program, megabytes: int) -> None:
        groups = dict(line.split(":", 2)[1:] for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines())
        self.is_version_1 = "memory" in groups
        own = f"/sys/fs/cgroup/memory{groups['memory']}" if self.is_version_1 else f"/sys/fs/cgroup{groups.get('', '')}"
        self.group = pathlib.Path(own, f"varpulis-test-{os.getpid()}")
        try:
            self.group.mkdir()
            test.addCleanup(self.remove)
            self.limit(megabytes)
        except OSError as error:
            test.skipTest(f"this machine does not let the test make a cgroup with a limit of memory below its own: {error}")
        start_through(test, "in-small-memory", f"echo $$ > {shlex.quote(str(self.group))}/cgroup.procs && exec")

    def limit(self, megabytes: int) -> None:
        (self.group / ("memory.limit_in_bytes" if self.is_version_1 else "memory.max")).write_text(str(megabytes * MB))
        swap = self.group / ("memory.swappiness" if self.is_version_1 else "memory.swap.max")
        if swap.exists():
            swap.write_text("0")

    def kills(self) -> int:
        """How many processes the system has killed in it."""
        lines = (self.group / ("memory.oom_control" if self.is_version_1 else "memory.events")).read_text().splitlines()
        return int(dict(line.split() for line in lines)["oom_kill"])

    def remove(self) -> None:
        wait_until(lambda: not (self.group / "cgroup.procs").read_text(), "the processes of the cgroup to exit")
        self.group.rmdir()
