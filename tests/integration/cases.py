"""Runs the test cases of a Python file as unittest does, and reports each one to the runner in tools/suite.

A run in which no case passed or failed has tested nothing, and exits with 5 as pytest does.

    VARPULIS_TEST_REPORT   file for the results in JUnit form, rewritten when a case starts and ends
    VARPULIS_TEST_ONLY     patterns of the cases to run, such as `Kafka.test_*`, separated by spaces; default: all
    VARPULIS_TEST_EXCEPT   patterns of the cases to omit

As a module it runs the named modules: python3 -m tests.integration.cases tools.tests.test_tree
"""
import fnmatch
import os
import sys
import time
import unittest
import xml.etree.ElementTree as xml
from collections.abc import Iterator
from typing import Any

NOTHING_RAN = 5
UNFINISHED = "the case did not finish"


def name_of(test: unittest.TestCase) -> str:
    """`Class.method`; for a fixture of a class or module, `Class.setUpClass`."""
    test = getattr(test, "test_case", test)  # of a subtest
    fixture, _, owner = test.id().partition(" (")
    return f"{owner.rstrip(')').rpartition('.')[2]}.{fixture}" if owner else ".".join(test.id().split(".")[-2:])


def cases_in(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for each in suite:
        yield from cases_in(each) if isinstance(each, unittest.TestSuite) else [each]


class Report:
    """One element for each case, whose failure or skip includes those of its subtests."""

    def __init__(self, path: str | None) -> None:
        self.path = path
        self.suite = xml.Element("testsuite")
        self.cases: dict[str, xml.Element] = {}

    def case(self, name: str) -> xml.Element:
        if name not in self.cases:
            self.cases[name] = xml.SubElement(self.suite, "testcase", name=name)
        return self.cases[name]

    def mark(self, name: str, kind: str, message: str) -> xml.Element:
        return xml.SubElement(self.case(name), kind, message="".join(each if each.isprintable() else " " for each in message))

    def has_run_a_case(self) -> bool:
        return any(case.get("status") != "notrun" and case.find("skipped") is None for case in self.cases.values())

    def save(self) -> None:
        if self.path:
            xml.ElementTree(self.suite).write(f"{self.path}.new", encoding="utf-8")
            os.replace(f"{self.path}.new", self.path)


class Result(unittest.TextTestResult):
    report: Report

    def startTest(self, test: unittest.TestCase) -> None:
        super().startTest(test)
        self.started = time.monotonic()
        # Stays in the report if the process dies or is killed.
        self.unfinished = self.report.mark(name_of(test), "failure", UNFINISHED)
        self.report.save()

    def stopTest(self, test: unittest.TestCase) -> None:
        super().stopTest(test)
        case = self.report.case(name_of(test))
        if case.find("failure") is not None and self.unfinished in case:  # Python 3.12 stops skipped cases that it has not started
            case.remove(self.unfinished)
            case.set("time", f"{time.monotonic() - self.started:.2f}")
        self.report.save()

    def add_problem(self, test: unittest.TestCase, error: Any) -> None:
        self.report.mark(name_of(test), "failure", f"{error[0].__name__}: {error[1]}"[:300])

    def addError(self, test: unittest.TestCase, err: Any) -> None:
        super().addError(test, err)
        self.add_problem(test, err)

    def addFailure(self, test: unittest.TestCase, err: Any) -> None:
        super().addFailure(test, err)
        self.add_problem(test, err)

    def addSubTest(self, test: unittest.TestCase, subtest: unittest.TestCase, err: Any) -> None:
        super().addSubTest(test, subtest, err)
        if err is not None:
            self.add_problem(test, err)

    def addSkip(self, test: unittest.TestCase, reason: str) -> None:
        super().addSkip(test, reason)
        self.report.mark(name_of(test), "skipped", reason)


class Runner(unittest.TextTestRunner):
    """Takes its settings out of the environment, so that test files that a test starts do not inherit them."""

    def __init__(self, **options: Any) -> None:
        super().__init__(resultclass=Result, **options)
        Result.report = Report(os.environ.pop("VARPULIS_TEST_REPORT", None))
        self.only = os.environ.pop("VARPULIS_TEST_ONLY", "*").split()
        self.omitted = os.environ.pop("VARPULIS_TEST_EXCEPT", "").split()

    def is_selected(self, name: str) -> bool:
        return any(fnmatch.fnmatchcase(name, each) for each in self.only) and not any(fnmatch.fnmatchcase(name, each) for each in self.omitted)

    def run(self, test: Any) -> Any:
        selected = unittest.TestSuite()
        for case in cases_in(test):
            if self.is_selected(name_of(case)):
                selected.addTest(case)
            else:
                Result.report.case(name_of(case)).set("status", "notrun")
        result = super().run(selected)
        Result.report.save()
        return result


def main(module: str | None = "__main__", argv: list[str] | None = None) -> None:
    if not unittest.main(module, argv=argv, testRunner=Runner, exit=False).result.wasSuccessful():
        sys.exit(1)
    if not Result.report.has_run_a_case():
        print("error: no test case ran: all were skipped, or none was selected", file=sys.stderr)
        sys.exit(NOTHING_RAN)


if __name__ == "__main__":
    main(module=None)
