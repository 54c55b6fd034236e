"""The sessions of docs/guide/cluster-backup.md at three coordinators, two of which are lost: they print what the page shows.

usage: guide_cluster_backup_test.py PROGRAM
"""
import os
import pathlib
import re
import shutil
import subprocess

from changing_files import read_files
from clusters import NATS_SERVER
from coordinators import ETCD, Coordinators
from program import Program, main

PAGE = (pathlib.Path(__file__).resolve().parents[3] / "docs/guide/cluster-backup.md").read_text(encoding="utf-8")
KEY = "of-the-guide"


def commands(section: str) -> list[tuple[str, str]]:
    """With what they print."""
    text = re.split(r"^#+ ", PAGE.split(f"# {section}\n")[1], flags=re.MULTILINE)[0]
    parts = [part for block in re.findall(r"^```console\n(.*?)^```$", text, re.DOTALL | re.MULTILINE) for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]]
    return [(command, expected) for command, _, expected in (part.partition("\n") for part in parts)]


class Guide(Program):
    def found(self) -> None:
        # No leader changes unasked: a command of the page would be told to try again.
        self.cluster = Coordinators(self, "--checkpoint-store", "jetstream", workers=1, survives=True, key=KEY, timeout=30, lease=30)

    def follow(self, section: str) -> None:
        steps = commands(section)
        self.assertTrue(steps, section)
        self.followed += len(steps)
        for command, expected in steps:
            if re.match(r"\w+\(\) \{", command):
                self.functions += command + "\n"
                continue
            # As by the time that a person has typed it.
            if command.startswith("send "):
                self.cluster.wait_until_running("paid")
            environment = os.environ | {"PATH": f"{pathlib.Path(self.program).parent}:{os.environ['PATH']}", "NO_COLOR": "1", "no_proxy": "127.0.0.1",
                                        "VARPULIS_API_KEY": KEY, "VARPULIS_SERVER": self.cluster.urls[0], "VARPULIS_ETCD_SERVER": str(ETCD),
                                        "VARPULIS_NATS_SERVER": str(NATS_SERVER), "HOME": self.folder.name, "TMPDIR": self.folder.name}
            said = subprocess.run(["bash", "-c", self.functions + command], cwd=self.folder.name, env=environment, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=180, check=False).stdout
            self.assertEqual(said, expected, f"{command}\n{self.cluster.logs()}")

    def test_page(self) -> None:
        self.functions, self.followed = "", 0
        self.found()
        self.follow("Creating a backup")
        self.follow("Restoring a backup")
        self.cluster.send({"event_type": "Order", "fields": {"id": 8, "note": "after-the-backup"}}, "order-8", "paid")
        self.cluster.wait_until_whole()
        last = self.cluster.standby()
        # Its replica has that event.
        self.cluster.wait(lambda: any(b"after-the-backup" in content for content in read_files(self.path(last.name), "**/VARPULIS_JOURNAL/msgs/*.blk").values()), "the replica")
        machines = [*self.cluster.all, *self.cluster.workers.values()]
        for each in machines:
            if each is not last:
                each.kill()
        last.stop()
        os.makedirs(self.path(".local/state/varpulis/machine"))
        os.rename(self.path(last.name), self.path(".local/state/varpulis/machine/coordinator"))
        for each in machines:
            if each is not last:
                shutil.rmtree(self.path(each.name))
        self.found()
        self.follow("Disaster recovery after quorum loss")
        self.follow("Recovering without a recent backup")
        self.assertEqual(self.followed, PAGE.count("\n$ "))


if __name__ == "__main__":
    main()
