"""Differential test: random joins, OVER, rankings, unions, windows and groups return the rows that DuckDB returns, however they are deployed.

VARPULIS_SQL_SEEDS=FIRST:END sets the seeds of the long run, and VARPULIS_SQL_CONSTRUCTS=NAME,... its constructs.
"""
import collections
import datetime
import decimal
import functools
import itertools
import json
import os
import pathlib
import random
import subprocess
import sys

from api import Api
from program import SLOWDOWN, Program, main
from sql_random_constructs import COMBINATION, CONSTRUCTS, make_case
from sql_streams import DISORDER, LOOKUP, START, VERSIONED
from waiting import wait_until

sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "build/duckdb"))  # where ./dev test installs it

ENVELOPE = ("event_type", "timestamp", "_timestamp", "_inferred")
EPOCH = datetime.datetime.fromtimestamp(0, datetime.UTC)
COMBINATIONS_PER_SEED = 12
PIPELINES_PER_SERVER = 50


@functools.cache
def database():
    import duckdb

    return duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False})


def comparable(value, kind):
    """A time can be text or nanoseconds, and floats may differ by rounding. Otherwise the type has to be the same."""
    if kind.startswith("TIMESTAMP") and isinstance(value, str | datetime.datetime):
        time = datetime.datetime.fromisoformat(str(value))
        return (time.replace(tzinfo=time.tzinfo or datetime.UTC) - EPOCH) // datetime.timedelta(microseconds=1) * 1000
    if kind.startswith(("DOUBLE", "DECIMAL")) and isinstance(value, int | float | decimal.Decimal):
        return float(f"{value:.10g}") + 0.0
    return value


def counted(rows, types):
    return collections.Counter(json.dumps({name: comparable(value, types.get(name, "")) for name, value in row.items()}) for row in rows)


@functools.lru_cache(maxsize=1000)
def answer(construct, seed):
    """The case, the types of its columns, and DuckDB's rows. Only every fourth seed can have no rows."""
    chance = random.Random(f"{construct} {seed}")
    while True:
        case = make_case(construct, seed, chance)
        for table in [*case.tables(), "labels"]:
            database().execute(f"CREATE OR REPLACE TABLE {table} AS {case.streams.for_duckdb(table)}")
        cursor = database().execute(case.for_duckdb())
        types = {column[0]: str(column[1]) for column in cursor.description}
        rows = [dict(zip(types, row, strict=True)) for row in cursor.fetchall()]
        if rows or seed % 4 == 3:
            return case, types, rows


def folded(case, updates, wanted):
    """The final rows of live output."""
    if case.query.keys is None:
        return updates
    if case.query.keys == () and not updates:  # without a change, there is no update of the aggregates of no rows
        return [row for row in wanted if row["n"] == 0]
    latest = {tuple(row.get(name) for name in case.query.keys): dict(row) for row in updates}
    return [row for row in latest.values() if not row.pop("_deleted", False)]


def seeds_of(construct, seeds):
    return range(seeds.start, seeds.start + len(seeds) * COMBINATIONS_PER_SEED) if construct == COMBINATION else seeds


class Deployments(Program):
    """Each deployment returns the rows of a case, or None if the case cannot run that way."""

    def write(self, name, text):
        self.shown[name] = text
        return self.path(name, text)

    def prepare(self, case, is_declared):
        self.shown = {}
        self.write("q.sql", case.script(is_declared))
        if LOOKUP in case.script(is_declared):
            self.write(LOOKUP, case.streams.lookup_text())

    def context(self, case):
        return "\n".join([case.name, *(f"--- {name}\n{text.rstrip()}" for name, text in self.shown.items()), f"--- DuckDB\n{case.for_duckdb()}"])

    def rows_of(self, case, *arguments, given=""):
        self.shown["command"] = " ".join(["varpulis run", *arguments])
        done = subprocess.run([self.program, "run", *arguments, "--dead-letter", "none"], input=given, capture_output=True, encoding="utf-8",
                              timeout=60 * SLOWDOWN, cwd=self.folder.name, check=False)
        self.shown["messages"] = done.stderr
        self.assertEqual(done.returncode, 0, self.context(case))
        return [{name: value for name, value in json.loads(line).items() if name not in ENVELOPE} for line in done.stdout.splitlines()]

    def on_files(self, case, streams, *options):
        self.prepare(case, case.is_declared)
        files = {f"{table}.{streams.file_format}": streams.only([table]).text() for table in case.tables()}
        for name, text in files.items():
            self.write(name, text)
        return self.rows_of(case, "q.sql", *files, *options)

    def on_standard_input(self, case, streams, *arguments):
        self.shown["standard input"] = streams.text("event_type")
        return self.rows_of(case, *arguments, given=self.shown["standard input"])

    def files(self, case):
        return self.on_files(case, case.streams)

    def unsorted_files(self, case):
        """LAST_VALUE names no time column to sort by."""
        return None if "LAST_VALUE" in case.script(False) else self.on_files(case, case.streams.shuffled())

    def threads(self, case):
        return self.on_files(case, case.streams, "--workers", "3", "--batch-size", "7")

    def single_events(self, case):
        return self.on_files(case, case.streams, "--threads", "1", "--batch-size", "1")

    def live(self, case):
        self.prepare(case, case.is_declared)
        return self.on_standard_input(case, case.streams, "q.sql")

    def declared_watermark(self, case):
        self.prepare(case, True)
        return self.on_standard_input(case, case.streams.shuffled(), "q.sql")

    def inherited_watermark(self, case):
        self.prepare(case, False)
        streams = (f"stream Ordered_{table} = {table} .watermark(out_of_order: {DISORDER}s)\n" for table in case.tables() if table != VERSIONED)
        self.write("main.vpl", f'import "q.sql"\n{"".join(streams)}')
        return self.on_standard_input(case, case.streams.shuffled(), "main.vpl", "--time-field", "ts", "--workers", "2")

    def compare(self, case, types, wanted, found):
        ours, theirs = counted(found, types), counted(wanted, types)
        missing, surplus = (list(each.elements()) for each in (theirs - ours, ours - theirs))
        if missing or surplus:
            self.fail("\n".join([f"{len(missing)} of {len(wanted)} rows are missing, and {len(surplus)} are surplus", *(f"- {row}" for row in missing[:5]),
                                 *(f"+ {row}" for row in surplus[:5]), self.context(case)]))
        return len(found)

    def check(self, deployment, construct, seed):
        """The number of rows compared, or None."""
        case, types, wanted = answer(construct, seed)
        is_live = deployment in (self.live, self.declared_watermark, self.inherited_watermark)
        found = None if is_live and case.query.needs_files else deployment(case)
        return None if found is None else self.compare(case, types, wanted, folded(case, found, wanted) if is_live else found)

    def check_all(self, deployments, seeds, constructs=(*CONSTRUCTS, COMBINATION)):
        for deployment, construct in itertools.product(deployments, constructs):
            with self.subTest(deployment.__name__, construct=construct):
                counts = [self.check(deployment, construct, seed) for seed in seeds_of(construct, seeds)]
                self.assertTrue(any(counts) or set(counts) == {None}, "all results are empty")

    def send(self, api, pipeline, events):
        def accepted():
            response = api.call("POST", f"/api/v1/pipelines/{pipeline}/events-batch", {"events": events})
            return response.status != 503 and response  # 503: still recovering
        response = wait_until(accepted, "the pipeline to recover")
        self.assertEqual((response.status, response.json.get("accepted")), (200, len(events)), response)
        return [{name: value for name, value in each["fields"].items() if name not in ENVELOPE} for each in response.json["output_events"]]

    def on_server(self, cases):
        """The rows of the cases, by position, from a server that is killed, and later stopped, in the middle of the input."""
        api = Api(self, "--state-dir", f"state of {cases[0].name}", "--idle-timeout", "1h")
        outputs = {}
        for number, case in enumerate(cases):
            self.prepare(case, case.is_declared)
            with self.subTest(self.context(case)):
                self.run_program("deploy", "--server", api.url, "--name", f"p{number}", "q.sql")
                outputs[number] = []
        for part, end in enumerate([api.kill, api.stop, api.kill]):
            if part:
                api.start()
            for number, found in outputs.items():
                every_row = cases[number].streams.rows
                rows = every_row[len(every_row) * part // 3:len(every_row) * (part + 1) // 3]
                events = [{"event_type": row["event_type"], "fields": {name: row[name] for name in row if name != "event_type"}} for row in rows]
                # The tables are idle after these events, so all windows close.
                clocks = [{"event_type": "Clock", "timestamp": (START + datetime.timedelta(hours=hours)).isoformat(), "fields": {}} for hours in (2, 4)]
                # A deadline that the last row unblocks fires at the next event, or else after the response.
                closing = [{"event_type": "Clock", "timestamp": START.isoformat(), "fields": {}}]
                found.extend(self.send(api, f"p{number}", events + clocks * (part == 2) + closing))
            end()
        return outputs

    def check_server(self, seeds, constructs=(*CONSTRUCTS, COMBINATION)):
        chosen = [(construct, seed) for construct in constructs for seed in seeds_of(construct, seeds) if not answer(construct, seed)[0].query.needs_files]
        counts = collections.Counter()
        for group in itertools.batched(chosen, PIPELINES_PER_SERVER, strict=False):
            answers = [answer(*each) for each in group]
            for number, found in self.on_server([case for case, _, _ in answers]).items():
                (construct, _), (case, types, wanted) = group[number], answers[number]
                self.prepare(case, case.is_declared)
                self.shown["events"] = case.streams.text("event_type")
                with self.subTest("server", construct=construct):
                    counts[construct] += self.compare(case, types, wanted, folded(case, found, wanted))
        self.assertEqual([construct for construct, count in counts.items() if not count], [], "all results are empty")


class Constructs(Deployments):
    def test_files(self):
        self.check_all([self.files], range(8))

    def test_unsorted_files_threads_and_batches(self):
        self.check_all([self.unsorted_files, self.threads, self.single_events], range(3))

    def test_live_input(self):
        self.check_all([self.live], range(4))

    def test_disorder_under_a_watermark(self):
        self.check_all([self.declared_watermark, self.inherited_watermark], range(3))

    def test_server_with_restarts(self):
        self.check_server(range(2))

    def test_window_time_may_precede_the_last_row(self):
        tables = "".join(f"CREATE TABLE {name} (ts TIMESTAMP(6), k STRING, WATERMARK FOR ts AS ts);" for name in "ab")
        rows = [("a", "09.9995", "x"), ("b", "09.9996", "y"), ("a", "11", "y"), ("b", "12", "x")]
        events = "event_type,ts,k\n" + "".join(f"{table},2026-05-04T08:00:{second}Z,{key}\n" for table, second, key in rows)
        for kind, step in (("TUMBLE", ""), ("HOP", "INTERVAL '5' SECOND,"), ("CUMULATE", "INTERVAL '5' SECOND,")):
            query = f"""{tables} SELECT w.k, w.n FROM (SELECT window_time AS ts, k, COUNT(*) AS n FROM TABLE({kind}(TABLE a, DESCRIPTOR(ts), {step} INTERVAL '10' SECOND))
                GROUP BY window_start, window_end, window_time, k) w JOIN b ON w.k = b.k AND b.ts BETWEEN w.ts AND w.ts + INTERVAL '3' SECOND"""
            done = subprocess.run([self.program, "run", "-e", query], input=events, capture_output=True, encoding="utf-8", timeout=60 * SLOWDOWN, check=True)
            self.assertEqual([(row["k"], row["n"]) for row in map(json.loads, done.stdout.splitlines())], [("x", 1)], kind + done.stderr)

    def test_long_run(self):
        seeds = range(*map(int, os.environ.get("VARPULIS_SQL_SEEDS", "0:60").split(":")))
        chosen = os.environ.get("VARPULIS_SQL_CONSTRUCTS")
        for construct in chosen.split(",") if chosen else (*CONSTRUCTS, COMBINATION):
            self.check_all([self.files, self.unsorted_files, self.threads, self.single_events, self.live, self.declared_watermark, self.inherited_watermark],
                           seeds, [construct])
            self.check_server(range(seeds.start, seeds.start + max(len(seeds) // 4, 1)), [construct])


if __name__ == "__main__":
    main()
