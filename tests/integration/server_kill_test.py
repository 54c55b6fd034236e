"""A server that is killed and stopped at random moments under load keeps all that it has acknowledged, and its results are those of one that is left
alone.

usage: server_kill_test.py PROGRAM [--kills N] [--seed N]
"""
import argparse
import collections
import http.client
import itertools
import json
import pathlib
import random
import re
import signal
import subprocess
import sys
import threading
import time

from program import Program, Row, main
from waiting import wait_until

# What comes between two events by the clock of the machine is nothing beside an hour.
RULES = """connector Out = file(path: "{name}.jsonl")
stream All = T .emit(n: n) .to(Out)
stream Sums = T .partition_by(key) .window(7) .aggregate(count: count(), sum: sum(n)) .emit(key: key, count: count, sum: sum) .to(Out)
stream Days = T .window(1d) .aggregate(count: count(), last: max(n)) .emit(count: count, last: last) .to(Out)
stream Pairs = T as a where key == 3 -> T where key == 1 as b .within(6h) .emit(a: a.n, b: b.n) .to(Out)
"""
ADMINISTRATOR = "key-of-the-administrator"


def event(n: int) -> Row:
    return {"event_type": "T", "timestamp": f"{2000 + n // 8064}-{n // 672 % 12 + 1:02}-{n // 24 % 28 + 1:02}T{n % 24:02}:00:00Z", "fields": {"n": n, "key": n * n % 5}}


class Connection:
    """To the server of the moment, with the key of one tenant."""

    def __init__(self, port: int, key: str) -> None:
        self.connection, self.key = http.client.HTTPConnection("127.0.0.1", port, timeout=60), key

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        self.connection.close()

    def call(self, method: str, path: str, body: object = None) -> tuple[int, Row]:
        self.connection.request(method, path, json.dumps(body), {"x-api-key": self.key, "x-admin-key": self.key, "content-type": "application/json"})
        answer = self.connection.getresponse()
        return answer.status, json.loads(answer.read())


def ask(port: int, key: str, method: str, path: str, body: object = None) -> tuple[int, Row]:
    with Connection(port, key) as connection:
        return connection.call(method, path, body)


class Ledger:
    """What was sent to one program, and what became of it."""

    def __init__(self, tenant: str, key: str, name: str) -> None:
        self.tenant, self.key, self.name, self.id = tenant, key, name, ""
        self.numbers = itertools.count()
        self.acknowledged: list[int] = []
        self.unanswered: list[int] = []
        self.refused: list[int] = []
        self.results: list[str] = []

    def post(self, connection: Connection, count: int) -> bool:
        """One event, or many together. False: the server has gone."""
        numbers = list(itertools.islice(self.numbers, count))
        try:
            if count == 1:
                status, answer = connection.call("POST", f"/api/v1/pipelines/{self.id}/events", event(numbers[0]))
            else:
                status, answer = connection.call("POST", f"/api/v1/pipelines/{self.id}/events-batch", {"events": [event(n) for n in numbers]})
        except (OSError, http.client.HTTPException):
            self.unanswered += numbers
            return False
        if status != 200:
            self.refused += numbers
            return True
        assert answer["accepted"] == (True if count == 1 else count), answer
        self.acknowledged += numbers
        self.results += [json.dumps([row["event_type"], row["fields"]]) for row in answer["output_events"]]
        return True


class ServerKill(Program):
    kills = 10
    seed = 1

    def setUp(self) -> None:
        super().setUp()
        self.chance = random.Random(self.seed)
        self.process: subprocess.Popen[str] | None = None
        self.addCleanup(self.end)

    def end(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.process.communicate()

    def begin(self, state: str) -> None:
        """Results do not depend on when checkpoints are made."""
        interval = self.chance.choice(("20ms", "300ms", "60s"))
        self.process = subprocess.Popen([self.program, "server", "--port", "0", "--state-dir", state, "--api-key", ADMINISTRATOR, "--checkpoint-interval", interval],
                                        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, cwd=self.folder.name)

    def wait_until_ready(self) -> int:
        """The port."""
        assert self.process is not None and self.process.stdout is not None
        greeting = self.process.stdout.readline()
        found = re.search(r"127\.0\.0\.1:(\d+)", greeting)
        assert found, greeting + self.process.communicate(timeout=60)[1]
        port = int(found[1])
        wait_until(lambda: ask(port, "", "GET", "/ready")[0] == 200, "a ready server", interval=0.005)
        return port

    def stop(self) -> None:
        assert self.process is not None
        self.process.send_signal(signal.SIGTERM)
        _, said = self.process.communicate(timeout=60)
        self.assertEqual(self.process.returncode, 0, said)

    def deploy(self, port: int, tenants: int, programs: int) -> list[Ledger]:
        ledgers = []
        for tenant in range(tenants):
            status, made = ask(port, ADMINISTRATOR, "POST", "/api/v1/tenants", {"name": f"tenant {tenant}", "quota_tier": "enterprise"})
            self.assertEqual(status, 201, made)
            for number in range(programs):
                ledger = Ledger(str(made["id"]), str(made["api_key"]), f"rules{number}")
                status, answer = ask(port, ledger.key, "POST", "/api/v1/pipelines", {"name": ledger.name, "source": RULES.format(name=ledger.name)})
                self.assertEqual(status, 201, answer)
                ledger.id = str(answer["id"])
                ledgers.append(ledger)
        return ledgers

    def load(self, port: int, ledgers: list[Ledger]) -> list[threading.Thread]:
        """Two clients for each program: one sends event by event, one many together."""
        def send(ledger: Ledger, most: int, chance: random.Random) -> None:
            with Connection(port, ledger.key) as connection:
                while ledger.post(connection, chance.randint(1, most)):
                    pass

        senders = [threading.Thread(target=send, args=(ledger, most, random.Random(self.chance.random()))) for ledger in ledgers for most in (1, 60)]
        for sender in senders:
            sender.start()
        return senders

    def live_once(self, state: str, ledgers: list[Ledger]) -> str:
        """The server from its start to an end that it does not choose. Returns which one that was."""
        self.begin(state)
        assert self.process is not None
        if self.chance.random() < 0.2:
            time.sleep(self.chance.random() * 0.1)  # kills at a random moment
            self.end()
            return "killed while it started"
        senders = self.load(self.wait_until_ready(), ledgers)
        time.sleep(self.chance.random() * 0.4)  # kills at a random moment
        way = self.chance.choice(("killed", "killed", "stopped", "killed while it stopped"))
        if way == "stopped":
            self.stop()
        else:
            if way == "killed while it stopped":
                self.process.send_signal(signal.SIGTERM)
                time.sleep(self.chance.random() * 0.03)  # kills at a random moment
            self.end()
        for sender in senders:
            sender.join()
        return way

    def written(self, state: str, ledger: Ledger) -> list[str]:
        return pathlib.Path(self.folder.name, state, "tenants", ledger.tenant, "files", f"{ledger.name}.jsonl").read_text(encoding="utf-8").splitlines()

    def check_by_number(self, ledger: Ledger, rows: list[Row]) -> list[int]:
        """All that was acknowledged is there, once, and nothing that was refused. Returns the events in the order of the server."""
        taken = [int(row["n"]) for row in rows if row["event_type"] == "All"]
        self.assertEqual(len(taken), len(set(taken)))
        self.assertEqual(set(ledger.acknowledged) - set(taken), set())
        self.assertEqual(set(taken) - set(ledger.acknowledged) - set(ledger.unanswered), set())
        for key in range(5):
            own = [n for n in taken if n * n % 5 == key]
            sums = [int(row["sum"]) for row in rows if row["event_type"] == "Sums" and row["key"] == key]
            self.assertEqual(sums, [sum(own[i:i + 7]) for i in range(0, len(own) - 6, 7)])
        return taken

    def check_as_without_kills(self, ledgers: list[Ledger], orders: list[list[int]]) -> None:
        """Another server gets the same events in the same order, and nobody disturbs it."""
        self.begin("undisturbed")
        port = self.wait_until_ready()
        others = self.deploy(port, 3, 2)
        for other, order in zip(others, orders, strict=True):
            for i in range(0, len(order), 500):
                status, answer = ask(port, other.key, "POST", f"/api/v1/pipelines/{other.id}/events-batch", {"events": [event(n) for n in order[i:i + 500]]})
                self.assertEqual((status, answer["rejected"]), (200, 0), answer)
        self.stop()
        for ledger, other in zip(ledgers, others, strict=True):
            self.assertEqual(self.written("state", ledger), self.written("undisturbed", other))

    def test_keeps_what_it_has_acknowledged(self) -> None:
        self.begin("state")
        ledgers = self.deploy(self.wait_until_ready(), 3, 2)
        self.stop()
        ways = collections.Counter(self.live_once("state", ledgers) for _ in range(self.kills))
        # What the last life had taken has to be read before it can be counted.
        self.begin("state")
        port = self.wait_until_ready()
        for ledger in ledgers:
            with Connection(port, ledger.key) as connection:
                self.assertTrue(ledger.post(connection, 1))
        self.stop()
        orders = []
        for ledger in ledgers:
            rows = [json.loads(line) for line in self.written("state", ledger)]
            orders.append(self.check_by_number(ledger, rows))
            told = collections.Counter(ledger.results)
            told.subtract(json.dumps([row["event_type"], {name: value for name, value in row.items() if name not in ("event_type", "timestamp")}]) for row in rows)
            self.assertEqual([result for result, left in told.items() if left > 0], [])
        self.check_as_without_kills(ledgers, orders)
        print(f"seed {self.seed}: {', '.join(f'{way} {count} times' for way, count in ways.most_common())}; "
              f"{sum(len(ledger.acknowledged) for ledger in ledgers)} events acknowledged and there, {sum(len(ledger.unanswered) for ledger in ledgers)} without an answer, "
              f"{sum(len(order) for order in orders)} taken", file=sys.stderr)


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=ServerKill.kills)
    options.add_argument("--seed", type=int, default=ServerKill.seed)
    given, rest = options.parse_known_args()
    ServerKill.kills, ServerKill.seed = given.kills, given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
