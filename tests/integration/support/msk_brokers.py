"""Amazon's signer of MSK IAM tokens, and a listener that records the tokens of Kafka clients and rejects them."""
import base64
import contextlib
import datetime
import socketserver
import struct
import sys
import threading
import unittest.mock
import urllib.parse

from kafka_broker import FOLDER
from program import Program

API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE, METADATA = 18, 17, 36, 3
AUTHENTICATION_FAILED = 58


def amazon_token(region: str, time: datetime.datetime, access_key: str, secret_key: str, session_token: str | None = None) -> str:
    """Only the user agent, which is not signed, is replaced by ours."""
    with unittest.mock.patch.object(sys, "path", [str(FOLDER / "signer"), *sys.path]):
        from aws_msk_iam_sasl_signer import MSKAuthTokenProvider as signer
        from botocore.credentials import CredentialProvider, Credentials

    class Fixed(CredentialProvider):
        def load(self) -> Credentials:
            return Credentials(access_key, secret_key, session_token)

    with (unittest.mock.patch("botocore.auth.get_current_datetime", return_value=time),
          unittest.mock.patch.object(signer, "__get_user_agent__", return_value="varpulis")):
        return str(signer.generate_auth_token_from_credentials_provider(region, Fixed())[0])


def signed_query(token: str) -> dict[str, str]:
    return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(base64.urlsafe_b64decode(token + "==").decode()).query))


def signing_time(token: str) -> datetime.datetime:
    return datetime.datetime.fromisoformat(signed_query(token)["X-Amz-Date"])


def string(text: str) -> bytes:
    return struct.pack(">h", len(text)) + text.encode()


class RejectingBroker(socketserver.ThreadingTCPServer):
    """Its error message quotes the token."""
    daemon_threads = True

    def __init__(self, test: Program) -> None:
        super().__init__(("127.0.0.1", 0), SaslConnection)
        self.port = self.server_address[1]
        self.sign_ins: list[dict[str, str]] = []  # `auth` and the extensions
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def tokens(self) -> list[str]:
        return [each["auth"].removeprefix("Bearer ") for each in self.sign_ins]

    def respond(self, key: int, request: bytes) -> bytes:
        if key == API_VERSIONS:  # version 3
            versions = {METADATA: 4, SASL_HANDSHAKE: 1, API_VERSIONS: 3, SASL_AUTHENTICATE: 0}
            return struct.pack(">hB", 0, len(versions) + 1) + b"".join(struct.pack(">hhhB", api, 0, last, 0) for api, last in versions.items()) + bytes(5)
        if key == SASL_HANDSHAKE:
            assert request.endswith(string("OAUTHBEARER")), request
            return struct.pack(">hi", 0, 1) + string("OAUTHBEARER")
        pairs = request.partition(b"n,,\x01")[2].decode().split("\x01")  # RFC 7628
        self.sign_ins.append(dict(pair.split("=", 1) for pair in pairs if pair))
        return struct.pack(">h", AUTHENTICATION_FAILED) + string(f"Access denied for {self.sign_ins[-1]['auth']}") + bytes(4)


class SaslConnection(socketserver.StreamRequestHandler):
    server: RejectingBroker

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):
            while size := self.rfile.read(4):
                request = self.rfile.read(int.from_bytes(size))
                response = request[4:8] + self.server.respond(int.from_bytes(request[:2]), request)
                self.wfile.write(len(response).to_bytes(4) + response)
