"""Excel cells that hold a span of time are durations for programs that treat them so, and unchanged for others."""
import datetime

from arrow_tables import ALL, TableProgram, openpyxl
from binary_messages import Pipeline
from program import assert_names, main

DECLARED = f"event T:\n    took: duration\n\n{ALL}"
LONG = "stream S = T .where(took > 1h) .emit(id: id)"
MINUTE_NS = 60 * 10**9
MIXED = [(0.03125, "h:mm"), (0.0625, "h:mm"), (None, "General"), (1.5, "[h]:mm:ss")]  # as Excel formats typed times


class Sheets(TableProgram):
    def save(self, cells, first_column=1, is_1904=False, name="T"):
        """`cells` are the values of the column `took`, each with its number format."""
        book = openpyxl.Workbook()
        if is_1904:
            book.epoch = datetime.datetime.fromisoformat("1904-01-01")
        for number, (value, code) in enumerate([("took", "General"), *cells]):
            book.active.cell(number + 1, first_column, number or "id")
            book.active.cell(number + 1, first_column + 1, value).number_format = code
        book.save(self.path(name))


class Files(Sheets):
    def test_every_elapsed_format(self):
        # openpyxl stores the first one as the built-in format 46.
        for code in ("[h]:mm:ss", "[h]:mm", "[HH]:MM", "[mm]:ss", "[m]", "[s]", "[ss].000", '[h]" h "mm" min"', "[Red][$-409][h]:mm;-[h]:mm;@"):
            with self.subTest(code):
                self.save([(0.03125, code), (0.0625, code), (None, code), (2, code)])
                self.assertEqual(self.column("id", "T", rules=LONG), [2, 4])
                self.assertNotIn("days", self.said)

    def test_fractions_and_signs_in_both_date_systems(self):
        days = [0, 1.234 / 86400, 46083.5 - (46083.5 - 1 / 1440), -0.0625, 400]
        for is_1904 in (False, True):
            self.save([(each, "[h]:mm:ss.000") for each in days], first_column=3, is_1904=is_1904)
            for order in ([], ["--order", "time"]):
                self.assertEqual(self.column("took", "T", *order, rules=DECLARED), [0, 1_234_000_000, MINUTE_NS, -90 * MINUTE_NS, 400 * 1440 * MINUTE_NS])

    def test_times_of_day_alone_and_among_elapsed_times(self):
        self.save(MIXED)
        self.assertEqual(self.column("id", "T", rules=LONG), [2, 4])
        self.assertNotIn("numbers and text", self.said)
        self.save([(0.03125, "mm:ss"), (0.0625, "h:mm")])
        self.assertEqual(self.column("id", "T", rules=LONG), [2])
        self.assertEqual(self.column("took", "T"), ["00:45:00", "01:30:00"])

    def test_iso_periods(self):
        self.save([(each, "General") for each in ("PT25H30M", "P1DT1M", "PT1.5S", "P1M", "PT")])
        self.assertEqual(self.column("took", "T", rules=DECLARED), [1530 * MINUTE_NS, 1441 * MINUTE_NS, 1_500_000_000, "P1M", "PT"])

    def test_sql_compares_with_an_interval(self):
        self.save([(0.03125, "[h]:mm"), (1.5, "[h]:mm")])
        for condition in ("took > INTERVAL '1' HOUR", "INTERVAL '36' HOUR = took", "took <> INTERVAL '45' MINUTE", "t.took BETWEEN INTERVAL '1' DAY AND INTERVAL '2' DAY"):
            with self.subTest(condition):
                self.assertEqual(self.column("id", "T", rules=f"SELECT id FROM T AS t WHERE {condition}"), [2])

    def test_sql_scales_an_interval_by_the_days(self):
        self.save([(0.03125, "[h]:mm"), (1.5, "[h]:mm")])
        self.assertEqual(self.column("id", "T", rules="SELECT id FROM T WHERE took * INTERVAL '1' DAY > INTERVAL '1' HOUR"), [2])

    def test_a_program_that_calculates_with_days_keeps_them(self):
        self.save([(0.0625, "[h]:mm"), (1.5, "[h]:mm")])
        self.assertEqual(self.column("v", "T", rules="stream S = T .emit(v: took * 24)"), [1.5, 36])
        assert_names(self.said, "numbers of days", "`took: duration`")
        self.assertEqual(self.column("took", "T", "--columns", "took:float", rules=DECLARED), [0.0625, 1.5])

    def test_numbers_without_a_time_format(self):
        self.save([(0.0625, "[h]:mm"), (0.5, "General")])
        self.assertEqual(self.column("id", "T", rules=LONG), [1, 2])
        assert_names(self.said, "count as days", "1 found")
        self.save([(90, "0.00"), (30, '0" [h]"')])
        self.assertEqual(self.column("id", "T", rules=LONG), [])
        assert_names(self.said, "warning", "duration")


class Connector(Pipeline, Sheets):
    def test_the_program_chooses_between_durations_and_cells(self):
        self.save(MIXED, name="T.xlsx")
        self.begin("".join(f'connector C{name} = file(path: "T.xlsx", time_field: "none")\nstream S{name} = {name}.from(C{name}) {steps} .to(Out)\n'
                           for name, steps in (("A", ".where(took > 1h) .emit(v: id)"), ("B", '.where(took == "01:30:00" or took == 1.5) .emit(v: took)'))))
        self.assertCountEqual([row["v"] for row in self.rows(4)], [2, 4, "01:30:00", "1.5"])


if __name__ == "__main__":
    main()
