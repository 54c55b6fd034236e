"""Events that clients send to independent tasks have the effect that they have on an unpartitioned pipeline.

usage: independent_input_test.py PROGRAM
"""
import datetime
import itertools
import random
import time
from typing import Any

from clusters import Cluster
from direct_ingestion import await_route, served
from keyed_load import (
    KEYS,
    NEVER_IDLE,
    RULES,
    START_MS,
    KeyedLoad,
    Producer,
    Sink,
    assert_results,
    await_spread,
    deploy_independent,
    event,
    processed,
    results_of_run,
)
from machines import Machine
from program import Program, Row, assert_names, main
from socket_api_test import Talk
from upgrades import TO_HOOK
from waiting import wait_until

TASKS = 4
PAIRS = "stream Pairs = T .partition_by(k) .window(2) .aggregate(a: first(v), b: last(v)) .emit(k: k, a: a, b: b)"
# The idle timeout is out of reach for the system clock, but not for the timestamps.
SHOP = """config input { idle_timeout: 10m }
stream Paid = Order as o -> Payment as p .partition_by(k) .within(2m) .emit(k: o.k, o: o.v, p: p.v) SINK
stream Unpaid = Order as o -> NOT Payment where k == o.k .partition_by(k) .within(15m) .emit(k: o.k, v: o.v) SINK
stream Orders = Order .partition_by(k) .window(20m, align: true) .aggregate(total: sum(v)) .emit(k: k, total: total) SINK
stream Visits = Click .partition_by(k) .window(session: 4m) .aggregate(total: sum(v)) .emit(k: k, total: total) SINK
"""
WATERMARKS = """config input { idle_timeout: 10m }
stream Paid = Order as o -> Payment as p .watermark(out_of_order: 30s) .partition_by(k) .within(2m) .emit(k: o.k, o: o.v, p: p.v) SINK
stream Clicks = Click .watermark(out_of_order: 1m) .partition_by(k) .window(20m) .aggregate(a: first(v), total: sum(v)) .emit(k: k, a: a, total: total) SINK
"""
COMPOSITE = """config input { idle_timeout: 10m }
stream Paid = Order as o -> Payment as p .partition_by([k, site]) .within(2m) .emit(k: o.k, site: o.site, o: o.v, p: p.v) SINK
stream Clicks = Click .partition_by(site) .window(20m, align: true) .aggregate(total: sum(v)) .emit(site: site, total: total) SINK
"""


def for_all_keys(kind: str, second: float, v: int = 1) -> list[Row]:
    return [event(kind, second, key, v) for key in range(KEYS)]


def pairs(rows: list[Row]) -> list[tuple[int, int, int]]:
    return sorted((row["k"], row["a"], row["b"]) for row in rows)


def all_pairs(a: int, b: int) -> list[tuple[int, int, int]]:
    return [(key, a, b) for key in range(KEYS)]


def shop_events(seed: int, count: int, disorder_ms: int) -> list[Row]:
    """In each phase, some types are silent. No stream reads Noise."""
    generator, now, events = random.Random(seed), START_MS, list[Row]()
    keys = [{"k": key} for key in (0, -0.0, 1, 1.0, 2, 2.0, -7, 2.5, 2**40, float(2**40), "1", "", "Zoë", 'a "long" key ' * 3, None)] + [{}]
    while len(events) < count:
        types = generator.sample(("Order", "Payment", "Click", "Noise"), generator.randint(1, 4))
        gap_ms, length = generator.choice(((2, 150), (3000, 150), (100_000, 30), (2_000_000, 4)))
        active = generator.sample(keys, generator.choice((1, 4, len(keys))))
        for _ in range(length):
            now += generator.randrange(gap_ms)
            events.append({"event_type": generator.choice(types), "timestamp": now - generator.randint(0, disorder_ms), "v": len(events),
                           "site": generator.choice(("north", 3, 3.0))} | generator.choice(active))
    return events[:count]


class Pipeline(Program):
    def deploy(self, rules: str, server: Machine | None = None) -> None:
        self.server, self.sink = server or Machine(self, "server", *TO_HOOK), Sink(self)
        deploy_independent(self.server, self.sink.attach(rules), TASKS)

    def send(self, events: list[Any], pipeline: str = "rules", **headers: str) -> Row:
        answer = self.server.post("events-batch", {"events": events}, pipeline, **headers)
        self.assertEqual(answer.status, 200, answer)
        return dict(answer.json)

    def compare_with_run(self, events: list[Row], rules: str = RULES) -> None:
        assert_results(self, self.sink.rows, results_of_run(self, rules, events))


class Seeded(Pipeline):
    def compare(self, rules: str, tasks: int, sizes: list[int], disorder_ms: int = 0) -> None:
        self.server, whole, divided = Machine(self, "server", *TO_HOOK), Sink(self), Sink(self)
        self.server.deploy(whole.attach(rules), "whole")
        deploy_independent(self.server, divided.attach(rules), tasks)
        events, count = iter(shop_events(tasks, sum(sizes), disorder_ms)), 0
        for size in sizes:
            batch = list(itertools.islice(events, size))
            count += len(self.send(batch, "whole")["output_events"])
            self.assertEqual(self.send(batch)["accepted"], size)
        wait_until(lambda: len(whole.rows()) == count, "the rows of the unpartitioned pipeline")
        self.assertEqual(len({row["event_type"] for row in whole.rows()}), rules.count("SINK"))
        self.assertEqual({"_inferred" in row for row in whole.rows()}, {False, True})
        assert_results(self, divided.rows, whole.rows())
        self.server.command("pause", "rules")  # delivers any surplus rows
        assert_results(self, divided.rows, whole.rows())

    def test_large_batches(self) -> None:
        self.compare(SHOP, 5, [5000, 1, 700])

    def test_small_batches(self) -> None:
        self.compare(SHOP, 16, [1, 1, 2, 7, 30] * 25)

    def test_one_task(self) -> None:
        self.compare(SHOP, 1, [1, 200] * 6)

    def test_disorder_within_the_watermarks(self) -> None:
        self.compare(WATERMARKS, 4, [1, 3, 40, 300] * 8, disorder_ms=20_000)

    def test_composite_keys_and_another_key_for_one_type(self) -> None:
        self.compare(COMPOSITE, 7, [1, 3, 40, 300] * 8)


class Requests(Pipeline):
    def check_all_entrances(self, nodes: list[Machine]) -> None:
        """A key must reach the same task from every node and in every form of request."""
        for node, other in zip(nodes, nodes[1:] + nodes[:1], strict=True):
            talk = Talk(self, node)
            for key in range(12):
                talk.say("inject_event", event_type="T", data={"k": key, "v": 1})
                self.assertTrue(talk.hear("event_injected")["success"])
                self.assertEqual(pairs(other.inject("rules", "T", k=key, v=2)), [(key, 1, 2)])
                self.assertEqual(node.inject("rules", "T", k=key, v=3), [])
            answer = other.post("events-batch", {"events": [{"event_type": "T", "k": key, "v": 4} for key in range(12)]})
            self.assertEqual(pairs(answer.json["output_events"]), all_pairs(3, 4)[:12])

    def test_single_events_and_websocket(self) -> None:
        self.deploy(PAIRS)
        self.check_all_entrances([self.server])
        talk = Talk(self, self.server)
        for v, key in itertools.product((5, 6), range(KEYS)):
            talk.say("inject_event", event_type="T", data={"k": key, "v": v})
        self.assertEqual(pairs([talk.hear("output_event")["data"] for _ in range(KEYS)]), all_pairs(5, 6))

    def test_workers_divide_requests_themselves(self) -> None:
        self.deploy(PAIRS, cluster := Cluster(self, survives=False))
        await_spread(cluster, [2, 2])
        for worker in cluster.workers.values():
            await_route(worker)
        before = served(cluster)
        self.check_all_entrances(list(cluster.workers.values()))
        self.assertEqual(served(cluster), before)
        self.check_all_entrances([cluster, cluster.workers["w1"]])

    def test_bad_events_are_counted_and_displace_no_other(self) -> None:
        self.deploy(PAIRS)
        self.server.deploy(PAIRS, "whole")
        bad = [event("open", 0, 1) | {"timestamp": "2099-01-01T00:00:00Z"}, {"k": 1}, 7]
        events = [*bad, *for_all_keys("open", 0), *bad, {"event_type": "Noise", "timestamp": "soon"}, *for_all_keys("open", 1, 2), *bad]
        found, wanted = self.send(events), self.send(events, "whole")
        self.assertEqual((found["accepted"], found["rejected"], found["errors"]), (2 * KEYS + 1, 3 * len(bad), wanted["errors"]))
        self.assertEqual(pairs(found["output_events"]), all_pairs(1, 2))

        def letters(name: str) -> int:
            return int(self.server.call("GET", f"/api/v1/pipelines/{name}/dlq").json["total"])

        wait_until(lambda: letters("rules") == letters("whole") > 0, "the dead letters")
        wait_until(lambda: processed(self.server) == processed(self.server, "whole"), "a count without time marks")
        self.assertEqual(self.server.post("events", bad[0]).status, 400)
        self.assertEqual(self.send([])["accepted"], 0)

    def test_events_with_an_id_count_once_in_any_batch(self) -> None:
        self.deploy(PAIRS)
        first, second = ([{"event_type": "T", "id": f"{key}/{v}", "fields": {"k": key, "v": v}} for key in range(KEYS)] for v in (1, 2))
        self.assertEqual(self.send(first + first[:5])["repeated"], 5)
        self.server.restart()
        answer = self.send([{"event_type": "Noise"}, *reversed(first), *second])
        self.assertEqual((answer["accepted"], answer["repeated"], pairs(answer["output_events"])), (2 * KEYS + 1, KEYS, all_pairs(1, 2)))
        self.assertTrue(self.server.post("events", second[3]).json["repeated"])

    def test_repeated_and_conflicting_request_keys(self) -> None:
        self.deploy(PAIRS)
        dated = [event("open", key, key) for key in range(KEYS)]
        undated = [{"event_type": "Noise", "v": v} for v in range(9)]
        for key, events in ("dated", dated), ("undated", undated):
            self.assertNotIn("repeated", self.send(events, Idempotency_Key=key))
        for end in (None, self.server.kill, self.server.stop):
            if end:
                end()
                self.server.start()
            for key, events in ("undated", undated), ("dated", dated):
                again = self.send(events, Idempotency_Key=key)
                self.assertEqual((again["accepted"], again["repeated"], again["output_events"]), (len(events), len(events), []))
            conflict = self.server.post("events-batch", {"events": [*dated, event("open", KEYS, 0, 9)]}, Idempotency_Key="dated")
            self.assertEqual((conflict.status, conflict.json["code"]), (422, "idempotency_conflict"))
        self.assertEqual(pairs(self.send(for_all_keys("open", 100, 2))["output_events"]), all_pairs(1, 2))


class PartialFailure(Pipeline):
    OPENING = for_all_keys("open", 0)
    # A task that learned of the tick before it got its own part would report false absences. Only key 0 has a true one.
    CLOSING = (*for_all_keys("close", 10)[1:], event("tick", 1000, 0))

    def fail_in_part(self, node: Machine) -> None:
        answer = node.post("events-batch", {"events": self.CLOSING}, Idempotency_Key="closing")
        self.assertEqual(answer.status, 503, answer)
        assert_names(answer.json["error"], "Idempotency-Key")

    def complete(self, node: Machine) -> None:
        time.sleep(0.5)  # several rounds of time marks, which must have no effect
        answer = Producer([node]).send(self.CLOSING, "closing")
        self.assertIn(answer.get("repeated"), range(1, len(self.CLOSING)))
        self.compare_with_run([*self.OPENING, *self.CLOSING])

    def test_a_task_at_its_memory_limit(self) -> None:
        hoard = "stream Hoard = Large .partition_by(k) .window(100000) .emit(text: text)"
        self.deploy(RULES + hoard, Machine(self, "server", *TO_HOOK, "--max-program-memory", "8"))
        self.send(self.OPENING)
        large = event("large", 0, 1) | {"event_type": "Large"}
        self.server.post("events-batch", {"events": [large | {"text": f"{n:0100000}"} for n in range(120)]})
        wait_until(lambda: self.server.post("events", large).status != 200, "the task to stop")
        wait_until(lambda: self.server.cause().get("code") == "pipeline_memory_limit", "the cause")
        self.fail_in_part(self.server)
        self.server.options = (*self.server.options[:-1], "100")
        self.server.restart()
        self.server.post("resume")
        self.complete(self.server)

    def test_tasks_on_a_dead_worker(self) -> None:
        self.deploy(RULES, cluster := Cluster(self, *TO_HOOK, survives=False, timeout=3, worker_options=TO_HOOK))
        await_spread(cluster, [2, 2])
        survivor = cluster.owner()
        (victim,) = [each for each in cluster.workers.values() if each is not survivor]
        await_route(survivor)
        self.send(self.OPENING)
        victim.kill()
        self.fail_in_part(survivor)
        victim.start()
        await_spread(cluster, [2, 2])
        self.complete(victim)


class Time(Pipeline):
    def test_a_quiet_task_advances_without_the_idle_timeout(self) -> None:
        self.deploy(RULES)
        batches = [for_all_keys("open", 0), [event("tick", 60, 0)], for_all_keys("close", 60)[::2], [event("tick", 1000, 0)]]
        for batch in batches:
            self.send(batch)
            time.sleep(0.3)  # the marks of the first tick reach the deadline, but must not pass it
        self.compare_with_run([each for batch in batches for each in batch])
        self.assertEqual(sum(row["event_type"] == "Left" for row in self.sink.rows()), KEYS // 2)

    def test_a_device_ten_minutes_ahead_causes_no_false_absence(self) -> None:
        self.deploy(RULES)
        now = int(time.time()) - START_MS // 1000
        # Enough punctual events for the pipeline, but not for any one task.
        self.send(for_all_keys("tick", now - 101) * 2 + for_all_keys("open", now - 100))
        self.send([event("open", now + 600, "fast")])
        self.send([event("tick", now + 601, "fast"), *for_all_keys("tick", now - 99)])
        time.sleep(0.5)  # several rounds of time marks
        self.send([*for_all_keys("close", now - 90)[1:], event("close", now + 602, "fast"), *for_all_keys("tick", now)])

        def matches() -> list[tuple[str, Any]]:
            return [(row["event_type"], row["k"]) for row in self.sink.rows() if row["event_type"] != "Sums"]

        wait_until(lambda: len(matches()) > KEYS, "a result for each key")
        self.assertCountEqual(matches(), [("Left", 0), ("Closed", "fast"), *(("Closed", key) for key in range(1, KEYS))])

    def test_a_declared_time_field(self) -> None:
        rules = 'event T @time(field: seen, format: "%d.%m.%Y %H:%M:%S", zone: "Europe/Berlin"):\n    seen: str\n    kind: str\n    k: int\n    v: int\n' + RULES
        self.deploy(rules)

        def send(events: list[Row]) -> None:
            for each in events:
                each["seen"] = f"{datetime.datetime.fromtimestamp(each.pop('timestamp') / 1000, datetime.UTC):%d.%m.%Y %H:%M:%S}"
            self.send(events)

        load = KeyedLoad(send)
        for size in (100, 1, 1, 100):
            load.add(size)
        load.finish()
        self.compare_with_run(load.events, rules)

    def test_the_input_settings_apply_before_events_are_divided(self) -> None:
        self.deploy(RULES.replace(NEVER_IDLE, "config input { idle_timeout: 30d, trust_clocks: true, max_ahead: 1h }"))
        now = int(time.time()) - START_MS // 1000
        opening = for_all_keys("tick", now) * 2 + for_all_keys("open", now)
        self.assertEqual(self.send([*opening, event("tick", now + 7200, 0)])["rejected"], 1)
        closing = [*for_all_keys("close", now + 1)[::2], event("tick", now + 1800, 0)]
        self.send(closing)
        self.compare_with_run(opening + closing)


class Lifecycle(Pipeline):
    """Windows and matches are open during each operation."""

    def setUp(self) -> None:
        super().setUp()
        self.deploy(RULES)
        self.load = KeyedLoad(self.send)
        self.load.add(150)

    def finish(self) -> None:
        self.load.add(150)
        self.load.finish()
        self.compare_with_run(self.load.events)

    def test_restart(self) -> None:
        for end in (self.server.kill, self.server.stop, self.server.kill):
            end()
            self.server.start()
            self.load.add(50)
        self.finish()

    def test_a_reload_keeps_the_state_and_refuses_another_key(self) -> None:
        refusal = self.server.post("reload", {"source": self.sink.attach(RULES.replace("(k)", "(shop)").replace("k == a.k", "shop == a.shop"))})
        self.assertEqual(refusal.status, 400, refusal)
        assert_names(refusal.json["error"], "`k`", "`shop`")
        self.load.add(50)
        answer = self.server.post("reload", {"source": self.sink.attach(RULES) + PAIRS.replace("= T", "= U")})
        self.assertEqual(answer.status, 200, answer)
        added = [each | {"event_type": "U"} for v in (1, 2) for each in for_all_keys("open", len(self.load.events), v)]
        self.assertEqual(pairs(self.send(added)["output_events"]), all_pairs(1, 2))
        self.finish()

    def test_a_paused_pipeline_takes_neither_events_nor_their_time(self) -> None:
        self.server.command("pause", "rules")
        refusal = self.server.post("events-batch", {"events": for_all_keys("open", 5000)})
        self.assertEqual(refusal.status, 409, refusal)
        self.server.restart()
        self.assertEqual(self.server.pipelines(), {"rules": "paused"})
        self.server.command("resume", "rules")
        self.finish()

    def test_backup_and_restore(self) -> None:
        self.server.command("pause", "rules")  # empties the sinks, whose pending rows both servers would deliver
        self.server.command("backup", "backups")
        self.server.stop()
        self.server = Machine(self, "successor", *TO_HOOK)
        self.server.command("restore", "backups", "--pipeline", "rules")
        self.server.command("resume", "rules")
        scaling = self.server.call("GET", "/api/v1/pipelines/rules/scaling").json
        self.assertEqual((scaling["mode"], scaling["partitions"]), ("independent", TASKS))
        self.finish()


if __name__ == "__main__":
    main()
