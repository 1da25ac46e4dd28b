"""A minimal S3 client. It signs requests with Signature Version 4, and sends them over one persistent connection."""
import hashlib
import hmac
import http.client
import time
import urllib.parse


def quote(text: str, safe: str = "") -> str:
    return urllib.parse.quote(text, safe=safe + "-._~")


class S3:
    def __init__(self, port: int, access: str, secret: str, region: str = "us-east-1") -> None:
        self.host, self.access, self.secret, self.region = f"127.0.0.1:{port}", access, secret, region
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)

    def ask(self, method: str, path: str, query: dict[str, str] | None = None, body: bytes = b"") -> tuple[int, bytes]:
        """Returns the status and the body of the response."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        hashed = hashlib.sha256(body).hexdigest()
        headers = {"host": self.host, "x-amz-content-sha256": hashed, "x-amz-date": now}
        names = ";".join(headers)
        target, options = quote(path, "/"), "&".join(f"{quote(k)}={quote(v)}" for k, v in sorted((query or {}).items()))
        request = "\n".join([method, target, options, *(f"{k}:{v}" for k, v in headers.items()), "", names, hashed])
        scope = f"{now[:8]}/{self.region}/s3/aws4_request"
        text = "\n".join(["AWS4-HMAC-SHA256", now, scope, hashlib.sha256(request.encode()).hexdigest()])
        key = f"AWS4{self.secret}".encode()
        for part in scope.split("/"):
            key = hmac.digest(key, part.encode(), "sha256")
        signature = hmac.digest(key, text.encode(), "sha256").hex()
        headers["authorization"] = (f"AWS4-HMAC-SHA256 Credential={self.access}/{scope}, "
                                    f"SignedHeaders={names}, Signature={signature}")
        self.connection.request(method, target + (f"?{options}" if options else ""), body, headers)
        answer = self.connection.getresponse()
        return answer.status, answer.read()

    def must(self, method: str, path: str, query: dict[str, str] | None = None, body: bytes = b"") -> bytes:
        status, answer = self.ask(method, path, query, body)
        if status >= 300:
            raise SystemExit(f"{method} {path}: {status} {answer.decode(errors='replace')}")
        return answer
