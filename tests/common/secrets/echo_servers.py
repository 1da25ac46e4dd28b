"""Servers that repeat the credentials which they receive, as real ones do only rarely."""
import base64
import contextlib
import http.server
import json
import socketserver
import threading
import urllib.parse

from outputs import HEAD, mark
from rig.waiting import until


def echo(label, secret):
    """Returns an error message that has the secret as it is, encoded, and cut short."""
    return f"{label}: {secret}, {urllib.parse.quote(secret, safe='')}, {secret[:len(HEAD) + 5]}..., end of {label}"


def masked_echo(label):
    return f"{label}: ***, ***, ***..., end of {label}"


def login_in(header):
    """Returns an error message with a Basic login, as it was sent and decoded."""
    encoded = header.split()[-1]
    return f"login {encoded} is {base64.b64decode(encoded).decode().partition(':')[2]}"


class Server(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, case, handler):
        super().__init__(("127.0.0.1", 0), handler)
        self.port = self.server_address[1]
        self.address = f"127.0.0.1:{self.port}"
        self.received = []
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)

    def await_received(self, *texts):
        for text in texts:
            until(f"the server receives {text}", lambda: any(text in each for each in self.received), 60, pause=0.1)


class WebHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        login = self.headers.get("Authorization", "")
        self.server.received.append(f"{self.path}\n{self.headers}{self.body}\n{login_in(login) if 'Basic ' in login else ''}")
        status, body, *headers = self.server.respond(self)
        data = (body if isinstance(body, str) else json.dumps(body)).encode()
        with contextlib.suppress(OSError):
            self.send_response(status, mark("reason"))
            for name, value in (("Server", mark("server")), ("Set-Cookie", "id=" + mark("cookie")), ("X-Login", login),
                                ("WWW-Authenticate", f'Basic realm="{mark("realm")}"'), ("Content-Length", len(data)), *headers):
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(data)

    do_POST = do_HEAD = do_DELETE = do_CONNECT = do_GET

    def log_message(self, *_):
        pass


class WebServer(Server):
    """`respond` takes the request, and returns the status, the body and further headers. Each response has marked headers."""

    def __init__(self, case, respond):
        self.respond = respond
        super().__init__(case, WebHandler)
        self.url = "http://" + self.address


class LineHandler(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            for line in self.rfile:
                self.server.received.append(line.decode())
                self.wfile.write(b"-ERR " + line)


class RespHandler(socketserver.StreamRequestHandler):
    """Responds to each command with an error that has the password of the session."""

    def handle(self):
        password = ""
        with contextlib.suppress(OSError):
            for count in self.rfile:
                words = [self.rfile.read(int(self.rfile.readline()[1:]) + 2)[:-2].decode() for _ in range(int(count[1:]))]
                self.server.received.append(" ".join(words))
                password = words[-1] if words[0] == "AUTH" else password
                self.wfile.write(f"-ERR {echo('refused', password)}\r\n".encode())
