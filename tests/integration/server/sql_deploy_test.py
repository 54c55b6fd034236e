"""SQL on a server, by itself and imported by VPL.   usage: sql_deploy_test.py PROGRAM"""
from typing import Any

from api import Api
from program import Program, assert_names, main
from sql_dips import CSV, DIP, DIPS, IMPORTER, TICKS
from waiting import wait_until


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


if __name__ == "__main__":
    main()
