"""Processing continues during the checkpoint of a large state, and no failure during one loses data.   usage: concurrent_checkpoints_test.py PROGRAM"""
import concurrent.futures
import itertools
import json
import pathlib
import signal
import threading
import time
import unittest
from collections.abc import Callable, Iterable
from typing import Any

from checkpoint_traps import CheckpointTraps
from clusters import Cluster, Member
from counted_load import KEY, call
from incremental_checkpoints_test import OFTEN, SEQUENCES, checkpoints_in, payload
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from program import SLOWDOWN, Program, assert_names, main
from small_machine import SmallDisk
from snapshot_process import SnapshotProcess, snapshot_processes
from waiting import wait_until

# At 2 KB each. A server forks for a state of at least 4 MB and 1/64 of its resident memory, which sanitizers multiply.
KEYS = 4000 if SLOWDOWN == 1 else 12_000


class Sequences:
    """A pipeline with one open sequence per key. A lost event gives no match, and a duplicate gives two."""

    def __init__(self, server: Member, name: str = "rules", more_source: str = "", partitions: int = 1) -> None:
        self.server, self.name, self.opened = server, name, 0
        self.opening = threading.Lock()
        source = SEQUENCES if partitions == 1 else SEQUENCES.replace(".within", ".partition_by(k) .within")
        answer = server.call("POST", "/api/v1/pipelines", {"name": name, "source": source + more_source, "partitions": partitions})
        server.test.assertEqual(answer.status, 201, answer)
        self.open(KEYS * partitions)

    def batch(self, kind: str, keys: range) -> dict[str, Any]:
        return {"events": [{"event_type": kind, "fields": {"k": k, "v": payload(k) if kind == "Open" else ""}} for k in keys]}

    def send(self, server: Member, kind: str, keys: range) -> list[dict[str, Any]]:
        rows = []
        for at in range(0, len(keys), 500):
            answer = server.post("events-batch", self.batch(kind, keys[at:at + 500]), self.name)
            server.test.assertEqual(answer.status, 200, answer)
            rows += [row.get("fields", row) for row in answer.json["output_events"]]
        return rows

    def open(self, count: int = 5) -> None:
        with self.opening:
            self.send(self.server, "Open", range(self.opened, self.opened + count))
            self.opened += count

    def keep_opening(self, ends: threading.Event) -> None:
        """Repeats an unanswered request with its idempotency key."""
        url = f"{self.server.url}/api/v1/pipelines/{self.name}/events-batch"
        while not ends.wait(0.005 * SLOWDOWN):
            wait_until(lambda: bool(call(url, self.batch("Open", range(self.opened, self.opened + 1)), idempotency_key=str(self.opened))), "an answer")
            self.opened += 1

    def close_all(self, server: Member) -> int:
        """The number of matches, which must be those of the first keys, once each."""
        rows = self.send(server, "Close", range(self.opened))
        server.test.assertEqual([(k, row["k"]) for k, row in enumerate(rows) if (row["k"], row["v"]) != (k, payload(k))][:5], [])
        return len(rows)

    def check(self) -> None:
        self.server.test.assertEqual(self.close_all(self.server), self.opened)


class Concurrent(Program):
    def setUp(self) -> None:
        super().setUp()
        self.traps = CheckpointTraps(self)
        self.pool = concurrent.futures.ThreadPoolExecutor(4)
        self.addCleanup(self.pool.shutdown)

    def serve(self, *options: str, name: str = "state") -> Member:
        return Member(self, name, "server", *options, key=KEY)

    def hold(self, server: Member, trigger: Callable[[], Any]) -> SnapshotProcess:
        """Suspends the snapshot process that `trigger` causes. The call, `self.triggered`, may still run."""
        self.traps.suspend_next_snapshot(server.process.pid)
        self.triggered = self.pool.submit(trigger)
        return self.traps.suspended_snapshot(server.process.pid)

    def hold_under_load(self, server: Member, rules: Sequences) -> SnapshotProcess:
        """Sends events until the server forks, which it does not for the first snapshot after a failed one."""
        self.traps.suspend_next_snapshot(server.process.pid)
        wait_until(lambda: rules.open() or self.traps.has_caught_snapshot(server.process.pid), "a snapshot process", interval=0.1)
        child = self.traps.suspended_snapshot(server.process.pid)
        self.check_answers_beside(child, rules)
        return child

    def check_answers_beside(self, child: SnapshotProcess, rules: Sequences) -> None:
        rules.open()
        rules.send(rules.server, "Open", range(-1, 0))
        self.assertEqual([row["k"] for row in rules.send(rules.server, "Close", range(-1, 0))], [-1])
        self.assertEqual(rules.server.pipelines()[rules.name], "running")
        self.assertEqual(child.state(), "T", "the requests waited until the snapshot process was killed")

    def hold_checkpoint(self, server: Member, rules: Sequences) -> SnapshotProcess:
        """Afterwards, some acknowledged events are newer than the snapshot."""
        while True:
            child = self.hold_under_load(server, rules)
            # A server also forks to measure a state. Only then can a checkpoint start beside the child.
            time.sleep(0.15)  # longer than the interval
            for _ in range(2):  # a checkpoint starts between two requests
                rules.open(1)
            if len(snapshot_processes(server.process.pid)) == 1:
                return child
            child.send(signal.SIGCONT)
            child.wait_until_reaped()

    def meanwhile(self, child: SnapshotProcess, action: Callable[[], Any]) -> Any:
        """The action may either abandon the checkpoint or wait for it."""
        running = self.pool.submit(action)
        concurrent.futures.wait([running], 0.3 * SLOWDOWN)
        child.send(signal.SIGCONT)
        return running.result()

    def checkpoint_after(self, action: Callable[[], object], folder: str = "state") -> None:
        before = set(checkpoints_in(self.path(folder)))
        action()
        wait_until(lambda: bool(set(checkpoints_in(self.path(folder))) - before), "a checkpoint")

    def check_backup(self, server: Member, rules: Sequences) -> None:
        folders = (f"backup-{number}" for number in itertools.count())

        def back_up() -> tuple[str, int]:
            rules.open()
            folder, opened = next(folders), rules.opened
            rules.server.command("backup", folder)
            return folder, opened

        wait_until(lambda: not snapshot_processes(server.process.pid), "earlier checkpoints")
        child = self.hold(server, back_up)
        self.check_answers_beside(child, rules)
        child.send(signal.SIGCONT)
        folder, opened = self.triggered.result()
        restored = self.serve(name="restored")
        restored.command("restore", folder)
        self.assertGreaterEqual(rules.close_all(restored), opened)
        rules.check()


class OnServer(Concurrent):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.serve(*OFTEN)
        self.rules = Sequences(self.server)
        self.child = self.hold_checkpoint(self.server, self.rules)

    def check_recovery(self) -> None:
        self.server.restart()
        self.rules.check()
        self.assertNotIn("corrupt", self.server.said())

    def test_events_during_a_checkpoint_are_recovered_once(self) -> None:
        self.checkpoint_after(lambda: self.child.send(signal.SIGCONT))
        self.child.wait_until_reaped()
        self.check_recovery()
        self.assertNotIn("snapshot process", self.server.said())

    def check_retry_after(self, failure: Callable[[], object]) -> None:
        self.checkpoint_after(failure)
        self.child.wait_until_reaped()
        wait_until(lambda: "snapshot process" in self.server.said(), "the warning")
        assert_names(self.server.said(), "WARN", "snapshot process")
        self.checkpoint_after(self.rules.open)
        self.check_recovery()

    def test_a_killed_snapshot_process_is_retried(self) -> None:
        self.check_retry_after(lambda: self.child.send(signal.SIGKILL))

    def test_a_silent_snapshot_process_is_killed(self) -> None:
        self.check_retry_after(self.child.wait_until_reaped)

    def test_undeploy(self) -> None:
        self.assertEqual(self.meanwhile(self.child, lambda: self.server.call("DELETE", "/api/v1/pipelines/rules")).status, 200)
        self.child.wait_until_reaped()
        wait_until(lambda: not list(pathlib.Path(self.path("state/programs")).iterdir()), "the removal of the state")
        self.server.restart()
        self.assertEqual(self.server.pipelines(), {})

    def test_reload(self) -> None:
        answer = self.meanwhile(self.child, lambda: self.server.post("reload", {"source": SEQUENCES + "stream More = T .emit(v: v)\n"}))
        self.assertEqual(answer.status, 200, answer)
        self.child.wait_until_reaped()
        self.rules.open()
        self.check_recovery()
        self.assertEqual([row["v"] for row in self.server.inject("rules", "T", v=1)], [1])

    def test_graceful_stop(self) -> None:
        self.meanwhile(self.child, self.server.stop)
        self.child.wait_until_dead()
        self.check_recovery()


class Backup(Concurrent):
    def test_a_server_answers_during_a_backup(self) -> None:
        server = self.serve("--checkpoint-interval", "1h")
        self.check_backup(server, Sequences(server))


class Kills(Concurrent):
    def wait_for_more(self, pipelines: list[Sequences]) -> None:
        wanted = {each: each.opened + 5 for each in pipelines}
        wait_until(lambda: all(each.opened >= count for each, count in wanted.items()), "answers from all pipelines")

    def kill_under_load(self, rounds: int) -> None:
        server, ends = self.serve(*OFTEN), threading.Event()
        pipelines = [Sequences(server, name, f'connector Log = file(path: "{name}.jsonl")\nstream Seen = Open .emit(k: k) .to(Log)\n') for name in ("one", "two")]
        senders = [self.pool.submit(each.keep_opening, ends) for each in pipelines]
        try:
            for number in range(rounds):
                child = self.hold(server, lambda: None)
                self.wait_for_more(pipelines)
                self.assertEqual(child.state(), "T")
                children = snapshot_processes(server.process.pid)
                if number % 2:  # the kill hits the writing or the commit of a snapshot that is older than the output
                    child.send(signal.SIGCONT)
                    time.sleep(0.004 * number * SLOWDOWN)
                server.kill()
                for orphan in children:
                    orphan.wait_until_dead()
                server.start()
                self.wait_for_more(pipelines)
        finally:
            ends.set()
            concurrent.futures.wait(senders)
        for sender, each in zip(senders, pipelines, strict=True):
            sender.result()
            each.check()
        self.assertNotIn("corrupt", server.stop())
        for each in pipelines:
            (output,) = pathlib.Path(self.folder.name).rglob(f"{each.name}.jsonl")
            self.assertEqual([json.loads(line)["k"] for line in output.read_text().splitlines()], list(range(each.opened)))

    def test_kills_lose_and_duplicate_nothing(self) -> None:
        self.kill_under_load(3)

    def test_many_kills(self) -> None:
        self.kill_under_load(30)


@unittest.skipUnless(IS_HERE, MISSING)
class FromKafka(Concurrent):
    def test_a_backlog_in_several_partitions_survives_kills_during_checkpoints(self) -> None:
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        client, times, keys = KafkaClient(broker.port), itertools.count(1_600_000_000), itertools.count()
        client.make_topic("t", 6)

        def publish(step: int, ids: Iterable[int]) -> None:
            client.publish_by_id("t", [{"timestamp": next(times), "id": k, "step": step, "v": payload(k) if step == 1 else ""} for k in ids], 6)

        def matches() -> list[tuple[int, bool]]:
            rows = [json.loads(line) for file in pathlib.Path(self.folder.name).rglob("out.jsonl") for line in file.read_text().split("\n")[:-1]]
            return sorted((row["k"], row["v"] == payload(row["k"])) for row in rows)

        publish(1, itertools.islice(keys, KEYS))
        server = self.serve(*OFTEN, "--allow-network", "127.0.0.1")
        server.deploy(f"""connector Log = kafka(brokers: "127.0.0.1:{broker.port}")
connector Out = file(path: "out.jsonl")
stream In = E.from(Log, topic: "t", auto_offset_reset: "earliest")
stream S = In where step == 1 as a -> In where step == 2 as b .partition_by(id) .within(30d) .emit(k: a.id, v: a.v) .to(Out)
""")
        closed = 0
        for completes in (False, True, False):
            child = self.hold(server, lambda: publish(1, itertools.islice(keys, 6)))
            self.triggered.result()
            publish(2, range(closed, closed + 60))
            closed += 60
            wait_until(lambda count=closed: len(matches()) >= count, "matches during the checkpoint")
            self.assertEqual(child.state(), "T")
            if completes:
                self.checkpoint_after(lambda held=child: held.send(signal.SIGCONT))
            server.kill()
            publish(1, itertools.islice(keys, 600))
            server.start()
        opened = next(keys)
        publish(2, range(closed, opened))
        wait_until(lambda: len(matches()) >= opened, "all matches")
        server.stop()
        self.assertEqual(matches(), [(k, True) for k in range(opened)])


class FullDisk(Concurrent):
    def test_it_is_reported_and_the_previous_checkpoint_stays_usable(self) -> None:
        disk = SmallDisk(self, 400)
        server = self.serve("--state-dir", disk.state, *OFTEN)
        rules, folder = Sequences(server), str(disk.folder)
        self.checkpoint_after(rules.open, folder)
        child = self.hold_checkpoint(server, rules)
        previous = checkpoints_in(folder)
        # Otherwise the server makes room for the checkpoint by deleting its recording and spare journal segments.
        for number, file in enumerate([each for each in disk.folder.rglob("*") if each.is_file()]):
            (disk.folder / f"pinned-{number}").hardlink_to(file)
        disk.fill()
        wait_until(lambda: server.call("GET", "/ready").json.get("cause") == {"code": "disk_full"}, "the probe to fail")
        child.send(signal.SIGCONT)
        wait_until(lambda: "No space left on device" in server.said(), "the checkpoint to fail")
        child.wait_until_reaped()
        assert_names(server.said(), "WARN", "is full")
        server.kill()
        self.assertIn(previous[-1], checkpoints_in(folder))
        disk.make_room()
        server.start()
        self.checkpoint_after(rules.open, folder)
        rules.check()
        self.assertNotIn("corrupt", server.said())


class OnCluster(Concurrent):
    def test_a_worker_answers_and_its_checkpoints_survive_it(self) -> None:
        cluster = Cluster(self, worker_options=OFTEN, timeout=3 * SLOWDOWN)
        rules = Sequences(cluster)
        worker = cluster.owner()
        completed = self.hold_checkpoint(worker, rules)
        self.checkpoint_after(lambda: completed.send(signal.SIGCONT), "store")
        interrupted = self.hold_checkpoint(worker, rules)
        worker.kill()
        interrupted.wait_until_dead()
        self.assertNotIn("corrupt", cluster.wait_until_running(away_from=worker).said())
        rules.check()

    def test_a_worker_answers_during_a_backup(self) -> None:
        cluster = Cluster(self, workers=1, worker_options=("--checkpoint-interval", "1h"), timeout=20 * SLOWDOWN)
        rules = Sequences(cluster)
        self.check_backup(cluster.owner(), rules)


class Shuffle(Concurrent):
    def test_a_server_answers_during_a_checkpoint_of_its_tasks(self) -> None:
        server = self.serve(*OFTEN)
        rules = Sequences(server, partitions=2)
        child = self.hold_checkpoint(server, rules)
        self.checkpoint_after(lambda: child.send(signal.SIGCONT))
        server.restart()
        rules.check()
        self.assertNotIn("corrupt", server.said())
        self.assertNotIn("in the background", server.said())

    def distribute(self, *options: str) -> tuple[Cluster, Sequences, Member]:
        """The last result is a worker that runs a task and does not merge."""
        cluster = Cluster(self, worker_options=options, timeout=4 * SLOWDOWN)
        rules = Sequences(cluster, partitions=2)
        (remote,) = (worker for worker in cluster.workers.values() if worker is not cluster.owner())
        wait_until(lambda: remote.call("GET", "/health").json["remote_tasks"] > 0 and not cluster.cause(), "the task to reach its worker")
        return cluster, rules, remote

    def test_a_remote_task_answers_during_a_backup(self) -> None:
        cluster, rules, remote = self.distribute("--checkpoint-interval", "1h")
        self.check_backup(remote, rules)
        self.assertNotIn("pause", cluster.owner().said())

    def test_a_task_is_rebuilt_after_failures_during_its_snapshots(self) -> None:
        cluster, rules, remote = self.distribute(*OFTEN)
        self.hold_under_load(remote, rules).send(signal.SIGKILL)
        self.checkpoint_after(rules.open, "store")
        wait_until(lambda: f"state of a task from worker {remote.name}" in cluster.owner().said(), "the warning")
        self.hold_under_load(remote, rules).send(signal.SIGCONT)
        self.checkpoint_after(rules.open, "store")
        # The rebuild needs a downloaded snapshot, and the requests before and after the one that is interrupted.
        interrupted = self.hold_under_load(remote, rules)
        remote.kill()
        interrupted.wait_until_dead()
        rules.open()
        rules.check()

    def check_stop_during_a_snapshot(self, stops_merging_worker: bool) -> None:
        cluster, rules, remote = self.distribute(*OFTEN)
        stopped = cluster.owner() if stops_merging_worker else remote
        child = self.hold_under_load(remote, rules)
        self.meanwhile(child, stopped.stop)
        child.wait_until_dead()
        self.assertNotIn("corrupt", cluster.wait_until_running(away_from=stopped).said())
        rules.open()
        rules.check()

    def test_graceful_stop_of_the_worker_of_a_task(self) -> None:
        self.check_stop_during_a_snapshot(stops_merging_worker=False)

    def test_graceful_stop_of_the_merging_worker(self) -> None:
        self.check_stop_during_a_snapshot(stops_merging_worker=True)

    def test_a_checkpoint_of_remote_tasks_survives_the_merging_worker(self) -> None:
        cluster, rules, _ = self.distribute(*OFTEN)
        owner = cluster.owner()
        child = self.hold_checkpoint(owner, rules)
        self.checkpoint_after(lambda: child.send(signal.SIGCONT), "store")
        owner.kill()
        self.assertNotIn("corrupt", cluster.wait_until_running(away_from=owner).said())
        rules.check()


if __name__ == "__main__":
    main()
