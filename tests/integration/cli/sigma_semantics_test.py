"""The statements of docs/reference/sigma.md that pySigma's SQLite back end cannot confirm. JSON serves as YAML."""
import json

from program import Program, main

SYSMON = {"Channel": "Microsoft-Windows-Sysmon/Operational", "EventID": 1}


def rule(search, condition="s", name="r", **source):
    return {"title": name, "name": name, "logsource": source, "detection": {"s": search, "condition": condition}}


def correlation(kind, rules, name="c", **more):
    return {"title": name, "name": name, "correlation": {"type": kind, "rules": rules, "group-by": ["user"], "timespan": "3s"} | more}


class Semantics(Program):
    def alerts(self, documents, events, *options):
        """The seconds of the alerts. An event's second is its index, unless it has `at`."""
        lines = [json.dumps({"timestamp": f"2026-01-01T00:00:{event.get('at', i):02}Z"} | event) + "\n" for i, event in enumerate(events)]
        rules = self.path("rules.yml", "\n---\n".join(map(json.dumps, documents)))
        done = self.run_program("detect", "-r", rules, "-f", "json", self.path("events.jsonl", "".join(lines)), *options)
        return [int(json.loads(line)["timestamp"][17:19]) for line in done.stdout.splitlines()]

    def test_each_test_and_its_negation_divide_the_events(self):
        for search, hits, misses in [
            ({"a": 3}, [3, "3", [1, 3]], [30, None]),
            ({"a": True}, [True, "TRUE"], [False]),
            ({"a|contains": "É"}, ["café"], ["cafe"]),
            ({"a": "*"}, ["", 0], [None]),
            ({"a|exists": True}, [None, ""], []),
            ({"a.b|exists": True}, [{"b": None}], [{}, 1]),
            ({"a.b": "x"}, [{"b": "X"}], ["x", None]),
            ({"a.b": "x"}, [[{"b": "y"}, {"b": "X"}], [1, {"b": ["x"]}], '{"b": "x"}'], [[], ["x"], [{"c": "x"}]]),
            ({"a.b.c": "x"}, [[{"b": [{"c": "x"}]}], {"b.c": "x"}], [[{"b": "x"}]]),
            ({"a.b|gt": 9}, [{"b": 10}, [{"b": 1}, {"b": "10"}]], [[{"b": 9}, {"b": "x"}], []]),
            ({"a|gt": 9}, [10, "9.5"], [9, "x", None]),
            ({"a|cidr": "fe80::/10"}, ["FEBF:0::1"], ["fec0::1", "x"]),
            ({"a|week": 53}, ["2021-01-03T23:00:00Z"], ["2021-01-04T00:00:00Z", "x"]),
            ({"a|hour|lt": 6}, ["2021-01-03 05:59:00"], ["2021-01-03 06:00:00"]),
            (["who?mi"], ["run WHOAMI now", {"b": ["whoami"]}], [{"whoami": 1}]),
            ({"|all": ["one", "two"]}, [["two", "one"]], ["one"]),
        ]:
            with self.subTest(search):
                events = [*({"a": value} for value in hits + misses), {"other": 1}]
                self.assertEqual(self.alerts([rule(search)], events), list(range(len(hits))))
                self.assertEqual(self.alerts([rule(search, "not s")], events), list(range(len(hits), len(events))))

    def test_log_sources(self):
        sources = [SYSMON, SYSMON | {"EventID": 7}, SYSMON | {"Channel": "System"}, {"EventID": 1}, SYSMON | {"Channel": "Linux-Sysmon/Operational"}, {}]
        events = [source | {"Image": "x"} for source in sources]
        for product, expected in [("windows", [0, 3]), ("linux", [3, 4, 5]), ("macos", [3, 5])]:
            self.assertEqual(self.alerts([rule({"Image": "x"}, product=product, category="process_creation")], events), expected, product)

    def test_optional_keys_of_a_log_source(self):
        self.assertEqual(self.alerts([rule({"a": 1}, product="x", description="Needs Sysmon", vendor={"name": "y"})], [{"a": 1}]), [0])
        misspelled = self.path("typo.yml", json.dumps(rule({"a": 1}, product="windows", catagory="dns_query")))
        self.assertIn("`category`", self.run_program("check", misspelled, code=1).stderr)

    def test_registry_event_types(self):
        events = [SYSMON | {"EventID": 12, "a": 1, "EventType": kind} for kind in ("CreateKey", "DeleteKey", "DeleteValue", None)]
        for category, expected in (("registry_add", [0, 3]), ("registry_delete", [1, 2, 3]), ("registry_event", [0, 1, 2, 3])):
            documents = [rule({"a": 1}, product="windows", category=category)]
            self.assertEqual(self.alerts(documents, events), expected, category)
            self.assertEqual(self.alerts(documents, events, "--pipeline", "none"), [0, 1, 2, 3])

    def test_security_4688_beside_sysmon(self):
        source = {"product": "windows", "category": "process_creation"}
        events = [SYSMON | {"Image": "x"}, *({"Channel": "Security", "EventID": number, "NewProcessName": "x"} for number in (4688, 4689))]
        for search, expected in (({"Image": "x"}, [0, 1]), ([{"Image": "x"}, {"Company": "y"}], [0, 1]),
                                 ({"Image": "x", "Company|neq": "y"}, [0]), ({"Image": "x", "Company": None}, [0])):
            self.assertEqual(self.alerts([rule(search, **source)], events), expected, search)
        own = self.path("own.yml", "transformations: [{type: field_name_mapping, mapping: {Program: Image}}]")
        documents = [rule({"Program": "x"}, **source)]
        self.assertEqual(self.alerts(documents, events, "--pipeline", own), [0])
        self.assertEqual(self.alerts(documents, events, "--pipeline", own, "--pipeline", "auto"), [0, 1])
        counted = [rule({"Image": "*"}, **source), correlation("event_count", ["r"], condition={"gte": 2}, **{"group-by": ["Image"]})]
        self.assertEqual(self.alerts(counted, events), [1])

    def test_a_chain_over_simultaneous_events(self):
        documents = [rule({"ok": False}, name="failure"), rule({"ok": True}, name="success"),
                     correlation("event_count", ["failure"], "many", condition={"gte": 2}), correlation("temporal_ordered", ["many", "success"])]
        rows = [(0, "ann", False), (0, "bob", False), (3, "ANN", False), (3, "ann", True), (3, "ann", True), (4, "bob", False), (5, "bob", True),
                (6, "ann", True), (7, "ann", True)]
        self.assertEqual(self.alerts(documents, [{"at": at, "user": user, "ok": ok} for at, user, ok in rows]), [3, 6])

    def test_distinct_pairs_skip_incomplete_events(self):
        documents = [rule({"user": "*"}), correlation("value_count", ["r"], condition={"field": ["a", "b"], "gte": 2})]
        events = [{"a": "x", "b": 1}, {"a": "X", "b": "1"}, {"a": "y"}, {"a": "x", "b": 2}]
        self.assertEqual(self.alerts(documents, [event | {"user": "ann"} for event in events]), [3])


if __name__ == "__main__":
    main()
