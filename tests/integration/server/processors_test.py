"""Servers and workers use the processors that they may run on, not all of the host."""
import os

from api import Api
from clusters import Cluster
from program import Program, main
from small_machine import start_through


class Processors(Program):
    def setUp(self) -> None:
        super().setUp()
        if len(os.sched_getaffinity(0)) < 2:
            self.skipTest("there is only one processor")

    def pin(self) -> None:
        start_through(self, "pinned", f"exec taskset --cpu-list {min(os.sched_getaffinity(0))}")

    def test_a_pinned_server_starts_fewer_threads(self) -> None:
        free = Api(self)
        self.pin()
        threads = [len(os.listdir(f"/proc/{api.process.pid}/task")) for api in (Api(self), free)]
        self.assertLess(*threads)

    def test_a_pinned_worker_registers_one_core(self) -> None:
        self.pin()
        self.assertEqual(Cluster(self, workers=1, survives=False).ask("GET", "workers/w1").json["cpu_cores"], 1)


if __name__ == "__main__":
    main()
