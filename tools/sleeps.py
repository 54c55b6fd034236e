"""Tests wait for conditions. A fixed sleep is too short on a busy machine, so it needs a comment on its line that says why it is safe.

A sleep in a loop is the interval of a poll, or paces a load, and needs none.
A deadline of its own needs a comment too, because `wait_until` does not count the time that a busy machine loses.
"""
from __future__ import annotations

import ast
import pathlib
import re
from collections.abc import Iterator

import forbidden

REMEDY = "a fixed sleep: wait for a condition, or say in a comment on this line why a busy machine cannot fail the test"
DEADLINE_REMEDY = "a fixed deadline: use wait_until, or say in a comment on this line why a busy machine cannot fail the test"
DEADLINE = re.compile(r"\bmonotonic\(\) \+ (?!.*  # )")
CPP_SLEEP = re.compile(r"\bsleep_for\b|\bu?sleep\s*\(")
CPP_LOOP = re.compile(r"\b(?:for|while) \(")


def python_sleeps(node: ast.AST, is_in_loop: bool = False) -> Iterator[int]:
    """The lines of those outside loops."""
    if isinstance(node, ast.Call) and not is_in_loop and ast.unparse(node.func) in ("time.sleep", "sleep"):
        yield node.lineno
    is_in_loop = isinstance(node, (ast.For, ast.While)) or (is_in_loop and not isinstance(node, ast.FunctionDef))
    for child in ast.iter_child_nodes(node):
        yield from python_sleeps(child, is_in_loop)


def cpp_sleeps(text: str) -> Iterator[int]:
    """The same, by the indentation of the lines that enclose the sleep."""
    enclosing: list[tuple[int, str]] = []
    for number, line in enumerate(forbidden.blank(text).splitlines(), 1):
        if line.strip():
            indentation = len(line) - len(line.lstrip())
            enclosing = [*(each for each in enclosing if each[0] < indentation), (indentation, line)]
            if CPP_SLEEP.search(line) and not any(CPP_LOOP.search(each) for _, each in enclosing):
                yield number


def check(root: pathlib.Path) -> Iterator[str]:
    files = [*root.glob("tests/**/*.py"), *root.glob("tools/tests/*.py"), *root.glob("tests/**/*.cpp"),
             *root.glob("src/**/*_test.cpp"), *root.glob("apps/**/*_test.cpp")]
    for file in files:
        text = file.read_text()
        if file.suffix == ".py":
            yield from (f"{file.relative_to(root).as_posix()}:{number}: {DEADLINE_REMEDY}" for number, line in enumerate(text.splitlines(), 1)
                        if DEADLINE.search(line))
        if "sleep" not in text:
            continue
        numbers, comment = (python_sleeps(ast.parse(text)), "  # ") if file.suffix == ".py" else (cpp_sleeps(text), "  // ")
        lines = text.splitlines()
        yield from (f"{file.relative_to(root).as_posix()}:{number}: {REMEDY}" for number in numbers if comment not in lines[number - 1])
