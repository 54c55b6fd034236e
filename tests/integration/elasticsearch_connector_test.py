"""Documents by the bulk API of Elasticsearch, for which a server of our own stands.   usage: elasticsearch_connector_test.py PROGRAM"""
import json
import urllib.request
from typing import Any

from bulk_server import BulkServer
from connectors import SinkConformance
from program import Program, Row, main
from relay import Relay
from waiting import wait_until


class Elasticsearch(SinkConformance, Program):
    destination = 'index: "alerts-{yyyy}.{MM}.{dd}"'
    sink_kills = 3

    def setUp(self) -> None:
        super().setUp()
        self.documents = BulkServer()
        self.addCleanup(self.documents.close)
        self.server = Relay(self.documents.port)  # the documents stay while it is away
        self.addCleanup(self.server.close)

    def declaration(self, **changes: str) -> str:
        parameters = {"url": f'"http://127.0.0.1:{self.server.port}"'} | changes
        return f"connector C = elasticsearch({', '.join(f'{name}: {value}' for name, value in parameters.items())})"

    def all(self) -> list[Any]:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.documents.port}/", timeout=30) as answer:
            return list(json.load(answer))

    def received(self) -> list[Row]:
        return [each["document"] for each in self.all()]

    def test_documents_that_are_refused_are_kept_aside(self) -> None:
        self.path("in.jsonl", "".join(json.dumps({"id": i, "refused": i in (3, 4, 8), "timestamp": f"2026-03-0{2 + i % 2}T09:00:00Z"}) + "\n" for i in range(10)))
        run = self.begin('connector In = file(path: "in.jsonl")\n'
                         'stream Alert = Order.from(In) .emit(id: id, refused: refused) .to(C, index: "alerts-{yyyy}.{MM}.{dd}")')
        self.wait_for_rows(run, 9)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([(each["index"], each["document"]["id"]) for each in self.all()], [(f"alerts-2026.03.0{2 + i % 2}", i) for i in range(10) if i not in (3, 4, 8)])
        refused = self.rows("state/dead-letters.jsonl")
        self.assertEqual([json.loads(each["raw"])["id"] for each in refused], [3, 4, 8])
        self.assertIn("failed to parse field [refused]", refused[0]["cause"])

    def test_requests_that_are_too_large(self) -> None:
        """One row is so by itself."""
        self.path("in.jsonl", "".join(json.dumps({"id": i, "text": "x" * (250_000 if i == 17 else 20_000)}) + "\n" for i in range(40)))
        run = self.begin('connector In = file(path: "in.jsonl")\nstream Alert = Order.from(In) .emit(id: id, texts: [text, text, text, text, text]) .to(C, index: "alerts")')
        self.wait_for_rows(run, 39)
        self.assertEqual(run.stop(), 0, run.said())
        self.assertEqual([row["id"] for row in self.received()], [i for i in range(40) if i != 17])
        (refused,) = self.rows("state/dead-letters.jsonl")
        self.assertIn("raise `http.max_content_length`", refused["cause"])

    def test_whom_it_lets_in(self) -> None:
        self.append(0, 1)
        run = self.begin(self.sink_rules(), username='"tester"', password='"wrong-secret"')
        wait_until(lambda: "check `username` and `password`" in run.said(), run.said())
        self.assertNotIn("wrong-secret", run.said())
        run.kill()


if __name__ == "__main__":
    main()
