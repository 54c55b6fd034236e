"""Tests an installed wheel with only the standard library. `./dev wheel --wine` runs it on Windows Python."""
import contextlib
import json
import pathlib
import tempfile
import unittest

import varpulis
from varpulis import _command

RULE = "stream Hot = Reading .where(celsius > 90) .emit(celsius: celsius)"
LOCAL_MONTH = 'stream Local = Reading .emit(local_month: month(timestamp, "Asia/Tokyo"))'
LOOKUP = """connector Store = database(url: "sqlite:empty.db", query: "SELECT $1 * 2 AS doubled")
stream Doubled = Reading .enrich(Store, key: celsius, fields: [doubled]) .emit(doubled: doubled)"""
TABLE = """table Limits = file("limits.csv") .key(machine)
stream Over = Reading .where(celsius > Limits[machine].max) .emit(machine: machine)"""


class InstalledWheel(unittest.TestCase):
    def test_dicts(self):
        result = varpulis.run(RULE, [{"celsius": 95}, {"celsius": 20}], event_type="Reading")
        self.assertEqual([row["celsius"] for row in result["Hot"].to_list()], [95])

    def test_unicode_path_and_time_zone(self):
        with tempfile.TemporaryDirectory() as directory:
            path = pathlib.Path(directory, "温度.jsonl")
            path.write_text('{"event_type": "Reading", "timestamp": "2026-01-31T20:00:00Z"}\n')
            self.assertEqual([row["local_month"] for row in varpulis.run(LOCAL_MONTH, path).to_list()], [2])

    def test_errors_become_exceptions(self):
        self.assertRaises(varpulis.CompileError, varpulis.compile, "stream S =")
        self.assertRaises(varpulis.InputError, varpulis.run, RULE, [{"celsius": 95}], event_type="Reading", time_zone="Mars")

    def test_executable(self):
        self.assertIn("Local", str(varpulis.explain(LOCAL_MONTH)))

    def test_table_in_the_library_and_in_the_executable(self):
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory, contextlib.chdir(directory):
            pathlib.Path("limits.csv").write_text("machine,max\npress,90\noven,200\n")
            pathlib.Path("Reading.csv").write_text("machine,celsius\npress,95\noven,95\n")
            self.assertEqual([row["machine"] for row in varpulis.run(TABLE, "Reading.csv").to_list()], ["press"])
            output = _command.execute(["run", "-e", TABLE, "Reading.csv"], {})[0]
            self.assertEqual([json.loads(line)["machine"] for line in output.splitlines()], ["press"])

    def test_plugin_in_the_library_and_in_the_executable(self):
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory, contextlib.chdir(directory):
            pathlib.Path("empty.db").touch()
            pathlib.Path("events.jsonl").write_text('{"event_type": "Reading", "celsius": 21}\n')
            self.assertEqual([row["doubled"] for row in varpulis.run(LOOKUP, "events.jsonl").to_list()], [42])
            self.assertIn('"doubled": 42', _command.execute(["run", "-e", LOOKUP, "events.jsonl"], {})[0])


if __name__ == "__main__":
    unittest.main()
