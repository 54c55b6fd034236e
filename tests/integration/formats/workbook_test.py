"""Excel workbooks, written by openpyxl or by hand."""
import datetime
import random
import zipfile

from arrow_tables import TableProgram, openpyxl
from program import assert_names, main

START = datetime.datetime.fromisoformat("2026-03-02T09:00:00")


class Workbooks(TableProgram):
    def save(self, sheets, epoch=None, edit=None):
        book = openpyxl.Workbook()
        book.remove(book.active)
        book.epoch = epoch or book.epoch
        for name, rows in sheets.items():
            sheet = book.create_sheet(name)
            for row in rows:
                sheet.append(row)
        if edit:
            edit(book)
        book.save(self.path("T"))

    def save_xml(self, rows, strings="", settings=""):
        with zipfile.ZipFile(self.path("T"), "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr("xl/workbook.xml", f'<x:workbook><x:sheet name="a" r:id="1"/>{settings}</x:workbook>')
            archive.writestr("xl/_rels/workbook.xml.rels", '<all><Relationship Id="1" Type="/worksheet" Target="a.xml"/>'
                                                           '<Relationship Id="2" Type="/sharedStrings" Target="/xl/s.xml"/></all>')
            archive.writestr("xl/a.xml", f"<sheetData>{rows}</sheetData>")
            archive.writestr("xl/s.xml", f"<sst>{strings}</sst>")

    def test_random_cells(self):
        for seed in range(4):
            chance = random.Random(seed)
            rows = [{"ts": START + datetime.timedelta(seconds=61 * i), "day": START.date() + datetime.timedelta(chance.randrange(9999)),
                     "n": chance.randint(-10**12, 10**12), "x": chance.choice([1e-20, 1.234, None]), "ok": chance.random() < 0.5,
                     "text": chance.choice(["007", 'a,"b"\nc', "größe <&>", "#7", None])} for i in range(200)]
            title, margin = [["# Report"], []] * (seed % 2), [None] * (seed // 2 * 30)
            self.save({"a": [margin + list(row) for row in [*title, rows[0], *(each.values() for each in rows)]]},
                      datetime.datetime.fromisoformat("1904-01-01") if seed == 3 else None)
            self.assert_rows([row | {"ts": row["ts"].isoformat(), "day": row["day"].isoformat()} for row in rows], "T")
            self.assertEqual(self.column("timestamp", "T")[1], "2026-03-02T09:01:01Z")

    def test_sheets(self):
        self.save({"One": [["v"], [1]], "Two": [["v"], [2]]})
        self.assertEqual(self.column("v", "T"), [1])
        assert_names(self.said, "`Two`", "--sheet")
        for sheet in ("Two", "2"):
            self.assertEqual(self.column("v", "T", "--sheet", sheet), [2])
        assert_names(self.refusal("T", "--sheet", "3"), "`3`", "`One`, `Two`")

    def test_all_visible_sheets_are_merged_by_time(self):
        rows = [[START + datetime.timedelta(minutes=i), i] for i in range(5)]
        self.save({"Even": [["timestamp", "v"], *rows[::2]], "Empty": [], "Odd": [["timestamp", "v"], *rows[1::2]], "Notes": [["v"], [9]]},
                  edit=lambda book: setattr(book["Notes"], "sheet_state", "hidden"))
        for order in ("arrival", "time"):
            found = self.outputs("stream S = T .emit(v: v, sheet: _sheet)", "T", "--sheet", "*", "--order", order)
            self.assertEqual([(row["v"], row["sheet"]) for row in found], [(i, "Odd" if i % 2 else "Even") for i in range(5)])

    def test_a_number_cell_is_never_reinterpreted(self):
        for text in ("1,769", "1,79", "3,5", "1.234,5", "1.000.000", "n/a"):
            self.save({"a": [["pump", "price", "other"], [1, 1.759, "2,5"], [2, 1.749, "3,25"], [3, text, "1"]]})
            for options in ([], ["--decimal", "comma"], ["--columns", "price:float"], ["--order", "time"]):
                with self.subTest(text=text, options=options):
                    self.assertEqual(self.column("v", "T", *options, rules="stream S = T .where(pump < 3) .emit(v: price * 1)"), [1.759, 1.749])

    def test_numbers_that_resemble_thousands_beside_a_decimal_comma(self):
        self.save({"a": [["id", "kg"], *enumerate([1.234, 2.125, "3,5", 4.375])]})
        self.assertEqual(self.column("kg", "T", rules="stream S = T .where(id == 0) .emit(kg: kg)"), [1.234])

    def test_a_text_cell_keeps_its_spelling_in_a_formatted_string(self):
        self.save({"a": [["id", "version"], [1, "1.10"], [2, "1.1"]]})
        self.assertEqual(self.column("version", "T", rules='stream S = T .emit(version: f"{version}")'), ["1.10", "1.1"])

    def test_a_text_cell_keeps_its_spelling_and_still_calculates(self):
        self.save({"a": [["firmware", "phone", "id", "kg"], ["1.1", "+15555550101", "7", 1.25], ["1.10", "+4512", "8", "3,5"], ["1.2", "+1", "9", 2]]})
        self.assertEqual(self.column("firmware", "T", rules="stream S = T .distinct(firmware) .emit()"), ["1.1", "1.10", "1.2"])
        self.assertEqual(self.column("phone", "T"), ["+15555550101", "+4512", "+1"])
        self.assertEqual(self.column("id", "T", rules='stream S = T .where(firmware == "1.10" or firmware > 1.15) .emit()'), [8, 9])
        self.assertEqual(self.column("v", "T", rules="stream S = T .window(3) .aggregate(v: sum(kg)) .emit()"), [6.75])
        self.assertEqual(self.column("firmware", "T", "--columns", "firmware:float"), [1.1, 1.1, 1.2])

    def test_text_cells_are_ordered_as_numbers_without_a_warning(self):
        self.save({"a": [["low", "high"], ["9.50", "10.10"]]})
        self.assertEqual(self.column("v", "T", rules="stream S = T .where(low < high) .emit(v: sort([high, low]))"), [["9.50", "10.10"]])
        self.assertNotIn("ordered as text", self.said)

    def test_numbers_among_words_equal_both_their_text_and_their_value(self):
        self.save({"a": [["id", "sku"], [1, 17], [2, 18], [3, "none left"]]})
        self.assertEqual(self.column("sku", "T", rules='stream S = T .where(sku == "17" or sku == 18) .emit()'), ["17", "18"])
        assert_names(self.said, "`sku` has both numbers and text")

    def test_date_cells_compare_as_times_and_remain_strings(self):
        self.save({"a": [["timestamp", "id", "shipped"], [START, 1, START.replace(minute=10)], [START, 2, START.replace(hour=15)]]})
        for condition in ('shipped > "2026-03-02 12:00"', "shipped - event_time() > 1h", "shipped > event_time() + 1h", 'ends_with(shipped, "15:00:00")',
                          'shipped in ["2026-03-02T15:00:00"]', 'shipped + "!" == "2026-03-02T15:00:00!"'):
            for zone in ("UTC", "Asia/Tokyo"):
                with self.subTest(condition=condition, zone=zone):
                    self.assertEqual(self.column("shipped", "T", "--time-zone", zone, rules=f"stream S = T .where({condition}) .emit()"), ["2026-03-02T15:00:00"])

    def test_merged_keys_repeat_and_merged_amounts_do_not(self):
        def merge(book):
            for cells in ("A2:A3", "A4:A5", "C2:C3", "D3:D4"):
                book["a"].merge_cells(cells)
        self.save({"a": [["order", "n", "fee", "line"], [70, 1, 5, "A"], [None, 2, None, "B"], [71, 3, 6], [None, 4, 7]]}, edit=merge)
        self.assert_rows([dict(zip(["order", "n", "fee", "line"], row, strict=True))
                          for row in [(70, 1, 5, "A"), (70, 2, None, "B"), (71, 3, 6, "B"), (71, 4, 7, None)]], "T")
        assert_names(self.said, "merged cells", "4 found")

    def test_totals_by_a_merged_key(self):
        self.save({"a": [["line", "timestamp", "n"], *([line, START, n] for n, line in enumerate("AABB", 1))]},
                  edit=lambda book: [book["a"].merge_cells(cells) for cells in ("A2:A3", "A4:A5")])
        rules = "stream S = T .partition_by(line) .window(1d, align: true) .aggregate(total: sum(n)) .emit(line: line, total: total)"
        self.assertEqual([(row["line"], row["total"]) for row in self.outputs(rules, "T")], [("A", 3), ("B", 7)])

    def test_the_totals_row_of_a_table_is_skipped(self):
        table = openpyxl.worksheet.table.Table(displayName="Sales", ref="A1:B6", totalsRowCount=1)
        self.save({"a": [["line", "n"], *(["A", n] for n in (1, 2, 3, 4)), ["Total", 10]]}, edit=lambda book: book["a"].add_table(table))
        self.assertEqual(self.column("n", "T"), [1, 2, 3, 4])
        assert_names(self.said, "totals row")

    def test_only_the_drift_of_a_filled_series_is_rounded(self):
        step, end_of_day = datetime.timedelta(minutes=15, milliseconds=-5), "2026-03-02T23:59:59.999"
        self.save({"a": [["timestamp", "until"], *([START + i * step, datetime.datetime.fromisoformat(end_of_day)] for i in range(8))]})
        self.assertEqual(self.column("n", "T", rules="stream S = T .window(1h, align: true) .aggregate(n: count()) .emit()"), [4, 4])
        assert_names(self.said, "drift")
        self.assertEqual(self.column("until", "T"), [end_of_day] * 8)

    def test_whole_serial_dates_are_reported(self):
        self.save({"a": [["timestamp", "v"], [46083, 1], [46084, 2]]})
        self.column("v", "T")
        assert_names(self.said, "`46083`", "--time-format excel")

    def test_the_zeros_of_uncalculated_formulas_are_null(self):
        recalculate = '<calcPr fullCalcOnLoad="1"/>'
        for settings, results, wanted in [("", [0, 0], [0, 0]), (recalculate, [0, 3], [0, 3]), (recalculate, [0, 0], [None, None])]:
            self.save_xml('<row><c t="str"><v>k</v></c><c t="str"><v>v</v></c></row>' +
                          "".join(f"<row><c><v>1</v></c><c><f>A2</f><v>{each}</v></c></row>" for each in results), settings=settings)
            self.assertEqual(self.column("v", "T"), wanted)
        assert_names(self.said, "formula", "2 found")

    def test_lookup_in_a_sheet(self):
        self.save({"One": [], "Two": [["id", "name"], [1, "ada"]]})
        rules = 'stream S = E .enrich(file("T", sheet: "Two"), key: id, fields: [name]) .emit(name: name)'
        self.assertEqual(self.column("name", self.path("E.csv", "id,v\n1,0\n"), rules=rules), ["ada"])

    def test_errors_and_formulas_without_a_result_are_reported(self):
        self.save({"a": [["k", "v"], [1, 1], [2, "#DIV/0!"], [3, "=A2"]]})
        self.assertEqual(self.column("v", "T"), [1, None, None])
        self.assertIn("2 found", self.said)

    def test_rich_and_inline_strings(self):
        self.save_xml('<row><c t="inlineStr"><is><t>k</t></is></c><c t="str"><v>v</v></c></row><row><c t="s"><v>0</v></c><c><f>1+1</f><v>2</v></c></row>',
                      "<si><r><t>a_x0009_</t></r><r><t>b</t></r><rPh><t>guide</t></rPh></si>")
        self.assert_rows([{"k": "a\tb", "v": 2}], "T")

    def test_damage_and_limits(self):
        for rows, cause in [('<row r="9999999"/>', "limits of a sheet"), ('<row><c t="s"><v>5</v></c></row>', "invalid cell"), ("<row>", "invalid XML"),
                            ("<a>" * 99, "nested"), (" " * 20_000_000, "200 times"), ("<t>" + "x" * 600_000, "exceeds the limit")]:
            self.save_xml(rows)
            self.assertIn(cause, self.refusal("T"))


if __name__ == "__main__":
    main()
