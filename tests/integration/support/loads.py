"""A pipeline with windows, patterns and lookups between a broker, a table and a web server, and what has to come of it."""
import concurrent.futures
import http.client
import http.server
import json
import pathlib
import random
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any

from brokers import Mosquitto
from database_servers import PostgreSql
from life_test import Fickle
from machines import Machine
from program import Program
from receiver import Receiver
from sources import installed
from waiting import wait_until

RULES = """
connector Broker = mqtt(host: "{host}", port: {broker})
connector Dice = http(url: "http://{host}:{dice}/")
connector Hook = http(url: "http://{host}:{hook}/")
connector Db = database(url: "postgres://ann@{host}:{database}/postgres")

stream Sums = Order .partition_by(k) .window(4) .aggregate(n: first(n), total: sum(n))
    .emit(kind: "sum", n: n, value: total) .to(Db, table: "results") .to(Hook)
stream Thrown = Order .where(n % 5 == 0) .enrich(Dice, key: n, fields: [copies], timeout: 30s)
    .emit(kind: "thrown", n: n, value: copies) .to(Db, table: "results") .to(Hook)
stream Readings = Reading.from(Broker, topic: "readings", qos: 2)
stream Steps = Readings where n % 4 == 0 as a -> Readings where n == a.n + 3 as b .within(1h)
    .emit(kind: "step", n: a.n, value: b.n) .to(Db, table: "results") .to(Hook)
"""
KEYS, BATCH = 3, 4


class Load(Program):
    seed = 1
    machines: Sequence[Machine]  # that take events
    host = "127.0.0.1"           # at which they reach the other servers
    patience: float = 60         # seconds, in which one of them has to acknowledge an event
    # Of the last one whose result has arrived. A backlog's results can precede its acknowledgements, so the broker may hold twice as many.
    readings_ahead = 400

    def setUp(self) -> None:
        super().setUp()
        if not (Mosquitto.program and PostgreSql.folder() and installed("postgresql")):
            self.skipTest("mosquitto or PostgreSQL is missing")
        self.broker, self.database = Mosquitto(), PostgreSql()
        self.addCleanup(self.broker.close)
        self.addCleanup(self.database.close)
        self.database.sql("CREATE TABLE results (event_type TEXT, kind TEXT, n BIGINT, value BIGINT)")
        self.hook, dice = Receiver(), http.server.ThreadingHTTPServer(("127.0.0.1", 0), Fickle)
        threading.Thread(target=dice.serve_forever, daemon=True).start()
        for web in (self.hook, dice):
            self.addCleanup(web.server_close)
            self.addCleanup(web.shutdown)
        self.ports = {"broker": self.broker.port, "dice": dice.server_address[1], "hook": self.hook.server_address[1], "database": self.database.port}
        self.ends = threading.Event()
        self.answered_at: list[float] = []
        self.answered_by: list[object] = []

    def send_orders(self) -> int:
        """To any machine, again and again until one acknowledges them. Gives how many there were."""
        chance, sent = random.Random(self.seed), 0
        while not self.ends.wait(0.01):
            events: list[dict[str, Any]] = [{"event_type": "Order", "fields": {"n": n, "k": n % KEYS}} for n in range(sent, sent + BATCH)]
            headers = {"Idempotency_Key": f"from {sent}"} if chance.random() < 0.5 else {}
            if not headers:
                events = [each | {"id": each["fields"]["n"]} for each in events]

            def is_acknowledged(events: list[dict[str, Any]] = events, headers: dict[str, str] = headers) -> bool:
                machine = chance.choice(self.machines)
                try:
                    answer = machine.post("events-batch", {"events": events}, **headers)
                except (OSError, http.client.HTTPException):
                    return False
                self.assertIn(answer.status, (200, 404, 421, 503), answer)
                if answer.status == 200:
                    self.answered_by.append(machine)
                return bool(answer.status == 200)

            wait_until(is_acknowledged, "an answer", self.patience)
            self.answered_at.append(time.monotonic())
            sent += BATCH
        return sent

    def send_readings(self) -> int:
        sent = stepped = seen = 0
        with subprocess.Popen(["mosquitto_pub", "-p", str(self.broker.port), "-t", "readings", "-q", "2", "-l"],
                              stdin=subprocess.PIPE, text=True) as publisher:
            assert publisher.stdin is not None
            while not self.ends.wait(0.002):
                # mosquitto drops what is beyond 1,000 messages for one client, before any program has acknowledged it.
                rows = [json.loads(body) for _, body, _ in self.hook.requests[seen:]]
                seen += len(rows)
                stepped = max([stepped, *(row["value"] for row in rows if row["kind"] == "step")])
                if sent - stepped > self.readings_ahead:
                    continue
                print(json.dumps({"n": sent}), file=publisher.stdin, flush=True)
                sent += 1
        return sent

    def repeats_under(self, storm: Callable[[], object]) -> int:
        """Checks all rows that come of the load while `storm` runs. Gives how many the web server has got again."""
        self.machines[0].deploy(RULES.format(host=self.host, **self.ports))
        wait_until(lambda: "SUBACK" in pathlib.Path(self.broker.home.name, "log").read_text(), "the subscription")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            loads = pool.submit(self.send_orders), pool.submit(self.send_readings)
            try:
                fates = storm()
            finally:
                self.ends.set()
            orders, readings = (load.result() for load in loads)

        window = 4 * KEYS
        expected: dict[tuple[str, int], int | None] = {("thrown", n): None for n in range(0, orders, 5)}
        expected |= {("sum", n): sum(range(n, n + window, KEYS)) for n in range(orders - window + KEYS) if n % window < KEYS}
        expected |= {("step", n): n + 3 for n in range(0, readings - 3, 4)}

        def in_table() -> list[tuple[str, int, int]]:
            lines = self.database.ask("SELECT kind, n, value FROM results").splitlines()
            return sorted((kind, int(n), int(value)) for kind, n, value in (line.split("|") for line in lines))

        def at_hook() -> list[tuple[str, tuple[str, int, int]]]:
            rows = [(headers["Idempotency-Key"], json.loads(body)) for _, body, headers in list(self.hook.requests)]
            return [(key, (row["kind"], row["n"], row["value"])) for key, row in rows]

        try:
            wait_until(lambda: min(len(in_table()), len({row for _, row in at_hook()})) >= len(expected), "the last rows", self.patience)
        finally:
            table, posted = in_table(), at_hook()
            self.assertFalse("being dropped" in pathlib.Path(self.broker.home.name, "log").read_text(), "the broker has dropped readings")
            self.assertEqual([(kind, n) for kind, n, _ in table], sorted(expected))
        self.assertEqual([row for row in table if expected[row[:2]] not in (None, row[2])], [])
        # One id for each row, and the same answers of the lookup as in the table.
        self.assertEqual(sorted(row for _, row in set(posted)), table)
        print(f"{fates}; {orders} orders, {readings} readings; {len(table)} rows, {len(posted) - len(table)} repeats at the web server",
              file=sys.stderr)
        return len(posted) - len(table)
