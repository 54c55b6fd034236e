"""A real API server of Kubernetes. It needs kube-apiserver, on the PATH or in KUBE_APISERVER."""
import contextlib
import json
import os
import pathlib
import secrets
import shutil
import ssl
import subprocess
import sys
import urllib.request
from typing import Any

from coordinators import Etcd
from program import Program

from server import free_port

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "mqtt"))
from certificates import Authority  # type: ignore[import-not-found]
from waiting import wait_until

API_SERVER = os.environ.get("KUBE_APISERVER") or shutil.which("kube-apiserver")


class ApiServer:
    def __init__(self, test: Program, etcd: Etcd) -> None:
        if not API_SERVER:
            test.skipTest("kube-apiserver is missing")
        self.test, self.port, self.token = test, free_port(), secrets.token_hex(16)
        authority = Authority(test.folder.name, "kubernetes")
        certificate, key = authority.certify("apiserver", "IP:127.0.0.1,DNS:kubernetes")
        self.authority: str = authority.certificate
        self.tls = ssl.create_default_context(cafile=authority.certificate)
        self.tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        options = {"etcd-servers": etcd.url, "bind-address": "127.0.0.1", "advertise-address": "127.0.0.1", "endpoint-reconciler-type": "none",
                   "secure-port": self.port, "tls-cert-file": certificate, "tls-private-key-file": key, "service-account-key-file": certificate,
                   "service-account-signing-key-file": key, "service-account-issuer": "varpulis-test", "authorization-mode": "RBAC",
                   "token-auth-file": test.path("tokens.csv", f'{self.token},admin,1,"system:masters"\n'), "service-cluster-ip-range": "127.1.0.0/24"}
        with open(test.path("kubernetes.log"), "w") as log:
            process = subprocess.Popen([API_SERVER, *(f"--{name}={value}" for name, value in options.items())], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={})
        test.addCleanup(process.wait)
        test.addCleanup(process.kill)

        def is_ready() -> bool:
            test.assertIsNone(process.poll(), pathlib.Path(test.path("kubernetes.log")).read_text()[-2000:])
            with contextlib.suppress(OSError):
                return bool(self.call("GET", "/readyz"))
            return False

        wait_until(is_ready, "Kubernetes", 300)

    def call(self, method: str, path: str, body: Any = None, kind: str = "application/json") -> str:
        data = None if body is None else (body if isinstance(body, str) else json.dumps(body)).encode()
        request = urllib.request.Request(f"https://127.0.0.1:{self.port}{path}", data, {"Authorization": f"Bearer {self.token}", "Content-Type": kind}, method=method)
        with urllib.request.urlopen(request, timeout=60, context=self.tls) as answer:
            return str(answer.read().decode())
