"""The child process that serializes a checkpoint."""
import contextlib
import os
import pathlib
import signal

from waiting import wait_until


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

    def wait_until_reaped(self) -> None:
        wait_until(lambda: not self.state(), "the server to reap the snapshot process")

    def wait_until_dead(self) -> None:
        """In a container, an orphan may never be reaped."""
        wait_until(lambda: self.state() in ("", "Z"), "the snapshot process to end with its server")


def snapshot_processes(server: int) -> list[SnapshotProcess]:
    children = [SnapshotProcess(int(pid)) for thread in os.listdir(f"/proc/{server}/task") for pid in proc_file(server, f"task/{thread}/children").split()]
    return [child for child in children if child.state()]
