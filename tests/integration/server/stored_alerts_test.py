"""A server stores alerts with their events, and lets people look into pipelines.   usage: stored_alerts_test.py PROGRAM"""
import contextlib
import json
import pathlib
import sqlite3
import urllib.parse
from typing import Any

from api import Api
from clusters import PAIRS, Cluster
from machines import Machine
from options import tries
from program import Program, main
from severity_test import RATED, program_of
from tenants_test import Tenant
from waiting import wait_until

from server import free_port

HOT = 'stream Hot = Reading .where(celsius > 90) .alert(message: "{machine} is hot") .emit(machine: machine, celsius: celsius)\n'
BREAK_IN = """stream BreakIn = Failed where tries > 2 as f -> Login as ok .within(5m) .partition_by(user) .not(Reset)
    .where(ok.ip != "10.0.0.1") .emit(user: f.user, severity: "High")
"""


def event(kind: str, second: int, **fields: Any) -> dict[str, Any]:
    return {"event_type": kind, "timestamp": at(second), "fields": fields}


def at(second: int) -> str:
    return f"2026-03-02T09:{second // 60:02}:{second % 60:02}Z"


def send(api: Api, *events: dict[str, Any], pipeline: str = "rules") -> None:
    answer = api.call("POST", f"/api/v1/pipelines/{pipeline}/events-batch", {"events": events})
    api.test.assertEqual((answer.status, answer.json.get("accepted")), (200, len(events)), answer.json.get("error"))


def page(api: Api, **query: Any) -> Any:
    answer = api.call("GET", "/api/v1/alerts?" + urllib.parse.urlencode(query))
    api.test.assertEqual(answer.status, 200, answer)
    return answer.json


def alerts(api: Api, **query: Any) -> list[Any]:
    """Of all pages."""
    found = []
    while True:
        one = page(api, **query)
        found += one["alerts"]
        if "next" not in one:
            return found
        query["before"] = one["next"]


def newest(api: Api) -> Any:
    return api.call("GET", "/api/v1/alerts/" + page(api, limit=1)["alerts"][0]["id"]).json


def hot(api: Api, *machines: str) -> None:
    send(api, *(event("Reading", 0, machine=machine, celsius=95) for machine in machines))


def machines(api: Api, **query: Any) -> list[str]:
    return [each["fields"]["machine"] for each in alerts(api, **query)]


class WhatIsStored(Program):
    def test_a_match_has_its_events_with_all_fields_and_the_condition_of_each_step(self) -> None:
        api = Api(self)
        api.deploy(BREAK_IN)
        send(api, event("Failed", 1, user="eva", tries=3, note="unread"), event("Failed", 2, user="max", tries=9))
        # The second one is a match that the condition behind the pattern stops.
        send(api, event("Login", 30, user="eva", ip="203.0.113.7"), event("Login", 31, user="max", ip="10.0.0.1"))
        (listed,) = alerts(api)
        self.assertEqual([listed[name] for name in ("pipeline", "version", "rule", "key", "timestamp", "severity", "event_count", "fields")],
                         ["rules", 1, "BreakIn", "eva", at(30), "high", 2, {"user": "eva", "severity": "High"}])
        whole = newest(api)
        self.assertEqual(whole["alert"], listed)
        self.assertEqual([(each["position"], each["step"], each["event_type"], each["timestamp"], each["fields"]) for each in whole["events"]],
                         [(0, 0, "Failed", at(1), {"user": "eva", "tries": 3, "note": "unread"}),
                          (2, 1, "Login", at(30), {"user": "eva", "ip": "203.0.113.7"})])
        self.assertEqual([(step["name"], step.get("condition"), step["absent"]) for step in whole["match"]["steps"]],
                         [("f", "tries > 2", False), ("ok", None, False), ("Reset", None, True)])
        self.assertEqual(whole["match"]["within_ms"], 300_000)

    def test_an_absence_has_its_deadline(self) -> None:
        api = Api(self)
        api.deploy("stream Unpaid = Order as o -> NOT Payment where id == o.id .within(1m) .emit(id: o.id)")
        send(api, event("Order", 0, id=1), event("Order", 100, id=2))
        whole = newest(api)
        self.assertEqual((whole["match"]["deadline"], [each["fields"] for each in whole["events"]]), (at(60), [{"id": 1}]))

    def test_what_alert_says_has_its_event_its_results_and_who_was_told(self) -> None:
        api = Machine(self, "state")
        api.deploy('connector Log = file(path: "hot.jsonl")\n' + HOT.rstrip() + " .to(Log)\nstream Cold = Reading .emit(machine: machine)")
        send(api, event("Reading", 1, machine="oven", celsius=20), event("Reading", 2, machine="<img onerror=x>", celsius=95))
        whole = newest(api)
        fields = {"machine": "<img onerror=x>", "celsius": 95}
        self.assertEqual((len(alerts(api)), whole["messages"], whole["told"]), (1, ["<img onerror=x> is hot"], ["Log"]))
        self.assertEqual([each["fields"] for each in (*whole["events"], *whole["results"])], [fields, fields])

    def test_receivers_of_alert_are_named_once_and_without_a_secret(self) -> None:
        api = Machine(self, "state")
        hook = f"http://127.0.0.1:{free_port()}/secret-path"
        api.deploy(f'connector Log = file(path: "hot.jsonl")\nstream A = T .alert(to: Log)\nstream B = U .alert(webhook: "{hook}")')
        api.inject("rules", "T")
        self.assertEqual(newest(api)["told"], ["Log"])
        api.inject("rules", "U")
        (told,) = newest(api)["told"]
        self.assertRegex(told, r"^(webhook|127\.0\.0\.1:\d+)$")

    def test_a_result_of_another_type_belongs_to_the_alert_of_its_stream(self) -> None:
        api = Api(self)
        api.deploy('stream A = T .alert(message: "a") .emit as Page (v: v)\nstream B = T .emit as Other (v: v)')
        api.inject("rules", "T", v=1)
        self.assertEqual([each["event_type"] for each in newest(api)["results"]], ["Page"])

    def test_the_severity_is_the_argument_else_the_field_of_the_row(self) -> None:
        api = Api(self)
        api.deploy(program_of([stream for stream, _ in RATED], 'message: "m"'))
        send(api, event("T", 0, v=7, severity="low"))
        self.assertEqual([each["severity"] for each in sorted(alerts(api), key=lambda each: each["rule"])], [severity for _, severity in RATED])

    def test_the_order_of_emit_and_alert_does_not_change_what_is_stored(self) -> None:
        api = Machine(self, "state")
        alert, emit = '.alert(message: "{machine} is hot")', '.emit(machine: machine, severity: "critical") .to(Log)'
        api.deploy(f'connector Log = file(path: "hot.jsonl")\nstream A = Reading {alert} {emit}\nstream B = Reading {emit} {alert}')
        hot(api, "press", "oven")
        stored = [api.call("GET", "/api/v1/alerts/" + each["id"]).json for each in alerts(api)]
        self.assertEqual([(each["alert"]["severity"], each["alert"]["fields"], len(each["results"]), each["told"]) for each in stored],
                         [("critical", {"machine": machine, "severity": "critical"}, 1, ["Log"]) for machine in ("oven", "oven", "press", "press")])

    def test_the_key_of_a_window_is_its_partition(self) -> None:
        api = Api(self)
        api.deploy('stream Busy = T .partition_by(door) .window(2) .aggregate(door: last(door), n: count()) .alert(message: "busy") .emit(door: door)')
        send(api, *(event("T", 0, door=door) for door in "aba"))
        self.assertEqual([each["key"] for each in alerts(api)], ["a"])

    def test_a_long_match_is_an_outline_that_counts_the_rest(self) -> None:
        api = Api(self)
        api.deploy("stream Long = Start as s -> all Step as p -> End as e .within(1h) .longest() .emit(n: count(p))")
        send(api, event("Start", 0), *(event("Step", 1, n=n) for n in range(500)), event("End", 2))
        whole = newest(api)
        self.assertEqual([(each["event_type"], each["position"]) for each in whole["events"]], [("Start", 0), ("Step", 500), ("End", 501)])
        self.assertEqual((whole["alert"]["event_count"], whole["left_out"], whole["alert"]["fields"]), (502, 499, {"n": 500}))

    def test_an_alert_names_the_version_that_gave_it(self) -> None:
        api = Machine(self, "state")
        api.deploy(HOT)
        hot(api, "a")
        api.post("reload", {"source": HOT.replace("90", "80")})
        hot(api, "b")
        self.assertEqual([each["version"] for each in alerts(api)], [2, 1])


class Searches(Program):
    def test_by_pipeline_rule_key_time_and_value(self) -> None:
        api = Api(self)
        plant = api.deploy(HOT)
        api.deploy(BREAK_IN, "doors")
        send(api, *(event("Reading", second, machine=f"Press-{second}", celsius=95) for second in (1, 10, 20)))
        send(api, event("Failed", 1, user="eva", tries=3, note="from abroad"), event("Login", 30, user="eva", ip="x"), pipeline="doors")
        self.assertEqual(machines(api, pipeline=plant, limit=1), ["Press-20", "Press-10", "Press-1"])
        self.assertEqual(machines(api, **{"from": at(10), "until": at(20)}), ["Press-20", "Press-10"])
        self.assertEqual(machines(api, value="press-1"), ["Press-10", "Press-1"])
        self.assertEqual(machines(api, value="machine=Press-1"), ["Press-1"])
        for query in ({"rule": "BreakIn"}, {"key": "eva"}, {"value": "abroad"}, {"after": alerts(api)[1]["id"]}):
            self.assertEqual([each["rule"] for each in alerts(api, **query)], ["BreakIn"], query)
        self.assertEqual(api.call("GET", "/api/v1/overview").json["newest_alert"], alerts(api)[0]["id"])
        self.assertEqual(alerts(api, **{"from": "0001-01-01T00:00:00Z", "until": "9999-12-31T23:59:59Z"}), alerts(api))
        for wrong, status in (("from=yesterday", 400), ("until=2026-02-29T00:00:00Z", 400), ("before=7", 404), ("limit=1001", 400)):
            self.assertEqual(api.call("GET", f"/api/v1/alerts?{wrong}").status, status, wrong)

    def test_a_link_finds_nothing_in_another_tenant(self) -> None:
        api = Api(self, key="secret")
        tenants = Tenant(api, "One"), Tenant(api, "Other")
        for tenant in tenants:
            tenant.inject(tenant.deploy('stream S = T .alert(message: "{v}")'), v=tenant.name)
        lists = [tenant.call("GET", "/alerts").json["alerts"] for tenant in tenants]
        self.assertEqual([[each["message"] for each in found] for found in lists], [["One"], ["Other"]])
        self.assertEqual([tenant.call("GET", f"/alerts/{lists[0][0]['id']}").status for tenant in tenants], [200, 404])


class HowLong(Program):
    def test_each_is_there_once_however_the_server_ends(self) -> None:
        api = Machine(self, "state")
        api.deploy(HOT + PAIRS)
        expected: list[str] = []
        for number, end in enumerate((api.kill, api.kill, api.stop, api.kill)):
            hot(api, f"m{number}", f"m{number}")
            send(api, event("Close", 0, id=number - 1, at=1), event("Open", 0, id=number, at=0))
            expected = ["Pairs"] * (number > 0) + ["Hot", "Hot", *expected]
            end()
            api.start()
            self.assertEqual([each["rule"] for each in alerts(api)], expected)
        self.assertEqual([each["event_type"] for each in newest(api)["events"]], ["Open", "Close"])

    def test_they_go_with_their_pipeline(self) -> None:
        api = Machine(self, "state")
        api.deploy(HOT)
        hot(api, "press")
        link = "/api/v1/alerts/" + alerts(api)[0]["id"]
        api.command("undeploy", "rules")
        self.assertEqual((alerts(api), api.call("GET", link).status), ([], 404))
        wait_until(lambda: page(api)["kept"]["bytes"] == 0, "their room")

    @tries("--max-alerts")
    def test_the_oldest_make_room_and_are_counted(self) -> None:
        api = Api(self, "--state-dir", "state", "--max-alerts", "1")
        api.deploy(HOT)
        names = [f"m{number}" for number in range(5000)]
        hot(api, *names)
        kept = page(api)["kept"]
        self.assertTrue(900_000 < kept["bytes"] <= 1 << 20, kept)
        self.assertEqual((machines(api, limit=1000), kept["missed"]), (names[kept["removed"]:][::-1], 0))

    def test_a_step_with_too_many_alerts_counts_them_and_still_resolves(self) -> None:
        # This memory limit allows 20,000 alerts in a step. The last event closes 21,000 windows, and resolves after them.
        api = Api(self, "--max-program-memory", "64")
        api.deploy("stream Start = Begin .alert(key: id)\n"
                   "stream Sums = T .partition_by(id) .window(1m) .aggregate(id: last(id)) .alert(key: id)\n"
                   'stream End = T .where(id < 0) .alert(name: "Start", key: "x", resolve: true)')
        send(api, event("Begin", 0, id="x"))
        for first in range(0, 21_000, 7000):
            send(api, *(event("T", 1, id=number) for number in range(first, first + 7000)))
        send(api, event("T", 600, id=-1))
        rules = {each["rule"]: each for each in api.call("GET", "/api/v1/alert-rules").json["rules"]}
        self.assertEqual((rules["Start"]["resolved"], page(api)["kept"]["missed"]), (1, 1000))

    def test_matches_that_wait_in_too_great_numbers_are_counted(self) -> None:
        api = Api(self)
        api.deploy("stream Pairs = Open as a -> Close where id == a.id as b .select(id: a.id)\n"
                   "stream Late = Pairs .watermark(out_of_order: 1m) .distinct(id) .where(id >= 100) .emit(id: id)")
        send(api, *(event(kind, 0, id=number) for number in range(1300) for kind in ("Open", "Close")))
        self.assertEqual((alerts(api), page(api)["kept"]["missed"]), ([], 0))
        send(api, event("Open", 600, id=-1), event("Close", 600, id=-1))
        # Of the 300 that were given up, the first 100 would have been no alerts.
        self.assertEqual((len(alerts(api, limit=1000)), page(api)["kept"]["missed"]), (1000, 200))
        assert api.process.stderr is not None
        self.assertTrue(any("too many matches are buffered" in line for line in api.process.stderr))

    @tries("--alert-retention-days")
    def test_old_ones_go(self) -> None:
        api = Api(self, "--state-dir", "state", "--alert-retention-days", "2")
        api.deploy(HOT)
        hot(api, "old", "young")
        api.stop()
        day = 86_400 * 10**9
        with contextlib.closing(sqlite3.connect(self.path("state/alerts.db"))) as stored, stored:
            stored.execute("UPDATE alerts SET stored_at = stored_at - iif(number = 1, 3, 1) * ?", (day,))
            stored.execute("UPDATE tenants SET oldest_at = oldest_at - 3 * ?", (day,))
        api.start()
        wait_until(lambda: machines(api) == ["young"], "the old one to go", seconds=10)

    def test_without_days_none_is_stored(self) -> None:
        api = Api(self, "--state-dir", "state", "--alert-retention-days", "0")
        api.deploy(HOT)
        hot(api, "press")
        self.assertEqual((alerts(api), pathlib.Path(self.path("state/alerts.db")).exists()), ([], False))

    def test_a_damaged_file_is_set_aside_and_pipelines_go_on(self) -> None:
        api = Machine(self, "state")
        api.deploy(HOT)
        api.stop()
        self.path("state/alerts.db", "no database" * 1000)
        api.start()
        hot(api, "press")
        self.assertEqual(machines(api), ["press"])
        self.assertTrue(pathlib.Path(self.path("state/alerts.db.damaged")).exists())

    def test_in_a_cluster_they_outlive_the_worker(self) -> None:
        cluster = Cluster(self)
        cluster.deploy(HOT + PAIRS)
        hot(cluster, "before")
        send(cluster, event("Open", 0, id=7, at=0))
        wait_until(lambda: len(alerts(cluster)) == 1, "the first alert")
        cluster.owner().kill()
        send(cluster, event("Close", 0, id=7, at=1))
        wait_until(lambda: alerts(cluster)[0]["rule"] == "Pairs", "the match")
        self.assertEqual(([each["rule"] for each in alerts(cluster)], len(newest(cluster)["events"])), (["Pairs", "Hot"], 2))
        self.assertIn('"Close"', cluster.call("GET", "/api/v1/pipelines/rules/recording").json["events"])
        self.assertEqual([cluster.call("GET", f"/api/v1/pipelines/rules/{look}").status for look in ("checkpoints", "sample?stream=Hot")], [200, 200])


class Looks(Program):
    def look(self, api: Api, what: str, **query: Any) -> Any:
        return api.call("GET", f"/api/v1/pipelines/rules/{what}?{urllib.parse.urlencode(query)}").json

    def test_the_recording_has_what_the_pipeline_does_not_read_and_gives_the_same_results(self) -> None:
        api = Api(self)
        api.deploy(HOT)
        sent = [event("Reading", 1, machine="a", celsius=95, hall="north"), event("Door", 2, open=True), event("Reading", 3, machine="b", celsius=99)]
        send(api, *sent)
        recording = self.look(api, "recording")
        self.assertEqual([json.loads(line) for line in recording["events"].splitlines()],
                         [{"event_type": each["event_type"], "timestamp": each["timestamp"], "data": each["fields"]} for each in sent])
        again = self.run_program("run", "--json", "-e", HOT, self.path("again.jsonl", recording["events"])).stdout
        self.assertRegex(again, r'(?s)\A[^\n]*"a"[^\n]*\n[^\n]*"b"[^\n]*\n\Z')
        part = self.look(api, "recording", until=at(2), limit=1)
        self.assertEqual([part[name] for name in ("count", "first", "last", "truncated")], [1, at(2), at(2), True])

    def test_messages_of_connectors_are_recorded_as_the_pipeline_reads_them(self) -> None:
        api = Api(self, "--state-dir", "state")
        tenant = api.call("GET", "/api/v1/usage").json["tenant_id"]
        pathlib.Path(self.path(f"state/tenants/{tenant}/files")).mkdir(parents=True, exist_ok=True)
        self.path(f"state/tenants/{tenant}/files/in.jsonl", '{"v": 1, "w": 2}\nplain text\n')
        api.deploy('connector In = file(path: "in.jsonl")\nstream S = T.from(In) .emit(v: v)')
        wait_until(lambda: self.look(api, "recording")["count"] == 2, "the events")
        lines = map(json.loads, self.look(api, "recording")["events"].splitlines())
        self.assertEqual([(line["event_type"], line["data"]) for line in lines], [("T", {"v": 1, "w": 2}), ("T", {"value": "plain text"})])

    @tries("--max-recording")
    def test_the_recording_keeps_the_latest(self) -> None:
        api = Api(self, "--max-recording", "1")
        api.deploy(HOT)
        send(api, *(event("T", 0, n=n, text="x" * 1000) for n in range(3000)))
        numbers = [json.loads(line)["data"]["n"] for line in self.look(api, "recording")["events"].splitlines()]
        self.assertTrue(500 < len(numbers) < 1000, len(numbers))
        self.assertEqual(numbers, list(range(3000 - len(numbers), 3000)))

    def test_a_sample_begins_when_it_is_asked_for_and_changes_no_result(self) -> None:
        api = Api(self)
        rules = "".join(f"stream Over{limit} = T .where(v > {limit}) .window(2) .aggregate(n: sum(v)) .emit(n: n)\n" for limit in range(1, 6))
        api.deploy(rules)
        api.inject("rules", "T", v=100)
        self.assertEqual([self.look(api, "sample", stream=name)["seen"] for name in ("Over5", "T")], [0, 0])
        self.assertEqual([row["n"] for row in api.inject("rules", "T", v=6)], [106] * 5)
        send(api, *(event("T", 0, v=v) for v in range(30)))
        sample = self.look(api, "sample", stream="T")
        self.assertEqual((sample["seen"], [row["fields"]["v"] for row in sample["rows"]]), (31, list(range(10, 30))))
        self.assertEqual([row["fields"]["n"] for row in self.look(api, "sample", stream="Over5")["rows"]], [106, *range(13, 58, 4)])
        self.assertIn("`Under`", self.look(api, "sample", stream="Under")["error"])

    def test_a_long_row_of_a_sample_keeps_what_fits_and_is_marked(self) -> None:
        api = Api(self)
        api.deploy("stream S = T .emit(first: text, second: text, v: v)")
        self.look(api, "sample", stream="S")
        send(api, *(event("T", 0, v=size, text="x" * size) for size in (1, 10_000, 20_000)))
        self.assertEqual([row["fields"] for row in self.look(api, "sample", stream="S")["rows"]],
                         [{"first": "x", "second": "x", "v": 1}, {"_truncated": True, "first": "x" * 10_000, "v": 10_000}, {"_truncated": True, "v": 20_000}])

    def test_checkpoints_are_listed_the_newest_first(self) -> None:
        api = Machine(self, "state", "--checkpoint-interval", "50ms")
        api.deploy(HOT)
        wait_until(lambda: api.inject("rules", "T") == [] and len(self.look(api, "checkpoints")["checkpoints"]) >= 3, "checkpoints")
        names = [each["name"] for each in self.look(api, "checkpoints")["checkpoints"]]
        self.assertEqual(names, sorted(names, key=lambda name: -int(name.split("-")[1])))


if __name__ == "__main__":
    main()
