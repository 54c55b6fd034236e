"""Backtests and nearest misses over HTTP agree with the commands.   usage: sandbox_analysis_test.py PROGRAM"""
import json

from program import main
from trials_test import Served

HOT = "let limit = 100\nstream Hot = T .where(v > limit) .emit(v: v)\n"
# Each half has a harmless 80 and an incident at 95, so only the limit 90 is always right.
EVENTS = "timestamp,v\n" + "".join(f"2026-03-02T0{hour}:00:00Z,{v}\n" for hour, v in enumerate([80, 95, 10, 10, 95, 80]))
INCIDENTS = "start,end\n2026-03-02T00:50:00Z,2026-03-02T01:10:00Z\n2026-03-02T03:55:00Z,2026-03-02T04:10:00Z\n"
SAMPLE = {"source": HOT, "events": EVENTS, "format": "csv", "event_type": "T"}
BACKTEST = SAMPLE | {"incidents": INCIDENTS, "vary": ["limit=70..110:20"]}


class Analysis(Served):
    def test_a_backtest_chooses_the_separating_threshold(self) -> None:
        done = self.ask("/sandbox/backtest", **BACKTEST)
        self.assert_documented("/sandbox/backtest", done)
        scores = [(each["values"]["limit"], each["later"]["precision"], each["later"]["time_to_alert_s"]) for each in done["combinations"]]
        self.assertEqual(scores, [(90, 1, 300), (70, 0.5, 300), (110, None, None)])
        local = self.run_program("backtest", self.path("hot.vpl", HOT), self.path("events.csv", EVENTS), "--event-type", "T", "--format", "json",
                                 "--incidents", self.path("incidents.csv", INCIDENTS), "--vary", "limit=70..110:20")
        self.assertEqual(done, json.loads(local.stdout))

    def test_options_and_bad_records(self) -> None:
        done = self.ask("/sandbox/backtest", source=HOT + "stream All = T .emit(v: v)\n", rules=["Hot"], split="1970-01-01T00:00:01Z",
                        events="@0s T {v: 1}\n@9s T {v: 1}\n@2s T {v: 101}\n{\n", incidents='{"start": "1970-01-01T00:00:02Z", "end": "1970-01-01T00:00:03Z"}')
        self.assertEqual((done["later"]["events"], done["as_written"]["later"]["alerts"], done["as_written"]["later"]["f1"]), (2, 1, 1))
        self.assertIn("malformed records skipped: 1", "\n".join(done["notes"]))

    def test_invalid_backtests_name_the_fault(self) -> None:
        cases = [({"vary": ["limt=1"]}, "limt"), ({"vary": [1]}, "vary"), ({"vary": ["limit=1..1000000:1"]}, "20,?000"), ({"rules": ["Cold"]}, "Cold"),
                 ({"split": "soon"}, "soon"), ({"incidents": ""}, "incident"), ({"incidents": "start\n2026-03-02\n"}, "end"), ({"events": ""}, "event"),
                 ({"source": f'import "{self.path("hot.vpl", HOT)}"'}, "sandbox")]
        for change, expected in cases:
            with self.subTest(change):
                self.assertRegex(self.ask("/sandbox/backtest", 400, **(BACKTEST | change))["error"], expected)

    def test_the_nearest_miss(self) -> None:
        done = self.ask("/sandbox/whynot", rule="Hot", **SAMPLE)
        self.assert_documented("/sandbox/whynot", done)
        self.assertEqual(done["answer"]["nearest_miss"]["reasons"][0]["found"], "95 is 5 below 100")
        command = ["whynot", self.path("hot.vpl", HOT), "--rule", "Hot", "--events", self.path("events.csv", EVENTS), "--event-type", "T"]
        self.assertEqual(done["answer"], json.loads(self.run_program(*command, "--json").stdout))
        self.assertEqual(done["text"], self.run_program(*command).stdout)


if __name__ == "__main__":
    main()
