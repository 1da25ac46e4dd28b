"""The lab of tests/lab/s3: OpenStack Swift with its S3 interface, on one disk."""
import getpass
import os
import socket

from lab.s3_client import S3

from .lab import Lab, Server, wait

ACCESS_KEY = "sentinel:admin"
BACK_ENDS = ("account", "container", "object")
STORAGE_POLICY = """[swift-hash]
swift_hash_path_suffix = lab
swift_hash_path_prefix = lab
[storage-policy:0]
name = lab
default = yes
"""
PROXY = """account_autocreate = true
[filter:catch_errors]
use = egg:swift#catch_errors
# It insists on a cache, but works if that is never there.
[filter:cache]
use = egg:swift#memcache
memcache_servers = 127.0.0.1:{cache_port}
[filter:s3api]
use = egg:swift#s3api
location = us-east-1
min_segment_size = 1
[filter:slo]
use = egg:swift#slo
[filter:tempauth]
use = egg:swift#tempauth
user_sentinel_admin = {secret} .admin
"""
# Each argument is KIND=PORT, and gets a ring that keeps all data on one device.
BUILD_RINGS = """import sys
from swift.common.ring import RingBuilder
for kind, port in (word.split("=") for word in sys.argv[1:]):
    builder = RingBuilder(4, 1, 1)
    builder.add_dev({"region": 1, "zone": 1, "ip": "127.0.0.1", "port": int(port), "device": "disk", "weight": 1})
    builder.rebalance()
    builder.get_ring().save(kind + ".ring.gz")"""
# Swift's own programs would read /etc/swift/swift.conf.
SERVE = """import sys
from swift.common import utils
utils.set_swift_dir(sys.argv[1])
from swift.common.wsgi import run_wsgi
sys.exit(run_wsgi(f"{sys.argv[1]}/{sys.argv[2]}.conf", f"{sys.argv[2]}-server"))"""


def add_swift(host: Server, kind: str, port: int, filters: str = "", more: str = "") -> None:
    host.write(kind + ".conf", f"""[DEFAULT]
bind_ip = 127.0.0.1
bind_port = {port}
workers = 0
swift_dir = {host.directory}
devices = {host.directory}
mount_check = false
user = {host.user if os.geteuid() == 0 else getpass.getuser()}
log_level = ERROR
[pipeline:main]
pipeline = {filters} {kind}-server
[app:{kind}-server]
use = egg:swift#{kind}
{more}""")
    host.add_service(kind, ["python3", "-c", SERVE, host.directory, kind])


class S3Lab(Lab):
    """It begins with the empty bucket "backups"."""

    def up(self) -> None:
        with self.creating():
            self.reserve("S3", "S3_CACHE", *("S3_" + kind.upper() for kind in BACK_ENDS))
            self.publish(S3_URL=f"http://127.0.0.1:{self.port('s3')}", S3_ACCESS_KEY=ACCESS_KEY, S3_SECRET_FILE=self.secret_file("s3"))
            host = self.server("s3")
            ports = {kind: self.port("s3_" + kind) for kind in BACK_ENDS}
            host.write("swift.conf", STORAGE_POLICY)
            host.run("mkdir", "disk")
            host.run("python3", "-c", BUILD_RINGS, *(f"{kind}={port}" for kind, port in ports.items()))
            for kind, port in ports.items():
                add_swift(host, kind, port)
            add_swift(host, "proxy", self.port("s3"), "catch_errors cache s3api tempauth slo",
                      PROXY.format(cache_port=self.port("s3_cache"), secret=self.secret("s3")))
            # After ten failed requests, the proxy would avoid a back end for a minute.
            for kind, port in ports.items():
                wait(f"the {kind} server listens", lambda: socket.create_connection(("127.0.0.1", port), 1)).close()
            wait("the S3 server creates a bucket", self._create_bucket)

    def _create_bucket(self) -> bool:
        status, _ = S3(self.port("s3"), ACCESS_KEY, self.secret("s3")).ask("PUT", "/backups")
        return status in (200, 409)  # 409 means that the bucket exists.
