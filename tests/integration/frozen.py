"""Processes that hang: they do nothing, and the system still accepts connections for them."""
import contextlib
import os
import pathlib
import signal
import time


def has_running_thread(pid: int) -> bool:
    for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            if (thread / "stat").read_text().rpartition(")")[2].split()[0] not in "TtZX":
                return True
    return False


def freeze(pid: int) -> None:
    """Returns when all threads stand still. The signal wakes one of them; until that one gets a processor, the others go on and answer requests."""
    os.kill(pid, signal.SIGSTOP)
    end = time.monotonic() + 60
    while has_running_thread(pid):
        if time.monotonic() > end:
            raise TimeoutError(f"the process {pid} to stand still")
        time.sleep(0.001)
