"""Which C++ files clang-tidy has to read for a change, and which of them it can read together.

Most of its time goes into the headers of the standard library and of others, which one translation unit reads once for all its files.
"""
from __future__ import annotations

import dataclasses
import functools
import hashlib
import json
import os
import pathlib
import re
import shlex

import changes

GROUP_FILES_MAX = 24
INCLUDE = re.compile(r'^\s*#\s*include\s*["<]([^">]+)[">]', re.MULTILINE)
# As in cmake/unity.cmake: what stands at the beginning of a line is not inside anything.
OWN_NAME = re.compile(r"^(?!namespace|using namespace|return|VARPULIS_)(?:\[\[nodiscard\]\] )?[A-Za-z][^(={;\[\n]*?[ *&](\w+)(?: final)?(?: ?[(={;\[]| : )",
                      re.MULTILINE)
LATER_NAME = re.compile(r", (\w+) ?[={]")
CONSTANTS = re.compile(r"^const.*", re.MULTILINE)
TEST_NAME = re.compile(r"^TEST(?:_F|_P)?\((\w+, \w+)\)", re.MULTILINE)
USING = re.compile(r"\s*using [\w:]+[,;]")

Lines = list[tuple[int, int]]


def changed_lines(changed: dict[str, changes.Change]) -> dict[str, Lines]:
    """The first and last line of each hunk."""
    return {name: [(hunk.first, hunk.last) for hunk in change.hunks] for name, change in changed.items()}


def read_commands(root: pathlib.Path, build: pathlib.Path) -> dict[str, tuple[str, ...]]:
    """The compiler and its options, by file. Those of the first target count for a file that several have."""
    commands: dict[str, tuple[str, ...]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        # Each loadable part has a definition of its own, which no file looks at.
        options = tuple(word for word in words[:words.index("-o")] if not word.endswith("_EXPORTS"))
        if not pathlib.Path(entry["file"]).is_relative_to(build):
            commands.setdefault(os.path.relpath(entry["file"], root), options)
    return commands


@dataclasses.dataclass
class Sources:
    """The files of a clone, by their paths from its root."""
    root: pathlib.Path
    commands: dict[str, tuple[str, ...]]  # files that the build leaves out have none
    changed: dict[str, Lines]

    def __post_init__(self) -> None:
        self.text = functools.cache(self._text)
        self.includes = functools.cache(self._includes)
        self.inputs = functools.cache(self._inputs)

    def _text(self, name: str) -> str:
        return (self.root / name).read_text(errors="replace")

    def _includes(self, name: str) -> list[str]:
        folders = (os.path.dirname(name), "", "src", "apps", "include", "tests")
        paths = (os.path.normpath(os.path.join(folder, included)) for included in INCLUDE.findall(self.text(name)) for folder in folders)
        return [path for path in paths if path.endswith((".h", ".cpp")) and (self.root / path).is_file()]

    def _inputs(self, name: str) -> frozenset[str]:
        """The file, and all of ours that it includes, also by way of others."""
        found, left = {name}, [name]
        while left:
            new = set(self.includes(left.pop())) - found
            found |= new
            left += new
        return frozenset(found)

    def fingerprint(self, name: str, settings: str) -> str:
        """Of all that the findings for this file depend on, but for the headers of the system."""
        inputs = [(each, self.text(each), self.changed.get(each)) for each in sorted(self.inputs(name))]
        return hashlib.sha256(repr((settings, name, self.commands.get(name), inputs)).encode()).hexdigest()

    def to_read(self) -> tuple[list[str], list[str]]:
        """The changed sources, and one more for each changed header that none of them includes; the headers that no source includes."""
        chosen = sorted(name for name in self.changed if name.endswith(".cpp"))
        covered = {each for name in chosen for each in self.inputs(name)}
        unused = []
        for header in sorted(self.changed):
            if header in covered:
                continue
            users = [name for name in self.commands if header in self.inputs(name)]
            if not users:
                unused.append(header)
                continue
            chosen.append(min(users, key=lambda name: (name != header.removesuffix(".h") + ".cpp", len(self.inputs(name)), name)))
            covered |= self.inputs(chosen[-1])
        return sorted(chosen), unused

    def has_new_using(self, name: str) -> bool:
        """misc-unused-using-decls looks at the main file only, so such a file is read alone."""
        lines = self.text(name).split("\n")
        return any(USING.match(line) for first, last in self.changed.get(name, []) for line in lines[first - 1:last])

    def groups(self, files: list[str]) -> list[list[str]]:
        """A file joins the first group that has its options and its top folder, and none of its names in its namespace."""
        groups: list[tuple[object, set[tuple[str, str]], list[str]]] = []
        for name in files:
            kind = name if self.has_new_using(name) else (self.commands.get(name, name), name.split("/")[0])
            text = self.text(name)
            space = next(iter(re.findall(r"^namespace ([\w:]+)", text, re.MULTILINE)), "")
            later = LATER_NAME.findall("\n".join(CONSTANTS.findall(text)))
            own = {(space, each) for each in OWN_NAME.findall(text) + later + TEST_NAME.findall(text)}
            for other, names, members in groups:
                if other == kind and len(members) < GROUP_FILES_MAX and names.isdisjoint(own):
                    names |= own
                    members.append(name)
                    break
            else:
                groups.append((kind, own, [name]))
        return [members for _, _, members in groups]
