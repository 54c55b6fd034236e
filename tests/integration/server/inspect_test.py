"""`varpulis inspect` and its route list table rows, partial matches and open windows.   usage: inspect_test.py PROGRAM"""
import json
import random

from program import Program, Row, assert_names, main
from table_server import HOUR, TableServer, at, event
from tenants_test import Tenant

SHOP = """table Hosts = file("hosts.csv") .key(host)
table Limits = LimitChange .key(customer) .delete_when(highest < 0) .expire(1d)
stream Late = Order as o -> NOT Delivered .partition_by(id) .within(o.hours * 1h) .emit(id: id)
stream Spent = Payment .partition_by(customer) .window(1h) .aggregate(n: count(), total: sum(amount)) .emit(n: n, total: total)
stream Over = Payment .where(amount > Limits[customer].highest) .emit(amount: amount)
"""
HOSTS = {"hosts.csv": "host,cores\nweb1,8\nweb0,4\n"}
EVENTS = [event(0, "LimitChange", customer="bob", highest=5), event(1, "LimitChange", customer="ada", highest=10),
          event(2, "LimitChange", customer="eve", highest=7), event(3, "LimitChange", customer="ada", highest=20),
          event(4, "LimitChange", customer="eve", highest=-1),
          event(10, "Order", id=10, hours=24), event(11, "Order", id=9, hours=2), event(12, "Order", id=8, hours=1), event(13, "Delivered", id=8),
          event(20, "Payment", customer="ada", amount=1), event(21, "Payment", customer="bob", amount=2), event(22, "Payment", customer="ada", amount=4)]


def totals_of(page: Row) -> dict[str, tuple[str, int]]:
    return {each["stream"]: (each["kind"], each["count"]) for each in page["totals"]}


def json_lines(text: str) -> list[Row]:
    return [json.loads(line) for line in text.splitlines()]


class Inspection(Program):
    def shop(self) -> TableServer:
        api = TableServer(self)
        api.deploy_with(SHOP, HOSTS)
        api.send(*EVENTS)
        return api

    def pages(self, api: TableServer, **query: object) -> list[Row]:
        pages = [api.state(**query)]
        while "next" in pages[-1]:
            pages.append(api.state(after=pages[-1]["next"], **query))
        return pages


class Entries(Inspection):
    def test_rows_matches_and_windows(self) -> None:
        api = self.shop()
        self.assertEqual(totals_of(api.state()), {"Hosts": ("row", 2), "Limits": ("row", 2), "Late": ("match", 2), "Spent": ("window", 2)})
        self.assertEqual(api.entries(stream="Hosts"), [{"stream": "Hosts", "kind": "row", "key": host, "fields": {"host": host, "cores": cores}}
                                                       for host, cores in (("web0", 4), ("web1", 8))])
        self.assertEqual(api.entries(stream="Limits"),
                         [{"stream": "Limits", "kind": "row", "key": customer, "timestamp": at(time), "deadline": at(time + 24 * HOUR),
                           "fields": {"customer": customer, "highest": highest}} for customer, time, highest in (("ada", 3, 20), ("bob", 0, 5))])
        self.assertEqual([(each["key"], each["start"], each["deadline"], each["event_count"], each["events"]) for each in api.entries(stream="Late")],
                         [(order, at(time), at(time + hours * HOUR), 1, [{"step": "o", "event_type": "Order", "timestamp": at(time), "fields": {"id": order, "hours": hours}}])
                          for order, time, hours in ((9, 11, 2), (10, 10, 24))])
        self.assertEqual([(each["key"], each["deadline"], [(row["n"], row["total"]) for row in each["rows"]]) for each in api.entries(stream="Spent")],
                         [("ada", at(20 + HOUR), [(2, 5)]), ("bob", at(21 + HOUR), [(1, 2)])])

        api.send(event(3 * HOUR, "Order", id=11, hours=1), event(3 * HOUR, "Payment", customer="eve", amount=1))
        self.assertEqual([(each["stream"], each["key"]) for each in api.entries() if each["kind"] != "row"], [("Late", 10), ("Late", 11), ("Spent", "eve")])

    def test_one_key(self) -> None:
        api = self.shop()
        self.assertEqual([(each["stream"], each["key"]) for each in api.entries(key="ada")], [("Limits", "ada"), ("Spent", "ada")])
        self.assertEqual([each["key"] for each in api.entries(key=10)], [10])
        self.assertEqual(api.state(stream="Limits", key="eve"), {"totals": [{"stream": "Limits", "kind": "row", "count": 0}], "entries": []})
        api.deploy("table Stock = Count .key(shop, item)\ntable Names = Name .key(name)", "keys")
        names = ["", "a&b=c d+e%20#?", "Zoë 東京"]
        api.send(event(0, "Count", shop="north", item=1, n=5), event(1, "Count", shop="north", item=2, n=6),
                 *(event(2, "Name", name=name) for name in names), pipeline="keys")
        spellings = ["[north, 2]", '["north", 2]', '["north",2]']
        for stream, text, key in [("Stock", text, ["north", 2]) for text in spellings] + [("Names", name, name) for name in names]:
            with self.subTest(text):
                self.assertEqual([each["key"] for each in json_lines(api.command("inspect", "keys", stream, f"--key={text}").stdout)], [key])

    def test_a_sequence_lists_its_events_and_next_steps(self) -> None:
        api = TableServer(self)
        api.deploy("stream Trip = Start as s -> Stop as p -> Pay as y .partition_by(car) .within(10m) .emit(origin: s.place, goal: p.place, fare: y.fare)")
        api.send(event(0, "Start", car="a", place="dock"), event(5, "Start", car="b", place="mill"), event(9, "Stop", car="a", place="park"))
        self.assertEqual([(each["key"], each["deadline"], each["next_steps"], [(one["step"], one["timestamp"], one["fields"]["place"]) for one in each["events"]])
                          for each in api.entries()],
                         [("a", at(600), ["y"], [("s", at(0), "dock"), ("p", at(9), "park")]), ("b", at(605), ["p"], [("s", at(5), "mill")])])

    def test_each_kind_of_window_shows_its_current_values(self) -> None:
        api = TableServer(self)
        windows = {"Count": ("5", None), "Tumbling": ("1m", at(70)), "Aligned": ("1m, align: true", at(60)), "Session": ("session: 30s", at(60))}
        sliding = {"SlidingCount": ("2, sliding: 1", 6), "SlidingTime": ("15s, sliding: 1s", 6)}
        api.deploy("".join(f"stream {name} = T .window({size}) .aggregate(total: sum(v)) .emit(total: total)\n" for name, (size, _) in (windows | sliding).items()))
        self.assertEqual(api.entries(), [])
        api.send(event(10, "T", v=1), event(20, "T", v=2), event(30, "T", v=4))
        for name, (_, deadline) in windows.items():
            with self.subTest(name):
                self.assertEqual([(each["key"], each.get("deadline"), each["rows"]) for each in api.entries(stream=name)], [(None, deadline, [{"total": 7}])])
        for name, (_, total) in sliding.items():
            with self.subTest(name):
                self.assertEqual([each["rows"] for each in api.entries(stream=name)], [[{"total": total}]])

    def test_it_does_not_change_results(self) -> None:
        api = TableServer(self)
        for name in ("rules", "untouched"):
            api.deploy_with(SHOP + "stream Recent = Payment .window(4, sliding: 2) .aggregate(top: max(amount)) .emit(top: top)", HOSTS, name)
        chance, seen = random.Random(1), set()
        for batch in range(20):
            events = [event(batch * HOUR + 60 * minute, chance.choice(["LimitChange", "Order", "Delivered", "Payment"]), id=chance.randrange(9),
                            customer=chance.choice("abc"), highest=chance.randrange(-9, 50), hours=chance.randrange(1, 4), amount=chance.randrange(60))
                      for minute in range(30)]
            results = api.send(*events)
            self.assertEqual(results, api.send(*events, pipeline="untouched"))
            self.assertEqual(api.state(), api.state())
            seen.update(name for row in results for name in row)
        self.assertLessEqual({"id", "total", "amount", "top"}, seen)
        self.assertEqual(api.state(), api.state("untouched"))


class Paging(Inspection):
    def test_each_entry_is_on_one_page(self) -> None:
        api = TableServer(self)
        api.deploy("table Rows = T .key(k)\nstream Pairs = T as a -> U as b .partition_by(shop) .within(1h) .emit(k: a.k)\n"
                   "stream Counts = T .partition_by(k) .window(9) .aggregate(n: count()) .emit(n: n)")
        keys = [*range(-20, 100), 2**53, 2**53 + 1, "a", "a b", "ab", "b"]
        shuffled = random.Random(1).sample(keys, len(keys))
        api.send(*(event(0, "T", k=k, shop=number % 2) for number, k in enumerate(shuffled)))
        everything = api.entries(limit=1000)
        self.assertEqual([each["key"] for each in everything if each["kind"] == "row"], keys)
        self.assertEqual([each["key"] for each in everything if each["kind"] == "window"], keys)
        self.assertEqual([each["events"][0]["fields"]["k"] for each in everything if each["kind"] == "match"], shuffled[0::2] + shuffled[1::2])
        for limit in (7, len(keys), len(everything)):
            with self.subTest(limit=limit):
                pages = self.pages(api, limit=limit)
                self.assertEqual([each for page in pages for each in page["entries"]], everything)
                self.assertEqual([len(page["entries"]) for page in pages], [limit] * (len(everything) // limit))
                self.assertEqual({each["count"] for page in pages for each in page["totals"]}, {len(keys)})
        self.assertEqual((api.entries(), api.entries(limit=0)), (everything[:100], []))

        for options, count in ((["Rows"], 100), (["--limit", "5"], 5), (["--limit", "200"], 200)):
            done = api.command("inspect", "rules", *options)
            self.assertEqual(json_lines(done.stdout), everything[:count])
            assert_names(done.stderr, f"{count} of {len(keys) if 'Rows' in options else len(everything)} entries", "--all")
        done = api.command("inspect", "rules", "--all")
        self.assertEqual((json_lines(done.stdout), done.stderr), (everything, ""))

    def test_changes_between_pages_neither_repeat_nor_hide_other_rows(self) -> None:
        api = TableServer(self)
        api.deploy("table Rows = T .key(k) .delete_when(gone)")
        api.send(*(event(0, "T", k=k, gone=False) for k in (10, 20, 30, 40)))
        cursor = api.state(limit=2)["next"]
        api.send(*(event(1, "T", k=k, gone=gone) for k, gone in ((20, True), (10, False), (5, False), (35, False))))
        self.assertEqual([each["key"] for each in api.entries(after=cursor)], [30, 35, 40])

    def test_large_rows_shorten_a_page(self) -> None:
        api = TableServer(self)
        api.deploy("table Rows = T .key(k)")
        for first in range(0, 1000, 50):
            api.send(*(event(0, "T", k=k, text="x" * 10_000) for k in range(first, first + 50)))
        self.assertEqual(len(self.pages(api, limit=1000)), 2)
        self.assertEqual([each["key"] for each in json_lines(api.command("inspect", "rules", "--all").stdout)], list(range(1000)))


class Requests(Inspection):
    def test_the_command_counts_entries(self) -> None:
        api = self.shop()
        api.send(event(30, "Delivered", id=9))
        self.assertCountEqual([line.split(maxsplit=1) for line in api.command("inspect", "rules").stdout.splitlines()],
                              [["name", "state"], ["Hosts", "2 rows"], ["Limits", "2 rows"], ["Late", "1 partial match"], ["Spent", "2 open windows"]])
        done = api.command("inspect", "rules", "Limits", "--key", "eve")
        self.assertEqual((done.stdout, done.stderr), ("", "note: there are no such entries\n"))
        api.deploy("stream All = T .emit(v: v)", "plain")
        self.assertEqual(api.state("plain"), {"totals": [], "entries": []})
        self.assertIn("no tables, patterns or windows", api.command("inspect", "plain").stdout)

    def test_errors(self) -> None:
        api = self.shop()
        for query, status, words in (({"stream": "Limit"}, 404, ["`Limit`", "Hosts", "Limits", "Late", "Spent"]), ({"stream": "Over"}, 400, ["`Over`", "Limits"]),
                                     ({"limit": "many"}, 400, ["limit"]), ({"limit": -1}, 400, ["limit"]), ({"limit": 100_001}, 400, ["limit", "100"]),
                                     ({"after": "page 2"}, 400, ["`page 2`", "`next`"])):
            with self.subTest(query=query):
                answer = api.request_state(**query)
                self.assertEqual(answer.status, status, answer)
                assert_names(answer.json["error"], *words)
        assert_names(api.command("inspect", "rules", "Limit", code=1).stderr, "`Limit`", "Limits")
        assert_names(api.command("inspect", "ruler", code=1).stderr, "no pipeline", "ruler")
        assert_names(api.command("inspect", "rules", "--all", "--limit", "1", code=2).stderr, "--all", "--limit")
        assert_names(api.command("inspect", "rules", "--limit", "0", code=2).stderr, "--limit")

        before = api.state()
        api.succeed("POST", "pause")
        answer = api.request_state()
        self.assertEqual((answer.status, answer.json["code"]), (409, "pipeline_paused"))
        assert_names(api.command("inspect", "rules", code=1).stderr, "rules", "paused")
        api.succeed("POST", "resume")
        self.assertEqual(api.state(), before)

    def test_roles_and_tenants(self) -> None:
        api = TableServer(self, key="secret")
        owner, other = Tenant(api, "Owner"), Tenant(api, "Other")
        programs = {tenant: tenant.deploy("table Rows = T .key(k)") for tenant in (owner, other)}
        for tenant, program in programs.items():
            tenant.inject(program, k=tenant.name)
        reader = owner.add_key(scopes="read")["api_key"]
        for key, status in (("wrong", 401), (other.key, 404), (owner.add_key(scopes="inject")["api_key"], 403), (reader, 200)):
            self.assertEqual(owner.call("GET", f"/pipelines/{programs[owner]}/state", key=key).status, status)
        for key, name in ((reader, "Owner"), (other.key, "Other")):
            self.assertEqual([each["key"] for each in json_lines(api.command("inspect", "rules", "Rows", key=key).stdout)], [name])


if __name__ == "__main__":
    main()
