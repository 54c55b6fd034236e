"""Alert states and silences survive the faults of a cluster.   usage: cluster_alerts_test.py PROGRAM"""
import pathlib
import shutil

from alert_triage import Triage
from clusters import NATS_SERVER, Cluster
from connectors import wait_until
from coordinators import ETCD, Coordinators, Etcd
from machines import Machine
from program import Program, assert_names, main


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
