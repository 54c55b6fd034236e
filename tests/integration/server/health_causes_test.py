"""Health and metrics name the actual cause of a delay, and hints work when followed.   usage: health_causes_test.py PROGRAM"""
import contextlib
import json
import pathlib
import re
import sqlite3
import threading
import time
import unittest
import urllib.request

from api import Api
from changed_connectors_test import Changed, to_hook
from clusters import Cluster
from coordinators import Coordinators
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from machines import Machine
from program import Program, Row, assert_names, main, read_until
from receiver import Receiver
from waiting import wait_until

AGE, HEALTHY = "varpulis_sink_oldest_row_age_seconds", "varpulis_connector_healthy"


def metric(api: Api, name: str, label: str = "") -> float | None:
    with urllib.request.urlopen(urllib.request.Request(f"{api.url}/metrics", headers={"x-api-key": api.key}), timeout=api.patience) as answer:
        found = re.search(rf"(?m)^{name}\b.*{label}.* (\S+)$", answer.read().decode())
    return float(found[1]) if found else None


def issues(api: Api) -> dict[str, str]:
    return {each["cause"]["code"]: each["message"] for each in api.call("GET", "/api/v1/overview").json["issues"]}


def overview(api: Api, name: str = "rules") -> Row:
    return dict(api.call("GET", f"/api/v1/overview/{name}").json)


def send(api: Api, values: list[object]) -> None:
    api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": [{"event_type": "T", "fields": {"v": v}} for v in values]})


def write_input(server: Machine, count: int, size: int) -> None:
    files = next(pathlib.Path(server.test.path(server.name)).glob("tenants/*/files"))
    (files / "in.jsonl").write_text((json.dumps({"v": "x" * size}) + "\n") * count)


class SlowReceiver(Receiver):
    """Accepts five rows per second until it is released."""

    def __init__(self, test: Program) -> None:
        self.released = threading.Event()
        super().__init__()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)
        test.addCleanup(self.released.set)

    def answer_to(self, _body: str) -> tuple[int, dict[str, str], str]:
        self.released.wait(0.2)
        return 200, {}, ""


class Sinks(Changed):
    def check_age(self, api: Api) -> None:
        desk, pager = SlowReceiver(self), SlowReceiver(self)
        api.deploy(f'connector Desk = http(url: "http://127.0.0.1:{desk.server_port}/")\nconnector Pager = http(url: "http://127.0.0.1:{pager.server_port}/")\n'
                   f'connector Mail = email(host: "127.0.0.1", port: {self.closed_port}, from: "a@example.org", to: "b@example.org", gather: 5m)\n'
                   'stream Out = T .alert(to: Pager, severity: "info", message: "{v}") .emit(v: v) .to(Desk)\nstream Rare = U .alert(to: Mail, message: "u")')
        begun = time.monotonic()
        send(api, list(range(500)))
        for sink in ("Desk", "Pager"):
            wait_until(lambda sink=sink: (metric(api, AGE, sink) or 0) >= 1, f"the age of the rows for {sink}", 10)
            self.assertLess(metric(api, AGE, sink), time.monotonic() - begun)
            self.assertEqual(metric(api, HEALTHY, sink), 1)
        self.assertEqual({each["connector"]: each["oldest_row_age_ms"] >= 1000 for each in overview(api)["sinks"]}, {"Desk": True, "Pager": True, "Mail": False})
        self.assertEqual([metric(api, "varpulis_sink_batch_delay_seconds", sink) for sink in ("Desk", "Mail")], [0, 300])
        desk.released.set()
        pager.released.set()
        wait_until(lambda: [metric(api, AGE, sink) for sink in ("Desk", "Pager")] == [0, 0], "the delivery")

    def test_a_server_reports_the_age_of_the_oldest_row(self) -> None:
        self.check_age(Machine(self, "server"))

    def test_a_coordinator_reports_the_age_of_the_oldest_row(self) -> None:
        self.check_age(Cluster(self, workers=1, survives=False))

    def test_routes_and_alertmanager_report_the_age_of_the_oldest_row(self) -> None:
        server = Machine(self, "server")
        sender = f'connector Manager = alertmanager(url: "http://127.0.0.1:{self.closed_port}")\nstream Hot = T .alert(to: Manager, message: "v") .emit(v: v)'
        group = {"name": "group", "pipelines": [{"name": "rules", "source": sender}, {"name": "b", "source": "stream All = Hot .emit(v: v)"}],
                 "routes": [{"from_pipeline": "rules", "to_pipeline": "b", "event_types": ["Hot"]}]}
        self.assertEqual(server.call("POST", "/api/v1/cluster/pipeline-groups", group).status, 201)
        server.post("pause", pipeline="b")
        send(server, [1])
        wait_until(lambda: all((metric(server, AGE, sink) or 0) >= 1 for sink in ("Manager", "route:b")), "both ages", 10)
        server.post("resume", pipeline="b")
        wait_until(lambda: metric(server, AGE, "route:b") == 0, "the delivery")

    def test_a_sink_that_falls_behind_is_an_issue(self) -> None:
        server, receiver = Machine(self, "server"), SlowReceiver(self)
        server.deploy(to_hook(receiver.server_port))
        send(server, list(range(1000)))
        wait_until(lambda: "sink_slow" in issues(server), "the issue", 45)
        assert_names(server.command("status", "--check", code=3).stdout, "`Hook`", "slow")
        receiver.released.set()
        wait_until(lambda: "sink_slow" not in issues(server), "the recovery")

    def test_a_sink_is_unhealthy_while_deliveries_fail(self) -> None:
        server = Machine(self, "server")
        server.deploy(f'connector Pager = http(url: "http://127.0.0.1:{self.closed_port}/pager")\n{to_hook(self.closed_port)}'
                      'stream Paged = T .alert(to: Pager, message: "v")')
        send(server, [1])
        wait_until(lambda: [metric(server, HEALTHY, sink) for sink in ("Pager", "Hook")] == [0, 0], "the failures", 10)
        self.closed.close()
        self.receiver(self.closed_port)
        wait_until(lambda: [metric(server, HEALTHY, sink) for sink in ("Pager", "Hook")] == [1, 1], "the recovery")

    def block_pipeline(self, port: int) -> Machine:
        """Its source has more messages than the sink's buffer holds."""
        server = Machine(self, "server")
        server.deploy('connector In = file(path: "in.jsonl")\n' + to_hook(port).replace("= T ", "= T .from(In, expect_every: 2s) "))
        write_input(server, 2500, 20_000)
        wait_until(lambda: re.search(r"blocked by sink `Hook` for ([4-9]|\d\d) s", overview(server)["program"]["status"]), "backpressure")
        return server

    def test_a_blocking_sink_that_is_down_is_the_only_issue(self) -> None:
        server = self.block_pipeline(self.closed_port)
        self.assertEqual(issues(server), {"sink_unreachable": "sink `Hook` is not responding"})
        self.assertGreater(metric(server, "varpulis_sink_blocking_seconds", "Hook"), 2)

    def test_a_blocking_sink_that_responds_is_slow_but_healthy(self) -> None:
        server = self.block_pipeline(SlowReceiver(self).server_port)
        self.assertEqual((issues(server), metric(server, HEALTHY, "Hook")), ({"sink_slow": "sink `Hook` is slow"}, 1))
        self.assertEqual(server.call("GET", "/health").json["components"]["connectors"]["down"], 0)


class AlertStore(Program):
    def test_a_pipeline_that_waits_for_it_says_so(self) -> None:
        server = Machine(self, "server")
        server.deploy('connector In = file(path: "in.jsonl")\nstream All = T .from(In) .alert(severity: "info", message: "{v}")')
        with contextlib.closing(sqlite3.connect(self.path("server/alerts.db"))) as store:
            store.execute("BEGIN IMMEDIATE")
            write_input(server, 15_000, 900)
            wait_until(lambda: "alert store" in overview(server)["program"]["status"], "the full queue")
            self.assertRegex(issues(server)["backlog"], "`rules`.* alert store")


class CoordinatorDisk(Program):
    def check(self, coordinator: Api) -> None:
        wait_until(lambda: metric(coordinator, "varpulis_disk_free_bytes"), "the free space", 10)
        self.assertEqual(metric(coordinator, "varpulis_disk_full"), 0)

    def test_a_single_coordinator_exports_it(self) -> None:
        self.check(Cluster(self, workers=0, survives=False))

    def test_the_leader_and_the_standbys_export_it(self) -> None:
        for each in Coordinators(self, workers=0).all:
            self.check(each)


class LiveRun(Program):
    def test_messages_appear_while_the_input_is_open(self) -> None:
        run = self.start("run", "-e", 'stream S = A .print("printed") .log(message: "logged") .alert(message: "raised {v}")')
        for v in (1, 2):
            run.input.write(json.dumps({"event_type": "A", "v": v}) + "\n")
            run.input.flush()
            self.assertIn("logged", read_until(run.process.stderr, "[PRINT] printed", f"ALERT [S] raised {v}", seconds=10))

    def test_alerts_of_a_connector_appear_at_once(self) -> None:
        self.path("in.jsonl", '{"event_type": "A"}\n')
        run = self.start("run", "-e", 'connector In = file(path: "in.jsonl")\nstream S = A .from(In) .alert(message: "raised")')
        read_until(run.process.stderr, "ALERT [S] raised", seconds=10)
        self.assertIsNone(run.process.poll())


@unittest.skipIf(not IS_HERE, MISSING)
class Kafka(Program):
    def setUp(self) -> None:
        super().setUp()
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        self.client, self.server = KafkaClient(broker.port), Machine(self, "server")
        self.client.make_topic("in", 2)
        self.source = (f'connector Log = kafka(brokers: "127.0.0.1:{broker.port}", auto_offset_reset: "earliest")\n'
                       'stream All = T.from(Log, topic: "in") .alert(message: "{id}")')

    def publish(self, ids: range) -> None:
        self.client.publish_by_id("in", [{"id": each} for each in ids], 2)

    def wait_for_events(self, name: str, count: int) -> None:
        wait_until(lambda: self.server.call("GET", f"/api/v1/pipelines/{name}/metrics").json["events_processed"] == count, f"{count} events of {name}")

    def test_skipped_history_is_reported_and_the_hint_reads_it(self) -> None:
        def notes(name: str) -> str:
            wait_until(lambda: "reading 2 partitions" in str(overview(self.server, name)["notes"]), "the start")
            return str(overview(self.server, name)["notes"])

        self.publish(range(10))
        self.server.deploy(self.source, "first")
        self.wait_for_events("first", 10)
        wait_until(lambda: self.client.offsets("varpulis-Log", "in", 2) == [5, 5], "the commit")
        self.assertNotIn("skipped", notes("first"))
        self.server.deploy(self.source, "second")
        assert_names(notes("second"), "2 partitions are skipped", "varpulis-Log", "new `group_id`", "undeploy")
        self.publish(range(10, 12))
        self.wait_for_events("second", 2)
        self.server.command("undeploy", "second")
        self.server.deploy(self.source.replace("kafka(", 'kafka(group_id: "new", '), "second")
        self.wait_for_events("second", 12)
        self.server.restart()
        self.assertNotIn("skipped", notes("first") + notes("second"))

        run = self.start("run", "-e", self.source)
        read_until(run.process.stderr, "are skipped", "set a new `group_id`\n")
        run = self.start("run", "-e", self.source.replace("kafka(", 'kafka(group_id: "newer", '))
        read_until(run.process.stderr, *(f"ALERT [All] {each}\n" for each in range(12)))

    def test_a_restore_raises_the_alerts_since_the_backup_again(self) -> None:
        def stored() -> list[int]:
            return sorted(int(each["message"]) for each in self.server.call("GET", "/api/v1/alerts").json["alerts"])

        self.server.deploy(self.source)
        self.publish(range(4))
        wait_until(lambda: len(stored()) == 4, "the first alerts")
        self.server.command("backup", "backups")
        self.publish(range(4, 8))
        wait_until(lambda: len(stored()) == 8, "the later alerts")
        self.server.command("restore", "backups", "--replace")
        wait_until(lambda: len(stored()) >= 12, stored, 20)
        self.assertEqual(stored(), sorted([*range(8), *range(4, 8)]))


if __name__ == "__main__":
    main()
