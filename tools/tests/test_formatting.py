import contextlib
import io
import pathlib
import shutil
import unittest

import formatting

from .clone_case import CloneCase

STYLE = pathlib.Path(__file__).resolve().parents[2] / ".clang-format"
OLD = "".join(f"int   old_{i}( );\n\n" for i in range(5))


@unittest.skipUnless(shutil.which(formatting.CLANG_FORMAT), "clang-format is not installed")
class Formatting(CloneCase):
    def setUp(self) -> None:
        super().setUp()
        self.commit({".clang-format": STYLE.read_text(), "a.cpp": OLD})
        self.commit({formatting.OWN_PATH: ""})

    def places(self) -> list[str]:
        return [problem.split(": ")[0] for problem in formatting.check(self.root)]

    def test_leaves_old_lines_alone(self) -> None:
        self.assertEqual(self.places(), [])
        self.write({"a.cpp": "int fine();\n" + OLD + "int fine_too();\n"})
        self.assertEqual(self.places(), [])

    def test_refuses_committed_uncommitted_and_untracked_lines(self) -> None:
        self.commit({"a.cpp": OLD + "int  committed();\n", "b.cpp": "int b();\n", formatting.OWN_PATH: "changed"})
        self.write({"b.cpp": "int b();\n  int indented();\n", "c.h": f"int {'long_' * 20}name(int first, int second);\n"})
        self.assertEqual(self.places(), ["a.cpp:11", "b.cpp:2", "c.h:1"])

    def test_counts_a_renamed_file_by_its_changed_lines(self) -> None:
        (self.root / "a.cpp").rename(self.root / "b.cpp")
        self.assertEqual(self.places(), [])
        self.commit({"b.cpp": OLD + "int more(); \n"})
        self.assertEqual(self.places(), ["b.cpp:11"])

    def test_tells_many_files_apart(self) -> None:
        self.write({f"many/{i:03}.cpp": f"int {' ' * (i % 59 == 1)}f{i}();\n" for i in range(120)})
        self.assertEqual(self.places(), ["many/001.cpp:1", "many/060.cpp:1", "many/119.cpp:1"])

    def test_formats_just_the_new_lines(self) -> None:
        self.commit({"a.cpp": OLD + "int  added( ) ;\n"})
        self.assertEqual(formatting.format_new_lines(self.root), ["a.cpp"])
        self.assertEqual((self.root / "a.cpp").read_text(), OLD + "int added();\n")
        self.assertEqual(self.places(), [])

    def test_says_that_it_is_skipped_without_history(self) -> None:
        self.commit({"b.cpp": "int  b();\n"})
        shallow = self.root.with_name("shallow")
        self.git("clone", "--quiet", "--depth", "2", self.root.as_uri(), str(shallow))
        shutil.rmtree(self.root / ".git")
        for root in (shallow, self.root):
            with self.subTest(root.name), contextlib.redirect_stdout(io.StringIO()) as said:
                self.assertEqual(list(formatting.check(root)), [])
                self.assertIn("skipped", said.getvalue())
