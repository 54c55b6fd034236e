"""Trino, the reference matcher and the program agree on 1,000 random MATCH_RECOGNIZE queries. `./dev ci --full sql` installs Trino."""
import collections
import dataclasses
import functools
import hashlib
import json
import pathlib
import re
import subprocess
import sys

import row_patterns as rp
from program import main
from random_row_patterns import COLUMNS, Case, make_cases
from row_pattern_runs import Views, difference, time_text

ROOT = pathlib.Path(__file__).resolve().parents[3]
TRINO = ROOT / "build/trino"
SEEDS, QUERIES_MIN = range(54), 1000


class Trino:
    """Starts only if an answer is not cached."""

    def __init__(self):
        self.version = next(TRINO.glob("jars/trino-main-*.jar")).name
        self.process = None
        (TRINO / "answers").mkdir(exist_ok=True)

    def execute(self, sql):
        if self.process is None:
            # The queries are too short to repay the optimizing compiler.
            command = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms2g", "-Xmx2g", "-XX:ReservedCodeCacheSize=256m",
                       "--add-modules=jdk.incubator.vector", "-cp", TRINO / "jars/*", ROOT / "tests/integration/trino/EmbeddedTrino.java"]
            with (TRINO / "log").open("w") as log:
                self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        print(sql.replace("\n", " "), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        assert line.startswith("{"), f"Trino did not respond; see {TRINO / 'log'}\n{line}"
        return line

    def answer(self, sql):
        path = TRINO / "answers" / hashlib.sha256(f"{self.version} {sql}".encode()).hexdigest()
        if not path.exists():
            path.write_text(self.execute(sql))
        return json.loads(path.read_text())

    def close(self):
        if self.process:
            self.process.kill()
            self.process.communicate()


def relation(table):
    """One JSON literal, which Trino plans much faster than VALUES."""
    rows = json.dumps([list((row | {"ts": time_text(row["ts"])[:-1].replace("T", " ")}).values()) for row in table])
    types = ", ".join(f"{name} {kind}" for name, kind in (COLUMNS | {"ts": "VARCHAR"}).items())
    return f"(SELECT CAST(ts AS TIMESTAMP) AS {', '.join(COLUMNS)} FROM UNNEST(CAST(JSON '{rows}' AS ARRAY(ROW({types})))))"


def without_within(query):
    """Trino has no WITHIN, so each variable tests the time."""
    if query.within is None:
        return query
    time = rp.column(None, "ts")
    in_time = rp.binary(time, "<=", rp.binary(rp.navigation(None, time, "FIRST"), "+", rp.seconds(query.within)))
    define = {name: rp.binary(query.define[name], "AND", in_time) if name in query.define else in_time for name in re.findall(r"\b[A-Z]\b", query.pattern.sql)}
    return dataclasses.replace(query, define=define, within=None)


@functools.cache
def portable_cases(seed):
    """Trino cannot express how WITHIN limits NEXT and $, so all three engines run such queries in the form without it."""
    table, cases = make_cases(seed)
    for name, (query, _) in list(cases.items()):
        if query.within is not None and ("NEXT(" in query.sql() or "$" in query.sql()):
            portable = without_within(query)
            try:
                cases[name] = Case(portable, portable.answer(table))
            except rp.TooManySteps:
                del cases[name]
    return table, cases


class Differential(Views):
    def test_the_reference_agrees_with_trino(self):
        trino, compared, rejected = Trino(), 0, collections.Counter()
        self.addCleanup(trino.close)
        for seed in SEEDS:
            table, cases = portable_cases(seed)
            for name, (query, answer) in cases.items():
                theirs = trino.answer(without_within(query).sql(relation(table)))
                with self.subTest(seed=seed, view=name):
                    if "error" in theirs:
                        rejected[theirs["error"]] += 1
                        self.assertTrue(answer.invalid_skips or "AFTER MATCH SKIP failed" not in theirs["error"], query.sql())
                    else:
                        compared += 1
                        self.assertFalse(difference([row[1:] for row in answer.rows], theirs["rows"]) or answer.invalid_skips, query.sql())
        print(f"{compared} queries compared", *(f"{count} rejected: {error}" for error, count in rejected.items()), sep="\n", file=sys.stderr)
        self.assertGreaterEqual(compared, QUERIES_MIN)

    def test_the_program_agrees_with_the_reference(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.check_views(*portable_cases(seed))


if __name__ == "__main__":
    main()
