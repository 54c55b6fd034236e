"""Harmful disorder and unread sources appear in health, logs and metrics.   usage: disorder_test.py PROGRAM"""
import json
import pathlib
import re
import signal
import urllib.request
from typing import Any

from api import Api
from clusters import Cluster
from program import Program, assert_names, main
from waiting import wait_until

from server import free_port

ABSENCE = "A as a -> NOT B where k == a.k .within(10m) .emit(k: a.k)"
PATTERNS = {
    "sequence": "A as a -> B .partition_by(k) .within(10m) .emit(k: a.k)",
    "one-run": "A as a -> B .partition_by(k) .stnm() .within(10m) .emit(k: a.k)",
    "absence": "A as a -> NOT B .partition_by(k) .within(10m) .emit(k: a.k)",
    "correlated": ABSENCE,
}
RULES = PATTERNS | {
    "join": "join(A, B) .on(A.k == B.k) .window(10m) .emit(k: A.k)",
    "pairs": "join(A, B) .on(A.k == B.k, pairs: all) .window(10m) .emit(k: A.k)",
    "outer": "left_join(A, B) .on(A.k == B.k, unmatched: at_expiry) .window(10m) .emit(k: A.k)",
    "window": "merge(A, B) .partition_by(k) .window(10m) .aggregate(n: count()) .emit(n: n)",
    "session": "merge(A, B) .partition_by(k) .window(session: 10m) .aggregate(n: count()) .emit(n: n)",
}
# Type, key and minute. At minute 12, the deadline of key 1 has passed and that of key 2 has not.
ORDERED = [("A", 1, 0), ("A", 2, 5), ("A", 3, 12)]
HARMFUL, HARMLESS = ("B", 1, 8), ("B", 2, 8)


def at(minute: int) -> str:
    return f"2020-01-01T00:{minute:02}:00Z"


def send(api: Api, name: str, *events: tuple[str, int, int]) -> None:
    batch = [{"event_type": kind, "timestamp": at(minute), "fields": {"k": key}} for kind, key, minute in events]
    assert api.call("POST", f"/api/v1/pipelines/{name}/events-batch", {"events": batch}).status == 200


def overview(api: Api, name: str = "rules") -> Any:
    return api.call("GET", f"/api/v1/overview/{name}").json


def issues(api: Api, name: str = "rules", code: str = "out_of_order") -> list[Any]:
    return [each for each in overview(api, name)["program"]["issues"] if each["cause"]["code"] == code]


def only_issue(api: Api, name: str = "rules", code: str = "out_of_order") -> Any:
    wait_until(lambda: bool(issues(api, name, code)), f"{code} in {name}", 20)
    (issue,) = issues(api, name, code)
    return issue


def metric(url: str, name: str) -> dict[str, float]:
    with urllib.request.urlopen(f"{url}/metrics", timeout=30) as answer:
        found = re.findall(rf'(?m)^varpulis_{name}{{.*connector="(\w+)".*}} (\S+)$', answer.read().decode())
    return {connector: float(value) for connector, value in found}


def append(file: pathlib.Path, *events: tuple[str, int, int]) -> None:
    with file.open("a") as out:
        out.writelines(json.dumps({"type": kind, "timestamp": at(minute), "k": key}) + "\n" for kind, key, minute in events)


class Disorder(Program):
    def test_only_events_that_miss_a_deadline_are_reported(self) -> None:
        api = Api(self)
        for name, rule in RULES.items():
            api.deploy(f"stream S = {rule}", name)
            send(api, name, *ORDERED)
            send(api, name, HARMLESS)
            self.assertEqual(issues(api, name), [], name)
            send(api, name, HARMFUL)
        for name in RULES:
            with self.subTest(name):
                issue = only_issue(api, name)
                self.assertEqual([issue[each] for each in ("count", "delay_ms", "watermark", "streams")], [1, 240_000, "5m", ["S"]])
                assert_names(issue["message"], "the API", "4m", "`.watermark(out_of_order: 5m)`")
        self.assertEqual(api.stop().count("missed a deadline"), len(RULES))

    def test_a_first_step_that_arrives_after_its_own_deadline(self) -> None:
        api = Api(self)
        for name, rule in PATTERNS.items():
            with self.subTest(name):
                api.deploy(f"stream S = {rule}", name)
                send(api, name, ("B", 1, 1), ("B", 2, 20), ("A", 1, 0))
                self.assertEqual(only_issue(api, name)["watermark"], "30m")

    def test_the_suggested_watermark_ends_the_issue(self) -> None:
        api = Api(self)
        rule = "stream S = A .watermark(out_of_order: {}) .window(1m) .aggregate(n: count()) .emit(n: n)"
        api.deploy(rule.format("1m"))
        send(api, "rules", ("A", 1, 12), ("A", 1, 8))
        api.call("POST", "/api/v1/pipelines/rules/reload", {"source": rule.format(only_issue(api)["watermark"])})
        send(api, "rules", ("A", 1, 32), ("A", 1, 28))
        wait_until(lambda: overview(api)["program"]["sums"]["events"] == 4, "current metrics")
        self.assertEqual(issues(api), [])
        self.assertEqual(metric(api.url, "source_out_of_order_events_total"), {"_api": 1})

    def test_tasks_in_a_cluster(self) -> None:
        cluster = Cluster(self, workers=2, survives=False)
        cluster.call("POST", "/api/v1/pipelines", {"name": "rules", "source": f"stream S = {ABSENCE}", "partitions": 2})
        send(cluster, "rules", *ORDERED, HARMLESS, HARMFUL)
        self.assertEqual(only_issue(cluster)["count"], 1)

    def test_a_source_that_no_stream_reads(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        cluster.deploy("".join(f'connector {each} = file(path: "{each}.jsonl")\nstream Of{each} = A .from({each}) .emit(k: k)\n' for each in ("Mixed", "Wrong")))
        files = next(pathlib.Path(self.folder.name).glob(f"{cluster.owner().name}/**/files"))
        append(files / "Mixed.jsonl", ("Other", 1, 0), ("A", 1, 0), ("Other", 1, 0))
        append(files / "Wrong.jsonl", ("card", 1, 0), ("cash", 1, 0))
        issue = only_issue(cluster, code="source_unread")
        self.assertEqual((issue["cause"]["connector"], issue["count"], issue["event_types"]), ("Wrong", 2, ["card", "cash"]))
        assert_names(issue["message"], "`card`", 'type_field: "none"')
        wait_until(lambda: "no stream reads" in cluster.owner().said(), "the log line")
        append(files / "Wrong.jsonl", ("A", 1, 0))
        wait_until(lambda: not issues(cluster, code="source_unread"), "the end of the issue")

    def test_a_blocking_source_is_reported_once(self) -> None:
        cluster = Cluster(self, workers=1, survives=False)
        cluster.deploy(f"""connector Log = file(path: "a.jsonl")
connector Bus = mqtt(url: "mqtt://127.0.0.1:{free_port()}")
stream As = A .from(Log)
stream Bs = B .from(Bus, topic: "b")
stream S = {ABSENCE}""")
        append(next(pathlib.Path(self.folder.name).glob(f"{cluster.owner().name}/**/files")) / "a.jsonl", *ORDERED)
        wait_until(lambda: "blocking_seconds" in only_issue(cluster, code="source_unreachable"), "the blocked merge")
        assert_names(only_issue(cluster, code="source_unreachable")["message"], "`Bus`", "`max_wait:`")
        splits = {each["connector"]: each.get("splits", []) for each in overview(cluster)["sources"]}
        self.assertEqual(([each["state"] for each in splits["Bus"]], sum(each["queued"] for each in splits["Log"])), (["unreachable"], 3))

    def test_run_names_the_delayed_connector(self) -> None:
        self.path("rules.vpl", "".join(f'connector {each}s = file(path: "{each}.jsonl")\nstream Of{each} = {each} .from({each}s)\n' for each in "AB") + f"stream S = {ABSENCE}")
        first, second = (pathlib.Path(self.path(f"{each}.jsonl", "")) for each in "AB")
        append(first, *ORDERED)
        append(second)
        port = free_port()
        url = f"http://127.0.0.1:{port}"
        process = self.start("run", "rules.vpl", "--stats=json", "--metrics", str(port)).process
        assert process.stdout is not None
        self.assertIn('"k": 1', process.stdout.readline())
        append(second, HARMFUL)
        wait_until(lambda: metric(url, "source_out_of_order_delay_seconds") == {"As": 0, "Bs": 240}, "the metric")
        self.assertEqual(metric(url, "split_event_time_seconds")["As"], 1_577_836_800 + 12 * 60)
        process.send_signal(signal.SIGTERM)
        assert process.stderr is not None
        said = process.stderr.read()
        assert_names(said, "source `Bs`", "`.watermark(out_of_order: 5m)`")
        sources = json.loads(said.splitlines()[-1])["live"]["sources"]
        self.assertEqual([(each.get("out_of_order"), each["splits"][-1]["event_time"]) for each in sources], [(None, at(12)), (1, at(8))])


if __name__ == "__main__":
    main()
