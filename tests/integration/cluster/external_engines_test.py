"""Clusters on an operator's NATS and etcd: credentials, TLS, and silent or slow links.   usage: external_engines_test.py PROGRAM"""
import base64
import contextlib
import json
import pathlib
import random
import socket
import socketserver
import sys
import threading
import time
import urllib.request
from typing import Any

from clusters import NATS_SERVER, Cluster, Member
from coordinators import Etcd
from machines import SUMS
from nats_server import Nats
from program import Program, main

from server import free_port

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "mqtt"))
from certificates import Authority  # type: ignore[import-not-found]
from waiting import wait_until

PASSWORD, ENCODED = "hunter2/@", "hunter2%2F%40"


class Link(socketserver.ThreadingTCPServer):
    """A relay that can fall silent or limit the server's rate. It records the first bytes of each connection."""
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, test: Program, behind: int) -> None:
        super().__init__(("127.0.0.1", 0), LinkConnection)
        self.behind, self.address = behind, f"127.0.0.1:{self.server_address[1]}"
        self.bytes_per_second = float("inf")
        self.connections = 0
        self.openings: list[bytes] = []
        self.is_open = threading.Event()
        self.is_open.set()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)
        test.addCleanup(self.is_open.set)


class LinkConnection(socketserver.BaseRequestHandler):
    server: Link

    def handle(self) -> None:
        self.server.connections += 1
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.server.behind)) as far:
            threading.Thread(target=self.carry, args=(far, self.request), daemon=True).start()
            self.server.openings.append(self.request.recv(4096, socket.MSG_PEEK))
            self.carry(self.request, far)

    def carry(self, source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                self.server.is_open.wait()
                target.sendall(data)
                if target is self.request:
                    time.sleep(len(data) / self.server.bytes_per_second)
            target.shutdown(socket.SHUT_RDWR)


class JournalNats(Nats):
    program = str(NATS_SERVER)
    account = staticmethod(dict)


class ExternalNats(Program):
    def nats(self, *settings: str) -> Nats:
        if not NATS_SERVER.exists():
            self.skipTest("nats-server is missing")
        server = JournalNats(*settings)
        self.addCleanup(server.close)
        return server

    def cluster(self, *addresses: str, workers: int = 0, **options: Any) -> Cluster:
        urls = ",".join(f"nats://{each}" for each in addresses)
        # NATS reserves the whole size, so the default would need 6 GB of free disk space.
        return Cluster(self, "--checkpoint-store", "store", "--nats", urls, "--journal-size", "256", survives=False, workers=workers, **options)

    def secure_link(self) -> tuple[Link, str]:
        authority = Authority(self.folder.name, "own")
        certificate, key = authority.certify("nats")
        server = self.nats(f'tls {{cert_file: "{certificate}", key_file: "{key}"}}', f'authorization {{user: rules, password: "{PASSWORD}"}}')
        return Link(self, server.port), authority.certificate

    def test_a_server_that_requires_tls_gets_no_password_in_clear_text(self) -> None:
        link, authority = self.secure_link()
        cluster = self.cluster(f"rules:{ENCODED}@{link.address}", variables={"SSL_CERT_FILE": authority})
        self.assertNotIn(b"hunter2", b"".join(link.openings)[:500])
        cluster.add_worker()
        cluster.deploy(SUMS)
        self.assertEqual(cluster.sums(1, 2, 3), [6])
        self.assertEqual({each[:2] for each in link.openings if each}, {b"\x16\x03"})
        self.assertNotIn("hunter2", cluster.logs() + str(cluster.status()))

    def test_an_untrusted_certificate_is_rejected(self) -> None:
        link, _ = self.secure_link()
        cluster = self.cluster(f"rules:{ENCODED}@{link.address}")
        self.assertIn("certificate", cluster.status()["jetstream"]["trouble"])
        self.assertNotIn("hunter2", cluster.logs() + str(cluster.status()) + str(link.openings))

    def test_a_pause_is_tolerated_and_silent_servers_are_skipped(self) -> None:
        server = self.nats("authorization {token: hunter2}")
        first, second, third = links = [Link(self, server.port) for _ in range(3)]
        cluster = self.cluster(*(f"hunter2@{each.address}" for each in links), workers=1)
        cluster.deploy(SUMS)
        before = [each.connections for each in links]
        first.is_open.clear()
        threading.Timer(3, first.is_open.set).start()
        cluster.sums(1)
        self.assertEqual([each.connections for each in links], before)
        first.is_open.clear()
        second.is_open.clear()
        wait_until(lambda: cluster.post("events", {"event_type": "T", "v": 2}, Idempotency_Key="2").status == 200, "the third server")
        self.assertEqual(cluster.sums(3), [6])
        self.assertGreater(third.connections, 0)

    def test_many_takeovers_over_a_slow_link_stay_below_the_pending_limit(self) -> None:
        server = self.nats()
        link = Link(self, server.port)
        cluster = self.cluster(link.address, workers=1, timeout=8, worker_options=("--checkpoint-interval", "1h"))
        names = [f"p{number}" for number in range(40)]
        padding = base64.b64encode(random.Random(1).randbytes(600_000)).decode()
        for name in names:
            cluster.deploy(SUMS + 'stream Empty = T .where(padding == "") .emit(padding: padding)\n', name)
            for _ in range(5):
                self.assertEqual(cluster.post("events", {"event_type": "T", "v": 1, "padding": padding}, name).status, 200)
        self.assertGreater(server.state("VARPULIS_JOURNAL")["bytes"], 100 << 20)
        cluster.add_worker()
        link.bytes_per_second = 10e6
        cluster.workers["w1"].kill()

        def have_moved() -> bool:
            self.assertEqual([line for line in pathlib.Path(server.home.name, "log").read_text().splitlines() if "Slow Consumer" in line], [])
            return all((each["status"], each.get("worker_id")) == ("running", "w2") for each in cluster.status()["pipelines"])

        wait_until(have_moved, "the takeovers", 120)
        self.assertEqual([cluster.sums(1, pipeline=name) for name in names], [[3]] * len(names))


class ExternalEtcd(Program):
    def setUp(self) -> None:
        super().setUp()
        self.etcd = Etcd(self, "--bcrypt-cost", "4")

    def auth(self, path: str, token: str = "", **body: Any) -> Any:
        request = urllib.request.Request(f"{self.etcd.url}/v3/auth/{path}", json.dumps(body).encode(), {"Authorization": token} if token else {})
        with urllib.request.urlopen(request, timeout=30) as answer:
            return json.load(answer)

    def enable_authentication(self) -> None:
        for name in ("root", "rules"):
            self.auth("user/add", name=name, password=PASSWORD)
            self.auth("role/add", name=name)
            self.auth("user/grant", user=name, role=name)
        key, end = (base64.b64encode(each).decode() for each in (b"varpulis/", b"varpulis0"))
        self.auth("role/grant", name="rules", perm={"permType": "READWRITE", "key": key, "range_end": end})
        self.auth("enable")

    def coordinator(self, urls: str) -> Member:
        return Member(self, "c1", "coordinator", "--etcd", urls, key="admin-key")

    def write(self, coordinator: Member, name: str) -> None:
        def is_leading() -> bool:
            self.assertNotIn("hunter2", coordinator.said())
            with contextlib.suppress(OSError):
                return coordinator.call("GET", "/api/v1/tenants", x_admin_key="admin-key").status == 200
            return False

        wait_until(is_leading, "a leader")
        answer = coordinator.call("POST", "/api/v1/tenants", {"name": name}, x_admin_key="admin-key")
        self.assertEqual(answer.status, 201, answer)

    def test_it_logs_in_and_replaces_an_invalid_token(self) -> None:
        coordinator = self.coordinator(self.etcd.url.replace("//", f"//rules:{ENCODED}@"))
        self.write(coordinator, "before-authentication")
        self.enable_authentication()
        self.write(coordinator, "first-token")
        root = self.auth("authenticate", name="root", password=PASSWORD)["token"]
        self.auth("user/changepw", root, name="rules", password=PASSWORD)  # invalidates the user's tokens
        self.write(coordinator, "second-token")
        self.assertNotIn("hunter2", str(coordinator.call("GET", "/api/v1/cluster/status")) + coordinator.stop())

    def test_a_wrong_password_is_reported_but_not_logged(self) -> None:
        self.enable_authentication()
        coordinator = self.coordinator(self.etcd.url.replace("//", "//rules:hunter2@"))
        wait_until(lambda: "etcd at" in coordinator.said(), "the error")
        self.assertNotIn("hunter2", coordinator.said() + str(coordinator.call("GET", "/ready")))
        self.assertIn("invalid user ID or password. Hint:", coordinator.said())

    def test_malformed_urls_are_rejected_without_their_password(self) -> None:
        port = self.etcd.url.rpartition(":")[2]
        for rest in ("rules:hunter2@127.0.0.1:none", f"rules:hunter2,x@127.0.0.1:{port}", f"127.0.0.1:{port}/hunter2@127.0.0.1:{port}"):
            for options in (("--etcd", f"http://{rest}"), ("--nats", f"nats://{rest}", "--checkpoint-store", "jetstream", "--state-dir", "state")):
                said = self.start("coordinator", "--port", str(free_port()), *options).end()
                self.assertNotIn("hunter2", said)
                self.assertIn("percent-encode", said)

    def test_only_probes_go_to_other_silent_members(self) -> None:
        first, second, _ = links = [Link(self, int(self.etcd.url.rpartition(":")[2])) for _ in range(3)]
        coordinator = self.coordinator(",".join(f"http://{each.address}" for each in links))
        self.write(coordinator, "before")
        first.is_open.clear()
        second.is_open.clear()
        self.write(coordinator, "after")
        self.assertEqual([each for each in second.openings if base64.b64encode(b"varpulis/probe") not in each], [])


if __name__ == "__main__":
    main()
