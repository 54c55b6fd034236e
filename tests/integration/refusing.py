"""A web server that repeats credentials in its errors."""
import http.server
import threading


class Refusing(http.server.ThreadingHTTPServer):
    """Refuses everything, and says with which words it was asked, as some servers do."""

    def __init__(self, status: int = 401) -> None:
        class Answer(http.server.BaseHTTPRequestHandler):
            def refuse(self) -> None:
                self.rfile.read(int(self.headers.get("Content-Length", "0")))
                body = f"{self.path} {dict(self.headers)}".encode()
                self.send_response(status, f"no entry for {self.headers.get('Authorization')} {self.headers.get('X-Api-Key')}")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_POST = refuse

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Answer)
        threading.Thread(target=self.serve_forever, daemon=True).start()
