"""The commands of the pages in docs/runbook do what the pages say, at a real server or cluster.

usage: runbook_test.py PROGRAM
"""
import json
import os
import pathlib
import re
import shutil
import subprocess

from api import Api
from clusters import Cluster
from crowded import KEY, Crowded, Tenant
from machines import SUMS
from program import Program, main
from waiting import wait_until

RUNBOOK = pathlib.Path(__file__).resolve().parents[3] / "docs" / "runbook"
SUM = "stream Sum = T .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)"


class Pages(Program):
    def variables(self) -> dict[str, str]:
        return {}

    def blocks(self, page: str, count: int) -> list[str]:
        """A page that gets a further block fails here until its test runs that, too."""
        found = re.findall(r"^```sh\n(.*?)^```", (RUNBOOK / f"{page}.md").read_text(encoding="utf-8"), re.DOTALL | re.MULTILINE)
        self.assertEqual(len(found), count, page)
        return found

    def shell(self, block: str, **variables: str) -> str:
        environment = os.environ | variables | self.variables() | {"no_proxy": "127.0.0.1", "PATH": f"{pathlib.Path(self.program).parent}:{os.environ['PATH']}"}
        done = subprocess.run(["bash", "-e", "-c", block], env=environment, cwd=self.folder.name, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=60, check=False)
        self.assertEqual(done.returncode, 0, (block, done.stdout, done.stderr))
        return done.stdout


class Runbook(Pages, Crowded):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, "--state-dir", "state", "--checkpoint-interval", "100ms", "--admin-password", "first password here", key=KEY)
        self.tenant = Tenant(self.api, "rules", SUM)
        self.assertEqual(self.sums(1), [])
        self.until(lambda: list(pathlib.Path(self.path("state")).glob("programs/*/state/checkpoint-*[0-9]")))

    def sums(self, *values: int) -> list[float]:
        answer = self.tenant.send([{"v": value} for value in values])
        self.assertEqual(answer.status, 200, answer)
        return [row["fields"]["sum"] for row in answer.json["output_events"]]

    def variables(self) -> dict[str, str]:
        return {"URL": self.api.url, "STATE": self.path("state"), "KEY": KEY, "TENANT": self.tenant.id, "TENANT_KEY": self.tenant.key, "ID": self.tenant.program}

    def test_backup_and_a_way_back(self) -> None:
        of_running, check, of_stopped = self.blocks("backup", 3)
        earlier_version, lost_server, one_tenant, earlier_release = self.blocks("way-back", 4)
        self.shell(of_running)
        self.assertIn("Would restore", self.shell(check))

        self.assertEqual(self.tenant.call("POST", "/reload", {"source": SUM.replace("sum: sum)", "sum: -sum)")}).status, 200)
        self.shell(earlier_version)
        self.assertEqual(self.sums(10, 20, 5), [31])
        self.shell(one_tenant)
        self.assertEqual(self.sums(100, 200), [301])

        self.api.stop()
        self.shell('rm -r "$STATE"')
        self.api.start()
        self.shell(lost_server)
        self.assertEqual(self.sums(2, 4, 7), [7])

        self.api.stop()
        self.shell(of_stopped)
        self.shell(earlier_release)
        self.api.start()
        self.assertEqual(self.sums(1, 1), [9])

    def test_full_disk(self) -> None:
        see, make_room = self.blocks("full-disk", 2)
        self.assertIn("/journal", self.shell(see))
        self.shell(make_room)
        self.assertEqual(self.tenant.call("GET").status, 404)

    def test_memory(self) -> None:
        see, hand_over = self.blocks("memory", 2)
        self.assertRegex(self.shell(see), r"(?s)varpulis_memory.*running.*stream Sum")
        self.path("rules.vpl", SUM.replace("window(3)", "window(1)"))
        self.shell(hand_over)
        self.assertEqual(self.sums(5), [5])

    def test_a_server_that_does_not_start(self) -> None:
        (see,) = self.blocks("does-not-start", 1)
        self.assertRegex(self.shell(see), rf"(?sm)^{self.api.process.pid}\b.*Sum")

    def test_lost_keys(self) -> None:
        replace, audit, password = self.blocks("lost-keys", 3)
        old = self.api.call("POST", f"/api/v1/orgs/{self.tenant.id}/api-keys", {"name": "old", "scopes": "*"}, x_admin_key=KEY).json
        self.api.deploy(SUM, "second", x_api_key=old["api_key"])
        (new_key,) = re.findall(r"^[\w-]+$", self.shell(replace, OLD_KEY_ID=old["id"]), re.MULTILINE)
        self.assertEqual([self.api.call("GET", "/api/v1/usage", x_api_key=key).status for key in (old["api_key"], new_key)], [401, 200])
        self.assertEqual([json.loads(line)["key_id"] for line in self.shell(audit, OLD_KEY_ID=old["id"]).splitlines()][:1], [old["id"]])

        user = self.api.call("POST", "/auth/users", {"username": "ada", "password": "correct horse", "role": "viewer"}, x_admin_key=KEY).json
        self.shell(password, USER_ID=user["id"])
        self.assertEqual(self.api.call("POST", "/auth/login", {"username": "ada", "password": "a new and long one"}).status, 200)


class OfCluster(Pages):
    def setUp(self) -> None:
        super().setUp()
        self.see, self.rebalance, self.forget, self.drain, self.copy, self.go_back, self.engine, self.give_up, self.resume = self.blocks("cluster", 9)
        self.cluster = Cluster(self, key=KEY, worker_options=("--checkpoint-interval", "100ms"))
        self.cluster.deploy(SUMS)
        self.cluster.sums(1, 2)

    def variables(self) -> dict[str, str]:
        return {"URL": self.cluster.url, "STATE": self.path("coordinator"), "STORE": self.path("store"), "KEY": KEY, "ID": "rules"}

    def sees(self, text: str) -> None:
        wait_until(lambda: text in self.shell(self.see), text)

    def test_workers_and_the_engine_fail(self) -> None:
        cluster = self.cluster
        dead = cluster.owner()
        dead.kill()
        self.sees(f"! {dead.name} has sent no heartbeat")
        cluster.wait_until_running(away_from=dead)
        dead.start()
        self.sees("2 of 2 workers are ready")
        self.shell(self.rebalance)
        drained = cluster.owner()
        self.shell(self.drain, WORKER=drained.name)
        drained.kill()
        self.shell(self.forget, WORKER=drained.name)
        cluster.kill_engine()
        self.assertIn("JetStream", self.shell(self.engine))
        self.assertIn("nats-server was terminated by signal", cluster.said())
        self.assertEqual(cluster.sums(3), [6])

    def test_a_copy_and_the_way_back_to_it(self) -> None:
        cluster = self.cluster
        cluster.stop()
        self.shell(self.copy)
        cluster.start()
        self.assertEqual(cluster.sums(3, 100), [6])
        machines = [*cluster.workers.values(), cluster]
        for each in machines:
            each.stop()
        self.shell(self.go_back)
        for each in reversed(machines):
            each.start()
        cluster.wait_until_running()
        self.assertEqual(cluster.sums(7), [10])

    def test_the_stream_has_lost_its_data(self) -> None:
        self.cluster.stop()
        shutil.rmtree(self.path("coordinator/coordinator/nats/data"))
        self.cluster.start()
        self.sees("! JetStream: the stream that stores the journals is missing")
        self.shell(self.give_up)
        self.sees("JetStream is up")
        self.cluster.wait_until_running()
        self.assertEqual(self.cluster.sums(10, 20, 30), [60])

    def test_damaged_checkpoints_are_put_back(self) -> None:
        def checkpoints() -> set[pathlib.Path]:
            return set(pathlib.Path(self.path("store")).glob("*/*[0-9]"))

        # So many that the journal no longer goes back to the beginning.
        for _ in range(3):
            before = checkpoints()
            self.cluster.sums(0, 0, 0)
            wait_until(lambda before=before: bool(checkpoints() - before), "a checkpoint")  # type: ignore[misc]
        self.cluster.sums(0, 4, 5)
        self.cluster.owner().kill()
        whole = {file: file.read_bytes() for file in checkpoints()}
        for file, content in whole.items():
            file.write_bytes(content[:-5])
        self.sees("cannot read checkpoint")
        for file, content in whole.items():
            file.write_bytes(content)
        self.shell(self.resume)
        self.cluster.wait_until_running()
        self.assertEqual(self.cluster.sums(6), [15])


if __name__ == "__main__":
    main()
