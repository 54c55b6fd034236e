"""What coordinators share, through many changes of leader and at its limits.   usage: history_trial.py PROGRAM"""
import concurrent.futures
import os
import random
import threading

import history_test
from coordinators import Coordinators
from history_test import HOT, KEY, rows_below
from program import main


class Trial(history_test.Kept):
    def test_twelve_leaders_are_killed_under_load_and_some_lose_their_folder(self) -> None:
        self.cluster = Coordinators(self, "--history-size", "1", workers=1, key=KEY, timeout=120)
        self.cluster.deploy(HOT)
        ends = threading.Event()
        seen: dict[str, str] = {}

        def load() -> int:
            sent = 0
            while not ends.wait(0.02):
                self.hot(f"m{sent}", os.urandom(4000).hex())
                self.attempt(f"t{sent}")
                sent += 1
            return sent

        with concurrent.futures.ThreadPoolExecutor() as pool:
            loading = pool.submit(load)
            try:
                for kill in range(12):
                    seen |= {each["id"]: each["message"] for each in self.await_alerts(len(seen) + random.randint(20, 60))}
                    leader = self.cluster.leader()
                    if kill % 4 == 3:
                        self.lose(leader)
                    else:
                        leader.kill()
                    self.cluster.leader()
                    leader.start()
                    self.cluster.wait_until_whole()
            finally:
                ends.set()
            sent = loading.result()
        alerts, entries = self.await_alerts(sent), self.audit()
        self.assertCountEqual([each["message"] for each in alerts], [f"m{number}" for number in range(sent)])
        self.assertLessEqual(seen.items(), {each["id"]: each["message"] for each in alerts}.items())
        self.assertLessEqual({f"t{number}" for number in range(sent)}, {each["target"] for each in entries})
        self.assertEqual(len({each["request_id"] for each in entries}), len(entries))
        print(f"{sent} alerts, {sum(each.said().count('received a full copy') for each in self.cluster.all)} copies")

    def test_a_flood_waits_at_its_worker_and_a_removed_model_leaves_etcd(self) -> None:
        self.begin(count=1)
        self.cluster.deploy(HOT)
        self.upload(b"the first version")
        self.upload(b"the second version")
        for part in range(12):
            batch = [{"event_type": "Reading", "fields": {"machine": f"m{part}-{number}", "noise": os.urandom(60_000).hex()}} for number in range(40)]
            answer = self.cluster.call("POST", "/api/v1/pipelines/rules/events-batch", {"events": batch}, idempotency_key=f"batch {part}")
            self.assertEqual(answer.json.get("accepted"), len(batch), answer.json.get("error"))

        self.cluster.wait(lambda: len(self.alerts()) >= 480, "all to be stored")
        messages = [each["message"] for each in self.alerts()]
        self.assertEqual((len(messages), len(set(messages))), (480, 480))
        self.cluster.wait(lambda: len(rows_below(self.etcd, "o/models/names/")) == 1, "the first version to go", 300)
        self.lose(self.cluster.all[0])
        self.cluster.all[0].start()
        self.assertEqual(self.model(), b"the second version")


if __name__ == "__main__":
    main()
