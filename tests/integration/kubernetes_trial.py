"""With --ha a Lease of a real Kubernetes says which coordinator leads.   usage: kubernetes_trial.py PROGRAM

It needs kube-apiserver, on the PATH or in KUBE_APISERVER."""
import contextlib
import json
import os
import pathlib
import re
import secrets
import shutil
import ssl
import subprocess
import sys
import urllib.request
from typing import Any
from unittest import mock

from connectors import wait_until
from coordinators import Coordinators, Etcd
from program import Program, main

from server import free_port

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "mqtt"))
from certificates import Authority  # type: ignore[import-not-found]

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/guide/change-of-leader.md"
LEASE = "/apis/coordination.k8s.io/v1/namespaces/plant/leases/varpulis-coordinator-leader"
RIGHTS = "/apis/rbac.authorization.k8s.io/v1/namespaces/plant"


class Kubernetes:
    """An API server with the namespace `plant`, whose service account has its files in the folder `account`."""

    def __init__(self, test: Program, etcd: Etcd) -> None:
        program = os.environ.get("KUBE_APISERVER") or shutil.which("kube-apiserver")
        if not program:
            test.skipTest("kube-apiserver is missing")
        self.test, self.port, self.token = test, free_port(), secrets.token_hex(16)
        authority = Authority(test.folder.name, "kubernetes")
        certificate, key = authority.certify("apiserver")
        self.tls = ssl.create_default_context(cafile=authority.certificate)
        self.tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        options = {"etcd-servers": etcd.url, "bind-address": "127.0.0.1", "advertise-address": "127.0.0.1", "endpoint-reconciler-type": "none",
                   "secure-port": self.port, "tls-cert-file": certificate, "tls-private-key-file": key, "service-account-key-file": certificate,
                   "service-account-signing-key-file": key, "service-account-issuer": "varpulis-test", "authorization-mode": "RBAC",
                   "token-auth-file": test.path("tokens.csv", f'{self.token},admin,1,"system:masters"\n'), "service-cluster-ip-range": "127.1.0.0/24"}
        with open(test.path("kubernetes.log"), "w") as log:
            process = subprocess.Popen([program, *(f"--{name}={value}" for name, value in options.items())], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={})
        test.addCleanup(process.wait)
        test.addCleanup(process.kill)

        def is_ready() -> bool:
            test.assertIsNone(process.poll(), pathlib.Path(test.path("kubernetes.log")).read_text()[-2000:])
            with contextlib.suppress(OSError):
                return bool(self.call("GET", "/readyz"))
            return False

        wait_until(is_ready, "Kubernetes", 300)
        self.call("POST", "/api/v1/namespaces", {"metadata": {"name": "plant"}})
        os.mkdir(test.path("account"))
        shutil.copy(authority.certificate, test.path("account/ca.crt"))
        test.path("account/namespace", "plant")
        (role,) = re.findall(r"```yaml\n(.*?)```", PAGE.read_text(), re.DOTALL)
        self.call("POST", f"{RIGHTS}/roles", role, "application/yaml")

    def call(self, method: str, path: str, body: Any = None, kind: str = "application/json") -> str:
        data = None if body is None else (body if isinstance(body, str) else json.dumps(body)).encode()
        request = urllib.request.Request(f"https://127.0.0.1:{self.port}{path}", data, {"Authorization": f"Bearer {self.token}", "Content-Type": kind}, method=method)
        with urllib.request.urlopen(request, timeout=60, context=self.tls) as answer:
            return str(answer.read().decode())

    def use_account(self, name: str, has_role: bool) -> None:
        accounts = "/api/v1/namespaces/plant/serviceaccounts"
        self.call("POST", accounts, {"metadata": {"name": name}})
        if has_role:
            self.call("POST", f"{RIGHTS}/rolebindings", {"metadata": {"name": name}, "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": "plant"}],
                                                        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "varpulis-coordinator"}})
        token = json.loads(self.call("POST", f"{accounts}/{name}/token", {"spec": {}}))["status"]["token"]
        os.replace(self.test.path("token.new", token), self.test.path("account/token"))

    def lease(self) -> Any:
        return json.loads(self.call("GET", LEASE))


class Lease(Program):
    def test_a_paused_leader_is_replaced_and_stands_by_when_it_wakes_up(self) -> None:
        etcd = Etcd(self)
        kubernetes = Kubernetes(self, etcd)
        kubernetes.use_account("first", has_role=True)
        self.enterContext(mock.patch.dict(os.environ, KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=str(kubernetes.port)))
        cluster = Coordinators(self, "--ha", "--service-account", "account", count=2, workers=1, etcd=etcd, timeout=60)
        cluster.deploy("stream All = T .emit(v: v)")
        old = cluster.leader()
        self.assertEqual(kubernetes.lease()["spec"]["holderIdentity"], old.name)
        kubernetes.call("PATCH", LEASE, {"metadata": {"labels": {"team": "plant"}}}, "application/merge-patch+json")
        transitions = kubernetes.lease()["spec"]["leaseTransitions"]

        cluster.freeze(old)
        new = cluster.leader()
        cluster.deploy("stream All = T .emit(v: v)", "second")
        cluster.thaw(old)
        cluster.wait(lambda: "stands by" in old.said(), "the end of its term")
        lease = kubernetes.lease()
        self.assertEqual((cluster.leader(), lease["spec"]["holderIdentity"], lease["spec"]["leaseTransitions"], lease["metadata"]["labels"]),
                         (new, new.name, transitions + 1, {"team": "plant"}))
        self.assertEqual(cluster.send({"event_type": "T", "fields": {"v": 7}}, "seven", "second").json["output_events"][0]["v"], 7)

        # The token is read anew, and what it lacks is said.
        kubernetes.use_account("second", has_role=False)
        cluster.wait(lambda: all("needs a Role" in each.said() and cluster.raft(each).get("state") == "Follower" for each in cluster.all), "the end of all leading")
        kubernetes.use_account("third", has_role=True)
        cluster.leader()

        # One that ends frees the Lease. Without options its names are those of the pod, and it lasts 15 s.
        for each in cluster.all:
            each.stop()
        self.assertEqual(kubernetes.lease()["spec"].get("holderIdentity", ""), "")
        for option in ("--lease-time", "--node-name"):
            at = old.arguments.index(option)
            del old.arguments[at:at + 2]
        self.path("account/namespace", "another")
        old.variables = {"POD_NAME": "coordinator-0", "POD_NAMESPACE": "plant"}
        old.start()
        cluster.leader()
        self.assertEqual([kubernetes.lease()["spec"][name] for name in ("holderIdentity", "leaseDurationSeconds")], ["coordinator-0", 15])


if __name__ == "__main__":
    main()
