"""Runs every integration test file with /bin/false in place of the program. A file that still passes does not test the program."""
from __future__ import annotations

import argparse
import concurrent.futures
import dataclasses
import shutil
import sys
import threading

from . import discovery, jobs, results
from .discovery import ROOT, Kind, Test
from .plan import LIMIT, Selection
from .results import Case, Outcome

BUILD = ROOT / "build" / "release"
REPORTS = BUILD / "reports" / "sensitivity"


def check(test: Test, cancelled: threading.Event) -> Case:
    interpreter, file, _program = test.command
    job = dataclasses.replace(test, command=[interpreter, file, "/bin/false", "--failfast"]).job(Selection(), REPORTS, LIMIT)
    end = jobs.run(job, REPORTS / f"{test.name}.log", cancelled)
    if end.problem is None:
        return Case(test.name, "", Outcome.FAILED, "it passes with /bin/false as the program")
    if end.has_timed_out:
        return Case(test.name, "", Outcome.FAILED, f"it does not notice that the program has exited: {end.problem}")
    return Case(test.name, "", Outcome.PASSED)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--jobs", type=int, default=2, help="number of processors to use")
    shutil.rmtree(REPORTS, ignore_errors=True)
    REPORTS.mkdir(parents=True)
    cancelled = threading.Event()
    pool = concurrent.futures.ThreadPoolExecutor(4 * parser.parse_args().jobs)  # they mostly wait
    try:
        cases = list(pool.map(lambda test: check(test, cancelled), (test for test in discovery.registered(BUILD) if test.kind == Kind.PYTHON)))
    finally:
        cancelled.set()
        pool.shutdown(cancel_futures=True)
    print("\n".join(results.summary(cases)))
    return 0 if cases and all(case.outcome == Outcome.PASSED for case in cases) else 1


if __name__ == "__main__":
    sys.exit(main())
