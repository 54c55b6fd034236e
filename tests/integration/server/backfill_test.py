"""`--backfill` for `run` and `deploy`: each event counts once, across the boundary and across crashes.

usage: backfill_test.py PROGRAM
"""
import datetime
import json
import os
import pathlib
import random
import subprocess
import time
import unittest
from collections.abc import Iterable
from typing import Any

from clusters import Cluster
from connectors import Run
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from machines import Machine
from program import Program, Row, assert_names, main
from receiver import Receiver
from stored_test import STORED, unpack
from waiting import wait_until
from written_tables import require_readers, table_rows

COPY = 'connector In = file(path: "live.jsonl")\nconnector Out = file(path: "out.jsonl")\nstream All = T .from(In) .emit(id: id) .to(Out)\n'
STATE = ("--state-dir", "state", "--checkpoint-interval", "20ms")


def event(second: int, number: int, kind: str = "T") -> Row:
    return {"event_type": kind, "timestamp": datetime.datetime.fromtimestamp(1_700_000_000 + second, datetime.UTC).isoformat(), "id": number}


def events(begin: int, end: int) -> list[Row]:
    """Ten share each timestamp."""
    return [event(i // 10, i) for i in range(begin, end)]


def ahead(seconds: int, number: int) -> Row:
    return event(int(time.time()) - 1_700_000_000 + seconds, number)


def lines(rows: Iterable[Row]) -> str:
    return "".join(json.dumps(row) + "\n" for row in rows)


class Backfill(Program):
    def file(self, name: str) -> pathlib.Path:
        """A server confines the paths of a program to its tenant's directory."""
        folder = pathlib.Path(self.folder.name)
        return next(folder.glob("state/tenants/*/files"), folder) / name

    def append(self, rows: Iterable[Row]) -> None:
        with self.file("live.jsonl").open("a") as file:
            file.write(lines(rows))

    def written(self) -> str:
        path = self.file("out.jsonl")
        return path.read_text() if path.exists() else ""

    def wait_for(self, number: int) -> None:
        wait_until(lambda: f'"id": {number}}}\n' in self.written(), f"row {number}")

    def assert_copied(self, history: int, total: int) -> None:
        self.wait_for(total - 1)
        found = [(row["id"], "_backfill" in row) for row in map(json.loads, self.written().splitlines())]
        self.assertEqual([(i, each) for i, each in enumerate(found) if each != (i, i < history)][:5], [])
        self.assertEqual(len(found), total)

    def alerting(self) -> tuple[Receiver, str]:
        desk = Receiver()
        self.addCleanup(desk.server_close)
        self.addCleanup(desk.shutdown)
        return desk, f'stream Hot = T .alert(message: "hot {{id}}", webhook: "http://127.0.0.1:{desk.server_port}/")\n'


class Local(Backfill):
    def piped(self, rules: str, live: list[Row], *options: str) -> tuple[list[Row], str]:
        done = subprocess.run([self.program, "run", "-e", rules, *options], input=lines(live), capture_output=True, text=True,
                              cwd=self.folder.name, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()], done.stderr

    def test_any_cut_and_overlap_give_the_results_of_one_stream(self) -> None:
        rules = ("stream All = T .emit(id: id)\nstream Pair = T as a -> U where id == a.id as b .within(3s) .emit(id: b.id)\n"
                 "stream Sums = U .partition_by(id) .window(4s) .aggregate(n: count()) .emit(n: n)\n")
        for seed in range(20):
            chance = random.Random(seed)
            stream = [event(second, chance.randrange(3), chance.choice("TUV")) for second in sorted(chance.choices(range(15), k=150))]
            cut = chance.randint(60, 150)
            self.path("history.jsonl", lines(stream[:cut]))
            found, _ = self.piped(rules, stream[chance.randrange(20):], "--backfill", "history.jsonl",
                                  "--batch-size", chance.choice(["1", "7", "1000"]), "--workers", chance.choice("12"))
            marked = [row["event_type"] for row in found if row.pop("_backfill", False)]
            self.assertEqual(marked.count("All"), sum(each["event_type"] == "T" for each in stream[:cut]), seed)
            self.assertEqual(found, self.piped(rules, [], self.path("all.jsonl", lines(stream)))[0], seed)

    def test_a_row_more_than_a_day_ahead_is_a_bad_record(self) -> None:
        history = [event(0, 0), event(1, 1), ahead(2 * 86_400, 9)]
        self.path("history.jsonl", lines(history))
        self.path("history.csv", "event_type,timestamp,id\n" + "".join(f"T,{row['timestamp']},{row['id']}\n" for row in history))
        for name in ("history.jsonl", "history.csv"):
            found, said = self.piped("stream All = T .emit(id: id)", [event(1, 1), event(2, 2)], "--backfill", name)
            self.assertEqual([row["id"] for row in found], [0, 1, 2])
            assert_names(said, name, "more than a day ahead")
            assert_names(said, "complete", "T ends at 2023-11-14T22:13:21")

    def test_ties_match_across_formats_and_in_any_order(self) -> None:
        self.path("history.csv", "timestamp,id,day\n1700000001,1.0,tue\n1700000001,2.0,tue\n1700000000,0.0,tue\n")
        live = [event(0, 0), event(1, 3), event(1, 2), event(2, 4), event(1, 1), event(1, 1)]
        found, said = self.piped("stream All = T .emit(id: id, day: day)", live, "--backfill", "history.csv", "--event-type", "T")
        self.assertEqual(sorted(row["id"] for row in found), [0, 1, 1, 2, 3, 4])
        assert_names(said, "3 live events", "skipped")
        self.assertNotIn("gap", said)

    def test_ties_compare_nested_members_that_the_program_does_not_read(self) -> None:
        first, second = ({**event(0, 0), "user": {"name": "a", "id": number}} for number in (1, 2))
        padding = {"unread": "x" * 200}  # only long records are projected
        for history, live, outputs in ((first, first | padding, 1), (first | padding, second | padding, 2)):
            self.path("history.jsonl", lines([history]))
            found, _ = self.piped("stream All = T .emit(name: user.name)", [live], "--backfill", "history.jsonl")
            self.assertEqual(len(found), outputs)

    def test_notifications_only_on_request_and_a_possible_gap_is_reported(self) -> None:
        self.path("history.jsonl", lines([event(0, 0)]))
        for options, expected in (([], ["hot 1"]), (["--backfill-alerts"], ["hot 0", "hot 1"])):
            desk, rules = self.alerting()
            _, said = self.piped(rules, [event(9, 1)], "--backfill", "history.jsonl", *options)
            self.assertEqual([json.loads(body)["text"] for _, body, _ in desk.requests], expected)
            self.assertIn("[backfill] hot 0", said)
            assert_names(said, "gap", "22:13:20", "22:13:29")

    def test_kills_during_the_history_and_within_the_ties(self) -> None:
        self.path("rules.vpl", COPY)
        self.path("a.jsonl", lines([ahead(2 * 86_400, -1), *events(0, 15_000)]))
        self.path("b.jsonl", lines(events(15_000, 40_005)))
        self.append(events(39_000, 40_003))
        for number in (100, 12_000, 25_000, 40_004):
            run = Run(self, *STATE, "--backfill", "a.jsonl", "--backfill", "b.jsonl", "--batch-size", "2")
            self.wait_for(number)
            if number > 40_000:
                wait_until(lambda run=run: "skipping live events" in run.said(), "the overlap")
            run.kill()
        os.remove(self.path("a.jsonl"))
        self.append(events(40_003, 40_020))
        Run(self, *STATE)
        self.assert_copied(40_005, 40_020)

    def test_a_stored_backfill_with_staged_rows_resumes(self) -> None:
        """Its history is events(0, 15), and it was killed after the checkpoint at the end of the history."""
        require_readers()
        unpack(next(STORED.glob("*/backfill.tar.gz")), self.folder.name)
        self.append(events(5, 20))
        run = Run(self, *STATE)
        self.assert_copied(15, 20)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([row["id"] for row in table_rows(self.file("hits.000000000000020.parquet").read_bytes())], list(range(20)))

    def test_refusals(self) -> None:
        self.path("rules.vpl", COPY)
        self.path("untimed.csv", "id,v\n1,a\n2,b\n")
        self.append(events(0, 1))
        self.assertIn("no timestamps", self.run_program("run", "rules.vpl", "--backfill", "untimed.csv", code=1).stderr)
        self.assertIn("live input", self.run_program("run", "rules.vpl", "--backfill", "a", "b", code=2).stderr)
        run = Run(self, *STATE)
        self.wait_for(0)
        self.assertEqual(run.stop(), 0)
        self.assertIn("already contains", self.run_program("run", "rules.vpl", *STATE, "--backfill", "live.jsonl", code=1).stderr)


@unittest.skipUnless(IS_HERE, MISSING)
class Kafka(Backfill):
    def test_the_topic_is_read_from_before_the_end_of_the_history(self) -> None:
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        client = KafkaClient(broker.port)
        client.make_topic("t")
        client.publish("t", map(json.dumps, events(50, 200)))
        self.path("rules.vpl", COPY.replace('file(path: "live.jsonl")', f'kafka(brokers: "127.0.0.1:{broker.port}", topic: "t")'))
        Run(self, *STATE, "--backfill", self.path("history.jsonl", lines(events(0, 105))))
        self.assert_copied(105, 200)


def deploy_waiting(server: Machine, source: str) -> None:
    answer = server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source, "backfill": True})
    server.test.assertEqual(answer.status, 201, answer)


def upload(server: Machine, offset: int, rows: list[Row], query: str = "upload=a") -> Any:
    """The new offset, or the error code."""
    answer = server.post(f"backfill?{query}&offset={offset}", {"events": rows}).json
    return answer.get("offset", answer.get("code"))


def outputs(server: Machine, rows: list[Row]) -> list[Row]:
    answer = server.post("events-batch", {"events": rows})
    server.test.assertEqual(answer.status, 200, answer)
    return list(answer.json["output_events"])


class OnServer(Backfill):
    def test_deploy_resumes_after_client_and_server_are_killed(self) -> None:
        server = Machine(self, "state")
        command = ["deploy", self.path("rules.vpl", COPY), "--backfill", self.path("history.jsonl", lines(events(0, 35_005)))]
        with subprocess.Popen([self.program, *command, "--server", server.url], cwd=self.folder.name, stdout=subprocess.DEVNULL) as client:
            try:
                self.wait_for(100)
            finally:
                client.kill()
        self.append(events(34_000, 35_020))
        server.restart()
        assert_names(server.command(*command).stdout, "35,005", "sent earlier")
        self.assert_copied(35_005, 35_020)
        server.restart()
        self.append(events(35_020, 35_030))
        self.assert_copied(35_005, 35_030)
        self.assertIn("live events", server.command("deploy", "rules.vpl", "--backfill", str(self.file("live.jsonl")), code=1).stderr)

    def test_the_upload_is_idempotent_and_holds_live_events_and_the_clock(self) -> None:
        server = Machine(self, "state")
        deploy_waiting(server, 'connector Out = file(path: "out.jsonl")\nstream Tick = timer(100ms) .emit(id: -1) .to(Out)\n'
                               "stream All = T .emit(id: id) .to(Out)")
        self.assertEqual([upload(server, 0, events(0, 3)), upload(server, 1, events(1, 5)), upload(server, 0, [])], [3, 5, 5])
        self.assertEqual({upload(server, 6, events(6, 7)), upload(server, 5, events(5, 6), "upload=b"),
                          upload(server, 4, [], "upload=a&complete=true")}, {"backfill_conflict"})
        self.assertEqual(server.post("events", event(9, 9)).status, 503)
        wait_until(lambda: server.cause().get("code") == "backlog", "the cause")
        wait_until(lambda: "backfill is incomplete" in str(server.call("GET", "/api/v1/overview").json), "the overview")
        time.sleep(0.5)  # no tick may occur, however long this takes
        self.assertEqual(upload(server, 5, [], "upload=a&complete=true"), 5)
        self.assert_copied(5, 5)
        self.assertEqual([row["id"] for row in outputs(server, events(3, 7))], [5, 6])
        self.wait_for(-1)

    def test_history_that_ends_in_the_future_is_a_health_issue(self) -> None:
        server = Machine(self, "state")
        history = self.path("history.jsonl", lines([event(0, 0), ahead(3600, 1), ahead(2 * 86_400, 2)]))
        done = server.command("deploy", self.path("rules.vpl", "stream All = T .emit(id: id)"), "--backfill", history)
        self.assertIn("1 rejected", done.stdout)
        self.assertEqual(outputs(server, [ahead(0, 3)]), [])
        wait_until(lambda: "backfill_ahead" in str(server.call("GET", "/api/v1/overview").json), "the issue")
        self.assertEqual([row["id"] for row in outputs(server, [ahead(3700, 4)])], [4])
        wait_until(lambda: not server.cause(), "the end of the issue")

    def test_alerts_are_stored_and_marked_but_not_sent(self) -> None:
        server = Machine(self, "state")
        desk, rules = self.alerting()
        server.command("deploy", self.path("rules.vpl", rules), "--backfill", self.path("history.jsonl", lines(events(0, 1))))
        server.restart()
        outputs(server, events(0, 2))
        self.assertEqual([json.loads(body)["text"] for _, body, _ in desk.wait_for(1)], ["hot 1"])
        wait_until(lambda: len(server.call("GET", "/api/v1/alerts").json["alerts"]) == 2, "two alerts")
        self.assertEqual({each["message"]: each.get("backfill") for each in server.call("GET", "/api/v1/alerts").json["alerts"]},
                         {"[backfill] hot 0": True, "hot 1": None})


class OnCluster(Backfill):
    SUM = "stream Sum = T .window(30) .aggregate(sum: sum(id)) .emit(sum: sum)"

    def test_failovers_during_the_history_and_within_the_ties(self) -> None:
        cluster = Cluster(self, workers=3)

        def fail_over() -> None:
            owner = cluster.owner()
            owner.kill()
            cluster.wait_until_running(away_from=owner)

        deploy_waiting(cluster, self.SUM)
        self.assertEqual(upload(cluster, 0, events(0, 12)), 12)
        fail_over()
        self.assertEqual(cluster.post("events", event(9, 9)).status, 503)
        self.assertEqual([upload(cluster, 0, []), upload(cluster, 5, events(5, 25)), upload(cluster, 25, [], "upload=a&complete=true")], [12, 25, 25])
        self.assertEqual(outputs(cluster, events(10, 23)), [])
        fail_over()
        self.assertEqual([row["sum"] for row in outputs(cluster, events(23, 30))], [sum(range(30))])

    def test_deploy_a_partitioned_pipeline(self) -> None:
        cluster = Cluster(self)
        rows = [row | {"k": row["id"] % 2} for row in events(0, 60)]
        cluster.command("deploy", self.path("rules.vpl", self.SUM.replace("T ", "T .partition_by(k) ")), "--partitions", "2",
                        "--backfill", self.path("history.jsonl", lines(rows[:25])))
        self.assertEqual([row["sum"] for row in outputs(cluster, rows[10:])], [sum(range(0, 60, 2)), sum(range(1, 60, 2))])


if __name__ == "__main__":
    main()
