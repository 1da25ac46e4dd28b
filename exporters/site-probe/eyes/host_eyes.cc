#include "exporters/site-probe/eyes/host_eyes.h"

#include <charconv>

#include "common/endpoint/url.h"
#include "common/http/client.h"
#include "common/text/utc_text.h"
#include "exporters/site-probe/eyes/check.h"
#include "exporters/site-probe/eyes/http_parts.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kClockInterval = 10min;
constexpr Duration kClockRetryInterval = 1min;

}  // namespace

Next AnchorEye::Look(const Deadline& due) {
  const std::string eye = "anchor " + check_.name;
  const auto [begin, deadline] = BeginPoll(*board_, eye, due);
  const CheckResult result = Try(check_, network_, deadline, nullptr, allowance_);
  allowance_ = result.allowance;
  // A name that does not exist, such as a mistyped one, has sent no request outside. A DNS anchor's reply has records.
  const bool has_no_address = result.reason == Reason::kNameNotFound && !result.wire.records;
  const PollOutcome outcome = has_no_address ? PollOutcome::kLocalError : OutcomeOf(result.reason);
  // An error response or a refused connection proves the network as well as a success does.
  const Tri responded = outcome == PollOutcome::kLocalError ? Tri() : Tri(outcome != PollOutcome::kSilent);
  board_->Post({{eye, begin, Clock::now()}, AnchorLook{check_.name, responded}});
  return {responded.IsYes() ? absl::OkStatus() : result.ToStatus(), begin + check_.interval};
}

std::optional<double> AskServerTime(const HttpCheck& check, const NetworkPolicy& network, const Deadline& deadline) {
  const HttpRoute route = FindRoute(check, network, deadline);
  if (route.reason != Reason::kPassed) return std::nullopt;
  HttpOptions options;
  options.tls = check.tls;
  options.tls.verify = TlsOptions::Verify::kNone;
  options.user_agent = kUserAgent;
  options.http2 = check.http2;
  options.proxy = check.proxy;
  options.notes_certificate = false;
  const std::string root = UrlOf(check.url).origin() + "/";
  HttpCall call{.method = "HEAD", .url = root, .addresses = route.addresses};
  call.proxy_addresses = route.proxy_addresses;
  HttpClient client(std::move(options));
  if (!client.Ask(call, deadline).ok()) return std::nullopt;

  const std::optional<double> date = ParseTime(client.header("Date").value_or(""), {"%a, %d %b %Y %H:%M:%S GMT"});
  if (!date) return std::nullopt;
  const std::string age = client.header("Age").value_or("");
  unsigned age_seconds = 0;
  std::from_chars(age.data(), age.data() + age.size(), age_seconds);
  return *date + age_seconds;
}

Next ClockEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  const std::optional<double> time = AskServerTime(check_, network_, deadline);
  if (time) {
    board_->Post({{"clock " + server_, begin, Clock::now()}, ClockLook{server_, *time}});
    succeeded_once_ = true;
  }
  // The clock is optional, and the checks report a server that fails. So only a success counts as a poll.
  const Duration pause = succeeded_once_ ? kClockInterval : kClockRetryInterval;
  return {.status = {}, .at = begin + pause, .tried = time.has_value()};
}

Next WireguardEye::Look(const Deadline&) {
  const Instant begin = Clock::now();
  WireguardLook look{ReadWireguard(file_)};
  absl::Status status = look.state.status();
  board_->Post({{"wireguard", begin, Clock::now()}, std::move(look)});
  return {std::move(status), begin + kWireguardInterval};
}
