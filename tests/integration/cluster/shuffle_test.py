"""A partitioned pipeline produces the rows of `varpulis run` while its workers fail and while it is rescaled.

usage: shuffle_test.py PROGRAM
"""
import datetime
import json
import random
import re
import signal
import threading
import types
import urllib.request
from typing import Any

from clusters import Cluster, Member
from frozen import freeze
from machines import Between, Machine
from program import Program, main
from waiting import wait_until

from server import free_port

# Deadlines are half an hour away from all events, so the idle clock never reaches one.
RULES = """
stream Sums = T .where(v > 0) .partition_by(k) .window(6h, align: true) .aggregate(total: sum(v)) .emit(k: k, total: total)
stream Rises = T where v > 0 as a -> T where v > a.v as b .within(270m) .partition_by(k) .emit(k: a.k, low: a.v, high: b.v)
stream Counts = T .where(v > 0) .partition_by(k) .window(3, sliding: 1) .aggregate(total: sum(v)) .emit(k: k, total: total)
stream Overall = Counts .window(5, sliding: 1) .aggregate(most: max(total)) .emit(most: most)
"""
# Release 0.4 ran `Sums` in the tasks.
CHAIN = """
stream Sums = T .distinct(v, per: k, within: 1h) .where(v > 0) .partition_by(k) .window(6h, align: true) .aggregate(total: sum(v)) .emit(k: k, total: total)
stream Above = join(Sums, T) .on(Sums.k == T.k) .window(12h) .where(T.v > 50) .emit(k: T.k, total: Sums.total)
"""
START = datetime.datetime(2020, 1, 1, 0, 30, tzinfo=datetime.UTC)


class Shuffle(Program):
    def deploy(self, server: Machine, rules: str = RULES) -> None:
        self.rules = rules
        self.server, self.random, self.hour = server, random.Random(1), 0
        self.events: list[dict[str, Any]] = []
        self.rows: list[dict[str, Any]] = []
        answer = server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": rules, "partitions": 4})
        self.assertEqual(answer.status, 201, answer)

    def event(self, hour: int, value: int, padding: int = 0) -> dict[str, Any]:
        return {"event_type": "T", "timestamp": (START + datetime.timedelta(hours=hour)).isoformat(),
                "fields": {"k": f"key {self.random.randrange(24)}" + "." * padding, "v": value}}

    def post(self, events: list[dict[str, Any]]) -> None:
        answer = self.server.post("events-batch", {"events": events})
        self.assertEqual((answer.status, answer.json.get("accepted")), (200, len(events)), answer)
        self.events += events
        self.rows += [{"event_type": row["event_type"]} | row["fields"] for row in answer.json["output_events"]]

    def send(self, batches: int = 5, padding: int = 0) -> None:
        """One event in ten is late."""
        for _ in range(batches):
            self.hour += 1
            self.post([self.event(self.hour - self.random.choice([0] * 9 + [7]), self.random.randrange(1, 100), padding) for _ in range(30)])

    def tasks(self) -> list[dict[str, Any]]:
        return list(self.server.call("GET", "/api/v1/pipelines/rules/scaling").json.get("tasks", []))

    def scale(self, count: int) -> None:
        self.server.command("scale", "rules", "--partitions", str(count))
        self.send()
        if count > 1:
            wait_until(lambda: sum("events" in task for task in self.tasks()) == count, "the load of the new tasks")

    def metric(self, name: str) -> float:
        with urllib.request.urlopen(f"{self.server.url}/metrics", timeout=30) as answer:
            return sum(float(line.split()[-1]) for line in answer.read().decode().splitlines() if line.startswith(name))

    def remote_worker(self, cluster: Cluster) -> Member:
        """Waits until all tasks run on their assigned workers, and returns one that does not merge."""
        owner = cluster.wait_until_running()

        def remote() -> list[str]:
            return [task.get("worker_id", "") for task in self.tasks() if task.get("worker_id") != owner.name]

        def hosted() -> list[str]:
            alive = [worker for worker in cluster.workers.values() if worker.process.poll() is None]
            return [worker.name for worker in alive for _ in range(worker.call("GET", "/health").json["remote_tasks"])]

        wait_until(lambda: bool(remote()) and sorted(remote()) == hosted() and not cluster.cause(), "the tasks to reach their workers")
        return cluster.workers[remote()[0]]

    def compare_with_run(self) -> None:
        self.post([self.event(self.hour + 24, 0)])  # closes the windows
        lines = [json.dumps({"event_type": "T", "timestamp": each["timestamp"]} | each["fields"]) + "\n" for each in self.events]
        done = self.run_program("run", self.path("rules.vpl", self.rules), self.path("events.jsonl", "".join(lines)), "--json")
        expected = [json.loads(line) for line in done.stdout.splitlines()]
        for row in expected:
            del row["timestamp"]
        self.assertEqual({row["event_type"] for row in expected}, set(re.findall(r"^stream (\w+)", self.rules, re.MULTILINE)))
        for number, (row, wanted) in enumerate(zip(self.rows, expected, strict=True)):
            self.assertEqual(row, wanted, f"row {number}")

    def test_a_single_server_rescales_and_recovers(self) -> None:
        self.deploy(Machine(self, "server"))
        self.send()
        for count in (8, 3, 1, 2):
            self.scale(count)
            self.server.restart()
        self.compare_with_run()

    def test_a_chain_that_an_earlier_release_partitioned_runs_in_the_merging_task(self) -> None:
        self.assertIn("runs all of it in the merging task", self.run_program("check", "--partitioning", self.path("chain.vpl", CHAIN)).stdout)
        cluster = Cluster(self, workers=2)
        self.deploy(cluster, CHAIN)
        cluster.wait_until_running()
        self.send(12)
        self.server.command("scale", "rules", "--partitions", "3")
        self.send(12)
        self.assertFalse(cluster.cause())
        self.compare_with_run()

    def test_killed_workers_and_rescaling_change_no_row(self) -> None:
        cluster = Cluster(self, workers=3, worker_options=("--checkpoint-interval", "1s"))
        self.deploy(cluster)
        victim = self.remote_worker(cluster)
        self.send()
        victim.kill()
        self.send()
        wait_until(lambda: self.metric("varpulis_task_fallbacks_total") > 0, "the fallback to be counted")
        victim.start()
        self.scale(8)
        self.remote_worker(cluster)
        self.send()
        owner = cluster.owner()
        owner.kill()
        cluster.wait_until_running(away_from=owner)
        self.send()
        self.scale(3)
        self.compare_with_run()
        for worker in cluster.workers.values():
            if worker is not owner:
                worker.stop()

    def test_an_invalid_reply_restarts_only_its_pipeline(self) -> None:
        self.server = cluster = Cluster(self, workers=0, survives=False)
        to_corrupt = threading.Semaphore(0)

        def corrupt(path: str, answer: bytes) -> bytes:
            """Overwrites part of the task's reply, and leaves the framing around it intact."""
            if path.endswith("run-task") and len(answer) > 30 and to_corrupt.acquire(blocking=False):
                return answer[:16] + b"\xff" * 12 + answer[28:]
            return answer

        for _ in range(2):
            port = free_port()
            between = Between(self, types.SimpleNamespace(url=f"http://127.0.0.1:{port}"))
            between.change_answer = corrupt
            cluster.add_worker("--advertise-address", between.url, port=port)
        source = "stream Sums = T .partition_by(k) .window(3) .aggregate(total: sum(v)) .emit(total: total)"
        self.assertEqual(cluster.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source, "partitions": 4}).status, 201)
        self.remote_worker(cluster)
        owner = cluster.owner()

        def totals(factor: int) -> list[int]:
            answer = cluster.post("events-batch", {"events": [{"event_type": "T", "fields": {"k": k, "v": factor * k}} for k in range(24)]})
            self.assertIsNone(owner.process.poll(), owner.said())
            self.assertEqual(answer.status, 200, answer)
            return [row["fields"]["total"] for row in answer.json["output_events"]]

        self.assertEqual(totals(1), [])
        self.remote_worker(cluster)
        to_corrupt.release()
        self.assertEqual(totals(10), [])
        self.assertIn("has lost the state of task", owner.said() + cluster.said())
        self.assertEqual(totals(100), [111 * k for k in range(24)])

    def test_a_frozen_worker_is_reported_and_a_drain_moves_the_tasks(self) -> None:
        cluster = Cluster(self, workers=3, survives=False, timeout=120)
        self.deploy(cluster)
        victim = self.remote_worker(cluster)
        self.send(batches=20, padding=10_000)  # enough for snapshots of the tasks
        freeze(victim.process.pid)
        self.send()
        wait_until(lambda: cluster.cause() == {"code": "task_unavailable", "worker_id": victim.name}, "the degradation")
        wait_until(lambda: self.metric("varpulis_tasks_displaced") > 0, "the displaced task")
        wait_until(lambda: "task_unavailable" in str(cluster.call("GET", "/api/v1/overview").json), "the overview")
        wait_until(lambda: cluster.call("GET", "/health").json["components"]["pipelines"]["degraded"] == 1, "the component health")
        victim.process.send_signal(signal.SIGCONT)
        wait_until(lambda: not cluster.cause(), "the task to return")
        self.send(padding=10_000)
        cluster.command("cluster", "drain", cluster.owner().name)
        self.remote_worker(cluster)
        self.send()
        self.compare_with_run()


if __name__ == "__main__":
    main()
