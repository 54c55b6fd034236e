"""The tests that have passed in a stage, so that `./dev ci --resume` runs only the others."""
from __future__ import annotations

import hashlib
import json
import pathlib

from .plan import Selection
from .results import Case, Outcome


class Progress:
    def __init__(self, directory: str | None, build: str) -> None:
        """Without a directory, nothing is remembered."""
        self.directory = directory
        self.build = build

    def file_of(self, test: str, selection: Selection) -> pathlib.Path | None:
        """A pass does not count for another build, or for other cases of the test."""
        variant = hashlib.sha256(f"{self.build} {selection}".encode()).hexdigest()[:12]
        return pathlib.Path(self.directory, f"{test}-{variant}.json") if self.directory else None

    def passed(self, test: str, selection: Selection) -> list[Case] | None:
        file = self.file_of(test, selection)
        if file is None or not file.exists():
            return None
        return [Case(test, name, Outcome[outcome], message) for name, outcome, message in json.loads(file.read_text())]

    def save(self, test: str, selection: Selection, cases: list[Case]) -> None:
        file = self.file_of(test, selection)
        if file is None or any(case.outcome in (Outcome.FAILED, Outcome.QUARANTINED) for case in cases):
            return
        unfinished = file.with_suffix(".new")
        unfinished.write_text(json.dumps([(case.name, case.outcome.name, case.message) for case in cases]))
        unfinished.replace(file)
