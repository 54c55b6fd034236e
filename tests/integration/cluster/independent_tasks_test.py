"""Independent tasks give each key the results of `varpulis run` through kills and rescaling, and more workers hold more keys.

usage: independent_tasks_test.py PROGRAM
"""
import json
import re
import sys
import time
import unittest
import urllib.request

from clusters import Cluster
from kafka_broker import (
    IS_HERE,
    MISSING,
    KafkaBroker,
    KafkaClient,
    KafkaReader,
    rows_of,
)
from keyed_load import (
    NEVER_IDLE,
    RULES,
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
from program import Program, Row, assert_names, main
from upgrades import TO_HOOK
from waiting import wait_until

PARTITIONS = 12
ON_TWO, ON_FOUR = [6, 6], [3, 3, 3, 3]
LIMIT_MB = 8


class Equality(Program):
    def start_cluster(self, workers: int) -> Cluster:
        return Cluster(self, *TO_HOOK, workers=workers, worker_options=(*TO_HOOK, "--checkpoint-interval", "2s"))

    def kill_and_rescale(self, cluster: Cluster, load: KeyedLoad) -> None:
        victim = cluster.workers[await_spread(cluster, ON_TWO)["rules#0"]]
        with load.running():
            victim.kill()
            await_spread(cluster, ON_TWO)
            victim.start()
            load.await_progress()
            cluster.command("scale", "rules", "--workers", "4")
            await_spread(cluster, ON_FOUR)
            load.await_progress()
            cluster.command("scale", "rules", "--workers", "2")
            victim.kill()  # while tasks are moving
            await_spread(cluster, ON_TWO)

    def expected(self, load: KeyedLoad) -> list[Row]:
        rows = results_of_run(self, RULES, load.events)
        self.assertEqual({row["event_type"] for row in rows}, {"Sums", "Closed", "Left"})
        return rows

    def test_http_input_to_alternating_workers(self) -> None:
        cluster, sink = self.start_cluster(4), Sink(self)
        deploy_independent(cluster, sink.attach(RULES.replace(".emit(k: a.k, v:", '.alert(message: "left {a.v}") .emit(k: a.k, v:')), PARTITIONS, workers=2)
        load = KeyedLoad(Producer(cluster.workers.values()).send)
        self.kill_and_rescale(cluster, load)
        load.finish()
        expected = self.expected(load)
        assert_results(self, sink.rows, expected)
        wait_until(lambda: processed(cluster) == len(load.events), "each event to count once")

        def stored_alerts() -> list[str]:
            pages = [cluster.call("GET", "/api/v1/alerts?limit=1000").json]
            while pages[-1].get("next"):
                pages.append(cluster.call("GET", f"/api/v1/alerts?limit=1000&before={pages[-1]['next']}").json)
            return [alert["message"] for page in pages for alert in page["alerts"] if "message" in alert]

        alerts = [f"left {row['v']}" for row in expected if row["event_type"] == "Left"]
        wait_until(lambda: len(stored_alerts()) >= len(alerts), "all alerts")
        self.assertCountEqual(stored_alerts(), alerts)

    @unittest.skipIf(not IS_HERE, MISSING)
    def test_kafka_input_with_a_backlog(self) -> None:
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        client, cluster = KafkaClient(broker.port), self.start_cluster(4)
        client.make_topic("in", PARTITIONS)

        def publish(events: list[Row]) -> None:
            for each in events:
                client.producer.produce("in", json.dumps(each), partition=each["k"] % PARTITIONS)
            self.assertEqual(client.producer.flush(60), 0)

        def deploy(name: str, tasks: int, workers: int) -> KafkaReader:
            client.make_topic(name)
            source = f"""connector Log = kafka(brokers: "127.0.0.1:{broker.port}")
stream Input = T.from(Log, topic: "in", group_id: "{name}", auto_offset_reset: "earliest", partitioned_by: "k")
""" + RULES.replace("SINK", f'.to(Log, topic: "{name}", exactly_once: true)')
            deploy_independent(cluster, source, tasks, name, workers=workers)
            reader = KafkaReader(broker.port, name)
            self.addCleanup(reader.close)
            return reader

        load = KeyedLoad(publish)
        load.add(5000)
        live = deploy("rules", PARTITIONS, workers=2)
        self.kill_and_rescale(cluster, load)
        load.finish()  # the other partitions stay quiet
        # Each of these tasks merges four partitions. Without a watermark, that is exact only for a backlog.
        merged = deploy("merged", 3, workers=3)
        expected = self.expected(load)
        assert_results(self, lambda: rows_of(live.read()), expected)
        assert_results(self, lambda: rows_of(merged.read()), expected)
        wait_until(lambda: processed(cluster) == len(load.events), "each event to count once")

    def test_a_new_worker_takes_its_share(self) -> None:
        cluster, sink = self.start_cluster(2), Sink(self)
        deploy_independent(cluster, sink.attach(RULES), 6)
        before = await_spread(cluster, [3, 3])
        load = KeyedLoad(Producer([cluster, *cluster.workers.values()]).send)
        with load.running():
            new = cluster.add_worker()
            after = await_spread(cluster, [2, 2, 2])
        self.assertEqual([worker for task, worker in after.items() if worker != before[task]], [new.name] * 2)
        load.finish()
        assert_results(self, sink.rows, self.expected(load))


class Capacity(Program):
    def fill(self, cluster: Cluster, name: str, tasks: int) -> tuple[int, int]:
        """Opens sequences in shrinking steps. Returns the last number that fitted, and the number that stopped a task."""
        def send(kind: str, keys: range) -> list[Row] | None:
            answer = cluster.post("events-batch", {"events": [event(kind, 0, f"customer-{n:08}", n) for n in keys]}, name)
            if answer.status != 200:
                assert_names(answer.json["error"], "memory")
            return answer.json.get("output_events")

        def state_bytes() -> float:
            with urllib.request.urlopen(f"{cluster.url}/metrics", timeout=cluster.patience) as answer:
                return sum(map(float, re.findall(rf'(?m)^varpulis_state_bytes{{.*"{name}".*}} (\S+)$', answer.read().decode())))

        held, goal, oldest = 0, 10_000 * tasks, range(64)
        while all(send("open", range(first, min(first + 5000, goal))) is not None for first in range(held, goal, 5000)):
            time.sleep(1.1)  # a task checks its size at most once a second, when it has input
            matches = send("close", oldest)
            if matches is None or send("open", oldest) is None:
                break
            self.assertCountEqual([row["v"] for row in matches], oldest, "nothing is evicted")
            oldest = range(oldest.stop, oldest.stop + len(oldest))
            wait_until(lambda count=goal: (processed(cluster, name) or 0) >= count and state_bytes() > 0, "the size of the state")
            room = tasks * (LIMIT_MB << 20) / state_bytes() - 1
            self.assertGreater(room, -0.2, "the limit is not enforced")
            held, goal = goal, int(goal * (1 + max(0.03, 0.8 * room)))
        wait_until(lambda: cluster.cause(name).get("code") == "pipeline_memory_limit", "the cause")
        return held, goal

    def test_four_workers_hold_three_and_a_half_times_the_keys_of_one(self) -> None:
        rules = NEVER_IDLE + 'stream Closed = T where kind == "open" as a -> T where kind == "close" .partition_by(k) .within(1d) .emit(v: a.v)'
        cluster = Cluster(self, workers=4, survives=False, worker_options=("--max-program-memory", str(LIMIT_MB)))
        cluster.deploy(rules, "one")
        one_holds, one_stops = self.fill(cluster, "one", 1)
        deploy_independent(cluster, rules, 4, "four")
        await_spread(cluster, [1, 1, 1, 1], "four")
        four_hold, four_stop = self.fill(cluster, "four", 4)
        print(f"With {LIMIT_MB} MB, one worker holds {one_holds:,} keys and stops at {one_stops:,}; "
              f"four hold {four_hold:,} and stop at {four_stop:,}: at least {four_hold / one_stops:.2f} times as many", file=sys.stderr)
        self.assertGreaterEqual(four_hold, 3.5 * one_stops)


if __name__ == "__main__":
    main()
