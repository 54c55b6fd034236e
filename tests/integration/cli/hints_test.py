"""Errors for common mistakes name the remedy.   usage: hints_test.py PROGRAM"""
from program import Program, assert_names, main


class Hints(Program):
    def setUp(self) -> None:
        super().setUp()
        self.path("ok.vpl", "stream S = T .emit(v: v)\n")
        self.path("e.jsonl", '{"event_type":"T","v":3}\n')

    def test_command_line(self) -> None:
        for command, code, facts in (
            ("server --port 0 --max-memory 2G", 2, ["2G", "megabytes"]),
            ("server --port 0 --rate-limit 5/s", 2, ["requests per second"]),
            ("server --port 0 --tls-cert ok.vpl --tls-key ok.vpl", 1, ["ok.vpl", "PEM file"]),
            ("run ok.vpl e.jsonl -c ok.vpl", 2, ["--config", "not a VPL program"]),
            ("run e.jsonl ok.vpl", 2, ["first", "-f ok.vpl e.jsonl"]),
            ("run ok.vpl e.jsonl --output out.json", 2, ["> FILE"]),
            ("run -e ok.vpl e.jsonl", 1, ["E116"]),
            ("run -e ok.vpl e.jsonl", 1, ["file name", "-f FILE"]),
            ("run -e ./ok.vpl e.jsonl", 1, ["E116"]),
            ("run -e ./ok.vpl e.jsonl", 1, ["file name", "-f FILE"]),
            ("explain E9999", 1, ["unknown diagnostic code E9999"]),
            ("help", 2, ["COMMAND --help"]),
            ("ok.vpl", 2, ["varpulis run ok.vpl"]),
            ("state saved", 2, ["ACTION", "show, skip, repair"]),
            ("run absent.vpl e.jsonl", 1, ["absent.vpl", "check the path"]),
            ("run ok.vpl e.jsonl --state-dir e.jsonl", 1, ["a directory is required"]),
        ):
            with self.subTest(command):
                assert_names(self.run_program(*command.split(), code=code).stderr, *facts)

    def test_syntax_of_other_languages(self) -> None:
        for source, remedy in (
            ("stream S = SELECT * FROM T", "not SQL"),
            ("stream S = select * from T", "not SQL"),
            ("stream S = SELECT v FROM T", "not SQL"),
            ("stream S = T .where(v > 90,5)", "`90.5`"),
            ("stream S = T .where(v > 1,000)", "`1000`"),
            ("stream S = T .where(v > 1, v < 5)", "`and`"),
            ('{"v": 1}', "JSON events"),
            ('stream S = T .where(h like "a%")', "starts_with"),
            ("stream S = T .where(v between 1 and 2)", ">= low"),
            ("stream S = T .where(v in (1, 2))", "[1, 2]"),
            ("stream S = T .window(1m) .aggregate(n: count(*))", "count()"),
            ('connector C = file("a")', "`path: ...`"),
            ("pattern P = A B", "`A -> B`"),
            ("pattern P = A, B", "`A -> B`"),
            ("stream S = A -> B within 5m", "`.within(5m)`"),
            ("stream S = T .emit(v as a)", "`name: value`"),
            ("stream S = T .emit(a: v ?? 0)", "coalesce"),
            ("stream S = T .emit(a: if v > 1 then 1)", "both branches"),
            ("stream my-stream = T", "`_`"),
            ('stream S = T .to("out.jsonl")', "connector C = file("),
        ):
            with self.subTest(source):
                done = self.run_program("check", self.path("bad.vpl", source + "\n"), code=1)
                assert_names(done.stdout + done.stderr, "help:", remedy)

    def test_failed_evaluations(self) -> None:
        events = self.path("mixed.jsonl", '{"event_type":"T","v":3,"s":"a"}\n')
        for condition, remedy in (
            ("s > 9", "to_float(x)"),
            ("pressure > 9", "coalesce"),
            ("v / 0 > 1", "divisor"),
            ("v", "comparison"),
            ("v in 16..=31", "parentheses"),
        ):
            with self.subTest(condition):
                assert_names(self.run_program("run", "-e", f"stream S = T .where({condition}) .emit()", events).stderr, remedy)

    def test_invalid_event_shows_the_syntax(self) -> None:
        assert_names(self.run_program("run", "ok.vpl", self.path("bad.evt", "T { v: 1\n")).stderr, 'Type { id: "a", v: 1 }')

    def test_invalid_json_has_a_position(self) -> None:
        record = '{"event_type":"T","v":True}'
        done = self.run_program("run", "ok.vpl", self.path("bad.jsonl", record + "\n"))
        assert_names(done.stderr, f"byte {record.index('True') + 1} ", "`True}`", "lowercase")

    def test_missing_time_field_is_not_a_format_error(self) -> None:
        done = self.run_program("run", "ok.vpl", "e.jsonl", "--time-field", "ts")
        assert_names(done.stderr, "`ts`", "spelling")
        self.assertNotIn("--time-format", done.stderr)

    def test_extra_csv_cell(self) -> None:
        table = self.path("extra.csv", "event_type,v\nT,95,5\n")
        assert_names(self.run_program("run", "ok.vpl", table).stderr, "decimal comma", "column name is missing", "--column-names")

    def test_remedies_for_an_extra_csv_cell(self) -> None:
        table = self.path("extra.csv", "event_type,v\nT,95,5\n")
        self.assertIn('"v": 95}', self.run_program("run", "ok.vpl", table, "--column-names", "event_type,v,w").stdout)
        self.assertIn('"v": 95.5}', self.run_program("run", "ok.vpl", self.path("quoted.csv", 'event_type,v\nT,"95,5"\n')).stdout)

    def test_state_directory_of_a_server(self) -> None:
        self.path("tenancy.db", "")
        assert_names(self.run_program("state", "show", ".", code=1).stderr, "server", "./programs")


if __name__ == "__main__":
    main()
