"""JetStream, for longer than CI has: certificates that run out, every folder lost in turn, and streams that are full.

usage: cluster_stream_trial.py PROGRAM
"""
import os
import pathlib
import shutil
import signal
import time

from cluster_backup_test import TEXTS, noise
from cluster_stream_test import PAIRS, Opened, nats_of
from clusters import Cluster
from coordinators import Coordinators
from frozen import freeze
from program import Program, main
from waiting import wait_until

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
            freeze(server)
            shutil.rmtree(folder)
            os.kill(server, signal.SIGKILL)
            send(10)
            cluster.wait(lambda name=name: any(f"{name} from the cluster: a server with a new data directory" in each.said() for each in cluster.all), "the old server to be taken out")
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


class Full(Program):
    def test_checkpoints_in_jetstream_make_room_in_a_full_journal(self) -> None:
        cluster = Cluster(self, "--checkpoint-store", "jetstream", "--checkpoint-store-size", "1", "--journal-size", "8", workers=1, timeout=60,
                          worker_options=("--checkpoint-interval", "1h"))
        cluster.deploy("stream Count = T .window(100000) .aggregate(n: count()) .emit(n: n)")
        while "JetStream has free space again" not in cluster.said():
            self.assertIn(cluster.post("events", {"event_type": "T", "fields": {"text": noise(60_000, 0)}}).status, (200, 503))
        cluster.inject("rules", "T", text="")

    def test_a_pipeline_whose_checkpoint_does_not_fit_says_so_and_goes_on_with_more_room(self) -> None:
        cluster = Cluster(self, "--checkpoint-store", "jetstream", "--checkpoint-store-size", "1", workers=1, timeout=60,
                          worker_options=("--checkpoint-interval", "1h"))
        large, small = cluster.deploy(TEXTS, "large"), cluster.deploy(PAIRS)
        for number in range(6):
            cluster.inject("large", "Open", id=number, text=noise(250_000, number))
        cluster.ask("POST", f"backup/{large}")
        wait_until(lambda: "increase --checkpoint-store-size" in cluster.logs(), "the cause")
        cluster.inject("rules", "Open", id=1)
        self.assertEqual(cluster.ask("POST", f"backup/{small}").json, {"saved": True})
        cluster.stop()
        cluster.arguments[cluster.arguments.index("--checkpoint-store-size") + 1] = "16"
        cluster.start()
        cluster.wait_until_running("large")
        wait_until(lambda: cluster.ask("POST", f"backup/{large}").json == {"saved": True}, "a checkpoint")
        self.assertTrue(cluster.inject("large", "Close", id=5)[0]["fields"]["text"] == noise(250_000, 5))


if __name__ == "__main__":
    main()
