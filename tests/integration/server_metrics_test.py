"""Metrics of `varpulis server`: who may see them, what they count, and that Prometheus reads them.   usage: server_metrics_test.py PROGRAM"""
import re
import socket
import threading
import unittest
import urllib.request
from collections.abc import Callable
from typing import Any

from alerts_rules_test import Prometheus
from api import Api
from metrics_test import Series, parsed
from options import tries
from program import Program, main
from waiting import wait_until

from server import free_port

RULES = """stream High = T .where(v > 10) .emit(v: v)
stream Pairs = T as a -> T as b where b.v == a.v .within(1h) .emit(v: b.v)
"""


class ServerMetrics(Program):
    def scrape(self, api: Api, path: str = "/metrics", **headers: str) -> Series:
        if api.key:
            headers.setdefault("Authorization", f"Bearer {api.key}")
        with urllib.request.urlopen(urllib.request.Request(api.url + path, headers=headers), timeout=10) as answer:
            self.assertEqual(answer.headers["Content-Type"], "text/plain; version=0.0.4; charset=utf-8")
            self.text = answer.read().decode()
        return parsed(self.text)

    def until(self, condition: Callable[[], Any]) -> Any:
        return wait_until(condition, lambda: self.text, interval=0.05)

    def test_programs_requests_and_the_process(self) -> None:
        api = Api(self, "--state-dir", "state", "--checkpoint-interval", "100ms")
        program = api.deploy(RULES)
        for v in (1, 20, 20):
            api.inject(program, "T", v=v)
        api.call("GET", "/nowhere")
        (tenant,) = {label[1] for label in re.findall(r'(tenant_id)="([^"]+)"', self.scrape(api) and self.text)}
        own = f"pipeline=rules,tenant_id={tenant}"
        # What the program says is at most half a second old.
        series = self.until(lambda: (now := self.scrape(api)).get(("varpulis_events_total", f"event_type=T,{own}")) == 3
                            and now.get(("varpulis_checkpoint_duration_seconds_count", own), 0) > 0 and now)
        for name, labels, expected in (("varpulis_pipeline_up", own, 1), ("varpulis_active_streams", own, 2), ("varpulis_output_events_total", f"event_type=High,{own}", 2),
                                       ("varpulis_events_processed", f"{own},stream=High", 3), ("varpulis_sase_matches_total", f"{own},stream=Pairs", 1),
                                       ("varpulis_matches_open", f"{own},stream=Pairs", 2), ("varpulis_queue_pressure_ratio", f"{own},stream=_all", 0),
                                       ("varpulis_dlq_events_total", own, 0), ("varpulis_tenant_events_total", f"tenant_id={tenant}", 3),
                                       ("varpulis_tenant_pipelines_active", f"tenant_id={tenant}", 1), ("varpulis_ws_connections", "", 0), ("varpulis_programs_summed", "", 0),
                                       ("varpulis_http_requests_total", "method=POST,route=/api/v1/pipelines/{id}/events,status=200", 3),
                                       ("varpulis_http_requests_total", "method=POST,route=/api/v1/pipelines,status=201", 1),
                                       ("varpulis_http_requests_total", "method=GET,route=_other,status=404", 1),
                                       ("varpulis_http_request_duration_seconds_count", "method=POST,route=/api/v1/pipelines/{id}/events", 3)):
            self.assertEqual(series.get((name, ",".join(sorted(labels.split(","))))), expected, (name, labels))
        for name in ("varpulis_journal_bytes", "varpulis_journal_syncs_total", "varpulis_journal_sync_seconds_total", "process_resident_memory_bytes", "process_open_fds",
                     "process_cpu_seconds_total"):
            self.assertGreater(series[name, ""], 0, name)
        self.assertNotIn("varpulis_connector", self.text)
        self.assertGreater(series["varpulis_processing_latency_seconds_count", own], 0)
        self.assertGreaterEqual(series["varpulis_checkpoint_age_seconds", own], 0)

    def test_what_waits(self) -> None:
        """Sockets, and events in front of a program that needs long for each."""
        api = Api(self)
        address = ("127.0.0.1", int(api.url.rsplit(":", 1)[1]))
        with socket.create_connection(address, 10) as connection:
            connection.sendall(b"GET /ws HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                               b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")
            self.until(lambda: self.scrape(api)["varpulis_ws_connections", ""] == 1)
        self.until(lambda: self.scrape(api)["varpulis_ws_connections", ""] == 0)
        program = api.deploy("fn slow(n: int) -> int:\n    var i = 0\n    while i < n:\n        i := i + 1\n    return i\nstream S = T .emit(spent: slow(100000))\n")
        is_seen = threading.Event()

        def send() -> None:
            while not is_seen.is_set():
                api.inject(program, "T", v=1)

        senders = [threading.Thread(target=send) for _ in range(4)]
        for sender in senders:
            sender.start()
        try:
            self.until(lambda: any(name == "varpulis_queue_pressure_ratio" and value > 0 for (name, _), value in self.scrape(api).items()))
        finally:
            is_seen.set()
            for sender in senders:
                sender.join()

    def test_who_may_see_what(self) -> None:
        api = Api(self, key="secret")
        api.deploy(RULES)
        self.assertEqual(api.call("GET", "/metrics", x_api_key="").status, 401)
        tenant = api.call("POST", "/api/v1/tenants", {"name": "other"}, x_admin_key="secret").json
        api.deploy("stream Mine = T .emit(v: v)", name="mine", x_api_key=tenant["api_key"])
        everything = self.scrape(api)
        ups = {labels.split(",")[0] for name, labels in everything if name == "varpulis_pipeline_up"}
        self.assertEqual(ups, {"pipeline=rules", "pipeline=mine"})
        own = self.scrape(api, Authorization=f"Bearer {tenant['api_key']}")
        self.assertIn(("varpulis_pipeline_up", f"pipeline=mine,tenant_id={tenant['id']}"), own)
        self.assertNotIn("rules", self.text)
        self.assertNotIn("varpulis_http_requests_total", self.text)

    def test_a_port_of_its_own_needs_no_key(self) -> None:
        api = Api(self, "--metrics-port", "0", key="secret")
        main_url, api.url = api.url, self.metrics_url(api)
        api.key = ""
        self.assertIn(("varpulis_ws_connections", ""), self.scrape(api))
        self.assertEqual((api.call("GET", "/health").json["troubles"], api.call("GET", "/ready").status), ([], 200))
        self.assertEqual((api.call("GET", "/api/v1/pipelines").status, api.call("POST", "/metrics").status), (404, 404))
        self.assertEqual(api.call("GET", "/metrics", Host="example.org").json["code"], "forbidden_origin")
        api.url = main_url
        self.assertEqual(api.call("GET", "/metrics").status, 401)

    @tries("--metrics", "--metrics-port")
    def test_where_that_port_is(self) -> None:
        of_file, given = free_port(), free_port()
        self.path("server.yaml", f"server: {{metrics_enabled: false, metrics_port: {of_file}}}\n")
        self.assertEqual(self.metrics_url(Api(self, "--config", "server.yaml", "--metrics")), f"http://127.0.0.1:{of_file}")
        self.assertEqual(self.metrics_url(Api(self, "--config", "server.yaml", "--metrics-port", str(given))), f"http://127.0.0.1:{given}")

    @tries("--metrics-bind")
    def test_an_address_for_it(self) -> None:
        self.assertIn("somewhere", self.run_program("server", "--port", "0", "--metrics-port", "0", "--metrics-bind", "somewhere", code=1).stderr)

    def metrics_url(self, api: Api) -> str:
        """As the greeting says it."""
        assert api.process.stdout is not None
        for line in iter(api.process.stdout.readline, ""):
            if match := re.search(r"metrics: (http://\S+)/metrics", line):
                return match[1]
        raise AssertionError("no address of metrics")

    @unittest.skipIf(Prometheus.program is None, "prometheus is not installed")
    def test_prometheus_reads_them(self) -> None:
        api = Api(self, "--metrics", "--metrics-port", "0")
        prometheus = Prometheus("prometheus.yml", {"127.0.0.1:9090": self.metrics_url(api).removeprefix("http://")})
        self.addCleanup(prometheus.close)
        program = api.deploy(RULES)
        api.inject(program, "T", v=20)
        self.text = "Prometheus does not know the event"

        def value(query: str) -> str | None:
            result = prometheus.ask("query", query=query)["result"]
            return str(result[0]["value"][1]) if result else None

        self.until(lambda: value('varpulis_events_total{event_type="T",pipeline="rules"}') == "1")
        self.assertEqual((value("up"), value("varpulis_pipeline_up")), ("1", "1"))
        api.kill()
        self.text = "Prometheus does not notice that the server has gone"
        self.until(lambda: value("up") == "0")
        self.until(lambda: "VarpulisDown" in {alert["labels"]["alertname"] for alert in prometheus.ask("alerts")["alerts"]})


if __name__ == "__main__":
    main()
