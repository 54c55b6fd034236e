"""Redis for tests, and a client of their own: the protocol over a socket."""
import shutil
import socket
from collections.abc import Sequence
from typing import Any

from server import Server


class Client:
    def __init__(self, port: int) -> None:
        self.link = socket.create_connection(("127.0.0.1", port), timeout=30)
        self.answers = self.link.makefile("rb")

    def close(self) -> None:
        self.answers.close()
        self.link.close()

    def ask(self, *words: str) -> Any:
        return self.ask_all([words])[0]

    def ask_all(self, commands: Sequence[Sequence[str]]) -> list[Any]:
        """The answers to commands that are sent at once."""
        encoded = [[word.encode() for word in words] for words in commands]
        self.link.sendall(b"".join(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words) for words in encoded))
        return [self.next() for _ in commands]

    def next(self) -> Any:
        """An answer, or a message under a channel that was subscribed."""
        line = self.answers.readline()
        assert line.endswith(b"\r\n"), "the connection to Redis broke"
        kind, text = line[:1], line[1:-2].decode()
        if kind == b"-":
            raise RuntimeError(text)
        if kind == b"+":
            return text
        if kind == b":":
            return int(text)
        size = int(text)
        if size < 0:
            return None
        return self.answers.read(size + 2)[:-2].decode() if kind == b"$" else [self.next() for _ in range(size)]


class Redis(Server):
    """Everything that it has acknowledged is on its disk; without `is_durable` it saves now and then, as its package has it. `settings` are further options of its command line."""
    ready = "eady to accept connections"
    client: Client  # one that the tests share
    durable = ("--save", "", "--appendonly", "yes", "--appendfsync", "always")

    def __init__(self, *settings: str, is_durable: bool = True) -> None:
        self.settings, self.is_durable = settings, is_durable
        super().__init__()

    def prepare(self) -> None:
        pass

    def command(self) -> list[str]:
        return [str(shutil.which("redis-server")), "--port", str(self.port), "--bind", "127.0.0.1", "--dir", self.data, *(self.durable if self.is_durable else ()), *self.settings]

    def start(self) -> None:
        super().start()
        if hasattr(self, "client"):
            self.client.close()
        self.client = Client(self.port)

    def stop(self) -> None:
        self.client.close()
        super().stop()
