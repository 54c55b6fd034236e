"""How much `varpulis server` takes: of requests, connections, bodies and events.   usage: server_limits_test.py PROGRAM"""
import http.client
import json
import resource
import socket

from api import Api
from options import tries
from program import Program, main

MIB = 1 << 20


class Requests(Program):
    @tries("--rate-limit", "--rate-limit-burst", "--trusted-proxies")
    def test_one_key_and_one_address_may_ask_so_often(self) -> None:
        api = Api(self, "--rate-limit", "1", "--rate-limit-burst", "100", "--trusted-proxies", "127.0.0.0/8", key="secret")

        def ask(address: str) -> int:
            return api.call("GET", "/api/v1/usage", x_forwarded_for=f"spoofed, {address}").status

        # The server has taken less than a few seconds for this: more tokens than that do not come back.
        statuses = [ask("10.0.0.1") for _ in range(150)]
        self.assertEqual(set(statuses), {200, 429})
        self.assertGreaterEqual(statuses.count(200), 100)
        refused = api.call("GET", "/api/v1/usage", x_forwarded_for="10.0.0.1")
        while refused.status == 200:
            refused = api.call("GET", "/api/v1/usage", x_forwarded_for="10.0.0.1")
        self.assertEqual((refused.status, refused.json["code"], refused.headers["retry-after"]), (429, "rate_limited", "1"))
        self.assertEqual(refused.json["retry_after_seconds"], 1)
        # The key has used up its own share, wherever it comes from; others have theirs, and probes none.
        self.assertIn(429, [ask("10.0.0.2") for _ in range(50)])
        tenant = api.call("POST", "/api/v1/tenants", {"name": "other"}, x_admin_key="secret", x_forwarded_for="10.0.0.3")
        self.assertEqual(tenant.status, 201)
        self.assertEqual(api.call("GET", "/api/v1/usage", x_api_key=tenant.json["api_key"], x_forwarded_for="10.0.0.3").status, 200)
        self.assertEqual({api.call("GET", "/health", x_forwarded_for="10.0.0.1").status for _ in range(20)}, {200})

    def test_nobody_else_says_who_asks(self) -> None:
        api = Api(self, "--rate-limit", "1", "--rate-limit-burst", "20", "--log-level", "http=info")
        self.assertIn(429, [api.call("GET", "/api/v1/usage", x_forwarded_for=f"10.0.0.{i}").status for i in range(60)])
        self.assertNotIn("10.0.0.", api.stop())
        self.assertIn("--rate-limit", self.run_program("server", "--port", "0", "--rate-limit-burst", "5", code=1).stderr)
        self.assertIn("--trusted-proxies", self.run_program("server", "--port", "0", "--trusted-proxies", "proxy", code=1).stderr)


    def test_proxies_may_say_it_in_a_header_of_their_own(self) -> None:
        api = Api(self, "--trusted-proxies", "127.0.0.0/8", "--log-level", "http=info")
        connection = http.client.HTTPConnection("127.0.0.1", int(api.url.rsplit(":", 1)[1]), timeout=10)
        connection.putrequest("GET", "/api/v1/usage")
        for address in ("10.0.0.1", "10.0.0.2"):
            connection.putheader("X-Forwarded-For", address)
        connection.endheaders()
        self.assertEqual(connection.getresponse().status, 200)
        connection.close()
        self.assertRegex(api.stop(), r"path=/api/v1/usage .*remote=10\.0\.0\.2\b")


class Connections(Program):
    def open_socket(self, api: Api) -> socket.socket:
        connection = socket.create_connection(("127.0.0.1", int(api.url.rsplit(":", 1)[1])), 10)
        self.addCleanup(connection.close)
        connection.sendall(b"GET /ws HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                           b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")
        return connection

    def status(self, connection: socket.socket) -> int:
        return int(connection.recv(4096).split()[1])

    @tries("--max-websockets")
    def test_websockets(self) -> None:
        api = Api(self, "--max-websockets", "2")
        first, second = self.open_socket(api), self.open_socket(api)
        self.assertEqual((self.status(first), self.status(second)), (101, 101))
        third = self.open_socket(api)
        said = third.recv(4096).decode()
        self.assertTrue(said.startswith("HTTP/1.1 503 "), said)
        self.assertIn("too many WebSocket connections", said)
        first.close()
        statuses = []
        while 101 not in statuses:  # the server has noticed
            statuses.append(self.status(self.open_socket(api)))
        self.assertLessEqual(set(statuses), {101, 503})

    def test_a_thousand_of_them(self) -> None:
        api = Api(self)
        files, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, (files, most))
        if most < 4096:
            self.skipTest("the system does not allow so many connections")
        statuses = [self.status(self.open_socket(api)) for _ in range(1_026)]
        self.assertEqual((statuses.count(101), statuses[1_024:]), (1_024, [503, 503]))


class Bodies(Program):
    def send(self, api: Api, path: str, size: int, *, chunked: bool) -> tuple[int, int]:
        """The status, and how much the server let itself be sent before it came."""
        connection = http.client.HTTPConnection("127.0.0.1", int(api.url.rsplit(":", 1)[1]), timeout=60)
        connection.putrequest("POST", path)
        connection.putheader("Content-Type", "application/json")
        connection.putheader(*(("Transfer-Encoding", "chunked") if chunked else ("Content-Length", str(size))))
        connection.endheaders()
        sent, piece = 0, b"x" * 65536
        try:
            while sent < size:
                connection.send(b"10000\r\n" + piece + b"\r\n" if chunked else piece)
                sent += len(piece)
            if chunked:
                connection.send(b"0\r\n\r\n")
        except OSError:
            pass  # the server listens no longer
        answer = connection.getresponse()
        text = answer.read()
        connection.close()
        if answer.status == 413:
            self.assertEqual(json.loads(text)["code"], "payload_too_large")
        return answer.status, sent

    def test_they_are_refused_while_they_come(self) -> None:
        api = Api(self)
        program = api.deploy("stream S = T .emit(v: v)")
        for path, limit in (("/api/v1/pipelines", 16 * MIB), (f"/api/v1/pipelines/{program}/events", MIB), (f"/api/v1/pipelines/{program}/events-batch", 16 * MIB),
                            (f"/api/v1/pipelines/{program}/restore", 256 * MIB)):
            if limit < 256 * MIB:
                for chunked in (False, True):
                    status, _ = self.send(api, path, limit + 65536, chunked=chunked)
                    self.assertEqual(status, 413, (path, chunked))
            self.assertEqual(self.send(api, path, min(limit, 20 * MIB), chunked=True)[0], 400, path)


class Events(Program):
    def test_large_events_are_cut_however_they_come(self) -> None:
        """By the limits of docs/reference/limits.md."""
        api = Api(self, "--state-dir", "state")
        program = api.deploy("stream S = T .emit(last: f1030, first: f0, text: len(text), list: len(list))")
        fields = {f"f{i}": i for i in range(1_100)}
        wide = api.inject(program, "T", **fields)
        self.assertEqual((wide[0].get("first"), wide[0].get("last")), (0, None))
        (cut,) = api.inject(program, "T", text="x" * 300_000, list=[1] * 10_100)
        self.assertEqual((cut["text"], cut["list"]), (262_144, 10_000))
        refused = api.call("POST", f"/api/v1/pipelines/{program}/events-batch", {"events": [{"event_type": "T", "text": ["x" * 200_000] * 8}, {"event_type": "T", "f0": 1}]})
        self.assertEqual((refused.status, refused.json["accepted"], refused.json["rejected"]), (200, 1, 1), refused)


if __name__ == "__main__":
    main()
