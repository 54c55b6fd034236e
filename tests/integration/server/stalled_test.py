"""A pipeline that is cut off from its input holds its timers, and is reported as stalled.

usage: stalled_test.py PROGRAM
"""
import json
import pathlib
import signal
import time
import urllib.request

from brokers import Mosquitto
from clusters import Cluster
from connectors import Run
from frozen import freeze
from machines import Machine
from program import Program, assert_names, main
from relay import Relay
from waiting import wait_until

RULES = """
connector Bus = mqtt(host: "127.0.0.1", port: {port})
connector Out = file(path: "out.jsonl")
stream Steps = Step.from(Bus, topic: "steps", qos: 1)
stream Seen = Steps .emit(seen: id) .to(Out)
stream Unpaid = Steps where kind == "order" as o -> NOT Steps where kind == "payment" .within(2s) .partition_by(id) .emit(unpaid: o.id) .to(Out)
"""


def stall_of(server):
    return server.call("GET", "/api/v1/pipelines/rules").json.get("stalled")


def stalled_metric(server):
    with urllib.request.urlopen(server.url + "/metrics", timeout=60) as answer:
        return [line.split()[-1] for line in answer.read().decode().splitlines() if line.startswith("varpulis_pipeline_stalled{")]


class Broker(Program):
    def setUp(self):
        super().setUp()
        self.broker = Mosquitto()
        self.addCleanup(self.broker.close)
        self.link = Relay(self.broker.port)
        self.addCleanup(self.link.close)

    def publish(self, kind, order, second):
        self.broker.publish("steps", json.dumps({"kind": kind, "id": order, "timestamp": 1_700_000_000 + second}), "-q", "1")

    def written(self, field):
        file = pathlib.Path(self.path("out.jsonl"))
        rows = map(json.loads, file.read_text().split("\n")[:-1] if file.exists() else [])
        return [row[field] for row in rows if field in row]

    def run_with_open_orders(self):
        self.path("rules.vpl", RULES.format(port=self.link.port))
        run = Run(self, "--state-dir", "state", "--idle-timeout", "4s")
        wait_until(lambda: self.publish("hello", 0, 0) or self.written("seen"), "the subscription")
        self.publish("order", 1, 0)
        self.publish("order", 2, 0)
        wait_until(lambda: 2 in self.written("seen"), "the orders")
        wait_until(self.broker.is_acknowledged, "the acknowledgments")
        return run

    def assert_only_the_second_is_unpaid(self):
        wait_until(lambda: 2 in self.written("unpaid"), "the idle clock to resume")
        self.assertEqual(self.written("unpaid"), [2])

    def test_no_absence_is_inferred_while_the_broker_is_unreachable(self):
        self.run_with_open_orders()
        self.link.stop()
        self.publish("payment", 1, 1)
        time.sleep(5)  # the outage outlasts the idle timeout
        self.assertEqual(self.written("unpaid"), [])
        self.link.start()
        self.assert_only_the_second_is_unpaid()

    def test_producers_have_time_to_catch_up_after_the_process_was_suspended(self):
        run = self.run_with_open_orders()
        freeze(run.process.pid)
        time.sleep(6)  # the outage outlasts the idle timeout
        run.process.send_signal(signal.SIGCONT)
        time.sleep(1)  # the producer's backoff
        self.publish("payment", 1, 1)
        self.assert_only_the_second_is_unpaid()

    def test_a_server_reports_the_stall_and_its_end(self):
        server = Machine(self, "state")
        server.deploy(f'connector Bus = mqtt(host: "127.0.0.1", port: {self.link.port})\nstream All = Step.from(Bus, topic: "steps") .emit(id: id)')
        self.assertEqual((stall_of(server), stalled_metric(server)), (None, ["0"]))
        self.link.stop()
        wait_until(lambda: stall_of(server) and stalled_metric(server) == ["1"], "the stall")
        self.assertIn("`Bus`", stall_of(server))
        self.assertEqual(server.cause(), {"code": "source_unreachable", "connector": "Bus"})
        self.link.start()
        wait_until(lambda: not stall_of(server) and stalled_metric(server) == ["0"], "the end of the stall")


class Leader(Program):
    def test_no_absence_is_inferred_while_the_leader_cannot_reach_the_worker(self):
        cluster = Cluster(self, workers=0, survives=False)
        link = cluster.add_worker_behind_relay()
        cluster.deploy("stream Unpaid = Order as o -> NOT Payment .within(10s) .partition_by(id) .emit(id: o.id)")

        def send(kind, order, second):
            answer = cluster.post("events", {"event_type": kind, "timestamp": 1_700_000_000 + second, "fields": {"id": order}})
            return [row["id"] for row in answer.json["output_events"]]

        send("Order", 1, 0)
        send("Order", 2, 0)
        link.stop()
        time.sleep(33)  # the outage outlasts the idle timeout
        self.assertEqual(cluster.call("GET", "/api/v1/alerts").json["alerts"], [])
        self.assertEqual(cluster.cause(), {"code": "worker_unreachable", "worker_id": "w1"})
        assert_names(cluster.command("cluster", "status", code=3).stdout, "! pipeline rules ", stall_of(cluster))
        self.assertEqual(stalled_metric(cluster), ["1"])
        link.start()
        wait_until(lambda: not stall_of(cluster), "the end of the stall")
        self.assertEqual((send("Payment", 1, 5), send("Order", 3, 20)), ([], [2]))


if __name__ == "__main__":
    main()
