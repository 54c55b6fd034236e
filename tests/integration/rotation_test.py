"""Files of results that are put aside when they are large or old: the same files come out of runs that are killed at random moments.

usage: rotation_test.py PROGRAM [--moments N] [--seed N]
"""
import argparse
import csv
import datetime
import json
import pathlib
import re
import sys
from collections.abc import Iterator

import kill_test
from program import Row, main

ASIDE = re.compile(r"out\.(\d{4}-\d\d-\d\d)(?:\.(\d+))?\.jsonl")


class Rotating(kill_test.Runs):
    rotate = "20KB"

    def setUp(self) -> None:
        super().setUp()
        self.path("rules.vpl", kill_test.RULES.replace('"out.jsonl"', f'"out.jsonl", rotate: "{self.rotate}"'))

    def files(self) -> list[pathlib.Path]:
        """Oldest first, the one that is written last."""
        def order(path: pathlib.Path) -> tuple[str, int]:
            found = ASIDE.fullmatch(path.name)
            return (found[1], int(found[2] or 1)) if found else ("later", 0)

        return sorted(self.folder_path.glob("out.*"), key=order)

    def written(self) -> str:
        return "".join(json.dumps({"event_type": "File", "name": file.name}) + "\n" + file.read_text(encoding="utf-8") for file in self.files())

    def begin_anew(self) -> None:
        for file in self.files():
            file.unlink()
        super().begin_anew()


class BySize(Rotating):
    moments = 16

    def test_a_run_that_is_killed_writes_the_same_file(self) -> None:
        self.check_killed_runs()

    def check_by_count(self, text: str) -> None:
        super().check_by_count(text)
        sizes = [file.stat().st_size for file in self.files()]
        self.assertGreater(len(sizes), 8)
        self.assertTrue(all(19_000 < size <= 20 * 1024 for size in sizes[:-1]), sizes)


class ByDay(BySize):
    moments = 8
    rotate = "day"

    def make_events(self) -> Iterator[Row]:
        """Midnight is in the middle of them."""
        for event in super().make_events():
            time = datetime.datetime.fromisoformat(event["timestamp"].replace("Z", "+00:00")) + datetime.timedelta(hours=23, minutes=50)
            yield event | {"timestamp": time.strftime("%Y-%m-%dT%H:%M:%S.%f")[:-3] + "Z"}

    def check_by_count(self, text: str) -> None:
        kill_test.Runs.check_by_count(self, text)
        self.assertEqual([file.name for file in self.files()], ["out.2026-03-02.jsonl", "out.jsonl"])
        for file, day in zip(self.files(), ("2026-03-02", "2026-03-03"), strict=True):
            rows = [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines()]
            self.assertEqual({row["timestamp"][:10] for row in rows if row["event_type"] == "Large"}, {day})


def value_of(text: str) -> str | float:
    """A cell of a table as the value that it was."""
    try:
        return float(text)
    except ValueError:
        return text


class Tables(BySize):
    """The same with `format: "csv"`: each part is a table with a header of its own."""
    moments = 8
    rotate = "6KB"

    def setUp(self) -> None:
        super().setUp()
        self.path("rules.vpl", kill_test.RULES.replace('"out.jsonl"', f'"out.jsonl", format: "csv", rotate: "{self.rotate}"'))

    def begin_anew(self) -> None:
        super().begin_anew()
        (self.folder_path / "out.jsonl").write_text("", encoding="utf-8")

    def check_by_count(self, text: str) -> None:
        rows: list[Row] = [{"event_type": "Earlier"}]
        for file in self.files():
            with file.open(encoding="utf-8", newline="") as table:
                for row in csv.DictReader(table):
                    values = {name: value for name, value in row.items() if value and name != "_more"} | json.loads(row["_more"] or "{}")
                    rows.append({name: value_of(str(value)) for name, value in values.items()})
        kill_test.Runs.check_by_count(self, "".join(json.dumps(row) + "\n" for row in rows))
        self.assertGreater(len(self.files()), 8)


class Keep(Rotating):
    def test_so_many_are_kept_as_are_asked_for(self) -> None:
        self.path("rules.vpl", kill_test.RULES.replace('"out.jsonl"', '"out.jsonl", rotate: "20KB", keep: 3'))
        self.run_program("run", "-q", "rules.vpl", "events.jsonl")
        names = [file.name for file in self.files()]
        self.assertEqual(len(names), 4)
        last = json.loads(self.files()[-1].read_text(encoding="utf-8").splitlines()[-1])
        self.run_program("run", "-q", "rules.vpl", "events.jsonl")  # and the next run goes on with the numbers
        self.assertEqual(len(self.files()), 4)
        self.assertFalse(set(names[:-1]) & {file.name for file in self.files()[:-1]})
        self.assertEqual(json.loads(self.files()[-1].read_text(encoding="utf-8").splitlines()[-1]), last)


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--moments", type=int)
    options.add_argument("--seed", type=int, default=BySize.seed)
    given, rest = options.parse_known_args()
    for each in (BySize, ByDay, Tables):
        each.seed, each.moments = given.seed, given.moments or each.moments
    del each  # unittest would run the class again under this name
    sys.argv[1:] = [given.program, *rest]
    main()
