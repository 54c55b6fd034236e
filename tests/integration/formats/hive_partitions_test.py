"""What the files of a folder have in common: the types of their partitions, and their time column."""
from arrow_tables import ALL, TableProgram, times
from program import main
from row_files import write_rows


def rows_at(seconds, **more):
    return [{"timestamp": f"2026-03-02T09:00:0{second}Z", "id": second, **more} for second in seconds]


class Partitions(TableProgram):
    def test_every_format_and_order(self):
        rules = "stream S = T .where(is_test == false) .emit(id: id, site: site)"
        for kind in ("parquet", "avro", "csv", "jsonl"):
            write_rows(self.path(f"{kind}/T/site=A/is_test=false/x.{kind}"), rows_at([2, 0]))
            write_rows(self.path(f"{kind}/T/site=B/is_test=false/x.{kind}"), rows_at([1], site="own"))
            write_rows(self.path(f"{kind}/T/site=B/is_test=true/x.{kind}"), rows_at([3]))
            for path, options, ids in (("T", [], [1, 2, 0]), ("T", ["--order", "time"], [0, 1, 2]), ("T/site=A", [], [2, 0])):
                found = [(row["id"], row["site"]) for row in self.outputs(rules, f"{kind}/{path}", *options)]
                self.assertEqual(found, [(each, "own" if each == 1 else "A") for each in ids], (kind, path, options))

    def test_a_key_has_one_type(self):
        for n, folder in enumerate(("zip=02134/is_test=true", "zip=10001/is_test=false")):
            self.parquet(f"T/{folder}/x.parquet", {"ts": times([n]), "id": [n]})
        self.assertEqual(self.column("zip", "T"), ["02134", "10001"])
        for condition, ids in {'zip in ["02134", "10001"]': [0, 1], 'zip == "10001"': [1], "zip == 10001": [1],
                               "is_test == false": [1], 'is_test == "false"': [1], "is_test == true": [0]}.items():
            self.assertEqual(self.column("id", "T", rules=f"stream S = T .where({condition}) .emit(id: id)"), ids, condition)

    def test_a_folder_has_one_time_column(self):
        for n, seconds in enumerate(([6, 7], [0, 1, 2, 3])):
            self.parquet(f"parquet/T/part-{n}.parquet", {"event_ts": times(seconds)})
            for kind in ("avro", "csv"):
                write_rows(self.path(f"{kind}/T/part-{n}.{kind}"), [{"event_ts": row["timestamp"], "id": 1} for row in rows_at(seconds)])
        wanted = [row["timestamp"] for row in rows_at([0, 1, 2, 3, 6, 7])]
        for kind in ("parquet", "avro", "csv"):
            for options in ([], ["--order", "time"]):
                self.assertEqual([row["timestamp"] for row in self.outputs(ALL, f"{kind}/T", *options)], wanted, kind)


if __name__ == "__main__":
    main()
