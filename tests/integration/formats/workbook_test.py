"""Excel workbooks, written by openpyxl or by hand."""
import datetime
import random
import zipfile

from arrow_tables import TableProgram, openpyxl
from program import assert_names, main

START = datetime.datetime.fromisoformat("2026-03-02T09:00:00")


class Workbooks(TableProgram):
    def save(self, sheets, epoch=None):
        book = openpyxl.Workbook()
        book.remove(book.active)
        book.epoch = epoch or book.epoch
        for name, rows in sheets.items():
            sheet = book.create_sheet(name)
            for row in rows:
                sheet.append(row)
        book.save(self.path("T"))

    def save_xml(self, rows, strings=""):
        with zipfile.ZipFile(self.path("T"), "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr("xl/workbook.xml", '<x:workbook><x:sheet name="a" r:id="1"/></x:workbook>')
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
