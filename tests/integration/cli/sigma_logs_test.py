"""Sigma rules on Linux, web, network and cloud logs. JSON serves as YAML.   usage: sigma_logs_test.py PROGRAM"""
import json
import pathlib

from connectors import Run
from program import Program, main
from waiting import wait_until

TIME, EARLIER, LATER = "2026-03-02T09:00:10Z", "2026-03-02T09:00:01Z", "2026-03-02T09:00:20Z"
SYSLOG = f"{EARLIER} web1 app[9]: new group\n"
SYSMON = (f'{LATER} web1 sysmon: <Event><System><Provider Name="Linux-Sysmon"/><EventID>1</EventID><TimeCreated SystemTime="{TIME}"/>'
          '<Channel>Linux-Sysmon/Operational</Channel></System><EventData><Data Name="Image">/usr/bin/chattr</Data></EventData></Event>\n')
CLF = '198.51.100.7 - - [02/Mar/2026:09:00:10 +0000] "GET /admin?a=1 HTTP/1.1" 200 512 "-" "crawl bot"\n'
CONNECTION = {"ts": 1772442010.0, "uid": "C1", "id.orig_h": "198.51.100.7", "id.resp_p": 53}
DNS = CONNECTION | {"query": "marked.example", "qtype_name": "TXT", "rejected": False}
HTTP = CONNECTION | {"method": "GET", "uri": "/admin?a=1", "user_agent": "crawl bot", "status_code": 200}
CLOUDTRAIL = {"eventTime": TIME, "eventSource": "s3.amazonaws.com", "eventName": "DeleteBucket"}
OKTA = {"published": TIME, "eventType": "x", "actor": {}, "target": [{"displayName": "Wiki"}, {"displayName": "Payroll"}]}
SIGN_IN = {"createdDateTime": TIME, "conditionalAccessStatus": "success", "status": {"errorCode": 0}, "deviceDetail": {"isCompliant": False}}
DIRECTORY = {"activityDateTime": TIME, "activityDisplayName": "Update user", "category": "UserManagement", "loggedByService": "Core Directory",
             "targetResources": [{"modifiedProperties": [{"displayName": "Mail"}]}]}
RISK = {"lastUpdatedDateTime": LATER, "activityDateTime": TIME, "riskEventType": "unlikelyTravel"}
VAULT = "Microsoft.KeyVault/vaults/delete"


def audit(kind, pairs):
    return f"type={kind} msg=audit(1772442010.000:510): {pairs}\n"


def zeek(path, record, rows=1):
    cells = "\t".join("F" if value is False else str(value) for value in record.values())
    return f"#separator \\x09\n#path\t{path}\n#fields\t" + "\t".join(record) + "\n" + f"{cells}\n" * rows


def diagnostic(category, properties, **more):
    return {"records": [{"time": TIME, "resourceId": "/tenants/t", "category": category, "properties": properties} | more]}


def graph(record):
    return {"@odata.context": "https://graph.example/$metadata", "value": [record]}


def table(name, record, **more):
    return [{"TimeGenerated": LATER, "Type": name} | {key[0].upper() + key[1:]: value for key, value in record.items()} | more]


def google(**payload):
    return {"timestamp": TIME, "logName": "projects/p/logs/cloudaudit.googleapis.com%2Factivity", "protoPayload": payload}


def rule(source, search, condition="s"):
    parts = {key: value for key, value in zip(("product", "category", "service"), source.split("/"), strict=True) if value}
    return {"title": source, "logsource": parts, "detection": {"s": search, "condition": condition}}


# For each log source, a search as SigmaHQ spells it.
SEARCHES = {
    "linux//auditd": {"type": "EXECVE", "a1|contains": "secret"},
    "linux//": ["top secret"],
    "linux//sshd": ["secret"],
    "linux/process_creation/": {"Image|endswith": "/chattr"},
    "/webserver/": {"cs-method": "GET", "cs-uri-stem|endswith": "/admin", "cs-uri-query": "a=1", "cs-user-agent": "crawl bot", "sc-status": 200,
                    "c-ip": "198.51.100.7", "cs-referer": None},
    "//nginx": ["/admin"],
    "/proxy/": {"c-useragent|startswith": "crawl"},
    "/dns/": {"record_type": "TXT"},
    "/firewall/": {"dst_port": 53},
    "zeek//": {"ts|exists": True},
    "zeek//dns": {"query": "marked.example", "rejected": "false"},
    "zeek//http": {"c-uri|contains": "admin"},
    "zeek//rdp": {"id.orig_h|cidr": "198.51.100.0/24"},
    "aws//cloudtrail": {"eventName": "DeleteBucket"},
    "okta//okta": {"target.displayName": "Payroll", "eventtype": "x"},
    "azure//signinlogs": {"Status": "Success", "ResultType": 0, "DeviceDetail.isCompliant": "false"},
    "azure//auditlogs": {"properties.message": "Update user", "Category": "UserManagement", "TargetResources.ModifiedProperties.DisplayName": "Mail"},
    "azure//riskdetection": {"riskEventType": "unlikelyTravel"},
    "azure//activitylogs": {"operationName": VAULT.upper()},
    "gcp//gcp.audit": {"gcp.audit.method_name": ["storage.buckets.delete", "compute.vpnTunnels.insert", "io.k8s.*"],
                       "data.protoPayload.logName": "cloudaudit.googleapis.com%2Factivity"},
    "gcp//google_workspace.admin": {"eventService": "admin.googleapis.com", "eventName": "DELETE_ROLE"},
    "kubernetes/application/audit": [{"verb": "create", "hostPath": "*"}, {"protoPayload.methodName|endswith": ".create"}],
}
# One event at TIME, and the log sources that it belongs to.
LAYOUTS = {
    "auditd": (audit("EXECVE", 'argc=2 a0="grep" a1=746F7020736563726574'), "linux//auditd linux//"),
    "sysmon": (SYSMON, "linux/process_creation/"),
    "clf": (CLF, "/webserver/ //nginx"),
    "squid": (CLF.replace("/admin", "http://a.example/admin"), "/webserver/ //nginx /proxy/"),
    "iis": (("#Fields: date time c-ip cs-method cs-uri-stem cs-uri-query cs(User-Agent) cs(Referer) sc-status\n"
             "2026-03-02 09:00:10 198.51.100.7 GET /admin a=1 crawl+bot - 200\n"), "/webserver/ //nginx /proxy/"),
    "nginx": ({"time_local": "02/Mar/2026:09:00:10 +0000", "remote_addr": "198.51.100.7", "request": "GET /admin?a=1 HTTP/1.1",
               "request_uri": "/admin?a=1", "status": "200", "http_user_agent": "crawl bot"}, "/webserver/ //nginx"),
    "zeek files": ({"ts": 1772442010.0, "fuid": "F1"}, "zeek//"),
    "cloudtrail": ({"Records": [CLOUDTRAIL]}, "aws//cloudtrail"),
    "okta": ([OKTA], "okta//okta"),
    "sign-in diagnostic": (diagnostic("NonInteractiveUserSignInLogs", SIGN_IN, resultType="0"), "azure//signinlogs"),
    "sign-in graph": (graph(SIGN_IN), "azure//signinlogs"),
    "sign-in table": (table("SigninLogs", SIGN_IN, ResultType="0"), "azure//signinlogs"),
    "directory diagnostic": (diagnostic("AuditLogs", DIRECTORY, operationName="Update user"), "azure//auditlogs"),
    "directory graph": (graph(DIRECTORY), "azure//auditlogs"),
    "directory table": (table("AuditLogs", DIRECTORY, OperationName="Update user"), "azure//auditlogs"),
    "risk diagnostic": (diagnostic("UserRiskEvents", RISK), "azure//riskdetection"),
    "risk graph": (graph(RISK), "azure//riskdetection"),
    "risk table": (table("AADUserRiskEvents", RISK), "azure//riskdetection"),
    "activity diagnostic": (diagnostic("Administrative", {}, operationName=VAULT), "azure//activitylogs"),
    "activity api": ({"value": [{"submissionTimestamp": LATER, "eventTimestamp": TIME, "resourceId": "/subscriptions/s",
                                 "category": {"value": "Administrative"}, "operationName": {"value": VAULT}}]}, "azure//activitylogs"),
    "activity table": (table("AzureActivity", {}, TimeGenerated=TIME, OperationNameValue=VAULT), "azure//activitylogs"),
    "gcp storage": (google(methodName="storage.buckets.delete"), "gcp//gcp.audit"),
    "gcp compute": ([google(methodName="v1.compute.vpnTunnels.insert")], "gcp//gcp.audit"),
    "gke": (google(serviceName="k8s.io", methodName="io.k8s.core.v1.pods.create"), "gcp//gcp.audit kubernetes/application/audit"),
    "workspace": ({"kind": "admin#reports#activities", "items": [
        {"kind": "admin#reports#activity", "id": {"time": TIME, "applicationName": "admin"}, "events": [{"name": "DELETE_ROLE"}]}]},
        "gcp//google_workspace.admin"),
    "kubernetes": ({"auditID": "1", "verb": "create", "requestReceivedTimestamp": EARLIER, "stageTimestamp": TIME,
                    "requestObject": {"spec": {"volumes": [{}, {"hostPath": {"path": "/"}}]}}}, "kubernetes/application/audit"),
} | {
    f"zeek {path} {form}": (content, "zeek// " + sources)
    for path, record, sources in [("dns", DNS, "zeek//dns /dns/"), ("http", HTTP, "zeek//http /proxy/ /webserver/"),
                                  ("conn", CONNECTION | {"conn_state": "SF"}, "/firewall/"), ("rdp", CONNECTION | {"cert_count": 0}, "zeek//rdp")]
    for form, content in [("tsv", zeek(path, record)), ("json", record), ("json with path", record | {"_path": path})]
}


class Logs(Program):
    def rules(self, rules):
        return self.path("rules.yml", "\n---\n".join(map(json.dumps, rules)))

    def detect(self, rules, content, *options):
        log = self.path("input.log", content if isinstance(content, str) else json.dumps(content))
        done = self.run_program("detect", "-r", self.rules(rules), "-f", "json", "--dead-letter", self.path("bad.jsonl", ""), *options, log)
        return [(alert["rule"], alert["timestamp"]) for alert in map(json.loads, done.stdout.splitlines())]

    def bad_records(self):
        return pathlib.Path(self.path("bad.jsonl")).read_text().splitlines()


class Mappings(Logs):
    def check_layouts(self, rules):
        for name, (content, sources) in LAYOUTS.items():
            with self.subTest(name):
                self.assertCountEqual(self.detect(rules, content), [(source, TIME) for source in sources.split()])

    def test_each_layout_reaches_its_own_rules_and_no_others(self):
        self.check_layouts([rule(source, {"absent": 1}, "not s") for source in SEARCHES])

    def test_names_and_values(self):
        self.check_layouts([rule(source, search) for source, search in SEARCHES.items()])

    def test_other_events_reach_all_rules(self):
        event = {"timestamp": TIME, "host": "a", "path": "/", "status": 1, "size": 2, "category": "Administrative", "eventType": "x", "uid": 0}
        self.assertEqual(len(self.detect([rule(source, {"absent": None}) for source in SEARCHES], event)), len(SEARCHES))
        # An exclusion for a mapped product and service also needs its field.
        exclusions = [rule(source, {"absent": 1}, "not s") for source in SEARCHES]
        general = [source for source in SEARCHES if source.startswith("/") or source.endswith("/") or source == "linux//sshd"]
        self.assertCountEqual([source for source, _ in self.detect(exclusions, event)], general)
        self.assertEqual(len(self.detect(exclusions, event | {"absent": 2})), len(SEARCHES))

    def test_workspace_events_in_cloud_logging(self):
        event = google(serviceName="admin.googleapis.com", methodName="m", metadata={"event": [{"eventName": "DELETE_ROLE"}]})
        self.assertEqual(self.detect([rule(*each) for each in SEARCHES.items()], event), [("gcp//google_workspace.admin", TIME)])

    def test_a_path_and_its_query_in_iis(self):
        for search, alerts in (({"cs-uri-query|contains": "/admin?a=1"}, 1), ({"cs-uri-query|contains|all": ["/admin", "a=1"]}, 1),
                               ({"cs-uri-query": "a=1"}, 1), ({"c-uri|endswith": "n?a=1"}, 1), ({"cs-uri-query|contains": "admin"}, 0)):
            self.assertEqual(len(self.detect([rule("/webserver/", search)], LAYOUTS["iis"][0])), alerts, search)

    def test_an_exclusion_alone_does_not_match_unrelated_logs(self):
        outside = [rule("zeek//rdp", {"id.orig_h|neq": "10.0.0.1"})]
        self.assertEqual([len(self.detect(outside, log)) for log in (SYSLOG, {"a": 1}, {"id.orig_h": "198.51.100.7"})], [0, 0, 1])

    def test_an_iis_request_without_a_query(self):
        for search in ({"cs-uri-query": None}, {"cs-uri-query|contains": "/admin"}):
            self.assertEqual(len(self.detect([rule("/webserver/", search)], LAYOUTS["iis"][0].replace("a=1", "-"))), 1, search)


class Input(Logs):
    LINUX = (rule("linux//", ["new group"]), rule("linux/process_creation/", {"Image|endswith": "/chattr"}))

    def test_sysmon_among_syslog_lines(self):
        for log in (SYSLOG + SYSMON, SYSMON + SYSLOG, SYSLOG + SYSLOG.replace("new", "<Event> old") * 1100 + SYSMON):
            self.assertEqual(self.detect(self.LINUX, log), [("linux//", EARLIER), ("linux/process_creation/", TIME)])
            self.assertEqual(self.bad_records(), [])

    def test_a_truncated_sysmon_event_is_reported(self):
        self.assertEqual(len(self.detect(self.LINUX, SYSLOG + SYSMON[:-30] + "\n" + SYSMON)), 2)
        self.assertIn("truncated", *self.bad_records())

    def test_keywords_search_the_line_once(self):
        for keyword, log, count in [("GET /admin", CLF, 1), ("app[9]: new", SYSLOG, 1), ("group*new", SYSLOG, 0), ('x"y', 'a=1 b="x\\"y"\n', 1)]:
            self.assertEqual(len(self.detect([rule("linux//" if log != CLF else "/webserver/", [keyword])], log)), count, keyword)

    def test_an_access_log_may_start_with_an_ipv6_address(self):
        for address in ("::1", "::ffff:198.51.100.7"):
            log = CLF.replace("198.51.100.7", address)
            self.assertEqual(len(self.detect([rule("/webserver/", {"c-ip": address})], log)), 1, address)

    def test_every_zeek_record_has_the_path(self):
        self.assertEqual(len(self.detect([rule("zeek//dns", {"_path": "dns"})], zeek("dns", DNS, 9000))), 9000)

    def test_several_documents(self):
        for name in ("cloudtrail", "sign-in diagnostic", "directory graph"):
            document, source = LAYOUTS[name]
            for text in (json.dumps(document), json.dumps(document) + "\n", json.dumps(document, indent=2) + "\n"):
                self.assertEqual(self.detect([rule(source, SEARCHES[source])], text * 2), [(source, TIME)] * 2)

    def test_unordered_events_have_their_time(self):
        times = [TIME, LATER, EARLIER, LATER, TIME, EARLIER] * 3
        alerts = self.detect([rule("okta//okta", {"eventType": "x"})], [OKTA | {"published": time} for time in times])
        self.assertEqual([time for _, time in alerts], sorted(times))

    def test_nothing_is_added_without_the_mappings(self):
        rules = [self.LINUX[0], rule("/webserver/", ["GET /admin"]), rule("zeek//", {"_path": "dns"}), rule("linux//auditd", ["secret"])]
        for log in (SYSLOG + SYSMON, CLF, zeek("dns", DNS), LAYOUTS["auditd"][0]):
            self.assertEqual(self.detect(rules, log, "--pipeline", "none"), [])

    def test_a_resumed_input_keeps_its_format(self):
        """Without the mappings, the ordinary lines are not events, and do not count toward the offset."""
        for first in [("--pipeline", "none"), ()]:
            command = ("run", self.rules(self.LINUX[1:]), "--checkpoint-dir", f"state{len(first)}", "--dead-letter", "none")
            self.run_program(*command, *first, self.path("syslog", (SYSLOG + SYSMON) * 2))
            done = self.run_program(*command, self.path("syslog", (SYSLOG + SYSMON) * 3))
            self.assertEqual(len(done.stdout.splitlines()), 1, done.stderr)

    def test_connectors(self):
        program = 'config input { sigma_events: true, sigma_layouts: true }\nconnector Out = file(path: "out.jsonl")\n'
        for name, log in [("syslog", SYSLOG + SYSMON), ("clf", CLF), ("auditd", LAYOUTS["auditd"][0])]:
            self.path(f"{name}.log", log)
            program += f'connector In_{name} = file(path: "{name}.log", format: "{name}")\nstream From_{name} = SigmaEvent.from(In_{name})\n'
        self.path("rules.vpl", program + "stream S = SigmaEvent .emit(v: coalesce(Image, a1, event_text())) .to(Out)\n")
        out = pathlib.Path(self.path("out.jsonl", ""))
        run = Run(self)
        wait_until(lambda: out.read_text().count("\n") == 4 or run.process.poll() is not None, "all rows are written")
        self.assertEqual(run.stop(), 0, run.said())
        self.assertCountEqual([(row["v"].split("\n")[0], row["timestamp"]) for row in map(json.loads, out.read_text().splitlines())],
                              [(SYSLOG.strip(), EARLIER), ("/usr/bin/chattr", TIME), (CLF.strip(), TIME), ("top secret", TIME)])


class Auditd(Logs):
    def read(self, log, *options, event="auditd"):
        done = self.run_program("run", *options, "--dead-letter", self.path("bad.jsonl", ""), "-e", f"stream S = {event} .emit()", self.path("a.log", log))
        return [json.loads(line) for line in done.stdout.splitlines()]

    def test_fields(self):
        for kind, pairs, fields in [
            ("SYSCALL", 'arch=c000003e syscall=41 exit=-1 a0=26 comm="4142" exe=2F6120 key=(null)',
             {"arch": "c000003e", "syscall": 41, "exit": -1, "a0": "26", "comm": "4142", "exe": "/a ", "key": "(null)", "SYSCALL": "socket"}),
            ("SYSCALL", "arch=c00000b7 syscall=221 key=610162", {"arch": "c00000b7", "syscall": 221, "key": ["a", "b"], "SYSCALL": "execve"}),
            ("SYSCALL", "arch=40000003 syscall=435", {"arch": "40000003", "syscall": 435, "SYSCALL": "clone3"}),
            ("SYSCALL", "arch=40000003 syscall=-1", {"arch": "40000003", "syscall": -1}),
            ("SOCKADDR", "saddr=0200\x1dSADDR={ laddr=::1 lport=22 }", {"saddr": "0200", "SADDR": "{ laddr=::1 lport=22 }", "laddr": "::1", "lport": 22}),
            ("EXECVE", 'a0="a\\" a1_len=10 a1[0]=6120C3 a1[1]=A9FF a10=4120', {"a0": "a\\", "a1_len": 10, "a1": "a é\\xFF", "a10": "A "}),
            ("EXECVE", ' a1[2]="x" a1[3]="y" a2=""', {"a1": "xy", "a2": ""}),
            ("PROCTITLE", "proctitle=6C73002D6C00", {"proctitle": "ls -l"}),
            ("TTY", "data=6C73", {"data": "ls"}),
            ("USER_CMD", "uid=7 msg='cmd=6C73 uid=0 UID=root res=success'\x1dUID=\"ann\"",
             {"uid": 7, "UID": "ann", "cmd": "ls", "res": "success", "message": "uid=0 UID=root"}),
            ("USER_END", "msg='PAM: close (hostname=?, res=success)'", {"hostname": "?", "res": "success", "message": "PAM: close"}),
            ("AVC", "avc:  denied  { read } for  pid=1", {"pid": 1, "message": "avc: denied { read } for"}),
            ("EOE", "", {}),
        ]:
            header = {"event_type": "S", "timestamp": TIME, "node": "web1", "type": kind, "msg": "audit(1772442010.000:510)", "serial": 510}
            self.assertEqual(self.read("node=web1 " + audit(kind, pairs), "--format", "auditd"), [header | fields])

    def test_other_lines_are_bad_records(self):
        log = "----\ntype=X msg=?\ntype=X msg=audit(1:\ntype=X msg=audit(03/02/2026 09:00:10.000:510) : a=b\n" + audit("EOE", "")
        self.assertEqual((len(self.read(log, "--format", "auditd")), len(self.bad_records())), (1, 4))

    def test_rules_detect_raw_and_enriched_logs(self):
        for enriched in ("", '\x1dARCH=x86_64 SYSCALL=execve AUID="ann"'):
            log = audit("SYSCALL", f'arch=c000003e syscall=59 key="exec"{enriched}') + audit("EXECVE", 'argc=1 a0="chattr"')
            rules = [rule("linux//auditd", [{"SYSCALL": "execve", "key": "exec"}, {"type": "EXECVE", "a0": "chattr"}])]
            self.assertEqual(self.detect(rules, log.replace(".000", ".120")), [("linux//auditd", "2026-03-02T09:00:10.120Z")] * 2)

    def test_other_programs_read_logfmt(self):
        self.assertEqual(self.read(audit("EXECVE", "a0=6C73"), event="logfmt")[0]["a0"], "6C73")


if __name__ == "__main__":
    main()
