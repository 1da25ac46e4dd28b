#include "exporters/postgres-ha/verdict/members/unlisted_standby.h"

#include <algorithm>

namespace {

// A temporary clone, or a provider's replica for maintenance, usually leaves sooner.
constexpr Duration kExpectedAfter = std::chrono::minutes(10);

}  // namespace

std::optional<int> StreamingStandbys(const Activity& activity) {
  const auto replays = [](const WalSender& sender) { return sender.replayed.has_value(); };
  const auto standbys = std::ranges::count_if(activity.senders, replays);
  if (standbys == 0 && !activity.senders.empty()) return std::nullopt;
  return static_cast<int>(standbys);
}

void UnlistedStandby::Observe(const Membership& members, const Activity& leader, const Now& now) {
  const State before = state_;
  const std::optional<int> standbys = StreamingStandbys(leader);
  // A standby that the operator has taken out of the configuration may stream for a while, and is not missed.
  has_listed_standbys_ = has_listed_standbys_ || members.all().size() > 1;
  if (has_listed_standbys_) {
    state_ = {};
  } else if (standbys > 0) {
    const double since = state_.streams_since_unix_seconds.value_or(now.unix_seconds);
    const bool is_expected = state_.is_expected || now.unix_seconds - since >= Seconds(kExpectedAfter);
    state_ = is_expected ? State{.is_expected = true} : State{.streams_since_unix_seconds = since};
  } else if (state_.is_expected) {
    const double gone = state_.gone_unix_seconds.value_or(now.unix_seconds);
    const bool is_forgotten = now.unix_seconds - gone > Seconds(members.options().forget_standby_after);
    state_ = is_forgotten ? State() : State{.is_expected = true, .gone_unix_seconds = gone};
  } else {
    state_ = {};
  }
  if (state_ != before) ++revision_;
}

JsonValue UnlistedStandby::Save() const {
  return JsonObject{{"expected", state_.is_expected},
                    {"since", state_.streams_since_unix_seconds},
                    {"gone", state_.gone_unix_seconds}};
}

void UnlistedStandby::Restore(JsonView saved) {
  state_ = {.is_expected = saved["expected"].Bool().value_or(false),
            .streams_since_unix_seconds = saved["since"].Number(),
            .gone_unix_seconds = saved["gone"].Number()};
}
