"""Incremental checkpoints: size, crashes, moves, backups and failover.   usage: incremental_checkpoints_test.py PROGRAM"""
import collections
import contextlib
import functools
import hashlib
import json
import pathlib
import random
from collections.abc import Iterable

from checkpoint_traps import CheckpointTraps
from clusters import Cluster
from machines import Machine
from program import Program, main
from stored_test import STORED, unpack
from waiting import wait_until

from server import free_port

WINDOWS = "stream S = Open .partition_by(k) .window(1h) .aggregate(k: last(k), n: count(), v: sum(v)) .where(n > 1) .emit(k: k, v: v)\n"
SEQUENCES = "stream S = Open as a -> Close where k == a.k .within(1h) .emit(k: a.k, v: a.v)\n"
OFTEN = ("--checkpoint-interval", "100ms")


def kind_of(path: pathlib.Path) -> str:
    """Of a checkpoint file or a cluster's object. Empty if it is gone or has no header yet."""
    with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
        if header := file.read(100):
            return "increment" if b"varpulis checkpoint increment 1\n" in header else "full"
    return ""


def checkpoints_in(folder: str) -> list[pathlib.Path]:
    """Oldest first."""
    return sorted((path for path in pathlib.Path(folder).rglob("*checkpoint-*") if not path.suffix), key=lambda path: (len(path.name), path.name))


def corrupt_newest_base(folder: str) -> None:
    base = [path for path in checkpoints_in(folder) if kind_of(path) == "full"][-1]
    with base.open("r+b") as file:
        file.seek(500_000)
        file.write(b"corrupt")


@functools.cache
def payload(key: int) -> str:
    return hashlib.shake_128(str(key).encode()).hexdigest(1000)


class Files(Program):
    command = ("run", "-f", "rules.vpl", "--checkpoint-dir", "state", "--checkpoint-interval", "1h", "--json", "events.jsonl")

    def append(self, kind: str, events: Iterable[tuple[int, int | str]], second: int) -> None:
        with open(self.path("events.jsonl"), "a", encoding="utf-8") as file:
            file.writelines(f'{{"event_type":"{kind}","timestamp":{1_700_000_000 + second},"k":"user-{k}","v":{json.dumps(v)}}}\n' for k, v in events)

    def resume(self, expected: Iterable[tuple[int, int | str]]) -> None:
        done = self.run_program(*self.command)
        self.assertNotIn("corrupt", done.stderr)
        rows = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertCountEqual([(row["k"], row["v"]) for row in rows], [(f"user-{k}", v) for k, v in expected])

    def begin(self, rules: str, keys: int) -> list[int]:
        """Saves a full checkpoint, and returns 1% of the keys."""
        self.path("rules.vpl", rules)
        self.append("Open", ((k, k) for k in range(keys)), 0)
        self.resume([])
        return random.Random(1).sample(range(keys), keys // 100)

    def check_size(self) -> None:
        full, increment = checkpoints_in(self.path("state"))
        self.assertEqual((kind_of(full), kind_of(increment)), ("full", "increment"))
        self.assertLess(increment.stat().st_size, 0.05 * full.stat().st_size)
        self.assertIn(increment.name, self.run_program("state", "show", "state").stdout)

    def check_windows(self, keys: int) -> None:
        changed = self.begin(WINDOWS, keys)
        self.append("Open", ((k, 7) for k in changed), 1)
        self.resume((k, k + 7) for k in changed)
        self.check_size()
        later = range(0, keys, 97)
        self.append("Open", ((k, 7) for k in later), 2)
        self.resume((k, k + 7 * count) for k, count in collections.Counter([*changed, *later]).items())

    def check_sequences(self, keys: int) -> None:
        changed = self.begin(SEQUENCES, keys)
        closed, doubled = changed[::2], changed[1::2]
        self.append("Close", ((k, 0) for k in closed), 1)
        self.append("Open", ((k, -1) for k in doubled), 1)
        self.resume((k, k) for k in closed)
        self.check_size()
        later = {*changed, *range(0, keys, 97)}
        self.append("Close", ((k, 0) for k in sorted(later)), 2)
        self.resume([(k, k) for k in later - set(closed)] + [(k, -1) for k in doubled])

    def test_windows(self) -> None:
        self.check_windows(50_000)

    def test_sequences(self) -> None:
        self.check_sequences(50_000)

    def test_two_million_windows(self) -> None:
        self.check_windows(2_000_000)

    def test_two_million_sequences(self) -> None:
        self.check_sequences(2_000_000)

    def test_a_stored_increment_opens(self) -> None:
        """The base has keys 0 to 299. The increment closes key 1 and opens key 300."""
        (example,) = STORED.glob("*/increment.tar.xz")
        unpack(example, self.folder.name)
        self.append("Close", ((k, 0) for k in (0, 1, 300)), 2)
        self.resume((k, f"{k:04}" * 1000) for k in (0, 300))


class Served(Program):
    opened = 0

    def send(self, server: Machine, kind: str, keys: range) -> list[tuple[int, str]]:
        rows = []
        for at in range(0, len(keys), 200):
            events = [{"event_type": kind, "fields": {"k": k, "v": payload(k) if kind == "Open" else ""}} for k in keys[at:at + 200]]
            answer = server.post("events-batch", {"events": events})
            self.assertEqual(answer.status, 200, answer)
            rows += [row.get("fields", row) for row in answer.json["output_events"]]
        return [(row["k"], row["v"]) for row in rows]

    def open(self, server: Machine, count: int) -> None:
        self.send(server, "Open", range(self.opened, self.opened + count))
        self.opened += count

    def begin(self, server: Machine, count: int = 800) -> None:
        server.deploy(SEQUENCES)
        self.open(server, count)

    def next_checkpoint(self, server: Machine, folder: str) -> str:
        before = set(checkpoints_in(self.path(folder)))
        self.open(server, 1)
        wait_until(lambda: bool(set(checkpoints_in(self.path(folder))) - before), "a checkpoint")
        return kind_of(checkpoints_in(self.path(folder))[-1])

    def reach(self, server: Machine, folder: str, *kinds: str) -> None:
        for kind in kinds:
            self.assertTrue(any(self.next_checkpoint(server, folder) == kind for _ in range(40)), f"no checkpoint is {kind}")

    def check_nothing_lost(self, server: Machine) -> None:
        rows = self.send(server, "Close", range(self.opened))
        self.assertEqual([k for k, _ in rows], list(range(self.opened)))
        self.assertEqual([k for k, v in rows if v != payload(k)], [])


class OnServer(Served):
    def kill_while_writing(self, server: Machine, traps: CheckpointTraps, kind: str) -> None:
        """Inspects each checkpoint while it is blocked. A temporary file that outlasts the process proves that the kill interrupted it."""
        for _ in range(40):
            traps.block_next_file(server.process.pid)
            self.open(server, 1)
            if kind_of(file := traps.blocked_file(server.process.pid, self.path(server.name))) == kind:
                break
        server.kill()
        self.assertEqual(kind_of(file), kind)
        server.start()

    def test_kills_during_full_and_incremental_checkpoints_lose_nothing(self) -> None:
        traps, server = CheckpointTraps(self), Machine(self, "one", *OFTEN)
        self.begin(server, 4000)
        self.reach(server, "one", "increment")
        for kind in ("increment", "full", "increment"):
            self.kill_while_writing(server, traps, kind)
        self.check_nothing_lost(server)

    def test_a_corrupt_base_loses_nothing(self) -> None:
        server = Machine(self, "one", *OFTEN)
        self.begin(server)
        self.reach(server, "one", "increment", "full", *["increment"] * 4)
        server.kill()
        corrupt_newest_base(self.path("one"))
        server.start()
        self.check_nothing_lost(server)

    def test_a_backup_and_a_move_start_from_an_increment(self) -> None:
        one, moved, restored = (Machine(self, name, *OFTEN) for name in ("one", "moved", "restored"))
        self.begin(one)
        self.reach(one, "one", "increment")
        one.command("backup", "backups")
        restored.command("restore", "backups")
        self.check_nothing_lost(restored)
        one.command("move", "rules", "--to", moved.url)
        self.reach(moved, "moved", "increment")
        moved.restart()
        self.check_nothing_lost(moved)


class OnCluster(Served):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = Cluster(self, worker_options=OFTEN)

    def test_a_backup_and_a_failover_start_from_an_increment(self) -> None:
        self.begin(self.cluster)
        self.reach(self.cluster, "store", "increment", "increment")
        self.cluster.command("backup", "backups")
        restored = Machine(self, "restored")
        restored.command("restore", "backups")
        self.check_nothing_lost(restored)
        dead = self.cluster.owner()
        dead.kill()
        self.assertNotIn("corrupt", self.cluster.wait_until_running(away_from=dead).said())
        self.reach(self.cluster, "store", "increment")
        self.check_nothing_lost(self.cluster)

    def test_a_corrupt_base_loses_nothing(self) -> None:
        self.begin(self.cluster)
        self.reach(self.cluster, "store", "increment", "full", *["increment"] * 3)
        dead = self.cluster.owner()
        dead.kill()
        corrupt_newest_base(self.path("store"))
        successor = self.cluster.wait_until_running(away_from=dead)
        self.check_nothing_lost(self.cluster)
        self.assertIn("skipped corrupt checkpoint", successor.said())

    def test_checkpoints_are_full_while_an_older_worker_is_registered(self) -> None:
        old = {"worker_id": "old", "address": f"http://127.0.0.1:{free_port()}", "api_key": "key", "release": "0.2.0"}
        self.assertEqual(self.cluster.ask("POST", "workers/register", old).status, 201)
        self.begin(self.cluster)
        self.assertEqual([self.next_checkpoint(self.cluster, "store") for _ in range(5)], ["full"] * 5)
        self.assertEqual(self.cluster.ask("DELETE", "workers/old").status, 200)
        self.reach(self.cluster, "store", "increment")


if __name__ == "__main__":
    main()
