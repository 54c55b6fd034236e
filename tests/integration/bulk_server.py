"""Stands for Elasticsearch and OpenSearch: their bulk API, as far as it takes documents that are new.   usage: bulk_server.py PORT

`GET /` gives all documents in the order in which they came. Documents with a field `refused` are none, and every 40th request is told to wait.
A request of more than 1 MB is too large, as behind nginx with its defaults.
"""
import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, ClassVar

from server import Server


class BulkServer(Server):
    ready = "ready"
    account = staticmethod(dict)  # that of the test, which may read its own folder

    def prepare(self) -> None: ...

    def command(self) -> list[str]:
        return [sys.executable, __file__, str(self.port)]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    documents: ClassVar[dict[tuple[str, str], Any]] = {}
    requests = 0
    lock = threading.Lock()  # for both: every connection has a thread

    def log_message(self, *_: Any) -> None: ...

    def reply(self, status: int, content: Any) -> None:
        body = json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        with self.lock:
            documents = [{"index": index, "id": name, "document": document} for (index, name), document in self.documents.items()]
        self.reply(200, documents)

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if len(body) > 1 << 20:
            return self.reply(413, "")
        if self.path != "/_bulk" or self.headers["Content-Type"] != "application/x-ndjson" or not body.endswith(b"\n"):
            return self.reply(400, {"error": {"reason": "no bulk request"}})
        if self.headers.get("Authorization", "").startswith("Basic") and not self.headers["Authorization"].endswith("dGVzdGVyOnNlY3JldA=="):
            return self.reply(401, {"error": {"reason": "unable to authenticate user"}})
        with self.lock:
            Handler.requests += 1
            has_to_wait = Handler.requests % 40 == 0
        if has_to_wait:
            return self.reply(429, {"error": {"reason": "rejected execution of coordinating operation"}})
        lines = body.splitlines()
        with self.lock:
            items = [{"create": self.create(*pair)} for pair in zip(lines[::2], lines[1::2], strict=True)]
        self.reply(200, {"errors": False, "items": items})
        return None

    def create(self, action: bytes, document: bytes) -> dict[str, Any]:
        create, row = json.loads(action)["create"], json.loads(document)
        key = (create["_index"], create["_id"])
        if row.get("refused"):
            return {"_id": key[1], "status": 400, "error": {"type": "document_parsing_exception", "reason": "failed to parse field [refused]"}}
        if key in self.documents:
            return {"_id": key[1], "status": 409, "error": {"type": "version_conflict_engine_exception", "reason": "document already exists"}}
        self.documents[key] = row
        return {"_id": key[1], "status": 201, "result": "created"}


if __name__ == "__main__":
    with ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler) as server:
        print("ready", flush=True)
        server.serve_forever()
