"""Programs that take events from an MQTT broker and give it their alerts, while they and the broker are killed.

usage: mqtt_connector_test.py PROGRAM [--kills N] [--broker-kills N] [--seed N]
"""
import argparse
import collections
import json
import pathlib
import random
import signal
import subprocess
import sys
import time

from brokers import Mosquitto
from connectors import Conformance, Run
from frozen import freeze
from program import Program, Row, main
from waiting import wait_until

# What the guide asks of a broker that is to lose nothing.
KEEPS_ALL = ("allow_anonymous true", "autosave_on_changes true", "autosave_interval 1", "max_queued_messages 0")


class MqttConnector(Program):
    kills = 6
    broker_kills = 1
    seed = 1

    def setUp(self) -> None:
        super().setUp()
        self.broker = Mosquitto()
        self.addCleanup(lambda: self.broker.close())  # the last one

    def begin(self, rules: str, *options: str) -> "subprocess.Popen[str]":
        self.path("rules.vpl", f'connector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port})\n{rules}')
        return self.begin_again(*options)

    def begin_again(self, *options: str) -> "subprocess.Popen[str]":
        process = subprocess.Popen([self.program, "run", "rules.vpl", *options], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True, cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def wait_until_connected(self, process: "subprocess.Popen[str]") -> str:
        assert process.stderr is not None
        said = ""
        while "connected to" not in said:
            line = process.stderr.readline()
            self.assertNotEqual(line, "", said)
            said += line
        return said

    def test_a_refused_row_is_replayed_to_the_topic_of_the_connector(self) -> None:
        self.path("rules.vpl", f'connector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port}, topic: "alerts")\n'
                               'stream S = T .emit(v: v, place: place) .to(Bus, topic: f"plant/{place}")')
        self.run_program("run", "rules.vpl", self.path("T.evt", 'T {v: 7, place: "#"}\n'), "--state-dir", "state")
        self.broker.keep_for("reader", "alerts")
        self.run_program("dlq", "replay", "state", "-f", "rules.vpl")
        (message,) = self.broker.fetch("reader", "alerts", 1)
        self.assertIn('"v": 7', message)

    def test_alerts_go_to_the_broker_that_the_events_come_from(self) -> None:
        process = self.begin('stream Hot = Temp.from(Bus, topic: "plant/+/temp") .where(value > 90) .emit(topic: _topic, value: value)\n'
                             '  .to(Bus, topic: "alerts")')
        self.wait_until_connected(process)
        self.broker.keep_for("reader", "alerts")
        for topic, payload in (("plant/1/temp", "95.5"), ("plant/2/temp", '{"value": 20}'), ("other", "99"), ("plant/3/temp", '[{"value": 91}, {"value": 92}]')):
            self.broker.publish(topic, payload, "-q", "1")
        alerts = [line.split(" ", 2) for line in self.broker.fetch("reader", "alerts", 3)]
        self.assertEqual([alert[:2] for alert in alerts], [["alerts", "qos=1"]] * 3)
        rows = [json.loads(alert[2]) for alert in alerts]
        self.assertEqual([(row["event_type"], row["topic"], row["value"]) for row in rows],
                         [("Hot", "plant/1/temp", 95.5), ("Hot", "plant/3/temp", 91), ("Hot", "plant/3/temp", 92)])
        process.send_signal(signal.SIGTERM)
        out, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 0, said)
        self.assertEqual(len(out.splitlines()), 3)

    def test_a_broker_that_is_away_is_told_and_waited_for(self) -> None:
        self.broker.crash()
        process = self.begin("stream All = Temp.from(Bus) .emit(value: value)")
        assert process.stderr is not None
        self.assertIn("Bus: ", process.stderr.readline())
        self.broker.start()
        self.wait_until_connected(process)
        self.broker.publish("a", "1")
        assert process.stdout is not None
        self.assertIn('"value": 1', process.stdout.readline())

    def test_nothing_is_lost_whoever_is_killed(self) -> None:
        self.broker.close()
        self.broker = Mosquitto(*KEEPS_ALL)
        chance = random.Random(self.seed)
        rules = ('connector Out = file(path: "out.jsonl")\n'
                 'stream Seen = Order.from(Bus, topic: "orders") .emit(id: id) .to(Out)\n'
                 "stream Sums = Order .window(50) .aggregate(n: count(), last: max(id)) .emit(n: n, last: last) .to(Out)")
        options = ("-q", "--state-dir", "state", "--checkpoint-interval", "200ms")
        process = self.begin(rules, *options)
        self.wait_until_connected(process)
        moments = ["program"] * self.kills + ["broker"] * self.broker_kills
        chance.shuffle(moments)
        sent = deliveries = 0
        for moment in [*moments, "end"]:
            lines = [json.dumps({"id": sent + i}) for i in range(chance.randrange(100, 400))]
            sent += len(lines)
            subprocess.run(["mosquitto_pub", "-p", str(self.broker.port), "-q", "1", "-t", "orders", "-l"], input="\n".join(lines) + "\n", text=True,
                           check=True, timeout=60)
            if moment == "program":
                time.sleep(chance.random() * 0.3)
                process.kill()
                process.wait()
                process = self.begin_again(*options)
            elif moment == "broker":
                time.sleep(1.5)  # its own interval for saving
                self.broker.crash()
                deliveries += self.deliveries()
                self.broker.start()
        self.check_seen(process, sent, deliveries, len(moments))

    def deliveries(self) -> int:
        """Messages that the broker has sent since it was started."""
        return pathlib.Path(self.broker.home.name, "log").read_text(encoding="utf-8", errors="replace").count("Sending PUBLISH to")

    def check_seen(self, process: "subprocess.Popen[str]", sent: int, deliveries: int, kills: int) -> None:
        """Every message is there, and only those twice that the broker has sent twice."""
        file = pathlib.Path(self.folder.name, "out.jsonl")
        wait_until(lambda: any(row.get("id") == sent - 1 for row in self.rows(file)), "the last row", progress=lambda: len(self.rows(file)), interval=0.1)
        process.send_signal(signal.SIGTERM)
        _, said = process.communicate(timeout=30)
        self.assertEqual(process.returncode, 0, said)
        counts = collections.Counter(row["id"] for row in self.rows(file) if row["event_type"] == "Seen")
        self.assertEqual(sorted(counts), list(range(sent)), said)
        doubled, repeated = counts.total() - sent, deliveries + self.deliveries() - sent
        self.assertLessEqual(doubled, repeated)
        sums = [row["n"] for row in self.rows(file) if row["event_type"] == "Sums"]
        self.assertEqual(sums, [50] * (counts.total() // 50))
        print(f"{sent} messages, {kills} kills: nothing lost, {doubled} twice, the broker repeated {repeated}", file=sys.stderr)

    def rows(self, file: pathlib.Path) -> list[Row]:
        if not file.exists():
            return []
        return [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines() if line.endswith("}")]


class AsItComes(Conformance, Program):
    """Mosquitto with the settings of its package: it queues 1,000 messages for a client, and saves them every 30 minutes."""
    rules = 'connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C, topic: "orders") .emit(id: id) .to(Out)'

    def setUp(self) -> None:
        super().setUp()
        self.server: Mosquitto = Mosquitto()
        self.addCleanup(self.server.close)

    def declaration(self, **changes: str) -> str:
        parameters = {"host": '"127.0.0.1"', "port": str(self.server.port)} | changes
        return f"connector C = mqtt({', '.join(f'{name}: {value}' for name, value in parameters.items())})"

    def connected(self, times: int, **changes: str) -> Run:
        run = self.begin(self.rules, **changes)
        wait_until(lambda: run.said().count("connected to") == times, "a connection")
        return run

    def publish(self, begin: int, end: int) -> None:
        subprocess.run(["mosquitto_pub", "-p", str(self.server.port), "-q", "1", "-t", "orders", "-l"], text=True, check=True, timeout=60,
                       input="".join(json.dumps({"id": i}) + "\n" for i in range(begin, end)))

    def test_a_queue_that_ran_over_while_the_program_was_away(self) -> None:
        self.assertEqual(self.connected(1).stop(), 0)
        self.publish(0, 1500)
        run = self.connected(2)
        wait_until(lambda: "had queued 1000 messages" in run.said(), "a warning")
        self.publish(1500, 1501)
        wait_until(lambda: len(self.rows()) == 1001, "all that is left")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertIn("dropped 500 messages for this client, according to gaps in its packet identifiers (500 since startup)", run.said())
        self.assertNotIn("no longer has this pipeline's session", run.said())

    def burst(self, **changes: str) -> str:
        """1,500 messages while the program does not get to them, and one afterwards."""
        run = self.connected(1, **changes)
        freeze(run.process.pid)
        self.publish(0, 1500)
        run.process.send_signal(signal.SIGCONT)
        wait_until(lambda: len(self.rows()) >= 1000, "what was queued")
        self.publish(1500, 1501)
        wait_until(lambda: self.rows()[-1]["id"] == 1500, "the last one")
        self.assertEqual(run.stop(), 0, run.said())
        return run.said()

    def test_a_queue_that_runs_over_in_a_burst(self) -> None:
        said = self.burst()
        self.assertIn(f"dropped {1501 - len(self.rows())} messages", said)

    def test_version_5_has_room_for_a_burst(self) -> None:
        self.assertNotIn("gaps in its packet identifiers", self.burst(version="5"))
        self.assertEqual([row["id"] for row in self.rows()], list(range(1501)))

    def check_retained(self, **changes: str) -> None:
        sent = []

        def send(topic: str, *options: str) -> None:
            sent.append(len(sent))
            self.server.publish(topic, json.dumps({"id": sent[-1]}), "-q", "2", *options)

        def check(run: Run, subscriptions: int) -> None:
            log = pathlib.Path(self.server.home.name, "log")
            wait_until(lambda: log.read_text().count("Sending SUBACK") >= subscriptions, "a subscription")
            send("a/live", "-r")
            wait_until(lambda: {row["id"] for row in self.rows()} == set(sent), "all messages")
            self.assertEqual(run.stop(), 0, run.said())
            self.assertEqual(sorted(row["id"] for row in self.rows()), sent)

        rules = self.rules.replace("orders", "a/+")
        for number in range(25):  # more than the broker sends without an acknowledgment
            send(f"a/{number}", "-r")
        check(self.begin(rules, **changes), 1)
        send("a/0", "-r")
        send("b", "-r")
        rules += '\nstream Added = Other.from(C, topic: "b") .emit(id: id) .to(Out)'
        check(self.begin(rules, **changes), 2)
        send("a/1", "-r", "-q", "0")  # is not queued
        if changes.get("version") == "5":
            changes["client_id"] = '"without-a-session"'
        check(self.begin(rules, **changes), 3)

    def test_retained_messages_are_processed_once(self) -> None:
        self.check_retained()

    def test_retained_messages_with_qos_2(self) -> None:
        self.check_retained(qos="2")

    def test_retained_messages_with_version_5(self) -> None:
        self.check_retained(version="5")

    def test_a_broker_that_has_lost_the_session(self) -> None:
        self.assertEqual(self.connected(1).stop(), 0)
        self.server.crash()
        self.server.start()
        self.assertIn("no longer has this pipeline's session", self.connected(2).said())


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=MqttConnector.kills)
    options.add_argument("--broker-kills", type=int, default=MqttConnector.broker_kills)
    options.add_argument("--seed", type=int, default=MqttConnector.seed)
    given, rest = options.parse_known_args()
    MqttConnector.kills, MqttConnector.broker_kills, MqttConnector.seed = given.kills, given.broker_kills, given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
