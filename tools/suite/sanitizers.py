"""A sanitizer's report fails the test that caused it, even if the test does not notice the process that wrote it."""
from __future__ import annotations

import pathlib

from .discovery import ROOT
from .results import Case, Outcome

SUPPRESSIONS = ROOT / "tests" / "sanitizers" / "thread_suppressions.txt"


def environment(directory: pathlib.Path, test: str) -> dict[str, str]:
    """Each process appends its ID to the name of its report."""
    log = f"log_path='{directory / test}.sanitizer'"
    return {"ASAN_OPTIONS": log, "UBSAN_OPTIONS": f"{log}:print_stacktrace=1", "TSAN_OPTIONS": f"{log}:suppressions='{SUPPRESSIONS}'"}


def reports(directory: pathlib.Path, test: str) -> list[pathlib.Path]:
    return sorted(directory.glob(f"{test}.sanitizer.*"))


def failure(test: str, report: pathlib.Path) -> Case:
    summaries = (line.removeprefix("SUMMARY: ") for line in report.read_text(errors="replace").splitlines() if line.startswith("SUMMARY: "))
    return Case(test, report.name, Outcome.FAILED, next(summaries, "a sanitizer wrote this report")[:200])
