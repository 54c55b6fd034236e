"""Every command that takes a program supports SQL or rejects it by name.   usage: sql_commands_test.py PROGRAM"""
import json
import pathlib

from editor import Editor, File
from program import Program, assert_names, main
from sql_dips import CSV, DIP, DIPS, IMPORTER, TICKS
from waiting import wait_until

HOURLY = """WITH dear AS (SELECT * FROM Tick WHERE price > 100)
SELECT COUNT(*) AS n FROM TABLE(TUMBLE(TABLE dear, DESCRIPTOR(ts), INTERVAL '1' HOUR)) GROUP BY window_start, window_end
"""
CHEAP = "CREATE VIEW Dips AS SELECT price AS bottom FROM Tick WHERE price < 20\n"
EVENTS = "--- input\n@1s Tick {price: 17}\n@2s Tick {price: 30}\n--- expect\n@1s Dips {bottom: 17}\n"


class Commands(Program):
    def setUp(self) -> None:
        super().setUp()
        for name, text in (("dips.sql", DIPS), ("main.vpl", IMPORTER), ("hourly.sql", HOURLY), ("t.csv", CSV)):
            self.path(name, text)

    def output(self, command: str, code: int = 0) -> str:
        done = self.run_program(*command.split(), code=code)
        return done.stdout + done.stderr

    def read(self, name: str) -> str:
        return pathlib.Path(self.path(name)).read_text(encoding="utf-8")

    def test_run(self) -> None:
        for words in (["run", "dips.sql"], ["run", "-e", DIPS], ["simulate", "--json", "-p", "dips.sql", "-e"]):
            self.assertEqual(json.loads(self.run_program(*words, "t.csv").stdout), {"event_type": "Dips", "timestamp": TICKS[-1]["ts"]} | DIP)
        assert_names(self.output("run main.vpl t.csv"), "Deep", "17")
        assert_names(self.output("run t.csv dips.sql", 2), "run -f dips.sql t.csv")
        assert_names(self.output("run -e dips.sql t.csv", 1), "file name")
        assert_names(self.output("dips.sql", 2), "varpulis run dips.sql")

    def test_matches_show_their_events(self) -> None:
        for program in ("dips.sql", "main.vpl"):
            assert_names(self.output(f"run {program} t.csv -o timeline"), "DOWN", "529")
            self.output(f"run {program} t.csv --html page.html --report report.html")
            self.assertTrue("DOWN" in self.read("report.html"))
            for part in ("529", "DOWN", "match_count"):
                self.assertTrue(part in self.read("page.html"), part)

    def test_near_misses(self) -> None:
        self.path("dips.sql", DIPS.replace("DOWN+", "DOWN{3}"))
        self.output("run dips.sql t.csv --html page.html")
        for part in ("2 rows as DOWN", "643 is 626 above 17", "DOWN{2}"):
            self.assertTrue(part in self.read("page.html"), part)

    def test_rows_without_events_are_no_timelines(self) -> None:
        for rows in ("ONE ROW PER MATCH PATTERN (A*)", "ALL ROWS PER MATCH WITH UNMATCHED ROWS PATTERN (A+)"):
            self.path("empty.sql", f"SELECT * FROM Tick MATCH_RECOGNIZE (ORDER BY ts MEASURES COUNT(*) AS n {rows} DEFINE A AS price < 20)")
            assert_names(self.output("run empty.sql t.csv -o timeline --html page.html --report report.html"), "4 outputs")

    def test_check_explain_and_plan(self) -> None:
        assert_names(self.output("check dips.sql --partitioning"), "Key:", "symbol")
        self.assertIn("match_recognize", self.output("explain main.vpl"))
        assert_names(self.output("plan dips.sql main.vpl"), "Deep", "new")
        self.path("hop.sql", HOURLY.replace("TUMBLE", "HOP").replace("(ts),", "(ts), INTERVAL '10' MINUTE,"))
        self.assertNotIn("Changed:", self.output("check hop.sql"))
        self.path("dips.sql", DIPS.replace("LAST(DOWN", "NO_SUCH(DOWN"))
        self.assertIn("dips.sql:4:12", self.output("check main.vpl", 1))

    def test_no_fix_inserts_vpl(self) -> None:
        self.path("dips.sql", CHEAP.replace("price <", "prize <"))
        self.path("main.vpl", IMPORTER + "event Tick:\n    price: int\n")
        found = json.loads(self.run_program("check", "main.vpl", "--fix", "--format", "json").stdout)
        self.assertEqual([each["fixes"] for each in found if each["file"] == "dips.sql"], [[]])

    def test_commands_that_need_vpl_reject_sql(self) -> None:
        for command in ("fmt dips.sql", "fmt --check dips.sql", "parse dips.sql", "gen --program dips.sql --count 1"):
            assert_names(self.output(command, 1), "SQL", "Hint")
        self.assertEqual(self.read("dips.sql"), DIPS)

    def test_whynot(self) -> None:
        assert_names(self.output("whynot dips.sql --rule Dips --events t.csv"), "Match", "events 0, 1, 2, 3")
        assert_names(self.output("whynot main.vpl --rule Deep --events t.csv"), "emitted by Deep")
        self.path("main.vpl", IMPORTER + "stream Dear = Tick .where(price > 800) .emit()\n")
        self.assertIn("731", self.output("whynot main.vpl --rule Dear --events t.csv"))

    def test_scenarios(self) -> None:
        self.path("dips.sql", CHEAP)
        self.path("inline.scn", f"--- program\n-- cheap\n{CHEAP}{EVENTS}")
        self.path("file.scn", f"--- program file=dips.sql\n{EVENTS}")
        self.assertIn("2 passed", self.output("test ."))
        for option in ("--coverage", "--mutate"):
            assert_names(self.output(f"test file.scn {option}", 1), "dips.sql", "do not support SQL")
        self.path("format.scn", "--- program file=dips.sql\n--- format\n")
        assert_names(self.output("test format.scn --rewrite", 1), "SQL cannot be formatted")

    def test_coverage_measures_only_the_importing_program(self) -> None:
        self.path("main.scn", "--- program file=main.vpl\n--- input file=t.csv\n--- expect\n")
        self.output("test main.scn --rewrite")
        assert_names(self.output("test . --coverage --lcov lcov"), "dips.sql", "excluded")
        self.assertNotIn(".sql", self.read("lcov"))
        found = json.loads(self.output("test . --coverage --mutate --format json"))
        self.assertEqual(found.pop("excluded_sql"), ["dips.sql"])
        self.assertGreater(min(found["coverage"]["reached"], found["mutations"]["noticed"]), 0)
        self.assertNotIn(".sql", json.dumps(found))

    def test_detect_loads_only_named_and_imported_sql(self) -> None:
        self.path("schema.sql", "CREATE TABLE users (id int);")
        assert_names(self.output("detect -r dips.sql t.csv -f json --provenance"), "Dips", '"positions": [0, 1, 2, 3]')
        found = self.output("detect -r . t.csv -f json")
        assert_names(found, "Deep", "17")
        assert_names(found, "skipped 1 SQL file", "hourly.sql")
        self.assertNotIn("skipped", self.output("detect -r . -r hourly.sql t.csv"))
        header, *lines = CSV.splitlines(keepends=True)
        self.path("a.csv", header + lines[3] + lines[0])
        self.path("b.csv", header + lines[2] + lines[1])
        assert_names(self.output("detect -r dips.sql a.csv b.csv -f json"), "Dips", "17")
        assert_names(self.output("analyze -r dips.sql -b t.csv -e a.csv"), "Dips", "EVADABLE")

    def test_compare(self) -> None:
        self.path("new.sql", DIPS.replace("DOWN+", "DOWN{3,}"))
        found = self.output("compare dips.sql new.sql t.csv", 3)
        for part in ("1 lost", "DOWN{3,}", "529"):
            self.assertIn(part, found)
        self.path("new.sql", HOURLY.replace("100", "600"))
        self.assertIn("1 changed", self.output("compare hourly.sql new.sql t.csv", 3))
        self.path("new.sql", CHEAP)
        self.path("old.vpl", "stream Dips = Tick .where(price < 20) .emit(bottom: price)")
        self.assertIn("1 unchanged", self.output("compare old.vpl new.sql t.csv --event-type Tick"))

    def test_chaos(self) -> None:
        for program in ("dips.sql", "hourly.sql", "main.vpl"):
            self.assertIn("no fixes were tested in SQL", self.output(f"chaos {program} t.csv --fail", 3))

    def test_backtest(self) -> None:
        self.path("incidents.csv", "start,end\n2026-03-02T09:00:00Z,2026-03-02T09:05:00Z\n")
        self.assertIn("1 of 1 alert", self.output("backtest dips.sql t.csv --incidents incidents.csv"))
        found = self.output("backtest main.vpl t.csv --incidents incidents.csv --rule Deep --vary limit=10,20 --format json")
        self.assertEqual([each["later"]["alerts"] for each in json.loads(found.splitlines()[0])["combinations"]], [0, 1])

    def test_watch_reloads_imported_sql(self) -> None:
        self.path("dips.sql", DIPS + "; SELECT 'old' AS version FROM Tick")
        run = self.start("run", "main.vpl", "--watch")
        for tick in TICKS[:3]:
            self.assertIn("old", run.ask(json.dumps(tick)))
        self.path("dips.sql", DIPS + "; SELECT 'new' AS version FROM Tick")
        wait_until(lambda: "new" in run.ask(json.dumps(TICKS[2] | {"symbol": "y"})), "the reload")
        assert_names(run.process.communicate(json.dumps(TICKS[3]) + "\n", timeout=60)[0], "Dips", '"match_count": 4')

    def test_interactive(self) -> None:
        lines = ["SELECT * FROM Tick", ":load dips.sql", "stream S = Tick .emit()", "", ":file t.csv", ":timeline", ":why Dips", ":save saved"]
        found, _ = self.start("interactive").process.communicate("\n".join(lines) + "\n", timeout=60)
        for part in ("SQL cannot be typed", "SQL cannot be edited", "bottom", "529", "Dips did match"):
            self.assertIn(part, found)
        self.assertEqual(self.read("saved.sql"), DIPS)

    def test_mcp(self) -> None:
        server = self.start("mcp")

        def call(tool: str, **arguments: str) -> str:
            return server.ask(json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}))

        self.assertIn("E270", call("validate_vpl", source="SELECT 1 + FROM t"))
        self.assertIn("match_recognize", call("explain", path="main.vpl"))
        self.assertIn("1 passed", call("test", scenario=f"--- program\n{CHEAP}{EVENTS}"))
        self.assertIn("643 is 626 above 17", call("whynot", source=DIPS.replace("DOWN+", "DOWN{3}"), stream="Dips", events_file="t.csv"))

    def test_language_server(self) -> None:
        editor = Editor(self)
        query, importer = File(editor, "dips.sql", DIPS), File(editor, "main.vpl", IMPORTER + "stream TICK = Raw\n")
        self.assertEqual(query.findings(), [])
        self.assertIsNone(query.ask("completion", "DOWN.|price"))
        self.assertIn("SQL", editor.request("textDocument/formatting", textDocument=query.identity)["error"]["message"])
        self.assertEqual([query.text_at(each["range"]) for each in importer.ask("definition", "= D|ips")], ["Dips"])
        for file, place in ((query, "D|ips"), (importer, "= D|ips"), (importer, "T|ICK")):
            response = editor.request("textDocument/rename", textDocument=file.identity, position=file.place(place), newName="Other")
            self.assertIn("SQL", response["error"]["message"])
        self.assertEqual(list(importer.ask("rename", "l|imit", newName="most")["changes"]), [importer.uri])
        query.type("|PATTERN", "WRONG", "PATTERN")
        self.assertEqual([query.text_at(each["range"]) for each in query.findings()], ["WRONG"])


if __name__ == "__main__":
    main()
