#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/cause.h"
#include "common/verdict/failure_window.h"
#include "common/verdict/service.h"
#include "exporters/redis-sentinel/verdict/members/membership.h"

// Why any client on another host would meet this error, whatever its login. Null if only the exporter might.
const Cause* CauseForAllClients(const absl::Status& error);
// The same, or else why the server rejects the application. Null if the server did not respond.
const Cause* CauseForApplication(const absl::Status& error);

// Tracks whether the servers of one replication set serve clients that connect now. The regular polls cannot tell,
// because their sessions outlive a full client table, an expired certificate and a changed password.
class NewClients {
 public:
  // `has_route`: clients use a fixed address, so they need no Sentinel to find the master.
  void Configure(const DeploymentOptions& options, bool has_route);

  // These return a failed attempt if the poll shows that clients cannot use the service. `server` is a node or a
  // Sentinel.
  std::optional<Attempt> ObserveServer(const Look& poll, const std::string& server, const absl::Status& status,
                                       const Membership& members);
  std::optional<Attempt> ObserveApplication(const Look& poll, const ApplicationLook& look, const Membership& members);

  // The failures that keep new clients from the service: that of the master, of the application, or of all Sentinels
  // that could tell them where the master is. Empty if there is none.
  std::vector<Found> Blocking(const Membership& members, Instant now) const;
  // Whether clients ask the Sentinels for a working master that these no longer know.
  bool CannotFindMaster(const Membership& members, Instant now) const {
    return needs_sentinels_ && members.IsMasterOrphaned(now);
  }
  // The failures of any server, and the checks that could not be made, each with its error.
  struct Trouble {
    Found found;
    std::string error;
  };
  std::vector<Trouble> Troubles(Instant now) const;

  // Whether the latest new client of a server, or its application, got no response, although its regular polls do.
  bool LeavesUnanswered(const std::string& server, Instant now) const;
  // The checks of a server that have had no response for a minute or since a failure, which proves nothing about other
  // clients.
  FailedMeasurements Unmeasured(const std::string& server, Instant now) const;
  // Whether the application's latest login and command succeeded on this node.
  bool ServesApplication(const std::string& node, Instant now) const;

 private:
  // An unanswered connection, and how many the server had accepted until then.
  struct Unanswered {
    Instant at;
    Info::Number connections;
    Instant since;                 // The first of those in a row.
    bool follows_failure = false;  // The server failed the check before these, and may still do so.
  };
  struct Check {
    const Cause* cause = nullptr;  // Null after a success, and while an unanswered connection proves nothing.
    std::string error;
    Instant at{};
    std::optional<Instant> succeeded;
    std::optional<Unanswered> unanswered;
  };

  Check& CheckOf(const std::string& server, std::map<std::string, Check>& checks, Instant now) const;
  static void Record(const Look& poll, const std::string& server, const absl::Status& status, const Cause* cause,
                     const Membership& members, Check& check);
  std::optional<Attempt> AttemptOf(const Look& poll, const std::string& server, const Check& check,
                                   const Membership& members) const;
  const Cause* FailureOf(const Check& check, Instant now) const;
  const Cause* FailureOf(const std::string& server, Instant now) const;

  Duration stale_after_{};
  bool needs_sentinels_ = true;
  std::map<std::string, Check> servers_;
  std::map<std::string, Check> applications_;  // By node.
};

// Measures the address through which clients write, such as a proxy or a Kubernetes Service, as a service of its own.
// It is up while a new connection reaches the master and the application's command succeeds. It is not a server: the
// registries never learn its address.
class WriteRoute {
 public:
  // `master` holds the options of the master's own service.
  WriteRoute(const ServiceOptions& master, const DeploymentOptions& options, const RedisAddress& address);
  void Configure(const ServiceOptions& master, const DeploymentOptions& options, const RedisAddress& address);

  // `master_is_known`: the exporter can tell whether the master is up, so its own network works.
  void Observe(const Look& poll, const RouteLook& look, const Membership& members, bool master_is_known,
               const Now& now);

  const std::string& address() const { return address_; }
  // Of the latest poll that failed or proved nothing. Null if there was none.
  const Cause* cause() const { return cause_; }
  const std::string& error() const { return error_; }
  const Service& service() const { return service_; }
  // The nodes to which it has been seen to lead while they were the master.
  const std::set<std::string>& masters_reached() const { return masters_reached_; }
  // What its name resolves to, as HOST:PORT. Empty if that is unknown, or if the name has been seen to move.
  std::vector<std::string> FixedAddresses() const;

 private:
  std::string address_;
  int port_ = 0;
  std::vector<std::string> hosts_;
  bool has_moved_ = false;
  std::set<std::string> masters_reached_;
  Service service_;
  FailureWindow failures_;
  std::string master_;  // At the latest poll.
  const Cause* cause_ = nullptr;
  std::string error_;
};
