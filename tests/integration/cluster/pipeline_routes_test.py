"""Routes between the pipelines of a group: equality with one program, failures, validation and reports.

usage: pipeline_routes_test.py PROGRAM
"""
import contextlib
import datetime
import json
import pathlib
import random
import re
import signal
import threading
import time
import urllib.request

from brokers import Mosquitto
from clusters import Cluster
from machines import Machine
from program import Program, assert_names, main
from waiting import wait_until

from server import free_port

GROUPS = "/api/v1/cluster/pipeline-groups"
HOT = "stream Hot = T .where(v > 30) .emit(v: v)"
OUT = 'connector Out = file(path: "{}.jsonl")\n'
KEEP = OUT.format("out") + "stream Kept = Hot .emit(v: v) .to(Out)"
# On a busy host a test can outlast the idle timeout, which would close windows in only one of the compared pipelines.
NEVER_IDLE = ("--idle-timeout", "1h")

TAIL_MS = 10_000
IMMEDIATE = ["A .where(v > {v}) .emit(k: k, v: v)",
             "merge(A, B) .where(v < {v}) .emit(k: k, v: v * 0.5)",
             "A as a -> B as b .within({t}ms) .partition_by(k) .emit(k: a.k, v: a.v + b.v)"]
BUFFERING = ["A .partition_by(k) .window({t}ms) .aggregate(s: sum(v), key: last(k)) .emit(k: key, v: s)",
             "A as a -> NOT B .within({t}ms) .partition_by(k) .emit(k: a.k, v: a.v)",
             "B .partition_by(k) .window(3) .aggregate(s: max(v), key: last(k)) .emit(k: key, v: s)"]
UNTIMED = ["{m} .where(v > 10) .emit(k: k, v: v, kind: type_of(v))",
           "{m} .partition_by(k) .window(2) .aggregate(s: sum(v)) .emit(s: s)"]
TIMED = ["{m} {w} .partition_by(k) .window({t}ms) .aggregate(n: count(), s: sum(v)) .emit(n: n, s: s)",
         "{m} {w} .partition_by(k) .window(session: {t}ms) .aggregate(n: count()) .emit(n: n)",
         "{m} as a -> {m} as b {w} .within({t}ms) .partition_by(k) .emit(first: a.v, second: b.v)",
         "{m} as a -> NOT {m} where v > {v} {w} .within({t}ms) .partition_by(k) .emit(k: a.k, v: a.v)"]


def random_programs(chance, pairs=12):
    """The sender, the receiver, and streams that write the receiver's output to `Out`."""
    sender, receiver, ledger = ["stream MEnd = End .emit(v: v)"], ["stream OEnd = MEnd .emit(done: v)"], ["stream LEnd = OEnd .to(Out)"]
    for i in range(pairs):
        first = chance.choice(IMMEDIATE * 2 + BUFFERING)
        # For several matches of one late event, the manual promises equality only under a watermark. For buffered rows, it must cover their delay.
        bound = "1500ms" if first in BUFFERING else "150ms" if chance.random() < 0.2 or "->" in first else None
        watermark = f".watermark(out_of_order: {bound})" if bound else ""
        for streams, name, text in ((sender, "M", first), (receiver, "O", chance.choice(TIMED * 2 + UNTIMED))):
            streams.append(f"stream {name}{i} = " + text.format(m=f"M{i}", w=watermark, v=chance.randrange(20, 80), t=chance.randrange(50, 400)))
        ledger.append(f"stream L{i} = O{i} .to(Out)")
    return ["\n".join(streams) + "\n" for streams in (sender, receiver, ledger)]


def event(kind, ms, **fields):
    moment = datetime.datetime(2024, 1, 1, tzinfo=datetime.UTC) + datetime.timedelta(milliseconds=ms)
    return {"event_type": kind, "timestamp": moment.isoformat(), "fields": fields}


def random_events(chance, count=600):
    """A fifth of them are late. The events after TAIL_MS make every buffering sender emit rows that advance its receiver."""
    tail = [event(kind, ms, k="AB".index(kind), v=50) for ms in range(TAIL_MS, TAIL_MS + 5000, 1000) for kind in "ABBB"]
    return [event(chance.choice("AAB"), 10 * i - (chance.randrange(600) if chance.random() < 0.2 else 0), k=chance.randrange(4), v=chance.randrange(100))
            for i in range(count)] + tail + [event("End", TAIL_MS + 5000, v=1)]


def by_stream(rows):
    return sorted(rows, key=lambda row: row["event_type"])


def route(source, target, *types, **settings):
    return {"from_pipeline": source, "to_pipeline": target, "event_types": types or ["*"], **settings}


def request(pipelines, routes):
    members = [{"name": name, **(each if isinstance(each, dict) else {"source": each})} for name, each in pipelines.items()]
    return {"name": "plant", "pipelines": members, "routes": routes}


def routes_of(server):
    return server.call("GET", "/api/v1/cluster/topology").json["routes"]


class Routes(Program):
    def deploy(self, server, pipelines, *routes):
        answer = server.call("POST", GROUPS, request(pipelines, routes))
        self.assertEqual(answer.status, 201, answer)
        return answer.json

    def send(self, server, pipeline, events):
        self.requests = getattr(self, "requests", 0) + 1
        wait_until(lambda: server.post("events-batch", {"events": events}, pipeline, idempotency_key=str(self.requests)).status == 200, "the events to be accepted")

    def rows(self, name="out"):
        files = pathlib.Path(self.folder.name).glob(f"*/tenants/*/files/{name}.jsonl")
        return [json.loads(line) for file in files for line in file.read_text().split("\n")[:-1]]

    def results(self, name):
        """Of a random program, once it has ended. In the tail, a receiver can be behind one program."""
        wait_until(lambda: any("done" in row for row in self.rows(name)), f"the end of {name}")
        tail = datetime.datetime.fromisoformat(event("End", TAIL_MS)["timestamp"])
        return by_stream(row for row in self.rows(name) if datetime.datetime.fromisoformat(row["timestamp"]) < tail)

    def assert_values(self, expected, name="out"):
        wait_until(lambda: len(self.rows(name)) >= len(expected), f"the rows of {name}")
        self.assertEqual([row["v"] for row in self.rows(name)], expected)

    def mosquitto(self):
        self.broker = Mosquitto()
        self.addCleanup(self.broker.close)
        return f"mqtt://127.0.0.1:{self.broker.port}"


class Equality(Routes):
    """A sender on w1 and a receiver on w2 for each transport. A third pipeline on w3 records the results."""

    def setUp(self):
        super().setUp()
        self.transports = {"direct": {"transport": "direct"}, "nats": {}, "mqtt": {"mqtt_broker": self.mosquitto()}}
        self.cluster = Cluster(self, workers=3, timeout=6, worker_options=("--checkpoint-interval", "1s", *NEVER_IDLE))

    def settle(self):
        for transport in self.transports:
            for name, home in ((f"first-{transport}", "w1"), (f"second-{transport}", "w2")):
                def is_home(name=name, home=home):
                    if self.cluster.wait_until_running(name).name == home:
                        return True
                    self.cluster.ask("POST", f"pipelines/-/{name}/migrate", {"target_worker_id": home})
                    return False

                wait_until(is_home, f"{name} to return")

    def inject_fault(self, fault, send):
        sender, receiver = self.cluster.workers["w1"], self.cluster.workers["w2"]
        if fault == "brokers":
            self.broker.crash()
            send()
            self.cluster.kill_engine()
            self.broker.start()
        elif fault == "both":  # the sender dies with undelivered rows
            receiver.kill()
            send()
            sender.restart()
            receiver.start()
        else:
            side, action = fault.split()
            worker = sender if side == "first" else receiver
            send()
            (worker.stop if action == "stop" else worker.kill)()
            if action == "failover":
                for transport in self.transports:
                    self.cluster.wait_until_running(f"{side}-{transport}", away_from=worker)
            worker.start()
        self.settle()

    def check(self, seed, faults):
        cluster, chance = self.cluster, random.Random(seed)
        sender, receiver, ledger = random_programs(chance)
        events = random_events(chance)
        whole = self.deploy(cluster, {"whole": {"source": OUT.format(f"whole{seed}") + sender + receiver + ledger, "worker_affinity": "w3"}})
        self.send(cluster, "whole", events)
        expected = self.finished(f"whole{seed}", whole)
        self.assertGreater(len(expected), 100)
        groups = {}
        for transport, settings in self.transports.items():
            names = [f"{role}-{transport}" for role in ("first", "second", "ledger")]
            sources = [sender, receiver, OUT.format(f"{transport}{seed}") + ledger]
            members = {name: {"source": sources[i], "worker_affinity": f"w{i + 1}"} for i, name in enumerate(names)}
            groups[transport] = self.deploy(cluster, members, route(*names[:2], "M*", **settings), route(*names[1:], **settings))
            self.assertEqual([groups[transport]["routes"][0][key] for key in ("transport", "source_worker", "target_worker")], [transport, "w1", "w2"])
        size = len(events) // (len(faults) + 1) + 1
        parts = (events[i:i + size] for i in range(0, len(events), size))

        def send():
            part = next(parts)
            for transport in chance.sample(list(groups), len(groups)):
                self.send(cluster, f"first-{transport}", part)

        for fault in faults:
            self.inject_fault(fault, send)
        send()
        for transport, group in groups.items():
            self.assertEqual(self.finished(f"{transport}{seed}", group), expected, f"seed {seed}, {transport}, {faults}\n{sender}{receiver}")

    def finished(self, name, group):
        rows = self.results(name)
        self.assertEqual(self.cluster.call("DELETE", f"{GROUPS}/{group['id']}").status, 200)
        return rows

    def test_two_pipelines_equal_one_program_when_both_are_killed(self):
        self.check(0, ["both"])

    def test_many_programs_through_kills_and_failovers(self):
        faults = ["both", "brokers", *(f"{side} {action}" for side in ("first", "second") for action in ("kill", "failover", "stop"))]
        for seed in range(1, 6):
            self.check(seed, random.Random(seed).sample(faults, len(faults)))


class OneServer(Routes):
    def setUp(self):
        super().setUp()
        self.server = Machine(self, "server", *NEVER_IDLE)

    def test_random_programs_equal_one_program(self):
        for seed in range(1, 4):
            chance = random.Random(seed)
            sender, receiver, ledger = random_programs(chance)
            events, whole, first, second = random_events(chance), f"whole{seed}", f"first{seed}", f"second{seed}"
            self.deploy(self.server, {whole: OUT.format(whole) + sender + receiver + ledger, first: sender, second: OUT.format(second) + receiver + ledger}, route(first, second))
            self.send(self.server, whole, events)
            self.send(self.server, first, events)
            self.assertEqual(self.results(second), self.results(whole), f"seed {seed}\n{sender}{receiver}")

    def test_rows_keep_their_types_and_take_the_first_route(self):
        first = f"{HOT}\nstream Typed = T .where(v == 1) .emit(a: 1.0, b: timestamp, c: 5s, d: [1, 2s], e: null, f: \"1\")"
        kinds = "stream K = Typed .emit(v: [type_of(a), type_of(b), type_of(c), type_of(d[1]), type_of(e), type_of(f), b == timestamp])"
        other = OUT.format("other") + f"{kinds} .to(Out)\nstream Never = Hot .to(Out)"
        made = self.deploy(self.server, {"a": first, "b": KEEP, "c": other}, route("a", "b", "Hot"), route("a", "c"))
        for v in (40, 1):
            self.assertEqual(self.server.call("POST", f"{GROUPS}/{made['id']}/inject", event("T", v, v=v)).json["routed_to"], "a")
        self.assert_values([40])
        self.assert_values([["float", "timestamp", "duration", "duration", "null", "string", True]], "other")

    def test_filtered_events_advance_time_along_a_chain_of_partitioned_pipelines(self):
        sums = OUT.format("out") + "stream Sum = Relayed .partition_by(k) .window(1s) .aggregate(s: sum(v)) .emit(v: s) .to(Out)"
        relay = "stream Relay = Hot .emit as Relayed(k: v % 2, v: v)"
        made = self.deploy(self.server, {"a": {"source": HOT, "replicas": 2}, "b": relay, "c": {"source": sums, "replicas": 2, "partition_key": "k"}}, route("a", "b"), route("b", "c"))
        self.assertEqual([each["pipeline_name"] for each in made["placements"]], ["a#0", "a#1", "b", "c#0", "c#1"])
        self.send(self.server, "a", [event("T", 0, v=40), event("T", 1, v=41), event("T", 2, v=42), event("T", 2000, v=0)])
        self.assert_values([82, 41])
        self.assertNotIn("_inferred", self.rows()[0])
        wait_until(lambda: self.server.call("GET", "/api/v1/pipelines/c/metrics").json["events_processed"] == 3, "a count without time marks")

    def test_the_lag_is_reported_and_survives_a_reload_and_restarts(self):
        server = self.server
        made = self.deploy(server, {"a": HOT, "b": KEEP}, route("a", "b"))
        self.send(server, "a", [event("T", 0, v=31)])
        self.assert_values([31])
        self.assertEqual(server.post("pause", pipeline="b").status, 200)
        self.send(server, "a", [event("T", v, v=v % 34) for v in (32, 33, 34)])
        wait_until(lambda: routes_of(server)[0]["lag_rows"] == 2, "the lag")
        with urllib.request.urlopen(server.url + "/metrics", timeout=60) as answer:
            self.assertRegex(answer.read().decode(), r'varpulis_sink_queue_size\{.*sink="route:b"\} 2\n')
        graph = server.call("GET", f"{GROUPS}/{made['id']}/topology").json
        edges = [(graph["nodes"][edge["from"]]["name"], graph["nodes"][edge["to"]]["name"], edge.get("lag_rows")) for edge in graph["edges"] if edge["edge_type"] == "Route"]
        self.assertEqual(edges, [("Hot", "route:b", None), ("route:a", "Hot", None), ("route:b", "route:a", 2)])
        self.assertEqual(server.post("reload", {"source": HOT.replace("30", "0")}, "a").status, 200)
        self.send(server, "a", [event("T", 40, v=1)])
        server.restart()
        self.assertEqual(server.post("resume", pipeline="b").status, 200)
        self.assert_values([31, 32, 33, 1])
        server.stop()
        server.start()
        self.send(server, "a", [event("T", 50, v=2)])
        self.assert_values([31, 32, 33, 1, 2])

    def test_a_group_that_cannot_run_is_refused_as_a_whole(self):
        pair = {"a": HOT, "b": KEEP}
        for pipelines, routes, cause in (
                (pair, [route("a", "b"), route("b", "a")], "a -> b -> a"),
                (pair, [route("a", "a")], "a -> a"),
                (pair, [route("a", "c")], "`c`"),
                (pair, [route("a", "b", "H*t")], "H*t"),
                (pair, [route("a", "b", nats_subject="x")], "JetStream"),
                (pair, [route("a", "b", mqtt_topic="x")], "mqtt_broker"),
                (pair, [route("a", "b", mqtt_topic="x/#")], "x/#"),
                (pair, [route("a", "b", mqtt_broker="mqtt://ann:word@127.0.0.1:1")], "mqtt_profile"),
                (pair, [route("a", "b", transport="direct", mqtt_topic="x")], "`direct`"),
                (pair | {"c": "stream S = T .nope()"}, [], "nope"),
                (pair | {"c": {"source": "stream S = T .partition_by(k) .window(2) .emit(v: v)", "replicas": 2, "partition_key": "other"}}, [], "other"),
                (pair | {"c": f'connector In = http(port: {self.server.port})\nstream S = T.from(In) .emit(v: v)'}, [route("a", "b")], "listen")):
            with self.subTest(cause):
                answer = self.server.call("POST", GROUPS, request(pipelines, routes))
                self.assertIn(answer.status, (400, 403), answer)
                self.assertIn(cause, answer.json["error"])
                self.assertEqual((self.server.pipelines(), self.server.call("GET", GROUPS).json["total"]), ({}, 0))

    def test_the_group_of_the_manual_is_deployed_backed_up_and_deleted(self):
        page = (pathlib.Path(__file__).resolve().parents[3] / "docs/guide/routes.md").read_text()
        text = re.search(r"```yaml\n(.*?)```", page, re.DOTALL)[1]
        self.path("plant.yaml", text)
        self.path("alarms.vpl", OUT.format("out") + "stream Kept = Hot .emit(v: celsius) .to(Out)")
        self.assertIn("filter -> alarms", self.server.command("deploy", "plant.yaml").stdout)
        self.assertIn("already exists", self.server.command("deploy", "plant.yaml", code=1).stderr)
        assert_names(self.server.command("deploy", self.path("typo.yaml", text.replace("event_types", "events")), code=1).stderr, "typo.yaml", "events")
        self.send(self.server, "filter", [event("Reading", 0, celsius=95)])
        self.assert_values([95])
        self.server.command("backup", "saved")
        self.server.command("undeploy", "plant.yaml")
        self.assertEqual((self.server.pipelines(), routes_of(self.server)), ({}, []))
        self.server.command("restore", "saved", "--replace")
        self.send(self.server, "filter", [event("Reading", 1, celsius=96)])
        self.assert_values([95, 96])


class Backups(Routes):
    """A chain a -> b -> c. Each member counts its rows, and reports the count for a `Close` event."""

    COUNT = "stream Count = merge({0}, Close) .window(1d) .aggregate(n: count()) .emit(count: n)\n"

    def back_up_under_load(self, server, *command):
        members = {"a": "stream Row = T .emit(v: v)\n" + self.COUNT.format("T"),
                   "b": "stream Relayed = Row .emit(v: v)\n" + self.COUNT.format("Row"),
                   "c": 'stream Last = Relayed .where(v == 1) .alert(message: "last")\n' + self.COUNT.format("Relayed")}
        # Partial matches make the checkpoints slow, so that rows are routed during the backup.
        ballast = "stream Open = X as x -> Y .partition_by(k) .within(9d) .emit(k: x.k)"
        self.deploy(server, {name: source + ballast for name, source in members.items()}, route("a", "b", "Row"), route("b", "c", "Relayed"))
        for name in members:
            self.send(server, name, [event("X", 0, k=k) for k in range(20_000)])
        stopped, accepted = threading.Event(), []

        def load():
            while not stopped.is_set():
                with contextlib.suppress(OSError):
                    accepted.append(server.post("events-batch", {"events": [event("T", 0, v=0)] * 5}, "a").status == 200)

        threads = [threading.Thread(target=load) for _ in range(4)]
        for each in threads:
            each.start()

        def stop_load():
            stopped.set()
            for each in threads:
                each.join()

        self.addCleanup(stop_load)
        wait_until(lambda: sum(accepted) >= 20, "the load")
        server.command(*command, "saved")
        return stop_load

    def assert_equal_counts(self, server):
        # A new row must arrive too, and follows all restored ones.
        self.send(server, "a", [event("T", 0, v=1)])
        wait_until(lambda: server.call("GET", "/api/v1/alerts").json["alerts"], "the row after the restore")
        counts = {}
        for name in "cba":
            rows = server.post("events-batch", {"events": [event("Close", 3 * 86_400_000)]}, name).json["output_events"]
            counts[name] = next(row["fields"]["count"] for row in rows if "count" in row["fields"])
            self.assertEqual(server.call("GET", f"/api/v1/pipelines/{name}/dlq").json["total"], 0)
        self.assertGreater(counts["a"], 100)
        self.assertEqual(counts, dict.fromkeys("abc", counts["a"]))

    def test_a_server(self):
        server = Machine(self, "server")
        stop_load = self.back_up_under_load(server, "backup")
        stop_load()
        for target, options in ((Machine(self, "new"), ()), (server, ("--replace",))):
            self.assertNotIn("Hint", target.command("restore", "saved", *options).stderr)
            self.assert_equal_counts(target)

    def test_a_sender_that_is_restored_alone_is_noted_and_its_new_rows_arrive(self):
        server = Machine(self, "server")
        self.deploy(server, {"a": HOT, "b": KEEP}, route("a", "b"))
        server.command("backup", "saved")
        self.send(server, "a", [event("T", 0, v=31)])
        self.assert_values([31])
        notes = server.command("restore", "saved", "--pipeline", "a", "--replace").stderr
        self.send(server, "a", [event("T", 1, v=32)])
        self.assert_values([31, 32])
        assert_names(notes, "note: a ", "receiver b")

    def check_cluster(self, cluster, *prefix):
        stop_load = self.back_up_under_load(cluster, *prefix, "backup")
        # The replaced pipelines still route rows during the restore.
        cluster.command(*prefix, "restore", "saved", "--yes" if prefix else "--replace")
        stop_load()
        for name in "abc":
            cluster.wait_until_running(name)
        self.assert_equal_counts(cluster)

    def test_a_cluster_with_local_state(self):
        self.check_cluster(Cluster(self, survives=False))

    def test_a_cluster_with_replicated_state(self):
        self.check_cluster(Cluster(self, timeout=20))

    def test_a_cluster_backup(self):
        self.check_cluster(Cluster(self, timeout=20), "cluster")


class FanIn(Routes):
    """An order every 20 s, which is paid 5 s later unless its number is 2."""

    UNPAID = OUT.format("out") + "stream Unpaid = Placed as a -> NOT Paid {} .partition_by(v) .within(60s) .emit(v: a.v) .to(Out)\n"
    LAST = "stream Last = Placed where v == {0} as a -> Paid where v == {0} .within(60s) .emit(v: a.v) .to(Out)"

    def setUp(self):
        super().setUp()
        self.server = Machine(self, "server")

    def append(self, name, events):
        folder = next(pathlib.Path(self.folder.name).glob("*/tenants/*/files"))
        with (folder / name).open("a") as file:
            file.write("".join(json.dumps({"timestamp": each["timestamp"], **each["fields"]}) + "\n" for each in events))

    def start(self, count, watermark=""):
        senders = {"orders": "stream Placed = Order .emit(v: v, text: text)",
                   "payments": 'connector In = file(path: "in.jsonl")\nstream Paid = Payment.from(In) .emit(v: v, text: text)'}
        rules = self.UNPAID.format(watermark) + self.LAST.format(count - 1)
        self.deploy(self.server, senders | {"rules": rules}, route("orders", "rules"), route("payments", "rules"))
        return ([event("Order", 20_000 * v, v=v, text="") for v in range(count)],
                [event("Payment", 20_000 * v + 5000, v=v, text="x" * 1000) for v in range(count) if v != 2])

    def test_a_paused_sender_raises_no_false_absence(self):
        orders, payments = self.start(12, ".watermark(out_of_order: 1s)")
        self.server.post("pause", pipeline="payments")
        wait_until(lambda: self.server.cause("rules").get("connector") == "route:payments", "the outage")
        self.append("in.jsonl", payments)
        self.send(self.server, "orders", orders)
        wait_until(lambda: routes_of(self.server)[0]["rows_delivered"] == 12, "the orders")
        self.server.post("resume", pipeline="payments")
        self.assert_values([2, 11])

    def test_the_backlogs_of_two_senders_are_merged(self):
        orders, payments = self.start(2000)
        self.server.post("pause", pipeline="rules")
        self.append("in.jsonl", payments)
        self.send(self.server, "orders", orders)
        wait_until(lambda: [each["lag_rows"] for each in routes_of(self.server)] == [2000, 1999], "both backlogs")
        self.server.post("resume", pipeline="rules")
        self.assert_values([2, 1999])

    def test_a_diamond_with_a_silent_branch_does_not_deadlock(self):
        """The direct route exceeds all buffers before the branch has its first row."""
        source = ('connector In = file(path: "in.jsonl")\nstream Wide = T.from(In) .emit(v: v, text: [s, s, s, s, s, s, s, s])\n'
                  "stream Narrow = T .emit(v: v)")
        branch = "stream Sum = Narrow .window(999) .aggregate(n: count()) .emit(n: n)"
        rules = OUT.format("out") + "stream Next = Sum as a -> Wide where v == 999 as b .within(5s) .emit(v: b.v) .to(Out)"
        self.deploy(self.server, {"a": source, "b": branch, "c": rules}, route("a", "b", "Narrow"), route("a", "c"), route("b", "c"))
        self.server.post("pause", pipeline="a")
        self.append("in.jsonl", [event("T", 1000 * v, v=v, s="x" * 4000) for v in range(1000)])
        self.server.post("resume", pipeline="a")
        self.assert_values([999])


class Outages(Routes):
    def test_a_broken_route_raises_no_false_absence(self):
        server = Machine(self, "server")
        unpaid = OUT.format("out") + "stream Unpaid = Step where v == 1 as o -> NOT Step where v == 2 .within(2s) .partition_by(k) .emit(v: o.k) .to(Out)"
        self.deploy(server, {"a": "stream Step = T .emit(k: k, v: v)", "b": unpaid}, route("a", "b", mqtt_broker=self.mosquitto(), mqtt_topic="plant/steps"))
        self.send(server, "a", [event("T", 0, k=1, v=1), event("T", 0, k=2, v=1)])
        wait_until(lambda: routes_of(server)[0]["rows_delivered"] == 2, "the orders")
        self.broker.crash()
        self.send(server, "a", [event("T", 1000, k=1, v=2)])
        time.sleep(33)  # the outage outlasts the idle timeout
        self.assertEqual((self.rows(), routes_of(server)[0]["status"], server.cause("b")), ([], "down", {"code": "source_unreachable", "connector": "route:a"}))
        self.assertEqual(server.call("GET", GROUPS).json["pipeline_groups"][0]["status"], "partially_running")
        self.broker.start()
        wait_until(self.rows, "the idle clock to resume", 90)
        self.assert_values([2])

    def test_an_unreachable_broker_is_refused(self):
        server, address = Machine(self, "server"), f"127.0.0.1:{free_port()}"
        answer = server.call("POST", GROUPS, request({"a": HOT, "b": KEEP}, [route("a", "b", mqtt_broker=f"mqtt://{address}")]))
        self.assertEqual((answer.status, address in answer.json["error"], server.pipelines()), (400, True, {}), answer)

    def test_a_full_route_blocks_its_sender_and_a_huge_row_is_a_dead_letter(self):
        server = Machine(self, "server")
        self.deploy(server, {"a": "stream Hot = T .emit(v: v, text: [s, s, s, s, s, s, s, s])", "b": KEEP}, route("a", "b"))
        self.send(server, "a", [event("T", 0, v=-1, s="x" * 100_000)])
        self.assertEqual([each["connector"] for each in server.call("GET", "/api/v1/pipelines/a/dlq").json["entries"]], ["route:b"])
        server.post("pause", pipeline="b")
        for v in range(12):  # the last one exceeds 8 MB
            self.send(server, "a", [event("T", v, v=v, s="x" * 75_000)])
        wait_until(lambda: "sink_slow" in json.dumps(server.call("GET", "/api/v1/overview").json), "backpressure")
        server.post("resume", pipeline="b")
        self.assert_values(list(range(12)))

    def test_routes_run_without_the_leader(self):
        cluster = Cluster(self, timeout=60)
        pair = {"a": {"source": HOT, "worker_affinity": "w1"}, "b": {"source": KEEP, "worker_affinity": "w2"}}
        for subject in ("journal.a.b", "$JS.API.INFO", "a b", "a.>"):
            self.assertIn("nats_subject", cluster.call("POST", GROUPS, request(pair, [route("a", "b", nats_subject=subject)])).json["error"])
        self.deploy(cluster, pair, route("a", "b", transport="direct"))
        wait_until(lambda: not cluster.cause("b"), "the receiver")
        self.assertRegex(cluster.command("cluster", "status").stdout, r"plant: a -> b +up +direct +0")
        cluster.process.send_signal(signal.SIGSTOP)
        self.send(cluster.workers["w1"], "a", [event("T", 0, v=40)])
        self.assert_values([40])


if __name__ == "__main__":
    main()
