"""Sigma rules raise the same alerts in the layout of each shipper.   usage: windows_layouts_test.py PROGRAM"""
import json
import pathlib
import urllib.request

from api import Api
from program import Program, Row, main, read_until
from waiting import wait_until
from windows_layouts import (
    LAYOUTS,
    SECURITY,
    Logged,
    ecs,
    evtxecmd,
    exports,
    lines,
    security_4688,
    splunk_raw,
    table,
    wazuh,
    winlogbeat,
    xml,
)

from server import free_port


def items(names: str, **values: str) -> dict[str, str]:
    return dict.fromkeys(names.split(), "-") | values


COMMAND = 'whoami.exe /groups > "\\\\host\\new é" 2>&1'
PROCESS = items("RuleName UtcTime ProcessGuid ProcessId Image FileVersion Description Product Company OriginalFileName CommandLine CurrentDirectory "
                "User LogonGuid LogonId TerminalSessionId IntegrityLevel Hashes ParentProcessGuid ParentProcessId ParentImage ParentCommandLine ParentUser",
                Image="C:\\Windows\\System32\\whoami.exe", CommandLine=COMMAND, User="CORP\\tom", IntegrityLevel="High", Hashes="MD5=0A,IMPHASH=1B",
                OriginalFileName="whoami.exe", ProcessId="4100")
EVENTS = [
    Logged(1, 1, PROCESS | {"Image": "C:\\notepad.exe", "Hashes": "MD5=FF"}),
    Logged(10, 1, PROCESS),
    Logged(11, 13, items("RuleName EventType UtcTime ProcessGuid ProcessId Image TargetObject Details User", EventType="SetValue",
                         TargetObject="HKLM\\Run", Details="DWORD (0x0000001f)")),
    Logged(12, 7045, items("ServiceName ImagePath ServiceType StartType AccountName", ServiceName="RemoteDesk"), "Service Control Manager", "System"),
    Logged(13, 400, {}, "PowerShell", "Windows PowerShell", ["Available", "None", "HostName=a\r\n\tEngineVersion=2.0"])]
RULES = {
    "Groups Listed": ("category: process_creation", {"Image|endswith": "\\whoami.exe", "CommandLine": COMMAND.replace("\\", "\\\\"), "IntegrityLevel": "High"}),
    "Known Hash": ("category: process_creation", {"Hashes|contains": "IMPHASH=1B", "User": "CORP\\tom", "ProcessId": 4100}),
    "No Metadata": ("category: process_creation", {"Image|endswith": ".exe", "OriginalFileName": None}),
    "Value Set": ("category: registry_set", {"TargetObject|endswith": "\\Run", "Details": "DWORD (0x0000001f)"}),
    "RemoteDesk": ("service: system", {"Provider_Name": "Service Control Manager", "EventID": 7045, "ServiceName": "RemoteDesk"}),
    "Old Engine": ("category: ps_classic_start", {"Data|contains": "EngineVersion=2"})}
ALERTS = [(title, f"2026-03-02T09:00:{second}Z")
          for title, second in (("Groups Listed", 10), ("Known Hash", 10), ("Old Engine", 13), ("RemoteDesk", 12), ("Value Set", 11))]
CONFIG = "config input { sigma_events: true, sigma_layouts: true }\n"


def rule(title: str, source: str, selection: object, product: str = "windows") -> str:
    return f"title: {title}\nlogsource: {{product: {product}, {source}}}\ndetection:\n  it: {json.dumps(selection)}\n  condition: it\n"


def rows(text: str) -> list[Row]:
    return [json.loads(line) for line in text.splitlines()]


class Rules(Program):
    def setUp(self) -> None:
        super().setUp()
        self.path("rules.yml", "---\n".join(rule(title, *parts) for title, parts in RULES.items()))

    def alerts(self, content: str, *options: str, name: str = "in.json") -> list[tuple[str, str]]:
        done = self.run_program("detect", "-r", "rules.yml", "-f", "json", *options, self.path(name, content.encode()))
        return sorted((row["rule"], row["timestamp"]) for row in rows(done.stdout))

    def test_each_layout(self) -> None:
        for name, content in (exports(EVENTS) | {"a.xml": "".join(map(xml, EVENTS))}).items():
            for options in ((), ("--input-format", "windows")):
                with self.subTest(name, options=options):
                    self.assertEqual(self.alerts(content, "--strict", *options, name=name), ALERTS)

    def test_arrays_and_search_responses(self) -> None:
        hits = [{"_source": wazuh(event)} for event in EVENTS]
        self.assertEqual(self.alerts(json.dumps(hits, indent=1)), ALERTS)
        self.assertEqual(self.alerts(json.dumps({"hits": {"hits": hits}}), "--records", "hits.hits"), ALERTS)

    def test_4688_matches_only_by_the_fields_that_it_has(self) -> None:
        audited = [security_4688(event) for event in EVENTS[:2]]
        for write in (winlogbeat, ecs, wazuh):
            self.assertEqual(self.alerts(lines([write(event) for event in audited])), ALERTS[:1])

    def test_ecs_without_winlog(self) -> None:
        self.assertEqual(self.alerts(lines([{key: value for key, value in ecs(EVENTS[1]).items() if key != "winlog"}])), ALERTS[1:2])

    def test_ecs_sensors_reach_only_their_product_and_category(self) -> None:
        kinds = (("process_creation", "process", "start"), ("file_event", "file", "creation"), ("network_connection", "network", "start"))
        rules, events, wanted = [], [], []
        for number, (product, (source, category, kind)) in enumerate((product, kind) for product in ("linux", "macos", "windows") for kind in kinds):
            time = f"2026-03-02T09:00:0{number}Z"
            rules.append(rule(f"R{number}", f"category: {source}", {"Image": "nc", "User": "ann", "Initiated": "true"}, product))
            events.append({"@timestamp": time, "host": {"os": {"type": product}}, "event": {"category": [category], "type": [kind]},
                           "process": {"executable": "nc"}, "user": {"name": "ann"}, "network": {"direction": "egress"}})
            wanted.append((f"R{number}", time))
        self.path("rules.yml", "---\n".join(rules))
        self.assertEqual(self.alerts(lines(events)), wanted)


class Fields(Program):
    def read(self, content: str, fields: str = "", config: str = CONFIG, name: str = "in.json") -> list[Row]:
        program = f"{config}stream S = SigmaEvent.emit({fields})"
        return rows(self.run_program("run", "--order", "time", "--dead-letter", self.path("bad", ""), "-e", program, self.path(name, content.encode())).stdout)

    def test_original_members_stay_readable(self) -> None:
        for layout, path in (("wazuh", "data.win.system.computer"), ("splunk", "result.host"), ("ecs", "winlog.computer_name")):
            self.assertEqual(self.read(lines([LAYOUTS[layout](EVENTS[1])]), f"v: {path}")[0]["v"], "pc1")

    def test_nothing_is_unwrapped_without_the_setting(self) -> None:
        for layout in ("wazuh", "splunk", "evtxecmd", "fluent_bit"):
            self.assertNotIn("Image", self.read(lines([LAYOUTS[layout](EVENTS[1])]), config="config input { sigma_events: true }\n")[0])

    def test_other_records_of_an_archive_keep_their_fields_and_time(self) -> None:
        other = {"timestamp": "2026-03-02T09:00:05Z", "port": 22, "data": {"srcuser": "ann", "os": "windows"}}
        first, *others, last = self.read(lines([other] * 1100 + [wazuh(EVENTS[1]), wazuh(EVENTS[0])]))
        self.assertEqual((first["EventRecordID"], last["CommandLine"]), (1, COMMAND))
        self.assertEqual(others, self.read(lines([other] * 1100), config="config input { sigma_events: true }\n"))

    def test_a_damaged_embedded_event_is_a_bad_record(self) -> None:
        for write, member in ((splunk_raw, "_raw"), (evtxecmd, "Payload")):
            whole = write(EVENTS[1])
            for join, name in ((lines, "a.json"), (table, "a.csv")):
                self.assertEqual(len(self.read(join([whole, whole | {member: whole[member][:-30]}, whole]), name=name)), 2)
                self.assertEqual(len(rows(pathlib.Path(self.path("bad")).read_text())), 1)

    def test_values_that_shippers_replace(self) -> None:
        logon = Logged(1, 4624, {"ImpersonationLevel": "Impersonation", "IpAddress": "-"}, SECURITY, "Security")
        self.assertEqual(self.read(lines([winlogbeat(logon)]))[0]["ImpersonationLevel"], ["Impersonation", "%%1833"])
        self.assertEqual(self.read(lines([wazuh(logon)]))[0]["IpAddress"], "-")
        self.assertEqual(self.read(lines([winlogbeat(Logged(1, 1, {}, unnamed="abcdefghijk"))]))[0]["Data"], "\n".join("abcdefghijk"))

    def test_ecs_powershell(self) -> None:
        detail = {"type": "ParameterBinding", "related_command": "Get-Item", "name": '"Path"', "value": '"a"'}
        moved = {"process": {"command_line": "pwsh -c"}, "powershell": {"command": {"invocation_details": [detail]}}}
        events = [Logged(1, 400, {}, "PowerShell"), Logged(2, 4103, {}, "Microsoft-Windows-PowerShell")]
        classic, module = self.read(lines([winlogbeat(event) | moved for event in events]))
        self.assertIn("HostApplication=pwsh -c", classic["Data"])
        self.assertIn("Host Application = pwsh -c", module["ContextInfo"])
        self.assertEqual(module["Payload"], 'ParameterBinding(Get-Item): name="Path"; value="a"\r\n')


class Messages(Program):
    RECORDS = tuple(write(EVENTS[1]) for write in LAYOUTS.values())

    def test_connectors_read_what_files_do(self) -> None:
        records = [*self.RECORDS, wazuh(EVENTS[4]), *({"@timestamp": EVENTS[4].time} | other for other in (
            {"EventID": 1, "Channel": "Security"}, {"type": "EXECVE"}, {"event_type": "alert", "data": {"a": "last"}}))]
        emit = ".emit(text: event_text(), own: coalesce(winlog.channel, null))"
        wanted = self.run_program("run", "-e", f"{CONFIG}stream S = SigmaEvent{emit}", self.path("in.json", lines(records))).stdout
        for form in ("json", "windows"):
            with self.subTest(form):
                port = free_port()
                live = self.start("run", "-e", f'{CONFIG}connector In = http(host: "127.0.0.1", port: {port}, format: "{form}")\n'
                                  f"stream S = SigmaEvent.from(In){emit}")
                self.post(port, lines(records))
                self.assertEqual(rows(read_until(live.output, 'last", "own": null}\n')), rows(wanted))

    def post(self, port: int, body: str) -> None:
        def is_sent() -> bool:
            try:
                urllib.request.urlopen(f"http://127.0.0.1:{port}/events", body.encode()).close()
            except OSError:
                return False
            return True

        wait_until(is_sent, "the events are accepted")

    def test_requests_and_their_replay(self) -> None:
        api = Api(self, "--state-dir", self.path("state"))
        count = 3 * len(self.RECORDS)
        api.deploy(f'{CONFIG}stream S = SigmaEvent.where(EventID == 1 and Computer == "pc1" and Hashes == "{PROCESS["Hashes"]}")'
                   f".window({count}).aggregate(n: count()).emit(n: n)")
        events = [{"event_type": "SigmaEvent"} | form for record in self.RECORDS for form in (record, {"fields": record})]
        self.assertEqual(api.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events}).json["accepted"], len(events))
        api.kill()
        api.start()
        [output] = [row for record in self.RECORDS for row in api.inject("rules", "SigmaEvent", **record)]
        self.assertEqual((output["n"], output["timestamp"]), (count, EVENTS[1].time))

    def test_a_flat_event_in_a_request_keeps_its_types(self) -> None:
        api = Api(self)
        api.deploy(f"{CONFIG}stream S = SigmaEvent.emit(v: LogonType)")
        self.assertEqual(api.inject("rules", "SigmaEvent", EventID=4624, LogonType=3)[0]["v"], 3)


if __name__ == "__main__":
    main()
