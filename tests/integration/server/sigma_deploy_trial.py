"""SigmaHQ's Windows rules as one pipeline, on a server and in clusters.

usage: VARPULIS_SIGMA_RULES=CHECKOUT run.py sigma_deploy_trial.py PROGRAM
"""
import os
import pathlib
import shutil

from api import Api
from clusters import DEFAULT_TIMEOUT, Cluster
from coordinators import Coordinators
from program import main
from sigma_site import SigmaSite
from waiting import wait_until


class Windows(SigmaSite):
    def setUp(self) -> None:
        super().setUp()
        public = pathlib.Path(os.environ.get("VARPULIS_SIGMA_RULES", "")) / "rules/windows"
        if len(list(public.rglob("*.yml"))) < 2000:
            self.fail(f"{public} has too few rules. Hint: set VARPULIS_SIGMA_RULES to a complete, recent checkout of SigmaHQ/sigma")
        shutil.copytree(public, self.rules / "windows")

    def test_server(self) -> None:
        first, second = Api(self, "--state-dir", "first"), Api(self, "--state-dir", "second")
        self.deploy_and_change(first)
        self.check_responses_are_small(first)
        rows = self.send(first, Channel="Microsoft-Windows-Sysmon/Operational", EventID=1, Image="C:\\Windows\\System32\\whoami.exe", CommandLine="whoami /groups")
        self.assertIn("bd8b828d-0dca-48e1-8a63-8a58ecf2644f", [row["id"] for row in rows])
        first.kill()
        first.start()
        self.count_logon(first)
        self.command(first, "move", "rules", "--to", second.url)
        self.count_logon(second)
        self.command(second, "backup", "saved")
        third = Api(self, "--state-dir", "third")
        self.command(third, "restore", "saved")
        self.count_logon(third)
        self.assertEqual(third.call("POST", "/api/v1/pipelines/rules/rollback", {}).status, 200)
        self.count_logon(third)

    def test_one_coordinator(self) -> None:
        cluster = Cluster(self, timeout=DEFAULT_TIMEOUT)
        self.deploy_and_change(cluster)
        self.check_responses_are_small(cluster)
        owner = cluster.owner()
        owner.kill()
        other = cluster.wait_until_running(away_from=owner)
        self.count_logon(cluster)
        owner.start()
        cluster.kill()
        cluster.start()
        cluster.wait_until_running()
        wait_until(lambda: not cluster.ask("GET", f"workers/{owner.name}").json["takes_no_pipelines"], "a heartbeat")
        self.command(cluster, "cluster", "drain", other.name)
        cluster.wait_until_running(away_from=other)
        self.count_logon(cluster)

    def test_three_coordinators(self) -> None:
        cluster = Coordinators(self, "--checkpoint-store", "jetstream", survives=True, timeout=DEFAULT_TIMEOUT)
        self.deploy_and_change(cluster.standby())
        self.command(cluster.leader(), "cluster", "backup", "saved")
        self.count_logon(cluster.leader())
        self.command(cluster.leader(), "cluster", "restore", "saved", "--yes")
        self.logons -= 1
        owner = cluster.wait_until_running()
        self.count_logon(cluster.leader())
        cluster.leader().kill()
        owner.kill()
        cluster.wait_until_running(away_from=owner)
        self.count_logon(cluster.leader())
        self.check_responses_are_small(cluster.leader())


if __name__ == "__main__":
    main()
