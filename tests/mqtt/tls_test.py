"""The MQTT client over TLS, and what it says when that fails.   usage: tls_test.py CLIENT"""
import os
import shutil
import tempfile
import unittest

from brokers import Mosquitto
from certificates import Authority
from clients import Client, main


class Tls(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        if not Mosquitto.program or not shutil.which("openssl"):
            raise unittest.SkipTest("mosquitto or openssl is not installed")
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        os.chmod(folder.name, 0o755)
        cls.authority = Authority(folder.name, "authority")
        cls.stranger = Authority(folder.name, "stranger")

    def broker(self, *settings: str, **certificate: str) -> int:
        """Its port."""
        path, key = self.authority.certify("server", **certificate)
        broker = Mosquitto("allow_anonymous true", f"cafile {self.authority.certificate}", f"certfile {path}", f"keyfile {key}", *settings)
        self.addCleanup(broker.close)
        return broker.port

    def client(self, port: int, **options: object) -> Client:
        return Client(self, port, **({"tls_ca": self.authority.certificate, "retry": 100} | options))

    def test_messages(self) -> None:
        client = self.client(self.broker(), qos1="in")
        client.expect("connected anew")
        payload = "x" * 100_000  # several records
        client.tell(f"publish 1 in {payload}")
        self.assertEqual({client.next() for _ in range(3)}, {"given 1", "published 1", f"received 1 in qos=1 {payload}"})

    def test_whom_not_to_believe(self) -> None:
        port = self.broker()
        self.client(port, tls_ca=self.stranger.certificate).expect_failure(
            f"the certificate of 127.0.0.1:{port} is signed by an unknown authority",
            "specify the CA certificate file")
        self.client(port, tls_ca="").expect_failure("is signed by an unknown authority")
        self.client(port, tls_ca="/none").expect_failure("cannot load '/none' as the CA certificates: No such file")
        port = self.broker(names="DNS:elsewhere.example")
        self.client(port).expect_failure(f"the certificate of 127.0.0.1:{port} does not match the host name. Hint: connect with a name that the certificate lists")
        port = self.broker(names="DNS:localhost")
        self.client(port, host="localhost").expect("connected anew")
        port = self.broker(until="20200201000000Z")
        self.client(port).expect_failure(f"the certificate of 127.0.0.1:{port} has expired. Hint: renew the server's certificate, or correct the local clock")

    def test_client_certificates(self) -> None:
        port = self.broker("require_certificate true")
        path, key = self.authority.certify("ann")
        self.client(port, tls_certificate=path, tls_key=key).expect("connected anew")
        self.client(port).expect_failure("requires a client certificate. Hint: specify a certificate file and a private key file")
        self.client(port, tls_certificate=path, tls_key=self.stranger.certify("bob")[1]).expect_failure("the TLS private key", "cannot load")
        path, key = self.stranger.certify("bob")
        self.client(port, tls_certificate=path, tls_key=key).expect_failure(f"rejected the client certificate '{path}'")
        path, key = self.authority.certify("old", until="20200201000000Z")
        self.client(port, tls_certificate=path, tls_key=key).expect_failure(f"rejected the client certificate '{path}'", "expired")

    def test_the_other_port(self) -> None:
        secure = self.broker()
        Client(self, secure).expect_failure("closed the connection before responding. Hint: check whether this port requires TLS")
        plain = Mosquitto()
        self.addCleanup(plain.close)
        self.client(plain.port).expect_failure("closed the connection before responding. Hint: check whether this port supports TLS")


if __name__ == "__main__":
    main()
