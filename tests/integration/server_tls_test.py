"""`varpulis server` by HTTPS: certificates of the server and of its clients, and what changes while it serves.   usage: server_tls_test.py PROGRAM"""
import http.client
import pathlib
import shutil
import signal
import ssl
import sys
import time
import urllib.error

from api import Api
from options import tries
from program import Program, assert_names, main, read_until

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "mqtt"))
from certificates import Authority
from waiting import wait_until


class Tls(Program):
    def setUp(self) -> None:
        super().setUp()
        self.own, self.other = Authority(self.folder.name, "own"), Authority(self.folder.name, "other")
        self.certificate, self.key = self.own.certify("first")
        self.options = ("--tls-cert", self.certificate, "--tls-key", self.key)

    def context(self, *certificate: str) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.own.certificate)
        if certificate:
            context.load_cert_chain(*certificate)
        return context

    def name_of(self, api: Api) -> str:
        """Whom the server says it is, to a new connection."""
        connection = http.client.HTTPSConnection("127.0.0.1", int(api.url.rsplit(":", 1)[1]), timeout=10, context=self.context())
        connection.connect()
        with connection.sock as socket:
            assert isinstance(socket, ssl.SSLSocket)
            certificate = socket.getpeercert()
            assert certificate is not None
            subject = dict(part[0] for part in certificate["subject"])  # type: ignore[misc, union-attr]
        return str(subject["commonName"])

    @tries("--tls-cert", "--tls-key")
    def test_it_speaks_https_and_nothing_else(self) -> None:
        api = Api(self, *self.options, tls=self.context())
        self.assertTrue(api.url.startswith("https://"))
        program = api.deploy("stream S = T .emit(v: v)")
        self.assertEqual([row["v"] for row in api.inject(program, "T", v=1)], [1])
        connection = http.client.HTTPConnection("127.0.0.1", int(api.url.rsplit(":", 1)[1]), timeout=10)
        with self.assertRaises((http.client.HTTPException, OSError)):
            connection.request("GET", "/health")
            connection.getresponse()
        connection.close()

    @tries("--tls-ca-cert")
    def test_clients_need_a_certificate_of_the_authority(self) -> None:
        api = Api(self, *self.options, "--tls-ca-cert", self.own.certificate, tls=self.context(*self.own.certify("Ada")))
        self.assertEqual(api.call("GET", "/health").json["status"], "healthy")
        for wrong in ((), self.other.certify("Eve")):
            api.tls = self.context(*wrong)
            with self.assertRaises((urllib.error.URLError, OSError, http.client.HTTPException)):
                api.call("GET", "/health")

    def test_options_that_lack_others(self) -> None:
        for options in (("--tls-cert", self.certificate), ("--tls-key", self.key), ("--tls-ca-cert", self.own.certificate)):
            self.assertIn("--tls-key", self.run_program("server", "--port", "0", *options, code=1).stderr)
        self.assertIn("nothing.pem", self.run_program("server", "--port", "0", "--tls-cert", "nothing.pem", "--tls-key", self.key, code=1).stderr)

    def test_a_new_certificate_without_a_restart(self) -> None:
        api = Api(self, *self.options, tls=self.context())
        before = http.client.HTTPSConnection("127.0.0.1", int(api.url.rsplit(":", 1)[1]), timeout=10, context=self.context())
        self.addCleanup(before.close)
        before.request("GET", "/health")
        before.getresponse().read()
        first = pathlib.Path(self.certificate).read_bytes(), pathlib.Path(self.key).read_bytes()
        # One that cannot be used changes nothing.
        pathlib.Path(self.certificate).write_text("nothing")
        api.process.send_signal(signal.SIGHUP)
        said = read_until(api.process.stderr, "cannot reload the TLS certificate; the previous configuration remains in use")
        self.assertEqual(self.name_of(api), "first")
        new_certificate, new_key = self.own.certify("second")
        shutil.copy(new_key, self.key)
        shutil.copy(new_certificate, self.certificate)
        wait_until(lambda: self.name_of(api) == "second")
        before.request("GET", "/health")
        self.assertEqual(before.getresponse().status, 200)
        pathlib.Path(self.certificate).write_bytes(first[0])
        pathlib.Path(self.key).write_bytes(first[1])
        api.process.send_signal(signal.SIGHUP)
        wait_until(lambda: self.name_of(api) == "first")
        self.assertRegex(said + api.stop(), r"WARN server: cannot reload the TLS certificate; the previous configuration remains in use: .*cannot load .*first\.pem")


class Settings(Program):
    def test_limits_quotas_and_the_log_change_without_a_restart(self) -> None:
        """By the files that have them."""
        quotas = pathlib.Path(self.path("quotas.yaml", "tiers:\n  free: {max_pipelines: 1}\n"))
        config = pathlib.Path(self.path("varpulis.yaml", "logging:\n  level: error\n"))
        api = Api(self, "--quotas", str(quotas), "--config", str(config), key="secret")

        def quota() -> int:
            answer = api.call("POST", "/api/v1/tenants", {"name": f"t{time.monotonic_ns()}", "quota_tier": "free"}, x_admin_key="secret")
            return int(answer.json["quota"]["max_pipelines"])

        self.assertEqual(quota(), 1)
        quotas.write_text("tiers:\n  free: {max_pipelines: seven}\n")
        config.write_text("logging:\n  level: http=info\nserver:\n  workdir: .\n")
        api.process.send_signal(signal.SIGHUP)
        said = read_until(api.process.stderr, "cannot reload the quotas; the previous ones remain in use")
        self.assertEqual(quota(), 1)
        quotas.write_text("tiers:\n  free: {max_pipelines: 7}\n")
        wait_until(lambda: quota() == 7, "the new quota")
        said += api.stop()
        self.assertIn("INFO http: answered method=POST path=/api/v1/tenants", said)
        self.assertIn("WARN server: cannot reload the quotas; the previous ones remain in use: ", said)
        assert_names(said, "WARN server:", "--workdir", "restart")


if __name__ == "__main__":
    main()
