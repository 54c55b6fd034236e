"""Backups of a cluster and their restores, and checkpoints in JetStream. guide_cluster_backup_test.py loses two machines of three.

usage: cluster_backup_test.py PROGRAM
"""
import base64
import json
import os
import pathlib
import random
import shutil

from clusters import PAIRS, Cluster
from coordinators import Coordinators, Etcd
from machines import BAD_EVENT, SUMS
from program import Program, assert_names, main
from redis_server import Redis
from sources import installed
from stored_test import STORED, unpack
from tenants_test import Tenant
from waiting import wait_until

TEXTS = "stream Texts = Open as a -> Close where id == a.id .within(1h) .emit(text: a.text)\n"


def noise(size: int, seed: int) -> str:
    return random.Random(seed).randbytes(size // 2).hex()


def restore(cluster: Cluster, *words: str) -> str:
    """Until all that ought to run does."""
    said = cluster.command("cluster", "restore", *words).stdout
    wait_until(lambda: all(each["status"] != "starting" for each in cluster.status()["pipelines"]), "the restored pipelines")
    return said


class Restores(Program):
    def test_one_tenant_goes_back_while_the_others_run_on(self) -> None:
        cluster = Cluster(self, key="of-the-cluster", timeout=20, workers=1)
        acme = Tenant(cluster, "acme")
        lost, kept = acme.add_key(name="lost"), acme.deploy(SUMS)
        cluster.deploy(SUMS, "others")
        cluster.deploy(SUMS, "paused", x_api_key=acme.key)
        model = {"name": "line", "inputs": [], "outputs": [], "data_base64": base64.b64encode(b"first").decode()}
        self.assertEqual(acme.call("POST", "/cluster/models", model).status, 201)
        for name, key in (("rules", acme.key), ("paused", acme.key), ("others", cluster.key)):
            self.assertEqual(cluster.sums(1, 2, pipeline=name, x_api_key=key), [])
        cluster.post("events", BAD_EVENT, x_api_key=acme.key)
        self.assertEqual(cluster.post("pause", pipeline="paused", x_api_key=acme.key).status, 200)
        self.assertEqual(cluster.command("cluster", "backup", "all").stdout, "Backup all contains 2 tenants and 3 pipelines.\n")
        self.assertEqual(cluster.command("cluster", "backup", "one", "--tenant", "acme").stdout, "Backup one contains 1 tenant and 2 pipelines.\n")

        self.assertEqual(cluster.sums(3, 10, x_api_key=acme.key), [6])
        self.assertEqual(cluster.sums(3, 10, pipeline="others"), [6])
        cluster.deploy(SUMS, "later", x_api_key=acme.key)
        acme.call("DELETE", "/pipelines/paused")
        acme.call("DELETE", "/cluster/models/line")
        acme.call("DELETE", f"/orgs/{acme.id}/api-keys/{lost['id']}")
        generation = cluster.placement("others")["generation"]
        self.assertEqual(restore(cluster, "all", "--tenant", "acme", "--yes"), "Restored: 1 tenant and 2 pipelines.\n")

        self.assertEqual(cluster.pipelines(x_api_key=acme.key), {"rules": "running", "paused": "paused"})
        self.assertEqual(cluster.sums(4, pipeline=kept, x_api_key=acme.key), [7])
        self.assertEqual(acme.call("GET", "/pipelines/rules/dlq").json["total"], 1)
        self.assertEqual(cluster.post("resume", pipeline="paused", x_api_key=acme.key).status, 200)
        self.assertEqual(cluster.sums(5, pipeline="paused", x_api_key=acme.key), [8])
        self.assertEqual(acme.call("GET", "/cluster/models/line/download").json["data_base64"], model["data_base64"])
        self.assertEqual(acme.call("GET", "/pipelines", key=lost["api_key"]).status, 401)
        self.assertEqual((cluster.sums(20, 30, pipeline="others"), cluster.placement("others")["generation"]), ([60], generation))
        wait_until(lambda: sum(each.is_dir() for each in pathlib.Path(self.path("store")).iterdir()) == 3, "the states that were replaced to go")
        for method, path in (("GET", "backup"), ("POST", "restore"), ("POST", f"backup/{kept}")):
            self.assertIn(acme.call(method, f"/cluster/{path}").status, (401, 403), path)

    def test_what_is_wrong_is_named_and_changes_nothing(self) -> None:
        cluster = Cluster(self, timeout=20, workers=1)
        cluster.deploy(SUMS)
        cluster.sums(1)
        cluster.command("cluster", "backup", "good")
        cluster.sums(2)
        self.assertEqual({each.stat().st_mode & 0o777 for each in pathlib.Path(self.path("good")).iterdir()}, {0o600})
        unpack(STORED / "b0d89c58/cluster-backup.tar.gz", self.folder.name)
        for name, source, pattern in (("cut", "backup", "state-*"), ("changed", "backup", "cluster"), ("cut-archive", "good", "*"), ("changed-archive", "good", "*")):
            (file,) = pathlib.Path(shutil.copytree(self.path(source), self.path(name))).glob(pattern)
            content = file.read_bytes()
            file.write_bytes(content[:-9] if name.startswith("cut") else content.replace(b"Sums", b"Suns"))
        for words, code, text in ((("backup", "good"), 1, "a backup already exists"), (("backup", "x", "--tenant", "nobody"), 1, "tenant nobody not found"),
                                  (("restore", "none"), 1, "the location of a completed `varpulis cluster backup`"), (("restore", "good"), 1, "pass --yes to confirm"),
                                  (("restore", "cut", "--yes"), 1, "the data is truncated; nothing was restored"), (("restore", "changed", "--yes"), 1, "cannot read"),
                                  (("restore", "cut-archive", "--yes"), 1, "truncated"), (("restore", "changed-archive", "--yes"), 1, "corrupt"),
                                  (("backup", "backup"), 1, "a backup already exists"),
                                  (("backup", "x", "--from", "w1"), 1, "w1 contains no etcd data"), (("restore",), 2, "restore DIR"),
                                  (("status", "--tenant", "default"), 2, "--tenant is valid only for")):
            with self.subTest(words):
                self.assertIn(text, cluster.command("cluster", *words, code=code).stderr)
        self.assertEqual(cluster.ask("POST", "restore", b"anything").status, 400)
        self.assertEqual(cluster.sums(3), [6])


class Sinks(Program):
    def setUp(self) -> None:
        super().setUp()
        if not installed("redis", "redis-server"):
            self.skipTest("Redis is missing")
        self.redis = Redis()
        self.addCleanup(self.redis.close)
        self.source = f'connector C = redis_stream(url: "redis://127.0.0.1:{self.redis.port}")\nstream Alert = Order .emit(id: id) .to(C, stream_key: "alerts")'

    def received(self) -> set[int]:
        return {json.loads(fields[1])["id"] for _, fields in self.redis.client.ask("XRANGE", "alerts", "-", "+")}

    def test_new_rows_are_not_taken_for_those_that_came_after_the_backup(self) -> None:
        cluster = Cluster(self, timeout=20, workers=1)
        cluster.deploy(self.source)
        cluster.inject("rules", "Order", id=1)
        cluster.command("cluster", "backup", "saved")
        for number in (2, 3, 4):
            cluster.inject("rules", "Order", id=number)
        wait_until(lambda: self.received() == {1, 2, 3, 4}, "the rows")
        restore(cluster, "saved", "--yes")
        cluster.inject("rules", "Order", id=5)
        wait_until(lambda: 5 in self.received(), "the row after the restore")

    def test_a_restore_stops_all_workers_and_raises_every_generation(self) -> None:
        """The worker outlives its cluster, with a state that goes on, and whose sink knows a generation that the backup does not."""
        etcd = Etcd(self)
        cluster = Coordinators(self, count=1, workers=1, etcd=etcd, timeout=20, lease=10)
        (coordinator,), worker = cluster.all, cluster.workers["w1"]

        def send(number: int) -> None:
            cluster.send({"event_type": "Order", "fields": {"id": number}}, f"order-{number}")
            cluster.wait(lambda: number in self.received(), f"row {number}", 30)

        cluster.deploy(self.source)
        send(1)
        self.assertIn("which is stored only on their nodes: rules.", coordinator.command("cluster", "backup", "saved").stdout)
        for _ in range(3):
            for action in ("pause", "resume"):
                self.assertEqual(cluster.call("POST", f"/api/v1/pipelines/rules/{action}").status, 200)
        send(2)
        cluster.deploy(SUMS, "later")
        known = cluster.placement()["generation"]

        coordinator.kill()
        etcd.kill()
        for folder in ("etcd", coordinator.name):
            shutil.rmtree(self.path(folder))
        etcd.start()
        coordinator.start()
        cluster.wait(lambda: "belongs to another cluster" in worker.said(), "the worker to be refused")
        coordinator.command("cluster", "restore", "saved")
        cluster.wait(lambda: "stopping this worker's pipelines" in worker.said(), "the worker to stop")
        cluster.wait_until_running()
        send(3)
        self.assertGreater(cluster.placement()["generation"], known)
        self.assertEqual([each["name"] for each in cluster.status()["pipelines"]], ["rules"])
        cluster.wait(lambda: cluster.status()["workers"][0]["pipelines_running"] == 1, "the worker to have no other pipeline")


class CheckpointsInJetStream(Program):
    def test_a_large_state_fails_over_and_is_restored(self) -> None:
        cluster = Cluster(self, "--checkpoint-store", "jetstream", worker_options=("--checkpoint-interval", "1h"))
        identity = cluster.deploy(TEXTS)
        # The checkpoint takes several messages, and so does the journal behind it.
        texts = [noise(250_000, seed) for seed in range(8)]
        for number in range(5):
            cluster.inject("rules", "Open", id=number, text=texts[number])
        self.assertEqual(cluster.ask("POST", f"backup/{identity}").json, {"saved": True})
        for number in range(5, 8):
            cluster.inject("rules", "Open", id=number, text=texts[number])
        dead = cluster.owner()
        dead.kill()
        shutil.rmtree(self.path(dead.name))

        def closed() -> list[str]:
            return [row["fields"]["text"] for number in range(8) for row in cluster.inject("rules", "Close", id=number)]

        # Its worker does not answer, so the last events are copied as entries of the journal.
        cluster.command("cluster", "backup", "saved")
        self.assertTrue(closed() == texts)
        restore(cluster, "saved", "--yes")
        self.assertTrue(closed() == texts)
        self.assertFalse(os.path.exists(self.path("jetstream")))
        cluster.stop()
        cluster.arguments[cluster.arguments.index("jetstream")] = "store"
        assert_names(self.run_program(*cluster.arguments, code=1).stderr, "checkpoints", "`jetstream`")

    def test_a_full_store_stops_only_what_does_not_fit_and_no_journal(self) -> None:
        cluster = Cluster(self, "--checkpoint-store", "jetstream", "--checkpoint-store-size", "1", workers=1, timeout=40,
                          worker_options=("--checkpoint-interval", "1h"))
        large = cluster.deploy(TEXTS, "large")
        cluster.deploy(PAIRS)
        for number in (-1, 0):
            cluster.inject("large", "Open", id=number, text=noise(225_000, number))
        # Two fit, and the third one only in place of the first.
        for number in range(1, 5):
            cluster.inject("large", "Open", id=number, text="")
            self.assertEqual(cluster.ask("POST", f"backup/{large}").json, {"saved": True})
        self.assertEqual(cluster.placement("large")["generation"], 1, cluster.logs())
        wait_until(lambda: "--checkpoint-store-size" in cluster.status()["jetstream"].get("trouble", ""), "the warning")
        cluster.inject("rules", "Open", id=7, at=1)
        self.assertEqual([row["fields"] for row in cluster.inject("rules", "Close", id=7, at=3)], [{"id": 7, "took": 2}])
        cluster.call("DELETE", "/api/v1/pipelines/large")
        wait_until(lambda: "trouble" not in cluster.status()["jetstream"], "the room of the removed pipeline")


if __name__ == "__main__":
    main()
