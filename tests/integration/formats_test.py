"""What a row becomes on its way out, by the `format` of its connector.   usage: formats_test.py PROGRAM"""
import csv
import json
import pathlib

from notify_test import Notify
from program import main

NESTED = {"event_type": "Hot", "timestamp": "2026-01-01T00:00:00Z", "data": {"machine": "press", "value": 95}}


class Formats(Notify):
    def test_of_a_web_server(self) -> None:
        self.readings(95)
        bodies = {}
        for row_format in ("json", "json-nested", "raw"):
            with self.receiver() as server:
                self.run_rules(f'connector Out = http(url: "http://127.0.0.1:{server.server_port}/", format: "{row_format}")\n'
                               "stream Hot = Reading .emit(machine: machine, value: value) .to(Out)")
                bodies[row_format] = [body for _, body, _ in server.requests]
        self.assertEqual(json.loads(bodies["json"][0]), {"event_type": "Hot", "timestamp": "2026-01-01T00:00:00Z", "machine": "press", "value": 95})
        self.assertEqual(json.loads(bodies["json-nested"][0]), NESTED)
        self.assertEqual([body.strip() for body in bodies["raw"]], ["95"])

    def test_of_a_file(self) -> None:
        self.readings(95)
        self.run_rules('connector Out = file(path: "out.jsonl", format: "json-nested")\nstream Hot = Reading .emit(machine: machine, value: value) .to(Out)')
        self.assertEqual(json.loads(pathlib.Path(self.path("out.jsonl")).read_text(encoding="utf-8")), NESTED)

    def test_of_a_table(self) -> None:
        self.readings(95)
        self.run_rules('connector Out = file(path: "out.csv", format: "csv")\n'
                       'stream Hot = Reading .emit(machine: machine, text: f"{value} °C, \\"hot\\"", none: null) .to(Out)\n'
                       "stream Sum = Reading .emit(machine: machine, sum: value) .to(Out)")
        with open(self.path("out.csv"), encoding="utf-8", newline="") as file:
            rows = list(csv.reader(file))
        time = "2026-01-01T00:00:00Z"
        self.assertEqual(rows, [["event_type", "timestamp", "machine", "text", "none", "_more"], ["Hot", time, "press", '95 °C, "hot"', "", ""],
                                ["Sum", time, "press", "", "", '{"sum": 95}']])

    def test_others_are_refused(self) -> None:
        for connector, told in (('file(path: "a", format: "raw")', 'for a file, got "raw"'), ('console(format: "xml")', 'for a console, got "xml"'),
                                ('mqtt(host: "127.0.0.1", format: "csv")', "missing parameter `columns` for format csv")):
            self.path("wrong.vpl", f"connector Out = {connector}\nstream Hot = Reading .emit(machine: machine) .to(Out)\n")
            self.assertIn(told, self.run_program("check", "wrong.vpl", code=1).stdout)

    def test_fields_with_names_of_the_row_are_kept(self) -> None:
        self.readings(95)
        self.run_rules('connector Out = file(path: "out.jsonl")\nstream Hot = Reading .emit(event_type: "mine", value: value) .to(Out)')
        self.assertEqual(json.loads(pathlib.Path(self.path("out.jsonl")).read_text(encoding="utf-8")),
                         {"event_type": "mine", "_event_type": "Hot", "timestamp": "2026-01-01T00:00:00Z", "value": 95})


if __name__ == "__main__":
    main()
