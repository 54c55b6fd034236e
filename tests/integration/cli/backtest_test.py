"""`varpulis backtest` as people use it. backtest_oracle_test.py compares its counts with separate runs."""
import gzip
import json
import pathlib
import subprocess
from xml.etree import ElementTree

from program import Program, Row, main

RULES = "let limit = 50\nstream Hot = Reading .where(value > limit) .emit(machine: machine)\n"
# By minute. The earlier half ends at 5. There a limit of 80 is best, while 60 would be in the later half.
VALUES = {0: 70, 1: 75, 2: 90, 3: 95, 4: 10, 5: 10, 6: 70, 7: 85, 8: 10, 9: 10, 10: 10}


def at(minute: int) -> str:
    return f"2026-03-02T10:{minute:02}:00Z"


EVENTS = [json.dumps({"type": "Reading", "timestamp": at(minute), "machine": "a", "value": value}) + "\n" for minute, value in VALUES.items()]
INCIDENTS = f"start,end\n{at(2)},{at(3)}\n{at(6)},{at(8)}\n"
COMMAND = ("backtest", "rules.vpl", "events.jsonl", "--incidents", "incidents.csv")


class Backtest(Program):
    def setUp(self) -> None:
        super().setUp()
        self.path("rules.vpl", RULES)
        self.path("events.jsonl", "".join(EVENTS))
        self.path("incidents.csv", INCIDENTS)

    def outcome(self, *options: str) -> Row:
        found: Row = json.loads(self.run_program(*COMMAND, "--format", "json", *options).stdout)
        return found

    def test_the_choice_is_made_on_the_earlier_half_alone(self) -> None:
        found = self.outcome("--vary", "limit=60..100:20")
        self.assertEqual([each["values"]["limit"] for each in found["combinations"]], [80, 60, 100])
        self.assertEqual(found["later"], {"from": at(5), "to": at(10), "events": 6, "incidents": 1})
        self.assertEqual(found["chosen"]["later"], {"alerts": 1, "hits": 1, "false_alerts": 0, "incidents": 1, "found": 1, "precision": 1, "recall": 1, "f1": 1,
                                                    "time_to_alert_s": 60})
        self.assertEqual((found["as_written"]["values"], found["as_written"]["earlier"]["precision"]), ({"limit": 50}, 0.5))
        text = self.run_program(*COMMAND, "--vary", "limit=60..100:20", "--top", "2").stdout
        for part in ("Chosen on the training set, out of 3 combinations: limit = 80.", "top 2 of 3", "█",
                     "Chosen values on the test set: precision 100% (1 of 1 alert), recall 100% (1 of 1 incident), time to alert 1m.", "perform no better than"):
            self.assertIn(part, text)

    def test_an_alert_behind_the_split_does_not_decide(self) -> None:
        self.path("incidents.csv", f"start,end\n{at(4)},{at(7)}\n")
        found = self.outcome("--vary", "limit=60,80")
        self.assertIsNone(found["chosen"])
        self.assertIn("spanning the split", found["notes"][0])
        self.assertEqual(self.outcome("--vary", "limit=80,60", "--split", at(8))["chosen"]["values"], {"limit": 60})

    def test_values(self) -> None:
        self.path("rules.vpl", 'let x = 1.0\nlet d = 1m\nlet s = "a"\nstream S = Reading .where(value > x and machine == s) .throttle(d) .emit()\n')
        cases: dict[str, list[object]] = {"x=0.1..0.3:0.1": [0.1, 0.2, 0.3], "x=-1..1, 1.0,7": [-1, 0, 1, 7],
                                          "d=30s..2m:45s,1.5h": ["30s", "75s", "2m", "90m"], 's=b,"c,d"': ["b", "c,d"]}
        for text, expected in cases.items():
            with self.subTest(text):
                self.assertCountEqual([each["values"][text[0]] for each in self.outcome("--vary", text)["combinations"]], expected)

    def test_keys_and_remarks(self) -> None:
        self.path("incidents.csv", f"start,end,machine,cause\n{at(2)},{at(3)},b,fan\n{at(6)},{at(8)},,belt\n")
        found = self.outcome()
        self.assertEqual([found["as_written"][half]["hits"] for half in ("earlier", "later")], [0, 2])
        self.assertIn("incident column `cause` is ignored", found["notes"][0])
        self.assertIn('the key of 1 incident, the first with machine = "b"', found["notes"][1])

    def test_which_alerts_count(self) -> None:
        self.path("rules.vpl", RULES + 'stream Told = Reading .where(value > 80) .alert(message: "hot")\n')
        self.assertEqual(self.outcome()["as_written"]["earlier"]["alerts"], 6)
        found = self.outcome("--rule", "Told", "--vary", "limit=1,2")
        self.assertEqual(found["chosen"]["earlier"]["alerts"], 2)
        self.assertIn("varying `limit` has no effect: no scored stream uses", found["notes"][0])

    def test_files_as_they_come(self) -> None:
        expected = self.outcome("--vary", "limit=60,80")
        self.path("incidents.csv", "\ufeffStart;End\r\n2026-03-02 11:02;2026-03-02 11:03\r\n2026-03-02 11:06;2026-03-02 11:08\r\n")
        self.path("odd.jsonl.gz", gzip.compress("".join(EVENTS[1::2]).encode()))
        options = ["--incidents", "incidents.csv", "--vary", "limit=60,80", "--format", "json", "--time-zone", "Europe/Copenhagen"]
        done = subprocess.run([self.program, "backtest", "rules.vpl", "odd.jsonl.gz", "-", *options], input="".join(EVENTS[::-2]), capture_output=True, text=True,
                              cwd=self.folder.name, timeout=60, check=True)
        self.assertEqual(json.loads(done.stdout), expected)

    def test_page(self) -> None:
        self.path("rules.vpl", 'let name = "a"\n' + RULES.replace("value > limit", "value > limit and machine == name"))
        self.run_program(*COMMAND, "--vary", "limit=60..100:20", "--vary", "name=a,<script>&", "--html", "page.html")
        page = ElementTree.fromstring(pathlib.Path(self.path("page.html")).read_text())
        rows = [[cell.text or "" for cell in row] for row in page.iterfind(".//{*}tbody/{*}tr")]
        self.assertEqual(len(rows), 7)
        self.assertEqual(rows[1], ["chosen", "80", '"a"', "2", "100%", "100%", "0s", "100%", "1", "100%", "100%", "1m", "100%"])
        self.assertEqual(rows[-1][2], '"<script>&"')
        self.assertEqual(len(page.findall(".//{*}figure")), 6)

    def test_wrong_usage(self) -> None:
        for text, cause in {"limt=1": "did you mean `limit`", "hold=1m": "no constant `hold`", "limit": "expected NAME=VALUES", "limit=5m": "expected a number",
                            "limit=9..1": "ends before it starts", "limit=1..9:0": "step is zero or negative", "limit=1,": "contains an empty value",
                            "limit=0..1000000000000": "more than 20,000 combinations"}.items():
            with self.subTest(text):
                self.assertIn(cause, self.run_program(*COMMAND, "--vary", text, code=2).stderr)
        self.assertIn("more than one --vary option", self.run_program(*COMMAND, "--vary", "limit=1", "--vary", "limit=2", code=2).stderr)
        self.assertIn("which this command already reads", self.run_program(*COMMAND, "--html", "incidents.csv", code=2).stderr)

    def test_failures(self) -> None:
        self.assertIn("use one of Hot", self.run_program(*COMMAND, "--rule", "Cold", code=1).stderr)
        self.assertIn("--split must be within the time range of the events", self.run_program(*COMMAND, "--split", "2020-01-01", code=1).stderr)
        self.path("rules.vpl", "let size = 2\nstream S = Reading .window(size) .aggregate(n: count()) .emit(n: n)\n")
        self.assertIn("invalid with size = 0", self.run_program(*COMMAND, "--vary", "size=2,0", code=1).stderr)
        for table, cause in {f"from,end\n{at(1)},{at(2)}\n": "missing column `start`", "start,end\n": "no incidents", f"start,end\n{at(2)},{at(1)}\n": "before its start",
                             f"start,end\n{at(2)},\n": "is missing its start or end time", f"{INCIDENTS}{at(9)},soon\n": "soon",
                             "start,end\n2020-01-01,2020-01-02\n": "no incident overlaps the time range of the events"}.items():
            with self.subTest(table):
                self.path("incidents.csv", table)
                self.assertIn(cause, self.run_program(*COMMAND, code=1).stderr)


class Times(Program):
    """How the times of incidents and of the split are read, and when alerts are raised."""
    HOT = "stream Hot = Reading .where(value > 90) .emit(value: value)\n"

    def backtest(self, rules: str, times: list[str], incidents: str, *options: str, code: int = 0) -> subprocess.CompletedProcess[str]:
        """A time that ends in `!` is that of a hot reading."""
        self.path("rules.vpl", rules)
        self.path("Reading.csv", "timestamp,value\n" + "".join(f"{time.rstrip('!')},{95 if time.endswith('!') else 20}\n" for time in times))
        self.path("incidents.csv", "start,end\n" + incidents + "\n")
        return self.run_program("backtest", "rules.vpl", "Reading.csv", "--incidents", "incidents.csv", "--format", "json", *options, code=code)

    def totals(self, done: subprocess.CompletedProcess[str]) -> list[int]:
        scores = json.loads(done.stdout)["as_written"]
        return [scores["earlier"][name] + scores["later"][name] for name in ("alerts", "hits")]

    def test_incidents_and_split_follow_the_date_order_of_the_events(self) -> None:
        times = ["05/01/2026 08:00", "05/06/2026 08:00!", "05/20/2026 08:00", "06/07/2026 08:00"]
        for name, rules, options in (("sampled", self.HOT, []), ("format", self.HOT, ["--time-format", "%m/%d/%Y %H:%M"]),
                                     ("declared", 'event Reading @time(format: "%m/%d/%Y %H:%M") { value: int }\n' + self.HOT, [])):
            for incident in ("05/06/2026 07:00,05/06/2026 09:00", "05/06/2026,05/06/2026", "05/06/2026 07:00:00,05/06/2026 09:00:00"):
                with self.subTest(name, incident=incident):
                    done = self.backtest(rules, times, incident, "--split", "05/10/2026", *options)
                    self.assertEqual((self.totals(done), json.loads(done.stdout)["later"]["from"], done.stderr), ([1, 1], "2026-05-10T00:00:00Z", ""))

    def test_what_the_events_do_not_settle_is_reported(self) -> None:
        month_first, iso = ["05/01/2026 08:00", "05/06/2026 08:00!", "05/20/2026 08:00"], ["2026-05-01", "2026-05-06T08:00:00Z!", "2026-07-01"]
        for times, incident, warning in ((month_first, "06/05/2026,13/05/2026", "dates are read day first because of `13/05/2026`"),
                                         (iso, "06/05/2026,06/05/2026", "`06/05/2026` is ambiguous and is read day first"),
                                         (iso, "05/06/2026,05/13/2026", "")):
            with self.subTest(incident):
                done = self.backtest(self.HOT, times, incident)
                self.assertEqual(self.totals(done), [1, 1])
                self.assertTrue(warning in done.stderr if warning else done.stderr == "", done.stderr)
        rules = 'event Reading @time(zone: "Asia/Tokyo") { value: int }\n' + self.HOT
        done = self.backtest(rules, iso, "2026-05-06,2026-05-06", "--time-zone", "Europe/Rome")
        self.assertIn("is read as 2026-05-05T22:00:00Z, but could also be 2026-05-05T15:00:00Z", done.stderr)

    def test_a_date_is_a_whole_day_in_the_zone_of_the_events(self) -> None:
        # In Rome 29 March 2026 has 23 hours, and 25 October has 25.
        times = ["2026-03-28 23:59:59!", "2026-03-29 00:00:00!", "2026-03-29 23:59:59.999!", "2026-03-30 00:00:00!", "2026-10-25 23:59:59!", "2026-10-26 00:00:00!"]
        declared = 'event Reading @time(zone: "Europe/Rome") { value: int }\nevent Unused @time(zone: "Asia/Tokyo") { value: int }\n'
        for rules, options in ((self.HOT, ["--time-zone", "Europe/Rome"]), (declared + self.HOT, [])):
            for incidents in ("2026-03-29,2026-03-29\n2026-10-25,2026-10-25", "20260329,20260329\n25.10.2026,25 Oct 2026"):
                with self.subTest(options=options, incidents=incidents):
                    done = self.backtest(rules, times, incidents, "--split", "2026-07-01", *options)
                    self.assertEqual((self.totals(done), json.loads(done.stdout)["later"]["from"], done.stderr), ([6, 3], "2026-06-30T22:00:00Z", ""))
        done = self.backtest(self.HOT, times, "2026-03-28 12:00,2026-03-29 00:00", "--time-zone", "Europe/Rome", "--split", "2026-07-01T00:00:00Z")
        self.assertEqual((self.totals(done), json.loads(done.stdout)["later"]["from"]), ([6, 2], "2026-07-01T00:00:00Z"))

    def test_other_notations(self) -> None:
        for times, incident, split, expected, options in (
                (["100", "200!", "400"], "150,250", "300", "1970-01-01T00:05:00Z", ["--time-unit", "s"]),
                (["010526 0800", "060526 0800!", "200526 0800"], "060526,060526", "100526 1200", "2026-05-10T12:00:00Z", ["--time-format", "%d%m%y %H%M"]),
                (["46143.25", "46148.5!", "46160.25"], "46148,46148", "46150.5", "2026-05-08T12:00:00Z", ["--time-format", "excel"]),
                (["2019-12-30", "2019-12-31T08:00:00Z!", "2020-01-09"], "Dec 31 07:00:00,Jan  1 09:00:00", "Jan 5 00:00:00", "2020-01-05T00:00:00Z", [])):
            with self.subTest(incident):
                done = self.backtest(self.HOT, times, incident, "--split", split, *options)
                self.assertEqual((self.totals(done), json.loads(done.stdout)["later"]["from"]), ([1, 1], expected))
        self.assertIn("invalid --split time `soon`", self.backtest(self.HOT, ["1", "9"], "1,2", "--split", "soon", code=2).stderr)
        self.assertIn("cannot read the end `soon` of incident 2", self.backtest(self.HOT, ["1", "9"], "1,2\n3,soon", code=1).stderr)

    def test_the_time_to_alert_runs_until_the_window_closes(self) -> None:
        # The next event comes long after the first window has closed, and the input ends inside the second one.
        times = [at(0), at(2) + "!", at(3) + "!", at(25), at(40), at(42) + "!", at(43) + "!"]
        hot = "let size = 10m\nstream S = Reading .where(value > 90) "
        for rule, minutes in {".window(size, align: true) .aggregate(n: count()) .emit(n: n)": 9,
                              ".window(size) .aggregate(n: count()) .emit(n: n)": 11,
                              '.window(size) .aggregate(n: count()) .alert(message: "hot")': 11,
                              '.window(size) .alert(message: "hot")': 11,
                              ".window(session: size) .aggregate(n: count()) .emit(n: n)": 12,
                              ".window(size, sliding: 5m) .aggregate(n: count()) .where(n > 1) .emit(n: n)": 6,
                              ".window(2) .aggregate(n: count()) .emit(n: n)": 2,
                              ".watermark(out_of_order: 2m) .window(size) .aggregate(n: count()) .emit(n: n)": 11,
                              ".watermark(out_of_order: size / 5) .window(size) .aggregate(n: count()) .emit(n: n)": 11,
                              ".window(size) .aggregate(n: count())\nstream T = S .window(5m, align: true) .aggregate(n: sum(n)) .emit(n: n)": 11}.items():
            with self.subTest(rule):
                found = json.loads(self.backtest(hot + rule + "\n", times, f"{at(1)},{at(4)}\n{at(41)},{at(44)}", "--vary", "size=10m").stdout)
                scores = [found[which][half] for which in ("as_written", "chosen") for half in ("earlier", "later")]
                self.assertEqual([(each["found"], each["time_to_alert_s"]) for each in scores], [(1, minutes * 60)] * 4)

    def test_an_alert_of_the_later_half_does_not_shorten_an_earlier_time_to_alert(self) -> None:
        rules = self.HOT + "stream Cool = Reading .where(value < 90) .window(30m) .aggregate(n: count()) .where(n > 1) .emit(n: n)\n"
        done = self.backtest(rules, [at(0), at(2), at(20) + "!", at(50)], f"{at(1)},{at(45)}", "--split", at(10))
        self.assertEqual(json.loads(done.stdout)["as_written"]["earlier"]["time_to_alert_s"], 29 * 60)


if __name__ == "__main__":
    main()
