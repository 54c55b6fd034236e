"""The grammar for tree-sitter, beside the program's own parser.   usage: tree_sitter_test.py PROGRAM"""
import ctypes
import importlib
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Iterator
from typing import Any, NamedTuple

from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[2]
GRAMMAR = ROOT / "editors" / "tree-sitter-varpulis"
LIBRARY = ROOT / "build" / "tree-sitter-python"
sys.path.append(str(LIBRARY))
tree_sitter: Any = importlib.import_module("tree_sitter") if (LIBRARY / "tree_sitter").exists() else None


# Kinds of nodes: as `varpulis parse` calls them, and the grammar.
STATEMENTS = {"stream": "stream_declaration", "table": "table_declaration", "event": "event_declaration", "type": "type_declaration", "function": "function_declaration", "variable": "variable_declaration",
              "connector": "connector_declaration", "context": "context_declaration", "pattern": "pattern_declaration", "config": "config_declaration", "import": "import_statement",
              "import_function": "import_function", "if": "if_statement", "for": "for_statement", "while": "while_statement", "return": "return_statement", "break": "break_statement",
              "continue": "continue_statement", "emit": "emit_statement", "assign": "assignment", "expression": "expression_statement"}
PARTS = {"step": "step", "composite_source": "composite_source", "sequence_source": "sequence_source", "timer_source": "timer_source", "file_source": "file_source", "source_item": "source_item",
         "pattern_and": "pattern_and", "pattern_or": "pattern_or", "pattern_sequence": "pattern_sequence", "argument": "argument"}
EXPRESSIONS = {"binary": "binary_expression", "unary": "unary_expression", "is_null": "null_test", "conditional": "conditional_expression", "member": "member_expression",
               "index": "index_expression", "slice": "slice_expression", "lambda": "lambda", "array": "array", "map": "map", "integer": "integer", "float": "float",
               "duration": "duration", "timestamp": "timestamp", "text": "string", "formatted_text": "formatted_string", "bool": "boolean", "null": "null"}
KINDS = STATEMENTS | PARTS | EXPRESSIONS
# What the grammar calls otherwise, and where its nodes are no expressions for the program.
ALSO = {"placeholder": "integer", "pattern_arrows": "pattern_sequence", "setting": "argument", "operator": "operator", "call_expression": "call_expression"} | {kind: kind for kind in KINDS.values()}
PLAIN = {"repetition", "range", "import_statement", "import_function", "map_entry"}


class Part(NamedTuple):
    """A node of either tree."""
    begin: tuple[int, int]  # line and column, from 1
    end: tuple[int, int]
    kind: str
    name: str  # of statements and operators


def programs() -> Iterator[tuple[str, str]]:
    """Every program of the repository: files, those in scenarios, and in the pages of the manual."""
    listed = subprocess.run(["git", "ls-files", "--", "*.vpl", "*.scn", "docs/*.md"], cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    for name in listed:
        text = (ROOT / name).read_bytes().decode(errors="replace")
        if name.endswith(".vpl"):
            yield name, text
        elif name.endswith(".scn"):
            for found in re.finditer(r"^--- program *\n(.*?)(?=^--- |\Z)", text, re.MULTILINE | re.DOTALL):
                yield name, found[1]
        else:
            for number, found in enumerate(re.finditer(r"^```vpl\n(.*?)^```", text, re.MULTILINE | re.DOTALL)):
                yield f"{name}#{number}", found[1]


@unittest.skipUnless(tree_sitter and shutil.which("cc"), "tree-sitter's library for Python, or a C compiler, is not installed")
class Grammar(Program):
    parser: Any
    language: Any
    folder_of_class: tempfile.TemporaryDirectory[str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder_of_class = tempfile.TemporaryDirectory()
        cls.addClassCleanup(cls.folder_of_class.cleanup)
        library = pathlib.Path(cls.folder_of_class.name, "varpulis.so")
        sources = [str(GRAMMAR / "src" / name) for name in ("parser.c", "scanner.c")]
        subprocess.run(["cc", "-shared", "-fPIC", "-O1", "-Wall", "-Wextra", "-Werror", "-Wno-unused-parameter", "-Wno-sign-compare", f"-I{GRAMMAR / 'src'}", *sources, "-o", str(library)], check=True)
        function = ctypes.CDLL(str(library)).tree_sitter_varpulis
        function.restype = ctypes.c_void_p
        capsule = ctypes.pythonapi.PyCapsule_New
        capsule.restype, capsule.argtypes = ctypes.py_object, (ctypes.c_void_p, ctypes.c_char_p, ctypes.c_void_p)
        cls.language = tree_sitter.Language(capsule(function(), b"tree_sitter.Language", None))
        cls.parser = tree_sitter.Parser(cls.language)

    def parts(self, text: str) -> set[Part]:
        """Those of tree-sitter."""
        lines = text.encode().split(b"\n")

        def place(point: Any) -> tuple[int, int]:
            return point.row + 1, len(lines[point.row][:point.column].decode()) + 1

        found: set[Part] = set()
        waiting = [self.parser.parse(text.encode()).root_node]
        while waiting:
            node = waiting.pop()
            waiting.extend(node.named_children)
            kind = ALSO.get(node.type, "")
            around = node.parent
            if not kind or (around.type in PLAIN and node != around.child_by_field_name("value")) or is_filter(node) or is_filter(around.parent):
                continue
            if kind.startswith("pattern_") and around.type == "pattern_group":
                node = around  # with its brackets
            name = node.child_by_field_name("name") if kind in STATEMENTS.values() or kind == "operator" else None
            found.add(Part(place(node.start_point), place(node.end_point), kind, plain(name.text.decode()) if name else ""))
        return found

    def test_trees_agree(self) -> None:
        """No mistake where the program finds none, and the same statements, operators and expressions at the same places."""
        refused = noticed = compared = 0
        for name, text in programs():
            done = subprocess.run([self.program, "parse", "--format", "json", "-"], input=text.encode(), capture_output=True, timeout=60, check=False)
            tree = self.parser.parse(text.encode())
            if done.returncode != 0:
                refused += 1
                noticed += tree.root_node.has_error
                continue
            compared += 1
            with self.subTest(name):
                self.assertFalse(tree.root_node.has_error, f"{text}\n{tree.root_node}")
                own, theirs = parts_of(json.loads(done.stdout), text), self.parts(text)
                self.assertEqual(sorted(own ^ theirs), [], text)
        self.assertGreater(compared, 900)
        self.assertGreater(noticed, refused * 0.6, "mistakes that are noticed")

    def test_trees_are_as_described(self) -> None:
        """Those of the corpus, which `tree-sitter test` takes too."""
        tried = 0
        for file in sorted((GRAMMAR / "test" / "corpus").glob("*.txt")):
            for name, text, tree in re.findall(r"^={20,}\n([^\n]*)\n={20,}\n(.*?)^-{20,}\n(.*?)(?=^={20,}|\Z)", file.read_text(), re.MULTILINE | re.DOTALL):
                tried += 1
                with self.subTest(f"{file.stem}: {name}"):
                    self.assertEqual(str(self.parser.parse(text.encode()).root_node), re.sub(r"\s+", " ", tree.strip()))
        self.assertGreater(tried, 15)

    def test_operators_are_those_of_the_program(self) -> None:
        listed = re.findall(r"^\.(\w+)\(", self.run_program("list", "operators").stdout, re.MULTILINE)
        self.assertEqual(re.findall(r'"(\w+)"', (GRAMMAR / "src" / "operators.h").read_text()), listed)

    def test_queries_fit_the_grammar(self) -> None:
        text = (ROOT / "examples" / "tour" / "hot.vpl").read_bytes()
        for file in sorted((GRAMMAR / "queries").glob("*.scm")):
            with self.subTest(file.name):
                query = tree_sitter.Query(self.language, file.read_text())
                self.assertTrue(tree_sitter.QueryCursor(query).captures(self.parser.parse(text).root_node))


def is_filter(node: Any) -> bool:
    """`.where(...)` of a step, whose condition is no argument for the program."""
    return bool(node is not None and node.type == "operator" and node.parent.type == "step" and node.child_by_field_name("name").text == b"where")


def plain(name: str) -> str:
    """The name that is meant; empty where it comes from a loop."""
    return "" if "{" in name else name[1:-1].replace("``", "`") if name.startswith("`") else name


def parts_of(tree: dict[str, Any], text: str) -> set[Part]:
    """Those of `varpulis parse`."""
    lines = text.split("\n")
    found: set[Part] = set()

    def walk(node: dict[str, Any]) -> None:
        at, kind = node["at"], node["kind"]
        begin, end = (at["line"], at["column"]), (at["end_line"], at["end_column"])
        if kind == "call":
            kind = "operator" if "name" in node else "call_expression"
        else:
            kind = KINDS.get(kind, "")
        first = lines[begin[0] - 1][begin[1] - 1:][:1]
        if kind == "unary_expression" and first == "{":
            return  # a negative value of a loop
        if kind == "operator" and first != ".":
            walk(node["arguments"][0]["value"])  # `within 5m` of a NOT
            return
        if kind:
            name = node.get("name", "") if kind in STATEMENTS.values() or kind == "operator" else ""
            found.add(Part(begin, end, kind, name if name and name in text else ""))
        for value in node.values():
            for child in value if isinstance(value, list) else [value]:
                if isinstance(child, dict) and "kind" in child:
                    walk(child)

    walk(tree)
    return found


if __name__ == "__main__":
    main()
