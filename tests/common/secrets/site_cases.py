"""site-probe-exporter, and the peers and sentinelctl, which are the same for all exporters."""
import json
import socket

from echo_servers import LineHandler, Server, WebServer, echo, login_in, masked_echo
from outputs import Case, mark, plain_mark
from rig.waiting import until

SECRET_PAGE = f"/reset/{plain_mark('path')};jsessionid={plain_mark('session')}?code={plain_mark('code')}#{plain_mark('fragment')}"


class Checks(Case):
    def await_results(self, count):
        """Returns whether each check passes, by its name."""
        def results():
            found = {labels["check"]: up for labels, up in self.exporter.scrape().all("site_check_up")}
            return found if len(found) == count else None
        return until(f"{count} checks have a result", results, 60)

    def test_bodies_headers_and_dialogues(self):
        def respond(request):
            return int(request.path[1:4]), {"status": mark("value"), "echo": str(request.headers), "database": "down: " + mark("why")}

        web, lines = WebServer(self, respond), Server(self, LineHandler)
        url = f"{web.url}/200?sig={plain_mark('query')}"
        checks = {"value": {"url": url, "json": ["/status=ok"], "dependencies": ["/database"]},
                  "echo": {"url": url, "json": ["/echo=ok"], "authorization": "Bearer " + mark("bearer")},
                  "expected": {"url": url, "json": ["/database=" + mark("expected")], "headers": {"x-key": mark("header")}},
                  "text": {"url": url, "text": mark("text"), "user_agent": mark("agent")},
                  "forbidden": {"url": url, "forbidden_text": mark("value")},
                  "denied": {"url": web.url + "/401", "user": "me", "password": mark("password")},
                  "failing": {"url": web.url + "/500"},
                  "dialogue": {"tcp": lines.address, "dialogue": [{"send": "AUTH " + mark("sent")}, {"expect": "+OK"}]},
                  "greeting": {"tcp": lines.address, "greeting": "redis"}}
        self.start("site-probe", {"defaults": {"interval": "1s"}, "checks": [{"name": name, **keys} for name, keys in checks.items()]})
        web.await_received(plain_mark("query"), *map(mark, ("bearer", "header", "agent", "password")))
        lines.await_received(mark("sent"))
        self.await_shown("/status is ", "/echo is ", "/database is ", "step 2 of the dialogue")
        self.assertEqual(self.await_results(len(checks)), dict.fromkeys(checks, 0))
        self.assert_hidden(self.outputs())

    def test_redirects(self):
        other = WebServer(self, lambda _: (500, mark("body")))
        locations = {"/passes": SECRET_PAGE, "/refused": SECRET_PAGE, "/elsewhere": other.url + SECRET_PAGE,
                     "/user": f"http://me:{plain_mark('user')}@{other.address}/", "/protocol": "app://" + plain_mark("host"),
                     "/loop": "/loop/" + plain_mark("loop")}

        def respond(request):
            location = locations.get("/" + request.path.split("/")[1])
            return (302, mark("body"), ("Location", location)) if location else (200, mark("body"))

        web = WebServer(self, respond)
        checks = [{"name": path, "url": web.url + path, **({"status": [200]} if path == "/refused" else {})} for path in locations]
        self.start("site-probe", {"defaults": {"interval": "1s"}, "checks": checks})
        other.await_received(plain_mark("path"))
        self.assertEqual(self.await_results(len(checks)), {path: path == "/passes" for path in locations})
        self.assert_hidden(found := self.outputs())
        self.assertIn(other.address, found["/"])

    def test_urls_stay_distinct_as_names(self):
        web = WebServer(self, lambda _: (500, ""))
        secrets = [plain_mark(str(number)) for number in range(12)]
        urls = [f"{web.url}/?{form}{secret}" for form, secret in zip(2 * ("sig=", "token=", ""), secrets)]
        checks = [{"name": url, "url": url} for url in urls]
        checks += [{"name": f"http://{plain_mark(user)}:x@{web.address}/", "url": web.url} for user in ("one", "two")]
        targets = [f"{web.url}/?{form}{secret}" for form, secret in zip(2 * ("sig=", "token=", ""), secrets[6:])]
        refused = f"http://{plain_mark('user')}:x@{web.address}/"
        file = self.secret_file("targets.yml", json.dumps([{"targets": [*targets, refused]}]))
        self.start("site-probe", {"defaults": {"interval": "1s"}, "checks": checks, "target_files": [{"files": [file]}]})
        web.await_received(*secrets)
        names = self.await_results(len(checks) + len(targets))
        self.assert_hidden(found := self.outputs())
        for name in names:
            self.assertIn("probe_success 0", found["/probe of " + name])

    def test_the_public_url_in_a_variable(self):
        web = WebServer(self, lambda _: (302, "", ("Location", SECRET_PAGE)))
        self.start("site-probe", SITE_URL=f"{web.url}/?sig={plain_mark('query')}", SITE_ADDRESSES="home=127.0.0.1")
        web.await_received(plain_mark("query"))
        self.await_shown("status 302")
        self.assert_hidden(self.outputs())

    def test_a_proxy(self):
        host = self.network.observer
        port = host.reserve_port()
        web = WebServer(self, lambda _: (302, "", ("Location", "http://127.0.0.1:1" + SECRET_PAGE)))
        host.write("tinyproxy.conf", f"Listen 127.0.0.1\nPort {port}\nConnectPort {web.port}\nBasicAuth me {plain_mark('proxy')}\n")
        host.add_service("tinyproxy", ["tinyproxy", "-d", "-c", "tinyproxy.conf"])
        self.addCleanup(host.kill, "tinyproxy")
        until("the proxy listens", lambda: socket.create_connection(("127.0.0.1", port), 1), 60).close()
        self.start("site-probe", {"proxy": {"url": f"http://127.0.0.1:{port}", "user": "me", "password": plain_mark("proxy")},
                                  "checks": [{"name": "web", "url": web.url}]})
        web.await_received("Host")
        self.await_shown("the proxy does not allow CONNECT")
        self.assert_hidden(self.outputs())


class Peers(Case):
    def test_peers_that_repeat_the_login(self):
        self.start("site-probe", {"checks": [{"name": "web", "tcp": "127.0.0.1:1"}]})
        report = json.loads(self.exporter.get("/report?brief")) | {"id": "other"}

        def respond(request):
            report["reports"][0]["now"]["title"] = login_in(request.headers["Authorization"]) + ", end of peer"
            return 200, report

        peers = [WebServer(self, respond), *(WebServer(self, lambda _, status=status: (status, mark("body"))) for status in (200, 500))]
        self.start("site-probe", {"checks": [{"name": "own", "tcp": "127.0.0.1:1"}],
                                  "peers": {"urls": [peer.url for peer in peers], "user": "me", "password": mark("peers")}})
        for peer in peers:
            peer.await_received(mark("peers"))
        until("the peer's report is shown", lambda: "end of peer" in self.request("/service"), 60)
        # sentinelctl queries the peers itself, and has no login to repeat.
        peers[0].respond = lambda _: (503, "")
        self.assert_hidden(self.outputs())


class Sentinelctl(Case):
    COMMANDS = (("status", "--exporter"), ("whatif", "--json", "--exporter"), ("whatif", "--prometheus"), ("incident", "--prometheus"),
                ("month", "--prometheus"), ("drill", "database-failover", "--prometheus"))

    def assert_hidden_by_all(self, url, expected, *flags, **variables):
        found = {" ".join(words): self.sentinelctl(*words, url, *flags, **variables) for words in self.COMMANDS}
        self.assert_hidden(found)
        for command, output in found.items():
            self.assertIn(expected, output, command)

    def test_errors_that_quote_a_credential(self):
        server = WebServer(self, lambda request: (500, {"error": echo("refused", request.headers["Authorization"].split()[-1])}))
        self.assert_hidden_by_all(server.url, masked_echo("refused"), SENTINELCTL_TOKEN=mark("token"))
        server.respond = lambda request: (500, {"error": echo("refused", request.headers["X-Key"])})
        self.assert_hidden_by_all(server.url, masked_echo("refused"), "--header", "X-Key: " + mark("header"))
        server.respond = lambda request: (500, {"error": login_in(request.headers["Authorization"])})
        self.assert_hidden_by_all(server.url, "login *** is ***", "--login", self.secret_file("login", "me:" + mark("login")))

    def test_bodies_and_redirects(self):
        server = WebServer(self, lambda _: (500, mark("body")))
        self.assert_hidden_by_all(server.url, "HTTP status 500")
        server.respond = lambda _: (307, "", ("Location", SECRET_PAGE))
        self.assert_hidden_by_all(server.url, "too many redirects")
        server.respond = lambda _: (307, "", ("Location", "http://127.0.0.1:1" + SECRET_PAGE))
        self.assert_hidden_by_all(server.url, "refused")

    def test_urls_with_a_user_or_a_query(self):
        server = WebServer(self, lambda _: (200, mark("body")))
        self.assert_hidden_by_all(f"http://{plain_mark('user')}@{server.address}", "takes no user")
        self.assert_hidden_by_all(f"{server.url}/?sig={plain_mark('query')}", "takes no query")
