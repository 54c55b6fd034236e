"""SigmaHQ's rules load and match their regression cases. VARPULIS_SIGMA_RULES names a checkout of SigmaHQ/sigma."""
import json
import os
import pathlib
import re

from program import Program, main


class Public(Program):
    def setUp(self):
        super().setUp()
        if "VARPULIS_SIGMA_RULES" not in os.environ:
            self.skipTest("VARPULIS_SIGMA_RULES is not set")
        self.checkout = pathlib.Path(os.environ["VARPULIS_SIGMA_RULES"])

    def test_97_percent_translate_and_compile(self):
        rules = self.checkout / "rules"
        self.run_program("import", "sigma", str(rules), "--output", "out")
        self.run_program("detect", "-r", "out", self.path("events.jsonl", '{"EventID": 1}\n'))
        loaded, total = len(list(pathlib.Path(self.path("out")).rglob("*.vpl"))), len(list(rules.rglob("*.yml")))
        print(f"{loaded} of {total} rules")
        self.assertGreaterEqual(loaded, 0.97 * total)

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


if __name__ == "__main__":
    main()
