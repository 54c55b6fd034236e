"""What a server pays for storing alerts and keeping the last events, beside one that does neither.   usage: stored_alerts.py PROGRAM"""
import json
import pathlib
import sys
import tempfile
import time

import spread
from live_server import BATCH, FEW, Server, request, server

PAIRS = "stream Pairs = Open as a -> Close as b .within(1m) .partition_by(id) .emit(id: a.id)\n"
REQUESTS = 10


def events_for_pairs(one_in: int) -> list[dict[str, object]]:
    """Each second event opens a match, and one of so many closes one."""
    def one(number: int) -> dict[str, object]:
        closes = number % one_in == one_in - 1
        kind = "Close" if number % 2 else "Open"
        return {"event_type": kind, "fields": {"id": number // 2 if kind == "Open" or closes else -1, "machine": "M7", "state": "running"}}
    return [one(number) for number in range(BATCH)]


def microseconds(ours: Server, source: str, events: list[dict[str, object]]) -> float:
    """Of processor time an event, until its alerts are stored."""
    path = ours.deploy(source)
    asked = request("POST", path + "/events-batch", {"events": events})
    before = ours.processor_seconds()
    for _ in range(REQUESTS):
        ours.connection.call(asked)
        time.sleep(0.08)  # lets the alert store keep up
    assert json.loads(ours.connection.call(request("GET", "/api/v1/alerts?limit=1")))["kept"]["missed"] == 0
    used = ours.processor_seconds() - before
    ours.connection.call(request("DELETE", path))
    while json.loads(ours.connection.call(request("GET", "/api/v1/alerts?limit=1")))["kept"]["bytes"] > 0:
        time.sleep(0.1)
    return used * 1e6 / (REQUESTS * BATCH)


def main() -> None:
    readings: list[dict[str, object]] = [{"event_type": "Reading", "fields": {"machine": "M7", "celsius": number % 100 - 0.5}} for number in range(BATCH)]
    ways = {"a filter, no alerts": (FEW, readings), "a pattern, an alert in 10,000 events": (PAIRS, events_for_pairs(10_000)),
            "a pattern, an alert in 100 events": (PAIRS, events_for_pairs(100))}
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        with server(sys.argv[1], folder, "--state-dir", str(folder / "with")) as storing, \
                server(sys.argv[1], folder, "--state-dir", str(folder / "without"), "--alert-days", "0", "--max-recording", "0") as plain:
            for way, (source, events) in ways.items():
                default, disabled = zip(*([microseconds(each, source, events) for each in (storing, plain)] for _ in range(spread.RUNS)), strict=True)
                print(f"| {way} | {' | '.join(map(spread.with_range, (disabled, default, spread.ratios(default, disabled))))} |")


if __name__ == "__main__":
    main()
