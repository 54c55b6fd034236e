"""What MQTT offers beside plain delivery, in both versions.   usage: quality_test.py CLIENT"""
import pathlib
import subprocess

from clients import BrokerTest, Client, main, payloads
from waiting import wait_until


class Each:
    """The tests of both versions."""

    class Test(BrokerTest):
        version = 0

        def client(self, **options: object) -> Client:
            return super().client(**({"version": self.version} | options))

        def test_exactly_once_both_ways(self) -> None:
            self.broker.keep_for("reader", "out")
            session = {"client_id": "us", "keeps_session": "true"}
            client = self.client(qos2="in", **session)
            client.expect("connected anew")
            for number in range(1, 6):
                self.broker.publish("in", str(number), "-q", "2")
            client.expect(*(f"received {number} in qos=2 {number}" for number in range(1, 6)))
            client.tell("acknowledge 2", "publish 2 out 1", "publish 2 out 2")
            client.until("^published 2$")
            # What was handed over does not come again, and is acknowledged on the next connection.
            self.broker.stop()
            client.tell("publish 2 out 3")
            client.until("^given 3$")
            self.broker.start()
            lines = client.until("^published 3$")
            self.assertIn("connected session", lines)
            client.tell("acknowledge 5")
            self.broker.publish("in", "6", "-q", "2")
            lines += client.until("^received")
            self.assertEqual(payloads(lines), [6])
            client.tell("acknowledge 6")
            client.leave()
            self.broker.publish("out", "4", "-q", "2")
            self.assertEqual(self.broker.fetch("reader", "out", 4), [f"out qos=2 {number}" for number in range(1, 5)])
            again = self.client(qos2="in", **session)
            again.expect("connected session")
            again.expect_nothing()

        def test_what_was_not_acknowledged_comes_again_after_a_restart_of_ours(self) -> None:
            session = {"client_id": "us", "keeps_session": "true", "qos2": "in"}
            client = self.client(**session)
            client.expect("connected anew")
            for payload in "abc":
                self.broker.publish("in", payload, "-q", "2")
            client.expect(*(f"received {number} in qos=2 {payload}" for number, payload in enumerate("abc", 1)))
            client.tell("acknowledge 1")
            client.expect_nothing()
            client.kill()
            self.broker.publish("in", "d", "-q", "2")
            again = self.client(**session)
            again.expect("connected session", "received 1 in qos=2 repeated b", "received 2 in qos=2 repeated c", "received 3 in qos=2 d")

        def test_will(self) -> None:
            watcher = self.client(qos1="last/words")
            watcher.expect("connected anew")
            polite, killed = (self.client(will="last/words") for _ in range(2))
            for client in (polite, killed):
                client.expect("connected anew")
            polite.leave()
            watcher.expect_nothing()
            killed.kill()
            watcher.expect("received 1 last/words qos=1 gone")

        def test_retained(self) -> None:
            client = self.client(qos1="state/#")
            client.expect("connected anew")
            client.tell("retain 1 state/a on")
            self.assertEqual({client.next() for _ in range(3)}, {"given 1", "published 1", "received 1 state/a qos=1 on"})
            newcomer = self.client(qos1="state/#")
            newcomer.expect("connected anew", "received 1 state/a qos=1 retained on")

        def test_shared(self) -> None:
            members = [self.client(qos1="$share/group/in") for _ in range(2)]
            for member in members:
                member.expect("connected anew")
            self.publish_lines("in", [str(i) for i in range(20)])
            wait_until(lambda: sum(member.lines.qsize() for member in members) >= 20, "all messages")
            parts = [payloads([member.next() for _ in range(member.lines.qsize())]) for member in members]
            self.assertEqual(sorted(parts[0] + parts[1]), list(range(20)))
            self.assertTrue(all(parts))

        def test_two_clients_with_one_name(self) -> None:
            first = self.client(client_id="same", retry=5000)
            first.expect("connected anew")
            second = self.client(client_id="same")
            second.expect("connected anew")
            first.expect_failure("another client ", "with the same client ID")


class Version4(Each.Test):
    version = 4


class Version5(Each.Test):
    version = 5


class Rights(BrokerTest):
    """A broker that knows its users."""

    def setUp(self) -> None:
        if not pathlib.Path("/usr/bin/mosquitto_passwd").exists():
            self.skipTest("mosquitto_passwd is not installed")
        super().setUp()
        home = pathlib.Path(self.broker.home.name)
        (home / "rights").write_text("user ann\ntopic read allowed\ntopic write out\n")
        (home / "users").write_text("ann:secret\n")
        subprocess.run(["mosquitto_passwd", "-U", str(home / "users")], check=True, timeout=30)
        for name in ("rights", "users"):
            (home / name).chmod(0o644)
        self.broker.stop()
        self.broker.settings = ("allow_anonymous false", f"password_file {home}/users", f"acl_file {home}/rights", "max_packet_size 500")
        self.broker.prepare()
        self.broker.start()

    def test_who_may_connect(self) -> None:
        for version in (4, 5):
            self.client(version=version).expect_failure("rejected the anonymous connection. Hint: set `username` and `password`, or authorize this client")
            wrong = self.client(version=version, username="ann", password="guess")
            line = wrong.expect_failure("rejected user 'ann'. Hint: check the user name, the password")
            self.assertNotIn("guess", line)
            client = self.client(version=version, username="ann", password="secret", qos1="allowed")
            client.expect("connected anew")

    def test_what_a_user_may_do(self) -> None:
        ann = {"username": "ann", "password": "secret"}
        client = self.client(version=5, **ann)
        client.expect("connected anew")
        client.tell("publish 1 elsewhere x", "publish 1 out y", "publish 1 out " + "z" * 600)
        lines = client.until("^published 3$")
        self.assertIn("refused 1 the broker rejected the message: not authorized", lines)
        self.assertTrue([line for line in lines if line.startswith("refused 3 a packet of 6") and line.endswith("exceeds the broker's limit of 500. Hint: raise the limit, or emit smaller rows")], lines)

    def test_a_message_that_ends_every_connection(self) -> None:
        client = self.client(username="ann", password="secret")
        client.expect("connected anew")
        client.tell("publish 1 out " + "z" * 600)
        client.until("this happens whenever a message of 600 bytes is published to 'out'. Hint: check the broker's size limit")


if __name__ == "__main__":
    main()
