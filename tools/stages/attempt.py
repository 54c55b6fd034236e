"""One run of a stage, which may be interrupted and resumed. Its state is in build/stages/STAGE."""
from __future__ import annotations

import pathlib
import shutil

from tools.changes import git

from . import records


class Attempt:
    def __init__(self, root: pathlib.Path, stage: str) -> None:
        self.root = root
        self.stage = stage
        self.directory = root / "build" / "stages" / stage
        # The commit of the oldest result. Missing: a result came from uncommitted code.
        self.first_commit = self.directory / "commit"
        self.passed = self.directory / "passed"

    def start(self) -> None:
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.mkdir(parents=True)
        if not records.uncommitted(self.root, self.stage):
            self.first_commit.write_text(git(self.root, "rev-parse", "HEAD").strip())

    def resume(self) -> None:
        if not self.directory.exists():
            self.start()
        elif self.first_commit.exists() and (obstacle := self.obstacle()):
            raise SystemExit(f"error: cannot resume stage {self.stage}: {obstacle}. Hint: commit on top of its run, or start again with --full")

    def obstacle(self) -> str | None:
        """Why the results cannot be attributed to a commit."""
        if not self.first_commit.exists():
            return "it ran with uncommitted changes"
        if changed := records.uncommitted(self.root, self.stage):
            return f"{changed[0]} has uncommitted changes"
        if not records.is_in_history(self.root, commit := self.first_commit.read_text()):
            return f"it started at {commit[:8]}, which is not an ancestor of HEAD"
        return None

    def finish(self) -> str:
        """Records a pass if possible, and returns the outcome."""
        if obstacle := self.obstacle():
            outcome = f"passed, but is not recorded because {obstacle}"
        else:
            commit = self.first_commit.read_text()
            records.write(self.root, self.stage, commit)
            outcome = f"passed, recorded at {commit[:8]} in {records.FILE}"
        self.passed.write_text(outcome)
        return outcome
