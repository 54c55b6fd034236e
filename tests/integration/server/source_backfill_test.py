"""`deploy --backfill-from` and `start_time`: a rule that is added later equals one that ran all along.

usage: source_backfill_test.py PROGRAM
"""
import datetime
import json
import pathlib
import random
import subprocess
import threading
import time
import unittest

from clusters import Cluster
from connectors import Run
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from machines import Machine
from nats_server import Nats
from program import Program, assert_names, main
from receiver import Receiver
from waiting import wait_until

DAY, CARDS = 86_400, 60
OLD = """stream Pays = Pay.from(Bus, topic: "{pays}"{start})
stream Count = Pays .partition_by(card) .window(5) .aggregate(n: count(), id: last(id)) .emit(id: id, n: n) .to(Out)
stream Seen = Pays .emit(id: id) .to(Out)
"""
WEEK = "stream Week = Pays .partition_by(card) .window(7d, sliding: 1ms) .aggregate(total: sum(amount), id: last(id)) .emit(id: id, total: total) .to(Out)\n"
CHAIN = """stream Large = Pays .where(amount > 50)
stream Again = Large as a -> Large where shop == a.shop as b .watermark(out_of_order: 1s) .partition_by(card) .within(7d) .emit(id: b.id, first: a.id) .to(Out)
"""
NEW = OLD + WEEK + CHAIN
ALLOW = ("--allow-network", "127.0.0.1")


def stamp(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).isoformat(timespec="milliseconds")


class Shop(Program):
    """Payments with increasing ids and times. Each pipeline posts its rows to a receiver of its own."""

    start = earliest = ""

    def setUp(self):
        super().setUp()
        self.chance, self.events, self.outputs = random.Random(7), [], {}
        self.topic = "pays" + str(time.time_ns())

    def pay(self, times):
        first = len(self.events)
        for at in times:
            at = max(round(at, 3), self.events[-1]["at"] + 0.002 if self.events else 0)
            self.events.append({"id": len(self.events), "at": at, "timestamp": stamp(at), "card": self.chance.randrange(CARDS),
                                "shop": self.chance.randrange(20), "amount": self.chance.randint(1, 100)})
        self.publish(self.events[first:])

    def pay_history(self, count, days=9):
        now = time.time()
        self.pay(now - 1 - days * DAY * (count - i) / count for i in range(count))

    def pay_now(self, count):
        self.pay([time.time()] * count)

    def rules(self, text, name="rules", start=None):
        if name not in self.outputs:
            self.outputs[name] = Receiver()
            self.addCleanup(self.outputs[name].server_close)
            self.addCleanup(self.outputs[name].shutdown)
        out = f'connector Out = http(url: "http://127.0.0.1:{self.outputs[name].server_port}/", batch_size: 1000)\n'
        return self.path(f"{name}.vpl", self.connector(name) + out + text.format(pays=self.topic, start=self.start if start is None else start))

    def rows(self, stream, name="rules"):
        """A sink may repeat rows after a kill."""
        lines = {line for _, body, _ in list(self.outputs[name].requests) for line in body.splitlines() if f'"{stream}"' in line}
        return sorted((json.loads(line) for line in lines), key=lambda row: (row["id"], row.get("first", 0)))

    def wait_for_all(self, name="rules", stream="Seen"):
        wait_until(lambda: (self.rows(stream, name) or [{}])[-1].get("id") == len(self.events) - 1, lambda: (name, stream, len(self.events), self.rows(stream, name)[-3:]), interval=0.2)

    def deploy_old(self, server, *options):
        """The pipeline starts at the end of the topic."""
        server.command("deploy", self.rules(OLD), *options)

        def is_reading():
            self.pay_now(1)
            return self.rows("Seen")

        wait_until(is_reading, "the first row", interval=0.2)

    def assert_weekly_totals(self, after):
        """Of the events from `after` on, by the definition of the window."""
        self.wait_for_all(stream="Week")
        by_card = [[each for each in self.events if each["card"] == card] for card in range(CARDS)]
        expected = [(last["id"], sum(each["amount"] for each in by_card[last["card"]] if each["id"] <= last["id"] and last["at"] - each["at"] < 7 * DAY))
                    for last in self.events[after:]]
        found = [row for row in self.rows("Week") if row["id"] >= after]
        self.assertEqual([(row["id"], row["total"]) for row in found], expected)
        self.assertEqual([row for row in found if "_partial" in row], [])

    def assert_like_control(self, began, ended):
        """The deployment began after `began` events, and had ended after `ended`."""
        last = len(self.events)
        self.pay_now(1)
        time.sleep(1.1)  # the next event moves the watermark past all earlier ones
        self.pay_now(100)
        for name in ("rules", "control"):
            self.wait_for_all(name)

        def later(name):
            return [row for row in self.rows("Again", name) if ended <= row["id"] < last]

        wait_until(lambda: len(later("control")) > 5 and later("rules") == later("control"), lambda: (later("rules"), later("control")), interval=0.2)
        self.assertTrue(any(self.events[row["first"]]["at"] < time.time() - 3600 for row in later("rules")))
        self.assertEqual([row for stream in ("Week", "Again") for row in self.rows(stream) if self.events[row["id"]]["at"] < self.events[began - 1]["at"] - 3], [])
        self.assert_weekly_totals(ended)
        self.assert_undisturbed()

    def assert_undisturbed(self):
        seen = [row["id"] for row in self.rows("Seen")]
        self.assertEqual(seen, list(range(seen[0], len(self.events))))
        fifths = sorted(number for card in range(CARDS) for number in [each for each in seen if self.events[each]["card"] == card][4::5])
        wait_until(lambda: len(self.rows("Count")) >= len(fifths), "the count windows")
        self.assertEqual([row["id"] for row in self.rows("Count")], fifths)

    def backfill(self, server):
        return server.call("GET", "/api/v1/pipelines/rules/source-backfill").json

    def add_rules_under_load(self, server, interrupt=None):
        server.command("deploy", self.rules(NEW, "control", self.earliest))
        self.deploy_old(server)
        is_done = threading.Event()

        def keep_paying():
            while not is_done.wait(0.03):
                self.pay_now(3)

        producer = threading.Thread(target=keep_paying)
        began = len(self.events)
        producer.start()
        try:
            command = [self.program, "deploy", self.rules(NEW), "--backfill-from", "7d", "--server", server.url]
            with subprocess.Popen(command, cwd=self.folder.name, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as client:
                self.addCleanup(client.kill)
                if interrupt:
                    wait_until(lambda: self.backfill(server).get("state") == "reading", "the backfill", interval=0.002)
                    interrupt()
                said = client.communicate(timeout=200)[0]
            ended = len(self.events)
        finally:
            is_done.set()
            producer.join()
        self.assertEqual(client.returncode, 0, said)
        assert_names(said, "Backfill: ", "Week", "Again")
        self.assertEqual("starts again" in said, interrupt is not None, said)
        for _ in range(12):
            time.sleep(0.11)
            self.pay_now(50)
        self.assert_like_control(began, ended)


class JetStream(Shop):
    start, earliest = ', begin: "end"', ', begin: "start"'

    @classmethod
    def setUpClass(cls):
        cls.nats = Nats()
        cls.addClassCleanup(cls.nats.close)

    def setUp(self):
        super().setUp()
        self.nats.add_stream(self.topic, self.topic, self.topic + "2")

    def connector(self, _name):
        return f'connector Bus = nats(url: "nats://127.0.0.1:{self.nats.port}", stream: "{self.topic}")\n'

    def publish(self, events, suffix=""):
        with self.nats.client() as client:
            client.ask_all((self.topic + suffix, json.dumps(each)) for each in events)

    def test_rules_added_under_load_equal_those_that_ran_all_along(self):
        self.pay_history(3000)
        self.add_rules_under_load(Machine(self, "state", *ALLOW))

    def test_a_new_pipeline_and_a_restart(self):
        self.pay_history(1000)
        server = Machine(self, "state", *ALLOW)
        assert_names(server.command("deploy", self.rules(OLD + WEEK), "--backfill-from", "7d").stdout, "Week", "1,000 events")
        self.assertEqual(len(server.call("GET", "/api/v1/pipelines/rules/versions").json["versions"]), 1)
        server.kill()
        self.pay_now(50)
        server.start()
        self.assert_weekly_totals(1000)
        self.assertEqual((self.rows("Seen")[0]["id"], self.rows("Week")[0]["id"], server.cause()), (1000, 1000, {}))

    def test_a_longer_window_and_a_reset_stream(self):
        self.pay_history(1000)
        server = Machine(self, "state", *ALLOW)
        self.deploy_old(server)
        for earlier in (WEEK.replace("7d", "1d"), WEEK.replace("(card)", "(shop)")):
            server.command("deploy", self.rules(OLD + earlier))
            self.pay_now(20)
            self.wait_for_all()
            self.assertIn("Backfill: Week from", server.command("deploy", self.rules(OLD + WEEK), "--backfill-from", "7d").stdout)
            after = len(self.events)
            self.pay_now(50)
            self.assert_weekly_totals(after)
        self.assertIn("not needed", server.command("deploy", "rules.vpl", "--backfill-from", "7d").stdout)
        self.assert_undisturbed()

    def test_a_rule_on_a_new_subject_continues_where_its_history_ends(self):
        server = Machine(self, "state", *ALLOW)
        self.deploy_old(server)
        self.publish([{"id": i} for i in range(7)], "2")
        tens = 'stream Tens = Refund.from(Bus, topic: "{pays}2"{start}) .window(10) .aggregate(id: sum(id)) .emit(id: id) .to(Out)\n'
        server.command("deploy", self.rules(OLD + tens), "--backfill-from", "1h")
        self.publish([{"id": i} for i in range(7, 20)], "2")
        wait_until(lambda: len(self.rows("Tens")) == 2, "two windows")
        self.assertEqual([row["id"] for row in self.rows("Tens")], [sum(range(10)), sum(range(10, 20))])

    def test_results_that_reach_before_a_truncated_history_are_marked(self):
        self.pay_history(1000)
        with self.nats.client() as client:
            client.ask(f"$JS.API.STREAM.PURGE.{self.topic}", {"keep": 100})
        server = Machine(self, "state", *ALLOW)
        self.deploy_old(server)
        done = server.command("deploy", self.rules(OLD + WEEK), "--backfill-from", "7d")
        self.assertIn("removed the oldest messages", done.stderr)
        assert_names(done.stdout, "Week", "complete only after")
        self.pay_now(1)
        self.wait_for_all(stream="Week")
        self.assertIn("_partial", self.rows("Week")[0])

    def test_the_running_version_continues_until_the_reload_and_after_a_kill(self):
        self.pay_history(100)
        server = Machine(self, "state", *ALLOW)
        self.deploy_old(server)
        source = pathlib.Path(self.rules(OLD + WEEK)).read_text()
        for is_killed in (True, False):
            self.assertEqual(server.post("source-backfill", {"source": source, "from": stamp(time.time() - 7 * DAY)}).status, 202)
            wait_until(lambda: self.backfill(server)["state"] == "ready", "the backfill")
            self.pay_now(30)
            self.wait_for_all()
            if is_killed:
                server.restart()
                self.assertEqual(self.backfill(server)["state"], "none")
        self.assertEqual((server.post("reload", {"source": source}).status, self.rows("Week")), (200, []))
        self.assertEqual((self.backfill(server)["state"], self.backfill(server)["events"]), ("complete", len(self.events)))
        after = len(self.events)
        self.pay_now(30)
        self.assert_weekly_totals(after)

    def test_what_cannot_be_read_again_is_refused_or_reported(self):
        server = Machine(self, "state", *ALLOW)
        said = server.command("deploy", self.rules(OLD, start=', durable: "shared"'), "--backfill-from", "7d", code=1).stderr
        assert_names(said, "Count", "Bus", "durable")
        self.assertEqual(server.pipelines(), {})
        for wrong in ("7", "soon", "2200-01-01"):
            self.assertIn(wrong, server.command("deploy", "rules.vpl", "--backfill-from", wrong, code=2).stderr)
        self.deploy_old(server)
        done = server.command("deploy", self.rules(OLD + "stream Posted = Login .window(1h) .aggregate(n: count())"), "--backfill-from", "7d")
        assert_names(done.stderr, "Posted was not backfilled", "Login")
        answer = server.post("source-backfill", {"source": pathlib.Path(self.rules(OLD + WEEK)).read_text(), "from": "2200-01-01T00:00:00Z"})
        self.assertEqual(answer.status, 400)
        assert_names(answer.json["error"], "2200-01-01", "future")

    def test_a_refused_reload_is_not_repeated(self):
        self.pay_history(100)
        server = Machine(self, "state", *ALLOW)
        self.deploy_old(server)
        sink = 'connector Disk{0} = file(path: "{1}")\nstream Kept{0} = Pays .emit(id: id) .to(Disk{0})\n'
        file_as_folder = sink.format(1, "rows") + sink.format(2, "rows/more.jsonl")
        done = server.command("deploy", self.rules(OLD + WEEK + file_as_folder), "--backfill-from", "7d", code=1)
        assert_names(done.stderr, "cannot open", "Disk")
        entries = server.call("GET", "/api/v1/audit").json["entries"]
        self.assertEqual([each["outcome"] for each in entries if each["action"] == "pipeline_update"], ["failure"])

    def test_the_backfill_fails_before_a_memory_limit_stops_the_pipeline(self):
        hoard = "stream {} = Pays .where(id >= {}) .window(100000) .emit(pad: pad)\n"
        self.publish([{"id": i, "card": 0, "pad": f"{i:05}" * 400} for i in range(3000)])
        server = Machine(self, "state", "--max-tenant-memory", "9", *ALLOW)
        server.command("deploy", self.rules(OLD + hoard.format("All", 0), start=self.earliest))
        wait_until(lambda: len(self.rows("Seen")) == 3000, "the history", interval=0.2)
        time.sleep(1.1)  # the size of the state is estimated once a second; a longer pause does no harm
        self.publish([{"id": 3000, "card": 0}])
        rules = self.rules(OLD + hoard.format("All", 0) + hoard.format("Most", 700), start=self.earliest)
        assert_names(server.command("deploy", rules, "--backfill-from", "1h", code=1).stderr, "backfill failed", "memory")
        self.publish([{"id": 3001, "card": 0}])
        wait_until(lambda: len(self.rows("Seen")) == 3002, "the next row", interval=0.2)
        self.assertEqual(server.pipelines(), {"rules": "running"})

    def test_a_shuffled_pipeline_on_a_cluster(self):
        self.pay_history(1000)
        cluster = Cluster(self, *ALLOW, worker_options=ALLOW)
        self.deploy_old(cluster, "--partitions", "2")
        cluster.command("deploy", self.rules(OLD + WEEK), "--backfill-from", "7d")
        after = len(self.events)
        self.pay_now(100)
        self.assert_weekly_totals(after)
        self.assert_undisturbed()

    def test_a_source_starts_at_a_time_once(self):
        self.pay_now(5)
        time.sleep(0.01)  # only separates two times; a longer pause does no harm
        start = stamp(time.time())
        self.pay_now(5)
        for _ in range(2):
            self.rules(OLD, start=f', start_time: "{start}"')
            run = Run(self, "--state-dir", "state")
            self.wait_for_all()
            run.stop()
            self.pay_now(5)
            start = stamp(time.time() + 60)
        self.assertEqual([row["id"] for row in self.rows("Seen")], list(range(5, 15)))

    def test_a_start_time_in_the_first_tenth_of_a_second(self):
        start = int(time.time()) + 1.05
        while not self.events or self.events[-1]["at"] < start + 0.1:
            self.pay_now(1)
            time.sleep(0.005)
        with self.nats.client() as client:
            stored = [client.ask(f"$JS.API.STREAM.MSG.GET.{self.topic}", {"seq": each["id"] + 1})["message"]["time"] for each in self.events]
        expected = [i for i, at in enumerate(stored) if datetime.datetime.fromisoformat(at) >= datetime.datetime.fromisoformat(stamp(start))]
        for durable in ("", ', durable: "late"'):
            with self.subTest(durable):
                self.outputs.clear()
                self.rules(OLD, start=f', start_time: "{stamp(start)}"{durable}')
                run = Run(self)
                self.wait_for_all()
                run.stop()
                self.assertEqual([row["id"] for row in self.rows("Seen")], expected)

    def test_a_restart_keeps_the_position_of_an_empty_stream(self):
        self.rules(OLD)
        run = Run(self, "--state-dir", "state")
        wait_until(lambda: "connected" in run.said(), "the connection")
        run.stop()
        self.pay_now(3)
        Run(self, "--state-dir", "state")
        self.wait_for_all()
        self.assertEqual(len(self.rows("Seen")), 3)


@unittest.skipUnless(IS_HERE, MISSING)
class Kafka(Shop):
    earliest = ', auto_offset_reset: "earliest"'

    @classmethod
    def setUpClass(cls):
        cls.broker = KafkaBroker()
        cls.addClassCleanup(cls.broker.close)
        cls.client = KafkaClient(cls.broker.port)

    def setUp(self):
        super().setUp()
        self.client.make_topic(self.topic, 6, retention_ms="-1")

    def connector(self, name):
        return f'connector Bus = kafka(brokers: "127.0.0.1:{self.broker.port}", group_id: "{name}{self.topic}")\n'

    def publish(self, events):
        for each in events:
            self.client.producer.produce(self.topic, json.dumps(each), partition=each["card"] % 6, timestamp=round(each["at"] * 1000))
        self.assertEqual(self.client.producer.flush(120), 0)

    def test_rules_added_under_load_equal_those_that_ran_all_along(self):
        self.pay_history(20_000)
        self.add_rules_under_load(Machine(self, "state", *ALLOW))

    def test_a_kill_during_the_backfill(self):
        self.pay_history(20_000)
        server = Machine(self, "state", *ALLOW)
        self.add_rules_under_load(server, server.restart)

    def test_a_failover_during_the_backfill(self):
        self.pay_history(20_000)
        cluster = Cluster(self, *ALLOW, workers=3, worker_options=ALLOW)
        self.add_rules_under_load(cluster, lambda: cluster.owner().kill())

    def test_a_new_pipeline_reads_only_the_period(self):
        self.pay_history(900)
        server = Machine(self, "state", *ALLOW)
        done = server.command("deploy", self.rules(OLD + WEEK), "--backfill-from", stamp(self.events[150]["at"]))
        self.assertIn("750 events", done.stdout)
        self.pay_now(50)
        self.assert_weekly_totals(900)
        self.assertEqual(self.rows("Seen")[0]["id"], 900)
        wait_until(lambda: sum(self.client.offsets("rules" + self.topic, self.topic, 6)) == 950, "the offsets of the group")

    def test_a_topic_pattern(self):
        self.pay_history(300)
        server = Machine(self, "state", *ALLOW)
        old, new = (text.replace('"{pays}"', '"^{pays}"') for text in (OLD, OLD + WEEK))
        self.assertIn("250 events", server.command("deploy", self.rules(old), "--backfill-from", stamp(self.events[50]["at"])).stdout)
        self.assertIn("Backfill: Week from", server.command("deploy", self.rules(new), "--backfill-from", "7d").stdout)
        self.topic += "-later"
        self.client.make_topic(self.topic, 6, retention_ms="-1")
        self.pay_now(50)
        self.assert_weekly_totals(300)

    def test_a_backfill_commits_no_offsets(self):
        self.pay_history(900)
        server = Machine(self, "state", *ALLOW)
        source = pathlib.Path(self.rules(OLD + WEEK)).read_text()
        self.assertEqual(server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source, "backfill": True}).status, 201)
        self.assertEqual(server.post("source-backfill", {"source": source, "from": stamp(self.events[150]["at"])}).status, 202)
        wait_until(lambda: self.backfill(server)["state"] == "ready", "the backfill")
        self.assertEqual(self.backfill(server)["events"], 750)
        self.assertLess(max(self.client.offsets("rules" + self.topic, self.topic, 6)), 0)

    def test_a_source_starts_at_a_time(self):
        """The second run finds the offsets that the first has committed."""
        self.pay_history(90)
        connector = self.connector("rules")
        self.connector = lambda _name: connector
        for name, start, first in (("relative", "73h", 60), ("absolute", f'"{self.events[85]["timestamp"]}"', 85)):
            self.path("rules.vpl", pathlib.Path(self.rules(OLD, name, f", start_time: {start}")).read_text())
            run = Run(self)
            self.wait_for_all(name)
            run.stop()
            self.assertEqual([row["id"] for row in self.rows("Seen", name)], list(range(first, 90)))
            self.assertEqual(sum(self.client.offsets("rules" + self.topic, self.topic, 6)), 90)


if __name__ == "__main__":
    main()
