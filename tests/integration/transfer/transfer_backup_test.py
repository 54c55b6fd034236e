"""One backup format: from servers into clusters and back, and the released formats into both.

usage: transfer_backup_test.py PROGRAM
"""
import pathlib
import unittest

import amazon
from clusters import PAIRS, Cluster
from coordinators import Coordinators
from machines import BAD_EVENT, SUMS, Machine
from program import Program, main
from stored_test import STORED, unpack
from tenants_test import Tenant
from waiting import wait_until

WRITES_A_FILE = 'connector Out = file(path: "out.jsonl")\nstream All = T .emit(v: v) .to(Out)\n'
MODEL = {"name": "line", "inputs": [], "outputs": [], "data_base64": "bGluZQ=="}
CONNECTOR = {"name": "Broker", "connector_type": "mqtt", "params": {"host": "127.0.0.1"}}


def durations(machine: Machine, order: int) -> list[int]:
    return [row["fields"]["took"] for row in machine.inject("rules", "Close", id=order, at=10)]


def dead_letters(machine: Machine, **headers: str) -> int:
    return int(machine.call("GET", "/api/v1/pipelines/sums/dlq", **headers).json["total"])


class RoundTrips(Program):
    def round_trip(self, cluster: Machine) -> None:
        """Each stage completes matches that the earlier ones opened."""
        first = Machine(self, "first", key="first")
        tenant = {"x_api_key": Tenant(first, "acme").key}
        first.deploy(PAIRS)
        first.deploy(SUMS, "sums", **tenant)
        for order in (1, 2):
            first.inject("rules", "Open", id=order, at=order)
        first.sums(1, pipeline="sums", **tenant)
        first.post("events", BAD_EVENT, "sums", **tenant)
        first.post("pause", pipeline="sums", **tenant)
        first.command("backup", "of-server")
        first.kill()

        cluster.command("restore", "of-server", "--dry-run")
        self.assertEqual(cluster.pipelines(), {})
        cluster.command("restore", "of-server")
        self.assertEqual(durations(cluster, 1), [9])
        cluster.command("restore", "of-server", code=1)
        cluster.command("restore", "of-server", "--pipeline", "rules", "--replace")
        self.assertEqual(durations(cluster, 1), [9])
        self.assertEqual(cluster.pipelines(**tenant), {"sums": "paused"})
        cluster.command("backup", "while-paused", "--tenant", "acme")
        cluster.post("resume", pipeline="sums", **tenant)
        cluster.inject("rules", "Open", id=3, at=3)
        cluster.sums(2, pipeline="sums", **tenant)
        cluster.post("events", BAD_EVENT, "sums", **tenant)
        cluster.command("backup", "of-cluster")

        last = Machine(self, "last", key="last")
        last.command("restore", "of-cluster")
        self.assertEqual([durations(last, order) for order in (1, 2, 3)], [[], [8], [7]])
        self.assertEqual((last.sums(4, pipeline="sums", **tenant), dead_letters(last, **tenant)), ([7], 2))
        self.assertTrue(list(pathlib.Path(self.path("last/audit-restored")).iterdir()))
        last.command("restore", "while-paused", "--tenant", "acme", "--replace")
        last.post("resume", pipeline="sums", **tenant)
        self.assertEqual((last.sums(10, 20, pipeline="sums", **tenant), dead_letters(last, **tenant)), ([31], 1))

    def test_with_state_in_jetstream(self) -> None:
        self.round_trip(Cluster(self, workers=1, timeout=20, key="cluster"))

    def test_with_state_on_a_worker_through_a_standby_coordinator(self) -> None:
        self.round_trip(Coordinators(self, workers=1, key="cluster", timeout=30, lease=30).standby())


class Formats(Program):
    def test_stored_backups_restore_into_a_server_and_a_cluster(self) -> None:
        """In each of them, `rules` has received 1 and 2."""
        unpack(STORED / "b0d89c58/cluster-backup.tar.gz", self.folder.name)
        (archive,) = STORED.glob("*/cluster.backup")
        for target in (Machine(self, "server"), Cluster(self, workers=1, timeout=20)):
            for backup in (*sorted(STORED.glob("*/server.backup")), "backup", archive):
                with self.subTest(target=target.name, backup=backup):
                    target.command("restore", str(backup), "--replace")
                    self.assertEqual([row["sum"] for row in target.inject("rules", "T", v=4)], [7])

    @unittest.skipUnless(amazon.is_here(), "moto is not installed")
    def test_cluster_backups_of_both_formats_are_found_in_s3(self) -> None:
        services = amazon.Amazon()
        self.addCleanup(services.close)
        s3 = services.client("s3")
        s3.create_bucket(Bucket="vault")
        unpack(STORED / "b0d89c58/cluster-backup.tar.gz", self.folder.name)
        for file in pathlib.Path(self.path("backup")).iterdir():
            s3.put_object(Bucket="vault", Key=f"legacy/{file.name}", Body=file.read_bytes())
        env = {"AWS_ENDPOINT_URL": services.url, "AWS_ACCESS_KEY_ID": "tester", "AWS_SECRET_ACCESS_KEY": "secret"}
        cluster = Cluster(self, workers=1, timeout=20)
        cluster.command("restore", "s3://vault/legacy", env=env)
        cluster.command("cluster", "backup", "s3://vault/new", env=env)
        self.assertEqual(cluster.sums(4), [7])
        cluster.command("cluster", "backup", "s3://vault/new", env=env, code=1)
        cluster.command("cluster", "restore", "s3://vault/new", "--yes", env=env)
        cluster.wait_until_running()
        self.assertEqual(cluster.sums(5), [8])

    def test_a_sub_tenant_may_be_older_than_its_tenant(self) -> None:
        server = Machine(self, "server", key="server")
        own = server.call("GET", "/api/v1/usage").json["tenant_id"]
        self.assertEqual(server.call("POST", f"/api/v1/orgs/{own}/sub-tenants", {"name": "hall"}).status, 201)
        server.command("backup", "of-server")
        cluster = Cluster(self, workers=1, timeout=20, key="cluster")
        cluster.command("restore", "of-server")
        cluster.command("cluster", "backup", "of-tenant", "--tenant", "default")
        self.assertIn("2 tenants", cluster.command("cluster", "restore", "of-tenant", "--yes").stdout)

    def test_cluster_restore_accepts_the_backup_of_a_server_without_local_files(self) -> None:
        server, cluster = Machine(self, "server", key="server"), Cluster(self, workers=1, timeout=20, key="cluster")
        server.deploy(SUMS)
        server.sums(1, 2)
        server.command("backup", "plain")
        server.deploy(WRITES_A_FILE, "writer")
        server.command("backup", "with-files")
        self.assertIn("out.jsonl", cluster.command("cluster", "restore", "with-files", code=1).stderr)
        self.assertEqual(cluster.pipelines(), {})
        cluster.command("cluster", "restore", "plain")
        wait_until(lambda: "stopping this worker's pipelines" in cluster.workers["w1"].said(), "the worker to restart")
        cluster.wait_until_running()
        self.assertEqual(cluster.sums(4), [7])
        self.assertEqual(cluster.call("GET", "/api/v1/pipelines", x_api_key="server").status, 401)


class Omissions(Program):
    def test_cluster_records_return_to_a_cluster_and_are_named_by_a_server(self) -> None:
        cluster, server = Cluster(self, workers=1, survives=False), Machine(self, "server")
        records = {"models": MODEL, "connectors": CONNECTOR, "pipeline-groups": {"name": "plant", "pipelines": [{"name": "rules", "source": SUMS}]}}
        created = {kind: cluster.ask("POST", kind, record).json for kind, record in records.items()}
        paths = [f"{kind}/{record.get('id', record['name'])}" for kind, record in created.items()]
        cluster.command("backup", "saved")
        self.assertEqual([cluster.ask("DELETE", path).status for path in paths], [200] * 3)
        cluster.command("restore", "saved")
        self.assertEqual([cluster.ask("GET", path).status for path in paths[1:]], [200] * 2)
        self.assertEqual(cluster.ask("GET", "models/line/download").json["data_base64"], MODEL["data_base64"])
        self.assertLessEqual({"line", "Broker"}, set(server.command("restore", "saved").stderr.split()))
        self.assertEqual(server.call("GET", f"/api/v1/cluster/{paths[2]}").json["name"], "plant")
        self.assertEqual([each.read_bytes() for each in pathlib.Path(self.path("server")).glob("tenants/*/files/models/*")], [b"line"])

    def test_files_and_states_on_workers_are_named(self) -> None:
        cluster, server = Cluster(self, workers=1, survives=False), Machine(self, "server")
        cluster.deploy(WRITES_A_FILE + SUMS)
        cluster.sums(1, 2)
        self.assertLessEqual({"rules", "w1"}, set(cluster.command("backup", "full").stderr.split()))
        cluster.command("cluster", "backup", "stateless")
        cluster.command("restore", "stateless", "--replace")
        self.assertEqual(cluster.sums(4), [7])
        self.assertLessEqual({"rules", "w1"}, set(server.command("restore", "stateless").stderr.split()))
        self.assertEqual(server.sums(10, 20, 30, 5), [60])
        server.command("backup", "of-server")
        self.assertIn("out.jsonl", cluster.command("restore", "of-server", "--replace").stderr)
        self.assertEqual(cluster.sums(6, 7), [18])


if __name__ == "__main__":
    main()
