"""No program takes the memory of `varpulis server` from the others.   usage: server_memory_test.py PROGRAM"""
import itertools
import socket

from api import Api
from crowded import COUNT, KEY, Crowded, Tenant
from options import tries
from program import assert_names, main
from small_machine import MB, SmallMemory

# It keeps the text of each event for a day.
HOARD = "stream Hoard = T as a -> Never where k == a.k as b .within(1d) .emit(text: a.text)"
# Each event makes arrays of 10 million numbers, more of them than fit.
GLUTTON = "stream Glutton = T .emit(" + ", ".join(f"a{i}: range(v + {i}, 9999000)" for i in range(12)) + ")"


class Memory(Crowded):
    keys = itertools.count()

    def feed(self, tenant: Tenant, megabytes: int, program: str = "") -> str:
        """Empty: it has taken all. Otherwise why not."""
        for _ in range(megabytes // 2):
            answer = tenant.send([{"k": (key := next(self.keys)), "text": f"{key:020000}"} for _ in range(105)], program)
            if answer.status != 200:
                return str(answer.json["error"])
        return ""

    def test_a_greedy_program_in_a_cgroup_of_600_mb(self) -> None:
        memory = SmallMemory(self, 600)
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", "1s", key=KEY)
        greedy, other = Tenant(api, "greedy", HOARD), Tenant(api, "other", COUNT)
        self.assertEqual((other.count(), self.metrics(api)["varpulis_memory_limit_bytes"]), (1, 600 * MB))
        self.check_alerts({}, self.metrics(api), "Memory", set())
        reason = r".* 1\d\d MB.* 100 MB.*--max-program-memory.*Hoard"
        self.assertRegex(self.feed(greedy, 900), reason)
        self.assertRegex(greedy.status(), reason)
        self.log_says(api, "ERROR programs: pipeline greedy has stopped: " + reason)
        self.until(lambda: self.metrics(api)["varpulis_memory_used_bytes"] < 100 * MB)
        self.check_alerts({}, self.metrics(api), "Memory", {"MemoryStoppedProgram"})
        self.assertEqual((other.count(), api.call("GET", "/ready").status), (2, 200))
        api.kill()
        api.start()
        self.assertEqual((other.count(), memory.kills()), (3, 0))
        # A version that keeps less takes over.
        self.assertEqual(greedy.call("POST", "/reload", {"source": "stream Hoard = T .where(k < 0) .emit(k: k)"}).status, 200)
        self.assertEqual((greedy.status(), self.metrics(api)["varpulis_memory_stopped_programs"]), ("running", 0))

    def test_a_start_leaves_out_what_does_not_fit(self) -> None:
        memory = SmallMemory(self, 2000)
        api = Api(self, "--state-dir", "state", key=KEY)
        large, other = Tenant(api, "large", HOARD), Tenant(api, "other", COUNT)
        self.assertEqual((self.feed(large, 160), other.count()), ("", 1))
        api.stop()
        memory.limit(200)
        api.start()
        self.assertRegex(large.status(), r"^error: .*\d MB")
        self.assertRegex(large.cause()["code"], "_memory_limit$")
        self.log_says(api, "large has stopped: the pipeline's state needs")
        self.assertEqual((other.count(), memory.kills()), (2, 0))
        api.stop()
        memory.limit(2000)
        api.start()
        self.assertLess(self.metrics(api)["varpulis_memory_used_bytes"], 250 * MB)  # the state, and not its checkpoint too
        self.assertEqual(len(large.call("POST", "/events", {"event_type": "Never", "k": next(self.keys) - 1}).json["output_events"]), 1)

    def test_a_program_that_takes_all_in_one_step_does_so_once(self) -> None:
        memory = SmallMemory(self, 600)
        api = Api(self, "--state-dir", "state", key=KEY)
        glutton, other = Tenant(api, "glutton", GLUTTON), Tenant(api, "other", COUNT)
        self.assertEqual(other.count(), 1)
        with self.assertRaises(OSError):
            glutton.send([{"v": 1}])
        api.kill()
        for seen in (2, 3):
            api.start()
            self.assertEqual(glutton.cause(), {"code": "out_of_memory", "limit_bytes": 600 * MB})
            self.assertEqual((other.count(), memory.kills()), (seen, 1))
            api.stop()
        api.start()
        self.assertEqual(glutton.call("POST", "/reload", {"source": COUNT}).status, 200)
        self.assertEqual(glutton.count(), 2)

    @tries("--max-program-memory")
    def test_the_limit_of_a_program(self) -> None:
        api = Api(self, "--max-program-memory", "8", key=KEY)
        greedy = Tenant(api, "greedy", HOARD)
        assert_names(self.feed(greedy, 100), " 8 MB", "--max-program-memory")
        self.assertEqual(greedy.cause(), {"code": "pipeline_memory_limit", "limit_bytes": 8 * MB})

    def test_partitions_evict_before_the_limit(self) -> None:
        api = Api(self, "--max-program-memory", "64", key=KEY)
        pipeline = {"name": "rules", "source": "stream New = T .distinct(id) .where(id == 0) .emit(id: id)", "partitions": 8}
        self.assertEqual(api.call("POST", "/api/v1/pipelines", pipeline).status, 201)
        self.assertEqual(len(api.inject("rules", "T", id=0)), 1)
        for first in range(1, 200_000, 5000):  # at 148 bytes per key, more than the budget of 16 MB
            events = [{"event_type": "T", "fields": {"id": f"{key:036}"}} for key in range(first, first + 5000)]
            self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events}).status, 200)
        self.assertEqual(len(api.inject("rules", "T", id=0)), 1, "the oldest key was evicted")

    @tries("--max-tenant-memory")
    def test_a_tenant_loses_its_largest_program(self) -> None:
        api = Api(self, "--max-tenant-memory", "40", key=KEY)
        tenant, other = Tenant(api, "one", HOARD), Tenant(api, "other", HOARD)
        second = api.deploy(HOARD, "second", x_api_key=tenant.key)
        self.assertEqual((self.feed(other, 34), self.feed(tenant, 32), self.feed(tenant, 24, second)), ("", "", ""))
        self.until(lambda: tenant.cause() == {"code": "tenant_memory_limit", "limit_bytes": 40 * MB}, 5)
        self.assertEqual((tenant.status(second), other.status()), ("running", "running"))

    @tries("--max-memory")
    def test_the_server_loses_the_largest_program_of_the_tenant_that_has_most(self) -> None:
        api = Api(self, "--max-memory", "300", "--max-tenant-memory", "1000", "--max-program-memory", "1000", key=KEY)
        large, small = Tenant(api, "large", HOARD), Tenant(api, "small", HOARD)
        self.assertEqual((self.feed(large, 130), self.feed(small, 90)), ("", ""))
        self.until(lambda: large.cause() == {"code": "server_memory_limit", "limit_bytes": 300 * MB}, 5)
        self.assertEqual(small.status(), "running")

    def test_bodies_under_way_are_limited(self) -> None:
        api = Api(self, "--max-memory", "320", key=KEY)
        tenant, other = Tenant(api, "one", COUNT), Tenant(api, "other", COUNT)

        def announce(who: Tenant, path: str, megabytes: int) -> int:
            connection = socket.create_connection(("127.0.0.1", int(api.url.rsplit(":", 1)[1])), 60)
            self.addCleanup(connection.close)
            connection.sendall(f"POST /api/v1/pipelines/{who.program}/{path} HTTP/1.1\r\nHost: 127.0.0.1\r\nx-api-key: {who.key}\r\n"
                               f"Expect: 100-continue\r\nContent-Length: {megabytes * MB}\r\n\r\n".encode())
            return int(connection.recv(4096).split()[1])

        self.assertEqual(announce(tenant, "restore", 21), 413)
        self.assertEqual([announce(tenant, "events-batch", 4) for _ in range(3)], [100, 100, 429])
        self.assertEqual((announce(other, "events-batch", 4), tenant.count()), (100, 1))


if __name__ == "__main__":
    main()
