"""A server of the program, and a client for its interface."""
import json
import os
import re
import signal
import ssl
import subprocess
import urllib.error
import urllib.request
from typing import Any, NamedTuple

from options import without_taken_away
from program import SLOWDOWN, Program
from waiting import wait_until


class Answer(NamedTuple):
    status: int
    json: Any
    headers: dict[str, str]


class Api:
    """`varpulis server` in the folder of a test, on a port of its own."""
    patience: float = 60 * SLOWDOWN  # seconds, for an answer

    def __init__(self, test: Program, *options: str, key: str = "", port: int | None = 0, tls: ssl.SSLContext | None = None, variables: dict[str, str] | None = None) -> None:
        self.test, self.key, self.options, self.tls, self.variables = test, key, options, tls, variables or {}
        self.port = port  # 0: any that is free; none: the options say it
        test.addCleanup(self.kill)
        self.start()

    def start(self, until: str = "/health/started") -> None:
        """Again with the same options, once it has ended. Waits for that probe."""
        key = ["--api-key", self.key] if self.key else []
        port = [] if self.port is None else ["--port", str(self.port)]
        self.process = subprocess.Popen([self.test.program, "server", *without_taken_away([*port, *key, *self.options])], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                        stderr=subprocess.PIPE, text=True, cwd=self.test.folder.name, env=os.environ | self.variables)
        assert self.process.stdout is not None
        greeting = self.process.stdout.readline()
        match = re.search(r"serves at (https?://\S+)", greeting)
        assert match, greeting + ("" if greeting else self.process.communicate(timeout=60)[1])
        self.url = match[1]
        wait_until(lambda: self.call("GET", until).status == 200, until, interval=0.01)

    def kill(self) -> None:
        if self.process.poll() is None:
            self.process.kill()
        self.process.communicate()

    def stop(self) -> str:
        """As an operator does. Returns what it said."""
        self.process.send_signal(signal.SIGTERM)
        said = self.process.communicate(timeout=60)[1]
        self.test.assertEqual(self.process.returncode, 0, said)
        return said

    def call(self, method: str, path: str, body: Any = None, **headers: str) -> Answer:
        """`x_api_key="..."` is the header x-api-key; without it the key of the server is sent."""
        sent = {name.replace("_", "-"): value for name, value in headers.items()}
        if self.key and "x-api-key" not in sent:
            sent["x-api-key"] = self.key
        data = body if isinstance(body, bytes) or body is None else json.dumps(body).encode()
        if data is not None:
            sent.setdefault("content-type", "application/json")
        request = urllib.request.Request(self.url + path, data=data, method=method, headers=sent)
        try:
            with urllib.request.urlopen(request, timeout=self.patience, context=self.tls) as answer:
                return Answer(answer.status, json.loads(answer.read() or "null"), {name.lower(): value for name, value in answer.headers.items()})
        except urllib.error.HTTPError as error:
            with error:
                return Answer(error.code, json.loads(error.read() or "null"), {name.lower(): value for name, value in error.headers.items()})

    def deploy(self, source: str, name: str = "rules", **headers: str) -> str:
        answer = self.call("POST", "/api/v1/pipelines", {"name": name, "source": source}, **headers)
        self.test.assertEqual(answer.status, 201, answer)
        return str(answer.json["id"])

    def cause(self, program: str = "rules", **headers: str) -> dict[str, Any]:
        """Why the pipeline has failed, waits or is stalled; empty if it is healthy."""
        return dict(self.call("GET", f"/api/v1/pipelines/{program}", **headers).json.get("cause", {}))

    def inject(self, program: str, event_type: str, **fields: Any) -> list[dict[str, Any]]:
        """What came of the event."""
        answer = self.call("POST", f"/api/v1/pipelines/{program}/events", {"event_type": event_type, "fields": fields})
        self.test.assertEqual((answer.status, answer.json.get("accepted")), (200, True), answer)
        return list(answer.json["output_events"])
