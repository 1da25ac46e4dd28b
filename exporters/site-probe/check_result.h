#pragma once
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/endpoint/http_response_info.h"
#include "common/endpoint/peer_certificate.h"
#include "exporters/site-probe/reason.h"

// The phases of an attempt, in the order of HttpPhase.
inline constexpr std::array<std::string_view, 5> kCheckPhases = {"resolve", "connect", "tls", "wait", "transfer"};

struct DnsRecordCounts {
  int answer = 0;
  int authority = 0;
  int additional = 0;
};

// Details of an attempt that only /probe exports. None of them affects the verdict.
struct WireDetails {
  std::string address = {};  // The server's IP address. Empty or a name if the exporter has not resolved it.
  std::optional<NegotiatedTls> tls = {};
  HttpResponseInfo response = {};
  int redirects = 0;
  Duration round_trip = {};                     // Of the ping that got a reply.
  std::optional<DnsRecordCounts> records = {};  // In the response to the A query.
};

// Whether an HTTP status rejects the client, whatever the state of the server.
bool IsDenial(int http_status);

// The result of one attempt of a check.
struct CheckResult {
  Reason reason = Reason::kLocalError;
  std::string detail = {};  // The error message, which names the target. Empty if the check passed.
  // The phases add up to the duration of the attempt. The phase in which it failed gets the remaining time.
  std::array<Duration, kCheckPhases.size()> phases{};
  int status = 0;                                            // The HTTP status, or 0 if none was received.
  std::optional<PeerCertificate> certificate{};              // Also set if the certificate was rejected.
  std::vector<std::pair<std::string, bool>> dependencies{};  // Those that the response reports, by name.
  bool by_ca_file = false;  // The certificate was verified against a configured ca_file.
  WireDetails wire = {};
  std::vector<std::string> failing_addresses = {};  // Other addresses of the checked name. See OtherAddresses.
  bool another_address_serves = false;  // It has failed at `wire.address`, and lately passed at another of the name.
  // The request failed at a private address of no site, which may be another host for the resolver's clients.
  bool at_doubtful_address = false;
  bool has_left_server = false;  // A redirect has led to another host or port.
  std::string ended_at = {};     // The last URL, without its query. Empty unless a redirect has led to another page.
  double lost_ratio = 0;         // Of the counted echoes of a ping that passed.
  Duration allowance = {};       // What the distance of the server adds to the check's timeout.
  // The paths of the needed dependencies that are reported as down. The verdict decides whether that fails the check.
  std::vector<std::string> lacks = {};
  std::vector<std::string> unreported_needs = {};  // The paths of those whose state the response does not report.

  bool responded() const { return status > 0 || certificate; }  // The server responded, whatever that proves.
  bool passed() const { return reason == Reason::kPassed; }
  bool is_server_error() const { return reason == Reason::kStatus && status >= 500 && !IsDenial(status); }
  // What the attempt means for the service. A certificate that the configured ca_file does not cover proves nothing,
  // because that file may be out of date and users do not have it.
  PollOutcome outcome() const;
  // What it means for one of the user's own checks, which fails if the server's response is not the configured one.
  PollOutcome own_check_outcome() const;
  bool fails_own_check() const;
  // A ping passes with one reply, but its host may still lose most packets.
  bool fails_mostly() const { return fails_own_check() || lost_ratio >= 0.5; }
  // Whether the server rejects or rate-limits the exporter, so that an early retry can only do harm.
  bool rejected() const;
  // Whether the server denies the request itself. A rate limit, a proxy or a captive portal is aimed at this client.
  bool forbidden() const;
  // Whether the attempt failed with a certificate that is not valid.
  bool has_bad_certificate() const;
  Duration took() const;
  // The result as the log and the status page report it.
  absl::Status ToStatus() const;
};

// What the eye of a failing check needs to know after a restart or reload.
struct OpenFailure {
  std::string address = {};  // Where the check has failed. Empty if it had no address.
  bool operator==(const OpenFailure&) const = default;
};
