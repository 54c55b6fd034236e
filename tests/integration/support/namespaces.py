"""Machines as network namespaces at one switch. They have no way to any other network, and go with the test."""
import contextlib
import os
import pathlib
import shutil
import subprocess
import sys
import unittest
from collections.abc import Iterator

from waiting import wait_until

NEEDED = ("unshare", "nsenter", "setpriv", "ip")
OWN_NETWORK = "VARPULIS_TEST_OWN_NETWORK"


def has_namespaces() -> bool:
    trial = "ip link add switch type bridge && ip link add one type veth peer name other"
    return all(map(shutil.which, NEEDED)) and subprocess.run(["unshare", "--net", "--uts", "sh", "-c", trial], capture_output=True, check=False).returncode == 0


def enter_own_network(*unshare_options: str) -> None:
    """Starts this program anew in a network that has nothing but 127.0.0.1, unless it is there already."""
    if os.environ.get(OWN_NETWORK) != str(os.getpid()) and has_namespaces():
        os.environ[OWN_NETWORK] = str(os.getpid())
        os.execvp("unshare", ["unshare", "--net", *unshare_options, "sh", "-c", 'ip link set lo up && exec "$@"', "sh", sys.executable, *sys.argv])


class Namespace:
    """A network and a host name of its own."""

    def __init__(self, test: unittest.TestCase, name: str) -> None:
        self.name = name
        self.holder = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--uts", "sleep", "infinity"], stdin=subprocess.DEVNULL)
        test.addCleanup(self.holder.wait)
        test.addCleanup(self.holder.kill)
        # Until then it is in the namespaces of the test.
        wait_until(lambda: pathlib.Path(f"/proc/{self.holder.pid}/comm").read_text() == "sleep\n", f"the namespace {name}")
        self.run(f"hostname {name} && ip link set lo up")

    def inside(self, *command: str) -> list[str]:
        """The command, as it is run there; its process stays the same."""
        return ["nsenter", "--target", str(self.holder.pid), "--net", "--uts", *command]

    def run(self, script: str) -> None:
        subprocess.run(self.inside("sh", "-ec", script), check=True, stdin=subprocess.DEVNULL, timeout=60)


@contextlib.contextmanager
def dropping(machine: Namespace, packets: str, hooks: tuple[str, ...] = ("input", "output")) -> Iterator[None]:
    """Drops packets silently, by default in both directions. `{address}` in `packets` is that of the peer."""
    peer = {"input": "ip saddr", "output": "ip daddr"}
    chains = "".join(f"chain {hook} {{ type filter hook {hook} priority 0; {packets.replace('{address}', peer[hook])} drop; }}\n" for hook in hooks)
    machine.run(f"echo 'table ip cut {{\n{chains}}}' | nft -f -")
    yield
    machine.run("nft delete table ip cut")


class Network:
    """Its machines have the addresses 10.0.0.1, 10.0.0.2 and so on, each at its device `eth0`."""

    def __init__(self, test: unittest.TestCase, *names: str, outside: str = "") -> None:
        """With `outside` this process is at the switch too, at that address: after enter_own_network()."""
        if not has_namespaces():
            test.skipTest("network namespaces cannot be made here")
        self.switch = Namespace(test, "switch")
        self.switch.run("ip link add switch type bridge && ip link set switch up")
        self.machines = {name: Namespace(test, name) for name in names}
        for number, machine in enumerate(self.machines.values(), 1):
            self.switch.run(f"ip link add to-{machine.name} type veth peer name eth0 netns {machine.holder.pid} && ip link set to-{machine.name} master switch up")
            machine.run(f"ip address add 10.0.0.{number}/24 dev eth0 && ip link set eth0 up")
        if outside:
            test.assertEqual(os.environ.get(OWN_NETWORK), str(os.getpid()), "the network of this machine is to stay as it is")
            self.switch.run(f"ip link add to-outside type veth peer name eth0 netns {os.getpid()} && ip link set to-outside master switch up")
            subprocess.run(["sh", "-ec", f"ip address add {outside}/24 dev eth0 && ip link set eth0 up"], check=True, timeout=60)

    def unplug(self, name: str) -> None:
        """What is sent to it, or by it, is lost without a word."""
        self.switch.run(f"ip link set to-{name} nomaster")

    def plug_in(self, name: str) -> None:
        self.switch.run(f"ip link set to-{name} master switch")
