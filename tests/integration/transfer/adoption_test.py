"""`cluster init --state-dir DIR` adopts a single server.

usage: adoption_test.py PROGRAM
"""
import contextlib
import json
import os
import pathlib
import shutil
import sys

from api import Api
from machine_test import ENGINES, TOKEN, Host
from machines import BAD_EVENT, Machine
from program import main
from secure_nodes import SecureNodes
from upgrades import KEY

PAID = 'stream Paid = Order as o -> Payment where id == o.id .within(1h) .alert(message: "paid {o.id}") .emit(id: o.id)\nstream All = T .emit(v: v)\n'
LOGGED = 'connector Log = file(path: "all.jsonl")\nstream All = T .emit(v: v) .to(Log)\n'


class NodeApi(Api):
    def __init__(self, node: Host, key: str = KEY) -> None:
        self.test, self.key, self.tls, self.url = node.test, key, None, f"http://127.0.0.1:{node.port}"


class Adopting(SecureNodes):
    def pay(self, api: Api, pipeline: str, order: int, matches: bool = True) -> None:
        """Retries during a failover. The leader retries too, so even the first response can be `repeated`, which has no rows."""
        answers = []

        def is_accepted() -> bool:
            with contextlib.suppress(OSError):  # a coordinator that becomes the leader closes its connections
                answers.append(api.call("POST", f"/api/v1/pipelines/{pipeline}/events", {"event_type": "Payment", "id": order}, Idempotency_Key=f"pay-{order}"))
            return bool(answers) and answers[-1].status == 200

        self.wait(is_accepted, f"payment {order}")
        response = answers[-1].json
        print(f"payment {order}, response {len(answers)}: {response}", file=sys.stderr)
        self.assertEqual([row["id"] for row in response["output_events"]], [order] if matches and not response.get("repeated") else [], answers)
        if matches and response.get("repeated"):
            self.wait(lambda: self.alerts(api).count(f"paid {order}") == 1, f"one alert for payment {order}")

    def alerts(self, api: Api) -> list[str]:
        return sorted(each["message"] for each in api.call("GET", "/api/v1/alerts").json.get("alerts", []))

    def grow_to_three_nodes(self, server_program: str) -> None:
        self.program = server_program
        server = Machine(self, "a", key=KEY)
        self.program = self.newest
        tenant_key = server.call("POST", "/api/v1/tenants", {"name": "shop"}, x_admin_key=KEY).json["api_key"]
        server.deploy(PAID, "theirs", x_api_key=tenant_key)
        server.post("events", {"event_type": "Order", "id": 9}, "theirs", x_api_key=tenant_key)
        for name, source in (("paid", PAID), ("paused", PAID), ("logged", LOGGED)):
            server.deploy(source, name)
        for order in range(1, 5):
            server.inject("paid", "Order", id=order)
        server.inject("paused", "Order", id=8)
        server.command("pause", "paused")
        server.inject("logged", "T", v=1)
        server.post("events", BAD_EVENT, "paid")
        self.pay(server, "paid", 1)
        self.wait(lambda: self.alerts(server) == ["paid 1"], "the stored alert")
        server.stop()
        server.start()
        audit = server.call("GET", "/api/v1/audit", x_admin_key=KEY).json["entries"]
        server.inject("paid", "Order", id=5)  # only in the journal
        server.kill()

        first, *others = (Host(self, name) for name in "abc")
        token = first.launch("init", *first.options, "--api-key", KEY).await_saying(TOKEN)
        self.pay(NodeApi(first), "paid", 2)  # before the others have joined
        for each in others:
            each.launch("join", token, *each.options).await_saying(f"{each.name} runs ")
        durability = {"paid": "its machine", "paused": "its machine", "theirs": "its machine", "logged": "its process"}
        self.wait(lambda: {each["name"]: each["survives"] for each in self.healthy_status(first).get("pipelines", [])} == durability, "replication")
        api = NodeApi(others[0])
        api.inject("logged", "T", v=2)
        (log,) = pathlib.Path(self.path("a/worker/tenants")).glob("*/files/all.jsonl")
        self.wait(lambda: [json.loads(line)["v"] for line in log.read_text().splitlines()] == [1, 2], "both rows in the file")

        first.kill()
        for order in (3, 4, 5):
            self.pay(api, "paid", order)
        self.pay(api, "paid", 6, matches=False)
        self.pay(NodeApi(others[1], tenant_key), "theirs", 9)
        self.wait(lambda: self.alerts(api) == [f"paid {order}" for order in range(1, 6)], "each alert once")
        self.assertEqual(api.call("GET", "/api/v1/pipelines/paid/dlq").json["total"], 1)
        self.assertEqual(api.call("GET", "/api/v1/audit", x_admin_key=KEY).json["entries"][-len(audit):], audit)
        self.assertEqual(api.call("POST", "/api/v1/pipelines/paused/resume").status, 200)
        self.pay(api, "paused", 8)


class Adoption(Adopting):
    def test_open_matches_survive_the_loss_of_the_adopted_node(self) -> None:
        self.grow_to_three_nodes(self.newest)

    def test_a_rejected_server_keeps_working(self) -> None:
        server = Machine(self, "a", key=KEY)
        server.inject(server.deploy(PAID), "Order", id=1)
        init = ("cluster", "init", "--state-dir", "a", *Host(self, "a").options)
        self.assertIn("tenancy.db", self.run_program(*init, "--api-key", KEY, code=1, env=ENGINES).stderr)
        server.stop()
        self.assertIn("--api-key", self.run_program(*init, code=1, env=ENGINES).stderr)
        server.start()
        self.pay(server, "rules", 1)

    def test_an_interrupted_adoption_is_completed(self) -> None:
        server, node = Machine(self, "a", key=KEY), Host(self, "a")
        server.inject(server.deploy(PAID), "Order", id=1)
        server.kill()
        os.makedirs(self.path("a/worker/programs/obstacle"))  # the second rename fails
        self.run_program("cluster", "init", "--state-dir", "a", *node.options[2:], "--name", "other", "--api-key", KEY, code=1, env=ENGINES)
        self.assertTrue(os.path.isdir(self.path("a/worker/journal")))
        self.run_program("server", "--state-dir", "a", "--port", "0", code=1)
        shutil.rmtree(self.path("a/worker/programs"))
        node.launch("init", *node.options, "--api-key", KEY).await_saying(TOKEN)
        self.pay(NodeApi(node), "rules", 1)


if __name__ == "__main__":
    main()
