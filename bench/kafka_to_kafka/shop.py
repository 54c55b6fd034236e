"""The events of an online shop, in the order of their arrival."""
import random
import time
from typing import NamedTuple

PARTITIONS, ACCOUNTS, RATE = 8, 100_000, 10_000
COUNTRIES = ["DE", "FR", "GB", "US", "DK", "ES", "IT", "PL"]


class Event(NamedTuple):
    id: int
    time: int
    type: str
    account: str
    country: str
    cents: int
    status: str
    partition: int

    def json(self) -> str:
        noise = self.id * 0x9E3779B97F4A7C15 % 2**64
        return (
            f'{{"type":"{self.type}","timestamp":{self.time},"id":{self.id},"account":"{self.account}","country":"{self.country}",'
            f'"cents":{self.cents},"status":"{self.status}","currency":"EUR","session":"{noise:016x}","ip":"198.51.100.{noise % 251}",'
            f'"page":"/shop/items/{noise % 49999}","agent":"Mozilla/5.0 (X11; Linux x86_64) Firefox/{120 + noise % 17}.0"}}'
        )


def shop(seed: int, count: int, disorder: int) -> list[Event]:
    """Events in arrival order, dated in the past. 97 % of orders are paid within 20 s. A tenth of the events is delayed by up to `disorder` ms."""
    rng, start = random.Random(seed), (int(time.time()) - count // RATE - 300) // 60 * 60_000
    names = [f"acct-{rng.getrandbits(48):012x}" for _ in range(ACCOUNTS)]
    latest, payments, arrivals = [0] * ACCOUNTS, dict[int, tuple[int, int]](), []
    for n in range(count):
        at, draw = start + n * 1000 // RATE, rng.random()
        kind = "Payment" if n in payments else "Login" if draw < 0.2 else "Order" if draw < 0.55 else "View"
        who, cents = payments.pop(n) if n in payments else (rng.randrange(ACCOUNTS), 100 + int(rng.expovariate(1 / 12_000)))
        while latest[who] == at:  # engines may order the simultaneous events of a key differently
            who = rng.randrange(ACCOUNTS)
        latest[who] = at
        if kind == "Order" and rng.random() < 0.97:
            slot = n + rng.randrange(RATE, 20 * RATE)
            while slot in payments:
                slot += 1
            payments[slot] = who, cents
        country = COUNTRIES[(who // PARTITIONS + (rng.random() < 0.01)) % len(COUNTRIES)]
        status = "declined" if kind == "Payment" and draw < 0.1 else "ok"
        delay = int(rng.random() * (disorder if rng.random() < 0.1 else 20))
        arrivals.append((at + delay, Event(n, at, kind, names[who], country, cents, status, who % PARTITIONS)))
    return [event for _, event in sorted(arrivals, key=lambda arrival: arrival[0])]


def closing(events: list[Event]) -> list[Event]:
    """Two more minutes of harmless events in every partition, which let all deadlines pass."""
    end = max(event.time for event in events)
    return [
        Event(-1, end + 1000 * second + step, kind, f"closing-{partition}", "DE", 0, "ok", partition)
        for second in range(1, 121)
        for step, kind in enumerate(["Login", "Order", "Payment"])
        for partition in range(PARTITIONS)
    ]
