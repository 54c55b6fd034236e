"""Files that overlap in time need neither a descriptor each nor much memory."""
import json
import os
import pathlib
import subprocess

from arrow_tables import TableProgram, pa, times
from program import main
from pyarrow import compute
from row_files import write_rows

FILES, ROWS = 1200, 3
LIMITED = ["sh", "-c", 'ulimit -n 1024 && ulimit -v 1000000 && exec "$@"', "sh"]


class ManyFiles(TableProgram):
    def limited(self, rules, *arguments, **environment):
        done = subprocess.run([*LIMITED, self.program, "run", "-e", rules, *arguments], env=os.environ | environment,
                              cwd=self.folder.name, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def test_overlapping_files(self):
        for kind in ("avro", "parquet", "csv"):
            for n in range(FILES):
                write_rows(self.path(f"{kind}/T/{n}.{kind}"), [{"timestamp": 1772442000 + i, "id": i} for i in range(n, FILES * ROWS, FILES)])
            for options in ([], ["--order", "time"]):
                found = self.limited("stream S = T .emit(id: id)", f"{kind}/T", *options)
                self.assertEqual([row["id"] for row in found], list(range(FILES * ROWS)))

    def test_interleaved_parquet_files(self):
        total = FILES * 10_000
        first = pa.array(range(0, total, FILES))
        for n in range(FILES):
            ids = compute.add(first, n)
            self.parquet(f"T/{n}.parquet", {"ts": ids.cast(pa.timestamp("ms")), "id": ids, "v": compute.divide(ids, 2.0),
                                            "device": pa.repeat(f"device number {n}", len(ids)), "code": ids.cast(pa.string())})
        found = self.limited("stream S = T .where(id % 997 == 0) .emit(v: v, device: device, code: code)", "T")
        self.assertEqual([(row["v"], row["device"], row["code"]) for row in found],
                         [(i / 2, f"device number {i % FILES}", str(i)) for i in range(0, total, 997)])

    def test_interleaved_avro_files(self):
        total = FILES * 1500
        for n in range(FILES):
            write_rows(self.path(f"T/{n}.avro"), [{"ts": 1772442000 + i, "id": i, "text": f"{i:400}"} for i in range(n, total, FILES)])
        found = self.limited("stream S = T .where(id % 997 == 0) .emit(text: text)", "T")
        self.assertEqual([int(row["text"]) for row in found], list(range(0, total, 997)))

    def test_values_beyond_the_budget(self):
        files = 12
        rows = [{"id": i, "n": i % 5 or None, "s": "é" * (i % 11) or None, "b": i % 7 == 0, "a": [i] * (i % 5)} for i in range(files * 300)]
        # The long strings make the first files use up the budget.
        padding = pa.DictionaryArray.from_arrays([0] * 300, ["x" * 250_000])
        for n in range(files):
            table = pa.Table.from_pylist(rows[n::files]).append_column("ts", times(range(n, len(rows), files)))
            self.parquet(f"T/{n}.parquet", table.append_column("pad", padding if n < 8 else pa.repeat("x" * 3000, 300)), row_group_size=150)
        rules = 'stream S = T .where(pad != "") .emit(id: id, n: n, s: s, b: b, a: a)'
        pathlib.Path(self.path("read-only")).mkdir(0o500)
        for directory in (self.folder.name, self.path("read-only")):
            self.assertEqual([{name: row[name] for name in rows[0]} for row in self.limited(rules, "T", TMPDIR=directory)], rows)

    def test_long_strings(self):
        texts = pa.chunked_array([pa.repeat("", 100)] + [pa.repeat("x" * 70_000, 100)] * 85)
        self.parquet("T", {"s": texts}, use_dictionary=False, write_batch_size=10, write_statistics=False)
        self.assertEqual([row["n"] for row in self.limited("stream S = T .emit(n: len(s))", "T")], [0] * 100 + [70_000] * 8500)


if __name__ == "__main__":
    main()
