#include "exporters/site-probe/probe/prober.h"

#include <arpa/inet.h>

#include <cstdint>

#include "common/http/trace.h"
#include "common/text/strings.h"

namespace {

constexpr int kNotModified = 304;

// All series of blackbox_exporter are gauges.
constexpr ProbeMetric ProbeGauge(std::string_view name, std::string_view help) {
  return {name, ProbeType::kGauge, help};
}

double SecondsIn(HttpPhase phase, const CheckResult& result) {
  return Seconds(result.phases[static_cast<std::size_t>(phase)]);
}

// Returns the 4 or 16 bytes of an IP address, and nothing for any other text.
std::string AddressBytes(const std::string& address) {
  char bytes[sizeof(in6_addr)];
  if (inet_pton(AF_INET, address.c_str(), bytes) == 1) return std::string(bytes, sizeof(in_addr));
  if (inet_pton(AF_INET6, address.c_str(), bytes) == 1) return std::string(bytes, sizeof(in6_addr));
  return "";
}

std::uint32_t Fnv1a(std::string_view bytes) {
  std::uint32_t hash = 2'166'136'261;
  for (unsigned char byte : bytes) hash = (hash ^ byte) * 16'777'619;
  return hash;
}

void AddAttemptSeries(const CheckOptions& options, const CheckResult& result, ProbePage& out) {
  out.Add(ProbeGauge("probe_success", "Whether the latest attempt of the check passed."), result.passed());
  out.Add(ProbeGauge("probe_duration_seconds", "Duration of the latest attempt."), Seconds(result.took()));
  out.Add(ProbeGauge("probe_timeout_seconds", "Configured timeout of the check."), Seconds(options.timeout));
  out.Add(ProbeGauge("probe_dns_lookup_time_seconds", "Time spent resolving the server's name."),
          SecondsIn(HttpPhase::kResolve, result));
  const std::string address = AddressBytes(result.wire.address);
  const int ip_version = address.size() == sizeof(in_addr) ? 4 : 6;
  out.Add(ProbeGauge("probe_ip_protocol", "IP version of the server's address: 4, 6, or 0 without an address."),
          address.empty() ? 0 : ip_version);
  out.Add(ProbeGauge("probe_ip_addr_hash", "FNV-1a hash of the server's address, or 0 without an address."),
          address.empty() ? 0 : Fnv1a(address));
}

void AddTlsSeries(const CheckSnapshot& check, ProbePage& out) {
  const CheckResult& result = *check.last;
  if (const auto& tls = result.wire.tls) {
    out.Add(ProbeGauge("probe_tls_version_info", "The negotiated TLS version."), {{"version", tls->version}}, 1);
    out.Add(ProbeGauge("probe_tls_cipher_info", "The negotiated cipher suite."), {{"cipher", tls->cipher}}, 1);
  }
  // A resumed session shows no certificate.
  const auto& certificate = result.wire.tls && !result.certificate ? check.certificate : result.certificate;
  if (!certificate) return;
  out.Add(ProbeGauge("probe_ssl_earliest_cert_expiry", "Earliest expiry of the certificates that the server sent."),
          certificate->sent_not_after_unix_seconds);
  out.Add(ProbeGauge("probe_ssl_last_chain_expiry_timestamp_seconds", "Earliest expiry in the verified chain."),
          certificate->chain_not_after_unix_seconds);
  out.Add(ProbeGauge("probe_ssl_last_chain_info", "The server's own certificate."),
          {{"fingerprint_sha256", certificate->fingerprint},
           {"issuer", certificate->issuer},
           {"serialnumber", certificate->serial_number},
           {"subject", certificate->subject},
           {"subjectalternative", Join(certificate->dns_names, ",")}},
          1);
}

constexpr ProbeMetric kWrongContent =
    ProbeGauge("probe_failed_due_to_regex", "Whether the check failed because of the text in the response.");

void AddProtocolSeries(const HttpCheck&, const CheckResult& result, ProbePage& out) {
  constexpr ProbeMetric kPhase =
      ProbeGauge("probe_http_duration_seconds", "Duration of each phase, including all redirects.");
  out.Add(kPhase, {{"phase", "resolve"}}, SecondsIn(HttpPhase::kResolve, result));
  out.Add(kPhase, {{"phase", "connect"}}, SecondsIn(HttpPhase::kConnect, result));
  out.Add(kPhase, {{"phase", "tls"}}, SecondsIn(HttpPhase::kTls, result));
  out.Add(kPhase, {{"phase", "processing"}}, SecondsIn(HttpPhase::kWait, result));
  out.Add(kPhase, {{"phase", "transfer"}}, SecondsIn(HttpPhase::kTransfer, result));

  const HttpResponseInfo& response = result.wire.response;
  const bool responded = result.status > 0;
  out.Add(ProbeGauge("probe_http_status_code", "HTTP status, or 0 without a response."), result.status);
  out.Add(ProbeGauge("probe_http_version", "HTTP version, or 0 without a response."), response.version);
  out.Add(ProbeGauge("probe_http_ssl", "Whether the response came over TLS."), responded && result.wire.tls);
  const bool ends_with_redirect = result.status / 100 == 3 && result.status != kNotModified;
  out.Add(ProbeGauge("probe_http_redirects", "Redirects that were received, whether followed or not."),
          result.wire.redirects + ends_with_redirect);
  out.Add(ProbeGauge("probe_http_content_length", "The Content-Length header, or -1 if the response has none."),
          responded ? response.content_length.value_or(-1) : 0);
  out.Add(ProbeGauge("probe_http_uncompressed_body_length", "Bytes of the body that were read."),
          static_cast<double>(response.body_bytes));
  if (response.last_modified_unix_seconds)
    out.Add(ProbeGauge("probe_http_last_modified_timestamp_seconds", "The Last-Modified header."),
            *response.last_modified_unix_seconds);
  out.Add(kWrongContent, result.reason == Reason::kTextMissing || result.reason == Reason::kTextForbidden);
  out.Add(ProbeGauge("probe_failed_due_to_cel", "Whether the check failed because of the JSON in the response."),
          result.reason == Reason::kNotJson || result.reason == Reason::kJsonDiffers);
}

void AddProtocolSeries(const TcpCheck& check, const CheckResult& result, ProbePage& out) {
  const bool is_wrong = result.reason == Reason::kGreetingWrong || result.reason == Reason::kGreetingRefused;
  const bool ended_early = !check.dialogue.empty() && result.reason == Reason::kClosed;
  out.Add(kWrongContent, is_wrong || ended_early);
}

// The time to open a socket is not measured separately, so the phases `setup` and `connect` below are 0.
void AddProtocolSeries(const PingCheck&, const CheckResult& result, ProbePage& out) {
  constexpr ProbeMetric kPhase = ProbeGauge("probe_icmp_duration_seconds", "Duration of each phase.");
  out.Add(kPhase, {{"phase", "resolve"}}, SecondsIn(HttpPhase::kResolve, result));
  out.Add(kPhase, {{"phase", "setup"}}, 0);
  out.Add(kPhase, {{"phase", "rtt"}}, Seconds(result.wire.round_trip));
}

void AddProtocolSeries(const DnsCheck&, const CheckResult& result, ProbePage& out) {
  constexpr ProbeMetric kPhase = ProbeGauge("probe_dns_duration_seconds", "Duration of each phase.");
  out.Add(kPhase, {{"phase", "resolve"}}, SecondsIn(HttpPhase::kResolve, result));
  out.Add(kPhase, {{"phase", "connect"}}, 0);
  out.Add(kPhase, {{"phase", "request"}}, SecondsIn(HttpPhase::kWait, result));
  out.Add(ProbeGauge("probe_dns_query_succeeded", "Whether the server responded to the A query, with any content."),
          result.wire.records.has_value());
  const DnsRecordCounts records = result.wire.records.value_or(DnsRecordCounts());
  out.Add(ProbeGauge("probe_dns_answer_rrs", "Answer records for the A query."), records.answer);
  out.Add(ProbeGauge("probe_dns_authority_rrs", "Authority records for the A query."), records.authority);
  out.Add(ProbeGauge("probe_dns_additional_rrs", "Additional records for the A query."), records.additional);
}

}  // namespace

void ExportAsBlackbox(const CheckOptions& options, const CheckSnapshot& check, ProbePage& out) {
  if (!check.fresh) return;
  AddAttemptSeries(options, *check.last, out);
  AddTlsSeries(check, out);
  std::visit([&](auto& protocol) { AddProtocolSeries(protocol, *check.last, out); }, options.what);
}
