"""Envelopes, tables without a header, and records of several lines, through the command line and connectors.   usage: input_shapes_test.py PROGRAM"""
import json
import pathlib

from connectors import Run
from program import Program, Row, main
from stored_test import STORED, unpack
from waiting import wait_until

TRACE = "2026-03-02 09:00:00 ERROR failed\nKeyError: 'id'\n  at load (store.js:10:15)"


def fields(lines: str) -> list[Row]:
    rows = [json.loads(line) for line in lines.splitlines(keepends=True) if line.endswith("\n")]
    return [{name: value for name, value in row.items() if name not in ("event_type", "timestamp")} for row in rows]


class Files(Program):
    def test_tools_that_record_whole_events_see_the_members_beside_data(self) -> None:
        events = self.path("in.jsonl", '{"event_type": "T", "timestamp": 1, "site": "north", "data": {"v": 1}}\n')
        rules = self.path("rules.vpl", 'stream S = T .where(site == "north") .emit(v: v)\n')
        self.assertEqual(fields(self.run_program("run", rules, events).stdout), [{"v": 1}])
        other = self.path("other.vpl", 'stream S = T .where(site == "south") .emit(v: v)\n')
        self.assertEqual(len(json.loads(self.run_program("compare", rules, other, events, "--format", "json", code=3).stdout)["lost"]), 1)

    def test_bare_nan_is_counted_only_where_there_is_one(self) -> None:
        for value, count in (("NaN", 1), ("1", None)):
            events = self.path("in.jsonl", f'{{"type": "T", "v": {value}}}\n')
            done = self.run_program("run", "--stats=json", "-e", "stream S = T .emit(v: v)", events)
            self.assertEqual(json.loads(done.stderr.splitlines()[-1])["input"].get("values_not_finite"), count)

    def test_an_overridden_event_type_names_the_option_that_enforces_it(self) -> None:
        arguments = ("run", "--event-type", "Payment", "-e", "stream S = Payment .emit()", self.path("in.jsonl", '{"type": "card"}\n'))
        self.assertRegex(self.run_program(*arguments).stderr, "warning: .*--type-field none")
        self.assertEqual(fields(self.run_program(*arguments, "--type-field", "none").stdout), [{"type": "card"}])

    def test_column_names_may_be_quoted(self) -> None:
        done = self.run_program("run", "--column-names", 'name, "town, country"', "-e", "stream S = T .emit()", self.path("T.csv", "ada,Bonn\n"))
        self.assertEqual(fields(done.stdout), [{"name": "ada", "town, country": "Bonn"}])

    def test_a_stack_trace_on_standard_input_is_emitted_without_a_next_line(self) -> None:
        live = self.start("run", "--multiline", "-e", "stream S = lines .emit()")
        self.assertEqual(fields(live.ask(TRACE)), [{"line": TRACE}])


class Connectors(Program):
    def begin(self, parameters: str, emitted: str) -> Run:
        self.path("rules.vpl", f'connector In = file(path: "in", {parameters})\nconnector Out = file(path: "out.jsonl")\n'
                               f"stream S = R.from(In) .emit({emitted}) .to(Out)\n")
        return Run(self, "--state-dir", "state")

    def rows(self, run: Run, count: int) -> list[Row]:
        out = pathlib.Path(self.path("out.jsonl"))
        wait_until(lambda: (out.exists() and len(fields(out.read_text())) >= count) or run.process.poll() is not None, run.said())
        return fields(out.read_text())

    def test_a_stack_trace_is_emitted_after_silence(self) -> None:
        self.path("in", TRACE + "\n")
        self.assertEqual(self.rows(self.begin('format: "lines", multiline: true', "line: line"), 1), [{"line": TRACE}])

    def test_a_partial_line_survives_a_kill(self) -> None:
        log = pathlib.Path(self.path("in", '2026-03-02T09:00:00Z stdout P {"msg": "disk\n2026-03-02T09:00:01Z stderr F {"msg": "other"}\n'))
        run = self.begin('format: "cri"', "msg: msg")
        self.rows(run, 1)
        run.kill()
        with log.open("a") as more:
            more.write('2026-03-02T09:00:02Z stdout F  full"}\n')
        self.assertEqual(self.rows(self.begin('format: "cri"', "msg: msg"), 2), [{"msg": "other"}, {"msg": "disk full"}])

    def test_a_stored_checkpoint_with_a_partial_line_resumes(self) -> None:
        (example,) = STORED.glob("*/open-records.tar.gz")
        unpack(example, self.folder.name)
        with pathlib.Path(self.path("in")).open("a") as more:
            more.write('2026-03-02T09:00:02Z stdout F  full"}\n')
        self.assertEqual(self.rows(Run(self, "--state-dir", "state"), 2), [{"msg": "other"}, {"msg": "disk full"}])

    def test_records_names_the_list_of_events(self) -> None:
        self.path("in", '{"sender": "a", "data": [{"v": 1}, {"v": NaN}]}\n')
        self.assertEqual(self.rows(self.begin('records: "data"', "v: v, sender: _parent.sender"), 2), [{"v": 1, "sender": "a"}, {"v": None, "sender": "a"}])


if __name__ == "__main__":
    main()
