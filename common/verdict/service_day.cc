// The last 24 hours of a service, as its status page shows them.
#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"

#include "common/verdict/service.h"
#include "common/verdict/words.h"

namespace {

constexpr double kStripSeconds = 86'400;
constexpr double kTallySeconds = 3600;
constexpr std::size_t kMaxTallies = 26;  // A day needs no more, unless the wall clock is set back.
constexpr std::size_t kMaxGaps = 32;

// Returns the part of an outage that follows `from`.
OutageTally PartSince(double from, const OutageFact& outage) {
  OutageTally part = OutageTally::Of(outage);
  if (outage.start_unix_seconds < from) part.seconds = std::min(part.seconds, outage.end_unix_seconds - from);
  return part;
}

// A tally cannot be divided, so one that began before `from` only proves that there was more.
OutageTally PartSince(double from, const OutageTally& tally) {
  return tally.start_unix_seconds >= from ? tally : OutageTally{.is_lower_bound = true};
}

std::string TotalInWords(const OutageTally& total) {
  if (total.count == 0) return total.is_lower_bound ? "outages whose details are no longer kept" : "no outage";
  return absl::StrFormat("%s%.0f outage%s, %s", total.is_lower_bound ? "at least " : "", total.count,
                         total.count == 1 ? "" : "s", InWords(total.seconds));
}

}  // namespace

OutageTally OutageTally::Of(const OutageFact& outage) {
  return {.start_unix_seconds = outage.start_unix_seconds,
          .end_unix_seconds = outage.end_unix_seconds,
          .count = 1,
          .seconds = outage.shown_seconds(),
          .is_lower_bound = outage.is_lower_bound()};
}

void OutageTally::Add(const OutageTally& later) {
  end_unix_seconds = std::max(end_unix_seconds, later.end_unix_seconds);
  count += later.count;
  seconds += later.seconds;
  is_lower_bound = is_lower_bound || later.is_lower_bound;
}

// Without a gap, each end of an outage is known to within the patience. Its upper bound says nothing about that,
// because some outages are known to be over only long after their end.
bool Service::HasGap(const OutageFact& outage) const {
  constexpr double kNegligibleSeconds = 10;
  return outage.mid_seconds > outage.low_seconds + std::max(kNegligibleSeconds, options_.patience_seconds);
}

double Service::OpenSeconds() const {
  const std::optional<Outage>& open = watch_.open();
  return open ? std::max(0.0, Seconds(open->End() - open->Start())) : 0;
}

void Service::Forget(const OutageFact& outage) {
  std::erase_if(forgotten_,
                [&](auto& tally) { return tally.end_unix_seconds < outage.end_unix_seconds - kStripSeconds; });
  const bool begins_tally =
      forgotten_.empty() || outage.start_unix_seconds - forgotten_.back().start_unix_seconds >= kTallySeconds;
  const OutageTally tally = OutageTally::Of(outage);
  if (begins_tally && forgotten_.size() < kMaxTallies)
    forgotten_.push_back(tally);
  else
    forgotten_.back().Add(tally);
}

void Service::NoteGapBefore(const Attempt& attempt) {
  if (attempted_ == Instant() || Seconds(attempt.begin - attempted_) <= options_.patience_seconds) return;
  std::erase_if(gaps_, [&](auto& gap) { return Seconds(attempt.begin - gap.second) > kStripSeconds; });
  gaps_.emplace_back(attempted_, attempt.begin);
  if (gaps_.size() <= kMaxGaps) return;
  // Joining the two oldest gaps claims less than was observed, and never more.
  gaps_.at(1).first = gaps_.at(0).first;
  gaps_.erase(gaps_.begin());
}

ReportStrip Service::Day(const std::string& name, const Now& now) const {
  const double from = now.unix_seconds - kStripSeconds;
  const bool has_watched = watched_since_ > 0;
  ReportStrip strip{name, has_watched ? watched_since_ : now.unix_seconds, {}, ""};
  for (auto& [begin, end] : gaps_)
    if (now.Unix(end) > from) strip.unknown.emplace_back(now.Unix(begin), now.Unix(end));
  const double known_until = has_watched && !Known(now) ? now.Unix(attempted_) : now.unix_seconds;
  if (known_until < now.unix_seconds) strip.unknown.emplace_back(known_until, now.unix_seconds);
  const bool has_watched_all_day = strip.watched_since <= from && strip.unknown.empty();

  OutageTally total;
  for (const OutageTally& tally : forgotten_) {
    if (tally.end_unix_seconds < from) continue;
    strip.unknown.emplace_back(tally.start_unix_seconds, tally.end_unix_seconds);
    total.Add(PartSince(from, tally));
  }
  for (const OutageFact& outage : outages_) {
    if (outage.end_unix_seconds < from) continue;
    strip.outages.emplace_back(outage.start_unix_seconds, outage.end_unix_seconds);
    total.Add(PartSince(from, outage));
  }

  if (watch_.open()) {
    strip.outages.emplace_back(open_start_unix_seconds_, known_until);
    strip.words = Known(now) ? "down now, " + RunningInWords(OpenSeconds()) : "down when last seen";
  } else if (total.count == 0 && !total.is_lower_bound && (!has_watched || known_until <= from)) {
    strip.words = "not monitored";
  } else {
    strip.words = TotalInWords(total) + (has_watched_all_day ? "" : " while monitored");
  }
  return strip;
}
