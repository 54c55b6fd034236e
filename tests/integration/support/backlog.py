"""Orders and payments for tests of a backlog, with the results that follow from how they were made."""
import random
import time
from collections.abc import Iterable
from typing import Any

Event = dict[str, Any]
Result = tuple[str, int]

WATERMARK = ".watermark(out_of_order: 5s)"


def rules(mark: str = "") -> str:
    """Reads the streams Orders and Payments, and writes out.jsonl."""
    return f"""connector Out = file(path: "out.jsonl")
stream Paid = Orders as o -> Payments {mark} .partition_by(id) .within(10s) .emit(id: o.id) .to(Out)
stream Unpaid = Orders as o -> NOT Payments {mark} .partition_by(id) .within(10s) .emit(id: o.id) .to(Out)
"""


def shop(orders: int, seed: int = 1) -> tuple[list[Event], list[Result]]:
    """Events in time order that end before now, and the sorted results. Orders with negative ids let the last deadlines pass."""
    chance, start = random.Random(seed), int(time.time()) * 1000 - (orders + 600) * 100
    events, expected = [], []
    for n in range(orders + 300):
        key, at, is_paid = n if n < orders else -n, start + 100 * n, n >= orders or chance.random() < 0.9
        events.append({"event_type": "Order", "timestamp": at, "id": key})
        if is_paid:
            events.append({"event_type": "Payment", "timestamp": at + chance.randrange(1, 9000), "id": key})
        if key >= 0:
            expected.append(("Paid" if is_paid else "Unpaid", key))
    return sorted(events, key=timestamp_of), sorted(expected)


def timestamp_of(event: Event) -> int:
    return int(event["timestamp"])


def results(rows: Iterable[Event]) -> list[Result]:
    """Output rows in the form that shop() returns."""
    return sorted((row["event_type"], row["id"]) for row in rows if row["event_type"] in ("Paid", "Unpaid") and row["id"] >= 0)
