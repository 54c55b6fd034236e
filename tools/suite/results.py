"""The cases of a finished test, and how they count."""
from __future__ import annotations

import dataclasses
import enum
import pathlib
import xml.etree.ElementTree as xml
from collections.abc import Iterable, Iterator

from .jobs import Exit, Job
from .plan import Plan, matches, reason_in


class Outcome(enum.Enum):
    PASSED = enum.auto()
    FAILED = enum.auto()
    SKIPPED = enum.auto()
    QUARANTINED = enum.auto()  # failed, and listed as intermittent
    OTHER_TIER = enum.auto()


@dataclasses.dataclass(frozen=True)
class Case:
    test: str
    name: str
    outcome: Outcome
    message: str = ""

    def __str__(self) -> str:
        return self.test + (f"/{self.name}" if self.name else "") + (f": {self.message}" if self.message else "")


def read_report(test: str, report: pathlib.Path) -> Iterator[Case]:
    for element in xml.parse(report).iter("testcase"):
        name = ".".join(filter(None, (element.get("classname"), element.get("name"))))
        failure, skip = next((each for each in element if each.tag in ("failure", "error")), None), element.find("skipped")
        if failure is not None:
            yield Case(test, name, Outcome.FAILED, " ".join(failure.get("message", "").split())[:200])
        elif skip is not None:
            yield Case(test, name, Outcome.SKIPPED, " ".join(skip.get("message", "").split()))
        else:
            yield Case(test, name, Outcome.OTHER_TIER if element.get("status") == "notrun" else Outcome.PASSED)


def cases_of(job: Job, end: Exit) -> list[Case]:
    """A program that fails without naming a case, or that reports none, counts as one failed case."""
    if job.report is None:
        return [Case(job.name, "", Outcome.FAILED if end.problem else Outcome.PASSED, end.problem or "")]
    try:
        cases = list(read_report(job.name, job.report))
    except (OSError, xml.ParseError):
        return [Case(job.name, "", Outcome.FAILED, end.problem or "it wrote no readable report")]
    outcomes = {case.outcome for case in cases} - {Outcome.OTHER_TIER}
    if Outcome.FAILED in outcomes:
        return [dataclasses.replace(case, message=f"{case.message} ({end.problem})") if end.has_timed_out and case.outcome == Outcome.FAILED else case
                for case in cases]
    if not outcomes:
        return [*cases, Case(job.name, "", Outcome.FAILED, "it ran no case")]
    # A Python file whose cases were all skipped exits with 5: the skips are judged by themselves.
    if end.problem and (outcomes != {Outcome.SKIPPED} or end.problem != "exit status 5"):
        return [*cases, Case(job.name, "", Outcome.FAILED, end.problem)]
    return cases


def judged(case: Case, plan: Plan, is_strict: bool) -> Case:
    """Strict, as in CI: a skip is a failure unless the plan expects it."""
    if case.outcome == Outcome.SKIPPED and is_strict and reason_in(plan.skips, case.test, case.name) is None:
        return dataclasses.replace(case, outcome=Outcome.FAILED, message=f"skipped, which tests/plan.toml does not allow: {case.message}")
    if case.outcome == Outcome.FAILED and (symptom := reason_in(plan.quarantine, case.test, case.name)):
        return dataclasses.replace(case, outcome=Outcome.QUARANTINED, message=f"{case.message} (known symptom: {symptom})")
    return case


def stale_keys(plan: Plan, tests: Iterable[str], cases: list[Case]) -> list[str]:
    """Keys of the plan that name no test, or no case of a test that has listed all its cases."""
    known = set(tests)
    complete = {case.test for case in cases} - {case.test for case in cases if case.outcome == Outcome.FAILED or "setUp" in case.name}
    return [key for key in plan.all_keys()
            if (test := key.partition("/")[0]) not in known or (test in complete and not any(matches(key, case.test, case.name) for case in cases))]


def summary(cases: list[Case]) -> list[str]:
    """The last lines of a run. A quarantined failure does not fail the run, and is not a pass: it counts as skipped."""
    def having(outcome: Outcome) -> list[Case]:
        return [case for case in cases if case.outcome == outcome]

    passed, failed, skipped, quarantined = map(having, (Outcome.PASSED, Outcome.FAILED, Outcome.SKIPPED, Outcome.QUARANTINED))
    lines = [f"{label}: {case}" for label, group in (("FAILED", failed), ("quarantined", quarantined), ("skipped", skipped)) for case in group]
    return [*lines, f"{len(passed)} passed, {len(failed)} failed, {len(skipped) + len(quarantined)} skipped"]
