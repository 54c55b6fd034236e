"""Which Sigma rules could apply, in detect, run and health.   usage: sigma_coverage_test.py PROGRAM"""
import json
import random
import time

from api import Api
from program import Program, assert_names, main, read_until
from sigma_semantics_test import SYSMON, correlation, rule
from waiting import wait_until

PROCESS = {"product": "windows", "category": "process_creation"}
SECURITY = {"Channel": "Security", "EventID": 4688, "NewProcessName": "a.exe"}


class Rules(Program):
    def write(self, documents, events=()):
        self.path("rules.yml", "\n---\n".join(map(json.dumps, documents)))
        self.path("events.jsonl", "".join(json.dumps({"timestamp": "2026-01-01T00:00:00Z"} | event) + "\n" for event in events))

    def summary(self, documents, events, *options):
        self.write(documents, events)
        return json.loads(self.run_program("run", "rules.yml", "events.jsonl", "--stats=json", *options).stderr.splitlines()[-1])

    def gaps(self, documents, events):
        return {gap["reason"]: [each["name"] for each in gap["missing"]] for gap in self.summary(documents, events)["coverage"]["gaps"]}


class Files(Rules):
    def test_no_applicable_rule_is_a_warning_and_fails_with_strict(self):
        grouped = [rule({"action": "export"}), correlation("event_count", ["r"], condition={"gte": 3}, **{"group-by": ["AccountName"]})]
        for documents, cause in (([rule({"ActionName": "export"}, product="vault")], "ActionName"), (grouped, "AccountName"),
                                 ([rule({"Image": "a"}, **PROCESS)], "log source never occurred: windows/process_creation")):
            self.write(documents, [{"action": "export"}, {"action": "read", "AccountName": "ann"}])
            for command in (("detect", "-r"), ("run",)):
                with self.subTest(cause=cause, command=command):
                    said = self.run_program(*command, "rules.yml", "events.jsonl").stderr
                    assert_names(said, "warning", cause, "--pipeline")
                    self.assertIn("0 of 1 rule could apply", said)
                    assert_names(self.run_program(*command, "rules.yml", "events.jsonl", "--strict", code=1).stderr, "Error", cause)

    def test_one_applicable_rule_is_enough_for_strict(self):
        self.write([rule({"a": 1}), rule({"b": 1}, name="other")], [{"a": 2}])
        said = self.run_program("detect", "-r", "rules.yml", "events.jsonl", "--strict").stderr
        self.assertIn("1 of 2 rules could apply", said)
        self.assertNotIn("warning", said)

    def test_only_necessary_fields_count(self):
        for search, condition, missing in (([{"a": 1}, {"b": 1}], "s", []), ({"a": 1, "b": 1}, "s", ["b"]), ([{"b": 1}, {"c": 1}], "s", ["b", "c"]),
                                           ({"b": 1}, "not s", []), ({"b": None}, "s", []), (["word"], "s", []), ({"blank": "x"}, "s", ["blank"]),
                                           ({"blank": ""}, "s", []), ({"rule_needs": 1}, "s", [])):
            with self.subTest(search):
                self.assertEqual(self.gaps([rule(search, condition)], [{"a": 2, "blank": "", "rule_needs": 2}]).get("tested_fields", []), missing)

    def test_fields_of_other_log_sources_do_not_count(self):
        self.assertEqual(self.gaps([rule({"Company": "x"}, **PROCESS)], [SYSMON, SYSMON | {"EventID": 7, "Company": "x"}]), {"tested_fields": ["Company"]})

    def test_an_exclusion_that_the_layout_cannot_decide(self):
        documents = [rule({"Image": "b.exe", "Company|neq": "x"}, **PROCESS)]
        (name,) = self.gaps(documents, [SECURITY])["tested_fields"]
        assert_names(name, "Company", "4688")
        self.assertEqual(self.gaps(documents, [SECURITY, SYSMON]), {})

    def test_a_sequence_needs_all_of_its_rules_and_a_count_any(self):
        rules, events = [rule({"a": 1}), rule({"b": 1}, name="q")], [{"a": 1, "user": "ann"}]
        self.assertEqual(self.gaps([*rules, correlation("temporal_ordered", ["r", "q"])], events), {"tested_fields": ["b"]})
        self.assertEqual(self.gaps([*rules, correlation("event_count", ["r", "q"], condition={"gte": 2})], events), {})

    def test_rules_that_alert_are_applicable(self):
        chance = random.Random(5)
        tests = [("", "x"), ("", ""), ("", None), ("", "*"), ("|re", "^$"), ("|exists", True), ("|exists", False), ("|neq", "x"), ("|gt", 0)]

        def search():
            return {field + modifier: value for field, (modifier, value) in zip(chance.sample("abcde", 2), chance.choices(tests, k=2), strict=True)}

        documents = {f"SigmaR{i}": rule([search(), search()], chance.choice(["s", "not s"]), name=f"r{i}") for i in range(300)}
        events = [{"a": "x", "b": "", "c": None, "d": 1}]
        first = self.summary(documents.values(), events)
        alerting = [documents[stream["name"]] for stream in first["streams"] if stream["outputs"]]
        self.assertLess(first["coverage"]["applicable"], len(documents))
        self.assertEqual(self.summary(alerting, events)["coverage"]["applicable"], len(alerting))

    def test_the_matching_mapping_is_suggested(self):
        for event, name in ((SECURITY, "4688"), ({"decoder": {"name": "windows_eventchannel"}}, "Wazuh"),
                            ({"method": "GET", "status": 200, "size": 1}, "web_access")):
            self.write([rule({"Image": "a.exe"}, **PROCESS)], [event])
            assert_names(self.run_program("detect", "-r", "rules.yml", "events.jsonl", "--pipeline", "none").stderr, "warning", "--pipeline auto", name)

    def test_batches_and_threads_do_not_change_the_report(self):
        documents, events = [rule({name: 1}, name=name) for name in "abc"], [{"a": 2}] * 500 + [{"b": 2}]
        for options in ((), ("--batch-size", "1"), ("--workers", "3")):
            self.assertEqual(self.summary(documents, events, *options)["coverage"]["applicable"], 2)


class Live(Rules):
    def test_run_warns_before_the_input_ends(self):
        self.write([rule({"ActionName": "export"})])
        live = self.start("run", "rules.yml")
        print('{"action": 1}', file=live.process.stdin, flush=True)
        read_until(live.process.stderr, "translated")
        for _ in range(8):
            time.sleep(1)
            print('{"action": 1}', file=live.process.stdin, flush=True)
        self.assertIn("ActionName", read_until(live.process.stderr, "warning: so far"))

    def test_health(self):
        self.write([rule({"a": 1}), correlation("event_count", ["r"], condition={"gte": 9}), rule({"a": 5}, name="q")])
        api = Api(self, key="a-key-for-the-sigma-tests")
        remote = ("--server", api.url, "--api-key", api.key)
        self.run_program("deploy", "rules.yml", *remote)

        def state():
            pipeline = api.call("GET", "/api/v1/overview/rules").json["program"]
            return pipeline.get("coverage", {}).get("applicable"), [each["cause"]["code"] for each in pipeline["issues"] if each["level"] == "warning"]

        self.assertEqual(state(), (None, []))
        for fields, expected in (({"b": 1}, (0, ["no_rule_applies"])), ({"a": 1}, (1, ["rule_fields_missing"])), ({"a": 1, "user": "ann"}, (2, []))):
            self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/events", {"event_type": "SigmaEvent", "fields": fields}).status, 200)
            wait_until(lambda expected=expected: state() == expected, f"the health is {expected}")
            self.assertIn(f"{expected[0]} of 2 rules could apply", self.run_program("status", *remote).stdout)


if __name__ == "__main__":
    main()
