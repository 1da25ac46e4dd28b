"""postgres-ha-exporter, with PostgreSQL, Patroni, etcd and HAProxy."""
import json
import urllib.parse

from echo_servers import WebServer, echo, login_in, masked_echo
from outputs import Case, mark, plain_mark
from rig.patroni import Cluster, start_etcd
from rig.postgres import Postgres, connect, members_entry
from rig.waiting import http, until

HBA = ("local all all trust", "host all,replication postgres all trust", "host all all all password")


class RealPostgres(Case):
    @classmethod
    def setUpClass(cls):
        settings = {"dynamic_library_path": "$libdir:/" + mark("monitor"), "archive_command": "upload " + mark("archive"),
                    "shared_preload_libraries": "pg_stat_statements"}
        cls.server = Postgres(cls.network.machine("db", "postgres"), settings, hba=HBA)
        cls.addClassCleanup(cls.server.host.shut_down)
        cls.server.sql(f"create role monitor login password '{mark('monitor')}' in role pg_monitor",
                       f"create role shop login password '{mark('shop')}'",
                       f"create table customers as select '{mark('row')}' as token",
                       "grant select on customers to shop",
                       "create function fail() returns int language plpgsql as"
                       f" $$begin raise '%', '{echo('raised', mark('shop'))}'; end$$",
                       # The server checks the password, and then ends the login with an error that quotes this setting.
                       f"create role echoed login password '{mark('echoed')}'",
                       f"alter role echoed set session_preload_libraries = '{mark('echoed')}'")

    def watch(self, statement, *standbys):
        application = {"user": "shop", "password_file": self.secret_file("shop", mark("shop")), "database": "postgres",
                       "statement": statement}
        self.start("postgres-ha", {"defaults": {"user": "monitor", "password": mark("monitor"), "query_timeout": "5s"},
                                   "clusters": [members_entry(self.server, *standbys, application=application,
                                                              table_statistics=["postgres"])]})

    def test_rows_settings_and_statements_of_other_sessions(self):
        standby = Postgres(self.network.machine("standby", "postgres"), follows=self.server, hba=HBA)
        self.addCleanup(standby.host.shut_down)
        session = connect(self.server.address)
        self.addCleanup(session.close)
        session.cursor().execute(f"begin; select '{mark('statement')}'")
        self.server.sql("create table orders as table customers", "grant select on orders to shop")
        self.watch("select token from orders", standby)
        until("the application has read its rows",
              lambda: self.server.sql("select 1 from pg_stat_user_tables where relname = 'orders' and seq_tup_read > 0"), 60)
        until("the settings are compared", lambda: "dynamic_library_path" in self.exporter.get("/"), 60)
        self.assert_hidden(self.outputs())

    def test_the_texts_of_statements(self):
        secret, word = mark("text"), plain_mark("text")
        # The server never serves the cheapest tenth. A prepared statement keeps its literals if its entry is discarded.
        self.server.sql("create extension pg_stat_statements", "select pg_stat_statements_reset()",
                        f"prepare kept as select '{secret}' as kept from pg_sleep(0.1)",
                        f"prepare quoted as select 1 as quoted, $tag${secret}$tag$ from pg_sleep(0.1)", "select pg_stat_statements_reset()",
                        "execute kept", "execute quoted", *(f"set work_mem = {64 + size}" for size in range(20)),
                        f"alter role monitor password '{mark('monitor')}'", f"/* one */ -- two\n create role texted password '{secret}'",
                        f"do $$ begin perform '{secret}', pg_sleep(0.1); end $$", f"set app.key = {word}",
                        f"select '{secret}' as a into copied from pg_sleep(0.1)", f"explain analyze select '{secret}', 1, 2 from pg_sleep(0.1)",
                        f"/* {secret} */ select /* {secret} */ 1 as commented -- {secret}\n from pg_sleep(0.1)",
                        f"/* /* nested */ {word} */ select 1, 2, 3, 4 from pg_sleep(0.1)",
                        "select 1 as one, 987654321 as pin into numbered from pg_sleep(0.1)", "-- it's\nupdate/* glued */copied set a = null where pg_sleep(0.1) is null")
        self.start("postgres-ha", flags=["--collector.stat_statements", "--collector.stat_statements.include_query"],
                   DATA_SOURCE_URI="db/postgres?sslmode=disable", DATA_SOURCE_USER="monitor", DATA_SOURCE_PASS=mark("monitor"))
        self.await_sample("ha_service_up", 1, service="postgres")
        self.assert_hidden(found := self.outputs())
        for text in ("alter", "create", "do", "explain", "select $1 as commented from pg_sleep($2)",
                     "update copied set a = $1 where pg_sleep($2) is null"):
            self.assertIn(f'query="{text}"', found["/probe of db/db:5432"])
        self.assertNotIn("987654321", found["/probe of db/db:5432"])

    def test_an_error_that_quotes_a_row(self):
        self.watch("select token::int from customers")
        self.await_shown("invalid input syntax for type integer")
        self.assert_hidden(found := self.outputs())
        self.assertIn("invalid input syntax for type integer", found["--check-config=connect"])

    def test_an_error_that_quotes_the_password(self):
        self.watch("select fail()")
        self.await_shown("end of raised")
        self.assert_hidden(found := self.outputs())
        self.assertIn(masked_echo("raised"), found["the log"])

    def test_the_variables_of_postgres_exporter(self):
        password, server = mark("echoed"), "db/postgres?sslmode=disable"
        for variables in ({"DATA_SOURCE_NAME": f"postgresql://echoed:{urllib.parse.quote(password, safe='')}@{server}&sig={mark('q')}"},
                          {"DATA_SOURCE_NAME": f"host=db dbname=postgres sslmode=disable user=echoed password={password}"},
                          {"DATA_SOURCE_URI": server, "DATA_SOURCE_USER": "echoed", "DATA_SOURCE_PASS": password},
                          {"DATA_SOURCE_URI": server, "PGUSER": "echoed", "PGOPTIONS": "-c app.key=" + mark("options"),
                           "PGPASSFILE": self.secret_file("pgpass", "*:*:*:echoed:" + password)}):
            with self.subTest(list(variables)):
                self.start("postgres-ha", **variables)
                self.await_shown("could not access file")
                self.assert_hidden(self.outputs())

    def test_a_common_password_garbles_nothing(self):
        for user, password in (("monitor", "monitor"), ("monitor", "password"), ("monitor", "monitor-2024")):
            with self.subTest(password):
                self.start("postgres-ha", {"defaults": {"user": user, "password": password}, "clusters": [members_entry(self.server)]})
                self.await_shown(f'password authentication failed for user "{user}"')
                self.assertNotIn("***", self.request("/report") + self.request("/metrics") + self.exporter.log)


class RealPatroni(Case):
    def test_a_cluster_whose_servers_all_have_logins(self):
        machine = self.network.machine("member", "postgres")
        self.addCleanup(machine.shut_down)
        etcd = f"http://{machine.address}:2379"
        cluster = Cluster([machine], [machine], proxies=[machine], local_settings={"member": {
            "etcd3": {"username": "root", "password": mark("etcd")}, "tags": {"key": mark("tag")},
            "restapi": {"authentication": {"username": "admin", "password": mark("patroni")}}}})
        cluster.settings["postgresql"] = {"parameters": {"archive_command": "upload " + mark("archive")}}
        cluster._create_data()
        start_etcd([machine])
        for path, body in (("user/add", {"name": "root", "password": mark("etcd")}), ("role/add", {"name": "root"}),
                           ("user/grant", {"user": "root", "role": "root"}), ("enable", {})):
            http(f"{etcd}/v3/auth/{path}", "POST", body)
        cluster.start_patroni(machine)
        cluster.start_proxy(machine, stats=("bind :7000", "stats show-legends", "stats auth stats:" + mark("haproxy")))
        until("Patroni serves its configuration", lambda: mark("archive") in cluster.request("GET", "/config", None))

        entry = cluster.exporter_entry()
        entry["etcd"] |= {"user": "root", "password": mark("etcd"), "watch": True}
        entry["haproxy"] = [{"url": f"http://{machine.address}:7000/;csv?{name}={plain_mark(name + number)}", "user": "stats",
                             "password": mark("haproxy")} for name in ("token", "sig") for number in "12"]
        self.start("postgres-ha", {"defaults": {"user": "exporter", "password": mark("exporter")}, "clusters": [entry]})
        self.await_sample("postgres_ha_etcd_has_leader", 1)
        self.await_sample("ha_service_up", 1, service="postgres")
        self.await_sample("postgres_ha_haproxy_up", 1)
        until("four HAProxies are polled", lambda: all(name in self.exporter.get() for name in ("token=***#2", "sig=***#2")), 60)
        self.assert_hidden(self.outputs())

        self.start("postgres-ha", PATRONI_URL=f"http://{machine.address}:8008", PGUSER="exporter", PGPASSWORD=mark("variable"))
        self.await_sample("ha_service_up", 1, service="postgres")
        self.assert_hidden(self.outputs())


class Echoes(Case):
    def test_patroni_etcd_and_haproxy(self):
        def as_etcd(request):
            if request.path.endswith("/authenticate") and request.path.startswith("/token"):
                return 200, {"token": mark("issued")}
            secret = request.headers.get("Authorization") or json.loads(request.body)["password"]
            return 400, {"message": echo(request.path.split("/")[1], secret)}

        pages = [WebServer(self, lambda request, status=status: (status, mark("body"))) for status in (200, 500)]
        etcds = [WebServer(self, as_etcd), WebServer(self, as_etcd)]
        haproxy = WebServer(self, lambda request: (200, login_in(request.headers["Authorization"]) + request.path))
        login = {"user": "monitor", "password": mark("login")}
        self.start("postgres-ha", {"clusters": [{
            "name": "shop", "patroni": [page.url for page in pages],
            "etcd": {"endpoints": [etcds[0].url + "/password", etcds[1].url + "/token", *(page.url for page in pages)], **login},
            "haproxy": [{"url": f"{server.url}/stats?sig={plain_mark('query')}", **login} for server in (haproxy, *pages)]}]})
        haproxy.await_received(mark("login"), plain_mark("query"))
        for page in pages:
            page.await_received("/cluster", "/v3/auth/authenticate", "/stats")
        self.await_shown("end of password", "end of token", "not HAProxy's statistics", "etcd: HTTP status 500")
        self.assert_hidden(found := self.outputs())
        for label in ("password", "token"):
            self.assertIn(masked_echo(label), found["the log"])
