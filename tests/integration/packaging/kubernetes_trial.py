"""With --ha a Lease of a real Kubernetes says which coordinator leads.   usage: kubernetes_trial.py PROGRAM"""
import json
import os
import pathlib
import re
import shutil
from typing import Any
from unittest import mock

from coordinators import Coordinators, Etcd
from kubernetes_api import ApiServer
from program import Program, main

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/guide/high-availability.md"
LEASE = "/apis/coordination.k8s.io/v1/namespaces/plant/leases/varpulis-coordinator-leader"
RIGHTS = "/apis/rbac.authorization.k8s.io/v1/namespaces/plant"


class Kubernetes(ApiServer):
    """With the namespace `plant`, whose service account has its files in the folder `account`."""

    def __init__(self, test: Program, etcd: Etcd) -> None:
        super().__init__(test, etcd)
        self.call("POST", "/api/v1/namespaces", {"metadata": {"name": "plant"}})
        os.mkdir(test.path("account"))
        shutil.copy(self.authority, test.path("account/ca.crt"))
        test.path("account/namespace", "plant")
        (role,) = re.findall(r"```yaml\n(.*?)```", PAGE.read_text(), re.DOTALL)
        self.call("POST", f"{RIGHTS}/roles", role, "application/yaml")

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
        cluster.wait(lambda: "is now on standby" in old.said(), "the end of its term")
        lease = kubernetes.lease()
        self.assertEqual((cluster.leader(), lease["spec"]["holderIdentity"], lease["spec"]["leaseTransitions"], lease["metadata"]["labels"]),
                         (new, new.name, transitions + 1, {"team": "plant"}))
        cluster.send_and_expect({"event_type": "T", "fields": {"v": 7}}, "seven", {"v": 7}, name="second")

        # The token is read anew, and what it lacks is said.
        kubernetes.use_account("second", has_role=False)
        cluster.wait(lambda: all("service account a Role" in each.said() and cluster.raft(each).get("state") == "Follower" for each in cluster.all), "the end of all leading")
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
