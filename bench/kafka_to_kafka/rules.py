"""The rules for both engines, and a model that computes their correct results."""
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from .shop import Event

Result = tuple[str, str, int, int]  # the fields rule, account, id and n


class Rule(NamedTuple):
    types: list[str]
    vpl: str
    sql: str


RULES = {
    "Abroad": Rule(
        ["Login", "Order"],
        """Logins as l -> Orders where country != l.country as o .watermark(out_of_order: 2s) .partition_by(account) .within(1m)
           .emit(rule: "Abroad", account: account, id: o.id, n: l.id)""",
        # Flink's WITHIN excludes its bound, and VPL's includes it.
        """SELECT 'Abroad', account, order_id, login_id FROM (SELECT * FROM events WHERE type IN ('Login', 'Order')) MATCH_RECOGNIZE (
           PARTITION BY account ORDER BY happened MEASURES O.id AS order_id, L.id AS login_id AFTER MATCH SKIP TO NEXT ROW
           PATTERN (L X*? O) WITHIN INTERVAL '60.001' SECOND DEFINE L AS L.type = 'Login', O AS O.type = 'Order' AND O.country <> L.country)""",
    ),
    "Unpaid": Rule(
        ["Order", "Payment"],
        """Orders as o -> NOT Payments .watermark(out_of_order: 2s) .partition_by(account) .within(30s)
           .emit(rule: "Unpaid", account: account, id: o.id, n: o.cents)""",
        # Flink's MATCH_RECOGNIZE cannot report an absence.
        """SELECT 'Unpaid', o.account, o.id, o.cents FROM (SELECT * FROM events WHERE type = 'Order') o
           LEFT JOIN (SELECT * FROM events WHERE type = 'Payment') p
           ON o.account = p.account AND p.happened BETWEEN o.happened AND o.happened + INTERVAL '30' SECOND WHERE p.id IS NULL""",
    ),
    "Spender": Rule(
        ["Payment"],
        """Payments .watermark(out_of_order: 2s) .partition_by(account) .window(1m, sliding: 10s, align: true)
           .aggregate(latest: max(id), total: sum(cents)) .where(total > 100000) .emit(rule: "Spender", account: account, id: latest, n: total)""",
        """SELECT 'Spender', account, MAX(id), SUM(cents) FROM TABLE(HOP(TABLE payments, DESCRIPTOR(happened), INTERVAL '10' SECOND, INTERVAL '1' MINUTE))
           GROUP BY account, window_start, window_end HAVING SUM(cents) > 100000""",
    ),
    "Declined": Rule(
        ["Order", "Payment"],
        """Orders as o -> Payments as p .partition_by(account) .within(1h) .where(p.status == "declined")
           .emit(rule: "Declined", account: account, id: p.id, n: o.id)""",
        """SELECT 'Declined', account, payment_id, order_id FROM (SELECT * FROM events WHERE type IN ('Order', 'Payment')) MATCH_RECOGNIZE (
           PARTITION BY account ORDER BY arrived MEASURES P.id AS payment_id, O.id AS order_id, P.status AS outcome AFTER MATCH SKIP TO NEXT ROW
           PATTERN (O X*? P) WITHIN INTERVAL '1' HOUR DEFINE O AS O.type = 'Order', P AS P.type = 'Payment') WHERE outcome = 'declined'""",
    ),
}


def model(rule: str, events: list[Event]) -> Iterator[tuple[int, Result]]:
    """The correct results of a rule, each with the event time at which it is due."""
    histories = defaultdict[str, list[Event]](list)
    for event in events if rule == "Declined" else sorted(events):
        if event.type in RULES[rule].types:
            histories[event.account].append(event)
    for account, history in histories.items():
        windows = defaultdict[int, list[Event]](list)
        for position, first in enumerate(history, 1):
            if rule == "Abroad" and first.type == "Login":
                order = next((e for e in history[position:] if e.type == "Order" and e.country != first.country), None)
                if order and order.time - first.time <= 60_000:
                    yield order.time, (rule, account, order.id, first.id)
            elif rule == "Spender":
                for slide in range(1, 7):
                    windows[(first.time // 10_000 + slide) * 10_000].append(first)
            elif rule != "Abroad" and first.type == "Order":
                payment = next((e for e in history[position:] if e.type == "Payment"), None)
                if rule == "Unpaid" and (not payment or payment.time - first.time > 30_000):
                    yield first.time + 30_000, (rule, account, first.id, first.cents)
                if rule == "Declined" and payment and payment.status == "declined":
                    yield payment.time, (rule, account, payment.id, first.id)
        for end, members in windows.items():
            if (total := sum(e.cents for e in members)) > 100_000:
                yield end, (rule, account, members[-1].id, total)
