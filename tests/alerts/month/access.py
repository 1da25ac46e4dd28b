"""Checks sentinelctl's messages and exit statuses for bad options, for a real Prometheus that requires TLS and a password, and
for servers with unexpected responses."""
import contextlib
import json
import os
import pathlib
import socket
import subprocess
import sys
from typing import Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))

from rig import receiver  # noqa: E402
from rig.certificates import NEW_CERTIFICATE  # noqa: E402
from rig.host import loopback  # noqa: E402
from rig.prometheus import Prometheus  # noqa: E402
from rig.waiting import execute  # noqa: E402

LOGIN = "ann", "a:b#c"
HASH = "$2b$04$abcdefghijklmnopqrstuuJcIxS.4XjnXDuETs0w7EOHVv91/gGfm"  # The bcrypt hash of that password.
EMPTY = "no data from any exporter"  # The message once access was granted.


def certificate(folder: pathlib.Path, name: str) -> pathlib.Path:
    """Creates a self-signed certificate, which is also its own CA."""
    path = folder / f"{name}.pem"
    execute([*NEW_CERTIFICATE, "-days", "2", "-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1",
             "-keyout", f"{folder}/{name}.key", "-out", str(path)])
    return path


class GuardedPrometheus(Prometheus):
    """An empty Prometheus that requires TLS and a password."""

    def __init__(self, folder: pathlib.Path) -> None:
        certificate(folder, "own")
        (folder / "web.yml").write_text(
            f"tls_server_config: {{cert_file: own.pem, key_file: own.key}}\nbasic_auth_users: {{{LOGIN[0]}: '{HASH}'}}\n", encoding="utf-8")
        super().__init__(loopback(folder), {}, ["--web.config.file=web.yml"])

    def get(self, path: str = "/metrics", seconds: float = 5) -> str:
        return execute(["curl", "-fsSk", "--noproxy", "*", "-m", str(seconds), "-u", ":".join(LOGIN), f"https://{self.address}{path}"])


@contextlib.contextmanager
def answering(code: int, body: str) -> Iterator[str]:
    """Starts a server that gives the same response to every request. Yields its URL."""
    server = receiver.serve(lambda *_: (code, body))
    try:
        yield f"http://127.0.0.1:{server.server_address[1]}"
    finally:
        server.shutdown()


def said(program: pathlib.Path, words: list[str], **environment: str) -> tuple[int, str]:
    clean = {name: value for name, value in os.environ.items() if name not in ("SENTINELCTL_LOGIN", "SENTINELCTL_TOKEN", "NETRC")}
    run = subprocess.run([program, *words], env=clean | environment, capture_output=True, text=True, timeout=100)
    return run.returncode, run.stdout + run.stderr


def login_faults(program: pathlib.Path, folder: pathlib.Path) -> Iterator[str]:
    other = certificate(folder, "other")
    for name, text in {"login": ":".join(LOGIN), "wrong": f"{LOGIN[0]}:b", "bare": LOGIN[0]}.items():
        (folder / name).touch(0o600)
        (folder / name).write_text(text + "\n", encoding="utf-8")
    home = folder / "home"
    home.mkdir()
    (home / ".netrc").touch(0o600)
    (home / ".netrc").write_text(
        f"machine other.test login x password y\nmachine 127.0.0.1\n  login {LOGIN[0]}\n  password {LOGIN[1]}\n", encoding="utf-8")
    with contextlib.closing(GuardedPrometheus(folder)) as guarded:
        port = guarded.port
        url, ca, login = f"https://127.0.0.1:{port}", ["--ca-file", f"{folder}/own.pem"], ["--login", f"{folder}/login"]
        for words, environment, sentence in (
                ([url, *ca, *login], {}, EMPTY),
                ([url, *ca], {"SENTINELCTL_LOGIN": ":".join(LOGIN)}, EMPTY),
                ([url, *ca], {"HOME": str(home)}, EMPTY),
                ([url, *ca, "--login", f"{folder}/wrong"], {"HOME": str(home)}, "rejects the user or password"),
                ([url, *ca, "--login", f"{folder}/bare"], {}, 'is not "user:password"'),
                ([url, *ca, "--login", f"{folder}/none"], {}, "No such file"),
                ([url, *ca], {"HOME": "/nowhere"}, "requires credentials"),
                ([url, *login], {}, "name its CA with --ca-file"),
                ([url, "--ca-file", str(other), *login], {}, "name its CA with --ca-file"),
                ([url, "--ca-file", f"{folder}/none.pem", *login], {}, "none.pem"),
                ([f"https://localhost:{port}", *ca, *login], {}, "no alternative certificate subject name"),
                ([f"http://127.0.0.1:{port}", *login], {}, "HTTP status 400")):
            for verb in ("incident", "month"):
                status, text = said(program, [verb, "--prometheus", *words], **environment)
                if status != 2 or sentence not in text or LOGIN[1] in text:
                    yield f"{verb} {' '.join(words)}: not '{sentence}', but {status}: {text}"


def answer_faults(program: pathlib.Path) -> Iterator[str]:
    up = {"metric": {"service": "postgres", "scope": "orders"}, "value": [1, "1"], "values": [[1, "1"]]}
    whole = {"status": "success", "data": {"resultType": "vector", "result": [up]}}
    error = {"status": "error", "errorType": "execution", "error": "too many samples"}
    for code, body, verb, status, sentence in (
            (200, "<html><body>Sign in</body></html>", "incident", 2, "not a Prometheus API"),
            (200, "<html><body>Sign in</body></html>", "month", 2, "not a Prometheus API"),
            (422, json.dumps(error), "incident", 2, "HTTP status 422: too many samples"),
            (200, json.dumps(whole | {"infos": ["PromQL info: x"], "warnings": ["PromQL warning: x"]}), "month", 0, "PostgreSQL orders"),
            (200, json.dumps(whole | {"warnings": ["store 10.0.0.9 is silent"]}), "month", 0,
             "Data may be missing. Prometheus reports: store 10.0.0.9 is silent"),
            (200, json.dumps(whole | {"isPartial": True}), "month", 0, "Data may be missing"),
            (200, json.dumps(whole | {"isPartial": True}), "month --csv", 2, "is partial"),
            (200, json.dumps(whole | {"isPartial": True}), "whatif", 2, "is partial")):
        with answering(code, body) as url:
            got, text = said(program, [*verb.split(), "--prometheus", url])
            if got != status or sentence not in text or ("Data may" in text) != ("Data may" in sentence):
                yield f"{verb} of a server that answers {body[:80]}: not '{sentence}', but {got}: {text}"


def question_faults(program: pathlib.Path) -> Iterator[str]:
    for words, sentence in (
            (["month", "--from", "2026-02-01", "--to", "2026-01-01"], "--from must be before --to"),
            (["month", "--from", "2999-01-01"], "--from is in the future"),
            (["month", "--to", "2999-01-01"], "--to is in the future"),
            (["month", "--from", "2026"], "--from needs a time such as"),
            (["month", "--from", "2026-13-01"], "--from needs a time such as"),
            (["month", "--from", "2025-04-31"], "--from needs a time such as"),
            (["month", "--target", "nan"], "--target needs a percentage"),
            (["month", "--select", "a b=c"], "--select needs LABEL=VALUE"),
            (["month", "--header", "authorization: Bearer x"], "--header takes no credentials"),
            (["whatif", "a", "--wait", "soon"], "--wait: not a duration"),
            (["whatif", "--wait", "1s"], "--wait needs a NAME"),
            (["whatif", "--explain"], "--explain needs --exporter"),
            (["month", "--last"], "--last does not apply to month"),
            (["incident", "--at", "2999-01-01 03:06"], "--at is in the future"),
            (["incident", "--at", "yesterday"], "--at needs a time such as"),
            (["incident", "--last", "--at", "2026-01-01"], "--last and --at exclude each other"),
            (["incident"], "refused")):
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            status, text = said(program, [*words, "--prometheus", f"http://127.0.0.1:{closed.getsockname()[1]}"])
        if status != 2 or sentence.lower() not in text.lower():
            yield f"{' '.join(words)}: not '{sentence}', but {status}: {text}"


def faults(program: pathlib.Path, folder: pathlib.Path) -> list[str]:
    folder.mkdir()
    return [*login_faults(program, folder), *answer_faults(program), *question_faults(program)]
