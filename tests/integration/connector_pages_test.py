"""The programs of docs/reference/connectors do what their pages say, with real servers on other ports.   usage: connector_pages_test.py PROGRAM"""
import importlib.util
import json
import os
import pathlib
import queue
import re
import socket
import subprocess
import unittest.mock
import urllib.request
from collections.abc import Callable

import amazon
import kafka_broker
from brokers import Mosquitto
from bulk_server import BulkServer
from database_servers import PostgreSql
from databases import InFile, Postgres
from kafka_broker import KafkaBroker, KafkaClient, KafkaReader
from nats_server import Nats
from notify_test import MailServer
from program import Live, Program, main
from receiver import Receiver
from redis_server import Redis
from sources import ROOT, installed
from waiting import wait_until
from websocket_connector_test import TEXT, Peer, WebSocketServer

from server import free_port

FOLDER = ROOT / "docs" / "reference" / "connectors"
PROGRAM = re.compile(r"^```vpl\n(.*?)^```$", re.DOTALL | re.MULTILINE)
ORDERS = [json.dumps({"id": 1, "total": 20}), json.dumps({"id": 2, "total": 2000})]


class Page(Program):
    """Each test feeds the program of one page two orders, of which the second is large."""

    def write(self, page: str, **other: str) -> None:
        """The program, with other addresses in the place of those for the reader's machine."""
        rules = PROGRAM.findall((FOLDER / f"{page}.md").read_text())[0]
        for name, value in other.items():
            address = {"at": "localhost:", "host": 'host: "localhost"'}.get(name, name)
            rules, count = re.subn(re.escape(address) + (r"\d+" if name == "at" else ""), value, rules)
            self.assertEqual(count, 1, (name, rules))
        self.path("rules.vpl", rules)

    def begin(self, page: str, part: str = "", **other: str) -> Live:
        """Starts the program, which goes on."""
        if part and not installed(part):
            self.skipTest(f"varpulis_{part}.so is not built")
        self.write(page, **other)
        with open(self.path("said"), "w") as said:
            process = subprocess.Popen([self.program, "run", "rules.vpl", "--state-dir", "state"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=said, encoding="utf-8",
                                       cwd=self.folder.name)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return Live(process)

    def wait_until_connected(self) -> None:
        wait_until(lambda: "connected to" in self.said(), "connected")

    def said(self) -> str:
        return pathlib.Path(self.path("said")).read_text()

    def check(self, program: Live, results: Callable[[], list[str]]) -> None:
        """One result is printed, and one is on the other side."""
        row = program.output.readline()
        self.assertTrue(row, self.said())
        self.assertEqual(json.loads(row)["id"], 2)
        wait_until(lambda: bool(results()), f"a result: {self.said()}")
        self.assertEqual([json.loads(text)["id"] for text in results()], [2])

    def tell(self, page: str, **other: str) -> str:
        """What is printed by a program that reads the orders from a file."""
        self.write(page, **other)
        self.path("orders.jsonl", "".join(json.dumps(json.loads(order) | {"type": "Order"}) + "\n" for order in ORDERS))
        return self.run_program("run", "-q", "rules.vpl", "orders.jsonl").stdout


class Pages(Page):
    def test_nats(self) -> None:
        server = Nats()
        self.addCleanup(server.close)
        program = self.begin("nats", "nats", at=f"127.0.0.1:{server.port}")
        self.wait_until_connected()
        with server.client() as client:
            client.subscribe("large-orders")
            client.send(*(f"PUB orders {len(order)}\r\n{order}" for order in ORDERS))
            result = client.next()[2]
        self.check(program, lambda: [result])

    def test_redis(self) -> None:
        server = Redis()
        self.addCleanup(server.close)
        program = self.begin("redis", "redis", at=f"127.0.0.1:{server.port}")
        server.client.ask("RPUSH", "orders", *ORDERS)
        self.check(program, lambda: list(server.client.ask("LRANGE", "large-orders", "0", "-1")))

    def test_redis_stream(self) -> None:
        server = Redis()
        self.addCleanup(server.close)
        program = self.begin("redis_stream", "redis", at=f"127.0.0.1:{server.port}")
        server.client.ask("XADD", "orders", "*", "data", ORDERS[0])
        server.client.ask("XADD", "orders", "*", "id", "2", "total", "2000")  # as the page says
        self.check(program, lambda: [fields[1] for _, fields in server.client.ask("XRANGE", "large-orders", "-", "+")])

    def test_mqtt(self) -> None:
        if not Mosquitto.program:
            self.skipTest("mosquitto is not installed")
        server = Mosquitto()
        self.addCleanup(server.close)
        server.keep_for("reader", "large-orders")
        program = self.begin("mqtt", host=f'host: "127.0.0.1", port: {server.port}')
        self.wait_until_connected()
        for order in ORDERS:
            server.publish("orders", order, "-q", "1")
        result = server.fetch("reader", "large-orders", 1)[0].split(" ", 2)[2]
        self.check(program, lambda: [result])

    def test_kafka(self) -> None:
        if not kafka_broker.IS_HERE:
            self.skipTest(kafka_broker.MISSING)
        server = KafkaBroker()
        self.addCleanup(server.close)
        client = KafkaClient(server.port)
        client.make_topic("orders")
        client.make_topic("large-orders")
        client.publish("orders", ORDERS)
        program = self.begin("kafka", "kafka", at=f"127.0.0.1:{server.port}")
        reader = KafkaReader(server.port, "large-orders")
        self.addCleanup(reader.close)
        self.check(program, lambda: [record.value().decode() for record in reader.read()])

    def test_database(self) -> None:
        database = InFile(self.path("shop.db"))
        database.table("orders", "id INTEGER PRIMARY KEY, total INTEGER")
        database.insert("orders", [json.loads(order) for order in ORDERS])
        program = self.begin("database", "sqlite")
        self.assertEqual(json.loads(program.output.readline())["id"], 2)
        wait_until(lambda: "large_orders" in "".join(row["name"] for row in database.rows("sqlite_master", ["name"], "name")), self.said())
        self.check_rows(database)

    def check_rows(self, database: InFile) -> None:
        wait_until(lambda: bool(database.rows("large_orders", ["id"], "id")), self.said())
        self.assertEqual(database.rows("large_orders", ["id", "total"], "id"), [{"id": 2, "total": 2000}])

    def test_postgres_cdc(self) -> None:
        if not PostgreSql.folder():
            self.skipTest("PostgreSQL is not installed")
        server = Postgres()
        self.addCleanup(server.close)
        server.ask("CREATE ROLE rules LOGIN REPLICATION; CREATE DATABASE shop OWNER rules;")
        shop = [f"{server.folder()}/psql", "-h", "127.0.0.1", "-p", str(server.port), "-U", "rules", "-d", "shop", "-v", "ON_ERROR_STOP=1", "-Atq", "-c"]
        server.run(*shop, "CREATE TABLE orders (id BIGINT PRIMARY KEY, total BIGINT);")
        program = self.begin("postgres_cdc", "postgresql", host=f'host: "127.0.0.1", port: {server.port}')
        self.wait_until_connected()
        server.run(*shop, "INSERT INTO orders VALUES (1, 20), (2, 2000);")
        self.assertEqual(json.loads(program.output.readline())["id"], 2)

    def test_file(self) -> None:
        program = self.begin("file")
        self.path("orders.jsonl", "".join(order + "\n" for order in ORDERS))
        results = pathlib.Path(self.path("large-orders.jsonl"))
        self.check(program, lambda: results.read_text().splitlines() if results.exists() else [])

    def test_http(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        port = free_port()
        program = self.begin("http", at=f"127.0.0.1:{receiver.server_port}", **{"port: 8080": f"port: {port}"})
        wait_until(lambda: "listening for events at" in self.said(), "an address")
        for order in ORDERS:
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{port}/events", order.encode(), timeout=30).close()
        self.check(program, lambda: [body for _, body, _ in receiver.wait_for(1)])

    def test_websocket(self) -> None:
        results: queue.Queue[str] = queue.Queue()

        def serve(peer: Peer, _: int) -> None:
            """Orders for whoever comes, since events and results have connections of their own."""
            for order in ORDERS:
                peer.send(order.encode())
            while (frame := peer.receive())[0]:
                if frame[0] == TEXT:
                    results.put(frame[1].decode())

        server = WebSocketServer(serve)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        program = self.begin("websocket", at=f"127.0.0.1:{server.port}")
        result = results.get(timeout=60)
        self.check(program, lambda: [result])

    def amazon(self) -> amazon.Amazon:
        """Its services, and the environment with keys for them."""
        if not amazon.is_here():
            self.skipTest("moto is not installed")
        server = amazon.Amazon()
        self.addCleanup(server.close)
        for name, value in (("AWS_ACCESS_KEY_ID", amazon.KEYS["access_key"]), ("AWS_SECRET_ACCESS_KEY", amazon.KEYS["secret_key"])):
            changed = unittest.mock.patch.dict(os.environ, {name: value})
            changed.start()
            self.addCleanup(changed.stop)
        return server

    def test_s3(self) -> None:
        server = self.amazon()
        store = server.client("s3")
        store.create_bucket(Bucket="shop")
        store.put_object(Bucket="shop", Key="orders/1.jsonl", Body="\n".join(ORDERS).encode())
        program = self.begin("s3", at=server.url.removeprefix("http://"))
        self.assertEqual(json.loads(program.output.readline())["id"], 2)
        program.process.terminate()  # its checkpoint ends the object
        program.process.wait(timeout=60)
        [found] = store.list_objects_v2(Bucket="shop", Prefix="large-orders/")["Contents"]
        self.assertEqual(json.loads(store.get_object(Bucket="shop", Key=found["Key"])["Body"].read())["id"], 2)

    def test_kinesis(self) -> None:
        server = self.amazon()
        streams = server.client("kinesis")
        for name in ("orders", "large-orders"):
            streams.create_stream(StreamName=name, ShardCount=1)
            streams.get_waiter("stream_exists").wait(StreamName=name, WaiterConfig={"Delay": 1})
        for order in ORDERS:
            streams.put_record(StreamName="orders", Data=order.encode(), PartitionKey="k")

        def results() -> list[str]:
            shard = streams.list_shards(StreamName="large-orders")["Shards"][0]["ShardId"]
            place = streams.get_shard_iterator(StreamName="large-orders", ShardId=shard, ShardIteratorType="TRIM_HORIZON")["ShardIterator"]
            return [record["Data"].decode() for record in streams.get_records(ShardIterator=place)["Records"]]

        self.check(self.begin("kinesis", at=server.url.removeprefix("http://")), results)

    def test_elasticsearch(self) -> None:
        server = BulkServer()
        self.addCleanup(server.close)
        self.tell("elasticsearch", at=f"127.0.0.1:{server.port}")
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{server.port}/", timeout=30) as answer:
            self.assertEqual([each["document"]["id"] for each in json.load(answer)], [2])

    def test_console(self) -> None:
        self.assertEqual([json.loads(line)["id"] for line in self.tell("console").splitlines()], [2])

    def test_email(self) -> None:
        if importlib.util.find_spec("aiosmtpd") is None:
            self.skipTest("aiosmtpd is not installed")
        port = free_port()
        server = MailServer(port)
        self.addCleanup(server.close)
        self.tell("email", host=f'host: "127.0.0.1", port: {port}')
        self.assertIn("order 2 is over 2000", server.next()["text"])

    def test_slack(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.server_close)
        self.addCleanup(receiver.shutdown)
        self.tell("slack", **{"${env:SLACK_WEBHOOK}": f"http://127.0.0.1:{receiver.server_port}/"})
        self.assertEqual([json.loads(body)["text"] for _, body, _ in receiver.wait_for(1)], ["order 2 is over 2000"])

    def test_syslog(self) -> None:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", 0))
            server.settimeout(60)
            self.tell("syslog", host=f'host: "127.0.0.1", port: {server.getsockname()[1]}')
            self.assertIn("order 2 is over 2000", server.recv(9000).decode())

    def test_every_program_is_run(self) -> None:
        pages = {page.stem for page in FOLDER.glob("*.md") if PROGRAM.search(page.read_text())}
        elsewhere = {file.name.removesuffix("_connector_test.py") for file in (ROOT / "tests").rglob("*_connector_test.py") if "(Page):" in file.read_text()}
        self.assertEqual({page for page in pages - elsewhere if not hasattr(self, f"test_{page}")}, set(), "derive a test from Page in <type>_connector_test.py")


if __name__ == "__main__":
    main()
