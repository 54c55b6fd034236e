import contextlib
import io
import os
import re
import shutil
import unittest
from unittest import mock

import changes
import new_code
import tidy_units

from .clone_case import CloneCase

VERSION = os.environ.get("VARPULIS_CLANG", "22")
COMMAND = (f"clang++-{VERSION}", "-std=c++23", "-Wthread-safety", "-Werror=thread-safety")
OLD = "int* old_pointer = 0;\n"


class NewCodeCase(CloneCase):
    def sources(self, commit: str) -> tidy_units.Sources:
        commands: dict[str, tuple[str, ...]] = {f"src/{file.name}": COMMAND for file in sorted(self.root.glob("src/*.cpp"))}
        return tidy_units.Sources(self.root, commands, tidy_units.changed_lines(changes.since(self.root, commit, *changes.CPP)))


class Choice(NewCodeCase):
    def test_takes_each_file_with_a_changed_line(self) -> None:
        start = self.commit({f"src/{name}.cpp": "f(a, b);\n" for name in ("include", "layout", "same")})
        self.write({"src/include.cpp": "#include <stdio.h>\nf(a, b);\n", "src/layout.cpp": "f(a,\n  b);\n"})
        self.assertEqual(self.sources(start).to_read(), (["src/include.cpp", "src/layout.cpp"], []))

    def test_covers_each_changed_header(self) -> None:
        start = self.commit({"src/a.cpp": '#include "own.h"\n', "src/own.cpp": '#include "own.h"\n', "src/far.cpp": '#include "between.h"\n',
                             "src/between.h": '#include "inner.h"\n'})
        self.write({"src/own.h": "int a();\n", "src/inner.h": "int b();\n", "src/unused.h": "int c();\n"})
        self.assertEqual(self.sources(start).to_read(), (["src/far.cpp", "src/own.cpp"], ["src/unused.h"]))

    def test_keeps_files_apart_whose_names_collide(self) -> None:
        start = self.commit({"README.md": ""})
        self.write({"src/a.cpp": "namespace one {\nconstexpr int first = 1, limit = 2;\n}\n", "src/b.cpp": "namespace one {\nint limit();\n}\n",
                    "src/c.cpp": "namespace two {\nint limit();\nTEST(C, works) {}\n}\n", "src/d.cpp": "namespace two {\nTEST(C, works) {}\n}\n"})
        sources = self.sources(start)
        self.assertEqual(sources.groups(sources.to_read()[0]), [["src/a.cpp", "src/c.cpp"], ["src/b.cpp", "src/d.cpp"]])

    def test_calls_mypy_again_only_where_modules_are_called_alike(self) -> None:
        self.write(dict.fromkeys(["a/one.py", "a/server.py", "b/two.py", "c/three.py", "c/server.py"], ""))
        self.assertEqual(new_code.mypy_batches(self.root, ["a/one.py", "b/two.py", "c/three.py"]), [["a/one.py", "b/two.py"], ["c/three.py"]])

    def test_calls_mypy_again_for_a_folder_that_imports_from_the_root(self) -> None:
        self.write({"a/one.py": "\nfrom b import two\n", "a/b/two.py": "", "a/c/three.py": "\nfrom a.b import two\n"})
        self.assertEqual(new_code.mypy_batches(self.root, ["a/one.py", "a/b/two.py", "a/c/three.py"]), [["a/one.py", "a/b/two.py"], ["a/c/three.py"]])


@unittest.skipUnless(shutil.which(f"clang-tidy-{VERSION}") and shutil.which(COMMAND[0]), "clang-tidy is not installed")
class Reading(NewCodeCase):
    def setUp(self) -> None:
        super().setUp()
        self.start = self.commit({".clang-tidy": "Checks: '-*,modernize-use-nullptr,misc-unused-using-decls'\n", ".gitignore": "build/\n", "src/a.cpp": OLD})

    def read(self) -> tuple[list[str], list[str], str]:
        """The files that had to be read, those that have failed, and what was printed."""
        sources = self.sources(self.start)
        tidy = new_code.Tidy(sources, self.root / "build", f"clang-tidy-{VERSION}")
        left = [name for name in sources.to_read()[0] if not tidy.note_of(name).exists()]
        with contextlib.redirect_stdout(io.StringIO()) as said:
            return left, sorted(tidy.read_all(sources.groups(left), 1)), said.getvalue()

    def test_reports_new_lines_of_sources_and_headers_in_a_group(self) -> None:
        self.write({"src/a.cpp": OLD + "int a();\n", "src/b.cpp": "int* b = 0;\n", "src/c.cpp": '#include "c.h"\n', "src/c.h": "int* c = 0;\n"})
        _, failed, said = self.read()
        self.assertEqual(failed, ["src/b.cpp", "src/c.cpp"])
        self.assertIn("[1/1] src/a.cpp and 2 more", said)
        self.assertEqual([os.path.basename(path) for path in new_code.FINDING.findall(said)], ["b.cpp", "c.h"])

    def test_reports_an_unused_using_declaration(self) -> None:
        self.write({"src/b.cpp": "int b();\n", "src/c.cpp": "namespace one {\nstruct Two {};\n}\nusing one::Two;\n"})
        self.assertEqual(self.read()[1], ["src/c.cpp"])

    def test_reads_again_only_what_has_failed_or_changed(self) -> None:
        self.write({"src/a.cpp": OLD + "int a();\n", "src/b.cpp": "int* b = 0;\n", "src/c.cpp": '#include "c.h"\nint d();\n', "src/c.h": "int c();\n"})
        self.read()
        self.assertEqual(self.read()[0], ["src/b.cpp"])
        self.write({"src/b.cpp": "int* b = nullptr;\n", "src/c.h": "long c();\n"})
        self.assertEqual(self.read()[:2], (["src/b.cpp", "src/c.cpp"], []))
        self.assertEqual(self.read()[0], [])

    def test_reads_alone_what_does_not_compile_in_its_group(self) -> None:
        self.write({"src/b.cpp": "  int hidden = 1;\n", "src/c.cpp": "  int hidden = 2;\n", "src/d.cpp": "int d();\n", "src/e.cpp": "broken e();\n"})
        _, failed, said = self.read()
        self.assertIn("alone: src/c.cpp src/e.cpp\n", said)
        self.assertEqual(failed, ["src/e.cpp"])

    def test_reports_a_field_that_is_used_without_its_mutex(self) -> None:
        self.write({"src/b.cpp": "int b();\n", "src/c.cpp": 'struct __attribute__((capability("mutex"))) M {} m;\n'
                                                            "int count __attribute__((guarded_by(m)));\nint c() { return count; }\n"})
        _, failed, said = self.read()
        self.assertEqual(failed, ["src/c.cpp"])
        self.assertIn("requires holding mutex", said)


class Python(NewCodeCase):
    def test_old_lines_are_exempt_and_tests_need_no_types(self) -> None:
        old = self.commit({"old.py": "import os\n\n\ndef f(a):\n    return a\n"})
        untyped = "import os\n\n\ndef g(b):\n    return [b]\n"
        self.commit({"old.py": "import os\n\n\ndef f(a):\n    return a + unknown\n", "new.py": untyped, "tests/new_test.py": untyped})
        self.commit({"README.md": "a later commit"})
        changed = changes.since(self.root, old, "*.py")
        with mock.patch.dict(os.environ, PYTHONPATH=str(new_code.ROOT / "build" / "python")):
            checks = list(new_code.check_python(self.root, changed, new_code.exempt_files(self.root, changed, old), self.root / "cache"))
        self.assertEqual([(tool, has_passed, re.findall(r"^(\S+?:\d+):", said, re.MULTILINE)) for tool, has_passed, said in checks],
                         [("ruff", False, ["new.py:1", "old.py:5", "tests/new_test.py:1"]), ("mypy", False, ["new.py:4"])])
