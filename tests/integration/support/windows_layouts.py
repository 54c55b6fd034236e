"""Writes a Windows event as each log shipper does, including what the shipper omits."""
import csv
import dataclasses
import io
import json
import re
from collections.abc import Callable, Sequence
from typing import Any
from xml.sax.saxutils import escape

Json = dict[str, Any]
SYSMON, SECURITY = "Microsoft-Windows-Sysmon", "Microsoft-Windows-Security-Auditing"


@dataclasses.dataclass
class Logged:
    number: int
    event_id: int
    items: dict[str, str]
    provider: str = SYSMON
    channel: str = SYSMON + "/Operational"
    unnamed: Sequence[str] = ()

    @property
    def time(self) -> str:
        return f"2026-03-02T{9 + self.number // 3600:02}:{self.number // 60 % 60:02}:{self.number % 60:02}Z"


def xml(event: Logged) -> str:
    items = [f"<Data Name='{name}'>{escape(text)}</Data>" for name, text in event.items.items()]
    items += [f"<Data>{escape(text)}</Data>" for text in event.unnamed]
    return (f"<Event xmlns='urn:events'><System><Provider Name='{event.provider}'/><EventID>{event.event_id}</EventID>"
            f"<TimeCreated SystemTime='{event.time}'/><EventRecordID>{event.number}</EventRecordID><Channel>{event.channel}</Channel>"
            f"<Computer>pc1</Computer></System><EventData>{''.join(items)}</EventData></Event>")


def nxlog(event: Logged) -> Json:
    return event.items | {"EventID": event.event_id, "SourceName": event.provider, "RecordNumber": event.number, "Channel": event.channel,
                          "Hostname": "pc1", "@timestamp": event.time} | ({"Data": "\n".join(event.unnamed)} if event.unnamed else {})


def wazuh(event: Logged) -> Json:
    items = {name[0].lower() + name[1:]: json.dumps(escape(text), ensure_ascii=False)[1:-1]
             for name, text in ({"Data": ", ".join(event.unnamed)} | event.items).items() if text not in ("", "-")}
    system = {"providerName": event.provider, "eventID": str(event.event_id), "systemTime": event.time, "eventRecordID": str(event.number),
              "channel": event.channel, "computer": "pc1"}
    return {"timestamp": "2026-03-03T00:00:00.000+0000", "agent": {"name": "agent1"}, "data": {"win": {"system": system, "eventdata": items}}}


def splunk_raw(event: Logged) -> Json:
    return {"_raw": xml(event), "_time": "2026-03-03T00:00:00.000+0000", "host": "pc1", "sourcetype": "XmlWinEventLog"}


def splunk_fields(event: Logged) -> Json:
    header = {"SystemTime": f"'{event.time}'", "Name": f"'{event.provider}'", "EventCode": str(event.event_id), "Channel": event.channel,
              "EventRecordID": str(event.number), "Computer": "pc1", "_time": event.time}
    return header | event.items | ({"Data": "\n".join(event.unnamed)} if event.unnamed else {})


def evtxecmd(event: Logged) -> Json:
    items = [{"@Name": name} | ({"#text": escape(text)} if text else {}) for name, text in event.items.items()]
    return {"RecordNumber": 0, "EventRecordId": str(event.number), "TimeCreated": event.time.replace("Z", ".0000000+00:00"),
            "EventId": event.event_id, "Level": "Info", "Provider": event.provider, "Channel": event.channel, "ProcessId": 4, "Computer": "pc1",
            "Payload": json.dumps({"EventData": {"Data": escape(", ".join(event.unnamed)) or items}})}


def fluent_bit(event: Logged) -> Json:
    return {"date": 1772500000.5, "ProviderName": event.provider, "EventID": event.event_id, "EventRecordID": event.number,
            "TimeCreated": event.time.replace("T", " ").replace("Z", " +0000"), "Channel": event.channel, "Computer": "pc1",
            "StringInserts": [*event.items.values(), *event.unnamed]}


def winlogbeat(event: Logged) -> Json:
    items = event.items | {f"param{number}": text for number, text in enumerate(event.unnamed, 1)}
    return {"@timestamp": event.time, "event": {"code": str(event.event_id), "provider": event.provider}, "host": {"name": "pc1"},
            "winlog": {"event_id": str(event.event_id), "provider_name": event.provider, "channel": event.channel, "computer_name": "pc1",
                       "record_id": event.number, "event_data": {name: text for name, text in reversed(items.items()) if text}}}


ECS_NAMES = {
    SYSMON: {"Image": "process.executable", "SourceImage": "process.executable", "CommandLine": "process.command_line",
             "CurrentDirectory": "process.working_directory", "ParentImage": "process.parent.executable", "ProcessId": "process.pid",
             "ParentCommandLine": "process.parent.command_line", "TargetFilename": "file.path", "ImageLoaded": "file.path", "PipeName": "file.name",
             "TargetObject": "registry.path", "QueryName": "dns.question.name", "DestinationIp": "destination.ip",
             "DestinationPort": "destination.port", "DestinationHostname": "destination.domain", "Protocol": "network.transport"},
    SECURITY: {"NewProcessName": "process.executable", "ProcessName": "process.executable", "ParentProcessName": "process.parent.executable",
               "IpAddress": "source.ip", "WorkstationName": "source.domain"},
    "Microsoft-Windows-PowerShell": {"ScriptBlockText": "powershell.file.script_block_text", "Path": "file.path"}}


def split_sysmon_item(name: str, text: str, subject: str) -> Json:
    if name == "User":
        return dict(zip(("user.domain", "user.name"), text.split("\\"), strict=False))
    if name in ("Hash", "Hashes"):
        return {f"{subject}.{'pe' if kind == 'imphash' else 'hash'}.{kind}": digits for kind, digits in re.findall(r"(\w+)=(\w+)", text.lower())}
    if name == "Details":
        word = re.fullmatch(r"DWORD \((\w+)\)", text)
        return {"registry.data": {"strings": [str(int(word[1], 16)) if word else text], "type": "SZ_DWORD" if word else "REG_SZ"}}
    return {"OriginalFileName": {f"{subject}.pe.original_file_name": text},
            "Initiated": {"network.direction": "egress" if text == "true" else "ingress"}}.get(name, {})


def ecs(event: Logged) -> Json:
    document, names = winlogbeat(event), ECS_NAMES.get(event.provider, {})
    items, is_sysmon = document["winlog"]["event_data"], event.provider == SYSMON
    for name, text in list(items.items()):
        moved = {names[name]: text} if name in names else {}
        if is_sysmon:
            moved |= split_sysmon_item(name, text, "file" if event.event_id in (6, 7, 15) else "process")
        if moved or (is_sysmon and text == "-"):
            del items[name]
        for path, value in moved.items():
            *parents, last = path.split(".")
            target = document
            for parent in parents:
                target = target.setdefault(parent, {})
            target[last] = value
    return document


def security_4688(event: Logged) -> Logged:
    """The audit event for the same process as a Sysmon event 1."""
    label = {"Low": 4096, "Medium": 8192, "High": 12288, "System": 16384}.get(event.items["IntegrityLevel"], 0)
    items = {"NewProcessName": event.items["Image"], "CommandLine": event.items["CommandLine"], "ParentProcessName": event.items["ParentImage"],
             "MandatoryLabel": f"S-1-16-{label}"}
    return Logged(event.number, 4688, items, SECURITY, "Security")


LAYOUTS: dict[str, Callable[[Logged], Json]] = {
    "nxlog": nxlog, "wazuh": wazuh, "evtxecmd": evtxecmd, "winlogbeat": winlogbeat, "ecs": ecs, "fluent_bit": fluent_bit,
    "fluent_bit_map": lambda event: fluent_bit(event) | {"EventData": event.items},
    "fluent_bit_xml": lambda event: {"System": xml(event), "Message": ""},
    "splunk": lambda event: {"preview": False, "result": splunk_fields(event) | splunk_raw(event)},
    "splunk_raw": lambda event: {"preview": False, "result": splunk_raw(event)},
    "splunk_fields": lambda event: {"preview": False, "result": splunk_fields(event)}}


def lines(records: Sequence[Json]) -> str:
    return "".join(json.dumps(record) + "\n" for record in records)


def table(records: Sequence[Json]) -> str:
    text = io.StringIO()
    writer = csv.DictWriter(text, list({name: None for record in records for name in record}))
    writer.writeheader()
    writer.writerows(records)
    return "\ufeff" + text.getvalue()


def exports(events: Sequence[Logged]) -> dict[str, str]:
    """The content of a file in each layout, by its name."""
    files = {f"{name}.json": lines([write(event) for event in events]) for name, write in LAYOUTS.items()}
    return files | {f"{write.__name__}.csv": table([write(event) for event in events]) for write in (evtxecmd, splunk_raw, splunk_fields)}
