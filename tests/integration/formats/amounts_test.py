"""Amounts and decimal commas in CSV: what is said of them, and how a run goes on.   usage: amounts_test.py PROGRAM"""
import json
from typing import Any

from program import Program, assert_names, main

TWICE = "stream S = Bill .emit(v: amount * 2)"


class Amounts(Program):
    def read(self, content: str, *options: str, program: str = TWICE) -> tuple[list[Any], str]:
        """The field `v` of each output, and what was said."""
        self.path("bills.csv", content)
        done = self.run_program("run", "--dead-letter", "none", "--event-type", "Bill", "--json", "-e", program, *options, "bills.csv")
        return [json.loads(line).get("v") for line in done.stdout.splitlines()], done.stderr

    def test_a_note_names_the_sign(self) -> None:
        values, said = self.read("id,amount,unread\n1,$5.50,3 kg\n", "--strict")
        self.assertEqual(values, [11])
        assert_names(said, "note:", "bills.csv", "`amount`", "`$5.50`")
        self.assertIn("ignoring `$`", said)
        self.assertNotIn("kg", said)

    def test_they_equal_numbers_without_a_warning(self) -> None:
        values, said = self.read("id,amount\n1,(0.5)\n2,12.5\n", program="stream S = Bill .where(amount == 12.5) .emit(v: id)")
        self.assertEqual(values, [2])
        self.assertNotIn("warning", said)

    def test_a_column_of_texts_has_none(self) -> None:
        self.assertEqual(self.read("id,amount\n1,$5.50\n", "--columns", "amount:str")[0], [None])

    def test_a_column_of_floats_has_them(self) -> None:
        for columns in ("amount:float", "id:int,amount:float"):
            values, said = self.read("id,amount\n1,$5.50\n2,$3\n3,4 €\n", "--columns", columns)
            self.assertEqual(values, [11, 6, None])
            self.assertIn("ignoring `$`", said)
            self.assertIn("`4 €`", said)

    def test_another_unit_behind_the_sample_is_counted(self) -> None:
        total = "stream S = Bill .window(1001) .aggregate(v: sum(amount)) .emit()"
        values, said = self.read("id,amount\n" + "1,5 kg\n" * 1000 + "2,300 g\n", program=total)
        self.assertEqual(values, [5000])
        assert_names(said, "line 1002", "`300 g`")

    def test_the_mark_can_be_said(self) -> None:
        table = "id;amount\n1;1.234 €\n"
        values, said = self.read(table)
        self.assertEqual(values, [2468])
        self.assertIn("--decimal", said)
        values, said = self.read(table, "--decimal", "point")
        self.assertEqual(values, [2.468])
        self.assertNotIn("--decimal", said)

    def test_a_quoted_comma_before_three_digits(self) -> None:
        table = 'id,amount\n1,"1,234"\n'
        values, said = self.read(table, "--strict")
        self.assertEqual(values, [2468])
        self.assertRegex(said, r"note: bills.csv, line 2: `1,234` .* --decimal")
        for mark, value in (("point", 2468), ("comma", 2.468)):
            values, said = self.read(table, "--decimal", mark)
            self.assertEqual(values, [value])
            self.assertNotIn("--decimal", said)
        for options in ((), ("--columns", "id:int,amount:float")):
            values, said = self.read(table + '2,"0,5"\n', *options)
            self.assertEqual(values, [2.468, 1])
            self.assertNotIn("--decimal", said)

    def test_infer_declares_amounts_as_numbers(self) -> None:
        self.assertIn("amount: float", self.run_program("infer", self.path("Bill.csv", "id,amount\n1,$5.50\n2,$6.50\n")).stdout)

    def test_the_verdict_is_stored(self) -> None:
        first = "id,amount\n" + '1,"5,50 €"\n' * 3
        self.assertEqual(self.read(first, "--checkpoint-dir", "state")[0], [11] * 3)
        # Judged anew, the column would have two units and be one of texts.
        self.assertEqual(self.read(first + '2,"1,500 €"\n3,$4\n', "--checkpoint-dir", "state")[0], [3, None])


if __name__ == "__main__":
    main()
