"""`varpulis cluster init`, `join`, `start` and `token`, with all machines on this one.

usage: machine_test.py PROGRAM
"""
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tarfile
import unittest
from collections.abc import Callable, Sequence
from typing import Any

from clusters import NATS_SERVER
from coordinators import ETCD
from port_blocks import is_free, port_block
from program import Program, main
from waiting import wait_until

ENGINES = {"VARPULIS_NATS_SERVER": str(NATS_SERVER), "VARPULIS_ETCD_SERVER": str(ETCD)}
TIMES = {"VARPULIS_LEASE_TIME": "5s", "VARPULIS_HEARTBEAT_INTERVAL": "1s", "VARPULIS_HEARTBEAT_TIMEOUT": "6s"}
TOKEN = r"varpulis\d\.\S+(?=\n)"


class Host:
    """A machine, with its own ports and folder."""

    def __init__(self, test: Program, name: str, address: str = "127.0.0.1", inside: Sequence[str] = ()) -> None:
        """`inside` is a command that runs it in the network that has `address`."""
        self.test, self.name, self.port, self.address, self.inside = test, name, port_block(), address, inside
        self.options = ["--name", name, "--address", address, "--port", str(self.port), "--worker-port", str(self.port + 1)]
        self.log = pathlib.Path(test.path(f"{name}.log"))

    def launch(self, *arguments: str, program: str = "", **variables: str) -> Host:
        with self.log.open("w") as log:
            self.process = subprocess.Popen([*self.inside, program or self.test.program, "cluster", *arguments, "--state-dir", self.name], cwd=self.test.folder.name,
                                            env=os.environ | ENGINES | TIMES | variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.test.addCleanup(self.kill)
        return self

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def await_saying(self, pattern: str) -> str:
        with contextlib.suppress(TimeoutError):
            wait_until(lambda: self.process.poll() is not None or bool(re.search(pattern, self.log.read_text())), pattern, 120)
        found = re.search(pattern, self.log.read_text())
        assert found, (pattern, self.log.read_text())
        return found[0]

    def children(self) -> dict[str, int]:
        """By their commands."""
        found = {}
        for pid in pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split():
            with contextlib.suppress(OSError, IndexError):
                found[pathlib.Path(f"/proc/{pid}/cmdline").read_text().split("\0")[1]] = int(pid)
        return found


@unittest.skipIf(not NATS_SERVER.exists() or not ETCD.exists(), "nats-server or etcd is missing")
class Machines(Program):
    def refusal(self, *arguments: str, code: int = 1) -> str:
        return self.run_program("cluster", *arguments, code=code, env=ENGINES).stderr

    def await_status(self, at: Host, is_so: Callable[[dict[str, Any]], bool], what: str) -> None:
        def holds() -> bool:
            done = subprocess.run([self.program, "cluster", "status", "--json", "--server", f"http://127.0.0.1:{at.port}", "--api-key", "of-the-machines"],
                                  capture_output=True, text=True, check=False, timeout=120)
            return done.returncode in (0, 3) and is_so(json.loads(done.stdout))

        try:
            wait_until(holds, what, 120)
        except TimeoutError:
            self.fail(f"{what}\n{at.log.read_text()}")

    def test_three_of_those_that_join_at_once_have_a_coordinator(self) -> None:
        first = Host(self, "first")
        token = first.launch("init", *first.options, "--api-key", "of-the-machines").await_saying(TOKEN)
        others = [Host(self, name) for name in ("a", "b", "c")]
        others[0].launch("join", *others[0].options, VARPULIS_JOIN_TOKEN=token)
        for each in others[1:]:
            each.launch("join", token, *each.options)
        roles = {each.await_saying(r"(?<= runs )(coordinator \d|a worker)"): each for each in others}
        self.assertEqual(sorted(roles), ["a worker", "coordinator 2", "coordinator 3"])
        second, third = roles["coordinator 2"], roles["coordinator 3"]

        def is_whole(status: dict[str, Any], *hosts: Host) -> bool:
            well = sorted(each["name"] for each in status["coordinators"] if "trouble" not in each)
            return well == sorted(each.name for each in hosts) and status["jetstream"]["up"] and "trouble" not in status["jetstream"]

        self.await_status(first, lambda status: is_whole(status, first, second, third) and len(status["workers"]) == 4, "four machines")
        for each in (first, *others):
            for pid in (each.process.pid, *each.children().values()):
                self.assertNotRegex(pathlib.Path(f"/proc/{pid}/cmdline").read_text(), r"varpulis\d\.|of-the-machines")
        self.assertEqual(list(roles["a worker"].children()), ["server"])

        again = Host(self, "again")
        place = (token, *again.options[2:], "--state-dir", "again")
        self.assertIn(f"pass --replace {third.name}", self.refusal("join", *place, "--name", third.name))
        self.assertIn(f"{third.name} is still running", self.refusal("join", *place, "--name", "again", "--replace", third.name))
        self.assertIn("no coordinator node is named nobody", self.refusal("join", *place, "--name", "again", "--replace", "nobody"))
        self.assertIn("is already running", self.refusal("start", "--state-dir", "first"))

        third.kill()
        wait_until(lambda: is_free(third.port + 20), "its etcd to end with it")
        # For a few seconds JetStream takes a dead replica for a current one, and the cluster would look whole before its successor has the data.
        self.await_status(first, lambda status: "trouble" in status["jetstream"], "JetStream to miss it")
        again.launch("join", token, *again.options, "--replace", third.name).await_saying("again runs coordinator 3")
        self.await_status(first, lambda status: is_whole(status, first, second, again), "the successor")
        third.launch("start").await_saying(f"(?s)again has replaced this node.*{third.name} runs a worker")

        # One that has lost its disk takes its own place.
        second.kill()
        wait_until(lambda: is_free(second.port + 20), "its etcd to end with it")
        shutil.rmtree(self.path(second.name))
        self.await_status(first, lambda status: (second.name, "unhealthy") in [(each["id"], each["status"]) for each in status["workers"]], "its silence")
        second.launch("join", token, *second.options, "--replace", second.name).await_saying("has registered as")
        self.await_status(first, lambda status: is_whole(status, first, second, again), "the new disk")

    def test_one_machine_starts_again_as_it_was_and_as_the_installed_release(self) -> None:
        first, installed = Host(self, "first"), pathlib.Path(self.path("varpulis"))
        installed.symlink_to(self.program)
        first.launch("init", *first.options, "--worker-options", "--max-pipelines 7", program=str(installed), VARPULIS_API_KEY="of-the-machines")
        invitation = first.await_saying(r"(?s)On each additional node.*API_KEY=of-the-machines\n")
        self.assertIn(invitation.splitlines()[-1], self.run_program("cluster", "token", "--state-dir", "first").stdout)
        self.assertEqual(os.stat(self.path("first")).st_mode & 0o777, 0o700)

        def has_worker(status: dict[str, Any]) -> bool:
            return [(each["id"], each["status"], each["max_pipelines"]) for each in status["workers"]] == [("first", "ready", 7)]

        self.await_status(first, has_worker, "the worker")
        before = first.children()
        os.kill(before["server"], signal.SIGKILL)
        first.await_saying("the worker was terminated by signal 9; restarting")
        wait_until(lambda: first.children().get("server") not in (None, before["server"]), "another worker")
        self.assertEqual(first.children()["coordinator"], before["coordinator"])

        installed.unlink()
        self.path("varpulis", f'#!/bin/sh\necho "the new release: $1"\nexec {self.program} "$@"\n')
        installed.chmod(0o755)
        first.process.send_signal(signal.SIGHUP)
        first.await_saying("(?s)the new release: cluster.*first runs coordinator 1")
        self.await_status(first, has_worker, "the worker after SIGHUP")
        self.assertNotEqual(first.children()["coordinator"], before["coordinator"])
        first.process.terminate()
        self.assertEqual(first.process.wait(150), 0)
        self.assertTrue(all(is_free(first.port + each) for each in (0, 1, 20)))

        first.launch("init", VARPULIS_API_KEY="of-another-server")
        self.await_status(first, has_worker, "the worker after the same command")
        self.assertIn(invitation.splitlines()[-1], self.run_program("cluster", "token", "--state-dir", "first").stdout)
        self.assertNotIn("cluster is initialized", first.log.read_text())

        other = Host(self, "other")
        taken = (*other.options[:6], "--worker-port", str(first.port + 1), "--state-dir", "other")
        self.assertRegex(self.refusal("init", *taken), "(?s)is already in use.*the worker exited with code 1")
        token = invitation.split()[7]
        self.assertIn("belongs to a node of a different cluster", self.refusal("join", token, "--state-dir", "other"))
        self.assertIn("malformed or truncated", self.refusal("join", token[:-4], "--state-dir", "new"))

    def test_a_machine_that_an_earlier_release_has_stored(self) -> None:
        (example,) = (pathlib.Path(__file__).resolve().parents[2] / "stored").glob("*/machine.tar.gz")
        with tarfile.open(example) as archive:
            archive.extractall(self.folder.name)
        printed, authority = pathlib.Path(self.path("token.txt")).read_text(), pathlib.Path(self.path("first/coordinator/coordinator/etcd-authority.pem"))
        self.assertEqual(self.run_program("cluster", "token", "--state-dir", "first").stdout, printed.replace("further machine", "additional node"))
        # Releases with different authorities could not be one cluster.
        before = authority.read_text()
        authority.unlink()
        first = Host(self, "first")
        first.launch("join", printed.split()[7], *first.options, "--engine-port", str(first.port + 20)).await_saying("has lost its etcd data")
        self.assertEqual(authority.read_text(), before)

    def test_wrong_words(self) -> None:
        here = ("--state-dir", "new", "--address", "127.0.0.1")
        for arguments, code, refusal in (
                (("start", *here), 1, "is not the state directory of a cluster node"),
                (("token", "--state-dir", "new"), 1, "is not the state directory of a cluster node"),
                (("join", *here), 1, "missing join token"),
                (("init", *here, "--name", "a b"), 1, "invalid node name"),
                (("init", "--state-dir", "new", "--address", "http://here"), 1, "must be the name or IP address of a single host"),
                (("init", *here, "--worker-options", "--colour"), 1, "--worker-options: "),
                (("init", *here, "--replace", "first"), 2, "--replace is not valid for `varpulis cluster init`"),
                (("init", *here, "--json"), 2, "--json is not valid"),
                (("init", "now", *here), 2, "Usage: varpulis cluster init [OPTIONS]"),
                (("status", "--address", "127.0.0.1"), 2, "--address is not valid for `varpulis cluster status`")):
            with self.subTest(arguments):
                self.assertIn(refusal, self.refusal(*arguments, code=code))
        self.assertIn("the etcd executable was not found", self.run_program("cluster", "init", *here, code=1, env={"VARPULIS_ETCD_SERVER": "nothing"}).stderr)


if __name__ == "__main__":
    main()
