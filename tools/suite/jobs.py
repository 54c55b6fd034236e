"""Runs one test program in a process group of its own, within a time limit."""
from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import signal
import subprocess
import threading
import time

from tests.integration.waiting import StallTimer


@dataclasses.dataclass(frozen=True)
class Job:
    name: str
    command: list[str]
    directory: pathlib.Path
    report: pathlib.Path | None  # where it writes its cases in JUnit form; None: the program is one case
    limit: float  # seconds without a change of the report, not counting waits for a processor
    environment: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Exit:
    problem: str | None  # None: exit status 0
    seconds: float
    has_timed_out: bool = False


def kill_group(process: subprocess.Popen[bytes]) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def version_of(report: pathlib.Path | None) -> int:
    return report.stat().st_mtime_ns if report and report.exists() else 0


def run(job: Job, log: pathlib.Path, cancelled: threading.Event) -> Exit:
    """Kills whatever the program leaves running, whether it ends, times out or is cancelled."""
    start = time.monotonic()
    try:
        with log.open("wb") as output:
            process = subprocess.Popen(job.command, cwd=job.directory, env=os.environ | job.environment, stdin=subprocess.DEVNULL, stdout=output,
                                       stderr=output, start_new_session=True)
    except OSError as error:
        return Exit(f"cannot start {job.command[0]}: {error.strerror}", 0)
    seen, timer = 0, StallTimer(job.limit, process.pid)
    try:
        while not cancelled.is_set():
            with contextlib.suppress(subprocess.TimeoutExpired):
                status = process.wait(0.2)
                return Exit(f"exit status {status}" if status else None, time.monotonic() - start)
            if (version := version_of(job.report)) != seen:
                seen = version
                timer.restart()
            elif timer.has_expired():
                return Exit(f"timed out after {job.limit:g} s", time.monotonic() - start, has_timed_out=True)
        return Exit("cancelled", time.monotonic() - start)
    finally:
        kill_group(process)
