"""Server CPU time of lists and bulk changes with 100,000 stored alerts of three rules.   usage: alert_lists.py PROGRAM"""
import json
import pathlib
import sys
import tempfile

from live_server import Server, request, server

ALERTS, BATCH = 100_000, 5_000
RULES = "".join(f'stream R{rule} = Reading .partition_by(machine) .where(rule == {rule}) .alert(message: "{{machine}} is hot")\n' for rule in range(3))
LISTS = ("alerts", "alerts?state=resolved", "alerts?value=none", "alert-groups", "alert-groups?severity=critical", "alert-rules")


def milliseconds(ours: Server, method: str, path: str, body: object = None) -> float:
    before = ours.processor_seconds()
    ours.connection.call(request(method, f"/api/v1/{path}", body))
    return (ours.processor_seconds() - before) * 1e3


def measure(ours: Server, keys: int) -> dict[str, float]:
    path = ours.deploy(RULES)
    before = ours.processor_seconds()
    for first in range(0, ALERTS, BATCH):
        events = [{"event_type": "Reading", "fields": {"machine": f"M{n % keys}", "rule": n % 3}} for n in range(first, first + BATCH)]
        ours.connection.call(request("POST", path + "/events-batch", {"events": events}))
        rules = json.loads(ours.connection.call(request("GET", "/api/v1/alert-rules")))["rules"]
        assert sum(rule["open"] for rule in rules) == first + BATCH
    times = {"raise and store 1,000 alerts": (ours.processor_seconds() - before) * 1e6 / ALERTS}
    times |= {f"`GET {each}`": min(milliseconds(ours, "GET", each) for _ in range(3)) for each in LISTS}
    return times | {"acknowledge the 33,334 alerts of a rule": milliseconds(ours, "POST", "alert-rules/acknowledge", {"rule": "R0"})}


def main() -> None:
    columns = []
    for keys in (100, ALERTS):
        with tempfile.TemporaryDirectory() as name, server(sys.argv[1], pathlib.Path(name), "--state-dir", f"{name}/state") as ours:
            columns.append(measure(ours, keys))
    print("| Operation | 300 groups, ms | 100,000 groups, ms |\n|---|---|---|")
    for operation, few in columns[0].items():
        print(f"| {operation} | {few:.1f} | {columns[1][operation]:.1f} |")


if __name__ == "__main__":
    main()
