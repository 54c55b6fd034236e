"""A web server that keeps what it is sent."""
import http.server
import ssl
import threading

from waiting import wait_until


class Receiver(http.server.ThreadingHTTPServer):
    """Keeps what it is sent, and answers what the test has told it to, else 200."""
    request_queue_size = 64

    def __init__(self, tls: ssl.SSLContext | None = None, port: int = 0, host: str = "127.0.0.1") -> None:
        super().__init__((host, port), ReceiverConnection)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.requests: list[tuple[str, str, dict[str, str]]] = []  # path, body, headers
        self.answers: list[tuple[int, dict[str, str], str]] = []
        self.connections = 0
        self.lock = threading.RLock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def answer_to(self, _body: str) -> tuple[int, dict[str, str], str]:
        return self.answers.pop(0) if self.answers else (200, {}, "")

    def wait_for(self, count: int) -> list[tuple[str, str, dict[str, str]]]:
        wait_until(lambda: len(self.requests) >= count, lambda: self.requests, progress=lambda: len(self.requests), interval=0.005)
        return list(self.requests)

    def handle_error(self, request: object, client_address: object) -> None:  # the program was killed
        pass


class ReceiverConnection(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Receiver

    def setup(self) -> None:
        super().setup()
        self.server.connections += 1

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        with self.server.lock:
            status, headers, text = self.server.answer_to(body)
            self.server.requests.append((self.path, body, dict(self.headers)))
        if status == 0:
            self.close_connection = True
            return
        self.send_response(status)
        for name, value in ({"Content-Length": str(len(text))} | headers).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_: object) -> None:
        pass
