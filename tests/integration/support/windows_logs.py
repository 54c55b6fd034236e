"""Writes Windows events as .evtx (by MS-EVEN6) and as the usual exports.

As a script, it rewrites the logs of examples/sigma.
"""
import dataclasses
import gzip
import pathlib
import struct
import uuid
import zlib
from collections.abc import Sequence
from typing import Any
from xml.sax.saxutils import escape

from binary_xml import ChunkWriter, Element, Instance, Slot, utf16

SYSMON = "Microsoft-Windows-Sysmon/Operational"
HEADER, CHUNK = 4096, 65536
START = 1772442000  # 2026-03-02T09:00:00Z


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


def typed(value: object) -> tuple[int, bytes]:
    if isinstance(value, int):
        return 0x14 if isinstance(value, Hex) else 0x08, struct.pack("<I", value)
    return (0x0F, value.bytes_le) if isinstance(value, uuid.UUID) else (0x01, utf16(str(value)))


def instance(event: Event) -> Instance:
    time = struct.pack("<Q", (START + event.second + 11644473600) * 10**7)
    system = [Element("Provider", [], {"Name": Slot(0)}), Element("EventID", [Slot(1)]), Element("TimeCreated", [], {"SystemTime": Slot(2)}),
              Element("EventRecordID", [Slot(3)]), Element("Channel", [Slot(4)]), Element("Computer", [Slot(5)])]
    items = [Element("Data", [Slot(index)], {"Name": name}) for index, name in enumerate(event.data, len(system))]
    values = [typed(event.provider), typed(event.event_id), (0x11, time), *map(typed, [event.second, event.channel, "pc1", *event.data.values()])]
    return Instance(Element("Event", [Element("System", system), Element("EventData", items)]), values)


def chunk(events: Sequence[Event | Instance | Element], first: int = 1) -> bytes:
    writer, last, final = ChunkWriter(), 0, first + len(events) - 1
    out = writer.out
    for number, event in enumerate(events, first):
        last = len(out)
        writer.record(instance(event) if isinstance(event, Event) else event, number)
    struct.pack_into("<8s4Q4I", out, 0, b"ElfChnk", first, final, first, final, 128, last, len(out), zlib.crc32(out[512:]))
    struct.pack_into("<I", out, 124, zlib.crc32(out[:120] + out[128:512]))
    assert len(out) <= CHUNK
    return bytes(out.ljust(CHUNK, b"\0"))


def evtx(*chunks: Sequence[Event | Instance | Element], is_dirty: bool = False) -> bytes:
    body, number = bytearray(), 1
    for events in chunks:
        body += chunk(events, number)
        number += len(events)
    return file_header(len(chunks), number - 1, is_dirty) + body


def file_header(chunks: int, records: int, is_dirty: bool = False) -> bytes:
    header = struct.pack("<8s3QI4H", b"ElfFile", 0, chunks - 1, records + 1, 128, 1, 3, HEADER, chunks).ljust(120, b"\0")
    return (header + struct.pack("<II", is_dirty, zlib.crc32(header))).ljust(HEADER, b"\0")


def process(second: int, command: str) -> Event:
    return Event(second, {"Image": f"C:\\Windows\\System32\\{command.split()[0]}.exe", "CommandLine": command})


def failed_logon(second: int, user: str) -> Event:
    return Event(second, {"TargetUserName": user, "LogonType": 3}, 4625, "Security")


if __name__ == "__main__":
    EXAMPLE = pathlib.Path(__file__).resolve().parents[3] / "examples/sigma"
    for log, records in (("Security", [failed_logon(5, "bob"), *(failed_logon(second, "admin") for second in (10, 12, 15))]),
                         ("Sysmon", [process(1, "notepad"), process(70, "whoami /priv"), process(200, "vssadmin delete shadows /all")])):
        (EXAMPLE / f"logs/{log}.evtx.gz").write_bytes(gzip.compress(evtx(records), mtime=0))
