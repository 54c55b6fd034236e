"""Servers and clusters on IPv6-only networks and on kernels without IPv6, in network namespaces.   usage: ipv6_test.py PROGRAM"""
import json
import os
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Callable

import yaml
from clusters import NATS_SERVER
from coordinators import ETCD
from namespaces import Network
from program import SLOWDOWN, Program, main
from waiting import wait_until

MANIFESTS = pathlib.Path(__file__).resolve().parents[3] / "deploy/kubernetes"
WITHOUT_IPV6 = (sys.executable, str(pathlib.Path(__file__).resolve().parents[1] / "support/without_ipv6.py"))
KEY = "choose-a-long-one"


class Hosts(Program):
    def setUp(self) -> None:
        super().setUp()
        self.hosts = list(Network(self, "first", "second", "third").machines.values())
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.environment = {"PATH": os.environ["PATH"], "HOME": self.folder.name, "VARPULIS_API_KEY": KEY, "VARPULIS_NATS_SERVER": str(NATS_SERVER), "VARPULIS_ETCD_SERVER": str(ETCD)}

    def use_only_ipv6(self) -> None:
        for number, host in enumerate(self.hosts, 1):
            host.run(f"ip -4 address flush dev eth0 && ip address add fd00:1::{number}/64 dev eth0 nodad")

    def launch(self, host: int, name: str, *command: str) -> None:
        with open(self.path(f"{name}.log"), "w") as log:
            process = self.processes[name] = subprocess.Popen(self.hosts[host].inside(*command, f"--state-dir={self.path(name)}"), env=self.environment,
                                                              stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def launch_pod(self, host: int, role: str, *wrapper: str) -> None:
        """With the arguments that the chart renders, except for the Lease and the state directory."""
        objects = yaml.safe_load_all((MANIFESTS / ("server.yaml" if role == "server" else "cluster.yaml")).read_text())
        (pod,) = [each["spec"]["template"]["spec"] for each in objects if each["kind"] == "StatefulSet" and each["metadata"]["name"] == f"varpulis-{role}"]
        name = f"varpulis-{role}-{host + 1}"
        arguments = [each.replace("$(POD_INDEX)", str(host + 1)).replace("$(POD_NAME)", name) for each in pod["containers"][0]["args"] if not re.match("--ha$|--state-dir", each)]
        if role == "worker":
            arguments = ["server", *arguments, "--metrics-port=9091"]  # it shares a host with a coordinator
        self.launch(host, name, *wrapper, self.program, *arguments)

    def logs(self) -> str:
        return "".join(f"--- {name}\n{pathlib.Path(self.path(f'{name}.log')).read_text()}" for name in self.processes)

    def wait(self, condition: Callable[[], object], what: str) -> None:
        def poll() -> bool:
            time.sleep(0.2)  # the polling interval
            self.assertEqual({each.poll() for each in self.processes.values()}, {None}, self.logs())
            return bool(condition())

        try:
            wait_until(poll, what, 90)
        except TimeoutError:
            self.fail(f"timed out waiting for {what}\n{self.logs()}")

    def output(self, *command: str) -> str:
        """Runs a client on the last host. Empty if it fails."""
        done = subprocess.run(self.hosts[-1].inside(*command), env=self.environment, capture_output=True, text=True, timeout=60 * SLOWDOWN, check=False)
        return "" if done.returncode else done.stdout

    def request(self, url: str, body: object = None) -> str:
        return self.output("curl", "-sfg", "-H", f"x-api-key: {KEY}", url, *(["--json", json.dumps(body)] if body else []))


class Server(Hosts):
    def check_probes(self, *addresses: str) -> None:
        self.wait(lambda: "/metrics" in self.logs(), "the startup message")
        for url in (f"http://{address}:{port}/health/live" for address in addresses for port in (9000, 9090)):
            self.assertIn("ok", self.request(url), url)

    def test_the_chart_listens_on_both_families(self) -> None:
        self.hosts[2].run("echo 1 >/proc/sys/net/ipv6/bindv6only")
        self.launch_pod(2, "server")
        self.check_probes("[::1]", "127.0.0.1")
        for url in ("http://[::]:9000", "http://[::]:9090/metrics"):
            self.assertIn(url, self.logs())

    def test_the_chart_works_on_a_kernel_without_ipv6(self) -> None:
        self.launch_pod(2, "server", *WITHOUT_IPV6)
        self.check_probes("127.0.0.1")
        self.assertEqual(self.request("http://[::1]:9000/health/live"), "")


class Cluster(Hosts):
    def check_pipeline(self, url: str, workers: int) -> None:
        self.wait(lambda: f"{workers} of {workers} workers" in self.output(self.program, "cluster", "status", "--server", url), "a healthy cluster")
        self.assertTrue(self.request(f"{url}/api/v1/pipelines", {"name": "double", "source": "stream Double = T .emit(v: 2 * v)"}), self.logs())
        answer = self.request(f"{url}/api/v1/pipelines/double/events", {"event_type": "T", "fields": {"v": 21}})
        self.assertEqual(json.loads(answer)["output_events"][0]["v"], 42)

    def check_chart(self, address: str, *wrapper: str) -> None:
        """`address` is formatted with the number of a host."""
        names = self.path("hosts", "".join(f"{address.format(number).strip('[]')} varpulis-{role}-{number}.varpulis-{role}\n" for number in (1, 2, 3) for role in ("coordinator", "worker")))
        wrapper = ("unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /etc/hosts; exec "$@"', names, *wrapper)
        for host in range(3):
            self.launch_pod(host, "coordinator", *wrapper)
        # A restarted worker calls the Service first, so readiness must not depend on workers.
        self.wait(lambda: all(self.request(f"http://{address.format(number)}:9090/ready") for number in (1, 2, 3)), "ready coordinators")
        self.launch_pod(0, "worker", *wrapper)
        self.check_pipeline(f"http://{address.format(2)}:9100", workers=1)

    def test_the_chart_on_an_ipv6_only_network(self) -> None:
        self.use_only_ipv6()
        self.check_chart("[fd00:1::{}]")

    def test_the_chart_on_a_kernel_without_ipv6(self) -> None:
        self.check_chart("10.0.0.{}", *WITHOUT_IPV6)

    def test_init_and_join_detect_ipv6_addresses(self) -> None:
        self.use_only_ipv6()
        # Addresses that must not be chosen: a deprecated one, one in another subnet, and one of the other family.
        for host, address in zip(self.hosts, ("fd00:1::99/64 nodad preferred_lft 0", "fd00:2::2/64 nodad", "10.0.0.3/24"), strict=True):
            host.run(f"ip address add dev eth0 {address}")
        self.launch(0, "first", self.program, "cluster", "init")
        token = re.compile(r"cluster join (varpulis\d\S+)")
        self.wait(lambda: token.search(self.logs()), "the join token")
        for number in (1, 2):
            self.launch(number, self.hosts[number].name, self.program, "cluster", "join", token.findall(self.logs())[0])
        self.check_pipeline("http://[fd00:1::2]:9100", workers=3)
        status = json.loads(self.request("http://[fd00:1::1]:9100/api/v1/cluster/status"))
        self.assertCountEqual([each["url"].partition("//")[2] for each in status["coordinators"]], [f"[fd00:1::{number}]:9100" for number in (1, 2, 3)])


if __name__ == "__main__":
    main()
