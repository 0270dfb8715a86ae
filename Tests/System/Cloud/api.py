"""The HTTP server of a mock."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit


class JSONServer(ThreadingHTTPServer):
    """A subclass has `answer(method, words of the path, query, body, headers)`, which returns a status and a value."""

    def __init__(self, host):
        self.lock = threading.RLock()
        server = self

        class Handler(BaseHTTPRequestHandler):
            def serve(self):
                url = urlsplit(self.path)
                body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
                with server.lock:
                    status, value = server.answer(
                        self.command, url.path.strip("/").split("/"), dict(parse_qsl(url.query)), body, self.headers)
                text = b"" if value is None else json.dumps(value).encode()
                self.send_response(status)
                for name, content in ("Content-Type", "application/json"), ("Content-Length", len(text)):
                    self.send_header(name, content)
                self.end_headers()
                self.wfile.write(text)

            do_GET = do_POST = do_DELETE = serve

            def log_message(self, *_):
                pass

        super().__init__((host, 0), Handler)
        self.url = f"http://{host}:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
