"""redis-sentinel-exporter, with Redis and Sentinel."""
import json
import urllib.parse
from contextlib import closing

from echo_servers import RespHandler, Server, echo, masked_echo
from outputs import Case, mark
from rig.redis import add_redis, add_sentinel
from rig.redis_client import Connection
from rig.waiting import until


class RealRedis(Case):
    @classmethod
    def setUpClass(cls):
        cls.master, replica = cls.network.machine("master"), cls.network.machine("replica")
        for machine, line in ((cls.master, f"user queue on ~{mark('node')}"), (replica, f"replicaof {cls.master.address} 6379")):
            cls.addClassCleanup(machine.shut_down)
            add_redis(machine, "requirepass " + mark("node"), "masterauth " + mark("node"), "repl-diskless-sync-delay 0",
                      f"user shop on >{mark('shop')} ~* +@all", f"user {machine.name} on >{mark('other')}", line)
        until("Redis responds", lambda: cls.ask("MSET", "row", mark("row"), "error", echo("raised", mark("shop"))), 60)
        until("the replica is connected", lambda: "state=online" in cls.ask("INFO", "replication"), 60)
        add_sentinel(cls.master, "port 26379", "requirepass " + mark("sentinel"), f"sentinel monitor shop {cls.master.address} 6379 1",
                     "sentinel auth-pass shop " + mark("node"))

    @classmethod
    def ask(cls, *words):
        with closing(Connection((cls.master.address, 6379), "default", mark("node"), 10)) as connection:
            return connection.ask(*words)

    def watch(self, *command):
        self.start("redis-sentinel", {"deployments": [{
            "name": "shop", "sentinels": [self.master.address], "sentinel_auth": {"password": mark("sentinel")},
            "redis_auth": {"password_file": self.secret_file("node", mark("node"))}, "read_settings": True, "keys": ["row"],
            "query_timeout": "5s", "application": {"user": "shop", "password": mark("shop"), "command": command}}]})

    def test_values_and_settings(self):
        self.watch("GET", "row")
        until("the application has read its value", lambda: "cmdstat_get:" in self.ask("INFO", "commandstats"), 60)
        self.await_shown("user queue")
        self.assert_hidden(self.outputs())

    def test_an_error_that_quotes_the_password(self):
        self.watch("EVAL_RO", "return redis.error_reply('ERR ' .. redis.call('GET', 'error'))", "0")
        self.await_shown("end of raised")
        self.assert_hidden(found := self.outputs())
        self.assertIn(masked_echo("raised"), found["the log"])


class Echoes(Case):
    def test_the_variables_of_the_suite_and_of_redis_exporter(self):
        server, password = Server(self, RespHandler), mark("password")
        passwords = self.secret_file("map", json.dumps({"redis://" + server.address: password, "redis://other": mark("other")}))
        for flags, variables in (
                ([], {"REDIS_SENTINELS": server.address, "SENTINEL_PASSWORD": password, "REDIS_PASSWORD": mark("node")}),
                ([], {"REDIS_ADDRESS": server.address, "REDIS_PASSWORD_FILE": self.secret_file("password", password)}),
                ([], {"REDIS_ADDR": f"redis://me:{urllib.parse.quote(password, safe='')}@{server.address}",
                      "REDIS_EXPORTER_SCRIPT": mark("ignored")}),
                ([], {"REDIS_ADDR": server.address, "REDIS_PASSWORD_FILE": passwords}),
                (["--redis.addr=" + server.address, "--redis.password=" + password], {})):
            with self.subTest([*flags, *variables]):
                server.received.clear()
                self.start("redis-sentinel", None, flags, **variables)
                server.await_received(password)
                self.await_shown("end of refused")
                self.assert_hidden(found := self.outputs())
                self.assertIn(masked_echo("refused"), found["the log"])
