"""pihole-exporter. Debian has no Pi-hole."""
import hashlib
import re
import urllib.parse

from echo_servers import WebServer, echo, login_in, masked_echo
from outputs import Case, mark, plain_mark
from rig.piholes import Pihole

SESSION = mark("sid")


def as_pihole(error_of, status=500):
    """Returns a server that accepts each login, and responds to all else with an error."""
    def respond(request):
        if request.path == "/api/info/login":
            return 200, {"dns": True}
        if request.path != "/api/auth":
            return status, {"error": {"message": error_of(request)}}
        is_valid = request.command == "POST" or request.headers["X-FTL-SID"] == SESSION
        return 200 if is_valid else 401, {"session": {"valid": is_valid, "sid": SESSION}}
    return respond


def echo_session(request):
    return echo("session", request.headers.get("X-FTL-SID", "none"))


class Piholes(Case):
    def outputs(self):
        """The state file keeps a session so that a restart takes no further seat."""
        return {name: re.sub(r'"sid":\s*"[^"]*"', "", text) if name.startswith("state file") else text
                for name, text in super().outputs().items()}

    def test_the_addresses_of_private_lists(self):
        entries = []
        for name in ("one", "two"):
            machine = self.network.machine(name)
            self.addCleanup(machine.shut_down)
            address = f"https://{plain_mark('user')}:x@lists.example/{name}?sig={plain_mark('query')}"
            item = {"address": address, "type": "block", "enabled": True, "status": 4, "comment": mark("comment"), "groups": [0]}
            pihole = Pihole(machine, password=mark(name), login_seconds=0, bodies={"/api/lists": {"lists": [item]}})
            entries.append(pihole.entry(password=mark(name)))
        self.start("pihole", {"piholes": entries, "intervals": {"fast": "1s", "drift": "1s"}})
        self.await_shown("lists.example/one", "settings that another Pi-hole lacks")
        self.assert_hidden(self.outputs())

    def test_errors_that_quote_a_credential(self):
        servers = {"session": WebServer(self, as_pihole(echo_session)),
                   "password": WebServer(self, as_pihole(lambda _: echo("password", mark("password")), 200)),
                   "header": WebServer(self, as_pihole(lambda request: echo("header", request.headers["x-key"]))),
                   "proxy": WebServer(self, as_pihole(lambda request: login_in(request.headers["Authorization"]) + ", end of proxy")),
                   "redirect": WebServer(self, lambda _: (302, mark("body"), ("Location", "/" + mark("location"))))}
        api = {"password": mark("password"), "basic_auth": {"user": "me", "password": mark("proxy")},
               "headers": {"x-key": mark("header")}}
        self.start("pihole", {"piholes": [{"name": name, "dns": f"127.0.0.1:{server.port}", "api": {"url": server.url, **api}}
                                          for name, server in servers.items()]})
        self.await_shown("session: ", "reports: password", "header: ", "login ", "a redirect")
        self.assert_hidden(found := self.outputs())
        for text in (masked_echo("session"), masked_echo("password"), masked_echo("header"), "login *** is ***, end of proxy"):
            self.assertIn(text, found["the log"] + found["/report"])

    def test_the_variables_of_the_suite_and_of_ekos_exporter(self):
        server = WebServer(self, as_pihole(echo_session))
        for variables in ({"PIHOLE_ADDRESS": server.address}, {"PIHOLE_HOSTNAME": "127.0.0.1", "PIHOLE_PORT": str(server.port)}):
            with self.subTest(list(variables)):
                server.received.clear()
                self.start("pihole", PIHOLE_PASSWORD=mark("password"), **variables)
                server.await_received(mark("password"), SESSION)
                self.await_shown("session: ")
                self.assert_hidden(self.outputs())

    def test_the_token_that_pihole_5_derives_from_the_password(self):
        def respond(request):
            query = urllib.parse.urlsplit(request.path).query
            if query == "version":
                return 200, {"version": 3}
            return (500, {"error": {"message": "bad " + query.rpartition("auth=")[2]}}) if query else (404, "")

        server = WebServer(self, respond)
        token = hashlib.sha256(hashlib.sha256(mark("password").encode()).hexdigest().encode()).hexdigest()
        self.start("pihole", PIHOLE_HOSTNAME="127.0.0.1", PIHOLE_PORT=str(server.port), PIHOLE_PASSWORD=mark("password"))
        server.await_received(token)
        self.await_shown("HTTP status 500: bad ")
        self.assert_hidden({name: text.replace(token[:8], mark("token")) for name, text in self.outputs().items()})
