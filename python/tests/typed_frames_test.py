"""Comparisons, keys and aggregates on the typed columns of frames give the results of DuckDB."""
import json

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


if __name__ == "__main__":
    main()
