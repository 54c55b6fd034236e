"""`varpulis versions` and `varpulis rollback`.   usage: rollback_test.py PROGRAM"""
import json
import os
import pty
import socket
import subprocess

from machines import SUMS, Machine
from program import Program, main

from server import free_port

BY_KEY = SUMS.replace("T .window", "T .partition_by(v) .window")


def times(factor: int) -> str:
    return SUMS.replace("sum: sum)", f"sum: sum * {factor})")


class Rollback(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Machine(self, "state", "--allow-listen")
        self.api.deploy(times(1))

    def reload(self, source: str, status: int = 200) -> None:
        self.assertEqual(self.api.post("reload", {"source": source}).status, status)

    def versions(self) -> list[tuple[int, str]]:
        lines = self.api.command("versions", "rules", "--json").stdout.splitlines()
        return [(each["version"], each["source"]) for each in map(json.loads, lines)]

    def test_the_last_ten_are_kept(self) -> None:
        for factor in (*range(2, 14), 13):
            self.reload(times(factor))
        self.api.restart()
        self.assertEqual(self.versions(), [(n, times(n)) for n in range(4, 14)])
        self.assertEqual(self.api.command("versions", "rules", "--show", "4").stdout, times(4))
        self.assertIn("has no version 3", self.api.command("versions", "rules", "--show", "3", code=1).stderr)
        self.assertIn("choose a version from 4 to 12", self.api.command("rollback", "rules", "--to", "3", code=1).stderr)
        self.api.command("undeploy", "rules")
        self.api.deploy(SUMS)
        self.assertEqual(self.versions(), [(1, SUMS)])

    def test_it_goes_back_with_the_state_of_now(self) -> None:
        self.assertIn("has no earlier version", self.api.command("rollback", "rules", code=1).stderr)
        self.api.sums(1)
        self.reload(times(1000))
        self.api.sums(2)
        self.assertRegex(self.api.command("rollback", "rules").stdout,
                         r"\ARollback from version 2 of rules to version 1:\nstream +state\nSums +changed; state preserved\n"
                         r"Pipeline rules rolled back to version 1\.\n\Z")
        self.assertEqual(self.api.sums(4), [7])
        self.assertRegex(self.api.command("versions", "rules").stdout, r"\n +2 +\S+Z +\+1 -1\n +3 +\S+Z +\+1 -1 +current, same as version 1\n\Z")

    def test_what_is_lost_is_told_before_and_asked_for_at_a_terminal(self) -> None:
        self.reload(BY_KEY + "stream Extra = U .window(9) .aggregate(n: count())\n")
        self.api.sums(5, 5)
        told = self.api.command("rollback", "rules", "--dry-run").stdout
        self.assertRegex(told, r"Sums +state reset: .*\nExtra +removed; state discarded\n\Z")
        for reply, code, newest in ((b"n\n", 1, 2), (b"y\n", 0, 3)):
            near, far = pty.openpty()
            self.addCleanup(os.close, near)
            self.addCleanup(os.close, far)
            os.write(near, reply)
            done = subprocess.run([self.program, "rollback", "rules", "--server", self.api.url], stdin=far, stderr=far,
                                  stdout=subprocess.PIPE, text=True, timeout=60, check=False)
            self.assertEqual((done.returncode, done.stdout.startswith(told), self.versions()[-1][0]), (code, True, newest))
            self.assertIn(b"Continue?", os.read(near, 4096))
        self.assertEqual(self.api.sums(1, 2, 4), [7])

    def test_it_is_refused_where_the_pipeline_has_changed_since_it_was_told(self) -> None:
        self.reload(times(2))
        self.reload(times(3))
        self.assertEqual(self.api.post("rollback", {"version": 1, "from_version": 2}).status, 409)
        self.assertEqual(len(self.versions()), 3)

    def test_a_version_that_cannot_run_is_none_and_costs_none(self) -> None:
        for factor in range(2, 10):
            self.reload(times(factor))
        port = free_port()
        listening = f"connector Hook = http(port: {port})\nstream Other = U.from(Hook)\n"
        self.reload(listening + SUMS)
        self.api.kill()
        with socket.create_server(("127.0.0.1", port)):
            self.api.start()
            before = self.versions()
            self.reload(listening + times(2), 503)
            self.assertEqual((self.versions(), len(before)), (before, 10))
            self.api.command("rollback", "rules")
        self.assertEqual(self.api.sums(1, 2, 4), [63])


if __name__ == "__main__":
    main()
