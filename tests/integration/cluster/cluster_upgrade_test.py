"""`varpulis cluster upgrade` with one coordinator. cluster_upgrade_trial.py has three, and the first release with a cluster.

usage: cluster_upgrade_test.py PROGRAM
"""
import pathlib

from clusters import Cluster
from program import assert_names, main
from upgrades import KEY, TO_HOOK, Upgrades
from waiting import wait_until


class Upgrade(Upgrades):
    def releases(self, cluster: Cluster) -> list[bool]:
        return [each["version"] == self.release for each in cluster.status()["workers"]]

    def test_it_stops_at_trouble_goes_on_from_there_and_loses_nothing(self) -> None:
        older = self.program = self.older_copy()
        cluster = Cluster(self, *TO_HOOK, key=KEY, timeout=60, worker_options=TO_HOOK)
        cluster.deploy(self.rules)
        with self.load([cluster.url]):
            self.assertRegex(self.upgrade(cluster.url, code=1), r"cannot start the upgrade: cannot restart w1 remotely: .*is not supervised.* --run")
            self.assertEqual([each["status"] for each in cluster.status()["workers"]], ["ready", "ready"])

            restarted, said = self.upgrade_by_command(cluster, lambda each: self.newest if each.name == "w1" else older, code=1)
            self.assertEqual((restarted, self.releases(cluster)), (["w1", "w2"], [True, False]))
            self.assertRegex(said, f"stopped at node w2: the node restarted with version .*: install version {self.release} on that node")
            wait_until(lambda: cluster.ask("GET", "workers/w2").json["takes_no_pipelines"] == "", "a report of w2")
            self.assertIn("w2 runs an older release", cluster.command("cluster", "move", "rules", "w2", code=1).stderr)
            self.assertIn("run the command with the newest version", cluster.command("cluster", "upgrade", code=1).stderr)

            # As the first coordinators have left their folders.
            pathlib.Path(self.path("coordinator/coordinator/varpulis-role")).unlink()
            restarted, said = self.upgrade_by_command(cluster, lambda _: self.newest)
        self.assertEqual((restarted, self.releases(cluster)), (["w2", "coordinator"], [True, True]))
        self.assertIn(f"All 3 nodes run version {self.release}", said)

    def test_pipelines_with_local_files_pause_and_their_worker_is_not_left_drained(self) -> None:
        cluster = Cluster(self, key=KEY, survives=False, workers=0, timeout=60)
        self.program = self.older_copy()
        cluster.add_worker()
        cluster.deploy('connector Out = file(path: "rows.jsonl")\nstream Kept = T .emit(v: v) .to(Out)\n')
        self.program = self.newest
        cluster.add_worker()
        assert_names(self.upgrade(cluster.url, "--run", "exit 7 # {machine}", code=1), "`exit 7 # w1`", "code 7")
        restarted, said = self.upgrade_by_command(cluster, lambda _: self.newest)
        self.assertEqual(restarted, ["w1"])
        self.assertIn("use local files, so they stay on w1 and pause during its restart: rules.", said)
        self.assertEqual([each["status"] for each in cluster.status()["workers"]], ["ready", "ready"])

        cluster.workers["w2"].stop()
        wait_until(lambda: cluster.ask("GET", "workers/w2").json["status"] == "unhealthy", "the end of w2")
        self.assertRegex(self.upgrade(cluster.url, "--timeout", "1s", code=1), "cannot start the upgrade: w2 has sent no heartbeat")
        assert_names(self.upgrade(cluster.url, "--run", "true", code=1), "--run", "{machine}")
        assert_names(cluster.command("cluster", "status", "--run", "true", code=2).stderr, "--run", "upgrade")
        self.assertEqual([cluster.ask("POST", f"workers/{name}/restart", {}).status for name in ("w1", "w2", "w3")], [409, 503, 404])


if __name__ == "__main__":
    main()
