"""Compares the files of apache/parquet-testing with pyarrow. Not in the gate, because it needs a checkout of that repository.

usage: PARQUET_TESTING=FOLDER tests/integration/run.py tests/integration/formats/parquet_corpus.py PROGRAM
"""
import os
import pathlib

from arrow_tables import ALL, TableProgram, expected_rows, pa, pq
from program import main

OPTIONS = ["--event-type", "T", "--time-field", "none"]
REFUSALS = {".encrypted": "encrypted Parquet", "corrupt-checksum": "wrong checksum", "large_string_map": "limit"}


class Corpus(TableProgram):
    def test_data(self):
        equal, refused, without_oracle = 0, 0, 0
        for path in sorted(pathlib.Path(os.environ["PARQUET_TESTING"], "data").rglob("*.parquet*")):
            if path.suffix == ".json":
                continue
            with self.subTest(path.name):
                if cause := next((text for mark, text in REFUSALS.items() if mark in path.name), None):
                    self.assertIn(cause, self.refusal(str(path), *OPTIONS))
                    refused += 1
                    continue
                try:
                    # In nanoseconds, pyarrow lets the year 9999 wrap around.
                    table = pq.ParquetFile(path, coerce_int96_timestamp_unit="us" if "spark" in path.name else "ns").read()
                except (OSError, pa.ArrowException) as error:
                    print(f"{path.name}: {self.outputs(ALL, str(path), *OPTIONS)[:1]}; pyarrow: {error}")
                    without_oracle += 1
                    continue
                self.assert_rows(expected_rows(table), str(path), *OPTIONS)
                equal += 1
        print(f"{equal} equal, {refused} refused, {without_oracle} read but refused by pyarrow")
        self.assertGreater(equal, 0)


if __name__ == "__main__":
    main()
