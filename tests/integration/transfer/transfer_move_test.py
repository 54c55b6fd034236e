"""`varpulis move` into, out of and between clusters.   usage: transfer_move_test.py PROGRAM"""
import concurrent.futures
import itertools
import json
import pathlib
import threading
from collections.abc import Callable

from changing_files import list_paths
from clusters import PAIRS, Cluster, Member
from coordinators import Coordinators
from machine_test import Host
from machines import BAD_EVENT, SUMS, Between, Machine
from program import Program, main
from redis_server import Redis
from secure_nodes import SecureNodes
from sources import installed
from tenants_test import Tenant
from upgrades import KEY
from waiting import wait_until

NO_CHECKPOINTS = ("--checkpoint-interval", "1h")


def move(source: Machine, target: Machine) -> None:
    source.command("move", "rules", "--to", target.url)


def close(at: Machine, match: int) -> list[int]:
    """Match n opens at time n."""
    return [row["took"] for row in at.inject("rules", "Close", id=match, at=100)]


def deploy_with_open_matches(at: Machine, count: int = 1) -> None:
    at.deploy(PAIRS + SUMS)
    for match in range(count):
        at.inject("rules", "Open", id=match, at=match)


class Base(Program):
    def cluster(self, survives: bool = True, workers: int = 1, key: str = "") -> Cluster:
        """In a directory of its own."""
        site = Program()
        site.setUp()
        self.addCleanup(site.doCleanups)
        return Cluster(site, survives=survives, workers=workers, key=key, timeout=8, worker_options=NO_CHECKPOINTS)

    def start_move(self, source: Machine, target: Machine, before_commit: Callable[[], bool]) -> None:
        """Calls `before_commit` when the target has the whole state. False drops the target's response."""
        reached = threading.Event()

        def after(_: str, answer: bytes) -> bool:
            if reached.is_set() or not json.loads(answer).get("complete"):
                return True
            try:
                return before_commit()
            finally:
                reached.set()

        between = Between(self, target)
        between.after = after
        self.assertEqual(source.post("move", {"to": between.url}).status, 202)
        self.assertTrue(reached.wait(120))


class Directions(Base):
    def setUp(self) -> None:
        super().setUp()
        self.server, self.replicated, self.local = Machine(self, "server", *NO_CHECKPOINTS), self.cluster(), self.cluster(survives=False)
        self.route = list(itertools.pairwise([self.server, self.replicated, self.local, self.server, self.local, self.replicated, self.server]))

    def test_matches_keys_and_dead_letters_survive_every_direction(self) -> None:
        deploy_with_open_matches(self.server, len(self.route))
        self.server.sums(1, Idempotency_Key="first")
        for hop, (source, target) in enumerate(self.route):
            self.assertEqual(source.post("events", BAD_EVENT).status, 400)
            move(source, target)
            self.assertEqual((source.pipelines(), close(source, hop)), ({}, [100 - hop]))
            self.assertEqual(target.sums(1, Idempotency_Key="first"), [])
            self.assertEqual(target.call("GET", "/api/v1/pipelines/rules/dlq").json["total"], hop + 1)
        self.assertEqual(self.server.sums(2, 4), [7])
        for cluster in (self.replicated, self.local):
            cluster.command("moves", "--forget", "rules")
            self.assertEqual(cluster.post("events", {"event_type": "T"}).status, 404)
            states = pathlib.Path(cluster.test.folder.name)
            wait_until(lambda states=states: not [*states.glob("w1/programs/*"), *list_paths(states, "store/*/*")], "the removal of the copy")

    def test_a_paused_pipeline_stays_paused(self) -> None:
        deploy_with_open_matches(self.server)
        self.server.command("pause", "rules")
        for source, target in self.route:
            move(source, target)
            self.assertEqual(target.pipelines(), {"rules": "paused"})
        self.server.command("resume", "rules")
        self.assertEqual(close(self.server, 0), [100])

    def test_events_during_moves_reach_a_fenced_sink_exactly_once(self) -> None:
        if not installed("redis", "redis-server"):
            self.skipTest("Redis is missing")
        redis = Redis()
        self.addCleanup(redis.close)
        self.server.deploy(f'connector C = redis_stream(url: "redis://127.0.0.1:{redis.port}")\nstream Out = T .emit(v: v) .to(C, stream_key: "out")')
        stop, sent = threading.Event(), []

        def send() -> None:
            while not stop.is_set():
                self.server.inject("rules", "T", v=len(sent))
                sent.append(len(sent))

        def received() -> list[int]:
            return [json.loads(fields[1])["v"] for _, fields in redis.client.ask("XRANGE", "out", "-", "+")]

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sender = pool.submit(send)
            try:
                for source, target in self.route:
                    move(source, target)
                    count = len(sent) + 2
                    wait_until(lambda count=count: sender.done() or len(received()) >= count, "rows from the target")
            finally:
                stop.set()
            sender.result()
        wait_until(lambda: len(received()) >= len(sent), "all rows")
        self.assertEqual(received(), sent)


class Tenants(Base):
    def test_a_tenant_moves_with_its_key(self) -> None:
        source, target = self.cluster(survives=False, key="first"), self.cluster(key="second")
        key = Tenant(source, "acme").key
        source.deploy(SUMS, x_api_key=key)
        source.sums(1, x_api_key=key)
        source.command("move", "rules", "--tenant", "acme", "--to", target.url, "--to-key", "second")
        self.assertEqual(target.sums(2, x_api_key=key) + source.sums(4, x_api_key=key), [7])


class Failures(Base):
    def setUp(self) -> None:
        super().setUp()
        self.server = Machine(self, "server", *NO_CHECKPOINTS)

    def check_abort_and_take_back(self, cluster: Cluster) -> None:
        deploy_with_open_matches(cluster, 2)
        cluster.command("pause", "rules")  # saves a checkpoint
        cluster.command("resume", "rules")
        self.start_move(cluster, self.server, lambda: False)
        self.assertEqual(close(cluster, 0), [100])
        wait_until(lambda: cluster.moves() == self.server.moves() == [], "the abort")
        move(cluster, self.server)
        self.server.kill()
        cluster.workers["w1"].restart()
        cluster.command("moves", "--take-back", "rules")
        self.assertEqual(close(cluster, 0) + close(cluster, 1), [99])

    def test_abort_and_take_back_with_jetstream(self) -> None:
        self.check_abort_and_take_back(self.cluster())

    def test_abort_and_take_back_without_jetstream(self) -> None:
        self.check_abort_and_take_back(self.cluster(survives=False))

    def test_workers_fail_before_the_commit(self) -> None:
        cluster = self.cluster(workers=3)
        deploy_with_open_matches(self.server, 2)
        self.server.kill()
        (identity,) = pathlib.Path(self.path("server")).glob("programs/*/identity")
        identity.write_text("00000001")  # as of release 0.2
        self.server.start()

        def fail_over() -> bool:
            owner = cluster.owner()
            owner.kill()
            wait_until(lambda: cluster.owner() is not owner, "the failover")
            return True

        self.start_move(self.server, cluster, fail_over)
        wait_until(lambda: cluster.pipelines() == {"rules": "running"}, "the move")
        self.assertEqual(close(cluster, 0), [100])
        self.start_move(cluster, self.server, fail_over)
        wait_until(lambda: self.server.pipelines() == {"rules": "running"}, "the move back")
        self.assertEqual((cluster.pipelines(), close(cluster, 1), identity.read_text()), ({}, [99], "00000001"))
        self.assertFalse(pathlib.Path(cluster.test.path(f"{cluster.owner().name}/programs/{identity.parent.name}")).exists())

    def test_leaders_fail_before_and_after_the_commit(self) -> None:
        three = Coordinators(self, workers=1, survives=True)
        deploy_with_open_matches(self.server, 2)
        move(self.server, three.standby())
        leader = three.leader()
        self.start_move(three.standby(), self.server, lambda: bool(leader.kill()))
        self.assertEqual(three.send({"event_type": "Close", "id": 0, "at": 100}, "close").status, 200)
        three.wait(lambda: "arriving" not in self.server.moves(), "the abort")
        self.assertEqual(self.server.pipelines(), {})
        leader.start()
        three.wait_until_whole()

        leader, between = three.leader(), Between(self, self.server)
        between.before = lambda path: not path.endswith("/decision") or leader.process.poll() is not None
        self.assertEqual(three.standby().post("move", {"to": between.url}).status, 202)
        three.wait(lambda: "moved" in leader.moves(), "the commit")
        leader.kill()
        three.wait(lambda: self.server.pipelines() == {"rules": "running"}, "the decision from the new leader")
        self.assertEqual(close(self.server, 0) + close(three.standby(), 1), [99])


class Tls(SecureNodes):
    def test_a_move_over_https_through_any_of_three_nodes(self) -> None:
        nodes = [Host(self, name) for name in ("first", "second", "third")]
        self.found(nodes)
        server = Member(self, "server", "server", key=KEY, variables={"SSL_CERT_FILE": self.path("first/tls/authority.pem")})
        deploy_with_open_matches(server, 2)
        server.command("move", "rules", "--to", f"https://127.0.0.1:{nodes[1].port}")
        self.assertEqual(close(server, 0), [100])
        back = self.command_at(nodes[2], "move", "rules", "--to", server.url, "--from", f"https://127.0.0.1:{nodes[2].port}")
        self.assertEqual(back.returncode, 0, back.stderr + self.logs())
        self.assertEqual((server.pipelines(), close(server, 1)), ({"rules": "running"}, [99]))


if __name__ == "__main__":
    main()
