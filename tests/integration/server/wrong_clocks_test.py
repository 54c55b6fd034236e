"""Fast clocks, idle time and verification on a server.   usage: wrong_clocks_test.py PROGRAM"""
import json
import time
import urllib.request

import backlog
from clusters import Cluster
from machines import Machine
from options import tries
from program import Program, assert_names, main
from stored_test import STORED, unpack
from waiting import wait_until

HOUR_MS = 3_600_000
SHOP = """stream Paid = Order as o -> Payment {mark} .partition_by(id) .within(10s) .emit(id: o.id)
stream Unpaid = Order as o -> NOT Payment {mark} .partition_by(id) .within(10s) .emit(id: o.id)
"""
RULES = SHOP.format(mark="")


def now_ms():
    return int(time.time() * 1000)


def event(kind, at, key):
    return {"event_type": kind, "timestamp": at, "id": key}


def send(api, events, pipeline="rules"):
    batch = [{"event_type": each["event_type"], "timestamp": each["timestamp"], "fields": {"id": each["id"]}} for each in events]
    answer = api.call("POST", f"/api/v1/pipelines/{pipeline}/events-batch", {"events": batch})
    assert answer.status == 200, answer
    return [{"event_type": row["event_type"], "id": row.get("fields", row)["id"]} for row in answer.json["output_events"]]


def shop_with_outlier(position):
    events, expected = backlog.shop(400)
    events.insert(position, event("Order", now_ms() + 2 * HOUR_MS, -1))
    return events, expected


def clock_issues(api):
    return [each for each in api.call("GET", "/api/v1/overview/rules").json["program"]["issues"] if each["cause"]["code"] == "clock_ahead"]


class FastClocks(Program):
    def test_an_outlier_harms_no_other_key_also_after_a_crash(self):
        for name, mark, position in ("plain", "", 300), ("watermark", backlog.WATERMARK, 300), ("first", "", 0):
            with self.subTest(name):
                server = Machine(self, name)
                server.deploy(SHOP.format(mark=mark))
                events, expected = shop_with_outlier(position)
                rows = send(server, events[:500])
                wait_until(lambda server=server: bool(clock_issues(server)), "the health issue")
                (issue,) = clock_issues(server)
                self.assertEqual([issue[each] for each in ("count", "event_type", "key")], [1, "Order", "id: -1"])
                self.assertAlmostEqual(issue["ahead_ms"], 2 * HOUR_MS, delta=120_000)
                assert_names(server.command("status").stdout, "the API", "id: -1")
                with urllib.request.urlopen(f"{server.url}/metrics", timeout=30) as answer:
                    self.assertRegex(answer.read().decode(), r"(?m)^varpulis_source_outlier_events_total{.*} 1$")
                server.restart()
                self.assertEqual(backlog.results(rows + send(server, events[500:])), expected)

    def test_the_outlier_itself_is_processed(self):
        server = Machine(self, "one")
        server.deploy(RULES)
        send(server, backlog.shop(10)[0])
        ahead = now_ms() + HOUR_MS
        self.assertEqual(send(server, [event("Order", ahead, 5000), event("Payment", ahead + 1000, 5000)]), [{"event_type": "Paid", "id": 5000}])

    def test_a_sql_pattern_on_a_cluster(self):
        """The outlier neither expires the other keys nor makes the next row of its own key late."""
        query = """SELECT * FROM Ping MATCH_RECOGNIZE (PARTITION BY id ORDER BY timestamp
                   PATTERN (A B) WITHIN INTERVAL '10' MINUTE DEFINE B AS id = A.id)"""
        cluster = Cluster(self, workers=2, survives=False)
        cluster.call("POST", "/api/v1/pipelines", {"name": "rules", "source": query, "partitions": 2})
        start = now_ms() - 1000
        events = [event("Ping", start + n + (2 * HOUR_MS if n == 300 else 0), n % 400) for n in range(800)]
        self.assertEqual([row["id"] for row in send(cluster, events)], list(range(400)))

    def test_tasks_in_a_cluster(self):
        cluster = Cluster(self, workers=2, survives=False)
        cluster.call("POST", "/api/v1/pipelines", {"name": "rules", "source": RULES, "partitions": 2})
        events, expected = shop_with_outlier(300)
        self.assertEqual(backlog.results(send(cluster, events)), expected)

    def test_inputs_that_are_trusted(self):
        server, now = Machine(self, "one"), now_ms()
        trigger = [event("Order", now, 5000), event("Order", now + HOUR_MS, 5001)]
        inputs = {
            "test-client": (RULES, trigger),
            "other-zone": (RULES, [each | {"timestamp": each["timestamp"] + HOUR_MS} for each in [*backlog.shop(10)[0], *trigger]]),
            "turned-off": ("config input { trust_clocks: true }\n" + RULES, [*backlog.shop(10)[0], *trigger]),
        }
        for name, (program, events) in inputs.items():
            server.deploy(program, name)
            self.assertIn({"event_type": "Unpaid", "id": 5000}, send(server, events, name), name)

    def test_max_ahead_replaces_the_limit_of_one_day(self):
        server = Machine(self, "one")
        for name, limit, lead, accepted in ("tight", "1m", HOUR_MS, 0), ("loose", "3d", 48 * HOUR_MS, 1):
            server.deploy(f"config input {{ max_ahead: {limit} }}\nstream Seen = Order .emit(id: id)", name)
            answer = server.post("events-batch", {"events": [{"event_type": "Order", "timestamp": now_ms() + lead, "fields": {"id": 1}}]}, name)
            self.assertEqual(len(answer.json.get("output_events", [])), accepted, answer)
        assert_names(json.dumps(server.call("GET", "/api/v1/pipelines/tight/dlq").json), "more than 1m ahead")

    @tries("--idle-timeout")
    def test_the_idle_timeout_of_a_server_and_of_a_program(self):
        rule = "stream Unpaid = Order as o -> NOT Payment .partition_by(id) .within(100ms) .alert(message: \"unpaid\")"
        server = Machine(self, "one", "--idle-timeout", "200ms")
        for name, settings in ("patient", "idle_timeout: 1h"), ("batches", "max_delay: 1h"), ("rules", ""):
            server.deploy(f"config input {{ {settings} }}\n{rule}" if settings else rule, name)
            send(server, [event("Order", now_ms(), 1)], name)

        def alerting():
            return [each["pipeline"] for each in server.call("GET", "/api/v1/alerts").json["alerts"]]

        wait_until(lambda: bool(alerting()), "an alert before the default timeout", 20)
        self.assertEqual(alerting(), ["rules"])

    @tries("--max-delay")
    def test_the_max_delay_of_a_server_waits_for_the_next_batch(self):
        patient = Machine(self, "patient", "--idle-timeout", "100ms", "--max-delay", "1h")
        control = Machine(self, "control", "--idle-timeout", "2s")
        start = now_ms()
        for server in patient, control:
            server.deploy(RULES.replace("10s", "100ms") + '.alert(message: "unpaid")')
            send(server, [event("Order", start, 1)])

        def rules_with_alerts(server):
            return {each["rule"] for each in server.call("GET", "/api/v1/alerts").json["alerts"]}

        wait_until(lambda: rules_with_alerts(control) == {"Unpaid"}, "the alert of the server without the option")
        self.assertEqual(rules_with_alerts(patient), set())
        self.assertEqual(send(patient, [event("Payment", start + 50, 1)]), [{"event_type": "Paid", "id": 1}])

    def test_stored_clocks_resume(self):
        """The checkpoint has 100 punctual events and the open order 1, two minutes behind them. The journal has an outlier."""
        (example,) = STORED.glob("*/clocks.tar.gz")
        unpack(example, self.folder.name)
        server = Machine(self, "state")
        self.assertEqual(send(server, [event("Payment", 1_700_000_001_000, 1)]), [{"event_type": "Paid", "id": 1}])
        send(server, [event("Order", now_ms() + HOUR_MS, -2)])
        wait_until(lambda: bool(clock_issues(server)), "the health issue")


class Verification(Program):
    START = 1_700_000_000_000

    def pair(self, second, key):
        return [event("Order", self.START + 1000 * second, key), event("Payment", self.START + 1000 * (second + 1), key)]

    def test_a_late_upload(self):
        server = Machine(self, "one")
        server.deploy(RULES)
        assert_names(server.command("verify", "rules", code=1).stderr, "no recorded event")
        send(server, self.pair(0, 1) + self.pair(100, 2))
        assert_names(server.command("verify", "rules").stdout, "4 events", "2023-11-14T22:13:20", "2023-11-14T22:15:01")
        send(server, self.pair(55, 3) + self.pair(200, 4))
        report = server.post("verify", {}).json
        self.assertEqual([report[each] for each in ("verified", "events", "same_count", "missed_count", "false_count")], [False, 8, 3, 1, 1])
        self.assertEqual({(each["kind"], each["event_type"], each["causes"][0]["sender"]) for each in report["alerts"]}, {("missed", "Paid", "id: 3"), ("false", "Unpaid", "id: 3")})
        self.assertEqual([(each["sender"], each["late_ms"]) for each in report["senders"]], [("id: 3", 46_000)])
        self.assertEqual([report["recommendation"][each] for each in ("setting", "value", "remaining")], ["per_key", "1m", 0])
        assert_names(server.command("verify", "rules", code=3).stdout, "Unpaid", ".watermark(per_key: 1m)")

    def test_the_recommendation_does_not_drop_the_late_events(self):
        server = Machine(self, "one")
        server.deploy(RULES.splitlines()[1])
        send(server, self.pair(0, 1) + self.pair(100, 2) + self.pair(55, 3) + self.pair(200, 4))
        self.assertEqual([server.post("verify", {}).json["recommendation"][each] for each in ("setting", "value")], ["per_key", "1m"])

    def test_disorder_within_a_key_needs_out_of_order(self):
        server = Machine(self, "one")
        server.deploy(RULES)
        send(server, self.pair(0, 1)[::-1] + self.pair(100, 2))
        self.assertEqual([server.post("verify", {}).json["recommendation"][each] for each in ("setting", "value", "remaining")], ["out_of_order", "1s", 0])

    def test_a_producer_that_sends_in_batches_needs_max_delay(self):
        server = Machine(self, "one", "--idle-timeout", "100ms")
        server.deploy('stream Unpaid = Order as o -> NOT Payment .partition_by(id) .within(200ms) .alert(message: "unpaid") .emit(id: o.id)')
        send(server, [event("Order", self.START, 1)])
        wait_until(lambda: bool(server.call("GET", "/api/v1/alerts").json["alerts"]), "the false alert")
        send(server, [event("Payment", self.START + 50, 1), *self.pair(1000, 2)])
        report = server.post("verify", {}).json
        self.assertEqual((report["false_count"], report["recommendation"]["setting"], report["recommendation"]["remaining"]), (1, "max_delay", 0))

    def test_generated_values_are_no_difference(self):
        server = Machine(self, "one")
        server.deploy("stream Seen = Order .emit(id: id, ticket: uuid())")
        send(server, self.pair(10, 1) + self.pair(0, 2))
        assert_names(server.command("verify", "rules").stdout, "not compared", "`ticket`")


if __name__ == "__main__":
    main()
