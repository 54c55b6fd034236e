"""A pipeline with windows, patterns and lookups moves back and forth under load, while either server is killed.

usage: move_kill_test.py PROGRAM [--moves N] [--seed N]
"""
import argparse
import collections
import random
import sys
import time

from loads import Load
from machines import Machine
from program import main
from waiting import wait_until


class Storm(Load):
    moves = 100

    def setUp(self) -> None:
        super().setUp()
        # Checkpoints fall into moves at the one, and the other has long journals.
        # Every move copies the stored alerts, so under this load each would take longer than the last.
        self.machines = [Machine(self, name, "--checkpoint-interval", interval, "--alert-retention-days", "0")
                         for name, interval in (("one", "200ms"), ("two", "1h"))]

    def owner(self) -> Machine:
        """Once both servers agree."""
        def owners() -> list[Machine]:
            return [machine for machine in self.machines if machine.pipelines() == {"rules": "running"}]

        wait_until(lambda: all(set(machine.moves()) <= {"confirmed", "released"} for machine in self.machines), "the end of the move")
        (owner,) = owners()
        return owner

    def move_about(self, kills: bool) -> collections.Counter[str]:
        chance, fates = random.Random(self.seed), collections.Counter[str]()
        took = 0.1
        source = self.owner()
        while fates["moved"] < self.moves:
            target = self.machines[source is self.machines[0]]
            begun = time.monotonic()
            answer = source.post("move", {"to": target.url})
            self.assertEqual(answer.status, 202, answer)
            if is_killed := kills and chance.random() < 0.5:
                time.sleep(chance.uniform(0, 1.5 * took))
                victim = chance.choice([source, target])
                fates["sources killed" if victim is source else "targets killed"] += 1
                victim.restart()
            owner = self.owner()
            if not is_killed:
                took = time.monotonic() - begun
                self.assertIs(owner, target, source.call("GET", f"/api/v1/moves/{answer.json['id']}"))
            fates["moved" if owner is target else "called off"] += 1
            source = owner
        return fates

    def test_nothing_is_missing_the_table_has_each_row_once_and_repeats_have_their_id(self) -> None:
        self.repeats_under(lambda: dict(self.move_about(kills=True)))

    def test_without_kills_nothing_comes_twice_from_the_broker_or_to_the_web_server(self) -> None:
        self.assertEqual(self.repeats_under(lambda: dict(self.move_about(kills=False))), 0)


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--moves", type=int, default=Storm.moves)
    parser.add_argument("--seed", type=int, default=Storm.seed)
    given, sys.argv[1:] = parser.parse_known_args()
    Storm.moves, Storm.seed = given.moves, given.seed
    main()
