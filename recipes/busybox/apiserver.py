"""A mock Kubernetes API server. Written by hrun; changes are lost."""
import http.server
import os
import socket
import socketserver
import ssl
import subprocess
import sys

name, address = sys.argv[1:]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self):
        path = self.path.partition("?")[0]
        if path == "/readyz" and os.path.exists("unready"):
            return 500, "readyz check failed"
        if path in ("/healthz", "/livez", "/readyz"):
            return 200, "ok"
        if path == "/":
            return 200, name + "\n"
        return 404, "not found\n"

    def do_GET(self):
        status, body = self.answer()
        self.send_response_only(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body.encode())

    do_HEAD = do_GET


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128

    # This runs in the connection's thread, so a slow handshake blocks nobody else.
    def finish_request(self, request, client):
        try:
            with tls.wrap_socket(request, server_side=True) as connection:
                Handler(connection, client, self)
        except OSError:
            pass  # health checks reset their connections


subprocess.run([
    "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
    "-nodes", "-days", "3650", "-keyout", "key.pem", "-out", "cert.pem",
    "-subj", f"/CN={name}", "-addext", f"subjectAltName=DNS:{name},IP:{address}",
], check=True)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("cert.pem", "key.pem")
server = Server((address, 6443), Handler)
with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
    systemd.sendto(b"READY=1", os.environ["NOTIFY_SOCKET"])
server.serve_forever()
