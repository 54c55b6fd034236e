"""Seeded data sets: the traffic of a web shop, and variations of its order and shape.

All are generated as streams. The peak memory of a child process is at least that of its parent, so this process must stay small.
"""
import bisect
import dataclasses
import heapq
import itertools
import json
import os
import pathlib
import random
from collections.abc import Callable, Iterator
from typing import Any

Event = dict[str, Any]
USERS = 20_000
FIRST_MS = 1_772_442_000_000  # a whole hour, so that the first aligned window is complete
EVENTS_PER_VISIT = 1.85  # the mean length of what journey() returns
REGIONS = ("eu", "us", "ap", "sa")
AGENTS = ("Mozilla/5.0 (X11; Linux x86_64)", "Mozilla/5.0 (iPhone)", "curl/8.5.0", "okhttp/4.12.0")
NESTING = {"client": ("user", "region", "ip", "agent"), "request": ("amount", "qty", "ms", "status", "url")}


@dataclasses.dataclass(frozen=True)
class Traffic:
    seed: int
    events: int
    rate: int  # events per second of event time


class Timeline:
    """Holds events until their time, and releases those of equal time in the order of insertion."""

    def __init__(self) -> None:
        self.heap: list[tuple[float, int, Event]] = []
        self.serial = itertools.count()

    def put(self, time: float, event: Event) -> None:
        heapq.heappush(self.heap, (time, next(self.serial), event))

    def until(self, time: float) -> Iterator[Event]:
        while self.heap and self.heap[0][0] <= time:
            yield heapq.heappop(self.heap)[-1]


def journey(chance: random.Random) -> list[tuple[str, float]]:
    """The event types of one visit, each with its milliseconds since the first."""
    if chance.random() < 0.52:
        return [("View", 0)]
    sequel = chance.choices([("Payment", "Ship"), ("Payment",), ("Cancel",), ()], weights=[80, 10, 7, 3])[0]
    offsets = itertools.accumulate(chance.uniform(200, 20_000) for _ in sequel)
    return [("Order", 0), *zip(sequel, offsets, strict=True)]


def shop(traffic: Traffic) -> Iterator[Event]:
    """Endless events in time order. Visits form a Poisson process, and their users have a Zipf distribution."""
    chance, timeline, clock = random.Random(traffic.seed), Timeline(), float(FIRST_MS)
    popularity = list(itertools.accumulate(1 / rank for rank in range(3, USERS + 3)))
    for visit in itertools.count():
        clock += chance.expovariate(1) * 1000 * EVENTS_PER_VISIT / traffic.rate
        yield from timeline.until(clock)
        user = bisect.bisect_left(popularity, chance.random() * popularity[-1])
        common = {"id": f"o-{visit:08}", "user": f"user{user}", "shop": f"shop{user % 100}", "region": REGIONS[user % 4],
                  "ip": f"10.{user % 7}.{user >> 8}.{user & 255}", "amount": chance.randint(100, 100_000) / 100}
        for event_type, offset in journey(chance):
            request = {"qty": chance.randint(1, 5), "ms": int(chance.lognormvariate(4, 1)), "status": 200 if chance.random() < 0.97 else 500,
                       "url": f"/api/v2/items/{chance.randrange(5000)}", "agent": AGENTS[user % 4]}
            timeline.put(clock + offset, {"event_type": event_type, "timestamp": int(clock + offset)} | common | request)


def unchanged(event: Event, _: random.Random) -> Event:
    return event


def nested(event: Event, _: random.Random) -> Event:
    groups = {group: {field: event.pop(field) for field in fields} for group, fields in NESTING.items()}
    return event | groups


def sparse(event: Event, chance: random.Random) -> Event:
    for field in ("shop", "region", "ip", "qty", "agent"):
        if chance.random() < 0.3:
            del event[field]
    return event


def shuffled(event: Event, chance: random.Random) -> Event:
    return {field: event[field] for field in sorted(event, key=lambda _: chance.random())}


def on_time(_event: Event, _chance: random.Random) -> int:
    return 0


def sometimes_late(_: Event, chance: random.Random) -> int:
    return 0 if chance.random() < 0.9 else chance.randrange(2000)


@dataclasses.dataclass(frozen=True)
class DataSet:
    only_views: bool = True  # otherwise the events keep their five types
    reshape: Callable[[Event, random.Random], Event] = unchanged
    delay_ms: Callable[[Event, random.Random], int] = on_time

    def events(self, traffic: Traffic) -> Iterator[Event]:
        """In the order of arrival. The variations have their own generator, so that all data sets hold the same visits."""
        chance, arrivals = random.Random(f"variation {traffic.seed}"), Timeline()
        for event in itertools.islice(shop(traffic), traffic.events):
            if self.only_views:
                event["event_type"] = "View"
            arrivals.put(event["timestamp"] + self.delay_ms(event, chance), self.reshape(event, chance))
            yield from arrivals.until(event["timestamp"])
        yield from arrivals.until(float("inf"))


TWELVE_TYPES = ("View", *(f"View{n}" for n in range(1, 12)))
DATA_SETS = {
    "shop": DataSet(only_views=False),
    "shop-late": DataSet(only_views=False, delay_ms=sometimes_late),
    "shop-hot": DataSet(only_views=False, reshape=lambda event, _: event | {"user": "user0"}),
    "views": DataSet(),
    "views-late": DataSet(delay_ms=sometimes_late),
    "views-lagging": DataSet(delay_ms=lambda event, _: 60_000 if event["region"] == "eu" else 0),
    "views-12-types": DataSet(reshape=lambda event, chance: event | {"event_type": chance.choice(TWELVE_TYPES)}),
    "views-nested": DataSet(reshape=nested),
    "views-sparse": DataSet(reshape=sparse),
    "views-shuffled": DataSet(reshape=shuffled),
    "views-mixed": DataSet(reshape=lambda event, chance: event | {"amount": int(event["amount"])} if chance.random() < 0.5 else event),
    "views-escapes": DataSet(reshape=lambda event, _: event | {"agent": 'Navigateur "d\u00e9mo" D:\\web'}),
    "views-counters": DataSet(reshape=lambda event, chance: event | {f"c{chance.randrange(1000)}": 1}),
}


def data_file(directory: pathlib.Path, name: str, traffic: Traffic) -> pathlib.Path:
    """Writes the data set as JSON Lines, unless an earlier run has done so."""
    path = directory / f"{name}-seed{traffic.seed}-{traffic.events}-at-{traffic.rate}.jsonl"
    if not path.exists():
        unfinished = path.with_suffix(".partial")
        with unfinished.open("w", encoding="utf-8") as file:
            for event in DATA_SETS[name].events(traffic):
                print(json.dumps(event, separators=(",", ":")), file=file)
        unfinished.rename(path)
    return path


def write_users(directory: pathlib.Path) -> None:
    """The lookup table of .enrich."""
    path = directory / "users.csv"
    path.write_text("\n".join(["user,tier", *(f"user{n},tier{n % 3}" for n in range(USERS)), ""]), encoding="utf-8")
    os.utime(path, (FIRST_MS / 1000,) * 2)  # the engine does not read a table that may still be growing
