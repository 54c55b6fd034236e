"""No client of `varpulis server` shuts out the others by its connections.   usage: server_connections_test.py PROGRAM"""
import json
import resource
import socket

from api import Api
from crowded import COUNT, KEY, Crowded, Tenant
from options import tries
from program import assert_names, main
from server_end_test import SLOW


class Connections(Crowded):
    def connect(self, api: Api, request: str = "") -> socket.socket:
        connection = socket.create_connection(("127.0.0.1", int(api.url.rsplit(":", 1)[1])), 60)
        self.addCleanup(connection.close)
        connection.sendall(request.encode())
        return connection

    def hold(self, tenant: Tenant, key: str = "", address: str = "") -> int:
        """Asks for a stream of results, which keeps its connection. Gives the status."""
        behind_proxy = f"X-Forwarded-For: {address}\r\n" if address else ""
        request = f"GET /api/v1/pipelines/{tenant.program}/logs HTTP/1.1\r\nHost: 127.0.0.1\r\nx-api-key: {key or tenant.key}\r\n{behind_proxy}\r\n"
        self.last = self.connect(tenant.api, request)
        self.answer = self.last.recv(4096).decode()
        return int(self.answer.split()[1])

    def check_reserve(self, api: Api) -> None:
        for path in ("/health", "/ready", "/api/v1/tenants"):
            self.assertEqual(api.call("GET", path, x_admin_key=KEY).status, 200, path)
        self.assertIn("varpulis_connections_busy", self.metrics(api))

    def test_ten_thousand_of_one_key_to_a_program_that_does_not_answer(self) -> None:
        files, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        if most < 11_000:
            self.skipTest(f"a process may open {most} files here, too few for 10,000 connections")
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, (files, most))
        api = Api(self, key=KEY)
        slow = Tenant(api, "slow", SLOW)
        other = Tenant(api, "other", COUNT)
        before = self.metrics(api)
        self.check_alerts(before, before, "Connections", set())
        body = json.dumps({"event_type": "T", "fields": {"v": 1}})
        request = f"POST /api/v1/pipelines/{slow.program}/events HTTP/1.1\r\nHost: 127.0.0.1\r\nx-api-key: {slow.key}\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        connections = [self.connect(api, request) for _ in range(10_000)]

        refused = connections[-1].recv(4096).decode()
        self.assertRegex(refused, r"(?s)^HTTP/1.1 429 .*Retry-After: 1\r.*Connection: close\r.*key.* \d+ .*too_many_connections")
        self.check_reserve(api)
        self.assertEqual([other.count(), other.count()], [1, 2])
        share = before["varpulis_connections_limit"] // 4
        self.until(lambda: self.metrics(api)['varpulis_connections_refused_total{limit="key"}'] == 10_000 - share)
        self.check_alerts(before, self.metrics(api), "Connections", {"ConnectionsRefused"})
        self.log_says(api, rf"WARN server: rejected \d+ connections, most recently from 127.0.0.1 \(tenant {slow.id}\): this API key")

    @tries("--max-connections-per-key")
    def test_more_keys_give_a_tenant_twice_as_many_at_most(self) -> None:
        api = Api(self, "--max-connections-per-key", "2", key=KEY)
        tenant, other = Tenant(api, "one", COUNT), Tenant(api, "other", COUNT)
        second, third = (api.call("POST", f"/api/v1/orgs/{tenant.id}/api-keys", {"name": name, "scopes": "*"}, x_api_key=tenant.key).json["api_key"] for name in "ab")
        self.assertEqual([self.hold(tenant) for _ in range(3)], [200, 200, 429])
        self.assertEqual([self.hold(tenant, second) for _ in range(2)], [200, 200])
        held = self.last
        self.assertEqual(self.hold(tenant, third), 429)
        assert_names(self.answer, "too_many_connections", "tenant", " 4 ")
        self.assertEqual(other.count(), 1)
        held.close()
        self.until(lambda: self.hold(tenant, third) == 200)

    @tries("--max-connections-per-address")
    def test_an_address_has_its_share(self) -> None:
        api = Api(self, "--max-connections-per-address", "2", "--trusted-proxies", "127.0.0.0/8", key=KEY)
        one, other = Tenant(api, "one", COUNT), Tenant(api, "other", COUNT)
        self.assertEqual([self.hold(each, address="10.0.0.1") for each in (one, other, one)], [200, 200, 429])
        assert_names(self.answer, "too_many_connections", "address", " 2 ")
        self.assertEqual(self.hold(one, address="10.0.0.2"), 200)

    @tries("--max-connections")
    def test_all_tenants_together_leave_a_reserve(self) -> None:
        api = Api(self, "--max-connections", "32", "--max-connections-per-key", "32", "--max-connections-per-address", "32", key=KEY)
        tenant = Tenant(api, "one", COUNT)
        self.assertEqual([self.hold(tenant) for _ in range(30)], [200] * 28 + [503] * 2)
        self.assertIn("--max-connections", self.answer)
        self.check_reserve(api)
        self.assertIn("ulimit -Hn", self.run_program("server", "--port", "0", "--max-connections", "100000000", code=1).stderr
                      if resource.getrlimit(resource.RLIMIT_NOFILE)[1] < 200_000_000 else "ulimit -Hn")

    def test_connections_that_say_nothing_make_room(self) -> None:
        api = Api(self, "--max-connections", "32", key=KEY)
        tenant = Tenant(api, "one", COUNT)
        self.assertEqual(self.hold(tenant), 200)
        stream = self.last
        for beginning in ("", "GET /hea", "GET /health HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 9\r\n\r\n"):
            for _ in range(150):
                self.connect(api, beginning)
            self.check_reserve(api)
            tenant.count()
            told = b""
            while b'"v": 1' not in told:
                told += (more := stream.recv(4096))
                self.assertTrue(more)
        self.assertGreater(self.metrics(api)["varpulis_connections_displaced_total"], 400)


if __name__ == "__main__":
    main()
