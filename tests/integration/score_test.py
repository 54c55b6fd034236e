"""`.score` with models written here, if the part for ONNX Runtime is built; without it, that programs are refused.

usage: score_test.py PROGRAM
"""
import json
import os
import pathlib
import struct
import subprocess
import sys
import tempfile
import unittest

import cases
from program import assert_names

PROGRAM = None

# ---- just enough of the protocol buffers of ONNX (onnx.proto) for models of one operation


def varint(number):
    out = b""
    while True:
        number, low = number >> 7, number & 0x7f
        out += bytes([low | (0x80 if number else 0)])
        if not number:
            return out


def field(number, value):
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    value = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(value)) + value


def tensor(name, dims, values):
    return b"".join(field(1, n) for n in dims) + field(2, 1) + field(8, name) + field(9, struct.pack(f"<{len(values)}f", *values))


def table(name, rows, columns):
    dims = b"".join(field(1, field(1, n) if n else field(2, "n")) for n in (rows, columns))
    return field(1, name) + field(2, field(1, field(1, 1) + field(2, dims)))


def linear_model(weights, biases, rows=0):
    """y = x W + b for tables of `rows` rows (0: any number)."""
    inputs, outputs = len(weights), len(biases)
    node = field(1, "x") + field(1, "W") + field(1, "b") + field(2, "y") + field(4, "Gemm")
    graph = field(1, node) + field(2, "linear") + field(5, tensor("W", [inputs, outputs], [w for row in weights for w in row])) + \
        field(5, tensor("b", [outputs], biases)) + field(11, table("x", rows, inputs)) + field(12, table("y", rows, outputs))
    return field(1, 7) + field(7, graph) + field(8, field(1, "") + field(2, 13))


def mean_model(columns, declared):
    """The mean of all numbers of a column, whatever the number of rows: an output without a row for each event."""
    node = field(1, "x") + field(2, "y") + field(4, "ReduceMean") + \
        field(5, field(1, "axes") + field(8, 0) + field(20, 7)) + field(5, field(1, "keepdims") + field(3, 0) + field(20, 2))
    shape = field(1, field(1, columns)) if declared else field(1, field(2, "m"))
    output = field(1, "y") + field(2, field(1, field(1, 1) + field(2, shape)))
    graph = field(1, node) + field(2, "mean") + field(11, table("x", 0, columns)) + field(12, output)
    return field(1, 7) + field(7, graph) + field(8, field(1, "") + field(2, 13))


class Base(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)

    def write(self, name, content):
        path = pathlib.Path(self.folder.name, name)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())

    def simulate(self, rules, events, *options, code=0, env=None):
        self.write("rules.vpl", rules)
        self.write("events.jsonl", "".join(json.dumps({"type": "T"} | event) + "\n" for event in events))
        done = subprocess.run([PROGRAM, "simulate", "-p", "rules.vpl", "-e", "events.jsonl", "--immediate", "--json", *options],
                              capture_output=True, text=True, timeout=60, env=os.environ | (env or {}), cwd=self.folder.name)
        self.assertEqual(done.returncode, code, (done.stdout[-500:], done.stderr[-500:]))
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        for row in rows:
            del row["event_type"], row["timestamp"]
        return rows, done.stderr


class Score(Base):
    def setUp(self):
        super().setUp()
        if not (pathlib.Path(PROGRAM).parent / "varpulis_onnx.so").exists():
            self.skipTest("varpulis_onnx.so is not built")
        self.write("m.onnx", linear_model([[1.0, 10.0], [2.0, 20.0]], [0.5, -0.5]))

    def test_numbers_of_the_first_output_become_fields(self):
        rules = 'stream S = T .score(model: "m.onnx", inputs: [a, b], outputs: [p, q, r]) .emit()'
        rows, _ = self.simulate(rules, [{"a": 1, "b": 2.5}, {"b": 0, "a": -1, "p": "old"}])
        self.assertEqual(rows, [{"a": 1, "b": 2.5, "p": 6.5, "q": 59.5, "r": 0.0}, {"b": 0, "a": -1, "p": -0.5, "q": -10.5, "r": 0.0}])

    def test_events_without_numbers_pass_unchanged(self):
        rules = 'stream S = T .score(model: "m.onnx", inputs: [a, b], outputs: [p]) .emit()'
        events = [{"a": 1}, {"a": "x", "b": 2}, {"a": 1, "b": None}, {"a": 1, "b": 1}, {"a": True, "b": 1}]
        rows, told = self.simulate(rules, events)
        self.assertEqual(rows, events[:3] + [{"a": 1, "b": 1, "p": 3.5}] + events[4:])
        self.assertIn("S: 4 rows that .score passed without scores\n", told)
        self.assertIn('warning: S: events pass without the scores of "m.onnx": field `b` is missing. Hint: check the names', told)
        self.assertIn('warning: S: events pass without the scores of "m.onnx": field `a` is not a number. Hint: convert it', told)

    def test_batches_make_no_difference(self):
        self.write("three.onnx", linear_model([[1.0, 10.0], [2.0, 20.0]], [0.5, -0.5], rows=3))
        events = [{"a": n, "b": n * n} if n % 7 else {"a": n} for n in range(50)]
        outputs = set()
        for more in ("", ", batch_size: 8", ", batch_size: 8192, gpu: true, device_id: 1"):
            for model in ("m.onnx", "three.onnx"):
                for size in ("1", "7", "1024"):
                    rules = f'stream S = T .score(model: "{model}", inputs: [a, b], outputs: [p, q]{more}) .emit()'
                    outputs.add(json.dumps(self.simulate(rules, events, "--batch-size", size)[0]))
        self.assertEqual(len(outputs), 1)

    def test_an_output_without_a_row_for_each_event(self):
        """Events are then given to the model one by one, so that batches make no difference here either."""
        events = [{"a": n, "b": 10 * n} for n in range(1, 10)]
        for declared in (True, False):
            self.write("mean.onnx", mean_model(2, declared))
            for batch in (1, 2, 4):
                rows, _ = self.simulate(f'stream S = T .score(model: "mean.onnx", inputs: [a, b], outputs: [p, q], batch_size: {batch}) .emit(p: p, q: q)', events)
                self.assertEqual(rows, [{"p": event["a"], "q": event["b"]} for event in events], (declared, batch))

    def test_models_that_cannot_be_used(self):
        self.write("bad.onnx", "no model")
        for model, inputs, cause in (("none.onnx", "a", "cannot open the model"), ("bad.onnx", "a", "cannot open the model"),
                                     ("m.onnx", "a", "expects 2 inputs per event, but `inputs` lists 1")):
            _, told = self.simulate(f'stream S = T .score(model: "{model}", inputs: [{inputs}], outputs: [p]) .emit()', [], code=1)
            self.assertIn("error[E182]", told)
            self.assertIn(cause, told)


class Refusal(Base):
    def test_without_the_part_a_program_is_refused_and_told_how_to_get_it(self):
        rules = 'stream S = T .score(model: "m.onnx", inputs: [a], outputs: [p]) .emit()'
        _, told = self.simulate(rules, [], code=1, env={"VARPULIS_PARTS": self.folder.name})
        assert_names(told, "error[E181]", "`.score`", "varpulis_onnx.so")
        self.assertIn("install ONNX Runtime", told)


if __name__ == "__main__":
    PROGRAM = os.path.abspath(sys.argv.pop(1))
    cases.main()
