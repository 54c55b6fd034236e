"""Runs the tests of a build. The last line is 'N passed, N failed, N skipped'; the exit status is 1 if any failed."""
from __future__ import annotations

import argparse
import collections
import concurrent.futures
import dataclasses
import os
import re
import shutil
import signal
import sys
import threading
import time

from . import discovery, jobs, oracles, results, sanitizers, timings, windows
from .discovery import ROOT, Kind, Test
from .plan import TIERS, Plan, Selection
from .progress import Progress
from .results import Case, Outcome

LOG_TAIL = 12_000  # characters
BUILD_LIMIT = 3600  # seconds
RELEASE = "build/release"
WAITING_TESTS_MAX = 16  # more could exhaust the blocks of tests/integration/port_blocks.py


class Suite:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.plan = Plan.read(ROOT / "tests" / "plan.toml")
        self.build = ROOT / options.build
        self.reports = self.build / "reports" / options.tier
        # The record is about the release build.
        self.unchanged = oracles.unchanged(ROOT, self.plan.when_changed) if (options.tier, options.build) == ("gate", RELEASE) else []
        self.cancelled = threading.Event()
        self.seconds: dict[str, float] = {}
        # Taken out of the environment, so that a suite that a test starts does not inherit it.
        self.progress = Progress(os.environ.pop("VARPULIS_PROGRESS", None), options.build)

    def selection(self, test: Test) -> Selection | None:
        return None if test.name in self.unchanged else self.plan.selection(test.name, self.options.tier, self.options.variant)

    def named_tests(self) -> list[Test]:
        name = self.options.name
        tests = [test for test in discovery.all_tests(self.build) if not name or re.search(name, test.name)]
        if name and (paths := discovery.scenario_paths(name)):
            tests = [test for test in tests if test.kind != Kind.SCENARIOS] + list(discovery.scenarios(self.build, paths))
        return tests

    def tests(self) -> list[Test]:
        """Those of the tier that the options select. The ones with long limits come first, so that they do not end last."""
        tests = [test for test in self.named_tests() if test.kind.value in self.options.kinds and self.selection(test)]
        return sorted(tests, key=lambda test: (-self.plan.limit(test.name), list(Kind).index(test.kind)))

    def execute(self, job: jobs.Job) -> list[Case]:
        log = self.reports / f"{job.name}.log"
        if self.options.variant in ("asan", "tsan"):
            job = dataclasses.replace(job, environment=job.environment | sanitizers.environment(self.reports, job.name))
        end = jobs.run(job, log, self.cancelled)
        cases = [results.judged(case, self.plan, self.options.strict) for case in results.cases_of(job, end)]
        findings = sanitizers.reports(self.reports, job.name)
        for report in findings:
            sanitizers.symbolize(report)
        cases += [sanitizers.failure(job.name, report) for report in findings]
        self.seconds[job.name] = end.seconds
        counts = collections.Counter(case.outcome for case in cases if case.outcome != Outcome.OTHER_TIER)
        text = f"{job.name:<32} {end.seconds:6.1f} s  {', '.join(f'{outcome.name.lower()} {count}' for outcome, count in counts.items())}\n"
        if (counts[Outcome.FAILED] or counts[Outcome.QUARANTINED]) and not self.cancelled.is_set():
            text += f"---- {os.path.relpath(log, ROOT)}\n{log.read_text(errors='replace')[-LOG_TAIL:]}\n----\n"
            text += "".join(f"{report.read_text(errors='replace')[:LOG_TAIL]}\n----\n" for report in findings[:1])
        print(text, end="", flush=True)
        return cases

    def run_test(self, test: Test) -> list[Case]:
        selection = self.selection(test)
        assert selection is not None
        if (cases := self.progress.passed(test.name, selection)) is not None:
            print(f"{test.name:<32} passed earlier in this stage\n", end="", flush=True)
            return cases
        cases = self.execute(test.job(selection, self.reports, self.plan.limit(test.name) * self.options.slowdown, self.options.fuzz_seconds))
        self.progress.save(test.name, selection, cases)
        return cases

    def compile_tests(self) -> list[Case]:
        command = ["nice", "ninja", "-C", str(self.build), "-j", str(self.options.jobs), "--quiet"]
        if self.options.kinds == [Kind.FUZZER.value]:
            command += [test.name for test in self.tests()]  # not the whole product
        cases = self.execute(jobs.Job("compile_tests", command, ROOT, None, BUILD_LIMIT))
        return [case for case in cases if case.outcome != Outcome.PASSED]  # a compilation is not a test

    def run(self) -> list[Case]:
        shutil.rmtree(self.reports, ignore_errors=True)
        self.reports.mkdir(parents=True)
        compiled = (Kind.GTEST, Kind.PROGRAM, Kind.FUZZER)
        # Most integration tests wait more than they compute, so there are two for each processor. The compiler runs beside them, then what it built.
        waiting, computing = map(concurrent.futures.ThreadPoolExecutor, (min(2 * self.options.jobs, WAITING_TESTS_MAX), self.options.jobs))
        try:
            tests = self.tests()
            alone = [test for test in tests if test.kind not in compiled and test.name in self.plan.alone]
            running = [waiting.submit(self.run_test, test) for test in tests if test.kind not in compiled and test not in alone]
            cases = self.compile_tests() if any(test.kind in compiled for test in tests) else []
            if not cases:  # CTest lists a command only once its executable exists
                running += [computing.submit(self.run_test, test) for test in self.tests() if test.kind in compiled]
            cases += [case for each in running for case in each.result()]
            return cases + [case for test in alone for case in waiting.submit(self.run_test, test).result()]
        finally:
            self.cancelled.set()
            for pool in (waiting, computing):
                pool.shutdown(cancel_futures=True)

    def check_plan(self, cases: list[Case]) -> list[Case]:
        tests = discovery.all_tests(self.build)
        if not any(test.kind == Kind.GTEST for test in tests):
            return []  # the preset release shares the directory of ci, but registers no tests
        stale = results.stale_keys(self.plan, (test.name for test in tests), cases)
        return [Case("tests/plan.toml", "", Outcome.FAILED, f"'{key}' matches no test case. Hint: correct or remove the key") for key in stale]

    def breakdown(self, cases: list[Case]) -> str:
        kinds = {test.name: test.kind.value for test in self.tests()}
        passed = collections.Counter(kinds[case.test] for case in cases if case.outcome == Outcome.PASSED)
        return f"passed by kind: {', '.join(f'{kind} {count}' for kind, count in sorted(passed.items())) or 'none'}"


class WineSuite(Suite):
    def __init__(self, options: argparse.Namespace) -> None:
        super().__init__(options)
        self.windows = windows.WindowsPlan.read(ROOT / "tests" / "windows.toml")
        self.plan = dataclasses.replace(self.plan, skips=self.plan.skips | self.windows.skipped)

    def selection(self, test: Test) -> Selection | None:
        selection = self.windows.selection(test.name)
        # GoogleTest does not report filtered cases, so its cases skip themselves.
        return Selection() if selection and test.kind == Kind.GTEST else selection

    def named_tests(self) -> list[Test]:
        return [test for test in windows.all_tests(self.build) if re.search(self.options.name or "", test.name)]

    def compile_tests(self) -> list[Case]:
        return []  # ./dev windows has built those that run

    def run(self) -> list[Case]:
        cases = super().run()
        return [*cases, *self.windows.omissions([test.name for test in self.named_tests()], cases),
                *self.windows.unmatched([test.name for test in windows.all_tests(self.build)])]


def parse_options() -> argparse.Namespace:
    kinds = [kind.value for kind in Kind if kind != Kind.TRIALS]
    parser = argparse.ArgumentParser(prog="python3 -m tools.suite", description=__doc__)
    parser.add_argument("name", nargs="?", help="a regular expression for the names of tests, or a topic of scenarios")
    parser.add_argument("--build", default=RELEASE, help="the build directory")
    parser.add_argument("--tier", choices=TIERS, default="all")
    parser.add_argument("--kinds", type=lambda text: text.split(","), default=kinds, help=f"{Kind.TRIALS.value}, or some of the default: {','.join(kinds)}")
    parser.add_argument("--jobs", type=int, default=2, help="number of processors to use")
    parser.add_argument("--slowdown", type=float, default=1, help="factor for all time limits, for instrumented builds")
    parser.add_argument("--variant", default="", help="asan, tsan or portable: omit the cases that do not apply to that build")
    parser.add_argument("--fuzz-seconds", type=int, default=0, help="how long each fuzzer mutates at random; default: a fixed series of mutations")
    parser.add_argument("--wine", action="store_true", help="test a Windows build as tests/windows.toml describes; ./dev windows prepares Wine")
    parser.add_argument("--strict", action="store_true", default=bool(os.environ.get("CI")), help="fail on unexpected skips; the default in CI")
    parser.add_argument("--phases", help="'name=seconds ...' of the phases before the tests; prints the timings of the whole run")
    return parser.parse_args()


def main() -> int:
    options = parse_options()
    # Also undoes the SIG_IGN of a background job, which the programs under test would inherit.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    os.environ["VARPULIS_TEST_SLOWDOWN"] = str(options.slowdown)  # for the timeouts inside tests
    start, suite = time.monotonic(), (WineSuite if options.wine else Suite)(options)
    cases = suite.run()
    if not cases:
        cases.append(Case(options.name or options.tier, "", Outcome.FAILED, "no test and no scenario topic matches"))
    if options.build == RELEASE:  # other presets do not build every test
        cases += suite.check_plan(cases)
    lines = ["", *(f"not run: {name}, whose inputs have not changed since it passed (./dev ci --full {oracles.STAGE})" for name in suite.unchanged)]
    if options.phases is not None:
        lines += [*timings.compilation(suite.build / ".ninja_log"), *timings.phases(options.phases, time.monotonic() - start)]
    print("\n".join([*lines, f"slowest tests: {timings.slowest(suite.seconds)}", suite.breakdown(cases), *results.summary(cases)]))
    return 1 if any(case.outcome == Outcome.FAILED for case in cases) else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("interrupted")
