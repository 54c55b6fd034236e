"""Writes Windows events as .evtx (by MS-EVEN6) and as the usual exports.

As a script, it rewrites the logs of examples/sigma.
"""
import dataclasses
import gzip
import pathlib
import struct
import uuid
import zlib
from collections.abc import Iterator, Sequence
from itertools import count
from typing import Any
from xml.sax.saxutils import escape

SYSMON = "Microsoft-Windows-Sysmon/Operational"
HEADER, CHUNK = 4096, 65536
START = 1772442000  # 2026-03-02T09:00:00Z
Element = tuple[str, dict[str, str | None], "list[Element] | None"]  # None stands for the next value of the record


class Hex(int):
    def __str__(self) -> str:
        return hex(self)


@dataclasses.dataclass
class Event:
    second: int
    data: dict[str, Any]
    event_id: int = 1
    channel: str = SYSMON

    @property
    def time(self) -> str:
        return f"2026-03-02T09:{self.second // 60:02}:{self.second % 60:02}Z"

    @property
    def provider(self) -> str:
        return "Microsoft-Windows-" + ("Sysmon" if self.channel == SYSMON else "Security-Auditing")

    def texts(self) -> dict[str, str]:
        return {name: f"{{{value}}}" if isinstance(value, uuid.UUID) else str(value) for name, value in self.data.items()}

    def xml(self) -> str:
        items = "".join(f"<Data Name='{name}'>{escape(text)}</Data>" for name, text in self.texts().items())
        return (f"<Event xmlns='http://schemas.microsoft.com/win/2004/08/events/event'><System><Provider Name='{self.provider}'/>"
                f"<EventID Qualifiers='0'>{self.event_id}</EventID><TimeCreated SystemTime='{self.time}'/><EventRecordID>{self.second}</EventRecordID>"
                f"<Channel>{self.channel}</Channel><Computer>pc1</Computer></System><EventData>{items}</EventData></Event>")

    def evtx_dump(self) -> dict[str, Any]:
        system = {"Provider": {"#attributes": {"Name": self.provider}}, "EventID": {"#attributes": {"Qualifiers": 0}, "#text": self.event_id},
                  "TimeCreated": {"#attributes": {"SystemTime": self.time}}, "EventRecordID": self.second, "Correlation": None,
                  "Channel": self.channel, "Computer": "pc1"}
        data = {name: value if type(value) is int else str(value) for name, value in self.data.items()}
        return {"Event": {"#attributes": {"xmlns": "urn:events"}, "System": system, "EventData": data}}

    def winlogbeat(self) -> dict[str, Any]:
        return {"@timestamp": self.time, "agent": {"type": "winlogbeat"},
                "winlog": {"event_data": self.texts(), "event_id": str(self.event_id), "record_id": self.second, "channel": self.channel,
                           "computer_name": "pc1", "provider_name": self.provider, "logon": {"id": "0x1"}}}

    def nxlog(self) -> dict[str, Any]:
        return {"EventTime": self.time[:-1].replace("T", " "), "Hostname": "pc1", "EventID": self.event_id, "SourceName": self.provider,
                "RecordNumber": self.second, "Channel": self.channel} | self.texts()


def put_text(out: bytearray, text: str) -> None:
    out += struct.pack("<H", len(text)) + text.encode("utf-16le")


def put_name(out: bytearray, name: str) -> None:
    code = 0
    for character in name:
        code = (code * 65599 + ord(character)) & 0xFFFF
    out += struct.pack("<IIH", len(out) + 4, 0, code)
    put_text(out, name)
    out += bytes(2)


def open_size(out: bytearray) -> int:
    out += bytes(4)
    return len(out)


def close_size(out: bytearray, begin: int) -> None:
    struct.pack_into("<I", out, begin - 4, len(out) - begin)


def put_element(out: bytearray, element: Element, slots: Iterator[bytes]) -> None:
    name, attributes, children = element
    out += b"\x41\xff\xff" if attributes else b"\x01\xff\xff"
    whole = open_size(out)
    put_name(out, name)
    for key, text in attributes.items():  # at most one
        listed = open_size(out)
        out += b"\x06"
        put_name(out, key)
        out += next(slots) if text is None else b"\x05\x01"
        if text is not None:
            put_text(out, text)
        close_size(out, listed)
    if children == []:
        out += b"\x03"
    else:
        out += b"\x02" + (next(slots) if children is None else b"")
        for child in children or []:
            put_element(out, child, slots)
        out += b"\x04"
    close_size(out, whole)


def typed(value: object) -> tuple[int, bytes]:
    if isinstance(value, int):
        return 0x14 if isinstance(value, Hex) else 0x08, struct.pack("<I", value)
    return (0x0F, value.bytes_le) if isinstance(value, uuid.UUID) else (0x01, str(value).encode("utf-16le", "surrogatepass"))


def put_record(out: bytearray, event: Event, number: int, templates: dict[str, int]) -> None:
    """The first record with these fields holds their template."""
    time = struct.pack("<Q", (START + event.second + 11644473600) * 10**7)
    values = [typed(event.provider), typed(event.event_id), (0x11, time), *map(typed, [event.second, event.channel, "pc1", *event.data.values()])]
    begin = len(out)
    out += b"**\0\0" + struct.pack("<IQ", 0, number) + time + b"\x0f\x01\x01\x00\x0c\x01" + bytes(4)
    template = templates.setdefault(",".join(event.data), len(out) + 4)
    out += struct.pack("<I", template)
    if template == len(out):
        out += bytes(20)
        definition = open_size(out)
        out += b"\x0f\x01\x01\x00"
        system: list[Element] = [("Provider", {"Name": None}, []), ("EventID", {}, None), ("TimeCreated", {"SystemTime": None}, []),
                                 ("EventRecordID", {}, None), ("Channel", {}, None), ("Computer", {}, None)]
        items: list[Element] = [("Data", {"Name": name}, None) for name in event.data]
        put_element(out, ("Event", {}, [("System", {}, system), ("EventData", {}, items)]),
                    (struct.pack("<BHB", 0x0D, i, kind) for i, (kind, _) in enumerate(values)))
        out += b"\0"
        close_size(out, definition)
    out += struct.pack("<I", len(values)) + b"".join(struct.pack("<HH", len(data), kind) for kind, data in values)
    out += b"".join(data for _, data in values) + bytes(5)
    out += bytes(-len(out) % 8)
    for place in (begin + 4, len(out) - 4):
        struct.pack_into("<I", out, place, len(out) - begin)


def chunk(events: Sequence[Event], first: int = 1) -> bytes:
    out, last, final = bytearray(512), 0, first + len(events) - 1
    templates: dict[str, int] = {}
    for number, event in zip(count(first), events):
        last = len(out)
        put_record(out, event, number, templates)
    struct.pack_into("<8s4Q4I", out, 0, b"ElfChnk", first, final, first, final, 128, last, len(out), zlib.crc32(out[512:]))
    struct.pack_into("<I", out, 124, zlib.crc32(out[:120] + out[128:512]))
    assert len(out) <= CHUNK
    return bytes(out.ljust(CHUNK, b"\0"))


def evtx(*chunks: Sequence[Event], is_dirty: bool = False) -> bytes:
    body, number = b"", 1
    for events in chunks:
        body += chunk(events, number)
        number += len(events)
    header = struct.pack("<8s3QI4H", b"ElfFile", 0, len(chunks) - 1, number, 128, 1, 3, HEADER, len(chunks)).ljust(120, b"\0")
    return (header + struct.pack("<II", is_dirty, zlib.crc32(header))).ljust(HEADER, b"\0") + body


def process(second: int, command: str) -> Event:
    return Event(second, {"Image": f"C:\\Windows\\System32\\{command.split()[0]}.exe", "CommandLine": command})


def failed_logon(second: int, user: str) -> Event:
    return Event(second, {"TargetUserName": user, "LogonType": 3}, 4625, "Security")


if __name__ == "__main__":
    EXAMPLE = pathlib.Path(__file__).resolve().parents[3] / "examples/sigma"
    for log, records in (("Security", [failed_logon(5, "bob"), *(failed_logon(second, "admin") for second in (10, 12, 15))]),
                         ("Sysmon", [process(1, "notepad"), process(70, "whoami /priv"), process(200, "vssadmin delete shadows /all")])):
        (EXAMPLE / f"logs/{log}.evtx.gz").write_bytes(gzip.compress(evtx(records), mtime=0))
