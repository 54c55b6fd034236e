"""Several servers in the folder of one test, and the commands that call them."""
import contextlib
import http.client
import http.server
import subprocess
import threading
import urllib.parse
from collections.abc import Callable
from typing import Any

from api import Answer, Api
from program import Program

from server import free_port

SUMS = "stream Sums = T .window(3) .aggregate(sum: sum(v)) .emit(sum: sum)\n"
BAD_EVENT = {"event_type": "T", "v": 0, "timestamp": "2099-01-01T00:00:00Z"}  # becomes a dead letter


class Machine(Api):
    """With a state folder, and the same address after each start."""

    def __init__(self, test: Program, name: str, *options: str, key: str = "") -> None:
        self.name = name
        # Its log goes to a pipe that is read only at its end.
        super().__init__(test, "--state-dir", name, "--log-level", "warn", *options, key=key, port=free_port())

    def restart(self) -> None:
        self.kill()
        self.start()

    def command(self, *arguments: str, code: int = 0, key: str | None = None,
                env: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
        shown = self.key if key is None else key
        return self.test.run_program(*arguments, "--server", self.url, *(["--api-key", shown] if shown else []), code=code, env=env)

    def pipelines(self, **headers: str) -> dict[str, str]:
        """Their status by their names."""
        return {each["name"]: each["status"] for each in self.call("GET", "/api/v1/pipelines", **headers).json["pipelines"]}

    def moves(self) -> list[str]:
        return [each["state"] for each in self.call("GET", "/api/v1/moves").json["moves"]]

    def post(self, action: str, body: Any = None, pipeline: str = "rules", **headers: str) -> Answer:
        return self.call("POST", f"/api/v1/pipelines/{pipeline}/{action}", body, **headers)

    def sums(self, *values: int, pipeline: str = "rules", **headers: str) -> list[int]:
        """What SUMS makes of them."""
        answers = [self.post("events", {"event_type": "T", "fields": {"v": v}}, pipeline, **headers) for v in values]
        self.test.assertEqual([answer.status for answer in answers], [200] * len(values), answers)
        return [row["sum"] for answer in answers for row in answer.json["output_events"] if row["event_type"] == "Sums"]


class Between(http.server.ThreadingHTTPServer):
    """Stands between two servers. `before` and `after` see the path of a request, and its answer; False cuts the connection."""

    def __init__(self, test: Program, behind: Machine) -> None:
        super().__init__(("127.0.0.1", 0), BetweenConnection)
        self.behind = behind
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.before: Callable[[str], bool] = lambda path: True
        self.after: Callable[[str, bytes], bool] = lambda path, answer: True
        self.change: Callable[[str, bytes], bytes] = lambda path, body: body
        self.change_answer: Callable[[str, bytes], bytes] = lambda path, answer: answer
        threading.Thread(target=self.serve_forever, daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def handle_error(self, request: object, client_address: object) -> None:  # a server was killed
        pass


class BetweenConnection(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Between

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.close_connection = True
        if not self.server.before(self.path):
            return
        headers = {name: value for name, value in self.headers.items() if name not in ("Host", "Content-Length")}
        with contextlib.closing(http.client.HTTPConnection(urllib.parse.urlsplit(self.server.behind.url).netloc, timeout=60)) as far:
            far.request("POST", self.path, self.server.change(self.path, body), headers)
            answer = far.getresponse()
            text = self.server.change_answer(self.path, answer.read())
        if not self.server.after(self.path, text):
            return
        self.send_response(answer.status)
        self.send_header("Content-Length", str(len(text)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_: object) -> None:
        pass
