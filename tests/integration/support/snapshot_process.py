"""Suspends the child process that serializes a checkpoint, so that the checkpoint lasts as long as a test needs."""
import contextlib
import os
import pathlib
import signal
import time
import unittest
from collections.abc import Callable

from waiting import wait_until
from frozen import freeze


def proc_file(pid: int, name: str) -> str:
    """Empty once the process or thread is gone."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return pathlib.Path(f"/proc/{pid}/{name}").read_text()
    return ""


class SnapshotProcess:
    def __init__(self, pid: int) -> None:
        self.pid = pid

    def state(self) -> str:
        """T if it is suspended, Z if it has exited, and empty once it is reaped."""
        return proc_file(self.pid, "stat").partition("(varpulis-save) ")[2][:1]

    def send(self, number: signal.Signals) -> None:
        with contextlib.suppress(ProcessLookupError):
            if self.state():
                os.kill(self.pid, number)

    def suspend(self, written_max: int) -> bool:
        """False if it is too late: the server might complete the checkpoint without the process."""
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            freeze(self.pid)
        if self.state() == "T":
            written = proc_file(self.pid, "io").partition("wchar:")[2].split()  # not all kernels count it
            if not written or int(written[0]) <= written_max:
                return True
        self.send(signal.SIGCONT)
        return False

    def wait_until_reaped(self) -> None:
        wait_until(lambda: not self.state(), "the server to reap the snapshot process")

    def wait_until_dead(self) -> None:
        """In a container, an orphan may never be reaped."""
        wait_until(lambda: self.state() in ("", "Z"), "the snapshot process to end with its server")


def snapshot_processes(server: int) -> list[SnapshotProcess]:
    children = [SnapshotProcess(int(pid)) for thread in os.listdir(f"/proc/{server}/task") for pid in proc_file(server, f"task/{thread}/children").split()]
    return [child for child in children if child.state()]


def suspend_next(test: unittest.TestCase, server: int, written_max: int, is_expected: Callable[[], bool]) -> SnapshotProcess | None:
    """Polls while one is expected, and can miss it."""
    while is_expected():
        for child in snapshot_processes(server):
            if child.suspend(written_max):
                test.addCleanup(child.send, signal.SIGKILL)
                return child
        time.sleep(0.0005)
    return None
