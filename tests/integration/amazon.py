"""Amazon's services on this machine: a moto server, and a client of them that is not ours."""
import json
import pathlib
import sys
import urllib.request
from typing import Any

MOTO = pathlib.Path(__file__).parents[2] / "build/moto"  # where ./dev test has put it
if MOTO.exists():
    sys.path.insert(0, str(MOTO))

try:
    import boto3
    import moto.server  # noqa: F401
except ImportError:
    boto3 = None

from relay import Relay

from server import Server

KEYS = {"access_key": "tester", "secret_key": "wrong-secret"}


class Moto(Server):
    """It keeps everything in its memory: Amazon is cut off by its relay."""
    ready = "Running on http"
    account = staticmethod(dict)  # that of the test, which may read its own folder

    def prepare(self) -> None: ...

    def command(self) -> list[str]:
        return [sys.executable, "-c", f"import sys; sys.path[:0] = {sys.path!r}; import moto.server; moto.server.main(sys.argv[1:])", "-H", "127.0.0.1", "-p", str(self.port)]


class Amazon:
    def __init__(self) -> None:
        self.moto = Moto()
        self.server = Relay(self.moto.port)
        self.url = f"http://127.0.0.1:{self.server.port}"

    def client(self, service: str) -> Any:
        """Past the relay."""
        return boto3.client(service, endpoint_url=f"http://127.0.0.1:{self.moto.port}", region_name="us-east-1",
                            aws_access_key_id=KEYS["access_key"], aws_secret_access_key=KEYS["secret_key"])

    def check_signatures(self) -> dict[str, str]:
        """Moto lets in every request until it is told otherwise. Gives keys that may do everything, as parameters of a connector."""
        users = self.client("iam")
        users.create_user(UserName="rules")
        policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}
        users.put_user_policy(UserName="rules", PolicyName="all", PolicyDocument=json.dumps(policy))
        key = users.create_access_key(UserName="rules")["AccessKey"]
        request = urllib.request.Request(f"http://127.0.0.1:{self.moto.port}/moto-api/reset-auth", b"0", {"Content-Type": "text/plain"})
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30).close()
        return {"access_key": json.dumps(key["AccessKeyId"]), "secret_key": json.dumps(key["SecretAccessKey"])}

    def close(self) -> None:
        self.server.close()
        self.moto.close()


def is_here() -> bool:
    return boto3 is not None
