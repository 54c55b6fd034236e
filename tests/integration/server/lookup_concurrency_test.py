"""Waiting for lookups does not shrink the epochs of a server.   usage: lookup_concurrency_test.py PROGRAM"""
import http.server
import threading

from api import Api
from program import Program, main

IN_FLIGHT = 16  # docs/guide/enrich.md
LATENCY = 0.02
GROUP_TIMEOUT = 0.5  # for the last lookups of an epoch, which do not fill a group


class Service(http.server.ThreadingHTTPServer):
    """Answers in groups of IN_FLIGHT, so that the speed of the host does not decide how many lookups overlap."""
    request_queue_size = 128

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Lookup)
        self.changed, self.waiting, self.group_sizes = threading.Condition(), 0, []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def join_group(self):
        with self.changed:
            group = len(self.group_sizes)
            self.waiting += 1
            # After a few lone lookups the test has failed, and need not take minutes.
            timeout = GROUP_TIMEOUT if self.group_sizes.count(1) < 10 else 0
            if self.waiting == IN_FLIGHT or not self.changed.wait_for(lambda: len(self.group_sizes) > group, timeout):
                self.group_sizes.append(self.waiting)
                self.waiting = 0
                self.changed.notify_all()
        threading.Event().wait(LATENCY)


class Lookup(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def do_GET(self):
        self.server.join_group()
        body = b'{"site": "north"}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Lookups(Program):
    def check(self, operators, *options):
        service, count = Service(), 640
        self.addCleanup(service.server_close)
        self.addCleanup(service.shutdown)
        server = Api(self, "--allow-network", "127.0.0.1", *options)
        server.deploy(f'connector Assets = http(url: "http://127.0.0.1:{service.server_port}/")\n'
                      f"stream Units = Reading {operators} .emit(unit: unit)\n"
                      "stream Known = Units .enrich(Assets, key: unit, fields: [site], timeout: 1m) .emit(unit: unit, site: site)")
        events = [{"event_type": "Reading", "timestamp": 1_772_409_600 + unit, "fields": {"unit": unit}} for unit in range(count + 1)]
        rows = server.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": events}).json["output_events"]
        known = [(row["fields"]["unit"], row["fields"]["site"]) for row in rows if row["event_type"] == "Known"]
        self.assertEqual(known[:count - 1], [(unit, "north") for unit in range(count - 1)])
        self.assertLess(len(service.group_sizes), count / 4, service.group_sizes)

    def test_a_server_makes_lookups_concurrently(self):
        self.check("")

    def test_the_same_under_a_watermark_and_with_a_journal(self):
        self.check(".watermark(out_of_order: 1s)", "--state-dir", "state")


if __name__ == "__main__":
    main()
