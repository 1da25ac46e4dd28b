"""Healthy backups in a bucket behind a distant link, with the default timeouts."""
import base64
import gzip
import http.client
import os
import time

from lab.s3_client import S3
from rig.certificates import Authority
from rig.distance import FAR
from rig.machines import Machine
from rig.proxies import add_haproxy
from rig.s3_lab import ACCESS_KEY, BACK_ENDS, BUILD_RINGS, PROXY, STORAGE_POLICY, add_swift
from rig.waiting import until
from scene import Scene, setup

SECRET = "secret-of-the-bucket"
DUMP_BYTES = 5 << 20  # That is more than the largest range that the exporter requests.


def add_s3(machine: Machine, authority: Authority) -> S3:
    """Starts Swift behind HAProxy, on the ports 80 and 443."""
    machine.use_cubic()
    ports = {kind: 6000 + number for number, kind in enumerate(BACK_ENDS)}
    machine.write("swift.conf", STORAGE_POLICY)
    machine.run("mkdir", "disk")
    machine.run("python3", "-c", BUILD_RINGS, *(f"{kind}={port}" for kind, port in ports.items()))
    for kind, port in ports.items():
        add_swift(machine, kind, port)
    for kind, port in ports.items():
        until(f"the {kind} server listens", lambda: machine.run("ss", "-Hltn", f"sport = {port}"), 120)
    add_swift(machine, "proxy", 8080, "catch_errors cache s3api tempauth slo", PROXY.format(cache_port=11211, secret=SECRET))
    add_haproxy(machine, f"""listen s3
  bind :80
  bind :443 ssl crt {authority.issue(machine).with_key}
  timeout connect 5s
  timeout client 60s
  timeout server 60s
  server swift 127.0.0.1:8080""")
    until("the S3 server listens", lambda: machine.run("ss", "-Hltn", "sport = 8080"), 120)
    client = S3(80, ACCESS_KEY, SECRET)
    client.host, client.connection = machine.address, http.client.HTTPConnection(machine.address, timeout=60)
    client.must("PUT", "/backups")
    return client


@setup(seconds=30, distance=FAR, is_steady=True, quiet="BackupNeedsAttention BackupPlaceUnreadable")
def distant_backups(scene: Scene) -> None:
    """A dump of 5 MiB is downloaded over TLS, and its copy is listed without."""
    server = scene.machine("s3")
    authority = Authority(scene.observer)
    client = add_s3(server, authority)
    rows = base64.encodebytes(os.urandom(DUMP_BYTES))
    table = b"COPY public.orders (note) FROM stdin;\n" + rows + b"\\.\n\n"
    dump = gzip.compress(b"--\n-- PostgreSQL database dump\n--\n" + table + b"--\n-- PostgreSQL database dump complete\n--\n\n", 1)
    name = f"shop_{int(time.time()) - 60}.sql.gz"
    places = []
    for scheme in ("https", "http"):
        client.must("PUT", f"/backups/{scheme}/{name}", body=dump)
        places.append({"name": scheme, "s3": {"url": f"{scheme}://{server.address}", "bucket": "backups", "prefix": scheme + "/",
                                              "access_key": ACCESS_KEY, "secret_key": SECRET}})
    places[0]["s3"]["tls"] = {"ca_file": authority.file}
    files = {"names": "*_%s.sql.gz", "settle": "1s"}
    scene.watch("backup-status", {"backups": [{"name": "shop", "schedule": {"every": "1d"}, "files": files, "places": places}]},
                healthy=False)
    until("the dump is valid", lambda: scene.exporter.scrape().get("backup_newest_file_state", state="valid"), 180, pause=1)
