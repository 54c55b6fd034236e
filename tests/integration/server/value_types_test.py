"""The API names the fields that hold times and durations, and the sandbox previews the alerts that a deployment stores.

usage: value_types_test.py PROGRAM"""
import json
from typing import Any

from program import Program, Row, main
from reference import Reference
from table_server import START, TableServer, at, event
from waiting import wait_until

NS = 1_000_000_000
STOPS = """stream Stops = Stop as a -> Go as b .partition_by(machine) .within(1h) .alert(message: "stopped at {a.timestamp}")
    .emit(machine: a.machine, since: a.timestamp, took: b.timestamp - a.timestamp, serial: 1798968420000000000)
"""
TYPES = {"since": "time", "took": "duration"}
EVENTS = [event(0, "Stop", machine="press", v=1), event(5, "Stop", machine="pump", v=2),
          event(90, "Go", machine="press", v=3), event(95, "Go", machine="pump", v=4)]
RESTARTS = ("SELECT * FROM Stop MATCH_RECOGNIZE (ORDER BY `timestamp` MEASURES A.`timestamp` AS since, "
            "A.`timestamp` - B.`timestamp` AS gap PATTERN (A B) WITHIN INTERVAL '1' HOUR DEFINE A AS v > 0)")


def ns(seconds: int) -> int:
    return (int(START.timestamp()) + seconds) * NS


def lines(events: list[Row]) -> str:
    return "".join(json.dumps({"event_type": each["event_type"], "timestamp": each["timestamp"], **each["fields"]}) + "\n" for each in events)


class Served(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = TableServer(self)

    def ask(self, method: str, path: str, body: Any = None) -> Any:
        answer = self.api.call(method, "/api/v1" + path, body)
        self.assertEqual(answer.status, 200, answer)
        return answer.json

    def preview(self, source: str, events: list[Row], **options: Any) -> Any:
        run = self.ask("POST", "/sandbox/run", {"source": source, "events": lines(events), **options})
        self.assertTrue(run["ok"], run)
        return run

    def stored(self, count: int, pipeline: str) -> list[Row]:
        """The oldest first."""
        def listed() -> list[Row]:
            return list(self.ask("GET", f"/alerts?pipeline={pipeline}")["alerts"])[::-1]
        wait_until(lambda: len(listed()) >= count, "the alerts")
        return listed()


class Sandbox(Served):
    def test_results(self) -> None:
        run = self.preview(STOPS, EVENTS)
        first = run["results"][0]
        self.assertEqual(first["fields"], {"machine": "press", "since": ns(0), "took": 90 * NS, "serial": 1798968420000000000})
        self.assertEqual((first["types"], first["since"], run["stored_alerts"][0]["types"]), (TYPES, ns(0), TYPES))
        self.assertIn(at(0), run["alerts"][0]["message"])
        reference = Reference(self.api.url)
        shape = next(route.answer for route in reference.routes if route.path == "/api/v1/sandbox/run")
        assert shape is not None
        self.assertEqual(list(reference.complaints(run, shape)), [])

    def test_each_row_has_the_types_of_its_values(self) -> None:
        source = "stream S = Stop .emit(x: if v == 1 then timestamp else v, all: [timestamp, null], mixed: [timestamp, v])"
        self.assertEqual([each["types"] for each in self.preview(source, EVENTS)["results"]], [{"x": "time", "all": "time"}, {"all": "time"}])
        self.assertNotIn("types", self.preview("stream S = Stop .emit(v: v)", EVENTS)["results"][0])
        negative = self.preview(RESTARTS, EVENTS)["results"][0]
        self.assertEqual((negative["gap"], negative["types"]), (-5 * NS, {"since": "time", "gap": "duration"}))

    def test_a_field_named_types_keeps_its_place(self) -> None:
        first = self.preview("stream S = Stop .emit(types: v, at: timestamp)", EVENTS)["results"][0]
        self.assertEqual((first["types"], first["_types"]), (1, {"at": "time"}))
        first = self.preview("stream S = Stop .emit(types: v, _types: 7, at: timestamp)", EVENTS)["results"][0]
        self.assertEqual((first["types"], first["_types"]), (1, 7))

    def test_comparison(self) -> None:
        body = {"old_source": STOPS, "source": STOPS.replace("since: a.", "since: b."), "events": lines(EVENTS)}
        changed = self.ask("POST", "/sandbox/compare", body)["changed"][0]
        self.assertEqual((changed["types"], changed["before"]["types"]), (TYPES, TYPES))
        self.assertEqual(changed["values"], [{"name": "since", "old": ns(0), "new": ns(90), "type": "time"}])

    def test_long_lists(self) -> None:
        body = {"source": "stream S = T .emit(v: v, at: timestamp)", "events": "T {v: 1}\n" * 100_001, "limit": 100_000}
        run = self.ask("POST", "/sandbox/run", body)
        self.assertEqual((len(run["results"]), run["result_count"], run["truncated"]), (100_000, 100_001, True))
        self.assertIn("limit", self.api.call("POST", "/api/v1/sandbox/run", body | {"limit": 100_001}).json["error"])

    def test_byte_limits(self) -> None:
        source = f'stream S = T .alert(message: "{"m" * 1000}") .emit(text: "{"x" * 10_000}")'
        for limit, megabytes in ((10_000, 4), (10_001, 24)):
            run = self.ask("POST", "/sandbox/run", {"source": source, "events": "T {}\n" * 5000, "limit": limit})
            self.assertEqual((run["result_count"], run["stored_alert_count"], run["truncated"]), (5000, 5000, True))
            self.assertAlmostEqual(len(run["results"]) * 10_000 / 2**20, megabytes, delta=0.3)
            self.assertAlmostEqual(len(json.dumps(run["stored_alerts"])) / 2**20, 4, delta=0.1)


class Preview(Served):
    def test_it_has_the_alerts_that_a_deployment_stores(self) -> None:
        pattern = "stream S = Stop as a -> Go as b .partition_by(machine) .within(1h) "
        cases = [(STOPS, 2, 2),
                 (RESTARTS, 0, 1),
                 (pattern + ".emit(v: b.v)", 0, 2),
                 (pattern + ".where(b.v > 3) .emit(v: b.v)", 0, 1),
                 (pattern + '.alert(message: "one") .alert(message: "two") .emit(v: b.v)', 4, 2),
                 ('stream S = Stop .partition_by(machine) .alert(message: "{v}", severity: "high")', 2, 2),
                 ('stream S = Stop .emit(v: v) .alert(message: "{v}")', 2, 2),
                 (('stream S = Stop .alert(name: "Down", key: machine, message: "down")\n'
                  'stream R = Go .alert(name: "Down", key: machine, resolve: true)'), 2, 2),
                 ("stream S = Stop .emit(v: v)", 0, 0)]
        members = ("rule", "timestamp", "severity", "key", "message", "fields", "types", "event_count")
        for number, (source, messages, alerts) in enumerate(cases):
            with self.subTest(source):
                run = self.preview(source, EVENTS)
                self.assertEqual((run["alert_count"], run["stored_alert_count"]), (messages, alerts))
                pipeline = self.api.deploy(source, f"p{number}")
                self.api.send(*EVENTS, pipeline=pipeline)
                self.assertEqual(run["stored_alerts"], [{name: each[name] for name in members if name in each} for each in self.stored(alerts, pipeline)])

    def test_the_count_ignores_the_limit(self) -> None:
        run = self.preview(STOPS, EVENTS, limit=1)
        self.assertEqual((len(run["stored_alerts"]), run["stored_alert_count"]), (1, 2))


class Deployed(Served):
    def test_stored_alerts_after_a_restart(self) -> None:
        source = 'stream Ends = Stop .select(machine: machine, at: timestamp)\n' + STOPS.replace("Stop as a", "Ends as a")
        pipeline = self.api.deploy(source)
        self.api.send(*EVENTS)
        self.stored(2, pipeline)
        self.api.restart_from_checkpoint()
        alert = self.stored(2, pipeline)[0]
        details = self.ask("GET", f"/alerts/{alert['id']}")
        self.assertEqual((alert["types"], details["results"][0]["types"], details["events"][0]["types"]), (TYPES, TYPES, {"at": "time", "timestamp": "time"}))

    def test_latest_results_and_samples(self) -> None:
        pipeline = self.api.deploy(STOPS)
        self.api.succeed("GET", "sample?stream=Stops")
        self.assertNotIn("types", self.api.succeed("POST", "events-batch", {"events": EVENTS})["output_events"][0])
        self.assertEqual([row["types"] for row in self.api.succeed("GET", "sample?stream=Stops")["rows"]], [TYPES, TYPES])
        overview = self.ask("GET", f"/overview/{pipeline}")["program"]
        self.assertEqual([(each["data"]["since"], each["types"]) for each in overview["results"]], [(ns(5), TYPES), (ns(0), TYPES)])
        self.assertEqual([(each["fields"]["since"], each["types"]) for each in overview["alerts"]], [(ns(5), TYPES), (ns(0), TYPES)])

    def test_the_latest_of_many_results(self) -> None:
        mixed = "stream Mixed = T .partition_by(v) .emit(v: v, x: if v % 3 == 0 then timestamp else v)\n"
        plain = "stream Plain = T .partition_by(v) .where(v % 2 == 0) .emit(v: v)\n"
        for number, (source, partitions) in enumerate(((mixed, 1), (mixed + plain, 1), (mixed + plain, 2))):
            with self.subTest(source, partitions=partitions):
                pipeline = self.api.call("POST", "/api/v1/pipelines", {"name": f"p{number}", "source": source, "partitions": partitions}).json["id"]
                self.api.send(*(event(v, "T", v=v) for v in range(400)), pipeline=pipeline)
                results = self.ask("GET", f"/overview/{pipeline}")["program"]["results"]
                self.assertEqual([each["data"]["v"] for each in results if each["event_type"] == "Mixed"][:10], list(range(399, 389, -1)))
                for each in results:
                    is_time = each["event_type"] == "Mixed" and each["data"]["v"] % 3 == 0
                    self.assertEqual(each.get("types"), {"x": "time"} if is_time else None, each)

    def test_state(self) -> None:
        self.api.deploy("stream Ends = Stop .select(machine: machine, at: timestamp, pause: v * 1s)\n"
                        "table Last = Ends .key(machine)\n"
                        "stream Open = Ends as a -> Go .partition_by(machine) .within(1h) .emit(at: a.at, pause: a.pause)\n"
                        "stream Hour = Ends .window(1h) .aggregate(at: last(at), pause: last(pause)) .emit(at: at, pause: pause)\n")
        self.api.send(EVENTS[0])
        for stream in ("Last", "Open", "Hour"):
            types = self.api.entries(stream=stream)[0]["types"]
            self.assertEqual((types["at"], types["pause"]), ("time", "duration"), stream)


if __name__ == "__main__":
    main()
