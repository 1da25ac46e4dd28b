#include "exporters/pihole/eyes/api_poll.h"

#include <algorithm>
#include <utility>

#include "common/endpoint/url.h"
#include "common/log.h"
#include "common/net/distance.h"
#include "common/net/net.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kLoginAtMost = 15s;
// Requests are begun for two timeouts; the last one may be for drift, which are five.
constexpr int kTimeoutsAPoll = 2, kTimeoutsAtLast = 5;
constexpr double kLongestUptimeSeconds = 1e9;  // A longer one would overflow the clock.
constexpr Duration kLookupAtMost = 500ms;      // A slower DNS lookup finishes in the background.
constexpr Duration kSameStartWithin = 10s;     // The uptime may arrive late.

std::optional<ApiMode> Given(ApiMode mode) {
  return mode == ApiMode::kAuto ? std::nullopt : std::optional(mode);
}

}  // namespace

ApiPoll::ApiPoll(const ApiOptions& api, const ApiIntervals& intervals,
                 const DriftOptions& drift, SessionMeans means)
    : options_(api),
      fast_(intervals.fast),
      clock_(means.clock),
      client_(options_, means.user_agent),
      session_(client_, options_, means),
      current_(client_, session_, means.user_agent, intervals, drift),
      legacy_(client_, options_, intervals.fast),
      mode_(Given(options_.mode)) {
  if (options_.top_lists || options_.drop_in) current_.AddTopLists(options_.top_clients, /*notes_paths=*/options_.top_lists);
}

Duration ApiPoll::LookDeadline(const ApiOptions& options) {
  const Duration timeout = options.timeout + (options.allows_for_distance ? kMaxAllowance : Duration::zero());
  return kLoginAtMost + (2 + kTimeoutsAPoll + kTimeoutsAtLast) * timeout;
}

absl::Status ApiPoll::FindVersion(const Deadline& deadline) {
  ApiClient::Request request{.path = "/api/info/login"};
  auto reply = client_.Ask(request, deadline.AtMost(client_.timeout()));
  if (!reply.ok()) return reply.status();
  auto json = Json::Parse(reply->body);
  if (reply->code == 200 && json.ok() && json->view()["dns"].exists())
    return mode_ = ApiMode::kV6, absl::OkStatus();
  const bool page = reply->code == 200;
  if (!page && reply->code != 404) return client_.Refusal(request, *reply);
  auto legacy = legacy_.IsThere(deadline);
  if (!legacy.ok()) return legacy.status();
  if (*legacy) {
    snapshot_ = {};  // Version 5 would not replace all that a former server of version 6 has reported.
    mode_ = ApiMode::kV5;
    return absl::OkStatus();
  }
  client_.set_state(page ? ApiState::kBadResponse : ApiState::kHttpError);
  return absl::DataLossError(client_.url() + ": not the API of Pi-hole 6 or 5");
}

// What we are told without being let in: that it is alive, and whether its DNS engine is.
absl::Status ApiPoll::AskIfAlive(const absl::Status& denied, const Deadline& deadline) {
  const ApiState state = client_.state();
  ApiClient::Request request{.path = "/api/info/login"};
  auto reply = client_.Ask(request, deadline.AtMost(client_.timeout()));
  if (!reply.ok()) return reply.status();
  if (reply->code != 200) return client_.Refusal(request, *reply);
  client_.set_state(state);
  auto json = Json::Parse(reply->body);
  auto dns = json.ok() ? json->view()["dns"].Bool() : std::nullopt;
  auto& known = snapshot_.blocking;
  const bool was_failure = known.value && known.value->blocking == Blocking::kFailure;
  if (dns == false)
    known = PartOf(BlockingAnswer{Blocking::kFailure, {}}, fast_);
  else if (dns == true && was_failure)
    known = {};
  return denied;
}

// The new server may accept a password that the former one has rejected.
void ApiPoll::FollowName(const Deadline& deadline) {
  const auto addresses = Resolve(HostOfUrl(options_.url), deadline.AtMost(kLookupAtMost));
  if (!addresses.ok()) return;
  const std::vector<std::string> former = std::exchange(addresses_, *addresses);
  if (former.empty() || std::ranges::find_first_of(former, addresses_) != former.end()) return;
  session_.AllowLogin();
  current_.MakeAllDue();
}

// Behind a proxy or a shared address, only a lost session or another uptime shows a new server.
void ApiPoll::NoteIdentity() {
  const std::string former_sid = std::exchange(sid_, session_.sid());
  if (!former_sid.empty() && former_sid != sid_) current_.MakeAllDue();
  const auto& ftl = snapshot_.ftl;
  if (!ftl.value || !ftl.value->uptime_seconds) return;
  const Instant started = ftl.at - FromSeconds(std::min(*ftl.value->uptime_seconds, kLongestUptimeSeconds));
  session_.NoteServerStart(started);
  const std::optional<Instant> former_start = std::exchange(started_, started);
  if (former_start && std::chrono::abs(started - *former_start) > kSameStartWithin) current_.MakeAllDue();
}

absl::Status ApiPoll::PollCurrent(const Deadline& deadline, const PollScrape& scrape) {
  const Instant now = clock_();
  absl::Status status = session_.Enter(deadline.AtMost(kLoginAtMost));
  if (status.ok()) {
    PollDeadlines deadlines{deadline.AtMost(kTimeoutsAPoll * client_.timeout()), deadline};
    status = current_.Poll(now, deadlines, snapshot_, scrape);
    NoteIdentity();
  }
  return session_.shut_out() ? AskIfAlive(status, deadline) : status;
}

ApiPoll::Result ApiPoll::Poll(const Deadline& deadline, const PollScrape& scrape) {
  auto poll = [&] {
    if (auto found = mode_ ? absl::OkStatus() : FindVersion(deadline); !found.ok()) return found;
    if (mode_ == ApiMode::kV6) return PollCurrent(deadline, scrape);
    return legacy_.Poll(deadline.AtMost(kTimeoutsAPoll * client_.timeout()), snapshot_);
  };
  FollowName(deadline);
  const Duration timeout = client_.timeout();
  Result result{poll(), {}, {}};
  if (absl::IsDeadlineExceeded(result.status) && HadTooLittleTime(timeout, client_.timeout() - timeout))
    result.status = poll();
  result.texts = current_.TakeTexts();
  const bool lacks_series = mode_ == ApiMode::kV5 && (options_.drop_in || options_.top_lists);
  if (lacks_series && !std::exchange(has_named_missing_series_, true))
    Log(Level::kWarn, "some series of eko/pihole-exporter are missing for Pi-hole 5",
        {{"url", client_.url()}, {"series", "pihole_querytypes, pihole_top_*, and the upstreams in pihole_forward_destinations"}});
  const ApiState state = result.status.ok() ? ApiState::kOk : client_.state();
  // Another program, or version, may answer there by now.
  if (!session_.shut_out() && (state == ApiState::kHttpError || state == ApiState::kBadResponse))
    mode_ = Given(options_.mode);
  result.look = {state, client_.TakeTraffic(),
                 std::make_shared<const ApiSnapshot>(snapshot_), std::string(result.status.message())};
  return result;
}

void ApiPoll::Leave(const Deadline& deadline) {
  session_.Leave(deadline);
}
