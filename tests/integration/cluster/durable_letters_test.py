"""Dead letters survive failovers, moves, restarts and full disks exactly once.

usage: durable_letters_test.py PROGRAM
"""
import contextlib
import os
import random
import signal
import sqlite3
import threading
from typing import Any

from clusters import Cluster, Member
from frozen import freeze
from machines import BAD_EVENT, Machine
from program import Program, main
from receiver import Receiver
from small_machine import SmallDisk
from waiting import wait_until

DLQ = "/api/v1/pipelines/rules/dlq"


class Letters(Program):
    """A pipeline whose sink rejects every row."""

    def deploy(self, server: Machine, more: str = "") -> None:
        self.server, self.desk = server, Receiver()
        self.addCleanup(self.desk.server_close)
        self.addCleanup(self.desk.shutdown)
        self.desk.answers = [(400, {}, "rejected")] * 100_000
        server.deploy(f'connector Desk = http(url: "http://127.0.0.1:{self.desk.server_port}/")\nstream All = T .emit(v: v) .to(Desk)\n{more}')

    def letters(self, at_least: int = 0) -> list[dict[str, Any]]:
        """The first successful response with that many letters."""
        found: list[dict[str, Any]] = []

        def is_listed() -> bool:
            answer = self.server.call("GET", DLQ + "?limit=1000")
            found[:] = answer.json.get("entries", [])
            return answer.status == 200 and len(found) >= at_least

        wait_until(is_listed, f"{at_least} dead letters", 60)
        return found

    def add(self, pairs: int = 10) -> list[dict[str, Any]]:
        """Adds rejected rows and as many unreadable events."""
        before = len(self.letters())
        for v in range(pairs):
            self.server.inject("rules", "T", v=v)
            self.assertEqual(self.server.post("events", BAD_EVENT).status, 400)
        return self.letters(before + 2 * pairs)

    def delete(self, letters: list[dict[str, Any]]) -> None:
        answer = self.server.call("DELETE", f"{DLQ}?id={','.join(each['id'] for each in letters)}")
        self.assertEqual(answer.json.get("removed"), len(letters), answer)

    def assert_letters(self, expected: list[dict[str, Any]]) -> None:
        found = self.letters()
        self.assertEqual(len(found), len(expected))
        self.assertEqual(found, expected)

    def fail_over(self, cluster: Cluster) -> Member:
        dead = cluster.wait_until_running()
        dead.kill()
        cluster.wait_until_running(away_from=dead)
        return dead

    def pause_and_resume(self, cluster: Cluster) -> None:
        """Saves a checkpoint."""
        self.assertEqual([cluster.post(action).status for action in ("pause", "resume")], [200, 200])
        cluster.wait_until_running()


class Failover(Letters):
    def test_added_letters_survive_and_an_old_file_is_ignored(self) -> None:
        self.deploy(cluster := Cluster(self))
        added = self.add(20)
        first = self.fail_over(cluster)
        self.assert_letters(added)
        self.delete(added[:10])
        first.start()
        self.fail_over(cluster)
        self.assert_letters(added[10:])

    def test_replayed_edited_and_deleted_letters_stay_removed(self) -> None:
        self.deploy(cluster := Cluster(self))
        unreadable = [each for each in self.add() if each["kind"] == "unreadable"]
        self.pause_and_resume(cluster)
        self.desk.answers = []
        self.assertEqual(cluster.post("dlq/replay?connector=Desk").json["replayed"], 10)
        self.assertEqual(cluster.post("dlq/mend", {"id": unreadable[0]["id"], "record": '{"event_type": "T", "v": 77}'}).status, 200)
        self.delete(unreadable[1:])
        self.fail_over(cluster)
        self.assert_letters([])

    def test_a_move_followed_by_a_failover(self) -> None:
        self.deploy(cluster := Cluster(self))
        added, source = self.add(), cluster.owner()
        self.delete(added[:4])
        cluster.command("cluster", "move", "rules", "w2" if source.name == "w1" else "w1")
        cluster.wait_until_running(away_from=source)
        self.assert_letters(added[4:])
        added = self.add(2)
        self.fail_over(cluster)
        self.assert_letters(added)

    def test_a_paused_pipeline(self) -> None:
        self.deploy(cluster := Cluster(self))
        added = self.add()
        self.assertEqual(cluster.post("pause").status, 200)
        self.assert_letters(added)
        self.delete(added[:4])
        cluster.owner().kill()
        self.assert_letters(added[4:])
        self.delete(added[4:8])
        cluster.owner().restart()
        self.assert_letters(added[8:])
        self.assertEqual(cluster.post("resume").status, 200)
        cluster.wait_until_running()
        self.assert_letters(added[8:])


class SingleServer(Letters):
    def test_a_crash_neither_duplicates_nor_restores_letters(self) -> None:
        self.deploy(server := Machine(self, "state"), 'connector In = file(path: "in.jsonl")\nstream Read = U.from(In) .emit(v: v)\n')
        files = f"state/tenants/{server.call('GET', '/api/v1/usage').json['tenant_id']}/files"
        os.makedirs(self.path(files), exist_ok=True)
        self.path(f"{files}/in.jsonl", '{"v": \n' * 5)
        self.letters(5)
        added = self.add()
        self.delete(added[::2])
        server.restart()
        server.inject("rules", "Other")  # waits for the replay of the journal
        self.assert_letters(added[1::2])

    def test_each_row_of_an_exactly_once_sink_is_in_the_table_or_the_queue(self) -> None:
        self.server = server = Machine(self, "state")
        files = self.path(f"state/tenants/{server.call('GET', '/api/v1/usage').json['tenant_id']}/files")
        os.makedirs(files, exist_ok=True)
        database = sqlite3.connect(f"{files}/out.db", timeout=60, isolation_level=None)
        self.addCleanup(database.close)
        database.execute("create table result (v integer check (v % 10 != 5))")
        server.deploy('connector Db = database(url: "sqlite:out.db")\nstream All = T .emit(v: v) .to(Db, table: "result")\n')

        def stored() -> list[int]:
            return [v for (v,) in database.execute("select v from result order by v")]

        for first in range(0, 300, 100):
            self.assertEqual(server.post("events-batch", {"events": [{"event_type": "T", "fields": {"v": v}} for v in range(first, first + 100)]}).status, 200)
            wait_until(lambda first=first: first + 56 in stored(), "a row after several rejected ones")
            server.restart()
        wait_until(lambda: 299 in stored(), "the last row")
        server.stop()
        server.start()
        self.assertEqual(stored(), [v for v in range(300) if v % 10 != 5])
        self.assertEqual([each["event"].get("fields", each["event"].get("data", each["event"]))["v"] for each in self.letters()], list(range(5, 300, 10)))

    def test_rows_rejected_while_the_disk_is_full_are_stored_later(self) -> None:
        disk = SmallDisk(self, 200)
        self.deploy(server := Machine(self, disk.state))
        with self.desk.lock:  # delays the sink's responses
            for v in range(10):
                server.inject("rules", "T", v=v)
            disk.fill()
        added = self.letters(10)
        disk.make_room()
        self.assert_letters(added)
        (file,) = disk.folder.glob("state/programs/*/dead-letters.jsonl")
        self.assertEqual(len(file.read_text().splitlines()), 10)
        server.restart()
        self.assert_letters(added)


class Faults(Letters):
    def test_a_deletion_is_not_acknowledged_without_jetstream(self) -> None:
        self.deploy(cluster := Cluster(self, timeout=30))
        self.add()
        engine = cluster.status()["jetstream"]["pid"]
        freeze(engine)
        try:
            self.assertEqual(cluster.call("DELETE", DLQ).status, 503)
        finally:
            os.kill(engine, signal.SIGCONT)
        wait_until(lambda: cluster.call("DELETE", DLQ).status == 200, "the deletion")
        cluster.owner().restart()
        self.assert_letters([])

    def test_kills_freezes_moves_and_full_disks_under_load(self) -> None:
        cluster = Cluster(self, workers=0, worker_options=("--checkpoint-interval", "1s"))
        cluster.add_worker("--state-dir", self.path("w1"))  # SmallDisk changes the working directory of restarts
        disk = SmallDisk(self, 200)
        small = cluster.add_worker("--state-dir", disk.state)
        self.deploy(cluster)
        done, batches = threading.Event(), [0]

        def produce() -> None:
            while not done.is_set():
                values = range(3 * batches[0], 3 * batches[0] + 3)
                events = [{"event_type": "T", "fields": {"v": v}} | late for v in values for late in ({}, {"timestamp": BAD_EVENT["timestamp"]})]

                def is_over(events: Any = events) -> bool:
                    with contextlib.suppress(OSError):
                        return cluster.post("events-batch", {"events": events}, idempotency_key=str(batches[0])).status == 200
                    return done.is_set()

                wait_until(is_over, "a batch to be accepted", 120)
                batches[0] += 1
                done.wait(0.02)

        producer = threading.Thread(target=produce)
        producer.start()
        self.addCleanup(done.set)
        for fault in ["kill", "freeze", "move", "fill", "kill", "move", "fill"] * 2:
            goal = batches[0] + random.randrange(5, 60)
            wait_until(lambda goal=goal: batches[0] >= goal, "more batches", 120)
            owner = cluster.wait_until_running()
            if fault == "fill" and owner is small:
                disk.fill()
                cluster.wait_until_running(away_from=owner)
                disk.make_room()
            elif fault == "freeze":
                freeze(owner.process.pid)
                cluster.wait_until_running(away_from=owner)
                owner.process.send_signal(signal.SIGCONT)
            elif fault == "move":
                other = "w2" if owner.name == "w1" else "w1"
                wait_until(lambda other=other: cluster.ask("GET", f"workers/{other}").json["takes_no_pipelines"] == "", other)
                cluster.command("cluster", "move", "rules", other)
            else:
                owner.restart()
        done.set()
        producer.join()
        count = 3 * batches[0]
        wait_until(lambda: cluster.call("GET", DLQ).json.get("total", 0) >= 2 * count, "all dead letters", 120)
        found = [each for offset in range(0, 2 * count + 1, 1000) for each in cluster.call("GET", f"{DLQ}?limit=1000&offset={offset}").json["entries"]]
        for kind in ("refused", "unreadable"):
            events = [each["event"] for each in found if each["kind"] == kind]
            self.assertEqual([each.get("fields", each.get("data", each))["v"] for each in events], list(range(count)), kind)


if __name__ == "__main__":
    main()
