"""At the memory budget, the reorder operator releases its first rows and counts them. It loses none."""
import json

from program import Program, assert_names, main

START = 1_767_225_600_000
COUNT = 20_000  # 8,192 rows wait whatever the budget is
MATCHES = """CREATE VIEW Rises AS SELECT id, n, ended FROM A MATCH_RECOGNIZE (PARTITION BY id ORDER BY timestamp
  MEASURES COUNT(*) AS n, MATCH_ROWTIME() AS ended PATTERN (X Y+) WITHIN INTERVAL '1' HOUR DEFINE Y AS v > PREV(v));
CREATE VIEW S AS SELECT SUM(n) AS n FROM TABLE(TUMBLE(TABLE Rises, DESCRIPTOR(ended), INTERVAL '10' SECOND)) GROUP BY window_start, window_end;
"""


def event(kind, at, key, v=0):
    return json.dumps({"type": kind, "timestamp": START + at, "id": key, "v": v}) + "\n"


class ReorderBudget(Program):
    def run_rules(self, rules, budget):
        done = self.run_program("run", rules, "in.jsonl", "--max-state-memory", budget, "--stats=json")
        counters = {stream["name"]: stream["counters"] for stream in json.loads(done.stderr.splitlines()[-1])["streams"]}
        return [row for row in map(json.loads, done.stdout.splitlines()) if row["event_type"] == "S"], counters["S"], done.stderr

    def results(self, rules, events):
        """The rows of S with enough memory, and with too little."""
        self.path("in.jsonl", "".join(events))
        ample, counters, messages = self.run_rules(rules, "1000")
        self.assertEqual(counters, {})
        self.assertNotIn("passed on early", messages)
        tight, counters, messages = self.run_rules(rules, "1")
        self.assertGreater(counters.get("released_early", 0), 0, counters)
        self.assertNotIn("late", counters)
        self.assertEqual(messages.count("passed on early"), 1, messages)
        assert_names(messages, "memory budget of 1 MB", "passed on early", "--max-state-memory")
        return ample, tight

    def test_a_watermark_before_a_pattern(self):
        rules = self.path("rules.vpl", "stream S = A as a -> B .watermark(out_of_order: 1h) .partition_by(id) .within(1s) .emit(id: a.id)")
        for rows in self.results(rules, (event("AB"[i % 2], i, i // 2) for i in range(2 * COUNT))):
            self.assertEqual([row["id"] for row in rows], list(range(COUNT)))

    def test_a_time_per_key(self):
        rules = self.path("rules.vpl", "stream S = A as a -> B .watermark(out_of_order: 1h, per_key: 2h) .partition_by(id) .within(1s) .emit(id: a.id)")
        for rows in self.results(rules, (event("AB"[i % 2], i, i // 2) for i in range(2 * COUNT))):
            self.assertEqual([row["id"] for row in rows], list(range(COUNT)))

    def test_a_window_after_a_keyed_window(self):
        """The window of key -1 closes last, and its result precedes all others."""
        events = [*(event("A", key, key) for key in range(COUNT)), event("A", 25_000, -1),
                  *(event("A", 30_000 + key, key) for key in range(COUNT)), event("A", 200_000, -2)]
        for window in ("10s, align: true", "session: 1s"):
            with self.subTest(window=window):
                rules = self.path("rules.vpl", "stream PerKey = A .partition_by(id) .window(1m) .aggregate(n: count())\n"
                                               f"stream S = PerKey .window({window}) .aggregate(n: sum(n), latest: last(id)) .emit(n: n, latest: latest)")
                for rows in self.results(rules, events):
                    self.assertEqual(sum(row["n"] for row in rows), len(events))

    def test_a_sql_window_over_matches(self):
        """The match of key -1 can still grow, so it holds back all matches of key 0. With more keys, the pattern would evict it."""
        events = [event("A", 0, -1, 1), event("A", 1, -1, 2), *(event("A", 10 + i, 0, i % 2) for i in range(2 * COUNT))]
        for rows in self.results(self.path("views.sql", MATCHES), events):
            self.assertEqual(sum(row["n"] for row in rows), len(events))


if __name__ == "__main__":
    main()
