"""`.from` and `.to` with databases in programs of tenants: files of their folder, and addresses that the operator allows.

All addresses are those of a listener that the test has opened.   usage: database_confinement_test.py PROGRAM"""
import os
import pathlib
import socket
import sqlite3

from api import Api
from confinement_test import Listener
from program import Program, main
from sources import installed
from waiting import wait_until


class Databases(Program):
    def told_by(self, api: Api, program: str) -> str:
        """What the program has told, and what its connectors wait for."""
        return str(api.call("GET", f"/api/v1/overview/{program}").json)

    def test_servers_are_those_that_the_operator_allows(self) -> None:
        listener = Listener()
        self.addCleanup(listener.socket.close)
        where = f"127.0.0.1:{listener.port}"
        connectors = {"postgresql": f'database(url: "postgres://u:p@{where}/d?sslmode=disable", table: "t")',
                      "mysql": f'database(url: "mysql://u:p@{where}/d", table: "t")'}
        programs = [(part, f"connector C = {connector}\n{stream}") for part, connector in connectors.items()
                    for stream in ("stream S = T.from(C) .emit(id: id)", "stream S = T .emit(id: id) .to(C)")]
        programs.append(("postgresql", f'connector C = postgres_cdc(host: "127.0.0.1", port: {listener.port}, dbname: "d", user: "u", sslmode: "disable")\n'
                                       'stream S = T.from(C, table: "t") .emit(id: id)'))
        for options, reaches in (((), False), (("--allow-network", "127.0.0.1"), True)):
            api = Api(self, *options, key="secret")
            for part, source in programs:
                if not installed(part):
                    continue
                with self.subTest(source=source, options=options):
                    before = listener.calls
                    program = api.deploy(source)
                    if ".to(C)" in source:
                        self.assertLess(api.call("POST", f"/api/v1/pipelines/{program}/events", {"event_type": "T", "fields": {"id": 1}}).status, 500)
                    if reaches:
                        wait_until(lambda: listener.calls > before, source)
                    else:
                        wait_until(lambda api=api, program=program: "does not allow pipelines to connect" in self.told_by(api, program), source)  # type: ignore[misc]
                        self.assertEqual(listener.calls, before)
                    api.call("DELETE", f"/api/v1/pipelines/{program}")
            api.kill()

    def test_files_are_those_of_the_tenant(self) -> None:
        if not installed("sqlite"):
            self.skipTest("varpulis_sqlite.so is not built")
        api = Api(self, "--state-dir", "state")
        program = api.deploy('connector C = database(url: "sqlite:a.db", table: "t")\nstream S = T .emit(id: id) .to(C)')
        api.inject(program, "T", id=1)
        wait_until(lambda: any(path.stat().st_size > 0 for path in pathlib.Path(self.folder.name, "state").glob("tenants/*/files/a.db")), "a.db")
        (file,) = pathlib.Path(self.folder.name, "state").glob("tenants/*/files/a.db")
        copy, outside = self.path("copy.db"), self.path("outside.db")
        with sqlite3.connect(outside) as database:
            database.execute("CREATE TABLE t (id INTEGER)")
        database.close()
        answer = api.call("POST", "/api/v1/pipelines", {"name": "other", "source": f'connector C = database(url: "sqlite://{outside}", table: "t")\nstream S = T.from(C) .emit(id: id)'})
        self.assertIn("E260", str(answer.json))
        for query in (f"SELECT 1 AS id) AS a; VACUUM INTO '{copy}'; --", f"VACUUM INTO '{copy}'"):
            program = api.deploy(f'connector C = database(url: "sqlite:a.db", query: "{query}")\nstream S = T.from(C) .emit(id: id)', name="query")
            wait_until(lambda: "C: SELECT" in self.told_by(api, program) or "C: VACUUM" in self.told_by(api, program), query)
            api.call("DELETE", f"/api/v1/pipelines/{program}")
        self.assertFalse(os.path.exists(copy))
        self.assertTrue(file.exists())


if __name__ == "__main__":
    main()
