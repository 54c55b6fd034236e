"""Pipelines that read and write binary messages through Mosquitto, and a schema registry that a test can switch off."""
import base64
import http.server
import json
import pathlib
import socket
import ssl
import struct
import subprocess
import threading
import urllib.parse
from collections.abc import Callable, Iterable
from typing import Any

from brokers import Mosquitto
from connectors import Run
from program import Program, Row
from waiting import wait_until
from written_tables import require_readers


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def framed(schema_id: int, body: bytes) -> bytes:
    return struct.pack(">BI", 0, schema_id) + body


def raw_of(letter: Row) -> bytes:
    return str(letter["raw"]).encode() if "raw" in letter else base64.b64decode(letter["raw_base64"])


def fields_of(row: Row) -> Row:
    return {name: value for name, value in row.items() if name not in ("event_type", "timestamp")}


class Pipeline(Program):
    """`Out` is a file."""
    live: Run

    def begin(self, rules: str, *options: str) -> None:
        self.path("rules.vpl", f'connector Out = file(path: "out.jsonl")\n{rules}\n')
        self.path("said", "")
        self.live = Run(self, "--state-dir", "state", *options)

    def wait(self, condition: Callable[[], bool]) -> None:
        try:
            wait_until(lambda: condition() or self.live.process.poll() is not None, "")
        finally:
            self.assertTrue(condition(), (self.live.said(), self.read("state/dead-letters.jsonl")[:3]))

    def read(self, name: str) -> list[Row]:
        path = pathlib.Path(self.path(name))
        return [json.loads(line) for line in path.read_bytes().split(b"\n")[:-1]] if path.exists() else []

    def rows(self, count: int, name: str = "out.jsonl") -> list[Row]:
        self.wait(lambda: len(self.read(name)) >= count)
        return self.read(name)

    def letters(self, count: int) -> list[Row]:
        return self.rows(count, "state/dead-letters.jsonl")


class BrokerPipeline(Pipeline):
    """`Bus` is the broker, which keeps the messages under `out/`."""

    def setUp(self) -> None:
        super().setUp()
        require_readers()
        self.broker = Mosquitto("allow_anonymous true", "max_queued_messages 0", "max_inflight_messages 0")
        self.addCleanup(self.broker.close)
        self.broker.keep_for("reader", "out/#")

    def connect(self, parameters: str, rules: str, *options: str) -> None:
        self.begin(f'connector Bus = mqtt(host: "127.0.0.1", port: {self.broker.port}, {parameters})\n{rules}', *options)
        log = pathlib.Path(self.broker.home.name, "log")
        self.wait(lambda: "connected to" in self.live.said() and log.read_text().count("Sending SUBACK") > 1)

    def publish(self, messages: Iterable[tuple[str, bytes]]) -> None:
        """With QoS 1, over one connection."""
        packets = [(0x10, b"\0\4MQTT\4\2\0\0\0\1p")]
        for topic, payload in messages:
            packets.append((0x32, struct.pack(">H", len(topic)) + topic.encode() + struct.pack(">H", len(packets)) + payload))
        with socket.create_connection(("127.0.0.1", self.broker.port), 60) as link, link.makefile("rb") as replies:
            link.sendall(b"".join(bytes([kind]) + varint(len(body)) + body for kind, body in packets))
            self.assertEqual(len(replies.read(4 * len(packets))), 4 * len(packets))

    def received(self, count: int) -> dict[str, list[bytes]]:
        done = subprocess.run(["mosquitto_sub", "-h", "127.0.0.1", "-p", str(self.broker.port), "-i", "reader", "-c", "-q", "2", "-t", "out/#",
                               "-C", str(count), "-W", "40", "-F", "%t %x"], capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(len(done.stdout.splitlines()), count, (self.live.said(), self.read("state/dead-letters.jsonl")[:3]))
        topics: dict[str, list[bytes]] = {}
        for line in done.stdout.splitlines():
            topic, _, digits = line.partition(" ")
            topics.setdefault(topic, []).append(bytes.fromhex(digits))
        return topics


class Registry:
    """The part of Confluent's API that the connectors use. Versions are equal to IDs."""

    def __init__(self, test: Program, tls: ssl.SSLContext | None = None) -> None:
        self.schemas: list[Row] = []
        self.failure = 0  # the status of every response
        self.is_frozen = False
        self.is_read_only = False
        self.authorization: str | None = None
        self.requests: list[str] = []
        registry = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", "0"))) or "{}")
                registry.requests.append(self.path)
                status = 401 if self.headers.get("Authorization") != registry.authorization else registry.failure
                status, answer = (status, {"error_code": status}) if status else registry.answer(self.path, body)
                self.send_response(status)
                self.send_header("Content-Length", str(len(json.dumps(answer))))
                self.send_header("Connection", "close")
                self.end_headers()
                self.wfile.write(json.dumps(answer).encode())

            def do_POST(self) -> None:
                self.do_GET()

            def log_message(self, *_: Any) -> None:
                pass

        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(server.server_close)
        test.addCleanup(server.shutdown)
        self.url = f'{"https" if tls else "http"}://127.0.0.1:{server.server_port}'
        self.parameter = f'schema_registry: "{self.url}"'

    def add(self, schema: object, subject: str = "in-value", **members: Any) -> int:
        number = len(self.schemas) + 1
        self.schemas.append({"id": number, "version": number, "subject": subject, "schema": schema if isinstance(schema, str) else json.dumps(schema)} | members)
        return number

    def answer(self, path: str, body: Row) -> tuple[int, Row]:
        url = urllib.parse.urlsplit(path)
        query = dict(urllib.parse.parse_qsl(url.query))
        _, kind, subject, *rest = map(urllib.parse.unquote, url.path.split("/"))
        if kind == "schemas":
            with_id = [each for each in self.schemas if str(each["id"]) == rest[-1]]
            found = [each for each in with_id if query.get("subject") in (each["subject"], each["subject"].rpartition(":")[2])]
            found += [each for each in with_id if not each["subject"].startswith(":.")]  # the default context
            return (200, found[0]) if found else (404, {"error_code": 40403})
        if rest == ["versions"] and self.is_read_only:
            return 422, {"error_code": 42205, "message": "read-only"}
        if rest == ["versions"]:
            return (409, {"error_code": 409, "message": "incompatible"}) if self.is_frozen else (200, {"id": self.add(subject=subject, **body)})
        found = [each for each in self.schemas if each["subject"] == subject and (not each.get("deleted") or query.get("deleted") == "true")
                 and (each["schema"] == body["schema"] if body else rest[-1] in ("latest", str(each["id"])))]
        return (200, found[-1]) if found else (404, {"error_code": 40403})
