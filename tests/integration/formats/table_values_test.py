"""Parquet and Arrow files give pyarrow's values. VARPULIS_TABLE_SEEDS=FIRST:END selects other seeds."""
import os
import random
import uuid
from decimal import Decimal

from arrow_tables import TableProgram, expected_rows, pa, random_table, random_value
from program import main

SEEDS = range(*map(int, os.environ.get("VARPULIS_TABLE_SEEDS", "0:40").split(":")))
INTEGER, BYTES = ["DELTA_BINARY_PACKED", "BYTE_STREAM_SPLIT"], ["DELTA_LENGTH_BYTE_ARRAY", "DELTA_BYTE_ARRAY"]
ENCODINGS = {pa.bool_(): ["RLE", "PLAIN"], pa.int32(): INTEGER, pa.int64(): INTEGER, pa.string(): BYTES, pa.float64(): ["BYTE_STREAM_SPLIT"],
             pa.binary(3): ["DELTA_BYTE_ARRAY", "BYTE_STREAM_SPLIT"]}


def run_options(chance):
    return ["--time-field", "none", "--batch-size", chance.choice(["7", "8192"])]


class Values(TableProgram):
    def test_random_parquet(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                chance = random.Random(seed)
                table = random_table(chance, for_ipc=False)
                flags = "use_dictionary use_deprecated_int96_timestamps use_compliant_nested_type write_page_checksum store_decimal_as_integer"
                self.parquet("T", table, compression=chance.choice(["none", "snappy", "gzip", "brotli", "lz4", "zstd"]), write_batch_size=16,
                             data_page_version=chance.choice(["1.0", "2.0"]), row_group_size=chance.choice([50, 5000]),
                             data_page_size=chance.choice([100, 10**6]), dictionary_pagesize_limit=chance.choice([100, 10**6]),
                             **{flag: chance.random() < 0.5 for flag in flags.split()})
                self.assert_rows(expected_rows(table), "T", *run_options(chance))

    def test_random_arrow(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                chance = random.Random(seed)
                table = random_table(chance, for_ipc=True)
                self.arrow("T", table, chance.choice([pa.ipc.new_file, pa.ipc.new_stream]), chance.choice([50, None]),
                           compression=chance.choice([None, "lz4", "zstd"]))
                self.assert_rows(expected_rows(table), "T", *run_options(chance))
                last = table.select([table.num_columns - 1])
                found = self.column("v", "T", "--time-field", "none", "--order", "time", "--tie-order", "reverse",
                                    rules=f"stream S = T .emit(v: {last.column_names[0]})")
                self.assertEqual(found[::-1], [row[last.column_names[0]] for row in expected_rows(last)])

    def test_every_encoding(self):
        chance = random.Random(1)
        columns = {f"{encoding}{i}": (kind, encoding) for i, (kind, encodings) in enumerate(ENCODINGS.items()) for encoding in encodings}
        table = pa.table({name: pa.array([random_value(chance, kind, 0.1) for _ in range(700)], kind) for name, (kind, _) in columns.items()})
        for version in ("1.0", "2.0"):
            self.parquet("T", table, use_dictionary=False, data_page_version=version, column_encoding={name: each[1] for name, each in columns.items()})
            self.assert_rows(expected_rows(table), "T", "--time-field", "none")

    def test_dictionary_indexes_of_every_width(self):
        self.parquet("T", {"v": range(70_000), "k": [str(i) for i in range(70_000)]}, data_page_size=1, write_batch_size=61)
        rules = "stream S = T .where(to_string(v) == k) .window(70000) .aggregate(v: sum(v)) .emit(v: v)"
        self.assertEqual(self.column("v", "T", rules=rules), [sum(range(70_000))])

    def test_rare_arrow_types(self):
        ids, name = pa.array([1, 0], pa.int8()), "123e4567-e89b-12d3-a456-426614174000"
        table = pa.table({"sparse": pa.UnionArray.from_sparse(ids, [pa.array([1, 2]), pa.array(["a", "b"])]),
                          "dense": pa.UnionArray.from_dense(ids, pa.array([0, 0], pa.int32()), [pa.array([1]), pa.array(["a"])]),
                          "runs": pa.RunEndEncodedArray.from_arrays([1, 2], ["x", None]),
                          "span": pa.array([(1, 2, 3), None], pa.month_day_nano_interval()),
                          "half": pa.array([1.5, -2.0]).cast(pa.float16()), "id": pa.array([uuid.UUID(name).bytes, None], pa.uuid())})
        self.arrow("T", table)
        self.assert_rows([{"sparse": "a", "dense": "a", "runs": "x", "span": {"months": 1, "days": 2, "nanoseconds": 3}, "half": 1.5, "id": name},
                          {"sparse": 2, "dense": 1, "runs": None, "span": None, "half": -2.0, "id": None}], "T")
        self.parquet("T", table.select(["half", "id"]))
        self.assert_rows([{"half": 1.5, "id": name}, {"half": -2.0, "id": None}], "T")

    def test_adjacent_identifiers_of_20_digits_are_distinct(self):
        for first in (89450100000000000011, 89000000000000000001):
            self.parquet("T", {"sim": pa.array([Decimal(first + i) for i in range(3)], pa.decimal128(20, 0))})
            self.assertEqual(self.column("n", "T", rules="stream S = T .window(3) .aggregate(n: count_distinct(sim)) .emit()"), [3])

    def test_dictionaries_that_grow_or_are_replaced(self):
        table = pa.table({"v": pa.chunked_array([pa.array(list(each)).dictionary_encode() for each in ("ab", "abc", "xyz")])})
        self.arrow("T", table, pa.ipc.new_stream, emit_dictionary_deltas=True)
        self.assertEqual(self.column("v", "T"), list("ababcxyz"))


if __name__ == "__main__":
    main()
