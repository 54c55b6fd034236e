"""The tests of the Windows executable under Wine. tests/windows.toml selects them and gives the reason for every omission."""
from __future__ import annotations

import dataclasses
import fnmatch
import pathlib
import sys
import tomllib
from collections.abc import Iterator

from . import discovery
from .discovery import ROOT, Kind, Test
from .plan import Selection, patterns_in, reason_in
from .results import Case, Outcome


def all_tests(build: pathlib.Path) -> Iterator[Test]:
    """Those that could apply to Windows. The build has no CTest entries."""
    executable, integration = str(build / "varpulis.exe"), ROOT / "tests" / "integration"
    for test in discovery.scenarios(build, list(discovery.SCENARIOS)):
        yield dataclasses.replace(test, command=["wine", executable, *test.command[1:]])
    for file in sorted([*integration.rglob("*_test.py"), *integration.rglob("windows_*_trial.py")]):
        yield Test(file.stem.removesuffix("_test"), Kind.PYTHON, [sys.executable, str(integration / "run.py"), str(file), executable])
    for library in sorted({file.relative_to(ROOT).parts[1] for top in ("src", "apps") for file in (ROOT / top).rglob("*_test.cpp")}):
        yield Test(f"{library}_test", Kind.GTEST, ["wine", str(build / "src" / library / f"varpulis_{library}_test.exe")])
    yield from discovery.console(build)
    yield from discovery.python_package(build)


@dataclasses.dataclass(frozen=True)
class WindowsPlan:
    run: list[str]  # patterns of test names
    skipped: dict[str, str]  # reasons, by a pattern of test names or by `test/pattern`; the first match applies

    @staticmethod
    def read(file: pathlib.Path) -> WindowsPlan:
        content = tomllib.loads(file.read_text())
        return WindowsPlan(content["run"], {key: group["reason"] for group in content["skip"] for key in group["tests"]})

    def selection(self, test: str) -> Selection | None:
        runs = any(fnmatch.fnmatchcase(test, pattern) for pattern in self.run)
        return Selection(omitted=patterns_in(self.skipped, test)) if runs else None

    def omissions(self, tests: list[str], cases: list[Case]) -> Iterator[Case]:
        """A skip for each test and case that did not run, or a failure if no reason is given."""
        reasons = {(case.test, case.name): reason_in(self.skipped, case.test, case.name) for case in cases if case.outcome == Outcome.OTHER_TIER}
        for test in tests:
            if not self.selection(test):
                reasons[test, ""] = next((reason for key, reason in self.skipped.items() if fnmatch.fnmatchcase(test, key)), None)
        for (test, case), reason in sorted(reasons.items()):
            yield Case(test, case, Outcome.SKIPPED if reason else Outcome.FAILED, reason or "omitted without a reason. Hint: add it to tests/windows.toml")

    def unmatched(self, tests: list[str]) -> Iterator[Case]:
        for key in (*self.run, *self.skipped):
            if not fnmatch.filter(tests, key.partition("/")[0]):
                yield Case("tests/windows.toml", "", Outcome.FAILED, f"'{key}' matches no test. Hint: correct or remove it")
