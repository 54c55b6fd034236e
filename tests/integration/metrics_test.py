"""`run --metrics`: the numbers of a run as Prometheus reads them.   usage: metrics_test.py PROGRAM"""
import importlib.util
import json
import pathlib
import re
import shutil
import signal
import subprocess
import urllib.error
import urllib.request

from program import Program, assert_names, main
from waiting import wait_until

RULES = """connector Log = file(path: "events.jsonl")
connector Out = file(path: "out.jsonl")
stream Large = Order.from(Log) .where(total > 10) .emit(total: total) .to(Out)
stream Paid = Order as order -> Payment where id == order.id .within(1h) .emit(id: order.id)
"""
SAMPLE = re.compile(r'([a-zA-Z_:][\w:]*)(?:\{((?:[a-zA-Z_]\w*="(?:[^"\\\n]|\\["\\n])*",?)*)\})? (\S+)')
LABEL = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')
Series = dict[tuple[str, str], float]


def parsed(text: str) -> Series:
    """By name and labels. Strict: what Prometheus would refuse or merge fails."""
    series: Series = {}
    kinds: dict[str, str] = {}
    assert text.endswith("\n")
    for line in text.splitlines():
        if line.startswith("# TYPE "):
            _, _, name, kind = line.split(" ")
            assert name not in kinds and kind in (("untyped",) if name == "varpulis_events_processed" else ("counter", "gauge", "histogram")), line
            kinds[name] = kind
            continue
        if line.startswith("# HELP "):
            continue
        match = SAMPLE.fullmatch(line)
        assert match, line
        name = match[1]
        family = next((name.removesuffix(end) for end in ("_bucket", "_sum", "_count") if kinds.get(name.removesuffix(end)) == "histogram"), name)
        assert family == list(kinds)[-1], f"{line} stands apart from its family"
        key = name, ",".join(f"{label}={value}" for label, value in sorted(LABEL.findall(match[2] or "")))
        assert key not in series, f"{line} comes twice"
        series[key] = float(match[3])
    return series


class Metrics(Program):
    def begin(self, *arguments: str) -> str:
        """Starts a run and gives the address that it tells."""
        self.process = subprocess.Popen([self.program, "run", "-q", "--metrics", "0", *arguments], stdin=subprocess.PIPE, stderr=subprocess.PIPE,
                                        text=True, cwd=self.folder.name)
        self.addCleanup(self.process.communicate)
        self.addCleanup(self.process.kill)
        assert self.process.stderr is not None
        said = ""
        while "metrics are at " not in said:
            said = self.process.stderr.readline()
            self.assertNotEqual(said, "")
        return said.split(" at ")[1].strip()

    def scrape(self, url: str, name: str, labels: str, expected: float) -> Series:
        """All numbers, once this one is as it should be."""
        def is_expected() -> bool:
            with urllib.request.urlopen(url, timeout=60) as answer:
                self.assertEqual(answer.headers["Content-Type"], "text/plain; version=0.0.4; charset=utf-8")
                self.text = answer.read().decode()
            return parsed(self.text).get((name, labels)) == expected

        wait_until(is_expected, lambda: f"{name}{labels} = {expected} in {self.text}", interval=0.2)
        return parsed(self.text)

    def test_a_live_program(self) -> None:
        lines = [{"id": 1, "total": 5}, {"id": 2, "total": 15}, {"id": 3, "total": 25}, {"type": "Payment", "id": 2}, {"type": "Other"}]
        self.path("events.jsonl", "".join(json.dumps(line) + "\n" for line in lines) + "no event\n{\n")
        self.path("rules.vpl", RULES)
        url = self.begin("rules.vpl", "--state-dir", "state", "--checkpoint-interval", "200ms")
        series = self.scrape(url, "varpulis_dlq_events_total", "", 1)
        for name, labels, expected in (("varpulis_events_total", "event_type=Order", 4), ("varpulis_events_total", "event_type=Payment", 1),
                                       ("varpulis_events_total", "event_type=_other", 1), ("varpulis_events_processed", "stream=Paid", 5),
                                       ("varpulis_events_processed_total", "stream=Paid", 5),
                                       ("varpulis_output_events_total", "event_type=Large", 2), ("varpulis_stream_outputs_total", "stream=Paid", 1),
                                       ("varpulis_active_streams", "", 2), ("varpulis_matches_open", "stream=Paid", 3),
                                       ("varpulis_events_errors_total", "pipeline=rules,stage=input", 1),
                                       ("varpulis_connector_healthy", "connector=Log,connector_type=file", 1), ("varpulis_connector_messages_total", "connector=Log", 7),
                                       ("varpulis_connector_decode_failures_total", "connector=Log", 1), ("varpulis_source_lag", "connector=Log", 0),
                                       ("varpulis_sink_events_total", "result=sent,sink=Out", 2), ("varpulis_sink_events_total", "result=refused,sink=Out", 0),
                                       ("varpulis_circuit_breaker_state", "sink=Out", 0)):
            self.assertEqual(series.get((name, labels)), expected, (name, labels, self.text))
        for name in ("varpulis_journal_bytes", "varpulis_journal_syncs_total", "process_resident_memory_bytes", "process_cpu_seconds_total",
                     "varpulis_processing_latency_seconds_count", "varpulis_checkpoint_duration_seconds_count"):
            self.assertGreater(series[name, ""], 0, name)
        self.assertGreaterEqual(series["varpulis_checkpoint_age_seconds", "pipeline=rules"], 0)
        self.check_by_others()
        self.process.send_signal(signal.SIGTERM)
        self.process.communicate(timeout=30)
        self.assertEqual(self.process.returncode, 0)

    def check_by_others(self) -> None:
        """Those that are installed."""
        if importlib.util.find_spec("prometheus_client"):
            from prometheus_client.parser import text_string_to_metric_families
            names = {sample.name for family in text_string_to_metric_families(self.text) for sample in family.samples}
            self.assertIn("varpulis_active_streams", names)
        promtool = shutil.which("promtool")
        if promtool is not None:
            done = subprocess.run([promtool, "check", "metrics"], input=self.text, capture_output=True, text=True, timeout=60, check=False)
            # That name is released, and only its taste is in question.
            self.assertEqual(done.stderr.replace("varpulis_stream_counter_total metric name should not include type 'counter'\n", ""), "")

    def test_a_pipe_and_what_else_the_server_says(self) -> None:
        odd = 'a"b\\c'
        pathlib.Path(self.folder.name, odd + ".vpl").write_text("stream S = Order .emit(id: id)\n", encoding="utf-8")
        url = self.begin(odd + ".vpl")
        assert self.process.stdin is not None
        self.process.stdin.write('{"type": "Order", "id": 1}\n')
        self.process.stdin.flush()
        series = self.scrape(url, "varpulis_events_total", "event_type=Order", 1)
        self.assertIn(("varpulis_events_errors_total", 'pipeline=a\\"b\\\\c,stage=input'), series)
        self.assertNotIn("varpulis_connector", self.text)
        root = url.removesuffix("metrics")
        with urllib.request.urlopen(root + "health", timeout=10) as answer:
            self.assertEqual(json.load(answer)["status"], "healthy")
        for path, method, code in (("", "GET", 404), ("metrics", "POST", 405)):
            with self.assertRaises(urllib.error.HTTPError) as refused:
                urllib.request.urlopen(urllib.request.Request(root + path, method=method), timeout=10)
            self.assertEqual(refused.exception.code, code)
            refused.exception.close()
        port = root.split(":")[-1].strip("/")
        self.assertIn("is already in use", self.run_program("run", "-e", "stream S = T", "--metrics", port, code=1).stderr)
        self.assertEqual(self.process.communicate(timeout=30)[1].count("1 event ·"), 1)

    def test_addresses_that_are_none(self) -> None:
        for address in ("x", ":9090", "127.0.0.1:", "127.0.0.1:70000", "9090x"):
            assert_names(self.run_program("run", "-e", "stream S = T", "--metrics", address, code=2).stderr, "--metrics", "port")


if __name__ == "__main__":
    main()
