"""`format` of `.from` and `.to`: what becomes of messages that are not JSON, and topics that depend on the event.   usage: message_formats_test.py PROGRAM"""
import json
import pathlib
import time

from brokers import Mosquitto
from connectors import Run, output_rolled_back
from program import Program, Row, main
from waiting import wait_until


class Formats(Program):
    def begin(self, rules: str, *options: str) -> Run:
        self.path("rules.vpl", rules)
        return Run(self, *(options or ("--state-dir", "state")))

    def rows(self, name: str) -> list[Row]:
        path = pathlib.Path(self.path(name))
        return [json.loads(line) for line in path.read_text().splitlines(keepends=True) if line.endswith("\n")] if path.exists() else []

    def read(self, content: bytes, parameters: str, event: str = "", fields: str = "a: a, b: b", records: int = 0) -> list[Row]:
        """The events of a file whose lines are messages, without their type."""
        self.path("in", content)
        run = self.begin(f'{event}connector In = file(path: "in", {parameters})\nconnector Out = file(path: "out.jsonl")\n'
                         f"stream S = R.from(In) .emit({fields}) .to(Out)\n")
        count = records or content.count(b"\n")
        wait_until(lambda: len(self.rows("out.jsonl")) + len(self.rows("state/dead-letters.jsonl")) >= count or run.process.poll() is not None, run.said())
        self.assertEqual(run.stop(), 0, run.said())
        return [{name: value for name, value in row.items() if name != "event_type"} for row in self.rows("out.jsonl")]

    def test_tables(self) -> None:
        declared = "event R:\n    a: str\n    b: float\n    time: str\n"
        rows = self.read(b'time;a;b\n02/03/2026 10:00;007;71,5\n02/03/2026 10:01;"x;y";NA\nTotal;1\n',
                         'format: "csv", columns: "time;a;b", decimal: "comma", time_field: "time", time_format: "%d/%m/%Y %H:%M", time_zone: "Europe/Copenhagen"', declared, records=3)
        self.assertEqual(rows, [{"timestamp": "2026-03-02T09:00:00Z", "a": "007", "b": 71.5}, {"timestamp": "2026-03-02T09:01:00Z", "a": "x;y", "b": None}])
        (bad,) = self.rows("state/dead-letters.jsonl")
        hint = "Hint: write one cell for each column, and quote cells that contain the separator"
        self.assertEqual((bad["cause"], bad["raw"]), (f"the record has 2 cells, expected 3. {hint}", "Total;1"))

    def test_a_dead_letter_among_parsed_records_holds_their_json(self) -> None:
        rows = self.read(b'a=1 b=2.0\na=true b="x y"\nts=2199-01-01T00:00:00Z a=3\na=4 b=5\n', 'format: "logfmt"')
        self.assertEqual(json.dumps([(row["a"], row["b"]) for row in rows]), '[[1, 2.0], [true, "x y"], [4, 5]]')
        (bad,) = self.rows("state/dead-letters.jsonl")
        self.assertEqual(bad["raw"], '{"event_type": "R", "timestamp": "2199-01-01T00:00:00Z", "data": {"ts": "2199-01-01T00:00:00Z", "a": 3}}')

    def test_characters(self) -> None:
        rows = self.read("a=größe b=1\n".encode("latin1"), 'format: "logfmt", encoding: "latin1"')
        self.assertEqual([(row["a"], row["b"]) for row in rows], [("größe", 1)])

    def test_nested_objects(self) -> None:
        rows = self.read(b'{"timestamp": "2026-03-02T09:00:00Z", "data": {"a": 1, "b": [2]}}\n{"a": 3, "b": 4}\n', 'format: "json-nested"', fields="a: a, b: b, from: _topic")
        self.assertEqual([(row["a"], row["b"], row["from"]) for row in rows], [(1, [2], "in"), (3, 4, "in")])
        self.assertEqual(rows[0]["timestamp"], "2026-03-02T09:00:00Z")

    def test_texts(self) -> None:
        self.assertEqual([row["a"] for row in self.read(b"21.5\n\"x\"\n", 'format: "raw"', fields="a: value")], ["21.5", '"x"'])

    def test_a_format_that_nobody_knows(self) -> None:
        self.path("rules.vpl", 'connector In = file(path: "in", format: "morse")\nstream S = R.from(In) .emit(a: a)\n')
        self.assertIn('`format` of connector `In` cannot be "morse"', self.run_program("check", "rules.vpl", code=1).stdout)

    def test_a_killed_program_reads_the_rest(self) -> None:
        """Without a journal what came and was not read is in the checkpoint."""
        path = pathlib.Path(self.path("in", ""))
        rules = ('connector In = file(path: "in", format: "csv", columns: "a,b")\nconnector Out = file(path: "out.jsonl")\n'
                 "stream S = R.from(In) .emit(a: a) .to(Out)\n")
        sent = 0
        for _ in range(4):
            run = self.begin(rules, "--state-dir", "state", "--checkpoint-interval", "50ms")
            with path.open("a") as file:
                file.writelines(f"{i},\"x\ty\"\nbad\n" for i in range(sent, sent + 500))
            sent += 500
            wait_until(lambda: self.rows("out.jsonl"), "the first row")  # so that there is a checkpoint to return to
            time.sleep(0.3)
            run.kill()
        with output_rolled_back(self.path("out.jsonl")):
            run = self.begin(rules)
        wait_until(lambda: any(row["a"] == sent - 1 for row in self.rows("out.jsonl")), run.said())
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([row["a"] for row in self.rows("out.jsonl")], list(range(sent)))


class Topics(Program):
    """By MQTT, whose broker tells topics."""

    def setUp(self) -> None:
        super().setUp()
        self.broker = Mosquitto()
        self.addCleanup(self.broker.close)

    def sent(self, events: list[Row], sink: str, count: int, emit: str = "") -> tuple[list[list[str]], str]:
        """Topic and payload of the messages, and what the program said."""
        self.path("in.jsonl", "".join(json.dumps(event) + "\n" for event in events))
        self.path("rules.vpl", f'connector In = file(path: "in.jsonl")\nconnector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port})\n'
                               f"stream S = Evt.from(In) {emit} .to(Bus, {sink})\n")
        self.broker.keep_for("reader", "#")
        run = Run(self, "--state-dir", "state")
        messages = [line.split(" ", 2) for line in self.broker.fetch("reader", "#", count)]
        self.assertEqual(run.stop(), 0, run.said())
        return [[message[0], message[2]] for message in messages], run.said()

    def test_a_topic_for_each_event(self) -> None:
        events: list[Row] = [{"n": 1, "region": "eu"}, {"n": 2, "region": "us"}, {"n": 3}, {"n": 4, "region": "eu"}, {"n": 5, "region": "a#"}]
        messages, said = self.sent(events, 'topic: "t-" + region', 3)
        self.assertEqual([(topic, json.loads(payload)["n"]) for topic, payload in messages], [("t-eu", 1), ("t-us", 2), ("t-eu", 4)])
        self.assertIn("1 rows not sent to a sink", said)
        (refused,) = [json.loads(line) for line in pathlib.Path(self.path("state/dead-letters.jsonl")).read_text().splitlines()]
        self.assertEqual((refused["connector"], json.loads(refused["raw"])["n"]), ("Bus", 5))

    def test_a_name_that_is_no_field_is_the_topic(self) -> None:
        messages, said = self.sent([{"n": 1}, {"n": 2, "alerts": "x/y"}], "topic: alerts", 2)
        self.assertEqual([topic for topic, _ in messages], ["alerts", "x/y"])
        self.assertEqual(said.count('`alerts` in .to is not a field of the event, so the topic is "alerts"'), 1, said)

    def test_rows_as_csv(self) -> None:
        messages, _ = self.sent([{"n": 1, "text": 'a "b", c'}, {"n": 2}], 'topic: "t", format: "csv", columns: "event_type,n,text"', 2)
        self.assertEqual([payload for _, payload in messages], ['Evt,1,"a ""b"", c"', "Evt,2,"])

    def test_rows_as_message_pack_come_back(self) -> None:
        bus = f'connector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port}, format: "msgpack")\n'
        self.path("rules.vpl", f'{bus}connector Out = file(path: "out.jsonl")\nstream Back = Packed.from(Bus, topic: "packed") .emit(n: n, text: text, list: list) .to(Out)\n')
        run = Run(self, "--state-dir", "state")
        wait_until(lambda: "connected" in run.said(), run.said())
        events = [{"n": 10, "text": "a\nb\\n", "list": [1, -300, 2.5, None, True, {"k": "v" * 40}]}, {"n": -1, "text": "", "list": []}, {"n": 70000, "text": "æ" * 300, "list": [0] * 20}]
        self.path("in.jsonl", "".join(json.dumps(event) + "\n" for event in events))
        self.path("rules.vpl", f'{bus}stream Packed = Evt .emit(n: n, text: text, list: list) .to(Bus, topic: "packed")\n')
        self.run_program("run", "rules.vpl", "in.jsonl", "--event-type", "Evt")
        out = pathlib.Path(self.path("out.jsonl"))
        wait_until(lambda: out.exists() and out.read_text().count("\n") >= 3, run.said())
        self.broker.publish("packed", "no MessagePack")
        letters = pathlib.Path(self.path("state/dead-letters.jsonl"))
        wait_until(lambda: letters.exists() and "invalid MessagePack data" in letters.read_text(), run.said())
        self.assertEqual(run.stop(), 0, run.said())
        rows = [json.loads(line) for line in out.read_text().splitlines()]
        self.assertEqual([{name: row[name] for name in ("n", "text", "list")} for row in rows], events)


if __name__ == "__main__":
    main()
