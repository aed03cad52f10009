"""An HTTP service that knows nothing of Muster. `muster run` makes it a member."""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Prices(BaseHTTPRequestHandler):
    def do_GET(self):
        answer = {"ok": True} if self.path == "/health" else {"item": self.path.split("/")[-1], "cents": 250}
        body = json.dumps(answer).encode() + b"\n"
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass  # It would print a line for every check.


ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", 9300))), Prices).serve_forever()
