"""Traces, logs and metrics on their way to a collector of OpenTelemetry.   usage: collector_test.py OTLP_CLIENT"""
import http.server
import subprocess
import threading
from typing import Any

import otlp_messages
from program import Program, main
from server import free_port

Answer = tuple[int, dict[str, str], str]
FINE: Answer = (200, {}, "{}")


class Collector(http.server.ThreadingHTTPServer):
    """Reads each request strictly. `answers` are those to the first requests of each kind; later ones are fine."""

    def __init__(self, *answers: Answer) -> None:
        super().__init__(("127.0.0.1", 0), Receiver)
        self.answers = {path: list(answers) for path in otlp_messages.REQUESTS}
        self.taken: dict[str, list[Any]] = {path: [] for path in otlp_messages.REQUESTS}
        self.requests: list[tuple[str, str | None]] = []  # path, header `key`
        self.wrong: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def inside(self, path: str, *members: str) -> list[Any]:
        """What stands in these lists in lists of all messages that were taken."""
        found = self.taken[path]
        for member in members:
            found = [element for outer in found for element in outer[member]]
        return found


class Receiver(http.server.BaseHTTPRequestHandler):
    server: Collector
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.server.requests.append((self.path, self.headers["key"]))
        answers = self.server.answers[self.path]
        status, headers, text = answers.pop(0) if answers else FINE
        try:
            assert self.headers["Content-Type"] == "application/json"
            content = otlp_messages.read(self.path, body)
            if status < 300:
                self.server.taken[self.path].append(content)
        except Exception as error:  # it would be lost in the thread
            self.server.wrong.append(repr(error))
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *arguments: object) -> None:
        pass


class Client(Program):
    def collector(self, *answers: Answer) -> Collector:
        collector = Collector(*answers)
        self.addCleanup(collector.server_close)
        self.addCleanup(collector.shutdown)
        return collector

    def send(self, port: int, *arguments: str, **variables: str) -> "tuple[dict[str, tuple[int, int]], subprocess.CompletedProcess[str]]":
        """What was sent and dropped of each kind."""
        done = self.run_program(*arguments, env={"OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{port}"} | variables)
        counts = (line.split() for line in done.stdout.splitlines())
        return {kind: (int(sent), int(dropped)) for kind, sent, dropped in counts}, done

    def test_a_collector_understands_all(self) -> None:
        collector = self.collector()
        counts, done = self.send(collector.server_port, "600", OTEL_SERVICE_NAME="plant", OTEL_RESOURCE_ATTRIBUTES="service.name=no,room=a%2Cb",
                                 OTEL_EXPORTER_OTLP_HEADERS="key=se%20cret, other=x")
        self.assertEqual((collector.wrong, done.stderr), ([], ""))
        self.assertEqual((counts["traces"], counts["logs"]), ((1200, 0), (600, 0)))
        self.assertEqual({key for _, key in collector.requests}, {"se cret"})
        resource = collector.taken["/v1/traces"][0]["resourceSpans"][0]["resource"]["attributes"]
        self.assertEqual({attribute["key"]: attribute["value"]["stringValue"] for attribute in resource}, {"service.name": "plant", "room": "a,b"})

        spans = {span["spanId"]: span for span in collector.inside("/v1/traces", "resourceSpans", "scopeSpans", "spans")}
        lines = collector.inside("/v1/logs", "resourceLogs", "scopeLogs", "logRecords")
        self.assertEqual((len(spans), len(lines)), (1200, 600))
        children = [span for span in spans.values() if "parentSpanId" in span]
        self.assertEqual(len(children), 600)
        self.assertTrue(all(spans[child["parentSpanId"]]["traceId"] == child["traceId"] for child in children))
        self.assertTrue(all(spans[line["spanId"]]["name"] == "GET /things" for line in lines))
        self.assertEqual(sum(span.get("status") == {"code": 2, "message": 'no such "thing"\n'} for span in children), 300)

        metrics = {metric["name"]: metric for metric in collector.inside("/v1/metrics", "resourceMetrics", "scopeMetrics", "metrics")}
        latency = metrics["varpulis_processing_latency_seconds"]["histogram"]["dataPoints"][0]
        self.assertEqual((latency["count"], latency["bucketCounts"]), ("3", ["0", "1", "0", "1", "0", "0", "0", "0", "0", "1"]))
        self.assertEqual(metrics["varpulis_events_total"]["sum"]["dataPoints"][0]["asInt"], "7")

    def test_what_a_busy_collector_puts_off_comes_again(self) -> None:
        collector = self.collector((503, {}, "later"), (429, {"Retry-After": "1"}, ""))
        counts, done = self.send(collector.server_port, "1", "20")
        self.assertEqual((counts["traces"], counts["logs"]), ((2, 0), (1, 0)))
        self.assertEqual([path for path, _ in collector.requests].count("/v1/traces"), 3)
        self.assertIn("returned 503", done.stderr)
        self.assertRegex(done.stderr, r"export of traces to \S+ has recovered")

    def test_what_it_refuses_is_counted_and_told(self) -> None:
        refusing = self.collector((400, {}, "no"))
        counts, done = self.send(refusing.server_port, "1")
        self.assertEqual((counts["traces"], [path for path, _ in refusing.requests].count("/v1/traces")), ((0, 2), 1))
        self.assertIn("returned 400", done.stderr)
        partly = self.collector((200, {}, '{"partialSuccess":{"rejectedSpans":"1","errorMessage":"too old"}}'))
        counts, done = self.send(partly.server_port, "1")
        self.assertEqual(counts["traces"], (1, 1))
        self.assertIn("too old", done.stderr)

    def test_nobody_waits_for_a_collector_that_is_not_there(self) -> None:
        counts, done = self.send(free_port(), "9000", "60")
        self.assertEqual((counts["traces"], counts["logs"]), ((0, 18_000), (0, 9_000)))
        self.assertIn("refused the connection", done.stderr)

    def test_settings_that_are_wrong(self) -> None:
        for name, value in (("OTEL_EXPORTER_OTLP_ENDPOINT", "collector:4318"), ("OTEL_EXPORTER_OTLP_HEADERS", "secret"), ("OTEL_EXPORTER_OTLP_HEADERS", "a=b%0D%0Ac: d"),
                            ("OTEL_RESOURCE_ATTRIBUTES", "=x"), ("OTEL_TRACES_SAMPLER", "some"), ("OTEL_TRACES_SAMPLER_ARG", "2")):
            sampler = {"OTEL_TRACES_SAMPLER": "traceidratio"} if name.endswith("ARG") else {}
            said = self.run_program("1", code=1, env={"OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:1"} | sampler | {name: value}).stderr
            self.assertIn(name, said)
            self.assertNotIn("secret", said)


if __name__ == "__main__":
    main()
