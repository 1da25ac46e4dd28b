#include "exporters/site-probe/eyes/check.h"

#include "common/net/ca_store.h"
#include "common/system/network_fault.h"

Reason ReasonOfLookup(const absl::Status& status) {
  if (absl::IsFailedPrecondition(status)) return Reason::kAddressDenied;
  if (absl::IsDataLoss(status)) return Reason::kNameFails;
  if (absl::IsNotFound(status)) return Reason::kNameNotFound;
  if (absl::IsResourceExhausted(status)) return Reason::kLocalError;
  const bool gone = NetworkFaultOf(status) == NetworkFault::kNoSuchName;
  return gone ? Reason::kNameNotFound : Reason::kNameTimeout;
}

CheckResult FailedLookup(const absl::Status& status, Duration took) {
  CheckResult result;
  result.reason = ReasonOfLookup(status);
  result.detail = std::string(status.message());
  result.phases[0] = took;
  return result;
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

CheckResult Try(const CheckOptions& check, const NetworkPolicy& network, const Deadline& deadline,
                KeptConnection* kept) {
  const Deadline until = deadline.AtMost(check.timeout);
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
  return std::visit(Kinds{own_network, until, kept}, check.what);
}
