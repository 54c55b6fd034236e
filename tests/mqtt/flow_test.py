"""The MQTT client under load: who sends has to wait.   usage: flow_test.py CLIENT"""
import signal
import time

from clients import BrokerTest, main, payloads

SESSION = {"client_id": "us", "keeps_session": "true"}


class Flow(BrokerTest):
    def test_pause_holds_up_the_broker_and_loses_nothing(self) -> None:
        count = 6000
        client = self.client(qos1="in", acknowledge_after=5, keep_alive=2, **SESSION)
        client.expect("connected anew")
        self.publish_lines("in", [str(i) for i in range(1000)])
        client.tell("pause", "state")
        before = client.until("^state")
        self.publish_lines("in", [str(i) for i in range(1000, count)])
        time.sleep(4)  # longer than the broker waits for a sign of life
        client.tell("state")
        meanwhile = client.until("^state")
        self.assertLess(len(payloads(meanwhile)), 200)  # what was being handed over
        lines = before + meanwhile
        for _ in range(10):
            client.tell("resume", "pause", "resume")
            lines += client.until("^received")
        lines += client.until(f" {count - 1}$")
        self.assertEqual(payloads(lines), list(range(count)))
        self.assertFalse([line for line in lines if "connected " in line and not line.startswith("state")])

    def test_takes_in_no_more_than_may_be_unacknowledged(self) -> None:
        for version in (4, 5):
            client = self.client(client_id=f"few-{version}", version=version, qos1="in", unacknowledged_max=3)
            client.expect("connected anew")
            for i in range(1, 8):
                self.broker.publish("in", str(i), "-q", "1")
            client.expect(*(f"received {i} in qos=1 {i}" for i in range(1, 4)))
            client.expect_nothing()
            if version == 5:  # the broker waits by itself, and goes on confirming
                client.tell("publish 1 out x")
                self.assertEqual({client.next(), client.next()}, {"given 1", "published 1"})
            client.tell("acknowledge 2")
            client.expect("received 4 in qos=1 4", "received 5 in qos=1 5")
            client.expect_nothing()
            client.tell("acknowledge 5")
            client.expect("received 6 in qos=1 6", "received 7 in qos=1 7")
            client.leave()

    def test_publishes_no_more_than_it_may_keep(self) -> None:
        client = self.client(outgoing_max_bytes=2000)
        client.expect("connected anew")
        self.broker.process.send_signal(signal.SIGSTOP)
        client.tell(*(f"publish 1 out {'x' * 700}" for _ in range(3)))
        client.expect("given 1", "given 2", "given none")
        self.broker.process.send_signal(signal.SIGCONT)
        client.until("^published 2$")
        client.tell("publish 1 out x")
        client.until("^published 3$")

    def test_a_broker_that_hangs(self) -> None:
        client = self.client(qos1="in", keep_alive=3, **SESSION)
        client.expect("connected anew")
        client.expect_nothing(4)  # nobody says anything, and all is well
        self.broker.process.send_signal(signal.SIGSTOP)
        client.tell("publish 1 in x")
        client.expect("given 1")
        client.expect_failure("did not respond to a keep-alive ping for 3 s; the connection is lost")
        self.broker.process.send_signal(signal.SIGCONT)
        lines = client.until("^received")
        self.assertIn("connected session", lines)
        self.assertIn("in qos=1", lines[-1])


if __name__ == "__main__":
    main()
