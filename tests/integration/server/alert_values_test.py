"""The chart of an alert, the histogram of a search, and the history of rates.   usage: alert_values_test.py PROGRAM"""
import contextlib
import pathlib
import sqlite3
import urllib.parse
from typing import Any

from api import Api
from clusters import Cluster
from machines import Machine
from program import Program, main
from stored_alerts_test import alerts, at, event, send
from waiting import wait_until

LIMITS = "store,freezer,max\nnorth,1,-15\nnorth,2,-10\nsouth,2,-30\n"
TABLE = 'table Limits = file("limits.csv") .key(store, freezer)\n'
LIMIT = "Limits[[store, freezer]].max"
# Only north 2 passes -10, in seconds 3 to 5. No other freezer has one of its values.
CURVE = [-20, -19, -18, -8, -7, -6, -17, -16]
READINGS = [event("Reading", second, store=store, freezer=freezer, watts=100 + second, celsius=celsius + offset)
            for second, celsius in enumerate(CURVE) for store, freezer, offset in (("north", 1, -40), ("north", 2, 0), ("south", 2, -60))]
# The source, the seconds of the events that its first alert has, and its threshold.
RULES = {
    "literal": ("stream Warm = Reading .partition_by(store, freezer) .where(celsius > -10) .alert()", [3], {}),
    "constant": ("const MAX = -12\nstream Warm = Reading .where(MAX + 2 < celsius) .alert(key: [store, freezer])", [3], {"expression": "MAX + 2"}),
    "named": ('stream S = Reading .where(not (celsius <= -10)) .alert(name: "Warm", key: f"{store}/{freezer}")', [3], {}),
    "lookup": (TABLE + f"stream Warm = Reading .where(celsius > {LIMIT}) .alert()", [3], {"expression": LIMIT}),
    "crossing": (("stream Warm = Reading .partition_by(store, freezer) .where(celsius > -10 and prev(celsius) <= -10)"
                 " .emit(s: store, f: freezer, before: prev(celsius)) .alert(key: [s, f])"), [3], {}),
    "pattern": (("stream Warm = Reading where celsius > -10 as a -> Reading where celsius > -10 as b"
                " .partition_by(store, freezer) .within(5s) .emit(n: 1)"), [3, 4], {}),
    "correlated": (("stream Warm = Reading where celsius > -10 as a -> Reading where store == a.store and freezer == a.freezer"
                   " .within(5s) .emit(n: 1)"), [3, 4], {}),
    "sustained": ('connector Notify = http(url: "http://127.0.0.1:1/")\n' + TABLE +
                  f"stream High = Reading .partition_by(store, freezer) .where(celsius > {LIMIT})\n"
                  f"stream Warm = High as start -> NOT Reading where celsius <= {LIMIT} .partition_by(store, freezer) .within(2s)"
                  " .emit(store: start.store, freezer: start.freezer) .alert(key: [store, freezer])", [3], {"expression": LIMIT}),
    "enriched": (('stream Warm = Reading .partition_by(store, freezer) .enrich(file("stores.csv"), key: store, fields: [max])'
                 " .where(celsius > max) .emit(limit: max) .alert()"), [3], {"expression": "max"}),
    "sql": (('SELECT * FROM reading MATCH_RECOGNIZE (PARTITION BY STORE, FREEZER ORDER BY "timestamp" MEASURES COUNT(*) AS n'
            " PATTERN (A{2}) DEFINE A AS CELSIUS > -10)"), [3, 4], {}),
    "renamed": (('SELECT * FROM (SELECT store AS s, freezer, celsius AS c, "timestamp" FROM Reading) MATCH_RECOGNIZE'
                ' (PARTITION BY s, freezer ORDER BY "timestamp" MEASURES COUNT(*) AS n PATTERN (A) DEFINE A AS c > -10)'), [3], {}),
}
FILES = {"limits.csv": LIMITS, "stores.csv": "store,max\nnorth,-10\nsouth,-30\n"}


def get(api: Any, path: str, status: int = 200, **query: Any) -> Any:
    answer = api.call("GET", f"/api/v1/{path}?{urllib.parse.urlencode(query)}")
    api.test.assertEqual(answer.status, status, answer)
    return answer.json


def deploy(api: Any, source: str, name: str = "rules", **settings: Any) -> str:
    files = [{"path": path, "content": content} for path, content in FILES.items() if path in source]
    answer = api.call("POST", "/api/v1/pipelines", {"name": name, "source": source, "files": files} | settings)
    api.test.assertEqual(answer.status, 201, answer)
    return str(answer.json["id"])


def first_values(api: Any, pipeline: str, **query: Any) -> Any:
    wait_until(lambda: alerts(api, pipeline=pipeline), "an alert")
    return get(api, f"alerts/{alerts(api, pipeline=pipeline)[-1]['id']}/values", **query)


def pairs(points: list[Any]) -> list[tuple[str, float | None]]:
    return [(each["timestamp"], each.get("value")) for each in points]


ALL_SECONDS = range(len(CURVE))


def curve(seconds: Any = ALL_SECONDS) -> list[tuple[str, float | None]]:
    return [(at(second), CURVE[second]) for second in seconds]


class Values(Program):
    def test_each_form_of_rule_gives_the_curve_of_its_key_and_its_threshold(self) -> None:
        api = Api(self)
        for name, (source, matched, threshold) in RULES.items():
            with self.subTest(name):
                pipeline = deploy(api, source, name)
                send(api, *READINGS, pipeline=pipeline)
                values = first_values(api, pipeline)
                self.assertEqual((values["recording"], pairs(values["points"])), ("complete", curve()))
                self.assertEqual(pairs(values["matched"]), curve(matched))
                self.assertEqual(values["thresholds"], [{"comparison": ">", "value": -10} | threshold])

    def test_another_field_has_no_threshold(self) -> None:
        api = Api(self)
        pipeline = deploy(api, RULES["literal"][0])
        send(api, *READINGS)
        values = first_values(api, pipeline, field="watts")
        self.assertEqual([each["field"] for each in values["fields"]], ["celsius", "watts", "freezer"])
        self.assertEqual(([each["value"] for each in values["points"]], values["thresholds"]), (list(range(100, 108)), []))
        self.assertIn("`store`", first_values(api, pipeline, status=400, field="store")["error"])

    def test_a_window_alert_finds_its_events_by_the_key_and_the_filter(self) -> None:
        api = Api(self)
        pipeline = deploy(api, 'stream Warm = Reading .where(store == "north") .partition_by(freezer) .window(3s)'
                               " .aggregate(mean: avg(celsius)) .where(mean > -10) .alert()")
        send(api, *READINGS)
        values = first_values(api, pipeline)
        self.assertEqual((pairs(values["points"]), values["thresholds"]), (curve(), []))

    def test_the_threshold_is_that_of_the_alerts_version(self) -> None:
        api = Api(self)
        pipeline = deploy(api, RULES["literal"][0])
        send(api, *READINGS)
        api.call("POST", "/api/v1/pipelines/rules/reload", {"source": RULES["literal"][0].replace("-10", "5")})
        self.assertEqual(first_values(api, pipeline)["thresholds"], [{"comparison": ">", "value": -10}])

    def test_a_limit_that_the_alert_does_not_reveal_has_no_value(self) -> None:
        api = Api(self)
        pipeline = deploy(api, "table Max = Limit .key(store)\nstream Warm = Reading .where(celsius > coalesce(Max[store].max, 0)) .alert()")
        send(api, event("Limit", 0, store="north", max=-10), *READINGS)
        self.assertEqual(first_values(api, pipeline)["thresholds"], [{"comparison": ">", "expression": "coalesce(Max[store].max, 0)"}])

    def flood(self, api: Api, megabytes: int) -> None:
        for _ in range(megabytes):
            send(api, *(event("Reading", 4 + i % 3, store="east", freezer=i, celsius=-50, note="x" * 1000) for i in range(1000)))

    def test_other_keys_do_not_crowd_the_key_out(self) -> None:
        api = Api(self)
        pipeline = deploy(api, RULES["literal"][0])
        send(api, *READINGS)
        self.flood(api, 10)
        self.assertTrue(get(api, "pipelines/rules/recording", limit=100_000)["truncated"])
        values = first_values(api, pipeline)
        self.assertEqual((pairs(values["points"]), values["truncated"]), (curve(), False))

    def test_without_the_recording_the_match_remains(self) -> None:
        for megabytes, status in (1, "expired"), (0, "disabled"):
            api = Api(self, "--max-recording", str(megabytes))
            pipeline = deploy(api, RULES["pattern"][0])
            send(api, *READINGS)
            self.flood(api, 2 * megabytes)
            values = first_values(api, pipeline)
            self.assertEqual((values["recording"], values["points"], pairs(values["matched"])), (status, [], curve([3, 4])))
            self.assertEqual(values["thresholds"], [{"comparison": ">", "value": -10}])

    def test_a_period_with_too_many_events_is_reported(self) -> None:
        api = Api(self)
        pipeline = deploy(api, "stream Slow = Start -> Reading where celsius > 0 .within(1m) .emit(n: 1)")
        send(api, event("Start", 0))
        for second in range(1, 12):
            send(api, *[event("Reading", second, celsius=0)] * 1000)
        send(api, event("Reading", 20, celsius=1))
        values = first_values(api, pipeline)
        self.assertEqual((values["truncated"], len(values["points"]), pairs(values["points"])[-1]), (True, 10_000, (at(20), 1)))


class Partitioned(Program):
    def check(self, api: Any, **settings: Any) -> None:
        pipeline = deploy(api, RULES["sustained"][0], **settings)
        wait_until(lambda: get(api, "pipelines/rules/rates")["points"], "the first sample")
        send(api, *READINGS, *(each | {"timestamp": at(9)} for each in READINGS[:3]))
        values = first_values(api, pipeline)
        self.assertEqual((pairs(values["points"])[:len(CURVE)], values["thresholds"][0]["value"]), (curve(), -10))
        self.assertEqual(get(api, "alert-histogram")["total"], 1)
        wait_until(lambda: sum(each["events"] for each in get(api, "pipelines/rules/rates")["points"]) == len(READINGS) + 3, "the rates")

    def test_independent_tasks(self) -> None:
        self.check(Machine(self, "state"), partitions=3, partition_mode="independent")

    def test_on_a_cluster(self) -> None:
        self.check(Cluster(self))


class Histogram(Program):
    def test_buckets_count_what_a_search_finds(self) -> None:
        api = Api(self)
        self.assertEqual(get(api, "alert-histogram")["buckets"], [])
        deploy(api, "stream Seen = Reading .alert(key: machine)")
        for part in range(12):
            send(api, *(event("Reading", i % 600, machine=f"m{i % 7}") for i in range(1000 * part, 1000 * part + 1000)))
        whole = get(api, "alert-histogram")
        self.assertEqual((whole["total"], whole["interval_ms"], [each["count"] for each in whole["buckets"]]), (12_000, 10_000, [200] * 60))
        for query in {"key": "m3"}, {"value": "machine=M3"}:
            bucket = get(api, "alert-histogram", **query)["buckets"][4]
            self.assertEqual((bucket["from"], bucket["count"]), (at(40), sum(i % 7 == 3 and 40 <= i % 600 < 50 for i in range(12_000))))
            self.assertEqual(len(alerts(api, **query, **{"from": bucket["from"], "until": bucket["until"]})), bucket["count"])
        empty = get(api, "alert-histogram", **{"state": "resolved", "from": at(0), "until": at(4)})
        self.assertEqual((empty["total"], empty["buckets"][0]["from"]), (0, at(0)))
        self.assertEqual(get(api, "alert-histogram", **{"from": "1678-01-01T00:00:00Z", "until": "2262-01-01T00:00:00Z"})["total"], 12_000)


class OrdinaryOutput(Program):
    def test_open_alerts_are_no_fault(self) -> None:
        api = Api(self)
        deploy(api, "stream Warm = Reading .where(celsius > -10) .alert(severity: if celsius > -7 then \"critical\" else \"low\")")
        send(api, *READINGS)
        wait_until(lambda: get(api, "overview")["open_alerts"] == {"count": 3, "critical": 1}, "the counts")
        overview = get(api, "overview")
        self.assertEqual((overview["level"], overview["faults"]),
                         ("critical", {"summary": "The pipeline is healthy", "level": "ok", "issues": [], "issue_count": 0}))
        send(api, event("Reading", 9))
        wait_until(lambda: [each["cause"]["code"] for each in get(api, "overview")["faults"]["issues"]] == ["rows_dropped"], "the fault")

    def test_a_rolling_sum_is_an_alert_only_if_something_selects_it(self) -> None:
        api = Api(self)
        rolling = "stream Sums = all Sale as s .within(1m) "
        for number, (source, count) in enumerate([
            (rolling + ".emit(total: sum(s.v))", 0),
            ("stream Sums = Sale{1,3} as s .emit(total: sum(s.v))\nstream Copy = Sums .emit(t: total)", 0),
            (rolling + ".where(sum(s.v) > 3) .emit(total: sum(s.v))", 2),
            (rolling + ".emit(total: sum(s.v))\nstream Large = Sums .where(total > 4) .emit(t: total)", 1),
            (rolling + ".emit(total: sum(s.v)) .alert()", 5),
            ("stream Burst = Sale{3} as s .within(1m) .emit(total: sum(s.v))", 3),
        ]):
            with self.subTest(source):
                pipeline = deploy(api, source, f"p{number}")
                send(api, *(event("Sale", second, v=1) for second in range(5)), pipeline=pipeline)
                found = alerts(api, pipeline=pipeline)
                self.assertEqual([(each["event_count"] > 0, "fields" in each) for each in found], [(True, True)] * count)

    def test_a_miss_in_a_database_is_no_fault_but_a_failure_is(self) -> None:
        if not pathlib.Path(self.program).with_name("varpulis_sqlite.so").exists():
            self.skipTest("varpulis_sqlite.so is not built")
        api = Machine(self, "state")
        files = pathlib.Path(self.folder.name, "state/tenants", get(api, "usage")["tenant_id"], "files")
        files.mkdir(parents=True, exist_ok=True)
        with contextlib.closing(sqlite3.connect(files / "list.db")) as database:
            database.execute("CREATE TABLE watched (name TEXT, reason TEXT)")
        for table in "watched", "misspelled":
            deploy(api, f'connector List = database(url: "sqlite:list.db", query: "SELECT reason FROM {table} WHERE name = $1")\n'
                        "stream Hit = Login .enrich(List, key: user, fields: [reason]) .emit(user: user)", table)
            send(api, event("Login", 0, user="ann"), pipeline=table)
        for _ in range(2):
            wait_until(lambda: [(each["pipeline"], each.get("counter")) for each in get(api, "overview")["issues"]] == [("misspelled", "lookup_failed")], "one issue")
            api.restart()


if __name__ == "__main__":
    main()
