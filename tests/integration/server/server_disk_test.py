"""`varpulis server` with little room on its disk, and with none.   usage: server_disk_test.py PROGRAM"""
import json

from api import Api
from crowded import COUNT, KEY, Crowded, Tenant
from program import main
from small_machine import MB, SmallDisk

LOAD = [{"v": 1, "text": "x" * 100_000}] * 40  # 4 MB


class Disk(Crowded):
    def begin(self, megabytes: int, *options: str) -> tuple[SmallDisk, Api]:
        disk = SmallDisk(self, megabytes)
        return disk, Api(self, "--state-dir", disk.state, *options, key=KEY)

    def test_more_than_its_300_mb_go_through_beside_an_idle_and_a_suspended_tenant(self) -> None:
        disk, api = self.begin(300)
        idle, suspended, busy = (Tenant(api, name, COUNT) for name in ("idle", "suspended", "busy"))
        self.assertEqual([idle.count(), suspended.count()], [1, 1])
        status = f"/api/v1/admin/tenants/{suspended.id}/status"
        self.assertEqual(api.call("PUT", status, {"status": "suspended"}, x_admin_key=KEY).status, 200)
        for _ in range(90):
            answer = busy.send(LOAD)
            self.assertEqual(answer.status, 200, answer.json)
            self.assertGreater(disk.free(), 100 * MB)
        self.check_alerts({}, self.metrics(api), "Disk", set())
        api.kill()
        api.start()
        self.assertEqual(api.call("PUT", status, {"status": "active"}, x_admin_key=KEY).status, 200)
        self.assertEqual([idle.count(), suspended.count(), busy.count()], [2, 2, 90 * len(LOAD) + 1])

    def test_without_room_it_says_so_and_goes_on_when_there_is_some(self) -> None:
        disk, api = self.begin(100, "--checkpoint-interval", "100ms")
        one, other = Tenant(api, "one", COUNT), Tenant(api, "other", COUNT)
        self.assertEqual(other.count(), 1)
        for is_killed in (False, True):
            seen = one.count()
            disk.fill()
            # Those that come before the server has noticed are taken, or answered in doubt.
            acknowledged = in_doubt = 0
            while (answer := one.send(LOAD)).json.get("code") != "disk_full":
                self.assertIn(answer.status, (200, 503), answer.json)
                acknowledged += len(LOAD) * (answer.status == 200)
                in_doubt += len(LOAD) * (answer.status == 503)
            if is_killed:
                api.kill()
                api.start()
            for refused in (other.send([{"v": 1}]), api.call("POST", "/api/v1/pipelines", {"name": "more", "source": COUNT})):
                self.assertEqual((refused.status, refused.json["code"], refused.headers["retry-after"]), (503, "disk_full", "5"))
            ready = api.call("GET", "/ready")
            self.assertEqual((ready.status, ready.json["cause"]), (503, {"code": "disk_full"}))
            self.assertNotEqual(api.call("GET", "/health").json["status"], "healthy")
            self.log_says(api, r"WARN server: the disk of \S+ is full \(\d+ MB free\)")
            self.check_alerts({}, self.metrics(api), "Disk", {"DiskLow", "DiskFull"})

            self.said = ""
            disk.make_room()
            self.log_says(api, "is no longer full")
            self.assertEqual((api.call("GET", "/ready").status, self.metrics(api)["varpulis_disk_full"]), (200, 0))
            self.until(lambda: one.status() == other.status() == "running")
            self.assertIn(one.count() - 1 - seen - acknowledged, range(in_doubt + 1))
        self.assertEqual(other.count(), 2)

    def test_a_program_whose_file_found_no_room_starts_again(self) -> None:
        disk, api = self.begin(100)
        tenant = Tenant(api, "one", 'connector Log = file(path: "all.jsonl")\n'
                                    "stream All = T .emit(v: v, text: text) .to(Log)\nstream Again = T .emit(v: v, text: text) .to(Log)\n"
                                    + "".join(f"stream More{i} = T .emit(v: v, text: text) .to(Log)\n" for i in range(8)))
        self.assertEqual(tenant.send([{"v": 0, "text": ""}]).status, 200)  # a checkpoint says where the file ends
        disk.fill(left=30 * MB)
        self.assertEqual(tenant.send(LOAD).status, 503)  # ten times as much comes of it
        self.log_says(api, "one has stopped: .*No space left on device")
        disk.make_room()
        self.until(lambda: tenant.status() == "running" and api.call("GET", "/ready").status == 200)
        self.until(lambda: tenant.send([{"v": 2, "text": ""}]).status == 200)
        api.stop()
        lines = (disk.folder / f"state/tenants/{tenant.id}/files/all.jsonl").read_text().splitlines()
        self.assertEqual([json.loads(line)["v"] for line in lines][-10:], [2] * 10)
        self.assertEqual(len(lines) % 10, 0)
        self.assertLessEqual(len(lines), 10 * (len(LOAD) + 2))

    def test_a_program_can_be_removed_to_make_room(self) -> None:
        disk, api = self.begin(100)
        tenant = Tenant(api, "one", COUNT)
        disk.fill(left=4 * MB)
        self.until(lambda: api.call("GET", "/ready").status == 503)
        self.assertEqual(tenant.call("DELETE").status, 200)


if __name__ == "__main__":
    main()
