"""Certificates of the server and of its clients.   usage: tls_server_test.py PROGRAM"""
import http.client
import pathlib
import ssl
import tempfile
import unittest

from servers import Server, main

from tests.mqtt.certificates import Authority


class Certificates(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.own, self.other = Authority(folder.name, "own"), Authority(folder.name, "other")
        self.certificate, self.key = self.own.certify("server")

    def server(self, **options: object) -> Server:
        return Server(self, tls_certificate=self.certificate, tls_key=self.key, **options)

    def connect(self, server: Server, *certificate: str, version: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3) -> http.client.HTTPSConnection:
        context = ssl.create_default_context(cafile=self.own.certificate)
        context.minimum_version = context.maximum_version = version
        if certificate:
            context.load_cert_chain(*certificate)
        connection = http.client.HTTPSConnection("127.0.0.1", server.port, timeout=10, context=context)
        self.addCleanup(connection.close)
        return connection

    def name(self, server: Server, *certificate: str, version: ssl.TLSVersion = ssl.TLSVersion.TLSv1_3) -> str:
        """What the server calls the client."""
        connection = self.connect(server, *certificate, version=version)
        connection.request("GET", "/")
        said = server.next()
        self.assertIn(" secure=true ", said)
        server.tell(f"answer {said.split()[1]} fine")
        self.assertEqual(connection.getresponse().read(), b"fine")
        return said.split("certificate=")[1].strip()

    def test_clients_have_a_name_by_their_certificate(self) -> None:
        server = self.server(tls_ca=self.own.certificate)
        ada = self.own.certify("Ada")
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            self.assertEqual(self.name(server, *ada, version=version), "Ada")
            for wrong in ((), self.other.certify("Eve"), self.own.certify("Old", until="20210101000000Z")):
                with self.assertRaises((OSError, http.client.HTTPException)):
                    connection = self.connect(server, *wrong, version=version)
                    connection.request("GET", "/")
                    connection.getresponse()
        self.assertNotIn("request", "".join(server.ask("busy")))

    def test_where_they_are_optional_others_have_no_name(self) -> None:
        server = self.server(tls_ca=self.own.certificate, tls_optional="true")
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            self.assertEqual(self.name(server, *self.own.certify("Ada"), version=version), "Ada")
            self.assertEqual(self.name(server, *self.other.certify("Eve"), version=version), "")
            self.assertEqual(self.name(server, version=version), "")

    def test_nobody_is_asked_for_one_without_an_authority(self) -> None:
        self.assertEqual(self.name(self.server(), *self.own.certify("Ada")), "")

    def test_a_new_certificate_is_for_new_connections(self) -> None:
        server = self.server()
        before = self.connect(server)
        before.connect()
        file = pathlib.Path(self.certificate)
        first = ssl.PEM_cert_to_DER_cert(file.read_text())
        file.write_text("nothing")
        server.tell("renew")
        self.assertIn("cannot load", server.next())
        self.own.certify("server")
        second = ssl.PEM_cert_to_DER_cert(file.read_text())
        server.tell("renew")
        self.assertEqual(server.next(), "renewed")
        after = self.connect(server)
        after.connect()
        for connection, certificate in ((before, first), (after, second)):
            assert isinstance(connection.sock, ssl.SSLSocket)
            self.assertEqual(connection.sock.getpeercert(binary_form=True), certificate)
            connection.request("POST", "/echo", "same")
            self.assertEqual(connection.getresponse().read(), b"same")


if __name__ == "__main__":
    main()
