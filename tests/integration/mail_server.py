"""A mail server for tests, on a port of this machine. Each mail that it takes becomes a line of JSON on standard output.

Runs until its standard input ends. Mail to `nobody...` is refused for good, and the first ones of --busy with "try again".
Mail to `grey...` is put off until --grey mails were taken. With --slow the answer to a mail that was taken comes so many seconds later.
"""
import argparse
import asyncio
import email
import email.policy
import json
import ssl
import sys
from typing import Any

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult, LoginPassword


class Taker:
    def __init__(self, busy: int, grey: int, slow: float) -> None:
        self.busy, self.grey, self.slow = busy, grey, slow

    async def handle_RCPT(self, _server: Any, _session: Any, envelope: Any, address: str, _options: Any) -> str:
        if address.startswith("nobody"):
            return "550 5.1.1 there is no such person"
        if address.startswith("grey") and self.grey > 0:
            return "450 4.2.0 greylisted"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: Any, _session: Any, envelope: Any) -> str:
        if self.busy > 0:
            self.busy -= 1
            return "451 4.3.0 come back later"
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        print(json.dumps({"from": envelope.mail_from, "to": envelope.rcpt_tos, "tls": server.transport.get_extra_info("sslcontext") is not None, "subject": mail["Subject"], "sender": mail["From"],
                          "id": mail["Message-ID"], "date": mail["Date"], "text": mail.get_content()}), flush=True)
        self.grey -= 1
        await asyncio.sleep(self.slow)
        return "250 OK"


def main() -> None:
    options = argparse.ArgumentParser()
    options.add_argument("--port", type=int, required=True)
    options.add_argument("--certificate")
    options.add_argument("--key")
    options.add_argument("--implicit", action="store_true")
    options.add_argument("--user")
    options.add_argument("--password")
    options.add_argument("--busy", type=int, default=0)
    options.add_argument("--grey", type=int, default=0)
    options.add_argument("--slow", type=float, default=0)
    given = options.parse_args()
    how: dict[str, Any] = {}
    if given.certificate:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(given.certificate, given.key)
        how |= {"ssl_context": context} if given.implicit else {"tls_context": context, "require_starttls": True}
    if given.user:
        def check(_server: Any, _session: Any, _envelope: Any, _mechanism: str, data: Any) -> AuthResult:
            is_right = isinstance(data, LoginPassword) and (data.login.decode(), data.password.decode()) == (given.user, given.password)
            return AuthResult(success=is_right, handled=False)

        how |= {"authenticator": check, "auth_required": True, "auth_require_tls": bool(given.certificate) and not given.implicit}
    server = Controller(Taker(given.busy, given.grey, given.slow), hostname="127.0.0.1", port=given.port, **how)
    server.start()
    print("ready", flush=True)
    sys.stdin.read()
    server.stop()


if __name__ == "__main__":
    main()
