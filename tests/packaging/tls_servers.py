"""One server for each exporter, reached by a DNS name and over TLS with a certificate from a private CA.

The ports are fixed, so the caller must have a network namespace of its own.
"""
import contextlib
import pathlib
import socket
import subprocess

from rig.certificates import Authority
from rig.host import Host
from rig.name_servers import add_dnsmasq
from rig.pihole_lab import PiholeLab
from rig.postgres import Postgres, tls_settings
from rig.proxies import add_haproxy
from rig.redis import RedisDeployment, Settings
from rig.s3_lab import S3Lab
from rig.waiting import wait_for

NAME = "server.test"
NAME_SERVER = "127.0.0.53"
DUMP = "--\n-- PostgreSQL database dump\n--\n\nSELECT 1;\n\n--\n-- PostgreSQL database dump complete\n--\n\n"


def run(*command, **options):
    return subprocess.run(command, check=True, capture_output=True, text=True, timeout=300, **options).stdout


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class TlsServers(contextlib.ExitStack):
    def start(self):
        self.pihole = self.enter_context(PiholeLab.temporary("--count", "1"))
        self.s3 = self.enter_context(S3Lab.temporary())
        self.host = Host(NAME, "127.0.0.1", self.pihole.files + "/tls", "postgres")
        front = Host("front", NAME_SERVER, self.pihole.files + "/front")
        for host in (front, self.host):
            self.callback(host.shut_down)
        add_dnsmasq(front, ["bind-interfaces", f"listen-address={NAME_SERVER}", "local=/test/", f"host-record={NAME},127.0.0.1"])
        wait_for(30, f"{NAME} resolves", lambda: subprocess.run(["getent", "hosts", NAME], capture_output=True).stdout)
        authority = Authority(front)
        self.ca = authority.file
        RedisDeployment([self.host], [self.host], Settings(quorum=1, hostnames=True, password=False, authority=authority))
        certificate = authority.issue(self.host, [NAME])
        Postgres(self.host, tls_settings(certificate), hba=["host all all all scram-sha-256"])
        self.start_haproxy(front, certificate)  # Port 443 needs root.
        self.s3.do("s3-put", "file", "backups", "orders.sql", self.host.write("orders.sql", DUMP))
        for port in (5432, 6379, 26379, 443, 8443, 9000):
            wait_for(60, f"port {port} is open", lambda: listens(port))

    def start_haproxy(self, host, certificate):
        actions = {443: "http-request return status 200", 9000: f"server s3 127.0.0.1:{self.s3['S3_PORT']}",
                   8443: f"server pihole 127.0.0.1:{self.pihole.of('pihole1', 'HTTP_PORT')}"}
        listeners = "".join(f"listen port{port}\n bind :{port} ssl crt {certificate.with_key}\n {action}\n"
                            for port, action in actions.items())
        add_haproxy(host, "defaults\n mode http\n timeout connect 5s\n timeout client 1m\n timeout server 1m\n" + listeners)

    def checks(self):
        """For each exporter: its configuration, and a series that is 1 once it has reached its server."""
        pihole_password = pathlib.Path(self.pihole.of("pihole1", "PASSWORD_FILE")).read_text().strip()
        s3_secret = pathlib.Path(self.s3["S3_SECRET_FILE"]).read_text().strip()
        return {
            "postgres-ha": (
                "defaults: {user: postgres, password: secret, sslmode: verify-full, sslrootcert: system, query_timeout: 5s}\n"
                f"clusters: [{{name: main, members: [{{name: pg1, host: {NAME}}}]}}]",
                "ha_service_up", {"service": "postgres"}),
            "redis-sentinel": (
                f"deployments: [{{name: redis, sentinels: ['rediss://{NAME}:26379'], redis_tls: {{verify: full}}, query_timeout: 5s}}]",
                "ha_service_up", {"service": "redis"}),
            "pihole": (
                f"piholes: [{{name: pihole1, dns: '127.0.0.1:{self.pihole.of('pihole1', 'DNS_PORT')}',"
                f" api: {{url: 'https://{NAME}:8443', password: '{pihole_password}'}}}}]",
                "pihole_api_up", {}),
            "backup-status": (
                "backups: [{name: orders, schedule: {cron: '0 */6 * * *'}, time_zone: Europe/Warsaw, places: [{name: bucket, s3:"
                f" {{url: 'https://{NAME}:9000', bucket: backups, addressing: path, access_key: '{self.s3['S3_ACCESS_KEY']}',"
                f" secret_key: '{s3_secret}'}}}}]}}]",
                "backup_place_files", {"place": "bucket"}),
            "site-probe": (
                f"public: {{url: 'https://{NAME}/'}}\nsites: [{{name: here, addresses: [127.0.0.1]}}]\nnetwork: {{allow: [127.0.0.0/8]}}",
                "ha_service_up", {"service": "site"}),
        }
