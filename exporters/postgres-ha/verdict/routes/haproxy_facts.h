#pragma once
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/deadline.h"
#include "exporters/postgres-ha/verdict/members/members.h"

// How old what a HAProxy says may be: three looks, and the deadline of the last one.
constexpr Duration kHaproxyFresh = std::chrono::seconds(3);

struct HaproxyStatus {
  struct Server : HaproxyServer {
    std::optional<Instant> changed;
    std::string member;  // The label of the member behind it, if one matches.
    // Whether it gets sessions that its role does not call for, or none that it does. Absent if its role is unknown.
    std::optional<bool> mismatch;
    bool for_writes = false;  // It belongs to the write proxy.
    bool for_reads = false;   // It belongs to the proxy that `ro_proxy` names.
  };
  std::string site, name;
  bool responded = false;
  std::vector<Server> servers;
};

// What the HAProxies of a data set say, and where that contradicts SQL.
class HaproxyFacts {
 public:
  void Step(const std::string& site, const HaproxyLook& look, Instant end);
  // Call it after Step(). The last result is kept while no proxy is recognised, as during a failover.
  void Recognise(const SiteOptions& site, const std::string& url, const Members& members);
  // The name of the write proxy: a recognised one, or else the configured one.
  std::string WriteProxyOf(const std::string& site, const HaproxyOptions& haproxy) const;
  // Returns the configured HAProxies whose last poll is fresh.
  std::vector<HaproxyStatus> Status(const DataSetOptions& options, const Members& members, const Roles& roles,
                                    Instant now) const;

 private:
  // When the status of a server changed. HAProxy says an age in whole seconds, which would make the
  // moment waver from look to look: it stays until the age contradicts it.
  struct Change {
    Instant at;
    double age_seconds;
  };
  using Changes = std::map<std::pair<std::string, std::string>, Change>;  // by proxy, server
  struct Polled {
    HaproxyLook look;
    Instant end;
    Changes changes;
    std::set<std::string> write_proxies;  // Those that were recognised.
  };
  static Changes ChangesOf(const HaproxyLook& look, Instant end, const Changes& before);

  std::map<std::pair<std::string, std::string>, Polled> seen_;  // by site, name
};

// A way by which clients would reach a member as the leader, and which the canary does not test.
struct Backend {
  enum class Kind {
    kHaproxy,      // HAProxy's write proxy lists the address.
    kPooler,       // It is that of a configured PgBouncer on the member's machine.
    kApplication,  // The application's login, at such an address or else at the member's own.
  };
  struct Session {
    Answer answer;
    std::string error;
    Landing landed_on;
  };
  Kind kind;
  MemberId member;
  HostPort address;
  Duration interval = {};
  Seen<Session> session = {};
};

// The backends of a data set, and what a new session has met at each.
class Backends {
 public:
  void Update(const DataSetOptions& options, const Members& members, const std::vector<HaproxyStatus>& haproxies);
  void Observe(const BackendLook& look, Landing landed_on, Instant end);
  // A test at the leader only explains a failure of the same test elsewhere, so it rests while all succeed.
  bool NeedsTest(const std::string& name, const MemberId& leader) const;
  const std::map<std::string, Backend>& all() const { return all_; }  // By name: "host:port" or "role@host:port".
  int revision() const { return revision_; }

 private:
  std::map<std::string, Backend> all_;
  int revision_ = 0;
};
