"""A certificate authority for the servers of a network."""
import math
from typing import NamedTuple, Optional, Sequence

from .host import Host

DAY_SECONDS = 86400
# The host's configuration would add extensions in the tests, but not in the benchmarks, which do not load it.
NEW_CERTIFICATE = ("openssl", "req", "-x509", "-config", "/dev/null", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")


class Certificate(NamedTuple):
    """The paths of its files."""
    file: str
    key: str
    with_key: str  # Both in one file, for HAProxy.
    ca: str


class Authority:
    def __init__(self, host: Host, name: str = "ca", issuer: Optional["Authority"] = None, days: int = 999,
                 exists: bool = False) -> None:
        """It is an intermediate authority if it has an issuer. One that `exists` was created by an earlier command."""
        self._host = host
        self._key = host.path(name + ".key")
        self.file = host.path(name + ".pem")
        if not exists:
            host.run(*NEW_CERTIFICATE, "-days", str(days), "-subj", "/CN=" + name, "-keyout", self._key, "-out", self.file,
                     "-addext", "basicConstraints=critical,CA:TRUE",
                     "-addext", "keyUsage=critical,keyCertSign,cRLSign",  # Python 3.13 rejects an authority without it.
                     *(["-CA", issuer.file, "-CAkey", issuer._key] if issuer else []))

    def issue(self, server: Host, names: Sequence[str] = (), expires_in_seconds: int = 90 * DAY_SECONDS,
              begins_in_days: int = 0) -> Certificate:
        """Writes or replaces the server's certificate, for its name and address or else for these names.

        A negative time gives a certificate that has expired.
        """
        subjects = [("IP:" if name[0].isdigit() else "DNS:") + name for name in names or (server.name, server.address)]
        days = max(1, math.ceil(expires_in_seconds / DAY_SECONDS) - begins_in_days)
        shift_seconds = expires_in_seconds - days * DAY_SECONDS  # openssl takes only whole days from now.
        shifted = ("faketime", "-f", f"{shift_seconds:+d}") if shift_seconds else ()
        self._host.run(*shifted, *NEW_CERTIFICATE, "-days", str(days), "-subj", "/CN=" + server.name,
                       "-addext", "subjectAltName=" + ",".join(subjects), "-addext", "basicConstraints=CA:FALSE",
                       "-CA", self.file, "-CAkey", self._key, "-keyout", "issued.key", "-out", "issued.crt")
        certificate, key = self._host.read("issued.crt"), self._host.read("issued.key")
        return Certificate(server.write("server.crt", certificate), server.write("server.key", key, 0o600),
                           server.write("server.pem", certificate + key, 0o600), self.file)
