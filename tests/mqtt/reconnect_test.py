"""The MQTT client when brokers and connections fail.   usage: reconnect_test.py CLIENT"""
import contextlib
import os
import random
import re
import signal
import socket
import subprocess
import threading
import time

from clients import BrokerTest, Client, in_order, main, payloads
from link import Link

SESSION = {"client_id": "us", "keeps_session": "true"}


class Broker(BrokerTest):
    settings = (*BrokerTest.settings, "autosave_on_changes true", "autosave_interval 1")

    def test_takes_up_what_was_under_way_when_it_was_killed(self) -> None:
        self.broker.keep_for("reader", "out")
        client = self.client(qos1="in", **SESSION)
        client.expect("connected anew")
        for payload in "abc":
            self.broker.publish("in", payload, "-q", "1")
        client.expect("received 1 in qos=1 a", "received 2 in qos=1 b", "received 3 in qos=1 c")
        client.tell("acknowledge 1")
        self.broker.save()
        self.broker.process.send_signal(signal.SIGSTOP)
        client.tell("publish 1 out x", "publish 1 out y")
        client.expect("given 1", "given 2")
        client.expect_nothing()
        self.broker.crash()
        client.expect_failure("closed the connection: the broker is shutting down")
        client.until("refused the connection")
        self.broker.start()
        lines = client.until("published 2$")
        while sum("repeated" in line for line in lines) < 2:
            lines += client.until("^received")
        self.assertIn("connected session", lines)
        # The broker may have been killed before it wrote down that the first was acknowledged.
        again = [line.split()[-1] for line in lines if line.startswith("received")]
        self.assertIn(again, (["b", "c"], ["a", "b", "c"]))
        self.assertIn("Received PUBLISH from us (d1, q1", self.log())
        self.assertEqual(self.broker.fetch("reader", "out", 2), ["out qos=1 x", "out qos=1 y"])

    def test_a_broker_that_has_lost_the_session(self) -> None:
        client = self.client(qos1="in", **SESSION)
        client.expect("connected anew")
        self.broker.crash()
        client.expect_failure()
        client.tell("publish 1 in kept")
        os.remove(os.path.join(self.broker.data, "mosquitto.db"))
        self.broker.start()
        lines = client.until("^received")
        self.assertIn("connected anew", lines)
        self.assertEqual(lines[-1], "received 1 in qos=1 kept")


class Kills(BrokerTest):
    def test_lose_nothing(self) -> None:
        count = 800
        client = self.client(qos1="in", **SESSION)
        client.expect("connected anew")
        client.leave()
        self.publish_lines("in", [str(i) for i in range(count)])
        self.broker.stop()
        self.broker.settings = (*self.settings, "autosave_on_changes true", "autosave_interval 20")
        self.broker.prepare()
        self.broker.start()
        client = self.client(qos1="in", acknowledge_after=10, **SESSION)
        chance = random.Random(5)
        arrived: list[int] = []
        lines: list[str] = []

        def note() -> None:
            # What the broker has received is in its log, whatever it had written down when it was killed.
            arrived.extend(int(number) for number in re.findall(r"Received PUBLISH from us .*'out/(\d+)'", self.log()))

        for i in range(count):
            client.tell(f"publish 1 out/{i} {i}")
            if i % 80 == 79:
                time.sleep(chance.uniform(0, 0.1))
                self.broker.crash()
                note()
                self.broker.start()
                lines += client.until("^connected")
        if f"published {count}" not in lines:
            lines += client.until(f"^published {count}$")
        while len(set(payloads(lines))) < count:
            lines += client.until("^received")
        note()
        self.assertEqual(in_order(arrived), list(range(count)))
        self.assertEqual(in_order(payloads(lines)), list(range(count)))


class Connection(BrokerTest):
    def test_many_cuts_lose_nothing(self) -> None:
        count = 1500
        link = Link(self.broker.port)
        self.addCleanup(link.close)
        client = Client(self, link.port, qos1="in", acknowledge_after=5, retry=5, **SESSION)
        client.expect("connected anew")
        watch = ["mosquitto_sub", "-p", str(self.broker.port), "-i", "reader", "-c", "-q", "1", "-t", "out"]
        subprocess.run([*watch, "-E"], check=True, timeout=30)
        done = threading.Event()

        def cut() -> None:
            chance = random.Random(7)
            while not done.wait(chance.uniform(0.01, 0.15)):
                link.cut()

        cutter = threading.Thread(target=cut)
        cutter.start()
        for begin in range(0, count, 100):
            numbers = [str(i) for i in range(begin, begin + 100)]
            client.tell(*(f"publish 1 out {number}" for number in numbers))
            self.publish_lines("in", numbers)
            time.sleep(0.05)
        done.set()
        cutter.join()
        lines = client.until(f"^published {count}$")
        while len(set(payloads(lines))) < count:
            lines += client.until("^received")
        self.assertGreater(sum(line == "connected session" for line in lines), 10)
        self.assertEqual(in_order(payloads(lines)), list(range(count)))
        read = subprocess.run([*watch, "-W", "2"], capture_output=True, text=True, timeout=30, check=False)
        self.assertEqual(in_order([int(line) for line in read.stdout.split()]), list(range(count)))


class Ports(BrokerTest):
    """What else can happen to somebody who connects."""

    def setUp(self) -> None:
        self.listener = socket.socket()
        self.addCleanup(self.listener.close)
        self.listener.bind(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]

    def connect(self) -> Client:
        return Client(self, self.port, connect_limit=700, retry=50)

    def test_no_answer(self) -> None:
        self.listener.listen(5)
        client = self.connect()
        client.expect_failure("accepted the connection but did not respond within 0.7 s. Hint: check that this is the port of an MQTT broker")
        client.expect_failure("did not respond within 0.7 s")

    def test_no_connection(self) -> None:
        self.listener.listen(0)
        waiting = [socket.socket() for _ in range(4)]  # more than it has places for
        for each in waiting:
            self.addCleanup(each.close)
            each.setblocking(False)
            with contextlib.suppress(BlockingIOError):
                each.connect(("127.0.0.1", self.port))
        self.connect().expect_failure("did not respond within 0.7 s. Hint: check the address and firewall rules")

    def test_another_service(self) -> None:
        self.listener.listen(5)
        client = self.connect()
        connection, _ = self.listener.accept()
        connection.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")
        client.expect_failure("did not send a valid MQTT response. Hint: check the port")
        connection.close()
        connection, _ = self.listener.accept()
        connection.close()
        client.expect_failure("closed the connection before responding. Hint: check whether this port requires TLS")


if __name__ == "__main__":
    main()
