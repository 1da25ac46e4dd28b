#include "common/verdict/cause_history.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <utility>

namespace {

constexpr double kRepetitionSeconds = 900;
// A cause that returns after a longer time without evidence, or without the exporter, begins anew.
constexpr double kLongestBlindSeconds = 600;
// An open period is saved again and again, so that a later process knows how long it lasted at least.
constexpr double kSaveAtLeastEverySeconds = 300, kSaveAtMostEverySeconds = 5;
// The first polls begin and end within these times.
constexpr double kFirstPollsBeginSeconds = 10, kFirstPollsEndSeconds = 60;

std::size_t BlindSpotsOf(const PagingCause& cause, const std::vector<Unobserved>& unobserved) {
  // Whether the exporter is blind is always known.
  if (cause.is_blindness()) return 0;
  const auto matches = [](const std::string& pattern, const std::string& value) {
    return pattern.empty() || pattern == value;
  };
  return std::ranges::count_if(unobserved, [&](const Unobserved& spot) {
    return matches(spot.scope, cause.scope) && matches(spot.service, cause.service) && matches(spot.who, cause.who) &&
           matches(spot.alert, cause.alert);
  });
}

// Repetitions are summed first, so that a flapping cause does not displace its own earlier incidents.
void Shorten(std::vector<CausePeriod>& periods) {
  if (periods.size() <= CauseHistory::kMaxPeriods) return;
  const auto newest = periods.end() - 1;
  const auto repeated = std::adjacent_find(periods.begin(), newest, std::mem_fn(&CausePeriod::IsRepeatedBy));
  if (repeated == newest) {
    periods.erase(periods.begin());
    return;
  }
  repeated->Add(*(repeated + 1));
  periods.erase(repeated + 1);
}

void EndUnobserved(CausePeriod& period) {
  period.state = CausePeriod::State::kEnded;
  period.is_end_unobserved = true;
}

// The length comes from the monotonic clock, so the start moves if the wall clock is set.
void Extend(CausePeriod& period, Duration more, const Now& now) {
  period.seconds += std::max(0.0, Seconds(more));
  period.end_unix_seconds = now.unix_seconds;
  period.begin_unix_seconds = now.unix_seconds - period.seconds;
}

}  // namespace

bool CausePeriod::IsRepeatedBy(const CausePeriod& later) const {
  return later.begin_unix_seconds - end_unix_seconds <= kRepetitionSeconds;
}

void CausePeriod::Add(const CausePeriod& later) {
  end_unix_seconds = std::max(end_unix_seconds, later.end_unix_seconds);
  seconds += later.seconds;
  count += later.count;
  wording = later.wording;
  state = later.state;
  is_begin_unobserved = is_begin_unobserved || later.is_begin_unobserved;
  is_end_unobserved = is_end_unobserved || later.is_end_unobserved;
}

void CauseHistory::Observe(PresentCauses present, const Now& now) {
  // Threads read the clock before they get the board's lock.
  if (last_observation_ > now.at) return;
  if (!first_observation_) first_observation_ = now;
  std::set<PagingCause> causes;
  for (const auto& entry : present.causes) causes.insert(entry.cause);
  for (auto& [cause, record] : records_)
    if (record.is_open() && !causes.contains(cause))
      NoteAbsence(cause, record, BlindSpotsOf(cause, present.unobserved), now);
  std::erase_if(records_, [](const auto& item) { return item.second.periods.empty(); });
  for (const auto& entry : present.causes) NotePresence(entry, BlindSpotsOf(entry.cause, present.unobserved), now);
  last_observation_ = now.at;
  last_unobserved_ = std::move(present.unobserved);
}

void CauseHistory::NotePresence(const PresentCauses::Entry& entry, std::size_t blind_spots, const Now& now) {
  if (!records_.contains(entry.cause) && !MakeRoomFor(entry.cause)) return;
  Record& record = records_[entry.cause];
  const bool was_open = !record.periods.empty() && record.is_open();
  const bool was_hidden = was_open && record.periods.back().state == CausePeriod::State::kHidden;
  if (was_hidden && Seconds(now.at - record.seen) > kLongestBlindSeconds) EndUnobserved(record.periods.back());
  if (!was_open || !record.is_open()) {
    const bool was_unobserved = !last_observation_ || BlindSpotsOf(entry.cause, last_unobserved_) > blind_spots;
    record.periods.push_back({.begin_unix_seconds = now.unix_seconds,
                              .wording = entry.wording,
                              .is_begin_unobserved = was_hidden || was_unobserved});
    Shorten(record.periods);
    record.seen = now.at;
    record.usual_blind_spots = blind_spots;
  }
  CausePeriod& period = record.periods.back();
  period.state = CausePeriod::State::kPresent;
  Extend(period, now.at - std::exchange(record.seen, now.at), now);
  record.usual_blind_spots = std::min(record.usual_blind_spots, blind_spots);
  record.is_restored = false;

  const double save_interval = std::clamp(period.seconds / 4, kSaveAtMostEverySeconds, kSaveAtLeastEverySeconds);
  const bool is_news = !was_open || was_hidden || period.seconds - record.saved_seconds >= save_interval;
  if (!is_news || IsStartUp(entry.cause, period)) return;
  record.saved_seconds = period.seconds;
  ++revision_;
}

// It may leave the record without a period.
void CauseHistory::NoteAbsence(const PagingCause& cause, Record& record, std::size_t blind_spots, const Now& now) {
  CausePeriod& period = record.periods.back();
  if (IsStartUp(cause, period)) {
    record.periods.pop_back();
    return;
  }
  const bool awaits_polls = record.is_restored && Seconds(now.at - first_observation_->at) < kFirstPollsEndSeconds;
  if (awaits_polls || blind_spots > record.usual_blind_spots) {
    if (std::exchange(period.state, CausePeriod::State::kHidden) == CausePeriod::State::kPresent) ++revision_;
    return;
  }
  if (period.state == CausePeriod::State::kHidden) {
    EndUnobserved(period);
  } else {
    Extend(period, now.at - record.seen, now);
    period.state = CausePeriod::State::kEnded;
  }
  ++revision_;
}

bool CauseHistory::MakeRoomFor(const PagingCause& cause) {
  const auto is_of_scope = [&](const auto& item) { return item.first.scope == cause.scope; };
  const bool is_scope_full = std::cmp_greater_equal(std::ranges::count_if(records_, is_of_scope), kMaxCausesOfScope);
  if (!is_scope_full && records_.size() < kMaxCauses) return true;
  auto oldest = records_.end();
  for (auto item = records_.begin(); item != records_.end(); ++item) {
    const CausePeriod& last = item->second.periods.back();
    if (last.state == CausePeriod::State::kPresent || (is_scope_full && !is_of_scope(*item))) continue;
    if (oldest == records_.end() || last.end_unix_seconds < oldest->second.periods.back().end_unix_seconds)
      oldest = item;
  }
  if (oldest == records_.end()) return false;
  records_.erase(oldest);
  return true;
}

// Until the first polls have ended, every state is unknown and servers seem to be missing. That is no event.
bool CauseHistory::IsStartUp(const PagingCause& cause, const CausePeriod& period) const {
  if (!first_observation_ || period.state != CausePeriod::State::kPresent) return false;
  const double begin_seconds = period.begin_unix_seconds - first_observation_->unix_seconds;
  if (std::abs(begin_seconds) >= kFirstPollsBeginSeconds) return false;
  if (cause.is_blindness()) return period.seconds < kFirstPollsEndSeconds;
  return period.is_begin_unobserved && period.seconds < kFirstPollsBeginSeconds;
}
