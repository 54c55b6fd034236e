"""Changes of PostgreSQL tables, while the program and the server are killed.

usage: postgres_cdc_test.py PROGRAM [--kills N] [--server-kills N] [--seed N]
"""
import argparse
import itertools
import json
import sys
import unittest
from collections.abc import Iterable, Mapping

import databases
from connectors import SourceConformance, output_rolled_back
from database_servers import PostgreSql
from databases import ORDERS
from program import Program, Row, main
from source_backlog import SourceBacklog
from sources import installed
from waiting import wait_until


class Changes(SourceConformance, SourceBacklog, Program):
    subscription = 'table: "orders"'
    kills = 1
    server_kills = 1
    refused: Mapping[str, str] = {"user": '"bob"', "password": '"wrong-secret"'}
    refusal = "password authentication failed"
    encrypted: Mapping[str, str] = {"sslmode": '"require"'}
    numbers = itertools.count()
    maxDiff = None

    def setUp(self) -> None:
        super().setUp()
        if not installed("postgresql"):
            self.skipTest("varpulis_postgresql.so is not built")
        self.database = databases.postgres()
        self.server = self.database.server
        self.database.run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active;")  # a server has ten
        self.database.table("orders", ORDERS)
        self.name = f"test_{next(self.numbers)}"

    def declaration(self, **changes: str) -> str:
        parameters = {"host": '"127.0.0.1"', "port": str(self.server.port), "dbname": '"postgres"', "user": '"ann"', "slot_name": f'"{self.name}"', "publication": f'"{self.name}"'} | changes
        return f"connector C = postgres_cdc({', '.join(f'{name}: {value}' for name, value in parameters.items())})"

    def publish(self, payloads: Iterable[str]) -> None:
        self.database.insert("orders", [json.loads(payload) for payload in payloads])

    def test_the_backlogs_of_two_slots_are_merged(self) -> None:
        """Each slot also has to pass the changes of the other table."""
        for name in ("orders", "payments"):
            self.database.table(name, "place BIGSERIAL PRIMARY KEY, event_type TEXT, timestamp BIGINT, id BIGINT, note TEXT")
        second = self.declaration().replace("connector C", "connector D").replace(self.name, f"{self.name}_payments")
        sources = ('C, table: "orders"', 'D, table: "payments"', second)
        run = self.begin_shop(*sources)
        wait_until(lambda: run.said().count("connected to") == 2, "both slots")
        self.assertEqual(run.stop(), 0, run.said())
        self.check_backlog(self.database.insert, *sources)

    def test_a_record_that_is_none_is_kept_aside(self) -> None:
        self.skipTest("what the server tells is always a record")

    def said_by(self, rules: str, what: str, **changes: str) -> str:
        """What a program says until it says that."""
        run = self.begin(rules, *self.options, **changes)
        wait_until(lambda: what in run.said() or run.process.poll() is not None, f"{what}: {run.said()}")
        run.kill()
        self.assertIn(what, run.said())
        return run.said()

    def test_what_happens_to_rows(self) -> None:
        self.database.table("kinds", "id BIGINT PRIMARY KEY, type TEXT, data JSONB, ok BOOLEAN, at TIMESTAMPTZ, price NUMERIC(8, 2), long TEXT")
        self.database.run("ALTER TABLE kinds REPLICA IDENTITY FULL; ALTER TABLE kinds ALTER long SET STORAGE EXTERNAL;")
        fields = "op: _op, table: _table, old: _old, id: id, type: type, data: data, ok: ok, at: at, price: price, size: len(long)"
        rules = 'connector Out = file(path: "out.jsonl")\n' + "".join(
            f"stream {name} = `kinds.{name.upper()}`.from(C) .emit({fields}) .to(Out)\n" for name in ("Insert", "Update", "Delete", "Truncate")) + \
            'stream Any = Kind.from(C, table: "kinds") .emit(id: id) .to(Out)\nstream New = Order.from(C, table: "orders") .emit(id: id) .to(Out)'
        run = self.begin(rules)
        self.wait_until_reading(run)
        self.database.run("""INSERT INTO kinds VALUES (1, 'x', '{"a": [1, null]}', true, '2026-03-02 10:00:00.5+01', 12.5, repeat('long', 5000));
                             BEGIN; UPDATE kinds SET ok = false; DELETE FROM kinds; INSERT INTO orders VALUES (1, 'a'); COMMIT;
                             TRUNCATE kinds; INSERT INTO orders VALUES (2, 'b');""")
        wait_until(lambda: any(row["event_type"] == "New" and row["id"] == 2 for row in self.rows()), run.said())
        self.assertEqual(run.stop(), 0, run.said())
        rows: dict[str, list[Row]] = {}
        for row in self.rows():
            rows.setdefault(row.pop("event_type"), []).append(row)
        times = {name: [row.pop("timestamp") for row in of_type] for name, of_type in rows.items()}
        self.assertEqual(times["Update"], times["Delete"])  # one transaction
        self.assertLess(times["Insert"], times["Update"])
        whole = {"id": 1, "type": "x", "data": {"a": [1, None]}, "ok": True, "at": "2026-03-02 09:00:00.5", "price": 12.5}
        (old,) = (row.pop("old") for row in rows["Update"])
        self.assertEqual((old["ok"], len(old["long"])), (True, 20000))
        self.assertEqual(rows, {"Insert": [{"op": "INSERT", "table": "kinds", **whole, "size": 20000}], "Update": [{"op": "UPDATE", "table": "kinds", **whole, "ok": False, "size": 20000}],
                                "Delete": [{"op": "DELETE", "table": "kinds", **whole, "ok": False, "size": 20000}], "Truncate": [{"op": "TRUNCATE", "table": "kinds"}],
                                "Any": [{"id": 1}, {"id": 1}, {"id": 1}, {}], "New": [{"id": 1}, {"id": 2}]})

    def test_a_large_transaction_is_taken_in_parts(self) -> None:
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        self.database.run("INSERT INTO orders SELECT i, 'order ' || i FROM generate_series(0, 19999) i;")
        self.wait_for(run, 0)
        run.kill()
        with output_rolled_back(self.path("out.jsonl")):
            run = self.begin(self.rules())
        self.wait_for(run, 19999)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(20000, run.said())

    def test_the_server_forgets_what_is_safe(self) -> None:
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        self.publish_numbers(0, 3)
        (end,) = self.database.run("SELECT pg_current_wal_lsn();").split()
        self.wait_for(run, 2)
        question = f"SELECT confirmed_flush_lsn >= '{end}' FROM pg_replication_slots WHERE slot_name = '{self.name}';"
        wait_until(lambda: self.database.run(question).split() == ["t"], run.said())
        self.assertEqual(run.stop(), 0, run.said())

    def test_a_slot_that_is_gone_ends_the_program(self) -> None:
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        self.assertEqual(run.stop(), 0, run.said())
        wait_until(lambda: self.database.run(f"SELECT active FROM pg_replication_slots WHERE slot_name = '{self.name}';").split() == ["f"], "the slot is free")
        self.database.run(f"SELECT pg_drop_replication_slot('{self.name}');")
        remedy = f"SELECT pg_create_logical_replication_slot('{self.name}', 'pgoutput')"
        self.said_by(self.rules(), f"replication slot {self.name} no longer exists, so its unread changes are lost. Hint: to resume without them, run {remedy}")
        self.database.run(remedy + ";")
        run = self.begin(self.rules())
        wait_until(lambda: run.said().count("connected to") == 2, run.said())
        self.publish_numbers(0, 3)
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())

    def test_a_slot_that_is_in_use(self) -> None:
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        self.options = ("--state-dir", "other")
        self.said_by(self.rules(), "give each pipeline a unique `slot_name`")
        run.kill()

    def test_tables_that_cannot_be_published(self) -> None:
        self.database.table("keyless", "id BIGINT")
        self.said_by('stream S = T.from(C, table: "keyless") .emit(id: id)', 'Hint: first run ALTER TABLE "keyless" REPLICA IDENTITY FULL')
        self.database.run("UPDATE keyless SET id = 1;")
        self.said_by('stream S = T.from(C, table: "nowhere") .emit(id: id)', "the database has no table nowhere")
        self.said_by("stream S = T.from(C) .emit(id: id)", "`T.from(C)` is missing the parameter `table`")
        self.database.run(f"CREATE PUBLICATION {self.name} FOR TABLE orders;")
        self.said_by('stream S = T.from(C, table: "keyless") .emit(id: id)', f'ALTER PUBLICATION "{self.name}" ADD TABLE "keyless"')

    def partition_orders(self) -> None:
        """Ids below 2 are in a partition of a partition."""
        self.database.run(f"""DROP TABLE orders; CREATE TABLE orders ({ORDERS}) PARTITION BY RANGE (id);
                              CREATE TABLE low PARTITION OF orders FOR VALUES FROM (0) TO (4) PARTITION BY RANGE (id);
                              CREATE TABLE lowest PARTITION OF low FOR VALUES FROM (0) TO (2);
                              CREATE TABLE lower PARTITION OF low FOR VALUES FROM (2) TO (4);""")

    def read_partitions(self) -> str:
        """Five rows: the last in a partition that is made on the way, the two before it in one that is dropped before they are read."""
        run = self.begin(self.rules())
        self.wait_until_reading(run)
        self.publish_numbers(0, 2)
        self.wait_for(run, 1)
        self.assertEqual(run.stop(), 0, run.said())
        self.publish_numbers(2, 4)
        self.database.run("DROP TABLE lower;")
        run = self.begin(self.rules())
        wait_until(lambda: run.said().count("connected to") == 2, run.said())
        self.database.run("CREATE TABLE high PARTITION OF orders DEFAULT;")
        self.publish_numbers(4, 5)
        self.wait_for(run, 4)
        self.assertEqual(run.stop(), 0, run.said())
        return run.said()

    def test_a_partitioned_table(self) -> None:
        self.partition_orders()
        self.check_all(5, self.read_partitions())

    def test_a_publication_that_names_the_partitions(self) -> None:
        """As CREATE PUBLICATION makes it without options, and earlier releases did."""
        self.partition_orders()
        self.database.run(f"CREATE PUBLICATION {self.name} FOR TABLE orders;")
        said = self.read_partitions()
        self.assertEqual(self.ids(), [0, 1, 4])
        self.assertRegex(said, "to lower (was|were) skipped, 2 since startup: the table was dropped or detached")

    def test_a_partition_beside_its_table(self) -> None:
        self.partition_orders()
        run = self.begin(self.rules() + '\nstream Part = Early.from(C, table: "lowest") .emit(id: id) .to(Out)')
        self.wait_until_reading(run)
        self.publish_numbers(0, 4)
        self.wait_for(run, 3)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(4, run.said())
        self.assertEqual([row["id"] for row in self.rows() if row["event_type"] == "Part"], [0, 1])

    def test_a_partition_that_is_published_as_its_table(self) -> None:
        self.partition_orders()
        self.database.run(f"CREATE PUBLICATION {self.name} FOR TABLE orders WITH (publish_via_partition_root = true);")
        self.said_by('stream S = T.from(C, table: "lowest") .emit(id: id)', "publishes the changes to lowest under the name of orders")

    def test_a_table_that_inherits(self) -> None:
        self.database.run("CREATE TABLE heir () INHERITS (orders);")
        self.addCleanup(self.database.run, "DROP TABLE heir;")
        self.said_by(self.rules(), 'Hint: first run ALTER TABLE "heir" REPLICA IDENTITY FULL')
        self.database.run("ALTER TABLE heir REPLICA IDENTITY FULL;")
        run = self.begin(self.rules().replace("name: name", "table: _table, part: coalesce(_partition, \"\")"))
        self.wait_until_reading(run)
        self.database.run("INSERT INTO heir VALUES (0, 'a'); INSERT INTO orders VALUES (1, 'b');")
        self.wait_for(run, 1)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([(row["table"], row["part"]) for row in self.rows()], [("orders", "heir"), ("orders", "")])

    def test_a_server_that_keeps_no_changes(self) -> None:
        server = PostgreSql()
        self.addCleanup(server.close)
        self.said_by(self.rules(), "set `wal_level = logical` in postgresql.conf and restart PostgreSQL", port=str(server.port))
        self.path("rules.vpl", f"{self.declaration()}\n{self.rules()}\n")
        self.assertRegex(self.run_program("connector", "test", "rules.vpl", "C").stdout, "C .from: connected to 127.0.0.1:.*; logical replication is enabled")


if __name__ == "__main__":
    if not PostgreSql.folder():
        raise unittest.SkipTest("PostgreSQL is not installed")
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=1)
    options.add_argument("--server-kills", type=int, default=1)
    options.add_argument("--seed", type=int, default=1)
    given, rest = options.parse_known_args()
    Changes.kills, Changes.server_kills, Changes.seed = given.kills, given.server_kills, given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
