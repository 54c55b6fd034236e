"""Sigma rules on the events of Elastic Defend, Auditbeat, GKE, Workspace and Entra ID.   usage: sigma_sensors_test.py PROGRAM"""
import json

from program import Program, main

TIME = "2026-03-02T09:00:10Z"


def rule(source, search, condition="s"):
    parts = {key: value for key, value in zip(("product", "category", "service"), source.split("/"), strict=True) if value}
    return {"logsource": parts, "detection": {"s": search, "condition": condition}}


def sensor(system, category, kind, action, **more):
    return {"@timestamp": TIME, "ecs": {"version": "8.11.0"}, "host": {"os": {"type": system}}, "process": {"executable": "/bin/tool"},
            "event": {"category": [category], "type": kind, "action": action}, "user": {"id": "S-1-5-21-7"}} | more


def registry(path, kind="change", action="modification"):
    return sensor("windows", "registry", [kind], action, registry={"path": path})


def auditbeat(call, process=None, result="success", paths=None, **data):
    """As old versions write it, without the system's type."""
    audit = {"message_type": "syscall", "result": result, "data": {"syscall": call, "a0": "26", "a1": "5", "a2": "7ffc", "a3": "0"} | data}
    return {"@timestamp": TIME, "auditd": audit | ({"paths": paths} if paths else {}), "event": {"module": "auditd"}, "tags": ["watched"],
            "process": {"executable": "/bin/tool", "name": "tool"} | (process or {}), "user": {"id": "33"}}


class Sensors(Program):
    def alerts(self, rules, *events):
        self.path("rules.yml", "\n---\n".join(json.dumps({"title": f"R{number}"} | each) for number, each in enumerate(rules)))
        done = self.run_program("detect", "-r", "rules.yml", "-f", "json", self.path("in.jsonl", "".join(json.dumps(e) + "\n" for e in events)))
        alerts = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual({alert["timestamp"] for alert in alerts} - {TIME}, set())
        return alerts

    def check(self, event, matching, others=()):
        rules = [*matching, *others]
        self.assertCountEqual([rules[int(alert["rule"][1:])] for alert in self.alerts(rules, event)], matching, event)


class Defend(Sensors):
    def test_registry_paths_have_the_spelling_of_sysmon(self):
        service = "HKLM\\SYSTEM\\CurrentControlSet\\Services\\a"
        paths = {
            "HKLM\\SYSTEM\\ControlSet001\\Services\\a": service,
            "HKEY_LOCAL_MACHINE\\SYSTEM\\ControlSet012\\Services\\a": service,
            "\\REGISTRY\\MACHINE\\SYSTEM\\controlset002\\Services\\a": service,
            "HKLM\\System\\ControlSet001": "HKLM\\System\\CurrentControlSet",
            "HKEY_USERS\\S-1-5-18\\a": "HKU\\S-1-5-18\\a",
            "\\Registry\\User\\.DEFAULT": "HKU\\.DEFAULT",
            "HKEY_CURRENT_USER\\a": "HKU\\S-1-5-21-7\\a",
            "HKEY_CLASSES_ROOT\\a": "HKCR\\a",
        } | {path: path for path in (service, "HKLM\\SOFTWARE\\ControlSet001\\a", "HKLM\\SYSTEM\\ControlSet0011", "HKEY_USERS2\\a", "\\REGISTRY\\A\\a")}
        alerts = self.alerts([rule("windows/registry_set/", {"TargetObject": "*"})], *map(registry, paths))
        self.assertEqual([alert["TargetObject"] for alert in alerts], list(paths.values()))

    def test_rules_may_use_either_spelling(self):
        def target(modifier, value, condition="s"):
            return rule("windows/registry_event/", {f"TargetObject|{modifier}": value, "EventType": "SetValue"}, condition)

        self.check(registry("HKLM\\SYSTEM\\ControlSet001\\Services\\a"),
                   [target("contains", "\\CurrentControlSet\\Services"), target("contains", "\\System\\ControlSet"), target("re", "CurrentControlSet")],
                   [target("contains", "ControlSet002"), target("contains", "\\CurrentControlSet\\", "not s")])
        self.check(registry("HKEY_USERS\\S-1-5-18\\a"), [target("startswith", "HKU\\"), target("startswith", "HKEY_USERS\\")])
        self.check(registry("HKLM\\SOFTWARE\\Classes\\a"), [target("startswith", "HKCR\\a"), target("contains", "\\Software\\Classes\\")])

    def test_only_changes_are_registry_events(self):
        rules = [rule(f"windows/{category}/", {"TargetObject": "*"}) for category in ("registry_event", "registry_set")]
        self.check(registry("HKLM\\a"), rules)
        self.check(registry("HKLM\\a", "deletion", "deletion"), rules[:1], rules[1:])
        self.check(registry("HKLM\\a", "access", "query"), [], rules)
        self.check(registry("HKLM\\a", action="save"), [], rules)

    def test_a_fork_without_an_exec_creates_no_process(self):
        for system in ("linux", "macos"):
            rules = [rule(f"{system}/process_creation/", {"Image": "/bin/tool"})]
            executed = ["exec", ["exec"], ["fork", "exec"], ["exec", "fork", "end"], "exec_event", None]
            self.assertEqual(len(self.alerts(rules, *(sensor(system, "process", ["start"], action) for action in executed))), len(executed))
            forked = ["fork", ["fork"], ["fork", "end"], "fork_event"]
            self.assertEqual(self.alerts(rules, *(sensor(system, "process", ["start", "end"], action) for action in forked)), [])

    def test_written_files(self):
        for system, action, count in (("windows", "overwrite", 1), ("macos", "modification", 1), ("windows", "modification", 0)):
            event = sensor(system, "file", ["change"], action, file={"path": "a"})
            self.assertEqual(len(self.alerts([rule(f"{system}/file_event/", {"TargetFilename": "a"})], event)), count, (system, action))

    def test_libraries_and_drivers(self):
        dll = {"path": "a", "pe": {"file_version": "1.2"}, "code_signature": {"status": "trusted"}}
        library, driver = (rule(f"windows/{category}/", {"ImageLoaded": "a", "FileVersion": "1.2", "SignatureStatus": "Valid"})
                           for category in ("image_load", "driver_load"))
        self.check(sensor("windows", "library", ["start"], "load", dll=dll), [library], [driver])
        self.check(sensor("windows", "driver", ["start"], "load", dll=dll), [driver], [library])

    def test_items_that_the_security_pipeline_changes(self):
        event = {"@timestamp": TIME, "winlog": {"channel": "Security", "event_id": "5145", "event_data": {"AccessList": ["1538", "4417"]}},
                 "process": {"executable": "System"}}
        self.check(event, [rule("windows//security", {"AccessList|contains": "%%4417", "Application": "System"})],
                   [rule("windows//security", {"AccessList|contains": "%%4418"})])

    def test_the_keywords_of_a_security_event(self):
        event = {"@timestamp": TIME, "winlog": {"channel": "Security", "event_id": "4625"}, "event": {"outcome": "failure"}}
        self.check(event, *([rule("windows//security", {"Keywords": mask})] for mask in ("0x8010000000000000", "0x8020000000000000")))


class Auditbeat(Sensors):
    CATEGORIES = ("process_creation", "file_event", "file_delete", "network_connection")

    def test_an_execution(self):
        arguments = ["tool", "-i", *["padding"] * 30, "/etc/passwd"]
        event = auditbeat("execve", {"args": arguments, "title": " ".join(arguments)[:128]}, paths=[{"name": "/bin/tool"}, {"name": "/lib/ld.so"}])
        self.check(event, [rule("linux/process_creation/", {"CommandLine|contains|all": ["tool -i", "padding /etc/passwd"], "Image": "/bin/tool"}),
                           rule("linux//auditd", {"type": "EXECVE", "a0": "tool", "a1": "-i", "a32": "/etc/passwd"}),
                           rule("linux//auditd", {"type": "SYSCALL", "SYSCALL": "execve", "exe": "/bin/tool", "comm": "tool", "key": "watched"}),
                           rule("linux//auditd", {"type": "PATH", "name": "/lib/ld.so", "euid": 33, "success": "yes"}),
                           rule("linux//", ["padding /etc/passwd"])],
                   [rule("linux//auditd", {"a0": 26}), rule("linux//auditd", {"type": "SOCKADDR"}), rule("macos/process_creation/", {"Image": "*"})])

    def test_registers_are_not_arguments(self):
        self.check(auditbeat("execve", {"args": ["tool"]}), [], [rule("linux//auditd", {"a3": 0})])
        self.check(auditbeat("socket", tty="pts1"), [rule("linux//auditd", {"type": "SYSCALL", "SYSCALL": "socket", "a0": 26, "tty": "pts1"})],
                   [rule("linux//auditd", {"type": "EXECVE"})])

    def test_many_arguments_displace_no_other_field(self):
        self.check(auditbeat("execve", {"args": ["x"] * 3000}), [rule("linux//auditd", {"type": "EXECVE", "a1": "x", "key": "watched", "uid": 33})])

    def test_categories(self):
        service = sensor("linux", "process", ["start"], "started-service", auditd={"message_type": "service_start", "data": {"unit": "ufw"}})
        for event, category in [
            (auditbeat("execveat"), "process_creation"), (auditbeat("execve", result="fail"), None), (service, None),
            (auditbeat("openat", paths=[{"nametype": "PARENT"}, {"nametype": "CREATE"}]), "file_event"),
            (auditbeat("openat", paths=[{"nametype": "NORMAL"}]), None), (auditbeat("unlinkat"), "file_delete"),
            (auditbeat("connect", socket={"family": "ipv4"}), "network_connection"), (auditbeat("connect", socket={"family": "unix"}), None),
            (sensor("linux", "network", ["start"], "bound-socket") | {"auditd": auditbeat("bind")["auditd"]}, None),
        ]:
            rules = {each: rule(f"linux/{each}/", {"Image": "*"}) for each in self.CATEGORIES}
            self.check(event, [rules.pop(category)] if category else [], rules.values())
        self.check(service, [rule("linux//auditd", {"type": "SERVICE_START", "unit": "ufw"})], [rule("linux//auditd", {"type": "SYSCALL"})])

    def test_an_event_without_a_process(self):
        self.check({"@timestamp": TIME, "auditd": {"message_type": "tty"}}, [rule("linux//auditd", {"type": "TTY"})])

    def test_the_system_module(self):
        for system in ("linux", "macos", "windows"):
            process = {"executable": "tool", "args": ["tool", "-x"], "parent": {"args": ["sh", "-c"]}}
            self.check(sensor(system, "process", ["start"], "process_started", process=process),
                       [rule(f"{system}/process_creation/", {"CommandLine": "tool -x", "ParentCommandLine": "sh -c"})])
        flows = [{"@timestamp": TIME, "event": {"dataset": "socket", "action": "network_flow", "category": ["network"]}, "flow": {"final": final},
                  "host": {"os": {"type": "linux"}}, "process": {"executable": "tool"}} for final in (False, True)]
        self.assertEqual(len(self.alerts([rule("linux/network_connection/", {"Image": "tool"})], *flows)), 1)

    def test_filebeat(self):
        def record(kind, process, **log):
            return {"@timestamp": TIME, "auditd": {"log": {"sequence": 7} | log}, "event": {"action": kind}, "process": process}

        searches = [{"type": "EXECVE", "a1": "-i"}, {"type": "PATH", "name": "/etc/shells", "nametype": "CREATE"}, {"type": "SYSCALL", "a0": 26, "key": "k"}]
        events = [record("execve", {"executable": "tool", "args": ["tool", "-i"]}), record("path", {}, name="/etc/shells", objtype="CREATE"),
                  record("syscall", {"executable": "tool"}, a0="26", key="k")]
        alerts = self.alerts([*(rule("linux//auditd", search) for search in searches), rule("linux/process_creation/", {"Image": "*"})], *events)
        self.assertCountEqual([alert["rule"] for alert in alerts], ["R0", "R1", "R2"])


class Cloud(Sensors):
    def test_gke(self):
        def event(method, resource, **more):
            return {"timestamp": TIME, "protoPayload": {"serviceName": "k8s.io", "methodName": f"io.k8s.{method}", "resourceName": resource} | more}

        def rules(*searches):
            return [rule("kubernetes//audit", search) for search in searches]

        self.check(event("core.v1.pods.exec.create", "core/v1/namespaces/shop/pods/secrets/exec", status={"code": 7}),
                   rules({"verb": "create", "objectRef.resource": "pods", "objectRef.subresource": "exec", "objectRef.namespace": "shop"},
                         {"responseStatus.code": [401, 403]}),
                   rules({"verb": "exec"}, {"objectRef.resource": "secrets"}, {"objectRef.namespace": "pods"}, {"responseStatus.code": 401}))
        self.check(event("rbac.v1.clusterrolebindings.deletecollection", "rbac.authorization.k8s.io/v1/clusterrolebindings"),
                   rules({"objectRef.apiGroup": "rbac.authorization.k8s.io", "verb|startswith": "delete"}),
                   rules({"apiGroup": "authorization.k8s.io"}, {"objectRef.resource": "rolebindings"}, {"verb": "delete"}))
        self.check(event("core.v1.pods.create", "core/v1/namespaces/a/pods/b", request={"spec": {"hostPID": True, "volumes": [{"hostPath": {"path": "/"}}]}}),
                   rules({"hostPath": "*"}, {"requestObject.spec.hostPID": True}), rules({"capabilities": "*"}))

    def test_workspace_parameters(self):
        parameters = [{"name": "OLD_VALUE", "value": "false"}, {"name": "NEW_VALUE", "value": "true"}, {"name": "SETTING_NAME", "value": "Access"}]
        report = {"kind": "admin#reports#activity", "id": {"time": TIME, "applicationName": "admin"}, "events": [{"parameters": parameters}]}
        entry = {"timestamp": TIME, "protoPayload": {"serviceName": "admin.googleapis.com", "metadata": {"event": [{"parameter": parameters}]}}}
        for event in (report, entry):
            self.check(event, [rule("gcp//google_workspace.admin", {"new_value": "true", "old_value": "false", "setting_name": "Access"})],
                       [rule("gcp//google_workspace.admin", {"new_value": "false"})])

    def test_consent(self):
        changes = [{"displayName": "ConsentContext.IsAdminConsent", "newValue": '"False"'}, {"displayName": "Other", "newValue": '"True"'}]
        event = {"time": TIME, "resourceId": "/tenants/t", "category": "AuditLogs", "properties": {"targetResources": [{"modifiedProperties": changes}]}}
        self.check(event, *([rule("azure//auditlogs", {"ConsentContext.IsAdminConsent": value})] for value in ("false", "true")))

    def test_azure_names(self):
        self.check({"TimeGenerated": TIME, "Type": "AzureActivity", "CategoryValue": "Administrative", "_ResourceId": "/a"},
                   [rule("azure//activitylogs", {"category": "Administrative", "resourceId": "/a"})])
        self.check({"time": TIME, "resourceId": "/t", "category": "SignInLogs", "properties": {"status": {"errorCode": 50053, "failureReason": "Locked"}}},
                   [rule("azure//signinlogs", {"ResultType": 50053, "ResultDescription": "Locked"})])


if __name__ == "__main__":
    main()
