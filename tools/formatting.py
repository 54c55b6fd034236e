"""C++ lines that came after this file keep to .clang-format; older ones are left as they are.

As a program it formats those lines.   usage: formatting.py [--check]
"""
from __future__ import annotations

import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator

import changes

OWN_PATH = "tools/formatting.py"
CLANG_FORMAT = f"clang-format-{os.environ.get('VARPULIS_CLANG', '22')}"
REPLACEMENT = re.compile(r"<replacement offset='(\d+)' length='(\d+)'>(.*)</replacement>")
FILES_AT_ONCE = 50  # to start clang-format takes four times as long as to format a file
PASSES_MAX = 5


def first_commit(root: pathlib.Path) -> str | None:
    """The commit that brought this check. None: the history is not here."""
    if shutil.which("git") is None or not (root / ".git").exists():
        return None
    if changes.git(root, "rev-parse", "--is-shallow-repository").strip() == "true":
        return None
    try:
        added = changes.git(root, "log", "--diff-filter=A", "--format=%H", "--", OWN_PATH).split()
    except subprocess.CalledProcessError:  # there is no commit yet
        return None
    return added[-1] if added else None


def clang_format(root: pathlib.Path, *arguments: str) -> str:
    return subprocess.run([CLANG_FORMAT, *arguments], cwd=root, stdout=subprocess.PIPE, check=True).stdout.decode(errors="replace")


def only(change: changes.Change) -> list[str]:
    return [f"--lines={hunk.first}:{hunk.last}" for hunk in change.hunks]


def replaced_lines(text: bytes, replacements: str) -> set[int]:
    """The numbers of the lines that these replacements of clang-format change."""
    lines: set[int] = set()
    for offset, length, new in REPLACEMENT.findall(replacements):
        old = text[int(offset):int(offset) + int(length)]
        first = text.count(b"\n", 0, int(offset)) + 1
        last = first + old.count(b"\n")
        # The space between two lines begins in the first one, which stays as it is while it ends there.
        keeps_first = old.startswith(b"\n") and new.startswith("&#10;")
        lines.update(range(first + keeps_first, last + 1))
    return lines


def unformatted(root: pathlib.Path, changed: dict[str, changes.Change]) -> dict[str, list[int]]:
    """The changed lines that clang-format would change, by file."""
    def refused(name: str, replacements: str) -> list[int]:
        lines = replaced_lines((root / name).read_bytes(), replacements)
        return [line for hunk in changed[name].hunks for line in range(hunk.first, hunk.last + 1) if line in lines]

    def of_files(names: list[str]) -> dict[str, list[int]]:
        # --lines takes one file at a time, so whole files are tried first: in most that leaves no doubt.
        answers = clang_format(root, "--output-replacements-xml", *names).split("<?xml ")[1:]
        doubtful = [name for name, answer in zip(names, answers, strict=True) if refused(name, answer)]
        return {name: refused(name, clang_format(root, "--output-replacements-xml", *only(changed[name]), name)) for name in doubtful}

    names = sorted(changed)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        parts = pool.map(of_files, [names[i:i + FILES_AT_ONCE] for i in range(0, len(names), FILES_AT_ONCE)])
        return {name: lines for part in parts for name, lines in part.items() if lines}


def check(root: pathlib.Path) -> Iterator[str]:
    commit = first_commit(root)
    if commit is None:
        print("formatting: skipped, since it takes the whole history of git to tell which lines are new")
        return
    if shutil.which(CLANG_FORMAT) is None:
        yield f".clang-format:1: {CLANG_FORMAT} is not installed: install it, or name another version by VARPULIS_CLANG"
        return
    for name, lines in unformatted(root, changes.since(root, commit, *changes.CPP)).items():
        more = f" (and {len(lines) - 1} more in this file)" if len(lines) > 1 else ""
        yield f"{name}:{lines[0]}: a new line does not keep to .clang-format{more}: run ./dev fmt"


def format_new_lines(root: pathlib.Path) -> list[str]:
    """Returns the files that it has changed."""
    commit = first_commit(root)
    formatted: set[str] = set()
    # A line is formatted with the rest of its statement, whose lines are new from then on.
    for _ in range(PASSES_MAX if commit else 0):
        changed = changes.since(root, str(commit), *changes.CPP)
        names = unformatted(root, changed)
        if not names:
            break
        for name in names:
            clang_format(root, "-i", *only(changed[name]), name)
        formatted.update(names)
    return sorted(formatted)


def main() -> int:
    root = pathlib.Path(__file__).resolve().parents[1]
    if "--check" not in sys.argv[1:]:
        for name in format_new_lines(root):
            print(f"formatted {name}")
    problems = list(check(root))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
