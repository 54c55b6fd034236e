"""Tables and computed time limits on a server, through restarts and reloads.   usage: served_tables_test.py PROGRAM"""
import json
import urllib.request
from collections.abc import Callable

from program import Program, Row, main, read_until
from table_server import HOUR, TableServer, event
from waiting import SLOWDOWN, wait_until

LIMITS = """table Limits = LimitChange .key(customer) .delete_when(highest < 0) .expire(1h)
stream Over = Payment .where(amount > coalesce(Limits[customer].highest, 50)) .emit(id: id)
"""
SILENT = """table Hosts = file("hosts.csv") .key(host)
stream Silent = Hosts as h -> NOT Beat .partition_by(host) .within(5m) .emit(host: host)
"""
LATE = "stream Late = Order as o -> NOT Delivered .partition_by(id) .within(o.hours * 1h) .emit(id: id)\n"


def limit(seconds: int, customer: str, highest: int) -> Row:
    return event(seconds, "LimitChange", customer=customer, highest=highest)


def payment(seconds: int, customer: str, amount: int) -> Row:
    return event(seconds, "Payment", id=seconds, customer=customer, amount=amount)


def beat(seconds: int, host: int) -> Row:
    return event(seconds, "Beat", host=f"web{host}")


def hosts(*numbers: int) -> dict[str, str]:
    return {"hosts.csv": "host,site\n" + "".join(f"web{number},north\n" for number in numbers)}


def values(name: str, rows: list[Row]) -> list[object]:
    return [row[name] for row in rows]


class StreamTables(Program):
    def test_rows_deletions_and_expiry_survive_restarts(self) -> None:
        api = TableServer(self)
        api.deploy(LIMITS)
        api.send(limit(0, "ada", 10), limit(1, "bob", 10), limit(2, "eve", 10), limit(3, "bob", -1))
        api.restart()
        self.assertEqual(values("id", api.send(payment(4, "ada", 20), payment(5, "bob", 20), limit(6, "eve", 100))), [4])
        api.restart_from_checkpoint()
        self.assertEqual(values("id", api.send(payment(7, "ada", 20), payment(8, "eve", 60), limit(9, "bob", 15))), [7])
        api.restart()
        self.assertEqual(values("id", api.send(payment(10, "bob", 20), payment(HOUR - 1, "ada", 20), payment(HOUR + 1, "ada", 20),
                                               payment(HOUR + 5, "eve", 60), payment(HOUR + 7, "eve", 60))), [10, HOUR - 1, HOUR + 7])

    def test_a_reload_that_changes_the_readers_preserves_the_rows(self) -> None:
        api = TableServer(self)
        api.deploy(LIMITS)
        api.send(limit(0, "ada", 10), limit(1, "bob", 100))
        changed = LIMITS.replace("amount >", "amount * 2 >") + "stream Known = Visit .where(customer in Limits) .emit(id: id)\n"
        self.assertEqual(api.succeed("POST", "reload", {"source": changed, "refuse_reset": True})["state_lost"], [])
        api.restart()
        self.assertEqual(values("id", api.send(payment(2, "ada", 6), payment(3, "bob", 50), event(4, "Visit", id=4, customer="bob"),
                                               event(5, "Visit", id=5, customer="eve"))), [2, 4])
        for source in (LIMITS.splitlines()[0], LIMITS):
            self.assertEqual(api.succeed("POST", "reload", {"source": source})["state_lost"], [])
        self.assertEqual(values("id", api.send(payment(6, "ada", 11), payment(7, "bob", 60))), [6])

    def test_a_reload_that_changes_the_key_reports_the_reset(self) -> None:
        api = TableServer(self)
        api.deploy(LIMITS)
        api.send(limit(0, "ada", 10))
        body = {"source": LIMITS.replace(".key(customer)", ".key(account)")}
        self.assertEqual(api.post("reload", body | {"refuse_reset": True}).status, 409)
        self.assertEqual((api.succeed("POST", "reload", body)["state_lost"], api.entries()), (["Limits"], []))

    def test_an_aggregate_describes_the_current_rows_after_restarts_and_reloads(self) -> None:
        api = TableServer(self)
        table = 'table Open = Change .key(id) .delete_when(status == "closed")\n'
        backlog = "stream Backlog = Open .partition_by(status) .aggregate(n: count(), top: max(total)) .emit(status: status, n: n, top: top)\n"

        def change(seconds: int, order: int, status: str, total: int) -> list[tuple[object, ...]]:
            return [(row["status"], row["n"], row.get("top")) for row in api.send(event(seconds, "Change", id=order, status=status, total=total))]

        api.deploy(table + backlog)
        self.assertEqual(change(0, 1, "new", 10) + change(1, 2, "new", 30), [("new", 1, 10), ("new", 2, 30)])
        api.restart_from_checkpoint()
        self.assertEqual(change(2, 2, "paid", 30), [("new", 1, 10), ("paid", 1, 30)])
        api.restart()
        self.assertEqual(change(3, 1, "closed", 10), [("new", 0, None)])
        api.succeed("POST", "reload", {"source": table + backlog.replace("max(total)", "sum(total)")})
        self.assertEqual(change(4, 3, "paid", 5), [("paid", 2, 35)])

    def test_under_a_watermark_a_payment_sees_the_limit_of_its_time(self) -> None:
        api = TableServer(self)
        api.deploy(LIMITS.replace("= Payment", "= Payment .watermark(out_of_order: 5s)"))
        results = api.send(payment(0, "ada", 40), limit(1, "ada", 30), payment(4, "ada", 40), limit(6, "ada", 10))
        api.restart()
        results += api.send(limit(3, "ada", 45), payment(2, "ada", 40), payment(8, "ada", 20))
        api.restart_from_checkpoint()
        results += api.send(payment(5, "ada", 20), limit(9, "ada", 90), payment(7, "ada", 11), payment(10, "ada", 60), payment(60, "bob", 0))
        self.assertEqual(values("id", results), [2, 7, 8])


class FileTables(Program):
    def follow(self, api: TableServer) -> Callable[[], Row]:
        """Returns a function that waits for the next result."""
        stream = urllib.request.urlopen(f"{api.url}/api/v1/pipelines/rules/logs", timeout=60 * SLOWDOWN)
        self.addCleanup(stream.close)
        self.assertEqual(stream.readline(), b": connected\n")
        return lambda: next(json.loads(line.removeprefix(b"data: "))["data"] for line in stream if line.startswith(b"data: "))

    def test_hosts_that_never_report(self) -> None:
        api = TableServer(self)
        api.deploy_with(SILENT, hosts(*range(6)))
        self.assertEqual(api.send(beat(0, 3), beat(1, 0)), [])
        api.restart()
        self.assertEqual(api.send(beat(2, 4)), [])
        api.restart_from_checkpoint()
        self.assertEqual(api.send(beat(3, 1), beat(299, 3)), [])
        self.assertEqual(api.send(beat(301, 3)), [{"host": "web2"}, {"host": "web5"}])
        api.restart()
        self.assertEqual(api.send(beat(400, 3), beat(2000, 3)), [], "the rows enter only once")

    def test_rows_that_a_reload_adds_enter_then(self) -> None:
        api = TableServer(self)
        api.deploy_with(SILENT, hosts(0, 1))
        api.send(beat(0, 0), beat(100, 0))
        self.assertEqual(api.replace_files(hosts(0, 1, 2, 3))["state_lost"], [])
        self.assertEqual(api.send(beat(100, 3)), [])
        api.restart()
        self.assertEqual([values("host", api.send(beat(seconds, 3))) for seconds in (299, 301, 399, 401)], [[], ["web1"], [], ["web2"]])
        api.succeed("POST", "reload", {"source": SILENT + LATE})
        self.assertEqual(api.send(beat(500, 3), beat(2000, 3)), [], "this reload adds no row")

    def test_on_silent_input_rows_enter_after_the_idle_timeout(self) -> None:
        api = TableServer(self, idle_timeout="200ms")
        api.deploy_with(SILENT.replace("5m", "300ms") + "table Reported = Silent .key(host)\n", hosts(0, 1))
        wait_until(lambda: values("key", api.entries(stream="Reported")) == ["web0", "web1"], "the alerts for both hosts")

    def test_rows_that_a_reload_adds_do_not_wait_for_an_event(self) -> None:
        api = TableServer(self, idle_timeout="200ms")
        api.deploy_with(SILENT.replace("5m", "300ms"), hosts(0, 1))
        next_result = self.follow(api)
        api.send(beat(0, 0))
        self.assertEqual(next_result()["host"], "web1")
        api.replace_files(hosts(0, 1, 2))
        self.assertEqual(next_result()["host"], "web2")

    def test_run_reports_hosts_although_its_source_is_silent(self) -> None:
        self.path("hosts.csv", hosts(0, 1)["hosts.csv"])
        self.path("beats.jsonl", "")
        self.path("rules.vpl", 'connector In = file(path: "beats.jsonl")\nstream Beats = Beat .from(In)\n' + SILENT.replace("5m", "300ms").replace("NOT Beat", "NOT Beats"))
        output = read_until(self.start("run", "rules.vpl", "--idle-timeout", "200ms").output, "web0", "web1")
        self.assertEqual(output.count('"Silent"'), 2)


class ComputedLimits(Program):
    def test_each_deadline_survives_restarts_and_a_reload(self) -> None:
        api = TableServer(self)
        api.deploy(LATE)
        api.send(*(event(order, "Order", id=order, hours=hours) for order, hours in enumerate((24, 1, 4, 4))))
        api.restart_from_checkpoint()
        api.send(event(4, "Order", id=4, hours=2), event(5, "Delivered", id=3))
        api.restart()
        self.assertEqual(api.succeed("POST", "reload", {"source": LATE + LIMITS})["state_lost"], [])
        for order, deadline in ((1, HOUR + 1), (4, 2 * HOUR + 4), (2, 4 * HOUR + 2), (0, 24 * HOUR)):
            self.assertEqual([values("id", api.send(event(deadline + offset, "Delivered", id=-1))) for offset in (-1, 1)], [[], [order]])
        self.assertEqual(api.entries(stream="Late"), [])


if __name__ == "__main__":
    main()
