"""After every change, an aggregate over a table equals DuckDB's GROUP BY over the current rows, however the run is batched, sharded or restarted."""
import datetime
import json
import math
import pathlib
import random
import sys

from program import Program, main

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "build/duckdb"))  # where ./dev test installs it

START, CHANGES, EXPIRY = 1_772_442_000, 300, 41  # a change every two seconds, so rows expire between changes
CALLS = {
    "count()": "count(*)", "count(x)": "count(x)", "count_if(x > 0)": "count(*) FILTER (x > 0)", "count_distinct(y)": "count(DISTINCT y)",
    "sum(x)": "coalesce(sum(x), 0)", "avg(x)": "avg(x)", "min(x)": "min(x)", "max(x)": "max(x)", "stddev(x)": "stddev_samp(x)",
    "variance(x)": "var_samp(x)", "median(x)": "quantile_cont(x, 0.5)", "percentile(x, 0.9)": "quantile_cont(x, 0.9)",
    "regr_slope(x, y)": "regr_slope(x, y)", "regr_intercept(x, y)": "regr_intercept(x, y)", "max(x) - min(y)": "max(x) - min(y)",
}
QUERY = """
    WITH changes AS (FROM read_json('{path}')),
         rows AS (SELECT second, c.* FROM range({start}, {start} + 2 * {changes} - 1) moments(second) JOIN changes c ON c.timestamp <= second
                  QUALIFY row_number() OVER (PARTITION BY second, id ORDER BY c.timestamp DESC) = 1)
    SELECT second, {group}, {calls} FROM rows WHERE status <> 'closed' AND y <> 3 AND second - timestamp < {expiry} GROUP BY 1, 2"""


def make_changes(seed):
    chance = random.Random(seed)
    for number in range(CHANGES):
        x = chance.choice([None, chance.randint(-5, 5), chance.randint(-400, 400) / 8, chance.uniform(-1000, 1000)])
        yield {"event_type": "Change", "timestamp": START + 2 * number, "id": chance.randrange(4 + 5 * seed),
               "status": chance.choice(["new", "new", "paid", "sent", "closed"]), "x": x, "y": chance.randrange(6)}


def agree(ours, theirs):
    if theirs is None or math.isnan(theirs):
        return ours is None
    return ours is not None and math.isclose(ours, theirs, rel_tol=1e-9, abs_tol=1e-9)


class TableAggregates(Program):
    def rows(self, *arguments):
        return [json.loads(line) for line in self.run_program("run", "--dead-letter", "none", "rules.vpl", *arguments).stdout.splitlines()]

    def assert_describes(self, rows, wanted):
        by_second = {}
        for row in rows:
            by_second.setdefault(int(datetime.datetime.fromisoformat(row["timestamp"]).timestamp()), []).append(row)
        groups = {}
        for second in range(START, START + 2 * CHANGES - 1):
            for row in by_second.pop(second, []):
                values = [row.get(f"c{number}") for number in range(len(CALLS))]
                self.assertNotEqual(groups.pop(row["g"], None), values, f"an unchanged group was emitted at {second}")
                if values[0]:
                    groups[row["g"]] = values
            self.assertEqual(set(groups), set(wanted.get(second, {})), second)
            for group, values in groups.items():
                for call, ours, theirs in zip(CALLS, values, wanted[second][group], strict=True):
                    self.assertTrue(agree(ours, theirs), (second, group, call, ours, theirs))
        self.assertEqual(by_second, {})

    def test_results_equal_those_of_duckdb_after_every_change(self):
        import duckdb

        database = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
        items = ", ".join(f"c{number}: {call}" for number, call in enumerate(CALLS))
        fields = ", ".join(f"c{number}: c{number}" for number in range(len(CALLS)))
        for seed in range(8):
            with self.subTest(seed=seed):
                is_grouped, expires = seed % 4 != 3, seed % 2 == 0
                lines = [json.dumps(change) + "\n" for change in make_changes(seed)]
                query = QUERY.format(path=self.path("all.jsonl", "".join(lines)), start=START, changes=CHANGES, calls=", ".join(CALLS.values()),
                                     group="status" if is_grouped else "'all'", expiry=EXPIRY if expires else 2 * CHANGES)
                wanted = {}
                for second, group, *values in database.execute(query).fetchall():
                    wanted.setdefault(second, {})[group] = values
                group = "status" if is_grouped else '"all"'
                self.path("rules.vpl", f'table Open = Change .key(id) .delete_when(status == "closed") {f".expire({EXPIRY}s)" * expires}\n'
                                       f"stream S = Open .where(y != 3) {'.partition_by(status)' * is_grouped} .aggregate({items}) .emit(g: {group}, {fields})\n")
                rows = self.rows("all.jsonl")
                self.assert_describes(rows, wanted)
                for options in (["--batch-size", "1"], ["--workers", "2", "--batch-size", "7"]):
                    self.assertEqual(self.rows("all.jsonl", *options), rows, options)
                state = ["--checkpoint-dir", f"state{seed}"]
                head = self.rows(self.path("growing.jsonl", "".join(lines[:150])), *state, "--workers", str(1 + seed % 2))
                tail = self.rows(self.path("growing.jsonl", "".join(lines)), *state, "--workers", str(2 - seed % 2))
                self.assertEqual(head + tail, rows, "with a restart")


if __name__ == "__main__":
    main()
