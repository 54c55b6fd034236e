"""tests/plan.toml: the tier of each test, longer time limits, expected skips and the quarantine.

A key is the name of a test, or `test/pattern` for some of its cases.
"""
from __future__ import annotations

import dataclasses
import fnmatch
import pathlib
import tomllib
from collections.abc import Iterable

LIMIT = 120  # seconds
FUZZER_LIMIT = 400  # not in the file, whose keys must match a test in every build
TIERS = ("gate", "slow", "all")


def matches(key: str, test: str, case: str) -> bool:
    name, _, pattern = key.partition("/")
    return name == test and fnmatch.fnmatchcase(case, pattern or "*")


def patterns_in(table: dict[str, str], test: str) -> tuple[str, ...]:
    return tuple(pattern or "*" for name, _, pattern in (key.partition("/") for key in table) if name == test)


def reason_in(table: dict[str, str], test: str, case: str) -> str | None:
    return next((reason for key, reason in table.items() if matches(key, test, case)), None)


@dataclasses.dataclass(frozen=True)
class Selection:
    """Patterns of the cases of a test that run."""
    only: tuple[str, ...] = ("*",)
    omitted: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Plan:
    slow: dict[str, str] = dataclasses.field(default_factory=dict)
    when_changed: dict[str, list[str]] = dataclasses.field(default_factory=dict)  # the inputs of each test
    limits: dict[str, int] = dataclasses.field(default_factory=dict)
    skips: dict[str, str] = dataclasses.field(default_factory=dict)
    quarantine: dict[str, str] = dataclasses.field(default_factory=dict)
    alone: dict[str, str] = dataclasses.field(default_factory=dict)
    not_under: dict[str, dict[str, str]] = dataclasses.field(default_factory=dict)  # by build variant

    @staticmethod
    def read(file: pathlib.Path) -> Plan:
        return Plan(**tomllib.loads(file.read_text()))

    def selection(self, test: str, tier: str, variant: str = "") -> Selection | None:
        """None: the test has no case in this tier."""
        slow = patterns_in(self.slow, test)
        only = slow if tier == "slow" else ("*",)
        omitted = (slow if tier == "gate" else ()) + patterns_in(self.not_under.get(variant, {}), test)
        return Selection(only, omitted) if only and "*" not in omitted else None

    def limit(self, test: str) -> int:
        return self.limits.get(test, FUZZER_LIMIT if test.endswith("_fuzzer") else LIMIT)

    def all_keys(self) -> Iterable[str]:
        return (*self.slow, *self.when_changed, *self.limits, *self.skips, *self.quarantine, *self.alone,
                *(key for table in self.not_under.values() for key in table))
