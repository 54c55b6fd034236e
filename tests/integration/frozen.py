"""Processes that hang: they do nothing, and the system still accepts connections for them."""
import contextlib
import os
import pathlib
import signal

from waiting import wait_until


def has_running_thread(pid: int) -> bool:
    for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            if (thread / "stat").read_text().rpartition(")")[2].split()[0] not in "TtZX":
                return True
    return False


def freeze(pid: int) -> None:
    """Returns when all threads stand still. The signal wakes one of them; until that one gets a processor, the others go on and answer requests."""
    os.kill(pid, signal.SIGSTOP)
    wait_until(lambda: not has_running_thread(pid), f"process {pid} to stop", interval=0.001)
