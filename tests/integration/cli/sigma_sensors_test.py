"""Sigma rules on the events of Elastic Defend, Auditbeat, GKE, Workspace and Entra ID.   usage: sigma_sensors_test.py PROGRAM"""
import json

from program import Program, main

TIME = "2026-03-02T09:00:10Z"


def rule(source, search, condition="s"):
    parts = {key: value for key, value in zip(("product", "category", "service"), source.split("/"), strict=True) if value}
    return {"logsource": parts, "detection": {"s": search, "condition": condition}}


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
