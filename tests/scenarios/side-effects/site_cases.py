"""Operations on the servers that site-probe checks."""
import signal
from contextlib import suppress
from typing import Any

from rig.machines import Machine
from rig.name_servers import Zone
from rig.postgres import Postgres, members_entry, postgres_config
from rig.proxies import add_tcp_route, drain_tcp_route, reload_haproxy
from rig.redis import add_redis, ask
from rig.sites import RECORD, serves
from rig.waiting import happens, until
from trial import RENEWAL_SECONDS, Trial, case

BURST = 5
CONNECT_ERRORS = 5
KEPT_CONNECTION_SECONDS = 330  # With `keep_connection`, a check renews its connection every five minutes.


def add_nginx(machine: Machine) -> None:
    """The page is larger than a check reads. The rate limit is shared by all clients."""
    machine.write("index.html", "x" * 3_000_000)
    machine.write("nginx.conf", f"""daemon off; pid nginx.pid; user root; events {{}}
http {{
  access_log access.log; keepalive_timeout 300;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  limit_req_zone $server_port zone=all:1m rate=2r/s;
  server {{
    listen 80; root .;
    location = /index.html {{ limit_req zone=all burst={2 * BURST} nodelay; }}
    location = /health {{ return 200; }}
  }}
}}""")
    machine.add_service("nginx", ["nginx", "-p", machine.directory, "-e", "stderr", "-c", "nginx.conf"])
    until("nginx serves", lambda: serves(machine.address, "/health", 5), 60, pause=0.1)


def workers_of(machine: Machine) -> set[str]:
    return set(machine.run("pgrep", "--full", "^nginx: worker").split())


def first(trial: Trial, address: str) -> dict[str, Any]:
    return {"checks": [{"name": "web", "url": f"http://{address}/", "page": True}, {"name": "port", "tcp": f"{address}:80"}]}


def all_keys(trial: Trial, address: str) -> dict[str, Any]:
    zone = Zone(trial.network.machine("dns"))
    zone.point(RECORD, address)
    kept = {"name": "kept", "url": f"http://{address}/health", "keep_connection": True, "interval": "2s", "timeout": "2s"}
    return {"checks": [*first(trial, address)["checks"], kept], "public": {"url": f"http://{RECORD}/health"},
            "sites": [{"name": "home", "addresses": [address]}], "anchors": [{"name": "outside", "tcp": zone.machine.endpoint(53)}],
            "resolvers": [{"name": "zone", "address": zone.machine.address}]}


SETUPS = {"first": first, "all-keys": all_keys}


def watch(trial: Trial, config: dict[str, Any]) -> None:
    def passing() -> set[str]:
        return {labels["check"] for labels, value in trial.exporter.scrape().all("site_check_up") if value}

    trial.watch("site-probe", config)
    trial.confirm("each check passes", lambda: passing() >= {check["name"] for check in config["checks"]})


@case(SETUPS, quick=True)
def nginx(trial: Trial, setup) -> None:
    web = trial.network.machine("web")
    add_nginx(web)
    watch(trial, setup(trial, web.address))
    trial.compare("requests in the log", lambda: web.read("access.log").count("\n") > 1, unavoidable=True)
    trial.compare("a burst within the rate limit", lambda: [serves(web.address, "/", 10) for _ in range(BURST)])
    trial.compare("errors in the log", lambda: web.read("nginx.log"))
    workers = workers_of(web)
    web.send_signal("nginx", signal.SIGHUP)
    trial.compare("the old worker ends after a reload", lambda: happens(lambda: not workers & workers_of(web), RENEWAL_SECONDS))
    web.send_signal("nginx", signal.SIGQUIT)
    trial.compare("graceful stop", lambda: happens(lambda: not web.pid("nginx"), RENEWAL_SECONDS))


@case(SETUPS)
def haproxy(trial: Trial, setup) -> None:
    """In TCP mode, HAProxy cannot ask a client to close its connection."""
    web, proxy = trial.network.machine("web"), trial.network.machine("proxy")
    add_nginx(web)
    add_tcp_route(proxy, 80, web.endpoint(80))
    watch(trial, setup(trial, proxy.address))
    trial.compare("the old process ends after a reload", lambda: reload_haproxy(proxy, KEPT_CONNECTION_SECONDS))
    trial.confirm_healthy()
    trial.compare("a drained server loses its last session", lambda: drain_tcp_route(proxy, KEPT_CONNECTION_SECONDS))


@case(quick=True)
def database_ports(trial: Trial) -> None:
    machine = trial.network.machine("db", "postgres")
    add_redis(machine)
    server = Postgres(machine)
    checks = [{"name": f"{kind}-{greeting}", "tcp": machine.endpoint(port), "greeting": greeting, "interval": "2s", "timeout": "2s"}
              for kind, port in (("postgres", 5432), ("redis", 6379)) for greeting in ("none", kind)]
    lines = machine.read("postgres.log").count("\n"), machine.read("redis.log").count("\n")
    watch(trial, {"checks": checks})
    trial.compare("PostgreSQL's new log lines", lambda: machine.read("postgres.log").splitlines()[lines[0]:])
    trial.compare("Redis' new log lines", lambda: machine.read("redis.log").splitlines()[lines[1]:])
    trial.compare("Redis' errors", lambda: ask(machine, "INFO", "errorstats"))
    trial.compare("a login", lambda: server.sql("select 1"))
    machine.send_signal("postgres", signal.SIGTERM)
    trial.compare("smart shutdown", lambda: happens(lambda: not machine.pid("postgres"), 30))


def check_port(trial: Trial, endpoint: str) -> str:
    """Like the next function, it returns the label of the collector that connects."""
    watch(trial, {"checks": [{"name": "db", "tcp": endpoint, "interval": "1s", "timeout": "900ms"}]})
    return "site_check"


def use_as_postgres_anchor(trial: Trial, endpoint: str) -> str:
    server = Postgres(trial.network.machine("pg1", "postgres"))
    trial.watch("postgres-ha", postgres_config(members_entry(server), anchors=[endpoint]))
    return "anchor"


@case({"check": (check_port, False), "proxy": (check_port, True), "postgres-anchor": (use_as_postgres_anchor, False)}, quick=True)
def mariadb(trial: Trial, setup) -> None:
    """The application is on the exporter's host. The port is not the usual one, and the default limit of errors is 100."""
    def log_in() -> str:
        host, port = endpoint.split(":")
        return trial.host.run("mariadb", "--no-defaults", f"--host={host}", f"--port={port}", "--user=app", "--execute=select 1")

    def can_log_in() -> bool:
        with suppress(RuntimeError):
            return bool(log_in())
        return False

    def count_polls() -> int:
        page = trial.exporter.scrape()
        polls.update(at for _, at in page.all("sentinel_exporter_collector_last_success_timestamp_seconds", collector=collector))
        return len(polls)

    start_watching, has_proxy = setup
    machine = trial.network.machine("db", "postgres")
    options = ["--no-defaults", f"--datadir={machine.path('data')}", "--innodb-log-file-size=4M", "--innodb-buffer-pool-size=8M"]
    machine.run("mariadb-install-db", *options, "--skip-test-db")
    machine.add_service("mariadb", ["mariadbd", *options, "--socket=socket", "--port=4406", f"--max-connect-errors={CONNECT_ERRORS}",
                                    "--init-file=" + machine.write("init.sql", "create user app;\n")])
    endpoint = machine.endpoint(4406)
    if has_proxy:
        endpoint = add_tcp_route(trial.network.machine("proxy"), 5000, endpoint)
    until("the application can log in", can_log_in, 60)
    collector, polls = start_watching(trial, endpoint), set()
    trial.confirm("more polls than the limit", lambda: count_polls() > 2 * CONNECT_ERRORS)
    trial.compare("a login", log_in)
    trial.compare("log lines that fail2ban counts", lambda: machine.read("mariadb.log").count("Access denied"))
