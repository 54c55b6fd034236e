"""A server for the tests of tables, their files and `inspect`."""
import datetime
import pathlib
import urllib.parse
from typing import Any

from api import Answer
from machines import Machine
from program import Program, Row

START = datetime.datetime(2026, 5, 4, tzinfo=datetime.UTC)
HOUR = 3600


def at(seconds: int) -> str:
    return (START + datetime.timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")


def event(seconds: int, event_type: str, **fields: Any) -> Row:
    return {"event_type": event_type, "timestamp": at(seconds), "fields": fields}


def file_list(files: dict[str, str]) -> list[Row]:
    return [{"path": path, "content": content} for path, content in files.items()]


class TableServer(Machine):
    """By default, only events advance its time and it saves no checkpoint, so that a restart replays the journal."""

    def __init__(self, test: Program, name: str = "state", *, idle_timeout: str = "1h", checkpoint_interval: str = "1h", key: str = "") -> None:
        super().__init__(test, name, "--idle-timeout", idle_timeout, "--checkpoint-interval", checkpoint_interval, key=key)

    def succeed(self, method: str, action: str, body: Any = None, pipeline: str = "rules") -> Any:
        answer = self.call(method, f"/api/v1/pipelines/{pipeline}/{action}", body)
        self.test.assertEqual(answer.status, 200, answer)
        return answer.json

    def deploy_with(self, source: str, files: dict[str, str], name: str = "rules") -> None:
        answer = self.call("POST", "/api/v1/pipelines", {"name": name, "source": source, "files": file_list(files)})
        self.test.assertEqual(answer.status, 201, answer)

    def replace_files(self, files: dict[str, str], pipeline: str = "rules") -> Any:
        return self.succeed("POST", "files", {"files": file_list(files)}, pipeline)

    def file_sizes(self, pipeline: str = "rules") -> dict[str, int]:
        return {each["path"]: each["bytes"] for each in self.succeed("GET", "files", pipeline=pipeline)["files"]}

    def tenant_file(self, path: str) -> pathlib.Path:
        """The location of a file that the operator copies to the server."""
        tenant = self.call("GET", "/api/v1/usage").json["tenant_id"]
        place = pathlib.Path(self.test.path(self.name), "tenants", tenant, "files", path)
        place.parent.mkdir(parents=True, exist_ok=True)
        return place

    def send(self, *events: Row, pipeline: str = "rules") -> list[Row]:
        """The fields of the results."""
        answer = self.succeed("POST", "events-batch", {"events": events}, pipeline)
        self.test.assertEqual(answer["accepted"], len(events), answer)
        return [row["fields"] for row in answer["output_events"]]

    def request_state(self, pipeline: str = "rules", **query: object) -> Answer:
        return self.call("GET", f"/api/v1/pipelines/{pipeline}/state?{urllib.parse.urlencode(query, quote_via=urllib.parse.quote)}")

    def state(self, pipeline: str = "rules", **query: object) -> Any:
        answer = self.request_state(pipeline, **query)
        self.test.assertEqual(answer.status, 200, answer)
        return answer.json

    def entries(self, pipeline: str = "rules", **query: object) -> list[Row]:
        return list(self.state(pipeline, **query)["entries"])

    def restart_from_checkpoint(self) -> None:
        self.stop()
        self.start()
