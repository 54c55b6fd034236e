"""Skipping the rows of a frame changes nothing. The oracle is the same data as a stream, which is never skipped."""
import math
import random
import warnings

import pyarrow as pa
import varpulis
from counters import without_sizes
from program import Program, main

ENDINGS = [".emit()", ".emit(x: x, s: s, v: v, c: c, b: b)", ".where(b) .emit(n: n)", ".emit(id: uuid())", ".limit(3) .emit(x: x)"]
PATTERN_ENDINGS = [".emit(x: a.x, s: z.s)", ".emit(x: a.x, s: z.s)", ".emit()", ".emit(id: match_id)", ".emit(at: match_positions)",
                   ".strict() .emit(x: a.x)"]


def condition(chance):
    field = chance.choice("xxnnif")
    return chance.choice([f"{field} > 90", f"{field} >= 90", f"{field} < 8", f"8 >= {field}", f"{field} == 50", f"{field} > 90.5",
                          f"{field} > 70 and x < 30", f"{field} > 95 or b"])


def stream(chance):
    if chance.random() < 0.5:
        return f"T .where({condition(chance)}) {chance.choice(ENDINGS)}"
    middle = chance.choice(["", "", *(f"-> {step} where {condition(chance)}" for step in ("T", "T", "NOT T", "all T"))])
    return (f"T where {condition(chance)} as a {middle} -> T where {condition(chance)} as z "
            f"{chance.choice(['', '.partition_by(c)'])} .within({chance.choice([9, 200])}s) {chance.choice(PATTERN_ENDINGS)}")


def random_table(chance):
    rows, skipped, nulls = 400, chance.randrange(9), chance.choice([0, 0, 0.03])

    def column(values, kind):
        return pa.array([None if chance.random() < nulls else value for value in chance.choices(values, k=rows)], kind)

    times = sorted(chance.choices(range(chance.choice([300, 3000])), k=rows))
    if chance.random() < 0.4:
        times[chance.choice([chance.randrange(rows), skipped + 69, skipped + 70])] = chance.choice([0, 2000, None])
    texts = ["", "short", "longer than twelve bytes"]
    table = pa.table({
        "ts": pa.array(times, pa.timestamp("s")), "x": column([*range(100), math.nan], pa.float64()), "n": column(range(100), pa.int64()),
        "i": column(range(100), pa.int32()), "f": column(range(100), pa.float32()), "b": column([True, False], pa.bool_()),
        "s": column(texts, chance.choice([pa.string(), pa.large_string()])), "v": column(texts, pa.string_view()),
        "c": column(texts, pa.string()).dictionary_encode(), "h": column(range(9), pa.int16())})
    return pa.Table.from_batches(table.slice(skipped).to_batches(chance.choice([70, 1000])))


class Pushdown(Program):
    def test_random_programs(self):
        warnings.simplefilter("ignore", varpulis.VarpulisWarning)
        for seed in range(300):
            chance = random.Random(seed)
            source = "\n".join(f"stream S{i} = {stream(chance)}" for i in range(chance.choice([1, 1, 2])))
            table = random_table(chance)
            with self.subTest(seed=seed, source=source):
                found, expected = (varpulis.run(source, data, event_type="T", time="ts") for data in (table, table.to_reader()))
                self.assertEqual(found.to_json(), expected.to_json())
                self.assertEqual(found.warnings, expected.warnings)
                self.assertEqual(without_sizes(found.counters), without_sizes(expected.counters))

    def test_a_32_bit_float_meets_its_threshold(self):
        values = [0.1, 0.7, 7.4, 21.3, 0.1]
        table = pa.table({"ts": pa.array(range(5), pa.timestamp("s")), "f": pa.array(values, pa.float32())})
        for test, wanted in [("f >= 0.7", values[1:4]), ("f > 7.4", [21.3]), ("f == 21.3", [21.3]), ("f > 0.699999999", values[1:4])]:
            rows = varpulis.run(f"stream S = T .where({test}) .emit(f: f)", table, event_type="T", time="ts").to_list()
            self.assertEqual([row["f"] for row in rows], wanted, test)

    def test_skipped_rows_are_not_converted(self):
        table = pa.table({"ts": pa.array(range(9), pa.timestamp("s")), "x": range(9), "s": ["", "a" * 300_000, *[""] * 7]})
        for source in ("T .where(x > 7) .emit(s: s)", "T where x == 7 -> T where x == 8 as z .within(1m) .emit(s: z.s)"):
            counters = varpulis.run(f"stream S = {source}", table, event_type="T", time="ts").counters
            self.assertEqual((counters["events"], counters["outputs"], counters["input"]["texts_cut"]), (9, 1, 0))


if __name__ == "__main__":
    main()
