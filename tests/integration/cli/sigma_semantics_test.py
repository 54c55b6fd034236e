"""The statements of docs/reference/sigma.md that pySigma's SQLite back end cannot confirm. JSON serves as YAML."""
import json

from program import Program, main

SYSMON = {"Channel": "Microsoft-Windows-Sysmon/Operational", "EventID": 1}


def rule(search, condition="s", name="r", **source):
    return {"title": name, "name": name, "logsource": source, "detection": {"s": search, "condition": condition}}


def correlation(kind, rules, name="c", **more):
    return {"title": name, "name": name, "correlation": {"type": kind, "rules": rules, "group-by": ["user"], "timespan": "3s"} | more}


class Semantics(Program):
    def alerts(self, documents, events):
        """The seconds of the alerts. An event's second is its index, unless it has `at`."""
        lines = [json.dumps({"timestamp": f"2026-01-01T00:00:{event.get('at', i):02}Z"} | event) + "\n" for i, event in enumerate(events)]
        rules = self.path("rules.yml", "\n---\n".join(map(json.dumps, documents)))
        done = self.run_program("detect", "-r", rules, "-f", "json", self.path("events.jsonl", "".join(lines)))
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
