"""Databases as tests of connectors use them: each starts its server once, and is written to and read by a client that is not ours."""
import abc
import functools
import json
import pathlib
import shutil
import sqlite3
import unittest

from database_servers import MariaDb, PostgreSql
from program import Row

from server import Server

ORDERS = "id BIGINT PRIMARY KEY, name TEXT"


def certificate(server: Server) -> list[str]:
    """Paths of a certificate that the server signs itself, and of its key."""
    paths = [f"{server.home.name}/server.{kind}" for kind in ("crt", "key")]
    server.run("openssl", "req", "-new", "-x509", "-nodes", "-newkey", "rsa:2048", "-subj", "/CN=localhost", "-days", "30", "-out", paths[0], "-keyout", paths[1])
    pathlib.Path(paths[1]).chmod(0o600)
    return paths


class Postgres(PostgreSql):
    """With TLS, logical replication, and a user bob who has to say the password `bobs-secret`. `settings` are further ones."""

    def __init__(self, *settings: str) -> None:
        self.settings = settings
        super().__init__()

    def prepare(self) -> None:
        super().prepare()
        self.certificate, self.key = certificate(self)
        rules = pathlib.Path(self.data, "pg_hba.conf")
        rules.write_text("host all bob 127.0.0.1/32 scram-sha-256\n" + rules.read_text())

    def command(self) -> list[str]:
        settings = ("ssl=on", f"ssl_cert_file={self.certificate}", f"ssl_key_file={self.key}", "wal_level=logical")
        return [*super().command(), *(part for setting in (*settings, *self.settings) for part in ("-c", setting))]


class Maria(MariaDb):
    """With TLS."""

    def prepare(self) -> None:
        self.certificate, self.key = certificate(self)
        super().prepare()

    def command(self) -> list[str]:
        return [*super().command(), f"--ssl-cert={self.certificate}", f"--ssl-key={self.key}"]


class Database(abc.ABC):
    """Where tests make their tables."""
    server: Server | None = None
    part: str
    place: str  # a column that counts rows as they come

    @abc.abstractmethod
    def address(self) -> str: ...

    @abc.abstractmethod
    def run(self, statements: str) -> str: ...

    @abc.abstractmethod
    def rows(self, table: str, columns: list[str], order: str) -> list[Row]: ...

    def table(self, name: str, columns: str) -> None:
        self.run(f"DROP TABLE IF EXISTS {name}; CREATE TABLE {name} ({columns});")

    def insert(self, table: str, rows: list[Row]) -> None:
        """Texts must have no line breaks or backslashes."""
        def literal(value: object) -> str:
            return "'" + value.replace("'", "''") + "'" if isinstance(value, str) else json.dumps(value)
        values = ", ".join("(" + ", ".join(literal(value) for value in row.values()) + ")" for row in rows)
        self.run(f"INSERT INTO {table} ({', '.join(rows[0])}) VALUES {values};")


class InPostgres(Database):
    part, place = "postgresql", "place BIGSERIAL"

    def __init__(self, *settings: str) -> None:
        if not PostgreSql.folder():
            raise unittest.SkipTest("PostgreSQL is not installed")
        self.server: Postgres = Postgres(*settings)
        self.run("CREATE USER bob PASSWORD 'bobs-secret';")

    def address(self) -> str:
        return f"postgres://ann@127.0.0.1:{self.server.port}/postgres"

    def run(self, statements: str) -> str:
        return self.server.ask("SET client_min_messages = error;\n" + statements)

    def rows(self, table: str, columns: list[str], order: str) -> list[Row]:
        lines = self.run(f"SELECT row_to_json(t) FROM (SELECT {', '.join(columns)} FROM {table} ORDER BY {order}) t;").splitlines()
        return [json.loads(line) for line in lines]


class InMaria(Database):
    part, place = "mysql", "place BIGINT AUTO_INCREMENT PRIMARY KEY"

    def __init__(self) -> None:
        if not MariaDb.folder() or not shutil.which("mariadb"):
            raise unittest.SkipTest("MariaDB is not installed")
        self.server: Maria = Maria()

    def address(self) -> str:
        return f"mysql://ann:p%40ss%2Fw%3Frd%3A1@127.0.0.1:{self.server.port}/shop"

    def run(self, statements: str) -> str:
        return self.server.ask(statements)

    def rows(self, table: str, columns: list[str], order: str) -> list[Row]:
        pairs = ", ".join(f"'{column}', {column}" for column in columns)
        return [json.loads(line) for line in self.run(f"SELECT JSON_OBJECT({pairs}) FROM {table} ORDER BY {order};").splitlines()]


class InFile(Database):
    """SQLite."""
    part, place = "sqlite", "place INTEGER PRIMARY KEY"

    def __init__(self, path: str) -> None:
        self.path = path

    def address(self) -> str:
        return f"sqlite://{self.path}"

    def run(self, statements: str) -> str:
        connection = sqlite3.connect(self.path, timeout=30)
        connection.executescript(statements)
        connection.close()
        return ""

    def rows(self, table: str, columns: list[str], order: str) -> list[Row]:
        connection = sqlite3.connect(self.path, timeout=30)
        connection.row_factory = sqlite3.Row
        rows = [dict(row) for row in connection.execute(f"SELECT {', '.join(columns)} FROM {table} ORDER BY {order}")]
        connection.close()
        return rows


@functools.cache
def postgres() -> InPostgres:
    database = InPostgres()
    unittest.addModuleCleanup(database.server.close)
    return database


@functools.cache
def maria() -> InMaria:
    database = InMaria()
    unittest.addModuleCleanup(database.server.close)
    return database
