"""`check --partitioning` names the key or the obstacle."""
from program import Program, assert_names, main
from stored_test import STORED

COUNT = ".aggregate(n: count())"
WATERMARK = ".watermark(out_of_order: 1s)"


class Check(Program):
    def check(self, rules):
        self.path("p.vpl", f"stream S = {rules} .emit()\n")
        return self.run_program("check", "--partitioning", "p.vpl").stdout

    def test_keys(self):
        for rules, key in (
            ("A .where(v > 1)", "any (no keyed state)"),
            ("join(A, B) .on(A.id == B.owner)", "A by id, B by owner"),
            ("join(A, B) .on(A.x == B.x and A.id == B.owner) .distinct(B.owner)", "A by id, B by owner"),
            ("A .select(user: name, v: v) .distinct([v + 1, user])", "A by name"),
            (f"A .partition_by(k, j) .window(1m) {COUNT}", "A by [k, j]"),
            (f"A .partition_by(k) .window(1m) {COUNT} .select(n) .throttle(1h)", "A by k"),
            ("A .partition_by(k, j) .throttle(1s) .map({v: v}) .where(v > prev(v))", "A by [k, j]"),
            ("A .partition_by(k) .throttle(1s) .fork(a: .select(v), b: .where(v > 1)) .throttle(1h)", "A by k"),
            ("A as a -> B .within(1m) .partition_by(k) .select(v: a.v) .throttle(1h)", "A by k, B by k"),
            ("A as a -> NOT B .within(1m) .partition_by(k) .select(id: a.k) .distinct(id)", "A by k, B by k"),
        ):
            with self.subTest(rules):
                self.assertIn(f"Can be partitioned\n   Key:        {key}\n", self.check(rules))

    def test_following_the_hint_removes_the_obstacle(self):
        for template, before, after, cause, hint in (
            ("A .limit(3{})", "", ", per: k", ".limit(3)", "per:"),
            (f"A {{}} .window(1m) {COUNT}", "", ".partition_by(k)", ".window(1m)", ".partition_by"),
            ("A .distinct(k{})", ", max_keys: 5", "", ".distinct(", "max_keys"),
            ("A .distinct({})", "lower(k)", "k", "computed", "field"),
            ("A .distinct({})", "m.k", "k", "`m.k`", "top-level"),
            ("A .select(k: {}) .distinct(k)", "k + 1", "k", ".select(", "unchanged"),
            ("A .throttle(1m{})", "", ", per: k", ".throttle(", "per:"),
            ("A .select(k: k) {} .distinct(k, within: 1m)", "", "\nstream U = S", ".distinct(", "first operator"),
            (f"A {WATERMARK} {{}} .distinct(k, within: 1m)", ".allowed_lateness(1s)", "", ".distinct(", ".allowed_lateness"),
            (f"A as a -> NOT C {{}} -> B .partition_by(k) {WATERMARK}", "", "where k == a.k", "negated", "compare the key"),
            (f"A .partition_by(k) .window(2m, align: true) {COUNT}\nstream T = S .partition_by(k) .window({{}}, align: true) {COUNT}",
             "5m", "6m", ".window(5m", "multiple"),
            ("A .distinct(k) .emit()\nstream T = S .distinct({})", "j", "k", "`.distinct(j)` of T", "one key"),
        ):
            with self.subTest(template):
                report = self.check(template.format(before))
                self.assertIn("Merging:    T\n" if "stream T" in template else "Cannot be partitioned\n", report)
                assert_names(report, "Cause:", "p.vpl:", cause)
                assert_names(report, "Hint:", hint)
                report = self.check(template.format(after))
                assert_names(report, "Key:", "A by k")
                self.assertNotIn("Merging:", report)

    def test_the_report_says_where_a_stream_is_cut(self):
        report = self.check(f"A .partition_by(k) .window(1m, align: true) {COUNT} .top(3, by: n desc)")
        self.assertIn("   Tasks:      S (before .top)\n   Merging:    S (from .top)\n", report)

    def test_the_cookbook(self):
        """The scenario suite compares the results under tests/configs/partitions_3.json."""
        refused = set()
        for scenario in (STORED.parent / "scenarios/cookbook").glob("*.scn"):
            self.path("p.vpl", scenario.read_text(encoding="utf-8").split("--- program\n")[1].split("\n--- ")[0])
            if "Can be partitioned" not in self.run_program("check", "--partitioning", "p.vpl").stdout:
                refused.add(scenario.stem)
        without_key = {"contiguity", "esper", "every", "every_start", "names_from_a_table", "repetition", "top_of_each_window",
                       "totals_by_local_day"}
        with_timer = {"reminders", "standstill_by_shift"}
        self.assertEqual(refused, without_key | with_timer)

    def test_the_report_needs_the_option_a_valid_program_and_text(self):
        self.check("A")
        self.assertNotIn("partitioned", self.run_program("check", "p.vpl").stdout)
        assert_names(self.run_program("check", "--partitioning", "--format", "json", "p.vpl", code=2).stderr, "--partitioning", "--format")
        self.assertNotIn("partitioned", self.run_program("check", "--partitioning", self.path("p.vpl", "stream S ="), code=1).stdout)


if __name__ == "__main__":
    main()
