"""The whole state directory of one of three nodes is full for a while, under load.

usage: cluster_full_disk_test.py PROGRAM
"""
import os
import signal
import unittest

from cluster_health import ThreeNodes, gauge, get, probes, readiness
from clusters import NATS_SERVER
from coordinators import ETCD
from counted_load import Load, call
from frozen import freeze
from program import Program, main

WINDOW, BATCH = 100_000, 5
RULES = f"""stream Total = T .window({WINDOW}) .aggregate(sum: sum(v)) .emit(sum: sum)
stream Seen = T .where(v > 0) .window({BATCH}) .aggregate(v: max(v)) .alert(message: "{{v}}") .emit(v: v)
"""


@unittest.skipUnless(NATS_SERVER.exists() and ETCD.exists(), "nats-server or etcd is missing")
class FullDisk(Program):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = ThreeNodes(self)
        url = self.cluster.url
        self.cluster.wait(lambda: bool(call(f"{url}/api/v1/pipelines/rules") or call(f"{url}/api/v1/pipelines", {"name": "rules", "source": RULES})), "deployment")
        self.load = Load(self, url, "rules", WINDOW, BATCH)

    def stored_alerts(self) -> list[int]:
        values: list[int] = []
        query = ""
        while page := call(f"{self.cluster.url}/api/v1/alerts?limit=1000{query}"):
            values += [int(each["message"]) for each in page["alerts"]]
            if not page.get("next"):
                break
            query = f"&before={page['next']}"
        return sorted(values)

    def assert_nothing_lost(self) -> None:
        self.cluster.wait(lambda: len(self.stored_alerts()) >= len(self.load.acknowledged), "all alerts")
        self.assertEqual(self.stored_alerts(), sorted(self.load.acknowledged))
        self.load.check()

    def test_every_role_recovers(self) -> None:
        cluster = self.cluster
        with self.load.running():
            for role, runs_pipeline in (("follower", False), ("leader", True), ("follower", True), ("leader", False)):
                name = cluster.with_role(role)
                cluster.place("rules", name if runs_pipeline else next(each for each in cluster.nodes if each != name))
                node = cluster.nodes[name]
                with node.disk.full():
                    cluster.wait(lambda node=node: readiness(node.url) == 503, f"/ready of the {role} to fail")
                    cluster.wait(lambda: any((gauge(each.url, "jetstream_replicas_in_sync"), gauge(each.url, "jetstream_replicas")) == (2, 3)
                                             for each in cluster.nodes.values()), "two of three replicas")
                    cluster.wait(lambda: cluster.status()[0] == 3, "exit code 3")
                    self.load.wait_for_more()
                cluster.wait_until_healthy()
                self.assertEqual(probes(node.url), (1, 1))
        self.assert_nothing_lost()

    def test_a_node_that_restarts_on_a_full_disk_waits_for_space(self) -> None:
        node = self.cluster.nodes["c"]
        self.cluster.place("rules", "c")
        with self.load.running():
            with node.disk.full():
                self.load.wait_for_more()
                for pid in node.children().values():
                    os.kill(pid, signal.SIGKILL)
                node.await_saying("the coordinator exited with code 1")
                node.kill()
                node.run("start").await_saying("waiting to start: the disk of")
            self.cluster.wait_until_healthy()
        self.assert_nothing_lost()

    def test_a_standby_that_wins_the_election_on_a_full_disk_keeps_running(self) -> None:
        cluster = self.cluster
        node = cluster.nodes[cluster.with_role("follower")]
        coordinator = node.children()["coordinator"]
        others = [each.children()["coordinator"] for each in cluster.nodes.values() if each is not node]
        with self.load.running():
            with node.disk.full():
                for pid in others:
                    freeze(pid)
                node.await_saying("cannot become the leader: .*No space left|elected leader for term|the coordinator exited")
                for pid in others:
                    os.kill(pid, signal.SIGCONT)
                self.assertEqual(node.children().get("coordinator"), coordinator, node.log.read_text())
            cluster.wait_until_healthy()
        self.assert_nothing_lost()


@unittest.skipUnless(NATS_SERVER.exists() and ETCD.exists(), "nats-server or etcd is missing")
class Replica(Program):
    def test_a_standby_is_not_ready_without_its_replica(self) -> None:
        cluster = ThreeNodes(self)
        node = cluster.nodes["c"]
        node.kill()
        # An empty nats-server is healthy by itself, but gets a replica only after its predecessor has been removed.
        data = node.disk.folder / "state/coordinator/coordinator/nats/data"
        data.rename(data.with_name("lost"))
        node.run("start")
        cluster.wait(lambda: readiness(node.url) == 200, "the node to be ready")
        self.assertEqual(sorted(each.name for each in data.glob("jetstream/$G/streams/*")), ["VARPULIS_CHECKPOINTS", "VARPULIS_JOURNAL"])
        cluster.wait(lambda: '"up"' in get(f"{node.url}/health")[1], "/health")


if __name__ == "__main__":
    main()
