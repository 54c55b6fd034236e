"""The handshake of a NATS server, with chosen nonces. A real server picks them at random."""
import base64
import contextlib
import itertools
import json
import socketserver
import threading

from cryptography.hazmat.primitives.serialization import load_der_private_key


@contextlib.contextmanager
def nonce_server(key_file):
    """Yields its port. The signature of the first nonce begins with a zero byte; those of later nonces do not."""
    key = load_der_private_key(key_file.read_bytes(), None)

    def nonces(begin_with_zero):
        return (nonce for nonce in map(str, itertools.count()) if (key.sign(nonce.encode())[0] == 0) == begin_with_zero)

    chosen = itertools.chain([next(nonces(True))], nonces(False))

    class Handshake(socketserver.StreamRequestHandler):
        timeout = 60

        def handle(self):
            nonce = next(chosen)
            info = {"server_id": "test", "version": "2.9.10", "proto": 1, "headers": True, "max_payload": 1 << 20, "auth_required": True, "nonce": nonce}
            self.wfile.write(f"INFO {json.dumps(info)}\r\n".encode())
            expected = base64.urlsafe_b64encode(key.sign(nonce.encode())).decode().rstrip("=")
            is_valid = json.loads(self.rfile.readline().removeprefix(b"CONNECT ")).get("sig") == expected
            with contextlib.suppress(ConnectionResetError):
                for line in self.rfile:
                    if line.startswith(b"PING"):
                        self.wfile.write(b"PONG\r\n" if is_valid else b"-ERR 'Authorization Violation'\r\n")

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handshake) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
