"""Lints what recent commits brought: clang-tidy on the C++ lines they touched, ruff on the Python files, mypy on those that are not tests.

Files that are older than the linters are exempt, but for their new lines. C++ files that have passed are noted in BUILD/tidy/passed, and not read again while their inputs stay.
"""
from __future__ import annotations

import argparse
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator

import changes
import tidy_units

ROOT = pathlib.Path(__file__).resolve().parents[1]
NOISE = re.compile(r"^(?:\d+ (?:warning|error)s? .*generated|Suppressed |Use -header-filter|\d+ warnings? treated as error).*\n", re.MULTILINE)
EXEMPT_AT = "6fdc6e91"
TEST = re.compile(r"(?:^|/)tests/|_test\.py$")
# They need the headers of their platform, so the stages windows and macos check them.
OTHER_PLATFORMS = ("src/os/windows/", "src/os/darwin/")
FINDING = re.compile(r"^(\S+?):\d+:\d+: (?:error|warning): ", re.MULTILINE)


def run(command: list[str], root: pathlib.Path) -> tuple[bool, str]:
    """Whether it has passed, and what it has said."""
    done = subprocess.run(command, cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    return done.returncode == 0, NOISE.sub("", done.stdout.decode(errors="replace"))


class Tidy:
    """Runs clang-tidy over groups of files, and prints each result as it comes."""

    def __init__(self, sources: tidy_units.Sources, build: pathlib.Path, program: str) -> None:
        self.sources, self.build, self.program = sources, build, program
        self.passed = build / "tidy" / "passed"
        self.passed.mkdir(parents=True, exist_ok=True)
        self.configuration = sources.root / ".clang-tidy"
        self.settings = run([program, "--version"], sources.root)[1] + self.configuration.read_text() + pathlib.Path(__file__).read_text()

    def note_of(self, name: str) -> pathlib.Path:
        return self.passed / self.sources.fingerprint(name, self.settings)

    def unit_of(self, group: list[str]) -> pathlib.Path:
        if len(group) == 1:
            return self.sources.root / group[0]
        unit = self.build / "tidy" / f"group_{hashlib.sha256(repr(group).encode()).hexdigest()[:12]}.cpp"
        unit.write_text("".join(f'#include "{self.sources.root / name}"\n' for name in group))
        return unit

    def misfits(self, group: list[str]) -> list[str]:
        """The files in which the compiler finds errors when they stand together. clang-tidy would take ten times as long to tell."""
        unit = self.unit_of(group)
        compiles, said = run([*self.sources.commands[group[0]], "-fsyntax-only", "-w", "-ferror-limit=0", str(unit)], self.sources.root)
        found, current = set(), None
        for line in said.splitlines():
            if included := re.match(rf"In file included from {re.escape(str(unit))}:(\d+):", line):
                current = group[int(included.group(1)) - 1]
            elif " error: " in line:
                found.add(current)
        return [] if compiles else [name for name in group if name in found] or group

    def command(self, group: list[str]) -> list[str]:
        inputs = {each for name in group for each in self.sources.inputs(name)}
        only = [{"name": str(self.sources.root / name), "lines": lines} for name, lines in self.sources.changed.items() if name in inputs]
        # The files of a group count as headers; the filter of lines leaves out all others. Warnings of the compiler are the build's matter.
        command = [self.program, "--quiet", f"--config-file={self.configuration}", "--warnings-as-errors=*", "--header-filter=.*",
                   f"--line-filter={json.dumps(only)}", "--extra-arg=-Wno-error", str(self.unit_of(group))]
        compiler = self.sources.commands.get(group[0])
        if compiler is not None:
            return [*command, "--", *compiler[1:]]
        # The build leaves it out, as it does benchmarks. clang-tidy takes the options of another file, which may lack these folders.
        return [*command, *(f"--extra-arg=-I{self.sources.root / folder}" for folder in ("", "src", "apps")), "-p", str(self.build)]

    def read(self, group: list[str]) -> tuple[list[list[str]], list[str], str]:
        """The groups to be read in its place, the files that have failed, and the report."""
        start = time.monotonic()
        title = group[0] + (f" and {len(group) - 1} more" if len(group) > 1 else "")
        if len(group) > 1 and (alone := self.misfits(group)):
            rest = [name for name in group if name not in alone]
            return [[name] for name in alone] + ([rest] if rest else []), [], f"{title}: do not compile together; alone: {' '.join(alone)}"
        has_passed, said = run(self.command(group), self.sources.root)
        found = {os.path.relpath(self.sources.root / path, self.sources.root) for path in FINDING.findall(said)}
        failed = [] if has_passed else [name for name in group if found & self.sources.inputs(name)] or group
        for name in set(group) - set(failed):
            self.note_of(name).touch()
        title += f", {time.monotonic() - start:.0f} s"
        return [], failed, f"{title}: passed" if has_passed else f"{title}: failed\n{said}"

    def read_all(self, groups: list[list[str]], jobs: int) -> list[str]:
        """The files that have failed."""
        failed: list[str] = []
        done = 0
        pool = concurrent.futures.ThreadPoolExecutor(jobs)
        try:
            left = {pool.submit(self.read, group) for group in groups}
            while left:
                ready, left = concurrent.futures.wait(left, return_when=concurrent.futures.FIRST_COMPLETED)
                total = done + len(ready) + len(left)
                for future in ready:
                    instead, failures, report = future.result()
                    left |= {pool.submit(self.read, group) for group in instead}
                    failed += failures
                    done, total = done + 1, total + len(instead)
                    print(f"[{done}/{total}] {report}", flush=True)
        finally:
            pool.shutdown(cancel_futures=True)  # or Ctrl-C would wait for all that are left
        return failed


def mypy_batches(root: pathlib.Path, files: list[str]) -> list[list[str]]:
    """One, unless modules in the folders of the files are called alike: scripts import their neighbours by name alone."""
    batches: list[tuple[set[str], list[str], bool]] = []
    for folder in sorted({os.path.dirname(name) for name in files}):
        modules = {file.name for file in (root / folder).glob("*.py")}
        # mypy rejects a file that is imported both by its path from the root and by a shorter name.
        is_rooted = any(f"\nfrom {folder.partition('/')[0]}." in (root / folder / module).read_text() for module in modules)
        batch = next((each for each in batches if each[0].isdisjoint(modules) and each[2] == is_rooted), None)
        if batch is None:
            batches.append(batch := (set(), [], is_rooted))
        batch[0].update(modules)
        batch[1].extend(name for name in files if os.path.dirname(name) == folder)
    return [names for _, names, _ in batches]


def ruff(root: pathlib.Path, changed: dict[str, changes.Change], exempt: set[str]) -> tuple[bool, str]:
    """Whether it has passed, and its findings. In exempt files only the changed lines count."""
    _, said = run([sys.executable, "-m", "ruff", "check", "--no-cache", "--quiet", "--output-format=concise", *sorted(changed)], root)

    def counts(line: str) -> bool:
        place = re.match(r"(\S+?):(\d+):\d+: ", line)
        return not place or place[1] not in exempt or any(hunk.first <= int(place[2]) <= hunk.last for hunk in changed[place[1]].hunks)

    findings = list(filter(counts, said.splitlines()))
    return not findings, "\n".join(findings)


def check_python(root: pathlib.Path, changed: dict[str, changes.Change], exempt: set[str], cache: pathlib.Path) -> Iterator[tuple[str, bool, str]]:
    """For each run of a tool: its name, whether it has passed, and what it has printed."""
    if changed:
        yield "ruff", *ruff(root, changed, exempt)
    for batch in mypy_batches(root, sorted(name for name in changed.keys() - exempt if not TEST.search(name))):
        yield "mypy", *run([sys.executable, "-m", "mypy", "--strict", "--follow-imports=silent", f"--cache-dir={cache}", *batch], root)


def exempt_files(root: pathlib.Path, names: Iterable[str], commit: str) -> set[str]:
    """Those that existed at the commit, also under another name."""
    return set(names) - {name for name, change in changes.since(root, commit, "*.py").items() if change.is_new}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("since")
    parser.add_argument("build")
    parser.add_argument("tidy")
    parser.add_argument("paths", nargs="*", help="only these files and folders")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--list", action="store_true", help="only tell which files would be read together")
    arguments = parser.parse_intermixed_args()
    build = ROOT / arguments.build

    def changed(*patterns: str) -> dict[str, changes.Change]:
        # Chosen afterwards: git finds a rename only if it looks at both names.
        return {name: change for name, change in changes.since(ROOT, arguments.since, *patterns).items()
                if not name.startswith(OTHER_PLATFORMS) and any(pathlib.Path(name).is_relative_to(path) for path in arguments.paths or ["."])}

    sources = tidy_units.Sources(ROOT, tidy_units.read_commands(ROOT, build), tidy_units.changed_lines(changed(*changes.CPP)))
    tidy = Tidy(sources, build, arguments.tidy)
    files, unused = sources.to_read()
    left = [name for name in files if not tidy.note_of(name).exists()]
    groups = sources.groups(left)
    print(f"clang-tidy: {len(files)} files, {len(files) - len(left)} have passed before, the others make {len(groups)} groups", flush=True)
    for header in unused:
        print(f"{header}:1: no file of this build includes it, so it is not checked: give it a test, or remove it")
    if arguments.list:
        print("\n".join(" ".join(group) for group in groups))
        return 0

    scripts = changed("*.py")
    checks = list(check_python(ROOT, scripts, exempt_files(ROOT, scripts, EXEMPT_AT), build / "tidy" / "mypy"))
    failed = len(unused)
    for tool, has_passed, said in checks:
        failed += not has_passed
        print(f"{tool}: passed" if has_passed else f"{tool}: failed\n{said}", flush=True)
    failed += len(tidy.read_all(groups, arguments.jobs))
    print(f"tidy: {failed} of {len(files) + len(unused) + len(checks)} checks have findings")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
