"""Programs that take events from NATS and give it rows, while they and the server are killed.

usage: nats_connector_test.py PROGRAM [--kills N] [--seed N]
"""
import argparse
import json
import os
import signal
import ssl
import subprocess
import sys
from collections.abc import Iterable, Mapping

import backlog
from connectors import Conformance, SinkConformance, SourceConformance
from frozen import freeze
from nats_keys import Key, credentials
from nats_nonces import nonce_server
from nats_server import Nats
from program import Program, Row, main
from source_backlog import SourceBacklog
from waiting import wait_until

from server import free_port

USERS = ("authorization: {users: [{user: open, password: open}, {user: rules, password: right-secret}]}", "no_auth_user: open")


def certificate_in(folder: str) -> tuple[str, str]:
    """One that trusts itself, for this machine; with its key."""
    certificate, key = f"{folder}/certificate.pem", f"{folder}/key.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", "/CN=test", "-addext",
                    "subjectAltName=IP:127.0.0.1,DNS:localhost", "-keyout", key, "-out", certificate], check=True, capture_output=True, timeout=60)
    for path in (certificate, key):
        os.chmod(path, 0o644)  # the server may be somebody else
    os.chmod(folder, 0o755)
    return certificate, key


class OnNats(Conformance):
    refused: Mapping[str, str] = {"username": '"rules"', "password": '"wrong-secret"'}
    refusal = "Authorization Violation"

    def setUp(self) -> None:
        super().setUp()
        self.server: Nats = Nats(*USERS)
        self.addCleanup(lambda: self.server.close())  # the last one
        self.server.add_stream("ORDERS", "orders")
        self.server.add_stream("ALERTS", "alerts")

    def declaration(self, **changes: str) -> str:
        parameters = {"url": f'"nats://127.0.0.1:{self.server.port}"'} | changes
        return f"connector C = nats({', '.join(f'{name}: {value}' for name, value in parameters.items())})"


class Stream(OnNats, SourceConformance, Program):
    subscription = 'topic: "orders", stream: "ORDERS"'

    def publish(self, payloads: Iterable[str]) -> None:
        with self.server.client() as client:
            client.ask_all([("orders", payload) for payload in payloads])

    def test_a_server_with_limits(self) -> None:
        self.server.close()
        self.server = Nats(limits="max_request_batch: 50, max_ack_pending: 200")
        self.server.add_stream("ORDERS", "orders")
        self.publish_numbers(0, 500)
        run = self.begin(self.rules())
        self.wait_for(run, 499)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(500, run.said())

    def test_an_encrypted_connection(self) -> None:
        """The client library encrypts only where the server insists on it."""
        certificate, key = certificate_in(self.folder.name)
        trusted = ssl.create_default_context(cafile=certificate)
        trusted.load_cert_chain(certificate, key)
        self.server.close()
        self.server = Nats(f'tls: {{cert_file: "{certificate}", key_file: "{key}", ca_file: "{certificate}", verify: true}}', encryption=trusted)
        self.server.add_stream("ORDERS", "orders")
        run = self.begin(self.rules(), ca_file='"certificate.pem"')
        wait_until(lambda: "certificate_file" in run.said(), "a server that wants a certificate")
        run.kill()
        run = self.begin(self.rules(), ca_file='"certificate.pem"', certificate_file='"certificate.pem"', key_file='"key.pem"')
        self.wait_until_reading(run)
        self.publish_numbers(0, 3)
        self.wait_for(run, 2)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(3, run.said())


class ShortStream(OnNats, Program):
    def test_limits_that_overtake_a_running_program(self) -> None:
        self.server.add_stream("SHORT", "short", max_msgs=10)
        run = self.begin('connector Out = file(path: "out.jsonl")\nstream Seen = Order.from(C, topic: "short", stream: "SHORT") .emit(id: id) .to(Out)')
        with self.server.client() as client:
            client.ask("short", {"id": 0})
            wait_until(lambda: len(self.rows()) == 1, "a row")
            freeze(run.process.pid)
            client.ask_all([("short", json.dumps({"id": i})) for i in range(1, 3000)])  # more than it has asked for
            run.process.send_signal(signal.SIGCONT)
        wait_until(lambda: self.rows()[-1]["id"] == 2999, "the last row")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertIn("the retention limits of stream SHORT removed the messages between", run.said())


class DurableConsumer(Stream):
    subscription = 'topic: "orders", stream: "ORDERS", durable: "rules"'
    promise = "at least once"
    repeats = True

    def test_limits_of_the_consumer_that_change(self) -> None:
        self.server.set_consumer("ORDERS", "rules", max_batch=20, max_expires=200_000_000)
        self.publish_numbers(0, 100)
        run = self.begin(self.rules())
        self.wait_for(run, 99)
        self.server.set_consumer("ORDERS", "rules", max_batch=5, max_expires=200_000_000)
        self.publish_numbers(100, 200)
        self.wait_for(run, 199)
        self.assertEqual(run.stop(), 0, run.said())
        self.check_all(200, run.said())
        self.assertIn("with 409 Exceeded MaxRequestBatch of 5; retrying", run.said())

    def test_a_consumer_that_cannot_be_asked(self) -> None:
        self.server.set_consumer("ORDERS", "rules", deliver_subject="pushed")
        run = self.begin(self.rules())
        wait_until(lambda: "the consumer rules is push-based" in run.said(), "a refusal")

    def test_a_work_queue_needs_one(self) -> None:
        self.server.add_stream("JOBS", "jobs", retention="workqueue")
        run = self.begin('stream Seen = Job.from(C, stream: "JOBS") .emit(id: id)')
        wait_until(lambda: "set `durable` to a consumer name" in run.said(), "a refusal")


class Backlog(OnNats, SourceBacklog, Program):
    def check(self, orders: str, payments: str) -> None:
        def publish(name: str, rows: list[Row]) -> None:
            with self.server.client() as client:
                client.ask_all([(f"shop.{name}", json.dumps(row)) for row in rows])

        self.server.add_stream("SHOP", "shop.*")
        self.check_backlog(publish, f'C, stream: "SHOP", topic: "shop.orders"{orders}', f'C, stream: "SHOP", topic: "shop.payments"{payments}',
                           'stream Refunds = Refund.from(C, stream: "SHOP", topic: "shop.refunds")')

    def test_subjects_are_merged(self) -> None:
        self.check("", "")

    def test_equal_times_keep_the_order_of_the_stream(self):
        events, expected = backlog.shop(3000)
        ordered_at = {each["id"]: each["timestamp"] for each in events if each["event_type"] == "Order"}
        events = sorted((each | {"timestamp": ordered_at[each["id"]]} for each in events), key=backlog.timestamp_of)
        self.server.add_stream("SHOP", "shop.*")
        with self.server.client() as client:
            client.ask_all([(f"shop.{each['event_type']}", json.dumps(each)) for each in events])
        self.check_results(self.begin_shop('C, stream: "SHOP", topic: "shop.Order"', 'C, stream: "SHOP", topic: "shop.Payment"'), expected)

    def test_durable_consumers_are_merged(self) -> None:
        self.check(', durable: "orders"', ', durable: "payments"')


class StreamOfRows(OnNats, SinkConformance, Program):
    destination = 'topic: "alerts", stream: "ALERTS"'
    sink_promise = "at least once"  # none comes twice within the duplicate window, which is two minutes

    def setUp(self) -> None:
        super().setUp()
        self.taken: list[Row] = []

    def received(self) -> list[Row]:
        self.taken += [json.loads(payload) for payload in self.server.messages("ALERTS", len(self.taken))]
        return self.taken


class Subjects(OnNats, Program):
    """NATS keeps nothing that is published, so nothing is there after a kill either."""

    def test_events_come_and_rows_go(self) -> None:
        run = self.begin('stream Hot = Reading.from(C, topic: "plant.*.temp") .where(value > 90) .emit(topic: _topic, value: value, trace: _headers) .to(C, topic: "alerts.hot")\n'
                         'connector Out = file(path: "out.jsonl")\n'
                         'stream Pump = Pump.from(C, topic: "plant.pump.>") .emit(value: value) .to(Out)', username='"rules"', password='"right-secret"')
        wait_until(lambda: "connected" in run.said(), run.said())
        with self.server.client() as client:
            client.subscribe("alerts.>")
            for subject, value in (("plant.press.temp", "91"), ("plant.press", "99"), ("plant.pump.temp", "92"), ("plant.press.temp", "20")):
                client.send(f"PUB {subject} {len(value)}\r\n{value}")
            client.send("HPUB plant.press.temp 24 26\r\nNATS/1.0\r\nTrace: a\"b\r\n\r\n93")
            rows = [json.loads(client.next()[2]) for _ in range(3)]
        self.assertEqual([(row["topic"], row["value"]) for row in rows], [("plant.press.temp", 91), ("plant.pump.temp", 92), ("plant.press.temp", 93)])
        self.assertEqual(rows[2]["trace"], {"Trace": 'a"b'})
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([row["value"] for row in self.rows()], [92])

    def test_a_group_shares_the_messages(self) -> None:
        rules = 'connector Out = file(path: "out.jsonl")\nstream S = Order.from(C, topic: "jobs", queue_group: "g") .emit(id: id) .to(Out)'
        runs = [self.begin(rules, "--durability", "none") for _ in range(2)]
        wait_until(lambda: runs[0].said().count("connected") == 2, "both are connected")
        with self.server.client() as client:
            client.send(*(f"PUB jobs 1\r\n{i}" for i in range(10)))
            client.flush()
        wait_until(lambda: len(self.rows()) >= 10, "all are there")
        self.assertEqual([run.stop() for run in runs], [0, 0])
        self.assertEqual(len(self.rows()), 10)

    def test_explain_says_that_messages_can_be_missing(self) -> None:
        said = self.explained('connector Out = file(path: "out.jsonl")\nstream S = Order.from(C, topic: "orders") .emit(id: id) .to(Out)')
        self.assertIn("at most once", said)


class SignIn(Conformance, Program):
    """`connector test` signs in as a program would."""

    def tried(self, server: Nats, parameters: str, code: int = 0) -> str:
        rules = self.path("rules.vpl", f'connector C = nats(url: "nats://127.0.0.1:{server.port}"{parameters})\nstream S = Order.from(C) .emit(id: id)\n')
        return self.run_program("connector", "test", rules, code=code).stdout

    def test_by_token_key_or_credentials(self) -> None:
        key, other = Key("U", self.folder.name), Key("U", self.folder.name)
        settings, content = credentials(self.folder.name)
        self.path("user.seed", f"# of the rules\n{key.seed}\n")
        self.path("other.seed", other.seed)
        self.path("user.creds", content)
        self.path("empty", "")
        for lines, right, wrong in ((['authorization: {token: "right-secret"}'], 'token: "right-secret"', 'token: "wrong-secret"'),
                                    ([f"authorization: {{users: [{{nkey: {key.public}}}]}}"], 'nkey_file: "user.seed"', 'nkey_file: "other.seed"'),
                                    (settings, 'credentials: "user.creds"', 'credentials: "empty"')):
            server = Nats(*lines, has_streams=False)
            self.addCleanup(server.close)
            with self.subTest(right):
                self.assertIn("connected to 127.0.0.1", self.tried(server, f", {right}"))
                for parameters in ("", f", {wrong}"):
                    said = self.tried(server, parameters, code=1)
                    self.assertIn("failed: ", said)
                    self.assertNotIn("wrong-secret", said)

    def test_a_signature_that_begins_with_a_zero_byte(self) -> None:
        key = Key("U", self.folder.name)
        self.path("user.seed", key.seed)
        self.path("user.creds", credentials(self.folder.name, key)[1])
        for parameter in ('nkey_file: "user.seed"', 'credentials: "user.creds"'):
            with self.subTest(parameter), nonce_server(key.file) as port:
                rules = self.path("rules.vpl", f'connector C = nats(url: "nats://127.0.0.1:{port}", {parameter})\nstream S = Order.from(C) .emit(id: id)\n')
                self.assertIn("connected to 127.0.0.1", self.run_program("connector", "test", rules).stdout)

    def test_the_next_server_is_taken(self) -> None:
        server = Nats()
        self.addCleanup(server.close)
        servers = f', servers: ["nats://127.0.0.1:{free_port()}", "nats://127.0.0.1:{server.port}"]'
        self.assertIn(f"connected to 127.0.0.1:{server.port}", self.tried(server, servers))

    def test_a_stream_that_is_not_there(self) -> None:
        server = Nats()
        self.addCleanup(server.close)
        self.assertIn("stream ORDERS is not accessible", self.tried(server, ', stream: "ORDERS"', code=1))
        server.add_stream("ORDERS", "orders")
        self.assertIn("ORDERS has 0 messages", self.tried(server, ', stream: "ORDERS"'))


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
