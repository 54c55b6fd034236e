"""One MATCH_RECOGNIZE query returns the rows of the reference matcher on CSV, on a pandas frame, and on a Kafka backlog with a kill."""
import contextlib
import json
import pathlib
import random
import signal
import subprocess
import unittest

import pandas as pd
import row_patterns as rp
import varpulis
from kafka_broker import IS_HERE, MISSING, KafkaBroker, KafkaClient
from program import Program, main, terminate
from random_row_patterns import FIRST_SECOND
from row_pattern_runs import answer_rows, csv_text, difference, record
from waiting import wait_until

PARTITIONS, EVENTS = 6, 60_000
KEYS = [None, *(f"tank {i}" for i in range(20))]
WRAPPER = """connector Levels = kafka(brokers: "127.0.0.1:{port}", topic: "t", group_id: "t", auto_offset_reset: "earliest")
connector Out = file(path: "rows.jsonl")
stream t = Level.from(Levels)
import "dips.sql"
stream Written = dips .to(Out)
"""


def make_query():
    """Repeated dips. Each match number depends on all earlier rows of its key."""
    x, n = rp.column(None, "x"), rp.column(None, "n")
    before = rp.navigation(None, x, direction="PREV")
    dip = rp.sequence(*(rp.repetition(rp.variable(name), "+") for name in "DU"))
    return rp.Query(rp.sequence(rp.variable("S"), rp.repetition(dip, "{1,2}")), partition_by=("k",), skip="TO LAST U", within=120,
                    define={"D": rp.binary(x, "<", before), "U": rp.binary(x, ">", before)},
                    measures={"number": rp.MATCH_NUMBER, "ids": rp.aggregate("ARRAY_AGG", None, n), "bottom": rp.aggregate("MIN", "D", rp.column("D", "x"))})


def make_table():
    """One row per second. It ends with nulls, which complete every match, because a topic has no end."""
    chance = random.Random(1)
    return [{"ts": FIRST_SECOND + n, "n": n, "k": chance.choice(KEYS), "x": chance.choice([None, *range(30)]) if n < EVENTS - 1000 else None}
            for n in range(EVENTS)]


class Sources(Program):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.query, cls.table = make_query(), make_table()
        cls.sql, cls.wanted = f"CREATE VIEW dips AS {cls.query.sql()};", cls.query.answer(cls.table).rows
        # One partition after the other: every key is in all of them.
        cls.table.sort(key=lambda row: row["n"] % PARTITIONS)

    def check(self, lines, log=""):
        self.assertGreater(len(self.wanted), EVENTS / 10)
        self.assertFalse(difference(answer_rows(self.query, map(json.loads, lines)), self.wanted), log)

    def test_csv(self):
        done = self.run_program("run", self.path("dips.sql", self.sql), self.path("t.csv", csv_text(self.table)))
        self.check(done.stdout.splitlines(), done.stderr)

    def test_pandas(self):
        frame = pd.DataFrame(self.table).astype({"x": "Int64"})
        frame["ts"] = pd.to_datetime(frame["ts"], unit="s")
        self.check(varpulis.run(self.sql, {"t": frame}).to_json().splitlines())

    def publish(self):
        broker = KafkaBroker()
        self.addCleanup(broker.close)
        client = KafkaClient(broker.port)
        client.make_topic("t", PARTITIONS)
        for row in self.table:
            client.producer.produce("t", json.dumps(record(row)), partition=row["n"] % PARTITIONS)
        self.assertEqual(client.producer.flush(120), 0)
        return broker.port

    def begin(self):
        with open(self.path("log"), "a") as log:
            process = subprocess.Popen([self.program, "run", "-q", "main.vpl", "--state-dir", "state", "--checkpoint-interval", "10ms", "--batch-size", "16"],
                                       stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=log, cwd=self.folder.name)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def lines(self, name="rows.jsonl"):
        path = pathlib.Path(self.path(name))
        return path.read_text().splitlines() if path.exists() else []

    @unittest.skipUnless(IS_HERE, MISSING)
    def test_kafka_with_a_kill_during_the_backlog(self):
        self.path("dips.sql", self.sql)
        self.path("main.vpl", WRAPPER.format(port=self.publish()))
        first = self.begin()
        wait_until(lambda: self.lines() or first.poll() is not None, "the first row")
        first.kill()
        self.assertEqual(first.wait(), -signal.SIGKILL, self.lines("log"))
        self.assertLess(len(self.lines()), len(self.wanted), "the backlog ended before the kill")
        second = self.begin()
        with contextlib.suppress(TimeoutError):  # the comparison shows what is missing
            wait_until(lambda: len(self.lines()) >= len(self.wanted) or second.poll() is not None, "all rows", 60)
        terminate(second)
        self.assertEqual(second.wait(60), 0, self.lines("log"))
        self.check(self.lines(), self.lines("log"))


if __name__ == "__main__":
    main()
