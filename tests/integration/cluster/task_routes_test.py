"""Totals and top N downstream of independent tasks equal those of one program.

usage: task_routes_test.py PROGRAM
"""
import json
import random
import tarfile

from clusters import Cluster
from independent_api_test import STORED
from machines import Machine
from pipeline_routes_test import (
    GROUPS,
    HOT,
    KEEP,
    NEVER_IDLE,
    OUT,
    Routes,
    event,
    request,
    route,
    routes_of,
)
from program import assert_names, main
from waiting import wait_until

PER_KEY = """
stream PerKey = T .partition_by(k) .window(10s, align: true) .aggregate(key: last(k), s: sum(v)) .emit(k: key, s: s)
stream Large = T .where(v > 500000) .emit(v: v)
"""
GLOBAL = """
stream Total = PerKey .window(10s, align: true) .aggregate(n: count(), s: sum(s)) .emit(n: n, s: s) .to(Out)
stream Top = PerKey .window(10s, align: true) .top(2, by: s desc) .emit(k: k, s: s) .to(Out)
stream Larges = Large .window(10s, align: true) .aggregate(n: count()) .emit(n: n) .to(Out)
"""


def tasks(source, count):
    return {"source": source, "replicas": count, "partition_mode": "independent"}


def keyed_events(count, keys):
    """A hundred for each window."""
    chance = random.Random(count)
    return [event("T", 100 * i, k=f"k{chance.randrange(keys)}", v=chance.randrange(1_000_000)) for i in range(count)]


def comparable(rows):
    return sorted(([row.get(field) for field in ("event_type", "timestamp", "k", "n", "s")] for row in rows), key=lambda row: row[0])


class Downstream(Routes):
    def of_one_program(self, events):
        self.path("whole.jsonl", "")
        self.path("whole.vpl", OUT.format("whole") + PER_KEY + GLOBAL)
        self.path("events.jsonl", "".join(json.dumps({"type": "T", "timestamp": each["timestamp"], **each["fields"]}) + "\n" for each in events))
        self.run_program("run", "whole.vpl", "events.jsonl")
        with open(self.path("whole.jsonl"), encoding="utf-8") as lines:
            return comparable(map(json.loads, lines))

    def assert_results_of(self, events):
        expected = self.of_one_program(events)
        self.assertGreater(len(expected), 3)
        wait_until(lambda: len(self.rows()) >= len(expected), "the totals")
        self.assertEqual(comparable(self.rows()), expected)

    def test_a_killed_worker_changes_no_total(self):
        cluster = Cluster(self, workers=2, survives=False, worker_options=("--checkpoint-interval", "1s", *NEVER_IDLE))
        totals = {"source": OUT.format("out") + GLOBAL, "worker_affinity": "w1"}
        group = self.deploy(cluster, {"keys": tasks(PER_KEY, 4), "totals": totals}, route("keys", "totals"))
        self.assertIn("w2", [each["worker_id"] for each in group["placements"]])
        events = keyed_events(501, keys=12)
        self.send(cluster, "keys", events[:250])
        cluster.workers["w2"].restart()
        self.send(cluster, "keys", events[250:])
        self.assert_results_of(events[:500])  # the last event is exactly at the end of a window

    def test_waiting_rows_survive_a_kill_while_some_tasks_have_no_events(self):
        server = Machine(self, "server", *NEVER_IDLE)
        self.deploy(server, {"keys": tasks(PER_KEY, 6), "totals": OUT.format("out") + GLOBAL}, route("keys", "totals"))
        events = keyed_events(401, keys=3)
        for begin, end in ((0, server.stop), (150, server.kill)):  # from a checkpoint, and from the journal
            self.send(server, "keys", events[begin:begin + 150])
            self.assert_results_of(events[:(begin + 149) // 100 * 100])
            end()
            server.start()
        self.send(server, "keys", events[300:])
        self.assert_results_of(events[:400])

    def test_stored_marks_and_waiting_rows_are_recovered(self):
        """The checkpoints cover 150 of these events, and the journals 100 more."""
        with tarfile.open(STORED / "1fdee733/task-totals.tar.gz") as archive:
            archive.extractall(self.folder.name, **({"filter": "data"} if hasattr(tarfile, "data_filter") else {}))
        events = keyed_events(401, keys=9)
        self.requests = 2  # the tasks remember the keys of these
        self.send(Machine(self, "killed", *NEVER_IDLE, key="secret"), "keys", events[250:])
        self.assert_results_of(events[:400])

    def test_the_idle_timeout_closes_the_last_window(self):
        server = Machine(self, "server", "--idle-timeout", "3s")
        self.deploy(server, {"keys": tasks(PER_KEY, 6), "totals": OUT.format("out") + GLOBAL}, route("keys", "totals"))
        events = keyed_events(195, keys=3)
        self.send(server, "keys", events)
        self.assert_results_of(events)

    def test_injected_events_reach_the_tasks_and_the_route_counts_all_rows(self):
        server = Machine(self, "server")
        group = self.deploy(server, {"keep": KEEP, "keys": tasks(PER_KEY + HOT, 3)}, route("_external", "keys", "T"), route("keys", "keep", "Hot"))
        for v in range(31, 41):
            answer = server.call("POST", f"{GROUPS}/{group['id']}/inject", {"event_type": "T", "fields": {"k": v, "v": v}})
            self.assertEqual(answer.status, 200, answer)
        wait_until(lambda: sorted(row["v"] for row in self.rows()) == list(range(31, 41)), "the rows")
        wait_until(lambda: [(each["status"], each.get("rows_delivered")) for each in routes_of(server)] == [("up", 10)], "the report")
        refused = server.call("POST", GROUPS, request({"first": HOT, "second": tasks(PER_KEY, 1)}, [route("first", "second")]))
        self.assertEqual(refused.status, 400, refused)
        assert_names(refused.json["error"], "first", "second")


if __name__ == "__main__":
    main()
