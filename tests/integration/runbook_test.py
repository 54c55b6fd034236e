"""The commands of the pages in docs/runbook do what the pages say, at a real server.

usage: runbook_test.py PROGRAM
"""
import json
import os
import pathlib
import re
import subprocess

from api import Api
from crowded import KEY, Crowded, Tenant
from program import main

RUNBOOK = pathlib.Path(__file__).resolve().parents[2] / "docs" / "runbook"
SUM = "stream Sum = T .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)"


class Runbook(Crowded):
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

    def blocks(self, page: str, count: int) -> list[str]:
        """A page that gets a further block fails here until its test runs that, too."""
        found = re.findall(r"^```sh\n(.*?)^```", (RUNBOOK / f"{page}.md").read_text(encoding="utf-8"), re.DOTALL | re.MULTILINE)
        self.assertEqual(len(found), count, page)
        return found

    def shell(self, block: str, **variables: str) -> str:
        environment = os.environ | variables | {
            "URL": self.api.url, "STATE": self.path("state"), "KEY": KEY, "TENANT": self.tenant.id, "TENANT_KEY": self.tenant.key, "ID": self.tenant.program,
            "no_proxy": "127.0.0.1", "PATH": f"{pathlib.Path(self.program).parent}:{os.environ['PATH']}"}
        done = subprocess.run(["bash", "-e", "-c", block], env=environment, cwd=self.folder.name, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=60, check=False)
        self.assertEqual(done.returncode, 0, (block, done.stdout, done.stderr))
        return done.stdout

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


if __name__ == "__main__":
    main()
