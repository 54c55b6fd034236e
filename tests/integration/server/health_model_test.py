"""The overview, the status commands and the metrics report the same issues, and probes ignore them.   usage: health_model_test.py PROGRAM"""
import json
import pathlib
import re
import urllib.request

from api import Api
from clusters import Cluster
from coordinators import Coordinators, Etcd
from crowded import KEY
from program import Program, assert_names, main
from small_machine import SmallDisk
from waiting import wait_until

ALERTING = 'stream Hot = T .where(v > 1) .alert(message: "hot", severity: "critical")'
READING = 'connector In = file(path: "in.jsonl")\nstream All = T .from(In, expect_every: {}) .emit(v: v)'


def issues(api: Api, **headers: str) -> set[str]:
    return {each["cause"]["code"] for each in api.call("GET", "/api/v1/overview", **headers).json["issues"]}


def wait_for_events(api: Api, count: int) -> None:
    wait_until(lambda: api.call("GET", "/api/v1/overview").json["sums"]["events"] == count, "current metrics")


def log_line(api: Api, words: str) -> str:
    """Waits for the next one that contains the words."""
    assert api.process.stderr is not None
    return next(line for line in api.process.stderr if words in line)


def silent_since(api: Api | Coordinators) -> str | None:
    """Of the HTTP input, once the pipeline reports its metrics. None: there is no such issue."""
    found: dict[str, str | None] = {}

    def has_metrics() -> bool:
        found.clear()
        found.update({each["cause"]["code"]: each.get("since") for each in api.call("GET", "/api/v1/overview").json["issues"]})
        return found.keys() <= {"source_silent", "source_idle"}

    wait_until(has_metrics, "the metrics")
    return found.get("source_silent")


def fall_silent(api: Api | Coordinators) -> str | None:
    """Sends events until the server has seen eight pauses, then waits for the issue."""
    samples: set[int] = set()

    def has_learned() -> bool:
        api.call("POST", "/api/v1/pipelines/rules/events", {"event_type": "T", "fields": {"v": 1}})
        samples.add(api.call("GET", "/api/v1/overview").json["sums"]["events"])  # changes only with a new sample
        return len(samples) > 12

    wait_until(has_learned, "enough samples")
    wait_until(lambda: silent_since(api) is not None, "the silence")
    return silent_since(api)


class Health(Program):
    def status(self, api: Api, *words: str, code: int = 0) -> str:
        return self.run_program(*words, "--server", api.url, "--api-key", KEY, code=code).stdout

    def expect_everywhere(self, api: Api, level: str, *codes: str) -> None:
        wait_until(lambda: issues(api) == set(codes), f"the issues {codes}")
        for command in [["status"], ["cluster", "status"]] if isinstance(api, Cluster) else [["status"]]:
            shown = json.loads(self.status(api, *command, "--json", "--check", code=3 if codes else 0))
            self.assertEqual((shown["level"], {each["cause"]["code"] for each in shown["issues"]}), (level, set(codes)))
            self.assertEqual(len(re.findall(r"(?m)^  (critical|warning|unknown) ", self.status(api, *command))), len(codes))
        with urllib.request.urlopen(urllib.request.Request(f"{api.url}/metrics", headers={"x-api-key": KEY}), timeout=30) as answer:
            self.assertEqual(set(re.findall(r'_issues\{.*cause="(\w+)"', answer.read().decode())), set(codes))
        self.assertEqual(api.call("GET", "/health/ready").status, 200)
        self.assertIn(api.call("GET", "/health").json["status"], ("healthy", "up"))

    def check_alerts_drops_and_quota(self, api: Api, ingestion: Api) -> None:
        api.deploy(ALERTING)
        api.inject("rules", "T", v=2)
        api.inject("rules", "T", other=2)
        self.expect_everywhere(api, "critical", "critical_alerts", "rows_dropped")
        other = api.call("POST", "/api/v1/tenants", {"name": "other"}, x_admin_key=KEY).json["api_key"]
        self.assertEqual(issues(api, x_api_key=other), set())

        batch = ("POST", "/api/v1/pipelines/rules/events-batch", {"events": [{"event_type": "T", "fields": {"v": 0}}] * 200})
        api.call(*batch)
        api.call("POST", "/api/v1/alert-rules/acknowledge", {"rule": "Hot"})
        self.expect_everywhere(api, "ok")

        tenant = api.call("GET", "/api/v1/usage").json["tenant_id"]
        self.assertEqual(api.call("PUT", f"/api/v1/admin/tenants/{tenant}/limits", {"events_per_second_limit": 1}, x_admin_key=KEY).status, 200)
        wait_until(lambda: ingestion.call(*batch, x_api_key=KEY).status == 429, "a rejection")
        self.expect_everywhere(api, "warning", "quota_limited")
        self.assertEqual(issues(api, x_api_key=other), set())

    def test_on_a_server(self) -> None:
        api = Api(self, key=KEY)
        self.check_alerts_drops_and_quota(api, api)

    def test_in_a_cluster_whose_worker_receives_the_events(self) -> None:
        cluster = Cluster(self, workers=0, survives=False, key=KEY)
        self.check_alerts_drops_and_quota(cluster, cluster.add_worker())

    def check_memory_warning(self, api: Api, option: str) -> None:
        limit = 16 << 20
        api.deploy("stream Few = T .distinct(k % 2) .emit(k: k)\nstream Hoard = T as a -> Never .partition_by(k) .emit(text: a.text)")
        # The texts alone are 50 % and then 82 % of the limit.
        for keys, codes in ((range(420), set()), (range(420, 690), {"memory_near_limit"})):
            for first in keys[::30]:
                events = [{"event_type": "T", "fields": {"k": k, "text": f"{k:020000}"}} for k in range(first, first + 30)]
                self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events}).status, 200)
            wait_for_events(api, keys.stop)
            self.expect_everywhere(api, "warning" if codes else "ok", *codes)
        [issue] = api.call("GET", "/api/v1/overview").json["issues"]
        self.assertEqual((issue["stream"], issue["cause"]["limit_bytes"]), ("Hoard", limit))
        self.assertTrue(0.8 * limit <= issue["used_bytes"] <= limit, issue)
        self.assertGreater(issue["growth_bytes_per_minute"], 0)
        assert_names(issue["message"], option, "`Hoard`", "per minute")
        self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/reload", {"source": "stream Hoard = T .emit(k: k)"}).status, 200)
        wait_until(lambda: "memory_near_limit" not in issues(api), "the end of the warning")

    def test_a_server_warns_near_the_memory_limit_of_a_tenant(self) -> None:
        self.check_memory_warning(Api(self, "--max-tenant-memory", "16", "--max-program-memory", "64", key=KEY), "--max-tenant-memory")

    def test_a_cluster_warns_near_the_memory_limit_of_a_pipeline(self) -> None:
        cluster = Cluster(self, workers=1, survives=False, key=KEY, worker_options=("--max-program-memory", "16"))
        self.check_memory_warning(cluster, "--max-program-memory")

    def test_one_evicted_key_is_logged_and_is_an_issue(self) -> None:
        api = Api(self, key=KEY)
        api.deploy("stream New = T .distinct(id, max_keys: 500) .emit(id: id)")
        api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": [{"event_type": "T", "fields": {"id": key}} for key in range(501)]})
        self.expect_everywhere(api, "warning", "state_evicted")
        assert_names(log_line(api, "has evicted state"), "rules", "`New`", "Hint")

    def test_retention_spares_a_critical_alert_and_reports_open_ones(self) -> None:
        api = Api(self, "--max-alerts", "1", key=KEY)
        api.deploy(ALERTING + '\nstream Seen = U .alert(severity: "low")')
        api.inject("rules", "T", v=2)
        api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": [{"event_type": "U", "fields": {"n": n}} for n in range(5000)]})
        self.assertEqual(len(api.call("GET", "/api/v1/alerts?severity=critical").json["alerts"]), 1)
        self.expect_everywhere(api, "critical", "critical_alerts", "open_alerts", "alerts_evicted")
        assert_names(log_line(api, "retention deleted"), "rules", "--max-alerts")

    def test_silence_bad_records_and_dead_letters(self) -> None:
        api = Api(self, "--state-dir", "state", key=KEY)
        api.deploy(READING.format("1s"))
        (next(pathlib.Path(self.path("state")).glob("tenants/*/files")) / "in.jsonl").write_text('{"v": 1}\n{"v": \n')
        self.expect_everywhere(api, "warning", "source_silent", "bad_records", "dead_letters")
        api.call("POST", "/api/v1/pipelines/rules/pause")
        self.expect_everywhere(api, "warning", "dead_letters")
        api.call("DELETE", "/api/v1/pipelines/rules/dlq")
        self.expect_everywhere(api, "inactive")

    def test_a_restart_does_not_hide_a_silent_source(self) -> None:
        api = Api(self, "--state-dir", "state", key=KEY)
        api.deploy("stream All = T .emit(v: v)")
        since = fall_silent(api)
        api.kill()
        api.start()
        self.assertEqual(silent_since(api), since)

    def test_a_new_leader_does_not_hide_a_silent_source(self) -> None:
        cluster = Coordinators(self, count=2, workers=1, etcd=Etcd(self), key=KEY, timeout=60)
        cluster.deploy("stream All = T .emit(v: v)")
        since = fall_silent(cluster)
        cluster.leader().kill()
        self.assertEqual(silent_since(cluster), since)

    def test_disk_space(self) -> None:
        disk = SmallDisk(self, 90)
        api = Api(self, "--state-dir", disk.state, key=KEY)
        self.expect_everywhere(api, "warning", "disk_low")
        disk.fill()
        wait_until(lambda: issues(api) == {"disk_full"}, "the full disk")

    def test_disk_space_of_a_worker(self) -> None:
        disk = SmallDisk(self, 90)
        cluster = Cluster(self, workers=1, survives=False, key=KEY, worker_options=("--state-dir", disk.state))
        cluster.deploy(ALERTING)
        cluster.inject("rules", "T", v=0)
        self.expect_everywhere(cluster, "warning", "disk_low")

    def test_an_alert_that_cannot_be_stored(self) -> None:
        api = Api(self, "--state-dir", SmallDisk(self, 60).state, key=KEY)  # the store leaves 64 MB free
        api.deploy(ALERTING)
        api.inject("rules", "T", v=2)
        self.expect_everywhere(api, "warning", "disk_low", "metrics_unavailable")

    def test_topics_that_cannot_be_monitored_separately_cause_a_warning(self) -> None:
        streams = "".join(f'stream {each} = T .from(Bus, topic: "{each}", expect_every: 5m) .emit(v: v)\n' for each in "AB")
        done = self.run_program("check", self.path("rules.vpl", 'connector Bus = mqtt(url: "mqtt://127.0.0.1")\n' + streams))
        assert_names(done.stdout + done.stderr, "`expect_every`", "all topics")

    def test_an_invalid_interval_is_rejected(self) -> None:
        for value in ('"5m"', "300", "10ms"):
            done = self.run_program("check", self.path("rules.vpl", READING.format(value)), code=1)
            assert_names(done.stdout + done.stderr, "`expect_every`", "at least 1s")


if __name__ == "__main__":
    main()
