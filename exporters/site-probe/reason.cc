#include "exporters/site-probe/reason.h"

namespace {

struct Row {
  Reason reason;
  PollOutcome outcome;
  std::string_view name, words;
};

// In the order of Reason.
constexpr Row kRows[] = {
    {Reason::kPassed, PollOutcome::kWorking, "passed", "works"},
    {Reason::kNameNotFound, PollOutcome::kRefusingWork, "name_not_found", "its name has no address"},
    // Like a timeout, this counts only while the anchors respond.
    {Reason::kNameFails, PollOutcome::kSilent, "name_fails",
     "its name does not resolve while others do: its name servers or DNSSEC signatures may have failed"},
    {Reason::kNameTimeout, PollOutcome::kLocalError, "name_timeout",
     "the resolver of this host cannot resolve its name"},
    {Reason::kAddressDenied, PollOutcome::kLocalError, "address_denied",
     "the key `network` does not allow this address"},
    {Reason::kConnectRefused, PollOutcome::kClosed, "connect_refused", "connection refused"},
    {Reason::kConnectTimeout, PollOutcome::kSilent, "connect_timeout", "no connection in time"},
    {Reason::kUnreachable, PollOutcome::kSilent, "unreachable", "the address is unreachable"},
    {Reason::kTlsTimeout, PollOutcome::kSilent, "tls_timeout", "connected, but no TLS handshake in time"},
    {Reason::kTlsFailed, PollOutcome::kRefusingWork, "tls_failed", "the TLS handshake fails"},
    {Reason::kCertificateExpired, PollOutcome::kRefusingWork, "certificate_expired", "the certificate has expired"},
    // The likely cause is this host's clock: without a battery it is wrong until it has synchronised.
    {Reason::kCertificateNotYetValid, PollOutcome::kLocalError, "certificate_not_yet_valid",
     "the certificate is not valid yet, or the clock of this host is late"},
    {Reason::kCertificateSelfSigned, PollOutcome::kRefusingWork, "certificate_self_signed",
     "the certificate is self-signed"},
    {Reason::kCertificateUntrusted, PollOutcome::kRefusingWork, "certificate_untrusted",
     "the issuer of the certificate is not trusted, or the intermediate certificate is missing"},
    {Reason::kCertificateWrongName, PollOutcome::kRefusingWork, "certificate_wrong_name",
     "the certificate is for another name"},
    {Reason::kCertificateRefused, PollOutcome::kRefusingWork, "certificate_refused", "the certificate is refused"},
    {Reason::kOurCertificateRefused, PollOutcome::kRejectsExporter, "our_certificate_refused",
     "the client certificate is missing or rejected"},
    {Reason::kCertificateEarly, PollOutcome::kRefusingWork, "certificate_early", "the certificate is not valid yet"},
    {Reason::kClockWrong, PollOutcome::kLocalError, "clock_wrong",
     "the certificate has expired by the clock of this host, but is valid by the clocks of other servers"},
    {Reason::kNoAnswer, PollOutcome::kSilent, "no_answer", "connected, but no response in time"},
    {Reason::kSlowHeaders, PollOutcome::kSilent, "slow_headers", "the response headers did not end in time"},
    {Reason::kSlowBody, PollOutcome::kSilent, "slow_body", "the response did not end in time"},
    {Reason::kReset, PollOutcome::kSilent, "reset", "the connection was reset"},
    {Reason::kClosed, PollOutcome::kRefusingWork, "closed", "the connection was closed without a response"},
    {Reason::kCutHeaders, PollOutcome::kRefusingWork, "cut_headers", "the response is cut off in its headers"},
    {Reason::kCutBody, PollOutcome::kRefusingWork, "cut_body", "the response is cut off"},
    {Reason::kNotHttp, PollOutcome::kRefusingWork, "not_http", "the response is not HTTP"},
    {Reason::kLongHeaders, PollOutcome::kRefusingWork, "long_headers", "the headers are longer than 256 KiB"},
    {Reason::kLongBody, PollOutcome::kRejectsExporter, "long_body",
     "the response is longer than 1 MiB, and the part that was read does not decide the check"},
    {Reason::kDenied, PollOutcome::kRejectsExporter, "denied", "the server denies access to the exporter"},
    {Reason::kStatus, PollOutcome::kRefusingWork, "status", "responds with an unexpected HTTP status"},
    {Reason::kRedirect, PollOutcome::kRefusingWork, "redirect",
     "responds with a redirect that neither `redirects` nor `follow_other_hosts` allows"},
    {Reason::kRedirectLoop, PollOutcome::kRefusingWork, "redirect_loop", "redirects too often"},
    {Reason::kTextMissing, PollOutcome::kRefusingWork, "text_missing", "the response lacks the expected text"},
    {Reason::kTextForbidden, PollOutcome::kRefusingWork, "text_forbidden", "the response contains the forbidden text"},
    {Reason::kNotJson, PollOutcome::kRefusingWork, "not_json", "the response is not JSON"},
    {Reason::kJsonDiffers, PollOutcome::kRefusingWork, "json_differs", "a value in the response is not as expected"},
    {Reason::kDependencyDown, PollOutcome::kRefusingWork, "dependency_down",
     "reports that a dependency which it needs is down"},
    {Reason::kDependencyUnreported, PollOutcome::kRejectsExporter, "dependency_untold",
     "the response does not say whether a dependency is healthy"},
    {Reason::kGreetingWrong, PollOutcome::kRefusingWork, "greeting_wrong", "does not speak the expected protocol"},
    {Reason::kGreetingRefused, PollOutcome::kRefusingWork, "greeting_refused", "responds with an error"},
    {Reason::kNoReply, PollOutcome::kSilent, "no_reply", "no reply in time"},
    {Reason::kPacketTooLarge, PollOutcome::kRefusingWork, "packet_too_large",
     "a small ping passes, but not one of the configured size: an MTU on the way may be too small"},
    {Reason::kDnsError, PollOutcome::kRefusingWork, "dns_error", "the DNS server responds with an error"},
    {Reason::kDnsDeniesAll, PollOutcome::kRefusingWork, "dns_denies_all", "the DNS server has no address for any name"},
    {Reason::kDnsRefused, PollOutcome::kRejectsExporter, "dns_refused",
     "the DNS server refuses the exporter's queries"},
    {Reason::kDnsNoAddress, PollOutcome::kRefusingWork, "dns_no_address", "DNS has no address for the name"},
    {Reason::kDnsForeign, PollOutcome::kRefusingWork, "dns_foreign", "DNS returns an address that belongs to no site"},
    {Reason::kProxyFailed, PollOutcome::kLocalError, "proxy_failed", "the exporter cannot use its proxy"},
    {Reason::kLocalError, PollOutcome::kLocalError, "ours", "the exporter could not send the request"},
};

constexpr const Row& RowOf(Reason reason) { return kRows[static_cast<std::size_t>(reason)]; }

constexpr bool InOrder() {
  for (std::size_t i = 0; i < std::size(kRows); ++i)
    if (kRows[i].reason != static_cast<Reason>(i)) return false;
  return std::size(kRows) == static_cast<std::size_t>(Reason::kLocalError) + 1;
}
static_assert(InOrder());

}  // namespace

std::string_view ReasonName(Reason reason) { return RowOf(reason).name; }
std::string_view ReasonWords(Reason reason) { return RowOf(reason).words; }
PollOutcome OutcomeOf(Reason reason) { return RowOf(reason).outcome; }
