"""`.from` and `.to` with tables of PostgreSQL, MariaDB and SQLite, while the program and the servers are killed.

usage: database_connector_test.py PROGRAM [--kills N] [--server-kills N] [--seed N]
"""
import argparse
import json
import sqlite3
import sys
import time
from collections.abc import Iterable, Mapping

import databases
from connectors import Conformance, SinkConformance, SourceConformance
from databases import ORDERS, Database, InFile
from program import Program, Row, main
from source_backlog import SourceBacklog
from sources import installed
from waiting import wait_until

ALERTS = "event_type VARCHAR(20), id BIGINT, name TEXT, share DOUBLE PRECISION"


class InDatabase(Conformance):
    """What the declarations have in common."""
    database: Database

    def open(self) -> Database:
        raise NotImplementedError

    def setUp(self) -> None:
        super().setUp()
        self.database = self.open()
        if not installed(self.database.part):
            self.skipTest(f"varpulis_{self.database.part}.so is not built")
        if self.database.server is not None:
            self.server = self.database.server

    def declaration(self, **changes: str) -> str:
        parameters = {"url": json.dumps(self.database.address())} | changes
        return f"connector C = database({', '.join(f'{name}: {value}' for name, value in parameters.items())})"


class Source(InDatabase, SourceConformance, SourceBacklog):
    subscription = 'table: "orders", delay: 0s'
    kills = 1
    server_kills = 1

    def setUp(self) -> None:
        super().setUp()
        self.database.table("orders", ORDERS)

    def publish(self, payloads: Iterable[str]) -> None:
        self.database.insert("orders", [json.loads(payload) for payload in payloads])

    def test_a_backlog_of_two_tables_is_merged_regardless_of_the_interval(self) -> None:
        for name in ("orders", "payments"):
            self.database.table(name, f"{self.database.place}, event_type TEXT, timestamp BIGINT, id BIGINT, note TEXT")
        polling = 'cursor: "place", poll_interval: 1h, delay: 0s'
        self.check_backlog(self.database.insert, f'C, table: "orders", {polling}', f'C, table: "payments", {polling}')

    def test_times_and_long_decimals_keep_their_types(self) -> None:
        local_time = "DATETIME(3)" if self.database.part == "mysql" else "TIMESTAMP(3)"
        self.database.table("orders", f"id BIGINT, due {local_time}, paid {local_time}, amount DECIMAL(30, 20)")
        self.database.insert("orders", [{"id": 1, "due": "2026-03-02 09:00:00", "paid": "2026-03-02 09:00:00.5", "amount": "2.50000000000000000001"}])
        fields = "ms: (paid - due) / 1ms, paid: paid, twice: amount * 2"
        run = self.begin(self.rules().replace("name: name", fields))
        self.wait_for(run, 1)
        self.assertEqual(run.stop(), 0, run.said())
        rows = self.rows()
        if not isinstance(self.database, InFile):  # a lookup in SQLite gives the stored value
            lookup = self.declaration(query='"SELECT due, paid, amount FROM orders WHERE id = $1"')
            rows += self.simulate(f"{lookup}\nstream S = T .enrich(C, key: id, fields: [due, paid, amount], timeout: 30s) .emit({fields})", [{"id": 1}])[0]
        self.assertEqual({(row.get("ms"), row["paid"], row.get("twice")) for row in rows}, {(500, "2026-03-02 09:00:00.5", 5)})

    def test_a_record_that_is_none_is_kept_aside(self) -> None:
        """Rows are always records, but no event can come from 2099."""
        self.database.table("orders", f"{ORDERS}, timestamp VARCHAR(30)")
        self.database.insert("orders", [{"id": 0, "name": "a", "timestamp": "2026-03-02 09:00:00"}, {"id": 7, "name": "b", "timestamp": "2099-03-02 09:00:00"},
                                        {"id": 8, "name": "c", "timestamp": "2026-03-02 09:00:01"}])
        run = self.begin(self.rules(), *self.options, "--dead-letter", "bad.jsonl")
        self.wait_for(run, 8)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual(self.ids(), [0, 8])
        self.assertEqual(len(self.rows("bad.jsonl")), 1, run.said())


class Sink(InDatabase, SinkConformance):
    destination = 'table: "alerts"'
    sink_kills = 1
    sink_server_kills = 1

    def setUp(self) -> None:
        super().setUp()
        self.database.table("alerts", f"{self.database.place}, {ALERTS}")
        self.database.run("DROP TABLE IF EXISTS made; DROP TABLE IF EXISTS latest;")

    def received(self) -> list[Row]:
        return self.database.rows("alerts", ["id", "name", "share"], "place")

    def put(self, rules: str, rows: list[Row], *options: str) -> str:
        """What is said by a program that gives these rows to C, and ends."""
        self.path("rules.vpl", f"{self.declaration()}\n{rules}\n")
        self.path("events.jsonl", "".join(json.dumps({"type": "T", "timestamp": "2026-03-02T09:00:00Z"} | row) + "\n" for row in rows))
        return self.run_program("run", "-q", "rules.vpl", "events.jsonl", *options).stderr

    def test_a_table_is_made_with_the_types_of_the_fields(self) -> None:
        rules = 'stream Made = T .emit(n: n, x: n / 2.0, ok: n > 1, at: timestamp + 0s, parts: parts, late: late) .to(C, table: "made")'
        self.put(rules, [{"n": 1, "parts": [1, {"a": "b"}]}, {"n": 2, "parts": None, "late": "yes"}])
        rows = self.database.rows("made", ["event_type", "n", "x", "ok", "parts", "late"], "n")
        for row in rows:  # SQLite and MariaDB have no truths, and one of the two writes JSON as a text
            row["ok"] = bool(row["ok"])
            row["parts"] = json.loads(row["parts"]) if isinstance(row["parts"], str) else row["parts"]
        self.assertEqual(rows, [{"event_type": "Made", "n": 1, "x": 0.5, "ok": False, "parts": [1, {"a": "b"}], "late": None},
                                {"event_type": "Made", "n": 2, "x": 1.0, "ok": True, "parts": None, "late": "yes"}])
        for column in ("at", "timestamp"):
            (text,) = {str(row[column]).replace("T", " ")[:19] for row in self.database.rows("made", [column], "n")}
            self.assertEqual(text, self.at_nine)

    at_nine = "2026-03-02 09:00:00"

    def test_a_key_replaces_rows(self) -> None:
        rules = 'stream Latest = T .emit(id: id, v: v) .to(C, table: "latest", key: "id")'
        self.put(rules, [{"id": name, "v": value} for value, name in enumerate("abABbaa")])
        self.assertEqual(self.database.rows("latest", ["id", "v"], "v"), [{"id": "A", "v": 2}, {"id": "B", "v": 3}, {"id": "b", "v": 4}, {"id": "a", "v": 6}])

    def test_a_row_that_is_refused_takes_no_other_with_it(self) -> None:
        self.database.table("made", "id BIGINT NOT NULL PRIMARY KEY, CHECK (id <> 13)")
        said = self.put('stream S = T .emit(id: id) .to(C, table: "made")', [{"id": i} for i in (1, 2, 13, 3, 2, 4)], "--dead-letter", "bad.jsonl")
        self.assertEqual([row["id"] for row in self.database.rows("made", ["id"], "id")], [1, 2, 3, 4])
        self.assertEqual([json.loads(row["raw"])["id"] for row in self.rows("bad.jsonl")], [13, 2], said)

    def test_a_field_without_a_column(self) -> None:
        rules = 'stream S = T .emit(id: id, `a "b"`: id) .to(C, table: "made")'
        self.database.table("made", "id BIGINT")
        said = self.put(rules, [{"id": 1}], "--dead-letter", "bad.jsonl")
        self.assertIn("has no column for the field `a \"b\"`. Hint: run ALTER TABLE ", said)
        self.assertEqual(len(self.rows("bad.jsonl")), 1)
        self.database.table("made", "id BIGINT, _more JSON")
        self.put(rules, [{"id": 2}])
        (row,) = self.database.rows("made", ["id", "_more"], "id")
        self.assertEqual(json.loads(row["_more"]) if isinstance(row["_more"], str) else row["_more"], {'a "b"': 2})

    def test_tables_are_made_only_where_they_may_be(self) -> None:
        self.append(0, 1)
        run = self.begin(self.sink_rules().replace('"alerts"', '"made", create: false'))
        wait_until(lambda: "`create: false` is set. Hint: run CREATE TABLE" in run.said(), f"a statement in {run.said()}")
        run.kill()

    def test_a_key_without_an_index(self) -> None:
        self.database.table("made", "id BIGINT, name TEXT, share DOUBLE PRECISION")
        self.append(0, 1)
        run = self.begin(self.sink_rules().replace('"alerts"', '"made", key: "id"'))
        wait_until(lambda: "the `key` columns have no unique index. Hint: run CREATE UNIQUE INDEX " in run.said(), f"a statement in {run.said()}")
        self.database.run(run.said().split("unique index. Hint: run ")[1].split(";")[0] + ";")
        wait_until(lambda: bool(self.database.rows("made", ["id"], "id")), run.said())
        self.assertEqual(run.stop(), 0, run.said())

    def test_the_connector_is_reached(self) -> None:
        self.path("rules.vpl", f"{self.declaration()}\n{self.sink_rules()}\n")
        self.path("in.jsonl", "")
        self.assertIn("C .to: connected to ", self.run_program("connector", "test", "rules.vpl", "C").stdout)



class PostgresSource(Source, Program):
    refused: Mapping[str, str] = {"username": '"bob"', "password": '"wrong-secret"'}
    refusal = "password authentication failed"

    def open(self) -> Database:
        self.encrypted = {"url": json.dumps(databases.postgres().address() + "?sslmode=require")}
        return databases.postgres()

    def test_a_transaction_that_ends_later_loses_nothing(self) -> None:
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        slow = self.database.run
        self.database.run("CREATE EXTENSION IF NOT EXISTS dblink;")
        # The second connection stores 2 and ends, while the first one has not ended with 1.
        slow(f"""BEGIN; INSERT INTO orders VALUES (1, 'slow');
                 SELECT dblink_exec('host=127.0.0.1 port={self.server.port} user=ann dbname=postgres', 'INSERT INTO orders VALUES (2, ''quick'')');
                 SELECT pg_sleep(1); COMMIT;""")
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual(self.ids(), [1, 2])

    def test_a_query_by_time(self) -> None:
        self.database.table("changes", "id BIGINT, changed_at TIMESTAMPTZ, type TEXT, ok BOOLEAN, more JSONB")
        self.database.run("INSERT INTO changes VALUES (2, '2026-03-02 10:00+01', 'x', true, '{\"a\": [1]}'), (1, '2026-03-02 10:00+01', 'y', false, NULL), "
                          "(3, '2026-03-02 09:30:00.25+01', 'z', true, NULL), (4, '2026-03-02 10:00+01', 'w', NULL, NULL);")
        rules = 'connector Out = file(path: "out.jsonl")\n' \
                'stream Seen = Change.from(C, query: "SELECT * FROM changes WHERE id < 4 -- not all", cursor: ["changed_at", "id"]) ' \
                ".emit(id: id, type: type, ok: ok, more: more) .to(Out)"
        run = self.begin(rules)
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([(row["timestamp"], row["id"], row["type"], row["ok"], row.get("more")) for row in self.rows()],
                         [("2026-03-02T08:30:00.250Z", 3, "z", True, None), ("2026-03-02T09:00:00Z", 1, "y", False, None), ("2026-03-02T09:00:00Z", 2, "x", True, {"a": [1]})])


class PostgresSink(Sink, Program):
    at_nine = "2026-03-02 10:00:00"  # the test's client is in Berlin

    def open(self) -> Database:
        return databases.postgres()


class MariaSource(Source, Program):
    refused: Mapping[str, str] = {"password": '"wrong-secret"'}
    refusal = "Access denied for user 'ann'"

    def open(self) -> Database:
        self.encrypted = {"url": json.dumps(databases.maria().address() + "?ssl-mode=REQUIRED")}
        return databases.maria()

    def test_the_mode_says_whether_it_is_encrypted(self) -> None:
        """As the server sees it. LD_LIBRARY_PATH chooses another version of the library, whose defaults differ."""
        query = "SELECT VARIABLE_VALUE <> '' AS secure FROM information_schema.SESSION_STATUS WHERE VARIABLE_NAME = 'Ssl_cipher' AND $1 = 1"
        for parameters, secure in (("ssl-mode=REQUIRED", 1), ("ssl-mode=DISABLED", 0), (f"ssl-ca={databases.maria().server.certificate}&ssl-mode=DISABLED", 0)):
            with self.subTest(parameters):
                declaration = self.declaration(url=json.dumps(f"{self.database.address()}?{parameters}"), query=json.dumps(query))
                rows, said = self.simulate(f"{declaration}\nstream S = T .enrich(C, key: id, fields: [secure], timeout: 30s) .emit(secure: secure)", [{"id": 1}])
                self.assertEqual([row.get("secure") for row in rows], [secure], said)


class MariaSink(Sink, Program):
    def open(self) -> Database:
        return databases.maria()

    def test_more_than_the_server_takes_at_once(self) -> None:
        """It takes 16 MB unless it is told otherwise. One row is too large by itself."""
        self.database.run("SET GLOBAL max_allowed_packet = 65536;")
        self.addCleanup(self.database.run, "SET GLOBAL max_allowed_packet = DEFAULT;")
        self.database.table("made", "id BIGINT, name LONGTEXT")
        events = [{"id": i, "name": "x" * (70_000 if i == 7 else 5000)} for i in range(40)]
        said = self.put('stream S = T .emit(id: id, name: name) .to(C, table: "made")', events, "--dead-letter", "bad.jsonl")
        self.assertEqual([row["id"] for row in self.database.rows("made", ["id"], "id")], [i for i in range(40) if i != 7], said)
        (refused,) = self.rows("bad.jsonl")
        self.assertIn("raise `max_allowed_packet`", refused["cause"])


class FileSource(Source, Program):
    server_kills = 0

    def open(self) -> Database:
        return InFile(self.path("shop.db"))


class FileSink(Sink, Program):
    sink_server_kills = 0

    def open(self) -> Database:
        return InFile(self.path("shop.db"))

    def test_the_program_waits_while_the_server_is_away(self) -> None:
        """There is none, but somebody else can hold the file."""
        self.append(0, 3)
        run = self.begin(self.sink_rules())
        self.wait_for_rows(run, 2)
        other = sqlite3.connect(self.path("shop.db"), isolation_level=None)
        other.execute("BEGIN EXCLUSIVE")
        self.append(3, 2000)
        time.sleep(1)  # how long the database is locked
        other.execute("ROLLBACK")
        other.close()
        self.wait_for_rows(run, 1999)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_received(2000, run.said())


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=1)
    options.add_argument("--server-kills", type=int, default=1)
    options.add_argument("--seed", type=int, default=1)
    given, rest = options.parse_known_args()
    Source.kills = Sink.sink_kills = given.kills
    Source.server_kills = Sink.sink_server_kills = given.server_kills
    Conformance.seed = given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
