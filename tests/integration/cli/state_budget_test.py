"""`.distinct`, `.throttle` and joins are bounded by the memory budget, not by a fixed number of keys or rows."""
import json
import re

from program import Program, main

START = 1767225600000


class Budget(Program):
    def run_rules(self, rules, lines, *options):
        self.path("in.jsonl", "".join(lines))
        done = self.run_program("run", "-e", rules, "--dead-letter", "none", *options, "in.jsonl")
        return done.stdout.splitlines(), done.stderr

    @staticmethod
    def ids_twice(count):
        return (f'{{"type":"A","id":{i % count}}}\n' for i in range(2 * count))

    @staticmethod
    def busy_key(count):
        """Orders of one customer, a millisecond apart, and then two payments."""
        return [f'{{"type":"{"Order" if i < count else "Payment"}","timestamp":{START + i},"customer":1,"n":{i}}}\n' for i in range(count + 2)]

    def test_two_million_ids_sent_twice_pass_once(self):
        rows, said = self.run_rules("stream S = A .distinct(id) .emit(id: id)", self.ids_twice(2_000_000))
        self.assertEqual(len(rows), 2_000_000)
        self.assertEqual(json.loads(rows[-1])["id"], 1_999_999)
        self.assertNotIn("evicts", said)

    def test_distinct_evicts_at_the_budget_and_continues(self):
        rows, said = self.run_rules("stream S = A .distinct(id) .emit(id: id)", self.ids_twice(150_000), "--state-max", "1")
        self.assertEqual(len(rows), 300_000)
        self.assertEqual(said.count(".distinct reached its memory budget of 1 MB"), 1, said)
        self.assertEqual(re.search(r"([\d,]+) keys evicted", said)[1].replace(",", ""), "200000")

    def test_no_budget_evicts_below_the_guaranteed_keys(self):
        rows, said = self.run_rules("stream S = A .distinct(id) .emit(id: id)", self.ids_twice(100_000), "--state-max", "1")
        self.assertEqual(len(rows), 100_000)
        self.assertNotIn("evicts", said)

    def test_throttle_remembers_what_it_suppressed_for_many_keys(self):
        count = 120_000
        lines = (f'{{"type":"A","timestamp":{START + 3_600_000 * (round_ // 2)},"id":{i}}}\n' for round_ in range(3) for i in range(count))
        rows, _ = self.run_rules("stream S = A .throttle(1m, per: id) .where(_suppressed is not null) .emit(id: id)", lines)
        self.assertEqual(len(rows), count)

    def test_throttle_counts_an_evicted_key_that_suppressed_nothing(self):
        lines = [f'{{"type":"A","timestamp":{START + 4 * i},"id":{i}}}\n' for i in range(120_000)]
        rows, said = self.run_rules("stream S = A .throttle(1m, per: id) .where(id == 0) .emit(id: id)", [*lines, lines[0]], "--max-state-memory", "1")
        self.assertEqual(len(rows), 2)
        self.assertIn("idle keys that expired in .throttle", said)

    def test_a_join_with_a_busy_key_loses_no_pair(self):
        for bounds in ("", ", before: 1s, after: 5m"):
            rules = f"stream S = join(Order, Payment) .on(Order.customer == Payment.customer, pairs: all{bounds}) .window(5m) .emit(o: Order.n, p: Payment.n)"
            rows, said = self.run_rules(rules, self.busy_key(50_000))
            self.assertEqual([(row["o"], row["p"]) for row in map(json.loads, rows)], [(o, p) for p in (50_000, 50_001) for o in range(50_000)])
            self.assertNotIn("evicts", said)

    def test_a_join_evicts_the_oldest_rows_at_the_budget(self):
        rules = "stream S = join(Order, Payment) .on(Order.customer == Payment.customer, pairs: all) .window(5m) .emit(o: Order.n, p: Payment.n)"
        rows, said = self.run_rules(rules, self.busy_key(50_000), "--state-max", "1")
        kept = [row["o"] for row in map(json.loads, rows) if row["p"] == 50_000]
        self.assertTrue(1000 < len(kept) < 50_000, len(kept))
        self.assertEqual(kept, list(range(50_000 - len(kept), 50_000)))
        self.assertEqual(said.count("the join reached its memory budget of 1 MB"), 1, said)

    def test_state_that_cannot_be_evicted_warns_above_the_budget(self):
        lines = [f'{{"type":"A","timestamp":{START + i},"id":{i}}}\n' for i in range(50_000)]
        for source in ("A .distinct(id)", "A .distinct(id, within: 1d)", "A .throttle(1d, per: id)",
                       "join(A, B) .on(A.id == B.id) .window(1d)", "join(A, B) .on(A.id == B.id, pairs: all) .window(1d)",
                       "asof_join(B, A) .on(A.id == B.id, before: 1d)"):
            for megabytes, warnings in (("1", 1), ("50", 0)):
                with self.subTest(source=source, megabytes=megabytes):
                    _, said = self.run_rules(f"stream S = {source} .emit(n: 1)", lines, "--max-state-memory", megabytes)
                    self.assertEqual(said.count(f"state exceeds the memory budget of {megabytes} MB"), warnings, said)


if __name__ == "__main__":
    main()
