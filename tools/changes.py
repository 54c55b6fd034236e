"""What has changed in a clone since a commit, committed or not. A file that was renamed counts by its changed lines."""
from __future__ import annotations

import dataclasses
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

HUNK = re.compile(r"^@@ -\d+(?:,(\d+))? \+(\d+)(?:,(\d+))? @@")
# The headers under editors/ are those of tree-sitter, and templates are no C++ until they are filled in.
CPP = ("*.cpp", "*.h", ":!editors/", ":!tools/dev/shared/templates/")


@dataclasses.dataclass
class Hunk:
    """Lines that were added, from `first` on, in the place of those that were removed."""
    first: int
    removed: list[str]
    added: list[str]

    @property
    def last(self) -> int:
        return self.first + len(self.added) - 1


@dataclasses.dataclass
class Change:
    is_new: bool
    hunks: list[Hunk]  # only those that add lines


def git(root: pathlib.Path, *arguments: str, index: pathlib.Path | None = None) -> str:
    environment = os.environ if index is None else {**os.environ, "GIT_INDEX_FILE": str(index)}
    done = subprocess.run(["git", "-c", "core.quotePath=false", *arguments], cwd=root, env=environment, capture_output=True, check=True)
    return done.stdout.decode(errors="replace")


def parse(diff: str) -> dict[str, Change]:
    """The files to which a diff without context adds lines."""
    files: dict[str, Change] = {}
    change = Change(False, [])
    lines = (line for line in diff.split("\n") if not line.startswith("\\"))  # "\ No newline at end of file"
    for line in lines:
        if line.startswith("--- "):
            change = Change(line == "--- /dev/null", [])
            files[next(lines).removeprefix("+++ b/").rstrip("\t")] = change
        elif found := HUNK.match(line):
            removed, added = ([next(lines)[1:] for _ in range(int(count or 1))] for count in found.group(1, 3))
            if added:
                change.hunks.append(Hunk(int(found.group(2)), removed, added))
    return {name: change for name, change in files.items() if change.hunks}


def since(root: pathlib.Path, commit: str, *patterns: str) -> dict[str, Change]:
    """By the path from `root`, for the files that match the patterns of git."""
    diff = ["diff", "--unified=0", "--inter-hunk-context=0", "--no-color", "--no-ext-diff", "--find-renames", "-l0",
            "--src-prefix=a/", "--dst-prefix=b/", commit, "--", *patterns]
    untracked = git(root, "ls-files", "-z", "--others", "--exclude-standard", "--", *patterns).split("\0")[:-1]
    if not untracked:
        return parse(git(root, *diff))
    # Named in a copy of the index, they are compared too, also with the files that are gone.
    with tempfile.TemporaryDirectory() as folder:
        index = pathlib.Path(folder) / "index"
        shutil.copy2(root / git(root, "rev-parse", "--git-path", "index").strip(), index)
        git(root, "add", "--intent-to-add", "--", *untracked, index=index)
        return parse(git(root, *diff, index=index))
