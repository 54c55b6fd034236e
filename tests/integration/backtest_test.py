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
        for part in ("Chosen on the earlier half of the time, of 3 combinations: limit = 80.", "the best 2 of 3", "█",
                     "Reported on the later half: precision 100% (1 of 1 alert), recall 100% (1 of 1 incident), time to alert 1m.", "does no better than"):
            self.assertIn(part, text)

    def test_an_alert_behind_the_split_does_not_decide(self) -> None:
        self.path("incidents.csv", f"start,end\n{at(4)},{at(7)}\n")
        found = self.outcome("--vary", "limit=60,80")
        self.assertIsNone(found["chosen"])
        self.assertIn("across the split", found["notes"][0])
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
        self.assertIn("the column `cause` of the incidents is passed over", found["notes"][0])
        self.assertIn('the key of 1 incident, the first with machine = "b"', found["notes"][1])

    def test_which_alerts_count(self) -> None:
        self.path("rules.vpl", RULES + 'stream Told = Reading .where(value > 80) .alert(message: "hot")\n')
        self.assertEqual(self.outcome()["as_written"]["earlier"]["alerts"], 6)
        found = self.outcome("--rule", "Told", "--vary", "limit=1,2")
        self.assertEqual(found["chosen"]["earlier"]["alerts"], 2)
        self.assertIn("no stream whose alerts count uses `limit`", found["notes"][0])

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
                            "limit=9..1": "ends before it begins", "limit=1..9:0": "above 0", "limit=1,": "a value is missing",
                            "limit=0..1000000000000": "more than 20,000 combinations"}.items():
            with self.subTest(text):
                self.assertIn(cause, self.run_program(*COMMAND, "--vary", text, code=2).stderr)
        self.assertIn("varied twice", self.run_program(*COMMAND, "--vary", "limit=1", "--vary", "limit=2", code=2).stderr)
        self.assertIn("a file that is read", self.run_program(*COMMAND, "--html", "incidents.csv", code=2).stderr)

    def test_failures(self) -> None:
        self.assertIn("these do: Hot", self.run_program(*COMMAND, "--rule", "Cold", code=1).stderr)
        self.assertIn("--split has to lie among the events", self.run_program(*COMMAND, "--split", "2020-01-01", code=1).stderr)
        self.path("rules.vpl", "let size = 2\nstream S = Reading .window(size) .aggregate(n: count()) .emit(n: n)\n")
        self.assertIn("invalid with size = 0", self.run_program(*COMMAND, "--vary", "size=2,0", code=1).stderr)
        for table, cause in {f"from,end\n{at(1)},{at(2)}\n": "no column `start`", "start,end\n": "no incidents", f"start,end\n{at(2)},{at(1)}\n": "before its start",
                             f"start,end\n{at(2)},\n": "lacks its start or its end", f"{INCIDENTS}{at(9)},soon\n": "soon",
                             "start,end\n2020-01-01,2020-01-02\n": "no incident lies in the time of the events"}.items():
            with self.subTest(table):
                self.path("incidents.csv", table)
                self.assertIn(cause, self.run_program(*COMMAND, code=1).stderr)


if __name__ == "__main__":
    main()
