"""MATCH_RECOGNIZE with long matches, expensive searches, little memory and rows out of order."""
import json
import random
import sys

import row_patterns as rp
from program import main
from random_row_patterns import FIRST_SECOND, Case, make_cases
from row_pattern_runs import Views, csv_text

A, B, C = map(rp.variable, "ABC")
X = rp.column(None, "x")
BOUNDS = "MEASURES FIRST(n) AS lo, LAST(n) AS hi"


def table_of(values, keys=1):
    return [{"ts": FIRST_SECOND + n, "n": n, "k": n % keys, "x": x} for n, x in enumerate(values)]


def x_is(symbol, value):
    return rp.binary(X, symbol, rp.literal(value))


class LongMatches(Views):
    def test_they_agree_with_the_reference(self):
        """Only long matches have an index, aggregates that are rewound, and searches that are postponed."""
        sys.setrecursionlimit(20_000)
        chance = random.Random(1)
        table = table_of([100 if chance.random() < 0.01 else chance.randrange(10) for _ in range(700)], keys=2)
        ax, bx = rp.column("A", "x"), rp.column("B", "x")
        measures = {"lo": rp.navigation(None, rp.column(None, "n"), "FIRST"), "labels": rp.aggregate("ARRAY_AGG", None, rp.classifier(None))}
        either, funnel = rp.alternation(A, B), rp.sequence(A, rp.repetition(B, "*"), C)
        queries = [rp.Query(rp.sequence(*[either] * 70, rp.repetition(A, "*")), {"A": x_is("<", 5), "B": x_is(">=", 5)}, measures, skip="TO NEXT ROW"),
                   rp.Query(rp.sequence(*[either] * 70, C), {"A": x_is("<", 5), "B": x_is(">=", 5), "C": x_is("=", 9)}, measures),
                   rp.Query(funnel, {"C": x_is("=", 100)}, measures, within=90, mode=rp.WITH_UNMATCHED),
                   rp.Query(funnel, {"B": x_is("<", 100), "C": rp.binary(X, "=", rp.navigation("B", bx, "LAST", 20))}, measures)]
        for function, limit in [("SUM", 150), ("AVG", 4), ("MAX", 8), ("COUNT", 30)]:
            holds = rp.binary(rp.aggregate(function, "A", ax), "<", rp.literal(limit))
            queries += [rp.Query(rp.repetition(either, "+"), {"A": holds, "B": x_is("<", 100)}, measures),
                        rp.Query(rp.sequence(rp.repetition(A, "+"), B), {"A": x_is("<", 100), "B": holds}, measures)]
        for query in queries:
            query.partition_by = ("k",)
        cases = {f"q{i}": Case(query, query.answer(table)) for i, query in enumerate(queries)}
        self.assertTrue(all(case.answer.rows for case in cases.values()))
        self.check_views(table, cases)


class Disorder(Views):
    def test_a_watermark_restores_the_order_in_every_configuration(self):
        self.path("main.vpl", 'stream ordered = t .watermark(out_of_order: 6s)\nimport "views.sql"')
        for seed in range(6):
            table, cases = make_cases(seed, count=12)
            chance = random.Random(seed)
            table.sort(key=lambda row, chance=chance: row["ts"] + chance.random() * 5)
            wanted, _ = self.check_views(table, cases)
            runs = [self.run_program("run", "main.vpl", "t.csv", "--order", "arrival", "--workers", workers, "--batch-size", size).stdout
                    for workers, size in [("1", "1"), ("1", "1000"), ("3", "1000"), ("2", "7")]]
            self.assertCountEqual([json.loads(line) for line in runs[0].splitlines()], wanted)
            self.assertEqual(runs[1:], runs[:-1])


class Limits(Views):
    def query(self, clause, table, *options):
        """The bounds of the matches, the counters and the warnings."""
        self.path("q.sql", f"SELECT lo, hi FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts {BOUNDS} {clause})")
        done = self.run_program("run", "q.sql", self.path("t.csv", csv_text(table)), "--stats=json", *options)
        (stream,) = json.loads(done.stderr.splitlines()[-1])["streams"]
        return [(row["lo"], row["hi"]) for row in map(json.loads, done.stdout.splitlines())], stream["counters"], done.stderr

    def test_ambiguous_patterns_need_no_step_limit(self):
        table = table_of([1] * 100_000 + [0, 1, 2])
        for pattern in ["(B+)+ C", "(B | B)+ C", "B B* B* B* C", "(B B?)+ C"]:
            with self.subTest(pattern):
                self.assertEqual(self.query(f"PATTERN ({pattern}) DEFINE B AS x = 1, C AS x > PREV(x)", table)[:2], ([(100_001, 100_002)], {}))

    def test_conditions_on_the_match_are_not_always_exponential(self):
        table = table_of([1] * 200 + [0, 1, 1, 2])
        for condition in ["x > A.x", "x > AVG(B.x)", "x > FIRST(x)"]:
            with self.subTest(condition):
                self.assertEqual(self.query(f"PATTERN (A (B+)+ C) DEFINE A AS x = 1, B AS x = 1, C AS {condition}", table)[:2], ([(201, 203)], {}))

    def test_the_step_limit_is_reported_and_survives_restarts(self):
        """n rows have 2^n mappings, and each takes four backtracking steps. 4 * 2^18 exceeds the limit, and 4 * 2^17 does not."""
        clause = "PATTERN ((A | B)+ C) DEFINE A AS x = 1, B AS x = 1, C AS x = 2 AND COUNT(A.*) > 0"
        matches, counters, said = self.query(clause, table_of([1] * 20 + [0, 1, 2]))
        self.assertEqual((matches, counters), ([(21, 22)], {"search_abandoned": 3}))
        self.assertIn("a match may be missing", said)
        self.path("q.scn", f"--- program file=q.sql\n--- input file=t.csv type=t\n--- expect\n@{FIRST_SECOND + 22}s Query {{lo: 21, hi: 22}}\n"
                           "--- counters\nQuery: 3 row pattern searches abandoned at the step limit\n")
        for configuration in [{"restart": "every event"}, {"partitions": 3}]:
            self.run_program("test", "q.scn", "--config", self.path("config.json", json.dumps(configuration)))

    def test_every_evicted_partition_is_counted(self):
        keys, clause = 30_000, "PATTERN (A B) DEFINE A AS x = 1, B AS x = 2"
        table = table_of([1] * keys + [2] * keys, keys)
        matches, counters, said = self.query(clause, table, "--max-state-memory", "1")
        self.assertEqual(matches, [(n, keys + n) for n in range(counters["run_evicted"], keys)])
        self.assertTrue(matches)
        self.assertIn("evicts the least recently active partitions", said)
        self.assertEqual(self.query(clause, table, "--max-state-memory", "1", "--batch-size", "7")[:2], (matches, counters))
        self.assertEqual(len(self.query(clause, table)[0]), keys)

    def test_a_row_before_its_partition_is_late(self):
        first, second, third = table_of([2, 1, 2])
        matches, counters, said = self.query("PATTERN (A B) DEFINE A AS x = 1, B AS x = 2", [second, first, third], "--order", "arrival")
        self.assertEqual((matches, counters), ([(1, 2)], {"late": 1}))
        self.assertIn("older than the last row of their partition", said)

    def test_a_row_after_its_deadline_is_reported(self):
        table = table_of([1, 0, 2, 0, 0, 0], keys=2)
        clause = "PATTERN (A B) WITHIN INTERVAL '3' SECOND DEFINE A AS x = 1, B AS x = 2"
        matches, counters, said = self.query(clause, [table[0], table[5], table[2]], "--order", "arrival")
        self.assertEqual((matches, counters), ([], {"out_of_order": 1}))
        self.assertIn("after its time had passed", said)

    def test_errors_in_conditions_are_counted(self):
        matches, counters, said = self.query("PATTERN (A B) DEFINE B AS x / A.x > 1", table_of([0, 1, 2]))
        self.assertEqual((matches, counters), ([(1, 2)], {"type_error": 1}))
        self.assertIn("division by zero", said)

    def test_invalid_clauses_are_rejected(self):
        for clause, message in [
            ("PATTERN (A{100000}) DEFINE A AS x > 0", "more than 10000 steps"),
            ("PATTERN (A (((){9999}){9999}){9999}) DEFINE A AS x > 0", "more than 10000 steps"),
            ("PATTERN (PERMUTE(A, B, C, D, E, F, G, H, I, J, K, L, M)) DEFINE A AS x > 0", "more than 10000 steps"),
            ("PATTERN (DOWN) DEFINE DWON AS x > 0", "did you mean `DOWN`?"),
            ("PATTERN (A) DEFINE A AS x > 0, A AS x > 1", "defined twice"),
            ("PATTERN (A) DEFINE A AS FINAL SUM(x) > 0", "FINAL is not allowed in DEFINE"),
            ("PATTERN (A B) DEFINE B AS SUM(A.x + B.x) > 0", "different pattern variables"),
            ("PATTERN (A) DEFINE A AS LAST(PREV(x)) > 0", "PREV cannot be inside"),
            ("PATTERN (A) DEFINE A AS PREV(x, n) > 0", "invalid arguments of PREV"),
            ("PATTERN (A) DEFINE A AS COUNT(Z.*) > 0", "names no pattern variable"),
            ("AFTER MATCH SKIP TO Z PATTERN (A) DEFINE A AS x > 0", "`Z` is not a variable"),
            ("ALL ROWS PER MATCH WITH UNMATCHED ROWS PATTERN ({- A -}) DEFINE A AS x > 0", "does not allow `{- -}`"),
            (", x AS lo PATTERN (A) DEFINE A AS x > 0", "already has a column `lo`"),
        ]:
            with self.subTest(clause):
                done = self.run_program("check", self.path("q.sql", f"SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts {BOUNDS} {clause})"), code=1)
                self.assertIn(message, done.stdout + done.stderr)


if __name__ == "__main__":
    main()
