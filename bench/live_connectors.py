"""Live connectors beside what they are compared with: the two take turns in one run, and the best of each counts.

Each function starts the brokers that it needs on 127.0.0.1, keeps its files in `folder`, and checks that every result
has come. Processor time is that of the receiving process with all its threads, from its start to its end."""
import contextlib
import dataclasses
import os
import pathlib
import shutil
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests" / "integration"))
from brokers import Mosquitto  # type: ignore[import-not-found, unused-ignore]
from kafka_broker import KafkaBroker, KafkaClient  # type: ignore[import-not-found, unused-ignore]

MQTT_EVENTS = 100_000
KAFKA_EVENTS, KAFKA_PARTITIONS = 1_000_000, 4
FILE_EVENTS = 2_000_000
PATIENCE_S = 120  # with one run


@dataclasses.dataclass
class Cost:
    """Seconds of one run."""
    elapsed: float = 0
    processor: float = 0


def reading(number: int) -> str:
    return f'{{"id": {number}, "machine": "M{number % 100}", "celsius": {number % 90}.5, "state": "running"}}'


def counting_rules(connector: str, count: int) -> str:
    return (f"connector Input = {connector}\n"
            f"stream All = Reading.from(Input) .window({count}) .aggregate(n: count()) .emit(n: n)\n")


class Receiver:
    """A process that is measured. What it prints goes to files of the folder."""

    def __init__(self, command: list[str], folder: pathlib.Path) -> None:
        self.output, self.log = folder / "receiver.out", folder / "receiver.log"
        self.cost = Cost()
        self.begin = time.perf_counter()
        with self.output.open("wb") as output, self.log.open("wb") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=log)

    def wait_until(self, is_done: Callable[[], bool], interval: float = 0.002) -> None:
        while not is_done():
            # Without taking its status, which stop() needs.
            has_ended = os.waitid(os.P_PID, self.process.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is not None
            assert is_done() if has_ended else time.perf_counter() < self.begin + PATIENCE_S, self.log.read_text()
            time.sleep(interval)
        self.cost.elapsed = time.perf_counter() - self.begin

    def wait_for_count(self, count: int) -> None:
        """Of counting_rules()."""
        self.wait_until(lambda: self.output.stat().st_size > 0)
        assert f'"n": {count}}}' in self.output.read_text(), self.output.read_text()

    def stop(self) -> None:
        os.kill(self.process.pid, signal.SIGKILL)
        _, status, used = os.wait4(self.process.pid, 0)
        self.process.returncode = os.waitstatus_to_exitcode(status)
        self.process.communicate()
        self.cost.processor = used.ru_utime + used.ru_stime


@contextlib.contextmanager
def running(command: list[str], folder: pathlib.Path) -> Iterator[Receiver]:
    receiver = Receiver(command, folder)
    try:
        yield receiver
    finally:
        receiver.stop()


def run_command(program: str, folder: pathlib.Path, rules: str, durability: str | None = None) -> list[str]:
    """With a durability the program has a state, which is new."""
    (folder / "rules.vpl").write_text(rules)
    shutil.rmtree(folder / "state", ignore_errors=True)
    state = [] if durability is None else ["--state-dir", str(folder / "state"), "--durability", durability]
    return [program, "run", str(folder / "rules.vpl"), *state]


def mqtt_packet(first_byte: int, body: bytes) -> bytes:
    assert len(body) < 128, "its length would take two bytes"
    return bytes([first_byte, len(body)]) + body


class MqttLoad:
    """Readings that are published as fast as the broker takes them: the packets are made beforehand."""

    def __init__(self, broker: Mosquitto, folder: pathlib.Path, qos: int) -> None:
        self.broker, self.folder, self.qos = broker, folder, qos
        identifiers = [struct.pack(">H", i % 65_535 + 1) if qos else b"" for i in range(MQTT_EVENTS)]
        self.packets = b"".join(mqtt_packet(0x30 | qos << 1, b"\0\4load" + identifier + reading(i).encode())
                                for i, identifier in enumerate(identifiers))

    def subscriptions(self) -> int:
        return pathlib.Path(self.broker.home.name, "log").read_text().count(f" {self.qos} load\n")

    @contextlib.contextmanager
    def sent_to(self, command: list[str]) -> Iterator[Receiver]:
        before = self.subscriptions()
        with running(command, self.folder) as receiver, socket.create_connection(("127.0.0.1", self.broker.port)) as link:
            receiver.wait_until(lambda: self.subscriptions() > before)
            link.settimeout(PATIENCE_S)
            link.sendall(mqtt_packet(0x10, b"\0\4MQTT\4\2\0\0\0\4load"))
            sender = threading.Thread(target=link.sendall, args=(self.packets,))
            sender.start()
            # CONNACK and each PUBACK have four bytes.
            missing = 4 * (1 + self.qos * MQTT_EVENTS)
            while missing > 0:
                answers = link.recv(missing)
                assert answers, "the broker has closed the connection"
                missing -= len(answers)
                time.sleep(0.01)
            sender.join()
            yield receiver

    def ours(self, program: str) -> Cost:
        connector = f'mqtt(host: "127.0.0.1", port: {self.broker.port}, client_id: "ours", topic: "load", qos: {self.qos})'
        command = run_command(program, self.folder, counting_rules(connector, MQTT_EVENTS), "sync" if self.qos else None)
        with self.sent_to(command) as receiver:
            receiver.wait_for_count(MQTT_EVENTS)
        # Ends the session, which would go on collecting messages.
        subprocess.run([*self.mosquitto_sub(), "-i", "ours", "-t", "nothing", "-E"], check=True, timeout=PATIENCE_S)
        return receiver.cost

    def theirs(self) -> Cost:
        size = sum(len(reading(i)) + 1 for i in range(MQTT_EVENTS))
        with self.sent_to([*self.mosquitto_sub(), "-t", "load", "-C", str(MQTT_EVENTS)]) as receiver:
            receiver.wait_until(lambda: receiver.output.stat().st_size == size)
        return receiver.cost

    def mosquitto_sub(self) -> list[str]:
        return ["mosquitto_sub", "-h", "127.0.0.1", "-p", str(self.broker.port), "-q", str(self.qos)]


def mqtt(program: str, folder: pathlib.Path) -> dict[str, float]:
    """Microseconds of processor time for an event from mosquitto: with QoS 0 and no state, with QoS 1 and
    `--durability sync`, and of `mosquitto_sub`, which only prints them."""
    broker = Mosquitto("allow_anonymous true", "max_queued_messages 0", "persistence false", "log_type error",
                       "log_type notice", "log_type subscribe")
    try:
        qos0, qos1 = MqttLoad(broker, folder, 0), MqttLoad(broker, folder, 1)
        costs = {"qos0_us": qos0.ours(program), "mosquitto_sub_qos0_us": qos0.theirs(),
                 "qos1_sync_us": qos1.ours(program), "mosquitto_sub_qos1_us": qos1.theirs()}
    finally:
        broker.close()
    return {name: cost.processor / MQTT_EVENTS * 1e6 for name, cost in costs.items()}


class KafkaLoad:
    """Readings that the broker has stored, of which nine in ten go on to a new topic."""

    def __init__(self, port: int, folder: pathlib.Path) -> None:
        self.client, self.address, self.folder = KafkaClient(port), f"127.0.0.1:{port}", folder
        self.runs = 0
        self.results = sum(i % 90 >= 9 for i in range(KAFKA_EVENTS))

    def store(self) -> None:
        self.client.make_topic("load", KAFKA_PARTITIONS)
        at_once = 50_000  # fewer than the producer's queue takes
        for first in range(0, KAFKA_EVENTS, at_once):
            for i in range(first, min(first + at_once, KAFKA_EVENTS)):
                self.client.producer.produce("load", reading(i), f"M{i % 100}", i % KAFKA_PARTITIONS)
            assert self.client.producer.flush(PATIENCE_S) == 0

    def stored_in(self, topic: str) -> int:
        """-1: the topic is so new that it has no leader yet."""
        from confluent_kafka import KafkaException, TopicPartition  # type: ignore[import-not-found, unused-ignore]
        from confluent_kafka.admin import OffsetSpec  # type: ignore[import-not-found, unused-ignore]
        (end,) = self.client.admin.list_offsets({TopicPartition(topic, 0): OffsetSpec.latest()}).values()
        try:
            return int(end.result(PATIENCE_S).offset)
        except KafkaException:
            return -1

    def passed_on_by(self, command_for: Callable[[str], list[str]]) -> Cost:
        self.runs += 1
        topic = f"warm-{self.runs}"
        self.client.make_topic(topic)
        end = time.perf_counter() + PATIENCE_S
        while self.stored_in(topic) < 0:
            assert time.perf_counter() < end, f"{topic} gets no leader"
            time.sleep(0.05)
        with running(command_for(topic), self.folder) as receiver:
            receiver.wait_until(lambda: self.stored_in(topic) >= self.results, interval=0.02)
        assert self.stored_in(topic) == self.results
        return receiver.cost

    def ours(self, program: str) -> Cost:
        def command_for(topic: str) -> list[str]:
            # A group that has read everything would get nothing more.
            rules = (f'connector Log = kafka(brokers: "{self.address}")\n'
                     f'stream Warm = Reading.from(Log, topic: "load", auto_offset_reset: "earliest", group_id: "{topic}")\n'
                     f'    .where(celsius > 9) .emit(id: id, machine: machine, celsius: celsius) .to(Log, topic: "{topic}")\n')
            return [*run_command(program, self.folder, rules), "--quiet"]
        return self.passed_on_by(command_for)

    def theirs(self, bare: str) -> Cost:
        return self.passed_on_by(lambda topic: [bare, self.address, "load", topic])


def kafka(program: str, bare: str, folder: pathlib.Path) -> dict[str, float]:
    """Events per second and microseconds of processor time for each, from Kafka through a filter to Kafka, until the
    broker has the last result. `bare` is the program of bench/kafka_loop.cpp."""
    broker = KafkaBroker()
    try:
        load = KafkaLoad(broker.port, folder)
        load.store()
        load.theirs(bare)  # warms the broker up
        costs = {"bare": load.theirs(bare), "ours": load.ours(program)}
    finally:
        broker.close()
    return ({f"{name}_per_s": KAFKA_EVENTS / cost.elapsed for name, cost in costs.items()} |
            {f"{name}_us": cost.processor / KAFKA_EVENTS * 1e6 for name, cost in costs.items()})


def write_readings(path: pathlib.Path) -> None:
    with path.open("w", encoding="utf-8") as file:
        for i in range(FILE_EVENTS):
            file.write(f'{{"type": "Reading", "timestamp": {1772000000000 + i}, "machine": "M{i % 100}", '
                       f'"celsius": {i % 90}.5, "state": "running"}}\n')
        file.flush()
        os.fsync(file.fileno())  # else the disk would be busy with it while the journal is measured


def follow(program: str, path: pathlib.Path, durability: str) -> Cost:
    rules = counting_rules(f'file(path: "{path}")', FILE_EVENTS)
    with running(run_command(program, path.parent, rules, durability), path.parent) as receiver:
        receiver.wait_for_count(FILE_EVENTS)
    return receiver.cost


def followed_file(program: str, folder: pathlib.Path) -> dict[str, float]:
    """Events per second of a followed file that has its lines already: `--durability none` and `sync`."""
    path = folder / "readings.jsonl"
    write_readings(path)
    costs = {durability: follow(program, path, durability) for durability in ("none", "sync")}
    path.unlink()
    return {f"{name}_per_s": FILE_EVENTS / cost.elapsed for name, cost in costs.items()}
