// Saves and restores a DataWatch.
#include <algorithm>
#include <array>

#include "exporters/postgres-ha/verdict/data_watch.h"

namespace {

// A new process has measured the size by then.
constexpr double kFirstSurveySeconds = 45;

// In the order of MissingData::Kind.
constexpr std::array<std::string_view, 6> kMissingDataNames = {"new_cluster",   "older_copy",       "upgrade_running",
                                                               "upgrade_empty", "upgrade_unproven", "collapsed"};

JsonValue SaveMark(const DataMark& mark) {
  JsonObject saved = {{"member", mark.member},
                      {"system_identifier", mark.system_identifier},
                      {"major_version", mark.major_version},
                      {"timeline", mark.timeline},
                      {"position", mark.position},
                      {"flushed", mark.flushed},
                      {"next_transaction", mark.next_transaction},
                      {"start_microseconds", mark.start_microseconds},
                      {"seen", mark.seen_unix_seconds}};
  if (const auto& size = mark.size)
    saved.emplace_back(
        "size", JsonObject{{"bytes", size->bytes}, {"databases", size->databases}, {"complete", size->is_complete}});
  return saved;
}

DataMark RestoreMark(JsonView saved) {
  const auto integer = [&](const char* key) { return saved[key].Integer().value_or(0); };
  DataMark mark{.member = std::string(saved["member"].String().value_or("")),
                .system_identifier = std::string(saved["system_identifier"].String().value_or("")),
                .major_version = integer("major_version"),
                .timeline = integer("timeline"),
                .position = integer("position"),
                .flushed = integer("flushed"),
                .next_transaction = integer("next_transaction"),
                .start_microseconds = integer("start_microseconds"),
                .seen_unix_seconds = saved["seen"].Number().value_or(0),
                .is_restored = true};
  if (const JsonView size = saved["size"]; size.IsObject())
    mark.size = DataSize{.bytes = size["bytes"].Number().value_or(0),
                         .databases = static_cast<int>(size["databases"].Integer().value_or(0)),
                         .is_complete = size["complete"].Bool().value_or(false)};
  return mark;
}

}  // namespace

JsonValue DataWatch::Save() const {
  if (!expected_) return nullptr;
  return JsonObject{{"expected", SaveMark(*expected_)},
                    {"present", SaveMark(present_)},
                    {"missing", missing_ ? kMissingDataNames.at(static_cast<std::size_t>(*missing_)) : ""},
                    {"missing_since", missing_since_},
                    {"arrival", JsonObject{{"old_transactions", arrival_.has_old_transactions},
                                           {"progress", arrival_.progress_unix_seconds},
                                           {"bytes", arrival_.bytes},
                                           {"measured", arrival_.measured_unix_seconds}}},
                    {"lasting", JsonObject{{"earlier_bytes", lasting_.earlier_bytes},
                                           {"recent_bytes", lasting_.recent_bytes},
                                           {"recent", lasting_.recent_unix_seconds}}}};
}

void DataWatch::Restore(JsonView saved, const Now& now) {
  const DataMark expected = RestoreMark(saved["expected"]);
  if (expected.system_identifier.empty()) return;
  expected_ = expected;
  present_ = RestoreMark(saved["present"]);
  const auto name = std::ranges::find(kMissingDataNames, saved["missing"].String().value_or(""));
  if (name != kMissingDataNames.end()) missing_ = static_cast<Kind>(name - kMissingDataNames.begin());
  missing_since_ = saved["missing_since"].Number().value_or(now.unix_seconds);

  const JsonView arrival = saved["arrival"];
  arrival_ = {.has_old_transactions = arrival["old_transactions"].Bool().value_or(false),
              .progress_unix_seconds = arrival["progress"].Number().value_or(0),
              .bytes = arrival["bytes"].Number().value_or(0),
              .measured_unix_seconds = arrival["measured"].Number().value_or(0)};
  if (missing_ == Kind::kUpgradeRunning)
    arrival_.progress_unix_seconds =
        std::max(arrival_.progress_unix_seconds, now.unix_seconds - kRestorePatienceSeconds + kFirstSurveySeconds);
  const JsonView lasting = saved["lasting"];
  lasting_ = {.earlier_bytes = lasting["earlier_bytes"].Number(),
              .recent_bytes = lasting["recent_bytes"].Number(),
              .recent_unix_seconds = lasting["recent"].Number().value_or(0)};
}
