#pragma once
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "common/verdict/evidence_queue.h"
#include "common/verdict/tri.h"
#include "exporters/site-probe/check_result.h"

// The observations that the eyes post on the board.

struct CheckLook {
  std::string site, check;
  CheckResult result;
  std::string address = {};  // For the public check: the site's address to which the request went.
};

// A DNS server's response to a query for the addresses of a name.
struct DnsResult {
  Reason reason = Reason::kLocalError;  // kPassed means that there are addresses.
  std::string detail = {};
  bool responded = false;  // A DNS message arrived, whatever its content.
  std::vector<std::string> addresses = {};
  std::optional<uint32_t> ttl_seconds = {};
  Duration lookup{};  // The time spent resolving the server's own name.
  Duration took{};
  std::string server_address = {};
  std::optional<DnsRecordCounts> records = {};  // In the response to the A query.

  // Whether the response is about this name. It is not if the server refuses the exporter or denies every name.
  bool conclusive() const { return responded && reason != Reason::kDnsRefused && reason != Reason::kDnsDeniesAll; }
};

// A resolver's destination is the name of a site, or one of these.
inline constexpr char kSeveralSites[] = "mixed";
inline constexpr char kForeignAddress[] = "foreign";  // Only addresses that belong to no site.
inline constexpr char kNoAddress[] = "none";

// One client path: where a resolver sends its clients, and whether they are served there.
struct PathLook {
  std::string resolver;
  DnsResult dns;
  std::string destination;
  // The request to the resolved address. Absent if there is no new result, or if clients do not use this resolver.
  std::optional<CheckResult> http;
};

// Addresses of no site that a resolver returns together with those of `site`, such as a forgotten old server.
struct ForeignAddressLook {
  std::string resolver, site;
  std::map<std::string, std::optional<CheckResult>> results;  // By address. Absent if there is no new result.
};

struct AnchorLook {
  std::string anchor;
  Tri responded;  // Unknown if the exporter cannot send the request, whatever the state of its network.
};

struct WireguardPeerState {
  std::string interface;
  double handshake_unix_seconds = 0;  // WireGuard reports 0 if there has been none.
  double received_bytes = 0, sent_bytes = 0;
  int keepalive_seconds = 0;  // WireGuard reports 0 if keepalives are off.
};

struct WireguardState {
  std::map<std::string, WireguardPeerState> peers;  // By public key.
  double written_unix_seconds = 0;
};

inline constexpr Duration kWireguardInterval = std::chrono::seconds(10);
struct WireguardLook {
  absl::StatusOr<WireguardState> state = absl::UnavailableError("not read yet");
};

// The current time according to a web server.
struct ClockLook {
  std::string server;
  double unix_seconds = 0;
};

// Completes an announced poll that sent no request or is still waiting for the response.
struct NothingNew {};

struct ResolvedName {
  std::string name = {};
  std::vector<std::string> addresses = {};
};

struct SiteEvidence : Look {
  std::variant<CheckLook, PathLook, ForeignAddressLook, AnchorLook, WireguardLook, ClockLook, NothingNew> observation;
  ResolvedName resolved = {};  // The name that the poll has looked up. It has no addresses if that failed.
};

// While a site fails, the provider check runs only once in this many intervals, to spare the server.
inline constexpr int kProviderBackoffIntervals = 3;
