"""The second tier, for ./dev ci. The stages are the functions of tools/dev/shared/stages.sh."""
from __future__ import annotations

import argparse
import os
import pathlib
import signal
import subprocess
import sys
import time

from . import parsers, records
from .attempt import Attempt

TIMEOUT = ("timeout", "--kill-after", "30", "90m")
TIMED_OUT = 124


def execute(attempt: Attempt) -> str:
    print(f"== stage {attempt.stage}", file=sys.stderr, flush=True)
    script = f". tools/dev/shared/shell.sh; . tools/dev/shared/stages.sh; stage_{attempt.stage}"
    start = time.monotonic()
    with subprocess.Popen([*TIMEOUT, "bash", "-euo", "pipefail", "-c", script], env=os.environ | {"VARPULIS_PROGRESS": str(attempt.directory)}) as process:
        try:
            status = process.wait()
        finally:
            process.terminate()  # timeout leaves the terminal's process group, so it does not see Ctrl-C
    outcome = attempt.finish() if status == 0 else "timed out" if status == TIMED_OUT else "failed"
    return f"{outcome}, {round((time.monotonic() - start) / 60)} min"


def run(root: pathlib.Path, stages: list[str], is_resumed: bool) -> int:
    attempts = [Attempt(root, stage) for stage in stages]
    # All at once, so that resuming does not mistake an older result for one of a stage that this run has not reached.
    for attempt in attempts:
        (attempt.resume if is_resumed else attempt.start)()
    # A failed stage does not stop the others: a full run takes hours, and should report all that it can.
    outcomes = [f"{attempt.passed.read_text()} (not run again)" if attempt.passed.exists() else execute(attempt) for attempt in attempts]
    for stage, outcome in zip(stages, outcomes, strict=True):
        print(f"stage {stage}: {outcome}")
    failed = [attempt.stage for attempt in attempts if not attempt.passed.exists()]
    if failed:
        print(f"Hint: ./dev ci --resume {' '.join(failed)} runs only the tests that have not passed")
    return 1 if failed else 0


def list_by_age(root: pathlib.Path, stages: list[str]) -> None:
    for age in sorted((records.age_of(root, stage) for stage in stages), key=lambda age: (-age.lines, age.is_current)):
        print(f"{age.stage:<12} {age}")


def require_current(root: pathlib.Path, stages: list[str]) -> None:
    if stale := [age for stage in stages if not (age := records.age_of(root, stage)).is_current]:
        raise SystemExit(f"error: these stages have not passed on the current code: {', '.join(f'{age.stage} ({age})' for age in stale)}. "
                         f"Hint: run ./dev ci --full {' '.join(age.stage for age in stale)}, and commit {records.FILE}")


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m tools.stages", description=__doc__)
    parser.add_argument("action", choices=("full", "resume", "stale", "require", "changed-fuzzers"))
    parser.add_argument("stages", nargs="*")
    options, root = parser.parse_args(), pathlib.Path.cwd()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    match options.action:
        case "stale":
            list_by_age(root, options.stages)
        case "require":
            require_current(root, options.stages)
        case "changed-fuzzers":
            print(*parsers.affected(root, records.age_of(root, "parsers").files))
        case _:
            return run(root, options.stages, options.action == "resume")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("interrupted. Hint: ./dev ci --resume continues")
