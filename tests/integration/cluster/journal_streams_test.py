"""The journals of independent tasks in several JetStream streams.   usage: journal_streams_test.py PROGRAM"""
import collections
import contextlib
from typing import Any

from changing_files import read_files
from clusters import NATS_SERVER, Cluster, Member
from coordinators import ETCD, Coordinators
from machines import SUMS
from nats_server import Nats
from program import Program, main
from waiting import wait_until

from server import free_port

KEYED_SUMS = "stream Sums = T .partition_by(k) .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)\n"
KEYS = range(1, 41)
TASKS = 6
FIRST = "VARPULIS_JOURNAL"


class JournalNats(Nats):
    program = str(NATS_SERVER)
    account = staticmethod(dict)


def streams(server: Nats) -> dict[str, Any]:
    with server.client() as client:
        return {each["config"]["name"]: each for each in client.ask("$JS.API.STREAM.LIST", {})["streams"]}


def journals(server: Nats, number: int) -> int:
    """How many states have entries in this task stream."""
    with server.client() as client:
        info = client.ask(f"$JS.API.STREAM.INFO.{FIRST}_{number}", {"subjects_filter": f"journal.{number}.*.e"})
        return len(info["state"].get("subjects", {}))


def wait_for_tasks(cluster: Cluster, worker: str) -> None:
    wait_until(lambda: {(each["status"], each.get("worker_id")) for each in cluster.status()["pipelines"]} == {("running", worker)}, "the tasks", 90)


class JournalStreams(Program):
    def nats(self, *settings: str, **options: Any) -> Nats:
        if not NATS_SERVER.exists():
            self.skipTest("nats-server is missing")
        server = JournalNats(*settings, **options)
        self.addCleanup(server.close)
        return server

    def cluster(self, servers: list[Nats], *options: str, timeout: float = 20) -> Cluster:
        urls = ",".join(f"nats://127.0.0.1:{each.port}" for each in servers)
        cluster = Cluster(self, "--checkpoint-store", "store", "--nats", urls, "--journal-size", "64", *options, survives=False, workers=1, timeout=timeout)
        wait_until(lambda: cluster.status()["jetstream"]["up"], "JetStream", 90)
        return cluster

    def deploy(self, node: Member) -> None:
        answer = node.call("POST", "/api/v1/pipelines", {"name": "rules", "source": KEYED_SUMS, "partitions": TASKS, "partition_mode": "independent"})
        self.assertEqual(answer.status, 201, answer)

    def send(self, node: Member, factor: int, total: int = 0) -> None:
        """Sends a multiple of each key. `total`: the sum of the factors in the window that this closes."""
        answer = node.post("events-batch", {"events": [{"event_type": "T", "fields": {"k": k, "v": k * factor}} for k in KEYS]})
        self.assertEqual(answer.status, 200, answer)
        self.assertEqual(sorted(row["sum"] for row in answer.json["output_events"]), [k * total for k in KEYS if total])

    def test_failover_restore_and_removal_within_the_reservation_of_one_stream(self) -> None:
        server = self.nats("accounts {A {jetstream {max_file: 330MB}, users: [{user: a, password: a}]}}", "no_auth_user: a")
        cluster = self.cluster([server], timeout=5)
        cluster.deploy(SUMS, "plain")
        self.assertEqual(list(streams(server)), [FIRST])
        self.deploy(cluster)
        self.send(cluster, 1)
        self.assertEqual([journals(server, number) for number in (1, 2, 3)], [2, 2, 2])
        cluster.command("cluster", "backup", "saved")
        self.send(cluster, 2)
        cluster.workers["w1"].kill()
        cluster.add_worker()
        wait_for_tasks(cluster, "w2")
        self.send(cluster, 4, total=7)

        with server.client() as client:
            client.ask_all([(f"$JS.API.STREAM.DELETE.{FIRST}_2", "")])
        wait_until(lambda: f"{FIRST}_2: the stream that stores the journal of rules#" in cluster.status()["jetstream"].get("trouble", ""), "the report")
        self.assertNotIn(f"{FIRST}_2", streams(server))
        self.assertIn(f"cannot use stream {FIRST}_2", cluster.command("cluster", "restore", "saved", "--yes").stderr)
        wait_for_tasks(cluster, "w2")
        self.send(cluster, 10)
        self.send(cluster, 20, total=31)
        wait_until(lambda: "trouble" not in cluster.status()["jetstream"], "a new stream")

        cluster.call("DELETE", "/api/v1/pipelines/rules")
        wait_until(lambda: not any(journals(server, number) for number in (1, 2, 3)), "the purge")

    def limited_nats(self, count: int) -> list[Nats]:
        """Each server can reserve 330 MB."""
        ports = [free_port() for _ in range(count)]
        routes = ", ".join(f'"nats://127.0.0.1:{port}"' for port in ports)
        peers = [f'server_name: n{port}\ncluster {{name: small, listen: "127.0.0.1:{port}", routes: [{routes}]}}' if count > 1 else "" for port in ports]
        return [self.nats(f'jetstream {{store_dir: "{self.path(f"n{i}")}", max_file_store: 330MB}}', each, has_streams=False)
                for i, each in enumerate(peers)]

    def expect_shortage(self, cluster: Cluster, megabytes: int, option: str) -> None:
        wait_until(lambda: f"cannot reserve {megabytes} MB" in cluster.status()["jetstream"].get("trouble", ""), "the report")
        self.assertIn(f"Hint: lower {option},", cluster.status()["jetstream"]["trouble"])

    def restart_with_journal_size(self, cluster: Cluster, megabytes: int) -> None:
        cluster.kill()
        cluster.arguments[cluster.arguments.index("--journal-size") + 1] = str(megabytes)
        cluster.start()

    def check_journal_reservations(self, count: int) -> None:
        urls = ",".join(f"nats://127.0.0.1:{each.port}" for each in self.limited_nats(count))
        cluster = Cluster(self, "--checkpoint-store", "store", "--nats", urls, "--nats-replicas", str(count), "--journal-size", "100", survives=False, workers=1)
        self.expect_shortage(cluster, 100 + 256, "--journal-size")
        answer = cluster.call("POST", "/api/v1/pipelines", {"name": "rules", "source": SUMS})
        self.assertEqual(answer.status, 503)
        self.assertIn("cannot reserve 356 MB", answer.json["error"])

        self.restart_with_journal_size(cluster, 64)
        wait_until(lambda: cluster.status()["jetstream"]["up"], "JetStream", 90)
        wait_until(lambda: cluster.ask("GET", "workers/w1").json["takes_no_pipelines"] == "", "the worker")
        cluster.deploy(SUMS)
        self.assertEqual(cluster.sums(1, 2, 3), [6])

        # The stream keeps working at its previous size.
        self.restart_with_journal_size(cluster, 200)
        self.expect_shortage(cluster, 200 + 256, "--journal-size")
        wait_until(lambda: cluster.status()["jetstream"]["up"], "JetStream")

    def test_a_refused_reservation_names_the_journal_size(self) -> None:
        self.check_journal_reservations(1)

    def test_replicas_that_cannot_be_placed_name_the_journal_size(self) -> None:
        self.check_journal_reservations(3)

    def test_a_refused_reservation_names_the_checkpoint_store_size(self) -> None:
        (server,) = self.limited_nats(1)
        cluster = Cluster(self, "--checkpoint-store", "jetstream", "--nats", f"nats://127.0.0.1:{server.port}", survives=False, workers=0)
        self.expect_shortage(cluster, 16384, "--checkpoint-store-size")

    def test_replicas_and_leaders_spread_over_five_servers(self) -> None:
        ports = [free_port() for _ in range(5)]
        routes = ", ".join(f'"nats://127.0.0.1:{port}"' for port in ports)
        servers = [self.nats(f"server_name: n{port}", f'cluster {{name: five, listen: "127.0.0.1:{port}", routes: [{routes}]}}') for port in ports]
        cluster = self.cluster(servers, "--nats-replicas", "3")
        self.deploy(cluster)

        def is_spread() -> bool:
            with contextlib.suppress(KeyError):  # during an election
                found = streams(servers[0])
                groups = [found[f"{FIRST}_{number}"]["cluster"] for number in range(1, 6)]
                led = collections.Counter(group["leader"] for group in groups)
                pairs = [(group["leader"], each["name"]) for group in groups for each in group["replicas"]]
                used = {name for pair in pairs for name in pair}
                return len(pairs) == 10 and len(used) == 5 and all(led[leader] <= led[follower] + 1 for leader, follower in pairs)
            return False

        wait_until(is_spread, "balanced streams", 90)
        self.send(cluster, 1)
        self.send(cluster, 2)
        self.send(cluster, 4, total=7)

    def test_a_backup_from_the_last_node_restores_into_a_new_cluster(self) -> None:
        old = Coordinators(self, "--checkpoint-store", "jetstream", workers=0, survives=True, timeout=30, lease=30)
        old.add_worker("--state-dir", "old-worker")
        last = old.leader()
        self.deploy(last)
        self.send(last, 1000003)

        def has_all_events() -> bool:
            stored = b"".join(read_files(self.path(last.name), f"coordinator/nats/data/jetstream/$G/streams/{FIRST}_*/msgs/*.blk").values())
            return all(str(k * 1000003).encode() in stored for k in KEYS)

        old.wait(has_all_events, "the replicas of the last node")
        for each in (*old.all, *old.workers.values()):
            each.kill()
        engines = {"VARPULIS_ETCD_SERVER": str(ETCD), "VARPULIS_NATS_SERVER": str(NATS_SERVER), "TMPDIR": self.folder.name}
        self.assertEqual(self.run_program("cluster", "backup", "saved", "--from", last.name, env=engines).stderr, "")
        server = self.nats()
        new = self.cluster([server])
        new.command("cluster", "restore", "saved")
        wait_for_tasks(new, "w1")
        self.assertEqual([journals(server, number) for number in (1, 2, 3)], [2, 2, 2])
        self.send(new, 2)
        self.send(new, 4, total=1000009)
        new.call("DELETE", "/api/v1/pipelines/rules")
        wait_until(lambda: not any(journals(server, number) for number in (1, 2, 3)), "the purge")


if __name__ == "__main__":
    main()
