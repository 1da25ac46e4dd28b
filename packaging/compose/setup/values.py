"""Finds the wrong values of .env that are wrong on any host."""
import difflib
import ipaddress
import re

from env import EXAMPLE, SITE_ADDRESSES, SWITCHES, Env, Mistakes
from syntax import misread_lines

_BYTE = r"(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)"
ADDRESS = rf"{_BYTE}(\.{_BYTE}){{3}}"
HOST = rf"({ADDRESS}|(?!\d+\.\d+\.\w+\.\w+($|[:/]))[\w.-]*[A-Za-z][\w.-]*)"  # 192.168.1.1O is a typing error, and no name.
PORT = r"([1-9]\d{0,3}|[1-5]\d{4}|6[0-4]\d{3}|65[0-4]\d\d|655[0-2]\d|6553[0-5])"
SERVER = rf"https?://({HOST}|\[[0-9a-fA-F:]+\])(:{PORT})?"
URL = r"""https?://[^\s/"\\][^\s"\\]*"""
SOURCE = rf"{ADDRESS}(/([12]?\d|3[0-2]))?"
PIHOLES = ("PIHOLE_1", "PIHOLE_2", "PIHOLE_3")

# The variables that have a form, its pattern, and its description.
FORMS = [
    (["SITE"], "on-premise|cloud", "on-premise or cloud"),
    (["ON_PREMISE_ADDRESS", "CLOUD_ADDRESS", "ON_PREMISE_LAN_ADDRESS"], rf"(?!0\.|127\.){ADDRESS}",
     "an IPv4 address at which other machines reach that host, such as 10.0.0.1, without a prefix length or a port"),
    (["ON_PREMISE_PUBLIC_ADDRESS", "CLOUD_PUBLIC_ADDRESS"], rf"{ADDRESS}|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]*",
     "one address, such as 203.0.113.10"),
    (["ADMITTED_ADDRESSES"], rf"{SOURCE}(, *{SOURCE})*", "IPv4 addresses or networks with commas, such as 192.168.1.20,192.168.2.0/24"),
    (["PUBLIC_RESOLVER"], HOST, "an address without a port, such as 192.0.2.53"),
    ([*PIHOLES, "NAME_SERVER"], rf"{HOST}(:{PORT})?", "an address, with or without a port, such as 192.168.1.10:8080"),
    (["PROJECT_DIRECTORY", "BACKUP_DIRECTORY", "PROMETHEUS_DIRECTORY"], "/[^:]*", "a path that begins with / and has no colon"),
    (["PROMETHEUS_FILE"], "[^/]+", "the name of a file in PROMETHEUS_DIRECTORY, without a folder"),
    (["PAGE_URL", "TICKET_URL"], URL, "the URL of a webhook"),
    (["GRAFANA_URL", "PROMETHEUS_URL"], URL, "a URL that begins with http:// or https://"),
    (["PUBLIC_URL"], SERVER + "/?", "a URL without a path, such as https://shop.example.org"),
    (["S3_URL"], SERVER + "/?", "a URL without the bucket, such as http://minio:9000"),
    (["S3_BUCKET"], r"[\w.-]+", "only the bucket's name; a folder within it belongs in S3_PREFIX"),
    (["S3_PREFIX"], "[^/].*/|[^/]/", "a folder that ends with a slash and does not begin with one, such as postgres/"),
    (["S3_REGION"], r"[\w-]+", "a region such as eu-central-1"),
    (["S3_SITE"], "on-premise|cloud|s3", "on-premise, cloud or s3"),
    (["REDIS_PERSISTENCE"], "(?i:any|aof|rdb|none)", "any, aof, rdb, or none for a cache"),
    (["NETWORK", "REDIS_SENTINEL"], r"[\w.-]+", "one name, without a port"),
    (["BACKUP_USER"], r"\d{1,9}", "the number of a user, as `ls -ln` shows it"),
    (["HAPROXY_STATS_PORT"], PORT, "the number of a port"),
    (["HAPROXY_STATS_PATH"], r"/[^\s;]*", "a path that begins with /, without ;csv"),
]

# A value of the first variable requires the others.
NEEDS = {
    "PATRONI_SCOPE": ["POSTGRES_EXPORTER_PASSWORD"],
    "POSTGRES_EXPORTER_PASSWORD": ["PATRONI_SCOPE"],
    "HAPROXY_STATS_PATH": ["HAPROXY_STATS_PORT"],
    "HAPROXY_STATS_USER": ["HAPROXY_STATS_PORT", "HAPROXY_STATS_PASSWORD"],
    "HAPROXY_STATS_PASSWORD": ["HAPROXY_STATS_USER"],
    "REDIS_PASSWORD": ["REDIS_SENTINEL"],
    "PIHOLE_2": ["PIHOLE_1"],
    "PIHOLE_3": ["PIHOLE_1"],
    "PIHOLE_PASSWORD": ["PIHOLE_1"],
    "S3_URL": ["S3_BUCKET"],
    "S3_REGION": ["S3_BUCKET"],
    "S3_ACCESS_KEY": ["S3_BUCKET", "S3_SECRET_KEY"],
    "S3_SECRET_KEY": ["S3_ACCESS_KEY"],
    "S3_BUCKET": ["BACKUP_DIRECTORY"],
    "PUBLIC_URL": ["ON_PREMISE_PUBLIC_ADDRESS", "PUBLIC_RESOLVER"],
    "ON_PREMISE_PUBLIC_ADDRESS": ["PUBLIC_URL"],
    "CLOUD_PUBLIC_ADDRESS": ["CLOUD_ADDRESS"],
}
# No two of these may be equal, except for those of one host.
HOST_ADDRESSES = {"on-premise": ["ON_PREMISE_ADDRESS", "ON_PREMISE_LAN_ADDRESS", "ON_PREMISE_PUBLIC_ADDRESS"],
                  "cloud": ["CLOUD_ADDRESS", "CLOUD_PUBLIC_ADDRESS"]}


def _required_values(env: Env) -> Mistakes:
    own_address = SITE_ADDRESSES.get(env["SITE"], "ON_PREMISE_ADDRESS")
    for name in dict.fromkeys(["SITE", "ON_PREMISE_ADDRESS", own_address, "NETWORK", "PAGE_URL", "TICKET_URL"]):
        if not env[name]:
            yield name, "needs a value"
    if env["SITE"] in SITE_ADDRESSES and env["LISTEN_ADDRESS"] != env[own_address]:
        yield "LISTEN_ADDRESS", f"differs from {own_address}; delete this line, because SITE chooses the address"


def _wrong_forms(env: Env) -> Mistakes:
    for names, pattern, description in FORMS:
        yield from ((name, f"must be {description}") for name in names if env[name] and not re.fullmatch(pattern, env[name], re.ASCII))


def _missing_values(env: Env) -> Mistakes:
    for name, others in NEEDS.items():
        for other in others:
            if env[name] and not env[other]:
                yield (other, f"needs a value, because {name} has one") if env.has_line(other) else (name, f"needs {other}")
    if env["PUBLIC_URL"] and env["CLOUD_ADDRESS"] and not env["CLOUD_PUBLIC_ADDRESS"]:
        yield "CLOUD_PUBLIC_ADDRESS", "needs a value, because PUBLIC_URL and CLOUD_ADDRESS have one"
    if env["S3_BUCKET"] and not env["S3_URL"] and not env["S3_REGION"]:
        yield "S3_BUCKET", "needs S3_URL, or S3_REGION for a bucket at AWS"
    if env["S3_SITE"] == "cloud" and not env["CLOUD_ADDRESS"]:
        yield "S3_SITE", "needs CLOUD_ADDRESS"
    if env.has_line("PROMETHEUS_FILE") and not env["PROMETHEUS_DIRECTORY"]:
        yield "PROMETHEUS_FILE", "needs PROMETHEUS_DIRECTORY"
    if not any(env[switch] for switch in SWITCHES.values()):
        yield " or ".join(SWITCHES.values()), "there is nothing to monitor"


def host_of(server: str) -> str:
    """The host of a URL, or of HOST:PORT."""
    return re.sub(r"^\w+://|(:\d+)?/?$", "", server).lower()


def _is_on_premise(host: str, env: Env) -> bool:
    """A name without a dot is that of a container."""
    if any(host == env[name] for name in HOST_ADDRESSES["cloud"]):
        return False
    if re.fullmatch(ADDRESS, host):
        return ipaddress.ip_address(host).is_private or host == env["ON_PREMISE_PUBLIC_ADDRESS"]
    return "." not in host


def _contradictions(env: Env) -> Mistakes:
    for name in HOST_ADDRESSES["cloud"]:
        yield from ((name, f"is the same as {other}") for other in HOST_ADDRESSES["on-premise"] if env[name] and env[name] == env[other])
    for index, name in enumerate(PIHOLES):
        yield from ((name, f"has the same host as {other}") for other in PIHOLES[:index]
                    if env[name] and host_of(env[name]) == host_of(env[other]))
    for name in (*PIHOLES, "S3_URL"):
        if re.fullmatch(r"localhost|127\..*", host_of(env[name])):
            yield name, "would be the exporter's own container; give the address of the host"
    if env["S3_URL"] and not env["S3_SITE"] and not _is_on_premise(host_of(env["S3_URL"]), env):
        yield "S3_URL", "needs S3_SITE, which says where the bucket is: on-premise, cloud, or s3 for a provider"


def _known_names(env: Env) -> set[str]:
    """The user may add variables for the files in config/."""
    files = [EXAMPLE / "services.yml", *EXAMPLE.glob("config/*.yml"), *EXAMPLE.glob("*.override.y*ml")]
    texts = [*(path.read_text(errors="replace") for path in files), *(line.text for line in env.lines)]
    return {*re.findall(r"\$\{?\??(\w+)", "\n".join(texts)), *(name for names, _, _ in FORMS for name in names)}


def unread_names(env: Env) -> list[str]:
    known = _known_names(env)
    return [line.name for line in env.lines if line.name and line.name not in known and not line.name.startswith("COMPOSE_")]


def _misspellings(env: Env) -> Mistakes:
    unset = sorted(name for name in _known_names(env) if not env.has_line(name))
    for name in unread_names(env):
        for meant in difflib.get_close_matches(name.upper(), unset, n=1, cutoff=0.85):
            yield name, f"is unknown; did you mean {meant}?"


def wrong_values(env: Env) -> Mistakes:
    for find in (_required_values, _wrong_forms, _missing_values, _contradictions, misread_lines, _misspellings):
        yield from find(env)
