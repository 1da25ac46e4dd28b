// The history of causes as events of the status page and the log.
#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "common/verdict/cause_history.h"
#include "common/verdict/words.h"

namespace {

// A cause may appear before its outage is dated, and lasts until the polls have confirmed the end.
constexpr double kOutageMarginSeconds = 30;
// Other events, such as a failed backup, are noticed only at the next poll.
constexpr double kNoticedWithinSeconds = 600;

// A period that belongs to an event.
struct Explanation {
  const PagingCause* cause;
  const CausePeriod* period;
};
using Explanations = std::map<const Story*, std::vector<Explanation>>;

// Checks and resolvers are a scope in their outages, and `who` in their causes.
bool IsAbout(const Story::Outage& outage, const std::string& who) {
  return !who.empty() && (outage.scope == who || outage.scope.ends_with("/" + who));
}

bool Names(const Story& event, const PagingCause& cause, const CausePeriod& period) {
  const auto has = [&](const std::string& words) { return event.text.find(words) != event.text.npos; };
  const bool names_cause = event.cause_name == cause.label.name || has(period.wording) || has(cause.is);
  return names_cause &&
         (has(cause.who) || cause.who == cause.scope || (event.outage && IsAbout(*event.outage, cause.who)));
}

bool BelongsTo(const Story& event, const PagingCause& cause, const CausePeriod& period) {
  const double delay_seconds = period.begin_unix_seconds - event.unix_seconds;
  if (delay_seconds < -kOutageMarginSeconds) return false;
  if (!event.outage) return event.runbook == cause.label.runbook && delay_seconds <= kNoticedWithinSeconds;

  const Story::Outage& outage = *event.outage;
  const bool is_of_who = IsAbout(outage, cause.who);
  if (outage.scope != cause.scope && !is_of_who) return false;
  const bool ends_with_it =
      !outage.end_unix_seconds || period.end_unix_seconds <= *outage.end_unix_seconds + kOutageMarginSeconds;
  if (!ends_with_it || period.end_unix_seconds < event.unix_seconds) return false;
  if (is_of_who || event.runbook == cause.label.runbook || Names(event, cause, period)) return true;
  const bool begins_in_it = !outage.end_unix_seconds || period.begin_unix_seconds <= *outage.end_unix_seconds;
  return begins_in_it && outage.service == cause.service;
}

// One failure may be an outage of several services, such as a leader and its write port.
const Story* EventOf(const std::vector<Story>& events, const PagingCause& cause, const CausePeriod& period) {
  const auto fit = [&](const Story& event) {
    const bool is_own = event.outage && (event.runbook == cause.label.runbook || IsAbout(*event.outage, cause.who));
    return std::tuple(Names(event, cause, period), is_own, -std::abs(period.begin_unix_seconds - event.unix_seconds));
  };
  const Story* best = nullptr;
  for (const Story& event : events)
    if (BelongsTo(event, cause, period) && (best == nullptr || fit(event) > fit(*best))) best = &event;
  return best;
}

// "pg2: it does not respond", without the names that the event has already given.
std::string CauseWords(const PagingCause& cause, const CausePeriod& period, const Story::Outage* outage = nullptr) {
  const bool repeats_name = cause.who == cause.scope || (outage != nullptr && IsAbout(*outage, cause.who));
  return cause.who.empty() || repeats_name ? period.wording : cause.who + ": " + period.wording;
}

// The event of an ongoing period shows its age. A running figure in the text would be news for the log again and again.
std::string LengthWords(const CausePeriod& period) {
  const bool is_present = period.state == CausePeriod::State::kPresent;
  const bool is_hidden = period.state == CausePeriod::State::kHidden;
  const std::string times = period.count > 1 ? absl::StrCat(", ", period.count, " times") : "";
  const char* const earlier = period.is_begin_unobserved ? "; it may have begun earlier" : "";
  if (is_present) return times + " (ongoing)" + earlier;

  const bool is_lower_bound = is_hidden || period.is_begin_unobserved || period.is_end_unobserved;
  std::string length =
      absl::StrCat(times, ", for ", is_lower_bound ? "at least " : "about ",
                   RoundedInWords(is_lower_bound ? period.seconds : std::max(1.0, std::round(period.seconds))),
                   period.count > 1 ? " in all" : "");
  if (is_lower_bound && period.seconds < 1) length = times + ", seen for a moment";
  if (is_hidden) return length + "; it is unknown whether that continues";
  if (period.count > 1) return length;
  if (period.is_end_unobserved) return length + "; its end was not observed";
  return length + earlier;
}

Story StoryOfCause(const PagingCause& cause, const CausePeriod& period) {
  const bool is_check = cause.scope == "checks" && !cause.who.empty();
  const std::string words = is_check ? ScopeInWords(cause.service, cause.who) + ": " + period.wording
                                     : ScopeInWords(cause.service, cause.scope) + ": " + CauseWords(cause, period);
  return {.unix_seconds = period.begin_unix_seconds,
          .text = words + LengthWords(period),
          .runbook = cause.label.runbook,
          .cause_name = cause.label.name};
}

// Sums the periods of each cause. The longest is first.
std::vector<std::pair<const PagingCause*, CausePeriod>> TotalsOf(const std::vector<Explanation>& explanations) {
  std::vector<std::pair<const PagingCause*, CausePeriod>> totals;
  for (const auto& [cause, period] : explanations) {
    if (!totals.empty() && totals.back().first == cause)
      totals.back().second.Add(*period);
    else
      totals.emplace_back(cause, *period);
  }
  std::ranges::stable_sort(totals, std::greater(), [](const auto& total) { return total.second.seconds; });
  return totals;
}

// Causes are sampled, so one that lasted about as long as its outage gets no length beside the measured one.
bool Spans(const Story& event, const CausePeriod& period) {
  if (!event.outage || !event.outage->end_unix_seconds || period.state != CausePeriod::State::kEnded) return false;
  constexpr double kSamplingSeconds = 8, kShare = 0.1;
  const double seconds = *event.outage->end_unix_seconds - event.unix_seconds;
  const double tolerance_seconds = kSamplingSeconds + kShare * seconds;
  return std::abs(period.begin_unix_seconds - event.unix_seconds) <= tolerance_seconds &&
         std::abs(period.seconds - seconds) <= tolerance_seconds;
}

// These causes accompany an outage, but do not explain it.
bool IsSymptom(const PagingCause& cause) { return cause.is_blindness() || cause.alert.ends_with("OftenDown"); }

void AddExplanations(const std::vector<Explanation>& explanations, Story& event) {
  Story::Outage* outage = event.outage ? &*event.outage : nullptr;
  for (const auto& [cause, period] : TotalsOf(explanations)) {
    const std::string words = CauseWords(*cause, period, outage);
    const bool fits_name = event.cause_name.empty() || event.cause_name == cause->label.name;
    if (outage != nullptr && !outage->has_cause && fits_name && !IsSymptom(*cause)) {
      event.text += "; cause: " + words;
      outage->has_cause = true;
    }
    if (outage == nullptr || !Names(event, *cause, period)) {
      event.causes.push_back({words + (Spans(event, period) ? ", throughout" : LengthWords(period)), cause->label});
    } else if (event.cause_name.empty()) {
      event.cause_name = cause->label.name;
      event.runbook = cause->label.runbook;
    }
  }
}

}  // namespace

std::vector<Story> CauseHistory::AddTo(std::vector<Story> events, const std::optional<std::string>& scope) const {
  Explanations explanations;
  std::vector<Story> own_events;
  for (const auto& [cause, record] : records_) {
    if (scope && cause.scope != *scope) continue;
    std::vector<CausePeriod> incidents;
    for (const CausePeriod& period : record.periods) {
      if (IsStartUp(cause, period)) continue;
      if (const Story* event = EventOf(events, cause, period))
        explanations[event].push_back({&cause, &period});
      else if (!incidents.empty() && incidents.back().IsRepeatedBy(period))
        incidents.back().Add(period);
      else
        incidents.push_back(period);
    }
    for (const CausePeriod& incident : incidents) own_events.push_back(StoryOfCause(cause, incident));
  }
  for (Story& event : events)
    if (const auto found = explanations.find(&event); found != explanations.end())
      AddExplanations(found->second, event);
  std::ranges::move(own_events, std::back_inserter(events));
  return NewestFirst(std::move(events));
}
