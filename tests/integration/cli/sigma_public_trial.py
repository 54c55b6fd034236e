"""SigmaHQ's rules load, match their regression cases, and raise the alerts that pySigma finds.

usage: VARPULIS_SIGMA_RULES=CHECKOUT run.py sigma_public_trial.py PROGRAM
"""
import json
import os
import pathlib
import random
import re

from program import main
from sigma_oracle_test import Oracle

HINT = "Hint: set VARPULIS_SIGMA_RULES to a complete, recent checkout of SigmaHQ/sigma"


class Public(Oracle):
    def setUp(self):
        super().setUp()
        if not os.environ.get("VARPULIS_SIGMA_RULES"):
            self.fail(f"no rules specified. {HINT}")
        self.checkout = pathlib.Path(os.environ["VARPULIS_SIGMA_RULES"]).resolve()
        self.rules = sorted(self.checkout.glob("rules/**/*.yml"))
        if len(self.rules) < 3000:
            self.fail(f"{self.checkout}/rules has only {len(self.rules)} rules. {HINT}")

    def test_all_rules_load(self):
        events = self.path("events.jsonl", '{"EventID": 1}\n')
        for command in (["detect", "-r"], ["run"]):
            with self.subTest(command[0]):
                done = self.run_program(*command, str(self.checkout / "rules"), events)
                self.assertIn(f"Sigma: {len(self.rules)} rules translated, 0 not translated", done.stderr)

    def test_all_rules_are_imported_and_compile(self):
        done = self.run_program("import", "sigma", str(self.checkout / "rules"), "--output", "out")
        self.assertEqual(len(list(pathlib.Path(self.path("out")).rglob("*.vpl"))), len(self.rules), done.stderr)
        self.run_program("detect", "-r", "out", self.path("events.jsonl", '{"EventID": 1}\n'))

    def test_regression_cases_match(self):
        cases = {".evtx": 0, ".json": 0}
        for rule in sorted(self.checkout.glob("rules*/**/*.yml")):
            members = dict(re.findall(r"^(id|regression_tests_path): *(\S+)", rule.read_text(), re.MULTILINE))
            if "regression_tests_path" not in members:
                continue
            logs = [log for log in sorted((self.checkout / members["regression_tests_path"]).parent.iterdir()) if log.suffix in cases]
            self.assertTrue(logs, rule)
            for log in logs:
                cases[log.suffix] += 1
                with self.subTest(str(log)):
                    done = self.run_program("detect", "-r", str(rule), "-f", "json", str(log))
                    self.assertEqual({json.loads(line)["id"] for line in done.stdout.split("\n")[:-1]}, {members["id"]}, done.stderr)
        print(cases)
        self.assertGreater(min(cases.values()), 100)

    def test_alerts_equal_those_of_pysigma(self):
        from sigma.pipelines.sysmon import sysmon_pipeline
        from sigma.pipelines.windows import windows_logsource_pipeline

        texts = [file.read_text() for file in self.rules]
        chance, counts = random.Random(4), []
        for is_windows in (True, False):
            group = [text for text in texts if ("product: windows" in text) == is_windows]
            for begin in range(0, len(group), 100):
                counts += self.compare(chance, group[begin:begin + 100], sysmon_pipeline() + windows_logsource_pipeline())
        print(f"{len(counts)} of {len(texts)} rules compared; {sum(map(bool, counts))} raised {sum(counts)} alerts")
        self.assertGreater(sum(map(bool, counts)), 0.85 * len(texts))


if __name__ == "__main__":
    main()
