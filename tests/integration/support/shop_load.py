"""Orders and payments for a pipeline with sequence, window and absence rules, and everything that the pipeline produces."""
import contextlib
import itertools
import json
import threading
import time

from fault_site import OUTSIDE, UNANSWERED
from receiver import Receiver
from waiting import wait_until

RULES = """
connector Hook = http(url: "{url}")
stream Paid = Order as o -> Payment where n == o.n as p .within(10s) .emit(kind: "paid", n: o.n) .to(Hook)
stream Sums = Order .where(n > 0) .window(5s) .aggregate(total: sum(n)) .emit(kind: "sum", n: total) .to(Hook)
stream Unpaid = Order where n > 0 as o -> NOT Payment .within(10s) .partition_by(n) .emit(kind: "unpaid", n: o.n) .to(Hook)
stream Spikes = Reading .alert(key: n, severity: "info", message: "reading {{n}}")
"""
STEP_MS, STEPS_TO_PAY = 100, 40
STEPS_TO_BURST = 150
STEPS_TO_CLOSE = 200  # passes all deadlines
FORCED_READINGS = 50  # per request, during Producer.burst()
EVENTS = "/api/v1/pipelines/rules/events-batch"


def is_paid(order):
    return order % 10 != 0


class Sink(Receiver):
    """Rejects some rows, which become dead letters."""

    def __init__(self, test):
        super().__init__(host=OUTSIDE)
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)
        self.rules = RULES.format(url=f"http://{OUTSIDE}:{self.server_address[1]}/")

    def answer_to(self, body):
        return 400 if json.loads(body)["n"] % 47 == 0 else 200, {}, ""

    def rows(self):
        """In their order. A row that is redelivered under its key counts once."""
        return [body for _, body in dict.fromkeys((headers["Idempotency-Key"], body) for _, body, headers in list(self.requests))]


class Producer(threading.Thread):
    """Creates orders at a fixed rate and readings in bursts, and sends them in order, retrying at the next node."""

    def __init__(self, test, nodes, burst_readings=0):
        super().__init__(daemon=True)
        self.burst_readings = burst_readings
        self.nodes = itertools.cycle(nodes)
        self.node = next(self.nodes)
        self.first_ms, self.acknowledged_at = int(time.time() * 1000), [time.monotonic()]
        self.orders, self.batches = 0, []
        self.reading_numbers, self.is_bursting, self.next_node = itertools.count(1), False, None
        self.closing, self.aborted = threading.Event(), threading.Event()
        test.addCleanup(self.aborted.set)
        self.start()

    def event(self, kind, order, step):
        return {"event_type": kind, "timestamp": self.first_ms + step * STEP_MS, "fields": {"n": order}}

    def readings(self, count, step):
        """Each raises an alert."""
        return [self.event("Reading", next(self.reading_numbers), step) for _ in range(count)]

    def send_next_to(self, node):
        """Until a request to it fails."""
        self.next_node = node
        wait_until(lambda: self.next_node is None, "the next request")

    def burst(self, seconds):
        self.is_bursting = True
        time.sleep(seconds)  # the length of the burst
        self.is_bursting = False

    def events_of(self, step):
        events = [self.event("Order", step, step)] if step <= self.orders else []
        if step > STEPS_TO_PAY and is_paid(step - STEPS_TO_PAY):
            events.append(self.event("Payment", step - STEPS_TO_PAY, step))
        if step % 53 == 0:  # becomes a dead letter
            events.append(self.event("Order", step, step) | {"timestamp": "2099-01-01T00:00:00Z"})
        if step % STEPS_TO_BURST == 0:
            events += self.readings(self.burst_readings, step)
        return events

    def send(self, events):
        self.batches.append({"events": events})
        while not self.aborted.is_set():
            if self.next_node:
                self.node, self.next_node = self.next_node, None
            with contextlib.suppress(*UNANSWERED):
                if self.node.call("POST", EVENTS, self.batches[-1], idempotency_key=str(len(self.batches))).status == 200:
                    self.acknowledged_at.append(time.monotonic())
                    return
            self.node = next(self.nodes)
            time.sleep(0.1)

    def run(self):
        while not self.closing.is_set() and not self.aborted.wait(STEP_MS / 1000 if self.has_caught_up() else 0):
            first, self.orders = self.orders + 1, self.orders + min(max(self.backlog(), 1), 10)
            events = [event for step in range(first, self.orders + 1) for event in self.events_of(step)]
            self.send(events + self.readings(FORCED_READINGS if self.is_bursting else 0, self.orders))
        payments = [event for step in range(STEPS_TO_PAY) for event in self.events_of(self.orders + 1 + step)]
        self.send_when_due(payments, STEPS_TO_PAY)
        self.send_when_due([self.event("Order", 0, self.orders + STEPS_TO_CLOSE)], STEPS_TO_CLOSE)

    def send_when_due(self, events, steps):
        """Whether an early event advances time depends on its arrival, which differs on the server that gets a copy later."""
        self.aborted.wait((steps - self.backlog()) * STEP_MS / 1000)
        self.send(events)

    def backlog(self):
        return int((time.monotonic() - self.acknowledged_at[0]) * 1000 / STEP_MS) - self.orders

    def has_caught_up(self):
        return self.backlog() < 10

    def longest_pause(self, since):
        times = [*self.acknowledged_at, time.monotonic()]
        return max(later - earlier for earlier, later in itertools.pairwise(times) if later >= since)


def stored_alerts(server):
    alerts, cursor = [], ""
    while True:
        page = server.call("GET", f"/api/v1/alerts?limit=1000{cursor}").json
        alerts += [json.dumps([each.get(name) for name in ("rule", "timestamp", "key", "fields", "event_count")]) for each in page["alerts"]]
        if not page.get("next"):
            return sorted(alerts)
        cursor = f"&before={page['next']}"


def dead_letters(server):
    letters = []
    while page := server.call("GET", f"/api/v1/pipelines/rules/dlq?limit=1000&offset={len(letters)}").json["entries"]:
        letters += [json.dumps([each.get(name) for name in ("kind", "connector", "event", "record")]) for each in page]
    return sorted(letters)
