"""`varpulis interactive`: for other programs, for lines from a file, and on a terminal."""
import json
import os
import pty
from typing import Any

from program import Live, Program, main, read_until

HOT = "stream Hot = Reading .where(celsius > 30) .emit(room: room)"
PAID = "stream Paid = Order as o -> Payment where order == o.id as p .within(5m) .emit(id: o.id)"


class Interactive(Program):
    def begin(self) -> Live:
        live = self.start("interactive", "--json")
        self.assertEqual(json.loads(live.output.readline())["type"], "ready")
        return live

    def ask(self, live: Live, cmd: str, **parameters: Any) -> Any:
        return json.loads(live.ask(json.dumps({"cmd": cmd} | parameters)))

    def test_the_protocol(self) -> None:
        live = self.begin()
        self.assertEqual(self.ask(live, "load_vpl", vpl=HOT), {"type": "loaded", "streams": ["Hot"], "added": ["Hot"], "removed": [], "preserved": []})
        output = self.ask(live, "inject", event_type="Reading", data={"room": "lab \"1\"", "celsius": 31})
        self.assertEqual((output["type"], output["stream"], output["event"]), ("output", "Hot", {"room": "lab \"1\""}))
        self.assertEqual(self.ask(live, "get_metrics"), {"type": "metrics", "events_processed": 1, "output_events": 1, "streams_count": 1})
        self.assertEqual(self.ask(live, "get_streams")["streams"], [{"name": "Hot", "source": "Reading", "ops_count": 2}])
        self.assertEqual([node["name"] for node in self.ask(live, "get_topology")["nodes"]], ["Hot", "Reading"])
        self.assertEqual(self.ask(live, "save", path="hot.vpl"), {"type": "saved", "path": "hot.vpl", "lines": 0})
        self.run_program("check", "hot.vpl")
        self.assertEqual(self.ask(live, "get_source"), {"type": "source", "vpl": HOT})
        self.assertEqual(self.ask(live, "fly")["type"], "error")
        self.assertIn("E152", self.ask(live, "append_vpl", vpl="stream Wrong = Reading .fly()")["message"])
        self.assertEqual(self.ask(live, "quit"), {"type": "bye"})
        live.end()
        self.assertEqual(live.process.returncode, 0)

    def test_streams_change_while_events_come(self) -> None:
        live = self.begin()
        self.ask(live, "load_vpl", vpl="stream Sums = Reading .window(2) .aggregate(total: sum(v)) .emit(total: total)")
        live.input.write(json.dumps({"cmd": "inject", "event_type": "Reading", "data": {"v": 1}}) + "\n")
        loaded = self.ask(live, "append_vpl", vpl=HOT)
        self.assertEqual((loaded["added"], loaded["preserved"]), (["Hot"], ["Sums"]))
        self.assertEqual(self.ask(live, "inject", event_type="Reading", data={"v": 2, "celsius": 1})["event"], {"total": 3.0})
        # A name that is there already gets another meaning.
        self.assertEqual(self.ask(live, "append_vpl", vpl=HOT.replace("30", "40"))["streams"], ["Sums", "Hot"])
        self.assertEqual(self.ask(live, "get_source")["vpl"].count("stream Hot"), 1)

    def test_deadlines_fall_due_while_nothing_comes(self) -> None:
        live = self.begin()
        self.ask(live, "load_vpl", vpl="stream Lost = Order as o -> NOT Payment where order == o.id .within(300ms) .emit(order: o.id)")
        output = self.ask(live, "inject", event_type="Order", data={"id": 7})
        self.assertEqual((output["stream"], output["event"]), ("Lost", {"order": 7}))

    def test_generated_events(self) -> None:
        live = self.begin()
        self.ask(live, "load_vpl", vpl="event Reading:\n    celsius: float\nstream All = Reading .emit(c: celsius)")
        self.assertTrue(self.ask(live, "generate", schema="Reading", rate=100, duration=0.5)["running"])
        outputs = 0
        while (answer := json.loads(live.output.readline()))["type"] == "output":
            outputs += 1
        self.assertEqual((outputs, answer), (50, {"type": "generator_status", "running": False, "generated": 50}))

    def test_lines(self) -> None:
        live = self.start("interactive")
        live.input.write(f"""event Reading:
    room: str
    celsius: float

{HOT}
Reading {{room: "lab", celsius: 31.5}}
Reading {{room: "bar", celsius: 20.0}}
:why Hot
:save kept
:trace on
Reading {{room: "lab", celsius: 10.0}}
:nonsense
what is this?
""")
        said, _ = live.process.communicate(timeout=60)
        for words in ("Hot is running", "Hot  room: \"lab\"", "kept.scn", "operator Hot", "unknown command :nonsense"):
            self.assertIn(words, said)
        self.assertIn("1 passed", self.run_program("test", "kept.scn").stdout)
        with open(self.path("kept.scn"), encoding="utf-8") as scenario:
            text = scenario.read()
        self.assertIn("Hot {room: \"lab\"}", text)
        self.assertIn("@0ms Reading", text)

    def typed(self, lines: str) -> str:
        said: str = self.start("interactive").process.communicate(lines, timeout=60)[0]
        return said

    def orders(self) -> None:
        """Order 1 is paid in time. Order 2 is paid too late, with a field that no stream reads."""
        events = [("Order", "09:00", {"id": 1}), ("Order", "09:01", {"id": 2, "note": "a \"gift\""}), ("Payment", "09:02", {"order": 1}),
                  ("Payment", "09:09", {"order": 2})]
        self.path("orders.jsonl", "".join(json.dumps({"event_type": kind, "timestamp": f"2026-03-02T{at}:00Z"} | fields) + "\n" for kind, at, fields in events))

    def test_why_looks_back_on_a_file(self) -> None:
        self.orders()
        self.path("paid.vpl", PAID.replace("5m", "1m") + "\n")
        expected = self.run_program("whynot", "paid.vpl", "--rule", "Paid", "--events", "orders.jsonl").stdout
        self.assertIn("2026-03-02T09:01:00Z", expected)
        for lines in (":load paid.vpl\n:file orders.jsonl\n:why Paid\n", ":file orders.jsonl\n:load paid.vpl\n:whynot Paid\n",
                      ":load paid.vpl\n:file orders.jsonl\n:file orders.jsonl\n:why Paid\n"):
            self.assertIn(expected.replace("paid.vpl", "typed.vpl"), self.typed(lines), lines)

    def test_timeline_and_save_have_the_events_of_a_file_and_typed_ones(self) -> None:
        self.orders()
        self.path("paid.vpl", PAID)  # without an end of line
        said = self.typed(":load paid.vpl\n:file orders.jsonl\nOrder {id: 3}\nPayment {order: 3}\n:timeline\n:save kept\n")
        self.assertEqual(said.count("\nmatch "), 2, said)
        self.assertRegex(said, r"09:02:00 +\+2m +Payment as p")
        self.assertIn("1 passed", self.run_program("test", "kept.scn").stdout)
        with open(self.path("kept.scn"), encoding="utf-8") as scenario:
            expected = scenario.read().split("--- expect\n")[1]
        self.assertRegex(expected, r"^@2026-03-02T09:02:00Z +Paid {id: 1}\n@2026-03-02T09:09\S+ +Paid {id: 3}\n$")

    def test_looks_back_on_events_as_they_came(self) -> None:
        """The file is gone, and was not in the order of times."""
        self.path("Step.csv", "timestamp,n\n2026-03-02T09:00:05Z,1\n2026-03-02T09:00:01Z,2\n")
        live = self.start("interactive")
        live.output.readline()
        self.assertEqual(live.ask(":file Step.csv"), "2 events, 0 results\n")
        os.remove(self.path("Step.csv"))
        said, _ = live.process.communicate("stream Up = Step .where(n > prev(n)) .emit(n: n)\n:why Up\n:save up\n", timeout=60)
        self.assertNotIn("Step.csv", said)
        with open(self.path("up.scn"), encoding="utf-8") as scenario:
            self.assertRegex(scenario.read(), r"--- expect\n@2026-03-02T09:00:01Z +Up {n: 2}\n$")

    def test_looks_back_on_time_that_has_passed(self) -> None:
        self.path("order.evt", "@0s Order {id: 1}\n")
        said = self.typed("stream Lost = Order as o -> NOT Payment .within(5m) .emit(id: o.id)\n:why Lost\n:file order.evt\n:timeline\n:later 6m\n:timeline\n:why Found\n")
        self.assertRegex(said, r"(?s)the session has no events yet.*no match in 1 event\n.*00:05:00  deadline reached.*Found")

    def test_says_when_it_does_not_remember_all(self) -> None:
        self.path("long.jsonl", (json.dumps({"event_type": "Line", "timestamp": 1, "text": "x" * 100_000}) + "\n") * 700)
        self.assertIn("only the first 640 of 700 events", self.typed(":file long.jsonl\n:timeline\n"))

    def test_a_terminal(self) -> None:
        process, terminal = pty.fork()
        if process == 0:
            os.chdir(self.folder.name)
            os.execve(self.program, [self.program], os.environ | {"TERM": "xterm"})
        self.addCleanup(os.close, terminal)

        def see(words: str) -> str:
            return read_until(terminal, words)

        see("vpl> ")
        os.write(terminal, b"stream S = T .emi\t(x: x)\r")  # completed
        see("... ")
        os.write(terminal, b"\r")
        see("S is running")
        os.write(terminal, "T {x: \"ä\"}x\x7f\r".encode())
        see("S  x: \"ä\"")
        os.write(terminal, b"\x1b[A\r")  # the same again
        see("S  x: \"ä\"")
        os.write(terminal, b"\x04")
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(process, 0)[1]), 0)


if __name__ == "__main__":
    main()
