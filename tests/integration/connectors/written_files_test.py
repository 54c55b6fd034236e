"""No command writes a page or a report over a file that it reads.   usage: written_files_test.py PROGRAM"""
import os
import pathlib

from program import Program, main

FILES = {"rules.vpl": "stream Pair = A as a -> B .within(1s) .emit()\n",
         "late.vpl": "stream Pair = A as a -> B .within(2s) .emit()\n",
         "late.jsonl": '{"event_type": "A", "timestamp": "2026-03-02T10:00:00Z"}\n{"event_type": "B", "timestamp": "2026-03-02T10:00:00.5Z"}\n',
         "incidents.csv": "start,end\n2026-03-02T10:00:00Z,2026-03-02T10:00:01Z\n",
         "one.scn": "--- program file=rules.vpl\n--- expect\n"}


class WrittenFiles(Program):
    def test_what_is_read_stays_as_it_is(self) -> None:
        for command, code in (("run rules.vpl late.jsonl --report late.jsonl", 1), ("run -f rules.vpl late.jsonl --svg ./rules.vpl", 1),
                              ("simulate -p rules.vpl -e late.jsonl --html link", 1), ("compare rules.vpl late.vpl late.jsonl --html late.jsonl", 2),
                              ("compare rules.vpl late.vpl late.jsonl --html late.vpl", 2),
                              ("backtest rules.vpl late.jsonl --incidents incidents.csv --html incidents.csv", 2),
                              ("chaos rules.vpl late.jsonl --save .", 2), ("chaos late.vpl link --save .", 2),
                              ("test one.scn --lcov one.scn", 2), ("test one.scn --junit one.scn", 2)):
            with self.subTest(command):
                self.setUp()
                for name, text in FILES.items():
                    self.path(name, text)
                os.symlink("late.jsonl", self.path("link"))
                self.assertIn("which this command already reads", self.run_program(*command.split(), code=code).stderr)
                self.assertEqual({name: pathlib.Path(self.path(name)).read_text() for name in FILES}, FILES)

    def test_an_earlier_page_is_replaced(self) -> None:
        for name, text in FILES.items():
            self.path(name, text)
        page = pathlib.Path(self.path("page.html", "of yesterday"))
        self.run_program("run", "rules.vpl", "late.jsonl", "--report", "page.html")
        self.assertTrue(page.read_text().startswith("<!DOCTYPE html>"))


if __name__ == "__main__":
    main()
