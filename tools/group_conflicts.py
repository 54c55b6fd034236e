"""Finds private names that hide a header's name from a later file of the same compilation group (cmake/unity.cmake).

The compiler accepts this if the arguments happen to fit, and the later file then calls the wrong function.

usage: group_conflicts.py BUILD
"""
from __future__ import annotations

import functools
import pathlib
import re
import sys
from collections.abc import Iterator

import forbidden
import tidy_units

PRIVATE = re.compile(r"^namespace \{\n(.*?)^\}  // namespace$", re.MULTILINE | re.DOTALL)
UNQUALIFIED = re.compile(r"(?<![\w.>:])\w+")
NAMESPACE = re.compile(r"^namespace ([\w:]+) \{", re.MULTILINE)


@functools.cache
def declarations(file: pathlib.Path) -> tuple[list[str], set[str]]:
    """The namespaces of a file, and the names that it declares in them."""
    text = file.read_text()
    return NAMESPACE.findall(text) or [""], set(tidy_units.OWN_NAME.findall(text))


def conflicts(sources: tidy_units.Sources, group: list[str]) -> Iterator[str]:
    hiding: dict[str, tuple[str, str]] = {}  # by private name: its file and namespace
    for file in group:
        text, namespace = sources.text(file), declarations(sources.root / file)[0][0]
        for name in sorted(hiding.keys() & set(UNQUALIFIED.findall(forbidden.blank(text)))):
            owner, enclosing = hiding[name]
            for header in sorted(sources.inputs(file) - {file}):
                namespaces, names = declarations(sources.root / header)
                # A name of a sibling namespace is found by its qualifier or by its arguments, and cannot be hidden.
                is_visible = any(f"{namespace}::".startswith(f"{each}::") or f"using namespace {each.rpartition('::')[2]};" in text for each in namespaces)
                if name in names and is_visible and namespace.startswith(enclosing):
                    yield f"{owner}: its private '{name}' hides that of {header} from {file}. Hint: list {pathlib.Path(owner).name} in APART"
        hiding |= {name: (file, namespace) for block in PRIVATE.findall(text) for name in tidy_units.OWN_NAME.findall(block)}


def check(root: pathlib.Path, build: pathlib.Path) -> Iterator[str]:
    sources = tidy_units.Sources(root, {}, {})
    for unit in sorted(set(re.findall(r"groups/\w+\.cpp\b", (build / "compile_commands.json").read_text()))):
        included = tidy_units.INCLUDE.findall((build / unit).read_text())
        group = [name if (root / name).exists() else f"src/{name}" for name in included]
        if len(group) > 1:
            yield from conflicts(sources, group)


def main() -> int:
    root = pathlib.Path(__file__).resolve().parents[1]
    problems = list(check(root, root / sys.argv[1]))
    sys.stderr.writelines(f"{problem}\n" for problem in problems)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
