"""W3C extended logs, InfluxDB line protocol and XML, in files and messages.   usage: text_formats_test.py PROGRAM"""
import contextlib
import http.client
import json
import pathlib
import socket

from connectors import Run
from program import Program, Row, main
from waiting import wait_until

from server import free_port


def fields(rows: list[Row]) -> list[Row]:
    return [{name: value for name, value in row.items() if name not in ("event_type", "timestamp", "_topic")} for row in rows]


def rows_in(path: str) -> list[Row]:
    file = pathlib.Path(path)
    return [json.loads(line) for line in file.read_text().split("\n")[:-1]] if file.exists() else []


class Files(Program):
    def read(self, event: str, content: str | bytes, *options: str, bad: int = 0, name: str = "in.txt") -> list[Row]:
        """The events of one type, in the detected format."""
        letters = self.path("bad.jsonl", "")
        done = self.run_program("run", "--dead-letter", letters, *options, "-e", f"stream S = {event} .emit()", self.path(name, content))
        self.assertEqual(len(rows_in(letters)), bad, done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]


class W3c(Files):
    CHANGING = "#Fields: date time a b\n2026-03-02 09:00:02 1 2\n#Fields: b date time\n3 2026-03-02 09:00:01\n"

    def test_iis(self) -> None:
        log = ("\ufeff#Software: IIS\r\n#Fields: date time cs-uri-query cs(User-Agent) cs-username sc-status\r\n"
               '2026-03-02 09:00:00 12 "a+b,c - 200\r\n2026-03-02 09:00:01 short\r\n')
        self.assertEqual(self.read("w3c", log, bad=1), [{
            "event_type": "S", "timestamp": "2026-03-02T09:00:00Z", "date": "2026-03-02", "time": "09:00:00",
            "cs-uri-query": "12", "cs(User-Agent)": '"a+b,c', "cs-username": None, "sc-status": 200}])

    def test_cloudfront(self) -> None:
        log = "#Version: 1.0\n#Fields: sc-content-type time-taken\ntext/html; charset=utf-8\t0.002\n"
        self.assertEqual(fields(self.read("w3c", log)), [{"sc-content-type": "text/html; charset=utf-8", "time-taken": 0.002}])

    def test_quotes_and_the_date_directive(self) -> None:
        rows = self.read("w3c", '#Date: 12-Jan-1996 00:00:00\n#Fields: time a\n00:34:23 "x ""y"""\n#Date: 1996-01-13 00:00:00\n01:00 "-"\n')
        self.assertEqual([(row["timestamp"], row["a"]) for row in rows], [("1996-01-12T00:34:23Z", 'x "y"'), ("1996-01-13T01:00:00Z", "-")])

    def test_changing_fields_survive_sorting(self) -> None:
        self.assertEqual([row["b"] for row in self.read("w3c", self.CHANGING)], [2, 3])
        self.assertEqual([row["b"] for row in self.read("w3c", self.CHANGING, "--order", "time")], [3, 2])

    def test_changing_fields_survive_a_restart(self) -> None:
        options = ("--checkpoint-dir", self.path("state"))
        self.read("w3c", self.CHANGING, *options)
        self.assertEqual([row["b"] for row in self.read("w3c", self.CHANGING + "4 2026-03-02 09:00:03\n", *options)], [4])


class LineProtocol(Files):
    def test_types_and_escapes(self) -> None:
        line = r'a\ b\,c,t\=k=x\ y\,z,n=7,p=C:\d f=1,e=-1.5e3,i=-9223372036854775808i,u=3u,b=T,n=FALSE,s="a, \"b\"=\\"'
        expected = {"t=k": "x y,z", "n": "7", "p": "C:\\d", "f": 1.0, "e": -1500.0, "i": -2**63, "u": 3, "b": True, "n_1": False, "s": 'a, "b"=\\'}
        self.assertEqual(repr(fields(self.read("`a b,c`", f"# DML\r\n{line}\r\nother v=1\r\n"))), repr([expected]))

    def test_precision(self) -> None:
        for fraction in ("", "123", "123456", "123456789"):
            self.assertEqual(self.read("m", f"m v=1 1772442000{fraction}\n")[0]["timestamp"], f"2026-03-02T09:00:00.{fraction}".rstrip(".") + "Z")
        self.assertEqual(self.read("m", "m,t=a v=1 2000\n", "--time-unit", "ms")[0]["timestamp"], "1970-01-01T00:00:02Z")

    def test_bad_points(self) -> None:
        bad = ["m", "m,t v=1", "m,t= v=1", "m v=", "m v=1,", "m v=x", "m v=NaN", "m v=1.5i", "m v=-1u", "m v=9223372036854775808i",
               'm v="a', 'm v="a"b', "m v=1 1.5"]
        self.assertEqual(fields(self.read("m", "\n".join([*bad, "m v=2i"]), "--format", "influx", bad=len(bad))), [{"v": 2}])


class Xml(Files):
    def ids(self, content: str | bytes, *options: str, bad: int = 0) -> list[object]:
        return [row.get("id") for row in self.read("T", content, "--event-type", "T", *options, bad=bad)]

    def test_fields(self) -> None:
        document = ('<!DOCTYPE r [<!ENTITY co "A]>B">]>\r\n<r xmlns="u" xmlns:n="v"><!-- <e id="0"/> -->\r\n<n:e id="007" n:op="a>b">'
                    '<t>&co;&amp;&#xe9;</t><t><![CDATA[ </n:e>]]></t><p unit="EUR"> 5.5 </p><z xsi:nil="true"/></n:e><e ok="true"/></r>')
        self.assertEqual(fields(self.read("e", document)),
                         [{"id": "007", "op": "a>b", "t": ["A]>B&é", " </n:e>"], "p": {"unit": "EUR", "_text": 5.5}, "z": None}, {"ok": True}])

    def test_which_elements_are_events(self) -> None:
        for document, expected in (
                ("<r/>", []), ('<e id="1"/>', [1]), ('<r><e id="1"/></r>', [1]), ("<e><id>1</id><t>a</t><t>b</t></e>", [1]),
                ('<e id="1"><i n="1"/><i n="2"/></e><e id="2"/>', [1, 2]), ('<r><e id="1"/><e id="2"/></r><r><e id="3"/></r>', [1, 2, 3]),
                ('<rss v="2"><c><title>x</title><image id="9"/><e id="1"/><e id="2"/></c></rss>', [1, 2])):
            self.assertEqual(self.ids(document), expected, document)

    def test_records_selects_elements(self) -> None:
        document = '<r><a><e id="1"/></a><a><e id="2"/></a><b><e id="3"/></b></r>'
        for path, expected in (("e", [1, 2, 3]), ("a/e", [1, 2]), ("r.b.e[]", [3]), ("x", [])):
            self.assertEqual(self.ids(document, "--records", path, bad=0 if expected else 1), expected)

    def test_windows_events(self) -> None:
        event = ("<Event><System><TimeCreated SystemTime='2026-03-02T09:00:00Z'/></System>"
                 "<EventData><Data Name='Image'>a.exe</Data><Data Name='Pid'>4</Data></EventData></Event>\n")
        for document, count in ((event, 1), (event * 2, 2), (f"<Events>{event}</Events>", 1), (f"<Events>{event * 2}</Events>", 2)):
            self.assertEqual([(row["timestamp"], row["EventData"]) for row in self.read("Event", document)],
                             [("2026-03-02T09:00:00Z", {"Image": "a.exe", "Pid": 4})] * count)

    def test_the_time_is_found_by_its_values(self) -> None:
        times = [f"2026-03-02T09:00:0{second}Z" for second in range(4)]
        rows = self.read("e", "".join(f'<e><seen at="{time}"/></e>' for time in times))
        self.assertEqual([row["timestamp"] for row in rows], times)

    def test_encodings(self) -> None:
        for encoding in ("UTF-8", "UTF-16", "ISO-8859-2", "windows-1250"):
            self.assertEqual(self.ids(f'<?xml version="1.0" encoding="{encoding}"?><e id="Łódź"/>'.encode(encoding)), ["Łódź"])
        self.assertEqual(self.ids('\ufeff<e id="1"/>'), [1])

    def test_reading_continues_after_a_bad_record(self) -> None:
        for bad in ("<e><a></e>", '<e id="0">', '<e id="0/>\n', "<e>&unknown;</e>", "text", "</x>", f"<e>{'<a>' * 40}{'</a>' * 40}</e>",
                    f"<e><a>{'x' * (1 << 21)}</a></e>"):
            self.assertEqual(self.ids(f'<r><e id="1"/>{bad}<e id="2"/><e id="3"/></r>', bad=1), [1, 2, 3], bad[:40])

    def test_truncation_is_reported(self) -> None:
        for end in ("", "<e><id>3"):
            self.assertEqual(self.ids(f'<r><e id="1"/><e id="2"/>{end}', bad=1), [1, 2])

    def test_entities_are_internal_and_bounded(self) -> None:
        external = self.path("entity.txt", "7")
        nested = '<!ENTITY n0 "0123456789">' + "".join(f'<!ENTITY n{level + 1} "{f"&n{level};" * 10}">' for level in range(6))
        doctype = f'<!DOCTYPE r SYSTEM "r.dtd" [<!ENTITY x SYSTEM "{external}">{nested}]>'
        self.assertEqual(self.ids(f'{doctype}<r><e><id>&x;</id></e><e id="&n6;"/><e id="&other;"/><e id="&n0;"/></r>', bad=3), ["0123456789"])

    def test_a_document_larger_than_a_chunk(self) -> None:
        document = "<r>" + "".join(f'<e id="{number}"><t>{"x" * 1000}</t></e>' for number in range(3000)) + "</r>"
        self.assertEqual(self.ids(document), list(range(3000)))


class Detection(Files):
    def test_content_overrides_a_csv_extension_but_not_an_explicit_format(self) -> None:
        for text in ("#Fields: a v\nx 1\n", "T,a=x v=1i\n", "<T a='x' v='1'/>\n"):
            self.assertEqual(fields(self.read("T", text, "--event-type", "T", name="in.csv")), [{"a": "x", "v": 1}])
            self.assertEqual([row["line"] for row in self.read("lines", text, "--format", "lines")], text.splitlines())

    def test_other_text_is_a_log_of_lines(self) -> None:
        for text in ("<ada> hello there\n<bob> hi, you\n<ada> bye now\n", "starting up\nready, at last\nstopped by user\n"):
            self.assertEqual([row["line"] for row in self.read("lines", text)], text.splitlines())


class Messages(Program):
    def check(self, parameters: str, messages: list[bytes], expected: list[object], bad: int) -> list[Row]:
        port = free_port()
        self.path("rules.vpl", f'connector In = http(port: {port}, path: "/in", {parameters})\n'
                               'connector Out = file(path: "out.jsonl")\nstream S = R.from(In) .emit(v: v) .to(Out)\n')
        run = Run(self, "--state-dir", "state")

        def is_listening() -> bool:
            self.assertIsNone(run.process.poll(), run.said())
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        wait_until(is_listening, "the port is open")
        for message in messages:
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
                connection.request("POST", "/in", message)
                connection.getresponse().read()
        wait_until(lambda: len(rows_in(self.path("out.jsonl"))) >= len(expected), "all rows are written")
        self.assertEqual(run.stop(), 0, run.said())
        rows = rows_in(self.path("out.jsonl"))
        self.assertEqual([row["v"] for row in rows], expected)
        self.assertEqual(len(rows_in(self.path("state/dead-letters.jsonl"))), bad)
        return rows

    def test_w3c_directives_apply_within_a_message(self) -> None:
        self.check('format: "w3c"', [b"#Fields: a v\n0 1\n0 2\n", b"0 9\n", b"#Fields: v\n3\n"], [1, 2, 3], bad=1)

    def test_w3c_columns(self) -> None:
        self.check('format: "w3c", columns: ["a", "v"]', [b"#Fields: a v", b"0 1", b"#Fields: v a", b"#Fields: v a\n2 0"], [1, 2], bad=1)

    def test_line_protocol(self) -> None:
        rows = self.check('format: "influx"', [b'# DML\nR v=1i 1772442000000000001\nR v=\nother v=2\nR v="3"'], [1, "3"], bad=1)
        self.assertEqual(rows[0]["timestamp"], "2026-03-02T09:00:00.000000001Z")

    def test_xml(self) -> None:
        messages = [b'<e v="1">\n<i n="1"/><i n="2"/></e>', b"<e><v>", b'<r><e v="2"/><e v="3"/></r>', '<e v="é"/>'.encode("utf-16")]
        self.check('format: "xml"', messages, [1, 2, 3, "é"], bad=1)

    def test_xml_in_utf16_without_a_byte_order_mark(self) -> None:
        self.check('format: "xml"', ['<e v="1"/>'.encode("utf-16-le"), b'<e v="2"/>'], [1, 2], bad=0)

    def test_xml_is_converted_only_once(self) -> None:
        self.check('format: "xml", encoding: "latin1"', [b'<?xml version="1.0" encoding="ISO-8859-1"?><e v="\xe9"/>'], ["é"], bad=0)

    def test_xml_records(self) -> None:
        self.check('format: "xml", records: "i"', [b'<e v="9"/>', b'<e v="9"><i v="1"/><i v="2"/></e>'], [1, 2], bad=1)


if __name__ == "__main__":
    main()
