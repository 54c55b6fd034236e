"""`.enrich` from tables in files that change while a program runs.   usage: table_test.py PROGRAM"""
import gzip
import json
import os
import pathlib
import time
from typing import Any

from program import Program, assert_names, main

RULES = 'stream S = T .enrich(file("table.csv"), key: id, fields: [name], fallback: "?") .emit()'


class Tables(Program):
    def names(self, ids: list[int | str], rules: str = RULES) -> tuple[list[Any], str]:
        rows, told = self.simulate(rules, [{"id": each} for each in ids])
        return [row.get("name") for row in rows], told

    def test_json_lines_and_compressed_files(self) -> None:
        self.path("table.csv", '{"id": 1, "name": "One", "type": "x"}\n\n{"id": "2", "name": {"first": "Two"}}\n{"id": 3}\n{"id"\n')
        names, told = self.names([1, 2, "1", 3])
        self.assertEqual(names, ["One", {"first": "Two"}, "One", None])
        assert_names(told, "warning: S:", "table.csv", " 1 line", "JSON")
        pathlib.Path(self.path("table.csv")).write_bytes(gzip.compress(b"id;name\n1;One\n"))
        self.assertEqual(self.names([1])[0], ["One"])

    def test_oddities_are_told(self) -> None:
        self.path("table.csv", "id,name\n1,One\n1,Uno\n,None\n2,Two,more\n")
        names, told = self.names([1, 2])
        self.assertEqual(names, ["One", "?"])
        for sentence in ("table.csv: 1 line is not a valid row (first: line 5)",
                         "table.csv: 1 row has no key, 1 row has a duplicate key (`1`: the first row is used)",
                         ("a lookup in `table.csv` failed: no row has `2` in column `id`; such events get the fallback. "
                          "Hint: check that the source is available and returns a record for this event's `key:`")):
            self.assertIn(f"warning: S: {sentence}\n", told)

    def test_what_is_wrong_with_a_table_is_said_before_the_run(self) -> None:
        self.path("events.jsonl", "")
        for content, cause in ((None, "No such file or directory"), ("", "the file is empty"), ("key,name\n1,One\n", "the table has no column `id`; available columns: key, name"),
                               ("id,nom\n1,One\n", "the table has no column `name`; available columns: id, nom"), ('{"name": 1}\n', "the table has no column `id`")):
            if content is not None:
                self.path("table.csv", content)
            self.path("rules.vpl", RULES)
            told = self.run_program("simulate", "-p", "rules.vpl", "-e", "events.jsonl", code=1).stderr
            assert_names(told, "error[E241]", "`table.csv`", cause)
            self.run_program("check", "rules.vpl")

    def test_a_file_that_changes(self) -> None:
        """Between two events, for all streams at once; what is broken or gone leaves the table that was there."""
        self.path("table.csv", "id,name\n1,One\n")
        self.path("rules.vpl", RULES + "\n" + RULES.replace("S =", "Too ="))
        live = self.start("run", "-f", "rules.vpl")

        def ask() -> list[str]:
            return [json.loads(line)["name"] for line in (live.ask('{"type": "T", "id": 1}'), live.output.readline())]

        self.assertEqual(ask(), ["One"] * 2)
        for content, name in (("id,name\n1,Uno\n", "Uno"), ("", "Uno"), ("id,nom\n1,Un\n", "Uno"), (None, "Uno"), ("id,name\n1,Eins\n", "Eins")):
            if content is None:
                os.remove(self.path("table.csv"))
            else:
                self.path("table.csv.new", content)
                os.replace(self.path("table.csv.new"), self.path("table.csv"))
            time.sleep(0.3)
            self.assertEqual(ask(), [name] * 2)
        told = live.end()
        for cause in ("the file is empty", "the table has no column `name`; available columns: id, nom", "No such file or directory"):
            self.assertEqual(told.count(f"warning: S: cannot reload table.csv: {cause}; the previous version stays in use\n"), 1, told)


if __name__ == "__main__":
    main()
