"""SQL on a server, by itself and imported by VPL.   usage: sql_deploy_test.py PROGRAM"""
import importlib.util
import itertools
import unittest
from typing import Any

from api import Api
from program import Program, assert_names, main
from socket_api_test import Talk
from sql_dips import CSV, DIP, DIPS, IMPORTER, TICKS
from waiting import wait_until

FAULTS = """SELECT * FROM faults MATCH_RECOGNIZE (PARTITION BY pump ORDER BY ts MEASURES FIRST(F.n) AS a, LAST(F.n) AS b
  AFTER MATCH SKIP TO NEXT ROW PATTERN (F{2}) WITHIN INTERVAL '1' MINUTE DEFINE F AS n >= 0)"""
MODES: dict[str, dict[str, Any]] = {"one": {}, "ordered": {"partitions": 3}, "independent": {"partitions": 3, "partition_mode": "independent"}}


def fault(n: int, envelope: dict[str, Any] | None = None, **fields: Any) -> dict[str, Any]:
    return {"event_type": "faults", "fields": {"pump": "p1", "n": n} | fields} | (envelope or {})


class Deploy(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, "--state-dir", "state")
        self.path("dips.sql", DIPS)
        self.path("main.vpl", IMPORTER)

    def command(self, *words: str, code: int = 0) -> str:
        done = self.run_program(*words, "--server", self.api.url, code=code)
        return done.stdout + done.stderr

    def send(self, pipeline: str, tick: int) -> dict[str, Any]:
        return {each["event_type"]: each["fields"] for each in self.api.inject(pipeline, "Tick", **TICKS[tick])}

    def source(self, pipeline: str) -> str:
        return str(self.api.call("GET", f"/api/v1/pipelines/{pipeline}").json["source"])

    def match_across_reload_and_restart(self, file: str) -> dict[str, Any]:
        name = file.partition(".")[0]
        self.command("deploy", file)
        self.assertEqual([self.send(name, 0), self.send(name, 1)], [{}, {}])
        self.path("dips.sql", "CREATE VIEW Cheap AS SELECT price FROM Tick WHERE price < 20;\n" + DIPS)
        self.command("deploy", file)
        self.assertEqual(self.send(name, 2), {"Cheap": {"price": 17}})
        self.api.kill()
        self.api.start()
        outputs = self.send(name, 3)
        wait_until(lambda: self.api.call("GET", "/api/v1/alerts").json["alerts"], "the alert")
        for alert in self.api.call("GET", "/api/v1/alerts").json["alerts"]:
            details = self.api.call("GET", f"/api/v1/alerts/{alert['id']}").json
            self.assertEqual((alert["key"], alert["timestamp"]), ("x", TICKS[3]["ts"]))
            self.assertEqual([(details["match"]["steps"][each["step"]]["name"], each["fields"]["price"]) for each in details["events"]],
                             [("HIGH", 731), ("DOWN", 529), ("DOWN", 17), ("UP", 643)])
        return outputs

    def test_a_query(self) -> None:
        self.assertEqual(self.match_across_reload_and_restart("dips.sql"), {"Dips": DIP})
        self.command("rollback", "dips")
        self.assertEqual(self.source("dips"), DIPS)

    def test_an_imported_query(self) -> None:
        self.assertEqual(self.match_across_reload_and_restart("main.vpl"), {"Dips": DIP, "Deep": {"bottom": 17}})

    def test_the_deployed_text_is_a_complete_program(self) -> None:
        self.command("deploy", "main.vpl")
        expected = self.run_program("run", "main.vpl", self.path("t.csv", CSV)).stdout
        text = self.source("main").replace("dips.sql", "absent.sql")
        self.command("deploy", self.path("copy.vpl", text))
        self.assertEqual(self.source("copy"), text)
        self.run_program("fmt", "copy.vpl")
        self.assertEqual(self.run_program("run", "copy.vpl", "t.csv", "--checkpoint-dir", "saved").stdout, expected)

    def test_diagnostics_point_into_the_sql(self) -> None:
        self.command("deploy", "main.vpl")
        response = self.api.call("POST", "/api/v1/pipelines/main/reload", {"source": self.source("main").replace("PATTERN", "WRONG")})
        self.assertEqual([(each["file"], each["line"], each["column"]) for each in response.json["diagnostics"] if each["code"] == "E270"],
                         [("main.vpl", 8, 8)])
        self.path("dips.sql", DIPS.replace("PATTERN", "WRONG"))
        self.assertIn(" 7:3:", self.command("deploy", "dips.sql", code=1))
        self.assertIn("dips.sql:7:3:", self.command("deploy", "main.vpl", code=1))

    def test_a_final_order_is_rejected(self) -> None:
        assert_names(self.command("deploy", self.path("sorted.sql", "SELECT * FROM Tick ORDER BY price"), code=1), "ORDER BY", "finite")

    def test_a_directory_may_hold_other_sql(self) -> None:
        self.path("report.sql", "SELECT name FROM users")
        found = self.command("deploy-rules", "-d", ".")
        assert_names(found, "1 deployed, 0 failed")
        assert_names(found, "skipped 1 SQL file", "report.sql")

    def test_verify_finds_a_match_lost_to_a_late_row(self) -> None:
        self.command("deploy", "dips.sql")
        self.assertEqual([self.send("dips", tick) for tick in (2, 0, 1, 3)], [{}] * 4)
        found = self.command("verify", "dips", code=3)
        assert_names(found, "1 missed")
        assert_names(found, "no settings were tested in SQL")

    def test_sandbox(self) -> None:
        body = {"source": DIPS, "events": CSV, "format": "csv"}
        self.assertEqual([each["fields"] for each in self.api.call("POST", "/api/v1/sandbox/run", body).json["results"]], [DIP])
        response = self.api.call("POST", "/api/v1/sandbox/whynot", body | {"rule": "Dips", "source": DIPS.replace("DOWN+", "DOWN{3}")})
        self.assertEqual(response.json["answer"]["nearest_miss"]["reasons"][0]["condition"], "price < PREV(price)")
        varied = {"source": "SET n = 1;\n" + DIPS.replace("DOWN+", "DOWN{$n}"), "vary": ["n=2,3"], "incidents": "start,end\n2026-03-02T09:00:00Z,2026-03-02T09:05:00Z\n"}
        combinations = self.api.call("POST", "/api/v1/sandbox/backtest", body | varied).json["combinations"]
        self.assertEqual({each["values"]["n"]: each["later"]["alerts"] for each in combinations}, {2: 1, 3: 0})


class Input(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, "--state-dir", "state", "--log-level", "warn")

    def deploy(self, source: str, mode: str = "one") -> None:
        answer = self.api.call("POST", "/api/v1/pipelines", {"name": mode, "source": source} | MODES[mode])
        self.assertEqual(answer.status, 201, answer)

    def send(self, events: list[dict[str, Any]], mode: str = "one") -> tuple[int, list[tuple[int, int]]]:
        """The number of rejected events, and the matches."""
        answer = self.api.call("POST", f"/api/v1/pipelines/{mode}/events-batch", {"events": events}).json
        return answer["rejected"], [(row["a"], row["b"]) for row in answer["output_events"]]

    def issues(self, code: str) -> list[str]:
        return sorted(each["message"] for each in self.api.call("GET", "/api/v1/overview").json["issues"] if each["cause"]["code"] == code)

    def test_events_without_their_time_are_dead_letters(self) -> None:
        untimed = [fault(9), fault(9, ts=None), fault(9, ts=""), fault(9, ts="soon"), fault(9, {"timestamp": "2025-05-04T08:00:00Z"})]
        timed = [fault(n, ts=f"2025-05-04 08:00:{n:02}") for n in range(20)]
        for mode in MODES:
            with self.subTest(mode):
                self.deploy(FAULTS, mode)
                self.assertEqual(self.send(untimed, mode), (5, []))
                self.assertEqual(self.send([*timed[:19], *untimed, timed[19]], mode), (5, [(n, n + 1) for n in range(19)]))
                self.assertEqual(self.api.call("POST", f"/api/v1/pipelines/{mode}/events", fault(9)).status, 400)
                path = f"/api/v1/pipelines/{mode}/dlq"
                wait_until(lambda path=path: self.api.call("GET", path).json["total"] == 11, "the dead letters")
                for letter in self.api.call("GET", path).json["entries"]:
                    self.assertIn("time column `ts`", letter["error"])
        wait_until(lambda: len(self.issues("bad_records")) == len(MODES), "the issues")
        self.assertIn("time column `ts` is missing or null", self.api.stop())

    @unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
    def test_a_socket_reports_the_rejection(self) -> None:
        self.deploy(FAULTS)
        talk = Talk(self, self.api)
        for fields, is_accepted in (({"n": 1}, False), ({"n": 1, "ts": 5}, True)):
            talk.say("inject_event", event_type="faults", data=fields)
            self.assertEqual(talk.hear("event_injected")["success"], is_accepted)

    def test_recovery_rejects_the_same_events(self) -> None:
        self.deploy(FAULTS)
        self.assertEqual(self.send([fault(0, ts="2025-05-04 08:00:00"), fault(9)]), (1, []))
        self.api.kill()
        self.api.start()
        self.assertEqual(self.send([fault(1, ts="2025-05-04 08:00:01")]), (0, [(0, 1)]))

    def test_timestamp_is_the_time_of_the_event(self) -> None:
        self.deploy(FAULTS.replace("BY ts", "BY timestamp"))
        times = ("08:00:00", "10:00:00", "10:00:01")
        self.assertEqual(self.send([fault(n, {"timestamp": f"2025-05-04T{time}Z"}) for n, time in enumerate(times)]), (0, [(1, 2)]))
        self.assertEqual(self.send([fault(3), fault(4), fault(9, {"timestamp": "soon"})]), (1, [(3, 4)]))
        self.assertIn("using the arrival time", self.api.stop())

    def test_proctime_is_the_arrival_order(self) -> None:
        envelopes = [{"timestamp": "2025-05-04T08:00:30Z"}, {"timestamp": "2025-05-04T08:00:10Z"}, {}, {"timestamp": "2099-01-01T00:00:00Z"},
                     {"timestamp": "2001-01-01T00:00:00Z"}]
        source = FAULTS.replace("BY ts", "BY proctime").replace("WITHIN INTERVAL '1' MINUTE", "")
        for mode in MODES:
            self.deploy(source, mode)
            self.assertEqual(self.send([fault(n, each) for n, each in enumerate(envelopes)], mode), (0, [(n, n + 1) for n in range(4)]), mode)
        self.api.kill()
        self.api.start()
        for mode in MODES:
            self.assertEqual(self.send([fault(5, envelopes[0])], mode), (0, [(4, 5)]), mode)

    def test_a_table_without_a_time_column_does_not_advance_time(self) -> None:
        counts = "SELECT pump, COUNT(*) AS b FROM TABLE(TUMBLE(TABLE faults, DESCRIPTOR(ts), INTERVAL '1' MINUTE)) GROUP BY pump, window_start, window_end"
        pairs = "SELECT l.pump, r.n AS b FROM faults l JOIN faults r ON l.pump = r.pump AND r.ts BETWEEN l.ts + INTERVAL '15' SECOND AND l.ts + INTERVAL '25' SECOND"
        queries = [(f"SELECT p.a, c.b FROM pumps p JOIN ({counts}) c ON p.pump = c.pump", [(1, 3), (2, 3), (3, 3)], ("one", "ordered")),
                   (f"SELECT a, 0 AS b FROM pumps UNION ALL SELECT 0 AS a, b FROM ({counts}) c", [(0, 3), (1, 0), (2, 0), (3, 0)], MODES),
                   (f"SELECT a, 0 AS b FROM pumps UNION ALL SELECT 0 AS a, b FROM ({pairs}) c", [(0, 2), (1, 0), (2, 0), (3, 0)], MODES)]
        pumps = [{"event_type": "pumps", "fields": {"pump": "p1", "a": a}} for a in (1, 2, 3)]
        faults = [fault(n, ts=f"2025-05-04 08:{time}") for n, time in enumerate(("00:00", "00:10", "00:20", "01:00"))]
        for source, wanted, modes in queries:
            for mode, first in itertools.product(modes, ([faults[0], pumps[0]], [pumps[0], faults[0]])):
                with self.subTest(source, mode=mode, first=first[0]["event_type"]):
                    self.api.call("DELETE", f"/api/v1/pipelines/{mode}")
                    self.deploy(source, mode)
                    found = self.send([*first, pumps[1], faults[1]], mode)[1]
                    self.api.kill()
                    self.api.start()
                    self.assertCountEqual(found + self.send([pumps[2], *faults[2:]], mode)[1], wanted)

    def test_a_column_that_no_event_has_is_an_issue_until_one_has_it(self) -> None:
        clauses = """SELECT pump, in_select FROM faults WHERE in_where IS NULL;
            SELECT in_group, SUM(in_sum) AS s FROM TABLE(TUMBLE(TABLE faults, DESCRIPTOR(ts), INTERVAL '1' MINUTE))
              GROUP BY in_group, window_start, window_end HAVING MAX(in_having) > 0;
            SELECT * FROM faults MATCH_RECOGNIZE (PARTITION BY in_key ORDER BY ts, in_order MEASURES A.in_measure AS m, CLASSIFIER AS c
              PATTERN (A) DEFINE A AS PREV(in_define) > n)"""
        missing = ["CLASSIFIER", *sorted(f"in_{clause}" for clause in ("select", "where", "group", "sum", "having", "key", "order", "measure", "define"))]
        self.deploy(clauses)
        self.deploy(FAULTS.replace("BY ts", "BY proctime").replace("n >= 0", "level > 0"), "independent")
        self.api.inject("one", "faults", pump="p1", n=1, ts="2025-05-04 08:00:00")
        self.send([fault(n, pump=f"p{n}") for n in range(30)], "independent")
        wait_until(lambda: any("all 30 events" in each for each in self.issues("column_missing")), "the issues")
        self.assertCountEqual([each.split("`")[1] for each in self.issues("column_missing")], [*missing, "level"])
        assert_names(self.run_program("status", "--server", self.api.url).stdout, "warning", "`CLASSIFIER`", "CLASSIFIER()")
        self.api.inject("one", "faults", ts="2025-05-04 08:00:01", **dict.fromkeys(missing, 1))
        self.send([fault(0, level=None)], "independent")
        wait_until(lambda: not self.issues("column_missing"), "the end of the issues")
        log = self.api.stop()
        for column in (*missing, "level"):
            assert_names(log, f"`{column}`", "missing")


if __name__ == "__main__":
    main()
