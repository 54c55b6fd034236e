"""Programs between a server and the same server, while both are killed at random moments under load: JetStream, Redis streams and PostgreSQL.

What the server has in the end, read by clients that are not ours, is compared with the results.

usage: connector_kill_test.py PROGRAM [--kills N] [--seed N]     (N kills of the program and N of the server, for each)
"""
import argparse
import json
import random
import re
import sys
import threading
import time
from typing import TYPE_CHECKING

from connectors import Conformance, Run
from database_servers import PostgreSql
from databases import InPostgres
from nats_server import Nats
from program import Program, main
from redis_server import Client, Redis
from sources import installed
from waiting import wait_until

if TYPE_CHECKING:
    Part = Program
else:
    Part = object

USERS = 3
WINDOW = 20


def payload(number: int) -> str:
    return json.dumps({"id": number, "user": number * number % USERS})


class KillsUnderLoad(Conformance, Part):
    """A subclass says how orders get to its server, and how they and the results are read."""
    kills = 1
    seed = 1
    part: str      # the loadable part that the program needs
    source: str    # what stands in `.from(C, ...)`
    sink = "C"     # the connector of the results
    target: str    # what stands in `.to(<sink>, ...)`

    def store(self, numbers: range) -> None:
        """Returns when the server has acknowledged them, and raises when it does not."""
        raise NotImplementedError

    def stored(self) -> list[int]:
        """All orders that the server has, in its order."""
        raise NotImplementedError

    def received(self) -> list[int]:
        """The orders of all results that the server has, in its order."""
        raise NotImplementedError

    def setUp(self) -> None:
        super().setUp()
        if not installed(self.part):
            self.skipTest(f"varpulis_{self.part}.so is not built")
        self.chance = random.Random(self.seed)
        self.acknowledged: list[int] = []
        self.next = 0
        self.is_over = threading.Event()

    def rules(self) -> str:
        return (f'connector Sums = file(path: "sums.jsonl")\n'
                f"stream Seen = Order.from(C, {self.source}) .emit(id: id) .to({self.sink}, {self.target})\n"
                f"stream Sum = Order.from(C, {self.source}) .partition_by(user) .window({WINDOW}) .aggregate(total: sum(id))"
                f" .emit(user: user, total: total) .to(Sums)")

    def load(self, chance: random.Random) -> None:
        """One client, until the test is over. What the server does not answer may be stored or not, and is not sent again."""
        while not self.is_over.is_set():
            numbers = range(self.next, self.next + chance.randint(1, 60))
            self.next = numbers.stop
            try:
                self.store(numbers)
                self.acknowledged += numbers
            except (OSError, AssertionError, RuntimeError):
                time.sleep(0.05)  # the server has been killed, or reads what it has
            time.sleep(0.02)

    def wait_for_results(self) -> None:
        """A program that has just been started is killed at its work, not always before that."""
        def count() -> int:
            return len(self.rows("sums.jsonl"))
        before = count()
        wait_until(lambda: count() > before, f"results: {self.running.said()[-900:]}")

    def kill_server(self) -> None:
        self.server.process.kill()
        self.server.process.wait()
        time.sleep(self.chance.random() * 0.3)  # the length of the outage
        self.server.start()

    def promise(self, sink: str) -> str:
        """What `explain` says of results there."""
        found = re.search(rf"^ *C +{sink} +(\w+ \w+ \w+|\w+ once)", self.explained(self.rules()), re.MULTILINE)
        assert found
        return found[1]

    def test_nothing_is_lost_and_nothing_doubled(self) -> None:
        promises = {sink: self.promise(sink) for sink in (self.sink, "Sums")}
        self.running: Run = self.begin(self.rules())
        wait_until(lambda: "connected" in self.running.said(), "connected")  # changes are kept from then on
        publisher = threading.Thread(target=self.load, args=(random.Random(self.seed),))
        publisher.start()
        self.addCleanup(self.is_over.set)
        sides = ["program", "server"] * self.kills
        self.chance.shuffle(sides)
        for side in sides:
            if self.chance.random() < 0.7:
                self.wait_for_results()
            time.sleep(self.chance.random() * 0.3)
            if side == "server":
                self.kill_server()
            else:
                self.running.kill()
                self.running = self.begin(self.rules())
        self.wait_for_results()
        self.is_over.set()
        publisher.join()
        orders = self.stored()
        self.assertEqual(set(self.acknowledged) - set(orders), set(), "the server has lost them")
        self.assertEqual(len(set(orders)), len(orders))
        wait_until(lambda: orders[-1] in self.received()[-1:], f"the last order: {self.running.said()[-900:]}")
        self.assertEqual(self.running.stop(), 0, self.running.said())
        results = self.received()
        self.check(results, orders, promises[self.sink])
        self.check_sums(orders, promises["Sums"])
        print(f"{type(self).__name__}, seed {self.seed}: the program and the server were killed {self.kills} times each; {len(self.acknowledged)} orders acknowledged, {len(orders)} stored, "
              f"{len(results)} results ({promises[self.sink]}), {len(results) - len(set(results))} of them twice", file=sys.stderr)

    def check(self, results: list[int], orders: list[int], promise: str) -> None:
        self.assertIn(promise, ("exactly once", "at least once"))
        self.assertEqual(sorted(set(orders) - set(results)), [], "lost")
        if promise == "exactly once":
            self.assertEqual(results, orders, self.running.said()[-900:])
        self.assertEqual(list(dict.fromkeys(results)), orders)

    def check_sums(self, orders: list[int], promise: str) -> None:
        """Events that counted twice in a window would change all later ones of their user."""
        self.assertEqual(promise, "exactly once")
        for user in range(USERS):
            own = [number for number in orders if number * number % USERS == user]
            expected = [sum(own[i:i + WINDOW]) for i in range(0, len(own) - WINDOW + 1, WINDOW)]
            self.assertEqual([row["total"] for row in self.rows("sums.jsonl") if row["user"] == user], expected)


class JetStream(KillsUnderLoad, Program):
    part, source, target = "nats", 'topic: "orders", stream: "ORDERS"', 'topic: "seen", stream: "SEEN"'

    def setUp(self) -> None:
        super().setUp()
        self.server: Nats = Nats()
        self.addCleanup(self.server.close)
        self.server.add_stream("ORDERS", "orders")
        self.server.add_stream("SEEN", "seen")

    def declaration(self, **_: str) -> str:
        return f'connector C = nats(url: "nats://127.0.0.1:{self.server.port}")'

    def store(self, numbers: range) -> None:
        with self.server.client() as client:
            client.ask_all([("orders", payload(number)) for number in numbers])

    def stored(self) -> list[int]:
        return [json.loads(message)["id"] for message in self.server.messages("ORDERS")]

    def received(self) -> list[int]:
        return [json.loads(message)["id"] for message in self.server.messages("SEEN")]


class RedisStreams(KillsUnderLoad, Program):
    part, source, target = "redis", 'stream_key: "orders"', 'stream_key: "seen"'

    def setUp(self) -> None:
        super().setUp()
        self.server: Redis = Redis()
        self.addCleanup(self.server.close)

    def declaration(self, **_: str) -> str:
        return f'connector C = redis_stream(url: "redis://127.0.0.1:{self.server.port}")'

    def store(self, numbers: range) -> None:
        client = Client(self.server.port)
        try:
            client.ask_all([("XADD", "orders", "*", "data", payload(number)) for number in numbers])
        finally:
            client.close()

    def entries(self, key: str) -> list[int]:
        return [json.loads(fields[1])["id"] for _, fields in self.server.client.ask("XRANGE", key, "-", "+")]

    def stored(self) -> list[int]:
        return self.entries("orders")

    def received(self) -> list[int]:
        return self.entries("seen")


class PostgresTable(KillsUnderLoad, Program):
    """New rows by a cursor, results into a table with their number in the same transaction."""
    part, source, target = "postgresql", 'table: "orders"', 'table: "seen"'

    def setUp(self) -> None:
        if not PostgreSql.folder():
            self.skipTest("PostgreSQL is not installed")
        super().setUp()
        self.database = InPostgres("fsync=on")
        self.server = self.database.server
        self.addCleanup(self.server.close)
        self.database.table("orders", "id BIGINT PRIMARY KEY, \"user\" BIGINT")
        self.database.table("seen", "place BIGSERIAL, event_type TEXT, id BIGINT")

    def declaration(self, **_: str) -> str:
        return f'connector C = database(url: "{self.database.address()}")'

    def store(self, numbers: range) -> None:
        self.database.insert("orders", [{"id": number, '"user"': number * number % USERS} for number in numbers])

    def ids(self, table: str, order: str) -> list[int]:
        return [int(line) for line in self.database.run(f"SELECT id FROM {table} ORDER BY {order};").split()]

    def stored(self) -> list[int]:
        return self.ids("orders", "id")  # one client stores them in this order

    def received(self) -> list[int]:
        return self.ids("seen", "place")


class PostgresChanges(PostgresTable):
    """The same with change capture as the source."""
    sink = "Results"

    def declaration(self, **_: str) -> str:
        return (f'connector C = postgres_cdc(host: "127.0.0.1", port: {self.server.port}, dbname: "postgres", user: "ann")\n'
                f'connector Results = database(url: "{self.database.address()}")')


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=KillsUnderLoad.kills)
    options.add_argument("--seed", type=int, default=KillsUnderLoad.seed)
    given, rest = options.parse_known_args()
    KillsUnderLoad.kills, KillsUnderLoad.seed = given.kills, given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
