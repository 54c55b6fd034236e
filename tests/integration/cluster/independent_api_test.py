"""Options, version checks and stored records of independent mode.   usage: independent_api_test.py PROGRAM"""
import pathlib
import tarfile

from clusters import Cluster
from machines import Machine
from program import Program, main

STORED = pathlib.Path(__file__).resolve().parents[2] / "stored"
PAIRS = "stream Pairs = T .partition_by(user) .window(2) .aggregate(a: first(v), b: last(v)) .emit(user: user, a: a, b: b)\n"
REQUEST = {"name": "rules", "source": PAIRS, "partition_mode": "independent", "partitions": 3}
USERS = range(24)


def scaling(server, *fields):
    report = server.call("GET", "/api/v1/pipelines/rules/scaling").json
    return [report.get(each) for each in fields]


def deploy(server, **settings):
    return server.call("POST", "/api/v1/pipelines", REQUEST | settings)


class Requests(Program):
    def refused(self, answer, text, status=400):
        self.assertEqual(answer.status, status, answer)
        self.assertIn(text, answer.json["error"])

    def send(self, server, value):
        answer = server.post("events-batch", {"events": [{"event_type": "T", "user": user, "v": value} for user in USERS]})
        self.assertEqual(answer.status, 200, answer)
        return sorted((row["user"], row["a"], row["b"]) for row in answer.json["output_events"])

    def expect_open_windows(self, server):
        self.assertEqual(self.send(server, 1), [(user, 0, 1) for user in USERS])


class Server(Requests):
    def setUp(self):
        super().setUp()
        self.server = Machine(self, "server", key="secret")

    def test_a_rejected_request_changes_nothing(self):
        server = self.server
        for settings, text in [({"partitions": None}, "--partitions"), ({"max_partitions": 8}, "--workers"), ({"workers": 2}, "cluster"),
                               ({"partition_mode": "shuffle", "workers": 2}, "independent"), ({"partition_mode": "other"}, "partition_mode"),
                               ({"partition_key": "shop"}, "shop"), ({"backfill": True}, "independent tasks")]:
            self.refused(deploy(server, **settings), text)
        self.assertEqual((server.pipelines(), deploy(server).status), ({}, 201))
        self.send(server, 0)
        for body, text in [({"partitions": 4}, "--workers"), ({"min_partitions": 2}, "--workers"), ({}, "`workers`"),
                           ({"partition_mode": "shuffle"}, "fixed at deployment")]:
            self.refused(server.post("scale", body), text)
        self.refused(server.post("reload", {"source": PAIRS.replace("user", "shop")}), "from `user` to `shop`")
        self.expect_open_windows(server)

    def test_a_single_task_survives_a_repeated_deployment_and_a_restart(self):
        server, options = self.server, ("--partitions", "1", "--partition-mode", "independent")
        server.command("deploy", self.path("rules.vpl", PAIRS), *options)
        self.send(server, 0)
        self.assertIn("preserved", server.command("deploy", self.path("rules.vpl", PAIRS + "# edited\n"), *options).stdout)
        server.restart()
        self.expect_open_windows(server)
        self.assertEqual(scaling(server, "mode", "partitions", "workers", "readers"), ["independent", 1, 0, []])
        self.assertIn("rules#0", server.command("scale", "rules").stdout)

    def test_stored_tasks_keep_their_keys(self):
        """Both were made by deploy() and send(0)."""
        (stored,) = STORED.glob("*/independent.tar.gz")
        with tarfile.open(stored) as archive:
            archive.extractall(self.folder.name, **({"filter": "data"} if hasattr(tarfile, "data_filter") else {}))
        self.server.command("restore", "backups")
        for server in (self.server, Machine(self, "killed", key="secret")):
            self.assertEqual(scaling(server, "mode", "partitions"), ["independent", 3])
            self.expect_open_windows(server)

    def test_check_reports_whether_the_mode_is_possible(self):
        for source, text in ((PAIRS, "Can run"), (PAIRS + "stream First = Pairs .limit(3) .emit(a: a)\n", "Cannot run")):
            self.assertIn(f"{text} as independent tasks", self.run_program("check", "--partitioning", self.path("p.vpl", source)).stdout)


class OnCluster(Requests):
    def test_worker_numbers_are_validated_and_stored(self):
        cluster = Cluster(self, survives=False)
        self.assertEqual(deploy(cluster, max_workers=2).status, 201)
        for body, text in [({"min_workers": 2}, "max_workers"), ({"min_workers": 3, "max_workers": 2}, "3 to 2"),
                           ({"workers": 3, "max_workers": 2}, "1 to 2"), ({"workers": 65}, "64")]:
            self.refused(cluster.post("scale", body), text)
        for options, expected in [("--partitions 3", [1, 1, 2]), ("--min-workers 2 --max-workers 3", [2, 2, 3]), ("--workers 0", [0, None, None])]:
            cluster.command("scale", "rules", *options.split())
            self.assertEqual(scaling(cluster, "workers", "min_workers", "max_workers"), expected)
        self.assertEqual(len(cluster.call("GET", "/api/v1/pipelines/rules").json["ingest_urls"]), 2)

    def test_older_workers_and_independent_tasks_exclude_each_other(self):
        cluster = Cluster(self, workers=1, survives=False)
        old = {"worker_id": "old", "address": Machine(self, "old").url, "api_key": "k", "release": "0.3.0"}
        self.assertEqual(cluster.ask("POST", "workers/register", old).status, 201)
        self.refused(deploy(cluster), "worker old")
        self.assertEqual(cluster.ask("DELETE", "workers/old").status, 200)
        self.assertEqual(deploy(cluster).status, 201)
        self.refused(cluster.ask("POST", "workers/register", old), "upgrade", 409)


if __name__ == "__main__":
    main()
