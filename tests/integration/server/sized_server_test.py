"""A server that is sized by the manual keeps all its pipelines running.   usage: sized_server_test.py PROGRAM"""
import json
import random
import threading
import time
import unittest

from api import Api
from crowded import KEY, Crowded
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from program import main
from receiver import Receiver
from small_machine import MB, SmallMemory
from waiting import wait_until

PAID = "stream Paid = Order as o -> Payment where amount > {} as p .partition_by(k) .within(1d) .emit(n: o.n)"
TOTALS = """stream Total = Order .partition_by(k) .window(1d) .aggregate(events: count(), sum: sum(n))
stream All = Total .window(1d) .aggregate(keys: count(), events: sum(events)) .emit(keys: keys, events: events)
config input { trust_clocks: true }"""
FORWARD = """connector Bus = kafka(brokers: "127.0.0.1:{broker}", auto_offset_reset: "earliest", group_id: "{name}")
connector Desk = http(url: "http://127.0.0.1:{desk}/{name}", batch_size: 500)
stream Out = Note.from(Bus, topic: "notes") .emit(id: id, text: text) .to(Desk)"""
BEGIN = int(time.time()) - 5 * 86_400


def order(key):
    return {"k": f"customer-{key:08}", "n": key}


class Sized(Crowded):
    def state_mb(self, rule, keys):
        """As in "Capacity planning"."""
        sample = min(keys, 100_000)
        self.path("sample.jsonl", "".join(json.dumps({"event_type": "Order", "timestamp": BEGIN * 1000} | order(key)) + "\n" for key in range(sample)))
        done = self.run_program("run", "--quiet", "--provenance", "--stats=json", "-e", rule, "sample.jsonl")
        return sum(each["peak_state_bytes"] for each in json.loads(done.stderr.splitlines()[-1])["streams"]) * keys // sample // MB + 1

    def send(self, api, name, event_type, rows, second=BEGIN):
        stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(second))
        results = []
        for first in range(0, len(rows), 5000):
            events = [{"event_type": event_type, "timestamp": stamp, "fields": row} for row in rows[first:first + 5000]]
            answer = api.call("POST", f"/api/v1/pipelines/{name}/events-batch", {"events": events})
            self.assertEqual(answer.status, 200, answer)
            results += [each["fields"] for each in answer.json["output_events"]]
        return results

    def checkpoints(self, api, name):
        return sum(value for key, value in self.metrics(api).items() if key.startswith("varpulis_checkpoint_duration_seconds_count") and f'"{name}"' in key)

    def await_checkpoint(self, api, name):
        before = self.checkpoints(api, name)
        self.until(lambda: self.send(api, name, "Other", [{}]) == [] and self.checkpoints(api, name) > before)

    def reload_and_check_payments(self, api):
        answer = api.call("POST", "/api/v1/pipelines/paid/reload", {"source": PAID.format(2)})
        self.assertEqual(answer.status, 200, answer)
        paid = self.send(api, "paid", "Payment", [order(key) | {"amount": 2 + key % 2} for key in range(1000)], BEGIN + 1)
        self.assertEqual(paid, [{"n": key} for key in range(1, 1000, 2)])


class Small(Sized):
    def test_a_state_without_space_for_a_copy_is_saved_and_reloaded(self):
        keys = 250_000
        state = self.state_mb(PAID.format(1), keys)
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", "1s", "--max-program-memory", str(state * 3 // 2), "--max-memory", str(3 * state), key=KEY)
        api.deploy(PAID.format(1), "paid")
        self.send(api, "paid", "Order", [order(key) for key in range(keys)])
        self.await_checkpoint(api, "paid")
        self.reload_and_check_payments(api)
        api.stop()
        api.start()
        self.assertEqual(self.send(api, "paid", "Payment", [order(keys - 1) | {"amount": 3}], BEGIN + 2), [{"n": keys - 1}])


class InTurn(Sized):
    def test_no_snapshot_is_abandoned_for_another(self):
        keys, names, chance = 500_000, ("first", "second", "third"), random.Random(1)
        limit = 3 * len(names) * self.state_mb(TOTALS, keys) + 100
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", "2s", "--max-program-memory", str(limit), "--max-memory", str(limit), key=KEY)
        for name in names:
            api.deploy(TOTALS, name)
        for first in range(0, keys, 10_000):
            for name in names:
                self.send(api, name, "Order", [order(key) for key in range(first, first + 10_000)])
        wanted = {name: self.checkpoints(api, name) + 6 for name in names}

        def has_saved_under_load():
            for name in names:
                self.send(api, name, "Order", [order(chance.randrange(keys)) for _ in range(2000)])
            return all(self.checkpoints(api, name) >= wanted[name] for name in names)

        self.until(has_saved_under_load)
        self.assertNotIn("pause", api.stop())


class Outage(Receiver):
    """Counts the rows that it accepts, by path, and keeps no requests."""

    def __init__(self):
        super().__init__()
        self.is_down = True
        self.ids = {}
        self.accepted = []
        self.requests = self

    def answer_to(self, body):
        self.accepted = [] if self.is_down else [json.loads(line)["id"] for line in body.splitlines()]
        return (503 if self.is_down else 200), {}, ""

    def append(self, request):
        self.ids.setdefault(request[0], []).extend(self.accepted)


@unittest.skipUnless(IS_HERE, MISSING)
class Large(Sized):
    def test_a_sink_outage_checkpoints_and_a_reload_under_load(self):
        keys, notes, forwarders = 500_000, 150_000, [f"forward{i}" for i in range(10)]
        states = [self.state_mb(rule, keys) for rule in (PAID.format(1), TOTALS)]
        broker, desk = KafkaBroker(), Outage()
        self.addCleanup(broker.close)
        self.addCleanup(desk.server_close)
        self.addCleanup(desk.shutdown)
        client = KafkaClient(broker.port)
        client.make_topic("notes", 6)
        memory = SmallMemory(self, 3 * sum(states) + 100)
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", "3s", "--max-program-memory", str(max(states) * 3 // 2), "--allow-network", "127.0.0.1", key=KEY)
        for name, rule in (("paid", PAID.format(1)), ("totals", TOTALS)):
            api.deploy(rule, name)
            self.send(api, name, "Order", [order(key) for key in range(keys)])
        for name in forwarders:
            api.deploy(FORWARD.format(broker=broker.port, desk=desk.server_port, name=name), name)

        chance, updates, failures, ends = random.Random(1), [], [], threading.Event()

        def update_totals():
            try:
                while not ends.wait(0.05):
                    updates.append(self.send(api, "totals", "Order", [order(chance.randrange(keys)) for _ in range(1000)]))
            except (AssertionError, OSError) as error:
                failures.append(error)

        load = threading.Thread(target=update_totals)
        load.start()
        self.addCleanup(load.join)
        self.addCleanup(ends.set)
        client.publish_by_id("notes", [{"id": i, "text": "x" * 250} for i in range(notes)], 6)
        self.until(lambda: sum(key.startswith("varpulis_connector_healthy") and '"Desk"' in key and value == 0 for key, value in self.metrics(api).items()) == len(forwarders))
        for name in ("paid", "totals", "paid"):
            self.await_checkpoint(api, name)
        self.reload_and_check_payments(api)
        self.await_checkpoint(api, "totals")
        desk.is_down = False

        def delivered():
            return sum(map(len, desk.ids.values()))

        wait_until(lambda: delivered() >= notes * len(forwarders), "the rows of all forwarders", progress=delivered)
        ends.set()
        load.join()
        self.assertEqual(failures, [])
        self.assertEqual({path: sorted(ids) == list(range(notes)) for path, ids in desk.ids.items()}, {f"/{name}": True for name in forwarders})
        totals = [row for day in (2, 4) for row in self.send(api, "totals", "Order", [order(keys)], BEGIN + day * 86_400)]
        self.assertEqual(totals[0], {"keys": keys, "events": keys + 1000 * len(updates)})
        self.assertEqual({each["status"] for each in api.call("GET", "/api/v1/pipelines").json["pipelines"]}, {"running"})
        self.assertEqual((self.metrics(api)["varpulis_memory_stopped_programs"], memory.kills()), (0, 0))
        api.stop()


if __name__ == "__main__":
    main()
