#include "common/net/half_open.h"
#include "common/net/stream.h"
#include "exporters/site-probe/eyes/check.h"

namespace {

// The bytes to send, and how the response of a working server begins.
struct Exchange {
  std::string_view request;
  std::vector<std::string_view> responses;
  char refusal;  // The first byte of an error response.
};

// PostgreSQL responds to a GSSENCRequest with G or N before any login, and with E if it cannot start a session. It logs
// nothing then, unlike after an SSLRequest without a handshake. Redis responds even to a client that has not logged in.
const Exchange* ExchangeOf(Greeting greeting) {
  using namespace std::string_view_literals;
  static const auto* postgres = new Exchange{"\x00\x00\x00\x08\x04\xd2\x16\x30"sv, {"G", "N"}, 'E'};
  static const auto* redis = new Exchange{"PING\r\n", {"+PONG", "-NOAUTH", "-NOPERM", "-DENIED"}, '-'};
  return greeting == Greeting::kPostgres ? postgres : greeting == Greeting::kRedis ? redis : nullptr;
}

Reason ReasonOfConnect(const absl::Status& status) {
  if (absl::IsDeadlineExceeded(status)) return Reason::kConnectTimeout;
  if (absl::IsResourceExhausted(status)) return Reason::kLocalError;
  return IsRefused(status) ? Reason::kConnectRefused : Reason::kUnreachable;
}

// With TLS 1.3, a server rejects the client's certificate only after the handshake.
Reason ReasonOfSilence(const absl::Status& status) {
  if (absl::IsPermissionDenied(status)) return Reason::kOurCertificateRefused;
  return absl::IsDeadlineExceeded(status) ? Reason::kNoAnswer : Reason::kClosed;
}

// Returns the code of a Redis error: "LOADING" for "-LOADING Redis is loading the dataset in memory".
std::string FirstWord(const std::string& response) {
  return response.substr(1, response.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ", 1) - 1);
}

// `word` receives the code of an error.
Reason Greet(Stream& stream, const Exchange& exchange, const Deadline& deadline, std::string& word) {
  if (auto sent = stream.Send(exchange.request, deadline); !sent.ok()) return ReasonOfSilence(sent);
  std::string response;
  while (true) {
    char buffer[64];
    auto n = stream.Receive(buffer, sizeof buffer, deadline);
    if (!n.ok()) return ReasonOfSilence(n.status());
    response.append(buffer, *n);
    bool begins = false;
    for (auto expected : exchange.responses) {
      if (response.starts_with(expected)) return Reason::kPassed;
      begins = begins || expected.starts_with(response);
    }
    if (begins) continue;
    if (response.front() != exchange.refusal) return Reason::kGreetingWrong;
    word = FirstWord(response);
    return Reason::kGreetingRefused;
  }
}

// Skips lines until one begins with `expected`. `unread` holds what has arrived beyond the lines that were consumed.
Reason AwaitLine(Stream& stream, const std::string& expected, std::string& unread, const Deadline& deadline) {
  constexpr std::size_t kMaxBytes = 64 << 10;
  bool skipped = false;
  for (std::size_t received = 0; received < kMaxBytes;) {
    for (std::size_t end = unread.find('\n'); end != unread.npos; end = unread.find('\n')) {
      const bool matches = unread.starts_with(expected);
      unread.erase(0, end + 1);
      if (matches) return Reason::kPassed;
      skipped = true;
    }
    char buffer[1024];
    const auto n = stream.Receive(buffer, sizeof buffer, deadline);
    if (!n.ok()) return skipped || !unread.empty() ? Reason::kGreetingWrong : ReasonOfSilence(n.status());
    unread.append(buffer, *n);
    received += *n;
  }
  return Reason::kGreetingWrong;
}

// The certificate is judged and reported like that of an HTTPS check.
Reason StartDialogueTls(Stream& stream, const TcpCheck& check, const Deadline& deadline, CheckResult& result) {
  TlsOptions tls = check.tls;
  if (tls.server_name.empty()) tls.server_name = check.address.host;  // The stream knows only the address.
  TlsHandshake seen;
  const absl::Status started = stream.StartTls(tls, deadline, &seen);
  result.certificate = seen.certificate;
  result.wire.tls = seen.negotiated;
  if (started.ok()) return Reason::kPassed;
  if (absl::IsDeadlineExceeded(started)) return Reason::kTlsTimeout;
  if (absl::IsInternal(started) || absl::IsResourceExhausted(started)) return Reason::kLocalError;
  if (!absl::IsPermissionDenied(started)) return Reason::kTlsFailed;
  const bool is_rejected =
      tls.verify != TlsOptions::Verify::kNone && seen.certificate && seen.certificate->fault != CertificateFault::kNone;
  if (!is_rejected) return Reason::kOurCertificateRefused;
  result.reason = ReasonOfCertificate(seen.certificate);
  JudgeTrust(tls, result);
  return result.reason;
}

// The detail of `result` never has what was sent or received, which may be confidential.
Reason Converse(Stream& stream, const TcpCheck& check, const Deadline& deadline, CheckResult& result) {
  std::string unread;
  for (std::size_t i = 0; i < check.dialogue.size(); ++i) {
    const auto& [action, text] = check.dialogue[i];
    Reason reason = Reason::kPassed;
    if (action == DialogueStep::Action::kExpect) {
      reason = AwaitLine(stream, text, unread, deadline);
    } else if (action == DialogueStep::Action::kStartTls) {
      unread.clear();
      reason = StartDialogueTls(stream, check, deadline, result);
    } else if (const absl::Status sent = stream.Send(text + "\r\n", deadline); !sent.ok()) {
      reason = ReasonOfSilence(sent);
    }
    if (reason == Reason::kPassed) continue;
    result.detail = "step " + std::to_string(i + 1) + " of the dialogue";
    return reason;
  }
  return Reason::kPassed;
}

// Performs only the handshake. The HTTP client is used because it reports the most about certificates.
CheckResult TryTls(const TcpCheck& check, const std::vector<std::string>& addresses, const Deadline& deadline) {
  HttpCheck https;
  https.url = "https://" + ToText(check.address);
  https.addresses = addresses;
  https.tls = check.tls;
  https.handshake_only = true;
  return TryHttp(https, {}, deadline);
}

}  // namespace

CheckResult TryTcp(const TcpCheck& check, const NetworkPolicy& network, const Deadline& deadline) {
  CheckResult result;
  Instant since = Clock::now();
  auto lap = [&](HttpPhase phase) {
    const Instant now = Clock::now();
    result.phases[static_cast<std::size_t>(phase)] += now - since;
    since = now;
  };
  auto addresses = VisitorAddressesOf(check.address.host, network, deadline);
  lap(HttpPhase::kResolve);
  if (!addresses.ok()) return FailedLookup(addresses.status(), result.phases[0]);
  if (check.greeting == Greeting::kTls) {
    const Duration resolving = result.phases[0];
    result = TryTls(check, *addresses, deadline);
    result.phases[0] += resolving;
    return result;
  }
  const Exchange* exchange = ExchangeOf(check.greeting);
  const bool only_connects = exchange == nullptr && check.dialogue.empty();
  for (std::size_t i = 0; i < addresses->size() && !result.passed(); ++i) {
    const auto left = static_cast<long>(addresses->size() - i);
    result.wire.address = (*addresses)[i];
    Stream stream({(*addresses)[i], check.address.port, std::nullopt});
    const Deadline share = deadline.AtMost(deadline.Left() / left);
    auto connected = only_connects ? DialHalfOpen((*addresses)[i], check.address.port, share) : stream.Connect(share);
    lap(HttpPhase::kConnect);
    // A reset proves a completed handshake. Whether it arrives before or after connect returns must not decide.
    const bool reset = IsReset(connected);
    result.reason = connected.ok() || reset ? Reason::kPassed : ReasonOfConnect(connected);
    if (!result.passed() || only_connects) continue;
    if (reset)
      result.reason = Reason::kClosed;
    else if (exchange != nullptr)
      result.reason = Greet(stream, *exchange, deadline, result.detail);
    else
      result.reason = Converse(stream, check, deadline, result);
    lap(HttpPhase::kWait);
    break;  // The remaining addresses are only fallbacks for a server that does not respond.
  }
  if (!result.passed())
    result.detail = "connect " + ToText(check.address) + ": " + std::string(ReasonWords(result.reason)) +
                    (result.detail.empty() ? "" : " (" + result.detail + ")");
  return result;
}
