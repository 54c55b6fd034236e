"""The sessions of docs/guide/high-availability.md, each on its machine: a network namespace with a home folder of its own.

usage: guide_three_machines_test.py PROGRAM
"""
import contextlib
import os
import pathlib
import re
import subprocess
import unittest

from clusters import NATS_SERVER
from coordinators import ETCD
from namespaces import Network
from program import Program, main
from waiting import wait_until

PAGE = (pathlib.Path(__file__).resolve().parents[3] / "docs/guide/high-availability.md").read_text(encoding="utf-8")
SECRETS = {"TOKEN": r"varpulis2\.[\w-]+", "PIN": r"sha256:\w+", "KEY": r"(?<=VARPULIS_API_KEY=)\w+"}
PATIENCE = 120


def steps() -> list[tuple[str, str, str]]:
    """Machine, command and what it prints; `unplug` where the page says so."""
    found: list[tuple[str, str, str]] = []
    for unplugged, block in re.findall(r"^Power off `(\w+)`|^```console\n(.*?)^```$", PAGE, re.DOTALL | re.MULTILINE):
        found += [(unplugged, "unplug", "")] if unplugged else re.findall(r"^(\w+)\$ (.*)\n((?:(?!\w+\$ ).*\n)*)", block, re.MULTILINE)
    return found


@unittest.skipIf(not NATS_SERVER.exists() or not ETCD.exists(), "nats-server or etcd is missing")
class Guide(Program):
    def setUp(self) -> None:
        super().setUp()
        self.network = Network(self, "first", "second", "third", "fourth")
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self.secrets: dict[str, str] = {}
        self.said_before = dict.fromkeys(self.network.machines, "")
        for name in self.network.machines:
            os.mkdir(self.path(name))

    def shell_at(self, machine: str) -> list[str]:
        return ["bash"]

    def environment_at(self, machine: str) -> dict[str, str]:
        return {"PATH": f"{pathlib.Path(self.program).parent}:{os.environ['PATH']}", "HOME": self.path(machine), "VARPULIS_NATS_SERVER": str(NATS_SERVER),
                "VARPULIS_ETCD_SERVER": str(ETCD), "VARPULIS_HEARTBEAT_INTERVAL": "1s", "VARPULIS_HEARTBEAT_TIMEOUT": "8s", "VARPULIS_LEASE_TIME": "5s"}

    def start_at(self, machine: str, command: str, output: str) -> subprocess.Popen[bytes]:
        script = re.sub(r"\b(TOKEN|PIN|KEY)\b", lambda word: self.secrets[word[0]], self.said_before[machine] + command)
        with open(self.path(output), "wb") as file:
            process = subprocess.Popen(self.network.machines[machine].inside(*self.shell_at(machine), "-c", script), cwd=self.path(machine),
                                       env=self.environment_at(machine), stdin=subprocess.DEVNULL, stdout=file, stderr=subprocess.STDOUT)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def printed(self, output: str) -> str:
        """With the words of the page for its secrets, which are kept for later commands."""
        text = pathlib.Path(self.path(output)).read_text()
        for word, pattern in SECRETS.items():
            if found := re.search(pattern, text):
                self.secrets[word] = found[0]
            text = re.sub(pattern, word, text)
        return re.sub(r" +", " ", text)

    def shell(self, machine: str, command: str) -> str:
        self.start_at(machine, command, "output").wait(3 * PATIENCE)
        return self.printed("output")

    def logs(self) -> str:
        return "\n".join(f"--- {name}\n{pathlib.Path(self.path(f'{name}.log')).read_text()[-4000:]}" for name in self.running)

    def begin(self, machine: str, command: str, expected: str) -> None:
        process = self.running[machine] = self.start_at(machine, f"exec {command}", f"{machine}.log")
        with contextlib.suppress(TimeoutError):
            wait_until(lambda: process.poll() is not None or all(each in self.printed(f"{machine}.log") for each in (expected, f"{machine} runs ")), machine, PATIENCE)
        self.assertIsNone(process.poll(), self.logs())
        for each in (expected, f"{machine} runs "):
            self.assertIn(each, self.printed(f"{machine}.log"))

    def await_calm(self) -> None:
        """As a person does who sees trouble in the status."""
        with contextlib.suppress(TimeoutError):
            wait_until(lambda: bool(re.search(r"^3 of 3 workers.*^0$", self.shell("third", "varpulis cluster status; echo $?"), re.DOTALL | re.MULTILINE)), "calm", PATIENCE)
            return
        self.fail(self.shell("third", "varpulis cluster status") + self.logs())

    def place_as_on_the_page(self) -> None:
        """On a slow machine another worker may have been ready first."""
        def is_there() -> bool:
            return "paid running first replicated" in self.shell("third", "varpulis cluster status | grep 'paid .* first ' || varpulis cluster move paid first")

        wait_until(is_there, "the pipeline at first", PATIENCE)

    def follow(self, some: list[tuple[str, str, str]]) -> None:
        for machine, command, printed in some:
            expected = re.sub(r" +", " ", printed)
            if command == "unplug":
                self.network.unplug(machine)
                self.running[machine].kill()
            elif re.match(r"varpulis cluster (init|join)", command):
                self.begin(machine, command, expected)
            elif re.match(r"export |\w+\(\) \{", command):
                self.said_before[machine] += command + "\n"
            else:
                if "workers are" in command:
                    self.await_calm()
                if "cluster status" in command:
                    with contextlib.suppress(TimeoutError):
                        wait_until(lambda: self.shell(machine, command) == expected, "the status", PATIENCE)  # noqa: B023
                        continue
                self.assertEqual(self.shell(machine, command), expected, f"{command}\n{self.logs()}")
                if "varpulis deploy" in command:
                    self.place_as_on_the_page()

    def test_page(self) -> None:
        self.follow(steps())
        self.assertIn("fourth runs coordinator 1 and a worker at 10.0.0.4", self.printed("fourth.log"))


if __name__ == "__main__":
    main()
