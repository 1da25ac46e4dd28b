#pragma once
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/support/program.h"
#include "tests/support/servers.h"
#include "tests/support/wait.h"

// The real servers, see tests/lab/redis: r1 to r3, s1 to s3.
class RedisLab : public Servers {
 public:
  static RedisLab& The();

  std::string Address(const std::string& server) const;  // as it announces itself
  // What that script says.
  std::string Do(const std::string& verb, const std::vector<std::string>& words = {}) const;
  // As the configuration names it: with rediss:// where there is TLS.
  std::string Url(const std::string& server) const;
  // A command as admin.
  std::string Cli(const std::string& server, std::vector<std::string> words) const;
  std::string Master() const;                 // r1 to r3
  std::vector<std::string> Replicas() const;  // the two others

  // With `tls` nobody is let in without a certificate.
  bool Start(bool tls);

 private:
  RedisLab() : Servers("redis") {}
};

struct RedisFault : ServerFault {
  RedisFault(const std::string& begin, const std::string& end, const std::string& server)
      : ServerFault(RedisLab::The(), "redis", begin, end, {server}) {}
};

// As long as it lives, no Sentinel fails over a master that is away for a moment.
struct PatientSentinels {
  PatientSentinels() { Set("60000"); }
  ~PatientSentinels() { Set(RedisLab::The()["DOWN_AFTER_MS"]); }
  void Set(const std::string& down_after_milliseconds) {
    for (std::string sentinel : {"s1", "s2", "s3"})
      RedisLab::The().Cli(sentinel, {"SENTINEL", "SET", "mymaster", "down-after-milliseconds",
                                     down_after_milliseconds});
  }
};

// The program under test, told of one Sentinel and logged in with the rights that the documentation
// asks for.
class RedisExporter : public Program {
 public:
  // `sentinel`: the seed, as a name of the lab or an address.
  // `more`: further keys of the deployment, a line each; `wrapper`: what starts the program.
  explicit RedisExporter(const std::string& sentinel = "s1",
                         const std::vector<std::string>& more = {},
                         const std::vector<std::string>& wrapper = {});
  // Everything is found and answers, and the verdict knows the master.
  Page AwaitHealthy() const;
  int ConnectionsTo(const std::string& server) const;
};

// The labels of the service's ha_* metrics, with one more.
Labels Scope(const Labels& more = {});
// Whether the target of that kind answered at the scrape.
bool Succeeds(const Page& page, const std::string& kind, const std::string& server);

// Every test begins with a healthy lab.
class RedisLabTest : public testing::Test {
 protected:
  void SetUp() override { lab.Do("wait"); }
  RedisLab& lab = RedisLab::The();
};
