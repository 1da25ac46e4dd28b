"""Patroni's settings in the PostgreSQL lab, and the roles of its database."""
import os

from .lab import Lab, Server
from .postgres import Settings, sql

SCOPE = "sentinel"
CLOUD_SCOPE = "sentinel-cloud"
USERS = {"superuser": "postgres", "replication": "replicator", "exporter": "sentinel_exporter", "bare": "sentinel_bare",
         "app": "app"}


def publish_settings(lab: Lab) -> None:
    lab.publish(SCOPE=SCOPE, CLOUD_SCOPE=CLOUD_SCOPE, MEMBERS="pg1,pg2", CLOUD_MEMBERS="pgc1", APP_DATABASE="app",
                TTL=lab.option("TTL", "30"), LOOP_WAIT=lab.option("LOOP_WAIT", "10"),
                RETRY_TIMEOUT=lab.option("RETRY_TIMEOUT", "10"), PGPASSFILE=lab.path("secrets/pgpass"))
    with open(lab["PGPASSFILE"], "w", encoding="ascii") as passwords:
        os.chmod(passwords.name, 0o600)
        for role, user in USERS.items():
            print(f"*:*:*:{user}:{lab.secret(role)}", file=passwords)
            user_key = "SUPERUSER" if role == "superuser" else role.upper() + "_USER"
            lab.publish(**{user_key: user, role.upper() + "_PASSWORD_FILE": lab.secret_file(role)})


def dynamic_settings(lab: Lab, scope: str) -> Settings:
    settings: Settings = {key: int(lab[key.upper()]) for key in ("ttl", "loop_wait", "retry_timeout")}
    settings["maximum_lag_on_failover"] = 1048576
    settings["postgresql"] = {"use_slots": True,
                              "parameters": {"max_connections": 100, "wal_keep_size": "128MB", "wal_log_hints": "on"}}
    if scope == SCOPE:
        return settings | {"slots": {"pgc1": {"type": "physical"}}}
    # HAProxy's port follows the leader and closes the sessions of a dead or frozen one, which a list of hosts would not.
    return settings | {"standby_cluster": {"host": "127.0.0.1", "port": lab.port("HAPROXY_RW"), "primary_slot_name": "pgc1",
                                           "create_replica_methods": ["basebackup"]}}


def local_settings(lab: Lab, server: Server) -> Settings:
    """Unlike the rig's small servers, these have passwords, checksums, an archive and autovacuum."""
    return {
        "bootstrap": {"initdb": ["data-checksums", "no-sync", {"encoding": "UTF8"}, {"locale": "C.UTF-8"},
                                 {"auth": "scram-sha-256"}]},
        "postgresql": {
            "listen": "127.0.0.1," * bool(lab["SPREAD"]) + server.listen_on(5432),
            "authentication": {role: {"username": USERS[role], "password": lab.secret(role)}
                               for role in ("superuser", "replication")},
            "basebackup": ["no-sync", {"checkpoint": "fast"}],
            "pg_hba": [f"host all {USERS['app']} 127.0.0.1/32 md5",
                       "host all all 127.0.0.1/32 scram-sha-256",
                       f"host replication {USERS['replication']} 127.0.0.1/32 scram-sha-256"],
            "parameters": {"unix_socket_directories": "", "shared_buffers": "32MB", "autovacuum": "on", "jit": "on",
                           "archive_mode": "on", "archive_command": "true", "wal_retrieve_retry_interval": "1s",
                           "logging_collector": "on", "log_directory": lab["LOGS"],
                           "log_filename": server.name + "-postgres.log", "log_connections": "on",
                           "log_line_prefix": "%m [%p] %u@%d %a "}}}


def create_roles(lab: Lab) -> None:
    """The exporter has the rights that the manual asks for, and the bare role has none."""
    login = {"port": lab.port("pg1"), "password": lab.secret("superuser")}
    sql("127.0.0.1",
        f"create role {USERS['exporter']} login connection limit 8 password '{lab.secret('exporter')}' in role pg_monitor",
        f"create role {USERS['bare']} login password '{lab.secret('bare')}'",
        "set password_encryption = md5",  # A drill logs in 50 times a second, which with SCRAM takes most of a core.
        f"create role app login password '{lab.secret('app')}'",
        "create database app", **login)
    sql("127.0.0.1",
        "create schema app",
        "create table app.rows(n bigint, at timestamptz)",
        "grant usage on schema app to app",
        "grant select, insert on app.rows to app", dbname="app", **login)
