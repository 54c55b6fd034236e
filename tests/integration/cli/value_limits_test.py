"""A computed value that exceeds a limit has no value, and the process stays within its memory."""
import json

from api import Api
from program import Program, assert_names, main
from small_machine import start_through

MB = 1 << 20
STRING, SIZE, DEPTH = "limit of 16 MB", "limit of 256 MB", "limit of 256 levels"
FUNCTIONS = """
fn text(doublings: int):
    var s = "x"
    for i in 0..doublings:
        s := s + s
    return s

fn shared(doublings: int):
    var a = [1]
    for i in 0..doublings:
        a := [a, a]
    return a

fn nested(levels: int):
    var a = []
    for i in 1..levels:
        a := [a]
    return a
"""
# With n = 0, text(24 + n) and nested(256 + n) are at their limits, and shared(20 + n) has 176 MB.
EXCESSES = {
    STRING: ('text(24 + n) + "y"', "text(24 + n) + n", 'concat(text(24 + n), "y")', 'f"{text(24 + n)}y"',
             'replace(text(16 + n), "x", text(16))', 'replace(text(16 + n), "", text(16))', "join(range(100000 + n), text(16))",
             "to_string([text(24 + n)])", "to_json(text(24 + n))", "to_json({a: [text(23 + n), text(23)]})",
             'format_time(timestamp, replace(text(22 + n), "x", "%Y%Y") + "%Y")'),
    SIZE: ("[shared(20 + n), shared(20)]", "{a: shared(20 + n), b: shared(20)}", "concat(shared(20 + n), shared(20))",
           "push(shared(20 + n), shared(20))", "set([shared(20 + n), 1], 1, shared(20))", 'set({a: shared(20 + n)}, "b", shared(20))',
           "zip([shared(20 + n)], [shared(20)])", "sliding_pairs([1, shared(20 + n), 1])", "range(1000).map(x => shared(20 + n))"),
    DEPTH: ("[nested(256 + n)]", "{a: nested(256 + n)}", "push([], nested(256 + n))"),
    "limit of 10000000 elements": ("range(10000001 + n)",),
}


class Limits(Program):
    def setUp(self):
        super().setUp()
        start_through(self, "limited", f"exec prlimit --as={1500 * MB} --core=0")

    def evaluate(self, rules, events=({"n": 0},), name="rules.vpl"):
        self.path("T.jsonl", "".join(json.dumps({"event_type": "T", "timestamp": "2026-03-02T09:00:00Z"} | each) + "\n" for each in events))
        done = self.run_program("run", self.path(name, rules), "T.jsonl")
        self.said = done.stderr
        return [dict(list(json.loads(line).items())[2:]) for line in done.stdout.splitlines()]

    def test_values_at_the_limits(self):
        rules = "stream S = T .emit(a: len(text(24 + n)), b: len(shared(20 + n)), c: len(nested(256 + n)), d: len([range(10000000 + n)]))"
        self.assertEqual(self.evaluate(FUNCTIONS + rules), [{"a": 16 * MB, "b": 2, "c": 1, "d": 1}])
        self.assertNotIn("warning", self.said)

    def test_each_way_to_grow_a_value(self):
        for limit, expressions in EXCESSES.items():
            for expression in expressions:
                with self.subTest(expression):
                    # The loop keeps the function on the VM.
                    rules = f"fn f(n: int):\n    for i in 0..1:\n        return len({expression})\n" \
                            f"stream S = T .emit(n: n, in_columns: len({expression}), in_function: f(n))"
                    self.assertEqual(self.evaluate(FUNCTIONS + rules), [{"n": 0}])
                    for field in ("in_columns", "in_function"):
                        assert_names(self.said, field, limit, "Hint")

    def test_the_failure_is_counted_and_handled(self):
        rules = FUNCTIONS + 'fn report(n: int):\n    emit Failed(n: n)\nstream S = T .on_error(report(n)) .emit(size: len(text(n) + "y"))\n' \
                            "stream Failures = Failed .emit(n: n)"
        self.assertCountEqual(self.evaluate(rules, [{"n": 1}, {"n": 24}]), [{"size": 3}, {}, {"n": 24}])
        assert_names(self.said, "S: 1 evaluations that failed")

    def test_a_loop_cannot_nest_without_bound(self):
        self.evaluate(FUNCTIONS + "stream S = T .emit(size: len(nested(300000 + n)))")
        assert_names(self.said, "`nested`", DEPTH)

    def test_constants(self):
        expression = '"x"'
        for _ in range(10):
            expression = f'replace({expression}, "x", "{"x" * 100}")'
        self.assertEqual(self.evaluate(f"stream S = T .where(len({expression}) > n) .emit(n: n)"), [])
        assert_names(self.said, "condition", STRING)
        self.assertLess(len(self.said), 20_000, "the warning quotes a folded string")

    def test_sql(self):
        for step, limit in (("s || s", STRING), ("REPLACE(s, 'x', 'xxxxxxxxxx')", STRING), ("ARRAY_JOIN(ARRAY['a', s, 'b'], s)", STRING),
                            ("ARRAY[s, s]", SIZE)):
            with self.subTest(step):
                steps = ", ".join(f"t{i + 1} AS (SELECT {step} AS s FROM t{i})" for i in range(40))
                self.evaluate(f"WITH t0 AS (SELECT s FROM T), {steps} SELECT LENGTH(s) AS size FROM t40", [{"s": "x"}], "query.sql")
                assert_names(self.said, limit, "Hint")

    def test_the_text_of_an_event(self):
        self.assertEqual(self.evaluate(FUNCTIONS + "stream S = T .select(n: n, a: text(24 + n)) .emit(n: n, size: len(event_text()))"), [{"n": 0}])
        assert_names(self.said, "size", STRING)

    def test_collect_omits_what_does_not_fit(self):
        rules = FUNCTIONS + "stream S = T .window(3) .aggregate(all: collect(shared(20 + n))) .emit(size: len(all))"
        self.assertEqual([row["size"] for row in self.evaluate(rules, [{"n": 0}] * 3)], [1])
        assert_names(self.said, "collect", "omitted 2")
        sliding = self.evaluate(rules.replace("window(3)", "window(2, sliding: 1)"), [{"n": 0}] * 3)
        self.assertEqual({row["size"] for row in sliding}, {1})

    def test_emitted_strings_use_fuel(self):
        rules = FUNCTIONS + "fn many():\n    let s = text(20)\n    for i in 0..100000:\n        emit U(s: s)\n" \
                            "stream S = T .process(many()) .where(s == \"\") .emit(n: 1)"
        self.assertEqual(self.evaluate(rules), [])
        assert_names(self.said, "stopped", "fuel")

    def test_intermediate_values_of_a_batch(self):
        """Together, the 2,000 strings of 1 MB exceed the memory. The function has effects, which must occur once."""
        rules = FUNCTIONS + "fn checked(n: int):\n    for i in 0..1:\n        let hidden = [1 / (n % 1000)]\n    return n\n" \
                            f'const padding = "{"x" * MB}"\nstream S = T .emit(size: checked(n) + len(padding + n))'
        rows = self.evaluate(rules, [{"n": n} for n in range(2000)])
        self.assertEqual(rows, [{"size": n + MB + len(str(n))} for n in range(2000)])
        assert_names(self.said, "S: 2 evaluations that failed")

    def test_a_server_survives_a_rule_that_makes_large_fields(self):
        """Together, the strings of one request would need 2.4 GB. The cheap version has raised the size of batches."""
        large = FUNCTIONS + "stream S = T .select(s: text(24 + n)) .emit(size: len(s))"
        api = Api(self)

        def sizes(name, count):
            answer = api.call("POST", f"/api/v1/pipelines/{name}/events-batch", {"events": [{"event_type": "T", "fields": {"n": 0}}] * count})
            return [row["fields"]["size"] for row in answer.json["output_events"]]

        api.deploy("stream S = T .emit(size: n)", "reloaded")
        self.assertEqual(sizes("reloaded", 2000), [0] * 2000)
        self.assertEqual(api.call("POST", "/api/v1/pipelines/reloaded/reload", {"source": large}).status, 200)
        self.assertEqual(sizes("reloaded", 150), [16 * MB] * 150)
        api.deploy(large, "new")
        self.assertEqual(sizes("new", 150), [16 * MB] * 150)


if __name__ == "__main__":
    main()
