"""The image: what it has, and that it runs without rights and stops in order.   usage: image_trial.py PROGRAM

The program in the image is that of the packages in build/package."""
import gzip
import os
import pathlib
import shutil
import subprocess
import sys
import time

from containers import Bridge, Container, forward, open_folder
from counted_load import KEY, Load, call
from images import BUILDAH, IMAGE, ROOT, Image, build, buildah, main_with_image
from namespaces import OWN_NETWORK
from program import Program
from waiting import wait_until

DOCKER_GRACE_SECONDS = 10
HAS_ARM = any((ROOT / "build/package").glob("varpulis_*deb12_arm64.deb"))
RULE = "stream Hot = SensorReading .where(temperature > 75) .emit(sensor: sensor, temperature: temperature)"


class Files(Program):
    name, emulator = IMAGE, list[str]()

    def setUp(self) -> None:
        super().setUp()
        self.image = Image(self, self.name)
        # Before FilesForArm adds its emulator, which is not part of the image.
        self.size = sum(file.lstat().st_size for file in self.image.root.rglob("*"))

    def inside(self, *arguments: str, given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        """`docker run -i varpulis ARGUMENTS`"""
        return subprocess.run([*BUILDAH, "run", "--isolation", "chroot", "--cap-drop", "all", self.image.container, "--", *self.image.config["Entrypoint"], *arguments],
                              input=given, capture_output=True, timeout=120, check=False)

    def test_it_is_small_and_has_the_licences_of_its_packages(self) -> None:
        print(f"{self.size / 1e6:.0f} MB ", end="", file=sys.stderr)
        self.assertLess(self.size, 150e6)
        self.assertEqual(self.image.config["User"], "1000:1000")
        packages = [file.name for file in (self.image.root / "var/lib/dpkg/status.d").iterdir()]
        self.assertIn("libssl3", packages)
        self.assertEqual([name for name in packages if not (self.image.root / "usr/share/doc" / name / "copyright").is_file()], [])

    def test_run_is_like_the_command(self) -> None:
        events = self.run_program("gen", "--count", "2000").stdout
        expected = self.run_program("run", "-e", RULE, self.path("events.jsonl", events)).stdout
        done = self.inside("run", "-e", RULE, given=events.encode())
        self.assertEqual((done.returncode, done.stdout.decode()), (0, expected), done.stderr)
        self.assertIn("Hot", expected)

    def test_it_knows_zones_and_encodings(self) -> None:
        done = self.inside("run", "-e", "stream All = T .emit(hall: hall)", "--format", "csv", "--event-type", "T", "--encoding", "shift_jis", "--time-zone", "Asia/Tokyo",
                           given="timestamp,hall\n2026-03-02 09:00:00,東\n".encode("shift_jis"))
        self.assertEqual(done.stdout.decode(), '{"event_type": "All", "timestamp": "2026-03-02T00:00:00Z", "hall": "東"}\n', done.stderr)

    def test_gzip_input_uses_isal(self) -> None:
        buildah("config", "--env", "LD_DEBUG=libs", self.image.container)
        (self.image.root / "data/events.jsonl.gz").write_bytes(gzip.compress(b'{"event_type": "T", "v": 7}\n'))
        done = self.inside("run", "-e", "stream All = T .emit(v: v)", "events.jsonl.gz")
        self.assertIn(b'"v": 7', done.stdout, done.stderr)
        self.assertRegex(done.stderr, rb"calling init: \S+/libisal\.so\.2")

    def test_it_writes_and_reads_parquet(self) -> None:
        self.inside("run", "-e", "stream Rows = T .emit(v: v)", "--output", "rows.parquet", given=b'{"event_type": "T", "v": 7}\n').check_returncode()
        self.assertEqual((self.image.root / "data/rows.parquet").read_bytes()[:4], b"PAR1")
        done = self.inside("run", "-e", "stream Twice = Rows .emit(v: v * 2)", "rows.parquet")
        self.assertIn(b'"v": 14', done.stdout, done.stderr)

    def test_all_loadable_parts_find_their_libraries(self) -> None:
        (loader,) = self.image.root.glob("usr/lib/*/ld-linux-*")
        parts = sorted(self.image.root.glob("usr/lib/varpulis/*.so"))
        self.assertEqual([part.name for part in parts], sorted(part.name for part in pathlib.Path(self.program).parent.glob("varpulis_*.so")))
        for part in parts:
            done = subprocess.run([*self.emulator, f"/{loader.relative_to(self.image.root)}", "--list", f"/{part.relative_to(self.image.root)}"], text=True, check=False,
                                  capture_output=True, preexec_fn=lambda: os.chroot(self.image.root))
            self.assertEqual(done.returncode, 0, done.stderr)


class FilesForArm(Files):
    name, emulator = f"{IMAGE}-arm64", ["/qemu"]

    def setUp(self) -> None:
        emulator = shutil.which("qemu-aarch64-static")
        if not HAS_ARM or not emulator:
            self.skipTest("it takes the packages of `./dev package --arm`, and qemu-user-static")
        super().setUp()
        shutil.copy(emulator, self.image.root / "qemu")
        self.image.config["Entrypoint"] = ["/qemu", "/usr/bin/varpulis"]


class Server(Program):
    def setUp(self) -> None:
        super().setUp()
        self.image, self.bridge = Image(self), Bridge(self)
        forward(self, ("127.0.0.1", 9000), lambda: (self.container.address, 9000))

    def begin(self, user: str = "") -> None:
        """With the command of the image, and nothing to write to but its volume."""
        config = self.image.config
        self.container = Container(self.bridge, self.image, ["varpulis"], config["Entrypoint"] + config["Cmd"], {"VARPULIS_API_KEY": KEY},
                                   {place: (open_folder(self, f"volume{user}"), False) for place in config["Volumes"]}, user)
        wait_until(lambda: self.container.process.poll() is not None or self.container.run(*config["Healthcheck"]["Test"][1:]).returncode == 0, "its health")
        self.assertIsNone(self.container.process.poll(), self.container.said())

    def test_any_user_without_rights(self) -> None:
        self.assertEqual((self.image.root / "var/lib/varpulis").stat().st_mode & 0o7777, 0o1777)
        for user in ("", "1000680000:0", "4711:4711"):
            with self.subTest(user):
                self.begin(user)
                status = self.container.output("cat", "/proc/1/status")
                self.assertRegex(status, rf"(?s)Uid:\t{user.split(':')[0] or 1000}\t.*CapEff:\t0+\nCapBnd:\t0+\n")
                self.assertIn("Read-only file system", self.container.run("touch", "/tmp/file").stderr)
                self.assertIn("/console/assets/", self.container.output("wget", "-qO-", "http://127.0.0.1:9000/console/").replace('"./assets/', '"/console/assets/'))
                Load(self, "http://127.0.0.1:9000", "total", window=3).check()
                self.assertEqual(self.container.run("env", "VARPULIS_HEALTH_URL=http://127.0.0.1:9001/health", "varpulis-health").returncode, 1)
                self.assertEqual(self.container.stop(DOCKER_GRACE_SECONDS), 0, self.container.said())

    def test_it_stops_in_time_under_load_and_loses_nothing(self) -> None:
        self.begin("4711:4711")
        load = Load(self, "http://127.0.0.1:9000", "total", window=1_000_000, batch=50)
        with load.running(senders=8, pause=0):
            for _ in range(3):
                load.wait_for_more(300)
                begun = time.monotonic()
                self.assertEqual(self.container.stop(DOCKER_GRACE_SECONDS), 0, self.container.said())
                print(f"stopped in {time.monotonic() - begun:.2f} s behind {len(load.acknowledged) * load.batch} events; ", end="", file=sys.stderr)
                self.begin("4711:4711")
        load.check()
        self.assertEqual(call("http://127.0.0.1:9000/health")["status"], "healthy")


if __name__ == "__main__":
    if HAS_ARM and OWN_NETWORK not in os.environ and os.geteuid() == 0:
        # With --platform, the buildah of Debian 12 wants a base of that architecture also for the stage that says BUILDPLATFORM.
        build(FilesForArm.name, "--build-arg", "TARGETARCH=arm64")
    main_with_image()
