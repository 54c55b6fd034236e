"""The analysis functions agree with their commands, and the examples of the manual run."""
import datetime as dt
import json
import pathlib
import re

import pandas as pd
import polars as pl
import varpulis
from api import Api
from program import Program, main

ROOT = pathlib.Path(__file__).resolve().parents[2]
RULE, READINGS, INCIDENTS = (str(ROOT / "examples/overheating" / name) for name in ("hot.vpl", "readings.csv", "incidents.csv"))


class Analysis(Program):
    def test_explain(self):
        for subject in (RULE, "E030"):
            self.assertEqual(str(varpulis.explain(subject)), self.run_program("explain", subject).stdout)
        self.assertRaises(varpulis.CompileError, varpulis.explain, "stream S =")

    def test_backtest_of_any_input(self):
        expected = json.loads(self.run_program("backtest", RULE, READINGS, "--event-type=Reading", f"--incidents={INCIDENTS}",
                                               "--vary=limit=80,90", "--vary=hold=5m", "--format=json").stdout)
        frame = pd.read_csv(READINGS, parse_dates=["timestamp"])
        for data in (READINGS, frame, pl.DataFrame(frame), frame.to_dict("records")):
            scores = varpulis.backtest(RULE, data, pd.read_csv(INCIDENTS, parse_dates=["start", "end"]), event_type="Reading",
                                       vary={"limit": [80, 90], "hold": [dt.timedelta(minutes=5)]})
            self.assertEqual(scores.details, expected)
        self.assertEqual(scores.best["test_f1"], expected["chosen"]["later"]["f1"])
        self.assertEqual((scores.baseline["limit"], len(scores.combinations.to_polars())), (100, 2))

    def test_whynot_and_compare_with_several_types(self):
        rule = "stream S = A as a -> B as b .within(1m) .emit(v: b.v)"
        data = {"A": pd.DataFrame({"ts": pd.to_datetime(["2026-03-02 09:00"])}), "B": [{"ts": "2026-03-02T09:01:30Z", "v": 7}]}
        why = varpulis.whynot(rule, data, "S", time="ts")
        self.assertEqual(why.partial_matches.to_pandas()["end"].tolist(), ["expired"])
        self.assertIn(why.changes[0]["change"], str(why))
        difference = varpulis.compare(rule, rule.replace("1m", "2m"), data, time="ts")
        self.assertEqual((difference.gained.to_arrow()["v"].to_pylist(), difference.lost, difference.changed), ([7], [], []))
        self.assertRaisesRegex(varpulis.InputError, "Unknown", varpulis.whynot, rule, data, "Unknown")

    def test_the_examples_of_the_manual(self):
        api = Api(self, key="choose-a-long-one")
        for page in ("README.md", "docs/guide/python.md"):
            blocks = re.findall(r"```python\n(.*?)```", (ROOT / page).read_text(), re.DOTALL)
            self.assertTrue(blocks)
            exec("\n".join(blocks).replace("http://127.0.0.1:9000", api.url), {})  # noqa: S102


if __name__ == "__main__":
    main()
