"""Parquet, Arrow and Avro output, read back by pyarrow and fastavro.   usage: table_output_test.py PROGRAM"""
import datetime
import json
import pathlib
import random
import time
from collections.abc import Callable, Iterable
from typing import Any

from connectors import Run
from machines import Machine
from program import Program, Row, assert_names, main
from waiting import wait_until
from written_tables import arrow_table, parquet_file, require_readers, table_rows

FORMATS = ("parquet", "arrow", "avro")
START = datetime.datetime(2024, 3, 1, tzinfo=datetime.UTC)


def setUpModule() -> None:
    require_readers()


def at(second: int) -> datetime.datetime:
    return START + datetime.timedelta(seconds=second)


def random_type(chance: random.Random, depth: int) -> Callable[[], Any]:
    """Returns a generator of nullable values of one random type."""
    kinds: list[Callable[[], Any]] = [
        lambda: chance.random() < 0.5,
        lambda: chance.choice([0, 10, 92, -2**63, 2**63 - 1, chance.getrandbits(40)]),
        lambda: chance.uniform(-1, 1) * 10.0 ** chance.randint(-30, 30),
        lambda: "".join(chance.choices('ab"\\\n\x1fæ😀', k=chance.choice([0, 3, 40, 300]))),
        lambda: None]
    if depth > 0:
        members = {f"m{i}": random_type(chance, depth - 1) for i in range(chance.randint(1, 3))}
        kinds += [lambda: [members["m0"]() for _ in range(chance.randrange(4))], lambda: {name: make() for name, make in members.items()}] * 3
    kind, nulls = chance.choice(kinds), chance.choice([0, 0.2, 0.7])
    return lambda: None if chance.random() < nulls else kind()


class Output(Program):
    def write(self, extension: str, rows: list[Row], emit: str = "") -> bytes:
        emit = emit or ", ".join(f"{name}: {name}" for name in dict.fromkeys(name for row in rows for name in row))
        self.path("in.jsonl", "".join(json.dumps({"event_type": "T", "timestamp": at(i).isoformat()} | row) + "\n" for i, row in enumerate(rows)))
        done = self.run_program("run", "-e", f"stream Out = T .emit({emit})", "in.jsonl", "--output", f"out.{extension}")
        self.assertEqual(done.stdout, "")
        return pathlib.Path(self.path(f"out.{extension}")).read_bytes()

    def test_random_nested_rows_read_back_equal(self) -> None:
        for seed in range(25):
            chance = random.Random(seed)
            columns = {f"c{i}": random_type(chance, 4) for i in range(chance.randint(1, 16))}
            rows = [{name: make() for name, make in columns.items()} for _ in range(chance.choice([1, 8, 9, 70]))]
            for extension in FORMATS:
                with self.subTest(seed=seed, format=extension):
                    found = table_rows(self.write(extension, rows))
                    self.assertEqual([(row.pop("event_type"), row.pop("timestamp")) for row in found], [("Out", at(i)) for i in range(len(rows))])
                    self.assertEqual(json.dumps(found), json.dumps(rows))  # distinguishes 1, 1.0 and true

    def test_fields_and_types_that_appear_after_the_first_row_group(self) -> None:
        rows: list[Row] = [{"n": i, "mixed": i, "big": 2**60 + 1, "m": {"a": 1}, "pad": f"{i:02}" * 100_000} for i in range(90)]
        rows.append({"n": 0.5, "mixed": "7", "big": 0.5, "m": {"b": [True]}, "late": "x"})
        for extension in FORMATS:
            with self.subTest(extension):
                found = table_rows(self.write(extension, rows))
                for name in ("n", "late", "pad"):
                    self.assertTrue([row[name] for row in found] == [row.get(name) for row in rows], name)
                for name in ("mixed", "big"):
                    self.assertEqual([json.loads(row[name]) for row in found], [row[name] for row in rows])
                self.assertEqual([row["m"] for row in found[-2:]], [{"a": 1, "b": None}, {"a": None, "b": [True]}])
        self.assertEqual(parquet_file(pathlib.Path(self.path("out.parquet")).read_bytes()).num_row_groups, 2)

    def test_values_beyond_the_limits_of_a_schema_are_json(self) -> None:
        rows = [{"wide": {f"k{i}": i}, "empty": {}, "odd": {"a\0b": i}, "_more": i} for i in range(300)]
        for extension in FORMATS:
            found = [{name: json.loads(row[name]) for name in rows[0]} for row in table_rows(self.write(extension, rows))]
            self.assertEqual([row | row["_more"] for row in found], rows)

    def test_column_types_and_statistics(self) -> None:
        rows, emit = [{"n": 3, "s": "æ"}, {"n": -4, "s": "z"}, {"n": None, "s": "a"}], "n: n, s: s, d: 90s, event_type: 1.5"
        self.assertEqual([(each.name, str(each.type)) for each in arrow_table(self.write("arrow", rows, emit)).schema],
                         [("_event_type", "string"), ("timestamp", "timestamp[ns, tz=UTC]"), ("n", "int64"), ("s", "string"),
                          ("d", "duration[ns]"), ("event_type", "double")])
        group = parquet_file(self.write("parquet", rows, emit)).metadata.row_group(0)
        self.assertEqual([(each.min, each.max, each.null_count) for each in (group.column(i).statistics for i in (2, 3, 4))],
                         [(-4, 3, 1), ("a", "æ", 0), (90 * 10**9, 90 * 10**9, 0)])

    def test_no_rows_give_a_valid_file(self) -> None:
        for extension in FORMATS:
            self.assertEqual(table_rows(self.write(extension, [], "n: n")), [])

    def test_simulate_writes_the_same_file_and_run_reads_it(self) -> None:
        rules = self.path("rules.vpl", "stream Out = T .emit(n: n)")
        for extension in FORMATS:
            content = self.write(extension, [{"n": [{"a": 1}]}])
            self.run_program("simulate", "-p", rules, "-e", "in.jsonl", "-o", f"same.{extension}")
            self.assertEqual(pathlib.Path(self.path(f"same.{extension}")).read_bytes(), content)
            self.assertEqual(json.loads(self.run_program("run", "-e", "stream S = Out .emit(n: n)", f"same.{extension}").stdout),
                             {"event_type": "S", "timestamp": "2024-03-01T00:00:00Z", "n": [{"a": 1}]})

    def test_a_refused_run_leaves_the_file_alone(self) -> None:
        content = self.write("parquet", [{"n": 1}])
        for arguments, cause in ((["out.parquet"], "overwrite"), (["in.jsonl", "--checkpoint-dir", "c"], "--checkpoint-dir"), (["no.jsonl"], "no.jsonl")):
            self.assertIn(cause, self.run_program("run", "-e", "stream S = T .emit(n: n)", "-o", "out.parquet", *arguments, code=1).stderr)
        self.assertEqual(pathlib.Path(self.path("out.parquet")).read_bytes(), content)


class FileSink(Program):
    def rules(self, parameters: str = "") -> None:
        self.path("rules.vpl", f'connector In = file(path: "in.jsonl")\nconnector Lake = file(path: "hits.parquet", format: "parquet"{parameters})\n'
                               "stream Out = T .from(In) .emit(id: id) .to(Lake)\n")

    def append(self, ids: Iterable[int]) -> None:
        with open(self.path("in.jsonl"), "a") as file:
            file.writelines(json.dumps({"event_type": "T", "timestamp": at(i).isoformat(), "id": i}) + "\n" for i in ids)

    def files(self) -> list[pathlib.Path]:
        return sorted(pathlib.Path(self.folder.name).rglob("hits.*.parquet"))

    def ids(self) -> list[list[int]]:
        return [arrow_table(file.read_bytes())["id"].to_pylist() for file in self.files()]

    def staged(self) -> int:
        """The number of the last staged row."""
        try:
            segments = pathlib.Path(self.path(".hits.parquet.staging")).glob("*.rows")
            return max((int(each.stem) + each.read_bytes().count(b"\n") for each in segments), default=0)
        except FileNotFoundError:
            return 0

    def test_files_roll_by_time_and_size_and_later_runs_add_to_them(self) -> None:
        self.append(range(150))
        self.rules(', rotate: "minute"')
        self.run_program("run", "rules.vpl", "in.jsonl")
        self.assertEqual(self.ids(), [list(range(60)), list(range(60, 120)), list(range(120, 150))])
        self.rules(', rotate: "minute, 4KB"')
        self.run_program("run", "rules.vpl", "in.jsonl")
        self.assertEqual([i for ids in self.ids() for i in ids], list(range(150)) * 2)
        self.assertTrue(all(len(ids) < 60 and ids[0] // 60 == ids[-1] // 60 for ids in self.ids()[3:]))

    def test_no_file_is_visible_before_its_checkpoint(self) -> None:
        self.append(range(150))
        self.rules(', rotate: "minute"')
        run = Run(self, "--state-dir", "state", "--checkpoint-interval", "1h")
        wait_until(lambda: self.staged() == 150, "staged rows")
        self.assertIn("another writer", self.run_program("run", "rules.vpl", "in.jsonl", code=1).stderr)
        run.kill()
        self.assertEqual(self.files(), [])
        run = Run(self, "--state-dir", "state", "--checkpoint-interval", "50ms")
        wait_until(lambda: len(self.files()) == 2, "the two complete minutes")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([i for ids in self.ids() for i in ids], list(range(150)))

    def test_each_row_is_written_once_and_no_file_changes_across_kills(self) -> None:
        chance, seen = random.Random(1), {}
        options = ("--state-dir", "state", "--checkpoint-interval", "30ms")
        self.rules(', rotate: "20KB"')
        for first in range(0, 10_000, 1000):
            self.append(range(first, first + 1000))
            run = Run(self, *options)
            wait_until(lambda first=first: self.staged() > first, "new rows")
            time.sleep(chance.uniform(0, 0.06))
            run.kill()
            seen = {file: file.read_bytes() for file in self.files()} | seen
        self.append([10_000])
        run = Run(self, *options)
        wait_until(lambda: self.staged() > 10_000, "the last row")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([i for ids in self.ids() for i in ids], list(range(10_001)))
        self.assertEqual({file: file.read_bytes() for file in seen}, seen)

    def test_a_server_publishes_after_a_kill_and_when_the_sink_is_removed(self) -> None:
        server = Machine(self, "state")
        server.deploy('connector Lake = file(path: "hits.parquet", format: "parquet", rotate: "1GB")\nstream Out = T .emit(id: id) .to(Lake)')
        server.inject("rules", "T", id=0)
        server.restart()
        server.inject("rules", "T", id=1)
        self.assertEqual(server.post("reload", {"source": "stream Out = T .emit(id: id)"}).status, 200)
        self.assertEqual(self.ids(), [[0, 1]])

    def test_invalid_parameters(self) -> None:
        self.append([0])
        for parameters, names in ((', rotate: "week"', ("rotate", "week")), (', rotate: "day", keep: 3', ("keep", "Parquet"))):
            self.rules(parameters)
            assert_names(self.run_program("run", "rules.vpl", "in.jsonl", code=1).stderr, *names)


if __name__ == "__main__":
    main()
