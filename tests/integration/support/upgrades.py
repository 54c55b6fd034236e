"""`varpulis cluster upgrade` while events come in, and what has to come of them."""
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import pathlib
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator, Sequence

from clusters import Cluster, Member
from program import Program
from receiver import Receiver
from waiting import wait_until

OLDER, KEY = "0.0.1", "key-of-the-upgrade"
TO_HOOK = ("--allow-network", "127.0.0.1")
SUMS = 'connector Hook = http(url: "http://127.0.0.1:{hook}/")\nstream Sums = T .window(3) .aggregate(first: first(v), sum: sum(v)) .emit(first: first, sum: sum) .to(Hook)\n'


class Upgrades(Program):
    def setUp(self) -> None:
        super().setUp()
        self.newest = self.program
        self.release = self.run_program("--version").stdout.split()[1]
        self.hook = Receiver()
        self.addCleanup(self.hook.server_close)
        self.addCleanup(self.hook.shutdown)
        self.rules = SUMS.format(hook=self.hook.server_address[1])

    def older_copy(self, program: str | None = None) -> str:
        """The same program, but for the number of its release."""
        older = OLDER.encode().ljust(len(self.release), b"0")
        path = pathlib.Path(self.path("older", pathlib.Path(program or self.newest).read_bytes().replace(self.release.encode() + b"\0", older + b"\0")))
        path.chmod(0o700)
        self.assertIn(older, subprocess.run([path, "--version"], capture_output=True, check=True).stdout)
        return str(path)

    def upgrade(self, url: str, *options: str, meanwhile: Callable[[], object] = lambda: None, code: int = 0) -> str:
        """All that the command says."""
        log = pathlib.Path(self.path("upgrade.log"))
        with log.open("w") as said:
            process = subprocess.Popen([self.newest, "cluster", "upgrade", "--server", url, "--api-key", KEY, *options], cwd=self.folder.name,
                                       stdin=subprocess.DEVNULL, stdout=said, stderr=said)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        while process.poll() is None:
            meanwhile()
            time.sleep(0.05)
        logs = "".join(f"\n--- {each.name}\n{each.read_text()[-2500:]}" for each in sorted(log.parent.glob("*.log")))
        self.assertEqual(process.returncode, code, logs)
        return log.read_text()

    def upgrade_by_command(self, cluster: Cluster, installed: Callable[[Member], str], code: int = 0) -> tuple[list[str], str]:
        """As a service manager, it starts anew whom --run names. Gives those, and what the command says."""
        restarted: list[str] = []

        def restart_who_is_named() -> None:
            for each in (cluster, *cluster.workers.values()):
                wish = pathlib.Path(self.path(f"{each.name}.wish"))
                if wish.exists():
                    wish.unlink()
                    each.stop()
                    self.program = installed(each)
                    each.start()
                    restarted.append(each.name)

        return restarted, self.upgrade(cluster.url, "--run", "touch {machine}.wish", meanwhile=restart_who_is_named, code=code)

    @contextlib.contextmanager
    def load(self, urls: Sequence[str]) -> Iterator[None]:
        """Numbered events go to the pipeline `rules`, each until it is acknowledged. At the end each has to count once."""
        ends, turns, answered_at = threading.Event(), itertools.cycle(urls), list[float]()

        def is_acknowledged(number: int) -> bool:
            request = urllib.request.Request(f"{next(turns)}/api/v1/pipelines/rules/events", json.dumps({"event_type": "T", "fields": {"v": number}}).encode(),
                                             {"x-api-key": KEY, "content-type": "application/json", "idempotency-key": f"event {number}"})
            try:
                with urllib.request.urlopen(request, timeout=60):
                    return True
            except urllib.error.HTTPError as refusal:
                with refusal:
                    self.assertIn(refusal.code, (421, 502, 503), refusal.read())
            except (OSError, http.client.HTTPException):
                pass
            return False

        def send() -> None:
            while not ends.wait(0.02) or len(answered_at) % 3:
                wait_until(lambda: is_acknowledged(len(answered_at)), "an answer", 300)
                answered_at.append(time.monotonic())

        def rows() -> set[tuple[str, int, int]]:
            return {(headers["Idempotency-Key"], json.loads(body)["first"], json.loads(body)["sum"]) for _, body, headers in list(self.hook.requests)}

        with concurrent.futures.ThreadPoolExecutor() as pool:
            sending = pool.submit(send)
            try:
                wait_until(lambda: len(answered_at) > 3 or sending.done(), "the first answers", 120)
                yield
                count = len(answered_at)
                wait_until(lambda: len(answered_at) > count + 3 or sending.done(), "the last answers", 120)
            finally:
                ends.set()
            sending.result()
        expected = [(first, 3 * first + 3) for first in range(0, len(answered_at), 3)]
        with contextlib.suppress(TimeoutError):
            wait_until(lambda: len(rows()) >= len(expected), "the last rows")
        self.assertEqual(sorted(row[1:] for row in rows()), expected)
        pause = max(later - earlier for earlier, later in itertools.pairwise(answered_at))
        print(f"{len(answered_at)} events, each once; {len(self.hook.requests) - len(expected)} rows again; longest pause {pause:.1f} s", file=sys.stderr)
