"""Measures how long a failover pauses a pipeline, on three members with the default settings. Needs root.

usage: failover_times.py PROGRAM
"""
import contextlib
import signal
import statistics
import sys
import time

from fault_site import FaultSite, send_signal
from namespaces import enter_own_network
from program import Program, main
from shop_load import Producer, Sink
from waiting import wait_until

ROUNDS = 5


class FailoverTimes(Program):
    @contextlib.contextmanager
    def worker_killed(self, node):
        # The supervisor would restart the worker before a failover.
        send_signal([node.process.pid], signal.SIGSTOP)
        with node.killed("worker"):
            yield
        send_signal([node.process.pid], signal.SIGCONT)

    @contextlib.contextmanager
    def unplugged(self, node):
        self.site.network.unplug(node.name)
        yield
        self.site.network.plug_in(node.name)

    def pause_after(self, fault):
        node = self.site.leader()
        self.site.move_to(node)
        begun = time.monotonic()
        with fault(node):
            count = len(self.producer.acknowledged_at)
            wait_until(lambda: len(self.producer.acknowledged_at) > count + 5, "events to be accepted")
            pause = self.producer.longest_pause(begun)
            self.assertIsNot(self.site.owner(), node)
        self.site.await_health(60)
        return pause

    def test_measure(self):
        self.site = FaultSite(self)
        self.site.call("POST", "/api/v1/pipelines", {"name": "rules", "source": Sink(self).rules})
        self.producer = Producer(self, self.site.nodes)
        node = self.site.leader()
        self.site.move_to(node)
        generation = self.site.status()["pipelines"][0]["generation"]
        for _ in range(ROUNDS):
            with node.paused("node"):
                time.sleep(3)
            time.sleep(3)
            self.site.await_health(60)
        kept = (self.site.leader(), self.site.status()["pipelines"][0]["generation"]) == (node, generation)
        print(f"{ROUNDS} pauses of 3 s: {'no failover' if kept else 'FAILOVER'}", file=sys.stderr)
        for name, fault in ("worker killed", self.worker_killed), ("node killed", lambda node: node.killed("node")), ("node unplugged", self.unplugged):
            pauses = [self.pause_after(fault) for _ in range(ROUNDS)]
            print(f"{name}: median {statistics.median(pauses):.1f} s, worst {max(pauses):.1f} s", file=sys.stderr)


if __name__ == "__main__":
    enter_own_network("--mount")
    main()
