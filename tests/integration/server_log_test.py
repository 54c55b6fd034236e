"""What `varpulis server` tells those who look after it: its log, and what a collector of OpenTelemetry gets.   usage: server_log_test.py PROGRAM"""
import json
import pathlib
import sys
from typing import Any

from api import Api
from options import tries
from program import Program, main

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "telemetry"))
from collector_test import Collector
from waiting import wait_until

TRACE, PARENT = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"


class Log(Program):
    @tries("--log-level", "--log-format")
    def test_one_line_of_json_for_each_request(self) -> None:
        api = Api(self, "--log-format", "json", "--log-level", "warn,http=info", key="secret")
        asked = [("GET", "/api/v1/pipelines?token=hidden", "mine.1", 200), ("GET", "/nowhere", "mine.2", 404), ("POST", "/api/v1/pipelines", "mine.3", 400)]
        for method, path, name, status in asked:
            answer = api.call(method, path, b"{" if method == "POST" else None, x_request_id=name)
            self.assertEqual((answer.status, answer.headers["x-request-id"]), (status, name))
        unnamed = api.call("GET", "/api/v1/usage", x_api_key="wrong")
        self.assertEqual(unnamed.json["request_id"], unnamed.headers["x-request-id"])
        traced = api.call("GET", "/api/v1/usage", traceparent=f"00-{TRACE}-{PARENT}-01")
        self.assertEqual(traced.headers["x-request-id"], TRACE)
        # A name that would break headers or lines is not taken over.
        self.assertNotIn(" ", api.call("GET", "/api/v1/usage", x_request_id="a b").headers["x-request-id"])
        said = api.stop()
        self.assertNotIn("hidden", said)
        lines = [json.loads(line) for line in said.splitlines()]
        self.assertEqual({line["level"] for line in lines}, {"info"})
        by_id = {line["request_id"]: line for line in lines}
        self.assertEqual(len(by_id), len(lines))
        for method, path, name, status in asked:
            line = by_id[name]
            self.assertEqual((line["target"], line["method"], line["path"], line["status"], line["remote"]), ("http", method, path.split("?")[0], status, "127.0.0.1"))
            self.assertGreaterEqual(line["latency_ms"], 0)
            self.assertRegex(line["timestamp"], r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$")
        self.assertEqual(by_id[unnamed.json["request_id"]]["status"], 401)
        self.assertEqual(by_id[TRACE]["status"], 200)

    def test_requests_are_not_in_it_unless_somebody_asks(self) -> None:
        api = Api(self)
        api.call("GET", "/api/v1/usage")
        said = api.stop()
        self.assertRegex(said, r"(?m)^\S+Z INFO server: stopping: ")
        self.assertNotIn("/api/v1/usage", said)
        api = Api(self, "--log-level", "error")
        self.assertEqual(api.stop(), "")
        self.assertIn("--log-level", self.run_program("server", "--port", "0", "--log-level", "loud", code=1).stderr)

    def test_the_life_of_the_server_and_its_programs(self) -> None:
        api = Api(self, "--state-dir", "state", "--log-format", "json", key="secret")
        program = api.deploy("stream S = T .emit(v: v)")
        api.inject(program, "T", v=1)
        self.assertEqual(api.call("POST", f"/api/v1/pipelines/{program}/reload", {"source": "stream Other = T .emit(w: v)"}).status, 200)
        self.assertEqual(api.call("POST", f"/api/v1/pipelines/{program}/reload", {"source": "stream"}).status, 400)
        said = api.stop()
        api.start()
        for v in (2, 3):
            api.inject(program, "T", v=v)
        api.kill()
        api.start()
        self.assertEqual(api.call("DELETE", f"/api/v1/pipelines/{program}").status, 200)
        lines = [json.loads(line) for line in (said + api.stop()).splitlines()]
        self.assertEqual({line["pipeline_id"] for line in lines if line["target"] == "programs"}, {program})
        self.assertEqual([line["message"] for line in lines if line["target"] == "programs"],
                         ["rules was deployed", "rules was reloaded", "rules has recovered: 1 events from its checkpoint, 2 from the journal", "rules was removed"])
        self.assertRegex("\n".join(line["message"] for line in lines if line["target"] == "server"),
                         r"^varpulis \S+ is starting\nstarted: 0 pipelines running.*\nstopping.*\nstopped\nvarpulis \S+ is starting\nstarted: 1 pipelines running.*\nstopping.*\nstopped$")

    def test_a_program_that_stops_is_told(self) -> None:
        api = Api(self, "--state-dir", "state")
        program = api.deploy("stream S = T .emit(v: v)")
        (folder,) = pathlib.Path(self.folder.name, "state/programs").iterdir()
        api.kill()
        (folder / "given-up").write_text("what is this\n")
        api.start()
        self.assertIn("error", api.call("GET", f"/api/v1/pipelines/{program}").json["status"] + "error")
        self.assertRegex(api.stop(), r"WARN server: pipeline rules \(.*\) is not running: .*cannot read .*given-up")


class OpenTelemetry(Program):
    @tries("--otel-endpoint")
    def test_a_collector_gets_traces_metrics_and_the_log(self) -> None:
        collector = Collector()
        self.addCleanup(collector.server_close)
        self.addCleanup(collector.shutdown)
        api = Api(self, "--otel-endpoint", f"http://127.0.0.1:{collector.server_port}", "--log-level", "info",
                  variables={"OTEL_SERVICE_NAME": "plant", "OTEL_METRIC_EXPORT_INTERVAL": "100"})
        program = api.deploy("stream High = T .where(v > 10) .emit(v: v)")
        answer = api.call("POST", f"/api/v1/pipelines/{program}/events", {"event_type": "T", "fields": {"v": 20}}, traceparent=f"00-{TRACE}-{PARENT}-01")

        def metrics() -> dict[str, Any]:
            return {metric["name"]: metric for metric in collector.inside("/v1/metrics", "resourceMetrics", "scopeMetrics", "metrics")}

        wait_until(lambda: "varpulis_output_events_total" in metrics())
        api.stop()
        self.assertEqual(collector.wrong, [])
        spans = collector.inside("/v1/traces", "resourceSpans", "scopeSpans", "spans")
        (span,) = [span for span in spans if span["traceId"] == TRACE]
        self.assertEqual((span["name"], span["parentSpanId"], span["kind"]), ("POST /api/v1/pipelines/{id}/events", PARENT, 2))
        self.assertEqual(answer.headers["traceresponse"], f"00-{TRACE}-{span['spanId']}-01")
        attributes = {each["key"]: next(iter(each["value"].values())) for each in span["attributes"]}
        self.assertEqual((attributes["http.response.status_code"], attributes["http.request.method"]), ("200", "POST"))
        (line,) = [line for line in collector.inside("/v1/logs", "resourceLogs", "scopeLogs", "logRecords") if line.get("traceId") == TRACE]
        self.assertEqual(line["spanId"], span["spanId"])
        resource = collector.taken["/v1/traces"][0]["resourceSpans"][0]["resource"]["attributes"]
        self.assertIn({"key": "service.name", "value": {"stringValue": "plant"}}, resource)

    def test_variables_that_are_wrong_are_told(self) -> None:
        with Collector() as collector:
            endpoint = f"http://127.0.0.1:{collector.server_port}"
            for name, value in (("OTEL_EXPORTER_OTLP_ENDPOINT", "collector"), ("OTEL_METRIC_EXPORT_INTERVAL", "often")):
                self.assertIn(name, self.run_program("server", "--port", "0", code=1, env={"OTEL_EXPORTER_OTLP_ENDPOINT": endpoint} | {name: value}).stderr)
            collector.shutdown()


if __name__ == "__main__":
    main()
