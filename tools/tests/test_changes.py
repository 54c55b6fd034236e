import changes

from .clone_case import CloneCase

OLD = "".join(f"int number_{i} = {i};\n" for i in range(10))


class Changes(CloneCase):
    def lines(self, commit: str) -> dict[str, list[tuple[int, int]]]:
        return {name: [(hunk.first, hunk.last) for hunk in change.hunks] for name, change in changes.since(self.root, commit, *changes.CPP).items()}

    def test_finds_committed_uncommitted_and_untracked_lines(self) -> None:
        start = self.commit({"a.cpp": OLD, "shorter.cpp": "x\ny\n", "gone.cpp": "z\n", ".gitignore": "build/\n"})
        self.commit({"a.cpp": "first\nsecond\n" + OLD, "shorter.cpp": "x\n"})
        self.write({"a.cpp": "first\nsecond\n" + OLD + "last", "new one.h": "w\n", "build/made.cpp": "v\n", "notes.md": "u\n"})
        (self.root / "gone.cpp").unlink()
        self.assertEqual(self.lines(start), {"a.cpp": [(1, 2), (13, 13)], "new one.h": [(1, 1)]})
        self.assertEqual([name for name, change in changes.since(self.root, start, "*.h", "*.cpp").items() if change.is_new], ["new one.h"])
        self.assertIn("?? \"new one.h\"", self.git("status", "--short"))

    def test_counts_a_renamed_file_by_its_changed_lines(self) -> None:
        start = self.commit({"a.cpp": OLD})
        (self.root / "a.cpp").unlink()
        self.write({"folder/b.cpp": OLD})
        self.assertEqual(self.lines(start), {})
        self.write({"folder/b.cpp": OLD + "more\n"})
        self.assertEqual(self.lines(start), {"folder/b.cpp": [(11, 11)]})
        self.commit({})
        self.assertEqual(self.lines(start), {"folder/b.cpp": [(11, 11)]})

    def test_takes_no_line_for_the_head_of_a_file(self) -> None:
        start = self.commit({"a.cpp": "-- i;\n"})
        self.write({"a.cpp": "++ b/i;\n"})
        self.assertEqual(changes.since(self.root, start, "*.cpp"), {"a.cpp": changes.Change(False, [changes.Hunk(1, ["-- i;"], ["++ b/i;"])])})
