// The reported state must be that of clients: a server that rejects the exporter is not down, and one whose commits
// hang is not up.
#include <gtest/gtest.h>
#include <fstream>

#include "tests/exporters/postgres-ha/lab/exporter.h"
#include "tests/support/loopback.h"

using namespace std::chrono_literals;

namespace verdict_faults_lab_test {

const Labels kPostgres = {{"service", "postgres"}}, kRoute = {{"service", "postgres_rw"}};

// Changes settings of servers and roles, and always restores them.
class VerdictFaults : public LabTest {
 protected:
  void TearDown() override {
    std::string leader = lab.Leader();
    if (!set_.empty()) Set(leader, "RESET " + set_);
    if (!hba_.empty()) std::ofstream(hba_) << hba_before_, lab.Sql(hba_of_, "SELECT pg_reload_conf()");
    lab.Sql(leader, "ALTER ROLE " + lab["BARE_USER"] + " RESET ALL");
    lab.Sql(leader, "ALTER ROLE " + lab["EXPORTER_USER"] + " RESET ALL");
  }
  void Set(const std::string& member, const std::string& what) {
    lab.Sql(member, "ALTER SYSTEM " + what);
    lab.Sql(member, "SELECT pg_reload_conf()");
  }
  void SetForAll(const std::string& name, const std::string& value) {
    set_ = name;
    Set(lab.Leader(), "SET " + name + " = " + value);
  }
  // pg_hba.conf is a file of each node.
  void Refuse(const std::string& member, const std::string& user) {
    hba_of_ = member;
    hba_ = lab.Sql(member, "SHOW hba_file");
    std::stringstream before;
    before << std::ifstream(hba_).rdbuf();
    hba_before_ = before.str();
    std::ofstream(hba_) << "host all " << user << " 127.0.0.1/32 reject\n" << hba_before_;
    lab.Sql(member, "SELECT pg_reload_conf()");
  }
  // Whether a row of the application is committed within seconds. A program of its own can be killed: no
  // timeout of a session ends the wait for a synchronous standby.
  bool TakesRows() {
    std::vector<std::string> insert = {"psql",
                                       "-XAtc",
                                       "INSERT INTO app.rows VALUES (0, now())",
                                       "-h",
                                       "127.0.0.1",
                                       "-p",
                                       lab.Key(lab.Leader(), "PORT"),
                                       "-U",
                                       lab["APP_USER"],
                                       "-d",
                                       lab["APP_DATABASE"]};
    return RunCommand(insert, Deadline::In(3s), {{"PGPASSFILE", lab["PGPASSFILE"]}}).code == 0;
  }
  void ExpectNoOutage(const Page& page) {
    EXPECT_TRUE(TakesRows());
    EXPECT_FALSE(page.Is("ha_service_up", kPostgres, 0)) << page.Lines("member_state{");
    EXPECT_FALSE(page.Has("ha_open_outage_start_timestamp_seconds", kPostgres));
    EXPECT_TRUE(page.Is("ha_outages_total", kPostgres, 0));
  }
  std::string set_, hba_, hba_of_, hba_before_;
};

// Hardening guides and old manuals recommend these settings for a monitoring role.
TEST_F(VerdictFaults, SettingsOfTheExportersRoleAreIgnored) {
  std::string alter = "ALTER ROLE " + lab["EXPORTER_USER"] + " SET ";
  for (auto* setting : {"default_transaction_read_only = on", "search_path = app, pg_catalog",
                        "default_transaction_isolation = serializable"})
    lab.Sql(lab.Leader(), alter + setting);
  Exporter exporter(TwoSites());
  ExpectNoOutage(exporter.AwaitHealthy());
}

TEST_F(VerdictFaults, WrongTlsSettingsAreNotAnOutageAndAreTriedOnce) {
  ExporterConfig config = TwoSites();
  for (auto& site : config.sites) site.more = "sslmode: verify-full";  // the lab has no TLS
  Exporter exporter(config);
  Page page = exporter.Await(10, "all are denied", [](const Page& p) {
    return InState(p, "pg1", "denied") && InState(p, "pg2", "denied") && InState(p, "pgc1", "denied");
  });
  Labels failures = {{"collector", "postgres"}, {"target", "sentinel/pg1"}, {"reason", "denied"}};
  ExpectNoOutage(exporter.ExpectSwift());
  EXPECT_FALSE(page.Has("ha_service_up", kPostgres));
}

TEST_F(VerdictFaults, RejectionByPgHbaIsNotAnOutage) {
  Refuse(lab.Leader(), lab["BARE_USER"]);
  ExporterConfig config = TwoSites();
  config.role = "bare";
  Exporter exporter(config);
  exporter.Await(10, "the leader refuses, the standbys do not", [&](const Page& p) {
    return InState(p, lab.Leader(), "denied") && InState(p, lab.Replica(), "standby") &&
           p.Is("postgres_ha_patroni_role", {{"member", lab.Leader()}, {"role", "leader"}}, 1);
  });
  Instant begin = Clock::now();
  while (Clock::now() - begin < 3s) ExpectNoOutage(exporter.Scrape());
}

// synchronous_mode_strict leaves a leader without standbys in this state.
TEST_F(VerdictFaults, CommitsThatHangAreAnOutage) {
  Exporter exporter(TwoSites());
  exporter.AwaitHealthy();
  EXPECT_TRUE(TakesRows());
  SetForAll("synchronous_standby_names", "'nobody'");
  exporter.Await(5, "it is down", [](const Page& p) {
    return p.Is("ha_service_up", kPostgres, 0) && p.Has("ha_open_outage_start_timestamp_seconds", kPostgres);
  });
  EXPECT_FALSE(TakesRows());
  Page page = exporter.Scrape();
  EXPECT_TRUE(page.Is("postgres_ha_member_writable", {{"member", lab.Leader()}}, 0));
  EXPECT_TRUE(page.Is("ha_active", {{"holder", lab.Leader()}}, 1));
  std::string status = Fetch(exporter.port(), "/", Deadline::In(5s)).body;
  EXPECT_NE(status.find("synchronous_standby_names"), std::string::npos) << status;
  Set(lab.Leader(), "RESET synchronous_standby_names");
  exporter.Await(5, "it is up", [](const Page& p) { return p.Is("ha_service_up", kPostgres, 1); });
  EXPECT_TRUE(TakesRows());
}

// Without pg_monitor the state of WAL senders is hidden, so only the heartbeat detects the outage.
TEST_F(VerdictFaults, AHeartbeatThatHangsIsAnOutage) {
  ExporterConfig config = TwoSites();
  config.role = "bare";
  config.more = "heartbeat: {enabled: true, interval: 500ms}\n";
  Exporter exporter(config);
  exporter.Await(15, "heartbeats commit",
                 [](const Page& p) { return p.Has("postgres_ha_heartbeat_commit_duration_seconds"); });
  SetForAll("synchronous_standby_names", "'nobody'");
  exporter.Await(15, "it is down", [](const Page& p) { return p.Is("ha_service_up", kPostgres, 0); });
  Set(lab.Leader(), "RESET synchronous_standby_names");
  Page page = exporter.Await(10, "it is up", [](const Page& p) {
    return p.Is("ha_service_up", kPostgres, 1) && p.Has("ha_last_outage_seconds", kPostgres);
  });
  EXPECT_GT(page.Get("ha_last_outage_seconds", kPostgres), 4);
}

TEST_F(VerdictFaults, AServerThatIsReadOnlyForAllIsAnOutage) {
  Exporter exporter(TwoSites());
  exporter.AwaitHealthy();
  SetForAll("default_transaction_read_only", "on");
  exporter.Await(5, "it is down", [&](const Page& p) {
    return p.Is("ha_service_up", kPostgres, 0) && InState(p, lab.Leader(), "read_only");
  });
  EXPECT_FALSE(TakesRows());
}

ExporterConfig WithRoute(const std::string& port) {
  ExporterConfig config = TwoSites();
  config.sites[0].more = "routes: {rw: \"127.0.0.1:" + port + "\"}";
  config.more = "watch: {route_interval: 1s, canary_interval: 2s}\n";
  return config;
}

// A full server rejects all clients, whereas the limit of the exporter's role rejects only the exporter.
TEST_F(VerdictFaults, AFullServerIsAnOutageForClients) {
  Exporter exporter(WithRoute(lab["HAPROXY_RW_PORT"]));
  exporter.Await(15, "the route works", [](const Page& p) { return p.Is("ha_service_up", kRoute, 1); });
  std::vector<std::unique_ptr<Session>> clients;
  const auto login = lab.LoginOf(lab.Leader(), "app", lab["APP_DATABASE"]);
  while (clients.size() < 120) {
    clients.push_back(std::make_unique<Session>(login));
    if (!clients.back()->open()) break;
  }
  ASSERT_FALSE(clients.back()->open());
  exporter.Await(30, "the route is down, and so is the service", [&](const Page& p) {
    // A short session, such as the exporter's, may have held a slot while the server filled up.
    auto client = std::make_unique<Session>(login);
    if (client->open()) clients.push_back(std::move(client));
    return p.Is("ha_service_up", kRoute, 0) && p.Is("ha_service_up", kPostgres, 0);
  });
  clients.clear();
  exporter.Await(30, "both are up",
                 [](const Page& p) { return p.Is("ha_service_up", kRoute, 1) && p.Is("ha_service_up", kPostgres, 1); });
}

// Returns the kernel's timers at the server's end of the exporter's sessions, which bound how long a dead session
// remains.
std::vector<double> KeepaliveSeconds(int server_port) {
  std::vector<double> seconds;
  std::ifstream table("/proc/net/tcp");
  std::string line;
  std::getline(table, line);
  while (std::getline(table, line)) {
    unsigned local = 0, state = 0, timer = 0, when = 0;
    if (sscanf(line.c_str(), "%*d: %*8x:%4x %*8x:%*4x %2x %*8x:%*8x %2x:%8x", &local, &state, &timer, &when) == 4 &&
        local == static_cast<unsigned>(server_port) && state == 1 && timer == 2)
      seconds.push_back(when / 100.0);
  }
  return seconds;
}

TEST_F(VerdictFaults, ServersDropDeadExporterSessionsSoon) {
  Exporter exporter(TwoSites());
  exporter.AwaitHealthy();
  // Until a response is acknowledged, the kernel shows the timer for its retransmission instead.
  exporter.Await(10, "a session has a keepalive timer of at most 10 s", [&](const Page&) {
    return std::ranges::any_of(KeepaliveSeconds(lab.Port("pg2")), [](double s) { return s <= 10; });
  });
}

// PgBouncer rejects session settings, and shares server sessions among its clients.
class PgBouncer {
 public:
  PgBouncer(const std::string& mode, const std::string& more)
      : port_(Listen("127.0.0.1", 0, 1).port), process_(Command(mode, more)) {}
  std::string port() const { return std::to_string(port_); }
  std::string Output() const { return process_.Output(); }

 private:
  static std::string File(const std::string& end) { return Lab::The().directory() + "/pgbouncer." + end; }
  std::vector<std::string> Command(const std::string& mode, const std::string& more) const {
    Lab& lab = Lab::The();
    std::ofstream(File("users")) << '"' << lab["EXPORTER_USER"] << "\" \"" << lab.Password("exporter") << "\"\n";
    std::ofstream(File("ini")) << "[databases]\n* = host=127.0.0.1 port=" << lab.Port(lab.Leader())
                               << "\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = " << port_
                               << "\nunix_socket_dir =\nauth_type = scram-sha-256\nauth_file = " << File("users")
                               << "\npool_mode = " << mode << "\n"
                               << more << "\n";
    return {"/usr/sbin/pgbouncer", "-u", "postgres", File("ini")};
  }
  int port_;
  Process process_;
};

TEST_F(VerdictFaults, RouteThroughPgBouncerWorksWithDefaultSettings) {
  for (std::string mode : {"session", "transaction"})
    for (std::string more : {"", "ignore_startup_parameters = options"}) {
      SCOPED_TRACE(mode + " " + more);
      PgBouncer pooler(mode, more);
      Exporter exporter(WithRoute(pooler.port()));
      Page page = exporter.Await(15, "the route works, three times", [&](const Page& p) {
        return p.Get("postgres_ha_route_sessions_total", {{"member", lab.Leader()}}).value_or(0) >= 3;
      });
      EXPECT_TRUE(page.Is("ha_service_up", kRoute, 1)) << pooler.Output();
      EXPECT_TRUE(page.Is("postgres_ha_route_ok", {{"session", "kept"}}, 1)) << pooler.Output();
    }
}

// The pool hands each run the server sessions of the previous one, with any statements that were prepared on them.
TEST_F(VerdictFaults, ConfigurationCheckPassesRepeatedlyThroughATransactionPool) {
  for (std::string more : {"", "ignore_startup_parameters = options"}) {
    PgBouncer pooler("transaction", more);
    const std::string file = lab.directory() + "/pooled.yml";
    std::ofstream(file) << "defaults: {query_timeout: 5s, user: " << lab["EXPORTER_USER"] << ", password: '"
                        << lab.Password("exporter")
                        << "'}\nclusters: [{members: [{host: 127.0.0.1, port: " << pooler.port() << "}]}]\n";
    Exporter(WithRoute(pooler.port())).Await(15, "the pooler is up", [](const Page& page) {
      return page.Is("ha_service_up", kRoute, 1);
    });
    for (int run = 0; run < 3; ++run) {
      const auto check = RunCommand({EXPORTER, "--config.file=" + file, "--check-config=connect"}, Deadline::In(60s));
      EXPECT_EQ(check.code, 0) << more << ", run " << run << ":\n" << check.output;
    }
  }
}

}  // namespace verdict_faults_lab_test
