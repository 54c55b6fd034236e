"""Commands that talk to a server: deploying, watching and removing programs; what they say when something is wrong.

usage: remote_test.py PROGRAM"""
import http.server
import json
import os
import pathlib
import re
import signal
import socket
import ssl
import subprocess
import threading
from typing import IO, Any

from api import Api
from frozen import freeze
from program import PRIVATE_MODE, Program, assert_names, main

from server import free_port

HOT = "stream Hot = Reading .where(celsius > {limit}) .emit(machine: machine, celsius: celsius)\n"
COUNTS = "stream Counts = Reading .window(2) .aggregate(n: count(), sum: sum(celsius)) .emit(n: n, sum: sum)\n"
ALERTS = 'stream Loud = Reading .where(celsius > 100) .alert(message: "too hot") .emit(celsius: celsius)\n'
DEFAULT_PORT = 9000


class Remote(Program):
    environment: dict[str, str]

    def serve(self, *options: str, key: str = "", port: int = 0) -> Api:
        """A server that all commands of the test talk to."""
        api = Api(self, *options, key=key, port=port)
        self.environment = {"VARPULIS_SERVER": api.url, "VARPULIS_API_KEY": key} if key else {"VARPULIS_SERVER": api.url}
        return api

    def ask(self, *arguments: str, code: int = 0) -> str:
        """What a command prints on standard output, or on standard error if it fails."""
        done = self.run_program(*arguments, code=code, env=self.environment)
        return done.stderr if code else done.stdout

    def deploy(self, *arguments: str) -> str:
        """The id."""
        said = self.ask("deploy", *arguments)
        match = re.match(r"Pipeline deployed successfully!\n  ID:     (\S+)\n  Name:   .+\n  Status: running\n", said)
        assert match, said
        return match[1]

    def follow(self, *arguments: str) -> "subprocess.Popen[str]":
        """`varpulis logs`, once it gets what comes out."""
        process = subprocess.Popen([self.program, "logs", *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                   encoding="utf-8", cwd=self.folder.name, env=os.environ | self.environment)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.assertIn("following new output", line_of(process.stderr))
        return process


def line_of(stream: "IO[str] | None") -> str:
    assert stream is not None
    return stream.readline()


class Programs(Remote):
    def test_a_program_from_its_first_version_to_its_end(self) -> None:
        api = self.serve("--state-dir", "state")
        self.assertEqual(self.ask("pipelines"), "Pipelines (0 total):\n  (none)\n")
        self.path("rules.vpl", COUNTS)
        program = self.deploy("-f", "rules.vpl")
        self.assertEqual(self.ask("pipelines", "--plain"), f"Pipelines (1 total):\n  {program} | rules | running\n")
        api.inject(program, "Reading", celsius=1)

        self.path("rules.vpl", COUNTS + HOT.format(limit=90))
        self.assertIn("State:  preserved", self.ask("deploy", "rules.vpl"))
        self.assertEqual([row["event_type"] for row in api.inject(program, "Reading", celsius=95)], ["Counts", "Hot"])

        other = self.deploy("rules.vpl", "--new")
        self.assertNotEqual(other, program)
        assert_names(self.ask("undeploy", "rules", code=1), "2 pipelines", "rules", program, other)
        self.assertEqual(self.ask("undeploy", "--pipeline-id", other), f"Pipeline {other} deleted.\n")
        (left,) = [json.loads(line) for line in self.ask("pipelines", "--json").splitlines()]
        self.assertEqual((left["id"], left["name"], left["status"]), (program, "rules", "running"))
        self.assertEqual(self.ask("undeploy", "rules"), "Pipeline rules deleted.\n")
        self.assertIn("no pipeline has the name or id rules", self.ask("undeploy", "rules", code=1))

    def test_mistakes_are_shown_with_their_lines(self) -> None:
        self.serve()
        pathlib.Path(self.folder.name, "common").mkdir()
        self.path("common/limits.vpl", "const limit = 90")
        self.path("rules.vpl", 'import "common/limits.vpl"\n\nstream Hot = Reading .wher(celsius > limit)\n')
        said = self.ask("deploy", "rules.vpl", code=1)
        self.assertIn("   3:23: error: [E152] unknown stream operation `.wher`\n     3 | stream Hot = Reading .wher(celsius > limit)\n       |                       ^^^^", said)
        self.assertIn("Error: Deploy failed: rules.vpl is invalid, so nothing was changed on the server. Hint: fix the errors above and deploy again\n", said)
        self.path("common/limits.vpl", "const limit = 90\nstream Cold = Reading .wher(celsius < 1)\n")
        self.assertIn("   common/limits.vpl:2:24: error: [E152]", self.ask("deploy", "rules.vpl", code=1))
        self.assertIn("(none)", self.ask("pipelines"))

    def test_imports_go_with_the_program(self) -> None:
        api = self.serve()
        self.path("limits.vpl", "const limit = 90")
        self.path("rules.vpl", 'import "limits.vpl"\n' + HOT.format(limit="limit"))
        program = self.deploy("rules.vpl")
        self.assertEqual([row["celsius"] for celsius in (80, 95) for row in api.inject(program, "Reading", machine="m", celsius=celsius)], [95])
        self.path("rules.vpl", 'import "nowhere.vpl"\n')
        self.assertIn("   1:8: error: [E192] cannot import 'nowhere.vpl'", self.ask("deploy", "rules.vpl", code=1))

    def test_a_folder_of_rules(self) -> None:
        api = self.serve()
        for folder in ("rules/heat", "empty"):
            pathlib.Path(self.folder.name, folder).mkdir(parents=True)
        self.path("rules/limits.vpl", "const limit = 90\n")
        self.path("rules/counts.vpl", COUNTS)
        self.path("rules/heat/hot.vpl", 'import "../limits.vpl"\n' + HOT.format(limit="limit"))
        said = self.ask("deploy-rules", "-d", "rules")
        self.assertEqual(said, "  counts: deployed\n  heat/hot: deployed\n  limits: skipped (defines no streams)\n2 deployed, 0 failed\n")
        ids = {each["name"]: each["id"] for each in api.call("GET", "/api/v1/pipelines").json["pipelines"]}
        self.assertEqual(list(ids), ["counts", "heat/hot"])

        api.inject(ids["counts"], "Reading", celsius=1)
        self.path("rules/broken.vpl", "stream\n")
        done = self.run_program("deploy-rules", "-d", "rules", code=1, env=self.environment)
        self.assertIn("  counts: deployed, state preserved from the previous version\n", done.stdout)
        self.assertIn("2 deployed, 1 failed\n", done.stdout)
        self.assertIn("Error: broken: ", done.stderr)
        self.assertEqual(api.inject(ids["counts"], "Reading", celsius=1)[0]["n"], 2)

        os.remove(self.path("rules/broken.vpl"))
        self.ask("deploy-rules", "-d", "rules", "--undeploy-existing")
        again = {each["name"]: each["id"] for each in api.call("GET", "/api/v1/pipelines").json["pipelines"]}
        self.assertEqual((list(again), set(again.values()) & set(ids.values())), (list(ids), set()))
        assert_names(self.ask("deploy-rules", "-d", "empty", code=1), ".vpl", "empty")

    def test_usage(self) -> None:
        api = self.serve()
        self.path("rules.vpl", COUNTS)
        api.inject(self.deploy("rules.vpl"), "Reading", celsius=1)
        self.assertRegex(self.ask("status"), r"Tenant: \S+\n  Events processed:      1\n  Output events emitted: 0\n  Active pipelines:      1\nQuota:\n  Max pipelines: +1000\n")
        self.assertEqual(json.loads(self.ask("status", "--json"))["active_pipelines"], 1)


class Logs(Remote):
    def test_results_are_followed_over_a_restart(self) -> None:
        api = self.serve("--state-dir", "state", port=free_port())
        self.path("rules.vpl", HOT.format(limit=90) + ALERTS)
        program = self.deploy("rules.vpl")
        logs = self.follow("rules")
        api.inject(program, "Reading", machine="pump", celsius=95.0, timestamp=0)
        row = json.loads(line_of(logs.stdout))
        del row["timestamp"]
        self.assertEqual(row, {"event_type": "Hot", "machine": "pump", "celsius": 95.0})
        api.inject(program, "Reading", machine="pump", celsius=101)
        self.assertEqual(line_of(logs.stderr), "ALERT [Loud] too hot\n")
        self.assertEqual([json.loads(line_of(logs.stdout))["event_type"] for _ in range(2)], ["Hot", "Loud"])

        api.kill()
        self.assertIn("waiting to reconnect", line_of(logs.stderr))
        # A client that reconnects during the recovery sees the replayed results.
        freeze(logs.pid)
        api.start()
        api.inject(program, "Reading", machine="pump", celsius=20)
        logs.send_signal(signal.SIGCONT)
        self.assertEqual(line_of(logs.stderr), "note: reconnected; output emitted while disconnected is not shown\n")
        api.inject(program, "Reading", machine="press", celsius=96)
        self.assertEqual(json.loads(line_of(logs.stdout))["machine"], "press")
        logs.send_signal(signal.SIGINT)
        self.assertEqual((logs.wait(10), logs.communicate()), (0, ("", "")))

    def test_the_only_program_needs_no_name(self) -> None:
        api = self.serve()
        self.assertIn("no pipeline specified, and the server has 0 pipelines", self.ask("logs", code=1))
        self.assertIn("no pipeline has the name or id other", self.ask("logs", "other", code=1))
        self.path("rules.vpl", HOT.format(limit=90))
        program = self.deploy("rules.vpl")
        logs = self.follow()
        api.inject(program, "Reading", machine="pump", celsius=95)
        self.assertIn('"pump"', line_of(logs.stdout))


class Other(http.server.BaseHTTPRequestHandler):
    """A web server, but none of programs."""
    answer = (404, "text/html", b"<h1>Not found</h1>")

    def do_GET(self) -> None:
        status, kind, body = self.answer
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *arguments: Any) -> None:
        pass


class Places(Remote):
    def setUp(self) -> None:
        super().setUp()
        self.environment = {}

    def other_server(self, context: ssl.SSLContext | None = None, handler: type[http.server.BaseHTTPRequestHandler] = Other) -> str:
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    def test_what_is_wrong_is_said(self) -> None:
        with socket.socket() as nobody:  # has the port, and does not listen
            nobody.bind(("127.0.0.1", 0))
            port = nobody.getsockname()[1]
            self.assertIn(f"127.0.0.1:{port} refused the connection. Hint: check the host and port, and that the server is running", self.ask("pipelines", "--server", f"http://127.0.0.1:{port}", code=1))
        address = self.other_server()
        assert_names(self.ask("pipelines", "--server", f"http://{address}", code=1), f"http://{address}", "404 Not Found")
        assert_names(self.ask("pipelines", "--server", f"https://{address}", code=1), address, "TLS")
        assert_names(self.ask("pipelines", "--server", address, code=1), "http://", "https://")
        said = self.ask("pipelines", "--server", "http://me:secret-word@127.0.0.1:1", code=1)
        self.assertIn("must not contain a user name or password", said)
        self.assertNotIn("secret-word", said)

    def test_keys(self) -> None:
        api = self.serve(key="right-key")
        self.ask("pipelines")
        self.environment = {"VARPULIS_SERVER": api.url}
        assert_names(self.ask("pipelines", code=1), "401", api.url, "VARPULIS_API_KEY")
        for arguments, variables, origin in ((["--api-key", "wrong-key"], {}, "--api-key"), ([], {"VARPULIS_API_KEY": "wrong-key"}, "VARPULIS_API_KEY")):
            self.environment = {"VARPULIS_SERVER": api.url} | variables
            said = self.ask("pipelines", *arguments, code=1)
            self.assertIn(f"rejected the API key from {origin}", said)
            self.assertNotIn("wrong-key", said)

    def test_a_folder_knows_its_server(self) -> None:
        api = Api(self, key="right-key")
        self.assertEqual(self.ask("init", "--server", api.url, "--api-key", "right-key"), "Created .varpulis.toml\n")
        file = pathlib.Path(self.path(".varpulis.toml"))
        self.assertEqual(file.stat().st_mode & 0o777, PRIVATE_MODE)
        self.assertIn("already exists", self.ask("init", "--server", api.url, code=1))
        below = pathlib.Path(self.folder.name, "a", "b")
        below.mkdir(parents=True)
        done = subprocess.run([self.program, "pipelines"], cwd=below, capture_output=True, text=True, timeout=60, check=True)
        self.assertEqual((done.stdout, done.stderr), ("Pipelines (0 total):\n  (none)\n", ""))

        file.chmod(0o644)
        self.assertIn("`icacls" if "VARPULIS_EXE" in os.environ else "`chmod 600", self.run_program("pipelines").stderr)
        # The key is for the server of the file alone.
        other = Api(self, key="other-key")
        assert_names(self.ask("pipelines", "--server", other.url, code=1), "401", other.url, "VARPULIS_API_KEY")
        file.write_text(f'[remote]\nurl = "{api.url}"\napi_key = "right-key"\n[deploy]\nname = "plant"\n')
        self.path("rules.vpl", COUNTS)
        self.assertIn("  Name:   plant\n", self.ask("deploy", "rules.vpl"))
        file.write_text(f'[remote]\nserver = "{api.url}"\n')
        assert_names(self.ask("pipelines", code=1), "`server`", "[remote]", "url", "api_key")

    def test_the_server_of_this_machine_needs_no_name(self) -> None:
        with socket.socket() as own:
            own.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # an earlier run leaves connections in TIME_WAIT
            try:
                own.bind(("127.0.0.1", DEFAULT_PORT))
            except OSError:
                self.skipTest(f"somebody else has port {DEFAULT_PORT}")
            said = self.ask("pipelines", code=1)
            for way in ("--server URL", "VARPULIS_SERVER", "varpulis init", f"127.0.0.1:{DEFAULT_PORT} refused the connection"):
                self.assertIn(way, said)
        # A key goes nowhere by itself.
        self.assertIn("no server specified", self.ask("pipelines", "--api-key", "some-key", code=1))
        Api(self, port=DEFAULT_PORT)
        assert_names(self.run_program("pipelines").stderr, "note:", f"http://127.0.0.1:{DEFAULT_PORT}")

    def test_https(self) -> None:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", self.path("own.key"), "-out", self.path("own.pem")], check=True, capture_output=True, timeout=30)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.path("own.pem"), self.path("own.key"))

        class Empty(Other):
            answer = (200, "application/json", b'{"pipelines": [], "total": 0}')

        address = self.other_server(context, Empty)
        self.assertIn("signed by an unknown authority", self.ask("pipelines", "--server", f"https://{address}", code=1))
        self.environment = {"SSL_CERT_FILE": self.path("own.pem")}
        self.assertEqual(self.ask("pipelines", "--server", f"https://{address}/varpulis/"), "Pipelines (0 total):\n  (none)\n")


if __name__ == "__main__":
    main()
