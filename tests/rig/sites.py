"""Web sites, which HAProxy serves, their visitors, and a mail server."""
import http.client
import socket
import ssl
from contextlib import closing, suppress
from typing import Optional, Sequence

from .certificates import Certificate
from .client import INTERVAL_SECONDS, Client
from .host import Host
from .name_servers import resolve
from .proxies import add_haproxy

RECORD = "shop.example"


def add_site(machine: Host, *rules: str, certificate: Optional[Certificate] = None, small: bool = True) -> None:
    """Starts or restarts the service "haproxy" on port 80, and with a certificate also on port 443.

    The rules are lines of its `listen` section. Without any, every path has the status 200. `small` is that of add_haproxy.
    """
    binds = ["bind " + machine.listen_on(80)]
    if certificate:
        binds.append(f"bind {machine.listen_on(443)} ssl crt {certificate.with_key}")
    lines = ["mode http", *binds, "retries 0", "timeout connect 500ms", "timeout client 5s", "timeout server 500ms",
             *(rules or ["http-request return status 200"])]
    add_haproxy(machine, "listen site\n" + "".join(f"  {line}\n" for line in lines), small)


def add_mail_server(machine: Host, certificate_file: str, port: int = 25, banner: str = "220 mail") -> None:
    """Starts or restarts an imitation of SMTP with STARTTLS. After another banner than 220, it closes the connection."""
    script = machine.write(f"mail{port}.py", f"""
import socketserver, ssl
tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
tls.load_cert_chain("{certificate_file}")
class Session(socketserver.BaseRequestHandler):
    def handle(self):
        for reply in b"{banner}", b"250-mail\\r\\n250 STARTTLS":
            self.request.sendall(reply + b"\\r\\n")
            if not reply.startswith(b"2") or not self.request.recv(99).startswith((b"EHLO", b"STARTTLS")):
                return
        self.request.sendall(b"220 go ahead\\r\\n")
        with tls.wrap_socket(self.request, server_side=True) as secure:
            secure.recv(99)
            secure.sendall(b"221 bye\\r\\n")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", {port}), Session).serve_forever()
""")
    machine.add_service(f"mail{port}", ["python3", "-B", script])


def serves(address: str, path: str, timeout_seconds: float, name: str = RECORD, tls: Optional[ssl.SSLContext] = None,
           port: Optional[int] = None) -> bool:
    """Whether a new connection gets the status 200."""
    try:
        with closing(http.client.HTTPConnection(name)) as connection:
            connection.sock = socket.create_connection((address, port or (443 if tls else 80)), timeout_seconds)
            if tls:
                connection.sock = tls.wrap_socket(connection.sock, server_hostname=name)
            connection.request("GET", path)
            return connection.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False


def visitor(resolvers: Sequence[str], path: str = "/health", name: str = RECORD, ca_file: Optional[str] = None,
            interval_seconds: float = INTERVAL_SECONDS) -> Client:
    """Returns a client that resolves the name afresh at the first resolver that knows it, and uses HTTPS if it has a CA."""
    tls = ssl.create_default_context(cafile=ca_file) if ca_file else None

    def find() -> str:
        for resolver in resolvers:
            with suppress(OSError):
                if address := resolve(resolver, name):
                    return address
        raise OSError(f"{name} has no address")

    def request(_: int) -> None:
        address = find()
        if not serves(address, path, 2, name, tls):
            raise OSError(f"{address} does not serve {name}{path}")

    return Client(request, interval_seconds=interval_seconds)
