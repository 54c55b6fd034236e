"""The commands that explain, compare and replay programs know what a table held at the time of each event."""
import json
import pathlib

from program import Program, assert_names, main, terminate
from waiting import wait_until

RULES = """let factor = 1
table Limits = LimitChange .key(customer)
table Hosts = file("hosts.csv") .key(host)
stream Over = Payment .where(factor * amount > Limits[customer].max and host in Hosts) .emit(id: id)
stream Twice = Payment as a -> Payment as b .partition_by(customer) .within(1m) .where(a.amount + b.amount > 3 * Limits[a.customer].max) .emit(id: a.id)
stream Late = Order as o -> NOT Delivered .partition_by(id) .within(o.hours * 1h) .emit(id: id)
"""
EVENTS = """@1s LimitChange {customer: "ada", max: 50}
@2s Payment {id: 1, customer: "ada", amount: 60, host: "web1"}
@3s Payment {id: 2, customer: "bob", amount: 60, host: "web1"}
@4s Payment {id: 3, customer: "ada", amount: 40, host: "web1"}
@5s LimitChange {customer: "ada", max: 7}
@6s Order {id: 4}
"""


class TableTools(Program):
    def setUp(self):
        super().setUp()
        self.path("rules.vpl", RULES)
        self.path("hosts.csv", "host,site\nweb1,north\n")
        self.path("events.evt", EVENTS)

    def whynot(self, rule, number):
        return self.run_program("whynot", "rules.vpl", "--events", "events.evt", "--rule", rule, "--where", f"id == {number}").stdout

    def test_whynot_shows_the_row_that_the_event_saw(self):
        assert_names(self.whynot("Over", 2), "`Limits` has no row", "`bob`")
        assert_names(self.whynot("Over", 3), "Limits[customer].max", "40 is 10 below 50")
        assert_names(self.whynot("Twice", 1), "Limits[a.customer].max", "100 is 50 below 150")

    def test_whynot_names_an_invalid_time_limit(self):
        assert_names(self.whynot("Late", 4), "`.within`", "no valid duration")

    def test_compare_shows_the_row_that_the_event_saw(self):
        self.path("next.vpl", RULES.replace("factor = 1", "factor = 2"))
        report = self.run_program("compare", "rules.vpl", "next.vpl", "events.evt", code=3).stdout
        assert_names(report, "old: dropped by", "40 is 10 below 50")
        assert_names(report, "1 gained, 0 lost, 0 changed, 1 unchanged")

    def test_backtest_gives_each_variant_its_tables(self):
        self.path("rules.vpl", "".join(RULES.splitlines(True)[:4]))
        self.path("events.evt", EVENTS + '@9s Payment {id: 5, customer: "ada", amount: 1, host: "web1"}\n')
        self.path("incidents.csv", "start,end\n1970-01-01T00:00:03.500Z,1970-01-01T00:00:04.500Z\n")
        report = json.loads(self.run_program("backtest", "rules.vpl", "events.evt", "--incidents", "incidents.csv", "--vary", "factor=1,2",
                                             "--split", "1970-01-01T00:00:08Z", "--format", "json").stdout)
        self.assertEqual([each["earlier"]["alerts"] for each in report["combinations"]], [2, 1])

    def test_a_replay_needs_no_table_file(self):
        self.path("rules.vpl", 'connector In = file(path: "in.jsonl")\ntable Hosts = file("hosts.csv") .key(host)\n'
                               "table Last = Beat .key(host)\n"
                               "stream S = Beat .from(In) .emit(site: Hosts[host].site, before: coalesce(Last[host].n, 0))\n"
                               'stream Far = Beat .where(Hosts[host].site == "south") .emit(n: n)\n')
        self.path("in.jsonl", "".join(json.dumps({"timestamp": 1_772_442_000 + n, "host": "web1", "n": n}) + "\n" for n in (1, 2)))
        live = self.start("run", "rules.vpl", "--record", "recording")
        lines = [live.output.readline(), live.output.readline()]
        terminate(live.process)
        wait_until(lambda: live.process.poll() is not None, "the run to stop")
        self.assertEqual([(row["site"], row["before"]) for row in map(json.loads, lines)], [("north", 0), ("north", 1)])
        pathlib.Path(self.path("hosts.csv")).unlink()
        self.assertEqual(self.run_program("replay", "recording").stdout, "".join(lines))
        self.assertIn('"south"', self.run_program("whynot", "recording", "--rule", "Far").stdout.partition("The rule would have matched")[2])

    def test_coverage_counts_a_stored_row(self):
        self.path("t.scn", "# t\n--- program\ntable T = Put .key(k)\nstream S = Get .emit(known: k in T)\n"
                           "--- input\n@1s Put {k: 1}\n@2s Get {k: 1}\n--- expect\n@2s S {known: true}\n")
        assert_names(self.run_program("test", "--coverage", "t.scn").stdout, "t.scn", "4/4")

    def test_fmt_keeps_a_table_a_table(self):
        self.path("rules.vpl", "table   T=Change.key( a,b ).expire( 1d )\n")
        self.run_program("fmt", "rules.vpl")
        self.assertEqual(pathlib.Path(self.path("rules.vpl")).read_text().split(), ["table", "T", "=", "Change", ".key(a,", "b)", ".expire(1d)"])

    def test_a_file_must_exist_and_fit_its_key(self):
        for table, fault in (('file("absent.csv") .key(host)', "absent.csv"), ('file("hosts.csv") .key(name)', "no column `name`"),
                             ('file("hosts.csv")', "no key")):
            self.path("rules.vpl", f"table T = {table}\nstream S = Payment .where(host in T) .emit()\n")
            assert_names(self.run_program("run", "rules.vpl", "events.evt", code=1).stderr, "E241", fault)

    def test_a_file_without_rows_is_reported(self):
        self.path("hosts.csv", "host,site\n")
        assert_names(self.run_program("run", "rules.vpl", "events.evt").stderr, "W231", "hosts.csv", "no rows")
        self.path("hosts.csv", '// exported today\n{"host": "web1", "site": "north"}\n')
        assert_names(self.run_program("run", "rules.vpl", "events.evt", code=1).stderr, "E241", "no valid row", "line 2")


if __name__ == "__main__":
    main()
