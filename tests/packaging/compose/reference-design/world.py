"""The reference design: two hosts with Docker and a tunnel between them, and the Pi-holes, DNS and webhooks outside them."""
import itertools
import json
import pathlib
import shutil
import time
import urllib.parse
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass

import psycopg2

from docker_host import DockerHost
from neighbour import Neighbour
from rig import ROOT, receiver
from rig.compose_example import ADDRESSES, FOLDER, Example
from rig.distance import Distance
from rig.host import Host
from rig.name_servers import PUBLIC_NAME, PUBLIC_ZONE, add_dns_provider, add_dnsmasq, add_knot, resolve
from rig.piholes import Pihole
from rig.waiting import http, repeat, until

HERE = pathlib.Path(__file__).resolve().parent
LOGS = ROOT + "/build/reference-design"
PUBLIC_ADDRESSES = {"on-premise": "203.0.113.10", "cloud": "198.51.100.20"}
RESOLVER = "192.0.2.53"
BACKUPS = "/var/backups/sentinel/postgres"
# What the owner types into .env, beside the folder of the project.
VALUES = {"PAGE_URL": "http://10.77.0.1:9999/page", "TICKET_URL": "http://10.77.0.1:9999/ticket",
          "ADMITTED_ADDRESSES": "10.77.0.1",
          "POSTGRES_DATABASE": "postgres", "POSTGRES_EXPORTER_PASSWORD": "'exporter $ecret #1'", "REDIS_PASSWORD": "redis-secret",
          "PIHOLE_1": "10.1.0.10", "PIHOLE_2": "10.1.0.11", "PIHOLE_3": "10.1.0.12", "PIHOLE_PASSWORD": "pihole-secret",
          "HAPROXY_STATS_PORT": "7000", "S3_PREFIX": "postgres/", "S3_ACCESS_KEY": "owner", "S3_SECRET_KEY": "bucket-secret", "PUBLIC_URL": "http://" + PUBLIC_NAME}
# At each end of an outage, the exporter may be one poll of 5 s and one timeout away from the user.
SECONDS_OF_DOUBT = 15
TUNNEL_PORT = 51820
TUNNEL_PACKETS = f"ipproto udp dport {TUNNEL_PORT}"
TUNNEL = """
[Interface]
Address = {own.address}/24
ListenPort = {port}
PrivateKey = {own.private_key}
[Peer]
PublicKey = {other.public_key}
Endpoint = {other.machine.address}:{port}
AllowedIPs = {other.address}/32
"""


def replace_in(path, old, new):
    path.write_text(path.read_text().replace(old, new))


def log(event):
    print(f"  {time.strftime('%X')} == {event}")
    return time.time()


@dataclass
class Message:
    """One request of an Alertmanager to a webhook. Each alert has its labels, its annotations and its status."""
    at: float
    receiver: str
    sender: str
    alerts: list[dict[str, str]]
    were_users_moved: bool  # Whether DNS led to the cloud at that time.
    only_reports_an_end: bool = False  # One alert of an open page has ended. Alertmanager then lists the others again.

    @property
    def firing(self):
        return [alert for alert in self.alerts if alert["status"] == "firing"]

    def __str__(self):
        site = next(name for name, address in ADDRESSES.items() if address == self.sender)
        lines = [f"{alert['status']} {alert.get('priority', '')} {alert['alertname']}: {alert['summary']}" for alert in self.alerts]
        return f"  {time.strftime('%X', time.localtime(self.at))} {self.receiver} from {site}, " + "\n           and ".join(lines)


class Site:
    """A host with the owner's project and the example. `address` is its end of the tunnel, which the test also reaches directly."""
    patroni_file = "/project/patroni.yml"
    values = VALUES
    names = list(ADDRESSES)
    own_ports = {5432, 5433, 5441, 5442}  # The project publishes these itself.

    def __init__(self, network, name, host_root):
        self.name, self.address = name, ADDRESSES[name]
        self.url = f"http://{self.address}:10060"
        self.machine = network.machine(name, address=PUBLIC_ADDRESSES[name], is_near=name != "cloud")
        # The switch would otherwise carry the packets between the hosts while the tunnel is down.
        self.machine.at_boot.append(lambda: self.machine.run("ip", "route", "add", "blackhole", "10.0.0.0/24", "metric", "1000"))
        # A namespace inherits this setting. Docker blocks routed packets only if it is the one that turns forwarding on.
        self.machine.at_boot.append(lambda: self.machine.run("sysctl", "net.ipv4.ip_forward=0"))
        for step in self.machine.at_boot:
            step()
        self.host = DockerHost(self.machine, host_root, RESOLVER)
        self.home = self.host.home
        self.private_key = self.host.run("wg", "genkey")
        self.public_key = self.host.run("wg", "pubkey", stdin=self.private_key)
        if name == "cloud":
            self.host.run("sh", "-c", "mkdir -p ~/.docker && ln -s /opt/cli-plugins ~/.docker/")
        self.copy_project()
        self.example = Example(self.home / "clone", name, self.example_source(), PROJECT_DIRECTORY=str(self.home / "project"), **self.values)

    def example_source(self):
        return FOLDER

    def copy_project(self):
        project = shutil.copytree(HERE / "project", self.home / "project")
        if self.name == "cloud":
            replace_in(project / "patroni.yml", "# In the cloud: ", "")
            replace_in(project / "prometheus/prometheus.yml", "on-premise", self.name)
        (project / "prometheus/prometheus.yml").rename(project / f"prometheus/prometheus-{self.name}.yml")
        (project / "grafana/datasources").mkdir(parents=True)
        self.use_subnet("172.18.0.0/16")

    def use_subnet(self, subnet):
        (self.home / "project/.env").write_text(
            f"COMPOSE_PROFILES={self.name}\nADDRESS={self.address}\nPUBLIC_ADDRESS={PUBLIC_ADDRESSES[self.name]}\nSUBNET={subnet}\n")

    def project(self, *words):
        """Runs Compose on the owner's project."""
        return self.host.run("docker", "compose", *words, folder="project")

    def members(self):
        return self.project("exec", "postgres-primary", "patronictl", "-c", self.patroni_file, "list")

    def stop_project(self):
        """Runs `down` while the suite keeps running. Some versions of Compose fail because the network is still in use."""
        with suppress(RuntimeError):
            self.project("down")
        assert not self.project("ps", "--quiet")

    def suite(self, *words):
        """Runs Compose on the example."""
        return self.host.run("docker", "compose", *words, folder=self.example.folder)

    def type(self, commands):
        """Runs commands of the manual in the example's folder, and returns all that they print."""
        script = "exec 2>&1\n" + commands.replace("/opt/sentinel", str(self.home / "project"))
        return self.host.run("bash", "-e", "-o", "pipefail", "-c", script, folder=self.example.folder)

    def sql(self, statement, port=5432):
        with closing(psycopg2.connect(host=self.address, port=port, user="postgres", password="owner-secret", connect_timeout=5,
                                      tcp_user_timeout=5000)) as connection:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(statement)
            return cursor.fetchall() if cursor.description else True

    def query(self, expression):
        """Returns the labels of each series, with its value under "value"."""
        response = json.loads(http(f"{self.url}/api/v1/query?" + urllib.parse.urlencode({"query": expression}), seconds=30))
        return [one["metric"] | {"value": float(one["value"][1])} for one in response["data"]["result"]]

    def firing(self):
        return {one["alertname"] for one in self.query('ALERTS{alertstate="firing",priority=~"P0|P1|P2"}')}

    def close(self):
        """Keeps the containers' logs, and switches the host off."""
        for name, compose in (("project", self.project), ("suite", self.suite)):
            with suppress(RuntimeError):
                self.machine.write(name + ".log", compose("logs", "--no-color"))
        self.host.close()


class World:
    def __init__(self, network, host_root, kind_of_site):
        self.network = network
        self.messages = []
        self.notifications = []  # The firing alerts of the present phase.
        self.open_pages = {}
        receiver.serve(self._receive, network.observer.address, 9999)
        self.provider = network.machine("provider", address="198.51.100.53")
        self.public = [Host(name, address, f"{network.directory}/{name}") for name, address in PUBLIC_ADDRESSES.items()]
        add_knot(self.provider, self.public[0], ttl_seconds=60)
        add_dnsmasq(network.machine("resolver", address=RESOLVER), ["server=" + self.provider.address])
        self.piholes = [Pihole(network.machine(f"pihole{number}", address=VALUES[f"PIHOLE_{number}"]),
                               password=VALUES["PIHOLE_PASSWORD"], upstream_server=RESOLVER + "#53") for number in (1, 2, 3)]
        network.add_link(Distance())
        self.sites = [kind_of_site(network, name, host_root) for name in kind_of_site.names]
        self.on_premise, self.cloud = [*self.sites, None][:2]
        self.neighbour = Neighbour(network, self.on_premise)

    def _receive(self, path, body):
        content = json.loads(body)
        origin = {"receiver": path[1:], "sender": urllib.parse.urlsplit(content["externalURL"]).hostname}
        alerts = [alert["labels"] | alert["annotations"] | origin | {key: alert[key] for key in ("status", "fingerprint")}
                  for alert in content["alerts"]]
        is_end = all(alert["fingerprint"] in self.open_pages for alert in alerts) and any(alert["status"] == "resolved" for alert in alerts)
        message = Message(at=time.time(), **origin, alerts=alerts, were_users_moved=bool(self.cloud) and self.sends_users_to(self.cloud),
                          only_reports_an_end=is_end)
        print(f"{message}\n", end="")  # One write, because two messages may arrive at once.
        self.messages.append(message)
        self.notifications += [] if is_end else message.firing
        for alert in alerts:
            if alert["status"] == "firing" and message.receiver == "page":
                self.open_pages[alert["fingerprint"]] = alert
            else:
                self.open_pages.pop(alert["fingerprint"], None)
        return 200, ""

    def sends_users_to(self, site):
        """Whether the provider's record or the resolver's cache has this site's address."""
        for server in (self.provider.address, RESOLVER):
            with suppress(OSError):
                if resolve(server, PUBLIC_NAME) == PUBLIC_ADDRESSES[site.name]:
                    return True
        return False

    def set_record(self, address):
        """Changes the public name as the owner would. The provider leaves that alone until the health of a site changes."""
        record = (PUBLIC_ZONE, PUBLIC_NAME + ".")
        for words in (("zone-begin", PUBLIC_ZONE), ("zone-unset", *record, "A"), ("zone-set", *record, "60", "A", address),
                      ("zone-commit", PUBLIC_ZONE)):
            self.provider.run("knotc", "-s", self.provider.path("knot.sock"), *words)

    def connect_hosts(self):
        for own, other in itertools.permutations(self.sites, 2):
            own.host.write("/etc/wireguard/wg0.conf", TUNNEL.format(own=own, other=other, port=TUNNEL_PORT))
            own.host.run("systemctl", "enable", "--now", "wg-quick@wg0")

    @contextmanager
    def tunnel_cut(self, senders):
        """Drops the tunnel's packets from these sites, while its devices stay up."""
        for site in senders:
            site.machine.drop(TUNNEL_PACKETS)
        try:
            yield
        finally:
            for site in senders:
                site.machine.stop_dropping(TUNNEL_PACKETS)

    def start_projects(self):
        """Starts the system as it is before the suite arrives."""
        self.on_premise.project("up", "-d", "--no-deps", "etcd", "postgres-primary")
        until("it leads", lambda: "Leader" in self.on_premise.members(), 300, pause=2)
        self.on_premise.project("up", "-d", "--no-recreate")
        until("PostgreSQL accepts writes", lambda: self.on_premise.sql("create table beats (at timestamptz)"), 300, pause=2)
        for count, site in enumerate(self.sites, 1):
            site.project("up", "-d", "--no-recreate")
            # A base backup would wait minutes for a spread checkpoint.
            until("its standby streams", lambda: self.on_premise.sql("checkpoint") and self.standbys_stream(count), 300, pause=3)
        repeat(lambda: self.on_premise.sql("insert into beats values (now())"), pause=2, seconds=4 * 3600)
        for hours_ago in (162, 0):
            self.back_up(hours_ago=hours_ago, wrapper=())
        add_dns_provider(self.provider, self.provider, self.public, interval_seconds=30, ttl_seconds=60)

    def standbys_stream(self, count=None):
        """The cloud's standby may stream from either member."""
        senders = "select count(*) from pg_stat_replication where state = 'streaming'"
        return sum(int(self.on_premise.project("exec", member, "psql", "-Atc", senders))
                   for member in ("postgres-primary", "postgres-replica")) == (count or len(self.sites))

    def back_up(self, database="postgres", hours_ago=0, wrapper=("sentinel-backup-run", "postgres", "--")):
        """Runs the owner's backup script and the cloud's sync, and returns the path of the dump."""
        name = time.strftime("sentinel_backup_%Y%m%d_%H%M%S.sql.gz", time.localtime(time.time() - hours_ago * 3600))
        script = f"""set -e; umask 077
            docker compose -p sentinel exec -T postgres-primary pg_dump --clean --if-exists {database} | gzip >{BACKUPS}/{name}
            touch --date='{hours_ago} hours ago' {BACKUPS}/{name}
            docker compose -p sentinel exec -T minio rclone rcat :s3:backups/postgres/{name} <{BACKUPS}/{name}
            cp -p {BACKUPS}/{name} ."""
        self.on_premise.host.run(*wrapper, "bash", "-o", "pipefail", "-c", script)
        if self.cloud:
            shutil.copy2(self.on_premise.home / name, self.cloud.home)
            self.cloud.host.run("cp", "-p", name, BACKUPS)
        return f"{BACKUPS}/{name}"
