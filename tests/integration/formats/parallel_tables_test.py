"""Folders of tables that are large enough for the thread pool."""
import random

from arrow_tables import TableProgram, pa
from program import main
from row_files import write_rows

FILES, ROWS = 5, 100_000
RULES = "stream S = T .where(id % 97 == 0) .emit(id: id, v: v)"
VALUES = random.Random(1).choices(range(1 << 52), k=ROWS)


class ParallelTables(TableProgram):
    def check(self, folder):
        for options in (["--threads", "1"], ["--threads", "2"], ["--threads", "3", "--order", "time"], ["--threads", "16"]):
            found = self.outputs(RULES, folder, *options)
            self.assertTrue([(row["id"], row["v"]) for row in found] == list(enumerate(VALUES))[::97], options)

    def test_interleaved_and_consecutive_parquet_files(self):
        for n in range(FILES):
            for folder, ids in ("interleaved", range(n, ROWS, FILES)), ("consecutive", range(n * ROWS // FILES, (n + 1) * ROWS // FILES)):
                columns = {"ts": pa.array(ids, pa.timestamp("ms")), "id": pa.array(ids), "v": [VALUES[i] for i in ids]}
                self.parquet(f"{folder}/T/{n}.parquet", columns, row_group_size=9000)
        self.check("interleaved/T")
        self.check("consecutive/T")

    def test_interleaved_avro_files(self):
        for n in range(FILES):
            write_rows(self.path(f"T/{n}.avro"), [{"timestamp": 1772442000 + i, "id": i, "v": VALUES[i]} for i in range(n, ROWS, FILES)])
        self.check("T")


if __name__ == "__main__":
    main()
