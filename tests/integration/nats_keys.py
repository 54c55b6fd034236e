"""Keys and credentials of NATS, made by openssl: NKEYs are Ed25519 keys in base32, credentials a signed text with such a key."""
import base64
import binascii
import json
import os
import pathlib
import subprocess

KINDS = {"O": 14 << 3, "A": 0, "U": 20 << 3}  # operator, account, user
SEED = 18 << 3
PRIVATE = bytes.fromhex("302e020100300506032b657004220420")  # what stands before 32 bytes of a private key in PKCS #8


def written(content: bytes) -> str:
    content += binascii.crc_hqx(content, 0).to_bytes(2, "little")
    return base64.b32encode(content).decode().rstrip("=")


class Key:
    def __init__(self, kind: str, folder: str) -> None:
        secret = os.urandom(32)
        self.file = pathlib.Path(folder, f"{kind}.der")
        self.file.write_bytes(PRIVATE + secret)
        public = subprocess.run(["openssl", "pkey", "-inform", "DER", "-in", self.file, "-pubout", "-outform", "DER"], capture_output=True, check=True, timeout=30).stdout
        prefix = KINDS[kind]
        self.public = written(bytes([prefix]) + public[-32:])
        self.seed = written(bytes([SEED | prefix >> 5, (prefix & 31) << 3]) + secret)

    def sign(self, subject: "Key", name: str, **claims: object) -> str:
        """A JWT that says so of `subject`."""
        head = {"typ": "JWT", "alg": "ed25519-nkey"}
        body = {"jti": name, "iat": 1, "iss": self.public, "name": name, "sub": subject.public, "nats": claims | {"version": 2}}
        text = ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in (head, body))
        message = self.file.with_suffix(".text")
        message.write_text(text)
        signature = subprocess.run(["openssl", "pkeyutl", "-sign", "-rawin", "-keyform", "DER", "-inkey", self.file, "-in", message], capture_output=True, check=True, timeout=30)
        return f"{text}.{base64.urlsafe_b64encode(signature.stdout).decode().rstrip('=')}"


def credentials(folder: str, user: Key | None = None) -> tuple[list[str], str]:
    """Lines for the configuration of a server, and the content of a credentials file for it."""
    operator, account, user = Key("O", folder), Key("A", folder), user or Key("U", folder)
    limits = {"subs": -1, "data": -1, "payload": -1, "imports": -1, "exports": -1, "wildcards": True, "conn": -1, "leaf": -1}
    of_account = operator.sign(account, "rules", type="account", limits=limits)
    of_user = account.sign(user, "rules", type="user", subs=-1, data=-1, payload=-1)
    settings = [f"operator: {operator.sign(operator, 'test', type='operator')}", "resolver: MEMORY", f"resolver_preload: {{ {account.public}: {of_account} }}"]
    return settings, (f"-----BEGIN NATS USER JWT-----\n{of_user}\n------END NATS USER JWT------\n\n"
                      f"-----BEGIN USER NKEY SEED-----\n{user.seed}\n------END USER NKEY SEED------\n")
