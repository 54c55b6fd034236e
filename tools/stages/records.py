"""tools/last_passed: a line `STAGE COMMIT` for each stage that has passed, and what has changed since."""
from __future__ import annotations

import dataclasses
import math
import pathlib
import subprocess
from collections.abc import Sequence

from tools.changes import git

FILE = "tools/last_passed"
# Committing a record must not make it stale.
EVERYTHING = (".", f":!{FILE}", ":!tools/last_linted")
CODE = (*EVERYTHING, ":!*.md")


def read(root: pathlib.Path) -> dict[str, str]:
    records = {}
    for line in (root / FILE).read_text().splitlines() if (root / FILE).exists() else []:
        match line.split():
            case [stage, commit]:
                records[stage] = commit
            case [_, *_]:
                raise SystemExit(f"error: invalid line '{line}' in {FILE}. Hint: each line is STAGE COMMIT")
    return records


def write(root: pathlib.Path, stage: str, commit: str) -> None:
    records = read(root) | {stage: commit}
    (root / FILE).write_text("".join(f"{name} {records[name]}\n" for name in sorted(records)))


def is_in_history(root: pathlib.Path, commit: str) -> bool:
    return subprocess.run(["git", "merge-base", "--is-ancestor", commit, "HEAD"], cwd=root, capture_output=True, check=False).returncode == 0


def inputs_of(stage: str) -> Sequence[str]:
    return EVERYTHING if stage in ("docs", "gate") else CODE


def uncommitted(root: pathlib.Path, stage: str) -> list[str]:
    status = git(root, "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all", "--", *inputs_of(stage))
    return [entry[3:] for entry in status.split("\0") if entry]


@dataclasses.dataclass(frozen=True)
class Age:
    """What has changed since a stage passed. Without a usable record, `files` is None."""
    stage: str
    commit: str | None
    files: frozenset[str] | None = None
    lines: float = math.inf

    @property
    def is_current(self) -> bool:
        return self.files == frozenset()

    def __str__(self) -> str:
        if self.commit is None:
            return "no record"
        if self.files is None:
            return f"passed at {self.commit[:8]}, which is not in this clone's history"
        return f"passed at {self.commit[:8]}; " + (f"changed since: lines {self.lines:,}, files {len(self.files):,}" if self.files else "current")


def age_of(root: pathlib.Path, stage: str) -> Age:
    commit = read(root).get(stage)
    if commit is None or not is_in_history(root, commit):
        return Age(stage, commit)
    inputs = inputs_of(stage)
    # A reverted change counts too: a resumed stage may have passed only because of it.
    committed = git(root, "log", "-z", "--format=", "--name-only", "--no-renames", "--diff-merges=first-parent", f"{commit}..HEAD", "--", *inputs)
    counts = (count for line in git(root, "diff", "--numstat", commit, "--", *inputs).splitlines() for count in line.split("\t")[:2])
    return Age(stage, commit, frozenset([*filter(None, committed.split("\0")), *uncommitted(root, stage)]), sum(int(each) for each in counts if each != "-"))
