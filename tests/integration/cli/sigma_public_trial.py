"""SigmaHQ's rules load, match their regression cases in every layout, and raise the alerts that pySigma finds.

usage: VARPULIS_SIGMA_RULES=CHECKOUT run.py sigma_public_trial.py PROGRAM
"""
import json
import os
import pathlib
import random
import re

from program import main
from sigma_oracle_test import Oracle
from windows_layouts import SECURITY, SYSMON, Logged, exports, security_4688, xml

HINT = "Hint: set VARPULIS_SIGMA_RULES to a complete, recent checkout of SigmaHQ/sigma"


def regression_events(checkout):
    events = []
    for file in sorted(checkout.glob("regression_data/**/*.json")):
        rest = file.read_text().strip()
        while rest:
            record, end = json.JSONDecoder().raw_decode(rest)
            rest, system = rest[end:].lstrip(), record["Event"]["System"]
            data = record["Event"].get("EventData") or next(iter(record["Event"]["UserData"].values()))
            items = {name: value if isinstance(value, str) else json.dumps(value) for name, value in data.items() if name != "#attributes"}
            event_id = system["EventID"]["#text"] if isinstance(system["EventID"], dict) else system["EventID"]
            events.append(Logged(len(events), event_id, items, system["Provider"]["#attributes"]["Name"], system["Channel"]))
    return events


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

    def alerts_by_file(self, files):
        """Pairs of a rule's file and the time of an event."""
        found = {}
        for name, content in files.items():
            done = self.run_program("detect", "-r", str(self.checkout / "rules/windows"), "-f", "json", self.path(name, content.encode()))
            found[name] = {(row["file"], row["timestamp"]) for row in map(json.loads, done.stdout.split("\n")[:-1])}
        return found

    def test_layouts_raise_the_alerts_of_the_originals(self):
        events = regression_events(self.checkout)
        found = self.alerts_by_file(exports(events) | {"original.xml": "\n".join(map(xml, events))})
        wanted = found.pop("original.xml")
        print(f"{len(events)} events, {len(wanted)} alerts, {len(found)} layouts")
        self.assertGreater(len(wanted), 200)
        # StringInserts has no names, and those of other providers are not built in.
        named = {event.time for event in events if event.provider in (SYSMON, SECURITY)}
        self.assertEqual(*({alert for alert in alerts if alert[1] in named} for alerts in (found.pop("fluent_bit.json"), wanted)))
        for name, alerts in found.items():
            with self.subTest(name):
                self.assertEqual(alerts, wanted)

    def test_4688_raises_the_alerts_of_sysmon(self):
        events = [event for event in regression_events(self.checkout) if (event.provider, event.event_id) == (SYSMON, 1)]
        files = {"sysmon.xml": "\n".join(map(xml, events)), "4688.xml": "\n".join(xml(security_4688(event)) for event in events)}
        wanted, found = ({alert for alert in alerts if "process_creation" in alert[0]} for alerts in self.alerts_by_file(files).values())
        print(f"4688: {len(found)} of {len(wanted)} alerts")
        self.assertEqual(found - wanted, set())
        self.assertGreater(len(found), 100)
        lacking = "|".join(events[0].items.keys() - {"Image", "CommandLine", "ParentImage", "IntegrityLevel"})
        for rule, _ in wanted - found:
            self.assertRegex(pathlib.Path(rule).read_text(), rf"\n[ -]+({lacking})[|:]")

    def test_alerts_equal_those_of_pysigma(self):
        from sigma.pipelines.sysmon import sysmon_pipeline
        from sigma.pipelines.windows import windows_logsource_pipeline

        texts = [file.read_text() for file in self.rules]
        chance, counts = random.Random(4), []
        # This rule only excludes addresses. pySigma reports every unrelated event, which the mappings prevent.
        (exclusion,) = (text for text in texts if "title: Publicly Accessible RDP Service" in text)
        for is_windows in (True, False):
            group = [text for text in texts if ("product: windows" in text) == is_windows and text != exclusion]
            for begin in range(0, len(group), 100):
                counts += self.compare(chance, group[begin:begin + 100], sysmon_pipeline() + windows_logsource_pipeline())
        counts += self.compare(chance, [exclusion], sysmon_pipeline(), "--pipeline", "none")
        print(f"{len(counts)} of {len(texts)} rules compared; {sum(map(bool, counts))} raised {sum(counts)} alerts")
        self.assertGreater(sum(map(bool, counts)), 0.85 * len(texts))


if __name__ == "__main__":
    main()
