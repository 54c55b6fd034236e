"""Files as people and other programs save them, through the command line.

usage: files_test.py PROGRAM
"""
import json

from program import Program, Row, assert_names, main

READINGS = "stream S = Reading .emit(place: place, value: value)"


class Files(Program):
    def outputs(self, *arguments: str) -> list[Row]:
        found = [json.loads(line) for line in self.run_program("run", *arguments).stdout.splitlines()]
        return [{k: v for k, v in row.items() if k not in ("event_type", "timestamp")} for row in found]

    def test_a_german_spreadsheet(self) -> None:
        data = self.path("Reading.csv", "Bericht;;\r\n;;\r\nOrt;place;value\r\nx;Zürich;1.071,5\r\nx;;n/a\r\n".encode("cp1252"))
        done = self.run_program("run", "-e", READINGS, data)
        self.assertEqual([json.loads(line)["value"] for line in done.stdout.splitlines()], [1071.5, None])
        self.assertIn('"place": "Zürich"', done.stdout)
        self.assertIn("using line 3 as the header", done.stderr)
        self.assertIn("read as Windows-1252", done.stderr)

    def test_options_settle_what_a_file_leaves_open(self) -> None:
        data = self.path("Reading.csv", "old;names\nplace;value\nx;1,234\n")
        self.assertEqual(self.outputs("-e", READINGS, "--header-line", "2", "--decimal", "point", data), [{"place": "x", "value": 1234}])
        self.assertEqual(self.outputs("-e", READINGS, "--header-line", "2", "--decimal", "comma", data), [{"place": "x", "value": 1.234}])
        self.assertEqual(self.outputs("-e", READINGS, "--encoding", "cp850", self.path("Reading.csv", b"place,value\n\x81,1\n")),
                         [{"place": "ü", "value": 1}])
        self.run_program("run", "-e", READINGS, "--header-line", "0", data, code=2)

    def test_a_log_needs_no_option(self) -> None:
        log = self.path("auth.log", "2026-03-02T09:00:01Z box sshd[7]: Failed password for root from 192.0.2.7 port 22\n"
                                    "2026-03-02T09:00:02Z box CRON[8]: (root) CMD (true)\n")
        rule = r'''stream F = syslog .extract(message, "from (?<ip>\\S+)") .where(ip != null) .emit(ip: ip, app: app, pid: pid)'''
        self.assertEqual(self.outputs("-e", rule, log), [{"ip": "192.0.2.7", "app": "sshd", "pid": 7}])
        self.assertEqual(len(self.outputs("-e", "stream L = Line .emit(line: line)", "--format", "lines", "--event-type", "Line", log)), 2)

    def test_old_workbooks_are_refused_with_a_remedy(self) -> None:
        book = self.path("book.xls", b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")
        self.assertIn("save the file as .xlsx", self.run_program("run", "-e", READINGS, book, code=1).stderr)

    def test_a_later_run_goes_on_with_the_types_of_the_first(self) -> None:
        """The first run sees only whole numbers before its input pauses; the second one gets all at once."""
        arguments = ["-e", "stream S = T .emit(v: v, w: w)", "--event-type", "T", "--format", "csv", "--checkpoint-dir", self.path("state", "x") + "s"]
        first = self.start("run", *arguments)
        self.assertIn('"v": 1', first.ask("v,w\n1,x"))
        self.assertIn('"v": "abc", "w": "5"', first.ask("abc,5"))
        first.end()
        self.assertEqual(first.process.returncode, 0)
        whole = self.path("whole.csv", "v,w\n1,x\nabc,5\n2,6\n")
        self.assertEqual(self.outputs(*arguments, whole), [{"v": 2, "w": "6"}])

    def test_types_written_in_another_way_are_told(self) -> None:
        data = self.path("e.jsonl", "".join(json.dumps({"event_type": name, "v": 1}) + "\n" for name in ("Order", "ORDER", "order ", "Refund")))
        done = self.run_program("run", "-e", "stream S = Order .emit(v: v)", data)
        assert_names(done.stderr, "`ORDER`", "`Order`")
        self.assertIn("`order `", done.stderr)
        self.assertNotIn("Refund", done.stderr)


if __name__ == "__main__":
    main()
