#include "exporters/redis-sentinel/verdict/members/rejections.h"

#include <algorithm>
#include <utility>

using namespace std::chrono_literals;

namespace {

constexpr Duration kRejectionWindow = 90s;

// A save or CONFIG RESETSTAT starts a counter again.
double GrowthOf(Info::Number before, Info::Number after) {
  if (!before || !after) return 0;
  return static_cast<double>(*after >= *before ? *after - *before : *after);
}

}  // namespace

void AcceptedWork::Add(const Info& before, const Info& after, double own_writes) {
  if (before.run_id != after.run_id) return;
  // Redis counts each element that a command touches, but a rejection only once.
  auto in_commands = [&](double elements) {
    return after.commands_total ? std::min(elements, GrowthOf(before.commands_total, after.commands_total)) : elements;
  };
  reads_ +=
      in_commands(GrowthOf(before.hits_total, after.hits_total) + GrowthOf(before.misses_total, after.misses_total));
  writes_ += in_commands(GrowthOf(before.unsaved_changes, after.unsaved_changes)) - own_writes;
}

long long EarlyGreetings::Count(const Info& info, const RejectedCalls& calls) {
  // HELLO also fails for a wrong password.
  const long long wrong_passwords = std::max(0LL, ErrorCount(info, "WRONGPASS") - calls.failed_logins);
  const long long greetings = std::clamp(calls.failed_greetings - wrong_passwords, 0LL, ErrorCount(info, "NOAUTH"));
  const long long logins = calls.logins - calls.failed_logins;
  const long long new_greetings = greetings - std::exchange(greetings_, greetings);
  const long long new_logins = logins - std::exchange(logins_, logins);
  harmless_ = std::clamp(harmless_ + std::min(new_greetings, new_logins), 0LL, greetings);
  return harmless_;
}

void Rejections::Observe(long long rejected, double accepted, double excused_per_second, Instant at) {
  constexpr Duration kSampleInterval = 4s;
  if (!samples_.empty() && at - samples_.back().at < kSampleInterval) return;
  const Sample previous = samples_.empty() ? Sample{at, 0, accepted} : samples_.back();
  const double growth = static_cast<double>(rejected) - static_cast<double>(std::exchange(count_, rejected));
  const double added = samples_.empty() ? 0 : std::max(0.0, growth - excused_per_second * Seconds(at - previous.at));
  while (samples_.size() > 1 && at - samples_.at(1).at >= kRejectionWindow) samples_.pop_front();
  samples_.push_back({at, previous.rejected + added, accepted});
  if (added == 0) return;
  const bool continues = episode_ && at - episode_->last <= kRejectionWindow;
  episode_ = {continues ? episode_->first : at, at};
}

bool Rejections::AreHarmful(Instant now) const {
  constexpr double kMinRejected = 15;  // On an idle server, any stray request is all of the work.
  constexpr double kAcceptedPerRejected = 2;
  if (!episode_ || now - episode_->last > kRejectionWindow) return false;
  return std::ranges::any_of(samples_, [&](const Sample& since) {
    const double rejected = samples_.back().rejected - since.rejected;
    return rejected >= kMinRejected && kAcceptedPerRejected * rejected >= samples_.back().accepted - since.accepted;
  });
}

bool Rejections::Persist(Instant now) const {
  constexpr Duration kClientsFollowWithin = 1min;
  return episode_ && now - episode_->last <= kRejectionWindow &&
         episode_->last - episode_->first >= kClientsFollowWithin;
}
