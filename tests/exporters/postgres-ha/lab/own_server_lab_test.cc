// Tests servers that the shared lab lacks: without Patroni, of an old version, with a full disk, or fed from an
// archive.
#include <unistd.h>

#include <filesystem>

#include "tests/exporters/postgres-ha/lab/exporter.h"
#include "tests/support/loopback.h"

using namespace std::chrono_literals;

namespace own_server_lab_test {

const Labels kPostgres = {{"service", "postgres"}};

// A server whose data is on a small disk, in a mount namespace that ends with the server.
constexpr char kStart[] = R"sh(set -e
cd /
mount -t tmpfs -o size=72m tmpfs "$1"
mkdir "$1/data"
mount -t tmpfs -o size=64m tmpfs "$1/data"
chown postgres "$1"
head -c 4M /dev/zero >"$1/data/ballast"
bin=$("$5" "$1/data/own" --waldir="$1/wal")
as=(setpriv --reuid postgres --regid "$(id -g postgres)" --clear-groups)
echo "create role $4 login in role pg_monitor" | "${as[@]}" "$bin/postgres" --single -D "$1/data/own" postgres
version=$("$bin/postgres" -V | sed 's/[^0-9]*\([0-9]*\).*/\1/')
((version < 16)) || echo 'reserved_connections = 10' >>"$1/data/own/postgresql.conf"
[[ $3 != standby ]] || echo 'recovery_min_apply_delay = 1min' >>"$1/data/own/postgresql.conf"
[[ $3 != standby ]] || "${as[@]}" touch "$1/data/own/standby.signal"
exec "${as[@]}" "$bin/postgres" -D "$1/data/own" -p "$2" -c listen_addresses=127.0.0.1 \
  -c unix_socket_directories= -c fsync=off -c shared_buffers=8MB -c max_wal_size=2MB -c min_wal_size=2MB \
  -c restore_command=false -c log_temp_files=0)sh";

class OwnServer {
 public:
  explicit OwnServer(const std::string& role)
      : port_(Listen("127.0.0.1", 0, 1).port),
        process_({"unshare", "--mount", "bash", "-c", kStart, "start", directory_ / "", std::to_string(port_), role,
                  Lab::The()["EXPORTER_USER"], LabTool("create-postgres")}) {
    EXPECT_TRUE(ServerEventually(60, "it answers", [&] { return Ask("select 1") == "1"; })) << process_.Output();
  }
  ~OwnServer() {
    process_.Signal(SIGINT);  // it takes its children with it
    process_.Await();
  }
  std::optional<std::string> Ask(const std::string& statement) const {
    return Session({port_, "postgres", "", "postgres"}).Ask(statement);
  }
  std::string port() const { return std::to_string(port_); }
  // An operator's first response to a full disk.
  void MakeRoom() const {
    std::filesystem::remove("/proc/" + std::to_string(process_.pid()) + "/root" + (directory_ / "data/ballast"));
  }
  ExporterConfig Watched() const {
    return {
        .sites = {{"on-premise", "", "members: [{name: own, host: 127.0.0.1, port: " + std::to_string(port_) + "}]"}},
        .more = "watch: {canary_interval: 1s}\n"};
  }

 private:
  TemporaryDirectory directory_;
  int port_;
  Process process_;
};

class OwnServers : public testing::Test {
 protected:
  void SetUp() override {
    if (geteuid() != 0) GTEST_SKIP() << "needs root to mount small disks";
  }
};

// No view reports a full disk, small commits still succeed, and the heartbeat is off.
TEST_F(OwnServers, FullDiskIsAnOutage) {
  OwnServer server("primary");
  Exporter exporter(server.Watched());
  exporter.Await(15, "it is up", [](const Page& p) { return p.Is("ha_service_up", kPostgres, 1); });
  EXPECT_TRUE(server.Ask("create table rows(x text)"));
  const std::string fill = "insert into rows select repeat('x', 1900) from generate_series(1, ";
  for (int n = 1 << 16; n > 0; n /= 2)
    while (server.Ask(fill + std::to_string(n) + ")")) {
    }
  exporter.Await(20, "it is down", [](const Page& p) {
    return p.Is("ha_service_up", kPostgres, 0) && (p.Is("postgres_ha_writes_refused", {{"reason", "disk_full"}}, 1) ||
                                                   // The WAL had no space either, so the server restarted and rejects
                                                   // all sessions.
                                                   p.Is("postgres_ha_member_state", {{"state", "broken"}}, 1));
  });
  // A single row may fit again by now, for example after the server has restarted.
  EXPECT_FALSE(server.Ask(fill + "65536)"));
  server.MakeRoom();
  exporter.Await(20, "it is up", [](const Page& p) { return p.Is("ha_service_up", kPostgres, 1); });
}

// Clients are refused when none but the reserved ones are left: from PostgreSQL 16 on there are two kinds.
TEST_F(OwnServers, ReservedConnectionsAreExported) {
  OwnServer server("primary");
  const bool two_kinds = std::stoi(server.Ask("show server_version_num").value_or("0")) >= 160000;
  Exporter exporter(server.Watched());
  exporter.Await(15, "they are counted",
                 [&](const Page& p) { return p.Is("postgres_ha_reserved_connections", {}, two_kinds ? 13 : 3); });
}

// Standbys without a name of their own are all called "walreceiver".
TEST_F(OwnServers, WalSendersWithTheSameNameAreDistinguished) {
  OwnServer server("primary");
  EXPECT_TRUE(server.Ask("select pg_create_physical_replication_slot('dr')"));
  TemporaryDirectory first, second;
  auto receive = [&](const TemporaryDirectory& to, const std::string& slot) {
    const std::string program = "exec $(ls -d /usr/lib/postgresql/*/bin | sort -V | tail -n 1)/pg_receivewal ";
    return std::vector<std::string>{
        "bash", "-c", program + "-h 127.0.0.1 -U postgres " + slot + " -D " + (to / "") + " -p " + server.port()};
  };
  Process one(receive(first, "-S dr"), {{"PGAPPNAME", "walreceiver"}});
  Process two(receive(second, ""), {{"PGAPPNAME", "walreceiver"}});
  Exporter exporter(server.Watched());
  exporter.Await(20, "both are there", [](const Page& p) {
    return p.Is("postgres_ha_replication_sender_state", {{"standby", "walreceiver dr"}, {"state", "streaming"}}, 1) &&
           p.Is("postgres_ha_replication_sender_state", {{"standby", "walreceiver 127.0.0.1"}, {"state", "streaming"}},
                1) &&
           p.Is("postgres_ha_slots", {}, 1);
  });
}

// PostgreSQL 12 has these functions only under their old names.
TEST_F(OwnServers, ServerWithoutNewerFunctionsIsUp) {
  OwnServer server("primary");
  for (std::string name : {"pg_snapshot_xmax(pg_snapshot)", "pg_current_snapshot()", "pg_current_xact_id()"})
    EXPECT_TRUE(server.Ask("set allow_system_table_mods = on; alter function " + name + " rename to no_" +
                           name.substr(0, name.find('('))));
  ExporterConfig config = server.Watched();
  config.more += "heartbeat: {enabled: true, interval: 500ms}\n";
  Exporter exporter(config);
  exporter.Await(15, "it is up", [](const Page& p) {
    return p.Is("ha_service_up", kPostgres, 1) && p.Has("postgres_ha_heartbeat_commit_duration_seconds");
  });
}

TEST_F(OwnServers, StandbyFedFromAnArchiveIsNotAnOutage) {
  OwnServer server("standby");
  Exporter exporter(server.Watched());
  exporter.Await(15, "it is a standby, and delayed on purpose", [](const Page& p) {
    return InState(p, "own", "standby") && p.Is("postgres_ha_replay_delay_seconds", {}, 60);
  });
  for (const Instant begin = Clock::now(); Clock::now() - begin < 3s;)
    ASSERT_FALSE(exporter.Scrape().Has("ha_service_up", kPostgres));
}

}  // namespace own_server_lab_test
