#include "tests/exporters/postgres-ha/lab/lab.h"

#include <stdlib.h>

#include <fstream>

#include "tests/support/page.h"

using namespace std::chrono_literals;

namespace {

std::string Upper(std::string s) {
  for (char& c : s) c = static_cast<char>(toupper(c));
  return s;
}

[[maybe_unused]] testing::Environment* const environment =
    testing::AddGlobalTestEnvironment(new ServersEnvironment(Lab::The()));

}  // namespace

Lab& Lab::The() {
  static Lab lab;
  return lab;
}

// The fastest that Patroni allows.
Lab::Lab() : Servers("postgres-ha") {
  setenv("LAB_TTL", "20", 0);
  setenv("LAB_LOOP_WAIT", "2", 0);
  setenv("LAB_RETRY_TIMEOUT", "3", 0);
}

std::string Lab::Key(const std::string& member, const std::string& key) const {
  return (*this)[Upper(member) + "_" + key];
}
int Lab::PatroniPort(const std::string& member) const {
  return std::atoi(Key(member, "PATRONI_PORT").c_str());
}

std::string Lab::Password(const std::string& role) const {
  std::string password;
  std::getline(std::ifstream(Key(role, "PASSWORD_FILE")), password);
  return password;
}

Session::Login Lab::LoginOf(const std::string& member, const std::string& role,
                            const std::string& database) const {
  std::string user = role == "superuser" ? (*this)["SUPERUSER"] : Key(role, "USER");
  return {Port(member), user, Password(role), database};
}

std::string Lab::Sql(const std::string& member, const std::string& statement,
                     const std::string& database) const {
  Session session(LoginOf(member, "superuser", database));
  auto answer = session.Ask(statement);
  EXPECT_TRUE(answer) << member << ": " << statement << ": " << session.error();
  return answer.value_or("");
}

std::string Lab::Leader() const {
  for (std::string member : {"pg1", "pg2"}) {
    Session session(LoginOf(member, "superuser"));
    if (session.Ask("SELECT pg_is_in_recovery()") == "f") return member;
  }
  return "";
}

std::string Lab::Replica() const { return Leader() == "pg1" ? "pg2" : "pg1"; }

bool Lab::Healthy() const {
  std::string leader = Leader();
  if (leader.empty()) return false;
  Session session(LoginOf(leader, "superuser"));
  if (session.Ask("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'") != "2")
    return false;
  auto is = [&](const std::string& member, const std::string& role) {
    return Fetch(PatroniPort(member), "/" + role, Deadline::In(2s)).code == 200;
  };
  return is(leader, "primary") && is(leader == "pg1" ? "pg2" : "pg1", "replica") &&
         is("pgc1", "standby-leader");
}

void Lab::AwaitHealthy() const {
  ASSERT_TRUE(ServerEventually(60, "the lab is healthy", [&] { return Healthy(); }));
}
