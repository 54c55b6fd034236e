"""The client against a real server and cluster."""
import http.server
import json
import threading

import polars as pl
import varpulis
from api import Api
from clusters import Cluster
from program import Program, main

from server import free_port

KEY = "a-long-key-for-the-test"
RULE = 'stream Hot = T .where(v > 1) .emit(v: v) .alert(message: "hot")'


def values(outputs):
    return [output["v"] for output in outputs]


class Client(Program):
    def check_lifecycle(self, api):
        client = varpulis.Client([f"http://127.0.0.1:{free_port()}", api.url], KEY)
        pipeline = client.deploy("hot", RULE)
        frame = pl.DataFrame({"v": range(5)})
        receipt = pipeline.send(frame, event_type="T", batch_size=2, idempotency_key="first")
        self.assertEqual((receipt.accepted, receipt.duplicates, values(receipt.outputs)), (5, 0, [2, 3, 4]))
        self.assertEqual(pipeline.send(frame, event_type="T", batch_size=2, idempotency_key="first").duplicates, 5)
        alerts = pipeline.alerts(follow=True, limit=2)
        self.assertEqual(values(next(alerts)["fields"] for _ in range(3)), [2, 3, 4])
        self.assertEqual(client.deploy("hot", RULE.replace("> 1", "> 8")).id, pipeline.id)
        pipeline.send([{"v": 8}, {"v": 9}], event_type="T")
        self.assertEqual(next(alerts)["fields"]["v"], 9)
        self.assertEqual([each.name for each in client.pipelines()], ["hot"])
        pipeline.delete()
        self.assertEqual(client.pipelines(), [])

    def test_server(self):
        self.check_lifecycle(Api(self, key=KEY))

    def test_cluster(self):
        self.check_lifecycle(Cluster(self, workers=1, survives=False, key=KEY))

    def test_results_and_errors(self):
        api = Api(self, key=KEY)
        with self.assertRaises(varpulis.ApiError) as raised:
            varpulis.Client(api.url, "wrong").pipelines()
        self.assertEqual(raised.exception.status, 401)
        client = varpulis.Client(api.url, KEY, retries=1)
        self.assertRaisesRegex(varpulis.ApiError, "wher", client.deploy, "bad", "stream S = T .wher(1)")
        pipeline = client.deploy("hot", RULE)
        self.assertRaisesRegex(varpulis.InputError, "time='ts'", pipeline.send, {"event_type": "T", "ts": "2026-03-02"})
        with pipeline.results(timeout=60) as results:
            outputs = pipeline.send([{"v": 2}, {"v": 3}], event_type="T").outputs
            self.assertEqual([next(results), next(results)], outputs)
            api.kill()
            self.assertRaises(varpulis.ApiError, next, results)
        with self.assertRaises(varpulis.ApiError) as raised:
            pipeline.send({"event_type": "T"}, idempotency_key="resume")
        self.assertIn("'resume'", raised.exception.__notes__[0])

    def test_a_lost_response_is_retried_only_with_a_key(self):
        api, faults = Api(self), ["drop"]

        class Proxy(http.server.BaseHTTPRequestHandler):
            def forward(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
                key = self.headers["Idempotency-Key"]
                answer = api.call(self.command, self.path, body, **({"idempotency_key": key} if key else {}))
                status = faults.pop(0) if body and faults else answer.status
                if status != "drop":
                    self.send_response_only(status)
                    self.end_headers()
                    self.wfile.write(json.dumps(answer.json).encode())

            do_GET = do_POST = forward

        proxy = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Proxy))
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        client = varpulis.Client(f"http://127.0.0.1:{proxy.server_port}")
        self.assertRaises(varpulis.ApiError, client.deploy, "sum", "stream S = T .window(3) .aggregate(v: sum(v)) .emit(v: v)")
        pipeline, = client.pipelines()
        faults += ["drop", 503]
        receipt = pipeline.send([{"v": 1}, {"v": 10}, {"v": 100}], event_type="T", batch_size=1)
        self.assertEqual((receipt.accepted, receipt.duplicates, values(receipt.outputs)), (3, 1, [111]))


if __name__ == "__main__":
    main()
