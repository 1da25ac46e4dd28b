#pragma once
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/exporters/postgres-ha/lab/sql.h"
#include "tests/support/servers.h"
#include "tests/support/wait.h"

// The real servers, see tests/lab/postgres-ha.
class Lab : public Servers {
 public:
  static Lab& The();

  std::string Key(const std::string& member, const std::string& key) const;  // PG1_PORT
  std::string PatroniUrl(const std::string& member) const { return Key(member, "PATRONI_URL"); }
  int PatroniPort(const std::string& member) const;
  std::string Password(const std::string& role) const;  // exporter, bare, app, superuser

  // Whether that script of tests/lab succeeds.
  bool Do(const std::string& script, const std::string& verb,
          const std::vector<std::string>& words = {}) const {
    return Run(script, verb, words).code == 0;
  }
  // As superuser; "" and a failure of the test when it does not work.
  std::string Sql(const std::string& member, const std::string& statement,
                  const std::string& database = "postgres") const;
  Session::Login LoginOf(const std::string& member, const std::string& role,
                         const std::string& database = "postgres") const;

  std::string Leader() const;   // on-premise, by SQL
  std::string Replica() const;  // the other one
  // Waits until the leader leads, and both others stream from it and are told so by Patroni.
  void AwaitHealthy() const;

 private:
  Lab();
  bool Healthy() const;
};

// A fault of a member, or of a part of it.
struct Fault : ServerFault {
  Fault(const std::string& begin, const std::string& end, const std::string& member)
      : ServerFault(Lab::The(), "patroni", begin, end, {member}) {}
  Fault(const std::string& begin, const std::string& end, const std::string& member,
        const std::string& part)
      : ServerFault(Lab::The(), "patroni", begin, end, {member, part}) {}
};
inline Fault Frozen(const std::string& member, const std::string& part = "all") {
  return {"stop", "cont", member, part};
}
inline Fault Killed(const std::string& member) { return {"kill", "start", member}; }

// Every test begins with a healthy lab.
class LabTest : public testing::Test {
 protected:
  void SetUp() override { lab.AwaitHealthy(); }
  Lab& lab = Lab::The();
};
