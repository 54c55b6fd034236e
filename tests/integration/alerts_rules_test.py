"""What deploy/ has for Prometheus and Grafana fits what the program tells.   usage: alerts_rules_test.py PROGRAM"""
import json
import pathlib
import re
import shutil
import subprocess
import unittest
import urllib.parse
import urllib.request
from typing import Any

import yaml
from clusters import Cluster
from machines import SUMS
from program import Program, main
from waiting import wait_until

from server import Server, free_port

DEPLOY = pathlib.Path(__file__).resolve().parents[2] / "deploy"
DASHBOARD = DEPLOY / "grafana/varpulis-overview.json"
CLUSTER_DASHBOARD = DEPLOY / "grafana/varpulis-cluster.json"
RULES = [DEPLOY / "prometheus/alerts.yml", DEPLOY / "prometheus/slo.yml"]
RUNBOOK = DEPLOY.parent / "docs/runbook/alerts.md"
PROMTOOL = shutil.which("promtool")
GROUPS = ["engine", "patterns", "cluster", "raft", "connectors", "dead_letters", "checkpoints", "infrastructure"]

# A minute each: a number that stays, and a counter with what comes in a minute.
MINUTES = 60
Series = dict[str, str]


def stays(value: float) -> str:
    return f"{value:g}+0x{MINUTES}"


def grows(by: float) -> str:
    return f"0+{by:g}x{MINUTES}"


def steps(metric: str, fast: float, slow: float) -> Series:
    """A histogram of `fast` values that take 10 ms, and `slow` ones that take a minute."""
    return {f'{metric}_bucket{{le="0.01"}}': grows(fast), f'{metric}_bucket{{le="0.1"}}': grows(fast), f'{metric}_bucket{{le="10"}}': grows(fast),
            f'{metric}_bucket{{le="60"}}': grows(fast + slow), f'{metric}_bucket{{le="+Inf"}}': grows(fast + slow), f"{metric}_count": grows(fast + slow)}


def of_cluster(name: str, worker: str = "") -> str:
    return f"varpulis_cluster_{name}" + (f'{{worker="{worker}"}}' if worker else "")


COORDINATOR, READY, FAILURES = 'up{role="coordinator"}', of_cluster('workers_total{status="ready"}'), of_cluster('migrations_total{result="failure"}')
ETCD_PROBE, JETSTREAM_PROBE = of_cluster('probe_success{store="etcd"}'), of_cluster('probe_success{store="jetstream"}')
STALLED = 'varpulis_pipeline_stalled{pipeline="rules"}'
ROW_AGE, BATCH_DELAY = 'varpulis_sink_oldest_row_age_seconds{sink="Bus"}', 'varpulis_sink_batch_delay_seconds{sink="Bus"}'
ENDS = "1+0x30 stale"  # a target that leaves service discovery
HEALTHY_CLUSTER: Series = {
    COORDINATOR: stays(1), READY: stays(2), of_cluster("deployments_total"): stays(70), of_cluster("pipelines_waiting"): stays(0),
    of_cluster("jetstream_up"): stays(1), of_cluster("jetstream_bytes"): stays(1e9), of_cluster("jetstream_max_bytes"): stays(4e9),
    of_cluster("raft_role"): stays(2), of_cluster("raft_term"): "1+0x40 2+0x19", of_cluster('coordinator_up{coordinator="c2"}'): stays(1),
    # A rolling restart that begins as the rules are evaluated.
    ETCD_PROBE: stays(1), JETSTREAM_PROBE: "1+0x49 0 1+0x9",
    of_cluster("jetstream_replicas"): stays(3), of_cluster("jetstream_replicas_in_sync"): "3+0x48 2 2 3+0x9", STALLED: "0+0x49 1 0+0x9",
    # One restart and two failures, shortly before the rules are asked.
    of_cluster("jetstream_restarts_total"): "0+0x44 1+0x15", FAILURES: "0+0x44 2+0x15",
    **{of_cluster(name, worker): stays(value) for worker in ("w1", "w2") for name, value in (("worker_up", 1), ("worker_reaches_jetstream", 1), ("worker_max_pipelines", 100))},
}
HEALTHY: Series = {
    "up": stays(1), 'varpulis_events_total{event_type="Order"}': grows(60_000), 'varpulis_events_processed_total{stream="Large"}': grows(60_000),
    'varpulis_events_errors_total{pipeline="rules",stage="input"}': grows(3), "varpulis_dlq_events_total": grows(3),
    **steps("varpulis_processing_latency_seconds", 1_000, 0), **steps("varpulis_checkpoint_duration_seconds", 1, 0),
    'varpulis_stream_queue_size{stream="_all"}': stays(20), 'varpulis_queue_pressure_ratio{stream="_all"}': stays(0.1), "varpulis_source_behind_seconds": stays(0.2),
    "varpulis_numbers_age_seconds": stays(1), "varpulis_pipeline_up": stays(1), 'varpulis_matches_open{stream="Paid"}': stays(50), 'varpulis_state_bytes{stream="Paid"}': stays(1e6),
    'varpulis_connector_healthy{connector="Bus",connector_type="mqtt"}': stays(1), 'varpulis_circuit_breaker_state{sink="Bus"}': stays(0),
    'varpulis_sink_events_total{sink="Bus",result="refused"}': stays(0), 'varpulis_checkpoint_age_seconds{pipeline="rules"}': stays(60),
    "varpulis_clock_jumps_total": stays(1), ROW_AGE: stays(1), BATCH_DELAY: stays(0),
    "varpulis_journal_sync_seconds_total": grows(0.5), "varpulis_journal_syncs_total": grows(100), "process_resident_memory_bytes": stays(3e8),
    'varpulis_http_requests_total{status="200"}': grows(6_000), 'varpulis_http_requests_total{status="500"}': grows(1),
}
# What differs, and the alerts that it sets off.
ERRORS = 'varpulis_events_errors_total{pipeline="rules",stage="input"}'
TROUBLE: list[tuple[Series, set[str]]] = [
    (steps("varpulis_processing_latency_seconds", 900, 100), {"HighProcessingLatency"}),
    ({ERRORS: grows(1_200)}, {"HighErrorRate"}),
    ({ERRORS: grows(6_000)}, {"HighErrorRate", "CriticalErrorRate"}),
    ({'varpulis_stream_queue_size{stream="_all"}': stays(20_000)}, {"StreamQueueBacklog"}),
    ({'varpulis_queue_pressure_ratio{stream="_all"}': stays(0.95)}, {"QueuePressure"}),
    ({"varpulis_source_behind_seconds": stays(100)}, {"FallsBehind"}),
    ({"varpulis_numbers_age_seconds": stays(500)}, {"NumbersOld"}),
    ({"varpulis_pipeline_up": stays(0)}, {"ProgramStopped"}),
    ({'varpulis_events_processed_total{stream="Large"}': stays(7)}, {"NoEventsReceived"}),
    ({'varpulis_matches_open{stream="Paid"}': stays(20_000)}, {"SaseRunBacklog"}),
    ({'varpulis_state_bytes{stream="Paid"}': stays(2e9)}, {"LargeState"}),
    ({'varpulis_connector_healthy{connector="Bus",connector_type="mqtt"}': stays(0)}, {"ConnectorUnhealthy"}),
    ({'varpulis_circuit_breaker_state{sink="Bus"}': stays(2)}, {"CircuitOpen"}),
    ({ROW_AGE: stays(100)}, {"SinkBehind"}),
    ({'varpulis_sink_events_total{sink="Bus",result="refused"}': grows(1)}, {"RowsRefused"}),
    ({"varpulis_dlq_events_total": grows(30)}, {"DlqGrowing"}),
    ({"varpulis_dlq_events_total": grows(300)}, {"DlqGrowing", "DlqCritical"}),
    ({'varpulis_checkpoint_age_seconds{pipeline="rules"}': stays(1_000)}, {"CheckpointOld"}),
    (steps("varpulis_checkpoint_duration_seconds", 1, 1), {"CheckpointSlow"}),
    ({"varpulis_journal_sync_seconds_total": grows(50)}, {"JournalSlow"}),
    ({"varpulis_clock_jumps_total": grows(1)}, {"ClockJumped"}),
    ({"up": stays(0)}, {"Down"}),
    ({"process_resident_memory_bytes": stays(3e9)}, {"HighMemoryUsage"}),
    ({"process_resident_memory_bytes": stays(5e9)}, {"HighMemoryUsage", "CriticalMemoryUsage"}),
    ({'varpulis_http_requests_total{status="500"}': grows(600)}, {"RequestsFail"}),
    ({"varpulis_memory_used_bytes": stays(4e8), "varpulis_memory_limit_bytes": stays(6e8)}, {"MemoryNearLimit"}),
    ({"varpulis_memory_stopped_programs": stays(1)}, {"MemoryStoppedProgram"}),
    ({"varpulis_disk_free_bytes": stays(5e7), "varpulis_disk_full": stays(0)}, {"DiskLow"}),
    ({"varpulis_disk_free_bytes": stays(0), "varpulis_disk_full": stays(1)}, {"DiskLow", "DiskFull"}),
    ({'varpulis_connections_refused_total{limit="key"}': grows(5)}, {"ConnectionsRefused"}),
    ({COORDINATOR: stays(0)}, {"CoordinatorDown"}),
    ({of_cluster("worker_up", "w1"): stays(0), of_cluster("worker_reaches_jetstream", "w1"): stays(0), READY: stays(1)}, {"WorkerSilent"}),
    ({of_cluster("raft_role"): stays(0), of_cluster('coordinator_up{coordinator="c2"}'): stays(0)}, {"NoLeader"}),
    ({of_cluster('coordinator_up{coordinator="c2"}'): stays(0)}, {"CoordinatorMissing"}),
    ({of_cluster("raft_role"): "2 0 " * 24 + "2+0x12"}, {"RaftLeaderChurn"}),
    ({of_cluster("raft_term"): grows(1)}, {"RaftTermAdvancing"}),
    ({READY: stays(0)}, {"NoWorkers"}),
    ({of_cluster("pipelines_waiting"): stays(1)}, {"PipelinesWaiting"}),
    ({of_cluster("deployments_total"): stays(170)}, {"WorkersNearlyFull"}),
    ({of_cluster("deployments_total"): stays(90), of_cluster("worker_up", "w1"): stays(0)}, {"WorkerSilent", "WorkersNearlyFull"}),
    ({FAILURES: "0+0x44 3+0x15"}, {"MigrationsFail"}),
    ({of_cluster("jetstream_up"): stays(0), of_cluster("worker_reaches_jetstream", "w1"): stays(0)}, {"JetStreamDown"}),
    ({of_cluster("jetstream_bytes"): stays(3e9)}, {"JetStreamNearlyFull"}),
    ({of_cluster("jetstream_restarts_total"): "0+0x44 2+0x15"}, {"JetStreamRestarting"}),
    ({of_cluster("worker_reaches_jetstream", "w1"): stays(0)}, {"WorkerCutOffFromJetStream"}),
    ({ETCD_PROBE: stays(0)}, {"ClusterProbeFailing"}),
    ({JETSTREAM_PROBE: stays(0)}, {"ClusterProbeFailing"}),
    ({of_cluster("jetstream_replicas_in_sync"): stays(2)}, {"ClusterReplicaOutOfSync"}),
    ({'varpulis_pipeline_issues{cause="critical_alerts",level="critical"}': stays(1)}, {"HealthCritical"}),
    ({'varpulis_tenant_issues{cause="quota_exhausted",level="critical"}': stays(1)}, {"HealthCritical"}),
    ({'varpulis_pipeline_issues{cause="source_silent",level="warning"}': stays(1)}, {"HealthWarning"}),
    ({'varpulis_tenant_issues{cause="quota_limited",level="warning"}': stays(1)}, {"HealthWarning"}),
    ({'varpulis_pipeline_issues{cause="source_idle",level="unknown"}': stays(1)}, {"HealthUnknown"}),
    ({STALLED: stays(1)}, {"PipelineStalled"}),
    ({"up": ENDS, COORDINATOR: ENDS}, {"Absent", "RoleAbsent"}),
]
# Objectives: what burns the budget of each more than 14.4 times too fast.
BURNING: dict[str, Series] = {
    "availability": {"up": stays(0)}, "requests": {'varpulis_http_requests_total{status="500"}': grows(600)},
    "latency": steps("varpulis_processing_latency_seconds", 700, 300), "errors": {ERRORS: grows(1_200)}, "dead_letters": {"varpulis_dlq_events_total": grows(6_000)},
}
BUDGET_ALERTS = ["BurnsInTwoDays", "BurnsInFiveDays", "BurnsInTenDays", "BurnsTooFast"]


def of_instance(series: Series, instance: str = "a") -> list[dict[str, str]]:
    """With the labels that Prometheus adds."""
    added = f'job="varpulis",instance="{instance}"'
    return [{"series": f"{name.removesuffix('}')},{added}}}" if "{" in name else f"{name}{{{added}}}", "values": values} for name, values in series.items()]


def firing(by: str, at: str, expected: set[str]) -> dict[str, Any]:
    """`expected`: as `label="value",...`, in the order of `by`."""
    return {"expr": f'count by ({by}) (ALERTS{{alertstate="firing"}})', "eval_time": at, "exp_samples": [{"labels": f"{{{labels}}}", "value": 1} for labels in sorted(expected)]}


def rules() -> list[dict[str, Any]]:
    return [rule for file in RULES for group in yaml.safe_load(file.read_text())["groups"] for rule in group["rules"]]


def queries(dashboard: pathlib.Path) -> list[str]:
    return [target["expr"] for panel in json.loads(dashboard.read_text())["panels"] for target in panel["targets"]]


def filled_in(dashboard: pathlib.Path) -> set[str]:
    return {re.sub(r"\$instance|\$tenant_id", ".*", query).replace("$__rate_interval", "1m") for query in queries(dashboard)}


class Files(Program):
    def test_there_are_no_other_metrics_than_those_of_the_program(self) -> None:
        page = self.run_program("manual", "--format", "metrics").stdout
        known = set(re.findall(r"^\| `(\w+)` \|", page, re.MULTILINE)) | {"up"}
        for query in [*queries(DASHBOARD), *queries(CLUSTER_DASHBOARD), *(rule["expr"] for rule in rules())]:
            named = set(re.findall(r"(?<![\w:])(?:varpulis|process)_\w+|\bup\b", query))
            self.assertLessEqual({re.sub(r"_(bucket|count|sum)$", "", name) if name not in known else name for name in named}, known, query)

    def test_the_runbook_has_a_section_for_each_alert(self) -> None:
        sections = set(re.findall(r"^### (\w+)$", RUNBOOK.read_text(), re.MULTILINE))
        alerts = {rule["alert"]: rule["annotations"]["runbook"] for rule in rules() if "alert" in rule}
        self.assertEqual(sections, set(alerts))
        for alert, section in alerts.items():
            self.assertEqual(section, f"docs/runbook/alerts.md#{alert.lower()}")

    def test_groups(self) -> None:
        self.assertEqual([group["name"] for group in yaml.safe_load(RULES[0].read_text())["groups"]], [f"varpulis_{name}" for name in GROUPS])


@unittest.skipIf(PROMTOOL is None, "promtool is not installed")
class Rules(Program):
    def promtool(self, *arguments: str) -> None:
        done = subprocess.run([str(PROMTOOL), *arguments], capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr[-3000:])

    def check_tests(self, file: pathlib.Path, tests: list[dict[str, Any]]) -> None:
        self.promtool("test", "rules", self.path("tests.yml", json.dumps({"rule_files": [str(file)], "evaluation_interval": "1m", "tests": tests})))

    def test_prometheus_takes_them(self) -> None:
        for name in ("prometheus.yml", "cluster.yml"):
            self.promtool("check", "config", str(DEPLOY / "prometheus" / name))

    def test_each_alert_fires_for_its_trouble_alone(self) -> None:
        fired: set[str] = set()
        tests = []
        for different, alerts in [({}, set[str]()), *TROUBLE]:
            fired |= alerts
            tests.append({"interval": "1m", "name": str(alerts), "input_series": of_instance(HEALTHY | HEALTHY_CLUSTER | different),
                          "promql_expr_test": [firing("alertname", "50m", {f'alertname="Varpulis{alert}"' for alert in alerts})]})
        self.assertEqual({f"Varpulis{alert}" for alert in fired}, {rule["alert"] for rule in rules() if "alert" in rule and "Budget" not in rule["alert"]})
        self.check_tests(RULES[0], tests)

    def check_cases(self, cases: list[tuple[Series, set[str]]]) -> None:
        self.check_tests(RULES[0], [{"interval": "1m", "name": str(series), "input_series": of_instance(series),
                                     "promql_expr_test": [firing("alertname", "50m", {f'alertname="Varpulis{alert}"' for alert in alerts})]} for series, alerts in cases])

    def test_targets_that_leave_service_discovery(self) -> None:
        worker = 'up{role="worker"}'
        self.check_cases([
            ({}, {"Absent"}),
            ({'up{role="server"}': stays(1)}, set()),
            ({'up{role="server",namespace="a"}': ENDS, 'up{role="server",namespace="b"}': stays(1)}, {"RoleAbsent"}),
            ({COORDINATOR: ENDS, worker: stays(1)}, {"RoleAbsent"}),
            ({COORDINATOR: stays(1), worker: ENDS}, {"RoleAbsent"}),
            ({worker: stays(1)}, {"RoleAbsent"}),
            ({COORDINATOR: stays(1), worker: stays(1), 'up{role="worker",pod="scaled-down"}': ENDS}, set())])

    def test_sinks_that_are_late_or_unreachable(self) -> None:
        self.check_cases([({"up": stays(1)} | series, alerts) for series, alerts in (
            ({ROW_AGE: stays(100), BATCH_DELAY: stays(0)}, {"SinkBehind"}),
            ({ROW_AGE: stays(100), BATCH_DELAY: stays(60)}, set[str]()),
            ({'varpulis_pipeline_issues{cause="sink_unreachable",level="warning"}': stays(1)}, {"HealthWarning"}))])

    def test_the_dashboard_counts_each_stalled_or_blocked_pipeline_once(self) -> None:
        series: Series = {}
        for name, stalled, blocking in (("healthy", 0, 0), ("blocked", 0, 900), ("stalled", 1, 0), ("both", 1, 900)):
            series[f'varpulis_pipeline_stalled{{pipeline="{name}"}}'] = stays(stalled)
            series |= {f'varpulis_sink_blocking_seconds{{pipeline="{name}",sink="{sink}"}}': stays(blocking) for sink in "AB"}
        query = next(each for each in filled_in(DASHBOARD) if "varpulis_pipeline_stalled" in each)
        self.check_tests(RULES[0], [{"interval": "1m", "input_series": of_instance(series),
                                     "promql_expr_test": [{"expr": query, "eval_time": "1m", "exp_samples": [{"labels": "{}", "value": 3}]}]}])

    def test_memory_alerts_fire_below_the_limits_of_the_chart(self) -> None:
        values = yaml.safe_load((DEPLOY / "helm/varpulis/values.yaml").read_text())
        pod = 'container="varpulis",namespace="plant",pod="varpulis-coordinator-2"'
        process = ("process_resident_memory_bytes", "varpulis_memory_limit_bytes")
        container = (f"container_memory_working_set_bytes{{{pod}}}", f'kube_pod_container_resource_limits{{{pod},resource="memory"}}')
        cases: list[tuple[Series, set[str]]] = [({"up": stays(1), process[0]: stays(5e9), process[1]: stays(64e9)}, set())]
        for role, (used, limit) in (("server", process), ("worker", process), ("coordinator", container)):
            size = int(values[role]["resources"]["limits"]["memory"].removesuffix("Gi")) << 30
            for share, alerts in ((0.5, set[str]()), (0.85, {"HighMemoryUsage"}), (0.95, {"HighMemoryUsage", "CriticalMemoryUsage"})):
                cases.append(({"up": stays(1), used: stays(share * size), limit: stays(size)}, alerts))
        self.check_cases(cases)

    def test_each_objective_has_a_budget(self) -> None:
        inputs = of_instance(HEALTHY, "healthy")
        for objective, different in BURNING.items():
            inputs += of_instance(HEALTHY | different, objective)
        expected = {f'alertname="VarpulisBudgetBurnsInTwoDays",instance="{objective}",slo="{objective}"' for objective in BURNING}
        # Later ones follow when it has burned for longer.
        at_once = firing("alertname, instance, slo", "10m", expected)
        self.check_tests(RULES[1], [{"interval": "1m", "input_series": inputs, "promql_expr_test": [at_once]}])

    def test_the_slower_a_budget_burns_the_later_somebody_is_told(self) -> None:
        minutes = 5 * 60  # longer times than that count as far as there are numbers
        inputs, expected = [], set()
        for number, times in enumerate((20, 8, 4, 2, 0.5)):
            instance = f"{times}-times"
            series = {'varpulis_events_total{event_type="Order"}': f"0+100000x{minutes}", ERRORS: f"0+{100 * times:g}x{minutes}"}
            inputs += of_instance(series, instance)
            expected |= {f'alertname="VarpulisBudget{alert}",instance="{instance}"' for alert in BUDGET_ALERTS[number:]}
        self.check_tests(RULES[1], [{"interval": "1m", "input_series": inputs, "promql_expr_test": [firing("alertname, instance", "5h", expected)]}])


class Prometheus(Server):
    """With a configuration of deploy/, which looks each second, and at other targets: `targets` has them by those of the file."""
    ready = "Server is ready to receive web requests"
    program = shutil.which("prometheus")

    def __init__(self, file: str, targets: dict[str, str]) -> None:
        self.file, self.targets = file, targets
        super().__init__()

    def prepare(self) -> None:
        text = (DEPLOY / "prometheus" / self.file).read_text()
        listed = {each for job in yaml.safe_load(text)["scrape_configs"] for group in job["static_configs"] for each in group["targets"]}
        assert listed == set(self.targets), listed
        for before, now in (*((f'"{before}"', f'"{now}"') for before, now in self.targets.items()), ("interval: 15s", "interval: 1s"), ("interval: 30s", "interval: 1s")):
            assert before in text, before
            text = text.replace(before, now)
        pathlib.Path(self.home.name, "prometheus.yml").write_text(text)
        for file in RULES:
            shutil.copy(file, self.home.name)

    def command(self) -> list[str]:
        return [str(self.program), f"--config.file={self.home.name}/prometheus.yml", f"--storage.tsdb.path={self.data}", f"--web.listen-address=127.0.0.1:{self.port}"]

    def ask(self, path: str, **parameters: str) -> Any:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/api/v1/{path}?{urllib.parse.urlencode(parameters)}", timeout=10) as answer:
            return json.load(answer)["data"]


@unittest.skipIf(Prometheus.program is None, "prometheus is not installed")
class Scraped(Program):
    def test_prometheus_finds_what_dashboards_ask_for(self) -> None:
        rules_text = "stream Large = Order .where(total > 10) .emit(total: total)\nstream Paid = Order as order -> Payment where id == order.id .within(1h) .emit(id: order.id)\n"
        rules_text = 'connector In = file(path: "in.jsonl")\nconnector Out = file(path: "out.jsonl")\n' + rules_text
        rules_text += "stream Copied = Order .from(In) .emit(id: id) .to(Out)\n"
        orders = pathlib.Path(self.path("in.jsonl", ""))
        run = subprocess.Popen([self.program, "run", "-q", "--metrics", "0", "-e", rules_text], stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True, cwd=self.folder.name)
        self.addCleanup(run.communicate)
        self.addCleanup(run.kill)
        assert run.stdin is not None and run.stderr is not None
        said = run.stderr.readline()
        self.assertIn("metrics are at", said)
        prometheus = Prometheus("prometheus.yml", {"127.0.0.1:9090": said.split("//")[1].split("/")[0]})
        self.addCleanup(prometheus.close)
        wanted = {query for query in filled_in(DASHBOARD) if "varpulis_pipeline_up" not in query}  # only servers export it

        def all_have_results() -> bool:
            with orders.open("a") as file:
                file.write('{"type": "Order", "id": 1, "total": 15}\n')
            wanted.difference_update([query for query in wanted if prometheus.ask("query", query=query)["result"]])
            return not wanted

        wait_until(all_have_results, lambda: f"results for {wanted}", progress=lambda: len(wanted), interval=0.2)
        told = [rule for group in prometheus.ask("rules")["groups"] for rule in group["rules"]]
        self.assertEqual([rule for rule in told if rule["health"] == "err" or rule.get("state") == "firing"], [])

    def test_prometheus_finds_what_the_dashboard_of_a_cluster_asks_for_and_sees_a_worker_die(self) -> None:
        ports = [str(free_port()) for _ in range(3)]
        cluster = Cluster(self, "--metrics", "--metrics-port", ports[0], workers=0)
        for port in ports[1:]:
            cluster.add_worker("--metrics", "--metrics-port", port)
        cluster.deploy(SUMS)
        cluster.inject("rules", "T", v=1)  # without any input, its health becomes unknown
        prometheus = Prometheus("cluster.yml", {listed: f"127.0.0.1:{port}" for listed, port in zip(("10.0.0.1:9090", "10.0.0.1:9092", "10.0.0.2:9092"), ports, strict=True)})
        self.addCleanup(prometheus.close)
        wait_until(lambda: all(prometheus.ask("query", query=query)["result"] for query in filled_in(CLUSTER_DASHBOARD)), "an answer to each query")

        def alerts() -> set[str]:
            """Those that wait for their time, too."""
            return {each["labels"]["alertname"] for each in prometheus.ask("alerts")["alerts"]} - {"VarpulisNoEventsReceived"}

        # Targets count as absent until their first scrape.
        wait_until(lambda: not alerts() & {"VarpulisAbsent", "VarpulisRoleAbsent"}, "the first scrapes")
        self.assertEqual(alerts(), set())
        wait_until(lambda: len(prometheus.ask("query", query='process_resident_memory_bytes{role="worker"} < varpulis_memory_limit_bytes')["result"]) == 2, "the memory limits")
        cluster.owner().kill()
        wait_until(lambda: "VarpulisWorkerSilent" in alerts(), "the alert")
        self.assertEqual([rule for group in prometheus.ask("rules")["groups"] for rule in group["rules"] if rule["health"] == "err"], [])
        cluster.kill()
        wait_until(lambda: "VarpulisCoordinatorDown" in alerts(), "the alert")


if __name__ == "__main__":
    main()
