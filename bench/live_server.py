"""What events cost that are sent to the server: in batches, one by one, pipelined, and over a WebSocket. For bench/live.py."""
import contextlib
import ctypes
import json
import os
import pathlib
import re
import selectors
import socket
import subprocess
import time
from collections.abc import Iterator

FEW = "stream Hot = Reading .where(celsius > 98) .emit(machine: machine, celsius: celsius)\n"  # one event in a hundred
EACH = "stream All = Reading .emit(machine: machine, celsius: celsius)\n"
KEY = "bench"
MILLION, BATCH = 1_000_000, 40_000
LENGTH = re.compile(rb"Content-Length: (\d+)\r\n")
ACCEPTED = b'{"accepted": true'


def fields(number: int) -> dict[str, object]:
    return {"id": number, "machine": f"M{number % 50}", "celsius": (number % 100) - 0.5, "state": "running"}


def event(number: int) -> dict[str, object]:
    return {"event_type": "Reading", "fields": fields(number)}


def request(method: str, path: str, body: object = None) -> bytes:
    text = b"" if body is None else json.dumps(body).encode()
    content = f"Content-Type: application/json\r\nContent-Length: {len(text)}\r\n" if text else ""
    return f"{method} {path} HTTP/1.1\r\nHost: localhost\r\nx-api-key: {KEY}\r\n{content}\r\n".encode() + text


class Connection:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def receive(self) -> bytes:
        more = self.socket.recv(1 << 20)
        assert more, "the server has closed the connection"
        return more

    def call(self, asked: bytes) -> bytes:
        """The body of the answer."""
        self.socket.sendall(asked)
        head, _, body = self.receive().partition(b"\r\n\r\n")
        assert head.startswith(b"HTTP/1.1 20"), (head, body)
        length = LENGTH.search(head)
        assert length
        parts, left = [body], int(length[1]) - len(body)
        while left > 0:
            parts.append(self.receive())
            left -= len(parts[-1])
        return b"".join(parts)

    def stream(self, asked: bytes, count: int, under_way: int, answer: bytes) -> None:
        """Sends it so often, without waiting for more than has to be; `answer` stands once in what comes for each."""
        sent = answered = 0
        rest = b""
        while answered < count:
            more = min(count - sent, under_way - (sent - answered))
            self.socket.sendall(asked * more)
            sent += more
            received = rest + self.receive()
            answered += received.count(answer)
            rest = received[1 - len(answer):]


def processor_seconds(pid: int) -> float:
    clock = ctypes.c_int()
    assert ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) == 0
    return time.clock_gettime(clock.value)


class Server:
    def __init__(self, process: subprocess.Popen[str]) -> None:
        assert process.stdout is not None
        found = re.search(r"127\.0\.0\.1:(\d+)", process.stdout.readline())
        assert found
        self.port, self.pid = int(found[1]), process.pid
        self.connection = Connection(self.port)

    def deploy(self, source: str, name: str = "rules", **settings: int) -> str:
        """Its path."""
        answer = self.connection.call(request("POST", "/api/v1/pipelines", {"name": name, "source": source, **settings}))
        return f"/api/v1/pipelines/{json.loads(answer)['id']}"

    def processor_seconds(self) -> float:
        return processor_seconds(self.pid)


@contextlib.contextmanager
def server(program: str, folder: pathlib.Path, *options: str) -> Iterator[Server]:
    with (folder / "server.log").open("w") as log, subprocess.Popen(
            [program, "server", "--port", "0", "--api-key", KEY, *options], stdout=subprocess.PIPE, stderr=log, text=True) as process:
        try:
            yield Server(process)
        finally:
            process.terminate()


def from_file(program: str, folder: pathlib.Path, source: str, results: int) -> float:
    """Seconds of processor time."""
    (folder / "rules.vpl").write_text(source)
    with (folder / "results.jsonl").open("w") as out, (folder / "run.log").open("w") as log:
        process = subprocess.Popen([program, "run", "rules.vpl", "events.jsonl", "--workers", "1"], cwd=folder, stdout=out, stderr=log)
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    assert process.returncode == 0 and (folder / "results.jsonl").read_bytes().count(b"\n") == results
    return used.ru_utime + used.ru_stime


def batches(program: str, folder: pathlib.Path) -> dict[str, float]:
    """Microseconds of processor time an event, of a million in 25 requests and in a file."""
    events = [event(number) for number in range(BATCH)]
    lines = "".join(json.dumps({"event_type": "Reading", **fields(number)}) + "\n" for number in range(BATCH))
    (folder / "events.jsonl").write_text(lines * (MILLION // BATCH))
    costs = {}
    with server(program, folder) as ours:
        for name, source, results in (("few", FEW, MILLION // 100), ("each", EACH, MILLION)):
            asked = request("POST", ours.deploy(source, name) + "/events-batch", {"events": events})
            costs[f"file_{name}_us"] = from_file(program, folder, source, results)
            before = ours.processor_seconds()
            came = sum(ours.connection.call(asked).count(b'"fields"') for _ in range(MILLION // BATCH))
            costs[f"batch_{name}_us"] = ours.processor_seconds() - before
            assert came == results, came
    return costs


def one_by_one(program: str, folder: pathlib.Path, count: int = 10_000) -> dict[str, float]:
    """Microseconds of processor time a request, each answered before the next one is sent."""
    costs = {}
    with server(program, folder) as ours, server(program, folder, "--state-dir", str(folder / "one-by-one")) as kept:
        ways = {"health_us": (ours, request("GET", "/health")),
                "event_us": (ours, request("POST", ours.deploy(FEW) + "/events", event(1))),
                "kept_event_us": (kept, request("POST", kept.deploy(FEW) + "/events", event(1)))}
        for name, (asked_server, asked) in ways.items():
            calls = count // 5 if asked_server is kept else count
            before = asked_server.processor_seconds()
            for _ in range(calls):
                asked_server.connection.call(asked)
            costs[name] = (asked_server.processor_seconds() - before) / calls * 1e6
    return costs


def from_many(port: int, asked: bytes, count: int, connections: int) -> None:
    """Each connection has one request under way."""
    with selectors.DefaultSelector() as selector, contextlib.ExitStack() as stack:
        for _ in range(connections):
            each = stack.enter_context(Connection(port).socket)
            each.setblocking(False)
            selector.register(each, selectors.EVENT_READ, each)
            each.sendall(asked)
        answered = 0
        while answered < count:
            for key, _ in selector.select():
                assert ACCEPTED in key.data.recv(4096)
                answered += 1
                if answered + connections <= count:
                    key.data.sendall(asked)


def together(program: str, folder: pathlib.Path, count: int = 40_000) -> dict[str, float]:
    """Single events a second that are on the disk when they are answered."""
    with server(program, folder, "--state-dir", str(folder / "together")) as ours:
        asked = request("POST", ours.deploy(FEW) + "/events", event(1))
        begin = time.perf_counter()
        ours.connection.stream(asked, count, 256, ACCEPTED)
        middle = time.perf_counter()
        from_many(ours.port, asked, count, 32)
        return {"pipelined_per_s": count / (middle - begin), "connections_per_s": count / (time.perf_counter() - middle)}


def websocket(program: str, folder: pathlib.Path, count: int = 100_000) -> dict[str, float]:
    """Microseconds of processor time an event, with 256 under way."""
    text = json.dumps({"type": "inject_event", "event_type": "Reading", "data": fields(1)}).encode()
    assert len(text) < 126
    frame = bytes([0x81, 0x80 | len(text), 0, 0, 0, 0]) + text  # a mask of zeros leaves the text as it is
    with server(program, folder) as ours:
        ours.deploy(FEW)
        talk = Connection(ours.port)
        talk.socket.sendall(request("GET", "/ws").removesuffix(b"\r\n") + b"Connection: Upgrade\r\nUpgrade: websocket\r\n"
                            b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
        assert talk.receive().startswith(b"HTTP/1.1 101")
        before = ours.processor_seconds()
        talk.stream(frame, count, 256, b'"success": true')
        return {"websocket_us": (ours.processor_seconds() - before) / count * 1e6}
