#pragma once
#include <string_view>

#include "common/verdict/proof.h"

// Why an attempt failed. Each kind of failure has its own value of the label `reason`.
enum class Reason {
  kPassed,
  // Before there is a connection.
  kNameNotFound,
  kNameFails,
  kNameTimeout,
  kAddressDenied,
  kConnectRefused,
  kConnectTimeout,
  kUnreachable,
  // TLS, and the certificate of the server.
  kTlsTimeout,
  kTlsFailed,
  kCertificateExpired,
  kCertificateNotYetValid,
  kCertificateSelfSigned,
  kCertificateUntrusted,
  kCertificateWrongName,
  kCertificateRefused,
  kOurCertificateRefused,
  kCertificateEarly,
  kClockWrong,  // According to the clocks of other servers. See ClockComparison.
  // The response is missing or incomplete.
  kNoAnswer,
  kSlowHeaders,
  kSlowBody,
  kReset,
  kClosed,
  kCutHeaders,
  kCutBody,
  kNotHttp,
  kLongHeaders,
  kLongBody,
  // The response is not the expected one.
  kDenied,
  kStatus,
  kRedirect,
  kRedirectLoop,
  kTextMissing,
  kTextForbidden,
  kNotJson,
  kJsonDiffers,
  kDependencyDown,
  kDependencyUnreported,
  kGreetingWrong,
  kGreetingRefused,
  kNoReply,  // To a ping or a DNS query.
  kPacketTooLarge,
  // Responses of a DNS server.
  kDnsError,
  kDnsDeniesAll,
  kDnsRefused,
  kDnsNoAddress,
  kDnsForeign,
  // Faults on the side of the exporter, which say nothing about the server.
  kProxyFailed,
  kLocalError,  // No descriptors, no memory, or an unreadable file.
};

std::string_view ReasonName(Reason reason);   // "certificate_expired"
std::string_view ReasonWords(Reason reason);  // "the certificate has expired"
PollOutcome OutcomeOf(Reason reason);         // What it means for the service.

// Whether a certificate was rejected because this host does not trust its issuer.
constexpr bool HasUnknownIssuer(Reason reason) {
  return reason == Reason::kCertificateUntrusted || reason == Reason::kCertificateSelfSigned;
}
