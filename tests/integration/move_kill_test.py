"""A pipeline with windows, patterns and lookups moves back and forth under load, while either server is killed.

usage: move_kill_test.py PROGRAM [--moves N] [--seed N]
"""
import argparse
import collections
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
from typing import Any

from brokers import Mosquitto
from connectors import wait_until
from database_servers import PostgreSql
from life_test import Fickle
from machines import Machine
from program import Program, main
from receiver import Receiver
from sources import installed

RULES = """
connector Broker = mqtt(host: "127.0.0.1", port: {broker})
connector Dice = http(url: "http://127.0.0.1:{dice}/")
connector Hook = http(url: "http://127.0.0.1:{hook}/")
connector Db = database(url: "postgres://ann@127.0.0.1:{database}/postgres")

stream Sums = Order .partition_by(k) .window(4) .aggregate(n: first(n), total: sum(n))
    .emit(kind: "sum", n: n, value: total) .to(Db, table: "results") .to(Hook)
stream Thrown = Order .where(n % 5 == 0) .enrich(Dice, key: n, fields: [copies], timeout: 30s)
    .emit(kind: "thrown", n: n, value: copies) .to(Db, table: "results") .to(Hook)
stream Readings = Reading.from(Broker, topic: "readings", qos: 2)
stream Steps = Readings where n % 4 == 0 as a -> Readings where n == a.n + 3 as b .within(1h)
    .emit(kind: "step", n: a.n, value: b.n) .to(Db, table: "results") .to(Hook)
"""
KEYS, BATCH = 3, 4


class Storm(Program):
    moves, seed = 100, 1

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
        # Checkpoints fall into moves at the one, and the other has long journals.
        self.machines = [Machine(self, "one", "--checkpoint-interval", "200ms"), Machine(self, "two", "--checkpoint-interval", "1h")]
        self.ports = {"broker": self.broker.port, "dice": dice.server_address[1], "hook": self.hook.server_address[1], "database": self.database.port}
        self.ends = threading.Event()

    def send_orders(self) -> int:
        """To either server, again and again until one acknowledges them. Gives how many there were."""
        chance, sent = random.Random(self.seed), 0
        while not self.ends.wait(0.01):
            events: list[dict[str, Any]] = [{"event_type": "Order", "fields": {"n": n, "k": n % KEYS}} for n in range(sent, sent + BATCH)]
            headers = {"Idempotency_Key": f"from {sent}"} if chance.random() < 0.5 else {}
            if not headers:
                events = [each | {"id": each["fields"]["n"]} for each in events]

            def is_acknowledged(events: list[dict[str, Any]] = events, headers: dict[str, str] = headers) -> bool:
                try:
                    answer = chance.choice(self.machines).post("events-batch", {"events": events}, **headers)
                except (OSError, http.client.HTTPException):
                    return False
                self.assertIn(answer.status, (200, 404, 503), answer)
                return bool(answer.status == 200)

            wait_until(is_acknowledged, "an answer")
            sent += BATCH
        return sent

    def send_readings(self) -> int:
        sent = 0
        with subprocess.Popen(["mosquitto_pub", "-p", str(self.broker.port), "-t", "readings", "-q", "2", "-l"],
                              stdin=subprocess.PIPE, text=True) as publisher:
            assert publisher.stdin is not None
            while not self.ends.wait(0.002):
                print(json.dumps({"n": sent}), file=publisher.stdin, flush=True)
                sent += 1
        return sent

    def owner(self) -> Machine:
        """Once both servers agree."""
        def owners() -> list[Machine]:
            return [machine for machine in self.machines if machine.pipelines() == {"rules": "running"}]

        wait_until(lambda: all(set(machine.moves()) <= {"confirmed", "released"} for machine in self.machines), "the end of the move")
        (owner,) = owners()
        return owner

    def move_about(self, kills: bool) -> collections.Counter[str]:
        chance, fates = random.Random(self.seed), collections.Counter[str]()
        took = 0.1
        source = self.owner()
        while fates["moved"] < self.moves:
            target = self.machines[source is self.machines[0]]
            begun = time.monotonic()
            answer = source.post("move", {"to": target.url})
            self.assertEqual(answer.status, 202, answer)
            if is_killed := kills and chance.random() < 0.5:
                time.sleep(chance.uniform(0, 1.5 * took))
                victim = chance.choice([source, target])
                fates["sources killed" if victim is source else "targets killed"] += 1
                victim.restart()
            owner = self.owner()
            if not is_killed:
                took = time.monotonic() - begun
                self.assertIs(owner, target, source.call("GET", f"/api/v1/moves/{answer.json['id']}"))
            fates["moved" if owner is target else "called off"] += 1
            source = owner
        return fates

    def test_nothing_is_missing_the_table_has_each_row_once_and_repeats_have_their_id(self) -> None:
        self.repeats_after_storm(kills=True)

    def test_without_kills_nothing_comes_twice_from_the_broker_or_to_the_web_server(self) -> None:
        self.assertEqual(self.repeats_after_storm(kills=False), 0)

    def repeats_after_storm(self, kills: bool) -> int:
        self.machines[0].deploy(RULES.format(**self.ports))
        wait_until(lambda: "SUBACK" in pathlib.Path(self.broker.home.name, "log").read_text(), "the subscription")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            loads = pool.submit(self.send_orders), pool.submit(self.send_readings)
            try:
                fates = self.move_about(kills)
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
            wait_until(lambda: min(len(in_table()), len({row for _, row in at_hook()})) >= len(expected), "the last rows")
        finally:
            table, posted = in_table(), at_hook()
            self.assertEqual([(kind, n) for kind, n, _ in table], sorted(expected))
        self.assertEqual([row for row in table if expected[row[:2]] not in (None, row[2])], [])
        # One id for each row, and the same answers of the lookup as in the table.
        self.assertEqual(sorted(row for _, row in set(posted)), table)
        print(f"{dict(fates)}; {orders} orders, {readings} readings; {len(table)} rows, {len(posted) - len(table)} repeats at the web server",
              file=sys.stderr)
        return len(posted) - len(table)


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--moves", type=int, default=Storm.moves)
    parser.add_argument("--seed", type=int, default=Storm.seed)
    given, sys.argv[1:] = parser.parse_known_args()
    Storm.moves, Storm.seed = given.moves, given.seed
    main()
