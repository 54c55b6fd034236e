"""An OAuth token endpoint that signs JWTs, and a Kafka broker that validates them against its key set."""
import base64
import http.server
import json
import pathlib
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.parse
from typing import Any

from kafka_broker import KafkaBroker

CLIENT_ID, CLIENT_SECRET, ISSUER, AUDIENCE = "rules", "s3cret/of+the:client", "https://issuer.test", "kafka"


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def openssl(*arguments: str, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout


class SigningKey:
    """An RSA key, with a TLS certificate for 127.0.0.1."""

    def __init__(self) -> None:
        self.home = tempfile.TemporaryDirectory()
        self.file, self.certificate = f"{self.home.name}/key.pem", f"{self.home.name}/certificate.pem"
        openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=issuer", "-addext", "subjectAltName=IP:127.0.0.1",
                "-keyout", self.file, "-out", self.certificate)

    def key_set(self) -> str:
        modulus = bytes.fromhex(openssl("rsa", "-in", self.file, "-noout", "-modulus").decode().partition("=")[2])
        return json.dumps({"keys": [{"kty": "RSA", "kid": "1", "alg": "RS256", "use": "sig", "n": encoded(modulus), "e": "AQAB"}]})

    def sign(self, claims: dict[str, Any]) -> str:
        text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", "typ": "JWT", "kid": "1"}, claims))
        return f"{text}.{encoded(openssl('dgst', '-sha256', '-sign', self.file, data=text.encode()))}"


class TokenEndpoint(http.server.ThreadingHTTPServer):
    def __init__(self, key: SigningKey, *, tls: bool = False) -> None:
        super().__init__(("127.0.0.1", 0), TokenConnection)
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(key.certificate, key.file)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.key, self.url = key, f"{'https' if tls else 'http'}://127.0.0.1:{self.server_address[1]}/token"
        self.lifetime, self.audience = 3600, AUDIENCE
        self.expires_in: int | None = None  # default: the lifetime
        self.response: tuple[int, Any] | None = None  # replaces the regular one
        self.forms: list[dict[str, str]] = []
        self.tokens: list[str] = []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def respond(self, authorization: str, form: dict[str, str]) -> tuple[int, Any]:
        self.forms.append(form)
        if self.response:
            return self.response
        given = base64.b64decode(authorization.removeprefix("Basic ")).decode()
        if given != f"{CLIENT_ID}:{CLIENT_SECRET}" or form["grant_type"] != "client_credentials":
            return 401, {"error": "invalid_client", "error_description": f"unknown: {given}"}
        now = int(time.time())
        token = self.key.sign({"iss": ISSUER, "aud": self.audience, "sub": CLIENT_ID, "scope": "orders", "iat": now, "exp": now + self.lifetime, "jti": str(len(self.forms))})
        self.tokens.append(token)
        return 200, {"access_token": token, "token_type": "Bearer", "expires_in": self.expires_in or self.lifetime}


class TokenConnection(http.server.BaseHTTPRequestHandler):
    server: TokenEndpoint

    def do_POST(self) -> None:
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        status, document = self.server.respond(self.headers["Authorization"], form)
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


class OAuthBroker(KafkaBroker):
    """Its SASL listener accepts only tokens that `key` has signed, and ends a session when its token expires."""

    def __init__(self, key: SigningKey) -> None:
        self.key = key
        super().__init__()

    def prepare(self) -> None:
        super().prepare()
        self.key_set = pathlib.Path(self.home.name, "jwks.json")
        self.key_set.write_text(self.key.key_set())
        listener, classes = "listener.name.sasl_plaintext.oauthbearer", "org.apache.kafka.common.security.oauthbearer"
        settings = {"sasl.enabled.mechanisms": "OAUTHBEARER", "connections.max.reauth.ms": 3_600_000,
                    f"{listener}.sasl.jaas.config": f"{classes}.OAuthBearerLoginModule required;",
                    f"{listener}.sasl.server.callback.handler.class": f"{classes}.OAuthBearerValidatorCallbackHandler",
                    "sasl.oauthbearer.jwks.endpoint.url": self.key_set.as_uri(), "sasl.oauthbearer.clock.skew.seconds": 0,
                    "sasl.oauthbearer.expected.issuer": ISSUER, "sasl.oauthbearer.expected.audience": AUDIENCE}
        with pathlib.Path(self.home.name, "settings").open("a") as file:
            file.writelines(f"{name}={value}\n" for name, value in settings.items())

    def command(self) -> list[str]:
        java, *rest = super().command()
        return [java, f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={self.key_set.as_uri()}", *rest]
