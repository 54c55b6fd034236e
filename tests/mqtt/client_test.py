"""The MQTT client against a real broker.   usage: client_test.py CLIENT"""
import unittest

from brokers import Mosquitto

from clients import Client, main
from server import free_port


class Plain(unittest.TestCase):
    """A broker that asks for no name."""
    broker: Mosquitto

    @classmethod
    def setUpClass(cls) -> None:
        if not Mosquitto.program:
            raise unittest.SkipTest("mosquitto is not installed")
        cls.broker = Mosquitto("allow_anonymous true", "queue_qos0_messages true")  # for the reader, which comes later
        cls.addClassCleanup(cls.broker.close)

    def client(self, **options: object) -> Client:
        return Client(self, self.broker.port, **options)

    def test_receives_both_qualities(self) -> None:
        client = self.client(qos1="plant/+/heat")
        client.expect("connected anew")
        self.broker.publish("plant/1/heat", "20", "-q", "0")
        self.broker.publish("plant/2/heat", "21", "-q", "1")
        self.broker.publish("plant/2/cold", "22", "-q", "1")
        client.expect("received 1 plant/1/heat qos=0 20", "received 2 plant/2/heat qos=1 21")
        client.expect_nothing()

    def test_what_is_not_acknowledged_comes_again(self) -> None:
        options = {"client_id": "later", "keeps_session": "true", "qos1": "later"}
        client = self.client(**options)
        client.expect("connected anew")
        for payload in "abc":
            self.broker.publish("later", payload, "-q", "1")
        client.expect("received 1 later qos=1 a", "received 2 later qos=1 b", "received 3 later qos=1 c")
        client.tell("acknowledge 2")
        client.leave()
        again = self.client(**options)
        again.expect("connected session", "received 1 later qos=1 repeated c")
        again.tell("acknowledge 1")
        again.leave()
        last = self.client(**options)
        last.expect("connected session")
        last.expect_nothing()

    def test_publishes(self) -> None:
        self.broker.keep_for("reader", "out/#")
        client = self.client()
        client.expect("connected anew")
        for number, line in enumerate(["publish 0 out/a one", "publish 1 out/b two words", "publish 1 out/c "], 1):
            client.tell(line)
            self.assertEqual({client.next(), client.next()}, {f"given {number}", f"published {number}"})
        self.assertEqual(self.broker.fetch("reader", "out/#", 3), ["out/a qos=0 one", "out/b qos=1 two words", "out/c qos=1 "])

    def test_says_that_nobody_listens(self) -> None:
        port = free_port()
        client = Client(self, port)
        client.expect_failure(f"127.0.0.1:{port} refused the connection")
        client.tell("state")
        self.assertRegex(client.next(), f"^state waiting [12] s: 127.0.0.1:{port} refused the connection")


if __name__ == "__main__":
    main()
