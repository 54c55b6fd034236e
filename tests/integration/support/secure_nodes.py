"""Nodes of `varpulis cluster init` and `join`, and clients that check how their ports are secured."""
import base64
import contextlib
import http.client
import json
import pathlib
import re
import shutil
import ssl
import subprocess
from collections.abc import Callable
from typing import Any

from clusters import NATS_SERVER
from coordinators import ETCD
from machine_test import TOKEN, Host
from upgrades import KEY, TO_HOOK, Upgrades
from waiting import wait_until

PIN = r"sha256:\w{64}"
HEARTBEAT = "/api/v1/cluster/workers/unknown/heartbeat"
ALLOW_HOOK = [f"--{role}-options={' '.join(TO_HOOK)}" for role in ("coordinator", "worker")]


def decoded(token: str) -> str:
    return base64.urlsafe_b64decode(token.partition(".")[2] + "==").decode()


def request(port: int, path: str, tls: ssl.SSLContext | None = None, body: Any = None) -> str:
    """With the root key, at 127.0.0.1. Returns the error code, or "ok"."""
    connection = http.client.HTTPSConnection("127.0.0.1", port, context=tls, timeout=60) if tls else http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    with contextlib.closing(connection):
        connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body), {"x-api-key": KEY})
        return str(json.load(connection.getresponse()).get("code", "ok"))


class SecureNodes(Upgrades):
    def setUp(self) -> None:
        if not NATS_SERVER.exists() or not ETCD.exists():
            self.skipTest("nats-server or etcd is missing")
        super().setUp()

    def logs(self) -> str:
        return "".join(f"\n--- {each.name}\n{each.read_text()[-3000:]}" for each in sorted(pathlib.Path(self.folder.name).glob("*.log")))

    def wait(self, condition: Callable[[], bool], what: str) -> None:
        with contextlib.suppress(TimeoutError):
            wait_until(condition, what, 100)
            return
        self.fail(what + self.logs())

    def command_at(self, node: Host, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*node.inside, self.newest, *arguments, "--server", f"http://{node.address}:{node.port}", "--api-key", KEY],
                              cwd=self.folder.name, capture_output=True, text=True, check=False, timeout=120)

    def healthy_status(self, node: Host) -> dict[str, Any]:
        """Empty if the cluster is not healthy."""
        done = self.command_at(node, "cluster", "status", "--json")
        return dict(json.loads(done.stdout)) if done.returncode == 0 else {}

    def await_workers(self, node: Host, count: int) -> None:
        self.wait(lambda: [each["takes_no_pipelines"] for each in self.healthy_status(node).get("workers", [])] == [""] * count, f"{count} ready nodes")

    def found(self, nodes: list[Host], program: str = "") -> str:
        """Returns the join token."""
        first, *others = nodes
        token = first.launch("init", *first.options, *ALLOW_HOOK, "--api-key", KEY, program=program).await_saying(TOKEN)
        for each in others:
            each.launch("join", token, *each.options, *ALLOW_HOOK, program=program).await_saying(f"{each.name} runs ")
        self.await_workers(first, len(nodes))
        return token

    def deploy(self, node: Host, source: str, name: str = "rules") -> None:
        done = self.command_at(node, "deploy", self.path(f"{name}.vpl", source))
        self.assertEqual(done.returncode, 0, done.stderr + self.logs())

    def secret_of(self, node: Host) -> str:
        return str(json.loads(pathlib.Path(self.path(node.name), "machine.json").read_text())["secret"])

    def client_tls(self, directory: str, certificate: str = "") -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.path(f"{directory}/tls/authority.pem"))
        if certificate:
            context.load_cert_chain(certificate)
        return context

    def copy_certificate(self, directory: str) -> str:
        return str(shutil.copy(self.path(f"{directory}/tls/member.pem"), self.path("copy.pem")))

    def check_mutual_tls(self, nodes: list[Host]) -> None:
        for node in nodes:
            member = self.client_tls(node.name, self.path(f"{node.name}/tls/member.pem"))
            for port in (node.port, node.port + 1):
                for tls in (None, self.client_tls(node.name)):
                    self.wait(lambda port=port, tls=tls: request(port, "/api/v1/pipelines", tls) == "ok", "a response to a client")
                    for path in (HEARTBEAT, "/api/v1/worker/events"):
                        self.assertEqual(request(port, path, tls, {}), "certificate_required")
                self.assertEqual(request(port, HEARTBEAT, member, {}), "worker_not_found")

    def rotate(self, node: Host) -> str:
        """Returns the new pin."""
        done = subprocess.run([self.newest, "cluster", "rotate", "--state-dir", self.path(node.name), "--timeout", "3m"], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr + self.logs())
        return str(re.findall(PIN, done.stdout)[-1])

    def check_token_is_outdated(self, token: str) -> None:
        late = Host(self, "late")
        late.launch("join", token, *late.options).await_saying("not from the expected cluster authority")
        late.kill()
        self.assertNotIn("late runs", late.log.read_text())
