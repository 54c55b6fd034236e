"""SQL windows, also over windows and patterns, against a model of Flink's rules.   usage: sql_windows_test.py PROGRAM"""
import collections
import datetime
import itertools
import json
import os
import random
from typing import NamedTuple

from program import Program, main

SEEDS = int(os.environ.get("SQL_WINDOW_SEEDS", "6"))
EPOCH = datetime.datetime.fromisoformat("1970-01-01T00:00:00Z")
MILLISECOND = datetime.timedelta(milliseconds=1)


class Row(NamedTuple):
    ts: int  # ms
    k: str | None
    v: int | None


def by_key(rows, is_keyed):
    groups = collections.defaultdict(list)
    for row in sorted(rows, key=lambda each: each.ts):
        groups[row.k if is_keyed else None].append(row)
    return groups.items()


def total(rows):
    values = [row.v for row in rows if row.v is not None]
    return sum(values) if values else None


class Window(NamedTuple):
    kind: str
    slide: int
    size: int
    offset: int
    is_keyed: bool
    rows_min: int

    def sql(self, table):
        lengths = {"TUMBLE": [self.size, self.offset], "HOP": [self.slide, self.size, self.offset], "SESSION": [self.size]}[self.kind]
        intervals = ", ".join(f"INTERVAL '{each // 1000}' SECOND" for each in lengths)
        partition = "PARTITION BY k" if self.is_keyed and self.kind == "SESSION" else ""
        return f"""SELECT window_time AS ts, {"k" if self.is_keyed else "NULL AS k"}, SUM(v) AS v, window_start, COUNT(*) AS n
            FROM TABLE({self.kind}(TABLE {table} {partition}, DESCRIPTOR(ts), {intervals}))
            GROUP BY window_start, window_end{", k" if self.is_keyed else ""} HAVING COUNT(*) >= {self.rows_min}"""

    def bounds(self, times):
        if self.kind != "SESSION":
            slide = self.slide if self.kind == "HOP" else self.size
            first = (times[0] - self.size - self.offset) // slide * slide + self.offset
            return [(start, start + self.size) for start in range(first, times[-1] + 1, slide)]
        merged = []
        for time in times:
            start = merged.pop()[0] if merged and time <= merged[-1][1] else time
            merged.append((start, time + self.size))
        return merged

    def results(self, table):
        for key, rows in by_key(table, self.is_keyed):
            for start, end in self.bounds([row.ts for row in rows]):
                inside = [row for row in rows if start <= row.ts < end]
                if len(inside) >= self.rows_min:
                    yield end - 1, key, total(inside), start, len(inside)


class Runs(NamedTuple):
    """Consecutive rows above a bound. A run is known only at the next row of its key, so runs are far out of order."""
    bound: int
    is_keyed: bool

    def sql(self, table):
        return f"""SELECT t AS ts, {"k" if self.is_keyed else "NULL AS k"}, s AS v, window_start, c AS n FROM {table} MATCH_RECOGNIZE (
            {"PARTITION BY k" if self.is_keyed else ""} ORDER BY ts, v
            MEASURES MATCH_ROWTIME() AS t, SUM(v) AS s, FIRST(ts) AS window_start, COUNT(*) AS c PATTERN (A+) DEFINE A AS v > {self.bound})"""

    def results(self, table):
        for key, rows in by_key(sorted(table, key=lambda row: (row.v is None, row.v)), self.is_keyed):
            for is_above, group in itertools.groupby(rows, lambda row: row.v is not None and row.v > self.bound):
                if is_above:
                    run = list(group)
                    yield run[-1].ts, key, total(run), run[0].ts, len(run)


def random_step(rng):
    if rng.random() < 0.3:
        return Runs(rng.choice([0, 2, 8]), rng.random() < 0.7)
    slide, size = (1000 * rng.choice([10, 20, 30, 70, 120]) for _ in range(2))
    return Window(rng.choice(["TUMBLE", "HOP", "SESSION"]), slide, size, rng.choice([0, 0, 5000, -25000, 130000]), rng.random() < 0.7, rng.choice([1, 1, 2]))


def random_table(rng):
    """Many times lie exactly on a boundary, or one gap apart."""
    times = itertools.accumulate(rng.choices([0, 1, 4999, 5000, 10000, 20000, 200000], [6, 1, 1, 6, 9, 4, 1], k=80), initial=rng.choice([-600000, 1777881600000]))
    return [Row(time - time % rng.choice([1, 5000, 5000]), rng.choices(["a", "b", "c", "rare", None], [9, 6, 3, 1, 4])[0], rng.choice([None, *range(9)]))
            for time in times]


def milliseconds(time):
    """A computed timestamp is written in nanoseconds, and a column of the input as it was read."""
    return time // 1_000_000 if isinstance(time, int) else (datetime.datetime.fromisoformat(time) - EPOCH) // MILLISECOND


def record(row, rng):
    """NULL is either null or a missing field."""
    fields = row._asdict() | {"ts": (EPOCH + row.ts * MILLISECOND).isoformat()}
    return json.dumps({name: value for name, value in fields.items() if value is not None or rng.random() < 0.5}) + "\n"


class SqlWindows(Program):
    def check_seed(self, seed):
        rng = random.Random(seed)
        table = random_table(rng)
        rng.shuffle(table)
        self.path("t.jsonl", "".join(record(row, rng) for row in table))
        statements, expected = {}, {}
        for name in (f"q{number}" for number in range(16)):
            source, results, statements[name] = "t", table, ""
            for level in range(rng.randint(1, 3)):
                if rng.random() < 0.3:
                    statements[name] += f"CREATE VIEW {name}_{level} AS SELECT * FROM {source} WHERE v IS DISTINCT FROM 3;\n"
                    source, results = f"{name}_{level}", [each for each in results if each[2] != 3]
                step = random_step(rng)
                source, results = f"({step.sql(source)})", list(step.results([Row(*each[:3]) for each in results]))
            statements[name] += f"CREATE VIEW {name} AS {source};\n"
            expected[name] = results
        self.path("q.sql", "".join(statements.values()))
        self.path("q.vpl", 'stream Ordered = t .watermark(out_of_order: 15s)\nimport "q.sql"\n')
        for arguments in (["q.sql"], ["q.sql", "--workers", "3"], ["q.vpl"]):
            done = self.run_program("run", *arguments, "t.jsonl", "--strict")
            rows = [json.loads(line) for line in done.stdout.splitlines()]
            for name in sorted(statements, key=lambda each: len(statements[each])):
                found = [(milliseconds(row["ts"]), row["k"], row["v"], milliseconds(row["window_start"]), row["n"]) for row in rows if row["event_type"] == name]
                self.assertCountEqual(found, expected[name], f"{arguments}\n{statements[name]}")
            self.assertNotIn("warning", done.stderr)

    def test_random_chains_of_windows_and_patterns(self):
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                self.check_seed(seed)


if __name__ == "__main__":
    main()
