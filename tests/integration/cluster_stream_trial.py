"""JetStream of three coordinators, for longer than CI has: certificates that run out, and every folder lost in turn.

usage: cluster_stream_trial.py PROGRAM
"""
import os
import pathlib
import shutil
import signal
import time

from cluster_stream_test import PAIRS, Opened, nats_of
from coordinators import Coordinators
from program import main

LIFE = 30


class Rounds(Opened):
    def test_each_folder_is_lost_once_while_certificates_run_out(self) -> None:
        cluster = Coordinators(self, "--checkpoint-store", "jetstream", "--certificate-life", f"{LIFE}s", survives=True, lease=10,
                               worker_options=("--checkpoint-interval", "1s"))
        begun, count = time.monotonic(), 0
        cluster.deploy(PAIRS)

        def send(more: int) -> None:
            nonlocal count
            for _ in range(more):
                self.open(cluster, count)
                count += 1

        for coordinator in cluster.all:
            send(10)
            folder = pathlib.Path(self.path(coordinator.name), "coordinator/nats/data")
            name, server = (folder / "name").read_text(), nats_of(coordinator)
            self.assertNotEqual(server, 0)
            os.kill(server, signal.SIGSTOP)
            shutil.rmtree(folder)
            os.kill(server, signal.SIGKILL)
            send(10)
            cluster.wait(lambda name=name: any(f"{name} has been replaced" in each.said() for each in cluster.all), "the old server to be taken out")
            cluster.wait_until_whole()
        while time.monotonic() < begun + LIFE:
            send(1)
            time.sleep(0.5)
        # All connect anew, and their first certificates have run out.
        for coordinator in cluster.all:
            server = nats_of(coordinator)
            self.assertNotEqual(server, 0)
            os.kill(server, signal.SIGKILL)
        send(10)
        self.check_open(cluster, count)


if __name__ == "__main__":
    main()
