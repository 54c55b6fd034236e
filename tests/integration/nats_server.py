"""nats-server for tests, and a client of their own: the protocol over a socket."""
import contextlib
import json
import os
import pathlib
import shutil
import socket
import ssl
import subprocess
from collections.abc import Iterable
from typing import Any

from waiting import wait_until

from server import Server


class Client:
    """Publishes, asks, and takes what comes under one subject."""

    def __init__(self, port: int, encryption: ssl.SSLContext | None = None, **options: Any) -> None:
        self.link = socket.create_connection(("127.0.0.1", port), timeout=30)
        try:
            while (byte := self.link.recv(1)) != b"\n":  # INFO, before anything is encrypted
                assert byte, "the connection to nats-server broke"
            if encryption:
                self.link = encryption.wrap_socket(self.link, server_hostname="localhost")
            self.lines = self.link.makefile("rb")
            self.send(f"CONNECT {json.dumps({'verbose': False, 'pedantic': False, 'headers': True, 'no_responders': True} | options)}")
            self.flush()
        except (OSError, AssertionError):
            self.link.close()
            raise

    def close(self) -> None:
        self.lines.close()
        self.link.close()

    def send(self, *lines: str) -> None:
        self.link.sendall("".join(line + "\r\n" for line in lines).encode())

    def flush(self) -> None:
        """The server has everything that was sent."""
        self.send("PING")
        while (line := self.lines.readline()) != b"PONG\r\n":
            assert line, "the connection to nats-server broke"
            assert not line.startswith(b"-ERR"), line

    def subscribe(self, subject: str) -> None:
        self.send(f"SUB {subject} 1")
        self.flush()

    def next(self) -> tuple[str, dict[str, str], str]:
        """Subject, headers and payload of a message."""
        while True:
            words = self.lines.readline().decode().split()
            assert words, "the connection to nats-server broke"
            if words[0] == "PING":
                self.send("PONG")
            elif words[0] in ("MSG", "HMSG"):
                payload = self.lines.read(int(words[-1]) + 2)[:-2].decode()
                head = "" if words[0] == "MSG" else payload[:int(words[-2])]
                headers = dict(line.split(": ", 1) for line in head.split("\r\n")[1:] if line)
                return words[1], headers, payload[len(head):]

    def ask(self, subject: str, request: object) -> Any:
        self.ask_all([(subject, json.dumps(request))])
        return self.answers[0]

    def ask_all(self, requests: Iterable[tuple[str, str]]) -> None:
        """Leaves the answers, in any order, in `answers`."""
        requests = list(requests)
        inbox = f"_INBOX.{os.urandom(8).hex()}"
        self.send(f"SUB {inbox} 2")
        self.send(*(f"PUB {subject} {inbox} {len(request.encode())}\r\n{request}" for subject, request in requests))
        self.answers = [json.loads(self.next()[2]) for _ in requests]
        self.send("UNSUB 2")
        for answer in self.answers:
            assert "error" not in answer, answer


def can_sync_always(program: str) -> bool:
    """Since 2.10. Before that a killed server keeps what the system has in its memory, and only a machine without power can lose it."""
    version = subprocess.run([program, "--version"], capture_output=True, text=True, check=True, timeout=30).stdout.rsplit("v", 1)[1]
    return tuple(int(part) for part in version.split(".")[:2]) >= (2, 10)


class Nats(Server):
    """`settings` are lines of its configuration. `limits` are those of JetStream, `options` those of its clients. Streams have on the disk what was acknowledged, where the server can do that."""
    ready = "Server is ready"
    program = shutil.which("nats-server", path=os.environ["PATH"] + ":/usr/sbin")

    def __init__(self, *settings: str, has_streams: bool = True, limits: str = "", **options: Any) -> None:
        self.settings, self.has_streams, self.limits, self.options = settings, has_streams, limits, options
        super().__init__()

    def prepare(self) -> None:
        lines = [f'listen: "127.0.0.1:{self.port}"', *self.settings]
        if self.has_streams:
            lines.append(f'jetstream: {{limits: {{{self.limits}}}, store_dir: "{self.data}"{", sync_interval: always" if can_sync_always(str(self.program)) else ""}}}')
        pathlib.Path(self.home.name, "settings").write_text("\n".join(lines) + "\n")

    def command(self) -> list[str]:
        return [str(self.program), "-c", f"{self.home.name}/settings"]

    def client(self) -> "contextlib.closing[Client]":
        return contextlib.closing(Client(self.port, **self.options))

    def add_stream(self, name: str, *subjects: str, **settings: Any) -> None:
        stream = {"name": name, "subjects": subjects, "storage": "file", "retention": "limits", "num_replicas": 1, "discard": "old", "max_consumers": -1, "max_msgs": -1,
                  "max_bytes": -1, "max_age": 0}
        with self.client() as client:
            client.ask(f"$JS.API.STREAM.CREATE.{name}", stream | settings)

    def set_consumer(self, stream: str, name: str, **settings: Any) -> None:
        """Makes a durable one, or changes it."""
        consumer = {"durable_name": name, "ack_policy": "explicit", "deliver_policy": "all"} | settings
        with self.client() as client:
            client.ask(f"$JS.API.CONSUMER.DURABLE.CREATE.{stream}.{name}", {"stream_name": stream, "config": consumer})

    def state(self, stream: str) -> dict[str, Any]:
        with self.client() as client:
            return dict(client.ask(f"$JS.API.STREAM.INFO.{stream}", {})["state"])

    def wait_for_messages(self, stream: str, count: int) -> None:
        def stored() -> int:
            return int(self.state(stream)["messages"])

        wait_until(lambda: stored() >= count, f"{count} messages in {stream}", progress=stored, interval=0.05)

    def messages(self, stream: str, before: int = 0) -> list[str]:
        """Payloads of all that the stream has behind the first `before` ones."""
        count = int(self.state(stream)["messages"]) - before
        if count <= 0:
            return []
        inbox = f"_INBOX.{os.urandom(8).hex()}"
        consumer = {"deliver_subject": inbox, "deliver_policy": "by_start_sequence", "opt_start_seq": before + 1, "ack_policy": "none", "replay_policy": "instant"}
        request = json.dumps({"stream_name": stream, "config": consumer})
        with self.client() as client:
            client.subscribe(inbox)
            client.send(f"PUB $JS.API.CONSUMER.CREATE.{stream} {len(request)}\r\n{request}")
            return [client.next()[2] for _ in range(count)]
