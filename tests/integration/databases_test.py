"""`.enrich` against PostgreSQL and MariaDB, where they are installed.   usage: databases_test.py PROGRAM"""
import contextlib
import json
import pathlib
import signal
import socket
import unittest
from collections.abc import Iterator
from typing import Any

from database_servers import MariaDb, PostgreSql, Proxy, SqlServer
from frozen import freeze
from program import Program, main
from sources import CUSTOMERS, Conformance, installed
from waiting import wait_until

from server import free_port


def quoted(value: str | None) -> str:
    return "NULL" if value is None else "'" + value.replace("'", "''") + "'"


class Database(Conformance):
    """What holds for both servers."""
    has_columns = True
    kind: type[SqlServer]
    part: str
    server: SqlServer
    tables: str
    sleepy: str  # a query that takes long for the key "slow"

    @staticmethod
    def address(port: int) -> str:
        raise NotImplementedError

    @classmethod
    def setUpClass(cls) -> None:
        if not cls.kind.folder():
            raise unittest.SkipTest(f"{cls.kind.__name__} is not installed")
        cls.server = cls.kind()
        cls.addClassCleanup(cls.server.close)
        cls.server.sql("CREATE TABLE customer (id VARCHAR(20) PRIMARY KEY, name VARCHAR(20), tier VARCHAR(20), number INT);\n" + "".join(
            f"INSERT INTO customer VALUES ({quoted(key)}, {quoted(fields['name'])}, {quoted(fields.get('tier'))}, {number});\n"
            for number, (key, fields) in enumerate(CUSTOMERS.items())) + cls.tables)

    def setUp(self) -> None:
        super().setUp()
        if not installed(self.part):
            self.skipTest(f"varpulis_{self.part}.so is not built")
        self.declaration = self.declared("SELECT name, tier FROM customer WHERE id = $1")
        self.elsewhere = self.declared("SELECT 1 WHERE 1 = $1", port=free_port())

    def declared(self, query: str, port: int | None = None, more: str = "") -> str:
        return f'connector C = database(url: "{self.address(port or self.server.port)}", query: {json.dumps(query)}{more})'

    @contextlib.contextmanager
    def stopped(self) -> Iterator[None]:
        freeze(self.server.process.pid)
        try:
            yield
        finally:
            self.server.process.send_signal(signal.SIGCONT)

    def answer(self, query: str, url: str | None = None) -> list[Any]:
        """The fields of the row that the query gives for the key "ann", as they stand in the output."""
        self.declaration = self.declared(query)
        if url:
            self.declaration = f'connector C = database(url: "{url}", query: {json.dumps(query)})'
        names = [f"c{i}" for i in range(20)]
        rows, told = self.simulate(self.stream(fields=", ".join(names)), [{"id": "ann"}])
        self.assertEqual(len(rows), 1, told)
        return [rows[0][name] for name in names if name in rows[0]]

    def test_keys_cannot_change_the_query(self) -> None:
        keys = ["x' OR '1'='1", "\\' OR 1=1 -- ", 'x" OR "1"="1', "ann\0"]
        rows, _ = self.simulate(self.stream(), [{"id": key} for key in keys] + [{"id": "ann"}])
        self.assertEqual([row["id"] for row in rows], ["ann"])

    def test_the_place_of_the_key_is_told_from_texts_and_comments(self) -> None:
        self.assertEqual(self.answer("SELECT '$1' AS c0, 'it''s $1' AS c1 -- it's for $1\n , name AS c2 /* the key's $1 */ FROM customer WHERE id = $1"),
                         ["$1", "it's $1", "Ann"])

    def test_a_query_that_runs_too_long_times_out_and_the_next_does_not(self) -> None:
        self.declaration = self.declared(self.sleepy, more=", max_connections: 1")
        rows, _ = self.simulate(self.stream(", timeout: 1s, fallback: 0"), [{"id": "slow"}, {"id": "ann"}])
        self.assertEqual([row["enrich_status"] for row in rows], ["timeout", "ok"])

    def test_a_server_that_comes_back_is_asked_again(self) -> None:
        """While it is away libraries wait as long as they like: that must not count for ever."""
        proxy = Proxy(self.server.port)
        self.addCleanup(proxy.close)
        rules = self.declared("SELECT name, tier FROM customer WHERE id = $1", port=proxy.port, more=", max_connections: 1") + \
            '\nstream S = T .enrich(C, key: id, fields: [name], timeout: 250ms, cache_ttl: 0s, fallback: "late") .emit(how: enrich_status)'
        self.path("rules.vpl", rules)
        live = self.start("run", "-f", "rules.vpl")

        def ask() -> str:
            return str(json.loads(live.ask('{"type": "T", "id": "ann"}'))["how"])

        self.assertEqual(ask(), "ok")
        proxy.is_open.clear()
        self.assertEqual([ask() for _ in range(6)], ["timeout"] * 6)
        proxy.is_open.set()
        wait_until(lambda: ask() == "ok", "a lookup to succeed")
        self.assertEqual([ask() for _ in range(6)], ["ok"] * 6)
        live.end()


class PostgreSqlTest(Database, Program):
    kind, part = PostgreSql, "postgresql"
    tables = ""
    sleepy = "SELECT name, tier, pg_sleep(CASE WHEN $1 = 'slow' THEN 5 ELSE 0 END) FROM customer " \
             "WHERE id = CASE WHEN $1 = 'slow' THEN 'bob' ELSE $1 END"

    @staticmethod
    def address(port: int) -> str:
        return f"postgres://ann@127.0.0.1:{port}/postgres"

    def test_times_are_in_utc(self) -> None:
        self.assertEqual(
            self.answer("SELECT timestamptz '2026-03-02 10:00:00+01' AS c0, timestamp '2026-03-02 09:00:00.125' AS c1, date '2026-03-02' AS c2, "
                        "time '10:11:12' AS c3, interval '1 day' AS c4 WHERE $1 = 'ann'"),
            ["2026-03-02 09:00:00", "2026-03-02 09:00:00.125", "2026-03-02 00:00:00", "10:11:12", "1 day"])

    def test_numbers_are_exact_or_texts(self) -> None:
        self.assertEqual(
            self.answer("SELECT 123456789012345678::numeric(18, 0) AS c0, 123456789012345678901::numeric AS c1, 12345678901234567.89::numeric(20, 2) AS c2, "
                        "12.50::numeric(8, 2) AS c3, 10::numeric / 3 AS c4, 0.1::float4 AS c5, 9007199254740993::int8 AS c6, true AS c7, 'NaN'::float8 AS c8 "
                        "WHERE $1 = 'ann'"),
            [123456789012345678, "123456789012345678901", "12345678901234567.89", 12.5, 10 / 3, 0.1, 9007199254740993, 1, None])

    def test_whole_decimals_keep_their_digits_at_any_scale(self) -> None:
        numbers = [5, 2**53, 2**53 + 1, 10**18, 2**64, 2**64 + 1]
        columns = ", ".join(f"{each}::numeric(38, 10) AS c{i}" for i, each in enumerate(numbers))
        self.assertEqual([str(each) for each in self.answer(f"SELECT {columns} WHERE $1 = 'ann'")], ["5.0", *map(str, numbers[1:])])

    def test_slices(self) -> None:
        self.assertEqual(self.answer("SELECT (ARRAY['x', 'y', 'z'])[1:2]::text AS c0 WHERE $1 = 'ann'"), ["{x,y}"])

    def test_a_query_that_fails_costs_no_connection(self) -> None:
        log = pathlib.Path(self.server.home.name, "log")
        self.server.sql("ALTER SYSTEM SET log_connections = on;\nSELECT pg_reload_conf();")
        wait_until(lambda: 'parameter "log_connections" changed' in log.read_text(), "the new setting")
        self.declaration = self.declared("SELECT name, tier FROM customer WHERE number = $1", more=", max_connections: 1")
        before = log.read_text().count("connection received")
        rows, told = self.simulate(self.stream(), [{"id": f"x{i}"} for i in range(50)] + [{"id": 0}])
        self.assertEqual([row["name"] for row in rows], ["Ann"])
        self.assertIn('a lookup in `C` failed: invalid input syntax for type integer: "x0"; such', told)
        self.assertEqual(log.read_text().count("connection received") - before, 1)

    def test_parameters_of_the_address(self) -> None:
        url = self.address(self.server.port)
        self.assertEqual(self.answer("SELECT current_setting('application_name') AS c0 WHERE $1 = 'ann'", url + "?application_name=me%40home"), ["me@home"])
        self.declaration = self.declaration.replace("application_name=me%40home", "sslmode=require")
        _, told = self.simulate(self.stream(fields="c0"), [{"id": "ann"}])
        self.assertRegex(told, "a lookup in `C` failed: .*SSL")

    def test_an_ipv6_address(self) -> None:
        try:
            socket.create_connection(("::1", self.server.port)).close()
        except OSError:
            self.skipTest("there is no IPv6 here")
        self.assertEqual(self.answer("SELECT 1 AS c0 WHERE $1 = 'ann'", f"postgres://ann@[::1]:{self.server.port}/postgres"), [1])


class PlainMariaDb(MariaDb):
    """Since 11.4, the defaults are TLS with a generated certificate and a collation that ignores NUL."""

    def program(self) -> list[str]:
        return [*super().program(), "--skip-ssl", "--collation-server=utf8mb4_general_ci"]


class MariaDbTest(Database, Program):
    kind, part = PlainMariaDb, "mysql"
    tables = "CREATE TABLE kinds (id VARCHAR(9), c0 TIMESTAMP, c1 DATETIME(6), c2 DATE, c3 DATETIME, c4 TIME, c5 DECIMAL(18,0), c6 DECIMAL(20,2), " \
             "c7 DECIMAL(8,2), c8 BIGINT UNSIGNED, c9 YEAR, c10 BIT(9), c11 TINYINT(1));\n" \
             "INSERT INTO kinds VALUES ('ann', '2026-03-02 11:00:00', '2026-03-02 09:00:00.125', '2026-03-02', '0000-00-00', '10:11:12', " \
             "123456789012345678, 12345678901234567.89, 12.5, 18446744073709551615, 2026, 257, 1);\n"
    sleepy = "SELECT name, tier FROM customer WHERE id = IF($1 = 'slow', SLEEP(5), $1)"

    @staticmethod
    def address(port: int) -> str:
        return f"mysql://ann:p%40ss%2Fw%3Frd%3A1@localhost:{port}/shop"

    def test_values(self) -> None:
        self.assertEqual(self.answer("SELECT * FROM kinds WHERE id = $1"),
                         ["2026-03-02 09:00:00", "2026-03-02 09:00:00.125", "2026-03-02 00:00:00", None, "10:11:12", 123456789012345678,
                          "12345678901234567.89", 12.5, "18446744073709551615", 2026, 257, 1])

    def test_addresses(self) -> None:
        query = "SELECT 1 AS c0 FROM customer WHERE id = $1"
        for url in (f"mysql://ann:p@ss/w?rd:1@127.0.0.1:{self.server.port}/shop",
                    f"mariadb://ann:p%40ss%2Fw%3Frd%3A1@localhost/shop?socket={self.server.home.name}/socket"):
            self.assertEqual(self.answer(query, url), [1])
        for parameter, cause in (("ssl-mode=REQUIRED", "`ssl-mode` requires TLS, but the database server does not offer it"),
                                 ("timeout=5", "`timeout` in `url` is not supported"), ("password=zq-secret", "`password` in `url` is not supported")):
            self.declaration = f'connector C = database(url: "{self.address(self.server.port)}?{parameter}", query: "{query}")'
            _, told = self.simulate(self.stream(), [{"id": "ann"}])
            self.assertRegex(told, f"a lookup in `C` failed: .*{cause}")
            self.assertNotIn("zq-secret", told)


if __name__ == "__main__":
    main()
