"""Windows events from .evtx files and from exports.   usage: windows_events_test.py PROGRAM"""
import gzip
import json
import pathlib
import re
import uuid

from program import Program, Row, main
from windows_logs import CHUNK, HEADER, SYSMON, Event, Hex, chunk, evtx, process

TEXT = 'a "b" <c> & \\d\r\n\x0f é}'
EVENTS = [Event(second, {"Command Line": TEXT, "Port": 443, "Access": Hex(0x1410), "Channel": "other", "Empty": "",
                         "Flags": Hex(2), "Details": "0x00000001",
                         "LogonGuid": uuid.UUID(int=0xAB)}) for second in (1, 2)]
FLAT = [{"timestamp": f"2026-03-02T09:00:0{second}Z", "EventID": 1, "EventRecordID": second, "Channel": SYSMON, "Computer": "pc1",
         "Provider_Name": "Microsoft-Windows-Sysmon", "CommandLine": TEXT, "Port": "443", "Access": "0x1410", "EventData_Channel": "other",
         "Empty": "", "Flags": "0x2", "Details": "0x00000001", "LogonGuid": "{00000000-0000-0000-0000-0000000000AB}"} for second in (1, 2)]


class Reading(Program):
    def read(self, content: str | bytes, *options: str, bad: int = 0, event: str = "SigmaEvent", name: str = "in") -> list[Row]:
        letters = pathlib.Path(self.path("bad.jsonl", ""))
        program = f"config input {{ sigma_events: {json.dumps(event == 'SigmaEvent')} }}\nstream S = {event} .emit()"
        done = self.run_program("run", "--dead-letter", str(letters), *options, "-e", program, self.path(name, content))
        self.said = done.stderr
        self.assertEqual(letters.read_bytes().count(b"\n"), bad, done.stderr)
        return [{key: value for key, value in json.loads(line).items() if key != "event_type"} for line in done.stdout.splitlines()]

    def numbers(self, content: str | bytes, bad: int = 0, name: str = "in") -> list[int]:
        rows = self.read(content, bad=bad, name=name)
        self.assertEqual(self.read(content, "--order", "time", bad=bad, name=name), rows)
        return [row["EventRecordID"] for row in rows]


class Exports(Reading):
    def test_xml(self) -> None:
        xml = [event.xml() for event in EVENTS]
        viewer = f'<?xml version="1.0" encoding="utf-8"?>\r\n<Events>{"".join(xml)}</Events>'
        for content in ("".join(xml), "\r\n".join(xml).encode("utf-16"), "\n".join(xml).encode("cp1252"), viewer, "\ufeff" + viewer,
                        "".join(f'Record 1\n<?xml version="1.0"?>\n{each}\n' for each in xml)):
            self.assertEqual(self.read(content), FLAT, content)

    def test_evtx_dump(self) -> None:
        objects = [event.evtx_dump() for event in EVENTS]
        for content in ("\n".join(map(json.dumps, objects)), json.dumps(objects), json.dumps(objects, indent=1, sort_keys=True).encode("utf-16"),
                        "".join(json.dumps(each, indent=2) for each in objects),
                        "".join(f"Record 1\n{json.dumps(each, indent=2)}\n" for each in objects)):
            for name in ("in", "in.json"):
                self.assertEqual(self.read(content, name=name), FLAT, content)

    def test_winlogbeat(self) -> None:
        [row] = self.read(json.dumps(EVENTS[0].winlogbeat()))
        self.assertEqual(row, FLAT[0] | {"@timestamp": EVENTS[0].time, "agent": {"type": "winlogbeat"}})

    def test_nxlog(self) -> None:
        event = process(1, "whoami")
        [row] = self.read(json.dumps(event.nxlog() | {"Keywords": -2**63}))
        self.assertEqual(row, row | self.read(event.xml())[0] | {"Keywords": "0x8000000000000000"})

    def test_integers_exported_as_floats(self) -> None:
        [row] = self.read('{"EventID": 4624.0, "LogonType": 10.0, "Ratio": 1.05, "HostVersion": "2.0"}')
        self.assertEqual(row, row | {"EventID": 4624, "LogonType": "10", "Ratio": "1.05", "HostVersion": "2.0"})

    def test_gaps_exported_as_nan_are_null(self) -> None:
        for shape in ('{"EventID": 1, "User": %s, "Ok": true}', '{"Event": {"System": {"EventID": 1, "Task": %s}, "EventData": {"Ok": true}}}',
                      '{"winlog": {"event_id": "1", "event_data": {"User": %s}}}', '{"EventID": 1, "agent": {"id": %s}}'):
            wanted = self.read(shape % "null")
            for gap in ("NaN", "nan", "-Infinity"):
                with self.subTest(shape % gap):
                    self.assertEqual(self.read(f"{shape % 'null'}\n{shape % gap}\n{shape % gap}\n"), wanted * 3)
                    self.assertIn("replaced with null: 2", self.said)

    def test_numbers_padded_by_an_exporter(self) -> None:
        [row] = self.read(Event(1, {"GrantedAccess": "0x00001410", "LogonId": "0x0000000000000000"}).xml())
        self.assertEqual((row["GrantedAccess"], row["LogonId"]), ("0x1410", "0x0"))

    def test_unnamed_data_and_user_data(self) -> None:
        for xml, members, fields in (
                ("<EventData><Data>a</Data><Data>&#x62;</Data></EventData>", {"EventData": {"Data": {"#text": ["a", "b"]}}}, {"Data": "a\nb"}),
                ("<UserData><X xmlns='u'><A><![CDATA[</Event>]]></A></X></UserData>",
                 {"UserData": {"X": {"#attributes": {"xmlns": "u"}, "A": "</Event>"}}}, {"A": "</Event>"}),
                ("<EventData><Data Name='A'>1</Data><Data Name='B'/></EventData>",
                 {"EventData": {"Data": [{"#text": "1", "@Name": "A"}, {"@Name": "B"}]}}, {"A": "1", "B": ""}),
                ("<EventData/><RenderingInfo><Message>m</Message><Level>Error</Level></RenderingInfo>",
                 {"EventData": None, "RenderingInfo": {"Message": "m", "Level": "Error"}}, {"Message": "m"})):
            for content in (f"<Event><System><EventID>7</EventID></System>{xml}</Event>", json.dumps({"Event": {"System": {"EventID": 7}} | members})):
                self.assertEqual(self.read(content), [{"timestamp": "1970-01-01T00:00:00Z", "EventID": 7} | fields])

    def test_a_truncated_event_does_not_affect_the_next(self) -> None:
        for write in (Event.xml, lambda event: json.dumps(event.nxlog()), lambda event: json.dumps(event.evtx_dump(), indent=2)):
            first, second, third = (write(process(i, "a")) for i in (1, 2, 3))
            self.assertEqual(self.numbers(f"{first}\n{second[:150]}\n{third}\n{first[:-9]}", bad=2), [1, 3])

    def test_other_programs_see_the_usual_types(self) -> None:
        event = process(1, "whoami")
        self.assertNotIn("Computer", self.read(json.dumps(event.nxlog()), event="SysmonProcessCreate")[0])
        self.assertEqual(self.read(event.xml(), event="Event")[0]["System"]["Computer"], "pc1")
        self.assertEqual(self.read(EVENTS[0].xml(), "--format", "windows", event="WindowsEvent"), FLAT[:1])


class Logs(Reading):
    PARTS = tuple([process(second, "whoami") for second in range(first, first + 3)] for first in (1, 4, 7))
    LOG = evtx(*PARTS)
    RECORDS = tuple(found.start() for found in re.finditer(rb"\*\*\0\0", LOG))

    def damaged(self, offset: int, content: bytes) -> bytes:
        return self.LOG[:offset] + content + self.LOG[offset + len(content):]

    def test_fields(self) -> None:
        self.assertEqual(self.read(evtx(EVENTS), "--strict"), FLAT)
        self.assertEqual(self.read(gzip.compress(evtx(EVENTS)), event="WindowsEvent", name="a.evtx.gz"), FLAT)

    def test_characters_beyond_the_basic_plane(self) -> None:
        self.assertEqual(self.read(evtx([Event(1, {"A": "a😀𐀀𝄞b"})]))[0]["A"], "a😀𐀀𝄞b")

    def test_empty_log_and_preallocated_chunks(self) -> None:
        self.assertEqual(self.numbers(evtx([])), [])
        self.assertEqual(self.numbers(evtx(self.PARTS[0]) + bytes(2 * CHUNK)), [1, 2, 3])

    def test_records_that_stale_headers_omit(self) -> None:
        stale = evtx(self.PARTS[0][:1], is_dirty=True)[:HEADER + 512]
        self.assertEqual(self.numbers(self.damaged(0, stale)), list(range(1, 10)))
        self.assertIn("not closed cleanly", self.said)

    def test_overwritten_records_in_free_space_are_not_events(self) -> None:
        reused = chunk([process(3, "whoami")], first=100)[:self.RECORDS[1] - HEADER]
        self.assertEqual(self.numbers(self.damaged(HEADER, reused)), list(range(3, 10)))

    def test_each_damaged_record_is_counted(self) -> None:
        for lost in (4, 5, 6):
            for offset in (0, 4, 24):  # signature, size, content
                log = self.damaged(self.RECORDS[lost - 1] + offset, b"\xff" * 4)
                self.assertEqual(self.numbers(log, bad=1), [i for i in range(1, 10) if i != lost])

    def test_damaged_headers(self) -> None:
        self.assertEqual(self.numbers(self.damaged(0, bytes(HEADER)), bad=1, name="a.evtx"), list(range(1, 10)))
        self.assertEqual(self.numbers(self.damaged(HEADER, b"\xff" * 512), name="a.evtx"), list(range(1, 10)))
        self.assertIn("checksum", self.said)
        self.run_program("run", "--strict", "-e", "stream S = WindowsEvent .emit()", "a.evtx", code=1)

    def test_a_file_without_bytes_is_damaged(self) -> None:
        self.assertEqual(self.numbers(b"", bad=1, name="a.evtx"), [])

    def test_missing_parts(self) -> None:
        self.assertEqual(self.numbers(self.damaged(HEADER + CHUNK, bytes(CHUNK)), bad=1), [1, 2, 3, 7, 8, 9])
        self.assertEqual(self.numbers(self.LOG[:self.RECORDS[7] + 40], bad=2), list(range(1, 8)))
        self.assertEqual(self.numbers(self.LOG[:HEADER + CHUNK], bad=1), [1, 2, 3])

    def test_a_checkpoint_resumes(self) -> None:
        for order in ("arrival", "time"):
            options = ("--checkpoint-dir", order, "--order", order)
            self.assertEqual(len(self.read(self.LOG, *options, name="a.evtx")), 9)
            [row] = self.read(self.LOG + chunk([process(10, "a")], 10), *options, name="a.evtx")
            self.assertEqual(row["EventRecordID"], 10)


if __name__ == "__main__":
    main()
