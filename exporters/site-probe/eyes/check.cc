#include "exporters/site-probe/eyes/check.h"

#include <algorithm>

#include "common/net/ca_store.h"
#include "common/net/distance.h"
#include "common/net/net.h"
#include "common/system/network_fault.h"

ResolvedName JustResolved(const std::string& host) {
  return {host, Resolve(host, Deadline::In(Duration::zero())).value_or(std::vector<std::string>())};
}

Reason ReasonOfLookup(const absl::Status& status) {
  if (absl::IsFailedPrecondition(status)) return Reason::kAddressDenied;
  if (absl::IsDataLoss(status)) return Reason::kNameFails;
  if (absl::IsNotFound(status)) return Reason::kNameNotFound;
  if (absl::IsResourceExhausted(status)) return Reason::kLocalError;
  const bool gone = NetworkFaultOf(status) == NetworkFault::kNoSuchName;
  return gone ? Reason::kNameNotFound : Reason::kNameTimeout;
}

CheckResult FailedLookup(const absl::Status& status, Duration took) {
  return {.reason = ReasonOfLookup(status), .detail = std::string(status.message()), .phases = {took}};
}

Reason ReasonOfCertificate(const std::optional<PeerCertificate>& certificate) {
  switch (certificate ? certificate->fault : CertificateFault::kOther) {
    case CertificateFault::kExpired:
      return Reason::kCertificateExpired;
    case CertificateFault::kNotYetValid:
      return Reason::kCertificateNotYetValid;
    case CertificateFault::kSelfSigned:
      return Reason::kCertificateSelfSigned;
    case CertificateFault::kUntrusted:
      return Reason::kCertificateUntrusted;
    case CertificateFault::kWrongName:
      return Reason::kCertificateWrongName;
    default:
      return Reason::kCertificateRefused;
  }
}

void JudgeTrust(const TlsOptions& tls, CheckResult& result) {
  result.by_ca_file = !tls.ca_file.empty();
  // Users reject such a certificate whichever CAs they trust. A proxy presents one when it has lost the site's own.
  const bool is_misnamed =
      tls.verify == TlsOptions::Verify::kFull && result.certificate && result.certificate->is_for_other_name;
  if (HasUnknownIssuer(result.reason) && result.by_ca_file && is_misnamed)
    result.reason = Reason::kCertificateWrongName;
  if (result.reason == Reason::kCertificateUntrusted && !result.by_ca_file && !HasSystemCas()) {
    result.reason = Reason::kLocalError;
    result.detail = "this host has no CA certificates (package ca-certificates)";
  }
}

namespace {

bool HasTimedOut(const CheckResult& result) {
  using enum Reason;
  constexpr Reason kTimeouts[] = {kConnectTimeout, kTlsTimeout, kNoAnswer, kSlowHeaders, kSlowBody, kNoReply};
  return std::ranges::count(kTimeouts, result.reason) > 0;
}

// A ping or a DNS query opens no connection, and needs no allowance: its timeout is enough to send it three times.
Connecting ConnectingOf(const CheckResult& result) {
  const auto time_of = [&](HttpPhase phase) { return result.phases.at(static_cast<std::size_t>(phase)); };
  const int redirects = result.wire.redirects;
  if (result.reason != Reason::kConnectTimeout && result.reason != Reason::kUnreachable)
    return {.has_succeeded = true, .took = time_of(HttpPhase::kConnect), .connections = redirects + 1};
  // The time for the last connection says nothing, but each response before it took at least a round trip.
  return {.has_succeeded = redirects > 0, .took = time_of(HttpPhase::kWait), .connections = redirects};
}

std::string TimeoutKeyOf(const CheckOptions& check) {
  if (check.name == kPublicCheck) return "defaults.timeout";
  return check.name == kProviderCheck ? "provider.timeout" : "the timeout of the check";
}

CheckResult TryOnce(const CheckOptions& check, const NetworkPolicy& network, const Deadline& deadline,
                    KeptConnection* kept, Duration allowance) {
  const Deadline until = deadline.AtMost(check.timeout + allowance);
  NetworkPolicy own_network = network;
  own_network.ip_version = check.ip_version;
  struct Kinds {
    const NetworkPolicy& network;
    const Deadline& until;
    KeptConnection* kept;
    CheckResult operator()(const HttpCheck& c) const { return TryHttp(c, network, until, kept); }
    CheckResult operator()(const TcpCheck& c) const { return TryTcp(c, network, until); }
    CheckResult operator()(const PingCheck& c) const { return TryPing(c, network, until); }
    CheckResult operator()(const DnsCheck& c) const { return TryDns(c, network, until); }
  };
  CheckResult result = std::visit(Kinds{own_network, until, kept}, check.what);
  if (check.allows_for_distance) result.allowance = NextAllowance(allowance, ConnectingOf(result));
  if (HasTimedOut(result)) result.detail += " (see " + TimeoutKeyOf(check) + ")";
  return result;
}

}  // namespace

CheckResult Try(const CheckOptions& check, const NetworkPolicy& network, const Deadline& deadline, KeptConnection* kept,
                Duration allowance) {
  CheckResult result = TryOnce(check, network, deadline, kept, allowance);
  const bool has_failed = HasTimedOut(result) && (kept == nullptr || !kept->waits());
  if (!has_failed || !HadTooLittleTime(check.timeout, result.allowance - allowance)) return result;
  return TryOnce(check, network, deadline, kept, result.allowance);
}

Duration ReserveForDistance(const CheckOptions& check) {
  return check.allows_for_distance ? check.timeout + kMaxAllowance : Duration::zero();
}
