"""Health probes through etcd and JetStream, and recovery without an operator.

usage: cluster_health_test.py PROGRAM
"""
import contextlib
import json
import os
import pathlib
import signal
import ssl
import subprocess
import unittest
import urllib.request

from clock_jump_test import LIBRARY
from cluster_health import OwnDisk, gauge, probes, readiness
from clusters import NATS_SERVER, Cluster, Member
from coordinators import Coordinators, Etcd
from counted_load import KEY, Load
from frozen import freeze
from machines import SUMS
from program import Program, main
from waiting import wait_until

from server import free_port


def raise_nospace(url: str, tls: ssl.SSLContext | None = None, action: str = "ACTIVATE") -> None:
    with urllib.request.urlopen(f"{url}/v3/maintenance/status", b"{}", timeout=30, context=tls) as response:
        alarm = {"action": action, "alarm": "NOSPACE", "memberID": json.load(response)["header"]["member_id"]}
    urllib.request.urlopen(f"{url}/v3/maintenance/alarm", json.dumps(alarm).encode(), timeout=30, context=tls).close()


class SingleCoordinator(Program):
    def start_on(self, disk: OwnDisk, *options: str, survives: bool = True) -> Cluster:
        program, self.program = self.program, disk.program
        cluster = Cluster(self, "--state-dir", disk.state, *options, workers=0, key=KEY, survives=survives, timeout=20)
        self.program = program
        cluster.add_worker()
        return cluster

    def test_the_journal_recovers_from_a_full_disk(self) -> None:
        disk = OwnDisk(self)
        cluster = self.start_on(disk, "--checkpoint-store", "jetstream")
        load = Load(self, cluster.url, "total", window=50_000, batch=50)
        with load.running():
            with disk.full():
                wait_until(lambda: readiness(cluster.url) == 503, "/ready to fail")
                wait_until(lambda: probes(cluster.url) == (None, 0), "the probe to fail")
                self.assertEqual((gauge(cluster.url, "jetstream_up"), cluster.call("GET", "/health").json["status"]), (0, "down"))
                self.assertIn("JetStream is down", cluster.command("cluster", "status", code=3).stdout)
            wait_until(lambda: readiness(cluster.url) == 200 and gauge(cluster.url, "jetstream_up") == 1, "recovery")
        load.check()
        self.assertEqual((probes(cluster.url), gauge(cluster.url, "jetstream_replicas_in_sync")), ((None, 1), 1))

    def test_alerts_wait_at_the_worker_while_the_disk_is_full(self) -> None:
        disk = OwnDisk(self)
        cluster = self.start_on(disk, survives=False)
        cluster.deploy('stream Hot = T .alert(message: "{v}") .emit(v: v)')
        with disk.full():
            cluster.inject("rules", "T", v=1)
            wait_until(lambda: "MB free. Hint: free up disk space" in cluster.said(), "the failed write")
            status = cluster.status()
            ready = readiness(cluster.url)
        wait_until(lambda: len(cluster.call("GET", "/api/v1/alerts").json["alerts"]) == 1, "the stored alert")
        self.assertIn("MB free", status["trouble"])
        self.assertEqual((ready, readiness(cluster.url)), (503, 200))
        with disk.full():
            self.assertIn("! the coordinator: the disk of", cluster.command("cluster", "status", code=3).stdout)

    @unittest.skipIf(LIBRARY is None, "libfaketime is not installed")
    def test_certificates_from_a_wrong_clock_are_reissued(self) -> None:
        for offset in ("+3d", "-21y"):
            with self.subTest(offset=offset):
                self.setUp()
                sanitizer = ":allocator_release_to_os_interval_ms=-1"
                wrong_clock = {"LD_PRELOAD": str(LIBRARY), "FAKETIME": offset, "DONT_FAKE_MONOTONIC": "1",
                               "TSAN_OPTIONS": os.environ.get("TSAN_OPTIONS", "") + sanitizer,
                               "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + sanitizer + ":verify_asan_link_order=0"}
                cluster = Cluster(self, workers=0, variables=wrong_clock)
                cluster.stop()
                cluster.variables = {}
                cluster.start()
                wait_until(lambda cluster=cluster: cluster.status()["jetstream"]["up"], "JetStream", 20)
                authority = pathlib.Path(self.path("coordinator/coordinator/nats/authority.pem"))
                valid = authority.read_text()
                cluster.stop()
                cluster.start()
                self.assertEqual(authority.read_text(), valid)


class SeveralCoordinators(Program):
    def raise_alarm_at(self, coordinator: Member) -> None:
        directory = pathlib.Path(self.path(coordinator.name), "coordinator")
        tls = ssl.create_default_context(cafile=directory / "etcd-authority.pem")
        tls.load_cert_chain(directory / "etcd.pem")
        raise_nospace(f"https://127.0.0.1:{json.loads((directory / 'member.json').read_text())['ports']}", tls)

    def test_standbys_clear_a_nospace_alarm_while_the_leader_is_down(self) -> None:
        cluster = Coordinators(self, workers=0, key=KEY, lease=3)
        leader, standby = cluster.leader(), cluster.standby()
        cluster.freeze(leader)
        self.raise_alarm_at(standby)
        leader.kill()
        self.assertIsNot(cluster.leader(), leader)
        self.assertIn("NOSPACE", "".join(each.said() for each in cluster.running()))
        cluster.wait(lambda: all(probes(each.url) == (1, None) for each in cluster.running()), "successful probes")

    def test_external_stores_are_probed_by_the_leader_and_the_standby(self) -> None:
        etcd, port = Etcd(self), free_port()
        nats = subprocess.Popen([NATS_SERVER, "-js", "-sd", self.path("nats"), "-a", "127.0.0.1", "-p", str(port), "-l", self.path("nats.log")])
        self.addCleanup(nats.wait)
        self.addCleanup(nats.kill)
        # The long lease keeps the leader in office while etcd rejects writes.
        cluster = Coordinators(self, "--nats", f"nats://127.0.0.1:{port}", "--checkpoint-store", "jetstream", "--checkpoint-store-size", "64",
                               "--journal-size", "64", count=2, workers=1, etcd=etcd, key=KEY, lease=60)
        cluster.deploy(SUMS)
        leader = cluster.leader()

        def expect(ready: int, results: tuple[int, int]) -> None:
            cluster.wait(lambda: all((readiness(url), probes(url)) == (ready, results) for url in cluster.urls), f"{ready} and {results}", 30)

        with contextlib.ExitStack() as fault:
            freeze(nats.pid)
            fault.callback(nats.send_signal, signal.SIGCONT)
            expect(503, (1, 0))
            ready = leader.call("GET", "/ready").json
            self.assertEqual(ready["cause"], {"code": "jetstream_unavailable"})
            self.assertIn(ready["reason"], leader.command("cluster", "status", code=3).stdout)
        expect(200, (1, 1))
        raise_nospace(etcd.url)
        expect(503, (0, 1))
        self.assertEqual(sorted(each.call("GET", "/health").json["status"] for each in cluster.all), ["degraded", "down"])
        self.assertIn("database space exceeded", leader.command("cluster", "status", code=3).stdout)
        raise_nospace(etcd.url, action="DEACTIVATE")
        expect(200, (1, 1))


if __name__ == "__main__":
    main()
