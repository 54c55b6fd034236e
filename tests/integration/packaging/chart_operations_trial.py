"""Upgrades, rollbacks, drains and node failures of the Helm chart, on a real control plane with simulated pods.   usage: chart_operations_trial.py PROGRAM"""
import json
import os
import shutil
import time
from collections.abc import Callable
from typing import Any
from unittest import mock

from coordinators import Coordinators
from followed_pages import Page
from images import ROOT
from kubernetes_control_plane import LEASE, NODES, SPACE, now
from kubernetes_simulated import SimulatedKubernetes, is_ready
from program import Program, main
from waiting import wait_until

CHART = "deploy/helm/varpulis"
RELEASED = f"released/{CHART}"  # of commit 11c6489b, which deletes volumes by default
CLUSTER = "--set mode=cluster,coordinator.minReadySeconds=0,worker.minReadySeconds=0"
UPGRADE = f"helm upgrade varpulis {CHART}"
COORDINATORS = [f"varpulis-coordinator-{number}" for number in (1, 2, 3)]


class Release(Program):
    def setUp(self) -> None:
        super().setUp()
        self.kubernetes = SimulatedKubernetes(self)
        self.page = Page(self, "kubernetes.md", KUBECONFIG=self.kubernetes.config, HOME=self.folder.name)
        self.page.follow("Creating the namespace and the API key")
        self.page.run(f"mkdir released && git -C '{ROOT}' archive 11c6489b {CHART} | tar -x -C released")

    def wait(self, condition: Callable[[], object], what: str) -> None:
        def poll() -> bool:
            time.sleep(0.3)  # the polling interval
            return bool(condition())

        wait_until(poll, what, 180)

    def roll_out(self, command: str) -> str:
        def is_complete(each: Any) -> bool:
            return each["status"].get("observedGeneration") == each["metadata"]["generation"] and all(
                each["status"].get(count) == each["spec"]["replicas"] for count in ("replicas", "readyReplicas", "updatedReplicas"))

        output = self.page.run(command)
        self.wait(lambda: all(map(is_complete, self.statefulsets())), f"the rollout of {command}")
        return output

    def install(self, options: str = CLUSTER, chart: str = CHART) -> str:
        return self.roll_out(f"helm install varpulis {chart} {options}")

    def uninstall(self) -> None:
        """Returns after garbage collection."""
        self.page.run("helm uninstall varpulis --cascade foreground")
        self.wait(lambda: not self.statefulsets() and not self.pods(), "the uninstall")

    def rejected(self, command: str) -> str:
        return self.page.run(f"if {command}; then exit 1; fi")

    def statefulsets(self) -> Any:
        return self.kubernetes.get("/apis/apps/v1/namespaces/varpulis/statefulsets")["items"]

    def pods(self) -> dict[str, Any]:
        return {name: pod for name, pod in self.kubernetes.objects("pods").items() if pod["spec"]["restartPolicy"] == "Always"}

    def claims(self) -> dict[str, str]:
        return {name: each["metadata"]["uid"] for name, each in self.kubernetes.objects("persistentvolumeclaims").items() if "deletionTimestamp" not in each["metadata"]}

    def successor(self, old: Any) -> Any:
        """The pod that replaces `old`, once the scheduler has tried to place it."""
        name = old["metadata"]["name"]
        self.wait(lambda: (pod := self.pods().get(name)) and pod["metadata"]["uid"] != old["metadata"]["uid"] and pod["status"].get("conditions"), f"a new {name}")
        return self.pods()[name]


class Volumes(Release):
    def test_an_upgrade_cannot_change_the_mode(self) -> None:
        for options, changes in ((CLUSTER, ("--set worker.replicas=4", "--set logFormat=json", "--reset-values")), ("", ("--set mode=cluster",))):
            self.install(options, RELEASED)
            claims = self.claims()
            for change in changes:
                self.assertIn("cannot be changed to mode=", self.rejected(f"{UPGRADE} {change}"))
            self.assertEqual(self.claims(), claims)
            self.uninstall()

    def test_volumes_are_deleted_only_on_request(self) -> None:
        self.install()
        claims = self.claims()
        self.assertEqual(len(claims), 6)
        self.roll_out(f"{UPGRADE} --reset-then-reuse-values --set worker.replicas=1")
        self.roll_out("helm rollback varpulis")
        self.uninstall()
        self.assertEqual(self.claims(), claims)
        self.page.follow("Deleting the volumes")
        self.assertEqual(self.claims(), {})
        self.assertIn("deletes the volumes", self.install("--set persistence.whenDeleted=Delete"))
        self.uninstall()
        self.wait(lambda: not self.claims(), "the deletion")

    def test_upgrades_from_the_released_chart_retain_volumes(self) -> None:
        for options, flag in ((CLUSTER, "--reuse-values"), (CLUSTER, "--reset-then-reuse-values"), ("--set worker.replicas=4", "")):
            self.install(options, RELEASED)
            claims = self.claims()
            for command in (f"{UPGRADE} {flag}", "helm rollback varpulis", f"{UPGRADE} {flag}", f"{UPGRADE} --reuse-values"):
                self.roll_out(command)
            self.uninstall()
            self.assertEqual(self.claims(), claims, flag)

    def test_volumes_of_workers_scaled_down_by_the_released_chart_are_retained(self) -> None:
        self.install(chart=RELEASED)
        claims = self.claims()
        self.roll_out(f"helm upgrade varpulis {RELEASED} --reuse-values --set worker.replicas=2")
        self.page.run(self.rejected(UPGRADE).partition("then retry: ")[2].splitlines()[0])
        self.roll_out(f"{UPGRADE} --reuse-values --set worker.replicas=1")
        self.uninstall()
        self.assertEqual(self.claims(), claims)


class Quorum(Release):
    def hold_unready(self, *names: str) -> None:
        self.kubernetes.unready = set(names)
        self.wait(lambda: {name for name, pod in self.pods().items() if not is_ready(pod)} == set(names), "the readiness of the pods")

    def test_an_update_does_not_stop_a_second_coordinator(self) -> None:
        self.install()
        self.roll_out(f"{UPGRADE} --reuse-values --set logFormat=json")
        pods, specs = self.pods(), [each["spec"] for each in self.statefulsets()]
        for name, command in ((COORDINATORS[0], f"{UPGRADE} --reuse-values --set logFormat=text"), (COORDINATORS[1], "helm rollback varpulis 1")):
            self.hold_unready(name)
            self.assertIn("quorum-check", self.rejected(command))
            self.assertIn(f"Not ready: {name}.", self.kubernetes.job_output)
            self.assertEqual([each["spec"] for each in self.statefulsets()], specs)

        # The last coordinator is restarted first, so a rollback can repair it.
        self.hold_unready(COORDINATORS[2])
        self.page.run("helm rollback varpulis 1\nkubectl rollout status statefulset/varpulis-worker")
        self.successor(pods[COORDINATORS[2]])
        for name in COORDINATORS[:2]:
            self.assertEqual(self.pods()[name]["metadata"], pods[name]["metadata"] | {"resourceVersion": mock.ANY, "managedFields": mock.ANY})

    def test_bootstrap_does_not_wait_for_readiness(self) -> None:
        """A coordinator is ready only after it has reached the others."""
        self.kubernetes.unready = set(COORDINATORS)
        self.page.run(f"helm install varpulis {CHART} {CLUSTER}")
        slices = "/apis/discovery.k8s.io/v1/namespaces/varpulis/endpointslices?labelSelector=kubernetes.io/service-name=varpulis-coordinator"
        self.wait(lambda: sorted(each["hostname"] for part in self.kubernetes.get(slices)["items"] for each in part["endpoints"] or []
                                 if each["conditions"]["ready"]) == COORDINATORS, "DNS names for unready coordinators")
        last = self.pods()[COORDINATORS[2]]
        self.assertEqual({last["spec"]["containers"][0][probe]["httpGet"]["path"] for probe in ("startupProbe", "livenessProbe")}, {"/health/live"})
        self.page.run(f"{UPGRADE} --reuse-values --set image.tag=repaired")
        self.assertEqual(self.successor(last)["spec"]["containers"][0]["image"], "varpulis:repaired")

    def test_coordinators_restore_a_deleted_lease(self) -> None:
        """Real coordinators, with the chart's service account."""
        self.install()
        os.mkdir(self.path("account"))
        shutil.copy(self.kubernetes.authority, self.path("account/ca.crt"))
        self.path("account/token", json.loads(self.kubernetes.call("POST", f"{SPACE}/serviceaccounts/varpulis-coordinator/token", {"spec": {}}))["status"]["token"])
        self.path("account/namespace", "varpulis")
        self.enterContext(mock.patch.dict(os.environ, KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=str(self.kubernetes.port)))
        cluster = Coordinators(self, "--ha", "--service-account", "account", count=2, workers=1, etcd=self.kubernetes.etcd, timeout=60, lease=30)
        before, leases = self.kubernetes.get(LEASE), LEASE.rpartition("/")[0]
        self.kubernetes.call("DELETE", LEASE)
        cluster.wait(lambda: self.kubernetes.get(leases)["items"], "a new Lease", 30)
        after = self.kubernetes.get(LEASE)
        for part, name in (("metadata", "labels"), ("metadata", "annotations"), ("spec", "holderIdentity"), ("spec", "leaseTransitions")):
            self.assertEqual(after[part].get(name), before[part][name])
        cluster.deploy("stream All = T .emit(v: v)")
        self.roll_out(f"helm package {CHART} --version 99.0.0 --app-version 99.0.0\nhelm upgrade varpulis varpulis-99.0.0.tgz")
        self.uninstall()
        self.assertEqual(self.kubernetes.get(leases)["items"], [])


class Nodes(Release):
    def cordon(self, *nodes: str) -> None:
        self.page.run(f"kubectl cordon {' '.join(nodes)}")
        self.wait(lambda: all(self.kubernetes.get(f"/api/v1/nodes/{node}")["spec"].get("taints") for node in nodes), "the taints")

    def test_a_drain_does_not_put_two_coordinators_on_one_node(self) -> None:
        self.install()
        old = self.pods()[COORDINATORS[0]]
        node = self.page.environment["NODE"] = old["spec"]["nodeName"]
        self.cordon(node)
        self.page.follow("Draining a node")
        self.assertIsNone(self.successor(old)["spec"].get("nodeName"))
        self.roll_out(f"kubectl uncordon {node}")
        self.assertCountEqual([self.pods()[name]["spec"]["nodeName"] for name in COORDINATORS], NODES)

    def test_a_cluster_on_one_node_can_be_upgraded_and_installed(self) -> None:
        self.cordon(*NODES[1:])
        self.install(chart=RELEASED)
        self.assertIn("may share a node", self.roll_out(f"{UPGRADE} --values {RELEASED}/values.yaml {CLUSTER}"))
        self.uninstall()
        self.install(f"{CLUSTER},coordinator.antiAffinity=preferred")
        self.assertEqual({pod["spec"]["nodeName"] for pod in self.pods().values()}, {NODES[0]})

    def test_the_runbook_replaces_the_pod_of_a_dead_node(self) -> None:
        name, claim = "varpulis-server-0", "state-varpulis-server-0"
        self.path("values.yaml", "server: {tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 0}]}")
        self.install("--values values.yaml --set shutdown.timeoutSeconds=1")
        old, claims = self.pods()[name], self.claims()
        self.page.environment |= {"NODE": old["spec"]["nodeName"], "POD": name}
        self.kubernetes.power_off(old["spec"]["nodeName"])
        self.wait(lambda: self.pods()[name]["metadata"].get("deletionTimestamp", "9999") < now(), "the end of the grace period")
        self.page.text = (ROOT / "docs/runbook/dead-node.md").read_text()
        self.assertRegex(self.page.follow("Find the node"), r"(?s)NotReady.*Terminating")
        self.page.follow("Remove the node")
        self.assertNotEqual(self.successor(old)["spec"]["nodeName"], old["spec"]["nodeName"])
        self.assertEqual(self.claims(), claims)

        volume = self.kubernetes.objects("persistentvolumeclaims")[claim]["spec"]["volumeName"]
        self.kubernetes.patch(f"/api/v1/persistentvolumes/{volume}", {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [
            {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [old["spec"]["nodeName"]]}]}]}}}})
        moved = self.pods()[name]
        self.page.run(f"kubectl delete pod {name}")
        self.assertIn("node affinity", self.successor(moved)["status"]["conditions"][0]["message"])
        self.page.follow("Replace a local volume")
        self.wait(lambda: (pod := self.pods().get(name)) and is_ready(pod), "a pod with a new volume")
        self.assertNotEqual(self.claims()[claim], claims[claim])


class MutualTls(Release):
    def modes(self) -> list[str]:
        return [each["value"] for owner in self.statefulsets() for each in owner["spec"]["template"]["spec"]["containers"][0]["env"] if each["name"] == "VARPULIS_MEMBER_TLS"]

    def test_a_new_cluster_requires_it_and_a_running_one_keeps_its_mode(self) -> None:
        self.install()
        self.roll_out(f"{UPGRADE} --no-hooks {CLUSTER}")
        self.assertEqual(self.modes(), ["require"] * 2)
        self.uninstall()
        self.install(chart=RELEASED)
        self.assertIn("memberTls is none", self.page.run(f"{UPGRADE} --no-hooks --reuse-values"))
        self.assertEqual(self.modes(), [])


if __name__ == "__main__":
    main()
