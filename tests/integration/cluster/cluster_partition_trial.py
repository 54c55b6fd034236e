"""Three machines in network namespaces, each with coordinator, worker, etcd and nats-server, under load: killed, cut off and slowed down at random.

usage: cluster_partition_trial.py PROGRAM [--kills N] [--partitions N] [--seed N]
"""
import argparse
import collections
import contextlib
import itertools
import os
import pathlib
import random
import shutil
import signal
import socket
import statistics
import sys
import threading
import time
import unittest
from collections.abc import Callable, Iterator

from clusters import NATS_SERVER, Member
from coordinators import ETCD, Coordinators
from loads import Load
from namespaces import Network, dropping, enter_own_network
from program import main

KEY = "a-key-for-three-machines"
NAMES = ("m1", "m2", "m3")
OUTSIDE = "10.0.0.254"  # this process, with the broker, the database and the web servers


def forward(port: int) -> socket.socket:
    """Lets the machines reach a server of 127.0.0.1, until the result is closed."""
    def copy(source: socket.socket, target: socket.socket) -> None:
        with source, contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def accept() -> None:
        with contextlib.suppress(OSError):
            while True:
                near, far = listener.accept()[0], socket.create_connection(("127.0.0.1", port))
                for pair in ((near, far), (far, near)):
                    pair[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(target=copy, args=pair, daemon=True).start()

    listener = socket.create_server((OUTSIDE, port))
    threading.Thread(target=accept, daemon=True).start()
    return listener


class Site(Coordinators):
    """As three bare machines have it: no shared folder."""

    def __init__(self, test: Load, network: Network) -> None:
        self.test, self.key, self.frozen = test, KEY, set()
        hosts = {name: f"10.0.0.{number}" for number, name in enumerate(NAMES, 1)}
        self.urls = [f"http://{host}:9100" for host in hosts.values()]

        def start(name: str, command: str, port: int, *options: str) -> Member:
            return Member(test, f"{name}-{command}", command, "--bind", hosts[name], "--allow-network", OUTSIDE, *options, key=KEY, port=port,
                            host=hosts[name], inside=network.machines[name].inside())

        self.all = [start(name, "coordinator", 9100, "--node-name", name, "--raft-node-id", str(node), "--raft-peers", ",".join(self.urls), "--etcd-server",
                          str(ETCD), "--nats-server", str(NATS_SERVER), "--checkpoint-store", "jetstream", "--heartbeat-interval", "1s",
                          "--heartbeat-timeout", "4s", "--lease-time", "4s") for node, name in enumerate(NAMES, 1)]
        self.wait_until_whole()
        # Checkpoints fall into takeovers at the one, and the other has long journals.
        self.workers = {name: start(name, "server", 9000, "--coordinator", ",".join(self.urls), "--worker-id", name, "--checkpoint-interval", interval)
                        for name, interval in zip(NAMES, ("500ms", "1h", "5s"), strict=True)}
        self.wait_until_well()

    def wait_until_well(self) -> None:
        self.wait_until_whole()
        self.wait(lambda: [each["takes_no_pipelines"] for each in self.status()["workers"]] == [""] * len(NAMES), "all workers")

    def kill_engine(self, coordinator: Member, program: pathlib.Path) -> None:
        """A child of that coordinator, by its id."""
        for status in pathlib.Path("/proc").glob("[0-9]*/status"):
            with contextlib.suppress(OSError):
                if {f"Name:\t{program.name}", f"PPid:\t{coordinator.process.pid}"} <= set(status.read_text().splitlines()):
                    return os.kill(int(status.parent.name), signal.SIGKILL)
        raise AssertionError(f"{coordinator.name} runs no {program.name}")


@unittest.skipUnless(shutil.which("nft") and shutil.which("tc"), "nft or tc is missing")
class Storm(Load):
    kills, partitions = 50, 20
    host, patience = OUTSIDE, 180
    readings_ahead = 300  # over a slow link the broker also keeps as many whose results have come, and whose handshakes have not ended

    def setUp(self) -> None:
        super().setUp()
        self.network = Network(self, *NAMES, outside=OUTSIDE)
        for port in self.ports.values():
            self.addCleanup(forward(port).close)
        self.site = Site(self, self.network)
        self.machines = [*self.site.all, *self.site.workers.values()]
        self.chance = random.Random(self.seed)

    def wait_for_answers(self) -> None:
        count = len(self.answered_at)
        self.site.wait(lambda: len(self.answered_at) > count + 1, "answers", self.patience)
        # Workers accept events without a leader, so only a coordinator's response proves that one was elected.
        self.site.wait(lambda: any(each in self.site.all for each in self.answered_by[count + 1:]), "a response through the leader", self.patience)

    def victim(self) -> int:
        """Mostly the machine that leads, or has the pipeline."""
        leader, owner = self.site.all.index(self.site.leader()), NAMES.index(self.site.placement()["worker_id"])
        return self.chance.choice([leader, leader, owner, owner, self.chance.randrange(len(NAMES))])

    def kill(self, kind: str) -> None:
        number = self.victim()
        coordinator, worker = self.site.all[number], self.site.workers[NAMES[number]]
        members = {"coordinator": [coordinator], "worker": [worker], "machine": [coordinator, worker]}.get(kind, [])
        if not members:
            self.site.kill_engine(coordinator, ETCD if kind == "etcd" else NATS_SERVER)
        for member in members:
            member.kill()
        if self.chance.random() < 0.7:
            self.wait_for_answers()
        for member in members:
            member.launch()
        for member in members:
            member.wait_for_start()

    @contextlib.contextmanager
    def partition(self, kind: str) -> Iterator[None]:
        number = self.victim()
        machine, others = self.network.machines[NAMES[number]], [f"10.0.0.{each + 1}" for each in range(len(NAMES)) if each != number]
        if kind == "unplugged":
            self.network.unplug(machine.name)
            yield
            self.network.plug_in(machine.name)
        elif kind == "slow":  # by a long queue, and by what has to be sent again
            machine.run("tc qdisc add dev eth0 root tbf rate 400kbit burst 4k latency 500ms")
            with dropping(machine, "{address} 10.0.0.0/24 numgen random mod 100 < 5"):
                yield
            machine.run("tc qdisc del dev eth0 root")
        else:  # clients and sinks still reach it
            cut = others if kind == "cut from the others" else [self.chance.choice(others)]
            with dropping(machine, f"{{address}} {{ {', '.join(cut)} }}"):
                yield

    def cut(self, kind: str) -> None:
        with self.partition(kind):
            time.sleep(self.chance.uniform(1, 12))  # the length of the partition
            if kind in ("unplugged", "cut from the others"):
                self.wait_for_answers()

    def storm(self) -> str:
        def in_turn(act: Callable[[str], None], count: int, *kinds: str) -> list[tuple[Callable[[str], None], str]]:
            return [(act, kind) for kind in itertools.islice(itertools.cycle(kinds), count)]

        for machine in self.machines:
            machine.patience = 3  # one that is unplugged refuses nothing
        faults = in_turn(self.kill, self.kills, "machine", "coordinator", "worker", "etcd", "nats-server")
        faults += in_turn(self.cut, self.partitions, "cut from the others", "unplugged", "cut from one", "slow")
        self.chance.shuffle(faults)
        pauses = collections.defaultdict[str, list[float]](list)
        self.wait_for_answers()
        for act, kind in faults:
            time.sleep(self.chance.uniform(0, 1))
            first = len(self.answered_at) - 1
            act(kind)
            self.wait_for_answers()
            self.site.wait_until_well()
            pauses[kind].append(max(later - earlier for earlier, later in itertools.pairwise(self.answered_at[first:])))
            print(f"{kind}: pause {pauses[kind][-1]:.1f} s", file=sys.stderr)
        return "; ".join(f"{len(each)} {kind}: pause median {statistics.median(each):.1f} s, worst {max(each):.1f} s" for kind, each in sorted(pauses.items()))

    def test_nothing_acknowledged_is_missing_and_the_table_has_each_row_once(self) -> None:
        self.repeats_under(self.storm)


if __name__ == "__main__":
    enter_own_network()
    parser = argparse.ArgumentParser()
    parser.add_argument("--kills", type=int, default=Storm.kills)
    parser.add_argument("--partitions", type=int, default=Storm.partitions)
    parser.add_argument("--seed", type=int, default=Storm.seed)
    given, sys.argv[1:] = parser.parse_known_args()
    Storm.kills, Storm.partitions, Storm.seed = given.kills, given.partitions, given.seed
    main()
