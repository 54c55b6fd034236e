"""`.enrich` against real servers on this machine: a web server, Redis and SQLite, each started here, on a port or in a file of its own.

Every source passes the same tests; what only one can do stands below them.   usage: enrich_test.py PROGRAM
"""
import contextlib
import http.server
import json
import shutil
import signal
import socket
import sqlite3
import subprocess
import tempfile
import threading
import unittest
import urllib.parse

from frozen import freeze
from program import Program, assert_names, main
from sources import CUSTOMERS, Conformance, installed

from server import free_port


class Web(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        address = urllib.parse.urlparse(self.path)
        self.answer(address.path, urllib.parse.parse_qs(address.query, keep_blank_values=True)["key"][0])

    def do_POST(self):
        sent = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(self.path, sent["key"])

    def answer(self, path, key):
        server = self.server
        server.requests.append((self.command, path, key, dict(self.headers)))
        if path.startswith("/moved/"):  # /moved/<status>/<port>
            _, _, status, port = path.split("/")
            self.send_response(int(status))
            self.send_header("Location", f"http://127.0.0.1:{port}/?key={urllib.parse.quote(key)}")
            self.send_header("Content-Length", "0")
            self.end_headers()
            return
        if server.meeting:
            server.meeting.wait(20)
        server.may_answer.wait()
        if path == "/text":
            body = b"no JSON"
        elif path == "/list":
            body = b"[1]"
        elif path == "/kinds":
            body = b'{"name": 1, "tier": 1.0, "deep": {"a": [1, null, "\\u00e4"]}}'
        else:
            body = json.dumps(CUSTOMERS[key]).encode() if key in CUSTOMERS else b"{}"
        known = key in CUSTOMERS or path != "/"
        self.send_response(500 if path == "/broken" else 200 if known else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class WebServer(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Web)
        self.requests = []
        self.meeting = None
        self.may_answer = threading.Event()
        self.may_answer.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request, client_address):  # the program went away while it waited
        pass


class Http(Conformance, Program):
    has_columns = False

    def setUp(self):
        super().setUp()
        if not installed("http"):
            self.skipTest("varpulis_http.so is not built")
        self.server = WebServer()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.declaration = self.declared("/")
        self.elsewhere = f'connector C = http(url: "http://127.0.0.1:{free_port()}/")'

    def declared(self, path, more=""):
        return f'connector C = http(url: "http://127.0.0.1:{self.server.server_port}{path}"{more})'

    @contextlib.contextmanager
    def stopped(self):
        self.server.may_answer.clear()
        try:
            yield
        finally:
            self.server.may_answer.set()

    def test_answers_that_are_no_json_object(self):
        for path, cause in (("/text", "the response is not valid JSON; expected a JSON object"), ("/list", "the response is not a JSON object"), ("/broken", "HTTP status 500")):
            self.declaration = self.declared(path)
            rows, told = self.simulate(self.stream(), [{"id": "ann"}])
            self.assertEqual(rows, [])
            self.assertIn(f"a lookup in `C` failed: {cause}; such events are dropped", told)

    def test_numbers_keep_their_kind(self):
        self.path("rules.vpl", self.declared("/kinds") + "\nstream S = T .enrich(C, key: id, fields: [name, tier, deep]) .emit(a: name, b: tier, c: deep)")
        self.path("events.jsonl", '{"type": "T", "id": 1}\n')
        done = self.run_program("simulate", "-p", "rules.vpl", "-e", "events.jsonl", "--json")
        self.assertIn('"a": 1, "b": 1.0, "c": {"a": [1, null, "ä"]}', done.stdout)

    def test_keys_are_escaped(self):
        key = "a b&key=c/ä%"
        self.simulate(self.stream(), [{"id": key}])
        self.assertEqual([request[2] for request in self.server.requests], [key])

    def test_post_headers_and_credentials(self):
        self.declaration = self.declared("/", ', method: "POST", headers: "X-One: 1\\nX-Two: 2", token: "secret"')
        rows, _ = self.simulate(self.stream(), [{"id": "ann"}])
        self.assertEqual(rows[0]["name"], "Ann")
        command, _, _, headers = self.server.requests[0]
        self.assertEqual((command, headers["X-One"], headers["X-Two"], headers["Authorization"]), ("POST", "1", "2", "Bearer secret"))

    def test_redirects_to_others_take_no_secrets_along(self):
        other = WebServer()
        self.addCleanup(other.server_close)
        self.addCleanup(other.shutdown)
        secrets = ', headers: "X-Api-Key: secret1", token: "secret2"'
        for port, known in ((other.server_port, None), (self.server.server_port, "secret1")):
            self.declaration = self.declared(f"/moved/302/{port}", secrets)
            rows, _ = self.simulate(self.stream(), [{"id": "ann"}])
            self.assertEqual(rows[0]["name"], "Ann")
            command, path, key, headers = (self.server if known else other).requests[-1]
            self.assertEqual((command, path, key, headers.get("X-Api-Key")), ("GET", "/", "ann", known))
            self.assertEqual(headers.get("Authorization"), "Bearer secret2" if known else None)

    def test_credentials_in_the_address_outlive_a_redirect(self):
        self.declaration = self.declared(f"/moved/301/{self.server.server_port}").replace("//127", "//u:p%40ss@127")
        self.simulate(self.stream(), [{"id": "ann"}])
        self.assertEqual([request[3]["Authorization"] for request in self.server.requests], ["Basic dTpwQHNz"] * 2)

    def test_a_key_that_was_posted_is_posted_again_after_a_redirect(self):
        for status in (301, 302, 307, 308, 303):
            self.declaration = self.declared(f"/moved/{status}/{self.server.server_port}", ', method: "POST"')
            rows, _ = self.simulate(self.stream(), [{"id": "ann"}])
            self.assertEqual(rows[0]["name"], "Ann")
            command, path, key, _ = self.server.requests[-1]
            self.assertEqual((command, path.split("?")[0], key), ("GET" if status == 303 else "POST", "/", "ann"))

    def test_redirects_without_end(self):
        port = self.server.server_port
        self.declaration = self.declared(f"/moved/302/{port}")
        self.server.RequestHandlerClass = type("Circle", (Web,), {"answer": lambda web, _, key: Web.answer(web, f"/moved/302/{port}", key)})
        _, told = self.simulate(self.stream(), [{"id": "ann"}])
        assert_names(told, "`C`", " 5 redirects")

    def test_the_keys_of_an_epoch_are_asked_for_at_once_and_each_once(self):
        self.server.meeting = threading.Barrier(8)  # nobody gets an answer before eight have asked
        rows, _ = self.simulate(self.stream(", timeout: 30s"), [{"id": f"k{i % 8}"} for i in range(64)])
        self.assertEqual([row["enrich_status"] for row in rows], ["ok"] * 8 + ["cached"] * 56)
        self.assertEqual(sorted(request[2] for request in self.server.requests), [f"k{i}" for i in range(8)])

    def test_two_lookups_in_one_stream_and_lookups_in_several(self):
        rules = f"{self.declaration}\nstream A = T .enrich(C, key: id, fields: [name]) .enrich(C, key: friend, fields: [tier])\n" \
                "stream B = A .enrich(C, key: id, fields: [name]) .emit(name: name, tier: tier, how: enrich_status)\n"
        rows, _ = self.simulate(rules, [{"id": "bob", "friend": "ann"}])
        self.assertEqual(rows, [{"name": "Bob", "tier": "gold", "how": "ok"}])


@unittest.skipUnless(shutil.which("redis-server"), "redis-server is not installed")
class Redis(Conformance, Program):
    has_columns = False

    @classmethod
    def setUpClass(cls):
        cls.data = tempfile.TemporaryDirectory()
        cls.port = free_port()
        cls.server = subprocess.Popen(["redis-server", "--port", str(cls.port), "--bind", "127.0.0.1", "--save", "", "--dir", cls.data.name],
                                      stdout=subprocess.PIPE, text=True)
        for line in cls.server.stdout:
            if "eady to accept connections" in line:
                break
        threading.Thread(target=cls.server.stdout.read, daemon=True).start()
        cls.link = socket.create_connection(("127.0.0.1", cls.port))
        cls.replies = cls.link.makefile("rb")
        for key, fields in CUSTOMERS.items():
            if key == "bob":
                cls.command("SET", "c:bob", json.dumps(fields))
            else:
                cls.command("HSET", "c:" + key, *(text for pair in fields.items() for text in pair))
        cls.command("SET", "c:bad", "{")

    @classmethod
    def tearDownClass(cls):
        cls.link.close()
        cls.server.terminate()
        cls.server.wait()
        cls.data.cleanup()

    @classmethod
    def command(cls, *words):
        parts = [word.encode() for word in words]
        cls.link.sendall(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts))
        reply = cls.replies.readline()
        assert reply[:1] in (b"+", b":"), reply

    def setUp(self):
        super().setUp()
        if not installed("redis"):
            self.skipTest("varpulis_redis.so is not built")
        self.declaration = f'connector C = redis(url: "redis://127.0.0.1:{self.port}", key_prefix: "c:")'
        self.elsewhere = f'connector C = redis(url: "redis://127.0.0.1:{free_port()}")'

    @contextlib.contextmanager
    def stopped(self):
        freeze(self.server.pid)
        try:
            yield
        finally:
            self.server.send_signal(signal.SIGCONT)

    def test_a_text_that_is_no_json(self):
        _, told = self.simulate(self.stream(), [{"id": "bad"}])
        self.assertIn("a lookup in `C` failed: the response is not valid JSON; expected a JSON object; such events are dropped", told)

    def test_addresses(self):
        self.command("ACL", "SETUSER", "ann", "on", ">p@ss:w/rd", "~*", "+@all")
        for credentials, where in (("ann:p%40ss%3Aw%2Frd@", "/0"), ("ann:p@ss:w/rd@", ""), ("", "?db=0")):
            self.declaration = f'connector C = redis(url: "redis://{credentials}127.0.0.1:{self.port}{where}", key_prefix: "c:")'
            rows, told = self.simulate(self.stream(), [{"id": "ann"}])
            self.assertEqual([row["name"] for row in rows], ["Ann"], told)
        for name, value in (("timeout", "5"), ("password", "zq-secret")):
            self.declaration = f'connector C = redis(url: "redis://127.0.0.1:{self.port}/0?{name}={value}")'
            _, told = self.simulate(self.stream(), [{"id": "ann"}])
            assert_names(told, "`C`", f"`{name}`", "`url`", "db=NUMBER")
            self.assertNotIn("zq-secret", told)

    def test_passwords_and_databases(self):
        self.declaration = f'connector C = redis(url: "redis://127.0.0.1:{self.port}/3", password: "wrong")'
        _, told = self.simulate(self.stream(), [{"id": "ann"}])
        self.assertRegex(told, "a lookup in `C` failed: .*(AUTH|WRONGPASS|password)")
        self.declaration = f'connector C = redis(url: "redis://127.0.0.1:{self.port}/3", key_prefix: "c:")'
        _, told = self.simulate(self.stream(), [{"id": "ann"}])
        self.assertIn("key not found", told)


class Sql(Conformance, Program):
    has_columns = True  # a row has all columns, and null where it has no value

    def setUp(self):
        super().setUp()
        if not installed("sqlite"):
            self.skipTest("varpulis_sqlite.so is not built")
        self.store = self.path("store.db")
        self.base = sqlite3.connect(self.store, isolation_level=None)
        self.addCleanup(self.base.close)
        self.base.execute("CREATE TABLE customer (id TEXT PRIMARY KEY, number INTEGER, name TEXT, tier TEXT, weight REAL)")
        for number, (key, fields) in enumerate(CUSTOMERS.items()):
            self.base.execute("INSERT INTO customer VALUES (?, ?, ?, ?, ?)", (key, number + 2 ** 53 + 1, fields["name"], fields.get("tier"), 2.0))
        self.declaration = self.declared("SELECT name, tier FROM customer WHERE id = $1")
        self.elsewhere = 'connector C = database(url: "sqlite:///nowhere/at/all.db", query: "SELECT name FROM customer WHERE id = $1")'

    def declared(self, query):
        return f'connector C = database(url: "sqlite://{self.store}", query: "{query}")'

    @contextlib.contextmanager
    def stopped(self):
        self.base.execute("BEGIN EXCLUSIVE")
        try:
            yield
        finally:
            self.base.execute("ROLLBACK")

    def test_the_key_is_bound_and_never_part_of_the_query(self):
        for key in ("x' OR '1'='1", "ann'; DROP TABLE customer; --"):
            rows, _ = self.simulate(self.stream(), [{"id": key}, {"id": "ann"}])
            self.assertEqual([row["id"] for row in rows], ["ann"])

    def test_a_query_that_runs_too_long_times_out(self):
        endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) AS name, 1 AS tier FROM n WHERE $1 != ''"
        self.declaration = self.declared(endless)
        rows, _ = self.simulate(self.stream(", timeout: 100ms, fallback: 0"), [{"id": "ann"}])
        self.assertEqual(rows[0]["enrich_status"], "timeout")

    def test_values_keep_their_kinds(self):
        self.declaration = self.declared("SELECT number AS name, weight AS tier FROM customer WHERE number = $1")
        self.path("rules.vpl", self.stream())
        self.path("events.jsonl", json.dumps({"type": "T", "id": 2 ** 53 + 1}) + "\n")
        done = self.run_program("simulate", "-p", "rules.vpl", "-e", "events.jsonl", "--json")
        self.assertIn(f'"name": {2 ** 53 + 1}, "tier": 2.0', done.stdout)

    def test_times_are_what_is_stored(self):
        self.base.execute("CREATE TABLE visit (id TEXT, name DATETIME, tier DATETIME)")
        self.base.execute("INSERT INTO visit VALUES ('ann', 1772442000, '2026-03-02 09:00:00.5')")
        self.declaration = self.declared("SELECT name, tier FROM visit WHERE id = $1")
        rows, _ = self.simulate(self.stream(), [{"id": "ann"}])
        self.assertEqual((rows[0]["name"], rows[0]["tier"]), (1772442000, "2026-03-02 09:00:00.5"))

    def test_whynot_of_a_pattern_behind_a_lookup(self):
        self.path("events.jsonl", "".join(json.dumps({"type": "Login", "timestamp": f"2026-03-02T00:{minute:02}:00Z", "id": id}) + "\n"
                                          for minute, id in enumerate(["ann", "bob", "ann", "nobody"])))
        self.path("rules.vpl", f"{self.declaration}\nstream Known = Login .enrich(C, key: id, fields: [name, tier])\n"
                               "stream Twice = Known as a -> Known where id == a.id as b .within(1m) .emit(id: a.id)\n")
        told = self.run_program("whynot", "rules.vpl", "--rule", "Twice", "--events", "events.jsonl").stdout
        self.assertIn("  1 event stopped at `enrich(C, key: id, fields: [name, tier])` of Known\n", told)
        self.assertRegex(told, 'event 0  2026-03-02T00:00:00Z  Known as a .*id: "ann"  name: "Ann"  tier: "gold"')
        self.assertIn("1. `within` of 2m instead of 1m\n     at 2026-03-02T00:02:00Z, with events 0, 2\n", told)

    def test_a_query_that_is_wrong(self):
        self.declaration = self.declared("SELECT name FROM nowhere WHERE id = $1")
        rows, told = self.simulate(self.stream(), [{"id": "ann"}])
        self.assertEqual(rows, [])
        self.assertIn("no such table: nowhere", told)


class Refusals(Program):
    """What is missing on this machine is said before the run; `check` does not look."""

    def test_a_part_that_is_not_installed(self):
        empty = {"VARPULIS_PARTS": self.folder.name}
        for declaration, package in (('http(url: "http://localhost/")', "libcurl"), ('redis(url: "redis://localhost")', "libhiredis"),
                                     ('database(url: "sqlite:x.db", query: "SELECT a FROM t WHERE k = $1")', "libsqlite3-0")):
            self.path("rules.vpl", f"connector C = {declaration}\nstream S = T .enrich(C, key: id, fields: [a]) .emit(a: a)")
            self.path("events.jsonl", "")
            told = self.run_program("simulate", "-p", "rules.vpl", "-e", "events.jsonl", code=1, env=empty).stderr
            self.assertIn("error[E181]", told)
            self.assertIn("is not installed", told)
            self.assertIn(package, told)
            self.run_program("check", "rules.vpl", env=empty)


if __name__ == "__main__":
    main()
