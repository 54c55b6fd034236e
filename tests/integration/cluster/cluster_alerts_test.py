"""Alert states and silences survive the faults of a cluster.   usage: cluster_alerts_test.py PROGRAM"""
import pathlib
import shutil

from alert_triage import Triage
from clusters import NATS_SERVER, Cluster, Member
from coordinators import ETCD, Coordinators, Etcd
from machines import Machine
from program import Program, assert_names, main
from relay import Relay
from waiting import wait_until


class Workers(Program):
    def test_a_restarted_worker_has_the_silences_before_its_first_event(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        triage = Triage(self, cluster)
        triage.prepare()
        cluster.workers["w1"].restart()
        cluster.wait_until_running()
        triage.check_survival()
        (silence,) = triage.call("GET", "silences")["silences"]
        self.assertEqual(triage.call("DELETE", f"silences/{silence['id']}"), {"deleted": True})
        triage.read("quiet")
        self.assertEqual(triage.sent().count("quiet"), 1)


class Delivery(Program):
    """A worker whose link to the coordinator is slow or cut accepts events itself."""

    def start(self, survives: bool, rate: int = 0, raises_first: bool = True) -> None:
        self.cluster = Cluster(self, workers=0, survives=survives, timeout=60)
        self.link = Relay(self.cluster.port, rate=rate)
        self.addCleanup(self.link.close)
        self.worker = self.cluster.workers["w1"] = Member(
            self, "w1", "server", "--coordinator", f"http://127.0.0.1:{self.link.port}", "--worker-id", "w1", "--checkpoint-interval", "1s")
        wait_until(lambda: self.cluster.ask("GET", "workers/w1").json.get("takes_no_pipelines") == "", "the worker")
        self.cluster.deploy('stream Hot = Reading .where(celsius > 90) .alert(key: machine, severity: "critical", message: "{text}")\n'
                            'stream Cooled = Reading .where(celsius < 80) .alert(name: "Hot", key: machine, resolve: true)')
        self.direct, self.triage = Triage(self, self.worker), Triage(self, self.cluster)
        self.markers = 2 if raises_first else 1
        if raises_first:
            self.read(["first"])
            wait_until(self.triage.alerts, "the first alert")

    def read(self, machines: list[str], celsius: int = 95, text: str = "") -> None:
        self.direct.send("Reading", *({"machine": machine, "celsius": celsius, "text": text} for machine in machines))

    def stored_after_restart(self) -> tuple[int, int, int]:
        """The open, resolved and missed alerts, without the first and the last one."""
        self.worker.start()
        self.cluster.wait_until_running()
        self.read(["last"])
        wait_until(lambda: self.triage.alerts(key="last"), "an alert that follows all others")
        (rule,) = self.triage.call("GET", "alert-rules")["rules"]
        return rule["open"] - self.markers, rule["resolved"], self.triage.call("GET", "alerts?limit=1")["kept"]["missed"]

    def check_graceful_stop(self, survives: bool) -> None:
        # An earlier alert would count as pending if the link stopped before its acknowledgment arrived.
        self.start(survives, raises_first=False)
        self.link.stop()
        self.read([f"m{number}" for number in range(50)])
        self.read(["m1", "m2"], celsius=20)
        log = self.worker.stop()
        self.link.start()
        self.assertEqual(self.stored_after_restart(), (48, 2, 0))
        self.assertIn("52 alerts or resolutions have not reached the alert store", log)

    def test_a_graceful_stop_keeps_the_alerts_of_a_local_pipeline(self) -> None:
        self.check_graceful_stop(survives=False)

    def test_a_graceful_stop_keeps_the_alerts_of_a_replicated_pipeline(self) -> None:
        self.check_graceful_stop(survives=True)

    def test_a_checkpoint_during_a_burst_keeps_the_queued_alerts(self) -> None:
        self.start(survives=False, rate=3_000_000)
        for batch in range(5):
            self.read([f"m{batch}-{number}" for number in range(1000)], text="x" * 600)
        wait_until(lambda: not self.triage.call("GET", "pipelines/rules/checkpoints").get("unsaved_ms"), "a checkpoint")
        self.worker.kill()
        self.assertEqual(self.stored_after_restart(), (5000, 0, 0))


class Faults(Program):
    def test_failover_and_moves(self) -> None:
        cluster = Cluster(self, workers=3, timeout=6)
        triage = Triage(self, cluster)
        triage.prepare()
        lost = cluster.owner()
        lost.kill()
        second = cluster.wait_until_running(away_from=lost)
        triage.check_survival()
        (third,) = set(cluster.workers) - {lost.name, second.name}
        cluster.command("cluster", "move", "rules", third)
        cluster.wait_until_running(away_from=second)
        triage.check_survival()
        triage.server = Machine(self, "single")
        cluster.command("move", "rules", "--to", triage.server.url)
        triage.check_survival()

    def test_loss_of_the_leader_and_its_disk(self) -> None:
        cluster = Coordinators(self, count=2, workers=1, etcd=Etcd(self), timeout=60)
        triage = Triage(self, cluster)
        triage.prepare()
        leader, groups = cluster.leader(), triage.groups(rule="Hot")
        leader.kill()
        shutil.rmtree(self.path(leader.name))
        self.assertEqual(triage.groups(rule="Hot"), groups)
        cluster.wait_until_running()
        triage.check_survival()

    def test_cluster_backup(self) -> None:
        cluster = Cluster(self, workers=1, timeout=20)
        triage = Triage(self, cluster)
        triage.prepare()
        (deleted,) = triage.call("GET", "silences")["silences"]
        triage.silence(key="quiet", pipeline="rules")
        cluster.command("cluster", "backup", "monday")
        triage.call("DELETE", f"silences/{deleted['id']}")
        triage.prepared = triage.stored()
        triage.call("DELETE", "pipelines/rules")
        wait_until(lambda: triage.call("GET", "alerts")["kept"]["bytes"] == 0, "the removal of the alerts")
        wait_until(lambda: not triage.call("GET", "silences")["silences"], "the removal of the pipeline's silence")
        notes = cluster.command("cluster", "restore", "monday", "--yes").stderr
        cluster.wait_until_running()
        triage.check_survival()
        assert_names(notes, "pipeline rules", "restored")
        assert_names(notes, "all pipelines", "deleted")

    def test_backup_from_the_last_node(self) -> None:
        cluster = Coordinators(self, "--checkpoint-store", "jetstream", workers=1, survives=True, timeout=30, lease=30)
        triage = Triage(self, cluster)
        triage.prepare()
        last = cluster.leader()
        for each in (*cluster.all, *cluster.workers.values()):
            each.kill()
        engines = {"VARPULIS_ETCD_SERVER": str(ETCD), "VARPULIS_NATS_SERVER": str(NATS_SERVER), "TMPDIR": self.folder.name}
        for backup in ("current", "lagging"):
            self.assertEqual(self.run_program("cluster", "backup", backup, "--from", last.name, env=engines).stderr, "")
            triage.server = Machine(self, f"from-{backup}")
            triage.server.command("restore", backup)
            self.assertEqual((triage.states(rule="Hot"), triage.stored()[1]), (["open", "acknowledged", "resolved", "resolved", "open"], triage.prepared[1]))
            # As if the node had applied none of the records in etcd.
            for file in pathlib.Path(self.path(last.name)).glob("alerts.db*"):
                file.unlink()

    def test_a_worker_that_has_not_confirmed_a_silence_is_reported(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        triage = Triage(self, cluster)
        cluster.deploy(triage.rules)
        cluster.workers["w1"].kill()
        self.assertEqual(triage.silence()["pending_workers"], 1)


if __name__ == "__main__":
    main()
