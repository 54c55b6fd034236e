"""Runs a generated program over a file, and reads its rows."""
import contextlib
import datetime
import json
import pathlib
import subprocess

from chain_comparisons import Failure
from chain_models import Row
from chain_programs import lines
from program import SLOWDOWN, Program


def parse(output):
    moment = output["timestamp"]
    if isinstance(moment, str):
        moment = datetime.datetime.fromisoformat(moment)
    return output["event_type"], Row(round(moment.timestamp() * 1e6) // 1000, *(output.get(f, -1) for f in "kvi"))


def write(folder, files):
    for name, text in files.items():
        (folder / name).write_text(text)


@contextlib.contextmanager
def workspace():
    """A new directory for the shared helpers. Their processes end with it, so a long run accumulates none."""
    place = Program()
    place.setUp()
    try:
        yield place
    finally:
        place.doCleanups()


class Engine:
    def __init__(self, place, is_live=False):
        """With `is_live`, the program reads standard input, so that SQL emits updates."""
        self.folder, self.is_live, self.messages = pathlib.Path(place.folder.name), is_live, ""

    def run(self, files, events, *options):
        """The outputs, as (stream, row)."""
        write(self.folder, {**files, "events.jsonl": lines(events)})
        with (self.folder / "events.jsonl").open() as given:
            done = subprocess.run([Program.program, "run", "rules.vpl", "-" if self.is_live else "events.jsonl", "--order", "arrival", *options],
                                  cwd=self.folder, stdin=given, capture_output=True, encoding="utf-8", timeout=60 * SLOWDOWN, check=False)
        self.messages = done.stderr
        if done.returncode != 0:
            raise Failure(f"exit status {done.returncode}: {done.stderr[:300]}", [0], [done.returncode])
        return [parse(json.loads(line)) for line in done.stdout.splitlines()]
