// The history of causes in a state file.
#include <algorithm>
#include <cmath>
#include <functional>

#include "common/short_name.h"
#include "common/system/state_files.h"
#include "common/verdict/cause_history.h"

namespace {

constexpr std::size_t kMaxCauseTextBytes = 512;
constexpr double kMaxPeriodUnixSeconds = 1e11;
constexpr double kMaxPeriodCount = 1e7;     // The sum of all counts of a cause fits into an int.
constexpr double kMaxSeenAgoSeconds = 1e8;  // That fits into a Duration.

std::string CauseText(JsonView json) { return ShortName(json.String().value_or(""), kMaxCauseTextBytes); }

double RoundedToTenths(double seconds) { return std::round(10 * seconds) / 10; }

JsonObject PeriodJson(const CausePeriod& period, const PagingCause& cause) {
  JsonObject json = {{"begin", RoundedToTenths(period.begin_unix_seconds)},
                     {"end", RoundedToTenths(period.end_unix_seconds)},
                     {"seconds", RoundedToTenths(period.seconds)}};
  if (period.count > 1) json.emplace_back("count", period.count);
  if (period.wording != cause.is) json.emplace_back("wording", period.wording);
  if (period.state != CausePeriod::State::kEnded) json.emplace_back("is_open", true);
  if (period.is_begin_unobserved) json.emplace_back("is_begin_unobserved", true);
  if (period.is_end_unobserved) json.emplace_back("is_end_unobserved", true);
  return json;
}

std::vector<CausePeriod> ReadPeriods(JsonView list, const PagingCause& cause) {
  std::vector<CausePeriod> periods;
  for (JsonView json : list.Items()) {
    const double begin = json["begin"].Number().value_or(-1), end = json["end"].Number().value_or(-1);
    const double seconds = json["seconds"].Number().value_or(-1);
    if (begin < 0 || end < begin || seconds < 0 || std::max(end, seconds) > kMaxPeriodUnixSeconds) continue;
    if (periods.size() == CauseHistory::kMaxPeriods) periods.erase(periods.begin());
    if (!periods.empty()) periods.back().state = CausePeriod::State::kEnded;
    periods.push_back(
        {.begin_unix_seconds = begin,
         .end_unix_seconds = end,
         .seconds = seconds,
         .count = static_cast<int>(std::clamp(json["count"].Number().value_or(1), 1.0, kMaxPeriodCount)),
         .wording = json["wording"].exists() ? CauseText(json["wording"]) : cause.is,
         .state = json["is_open"].Bool() == true ? CausePeriod::State::kHidden : CausePeriod::State::kEnded,
         .is_begin_unobserved = json["is_begin_unobserved"].Bool() == true,
         .is_end_unobserved = json["is_end_unobserved"].Bool() == true});
  }
  return periods;
}

}  // namespace

std::string CauseHistory::AddToStateFile(std::string file) const {
  constexpr std::string_view kMember = R"(,"causes":)";
  const std::size_t object_end = file.rfind('}');
  if (object_end == file.npos) return file;

  std::multimap<double, JsonValue, std::greater<>> newest_first;
  for (const auto& [cause, record] : records_) {
    JsonArray periods;
    for (const CausePeriod& period : record.periods)
      if (!IsStartUp(cause, period)) periods.push_back(PeriodJson(period, cause));
    if (periods.empty()) continue;
    const JsonObject json = {{"service", cause.service},
                             {"scope", cause.scope},
                             {"who", cause.who},
                             {"name", cause.label.name},
                             {"runbook", cause.label.runbook},
                             {"is", cause.is},
                             {"alert", cause.alert},
                             {"blind_spots", record.usual_blind_spots},
                             {"periods", periods}};
    newest_first.emplace(record.periods.back().end_unix_seconds, json);
  }
  JsonArray causes;
  std::size_t bytes = file.size() + kMember.size() + 1;
  for (const auto& [end, json] : newest_first) {
    bytes += json.text().size() + 1;
    if (bytes > kMaxStateBytes) break;
    causes.push_back(json);
  }
  if (!causes.empty()) file.insert(object_end, std::string(kMember) + JsonValue(causes).text());
  return file;
}

void CauseHistory::Restore(JsonView file, const Now& now) {
  for (JsonView json : file["causes"].Items()) {
    const PagingCause cause{.service = CauseText(json["service"]),
                            .scope = CauseText(json["scope"]),
                            .who = CauseText(json["who"]),
                            .label = {CauseText(json["name"]), CauseText(json["runbook"])},
                            .is = CauseText(json["is"]),
                            .alert = CauseText(json["alert"])};
    Record record{.periods = ReadPeriods(json["periods"], cause), .is_restored = true};
    if (record.periods.empty() || !MakeRoomFor(cause)) continue;
    const double age_seconds = now.unix_seconds - record.periods.back().end_unix_seconds;
    record.seen = now.at - FromSeconds(std::clamp(age_seconds, 0.0, kMaxSeenAgoSeconds));
    record.usual_blind_spots = static_cast<std::size_t>(std::max(0LL, json["blind_spots"].Integer().value_or(0)));
    records_.insert_or_assign(cause, std::move(record));
  }
}
