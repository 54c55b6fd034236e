"""Deploying, placing and rescaling partitioned pipelines.   usage: scaling_test.py PROGRAM"""
import base64
import collections
import json
import pathlib
import tarfile
import urllib.request

from clusters import Cluster
from machines import SUMS, Machine
from nats_server import Nats
from program import Program, assert_names, main
from waiting import wait_until

STORED = pathlib.Path(__file__).resolve().parents[2] / "stored"
USERS = 24
PAIRS = "stream Pairs = T .partition_by(user) .window(2) .aggregate(a: first(v), b: last(v)) .emit(user: user, a: a, b: b)\n"


def scaling(server, name="rules"):
    return server.call("GET", f"/api/v1/pipelines/{name}/scaling").json


def loads(server, name="rules"):
    """Empty until the engine reports as many tasks as are stored."""
    return [task["events"] for task in scaling(server, name).get("tasks", []) if "events" in task]


def scale_audit(server):
    return [each for each in server.call("GET", "/api/v1/audit").json["entries"] if each["action"] == "pipeline_scale"]


class Scaling(Program):
    """Every user has an open window between two calls of check()."""

    value = 0

    def deploy(self, server, *options):
        server.command("deploy", self.path("rules.vpl", PAIRS), *options)
        self.assertEqual(self.send(server, [0]), [])

    def send(self, server, values, users=range(USERS)):
        answer = server.post("events-batch", {"events": [{"event_type": "T", "user": user, "v": v} for v in values for user in users]})
        self.assertEqual(answer.status, 200, answer)
        return [(row["user"], row["a"], row["b"]) for row in answer.json["output_events"]]

    def check(self, server, partitions):
        first, self.value = self.value, self.value + 2
        self.assertEqual(self.send(server, [first + 1, first + 2]), [(user, first, first + 1) for user in range(USERS)])
        self.assertEqual((scaling(server)["partitions"], server.pipelines()), (partitions, {"rules": "running"}))
        wait_until(lambda: max(len(loads(server)), 1) == partitions, "the engine to report its tasks")


class Server(Scaling):
    def setUp(self):
        super().setUp()
        self.server = Machine(self, "server", key="secret")

    def test_state_survives_rescaling_reloads_and_restarts(self):
        server = self.server
        self.deploy(server, "--partitions", "4", "--partition-key", "user")
        self.check(server, 4)
        for count in (8, 1, 3):
            self.assertIn(f"has {count} partition", server.command("scale", "rules", "--partitions", str(count)).stdout)
            self.check(server, count)
        self.assertEqual(scale_audit(server)[0]["detail"], "from 1 to 3 partitions")
        self.assertEqual(len(server.call("GET", "/api/v1/pipelines/rules/versions").json["versions"]), 1)
        server.command("deploy", self.path("rules.vpl", PAIRS + "# edited\n"))
        server.restart()
        self.check(server, 3)
        server.post("pause")
        server.command("deploy", self.path("rules.vpl", PAIRS), "--partitions", "5")
        server.post("resume")
        self.check(server, 5)

    def test_a_rejected_request_changes_nothing(self):
        server = self.server
        for settings, name in [({"partitions": 0}, "partitions"), ({"partitions": 65}, "64"), ({"min_partitions": 2}, "max_partitions"),
                               ({"min_partitions": 4, "max_partitions": 3}, "4 to 3"), ({"partitions": 9, "max_partitions": 8}, "1 to 8"),
                               ({"partitions": 2, "partition_key": "shop"}, "shop"), ({"partitions": 2, "source": SUMS}, ".window")]:
            with self.subTest(settings):
                answer = server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": PAIRS} | settings)
                self.assertEqual((answer.status, server.pipelines()), (400, {}), answer)
                self.assertIn(name, answer.json["error"])
        server.deploy(SUMS)
        self.assertIn(".window", server.command("scale", "rules", "--partitions", "2", code=1).stderr)
        self.deploy(server, "--partitions", "2")
        for action, body in (("rollback", {}), ("reload", {"source": SUMS}), ("scale", {})):
            self.assertEqual(server.post(action, body).status, 400, action)
        self.check(server, 2)

    def test_skew_is_reported(self):
        server = self.server
        self.deploy(server, "--partitions", "4")
        self.send(server, range(1000), ["whale"])
        wait_until(lambda: sum(loads(server)) == USERS + 1000, "current numbers")
        report = scaling(server)
        (busiest,) = [each for each in report["tasks"] if each["events"] >= 1000]
        self.assertEqual(report["busiest_task"], busiest["name"])
        self.assertAlmostEqual(report["busiest_task_share"], busiest["events"] / (USERS + 1000))
        self.assertIn("whale", busiest["top_keys"][0]["key"])
        assert_names(server.command("scale", "rules").stdout, busiest["name"], "whale")
        with urllib.request.urlopen(urllib.request.Request(f"{server.url}/metrics", headers={"x-api-key": server.key})) as answer:
            metrics = answer.read().decode()
        self.assertRegex(metrics, r"varpulis_busiest_task_ratio\{[^}]*\} 0\.9")
        self.assertRegex(metrics, r'varpulis_busiest_task_key_ratio\{[^}]*rank="1"')
        self.assertNotIn("whale", metrics)

    def test_bounds_turn_automatic_scaling_on_and_off(self):
        server = self.server
        self.deploy(server, "--min-partitions", "2", "--max-partitions", "4")
        server.restart()
        wait_until(lambda: "at its minimum" in scaling(server)["reason"], "two samples")
        self.check(server, 2)
        self.assertEqual(server.post("scale", {"partitions": 2}).json["reason"], "automatic scaling is off")

    def test_sustained_lag_adds_partitions(self):
        """A backlog of minutes in JetStream, for a rule that loops on each event."""
        server, nats = Machine(self, "busy"), Nats()
        self.addCleanup(nats.close)
        nats.add_stream("IN", "in")
        with nats.client() as client:
            client.ask_all([("in", json.dumps({"user": user, "v": 5000})) for user in range(300_000)])
        server.command("deploy", self.path("rules.vpl", f"""connector Bus = nats(url: "nats://127.0.0.1:{nats.port}")
fn spin(n: int) -> int:
    var total = 0
    for i in 0..n:
        total := total + len(to_string(i))
    return total
stream Slow = T.from(Bus, stream: "IN", topic: "in") .where(spin(v) < 0) .limit(1, per: user) .emit(v: v)
"""), "--max-partitions", "2")
        wait_until(lambda: "last_change" in scaling(server), "a decision", 100)
        self.assertIn("scaled from 1 to 2 partitions: the lag is", scaling(server)["last_change"])
        self.assertEqual([(each["actor"], each["outcome"]) for each in scale_audit(server)], [("autoscaler", "success")])

    def test_state_of_release_11c6489b_can_be_rescaled(self):
        """The checkpoints cover the first 1,500 events. These programs emit nothing at the end of the input."""
        server = self.server
        events = [json.loads(line) for line in (STORED / "all.jsonl").read_text().splitlines()[1500:]]
        events = [{"event_type": each["event_type"], "timestamp": each["timestamp"], "fields": each["data"]} for each in events]
        for name in ("join_all_pairs", "workers_join"):
            with self.subTest(name):
                example = STORED / "11c6489b" / name
                server.deploy((example / "program.vpl").read_text(), name)
                state = base64.b64encode((example / "checkpoint/varpulis-run/checkpoint-1").read_bytes()).decode()
                self.assertEqual(server.post("restore", {"checkpoint": {"state": state}}, name).json.get("events_restored"), 1500)
                rows = []
                for part, count in enumerate((4, 8, 3)):
                    server.command("scale", name, "--partitions", str(count))
                    rows += server.post("events-batch", {"events": events[500 * part:][:500]}, name).json["output_events"]
                self.assertEqual([{key: row[key] for key in row if key != "fields"} for row in rows],
                                 [json.loads(line) for line in (example / "rest.txt").read_text().splitlines()])

    def test_stored_partitioned_pipelines_resume(self):
        """Both were made by deploy() with 3 partitions, between the bounds 2 and 6."""
        (stored,) = STORED.glob("*/partitioned.tar.gz")
        with tarfile.open(stored) as archive:
            archive.extractall(self.folder.name, **({"filter": "data"} if hasattr(tarfile, "data_filter") else {}))
        self.server.command("restore", "backups")
        for server in (self.server, Machine(self, "killed", key="secret")):
            self.value = 0
            self.check(server, 3)
            self.assertEqual([scaling(server)[each] for each in ("min_partitions", "max_partitions", "partition_key")], [2, 6, "user"])


class Placement(Scaling):
    def expect(self, cluster, *counts, without=""):
        def is_settled():
            rows = cluster.status()["pipelines"]
            spread = collections.Counter(each["worker_id"] for each in rows if "task" in each)
            return (sorted(spread.values()) == list(counts)
                    and all(each["status"] == "running" and each["worker_id"] != without for each in rows))

        wait_until(is_settled, f"tasks to be spread as {counts}")
        self.check(cluster, sum(counts))

    def test_tasks_are_spread_rebalanced_failed_over_and_drained(self):
        cluster = Cluster(self)
        self.deploy(cluster, "--partitions", "4")
        self.expect(cluster, 2, 2)
        cluster.command("scale", "rules", "--partitions", "6")
        self.expect(cluster, 3, 3)
        self.assertIn("rules#5", cluster.command("cluster", "status").stdout)
        self.assertEqual([each["partitions"] for each in cluster.ask("GET", "scaling").json["pipelines"]], [6])
        cluster.add_worker()
        cluster.command("cluster", "rebalance")
        self.expect(cluster, 2, 2, 2)
        lost = cluster.wait_until_running()
        lost.kill()
        self.expect(cluster, 3, 3, without=lost.name)
        drained = cluster.placement("rules#0")["worker_id"]
        (last,) = cluster.workers.keys() - {lost.name, drained}
        cluster.command("cluster", "move", "rules#0", last)
        self.expect(cluster, 2, 4)
        cluster.command("cluster", "drain", drained)
        cluster.command("scale", "rules", "--partitions", "3")
        self.expect(cluster, 3, without=drained)
        cluster.command("undeploy", "rules")
        self.assertEqual(cluster.status()["pipelines"], [])

    def test_an_atomic_restore_places_the_tasks_again(self):
        cluster = Cluster(self, key="secret")
        self.deploy(cluster, "--partitions", "4")
        cluster.command("cluster", "backup", "backup")
        cluster.command("scale", "rules", "--partitions", "2")
        cluster.command("cluster", "restore", "backup", "--yes")
        self.expect(cluster, 2, 2)

    def test_moves_and_backups_keep_the_partitions(self):
        server, cluster = Machine(self, "server", key="secret"), Cluster(self, key="secret", survives=False)
        self.deploy(server, "--partitions", "4")
        server.command("move", "rules", "--to", cluster.url)
        self.expect(cluster, 2, 2)
        cluster.restart()
        self.expect(cluster, 2, 2)
        self.assertIn("1 pipeline,", cluster.command("backup", "backups").stdout)
        restored = Machine(self, "restored", key="secret")
        restored.command("restore", "backups")
        self.check(restored, 4)


if __name__ == "__main__":
    main()
