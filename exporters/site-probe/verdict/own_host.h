#pragma once
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/evidence.h"
#include "exporters/site-probe/verdict/snapshot.h"

// What the exporter knows about its own host: its network, its clock, what it can reach, and its tunnels.

// How long a timeout waits for the anchors before it counts. This covers the slowest anchor.
inline constexpr Duration kMaxAnchorWait = std::chrono::seconds(10);

// Distinguishes a failed site from a failure of the exporter's own network. Anchors are reference targets outside, and
// a response from one of them proves the network. An anchor that has been unreachable for a minute while other outside
// targets responded is itself down, and is ignored.
class Anchors {
 public:
  void Configure(const std::vector<CheckOptions>& anchors);
  void Observe(const AnchorLook& look, Instant begin, Instant end);
  // Records that some target outside responded, such as another site.
  void NoteOutsideResponse(Instant at) { outside_responded_ = std::max(outside_responded_.value_or(at), at); }

  // Whether the network worked throughout the period. Unknown until the next polls decide it. Yes without anchors.
  Tri NetworkWorked(Instant begin, Instant end) const;
  // Whether all anchors that count are unreachable now.
  bool Isolated() const;
  AnchorsSnapshot Snapshot() const;

 private:
  struct Poll {
    Instant begin, end;
    bool responded;
  };
  struct Anchor {
    std::deque<Poll> polls;  // The newest is last.
    std::optional<Instant> responded;
    bool testable = true;  // The exporter can send its request.
  };
  bool Counts(const Anchor& anchor) const;

  std::map<std::string, Anchor> anchors_;
  std::optional<Instant> outside_responded_;
};

// Compares this host's clock with the Date headers of web servers, because certificates are verified against it.
//
// A server's time is carried forward on the monotonic clock, so it stays valid when the wall clock jumps. Each server
// has one vote, and so has this host. A certificate is therefore neither called expired because this host's clock is
// wrong, nor valid because its server's clock is.
class ClockComparison {
 public:
  void Configure(const SitesOptions& options);
  void Observe(const ClockLook& look, Instant end);
  // Changes the reason of `result` if its certificate's validity differs by the agreed time.
  void Correct(CheckResult& result, const Now& now) const;

 private:
  struct Offset {
    double seconds = 0;  // How far this host's clock is ahead. 0 if it is right or undisputed.
    bool by_majority = false;
  };
  Offset OffsetAt(const Now& now) const;

  std::map<std::string, double> origins_;  // The Unix time at the origin of Clock, by server.
};

// Separates failures of a target from limits of the exporter's own position. Its host may lack IPv6 or a CA, a router
// may lack hairpin NAT, and a site or resolver may accept only other clients. Such a failure counts only if the same
// kind of request has succeeded from here before, and this class remembers that across restarts.
class Reachability {
 public:
  // What was known about the network when a request was made.
  struct Conditions {
    bool network_worked = true;    // See Anchors.
    bool served_by_proxy = false;  // Clients are served at an address that belongs to no site.
  };

  void Configure(const SitesOptions& options);

  // These return what the look proves. The one for a path returns kVoid if the look has no request.
  Result Observe(const CheckLook& look, Conditions conditions);
  Result Observe(const PathLook& look, Conditions conditions);
  void Observe(const AnchorLook& look);

  bool HasResponded(const std::string& resolver) const { return responsive_resolvers_.contains(resolver); }
  bool HasLedToSite(const std::string& resolver) const { return site_resolvers_.contains(resolver); }
  // Why a site is down or unknown. Null if its last request passed or is missing.
  std::optional<Found> Explain(const SiteSnapshot& site, bool served_by_proxy) const;

  int saved_revision() const { return saved_revision_; }
  JsonObject Save() const;
  // Call Configure() afterwards, because the file may name sites and resolvers that have been removed.
  void Restore(JsonView file);

 private:
  void NoteIpv6Response();
  PollOutcome OutcomeAt(const std::string& address, const CheckResult& result) const;
  Result ClassifyAt(const std::string& site, PollOutcome outcome, Conditions conditions) const;

  std::string observer_site_;
  std::set<std::string> ipv6_anchors_;
  std::set<std::string> reached_sites_;         // These have served the exporter.
  std::set<std::string> responsive_resolvers_;  // These have given a conclusive response.
  std::set<std::string> site_resolvers_;        // These have returned the address of a site.
  bool has_ipv6_ = false;                       // Some server has responded over IPv6.
  int saved_revision_ = 0;
};

// Decides from WireGuard's counters whether a tunnel is up. If the peer has something to send, a received-bytes counter
// that stands still proves a failure. Otherwise, only a recent handshake proves anything, because a healthy idle tunnel
// has an old one.
class WireguardTracker {
 public:
  void Observe(const WireguardLook& look, const Now& now);

  // Whether the state file is readable and fresh.
  bool SourceUp(const Now& now) const;
  Tri Up(const std::string& public_key, const Now& now) const;
  std::optional<WireguardPeerState> StateOf(const std::string& public_key) const;

 private:
  struct Traffic {
    double received_bytes = 0, sent_bytes = 0;
    std::optional<Instant> last_received;
    std::optional<Instant> unanswered_since;  // When something was sent that needs a response.
  };
  absl::StatusOr<WireguardState> state_ = absl::UnavailableError("not read yet");
  std::map<std::string, Traffic> traffic_;  // By public key.
};
