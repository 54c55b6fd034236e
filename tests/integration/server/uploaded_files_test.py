"""The files of tables and lookups are uploaded and stored with their pipeline.   usage: uploaded_files_test.py PROGRAM"""
import base64
import gzip
import json
import os
import pathlib

from api import Api
from program import Program, Row, assert_names, main, read_until, terminate
from table_server import TableServer, event, file_list
from tenants_test import Tenant
from waiting import wait_until

MIB = 1 << 20
BLOCKED = "domain,reason\nbad.example,phishing\n"
LOOKUP = 'stream Hit = Query .enrich(file("blocked.csv"), key: domain, fields: [reason]) .emit(domain: domain, reason: reason)\n'
TABLE = """table Limits = file("limits.csv") .key(customer)
stream Over = Payment .where(amount > Limits[customer].highest) .emit(id: id)
"""
SUMS = "stream Sums = Payment .window(3) .aggregate(sum: sum(amount)) .emit(sum: sum)\n"
LISTS = """table Allowed = file("lists/allowed.txt")
table Denied = file("denied.txt")
stream Odd = Start .where(path not in Allowed or path in Denied) .emit(path: path)
"""
BAD_CELL = "customer,highest\na,#DIV/0!\nb,50.5\nc,900\n"


def limits(highest: int) -> str:
    return f"customer,highest\nada,{highest}\n"


def payment(number: int, amount: int, customer: str = "ada") -> Row:
    return event(number, "Payment", id=number, customer=customer, amount=amount)


def query(number: int, domain: str = "bad.example") -> Row:
    return event(number, "Query", domain=domain)


def hit(reason: str) -> Row:
    return {"domain": "bad.example", "reason": reason}


def long_list(size: int) -> str:
    """Distinct lines of 1 KiB."""
    return "".join(f"{line:01023}\n" for line in range(size // 1024))


class Deploy(Program):
    """The server runs in the test's directory, but does not read files from it."""

    def test_a_lookup_file_is_uploaded_even_without_a_state_directory(self) -> None:
        self.path("rule.vpl", LOOKUP)
        self.path("blocked.csv", BLOCKED)
        for options in (["--state-dir", "state"], []):
            with self.subTest(options=options):
                api = Api(self, *options)
                self.assertEqual(self.run_program("deploy", "--server", api.url, "rule.vpl").stderr, "")
                self.assertEqual([row["fields"] for row in api.inject("rule", "Query", domain="bad.example")], [hit("phishing")])

    def test_files_of_tables_lookups_and_imports_are_uploaded(self) -> None:
        api = TableServer(self)
        files = {"blocked.csv": BLOCKED, "denied.txt": "", "limits.csv": limits(100), "lists/allowed.txt": "/bin/ls\n/bin/sh\n"}
        os.makedirs(self.path("project/lists"))
        for name, content in (files | {"lists.vpl": LISTS, "rules.vpl": 'import "lists.vpl"\n' + TABLE + LOOKUP}).items():
            self.path(f"project/{name}", content)
        api.command("deploy", "project/rules.vpl")
        self.assertEqual(api.succeed("GET", "files"),
                         {"files": [{"path": path, "bytes": len(content)} for path, content in files.items()], "bytes_max": 8 * MIB})
        self.assertEqual(api.send(payment(1, 100), payment(2, 101), query(3), event(4, "Start", path="/bin/sh"), event(5, "Start", path="/tmp/x")),
                         [{"id": 2}, hit("phishing"), {"path": "/tmp/x"}])

        self.path("project/limits.csv", limits(10))
        self.path("project/blocked.csv", BLOCKED.replace("phishing", "malware"))
        api.command("deploy", "project/rules.vpl")
        self.assertEqual(api.send(payment(6, 11), query(7)), [{"id": 6}, hit("malware")])

    def test_a_file_of_the_server_is_read_unless_it_is_replaced(self) -> None:
        api = TableServer(self)
        api.tenant_file("limits.csv").write_text(limits(100))
        api.tenant_file("blocked.csv").write_text(BLOCKED)
        self.path("rules.vpl", TABLE + LOOKUP)
        self.path("limits.csv", limits(10))
        self.path("blocked.csv", BLOCKED.replace("phishing", "malware"))
        warnings = api.command("deploy", "rules.vpl").stderr
        for name in ("limits.csv", "blocked.csv"):
            assert_names(warnings, "warning", name, "--replace-files")
        self.assertEqual((api.file_sizes(), api.send(payment(1, 50), payment(2, 101), query(3))), ({}, [{"id": 2}, hit("phishing")]))

        self.assertEqual(api.command("deploy", "rules.vpl", "--replace-files").stderr, "")
        self.assertEqual(api.send(payment(4, 50), query(5)), [{"id": 4}, hit("malware")])
        self.assertEqual(api.tenant_file("limits.csv").read_text(), limits(100), "other pipelines may read it")

        api.command("rollback", "rules")
        self.assertEqual((api.file_sizes(), api.send(payment(6, 50), query(7))), ({}, [hit("phishing")]))

    def test_a_file_that_exists_nowhere_is_reported(self) -> None:
        api = TableServer(self)
        for source, name in ((TABLE, "limits.csv"), (LOOKUP, "blocked.csv")):
            with self.subTest(name):
                self.path("rules.vpl", source)
                assert_names(api.command("deploy", "rules.vpl", code=1).stderr, "E241", name)
        self.assertEqual(api.pipelines(), {})

    def test_a_bad_cell_is_reported_and_affects_only_its_row(self) -> None:
        api = TableServer(self)
        self.path("limits.csv", BAD_CELL)
        self.path("table.vpl", TABLE)
        self.path("lookup.vpl", 'stream Over = Payment .enrich(file("limits.csv"), key: customer, fields: [highest]) .where(amount > highest) .emit(id: id)')
        warning = ("limits.csv", "line 2", "`highest`", "#DIV/0!")
        assert_names(api.command("deploy", "table.vpl").stderr, *warning)
        api.command("deploy", "lookup.vpl")
        for name in ("table", "lookup"):
            self.assertEqual(api.send(payment(1, 60, "b"), payment(2, 60, "c"), payment(3, 60, "a"), pipeline=name), [{"id": 1}])
        # A lookup reads its file while it runs.
        assert_names("\n".join(api.call("GET", "/api/v1/overview/lookup").json["notes"]), *warning)
        self.assertNotIn("warnings", api.replace_files({"limits.csv": limits(10)}, "table"))
        assert_names("\n".join(api.replace_files({"limits.csv": BAD_CELL}, "table")["warnings"]), *warning)


class Replacement(Program):
    def deployed(self, key: str = "") -> TableServer:
        api = TableServer(self, key=key)
        api.deploy_with(TABLE + LOOKUP + SUMS, {"limits.csv": limits(100), "blocked.csv": BLOCKED})
        return api

    def test_it_takes_effect_and_preserves_other_state(self) -> None:
        api = self.deployed()
        self.assertEqual(api.send(payment(1, 50), query(2)), [hit("phishing")])
        report = api.replace_files({"limits.csv": limits(10)})
        self.assertEqual((report["reloaded"], report["state_lost"]), (True, []))
        self.assertEqual(api.send(payment(3, 20), query(4)), [{"id": 3}, hit("phishing")])
        api.replace_files({"blocked.csv": BLOCKED.replace("phishing", "malware")})
        self.assertEqual(api.send(query(5), payment(6, 11)), [hit("malware"), {"id": 6}, {"sum": 81}])
        self.assertEqual(api.file_sizes(), {"blocked.csv": len(BLOCKED) - 1, "limits.csv": len(limits(10))})

    def test_a_restart_replays_each_event_with_the_files_of_its_time(self) -> None:
        api = TableServer(self)
        api.deploy_with(TABLE + "stream Ids = Over .window(4) .aggregate(ids: collect(id)) .emit(ids: ids)", {"limits.csv": limits(100)})
        self.assertEqual(api.send(payment(1, 50), payment(2, 500)), [{"id": 2}])
        api.replace_files({"limits.csv": limits(10)})
        self.assertEqual(api.send(payment(3, 50)), [{"id": 3}])
        api.replace_files({"limits.csv": limits(1000)})
        self.assertEqual(api.send(payment(4, 500)), [])
        api.restart()
        self.assertEqual(api.send(payment(5, 500), payment(6, 1001)), [{"id": 6}])
        api.restart_from_checkpoint()
        self.assertEqual(api.send(payment(7, 500), payment(8, 1001)), [{"id": 8}, {"ids": [2, 3, 6, 8]}])

    def test_a_backup_has_the_files_of_each_version(self) -> None:
        old = self.deployed(key="first")
        old.send(payment(1, 50))
        old.replace_files({"limits.csv": limits(10)})
        old.send(payment(2, 5))
        old.command("backup", "backups")
        new = TableServer(self, "restored", key="second")
        new.command("restore", "backups")
        for api in (old, new):
            self.assertEqual(api.send(query(3), payment(4, 20)), [hit("phishing"), {"id": 4}, {"sum": 75}])
            api.command("rollback", "rules")
            self.assertEqual(api.send(payment(5, 100), payment(6, 101)), [{"id": 6}])

    def test_a_recording_is_replayed_without_the_file(self) -> None:
        self.path("rules.vpl", 'connector In = file(path: "in.jsonl")\n' + TABLE.replace("= Payment", "= Payment .from(In)"))
        self.path("limits.csv", limits(100))
        self.path("in.jsonl", "".join(json.dumps({"type": "Payment"} | payment(*each)["fields"]) + "\n" for each in ((1, 50), (2, 500))))
        process = self.start("run", "rules.vpl", "--record", "recording").process
        live = read_until(process.stdout, "\n")
        terminate(process)
        live += process.communicate()[0]
        self.assertEqual([json.loads(line)["id"] for line in live.splitlines()], [2])
        self.path("limits.csv", limits(10))
        self.assertEqual(self.run_program("replay", "recording").stdout, live)
        pathlib.Path(self.path("limits.csv")).unlink()
        self.run_program("replay", "recording", "--export", "incident.tar.gz")
        self.assertEqual(self.run_program("replay", "incident.tar.gz").stdout, live)

    def test_a_reload_inherits_the_files_that_it_names(self) -> None:
        api = self.deployed()
        doubled = TABLE.replace("amount >", "amount * 2 >")
        self.assertEqual(api.succeed("POST", "plan", {"source": doubled + LOOKUP + SUMS})["state_lost"], [])
        api.succeed("POST", "reload", {"source": doubled + LOOKUP})
        self.assertEqual(api.send(payment(1, 50), payment(2, 51), query(3)), [{"id": 2}, hit("phishing")])
        api.succeed("POST", "reload", {"source": doubled, "files": file_list({"limits.csv": limits(10)})})
        self.assertEqual((list(api.file_sizes()), api.send(payment(4, 5), payment(5, 6))), (["limits.csv"], [{"id": 5}]))
        self.path("rules.vpl", TABLE)
        api.command("deploy", "rules.vpl")
        self.assertEqual(api.send(payment(6, 10), payment(7, 11)), [{"id": 7}])

    def test_verification_reads_the_uploaded_files(self) -> None:
        api = TableServer(self)
        api.deploy_with(TABLE, {"limits.csv": limits(100)})
        api.send(payment(1, 50), payment(2, 500))
        report = api.succeed("POST", "verify", {})
        self.assertEqual((report["verified"], report["events"], report["same_count"]), (True, 2, 1), report)

    def test_the_sandbox_reads_the_files_of_a_version(self) -> None:
        api = TableServer(self, key="secret")
        api.deploy_with(TABLE, {"limits.csv": limits(100)})
        api.replace_files({"limits.csv": limits(10)})
        program = api.call("GET", "/api/v1/pipelines/rules").json["id"]
        events = "".join(f'@{second}s Payment {{id: 1, customer: "ada", amount: 50}}\n' for second in (0, 9))

        def run_in_sandbox(action: str, version: str, **body: str) -> Row:
            answer = api.call("POST", f"/api/v1/sandbox/{action}?pipeline={program}{version}", {"source": TABLE} | body)
            self.assertEqual(answer.status, 200, answer)
            return dict(answer.json)

        for version, count in (("&version=1", 0), ("&version=2", 2), ("", 2)):
            with self.subTest(version):
                self.assertEqual(run_in_sandbox("run", version, events=events)["result_count"], count)
                self.assertEqual(run_in_sandbox("whynot", version, events=events, rule="Over")["matched"], count > 0)
                self.assertEqual(run_in_sandbox("compare", version, events=events, old_source=TABLE)["same_count"], count)
                self.assertEqual(run_in_sandbox("test", version, scenario=f"--- input\n{events}--- expect\n")["passed"], count == 0)
                run_in_sandbox("backtest", version, events=events, incidents="start,end\n1970-01-01,1970-01-01\n")
        self.assertEqual(Tenant(api, "Other").call("POST", f"/sandbox/run?pipeline={program}", {"source": TABLE}).status, 404)

    def test_the_sandbox_refuses_a_version_without_a_pipeline(self) -> None:
        api = TableServer(self)
        for version, cause in (("2", "version 2 is given without a pipeline"), ("-1", 'must be a non-negative integer, got "-1"')):
            with self.subTest(version):
                answer = api.call("POST", f"/api/v1/sandbox/run?version={version}", {"source": "stream S = T"})
                self.assertEqual(answer.status, 400, answer)
                self.assertIn(cause, answer.json["error"])

    def test_the_sandbox_reads_the_files_of_the_request(self) -> None:
        api = TableServer(self)
        api.deploy_with(TABLE, {"limits.csv": limits(100)})
        program = api.call("GET", "/api/v1/pipelines/rules").json["id"]
        events = "".join(f'@{at}s Payment {{id: 1, customer: "ada", amount: 50}}\n@{at}s Query {{domain: "bad.example"}}\n' for at in (0, 9))

        def post(path: str, **body: object) -> Row:
            answer = api.call("POST", f"/api/v1/{path}", body)
            self.assertEqual(answer.status, 200, answer)
            return dict(answer.json)

        for source, rule, files in ((TABLE, "Over", {"limits.csv": limits(10)}), (LOOKUP, "Hit", {"blocked.csv": BLOCKED})):
            given = {"source": source, "files": file_list(files)}
            for scope in ("", f"?pipeline={program}"):
                with self.subTest(rule + scope):
                    self.assertEqual(post(f"sandbox/run{scope}", events=events, **given)["result_count"], 2)
                    self.assertTrue(post(f"sandbox/whynot{scope}", events=events, rule=rule, **given)["matched"])
                    self.assertFalse(post(f"sandbox/test{scope}", scenario=f"--- input\n{events}--- expect\n", **given)["passed"])
                    post(f"sandbox/backtest{scope}", events=events, incidents="start,end\n1970-01-01,1970-01-01\n", **given)
            with self.subTest(f"{rule} replaces the pipeline"):
                self.assertEqual(post(f"sandbox/compare?pipeline={program}", events=events, old_source=TABLE, **given)["gained_count"], 2)
                self.assertEqual(post(f"pipelines/{program}/plan", **given)["from_version"], 1)
        self.assertEqual(api.file_sizes(), {"limits.csv": len(limits(100))})
        refused = api.call("POST", "/api/v1/sandbox/run", {"source": TABLE, "files": file_list({"other.csv": ""})})
        self.assertEqual(refused.status, 400)
        assert_names(refused.json["error"], "other.csv")

    def test_a_missing_file_is_named_as_the_program_writes_it(self) -> None:
        api = TableServer(self, "kept")
        for source, name in ((TABLE, "limits.csv"), (LOOKUP, "blocked.csv")):
            for path, body in (("sandbox/run", {"source": source}), ("pipelines", {"name": "rules", "source": source})):
                with self.subTest(f"{name} in {path}"):
                    answer = json.dumps(api.call("POST", f"/api/v1/{path}", body).json)
                    assert_names(answer, "E241", name, "upload it")
                    self.assertNotIn("kept", answer)

    def test_the_source_is_shown_without_files(self) -> None:
        api = self.deployed()
        api.replace_files({"limits.csv": limits(10)})
        source = TABLE + LOOKUP + SUMS
        self.assertEqual(api.call("GET", "/api/v1/pipelines/rules").json["source"], source)
        self.assertEqual([each["source"] for each in api.call("GET", "/api/v1/pipelines").json["pipelines"]], [source])
        self.assertEqual([each["source"] for each in api.succeed("GET", "versions")["versions"]], [source] * 2)
        self.assertEqual(api.command("versions", "rules", "--show", "1").stdout, source)

    def test_a_compressed_file_is_sent_as_base64(self) -> None:
        api = TableServer(self)
        packed = gzip.compress(limits(10).encode())
        body = {"name": "rules", "source": TABLE.replace(".csv", ".csv.gz"), "files": [{"path": "limits.csv.gz", "base64": base64.b64encode(packed).decode()}]}
        self.assertEqual(api.call("POST", "/api/v1/pipelines", body).status, 201)
        self.assertEqual((api.file_sizes(), api.send(payment(1, 11))), ({"limits.csv.gz": len(packed)}, [{"id": 1}]))

    def test_a_rejected_replacement_changes_nothing(self) -> None:
        api = self.deployed()
        for body, words in (({}, ["`files`"]),
                            ({"files": "limits.csv"}, ["`files`"]),
                            ({"files": ["limits.csv"]}, ["`files[0]`"]),
                            ({"files": [{"content": limits(1)}]}, ["`files[0].path`"]),
                            ({"files": [{"path": "limits.csv"}]}, ["limits.csv", "`content`", "`base64`"]),
                            ({"files": [{"path": "limits.csv", "content": "", "base64": ""}]}, ["limits.csv", "exactly one"]),
                            ({"files": [{"path": "limits.csv", "base64": "?"}]}, ["limits.csv", "not valid base64"]),
                            ({"files": file_list({"limits.csv": limits(1), "other.csv": limits(1)})}, ["other.csv", "does not name"]),
                            ({"files": file_list({"imits.csv": limits(1)})}, ["imits.csv", "does not name"]),
                            ({"files": file_list({"limits.csv": "client,highest\nada,1\n"})}, ["limits.csv", "`customer`"]),
                            ({"files": file_list({"limits.csv": ""})}, ["limits.csv", "empty"]),
                            ({"files": file_list({"blocked.csv": "host,reason\nbad.example,spam\n"})}, ["blocked.csv", "`domain`"])):
            with self.subTest(body=body):
                answer = api.post("files", body)
                self.assertEqual(answer.status, 400, answer)
                assert_names(json.dumps(answer.json), *words)
        self.assertEqual(len(api.succeed("GET", "versions")["versions"]), 1)
        self.assertEqual(api.send(payment(1, 100), payment(2, 101), query(3)), [{"id": 2}, hit("phishing")])

    def test_a_paused_pipeline_resumes_with_the_new_file(self) -> None:
        api = self.deployed()
        api.succeed("POST", "pause")
        api.replace_files({"limits.csv": limits(10)})
        self.assertEqual((api.pipelines(), api.file_sizes()["limits.csv"]), ({"rules": "paused"}, len(limits(10))))
        api.succeed("POST", "resume")
        self.assertEqual(api.send(payment(1, 11)), [{"id": 1}])


class Limits(Program):
    def test_the_files_of_a_pipeline_have_8_mib_in_total(self) -> None:
        api = TableServer(self)
        files = {"denied.txt": long_list(3 * MIB), "lists/allowed.txt": long_list(5 * MIB)}
        api.deploy_with(LISTS, files)
        more = {"denied.txt": files["denied.txt"] + "x"}
        for answer in (api.post("files", {"files": file_list(more)}),
                       api.call("POST", "/api/v1/pipelines", {"name": "other", "source": LISTS, "files": file_list(files | more)})):
            self.assertEqual(answer.status, 400, answer)
            assert_names(answer.json["error"], "8,388,609 bytes", "8 MiB", "Hint")
        api.restart()
        self.assertEqual((api.pipelines(), api.file_sizes()), ({"rules": "running"}, {"denied.txt": 3 * MIB, "lists/allowed.txt": 5 * MIB}))

        os.mkdir(self.path("lists"))
        self.path("other.vpl", LISTS)
        for name, content in (files | more).items():
            self.path(name, content)
        for options in ([], ["--replace-files"]):
            assert_names(api.command("deploy", "other.vpl", *options, code=1).stderr, "denied.txt", "8 MiB", "Hint")
        api.tenant_file("denied.txt").write_text(more["denied.txt"])
        api.command("deploy", "other.vpl")
        self.assertEqual(api.file_sizes("other"), {"lists/allowed.txt": 5 * MIB})

    def test_roles_and_tenants(self) -> None:
        api = TableServer(self, key="secret")
        owner, other = Tenant(api, "Owner"), Tenant(api, "Other")
        program = owner.call("POST", "/pipelines", {"name": "rules", "source": TABLE, "files": file_list({"limits.csv": limits(100)})}).json["id"]
        path, body = f"/pipelines/{program}/files", {"files": file_list({"limits.csv": limits(10)})}

        def is_over(amount: int) -> bool:
            return bool(owner.call("POST", f"/pipelines/{program}/events", payment(1, amount)).json["output_events"])

        for key, statuses in (("wrong", (401, 401)), (other.key, (404, 404)), (owner.add_key(scopes="read")["api_key"], (200, 403)),
                              (owner.add_key(scopes="inject")["api_key"], (403, 403))):
            self.assertEqual((owner.call("GET", path, key=key).status, owner.call("POST", path, body, key).status), statuses)
        self.assertFalse(is_over(50))
        self.assertEqual(owner.call("POST", path, body, owner.add_key(scopes="deploy")["api_key"]).status, 200)
        self.assertTrue(is_over(50))
        for tenant in (owner, other):
            answer = tenant.call("POST", "/pipelines", {"name": "second", "source": TABLE})
            self.assertEqual(answer.status, 400, "an upload belongs to one pipeline")


class Health(Program):
    def test_an_absent_key_is_not_an_issue(self) -> None:
        api = TableServer(self)
        api.deploy_with(TABLE + LOOKUP + "stream Broken = Other .where(absent > 1) .emit(absent: absent)", {"limits.csv": limits(100), "blocked.csv": BLOCKED})
        misses = [each for number in range(100) for each in (query(number, "good.example"), payment(number, 500, "bob"))]
        self.assertEqual(api.send(*misses), [])
        wait_until(lambda: api.call("GET", "/api/v1/overview").json["sums"]["events"] == len(misses), "current metrics")
        self.assertEqual(json.loads(api.command("status", "--json").stdout)["level"], "ok")

        # A real loss shows that the server has assessed the misses before it.
        api.send(*[event(100, "Other", v=1)] * 100)
        issues = wait_until(lambda: api.call("GET", "/api/v1/overview").json["issues"], "the issue")
        self.assertEqual([(each["cause"]["code"], each["stream"]) for each in issues], [("rows_dropped", "Broken")])


if __name__ == "__main__":
    main()
