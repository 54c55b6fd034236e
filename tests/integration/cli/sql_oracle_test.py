"""Differential test: random tables and questions give the answers that DuckDB gives. VARPULIS_SQL_SEEDS=FIRST:END sets the seeds of the long run."""
import json
import math
import os
import pathlib
import random
import sys
from collections import defaultdict

from program import Program, main
from sql_queries import make_queries
from sql_tables import COLUMNS, make_tables

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "build/duckdb"))  # where ./dev test installs it


def sort_key(row):
    return [-1 if row.get(name) is None else row[name] for name in ("start", "id", "a", "b")]


def is_same(ours, theirs):
    """Ints are compared exactly. Floats may differ by the rounding of DuckDB's sums."""
    if isinstance(theirs, float) and isinstance(ours, (int, float)):
        return math.isclose(ours, theirs, rel_tol=1e-9, abs_tol=1e-9)
    return ours == theirs


class Differential(Program):
    def expected(self, database, tables, queries):
        types = {"type": "VARCHAR", "t": "BIGINT"} | COLUMNS | {f"has_{name}": "BOOLEAN" for name in COLUMNS}
        rows = self.path("truth.json", json.dumps([row | {f"has_{name}": name in row for name in COLUMNS} for row in tables.rows]))
        database.execute(f"CREATE OR REPLACE TABLE e AS FROM read_json('{rows}', columns = {types})")
        for query in queries:
            cursor = database.execute(query.sql)
            yield [dict(zip([column[0] for column in cursor.description], row, strict=True)) for row in cursor.fetchall()]

    def check(self, database, seed):
        chance = random.Random(seed)
        tables = make_tables(chance)
        queries = make_queries(chance, tables.zone)
        self.path("rules.vpl", "".join(f"stream Q{i} = {query.vpl}\n" for i, query in enumerate(queries)))
        done = self.run_program("run", "rules.vpl", "--dead-letter", "none", *tables.options(), self.path(f"in.{tables.file_format}", tables.text()))
        outputs = defaultdict(list)
        for row in map(json.loads, done.stdout.splitlines()):
            outputs[row["event_type"]].append(row)
        compared = 0
        for i, (query, wanted) in enumerate(zip(queries, self.expected(database, tables, queries), strict=True)):
            context = f"seed {seed}, {tables.file_format}, {tables.time_format} times in {tables.zone}\n{query.vpl}\n{query.sql}"
            found = outputs[f"Q{i}"]
            self.assertEqual(sorted(map(sort_key, found)), sorted(map(sort_key, wanted)), context)
            for ours, theirs in zip(sorted(found, key=sort_key), sorted(wanted, key=sort_key), strict=True):
                for name, value in theirs.items():
                    self.assertTrue(is_same(ours.get(name), value), f"{name}: {ours} is not {theirs}\n{context}")
            compared += len(wanted)
        return compared

    def compare(self, seeds):
        import duckdb

        database = duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})
        compared = sum(self.check(database, seed) for seed in seeds)
        self.assertGreater(compared, 10 * len(seeds))
        print(f"{len(seeds)} seeds, {compared} rows", file=sys.stderr)

    def test_short_run(self):
        """Enough seeds for every form of query, every aggregate, and every time format in both file formats."""
        self.compare(range(100))

    def test_long_run(self):
        self.compare(range(*map(int, os.environ.get("VARPULIS_SQL_SEEDS", "0:2000").split(":"))))


if __name__ == "__main__":
    main()
