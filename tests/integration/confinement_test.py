"""What programs of tenants may use of the machine that serves them: files of their folder, addresses and ports that the operator allows.

All addresses are those of listeners that a test has opened.   usage: confinement_test.py PROGRAM"""
import os
import pathlib
import socket
import sqlite3
import threading

from api import Answer, Api
from options import tries
from program import Program, main
from receiver import Receiver
from sources import installed
from waiting import wait_until


class Listener:
    """Hangs up on everybody, and counts them."""

    def __init__(self) -> None:
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.port = self.socket.getsockname()[1]
        self.calls = 0
        threading.Thread(target=self.answer, daemon=True).start()

    def answer(self) -> None:
        while True:
            try:
                caller, _ = self.socket.accept()
            except OSError:
                return
            self.calls += 1
            caller.close()


class Confinement(Program):
    def try_to_deploy(self, api: Api, source: str) -> Answer:
        return api.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source})

    def files(self, api: Api) -> pathlib.Path:
        """The folder of the tenant, which is made when a program names a file."""
        api.deploy('connector Any = file(path: "any.jsonl")\nstream Copies = T .emit(v: v) .to(Any)', name="any")
        (folder,) = pathlib.Path(self.folder.name, "state").glob("tenants/*/files")
        return folder

    def test_files_are_those_of_the_tenant(self) -> None:
        api = Api(self, "--state-dir", "state")
        folder = self.files(api)
        program = api.deploy('connector Rows = file(path: "new/rows.jsonl")\nstream S = T .emit(v: v) .to(Rows)')
        api.inject(program, "T", v=1)
        wait_until(lambda: (folder / "new/rows.jsonl").exists() and '"v": 1' in (folder / "new/rows.jsonl").read_text())
        (folder / "names.csv").write_text("id,name\na,Ann\n")
        program = api.deploy('stream S = T .enrich(file("names.csv"), key: id, fields: [name]) .emit(name: name)')
        self.assertEqual([row["name"] for row in api.inject(program, "T", id="a")], ["Ann"])

    def test_other_files_are_refused_at_their_place(self) -> None:
        api = Api(self, "--state-dir", "state")
        outside = self.path("outside.csv", "id,name\na,Ann\n")
        listener = Listener()
        self.addCleanup(listener.socket.close)
        (self.files(api) / "link.csv").symlink_to(outside)
        for path in (outside, "../../../../outside.csv", "link.csv"):
            for source in (f'connector C = file(path: "{path}")\nstream S = T .emit(v: v) .to(C)',
                           f'connector C = file(path: "{path}")\nstream S = T.from(C) .emit(v: v)',
                           f'stream S = T .enrich(file("{path}"), key: id, fields: [name]) .emit(name: name)',
                           f'stream S = T .enrich(database(url: "sqlite://{path}", query: "SELECT $1"), key: id, fields: [name]) .emit(name: name)',
                           f'stream S = T .score(model: "{path}", inputs: [a], outputs: [b]) .emit(b: b)',
                           f'connector C = http(url: "https://127.0.0.1:{listener.port}/", ca_file: "{path}")\nstream S = T .emit(v: v) .to(C)'):
                answer = self.try_to_deploy(api, source)
                self.assertEqual(answer.status, 400, source)
                self.assertIn("E260", [each["code"] for each in answer.json["diagnostics"]], answer.json)
        self.assertEqual(pathlib.Path(outside).read_text(), "id,name\na,Ann\n")

    def test_without_a_folder_there_are_no_files(self) -> None:
        answer = self.try_to_deploy(Api(self), 'connector C = file(path: "a.jsonl")\nstream S = T .emit(v: v) .to(C)')
        self.assertEqual(answer.status, 400)
        self.assertIn("--state-dir", str(answer.json["diagnostics"]))
        self.assertFalse(os.path.exists(self.path("a.jsonl")))

    def test_a_file_that_becomes_a_link_is_not_followed(self) -> None:
        api = Api(self, "--state-dir", "state")
        followed = self.files(api) / "log.jsonl"
        followed.write_text('{"event_type": "T", "v": 1}\n')
        program = api.deploy('connector Log = file(path: "log.jsonl")\nstream S = T.from(Log) .emit(v: v)')
        events = f"/api/v1/pipelines/{program}/metrics"
        wait_until(lambda: api.call("GET", events).json["events_processed"] == 1)
        followed.unlink()
        followed.symlink_to(self.path("outside.jsonl", '{"event_type": "T", "v": 2}\n'))
        wait_until(lambda: "symbolic link" in api.call("GET", f"/api/v1/pipelines/{program}").json["status"])
        self.assertEqual(api.call("GET", events).json["events_processed"], 1)

    def test_a_query_opens_no_other_database(self) -> None:
        if not installed("sqlite"):
            self.skipTest("varpulis_sqlite.so is not built")
        api = Api(self, "--state-dir", "state")
        with sqlite3.connect(self.files(api) / "a.db") as database:
            database.execute("CREATE TABLE customer (id TEXT, name TEXT)")
            database.execute("INSERT INTO customer VALUES ('a', 'Ann')")
        database.close()
        copy = self.path("copy.db")
        for query, name in (("SELECT name FROM customer WHERE id = $1", "Ann"), (f"VACUUM INTO '{copy}' /* $1 */", "none"), (f"ATTACH '{copy}' AS b /* $1 */", "none")):
            program = api.deploy(f'connector C = database(url: "sqlite:a.db", query: "{query}")\n'
                                 'stream S = T .enrich(C, key: id, fields: [name], fallback: "none") .emit(name: name)')
            self.assertEqual([row["name"] for row in api.inject(program, "T", id="a")], [name], query)
        self.assertFalse(os.path.exists(copy))

    def test_lookups_reach_what_the_operator_allows(self) -> None:
        listener = Listener()
        self.addCleanup(listener.socket.close)
        where = f"127.0.0.1:{listener.port}"
        connectors = {"http": f'http(url: "http://{where}/")', "redis": f'redis(url: "redis://{where}")',
                      "postgresql": f'database(url: "postgres://u:p@{where}/d?sslmode=disable", query: "SELECT $1")',
                      "mysql": f'database(url: "mysql://u:p@{where}/d", query: "SELECT $1")'}
        for options, key, reaches in (((), "secret", False), (("--allow-network", "10.0.0.0/8, 127.0.0.1"), "secret", True), ((), "", True)):
            api = Api(self, *options, key=key)
            for part, connector in connectors.items():
                if not installed(part):
                    continue
                with self.subTest(part=part, options=options, key=key):
                    program = api.deploy(f'connector C = {connector}\nstream S = T .enrich(C, key: id, fields: [name], timeout: 5s, fallback: "none") .emit(status: enrich_status)')
                    before = listener.calls
                    self.assertEqual([row["status"] for row in api.inject(program, "T", id="a")], ["error"])
                    wait_until(lambda reaches=reaches, before=before: not reaches or listener.calls > before)
                    self.assertEqual(listener.calls > before, reaches)
            api.kill()

    @tries("--allow-network")
    def test_rows_and_alerts_go_where_the_operator_allows(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        url = f"http://127.0.0.1:{receiver.server_port}"
        source = f'connector C = http(url: "{url}/rows")\nstream S = T .emit(v: v) .to(C)\nstream A = T .alert(webhook: "{url}/alerts", message: "m") .emit(v: v)'
        closed = Api(self, key="secret")
        closed.inject(closed.deploy(source), "T", v=1)
        allowed = Api(self, "--allow-network", "127.0.0.0/8", key="secret")
        allowed.inject(allowed.deploy(source), "T", v=2)
        requests = receiver.wait_for(2)
        self.assertEqual({path for path, _, _ in requests}, {"/rows", "/alerts"})
        self.assertIn('"v": 2', next(body for path, body, _ in requests if path == "/rows"))

    def test_a_network_that_is_none(self) -> None:
        done = self.run_program("server", "--port", "0", "--allow-network", "10.0.0.0/8,office", code=1)
        self.assertIn("--allow-network: ", done.stderr)

    @tries("--allow-listen")
    def test_programs_listen_where_the_operator_allows(self) -> None:
        source = 'connector Hook = http(port: 0)\nstream S = T.from(Hook) .emit(v: v)'
        answer = self.try_to_deploy(Api(self), source)
        self.assertNotEqual(answer.status, 201)
        self.assertIn("--allow-listen", answer.json["error"])
        Api(self, "--allow-listen").deploy(source)


if __name__ == "__main__":
    main()
