#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/guarded.h"
#include "common/http/client.h"
#include "common/net/certificate.h"
#include "exporters/site-probe/check_result.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/evidence.h"
#include "exporters/site-probe/reason.h"

// Runs one attempt of a check. Like a new client, it opens a new connection, unless the check keeps its connection.

inline constexpr char kUserAgent[] = "sentinel-site-probe";

// What the last full handshake with a server showed. Hundreds of checks may query one server. One of them verifies the
// certificate for all, and the others resume their sessions, which saves the server a signature for each.
struct SharedCertificate {
  Instant at = {};
  std::optional<PeerCertificate> certificate = {};
  // When a handshake last failed. One address may stand for a pool of servers that share their ticket keys, and a
  // resumed session would hide the one with the bad certificate.
  std::optional<Instant> failed_at = {};
};

// What an attempt passes on to the next one. A kept connection is replaced after a while, because only a full handshake
// shows the certificate.
struct KeptConnection {
  std::unique_ptr<HttpClient> client = nullptr;  // Null if nothing is kept.
  Instant since = {};
  // Also keeps a request that the server has accepted but not responded to in time. The next attempt waits for that
  // response and sends nothing.
  bool waits_out = false;
  std::string waiting_url = {};
  // Resumes TLS sessions for a minute, or until an attempt fails or the HTTP status changes. Checks that measure
  // outages must not, because a session keeps working for a while after users have begun to reject the certificate.
  bool resumes = false;
  std::shared_ptr<HttpMemory> memory = nullptr;
  std::shared_ptr<Guarded<SharedCertificate>> verified = nullptr;  // Shared by all checks of the same server.
  bool verifies_alone = false;                                     // `verified` is no longer shared.
  std::optional<PeerCertificate> certificate = {};                 // The last one that `client` has seen.
  int status = 0;
  bool waits() const { return client != nullptr && client->waits(); }
};

// `allowance` is that of the previous result. An attempt that shows it to be much too small is repeated at once.
CheckResult Try(const CheckOptions& check, const NetworkPolicy& network, const Deadline& deadline,
                KeptConnection* kept = nullptr, Duration allowance = {});
// How much longer than the check's timeout Try() may take for a distant server.
Duration ReserveForDistance(const CheckOptions& check);

// Try() calls one of these, according to the kind of check.
CheckResult TryHttp(const HttpCheck& check, const NetworkPolicy& network, const Deadline& deadline,
                    KeptConnection* kept = nullptr);
CheckResult TryTcp(const TcpCheck& check, const NetworkPolicy& network, const Deadline& deadline);
CheckResult TryPing(const PingCheck& check, const NetworkPolicy& network, const Deadline& deadline);
CheckResult TryDns(const DnsCheck& check, const NetworkPolicy& network, const Deadline& deadline);

// The addresses of a name that an attempt has just resolved. It does not wait.
ResolvedName JustResolved(const std::string& host);
// Classifies an error of AddressesOf() or VisitorAddressesOf().
Reason ReasonOfLookup(const absl::Status& status);
// The result of an attempt whose lookup failed after `took`.
CheckResult FailedLookup(const absl::Status& status, Duration took);
// Why a client rejects this certificate.
Reason ReasonOfCertificate(const std::optional<PeerCertificate>& certificate);
// If the attempt failed because of an unknown issuer, determines whether the exporter's own CAs may be the cause.
void JudgeTrust(const TlsOptions& tls, CheckResult& result);
// Sends the A and AAAA queries together. The name counts as having no address only if both are answered.
// If `edns` is given, it selects whether EDNS is used. A timeout inverts it for the next call, because some servers
// drop queries that they do not understand.
DnsResult QueryAddresses(const DnsServer& server, const std::string& name, const NetworkPolicy& network,
                         const Deadline& deadline, bool* edns = nullptr);

// Echoes that have a reply are this far apart, because many firewalls admit only one a second.
inline constexpr Duration kEchoSpacing = std::chrono::milliseconds(1100);
// Pings the first of these addresses, and if that fails, the first one of the other IP version.
CheckResult PingAny(const std::vector<std::string>& addresses, const PingCheck& check, const Deadline& deadline);
// Whether these bytes, without their IP header, are the reply to the echo request with this number.
bool IsEchoReply(const char* bytes, std::size_t size, bool v6, unsigned short number);
