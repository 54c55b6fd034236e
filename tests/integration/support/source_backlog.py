"""Checks that a backlog in the splits of a connector gives the results of a sorted file."""
import backlog
from connectors import Conformance
from waiting import wait_until


def of_type(events, kind):
    return [event for event in events if event["event_type"] == kind]


def assert_results(test, rows, expected, logs):
    try:
        wait_until(lambda: len(backlog.results(rows())) >= len(expected), "all results")
    except TimeoutError:
        absent = sorted(set(expected) - set(backlog.results(rows())))
        test.fail(f"timed out with {len(absent)} results missing, first {absent[:5]}\n{logs()}")
    found = backlog.results(rows())
    missing, wrong = sorted(set(expected) - set(found)), sorted(set(found) - set(expected))
    test.assertEqual((len(found), missing[:5], wrong[:5]), (len(expected), [], []), logs())
    test.assertTrue(found == expected, "duplicate results")


class SourceBacklog(Conformance):
    def begin_shop(self, orders, payments, more="", **changes):
        """`orders` and `payments` are the arguments of `.from`."""
        sources = f"stream Orders = Order.from({orders})\nstream Payments = Payment.from({payments})"
        return self.begin(f"{more}\n{sources}\n{backlog.rules()}", **changes)

    def check_results(self, run, expected):
        def rows():
            self.assertIsNone(run.process.poll(), run.said())
            return self.rows()

        assert_results(self, rows, expected, run.said)
        self.assertEqual(run.stop(), 0, run.said())

    def check_backlog(self, publish, orders, payments, more=""):
        """The orders exceed their share of the merge's memory while old payments are read, so they are paused."""
        events, expected = backlog.shop(4000)
        old = {"event_type": "Payment", "timestamp": events[0]["timestamp"] - 1, "id": -1}
        for name, rows in (("orders", [each | {"note": "x" * 3000} for each in of_type(events, "Order")]),
                           ("payments", [old] * 10_000 + of_type(events, "Payment"))):
            for first in range(0, len(rows), 2000):
                publish(name, rows[first:first + 2000])
        self.check_results(self.begin_shop(orders, payments, more), expected)
