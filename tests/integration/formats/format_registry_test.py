"""What is derived from the format descriptors, and MessagePack files.   usage: format_registry_test.py PROGRAM"""
import gzip
import json
import pathlib
import re
import struct

from program import Program, Row, main

REFERENCE = pathlib.Path(__file__).resolve().parents[3] / "docs/reference/formats.md"
START = 1772442000


def pack(value: object) -> bytes:
    """By the tables of the specification."""
    if value is None or isinstance(value, bool):
        return {None: b"\xc0", False: b"\xc2", True: b"\xc3"}[value]
    if isinstance(value, int):
        return struct.pack(">Bq", 0xD3, value)
    if isinstance(value, float):
        return struct.pack(">Bd", 0xCB, value)
    if isinstance(value, str):
        return struct.pack(">BH", 0xDA, len(value.encode())) + value.encode()
    if isinstance(value, list):
        return struct.pack(">BI", 0xDD, len(value)) + b"".join(map(pack, value))
    assert isinstance(value, dict)
    return struct.pack(">BH", 0xDE, len(value)) + b"".join(pack(key) + pack(each) for key, each in value.items())


def event(second: int, value: object) -> bytes:
    return pack({"event_type": "T", "timestamp": START + second, "v": value})


class Formats(Program):
    def read(self, name: str, content: bytes, *options: str, code: int = 0) -> list[Row]:
        rules = self.path("rules.vpl", "stream S = T .emit(v: v)\n")
        done = self.run_program("run", rules, self.path(name, content), *options, code=code)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def test_the_reference_is_current(self) -> None:
        self.assertEqual(REFERENCE.read_text(), self.run_program("manual", "--format", "formats").stdout)

    def test_options_accept_what_the_reference_lists(self) -> None:
        rows = re.findall(r"^\| `([\w-]+)`[^|]*\|[^|]*\|( yes)? \|( yes)? \|( yes)? \|", REFERENCE.read_text(), re.MULTILINE)
        self.assertGreaterEqual(len(rows), 13)
        for name, files, source, sink in rows:
            self.read("empty", b"", "--format", name, code=0 if files else 2)
            connector = f'connector C = mqtt(host: "127.0.0.1", topic: "t", format: "{name}", columns: "v", schema: "v")\n'
            for stream, is_listed in (("T.from(C) .emit(v: v)", source), ("T .emit(v: v) .to(C)", sink)):
                self.run_program("check", self.path("c.vpl", f"{connector}stream S = {stream}\n"), code=0 if is_listed else 1)

    def test_msgpack_is_found_by_option_extension_and_content(self) -> None:
        values = [13, 10, -2**63, 1.5, None, True, "größe\r\n ", [1, {"k": []}]]
        content = b"".join(event(i, value) for i, value in enumerate(values))
        expected = [{"event_type": "S", "timestamp": f"2026-03-02T09:00:0{i}Z", "v": value} for i, value in enumerate(values)]
        self.assertEqual(self.read("a.csv", content, "--format", "msgpack"), expected)
        self.assertEqual(self.read("a.msgpack.gz", gzip.compress(content)), expected)
        self.assertEqual(self.read("maps", content), expected)
        self.assertEqual(self.read("array", b"\x98" + content), expected)

    def test_msgpack_is_sorted_across_chunks(self) -> None:
        seconds = [i * 7 % 3000 for i in range(3000)]
        rows = self.read("a.msgpack", b"".join(event(i, f"{i:1000}") for i in seconds), "--order", "time")
        self.assertEqual([int(row["v"]) for row in rows], sorted(seconds))

    def test_msgpack_time_fields(self) -> None:
        content = pack({"type": "T", "at": START, "meta": {"at": START + 1}, "v": 1})
        for second, field in enumerate(("at", "meta.at")):
            self.assertEqual(self.read("a.msgpack", content, "--time-field", field)[0]["timestamp"], f"2026-03-02T09:00:0{second}Z")

    def test_msgpack_resumes_after_the_last_record(self) -> None:
        self.assertEqual(len(self.read("a.msgpack", event(0, 0), "--state-dir", "state")), 1)
        self.assertEqual([row["v"] for row in self.read("a.msgpack", event(0, 0) + event(1, 1), "--state-dir", "state")], [1])

    def test_damaged_msgpack_is_reported(self) -> None:
        rows = self.read("a.msgpack", event(0, 0) + pack("no map") + event(1, 1) + event(2, 2)[:-1], "--dead-letter", "bad")
        self.assertEqual([row["v"] for row in rows], [0, 1])
        self.assertEqual([json.loads(line)["line"] for line in pathlib.Path(self.path("bad")).read_text().splitlines()], [2, 4])
        self.read("a.msgpack", event(0, 0) + b"\xc1" + event(1, 1), code=1)
        self.read("a.msgpack", b"\x92" + event(0, 0), code=1)

    def test_options_of_text_are_rejected_for_msgpack(self) -> None:
        self.read("a.msgpack", event(0, 0), "--records", "v[]", code=1)
        self.read("a.msgpack", event(0, 0), "--encoding", "latin1", code=1)


if __name__ == "__main__":
    main()
