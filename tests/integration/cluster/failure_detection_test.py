"""A dead or unreachable process is detected without its timeout, which is longer here than any wait. A short pause is tolerated.

usage: failure_detection_test.py PROGRAM
"""
import signal
import time
import urllib.request

from clusters import DEFAULT_TIMEOUT, PAIRS, Cluster, Member
from coordinators import Coordinators
from frozen import freeze
from machines import Between
from program import Program, main
from waiting import wait_until

from server import free_port

NEVER = 3600


class Detection(Program):
    def open_a_match(self, cluster):
        cluster.deploy(PAIRS)
        cluster.inject("rules", "Open", id=1, at=2)
        return cluster.owner()

    def complete_the_match(self, cluster):
        self.assertEqual([row["took"] for row in cluster.inject("rules", "Close", id=1, at=7)], [5])

    def test_a_killed_worker(self):
        cluster = Cluster(self, timeout=NEVER)
        owner = self.open_a_match(cluster)
        owner.kill()
        cluster.wait_until_running(away_from=owner, seconds=30)
        self.complete_the_match(cluster)

    def test_a_worker_that_sends_heartbeats_but_is_unreachable(self):
        cluster = Cluster(self, workers=0, timeout=NEVER)
        link = cluster.add_worker_behind_relay()
        owner = self.open_a_match(cluster)
        cluster.add_worker()
        link.stop()
        cluster.wait_until_running(away_from=owner, seconds=30)
        self.complete_the_match(cluster)
        self.assertIn("--advertise-address", cluster.command("cluster", "status", code=3).stdout)

    def test_a_worker_that_is_killed_with_the_leader(self):
        cluster = Coordinators(self, survives=True, timeout=NEVER)
        cluster.deploy(PAIRS)
        owner, leader = cluster.wait_until_running(), cluster.leader()
        cluster.send({"event_type": "Open", "id": 1, "at": 2}, "open")
        leader.kill()
        owner.kill()
        cluster.wait_until_running(away_from=owner)
        cluster.send_and_expect({"event_type": "Close", "id": 1, "at": 7}, "close", {"id": 1, "took": 5})

    def test_an_alert_that_the_leader_has_not_received_survives_its_worker(self):
        cluster, port = Cluster(self, "--allow-listen", timeout=NEVER, worker_options=("--allow-listen", "--checkpoint-interval", "200ms")), free_port()
        cluster.deploy(f'connector In = http(port: {port})\nstream All = Reading.from(In) .alert(message: "{{n}}")')
        owner = cluster.owner()
        freeze(cluster.process.pid)
        urllib.request.urlopen(urllib.request.Request(f"http://127.0.0.1:{port}/events", b'{"n": 7}', {"Content-Type": "application/json"}), timeout=60).close()
        time.sleep(4)  # a checkpoint is due, and waits 2 s for the alert
        owner.kill()
        cluster.restart()
        owner.start()
        wait_until(lambda: [each["message"] for each in cluster.call("GET", "/api/v1/alerts").json["alerts"]] == ["7"], "the alert", 30)

    def test_a_delayed_request_does_not_duplicate_an_alert(self):
        cluster, bodies = Cluster(self, workers=0, survives=False), {}
        link = Between(self, cluster)
        link.change = lambda path, body: bodies.update({path: body}) or body
        Member(self, "w1", "server", "--coordinator", link.url, "--worker-id", "w1")
        wait_until(lambda: cluster.status()["workers"][0]["takes_no_pipelines"] == "", "the first heartbeat")
        cluster.deploy('stream All = Reading .alert(message: "{n}")')
        for count in (1, 2):  # equal events are separate alerts
            cluster.post("events", {"event_type": "Reading", "timestamp": "2026-03-02T09:00:00Z", "fields": {"n": 7}})
            wait_until(lambda count=count: len(cluster.call("GET", "/api/v1/alerts").json["alerts"]) == count, "the alert")
        path = "/api/v1/cluster/workers/w1/alerts"
        self.assertEqual(cluster.call("POST", path, bodies[path]).status, 200)
        self.assertEqual(len(cluster.call("GET", "/api/v1/alerts").json["alerts"]), 2)

    def test_a_pause_of_three_seconds_causes_no_failover(self):
        cluster = Cluster(self, timeout=DEFAULT_TIMEOUT)
        for process in self.open_a_match(cluster).process, cluster.process:
            freeze(process.pid)
            time.sleep(3)
            process.send_signal(signal.SIGCONT)
        self.complete_the_match(cluster)
        self.assertEqual(cluster.placement()["generation"], 1)


if __name__ == "__main__":
    main()
