#include "exporters/sentinelctl/drill/parts.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>

#include <algorithm>
#include <cmath>
#include <csignal>
#include <memory>
#include <thread>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

#include "common/system/errors.h"
#include "common/text/json_writer.h"
#include "common/text/strings.h"
#include "exporters/sentinelctl/environment.h"

namespace sentinelctl {
namespace {

constexpr Duration kRequestTimeout = std::chrono::seconds(10);

// The request runs in a thread that is abandoned if a signal arrives.
absl::StatusOr<std::string> FetchUnlessStopped(const Access& access, const HttpCall& call, const StopSignals& stop) {
  struct Response {
    Descriptor ready{eventfd(0, EFD_CLOEXEC)};
    absl::StatusOr<std::string> body;
  };
  auto response = std::make_shared<Response>();
  std::thread([response, access, call] {
    response->body = Fetch(access, call, Deadline::In(kRequestTimeout));
    eventfd_write(response->ready.fd(), 1);
  }).detach();
  pollfd either[] = {{response->ready.fd(), POLLIN, 0}, {stop.fd(), POLLIN, 0}};
  while (poll(either, 2, -1) < 0) continue;
  if (either[1].revents != 0) return absl::CancelledError("stopped");
  eventfd_t count = 0;
  eventfd_read(response->ready.fd(), &count);
  return std::move(response->body);
}

}  // namespace

StopSignals::StopSignals() {
  sigemptyset(&blocked_);
  for (int number : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&blocked_, number);
  sigprocmask(SIG_BLOCK, &blocked_, nullptr);
  signals_ = Descriptor(signalfd(-1, &blocked_, SFD_CLOEXEC));
}

bool StopSignals::ArriveWithin(Duration timeout) const {
  return Deadline::In(timeout).Wait(signals_.fd(), POLLIN) != 0;
}

void StopSignals::Unblock() const { sigprocmask(SIG_UNBLOCK, &blocked_, nullptr); }

absl::StatusOr<std::string> Request(const DrillServer& server, HttpCall call, const StopSignals* stop) {
  call.url = server.url + call.url;
  auto body = stop == nullptr ? Fetch(server.access, call, Deadline::In(kRequestTimeout))
                              : FetchUnlessStopped(server.access, call, *stop);
  if (body.ok() || absl::IsCancelled(body.status())) return body;
  const std::string name = server.kind + " at " + server.url;
  if (IsRefused(body.status())) return absl::UnavailableError(name + ": connection refused");
  if (absl::IsDeadlineExceeded(body.status()))
    return absl::UnavailableError(absl::StrFormat("%s: no response within %.0f s", name, Seconds(kRequestTimeout)));
  return Named(server.kind, body.status());
}

absl::Status DrillQueries::Begin() {
  const absl::Status status = UpdateTime();
  start_ = now_;
  return status;
}

absl::Status DrillQueries::UpdateTime() {
  const auto time = Run("time()");
  if (!time.ok()) return time.status();
  if (!time->empty()) now_ = time->front().last();
  return own_targets_.Discover([&](const std::string& query) { return Send(RestrictQuery(query, selector_)); }, "1h");
}

absl::StatusOr<std::vector<Series>> DrillQueries::Run(const std::string& query) const {
  // It takes one pass, so that a value cannot introduce another variable.
  const std::string text = absl::StrReplaceAll(
      query, {{"$scope", JsonQuote(scope_)},
              {"$start", absl::StrFormat("%.3f", start_)},
              {"$elapsed", absl::StrFormat("%.0fs", std::max(1.0, std::nearbyint(now_ - start_)))}});
  return Send(RestrictQuery(text, selector_, own_targets_.Matchers()));
}

absl::StatusOr<std::vector<Series>> DrillQueries::Send(const std::string& query) const {
  const auto body = Request(server_,
                            {.method = "POST",
                             .url = "/api/v1/query",
                             .json = "query=" + PercentEncoded(query),
                             .headers = {"Content-Type: application/x-www-form-urlencoded"}},
                            &stop_);
  if (!body.ok()) return body.status();
  auto result = ParseQueryResult(*body);
  if (result.ok() && !result->partial.empty())
    result = absl::UnavailableError("the response is partial: " + result->partial);
  if (!result.ok()) return Named("Prometheus at " + server_.url, result.status());
  return std::move(result->series);
}

}  // namespace sentinelctl
