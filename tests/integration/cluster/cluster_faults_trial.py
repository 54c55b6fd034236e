"""Three members under a bursty load, with random kills, stops, pauses, link cuts and full disks, against one undisturbed server.

usage: cluster_faults_trial.py PROGRAM [--minutes N] [--seed N]
VARPULIS_FAULT_MINUTES sets the default of --minutes.
"""
import argparse
import collections
import contextlib
import itertools
import json
import os
import random
import sys
import threading
import time

from fault_site import OUTSIDE, FaultSite
from machines import Machine
from namespaces import enter_own_network
from program import Program, main
from shop_load import EVENTS, Producer, Sink, dead_letters, is_paid, stored_alerts
from waiting import wait_until

CHECKPOINT_SECONDS = 3
FAULTS = ["kill node", "kill coordinator", "kill worker", "kill etcd", "kill nats-server", "pause node", "pause coordinator", "pause worker",
          "cut both-ways", "cut both-ways", "cut one-way", "fill disk", "fill disk", "stop node", "stop node",
          "backlog cut-stop", "backlog blocked-stop", "backlog slow-kill"]


class Faults(Program):
    minutes, seed = float(os.environ.get("VARPULIS_FAULT_MINUTES", "30")), 1

    def setUp(self):
        super().setUp()
        self.site = FaultSite(self, f"--checkpoint-interval {CHECKPOINT_SECONDS}s")
        self.sink = Sink(self)
        self.assertEqual(self.site.call("POST", "/api/v1/pipelines", {"name": "rules", "source": self.sink.rules}).status, 201)
        self.producer = Producer(self, self.site.nodes, burst_readings=200)
        self.healthy_after = []  # at each healthy status: the seconds since the last acknowledgement
        threading.Thread(target=self.watch_status, daemon=True).start()

    def watch_status(self):
        for node in itertools.cycle(self.site.nodes):
            if self.producer.aborted.wait(0.5) or self.producer.closing.is_set():
                return
            asked_at = time.monotonic()
            if node.is_healthy():
                self.healthy_after.append(asked_at - self.producer.acknowledged_at[-1])

    def inject(self, name, fault, seconds):
        """Returns the number of requests that were acknowledged in the second half of the fault."""
        begun = time.monotonic()
        print(f"{time.strftime('%T')} {name} for {seconds:.0f} s", end="", file=sys.stderr, flush=True)
        with fault:
            time.sleep(seconds)  # the length of the fault
        ended = time.monotonic()
        self.site.await_health(60)
        print(f": events paused {self.producer.longest_pause(begun):.1f} s, healthy after {time.monotonic() - ended:.1f} s", file=sys.stderr)
        return sum(ended - seconds / 2 < each < ended for each in self.producer.acknowledged_at)

    @contextlib.contextmanager
    def alert_backlog(self, how):
        """Ends the pipeline's node while it has alerts that the leader has not received."""
        leader = self.site.leader()
        if self.site.owner() is leader:
            self.site.move_to(next(each for each in self.site.nodes if each is not leader))
        owner = self.site.owner()
        link = {"cut-stop": owner.cut_from(leader), "blocked-stop": owner.requests_limited(leader), "slow-kill": owner.requests_limited(leader, 60)}[how]
        self.producer.send_next_to(owner.worker)
        with link:
            self.producer.burst(3 * CHECKPOINT_SECONDS if how == "slow-kill" else 1)
            (owner.kill if how == "slow-kill" else owner.stop)()
        yield
        owner.launch("start")

    def assert_same(self, what, actual, expected):
        with contextlib.suppress(TimeoutError):
            wait_until(lambda: actual() == expected(), what)
        found, wanted = actual(), expected()
        print(f"{len(found)} {what}", file=sys.stderr)
        extra, missing = collections.Counter(found) - collections.Counter(wanted), collections.Counter(wanted) - collections.Counter(found)
        with self.subTest(what):
            self.assertTrue(wanted and found == wanted, f"{extra.total()} extra: {list(extra)[:5]}; {missing.total()} missing: {list(missing)[:5]}")

    def compare_with_one_server(self):
        wait_until(self.producer.has_caught_up, "the backlog", 120)
        self.producer.closing.set()
        wait_until(lambda: not self.producer.is_alive(), "the last acknowledgement")
        server, sink = Machine(self, "undisturbed", "--allow-network", OUTSIDE), Sink(self)
        server.deploy(sink.rules)
        sent = [event for batch in self.producer.batches for event in batch["events"]]
        for first in range(0, len(sent), 500):
            events = sent[first:first + 500]
            wait_until(lambda events=events: server.call("POST", EVENTS, {"events": events}).status == 200, "the undisturbed server")
        self.assert_same("unpaid orders", lambda: [row["n"] for row in map(json.loads, self.sink.rows()) if row["kind"] == "unpaid"],
                         lambda: [order for order in range(1, self.producer.orders + 1) if not is_paid(order)])
        self.assert_same("results", self.sink.rows, sink.rows)
        self.assert_same("alerts", lambda: stored_alerts(self.site), lambda: stored_alerts(server))
        self.assert_same("dead letters", lambda: dead_letters(self.site), lambda: dead_letters(server))
        print(f"{self.producer.orders} orders; healthy at most {max(self.healthy_after):.1f} s after an acknowledgement", file=sys.stderr)
        self.assertLessEqual(max(self.healthy_after), 20, "the status was healthy while events were rejected")

    def test_a_long_cut_between_the_leader_and_the_pipeline(self):
        leader = self.site.leader()
        owner = next(each for each in self.site.nodes if each is not leader)
        self.site.move_to(owner)
        wait_until(lambda: self.producer.orders > 50, "open orders")
        acknowledged = self.inject("cut", owner.cut_from(leader), 70)
        self.compare_with_one_server()
        self.assertGreater(acknowledged, 0)

    def test_random_faults(self):
        chance, end, left = random.Random(self.seed), time.monotonic() + 60 * self.minutes, []  # the length of the trial
        while time.monotonic() < end:
            time.sleep(chance.uniform(1, 8))
            left = left or chance.sample(FAULTS, len(FAULTS))
            kind, what = left.pop().split()
            leader, owner = self.site.leader(), self.site.owner()
            node = chance.choice([leader, leader, owner, owner, chance.choice(self.site.nodes)])
            peer = chance.choice([each for each in (leader, owner, *self.site.nodes) if each is not node])
            fault = {"kill": node.killed(what), "pause": node.paused(what), "cut": node.cut_from(peer, what == "one-way"), "fill": node.disk_full(),
                     "stop": node.stopped(), "backlog": self.alert_backlog(what)}[kind]
            # A third of the faults outlast the idle timeout.
            seconds = 2 if kind == "kill" and what != "node" else chance.uniform(*chance.choice([(1, 8), (8, 20), (35, 50)]))
            where = {"cut": f" {node.name} {peer.name}", "backlog": ""}.get(kind, f" {node.name}")
            self.inject(f"{kind} {what}{where} (leader {leader.name}, pipeline {owner.name})", fault, seconds)
        self.compare_with_one_server()


if __name__ == "__main__":
    enter_own_network("--mount")
    parser = argparse.ArgumentParser()
    parser.add_argument("--minutes", type=float, default=Faults.minutes)
    parser.add_argument("--seed", type=int, default=Faults.seed)
    given, sys.argv[1:] = parser.parse_known_args()
    Faults.minutes, Faults.seed = given.minutes, given.seed
    main()
