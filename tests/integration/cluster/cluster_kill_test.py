"""A pipeline with windows, patterns and lookups under load, while workers and nats-server are killed, emptied or asleep.

usage: cluster_kill_test.py PROGRAM [--kills N] [--seed N] [--timeout SECONDS] [--sleep SECONDS]
"""
import argparse
import collections
import itertools
import random
import signal
import statistics
import sys
import time
from collections.abc import Callable

from clusters import DEFAULT_TIMEOUT, Cluster, Member, seconds_since
from frozen import freeze
from loads import Load
from program import main
from waiting import wait_until


class ClusterStorm(Load):
    kills, timeout, sleep = 50, 1.0, 5.0

    def begin(self, timeout: float) -> None:
        self.cluster = Cluster(self, workers=0, timeout=timeout)
        # Checkpoints fall into takeovers at the one, and the other has long journals.
        for interval in ("200ms", "1h", "2s"):
            self.cluster.add_worker("--checkpoint-interval", interval)
        self.machines = [self.cluster]
        self.chance = random.Random(self.seed)

    def longest_pause(self, act: Callable[[], object]) -> float:
        """In the answers to the orders, from before `act` until they come again."""
        first = len(self.answered_at) - 1
        act()
        count = len(self.answered_at)
        try:
            wait_until(lambda: len(self.answered_at) > count + 1, "answers", 60 + self.timeout)
        except TimeoutError as error:
            raise AssertionError(f"{error}: {self.cluster.status()}\n{self.cluster.logs()}") from None
        times = self.answered_at[first:]
        return max(later - earlier for earlier, later in itertools.pairwise(times))

    def tell(self, pauses: dict[str, list[float]]) -> str:
        return "; ".join(f"{len(each)} {what}: pause median {statistics.median(each):.2f} s, worst {max(each):.2f} s" for what, each in sorted(pauses.items()))

    def begin_move(self, target: Member) -> None:
        """A worker that has just been started takes a pipeline once it has reported."""
        wait_until(lambda: self.cluster.ask("POST", "pipelines/-/rules/migrate", {"target_worker_id": target.name}).status == 202 or self.cluster.owner() is target, "the move")

    def kill_about(self) -> str:
        cluster, pauses = self.cluster, collections.defaultdict[str, list[float]](list)
        wait_until(lambda: bool(self.answered_at), "the first answer")
        for _ in range(self.kills):
            time.sleep(self.chance.uniform(0, 0.4))
            owner, kind = cluster.wait_until_running(), self.chance.random()
            if kind < 0.3:
                pauses["engines killed"].append(self.longest_pause(cluster.kill_engine))
            elif kind < 0.7:
                pauses["owners killed"].append(self.longest_pause(owner.kill))
                owner.start()
            elif kind < 0.85:
                pauses["owners killed and started at once"].append(self.longest_pause(owner.restart))
            else:
                target = self.chance.choice([each for each in cluster.workers.values() if each is not owner])
                victim = self.chance.choice([owner, target])
                self.begin_move(target)
                time.sleep(self.chance.uniform(0, 0.15))
                pauses["killed in a move"].append(self.longest_pause(victim.kill))
                victim.start()
        return self.tell(pauses)

    def test_kills_lose_nothing_and_the_table_has_each_row_once(self) -> None:
        self.begin(self.timeout)
        self.repeats_under(self.kill_about)

    def test_draining_loses_nothing_and_repeats_nothing(self) -> None:
        def drain_about() -> str:
            pauses = []
            wait_until(lambda: bool(self.answered_at), "the first answer")
            for _ in range(10):
                time.sleep(0.3)
                owner = self.cluster.wait_until_running()
                pauses.append(self.longest_pause(lambda owner=owner: self.cluster.command("cluster", "drain", owner.name)))  # type: ignore[misc]
                self.assertIsNot(self.cluster.owner(), owner)
                owner.stop()
                owner.start()
            return self.tell({"drained": pauses})

        self.begin(DEFAULT_TIMEOUT)
        self.assertEqual(self.repeats_under(drain_about), 0)

    def test_a_worker_that_wakes_up_late_takes_nothing_back(self) -> None:
        def sleep_and_wake() -> str:
            wait_until(lambda: len(self.answered_at) > 20, "the first answers")
            sleeper, begun = self.cluster.wait_until_running(), time.monotonic()
            pause = self.longest_pause(lambda: freeze(sleeper.process.pid))
            self.cluster.wait_until_running(away_from=sleeper)
            successor = self.cluster.placement()
            time.sleep(max(self.sleep - seconds_since(begun), 0))  # how long the worker is frozen
            sleeper.process.send_signal(signal.SIGCONT)
            wait_until(lambda: sleeper.call("GET", "/health").json["pipelines"] == 0, "the old owner to let go")
            time.sleep(2 * self.timeout)  # a chance for a wrong failover; the check holds after any delay
            now = self.cluster.placement()
            self.assertEqual((now["worker_id"], now["generation"], now["status"]), (successor["worker_id"], successor["generation"], "running"), self.cluster.logs())
            return f"asleep for {self.sleep} s: pause {pause:.2f} s"

        self.begin(max(self.timeout, 4))
        self.repeats_under(sleep_and_wake)


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--kills", type=int, default=ClusterStorm.kills)
    parser.add_argument("--seed", type=int, default=ClusterStorm.seed)
    parser.add_argument("--timeout", type=float, default=ClusterStorm.timeout)
    parser.add_argument("--sleep", type=float, default=ClusterStorm.sleep)
    given, sys.argv[1:] = parser.parse_known_args()
    ClusterStorm.kills, ClusterStorm.seed, ClusterStorm.timeout, ClusterStorm.sleep = given.kills, given.seed, given.timeout, given.sleep
    main()
