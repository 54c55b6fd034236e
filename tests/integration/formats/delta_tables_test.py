"""Tables with a log: Delta Lake, compared with the reader of `deltalake`, and the output of Spark's streaming queries."""
import datetime
import json
import pathlib
import random
import subprocess
from decimal import Decimal

from arrow_tables import ALL, TableProgram, expected_rows, pa, pq
from deltalake import DeltaTable, write_deltalake
from program import assert_names, main
from pyarrow import fs

SITES = ["A", "b c", "50%/é", "7", None]


class Delta(TableProgram):
    def append(self, ids, sites=("A",), **more):
        rows = pa.table({"id": ids, "site": pa.array([sites[each % len(sites)] for each in ids], pa.string()), **more})
        write_deltalake(self.path("T"), rows, mode="append", partition_by=["site"], schema_mode="merge")

    def table(self):
        return DeltaTable(self.path("T"))

    def log(self, version, suffix="json"):
        return pathlib.Path(self.path(f"T/_delta_log/{version:020}.{suffix}"))

    def assert_like_oracle(self):
        # Arrow's threads may outlive the interpreter if they read through a file system written in Python.
        files = fs.SubTreeFileSystem(self.path("T"), fs.LocalFileSystem())
        wanted = expected_rows(self.table().to_pyarrow_table(filesystem=files))
        found = [dict(list(row.items())[2:]) for row in self.outputs(ALL, "T")]
        self.assertEqual(*(sorted(json.dumps(row, sort_keys=True) for row in rows) for rows in (found, wanted)))

    def test_random_history(self):
        chance = random.Random(1)
        self.append(range(10), SITES)
        steps = ["append", "delete", "optimize", "checkpoint", "widen"] * 2
        chance.shuffle(steps)
        for number, step in enumerate(steps, 1):
            if step == "delete":
                self.table().delete(f"id % 7 = {chance.randrange(7)}")
            elif step == "optimize":
                self.table().optimize.compact()
            elif step == "checkpoint":
                self.table().create_checkpoint()
            else:
                self.append(range(10 * number, 10 * number + 6), SITES, **({f"c{number}": range(6)} if step == "widen" else {}))
            self.assert_like_oracle()

    def test_partition_types(self):
        moment = datetime.datetime.fromisoformat("2026-03-02T09:00:00.500+00:00")
        keys = {"n": [-3], "flag": [False], "share": [2.0], "d": [moment.date()], "since": [moment]}
        write_deltalake(self.path("T"), pa.table({"id": [1], **keys}), partition_by=list(keys))
        self.assert_like_oracle()
        rules = 'stream S = T .where(flag == false and flag == "false" and share > 1 and n == -3) .emit(id: id)'
        self.assertEqual(self.column("id", "T/**/*.parquet", rules=rules), [1])

    def test_a_partition_without_a_zone_follows_the_time_zone(self):
        local = datetime.datetime.fromisoformat("2026-03-02T09:00:00")
        keys = {"local": [local], "fixed": [local.replace(tzinfo=datetime.UTC)]}
        write_deltalake(self.path("T"), pa.table({"cell": [local], **keys}), partition_by=list(keys))
        rules = "stream S = T .emit(hours: [hour(cell), hour(local), hour(fixed)])"
        for path in ("T", "T/**/*.parquet"):
            self.assertEqual(self.column("hours", path, rules=rules), [[9, 9, 9]])
            self.assertEqual(self.column("hours", path, "--time-zone", "+01:00", rules=rules), [[8, 8, 9]])

    def test_a_commit_is_read_by_line(self):
        self.append([1])
        self.log(0).write_bytes(self.log(0).read_bytes().replace(b"\n", b" " * 100_000 + b"\r\n\r\n"))
        self.assertEqual(self.column("id", "T"), [1])
        with self.log(1).open("w") as commit:
            commit.write("\n")
            commit.truncate(65 << 20)
        assert_names(self.refusal("T"), self.log(1).name, "line 2", "64 MB")

    def test_paths_are_escaped_in_messages(self):
        self.append([1])
        self.log(1).write_text(json.dumps({"add": {"path": "a%1B[31m%0Awarning: b.parquet"}}))
        assert_names(self.refusal("T"), "a?[31m?warning: b.parquet", "missing")
        self.path("T/a\x1b[31m\nwarning: b.parquet", "PAR1 and no more")
        assert_names(self.refusal("T"), "a?[31m?warning: b.parquet")
        assert_names(self.refusal("T/x\x1b\n.parquet"), "x??.parquet")

    def test_a_partition_that_is_not_a_time_is_reported(self):
        days = ["2026-03-02", "9999-12-30", "9999-12-31"]
        write_deltalake(self.path("T"), pa.table({"id": [1, 2, 3], "until": pa.array(days).cast(pa.date32())}), partition_by=["until"])
        self.assertEqual(self.column("until", "T"), days)
        assert_names(self.said, "`9999-12-30`", "`until`", "string")
        self.assertEqual(self.said.count("is not a time"), 1)

    def test_paths_inside_a_table(self):
        self.append([1, 2, 3])
        (removed,) = pathlib.Path(self.path("T")).glob("site=A/*")
        self.table().delete("id = 2")
        (live,) = set(removed.parent.iterdir()) - {removed}
        for path in ("T/", "T/site=A", "T/*/*.parquet", "**/*.parquet", "*/site=A", str(live)):
            self.assertEqual(self.column("id", path), [1, 3], path)
        self.outputs(ALL, str(removed))
        assert_names(self.said, "warning", "Delta Lake", "deleted")
        live.unlink()
        assert_names(self.refusal("T/*/*.parquet"), live.name, "missing")

    def test_checkpoint_in_parts_and_gaps(self):
        self.append([0])
        self.append([1])
        self.table().create_checkpoint()
        self.append([2])
        actions = pq.read_table(self.log(1, "checkpoint.parquet"))
        self.log(1, "checkpoint.parquet").unlink()
        pq.write_table(actions[:2], self.log(1, "checkpoint.0000000001.0000000002.parquet"))
        self.assertCountEqual(self.column("id", "T"), range(3))
        self.log(1).unlink()
        assert_names(self.refusal("T"), "version 1 is missing")
        pq.write_table(actions[2:], self.log(1, "checkpoint.0000000002.0000000002.parquet"))
        self.assertCountEqual(self.column("id", "T"), range(3))

    def test_unsupported_features(self):
        self.append([1])
        for name, action in {
                "reader version 4": {"protocol": {"minReaderVersion": 4}},
                "V2 checkpoints": {"protocol": {"minReaderVersion": 3, "readerFeatures": ["v2Checkpoint"]}},
                "`novel`": {"protocol": {"minReaderVersion": 3, "readerFeatures": ["novel"]}},
                "column mapping": {"metaData": {"configuration": {"delta.columnMapping.mode": "name"}}},
                "deletion vectors": {"add": {"path": "x", "deletionVector": {"storageType": "u"}}},
                "absolute paths": {"add": {"path": pathlib.Path(self.path("x")).as_uri()}},
                "outside the table": {"add": {"path": "%2E%2E/x"}}}.items():
            self.log(1).write_text(json.dumps(action))
            assert_names(self.refusal("T/site=A"), "Delta Lake", name)

    def test_a_stored_checkpoint_knows_the_files_of_its_table(self):
        (example,) = pathlib.Path(__file__).resolve().parents[2].glob("stored/*/delta.tar.gz")
        subprocess.run(["tar", "-xzf", example, "-C", self.folder.name], check=True)
        self.table().delete("id = 1")
        assert_names(self.refusal("T", "--checkpoint-dir", "state"), "rewritten")
        self.table().restore(0)
        self.append([3])
        self.assertEqual(self.column("id", "T", "--checkpoint-dir", "state"), [3])

    def test_resuming_after_a_rewrite(self):
        runs = [("T", "--state-dir", "merged"), ("T", "--state-dir", "sorted", "--order", "time", "--tie-order", "reverse")]
        for ids, site in (([1, 2], "A"), ([3, 4], "B"), ([5, 6], "B")):
            self.append(ids, [site])
            if 5 in ids:
                self.table().delete("site = 'A'")  # removes a whole file, and moves no row
            for run in runs:
                self.assertCountEqual(self.column("id", *run), ids)
        for rewrite in (lambda table: table.delete("id = 3"), lambda table: table.optimize.compact()):
            rewrite(self.table())
            for run in runs:
                assert_names(self.refusal(*run), "rewritten")

    def resumed(self):
        return sorted(self.column("id", "T", "--state-dir", "state"))

    def read_two_sites(self):
        self.append([1, 2], ["A"])
        self.append([3, 4], ["B"])
        self.assertEqual(self.resumed(), [1, 2, 3, 4])

    def test_resuming_after_retention_and_a_checkpoint(self):
        self.read_two_sites()
        self.table().delete("site = 'A'")
        self.append([5], ["C"])
        self.table().create_checkpoint()
        self.assertEqual(self.resumed(), [5])
        self.table().delete("site = 'B'")
        self.append([6], ["D"])
        self.append([7], ["D"])
        self.table().optimize.compact()  # moves only rows that no run has read
        self.table().create_checkpoint()
        self.assertEqual(self.resumed(), [6, 7])

    def test_a_stored_checkpoint_resumes_after_retention(self):
        (example,) = pathlib.Path(__file__).resolve().parents[2].glob("stored/*/delta.tar.gz")
        subprocess.run(["tar", "-xzf", example, "-C", self.folder.name], check=True)
        self.table().delete()
        self.append([3])
        self.table().create_checkpoint()
        self.assertEqual(self.column("id", "T", "--checkpoint-dir", "state"), [3])

    def test_a_chain_of_rewrites_is_found_before_a_checkpoint(self):
        self.read_two_sites()
        self.table().delete("id = 1")
        self.append([5], ["A"])
        self.table().optimize.compact()
        self.table().create_checkpoint()
        assert_names(self.refusal("T", "--state-dir", "state"), "was rewritten", "site=A")

    def test_a_rewrite_that_is_added_again_is_found(self):
        self.read_two_sites()
        self.table().delete("id = 1")
        (added,) = (line for line in map(json.loads, self.log(2).read_text().splitlines()) if "add" in line)
        self.log(3).write_text(json.dumps({"add": added["add"] | {"dataChange": False}}))
        assert_names(self.refusal("T", "--state-dir", "state"), "was rewritten")
        self.table().delete("site = 'A'")
        self.table().restore(2)
        assert_names(self.refusal("T", "--state-dir", "state"), "was rewritten")

    def test_resuming_needs_the_commits_of_new_files_only_after_a_removal(self):
        self.read_two_sites()
        self.append([5], ["C"])
        self.table().create_checkpoint()
        for version in range(2):
            self.log(version).unlink()
        self.assertEqual(self.resumed(), [5])
        self.append([6], ["D"])
        self.table().delete("site = 'A'")
        self.table().create_checkpoint()
        self.log(3).unlink()
        assert_names(self.refusal("T", "--state-dir", "state"), "no longer has the commits", "site=A", "site=D")

    def test_an_empty_table_has_no_events(self):
        self.read_two_sites()
        self.table().delete("site = 'A'")
        self.assertEqual(self.outputs(ALL, "T/site=A"), [])
        assert_names(self.refusal("T/*/*.csv"), "no files found")
        self.table().delete()
        self.path("T.csv", "id,v\n9,0\n")
        for arguments in (["T"], ["T/**/*.parquet"], ["T", "--order", "time"], ["T", "--state-dir", "state"], ["T", "--stats"]):
            self.assertEqual(self.outputs(ALL, *arguments), [], arguments)
        self.assertEqual(self.outputs("SELECT id FROM T", "T"), [])
        self.assertEqual(self.column("id", "T", "T.csv"), [9])
        self.append([5])
        self.assertEqual(self.resumed(), [5])

    def test_a_table_that_never_had_rows(self):
        DeltaTable.create(self.path("T"), pa.schema({"id": pa.int64()}))
        self.assertEqual(self.outputs(ALL, "T"), [])

    def test_deeply_nested_columns(self):
        structs, lists = 1, 1
        for _ in range(12):
            structs, lists = {"inner": structs}, [{"inner": lists}]
        self.append([1], structs=[structs], lists=[lists])
        self.assert_like_oracle()

    def test_a_checkpoint_part_may_lack_columns(self):
        self.append([1])
        self.table().create_checkpoint()
        self.log(0).unlink()
        self.log(0, "checkpoint.parquet").rename(self.log(0, "checkpoint.0000000001.0000000002.parquet"))
        other = self.log(0, "checkpoint.0000000002.0000000002.parquet")
        pq.write_table(pa.table({"txn": [{"appId": "loader", "version": 7}]}), other)
        self.assertEqual(self.column("id", "T"), [1])
        pq.write_table(pa.table({"id": [1]}), other)
        assert_names(self.refusal("T"), other.name, "no actions")

    def test_whole_decimals_in_partitions_stay_distinct(self):
        keys = [7.0, 2**53, 2**53 + 1, 10**20, 10**20 + 1]
        write_deltalake(self.path("T"), pa.table({"id": range(5), "k": pa.array(map(Decimal, keys), pa.decimal128(38, 10))}), partition_by=["k"])
        self.assert_like_oracle()
        for path in ("T", "T/**/*.parquet"):
            self.assertCountEqual(self.column("id", path, rules="stream S = T .distinct(k) .emit()"), range(5))
            self.assertEqual(self.column("id", path, rules=f"stream S = T .where(k == {2**53 + 1}) .emit()"), [2])


class OtherLogs(TableProgram):
    def test_spark_output(self):
        files = [self.parquet(f"T/site=a b/part-{n}.parquet", {"id": [n]}) for n in range(4)]
        log = pathlib.Path(self.path("T/_spark_metadata"))
        log.mkdir()
        for name, ids, wanted in (("0", [1], [1]), ("9.compact", [1, 2], [1, 2]), ("10", [3], [1, 2, 3])):
            entries = [json.dumps({"path": f"file:///moved/site=a%20b/part-{n}.parquet", "action": "add"}) for n in ids]
            (log / name).write_text("\n".join(["v1", *entries]))
            self.assertEqual(self.column("id", "T"), wanted)
        files[3].unlink()
        assert_names(self.refusal("T/site=a b"), "part-3", "missing")
        (log / "12").write_text("v1")
        assert_names(self.refusal("T"), "Spark", "11 is missing")

    def test_iceberg_and_hudi(self):
        for root, name, marker in (("a", "Iceberg", "metadata/v1.metadata.json"), ("b", "Hudi", ".hoodie/hoodie.properties")):
            for file in (marker, "data/x.parquet"):
                self.parquet(f"{root}/{file}", {"id": [1]})
            for path in ("", "/data", "/*/*.parquet", "/data/x.parquet"):
                assert_names(self.refusal(root + path), f"Apache {name}")


if __name__ == "__main__":
    main()
