"""What every source of `.enrich` has to do, for the tests of each."""
import json
import os
import pathlib
import shutil
from contextlib import AbstractContextManager
from typing import TYPE_CHECKING

from program import Program

if TYPE_CHECKING:
    Part = Program
else:
    Part = object  # no test by itself: there is no source here

ROOT = pathlib.Path(__file__).resolve().parents[2]
CUSTOMERS = {"ann": {"name": "Ann", "tier": "gold"}, "bob": {"name": "Bob"}} | {f"k{i}": {"name": f"N{i}", "tier": "x"} for i in range(40)}


def installed(part: str, *programs: str) -> bool:
    executable = pathlib.Path(os.environ.get("VARPULIS_EXE", Program.program))  # under Wine, the program is a launcher
    return any(executable.with_name(f"varpulis_{part}.{suffix}").exists() for suffix in ("so", "dll")) and all(shutil.which(program) for program in programs)


class Conformance(Part):
    """What every source has to do. `declaration` declares the connector C; `stopped` holds its server back while requests are made."""
    declaration: str
    elsewhere: str  # the same where no server is
    has_columns: bool  # whether an answer has all fields, and null where it has no value

    def stopped(self) -> AbstractContextManager[None]:
        raise NotImplementedError

    def stream(self, arguments: str = "", fields: str = "name, tier") -> str:
        return f"{self.declaration}\nstream S = T .enrich(C, key: id, fields: [{fields}]{arguments}) .emit()\n"

    def test_fields_of_the_answer_are_added_and_absent_ones_are_not(self) -> None:
        rows, _ = self.simulate(self.stream(), [{"id": "ann"}, {"id": "bob"}])
        absent = {"tier": None} if self.has_columns else {}
        self.assertEqual(rows, [{"id": "ann", "name": "Ann", "tier": "gold", "enrich_status": "ok"},
                                {"id": "bob", "name": "Bob", "enrich_status": "ok"} | absent])

    def test_an_answer_takes_the_place_of_a_field_and_others_come_behind(self) -> None:
        rules = f"{self.declaration}\nstream S = T .enrich(C, key: id, fields: [tier, name]) .emit()\n"
        self.path("rules.vpl", rules)
        self.path("events.jsonl", '{"type": "T", "name": "?", "id": "ann"}\n{"type": "T", "id": "ann"}\n')
        outputs = set()
        for size in ("1", "2"):
            done = self.run_program("simulate", "-p", "rules.vpl", "-e", "events.jsonl", "--json", "--batch-size", size)
            rows = [json.loads(line, object_pairs_hook=list) for line in done.stdout.splitlines()]
            rows = [[pair for pair in row if pair[0] != "enrich_latency_ms"][2:] for row in rows]
            outputs.add(json.dumps(rows))
        self.assertEqual([json.loads(text) for text in outputs],
                         [[[["name", "Ann"], ["id", "ann"], ["tier", "gold"], ["enrich_status", "ok"]],
                           [["id", "ann"], ["tier", "gold"], ["name", "Ann"], ["enrich_status", "cached"]]]])

    def test_without_answer_events_are_dropped_and_counted(self) -> None:
        rows, told = self.simulate(self.stream(), [{"id": "nobody"}, {"id": "ann"}, {"id": "nobody"}, {}])
        self.assertEqual([row["id"] for row in rows], ["ann"])
        self.assertIn("S: 2 rows dropped because their lookup failed\n", told)
        self.assertIn("S: 1 rows without a value to look up\n", told)
        self.assertEqual(told.count("warning: S: a lookup in `C` failed: key not found; such events are dropped"), 1, told)

    def test_fallbacks_of_every_type(self) -> None:
        for literal, value in (('"none"', "none"), ("7", 7), ("2.5", 2.5), ("true", True), ("null", None)):
            rows, told = self.simulate(self.stream(f", fallback: {literal}"), [{"id": "nobody"}, {}])
            self.assertEqual(rows, [{"id": "nobody", "name": value, "tier": value, "enrich_status": "error"},
                                    {"name": value, "tier": value, "enrich_status": "error"}])
            self.assertIn("S: 1 rows that got the fallback because their lookup failed\n", told)

    def test_answers_that_do_not_come_time_out(self) -> None:
        with self.stopped():
            rows, told = self.simulate(self.stream(', timeout: 150ms, fallback: "late"'), [{"id": "ann"}, {"id": "bob"}, {"id": "ann"}])
        self.assertEqual([(row["id"], row["name"], row["enrich_status"]) for row in rows],
                         [("ann", "late", "timeout"), ("bob", "late", "timeout"), ("ann", "late", "timeout")])
        self.assertIn("S: 3 rows that got the fallback", told)

    def test_a_server_that_is_not_there(self) -> None:
        self.declaration = self.elsewhere
        rows, told = self.simulate(self.stream(", fallback: 0"), [{"id": "ann"}])
        self.assertEqual(rows, [{"id": "ann", "name": 0, "tier": 0, "enrich_status": "error"}])
        self.assertRegex(told, r"a lookup in `C` failed: .*; such events get the fallback")

    def test_many_keys_keep_their_order(self) -> None:
        keys = [f"k{i * 7 % 40}" for i in range(200)]
        rows, _ = self.simulate(self.stream(), [{"id": key} for key in keys])
        self.assertEqual([(row["id"], row["name"]) for row in rows], [(key, "N" + key[1:]) for key in keys])
        self.assertEqual([row["enrich_status"] for row in rows], ["ok"] * 40 + ["cached"] * 160)

    def test_scenarios_under_every_configuration(self) -> None:
        """Restarts after each event, epochs of other sizes, threads: the cache is part of what is saved, and nobody sees a difference."""
        self.path("enrich.scn", f"# answers stay in the cache until their time has come\n--- program\n{self.declaration}\n"
                  "fn complain(what: str):\n    emit Complaint(about: what)\n"
                  "stream S = T .on_error(complain(id)) .enrich(C, key: id, fields: [name], cache_ttl: 10s)\n"
                  "    .emit(id: id, name: name, how: enrich_status)\n"
                  "stream P = Complaint .emit(about: about)\n--- input\n"
                  '@1s T {id: "ann"}\n@2s T {id: "ann"}\n@3s T {id: "nobody"}\n@10s T {id: "ann"}\n@11s T {id: "ann"}\n@20s T {id: "ann"}\n'
                  "--- expect\n"
                  '@1s S {id: "ann", name: "Ann", how: "ok"}\n@2s S {id: "ann", name: "Ann", how: "cached"}\n'
                  '@3s P {about: "nobody"}\n@10s S {id: "ann", name: "Ann", how: "cached"}\n'
                  '@11s S {id: "ann", name: "Ann", how: "ok"}\n@20s S {id: "ann", name: "Ann", how: "cached"}\n')
        for configuration in sorted((ROOT / "tests" / "configs").glob("*.json")):
            done = self.run_program("test", "--config", str(configuration), "enrich.scn")
            self.assertIn("1 passed, 0 failed\n", done.stdout)

    def test_no_cache_with_a_ttl_of_zero(self) -> None:
        rows, _ = self.simulate(self.stream(", cache_ttl: 0s"), [{"id": "ann"}, {"id": "ann"}])
        self.assertEqual([row["enrich_status"] for row in rows], ["ok", "ok"])
