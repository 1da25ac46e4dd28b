#include "exporters/postgres-ha/verdict/lost_login.h"

#include <utility>

#include "absl/strings/match.h"

namespace {

// A single failed poll may only be the end of the exporter's session.
constexpr Duration kShortestStop = std::chrono::seconds(1);
// A dump restores the roles first, and the exporter tries again every 30 s.
constexpr double kRolePatienceSeconds = 75;

}  // namespace

void LostLogin::ObservePoll(const SqlLook& look, const Now& now) {
  const Signs before = signs_;
  const PollOutcome outcome = MetBy(look.answer);
  const bool is_down =
      outcome == PollOutcome::kClosed || outcome == PollOutcome::kSilent || look.answer == Answer::kStarting;
  down_since_ = is_down ? std::optional(down_since_.value_or(now.at)) : std::nullopt;
  rejection_ = look.answer == Answer::kDenied ? look.error : "";
  if (look.answer == Answer::kAnswered) {
    login_.Succeeded();
    has_responded_ = true;
    signs_ = {.was_locked_out = signs_.was_locked_out};
  } else if (look.answer == Answer::kDenied) {
    signs_.rejected_unix_seconds = signs_.rejected_unix_seconds.value_or(now.unix_seconds);
  } else if (is_down && now.at - *down_since_ >= kShortestStop && !signs_.rejected_unix_seconds) {
    signs_.has_stopped = true;
  }
  if (signs_ != before) ++revision_;
}

void LostLogin::ObserveNewSession(Answer answer) {
  if (answer != Answer::kAnswered && answer != Answer::kDenied) return;
  const bool is_locked_out = answer == Answer::kDenied && !signs_.has_stopped;
  if (std::exchange(signs_.was_locked_out, is_locked_out) != is_locked_out) ++revision_;
}

LostLogin::Suspicion LostLogin::At(const Now& now) const {
  const bool may_be_replaced = signs_.has_stopped || !has_responded_;
  if (rejection_.empty() || !login_.has_worked() || signs_.was_locked_out || !may_be_replaced) return Suspicion::kNone;
  // With a password, the server does not reveal that a role is unknown. Only English messages are understood.
  const bool is_gone = absl::StrContains(rejection_, "does not exist") ||
                       (signs_.has_stopped && absl::StrContains(rejection_, "authentication failed"));
  const bool has_lasted = now.unix_seconds - signs_.rejected_unix_seconds.value_or(0) >= kRolePatienceSeconds;
  return is_gone && has_lasted ? Suspicion::kLikely : Suspicion::kPossible;
}

JsonValue LostLogin::Save() const {
  return JsonObject{{"verified", login_.Save()},
                    {"locked_out", signs_.was_locked_out},
                    {"stopped", signs_.has_stopped},
                    {"rejected", signs_.rejected_unix_seconds}};
}

void LostLogin::Restore(JsonView saved) {
  login_.Restore(saved["verified"]);
  signs_ = {.was_locked_out = saved["locked_out"].Bool().value_or(false),
            .has_stopped = saved["stopped"].Bool().value_or(false),
            .rejected_unix_seconds = saved["rejected"].Number()};
}
