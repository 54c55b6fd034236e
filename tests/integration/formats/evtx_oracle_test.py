"""Binary XML, compared with libevtx where that is right, and else with MS-EVEN6.   usage: evtx_oracle_test.py PROGRAM"""
import json
import pathlib
import random
import re
from struct import pack

from binary_xml import (
    ARRAY,
    NESTED,
    Element,
    Entity,
    Instance,
    Node,
    Slot,
    Value,
    counted,
    utf16,
)
from libevtx import records_as_xml
from program import Program, Row, main
from windows_logs import Event, chunk, evtx, file_header

NULL, SID = (0, b""), bytes([1, 2, 0, 0, 0, 0, 0, 5]) + pack("<II", 32, 544)
SYSTEM = Element("System", [Element("EventID", ["7"])])
# libevtx reads arrays of these too.
REPEATABLE = [(1, utf16("é<&\0")), (2, b"a\xe9\x80\0"), (3, b"\x7f"), (4, b"\xfe"), (5, b"ab"), (6, b"\xff" * 2), (7, b"abcd"), (8, b"\xff" * 4),
              (9, b"abcdefgh"), (10, b"\xff" * 8), (11, pack("<f", 0.1)), *((12, pack("<d", x)) for x in (0, -1234.56789, 1e300, 1e999, float("nan"))),
              (15, bytes(range(160, 176))), *((17, pack("<Q", ticks)) for ticks in (0, 133000000001234567, 2**63 - 1)),
              (18, bytes(16)), (20, b"abcd"), (21, b"abcdefgh")]
VALUES = [*REPEATABLE, *((kind | ARRAY, data * 3) for kind, data in REPEATABLE), (13, bytes(4)), (13, b"\2\0\0\0"), (14, b"\xab\x01"),
          (19, SID), (1 | ARRAY, b""), (1 | ARRAY, utf16("a\0\0b")), NULL,
          *((1, utf16(each)) for each in ("", "\0", "\n", " \r\n", "\ufeffa", "0x00000001"))]


def text(value: str) -> Value:
    return 1, utf16(value)


def event(*content: Node) -> Element:
    return Element("Event", [SYSTEM, *content], {"xmlns": "urn:events"})


def item(*values: Value, content: list[Node] | None = None) -> Instance:
    return Instance(event(Element("EventData", [Element("Data", content or [Slot(0, is_optional=True)])])), values)


def nested() -> list[Instance]:
    """One template in every section."""
    inner = Element("n:Outer", [Element("Message", [Slot(0, True)], {"Name": Slot(1, True)}), Element("Level", ["1", Entity("amp"), "2"]),
                                Element("Parent", [Element("Child", [Slot(0, True)])])], {"xmlns:n": "u", "UserID": Slot(1, True)})
    return [Instance(event(Slot(0, True)), [Instance(Element(section, [Slot(0)]), [Instance(inner, values)])])
            for section in ("System", "EventData", "UserData", "RenderingInfo", "DebugData")
            for values in ([text("a"), text("b c")], [NULL, text("b")], [text("a"), NULL])]


def forwarded(name: str) -> Element:
    return event(Element("EventData", [Element("Data", [name, Entity("lt"), b"\x08A\0", b"\x07" + counted("&")], {"Name": name})]))


class Reading(Program):
    def rows(self, *arguments: str, bad: int = 0) -> list[Row]:
        letters = pathlib.Path(self.path("bad.jsonl", ""))
        done = self.run_program("run", "--dead-letter", str(letters), "-e", "stream S = WindowsEvent .emit()", *arguments)
        self.assertEqual(letters.read_bytes().count(b"\n"), bad, done.stderr)
        return [json.loads(line) for line in done.stdout.split("\n")[:-1]]

    def compare(self, log: str, has_padding: bool = False) -> int:
        """libevtx pads hexadecimal numbers, which Windows does not."""
        records = records_as_xml(log)
        self.assertNotIn("", records)
        for order in ("arrival", "time"):
            ours = self.rows("--order", order, log)
            theirs = self.rows("--order", order, "--format", "windows", self.path("oracle.xml", "".join(records).encode()))
            self.assertEqual(len(ours), len(records))
            for row, wanted in zip(ours, theirs, strict=True):
                for name, value in wanted.items():
                    if has_padding and row.get(name) != value:
                        wanted[name] = re.sub(r"^0x0+(?=[0-9a-f]+$)", "0x", str(value))
                self.assertEqual(list(row.items()), list(wanted.items()))
        return len(records)


class Oracle(Reading):
    def test_value_types_and_arrays(self) -> None:
        self.compare(self.path("a.evtx", evtx([item(value) for value in VALUES])))

    def test_a_special_character_at_each_position(self) -> None:
        chunks = [[item(text("a" * before + special + "z" * after)) for before in range(18) for after in range(18)] for special in "\0\x7f\x80\u0100語"]
        self.compare(self.path("a.evtx", evtx(*chunks)))

    def test_nested_templates(self) -> None:
        self.compare(self.path("a.evtx", evtx(nested(), nested()[::-1])))

    def test_many_and_long_names(self) -> None:
        chunks = [[Event(50 - number, {f"N{number}_{i}": i for i in range(100)} | {"L" * 300: "a"})] for number in range(50)]
        self.compare(self.path("a.evtx", evtx(*chunks)))

    def test_different_templates_with_one_guid_and_offset(self) -> None:
        chance = random.Random(1)
        chunks = [[Event(chance.randrange(3600), {name: name * chance.randrange(250, 260) for name in chance.sample("ABCD", 2)}) for _ in range(20)]
                  for _ in range(30)]
        self.compare(self.path("a.evtx", evtx(*chunks)))


class Specification(Reading):
    def test_values_that_libevtx_misreads(self) -> None:
        cases = [((3, b"\xfe"), "-2"), ((5, pack("<h", -2)), "-2"), ((7, pack("<i", -5)), "-5"), ((9, pack("<q", -2**63)), str(-2**63)),
                 ((12, pack("<d", 9.9999999)), "1.000000e+001"), ((12, pack("<d", -1e999)), "-Inf"), ((21, bytes(8)), "0x0"),
                 ((13 | ARRAY, pack("<II", 1, 0)), "true\nfalse"), ((16 | ARRAY, pack("<3I", 1, 2, 3)), "1\n2\n3"),
                 ((19 | ARRAY, SID * 2), "S-1-5-32-544\nS-1-5-32-544"), (text("\udc00é\ud800b\ud800"), "\ufffdé\ufffdb\ufffd"),
                 ((2, b"<a/>\x81"), "<a/>\ufffd"), ((0x23, utf16("<a/>")), "<a/>"), ((NESTED, b""), ""), (text("語" * 30000), "語" * 30000)]
        rows = self.rows("--strict", self.path("a.evtx", evtx([item(value) for value, _ in cases])))
        self.assertEqual([row["Data"] for row in rows], [wanted for _, wanted in cases])

    def test_integers_that_newer_versions_of_libevtx_reject(self) -> None:
        values = [(16, pack("<I", 2**31 + 1)), (16, pack("<Q", 2**62 + 1)), (8, pack("<H", 25185)), (8, b"")]
        rows = self.rows("--strict", self.path("a.evtx", evtx([item(value) for value in values])))
        self.assertEqual([row["Data"] for row in rows], [str(2**31 + 1), str(2**62 + 1), "25185", ""])

    def test_a_system_time_has_milliseconds(self) -> None:
        """Newer versions of libevtx pad them to nine digits."""
        time, wanted = pack("<8H", 2024, 2, 4, 29, 9, 1, 2, 30), "2024-02-29T09:01:02.030Z"
        rows = self.rows("--strict", self.path("a.evtx", evtx([item((18, time)), item((18 | ARRAY, time * 3))])))
        self.assertEqual([row["Data"] for row in rows], [wanted, "\n".join([wanted] * 3)])

    def test_text_around_substitutions(self) -> None:
        [row] = self.rows(self.path("a.evtx", evtx([item((4, b"\1"), NULL, content=["a", Slot(0), Slot(1), "b", Slot(0)])])))
        self.assertEqual(row["Data"], "a1b1")

    def test_an_event_without_data(self) -> None:
        [row] = self.rows(self.path("a.evtx", evtx([Instance(event(Slot(0, True)), [NULL])])))
        self.assertEqual(row["EventID"], 7)

    def test_records_of_another_log_in_free_space_are_not_events(self) -> None:
        exported = chunk([item(text("a"))]).rstrip(b"\0")
        log = file_header(1, 1) + exported + chunk([item(text("b"))] * 3, first=500)[len(exported):]
        self.assertEqual([row["Data"] for row in self.rows("--strict", self.path("a.evtx", log))], ["a"])

    def test_elements_without_a_template(self) -> None:
        a, b, c = self.rows(self.path("a.evtx", evtx([forwarded("a"), forwarded("b"), item(Element("c", ["d"]))])))
        self.assertEqual((a["a"], b["b"], c["c"]), ("a<A&", "b<A&", "d"))

    def test_invalid_and_excessive_records_do_not_affect_others(self) -> None:
        wide, chain, deep = text("a"), text("a"), Element("A")
        for _ in range(12):
            wide = Instance(Element("A", [Slot(0)] * 20), [wide])
        for _ in range(40):
            chain, deep = Instance(Element("A", [Slot(0)]), [chain]), Element("A", [deep])
        records = [*map(item, [wide, chain, deep, (1, b"odd"), (8, b"odd"), (15, b"a"), (19, SID[:-1]), (0x7F, b"a"), (8 | ARRAY, bytes(7)), (NESTED, b"\x0c")]),
                   item(), item(content=[b"\x3f"]), item(text("a" * 9000), content=[Slot(0)] * 5000), event(*[Element("A" * 9000)] * 200), Element("Event")]
        log = self.path("a.evtx", evtx(*([record, item(text("next"))] for record in records)))
        for order in ("arrival", "time"):
            self.assertEqual([row["Data"] for row in self.rows("--order", order, log, bad=len(records))], ["next"] * len(records))

    def test_more_templates_than_the_cache_holds(self) -> None:
        texts = [f"{number % 50:02}" * 7000 for number in range(100)] + [f"{number}" * 4500 for number in range(100, 200)]
        log = evtx(*([item(content=[each])] * 2 for each in texts))
        self.assertEqual([row["Data"] for row in self.rows(self.path("a.evtx", log))][1::2], texts)

    def test_merged_logs(self) -> None:
        events = [Event(second, {"A": f"{second} " * 500}) for second in range(600)]
        logs = [self.path(f"{i}.evtx", evtx(*(events[begin:begin + 20:2] for begin in range(i, 600, 20)))) for i in (0, 1)]
        for options in (("--order", "arrival"), ("--order", "time", "--workers", "1"), ("--order", "time", "--workers", "2")):
            self.assertEqual([row["A"] for row in self.rows(*options, *logs)], [each.data["A"] for each in events])

    def test_order_by_another_time_field(self) -> None:
        log = self.path("a.evtx", evtx([Event(second, {"At": f"2026-01-0{9 - second}T00:00:00Z"}) for second in (1, 2, 3)]))
        self.assertEqual([row["EventRecordID"] for row in self.rows("--order", "time", "--time-field", "At", log)], [3, 2, 1])


if __name__ == "__main__":
    main()
