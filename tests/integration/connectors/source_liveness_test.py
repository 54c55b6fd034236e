"""Sources report an unreachable server before the idle clock fires, and never a healthy one.   usage: source_liveness_test.py PROGRAM

One pipeline reads from all servers, so the timeouts of all connectors run concurrently.
"""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

import amazon
import databases
import kafka_broker
from brokers import Mosquitto
from event_feed import EventFeed
from frozen import freeze
from namespaces import OWN_NETWORK, enter_own_network
from nats_server import Nats
from program import Program, main, read_until
from redis_server import Redis
from sources import installed
from waiting import wait_until

from server import Server

DETECTION_SECONDS = 20
AnyServer = TypeVar("AnyServer", bound=Server)
Sources = dict[str, tuple[str, str]]  # by name: the connector, and further arguments of `.from`


class Pipeline:
    """Its output is read only after drain(), so large events cause backpressure."""

    def __init__(self, test: Program, sources: Sources) -> None:
        self.names = set(sources)
        rules = "".join(f"connector {name} = {connector}\nstream From{name} = {name}Event.from({name}{arguments}) .emit(id: id, name: name)\n"
                        for name, (connector, arguments) in sources.items())
        self.process = subprocess.Popen([test.program, "run", "-e", rules], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                        cwd=test.folder.name)
        test.enterContext(self.process)
        test.addCleanup(self.process.kill)
        self.ids: dict[str, list[int]] = {name: [] for name in sources}
        self.log = ""
        wait_until(self.handles_signal, "the pipeline to start")

    def handles_signal(self) -> bool:
        assert self.process.poll() is None, self.process.communicate()[1].decode()
        caught = pathlib.Path(f"/proc/{self.process.pid}/status").read_text().partition("SigCgt:")[2].split()[0]
        return bool(int(caught, 16) >> (signal.SIGUSR1 - 1) & 1)

    def states(self) -> dict[str, str]:
        """Each includes the time of its last change, which reveals even a brief one."""
        self.process.send_signal(signal.SIGUSR1)
        text = read_until(self.process.stderr, " consumed, ")
        self.log += "".join(re.findall(r"(?m)^\S.*\n", text))
        return dict(re.findall(r"(?m)^  (\w+) .* (open|\w+ since \S+)$", text))

    def wait_for(self, state: str, seconds: float = 60, excluded: Iterable[str] = ()) -> dict[str, str]:
        states: dict[str, str] = {}

        def missing() -> list[str]:
            states.update(self.states())
            return sorted(name for name in self.names.difference(excluded) if not states[name].startswith(state))

        wait_until(lambda: not missing(), lambda: f"not {state}: {missing()}\n{self.log}", seconds, interval=0.2)
        return states

    def drain(self) -> None:
        def read() -> None:
            for row in map(json.loads, self.process.stdout or ()):
                self.ids[row["event_type"].removeprefix("From")].append(row["id"])
        threading.Thread(target=read, daemon=True).start()


class Faults(Program):
    def setUp(self) -> None:
        super().setUp()
        self.servers: list[Server] = []
        self.sources: Sources = {}
        self.publishers: list[Callable[[str], object]] = []

    def add(self, server: AnyServer) -> AnyServer:
        self.addCleanup(server.close)
        self.servers.append(server)
        return server

    def add_all(self) -> None:
        if not (amazon.is_here() and Mosquitto.program and Nats.program and installed("redis", "redis-server")
                and all(map(installed, ("nats", "postgresql", "mysql")))):
            self.skipTest("a server or plugin is not installed")
        self.add_brokers()
        self.add_databases()
        self.add_web_services()

    def add_brokers(self) -> None:
        mqtt, nats, redis = self.add(Mosquitto()), self.add(Nats()), self.add(Redis())
        nats.add_stream("ORDERS", "orders")
        nats_url, redis_url = f'url: "nats://127.0.0.1:{nats.port}"', f'url: "redis://127.0.0.1:{redis.port}"'
        self.sources |= {"Mqtt": (f'mqtt(host: "127.0.0.1", port: {mqtt.port})', ', topic: "orders"'),
                         "Nats": (f"nats({nats_url})", ', topic: "orders"'),
                         "JetStream": (f"nats({nats_url})", ', topic: "orders", stream: "ORDERS"'),
                         "RedisChannel": (f"redis({redis_url})", ', channel: "channel"'),
                         "RedisList": (f"redis({redis_url})", ', list: "list"'),
                         "RedisStream": (f"redis_stream({redis_url})", ', stream_key: "stream"')}

        def publish(payload: str) -> None:
            mqtt.publish("orders", payload, "-q", "1")
            redis.client.ask_all([("PUBLISH", "channel", payload), ("RPUSH", "list", payload), ("XADD", "stream", "*", "data", payload)])
            with nats.client() as client:
                client.ask_all([("orders", payload)])
        self.publishers.append(publish)

    def add_databases(self) -> None:
        def add(name: str, database: databases.InPostgres | databases.InMaria) -> int:
            self.add(database.server)
            database.table("orders", databases.ORDERS)
            self.sources[name] = (f'database(url: "{database.address()}")', ', table: "orders"')
            self.publishers.append(lambda payload: database.insert("orders", [json.loads(payload)]))
            return database.server.port
        add("MySql", databases.InMaria())
        port = add("Postgres", databases.InPostgres())
        self.sources["Cdc"] = (f'postgres_cdc(host: "127.0.0.1", port: {port}, dbname: "postgres", user: "ann")', ', table: "orders"')

    def add_web_services(self) -> None:
        aws = amazon.Amazon()
        self.addCleanup(aws.moto.close)
        self.add(aws.server)
        self.feed = self.add(EventFeed())
        s3, kinesis = aws.client("s3"), aws.client("kinesis")
        s3.create_bucket(Bucket="orders")
        kinesis.create_stream(StreamName="orders", ShardCount=1)
        keys = ", ".join(f'{name}: "{value}"' for name, value in amazon.KEYS.items())
        self.sources |= {"S3": (f's3(url: "{aws.url}", bucket: "orders", {keys})', ""),
                         "Kinesis": (f'kinesis(url: "{aws.url}", stream: "orders", {keys})', ', begin: "start"'),
                         "WebSocket": (f'websocket(url: "ws://127.0.0.1:{self.feed.port}/")', ""),
                         "Sse": (f'http(url: "http://127.0.0.1:{self.feed.port}/")', "")}
        self.slow_listing = (f's3(url: "http://127.0.0.1:{self.feed.port}", bucket: "bucket", {keys})', "")
        self.publishers += [self.feed.publish, lambda payload: s3.put_object(Bucket="orders", Key=str(time.time_ns()), Body=payload),
                            lambda payload: kinesis.put_record(StreamName="orders", Data=payload, PartitionKey="k")]

    def publish(self, number: int) -> None:
        for publish in self.publishers:
            publish(json.dumps({"id": number, "name": "order"}))

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        with contextlib.ExitStack() as thaw:
            pids = [server.process.pid for server in self.servers]
            while pids:
                pid = pids.pop()
                thaw.callback(os.kill, pid, signal.SIGCONT)
                freeze(pid)
                # PostgreSQL has a process for each connection.
                pids += map(int, pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split())
            yield

    @contextlib.contextmanager
    def killed(self) -> Iterator[None]:
        for server in self.servers:
            server.process.kill()
            server.process.wait()
        yield
        for server in self.servers:
            server.start()

    @contextlib.contextmanager
    def cut_off(self) -> Iterator[None]:
        if os.environ.get(OWN_NETWORK) != str(os.getpid()) or not shutil.which("nft"):
            self.skipTest("needs a network namespace and nftables")
        ports = ", ".join(str(server.port) for server in self.servers)
        rules = f"type filter hook input priority 0; tcp dport {{ {ports} }} drop; tcp sport {{ {ports} }} drop;"
        subprocess.run(["nft", f"table inet cut {{ chain input {{ {rules} }}; }}"], check=True, timeout=60)
        try:
            yield
        finally:
            subprocess.run(["nft", "delete table inet cut"], check=True, timeout=60)

    def check_outage(self, fault: contextlib.AbstractContextManager[None], undetectable: Iterable[str] = (), extra_seconds: int = 0) -> None:
        running = Pipeline(self, self.sources)
        running.wait_for("connected")
        with fault:
            starting = Pipeline(self, self.sources)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                reported = tuple(pool.map(lambda each, excluded: each.wait_for("waiting", DETECTION_SECONDS, excluded), (running, starting), (undetectable, ())))
            time.sleep(extra_seconds)  # the rest of the outage, with retries
            self.assertEqual((running.states(), starting.states()), reported, running.log)
            starting.process.kill()
        running.wait_for("connected", 90)
        running.drain()
        self.publish(1)
        self.check_received(running, [1])

    def check_received(self, pipeline: Pipeline, ids: list[int]) -> None:
        with contextlib.suppress(TimeoutError):  # the comparison names the sources
            wait_until(lambda: all(ids[-1] in pipeline.ids[name] for name in self.sources), "the last event")
        wrong = {name: pipeline.ids[name] for name in self.sources if [each for each in pipeline.ids[name] if each > 0] != ids}
        self.assertEqual(wrong, {}, pipeline.log)

    def check_pauses(self, sources: Sources) -> None:
        pipeline = Pipeline(self, sources)
        before = pipeline.wait_for("connected")
        for _ in range(8):  # longer than the intervals of all pings and metadata refreshes
            with self.frozen():
                time.sleep(3)
            time.sleep(1.5)
        pipeline.drain()
        self.publish(1)
        self.check_received(pipeline, [1])
        self.assertEqual(pipeline.states(), before, pipeline.log)


class Frozen(Faults):
    def test_frozen_servers_are_reported(self) -> None:
        self.add_all()
        # SSE has no ping, and the kernel of a frozen server still acknowledges keepalive probes.
        self.check_outage(self.frozen(), undetectable=["Sse"])


class LongWaits(Faults):
    def setUp(self) -> None:
        super().setUp()
        self.add_all()

    def test_killed_servers_are_reported(self) -> None:
        self.check_outage(self.killed())

    def test_dropped_packets_are_reported(self) -> None:
        self.check_outage(self.cut_off(), extra_seconds=15)

    def test_idle_servers_with_short_pauses_stay_connected(self) -> None:
        self.check_pauses(self.sources)

    def test_a_long_listing_is_no_outage(self) -> None:
        pipeline = Pipeline(self, {"S3": self.slow_listing})
        pipeline.wait_for("connected")
        self.assertNotIn("no response", pipeline.log)

    def test_backpressure_is_no_outage(self) -> None:
        pipeline = Pipeline(self, self.sources)
        before = pipeline.wait_for("connected")
        for _ in range(1000):  # more than the pipeline buffers
            self.feed.publish(json.dumps({"id": 0, "name": "x" * 2**17}))
        ids = list(range(1, 9))
        for number in ids:  # for longer than the WebSocket heartbeat and PostgreSQL's wal_sender_timeout
            self.publish(number)
            time.sleep(10)
        pipeline.drain()
        self.check_received(pipeline, ids)
        self.assertEqual([pipeline.ids[name].count(0) for name in ("WebSocket", "Sse")], [1000, 1000])
        self.assertEqual(pipeline.states(), before, pipeline.log)


class Kafka(Faults):
    def setUp(self) -> None:
        super().setUp()
        if not kafka_broker.IS_HERE or not installed("kafka"):
            self.skipTest(kafka_broker.MISSING)
        port = self.add(kafka_broker.KafkaBroker()).port
        kafka_broker.KafkaClient(port).make_topic("orders", 2)
        self.sources["Kafka"] = (f'kafka(brokers: "127.0.0.1:{port}")', ', topic: "orders"')
        self.publishers.append(lambda payload: kafka_broker.KafkaClient(port).publish("orders", [payload]))

    def test_a_frozen_broker_is_reported(self) -> None:
        self.check_outage(self.frozen(), extra_seconds=10)

    def test_a_killed_broker_is_reported(self) -> None:
        self.check_outage(self.killed())

    def test_dropped_packets_are_reported(self) -> None:
        self.check_outage(self.cut_off())

    def test_an_idle_broker_with_short_pauses_stays_connected(self) -> None:
        self.check_pauses(self.sources)


if __name__ == "__main__":
    enter_own_network()
    main()
