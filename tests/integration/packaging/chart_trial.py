"""docs/guide/kubernetes.md, the Helm chart, Kustomize and the plain manifests, in a Kubernetes whose nodes the test plays.   usage: chart_trial.py PROGRAM"""
import json
import os
import signal
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from typing import Any

import yaml
from containers import ContainerTest
from counted_load import Load, call
from followed_pages import Page
from images import ROOT, Image, main_with_image
from kubernetes_api import API_SERVER
from kubernetes_control_plane import LEASE, NODES, SPACE
from kubernetes_nodes import Kubernetes
from upgrades import OLDER
from waiting import wait_until

CHART, URL = "deploy/helm/varpulis", "http://127.0.0.1:9000"
# Not the operator's own definition, which no distribution has: it takes any fields.
SERVICE_MONITORS = {"metadata": {"name": "servicemonitors.monitoring.coreos.com"}, "spec": {
    "group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
    "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}


class Chart(ContainerTest):
    def setUp(self) -> None:
        super().setUp()
        self.kubernetes = Kubernetes(self, {self.release: Image(self), OLDER: Image(self).as_older()})
        self.page = Page(self, "kubernetes.md", KUBECONFIG=self.kubernetes.config, REGISTRY="registry.example.org", HOME=self.folder.name)
        self.page.follow("Creating the namespace and the API key")

    def tearDown(self) -> None:
        self.kubernetes.ends.set()
        super().tearDown()
        self.assertEqual(self.kubernetes.troubles, [])

    def wait(self, is_so: Callable[[], object], what: str) -> None:
        def looked() -> bool:
            time.sleep(0.5)  # the interval of a poll
            self.assertEqual(self.kubernetes.troubles, [])
            return bool(is_so())

        wait_until(looked, what, 300)

    def install_first_chart(self, options: str) -> None:
        """That of its first commit, as an older release."""
        first = subprocess.check_output(["git", "log", "--diff-filter=A", "--format=%H", "--", f"{CHART}/Chart.yaml"], cwd=ROOT, text=True).split()[-1]
        self.page.run(f"mkdir first && git -C '{ROOT}' archive {first} {CHART} | tar -x -C first\n"
                      f"helm package first/{CHART} --version {OLDER} --app-version {OLDER}\nhelm install varpulis varpulis-{OLDER}.tgz {options} --wait --timeout 10m")

    def check_first_alert(self) -> None:
        self.page.follow("Deploying a pipeline")
        self.wait(lambda: "press is at 95 °C" in json.dumps(call(f"{URL}/api/v1/alerts"), ensure_ascii=False), "the alert")

    def check_nothing_is_left(self) -> None:
        """But for what the page has made, what Kubernetes puts into each namespace, and its events."""
        kinds = [kind for kind in self.page.run("kubectl api-resources --namespaced --verbs list -o name").split() if not kind.startswith("events")]
        left = ["configmap/kube-root-ca.crt", "secret/varpulis", "serviceaccount/default"]
        self.wait(lambda: not self.kubernetes.get(f"{SPACE}/pods")["items"] and not self.kubernetes.get(f"{SPACE}/persistentvolumeclaims")["items"], "the end of pods and volumes")
        self.assertEqual(sorted(line for line in self.page.run(f"kubectl get {','.join(kinds)} -o name").splitlines() if not line.startswith("Warning")), left)

    def test_a_server(self) -> None:
        self.install_first_chart("")
        load = Load(self, URL, "total")
        load.add(10)
        self.page.follow("Backing up a server")
        saved = list(load.acknowledged)
        with load.running():
            self.page.follow("Rolling upgrade")
        self.assertEqual(call(f"{URL}/health")["version"], self.release)
        load.check()
        self.page.follow("Uninstalling")
        self.page.follow("Deleting the volumes")
        self.check_nothing_is_left()

        self.page.follow("Installing a single server")
        self.assertEqual(call(f"{URL}/api/v1/pipelines")["pipelines"], [])
        self.page.follow("Restoring a server")
        load.acknowledged = saved
        load.check()
        self.check_first_alert()

    def test_a_server_with_all_settings(self) -> None:
        self.kubernetes.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", SERVICE_MONITORS)
        self.path("credentials.yaml", "version: 1\nprofiles: {plant: {properties: {host: 10.0.0.254, port: '1883', password: geheim}}}\n")
        self.path("values.json", json.dumps({
            "secrets": {"credentials": "profiles"}, "allowNetwork": ["10.0.0.0/24"], "logFormat": "json", "server": {"args": ["--max-websockets", "7"]},
            "env": [{"name": "VARPULIS_ALERT_DAYS", "value": "3"}], "podSecurityContext": {"runAsUser": 1000680000, "fsGroup": 4711}, "persistence": {"whenDeleted": "Retain"},
            "serviceMonitor": {"enabled": True}, "ingress": {"enabled": True, "host": "cep.example.org", "tlsSecret": "cep", "className": "nginx"}}))
        self.page.run("kubectl create secret generic profiles --from-file credentials.yaml\n"
                      """kubectl patch secret varpulis -p '{"stringData": {"admin-password": "a long password"}}'\n"""
                      f"helm install varpulis {CHART} -f values.json --wait")
        self.assertIn("token", call(f"{URL}/auth/login", {"username": "admin", "password": "a long password"}))
        self.kubernetes.containers["varpulis-server-0"].output("varpulis", "deploy", "-", "--name", "plant",
                                                               given='connector Plant = mqtt(profile: "plant")\nstream All = T.from(Plant, topic: "t")')
        monitor = self.kubernetes.get("/apis/monitoring.coreos.com/v1/namespaces/varpulis/servicemonitors/varpulis")["spec"]
        labels = ",".join(f"{name}={value}" for name, value in monitor["selector"]["matchLabels"].items())
        (target,) = [(each["addresses"][0], port["port"]) for part in self.kubernetes.get(f"/apis/discovery.k8s.io/v1/namespaces/varpulis/endpointslices?labelSelector={labels}")["items"]
                     for each in part["endpoints"] for port in part["ports"] if port["name"] == monitor["endpoints"][0]["port"]]
        with urllib.request.urlopen("http://{}:{}/metrics".format(*target), timeout=30) as answer:
            self.assertIn(b'pipeline="plant"', answer.read())

        self.page.follow("Uninstalling")
        self.wait(lambda: not self.kubernetes.get(f"{SPACE}/pods")["items"], "the end of the pod")
        self.page.run(f"helm install varpulis {CHART} -f values.json --wait")
        self.assertEqual([each["name"] for each in call(f"{URL}/api/v1/pipelines")["pipelines"]], ["plant"])

    def test_a_cluster(self) -> None:
        self.install_first_chart("--set mode=cluster")
        loads = [Load(self, URL, name) for name in "abcd"]
        loads[0].add(10)
        self.page.follow("Backing up a cluster")
        saved = list(loads[0].acknowledged)
        with loads[0].running(pause=0.3), loads[1].running(pause=0.3), loads[2].running(pause=0.3), loads[3].running(pause=0.3):
            self.page.follow("Rolling upgrade")
            self.check_upgraded(URL, workers=3)
            for number in range(3):
                self.assertIn(f"varpulis-worker-{number} is drained", self.kubernetes.containers[f"varpulis-worker-{number}"].log.read_text())
            self.check_spread_and_budget()
            self.check_paused_leader()
            self.check_scaling()
        for load in loads:
            load.check()
        self.page.follow("Uninstalling")
        self.page.follow("Deleting the volumes")
        self.check_nothing_is_left()

        self.assertIn("3 of 3 workers are ready", self.page.follow("Installing a cluster"))
        self.page.follow("Restoring a cluster")
        loads[0].acknowledged = saved
        loads[0].check()
        self.check_first_alert()

    def check_spread_and_budget(self) -> None:
        pods = self.kubernetes.get(f"{SPACE}/pods?labelSelector=app.kubernetes.io/component=coordinator")["items"]
        self.assertEqual(sorted(pod["spec"]["nodeName"] for pod in pods), list(NODES))

        def evicts(name: str) -> bool:
            try:
                return bool(self.kubernetes.call("POST", f"{SPACE}/pods/{name}/eviction", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}))
            except urllib.error.HTTPError as refusal:
                self.assertEqual(refusal.code, 429)
                return False

        old = self.kubernetes.containers["varpulis-coordinator-1"]
        self.wait(lambda: evicts(old.name), "an eviction")
        self.assertFalse(evicts("varpulis-coordinator-2"))
        self.wait(lambda: self.kubernetes.containers[old.name] is not old and self.kubernetes.containers[old.name].run("varpulis", "cluster", "status").returncode == 0, "its return")

    def holder(self) -> Any:
        return self.kubernetes.get(LEASE)["spec"].get("holderIdentity")

    def check_paused_leader(self) -> None:
        old = self.kubernetes.containers[self.holder()]
        metrics = f"http://{old.address}:9100/raft/metrics"
        self.assertEqual(call(metrics)["state"], "Leader")
        with open(f"/proc/{old.pid}/task/{old.pid}/children") as children:
            program = int(children.read())
        os.kill(program, signal.SIGSTOP)
        self.wait(lambda: self.holder() not in (None, "", old.name), "another leader")
        os.kill(program, signal.SIGCONT)
        self.wait(lambda: (call(metrics) or {}).get("state") == "Follower", "the end of its term")
        self.assertNotEqual(self.holder(), old.name)

    def check_scaling(self) -> None:
        """Without numbers of load the autoscaler still keeps its limits."""
        for limit in (4, 3):
            self.page.run(f"helm upgrade varpulis {CHART} --reuse-values --set worker.autoscaling.enabled=true,worker.autoscaling.minReplicas={limit},worker.autoscaling.maxReplicas={limit}")
            self.check_upgraded(URL, workers=limit)

    def test_a_cluster_goes_on_from_volumes_that_were_kept(self) -> None:
        """All pods stop at once, and the next Lease is a new one, or none."""
        install = f"helm install varpulis {CHART} --set mode=cluster --wait --timeout 10m"
        self.page.run(install)
        loads = [Load(self, URL, name) for name in "abc"]
        for options in ("", "--set coordinator.lease=false"):
            for load in loads:
                load.add(10)
            self.page.follow("Uninstalling")
            self.wait(lambda: not self.kubernetes.get(f"{SPACE}/pods")["items"], "the end of the pods")
            self.page.run(f"{install} {options}")
            self.check_upgraded(URL, workers=3)
        for load in loads:
            load.check()

    def install_overlay(self, mode: str, values: str) -> None:
        self.assertCountEqual(yaml.safe_load_all(self.page.run(f"kubectl kustomize deploy/kustomize/overlays/{mode}")),
                              yaml.safe_load_all(self.page.run(f"helm template varpulis {CHART} --no-hooks --set {values}")))
        self.page.environment["MODE"] = mode
        self.assertNotIn("Warning", self.page.follow("Installing with Kustomize"))
        self.assertEqual({pod["spec"]["containers"][0]["image"] for pod in self.kubernetes.get(f"{SPACE}/pods")["items"]}, {f"registry.example.org/varpulis:{self.release}"})
        self.check_first_alert()

    def test_kustomize_server(self) -> None:
        self.install_overlay("server", "mode=server")
        load = Load(self, URL, "total")
        load.add(10)
        self.page.run("kubectl delete -k production --cascade=foreground")
        self.page.follow("Installing with Kustomize")
        load.check()

    def test_kustomize_cluster(self) -> None:
        self.install_overlay("cluster", "mode=cluster,memberTls=require")
        self.page.run("echo 'replicas: [{name: varpulis-worker, count: 2}]' >> production/kustomization.yaml\nkubectl apply -k production")
        self.assertRegex(self.holder(), "^varpulis-coordinator-")
        self.check_upgraded(URL, workers=2)
        self.page.run("kubectl delete -k production")
        self.page.follow("Deleting the volumes")
        self.check_nothing_is_left()

    def test_plain_manifests(self) -> None:
        for mode, roles in (("server", ["server"]), ("cluster", ["coordinator", "worker"])):
            self.page.run(f"kubectl apply -f deploy/kubernetes/{mode}.yaml\n" + "".join(f"kubectl wait statefulset/varpulis-{role} --timeout 10m "
                          f"--for 'jsonpath={{.status.readyReplicas}}={1 if role == 'server' else 3}'\n" for role in roles))
            self.check_first_alert()
            self.page.run(f"kubectl delete -f deploy/kubernetes/{mode}.yaml")
            self.page.follow("Deleting the volumes")
            self.check_nothing_is_left()


if __name__ == "__main__":
    main_with_image("helm", "kubectl", "curl", API_SERVER or "kube-apiserver")
