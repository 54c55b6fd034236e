"""Parquet and Arrow as input: times, pushdown, sets of files, limits and connectors."""
import datetime
import gzip
import json
import operator
import pathlib
import random
import subprocess

from arrow_tables import ALL, TableProgram, pa, pq, times
from connectors import Run, output_rolled_back
from program import assert_names, main
from waiting import wait_until


def damage(path, group, column):
    chunk = pq.read_metadata(path).row_group(group).column(column)
    with path.open("r+b") as file:
        file.seek(chunk.data_page_offset)
        file.write(b"\xff" * 8)


class Commands(TableProgram):
    def test_content_decides_the_format(self):
        content = self.parquet("T.csv", {"v": [1, 2]}).read_bytes()
        self.assertEqual(self.column("v", "T.csv"), [1, 2])
        self.assertEqual(self.column("v", self.path("T.gz", gzip.compress(content))), [1, 2])
        piped = subprocess.run([self.program, "run", "-e", ALL, "--event-type", "T"], input=content, capture_output=True, check=True)
        self.assertEqual([json.loads(line)["v"] for line in piped.stdout.splitlines()], [1, 2])
        self.assertEqual(self.column("PARENT", self.path("T.csv", "PARENT,b\n1,2\n")), [1])

    def test_commands_agree_with_csv(self):
        rows = {2: 95, 0: 80, 1: 91}
        self.parquet("T/a.parquet", {"timestamp": [f"2026-03-02T09:00:0{second}Z" for second in rows], "v": list(rows.values())})
        self.path("T.csv", "timestamp,v\n" + "".join(f"2026-03-02T09:00:0{second}Z,{v}\n" for second, v in rows.items()))
        self.path("incidents.csv", "start,end\n2026-03-02T09:00:01Z,2026-03-02T09:00:02Z\n")
        for name, limit in (("a.vpl", 90), ("b.vpl", 92)):
            self.path(name, f"let limit = {limit}\nstream S = T .where(v > limit) .emit(v: v)\n")
        for command in ("simulate -p a.vpl --json -e", "detect -r a.vpl -f json", "compare a.vpl b.vpl --format json",
                        "backtest a.vpl --incidents incidents.csv --vary limit=70,99 --format json"):
            of_csv, of_table = (subprocess.run([self.program, *command.split(), path], cwd=self.folder.name, capture_output=True, text=True, check=False)
                                for path in ("T.csv", "T"))
            self.assertIn("{", of_csv.stdout, of_csv.stderr)
            self.assertEqual((of_table.returncode, of_table.stdout), (of_csv.returncode, of_csv.stdout.replace("T.csv", "T")))
        self.assertIn("v: int", self.run_program("infer", "T").stdout)

    def test_event_types_in_a_column(self):
        self.parquet("T", {"event_type": ["A", "B", None, "A"], "a": [1, 2, 3, 4], "type": list("wxyz")})
        self.assertEqual(self.column("v", "T", rules="stream S = A .emit(v: a)\nstream U = T .emit(v: type)"), [1, "y", 4])

    def test_event_times(self):
        local = [datetime.datetime.fromisoformat(f"2026-03-02T10:00:0{i}") for i in range(2)]
        for columns, options in [
                ({"ts": times([0, 1])}, ""), ({"created": times([0, 1])}, ""), ({"timestamp": [1772442000, 1772442001]}, ""),
                ({"time": ["02/03/2026 09:00:00", "02/03/2026 09:00:01"]}, ""), ({"timestamp": local}, "--time-zone Europe/Berlin"),
                ({"timestamp": times([0, 1])}, "--time-zone Asia/Tokyo"),
                ({"m": [{"at": each} for each in local]}, "--time-field m.at --time-zone +01:00"),
                ({"d": [each.date() for each in local], "t": [each.time() for each in local]}, "--time-field d,t --time-zone +01:00")]:
            self.parquet("T", columns)
            self.assertEqual(self.column("timestamp", "T", *options.split(), rules="stream S = T .emit(v: 1)"),
                             ["2026-03-02T09:00:00Z", "2026-03-02T09:00:01Z"], columns)

    def test_missing_and_distant_times_are_reported(self):
        self.parquet("T", {"ts": times([5, None]), "until": times([10**11, None])})
        self.assertEqual([(row["timestamp"], row["until"]) for row in self.outputs(ALL, "T")], [("2026-03-02T09:00:05Z", None)] * 2)
        assert_names(self.said, "`until`", "out of range")
        assert_names(self.said, "line 2", "`ts`", "empty")
        self.assertIn("out of range", self.refusal("T", "--strict"))

    def test_lookup_table(self):
        self.parquet("users", {"id": [1, 2], "name": ["ada", "bob"]})
        rules = 'stream S = T .enrich(file("users"), key: id, fields: [name]) .emit(name: name)'
        self.assertEqual(self.column("name", self.path("T.csv", "id,v\n2,0\n1,0\n"), rules=rules), ["bob", "ada"])


class Pushdown(TableProgram):
    def test_unused_columns_and_row_groups_are_not_read(self):
        path = self.parquet("T", {"ts": times(range(40)), "v": range(40), "unused": range(40)}, row_group_size=10)
        damage(path, 0, 2)
        damage(path, 1, 1)
        self.assertEqual(self.column("v", "T", rules="stream S = T .where(v >= 29) .emit(v: v)"), list(range(29, 40)))
        assert_names(self.refusal("T"), "`unused`", "corrupt")
        for rest in (".emit(r: random())", ".window(5s) .aggregate(n: count()) .emit(n: n)", ".emit(v: v)\nstream U = T .emit(v: v)"):
            assert_names(self.run_program("run", "-e", f"stream S = T .where(v >= 29) {rest}", "T", code=1).stderr, "`v`", "corrupt")

    def test_merging_and_pruning_follow_the_rules(self):
        comparisons = {"<": operator.lt, "<=": operator.le, "==": operator.eq, ">=": operator.ge, ">": operator.gt}
        for seed in range(20):
            chance = random.Random(seed)
            kind, sign = chance.choice([int, float, str]), chance.choice(list(comparisons))
            files = [[(i // 2 + chance.randrange(1 + seed % 2 * 9), 100 * n + i, kind(chance.randrange(6))) for i in range(30)] for n in range(3)]
            for n, rows in enumerate(files):
                seconds, ids, values = zip(*rows, strict=True)
                self.parquet(f"T/{n}.parquet", {"ts": times(seconds), "id": ids, "v": values}, row_group_size=2)
            merged = [min(filter(None, files)).pop(0) for _ in range(90)]
            direction = chance.choice([1, -1])
            rules = f"stream S = T .where({sign.join(['v', json.dumps(kind(3))][::direction])} and id >= 0) .emit(id: id)"
            passing = [row for row in merged if comparisons[sign](*[row[2], kind(3)][::direction])]
            self.assertEqual(self.column("id", "T", rules=rules), [row[1] for row in passing], seed)
            self.assertIn("skipping row groups", self.said)
            self.assertEqual(self.column("id", "T", "--order", "time", "--tie-order", "keep", rules=rules), [row[1] for row in sorted(passing)], seed)


class Durations(TableProgram):
    def write(self, unit="ms", per_second=1000):
        took = pa.array([60 * per_second, 120 * per_second, 600 * per_second, None, 900 * per_second], pa.duration(unit))
        self.parquet("T", {"ts": times([0, 1, 4, 3, 2]), "id": range(5), "took": took}, row_group_size=1)

    def test_units_with_pruning_and_sorting(self):
        rules = "stream S = T .where(took > 5m) .emit(id: id)"
        for power, unit in enumerate(("s", "ms", "us", "ns")):
            self.write(unit, 1000**power)
            self.assertEqual(self.column("id", "T", rules=rules), [2, 4])
            self.assertIn("skipping row groups", self.said)
            self.assertNotIn("as an int", self.said)
            self.assertEqual(self.column("id", "T", "--order", "time", rules=rules), [4, 2])

    def test_uses_as_a_duration(self):
        self.write()
        for rules in ("stream S = T .where(1m + took == 11m) .emit(id: id)", "stream S = T as t .where(t.took == 10m) .emit(id: id)",
                      "stream U = T .where(id > 0)\nstream S = U .where(took == 10m) .emit(id: id)",
                      "stream S = T as a -> T where id == a.id + 1 and took == 10m as b .within(1h) .emit(id: b.id)",
                      "event T:\n    id: int\n    took: duration\n\nstream S = T .where(took / 1m == 10) .emit(id: id)"):
            self.assertEqual(self.column("id", "T", rules=rules), [2], rules)

    def test_uses_as_an_int(self):
        self.write()
        for steps in (".where(took > 300000)", ".where(took * 1ms > 5m)", ".select(id: id, took: took * 1ms) .where(took > 5m)"):
            self.assertEqual(self.column("id", "T", rules=f"stream S = T {steps} .emit(id: id)"), [2, 4], steps)
            assert_names(self.said, "milliseconds", "`took: duration`")

    def test_negative_and_huge_values(self):
        self.parquet("T", {"took": pa.array([-1, 2**62], pa.duration("s"))})
        self.assertEqual(self.column("took", "T", rules=f"event T:\n    took: duration\n\n{ALL}"), [-10**9, None])
        assert_names(self.said, "`took`", "out of range")


class FileSets(TableProgram):
    def setUp(self):
        super().setUp()
        self.parquet("T/site=a%2Fb/month=03/x.parquet", {"ts": times([0, 2]), "v": [0, 2]})
        self.parquet("T/site=__HIVE_DEFAULT_PARTITION__/month=4/y.parquet", {"v": [1], "ts": times([1])})
        self.parquet("T/_temporary/z.parquet", {"v": [9]})

    def test_folders_and_globs(self):
        for path in ("T", "T/", "T/**/*.parquet", "T/site=*", self.path("T/*/month=*/?.par*t")):
            self.assertEqual([(row["v"], row["site"], row["month"]) for row in self.outputs(ALL, path)], [(0, "a/b", 3), (1, None, 4), (2, "a/b", 3)], path)
        self.assertEqual(self.column("v", "T", self.path("T.csv", "ts,v\n2026-03-02T09:00:01Z,7\n")), [0, 1, 7, 2])
        self.assertIn("no files found in T/*.csv", self.refusal("T/*.csv"))
        self.parquet("T/_delta_log/0.parquet", {"v": [9]})
        self.assertIn("Delta Lake", self.refusal("T"))

    def test_leading_zeros_distinguish_partitions(self):
        for second, name in enumerate(("007", "7", "0", "-7")):
            self.parquet(f"ids/T/id={name}/x.parquet", {"ts": times([second]), "v": [0]})
        self.assertEqual(self.column("id", "ids/T"), ["007", "7", "0", "-7"])

    def test_files_with_different_columns(self):
        orders = ["abc", "cba", "bd", "dab"]
        for rows in (3, 600):
            for n, names in enumerate(orders):
                self.parquet(f"parts/T/part-{n}", {name: [f"a long value of {name}"] * rows for name in names})
            self.assert_rows([{name: f"a long value of {name}" for name in names} for names in orders for _ in range(rows)], "parts/T/*")

    def test_different_schemas_are_reported_once(self):
        self.parquet("mixed/T/a.parquet", {"ts": times([1, 0]), "id": [7, 7], "v": [1, 2], "unread": [1, 2]})
        for name in "bc":
            self.parquet(f"mixed/T/{name}.parquet", {"ts": times([2]), "id": ["7"], "v": [0.5], "unread": ["x"], "extra": [1]})
        for options in ([], ["--order", "time"]):
            self.assertEqual(self.column("id", "mixed/T", *options, rules="stream S = T .emit(id: id, v: v, e: extra)"), [7, 7, "7", "7"])
            assert_names(self.said, "column `id`", "int", "a.parquet", "string", "b.parquet")
            assert_names(self.said, "column `extra`", "b.parquet", "a.parquet")
            self.assertEqual(self.said.count("one schema"), 2, self.said)

    def test_a_later_run_reads_only_new_files(self):
        self.assertEqual(self.column("v", "T", "--state-dir", "state"), [0, 1, 2])
        self.parquet("T/site=0/month=5/x.parquet", {"ts": times([0, 2]), "v": [0, 2]})
        self.assertEqual(self.column("month", "T", "--state-dir", "state"), [5, 5])


class Limits(TableProgram):
    def test_truncated_files(self):
        self.arrow("file", pa.table({"v": range(99)}))
        self.arrow("stream", pa.table({"v": range(99)}), pa.ipc.new_stream)
        self.parquet("parquet", {"v": range(99)})
        for name in ("file", "stream", "parquet"):
            self.assertIn("corrupt or incomplete", self.refusal(self.path("T", pathlib.Path(self.path(name)).read_bytes()[:-20])))

    def test_nesting_and_expansion(self):
        value = 1
        for _ in range(101):
            value = {"m": value}
        self.parquet("T", {"v": [value]}, store_schema=False)
        self.assertIn("more than 100 levels", self.refusal("T"))
        self.arrow("T", pa.table({"v": pa.repeat(0, 9_000_000)}), compression="zstd")
        self.assertIn("expands beyond the limit", self.refusal("T"))

    def test_memory_of_all_columns_together(self):
        columns = dict.fromkeys("abcdefghi", pa.array([bytes(60 << 20)]))
        self.parquet("T", columns, compression="zstd", use_dictionary=False, write_statistics=False)
        self.assertIn("the columns together need", self.refusal("T"))
        self.arrow("T", pa.table(columns), compression="zstd")
        self.assertIn("the columns together need", self.refusal("T"))

    def test_values_beyond_the_declared_rows(self):
        # The last Thrift i64 with the value 37 is the row count of the group.
        before, _, after = self.parquet("T", {"v": range(37)}).read_bytes().rpartition(bytes([0x16, 2 * 37]))
        for rows in (36, 0):
            self.path("T", before + bytes([0x16, 2 * rows]) + after)
            self.assertIn(f"beyond its {rows} declared rows", self.refusal("T"))

    def test_hint_for_an_oversized_avro_header(self):
        self.path("T.avro", b"Obj\x01\x02\x16avro.schema\x80\x80\x80\x08")
        self.assertIn("Hint: write the file with smaller", self.refusal("T.avro"))

    def test_large_values_are_truncated_and_counted(self):
        self.parquet("T", {"text": ["x" * 300_000], "items": [[0] * 10_001]})
        (row,) = self.outputs(ALL, "T", "--stats=json")
        counts = json.loads(self.said.splitlines()[-1])["input"]
        self.assertEqual((len(row["text"]), len(row["items"]), counts["texts_cut"], counts["arrays_cut"]), (256 * 1024, 10_000, 1, 1))


class FileConnector(TableProgram):
    def wait_for(self, run, count):
        output = pathlib.Path(self.path("out.jsonl"))
        wait_until(lambda: run.process.poll() is not None or (output.exists() and output.read_text().count("\n") >= count), f"{count} rows")
        return output

    def test_rows_arrive_once_across_a_kill_and_a_replacement(self):
        self.path("rules.vpl", 'connector In = file(path: "in")\nconnector Out = file(path: "out.jsonl")\n'
                               "stream S = T.from(In) .emit(v: v, kind: type) .to(Out)\n")
        run = Run(self, "--state-dir", "state")
        self.parquet("new", {"ts": times(range(5000)), "v": range(5000), "type": ["x"] * 5000}).rename(self.path("in"))
        self.wait_for(run, 1)
        run.kill()
        with output_rolled_back(self.path("out.jsonl")):
            run = Run(self, "--state-dir", "state")
        self.wait_for(run, 5000)
        self.parquet("new", {"ts": times([7200]), "v": [5000], "type": ["y"]}).rename(self.path("in"))
        output = self.wait_for(run, 5001)
        self.assertEqual(run.stop(), 0, run.said())
        rows = [json.loads(line) for line in output.read_text().splitlines()]
        self.assertEqual([row["v"] for row in rows], list(range(5001)))
        self.assertEqual(rows[-1], {"event_type": "S", "timestamp": "2026-03-02T11:00:00Z", "v": 5000, "kind": "y"})


if __name__ == "__main__":
    main()
