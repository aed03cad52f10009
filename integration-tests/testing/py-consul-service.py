"""Serves HTTP, registered by py-consul until SIGTERM. Arguments: its own port, and that of the gateway."""
import signal
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import consul


class Names(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        if self.path == "/peers":
            _, entries = client.health.service("Py_Names", passing=True)
            self.wfile.write(" ".join(str(entry["Service"]["Port"]) for entry in entries).encode())


port, gateway = map(int, sys.argv[1:])
client = consul.Consul(host="127.0.0.1", port=gateway)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
threading.Thread(target=ThreadingHTTPServer(("127.0.0.1", port), Names).serve_forever, daemon=True).start()
check = consul.Check.http(f"http://localhost:{port}/health", "1s", deregister="1m")
assert client.agent.service.register("Py_Names", service_id="names", port=port, tags=["expose=true"], check=check)
signal.sigwait([signal.SIGTERM])
assert client.agent.service.deregister("names")
