"""Programs as a service: deployed, fed, watched, changed and removed over HTTP; the server is stopped and killed meanwhile.

usage: server_test.py PROGRAM"""
import json
import pathlib
import urllib.request

from api import Api
from options import tries
from program import Program, main
from waiting import wait_until

COUNTS = "stream Counts = T .window(3) .aggregate(n: count(), sum: sum(v)) .emit(n: n, sum: sum)\n"


class Server(Program):
    @tries("--state-dir")
    def test_goes_on_after_it_was_killed_and_after_it_was_stopped(self) -> None:
        api = Api(self, "--state-dir", "state")
        program = api.deploy(COUNTS)
        self.assertEqual(api.inject(program, "T", v=1), [])
        api.kill()
        api.start()
        self.assertEqual(api.inject(program, "T", v=2), [])
        api.stop()
        api.start()
        (counts,) = api.inject(program, "T", v=4)
        self.assertEqual((counts["event_type"], counts["fields"]["n"], counts["fields"]["sum"], counts["sum"]), ("Counts", 3, 7, 7))
        self.assertEqual(api.call("DELETE", f"/api/v1/pipelines/{program}").json, {"deleted": True})
        api.kill()
        api.start()
        self.assertEqual(api.call("GET", "/api/v1/pipelines").json["pipelines"], [])

    def test_a_reload_waits_for_the_events_that_the_version_before_had_taken(self) -> None:
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", "1h", "--log-level", "warn")
        rules = "stream V = T .where(v % 100000 == 99999) .emit(version: {})"
        api.deploy(rules.format(1))
        for first in range(0, 400_000, 20_000):
            events = [{"event_type": "T", "v": v} for v in range(first, first + 20_000)]
            self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events}).status, 200)
        api.kill()
        api.start(until="/ready")
        self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/reload", {"source": rules.format(2)}).status, 200)
        api.inject("rules", "T", v=499_999)
        results = api.call("GET", "/api/v1/overview/rules").json["program"]["results"]
        self.assertEqual([each["data"]["version"] for each in reversed(results)], [1, 1, 1, 1, 2])

    def test_many_events_at_once(self) -> None:
        api = Api(self)
        program = api.deploy(COUNTS)
        events = [{"event_type": "T", "fields": {"v": i}} for i in range(9)] + [{"fields": {}}, {"event_type": "T", "v": 5}]
        answer = api.call("POST", f"/api/v1/pipelines/{program}/events-batch", {"events": events})
        self.assertEqual((answer.status, answer.json["accepted"], answer.json["rejected"]), (200, 10, 1), answer)
        self.assertIn("event 10: ", answer.json["errors"][0])
        self.assertEqual([row["sum"] for row in answer.json["output_events"]], [3, 12, 21])

    def test_results_are_followed(self) -> None:
        api = Api(self)
        program = api.deploy("stream High = T .where(v > 10) .emit(v: v)")
        with urllib.request.urlopen(f"{api.url}/api/v1/pipelines/{program}/logs", timeout=10) as stream:
            self.assertEqual(stream.headers["content-type"], "text/event-stream")
            self.assertTrue(stream.readline().startswith(b":"))
            api.inject(program, "T", v=1)
            api.inject(program, "T", v=20)
            stream.readline()
            data = json.loads(stream.readline().removeprefix(b"data: "))
            self.assertEqual((data["event_type"], data["data"]), ("High", {"v": 20}))

    def test_another_version_keeps_the_state(self) -> None:
        api = Api(self, "--state-dir", "state")
        program = api.deploy(COUNTS)
        api.inject(program, "T", v=1)
        api.inject(program, "T", v=1)
        answer = api.call("POST", f"/api/v1/pipelines/{program}/reload", {"source": COUNTS + "stream All = T .emit(v: v)"})
        changes = [{"stream": "Counts", "state": "unchanged", "reasons": []}, {"stream": "All", "state": "new", "reasons": []}]
        self.assertEqual(answer.json, {"reloaded": True, "changes": changes, "state_lost": []})
        api.kill()
        api.start()
        self.assertEqual([row["event_type"] for row in api.inject(program, "T", v=1)], ["Counts", "All"])

    def test_another_version_has_other_sources(self) -> None:
        api = Api(self, "--state-dir", "state")
        source = 'connector Log = file(path: "{}")\nstream Sums = T.from(Log) .window(2) .aggregate(sum: sum(v)) .emit(sum: sum)'
        program = api.deploy(source.format("a.jsonl"))
        (files,) = pathlib.Path(self.folder.name, "state").glob("tenants/*/files")
        (files / "a.jsonl").write_text('{"event_type": "T", "v": 1}\n')
        (files / "b.jsonl").write_text('{"event_type": "T", "v": 10}\n{"event_type": "T", "v": 100}\n')
        wait_until(lambda: api.call("GET", f"/api/v1/pipelines/{program}/metrics").json["events_processed"] == 1)
        answer = api.call("POST", f"/api/v1/pipelines/{program}/reload", {"source": source.format("b.jsonl")})
        self.assertEqual(answer.json, {"reloaded": True, "changes": [{"stream": "Sums", "state": "unchanged", "reasons": []}], "state_lost": []})
        wait_until(lambda: api.call("GET", f"/api/v1/pipelines/{program}/metrics").json["events_processed"] == 3)
        self.assertEqual([row["sum"] for row in api.inject(program, "T", v=1000)], [1100])

    def test_the_state_is_taken_along(self) -> None:
        """From one program to another, and back to what it was."""
        api = Api(self, "--state-dir", "state")
        program = api.deploy(COUNTS)
        api.inject(program, "T", v=1)
        saved = api.call("POST", f"/api/v1/pipelines/{program}/checkpoint")
        self.assertEqual((saved.status, saved.json["pipeline_id"], saved.json["events_processed"]), (200, program, 1))
        api.inject(program, "T", v=1)
        other = api.deploy(COUNTS)
        for each in (program, other):
            restored = api.call("POST", f"/api/v1/pipelines/{each}/restore", {"checkpoint": saved.json["checkpoint"]})
            self.assertEqual(restored.json, {"pipeline_id": each, "restored": True, "events_restored": 1})
        api.kill()
        api.start()
        for each in (program, other):
            self.assertEqual(api.inject(each, "T", v=1), [])
            self.assertEqual([row["sum"] for row in api.inject(each, "T", v=1)], [3])
        answer = api.call("POST", f"/api/v1/pipelines/{program}/restore", {"checkpoint": {"state": "bm90aGluZw=="}})
        self.assertEqual((answer.status, answer.json["code"]), (400, "invalid_request"))
        self.assertEqual(api.inject(program, "T", v=5), [])

    def test_numbers_and_graph(self) -> None:
        api = Api(self)
        program = api.deploy("stream High = T .where(v > 10)\nstream Pairs = High as a -> High as b .within(1m) .emit(v: b.v)")
        for v in (1, 20, 30):
            api.inject(program, "T", v=v)
        numbers = api.call("GET", f"/api/v1/pipelines/{program}/metrics").json
        self.assertEqual(numbers["events_processed"], 3)
        graph = api.call("GET", f"/api/v1/pipelines/{program}/topology").json
        names = {node["id"]: node["name"] for node in graph["nodes"]}
        self.assertEqual([(names[edge["from"]], names[edge["to"]], edge["edge_type"]) for edge in graph["edges"]],
                         [("T", "High", "EventType"), ("High", "Pairs", "StreamOutput")])
        usage = api.call("GET", "/api/v1/usage").json
        self.assertEqual((usage["events_processed"], usage["active_pipelines"], usage["quota"]["max_pipelines"]), (3, 1, 1000))

    def test_mistakes_are_told_and_nothing_is_deployed(self) -> None:
        api = Api(self)
        answer = api.call("POST", "/api/v1/pipelines", {"name": "wrong", "source": "stream S = T .wher(v > 1)"})
        self.assertEqual((answer.status, answer.json["code"], answer.json["diagnostics"][0]["line"]), (400, "parse_error", 1))
        self.assertEqual(api.call("GET", "/api/v1/pipelines").json["total"], 0)
        for body in (b"{", b"[]", {"name": "x"}, {"name": 1, "source": ""}):
            self.assertEqual(api.call("POST", "/api/v1/pipelines", body).status, 400, body)

    def test_bodies_that_go_deep(self) -> None:
        """Ten thousands of lists in lists: read, refused, and the server goes on."""
        api = Api(self)
        program = api.deploy(COUNTS)
        deep = b"[" * 300_000 + b"]" * 300_000
        for path, member in ((f"/api/v1/pipelines/{program}/restore", b"checkpoint"), (f"/api/v1/pipelines/{program}/events", b"event_type"), ("/api/v1/pipelines", b"name"),
                             ("/auth/login", b"username")):
            with self.subTest(path):
                self.assertEqual(api.call("POST", path, b'{"%s": %s}' % (member, deep)).status, 400)
        self.assertEqual(api.call("POST", f"/api/v1/pipelines/{program}/events-batch", b'{"events": %s}' % deep).json["rejected"], 1)
        self.assertEqual(api.inject(program, "T", v=1), [])

    @tries("--api-key")
    def test_keys(self) -> None:
        api = Api(self, key="secret")
        program = api.deploy(COUNTS)
        self.assertEqual(api.call("GET", f"/api/v1/pipelines/{program}", x_api_key="wrong").json["code"], "invalid_api_key")
        self.assertEqual(api.call("GET", "/health", x_api_key="").json["status"], "healthy")
        done = self.run_program("server", "--bind", "0.0.0.0", code=1)
        self.assertIn("--api-key", done.stderr)


if __name__ == "__main__":
    main()
