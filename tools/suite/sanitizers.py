"""A sanitizer's report fails the test that caused it, even if the test does not notice the process that wrote it."""
from __future__ import annotations

import os
import pathlib
import re
import shutil
import subprocess

from .discovery import ROOT
from .results import Case, Outcome

SUPPRESSIONS = ROOT / "tests" / "sanitizers" / "thread_suppressions.txt"
# ThreadSanitizer blocks other threads while it symbolizes a report, even one that it then suppresses. That takes longer than a heartbeat timeout.
UNSYMBOLIZED = "symbolize=0:stack_trace_format='    #%n (%m+%o)'"
ADDRESS = re.compile(r"\((/[^()\n]+)\+(0x[0-9a-f]+)\)")


def environment(directory: pathlib.Path, test: str) -> dict[str, str]:
    """Each process appends its ID to the name of its report."""
    log = f"log_path='{directory / test}.sanitizer'"
    return {"ASAN_OPTIONS": log, "UBSAN_OPTIONS": f"{log}:print_stacktrace=1", "TSAN_OPTIONS": f"{log}:{UNSYMBOLIZED}:suppressions='{SUPPRESSIONS}'"}


def reports(directory: pathlib.Path, test: str) -> list[pathlib.Path]:
    return sorted(directory.glob(f"{test}.sanitizer.*"))


def symbolize(report: pathlib.Path) -> None:
    """Puts the function and its source line before each address. Without a symbolizer, the report stays as it is."""
    text, symbolizer = report.read_text(errors="replace"), shutil.which(os.environ.get("LLVM_SYMBOLIZER_PATH", "llvm-symbolizer"))
    if symbolizer is None or "ThreadSanitizer" not in text:
        return
    queries = "".join(f'"{module}" {offset}\n' for module, offset in ADDRESS.findall(text))
    done = subprocess.run([symbolizer, "--pretty-print"], input=queries, capture_output=True, text=True, check=False)
    places = iter(done.stdout.split("\n\n"))
    report.write_text(ADDRESS.sub(lambda address: f"{next(places, '??')} {address[0]}", text))


def failure(test: str, report: pathlib.Path) -> Case:
    summaries = (line.removeprefix("SUMMARY: ") for line in report.read_text(errors="replace").splitlines() if line.startswith("SUMMARY: "))
    return Case(test, report.name, Outcome.FAILED, next(summaries, "a sanitizer wrote this report")[:200])
