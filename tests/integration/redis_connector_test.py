"""Programs that take events from Redis and give it rows, while they and the server are killed.

usage: redis_connector_test.py PROGRAM [--kills N] [--seed N]
"""
import argparse
import contextlib
import json
import signal
import sys
import time
from collections.abc import Callable, Iterable, Mapping

from connectors import Conformance, Run, SinkConformance, SourceConformance
from frozen import freeze
from program import Program, Row, main
from redis_server import Client, Redis
from source_backlog import SourceBacklog
from waiting import wait_until


class OnRedis(Conformance):
    connector = "redis_stream"
    refused: Mapping[str, str] = {"username": '"rules"', "password": '"wrong-secret"'}
    refusal = "WRONGPASS"

    def setUp(self) -> None:
        super().setUp()
        self.server: Redis = Redis("--user", "rules", "on", ">right-secret", "~*", "&*", "+@all")
        self.addCleanup(self.server.close)

    def declaration(self, **changes: str) -> str:
        parameters = {"url": f'"redis://127.0.0.1:{self.server.port}"'} | changes
        return f"connector C = {self.connector}({', '.join(f'{name}: {value}' for name, value in parameters.items())})"

    def check_refused_confirmation(self, test: SourceConformance, command: str, unconfirmed: Callable[[], int]) -> None:
        """The program says it, and makes up for it when it may."""
        self.server.client.ask("ACL", "SETUSER", "rules", f"-{command}")
        test.publish_numbers(0, 3)
        run = self.begin(test.rules(), username='"rules"', password='"right-secret"')
        wait_until(lambda: "NOPERM" in run.said(), "a refusal")
        self.server.client.ask("ACL", "SETUSER", "rules", f"+{command}")
        test.publish_numbers(3, 5)
        test.wait_for(run, 4)
        wait_until(lambda: unconfirmed() == 0, "all is confirmed")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual(test.ids(), list(range(5)))


class Stream(OnRedis, SourceConformance, Program):
    subscription = 'stream_key: "orders"'

    def publish(self, payloads: Iterable[str]) -> None:
        self.server.client.ask_all([("XADD", "orders", "*", "data", payload) for payload in payloads])


class StreamGroup(Stream):
    subscription = 'stream_key: "orders", group: "rules"'
    promise = "at least once"
    repeats = True

    def pending(self) -> int:
        return int(self.server.client.ask("XPENDING", "orders", "rules")[0])

    def test_entries_of_a_member_that_does_not_come_back(self) -> None:
        self.publish_numbers(0, 300)
        self.server.client.ask("XGROUP", "CREATE", "orders", "rules", "0")
        ((_, entries),) = self.server.client.ask("XREADGROUP", "GROUP", "rules", "gone", "COUNT", "250", "STREAMS", "orders", ">")
        self.server.client.ask("XDEL", "orders", entries[0][0])
        run = self.begin(self.rules().replace("group:", "claim_after: 200ms, group:"))
        wait_until(lambda: len(self.ids()) >= 299 and self.pending() == 0, "all entries")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual(sorted(self.ids()), list(range(1, 300)))
        self.assertIn("1 entries of orders were deleted before they were consumed", run.said())
        self.assertIn("that a consumer in group rules received but did not acknowledge", run.said())

    def test_a_user_who_may_not_claim(self) -> None:
        self.server.client.ask("ACL", "SETUSER", "rules", "-xautoclaim")
        run = self.begin(self.rules(), username='"rules"', password='"right-secret"')
        wait_until(lambda: "cannot claim the pending entries of other consumers in orders" in run.said(), "a warning")
        self.publish_numbers(0, 3)
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())

    def test_a_confirmation_that_is_refused(self) -> None:
        self.check_refused_confirmation(self, "xack", self.pending)


class Backlog(OnRedis, SourceBacklog, Program):
    def check_streams(self, more: str) -> None:
        self.check_backlog(lambda key, rows: self.server.client.ask_all([("XADD", key, "*", "data", json.dumps(row)) for row in rows]),
                           f'C, stream_key: "orders"{more}', f'C, stream_key: "payments"{more}',
                           f'stream Refunds = Refund.from(C, stream_key: "refunds"{more})')

    def test_streams_are_merged(self) -> None:
        self.check_streams("")

    def test_streams_of_a_group_are_merged(self) -> None:
        self.check_streams(', group: "rules"')

    def test_lists_are_merged(self) -> None:
        self.connector = "redis"
        self.check_backlog(lambda key, rows: self.server.client.ask("RPUSH", key, *map(json.dumps, rows)),
                           'C, list: "orders"', 'D, list: "payments"', self.declaration().replace("connector C", "connector D"))


class StreamOfRows(OnRedis, SinkConformance, Program):
    destination = 'stream_key: "alerts"'

    def setUp(self) -> None:
        super().setUp()
        self.taken: list[Row] = []
        self.last = "0"

    def received(self) -> list[Row]:
        for entry, fields in self.server.client.ask("XRANGE", "alerts", f"({self.last}", "+"):
            self.last = entry
            self.taken.append(json.loads(fields[1]))
        return self.taken


class List(OnRedis, SourceConformance, Program):
    connector = "redis"
    subscription = 'list: "orders"'
    promise = "at least once"
    repeats = True

    def publish(self, payloads: Iterable[str]) -> None:
        self.server.client.ask("RPUSH", "orders", *payloads)

    def test_a_confirmation_that_is_refused(self) -> None:
        self.check_refused_confirmation(self, "ltrim", lambda: len(self.server.client.ask("KEYS", "*orders*")))

    def test_a_program_without_a_state_gives_back_what_it_has_not_read(self) -> None:
        self.publish_numbers(0, 3)
        run = self.begin(self.rules(), "--durability", "none")
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([key for key in self.server.client.ask("KEYS", "*") if "orders" in key], [])


class ListOfRows(OnRedis, SinkConformance, Program):
    connector = "redis"
    destination = 'list: "alerts"'

    def received(self) -> list[Row]:
        return [json.loads(row) for row in self.server.client.ask("LRANGE", "alerts", "0", "-1")]


class AsItComes(OnRedis, Program):
    """Redis with the settings of its package: killed, it is as it was when it last saved."""

    def setUp(self) -> None:
        super().setUp()
        self.server = Redis(is_durable=False)
        self.addCleanup(self.server.close)

    def add(self, *numbers: int) -> None:
        self.server.client.ask_all([("XADD", "orders", f"{i}-1", "id", str(i)) for i in numbers])

    def read(self, subscription: str, count: int) -> Run:
        run = self.begin(f'connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C, stream_key: "orders"{subscription}) .emit(id: id) .to(Out)')
        wait_until(lambda: len(self.rows()) == count, f"{count} rows")
        return run

    def kill(self) -> None:
        self.server.process.kill()
        self.server.process.wait()
        self.server.start()

    def test_a_stream_that_is_put_back(self) -> None:
        self.add(1)
        self.server.client.ask("SAVE")
        self.add(2, 3)
        run = self.read("", 3)
        self.kill()
        wait_until(lambda: "the stream orders ends at 1-1, but was already read up to 3-1" in run.said(), "a warning")
        self.add(2)
        wait_until(lambda: [row["id"] for row in self.rows()] == [1, 2, 3, 2], "the next entry")

    def test_a_group_that_is_gone(self) -> None:
        self.add(1)
        run = self.read(', group: "rules"', 1)
        self.kill()
        wait_until(lambda: "consumer group rules of orders was missing" in run.said(), "a warning")

    def test_a_stream_that_is_trimmed_while_the_program_is_away(self) -> None:
        self.add(1)
        self.assertEqual(self.read("", 1).stop(), 0)
        self.add(2, 3)
        self.server.client.ask("XTRIM", "orders", "MAXLEN", "1")
        run = self.read("", 2)
        self.assertEqual(run.stop(), 0)
        self.assertIn("was trimmed beyond 1-1, the last entry read: any entries from there to 3-1", run.said())

    def test_a_stream_that_is_trimmed_while_its_group_gets_nowhere(self) -> None:
        self.add(1)
        run = self.read(', group: "rules"', 1)
        freeze(run.process.pid)
        time.sleep(1.1)  # shorter pauses are not looked into
        self.add(2, 3)
        self.server.client.ask("XTRIM", "orders", "MAXLEN", "0")
        run.process.send_signal(signal.SIGCONT)
        wait_until(lambda: "the stream orders was trimmed beyond" in run.said(), "a warning")

    def test_rows_that_it_has_lost(self) -> None:
        self.path("in.jsonl", '{"id": 1}\n')
        run = self.begin('connector In = file(path: "in.jsonl")\nstream Alert = Order.from(In) .emit(id: id) .to(C, stream_key: "alerts")')
        wait_until(lambda: self.server.client.ask("XLEN", "alerts") == 1, "a row")
        self.kill()
        with open(self.path("in.jsonl"), "a") as file:
            file.write('{"id": 2}\n')
        wait_until(lambda: "was restored to an older state" in run.said() and self.server.client.ask("XLEN", "alerts") == 1, "a warning, and the next row")


class Channels(OnRedis, Program):
    """Redis keeps nothing that is published, so nothing is there after a kill either."""
    connector = "redis"

    def test_events_come_and_rows_go(self) -> None:
        run = self.begin('stream Hot = Reading.from(C, channel: "plant.*") .where(value > 90) .emit(topic: _topic, value: value) .to(C, channel: "alerts")\n'
                         'connector Out = file(path: "out.jsonl")\n'
                         'stream Pump = Pump.from(C, channel: "plant.pump") .emit(value: value) .to(Out)', username='"rules"', password='"right-secret"')
        wait_until(lambda: "connected" in run.said(), run.said())
        with contextlib.closing(Client(self.server.port)) as reader:
            reader.ask("SUBSCRIBE", "alerts")
            for channel, value in (("plant.press", "91"), ("other", "99"), ("plant.pump", "92"), ("plant.press", "20"), ("plant.press", "93")):
                self.server.client.ask("PUBLISH", channel, value)
            rows = [json.loads(reader.next()[2]) for _ in range(3)]
        self.assertEqual([(row["topic"], row["value"]) for row in rows], [("plant.press", 91), ("plant.pump", 92), ("plant.press", 93)])
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([row["value"] for row in self.rows()], [92])

    def test_explain_says_that_messages_can_be_missing(self) -> None:
        said = self.explained('connector Out = file(path: "out.jsonl")\nstream S = Order.from(C, channel: "orders") .emit(id: id) .to(Out)')
        self.assertIn("at most once", said)


if __name__ == "__main__":
    options = argparse.ArgumentParser()
    options.add_argument("program")
    options.add_argument("--kills", type=int, default=1)
    options.add_argument("--seed", type=int, default=1)
    given, rest = options.parse_known_args()
    SourceConformance.kills = SourceConformance.server_kills = SinkConformance.sink_kills = SinkConformance.sink_server_kills = given.kills
    SourceConformance.seed = SinkConformance.seed = given.seed
    sys.argv[1:] = [given.program, *rest]
    main()
