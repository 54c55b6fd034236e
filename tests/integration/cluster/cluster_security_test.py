"""Mutual TLS between nodes, HTTPS with a pin, join tokens and rotation.

usage: cluster_security_test.py PROGRAM
"""
import datetime
import json
import pathlib
import re
import shutil
import socket
import ssl
import sys
import tarfile
import urllib.request

from clusters import Cluster, Member
from coordinators import Coordinators
from machine_test import ENGINES, TOKEN, Host
from options import tries
from program import main
from secure_nodes import ALLOW_HOOK, HEARTBEAT, PIN, SecureNodes, decoded, request
from upgrades import KEY, TO_HOOK

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "mqtt"))
from certificates import Authority


class OneNode(SecureNodes):
    def init(self, *options: str) -> Host:
        first = Host(self, "first")
        first.launch("init", *first.options, "--api-key", KEY, *options).await_saying(TOKEN)
        first.await_saying("has registered as")
        return first

    def token(self, *arguments: str, code: int = 0) -> str:
        done = self.run_program("cluster", "token", *arguments, "--state-dir", "first", code=code)
        return done.stdout + done.stderr

    def pipelines(self, port: int, pin: str, code: int = 0) -> str:
        return self.run_program("pipelines", code=code, env={"VARPULIS_SERVER": f"https://127.0.0.1:{port}", "VARPULIS_CA_PIN": pin, "VARPULIS_API_KEY": KEY}).stderr

    def test_https_with_a_pin_and_a_rotation(self) -> None:
        first = self.init()
        self.assertIn(f"VARPULIS_SERVER=https://127.0.0.1:{first.port} VARPULIS_CA_PIN=", first.log.read_text())
        pin, token, secret, certificate = first.await_saying(PIN), first.await_saying(TOKEN), self.secret_of(first), self.copy_certificate("first")
        self.check_mutual_tls([first])
        self.assertEqual(request(first.port, "/api/v1/cluster/join", body={"token": "", "name": ""}), "tls_required")
        self.pipelines(first.port + 1, pin)
        self.assertIn("invalid CA pin", self.pipelines(first.port, pin[:-1], code=1))
        self.assertIn("signed by an unknown authority", self.pipelines(first.port, "", code=1))

        new_pin = self.rotate(first)
        self.check_mutual_tls([first])
        self.assertNotEqual(self.secret_of(first), secret)
        self.assertIn("not from the expected cluster authority", self.pipelines(first.port, pin, code=1))
        self.run_program("init", "--server", f"https://127.0.0.1:{first.port}", "--api-key", KEY, "--ca-pin", f"{pin},{new_pin}")
        self.run_program("pipelines")
        for port in (first.port, first.port + 1, first.port + 20):
            self.assertEqual(request(port, "/health", self.client_tls("first", self.path("first/tls/member.pem"))), "ok")
            self.assertRaises(OSError, request, port, "/health", self.client_tls("first", certificate))
        self.assertEqual(self.token("list").splitlines()[1:], [])
        self.check_token_is_outdated(token)
        # A service passes its first token at every start.
        first.process.terminate()
        first.process.wait()
        first.launch("join", token).await_saying("has registered as")

    def test_tokens_expire_and_can_be_revoked(self) -> None:
        first, second = self.init("--require-tls"), Host(self, "second")
        token = first.await_saying(TOKEN)
        for secret in (KEY, self.secret_of(first)):
            self.assertNotIn(secret, decoded(token))
        listed = self.token("list")
        remaining = datetime.datetime.fromisoformat(listed.split()[-1]) - datetime.datetime.now(datetime.UTC)
        self.assertEqual(round(remaining.total_seconds() / 3600), 24)

        def rejection(printed: str) -> str:
            return self.run_program("cluster", "join", re.findall(TOKEN, printed)[0], *second.options, "--state-dir", "second", code=1, env=ENGINES).stderr

        expired = self.token("create", "--ttl", "1s")
        self.wait(lambda: self.token("list") == listed, "the token to expire")
        self.assertIn("the join token expired at", rejection(expired))
        revoked = self.token()
        (identifier,) = re.findall(r"Token (\w+) expires", revoked)
        self.assertIn(identifier, self.token("list"))
        self.token("revoke", identifier)
        self.assertIn("revoked", rejection(revoked))
        self.assertIn("unknown token id", self.token("revoke", identifier, code=1))
        self.assertNotIn(KEY, pathlib.Path(self.path("second/machine.json")).read_text())
        for arguments in (["revoke"], ["list", "--ttl", "1h"], ["--ttl", "0s"], ["renew"]):
            self.token(*arguments, code=2)

        second.launch("join", token, *second.options).await_saying("has registered as")
        second.await_saying("first is the leader")
        for port in (first.port, first.port + 1, second.port, second.port + 1):
            self.assertEqual(request(port, "/api/v1/pipelines"), "tls_required")
            self.pipelines(port, first.await_saying(PIN))

    def test_stored_state_of_a_rotated_cluster(self) -> None:
        (example,) = (pathlib.Path(__file__).resolve().parents[2] / "stored").glob("*/security.tar.xz")
        with tarfile.open(example) as archive:
            archive.extractall(self.folder.name)
        printed, first = pathlib.Path(self.path("token.txt")).read_text(), Host(self, "first")
        (token,) = re.findall(TOKEN, printed)
        # The stored ports may belong to another test by now.
        for file in (pathlib.Path(self.path(f"first/{name}.json")) for name in ("machine", "coordinator/coordinator/member")):
            stored = json.loads(file.read_text())
            stored["members"][0] |= {"url": f"http://127.0.0.1:{first.port}", "ports": first.port + 20}
            file.write_text(json.dumps(stored))
        first.launch("join", token, *first.options, "--engine-port", str(first.port + 20)).await_saying("elected leader")
        self.pipelines(first.port, re.findall(PIN, printed)[0])
        body = {"token": json.loads(decoded(token))["password"], "name": "second"}
        self.assertEqual(request(first.port, "/api/v1/cluster/join", self.client_tls("first"), body), "ok")

    def test_with_certificates_of_the_user(self) -> None:
        authority = Authority(self.folder.name, "own")
        certificate, key = authority.certify("first")
        options = [f"--{role}-options=--tls-cert {certificate} --tls-key {key} --tls-ca-cert {authority.certificate}" for role in ("coordinator", "worker")]
        first, second = self.init(*options), Host(self, "second")
        token = first.await_saying(TOKEN)
        self.assertNotIn("VARPULIS_CA_PIN", first.log.read_text())
        client = ssl.create_default_context(cafile=authority.certificate)
        self.assertRaises(OSError, request, first.port, "/health", client)
        client.load_cert_chain(certificate, key)
        for port in (first.port, first.port + 1):
            self.assertEqual(request(port, "/api/v1/pipelines", client), "ok")
            self.assertEqual(request(port, HEARTBEAT, client, {}), "certificate_required")
            self.assertIn("requires a client certificate", self.pipelines(port, json.loads(decoded(token))["pins"], code=1))
        second.launch("join", token, *second.options, *options).await_saying("has registered as")


class ThreeNodes(SecureNodes):
    def nats_accepts(self, node: Host, certificate: str) -> bool:
        context = ssl.create_default_context(cafile=self.path(f"{node.name}/worker/worker/nats-authority.pem"))
        context.load_cert_chain(certificate)
        with socket.create_connection(("127.0.0.1", node.port + 22), timeout=60) as plain:
            plain.makefile("rb").readline()
            try:
                with context.wrap_socket(plain, server_hostname="127.0.0.1") as secure:
                    secure.sendall(b"CONNECT {}\r\nPING\r\n")
                    return bool(secure.recv(100))
            except OSError:
                return False

    def test_a_rotation_under_load_waits_for_a_stopped_node(self) -> None:
        first, second, third, _ = nodes = [Host(self, name) for name in "abcd"]
        token = self.found(nodes)
        self.deploy(first, self.rules)
        nats_certificate = self.path("d/worker/worker/nats-client.pem")
        secret, outdated = self.secret_of(first), str(shutil.copy(nats_certificate, self.path("outdated.pem")))
        with self.load([f"http://127.0.0.1:{each.port + 1}" for each in nodes]):
            self.assertEqual(self.command_at(first, "cluster", "backup", "backup").returncode, 0)
            third.kill()
            self.wait(lambda: not self.healthy_status(first), "the loss of a node")
            waiting = self.run_program("cluster", "rotate", "--state-dir", "a", "--timeout", "5s", code=1)
            self.assertIn("coordinator c is not healthy", waiting.stdout)
            self.assertNotIn("restarting etcd", first.log.read_text() + second.log.read_text())
            third.launch("start")
            pin = self.rotate(second)
            self.assertIn(pin, waiting.stdout, "the second command has resumed the same rotation")
        self.await_workers(first, 4)
        self.check_mutual_tls(nodes[:3])
        self.assertEqual({self.secret_of(each) for each in nodes} - {secret}, {self.secret_of(nodes[3])})
        for each in nodes[:3]:
            self.assertEqual([self.nats_accepts(each, outdated), self.nats_accepts(each, nats_certificate)], [False, True])
        self.check_token_is_outdated(token)
        new = Host(self, "e")
        new.launch("join", re.findall(TOKEN, self.run_program("cluster", "token", "--state-dir", "d").stdout)[0], *new.options, *ALLOW_HOOK)
        self.await_workers(first, 5)
        for arguments in (["backup", "later"], ["restore", "backup", "--yes"]):
            done = self.command_at(second, "cluster", *arguments, "--ca-pin", pin)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.wait(lambda: [each["status"] for each in self.healthy_status(first).get("pipelines", [])] == ["running"], "the restored pipeline")

    def test_separate_coordinators_with_member_tls(self) -> None:
        options = ("--member-tls", "require", *TO_HOOK)
        cluster = Coordinators(self, *options, key=KEY, workers=1, worker_options=options)
        cluster.deploy(self.rules)
        with self.load(cluster.urls):
            for each in cluster.all:
                self.assertEqual(request(each.port, HEARTBEAT, body={}), "certificate_required")


class SeparateRoles(SecureNodes):
    @tries("--member-tls", "--member-dir", "--require-tls")
    def test_switch_by_rolling_restarts(self) -> None:
        cluster = Cluster(self, *TO_HOOK, key=KEY, workers=1, survives=False, worker_options=TO_HOOK)
        cluster.deploy(self.rules)
        processes = {each: each.arguments for each in (cluster, cluster.workers["w1"])}
        with self.load([each.url for each in processes]):
            for mode in ("accept", "connect", "require"):
                for each, arguments in processes.items():
                    each.stop()
                    each.arguments = [*arguments, "--member-tls", mode]
                    each.start()
                    self.wait(lambda: request(cluster.port, "/api/v1/pipelines/rules/events", body={"event_type": "Other"}) == "ok", f"an event in mode {mode}")
        worker = ("server", "--coordinator", cluster.url)
        self.assertIn("certificate of a cluster member", self.run_program(*worker, "--port", "0", "--api-key", KEY, code=1).stderr)
        strict = Member(self, "w2", *worker, "--member-dir", "w1/member", "--require-tls", key=KEY, tls=self.client_tls("w1/member"))
        self.assertEqual(request(strict.port, "/health"), "tls_required")
        self.assertIn("at least 16 characters", self.run_program(*worker, "--member-tls", "require", "--api-key", "short", code=1).stderr)
        self.assertIn("would reject the other nodes", self.run_program(*worker, "--require-tls", code=1).stderr)

    def test_a_forwarded_plaintext_stream_ends_at_the_switch(self) -> None:
        options = ("--member-tls", "accept", *TO_HOOK)
        cluster = Cluster(self, *options, key=KEY, workers=1, survives=False, worker_options=options)
        cluster.deploy(self.rules)
        self.assertIn("have not switched to mutual TLS", cluster.command("cluster", "status").stdout)
        results = urllib.request.Request(f"{cluster.workers['w1'].url}/api/v1/pipelines/rules/logs", headers={"x-api-key": KEY})
        with urllib.request.urlopen(results, timeout=60) as stream:
            self.assertIn("text/event-stream", stream.headers["Content-Type"])
            # As the supervisors do.
            for mode in ("connect", "require"):
                for name in ("coordinator", "w1"):
                    self.path(f"{name}/member/tls/{mode}", "")
            self.wait(lambda: not stream.readline(), "the end of the stream")
        self.assertIn("Nodes use mutual TLS", cluster.workers["w1"].command("cluster", "status").stdout)


if __name__ == "__main__":
    main()
