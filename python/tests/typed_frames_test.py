"""Comparisons, keys and aggregates on the typed columns of frames give the results of DuckDB."""
import json
from decimal import Decimal

import polars as pl
import varpulis
from program import Program, main
from typed_tables import random_cases


class TypedFrames(Program):
    def test_random_tables(self):
        for case in random_cases():
            for frame in (case.table, case.table.to_pandas(), pl.from_arrow(case.table)):
                with self.subTest(case.type, frame=type(frame)):
                    result = varpulis.run(case.rules(), frame, event_type=case.type, time="none")
                    self.assertEqual(case.results([json.loads(line) for line in result.to_json().splitlines()]), case.wanted)

    def test_whole_decimals_keep_their_digits(self):
        ids = [5, 2**53, 2**53 + 1, -2**63 - 1, 10**20, 10**20 + 1]
        rows = [{"id": Decimal(f"{each}.00")} for each in ids]
        for events in (rows, pl.DataFrame(rows, schema={"id": pl.Decimal(38, 10)})):
            result = varpulis.run("stream S = T .distinct(id) .emit(id: id)", events, event_type="T", time="none")
            self.assertEqual([row["id"] for row in result.to_list()], ids)
            self.assertEqual([Decimal(each) for each in result["S"].to_arrow()["id"].to_pylist()], ids)


if __name__ == "__main__":
    main()
