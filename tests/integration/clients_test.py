"""What clients of earlier releases rely on: paths, headers, members of answers and messages, exactly as those send and read them.

usage: clients_test.py PROGRAM"""
import http.client
import json
import re
import urllib.parse
from collections.abc import Iterator
from typing import Any

from api import Answer, Api
from program import Program, main
from reference import ask
from socket_api_test import Talk

ALL = "stream All = T .emit(v: v)"
UUID = r"^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$"
MIB = 1 << 20


class Clients(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, key="secret")

    def ask(self, method: str, path: str, body: Any = None, status: int = 200, **headers: str) -> Any:
        answer = self.api.call(method, "/api/v1" + path, body, **headers)
        self.assertEqual(answer.status, status, answer)
        return answer.json

    def refused(self, status: int, code: str, answer: Answer) -> str:
        """Why."""
        self.assertEqual((answer.status, answer.json["code"]), (status, code), answer)
        return str(answer.json["error"])

    def test_programs(self) -> None:
        made = self.ask("POST", "/pipelines", {"name": "rules", "source": ALL}, 201)
        self.assertEqual(made, {"id": made["id"], "name": "rules", "status": "running"})
        self.assertRegex(made["id"], UUID)
        path = f"/pipelines/{made['id']}"
        one = self.ask("GET", path)
        self.assertEqual(one, made | {"source": ALL, "uptime_secs": one["uptime_secs"], "scope_level": "own", "read_only": False})
        self.assertIsInstance(one["uptime_secs"], int)
        listed = self.ask("GET", "/pipelines")
        self.assertEqual((listed["total"], listed["pagination"]), (1, {"total": 1, "limit": 50, "offset": 0, "has_more": False}))
        self.assertEqual([each["id"] for each in listed["pipelines"]], [made["id"]])

        event = {"event_type": "T", "fields": {"v": 5}}
        given = self.ask("POST", path + "/events", event)
        # Some clients read the fields by themselves, others beside the type: both are there, from either route.
        result = {"event_type": "All", "timestamp": given["output_events"][0]["timestamp"], "fields": {"v": 5}, "v": 5}
        self.assertEqual(given, {"accepted": True, "output_events": [result]})
        batch = self.ask("POST", path + "/events-batch", {"events": [event, event]})
        self.assertEqual((batch["accepted"], [each["v"] for each in batch["output_events"]]), (2, [5, 5]))
        self.assertIsInstance(batch["processing_time_us"], int)

        saved = self.ask("POST", path + "/checkpoint")
        self.assertEqual((saved["pipeline_id"], saved["events_processed"]), (made["id"], 3))
        self.assertEqual(self.ask("POST", path + "/restore", {"checkpoint": saved["checkpoint"]}), {"pipeline_id": made["id"], "restored": True, "events_restored": 3})
        self.assertEqual(self.ask("GET", path + "/metrics"), {"pipeline_id": made["id"], "events_processed": 3, "output_events_emitted": 3})
        self.assertEqual(self.ask("POST", path + "/reload", {"source": ALL}),
                         {"reloaded": True, "changes": [{"stream": "All", "state": "unchanged", "reasons": []}], "state_lost": []})
        usage = self.ask("GET", "/usage")
        self.assertEqual((usage["events_processed"], usage["output_events_emitted"], usage["active_pipelines"]), (3, 3, 1))
        self.assertLessEqual({"max_pipelines", "max_events_per_second", "max_streams_per_pipeline"}, set(usage["quota"]))
        self.assertRegex(usage["tenant_id"], UUID)
        self.assertEqual(self.ask("DELETE", path), {"deleted": True})
        for method, rest, body in (("GET", "", None), ("POST", "/events", event), ("POST", "/events-batch", {"events": [event]}), ("GET", "/metrics", None), ("GET", "/logs", None)):
            self.assertIn(made["id"], self.refused(404, "pipeline_not_found", self.api.call(method, "/api/v1" + path + rest, body)))

    def test_results_have_the_type_and_the_values_that_the_program_says(self) -> None:
        program = self.api.deploy('stream S = T .emit(event_type: "Alarm", whole: v, half: v / 2.0, span: 5s, list: [1, 2])')
        (row,) = self.api.inject(program, "T", v=1 << 40)
        self.assertEqual((row["event_type"], row["whole"], row["half"], row["span"], row["list"]), ("Alarm", 1 << 40, float(1 << 39), 5_000_000_000, [1, 2]))

    def test_results_are_followed(self) -> None:
        program = self.api.deploy(ALL)
        connection = http.client.HTTPConnection(urllib.parse.urlsplit(self.api.url).netloc, timeout=20)
        self.addCleanup(connection.close)
        connection.request("GET", f"/api/v1/pipelines/{program}/logs", headers={"x-api-key": "secret"})
        stream = connection.getresponse()
        self.assertEqual((stream.status, stream.headers.get_content_type()), (200, "text/event-stream"))
        self.assertTrue(stream.readline().startswith(b":"))
        self.api.inject(program, "T", v=5)
        line = stream.readline()
        while not line.startswith(b"data: "):
            line = stream.readline()
        data = json.loads(line.removeprefix(b"data: "))
        self.assertEqual(data, {"event_type": "All", "timestamp": data["timestamp"], "data": {"v": 5}})
        self.assertRegex(data["timestamp"], r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d")

    def test_tenants(self) -> None:
        made = self.ask("POST", "/tenants", {"name": "Plant", "quota_tier": "free"}, 201, x_admin_key="secret")
        self.assertLessEqual({"id", "name", "api_key", "quota"}, set(made))
        self.assertEqual(self.ask("GET", "/usage", x_api_key=made["api_key"])["tenant_id"], made["id"])
        listed = self.ask("GET", "/tenants", x_admin_key="secret")
        self.assertEqual([each["name"] for each in listed["tenants"]], ["default", "Plant"])
        self.assertEqual((listed["total"], listed["pagination"]["has_more"]), (2, False))
        self.assertNotIn(made["api_key"], json.dumps(listed))
        one = self.ask("GET", f"/tenants/{made['id']}", x_admin_key="secret")
        self.assertEqual((one["usage"], one["pipeline_count"]), ({"events_processed": 0, "output_events_emitted": 0, "active_pipelines": 0}, 0))
        self.assertEqual(self.ask("DELETE", f"/tenants/{made['id']}", x_admin_key="secret"), {"deleted": True})
        self.refused(404, "tenant_not_found", self.api.call("GET", f"/api/v1/tenants/{made['id']}", x_admin_key="secret"))
        self.refused(401, "invalid_api_key", self.api.call("GET", "/api/v1/usage", x_api_key=made["api_key"]))

    def test_probes(self) -> None:
        health = self.api.call("GET", "/health", x_api_key="")
        self.assertEqual((health.status, health.json["status"]), (200, "healthy"))
        self.assertIsInstance(health.json["uptime_seconds"], int)
        self.assertRegex(health.json["version"], r"^\d+\.\d+\.\d+")
        self.api.inject(self.api.deploy(ALL), "T", v=1)
        ready = self.api.call("GET", "/ready", x_api_key="")
        self.assertEqual((ready.status, ready.json), (200, {"status": "ready", "engine_loaded": True, "streams_count": 1, "events_processed": 1, "output_events_emitted": 1}))

    def test_refusals(self) -> None:
        api, path = self.api, "/api/v1/pipelines"
        for key, words in (("", "Missing X-API-Key header"), ("wrong", "Invalid API key")):
            for route in (path, path + "/x/logs"):
                self.assertEqual(self.refused(401, "invalid_api_key", api.call("GET", route, x_api_key=key)), words)
        self.assertEqual(self.refused(401, "invalid_admin_key", api.call("GET", "/api/v1/tenants")), "Missing X-Admin-Key header")
        self.refused(401, "invalid_admin_key", api.call("GET", "/api/v1/tenants", x_admin_key="wrong"))
        self.assertEqual(self.refused(403, "admin_disabled", Api(self).call("GET", "/api/v1/tenants")), "Admin API is disabled (no --api-key configured)")
        self.assertTrue(self.refused(400, "parse_error", api.call("POST", path, {"name": "x", "source": "stream"})).startswith("parse error: "))
        for body in (b"{", b"", {"name": "x"}, {"name": "x", "source": 5}):
            self.assertTrue(self.refused(400, "invalid_request", api.call("POST", path, body)).startswith("Invalid request body: "))
        self.assertEqual(self.refused(400, "invalid_limit", api.call("GET", path + "?limit=1001")), "limit must not exceed 1000")
        self.refused(400, "invalid_limit", api.call("GET", path + "?offset=x"))
        self.refused(405, "method_not_allowed", api.call("PUT", path))
        self.refused(404, "not_found", api.call("GET", "/api/v2/pipelines"))

    def test_limits_of_a_tenant(self) -> None:
        tenant = self.ask("POST", "/tenants", {"name": "Small", "quota_tier": "free"}, 201, x_admin_key="secret")
        key, quota = {"x_api_key": tenant["api_key"]}, tenant["quota"]
        streams = "\n".join(f"stream S{number} = T" for number in range(quota["max_streams_per_pipeline"] + 1))
        self.refused(429, "quota_exceeded", self.api.call("POST", "/api/v1/pipelines", {"name": "wide", "source": streams}, **key))
        programs = [self.api.deploy(ALL, **key) for _ in range(quota["max_pipelines"])]
        self.refused(429, "quota_exceeded", self.api.call("POST", "/api/v1/pipelines", {"name": "more", "source": ALL}, **key))
        events = {"events": [{"event_type": "T", "fields": {}}] * (2 * quota["max_events_per_second"])}
        answers = [self.api.call("POST", f"/api/v1/pipelines/{programs[0]}/events-batch", events, **key) for _ in range(2)]
        self.refused(429, "rate_limited", answers[-1])
        self.assertGreaterEqual(int(answers[-1].headers["retry-after"]), 1)

    def test_lists_come_by_pages_in_a_fixed_order(self) -> None:
        programs = [self.api.deploy(ALL, f"rules {number}") for number in range(5)]
        pages = [self.ask("GET", f"/pipelines?limit=2&offset={offset}") for offset in (0, 2, 4)]
        self.assertEqual([each["id"] for page in pages for each in page["pipelines"]], programs)
        self.assertEqual([page["pagination"] for page in pages], [{"total": 5, "limit": 2, "offset": offset, "has_more": offset < 4} for offset in (0, 2, 4)])
        last = self.ask("GET", f"/pipelines?limit=2&offset={2**65}")
        self.assertEqual((last["pipelines"], last["pagination"]["has_more"]), ([], False))

    def test_bodies(self) -> None:
        """Of any kind that HTTP has, up to the limit of the route."""
        program = self.api.deploy("stream S = T")
        event = json.dumps({"event_type": "T", "fields": {"text": "x" * 1000}}).encode()
        headers = {"x-api-key": "secret", "content-type": "application/json"}

        def send(path: str, parts: Iterator[bytes]) -> tuple[int, Any]:
            connection = http.client.HTTPConnection(urllib.parse.urlsplit(self.api.url).netloc, timeout=60)
            try:
                connection.request("POST", f"/api/v1/pipelines/{program}/{path}", parts, headers | {"Transfer-Encoding": "chunked"}, encode_chunked=True)
                answer = connection.getresponse()
                return answer.status, json.loads(answer.read())
            finally:
                connection.close()

        self.assertEqual(send("events", iter([event[:10], event[10:]])), (200, {"accepted": True, "output_events": []}))
        self.assertEqual(self.refused(413, "payload_too_large", self.api.call("POST", f"/api/v1/pipelines/{program}/events", event + b" " * MIB)), "the request body exceeds the limit of 1 MiB. Hint: send less data per request")
        events = b'{"events": [' + b", ".join([event] * 4000) + b"]}"
        self.assertGreater(len(events), 3 * MIB)
        self.assertEqual(send("events-batch", (events[at:at + MIB] for at in range(0, len(events), MIB)))[1]["accepted"], 4000)
        self.refused(413, "payload_too_large", self.api.call("POST", f"/api/v1/pipelines/{program}/events-batch", events + b" " * (13 * MIB)))

    def test_pages_of_this_machine(self) -> None:
        console = "http://localhost:5173"
        asked = {"Origin": console, "Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "content-type,x-api-key"}
        answer = ask(self.api.url, "OPTIONS", "/api/v1/pipelines", headers=asked)
        allowed = {name.lower(): value for name, value in re.findall(r"^(Access-Control-[\w-]+): (.*)$", answer.headers, re.MULTILINE)}
        self.assertEqual((answer.status, allowed["access-control-allow-origin"]), (204, console))
        self.assertLessEqual({"GET", "POST"}, set(allowed["access-control-allow-methods"].split(", ")))
        self.assertLessEqual({"content-type", "x-api-key", "authorization"}, set(allowed["access-control-allow-headers"].split(", ")))
        self.assertEqual(self.api.call("GET", "/api/v1/pipelines", Origin=console).headers["access-control-allow-origin"], console)

    def test_an_editor_and_a_console_talk_over_one_socket(self) -> None:
        """The editor shows no key, as it has started the server itself."""
        self.path("rules.vpl", 'stream High = T .where(v > 10) .alert(message: "too high", severity: "high") .emit(v: v)')
        talk = Talk(self, Api(self))
        talk.say("load_file", path="rules.vpl")
        self.assertEqual(talk.hear("load_result"), {"type": "load_result", "success": True, "streams_loaded": 1, "error": None})
        talk.say("inject_event", event_type="T", data={"v": 20})
        heard = {message["type"]: message for message in (json.loads(talk.socket.recv()) for _ in range(3))}
        self.assertEqual(heard["event_injected"], {"type": "event_injected", "event_type": "T", "success": True})
        self.assertEqual((heard["output_event"]["event_type"], heard["output_event"]["data"]), ("High", {"v": 20}))
        self.assertLessEqual({"id", "alert_type", "severity", "message", "timestamp", "data", "title", "source"}, set(heard["alert"]))
        self.assertEqual(heard["alert"]["severity"], "high")
        talk.say("get_metrics")
        metrics = talk.hear("metrics")
        self.assertLessEqual({"events_processed", "output_events_emitted", "alerts_generated", "active_streams", "uptime", "memory_usage", "cpu_usage"}, set(metrics))
        self.assertLessEqual({"events_processed", "events_emitted", "errors", "active_streams", "uptime_secs", "throughput_eps", "avg_latency_ms"}, set(metrics["data"]))
        self.assertEqual((metrics["events_processed"], metrics["output_events_emitted"], metrics["alerts_generated"]), (1, 1, 1))
        talk.say("get_streams")
        streams = talk.hear("streams")
        self.assertLessEqual({"name", "source", "operations", "events_per_second", "status"}, set(streams["data"][0]))
        self.assertEqual([(each["name"], each["event_count"]) for each in streams["streams"]], [("High", 1)])
        self.assertIn("id", streams["streams"][0])
        for kind in ("subscribe", "unsubscribe"):
            talk.say(kind, topics=["alerts"])
            self.assertEqual(talk.hear(kind + "d")["topics"], ["alerts"])
        talk.say("ping")
        self.assertIn("ping", talk.hear("error")["message"])


if __name__ == "__main__":
    main()
