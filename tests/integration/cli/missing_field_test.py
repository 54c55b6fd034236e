"""The warning about a missing field names the field of the input that was probably meant.

usage: missing_field_test.py PROGRAM
"""
from program import Program, assert_names, main

CSV = "Zeit;Temperatur (°C);machine\n2026-03-02T09:00:00Z;95;M1\n2026-03-02T09:00:01Z;96;M1\n"
JSON = "".join(f'{{"timestamp": "2026-03-02T09:00:0{i}Z", "Temperatur (°C)": 95, "machine": "M1"}}\n' for i in range(2))
WITH_UNIT = "; did you mean `Temperatur (°C)`, with the backticks?"


class MissingField(Program):
    def warnings(self, operators: str) -> list[str]:
        """What a run says, from CSV and from JSON."""
        return [self.run_program("run", "--event-type", "R", "-e", f"stream S = R {operators}", self.path(name, text)).stderr
                for name, text in (("in.csv", CSV), ("in.jsonl", JSON))]

    def test_every_warning_names_it(self) -> None:
        for operators in (".where(Temperatur > 90) .emit(m: machine)", "as r .where(r.Temperatur > 90) .emit(m: machine)", ".emit(t: Temperatur + 1)",
                          ".emit(t: Temperatur)", ".where(temperatur > 90) .emit()", "where Temperatur > 90 -> R .within(1m) .emit(n: 1)",
                          "-> R .partition_by(Temperatur) .within(1m) .emit(n: 1)", ".window(1m) .aggregate(t: avg(Temperatur)) .emit()",
                          ".window(2) .aggregate(t: max(Temperatur * 2)) .emit()", ".aggregate(t: last(Temperatur)) .emit()",
                          ".watermark(out_of_order: 1s) .window(1m) .aggregate(t: sum(Temperatur)) .emit()",
                          ".partition_by(Temperatur) .window(2) .aggregate(n: count()) .emit()", ".window(2) .order_by(Temperatur) .emit(n: 1)",
                          ".distinct(Temperatur) .emit(n: 1)", "-> all R as r .within(1m) .emit(t: avg(r.Temperatur))"):
            for said in self.warnings(operators):
                self.assertIn(WITH_UNIT, said, operators)

    def test_a_plain_name_needs_no_backticks(self) -> None:
        for said in self.warnings('.where(mach == "M1") .emit(n: 1)'):
            assert_names(said, "`mach`", "`machine`")

    def test_another_name_gets_no_suggestion(self) -> None:
        for said in self.warnings(".where(pressure > 1) .emit(n: 1)"):
            self.assertIn("field `pressure` is missing. Hint: check the field name", said)

    def test_the_similar_field_is_no_part_of_results(self) -> None:
        rows = '{"user_agent": "x", "user": "ada"}\n{"user": "bob", "user_agent": "y"}\n{"user_agent": "z", "user": "cyd"}\n'
        done = self.run_program("run", "--event-type", "R", "-e", "stream S = R .select(user: user) .emit()", self.path("in.jsonl", rows))
        self.assertEqual([line.partition('"user": ')[2] for line in done.stdout.splitlines()], ['"ada"}', '"bob"}', '"cyd"}'])


if __name__ == "__main__":
    main()
