"""JetStream as three coordinators run it: servers that are missing, frozen, or come back with an empty folder.

usage: cluster_stream_test.py PROGRAM
"""
import contextlib
import pathlib
import shutil
import unittest

from clusters import NATS_SERVER, Member
from coordinators import ETCD, Coordinators
from frozen import freeze
from own_jetstream import ask_as_system
from port_blocks import port_block
from program import Program, main
from waiting import wait_until

PAIRS = "stream Pairs = Open as a -> Close where id == a.id .within(1h) .emit(id: a.id)\n"


def nats_of(coordinator: Member) -> int:
    """Among the children of its process."""
    for children in pathlib.Path(f"/proc/{coordinator.process.pid}/task").glob("*/children"):
        with contextlib.suppress(OSError):
            for child in children.read_text().split():
                if pathlib.Path(f"/proc/{child}/comm").read_text().strip() == "nats-server":
                    return int(child)
    return 0


class Opened(Program):
    """Matches that have begun, and must not be lost."""

    def open(self, cluster: Coordinators, number: int) -> None:
        cluster.send({"event_type": "Open", "fields": {"id": number}}, f"open-{number}")

    def check_open(self, cluster: Coordinators, count: int) -> None:
        """At another worker, which has them from JetStream."""
        dead = cluster.wait_until_running()
        dead.kill()
        cluster.wait_until_running(away_from=dead)
        for number in range(count):
            answer = cluster.send({"event_type": "Close", "fields": {"id": number}}, f"close-{number}")
            # The answer to a repetition has no results.
            if not answer.json.get("repeated"):
                self.assertEqual([row["fields"] for row in answer.json["output_events"]], [{"id": number}], cluster.logs())


class Servers(Opened):
    @unittest.skipUnless(ETCD.exists(), "etcd is missing")
    def test_a_deployment_says_how_many_machines_it_waits_for(self) -> None:
        first = port_block()
        options = ["--raft-peers", ",".join(f"127.0.0.1:{first + node}" for node in range(3)), "--etcd-server", str(ETCD), "--nats-server", str(NATS_SERVER),
                   "--checkpoint-store", "jetstream"]
        asked, _ = (Member(self, f"c{node}", "coordinator", "--raft-node-id", str(node + 1), *options, port=first + node) for node in range(2))

        def is_told() -> bool:
            with contextlib.suppress(OSError):
                answer = asked.call("POST", "/api/v1/pipelines", {"name": "rules", "source": PAIRS})
                self.assertIn(answer.status, (421, 503), answer)
                return "JetStream is not ready for new pipelines: waiting for 3 coordinators to join; there are 2" in str(answer.json["error"])
            return False

        wait_until(is_told, "the refusal", 90)
        self.assertIn("--engine-port", self.run_program("coordinator", "--state-dir", "c2", "--port", str(first + 2), "--raft-node-id", "3", *options,
                                                                   "--nats-port", "9122", code=1).stderr)

    def test_a_frozen_server_is_left_and_an_empty_one_gets_a_copy_before_it_counts(self) -> None:
        cluster = Coordinators(self, "--checkpoint-store", "jetstream", survives=True, worker_options=("--checkpoint-interval", "1s"))
        cluster.deploy(PAIRS)
        self.open(cluster, 0)
        # Workers begin with that of the leader.
        emptied = cluster.leader()
        server = nats_of(emptied)
        self.assertNotEqual(server, 0)
        freeze(server)
        self.open(cluster, 1)
        cluster.wait(lambda: "is offline or lagging" in cluster.status()["jetstream"].get("trouble", ""), "the warning")
        name = pathlib.Path(self.path(emptied.name), "coordinator/nats/data/name")
        before = name.read_text()
        emptied.kill()
        shutil.rmtree(name.parent)
        emptied.start()
        self.open(cluster, 2)
        cluster.wait(lambda: any(f"removed nats-server {before} from the cluster" in each.said() for each in cluster.all), "the old server to be taken out")
        cluster.wait_until_whole()
        self.assertNotEqual(name.read_text(), before)
        # Now it is one of the two that have to agree.
        next(each for each in cluster.all if each is not emptied).kill()
        self.open(cluster, 3)
        self.check_open(cluster, 4)

    def test_a_server_that_is_taken_out_is_missed_until_its_successor_has_a_replica(self) -> None:
        """In each replacement JetStream lists two healthy replicas for a moment, and no third one. Here that moment lasts."""
        cluster = Coordinators(self, "--checkpoint-store", "jetstream", survives=True, workers=1)
        cluster.deploy(PAIRS)
        self.open(cluster, 0)
        lost = cluster.standby()
        name = pathlib.Path(self.path(lost.name), "coordinator/nats/data/name")
        lost.kill()

        def trouble() -> str:
            return str(cluster.status()["jetstream"].get("trouble", ""))

        def has_two() -> bool:
            if "only 2 of 3 replicas exist" in trouble():
                return True
            with contextlib.suppress(OSError):  # its servers elect a leader
                ask_as_system(cluster.running()[0], "$JS.API.SERVER.REMOVE", {"peer": name.read_text()})
            return False

        cluster.wait(has_two, "the status to count the replicas")
        shutil.rmtree(name.parent)
        lost.start()
        cluster.wait_until_whole()
        next(each for each in cluster.all if each is not lost).kill()
        self.open(cluster, 1)


if __name__ == "__main__":
    main()
