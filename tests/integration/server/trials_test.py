"""What authors ask a server about a program that is not deployed: a run, why not, a test, the plan, and the language server.

usage: trials_test.py PROGRAM"""
import base64
import concurrent.futures
import importlib.util
import json
import pathlib
import unittest
from typing import Any

import socket_api_test
from api import Api
from clusters import Cluster
from playground_test import ENDLESS
from program import Program, main
from receiver import Receiver
from reference import Reference
from tenants_test import Tenant
from waiting import wait_until

HOT = 'stream Hot = Reading .where(celsius > 90) .alert(message: "{machine} is hot") .emit(machine: machine, celsius: celsius)\n'
READINGS = '@2s Reading {machine: "oven", celsius: 99}\n@0s Reading {machine: "press", celsius: 95}\n@1s Reading {machine: "pump", celsius: 5}\n'
GUESSED = "stream Guessed = Failed as f -> Login where user == f.user and risk > 5 as l .within(1m) .emit(user: f.user)\n"
ATTEMPTS = '@0s Failed {user: "ada"}\n@10s Login {user: "ada", risk: 4}\n@5m Login {user: "bob", risk: 9}\n'
COUNTS = "stream Counts = T .window(10) .aggregate(n: count()) .emit(n: n)\n"


class Served(Program):
    def setUp(self) -> None:
        super().setUp()
        self.api = Api(self, "--state-dir", "state", "--allow-network", "127.0.0.1", key="secret")
        self.tenant = Tenant(self.api, "Plant")
        self.reader = str(self.tenant.add_key(scopes="read")["api_key"])

    def ask(self, path: str, status: int = 200, **body: Any) -> Any:
        answer = self.tenant.call("POST", path, body, self.reader)
        self.assertEqual(answer.status, status, answer)
        return answer.json

    def assert_documented(self, path: str, answer: Any) -> None:
        reference = Reference(self.api.url)
        shape = next(route.answer for route in reference.routes if route.path == "/api/v1" + path)
        assert shape is not None
        self.assertEqual(list(reference.complaints(answer, shape)), [], answer)


class Inference(Served):
    def test_a_spreadsheet_export(self) -> None:
        text = "Datum;Uhrzeit;Öl (°C);Preis\n04.03.2025;09:00;73,5;3,50 €\n03.03.2025;09:00;72,5;2,50 €\n02.03.2025;09:00;71,5;1,50 €\n"
        for encoding in ("utf-8-sig", "utf-16", "cp1252"):
            events = "data:application/octet-stream;base64," + base64.b64encode(text.encode(encoding)).decode()
            read = self.ask("/sandbox/infer", events=events, format="csv", event_type="Hall", time_zone="Europe/Berlin")
            self.assertEqual((read["time_field"], read["has_times"], len(read["events"])), ("Datum,Uhrzeit", True, 3))
            self.assertEqual(read["events"][0], {"event_type": "Hall", "timestamp": "2025-03-02T08:00:00Z",
                                                 "fields": {"Datum": "02.03.2025", "Uhrzeit": "09:00", "Öl (°C)": 71.5, "Preis": 1.5}})
            self.assertIn("`Öl (°C)`: float", read["declarations"])
        self.assert_documented("/sandbox/infer", read)

    def test_corrections(self) -> None:
        read = self.ask("/sandbox/infer", events="x;y;z\nat;zip;kg\n2 3 25;1234;1,234\n", format="csv", event_type="T", header_line=2,
                        time_field="at", time_format="%d %m %y", decimal="point", columns=[{"name": "zip", "type": "str"}])
        self.assertEqual(read["events"], [{"event_type": "T", "timestamp": "2025-03-02T00:00:00Z", "fields": {"at": "2 3 25", "zip": "1234", "kg": 1234}}])
        read = self.ask("/sandbox/infer", events='{"type": "refund"}\n{broken\n', event_type="T", type_field="none")
        self.assertEqual((read["events"][0]["event_type"], read["has_times"], read["bad_records"][0]["line"]), ("T", False, 2))
        self.assertIn("Mars/Olympus", self.ask("/sandbox/infer", 400, events=READINGS, time_zone="Mars/Olympus")["error"])

    def test_limit(self) -> None:
        for limit, truncated in ((2, True), (3, False)):
            read = self.ask("/sandbox/infer", events=READINGS, limit=limit)
            self.assertEqual(([each["fields"]["celsius"] for each in read["events"]], read["truncated"]), ([95, 5, 99][:limit], truncated))
        self.assertIn("limit", self.ask("/sandbox/infer", 400, events=READINGS, limit=100_001)["error"])


class Runs(Served):
    def test_results_alerts_and_counts_in_the_order_of_times(self) -> None:
        done = self.ask("/sandbox/run", source=HOT, events=READINGS)
        self.assert_documented("/sandbox/run", done)
        self.assertEqual(self.ask("/trials/run", source=HOT, events=READINGS)["results"], done["results"], "the former path")
        self.assertEqual([each["fields"]["machine"] for each in done["results"]], ["press", "oven"])
        self.assertEqual(done["alerts"][1], {"stream": "Hot", "timestamp": "1970-01-01T00:00:02Z", "message": "oven is hot", "severity": "medium"})
        self.assertEqual((done["ok"], done["events"], done["truncated"]), (True, 3, False))
        self.assertEqual(done["streams"], [{"name": "Hot", "rows_in": 3, "rows_out": 2, "results": 2}])
        cut = self.ask("/sandbox/run", source=HOT, events=READINGS, limit=1)
        self.assertEqual((len(cut["results"]), cut["result_count"], len(cut["alerts"]), cut["alert_count"], cut["truncated"]), (1, 2, 1, 2, True))
        self.assertEqual(self.tenant.call("GET", "/pipelines").json["total"], 0)

    def test_rows_per_operator(self) -> None:
        done = self.ask("/sandbox/run", source="stream S = Reading .where(celsius > 90) .limit(1) .where(celsius > 96) .emit()", events=READINGS)
        self.assertEqual([(each["stream"], each["text"], each["rows_in"], each["rows_out"]) for each in done["operators"][:3]],
                         [("S", "where(celsius > 90)", 3, 2), ("S", "limit(1)", 2, 1), ("S", "where(celsius > 96)", 1, 0)])
        self.assertEqual(done["event_types"], ["Reading"])

    def test_a_table_as_a_data_url(self) -> None:
        from arrow_tables import pa, pq

        file = pa.BufferOutputStream()
        pq.write_table(pa.table({"machine": ["press"], "celsius": [95]}), file)
        events = "data:application/octet-stream;base64," + base64.b64encode(file.getvalue()).decode()
        done = self.ask("/sandbox/run", source=HOT, events=events, event_type="Reading")
        self.assertEqual(done["results"][0]["fields"], {"machine": "press", "celsius": 95})

    def test_formats_and_bad_records(self) -> None:
        lines = '{"event_type": "Reading", "machine": "press", "celsius": 95}\n{broken\n'
        done = self.ask("/sandbox/run", source=HOT, events=lines)
        self.assertEqual((done["result_count"], done["bad_record_count"], done["bad_records"][0]["line"]), (1, 1, 2))
        self.assertTrue(done["bad_records"][0]["cause"])
        done = self.ask("/sandbox/run", source=HOT, events="machine,celsius\npress,95\n", format="csv", event_type="Reading")
        self.assertEqual(done["results"][0]["fields"], {"machine": "press", "celsius": 95})
        self.assertIn("Reading", "".join(self.ask("/sandbox/run", source=HOT, events="reading {celsius: 95}")["notes"]))
        self.assertIn("format", self.ask("/sandbox/run", 400, source=HOT, format="morse")["error"])

    def test_many_events(self) -> None:
        line = '{"event_type": "Reading", "machine": "' + "m" * 1000 + '", "celsius": 95}\n'
        done = self.ask("/sandbox/run", source=HOT, events=line * 10_000, limit=10_000)
        self.assertEqual((done["result_count"], done["truncated"]), (10_000, True))

    def test_mistakes(self) -> None:
        wrong = self.ask("/sandbox/run", source="stream S = T\n    .limit(-1)\n", events="T {}")
        self.assertEqual((wrong["ok"], wrong["diagnostics"][0]["line"], wrong["results"]), (False, 2, []))
        self.assertEqual([each["name"] for each in self.ask("/sandbox/run", source=HOT + COUNTS)["streams"]], ["Hot", "Counts"])

    def test_no_connector_is_opened(self) -> None:
        desk = Receiver()
        connectors = (f'connector Desk = http(url: "http://127.0.0.1:{desk.server_port}/")\nconnector Out = file(path: "out/all.jsonl")\n'
                      'connector Broker = mqtt(profile: "plant")\n')
        source = connectors + 'stream In = T .from(Broker, topic: "t")\nstream S = In .emit(v: v) .to(Desk) .to(Out)\n'
        done = self.ask("/sandbox/run", source=source, events="T {v: 1}")
        self.assertEqual((done["ok"], [each["fields"] for each in done["results"]]), (True, [{"v": 1}]), done)
        enriched = connectors + "stream S = T .enrich(Desk, key: v, fields: [name]) .emit(v: v)\n"
        self.assertIn(".enrich", self.ask("/sandbox/run", source=enriched, events="T {v: 1}")["error"])
        self.assertIn(".enrich", self.ask("/sandbox/whynot", 400, source=enriched, events="T {v: 1}", rule="S")["error"])
        self.assertIn(".enrich", self.ask("/sandbox/test", 400, source=enriched, scenario="--- input\nT {v: 1}\n--- expect\n")["error"])
        self.assertEqual(desk.connections, 0)
        self.assertEqual(list(pathlib.Path(self.path("state")).glob("tenants/*/files/*")), [])

    def test_no_file_of_the_server_is_read(self) -> None:
        program, events = self.path("other.vpl", "stream Kestrel = T .emit(v: v)\n"), self.path("other.evt", 'T {v: "kestrel"}\n')
        table = self.path("table.csv", "v,name\n1,kestrel\n")
        for source in (f'import "{program}"\n', f'connector Names = file(path: "{table}")\nstream S = T .enrich(Names, key: v, fields: [name])\n'):
            # The server alone says which folder is the tenant's.
            self.ask("/sandbox/run", 400, source=source, events="T {v: 1}", files=self.folder.name)
            done = self.ask("/sandbox/run", source=source, events="T {v: 1}")
            self.assertEqual((done["ok"], done["diagnostics"][0]["severity"]), (False, "error"))
            self.assertNotIn("kestrel", json.dumps(done).lower())
        done = self.ask("/sandbox/test", source="stream S = T .emit(v: v)", scenario=f"--- input file={events}\n--- expect\n")
        self.assertFalse(done["passed"])
        self.assertNotIn("kestrel", json.dumps(done))

    def test_a_tenant_that_takes_long_keeps_no_other_waiting(self) -> None:
        slow = {"source": ENDLESS, "events": "T {v: 1}\n" * 10_000}
        with concurrent.futures.ThreadPoolExecutor(22) as pool:
            asked = [pool.submit(self.tenant.call, "POST", "/sandbox/run", slow) for _ in range(22)]
            done = concurrent.futures.as_completed(asked)
            self.assertEqual([next(done).result().status for _ in range(2)], [429, 429])
            self.assertEqual(Tenant(self.api, "Other").call("POST", "/sandbox/run", {"source": HOT, "events": READINGS}).json["result_count"], 2)
            self.assertEqual(next(done).result().json["code"], "timeout")
            self.api.kill()


class Questions(Served):
    def test_why_not(self) -> None:
        done = self.ask("/sandbox/whynot", source=GUESSED, events=ATTEMPTS + "{\n", rule="Guessed", where='user == "ada"', around="10s", span="2m")
        self.assert_documented("/sandbox/whynot", done)
        answer = done["answer"]
        self.assertEqual((done["matched"], answer["span_ms"], answer["runs"][0]["end"]), (False, 120_000, "expired"))
        self.assertEqual(answer["runs"][0]["refusals"][0]["reasons"][0]["condition"], "risk > 5")
        self.assertIn("risk > 5", answer["changes"][0]["change"])
        self.assertIn("line 4", answer["notes"][-1])
        self.assertIn("risk > 5", done["text"])
        self.assertTrue(self.ask("/sandbox/whynot", source=GUESSED, events=ATTEMPTS.replace("risk: 4", "risk: 6"), rule="Guessed")["matched"])
        stopped = self.ask("/sandbox/whynot", source=HOT, events=READINGS, rule="Hot", where='machine == "pump"')
        self.assert_documented("/sandbox/whynot", stopped)
        self.assertEqual(stopped["answer"]["stops"][0]["example"]["fields"]["celsius"], 5)

    def test_comparison(self) -> None:
        new = HOT.replace("> 90", "< 96").replace("is hot", "is warm")
        done = self.ask("/sandbox/compare", old_source=HOT, source=new, events=READINGS + "{\n")
        self.assert_documented("/sandbox/compare", done)
        self.assertEqual([[each["fields"]["machine"] for each in done[fate]] for fate in ("gained", "lost", "changed")], [["pump"], ["oven"], ["press"]])
        self.assertEqual(done["lost"][0]["cause"]["conditions"], [{"condition": "celsius < 96", "found": "99 is 3 above 96"}])
        self.assertIn("line 4", done["notes"][-1])
        cut = self.ask("/sandbox/compare", old_source=HOT, source=new, events=READINGS, limit=0)
        self.assertEqual((cut["gained"], cut["gained_count"], cut["same_count"], cut["events"]), ([], 1, 0, 3))
        self.assertIn("old_source", self.ask("/sandbox/compare", 400, old_source="stream S =", source=HOT, events="")["error"])
        self.assertEqual(self.ask("/sandbox/compare", 400, old_source=HOT, source="stream S =", events="")["code"], "parse_error")

    def test_a_comparison_includes_alerts_and_sinks(self) -> None:
        old = 'connector Out = console()\n' + HOT.rstrip() + " .to(Out)\n"
        done = self.ask("/sandbox/compare", old_source=old, source=HOT.replace('.alert(message: "{machine} is hot")', ""), events=READINGS)
        self.assert_documented("/sandbox/compare", done)
        self.assertEqual([(each["message"], each["sinks"][0]["connector"], each["partial"]) for each in done["lost"]],
                         [("press is hot", "Out", True), ("oven is hot", "Out", True)])

    def test_questions_that_are_wrong(self) -> None:
        question = {"source": GUESSED, "events": ATTEMPTS, "rule": "Guessed"}
        for wrong, words in (({"rule": "Other"}, "use one of Guessed"), ({"where": "user =="}, "condition"), ({"around": "noon"}, "`around`"),
                             ({"span": "10:02"}, "`span`"), ({"source": "stream S ="}, "parse error")):
            self.assertIn(words, self.ask("/sandbox/whynot", 400, **(question | wrong))["error"])

    def test_a_scenario_is_run_with_the_program_of_the_request(self) -> None:
        scenario = f"# hot machines\n--- input\n{READINGS}--- expect\n"
        failed = self.ask("/sandbox/test", source=HOT, scenario=scenario)
        self.assertEqual((failed["passed"], failed["title"]), (False, "hot machines"))
        self.assertIn("scenario:6: the section 'expect' differs", failed["explanation"])
        self.assertNotIn("--- program", failed["rewritten"])
        self.assertTrue(self.ask("/sandbox/test", source=HOT, scenario=failed["rewritten"])["passed"])
        self.assertTrue(self.ask("/sandbox/test", source=HOT, scenario="--- program file=hot.vpl\n" + failed["rewritten"])["passed"])
        self.assertFalse(self.ask("/sandbox/test", source=HOT.replace("90", "96"), scenario=failed["rewritten"])["passed"])
        self.assertIn("scenario:1: unknown section", self.ask("/sandbox/test", 400, source=HOT, scenario="--- inptu\n")["error"])

    def test_the_plan_is_what_a_change_does(self) -> None:
        written = 'connector Out = file(path: "all.jsonl")\nstream Kept = T .window(5) .aggregate(n: count()) .emit(n: n) .to(Out)\n'
        first, second = written + COUNTS.replace("10", "1m") + GUESSED, written + COUNTS + HOT
        program = self.tenant.deploy(first)
        self.tenant.call("POST", f"/pipelines/{program}/reload", {"source": second})
        plan = self.ask(f"/pipelines/{program}/plan", source=first)
        self.assertEqual({each["stream"]: each["state"] for each in plan["changes"]}, {"Kept": "unchanged", "Counts": "begins_anew", "Guessed": "new", "Hot": "gone"})
        way_back = self.tenant.call("POST", f"/pipelines/{program}/rollback", {"dry_run": True}).json
        self.assertEqual(plan, {"from_version": 2, "changes": way_back["changes"], "state_lost": ["Counts"]})
        self.assertEqual(self.ask(f"/pipelines/{program}/plan", 400, source="stream S =")["diagnostics"][0]["line"], 1)
        self.assertEqual(Tenant(self.api, "Other").call("POST", f"/pipelines/{program}/plan", {"source": first}).status, 404)


class Editor:
    def __init__(self, test: Program, url: str, key: str) -> None:
        self.socket = socket_api_test.websocket.create_connection(url.replace("http", "ws") + "/api/v1/lsp", timeout=60,
                                                                  subprotocols=["varpulis-v1", f"varpulis-auth.{key}"])
        test.addCleanup(self.socket.close)

    def tell(self, method: str, **parameters: Any) -> None:
        self.socket.send(json.dumps({"jsonrpc": "2.0", "method": method, "params": parameters}))

    def ask(self, method: str, **parameters: Any) -> Any:
        self.socket.send(json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}))
        return self.hear(None)

    def hear(self, method: str | None) -> Any:
        while (message := json.loads(self.socket.recv())).get("method") != method:
            pass
        return message

    def findings(self, text: str, uri: str = "file:///rules.vpl") -> list[dict[str, Any]]:
        self.tell("textDocument/didOpen", textDocument={"uri": uri, "version": 1, "text": text})
        while (told := self.hear("textDocument/publishDiagnostics")["params"])["uri"] != uri:
            pass
        return list(told["diagnostics"])


@unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
class Editors(Served):
    def editor(self, key: str = "") -> Editor:
        return Editor(self, self.api.url, key or self.reader)

    def test_findings_and_completion(self) -> None:
        editor, document = self.editor(), {"uri": "file:///rules.vpl"}
        self.assertTrue(editor.ask("initialize")["result"]["capabilities"]["hoverProvider"])
        self.assertIn("where", editor.findings("stream S = T .wher(v > 1)\n")[0]["message"])
        self.assertIn('"window"', json.dumps(editor.ask("textDocument/completion", textDocument=document, position={"line": 0, "character": 14})))
        self.assertIsNone(self.editor().ask("textDocument/documentSymbol", textDocument=document)["result"])
        self.assertEqual(self.api.call("GET", "/api/v1/lsp").status, 426)
        with self.assertRaisesRegex(Exception, "401"):
            self.editor("wrong")
        self.api.stop()

    def test_no_files_and_no_commands(self) -> None:
        editor, program = self.editor(), self.path("other.vpl", "stream Kestrel = T .emit(v: v)\n")
        self.assertIn("imports are not supported", json.dumps(editor.findings(f'import "{program}"\n')))
        table = f'connector Names = file(path: "{self.path("table.csv", "v,name")}")\nstream S = T .enrich(Names, key: v, fields: [name]) .emit(v: v)\n'
        self.assertIn("not inside the tenant's file directory", json.dumps(editor.findings(table)))
        self.assertIn("error", editor.ask("workspace/executeCommand", command="varpulis.explain", arguments=[f"file://{program}"]))

    def test_limits_of_documents(self) -> None:
        editor = self.editor()
        for number in range(9):
            editor.tell("textDocument/didOpen", textDocument={"uri": f"file:///{number}.vpl", "version": 1, "text": HOT})
        self.assertRegex(editor.hear("window/showMessage")["params"]["message"], r"cannot analyze \S*8\.vpl: the limit of 8 open documents")
        start = {"line": 0, "character": 0}
        for version in (2, 3):
            editor.tell("textDocument/didChange", textDocument={"uri": "file:///0.vpl", "version": version},
                        contentChanges=[{"range": {"start": start, "end": start}, "text": "#" * 600_000}])
        self.assertIn("bytes", editor.hear("window/showMessage")["params"]["message"])
        editor.socket.send("[" * 1000 + "]" * 1000)
        while editor.socket.recv():
            pass

    def test_limits_of_connections(self) -> None:
        editors = [self.editor() for _ in range(16)]
        with self.assertRaisesRegex(Exception, "429"):
            self.editor()
        self.assertEqual(self.editor(Tenant(self.api, "Other").key).findings(HOT), [])
        editors[0].socket.close()

        def has_room() -> bool:
            try:
                return self.editor().findings(HOT) == []
            except socket_api_test.websocket.WebSocketBadStatusException:
                return False

        wait_until(has_room)


class InACluster(Program):
    @unittest.skipUnless(importlib.util.find_spec("websocket"), "websocket-client is not installed")
    def test_every_machine_answers(self) -> None:
        cluster = Cluster(self, survives=False, key="secret")
        program = cluster.deploy(COUNTS)
        for machine in (cluster, next(iter(cluster.workers.values()))):
            self.assertEqual(machine.call("POST", "/api/v1/sandbox/run", {"source": HOT, "events": READINGS}, x_api_key="secret").json["result_count"], 2)
            plan = machine.call("POST", f"/api/v1/pipelines/{program}/plan", {"source": COUNTS}, x_api_key="secret")
            self.assertEqual(plan.json["changes"][0]["state"], "unchanged")
            self.assertEqual(Editor(self, machine.url, "secret").findings(HOT), [])


if __name__ == "__main__":
    main()
