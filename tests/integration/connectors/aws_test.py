"""Credentials, retries and uploads of backups, checkpoints and connectors on AWS.   usage: aws_test.py PROGRAM"""
import os
import pathlib
import random
import subprocess
import threading
import time
import unittest
import unittest.mock
from collections.abc import Callable

import amazon
from aws_mock import ROLE, AwsMock, Response, error
from clusters import Cluster
from machines import SUMS, Machine
from program import SLOWDOWN, Program, main
from waiting import wait_until


class Base(Program):
    def setUp(self) -> None:
        super().setUp()
        self.aws = AwsMock(self)
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        own = {"HOME": self.folder.name, "AWS_ENDPOINT_URL": self.aws.url, "AWS_ENDPOINT_URL_STS": self.aws.url}
        self.enterContext(unittest.mock.patch.dict(os.environ, inherited | own, clear=True))

    def use_keys(self) -> None:
        os.environ.update(AWS_ACCESS_KEY_ID="static", AWS_SECRET_ACCESS_KEY="secret")

    def use_role(self) -> None:
        os.environ.update(AWS_ROLE_ARN=ROLE, AWS_WEB_IDENTITY_TOKEN_FILE=self.path("token", self.aws.identity_token + "\n"))

    def use_file(self, key: str, profile: str = "default") -> None:
        self.aws.keys[key] = float("inf")
        os.makedirs(self.path(".aws"), exist_ok=True)
        self.path(".aws/credentials", f"[{profile}]\r\naws_access_key_id = {key}\r\n# aws_access_key_id = old\naws_secret_access_key=secret\n"
                                      f"aws_session_token = {key}-token\n[other]\naws_access_key_id = other\n")

    def start_backups(self) -> subprocess.Popen[str]:
        return self.start("backup", "s3://vault", "--every", "1s", "--server", Machine(self, "server").url).process

    def wait(self, process: subprocess.Popen[str], condition: Callable[[], bool]) -> None:
        wait_until(lambda: condition() or process.poll() is not None, "requests", 30)
        if process.poll() is not None:
            self.fail(process.communicate()[1])

    def fail_once(self, **faults: Response) -> None:
        self.aws.fault = lambda operation: faults.pop(operation, None)


class Credentials(Base):
    def test_web_identity_is_renewed_with_a_rotated_token(self) -> None:
        self.use_role()
        self.aws.lifetime = 2 * SLOWDOWN
        self.fail_once(AssumeRole=error(400, "IDPCommunicationError"))
        backups = self.start_backups()
        self.wait(backups, lambda: bool(self.aws.objects))
        with self.aws.lock:
            self.aws.identity_token = "second"
            self.use_role()
            earlier = set(self.aws.keys)
        self.wait(backups, lambda: any(operation == "PUT" and key not in earlier for operation, key in self.aws.requests))
        self.assertEqual(self.aws.expired_requests, 0)

    @unittest.skipUnless(amazon.is_here(), "moto is not installed")
    def test_web_identity_with_the_sts_of_moto(self) -> None:
        services = amazon.Amazon()
        self.addCleanup(services.close)
        services.client("s3").create_bucket(Bucket="vault")
        self.use_role()
        Machine(self, "server").command("backup", "s3://vault", "--s3-url", services.url, env={"AWS_ENDPOINT_URL_STS": services.url})
        self.assertEqual((services.client("s3").list_objects_v2(Bucket="vault")["KeyCount"], self.aws.requests), (1, []))

    def test_a_rejected_identity_ends_scheduled_backups(self) -> None:
        self.use_role()
        self.aws.identity_token = "another"
        said = Machine(self, "server").command("backup", "s3://vault", "--every", "1s", code=1).stderr
        self.assertRegex(said, f"cannot assume role {ROLE}: .*InvalidIdentityToken")
        self.assertNotIn("first", said)

    def test_the_credentials_file_is_read_again(self) -> None:
        os.environ["AWS_PROFILE"] = "backup"
        self.use_file("one", "backup")
        backups = self.start_backups()
        self.wait(backups, lambda: ("PUT", "one") in self.aws.requests)
        self.use_file("two", "backup")
        self.wait(backups, lambda: ("List", "two") in self.aws.requests)

    def test_expired_keys_end_scheduled_backups(self) -> None:
        self.use_keys()
        backups = self.start_backups()
        self.wait(backups, lambda: bool(self.aws.objects))
        self.aws.keys.clear()
        self.assertIn("ExpiredToken", backups.communicate(timeout=15 * SLOWDOWN)[1])
        self.assertEqual(backups.returncode, 1)

    def test_connectors_replace_rejected_credentials(self) -> None:
        self.use_role()
        self.path("events.jsonl", '{"type": "T", "v": 7}\n')
        self.fail_once(PUT=error(400, "ExpiredToken"), PutRecords=(400, '{"__type": "ExpiredTokenException"}'))
        for connector in ('s3(bucket: "vault"', 'kinesis(stream: "feed"'):
            self.run_program("run", "-q", "-e", f'connector C = {connector}, url: "{self.aws.url}")\nstream S = T .emit(v: v) .to(C)', "events.jsonl")
        self.assertEqual((len(self.aws.objects), len(self.aws.records), self.aws.count("AssumeRole")), (1, 1, 4))

    def test_checkpoints_share_one_session_per_process(self) -> None:
        self.use_role()
        self.fail_once(PUT=error(503, "SlowDown"))
        cluster = Cluster(self, "--checkpoint-store", "s3://vault/cluster", workers=1, timeout=20, worker_options=("--checkpoint-interval", "100ms"))
        cluster.deploy(SUMS)

        def has_checkpoints() -> bool:
            cluster.sums(1)
            return self.aws.count("PUT") > 5

        wait_until(has_checkpoints, "checkpoints")
        self.assertEqual(self.aws.count("AssumeRole"), 2)

    def test_a_tenant_gets_no_credentials_of_the_server(self) -> None:
        sources: list[Callable[[], None]] = [lambda: self.use_file("one"), self.use_role, self.use_keys]
        for number, configure in enumerate(sources):
            configure()
            server = Machine(self, f"server{number}", "--allow-network", "127.0.0.1")
            for connector in ('s3(bucket: "vault"', 'kinesis(stream: "feed"'):
                for stream in ("T .emit(v: v) .to(C)", "T.from(C) .emit(v: v)"):
                    source = f'connector C = {connector}, url: "{self.aws.url}")\nstream S = {stream}'
                    self.assertIn("no AWS credentials found", str(server.call("POST", "/api/v1/pipelines", {"name": "rules", "source": source}).json))
        self.assertEqual(self.aws.requests, [])


class Uploads(Base):
    def setUp(self) -> None:
        super().setUp()
        self.use_keys()
        self.server = Machine(self, "server")
        self.server.deploy(SUMS)

    def add_file(self, megabytes: int) -> pathlib.Path:
        file = pathlib.Path(self.path(f"server/tenants/{self.server.call('GET', '/api/v1/usage').json['tenant_id']}/files/large"))
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(random.Random(1).randbytes(megabytes << 20))
        return file

    def test_object_lock_requires_checksums(self) -> None:
        self.aws.requires_md5 = True
        self.server.command("backup", "s3://vault")
        self.add_file(17)
        self.server.command("backup", "s3://vault")
        self.assertEqual((len(self.aws.objects), len(self.aws.parts)), (2, 2))

    def test_parts_have_equal_sizes(self) -> None:
        self.aws.requires_equal_parts = True
        content = self.add_file(40).read_bytes()
        self.fail_once(UploadPart=(0, ""), Complete=error(200, "InternalError"))
        self.server.command("backup", "s3://vault")
        self.assertEqual(len(self.aws.parts), 3)
        Machine(self, "new").command("restore", "s3://vault")
        (restored,) = pathlib.Path(self.path("new")).glob("tenants/*/files/large")
        self.assertTrue(restored.read_bytes() == content)

    def test_throttling_is_retried_with_backoff(self) -> None:
        times: list[float] = []

        def throttle(_: str) -> Response | None:
            times.append(time.monotonic())
            return error(503, "SlowDown") if times[-1] - times[0] < 5 else None

        self.aws.fault = throttle
        self.server.command("backup", "s3://vault")
        self.assertEqual(len(self.aws.objects), 1)
        self.assertLess(self.aws.count("PUT"), 9)

    def test_a_permanent_error_is_not_retried(self) -> None:
        self.aws.fault = lambda _: error(403, "AccessDenied")
        self.server.command("backup", "s3://vault", code=1)
        self.assertEqual(self.aws.count("PUT"), 1)

    def test_a_signal_ends_retries_and_aborts_the_upload(self) -> None:
        self.add_file(17)
        self.aws.fault = lambda operation: error(503, "SlowDown") if operation == "UploadPart" else None
        backup = self.start("backup", "s3://vault", "--server", self.server.url).process
        self.wait(backup, lambda: self.aws.count("UploadPart") > 3)
        backup.terminate()
        self.assertNotEqual(backup.wait(20), 0)
        self.assertEqual(self.aws.count("Abort"), 1)

    def test_a_signal_ends_a_request_that_hangs(self) -> None:
        released = threading.Event()
        self.addCleanup(released.set)
        self.aws.fault = lambda _: (0, "") if released.wait() else None
        backup = self.start("backup", "s3://vault", "--server", self.server.url).process
        self.wait(backup, lambda: bool(self.aws.requests))
        backup.terminate()
        self.assertNotEqual(backup.wait(20), 0)


if __name__ == "__main__":
    main()
