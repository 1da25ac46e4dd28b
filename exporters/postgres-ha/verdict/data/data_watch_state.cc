// Saves and restores a DataWatch and its DatabaseWatch.
#include <algorithm>

#include "exporters/postgres-ha/verdict/data/data_watch.h"

namespace {

// The first name of each kind is written. Version 0.5 also wrote the last one.
constexpr std::pair<std::string_view, MissingData::Kind> kMissingDataNames[] = {
    {"older_copy", MissingData::Kind::kOlderCopy},
    {"upgrade_running", MissingData::Kind::kArriving},
    {"new_cluster", MissingData::Kind::kEmpty},
    {"upgrade_unproven", MissingData::Kind::kUnproven},
    {"upgrade_empty", MissingData::Kind::kEmpty}};

constexpr std::pair<const char*, long long DataMark::*> kIntegersOfMark[] = {
    {"major_version", &DataMark::major_version},
    {"timeline", &DataMark::timeline},
    {"position", &DataMark::position},
    {"flushed", &DataMark::flushed},
    {"next_transaction", &DataMark::next_transaction},
    {"start_microseconds", &DataMark::start_microseconds}};

std::string_view SavedNameOf(std::optional<MissingData::Kind> missing) {
  for (auto [name, kind] : kMissingDataNames)
    if (kind == missing) return name;
  return "";
}

JsonValue SaveSize(const std::optional<DatabaseSize>& size) {
  if (!size) return nullptr;
  JsonObject saved = {{"oid", size->oid}, {"bytes", size->bytes}, {"tables", size->tables}, {"rows", size->rows}};
  // A thousand databases must fit into the file, so the defaults are left out.
  if (size->newest_table_oid > 0) saved.emplace_back("newest_table", size->newest_table_oid);
  if (size->index_bytes > 0) saved.emplace_back("index_bytes", size->index_bytes);
  if (size->is_used) saved.emplace_back("used", true);
  if (size->is_template) saved.emplace_back("template", true);
  if (size->inserted_rows) saved.emplace_back("inserted", size->inserted_rows);
  if (size->unanalysed_bytes) saved.emplace_back("unanalysed_bytes", size->unanalysed_bytes);
  if (size->is_too_large) saved.emplace_back("too_large", true);
  return saved;
}

DatabaseSize RestoreSize(JsonView saved) {
  return {.oid = saved["oid"].Integer().value_or(0),
          .bytes = saved["bytes"].Number(),
          .tables = saved["tables"].Number(),
          .rows = saved["rows"].Number(),
          .newest_table_oid = saved["newest_table"].Integer().value_or(0),
          .index_bytes = saved["index_bytes"].Number().value_or(0),
          .is_used = saved["used"].Bool().value_or(false),
          .is_template = saved["template"].Bool().value_or(false),
          .inserted_rows = saved["inserted"].Number(),
          .unanalysed_bytes = saved["unanalysed_bytes"].Number(),
          .is_too_large = saved["too_large"].Bool().value_or(false)};
}

JsonValue SaveMark(const DataMark& mark) {
  JsonObject saved = {
      {"member", mark.member}, {"system_identifier", mark.system_identifier}, {"seen", mark.seen_unix_seconds}};
  for (const auto& [key, integer] : kIntegersOfMark) saved.emplace_back(key, mark.*integer);
  if (const auto& size = mark.size)
    saved.emplace_back("size", JsonObject{{"bytes", size->bytes},
                                          {"databases", size->databases},
                                          {"complete", size->is_complete},
                                          {"own", SaveSize(size->own)}});
  return saved;
}

DataMark RestoreMark(JsonView saved) {
  DataMark mark{.member = std::string(saved["member"].String().value_or("")),
                .system_identifier = std::string(saved["system_identifier"].String().value_or("")),
                .seen_unix_seconds = saved["seen"].Number().value_or(0),
                .is_restored = true};
  for (const auto& [key, integer] : kIntegersOfMark) mark.*integer = saved[key].Integer().value_or(0);
  if (const JsonView size = saved["size"]; size.IsObject())
    mark.size = ClusterSize{.bytes = size["bytes"].Number().value_or(0),
                            .databases = static_cast<int>(size["databases"].Integer().value_or(0)),
                            .is_complete = size["complete"].Bool().value_or(false),
                            .own = RestoreSize(size["own"])};
  return mark;
}

}  // namespace

JsonValue DataWatch::Save() const {
  if (!expected_) return nullptr;
  return JsonObject{{"expected", SaveMark(*expected_)},
                    {"present", SaveMark(present_)},
                    {"missing", SavedNameOf(missing_)},
                    {"missing_since", missing_since_},
                    {"arrival", JsonObject{{"old_transactions", arrival_.has_old_transactions},
                                           {"arrived", arrival_.has_arrived},
                                           {"began", arrival_.began_unix_seconds},
                                           {"progress", arrival_.progress_unix_seconds},
                                           {"bytes", arrival_.bytes},
                                           {"measured", arrival_.measured_unix_seconds}}},
                    {"databases", databases_.Save()},
                    {"acceptance", acceptance_.Save()},
                    {"restored", restored_unix_seconds_},
                    {"lost_writes", lost_writes_unix_seconds_}};
}

void DataWatch::Restore(JsonView saved, const Now& now) {
  const DataMark expected = RestoreMark(saved["expected"]);
  if (expected.system_identifier.empty()) return;
  expected_ = expected;
  present_ = RestoreMark(saved["present"]);
  for (auto [name, kind] : kMissingDataNames)
    if (saved["missing"].String() == name) missing_ = kind;
  missing_since_ = saved["missing_since"].Number().value_or(now.unix_seconds);

  const JsonView arrival = saved["arrival"];
  arrival_ = {.has_old_transactions = arrival["old_transactions"].Bool().value_or(false),
              .has_arrived = arrival["arrived"].Bool().value_or(false),
              .began_unix_seconds = arrival["began"].Number().value_or(0),
              .progress_unix_seconds = arrival["progress"].Number().value_or(0),
              .bytes = arrival["bytes"].Number().value_or(0),
              .measured_unix_seconds = arrival["measured"].Number().value_or(0)};
  databases_.Restore(saved["databases"]);
  acceptance_.Restore(saved["acceptance"]);
  restored_unix_seconds_ = saved["restored"].Number();
  lost_writes_unix_seconds_ = saved["lost_writes"].Number();
  // Version 0.5 knew only the sum of all databases.
  const JsonView lasting = saved["lasting"];
  const auto earlier_bytes = lasting["earlier_bytes"].Number(), recent_bytes = lasting["recent_bytes"].Number();
  if (!earlier_bytes || !recent_bytes) return;
  const auto lost_since = saved["missing"].String() == "collapsed" ? std::optional(missing_since_) : std::nullopt;
  if (!saved["databases"].IsObject()) databases_.RestoreSum(std::min(*earlier_bytes, *recent_bytes), lost_since);
}

JsonValue DatabaseWatch::Save() const {
  JsonArray histories;
  for (auto& [name, history] : histories_)
    histories.push_back(JsonObject{{"name", name},
                                   {"usual", SaveSize(history.usual)},
                                   {"usual_since", history.usual_since},
                                   {"latest", SaveSize(history.latest)},
                                   {"lowest", SaveSize(history.lowest)},
                                   {"lowest_since", history.lowest_since},
                                   {"present", SaveSize(history.present)},
                                   {"lost_since", history.lost_since},
                                   {"may_be_reload", history.may_be_reload},
                                   {"dropped", history.was_dropped},
                                   {"last", history.was_last},
                                   {"new_tables", history.has_new_tables},
                                   {"rotation", history.may_be_rotation}});
  JsonArray aliases;
  for (auto& [alias, name] : aliases_) aliases.push_back(JsonObject{{"alias", alias}, {"name", name}});
  return JsonObject{
      {"surveyed", has_surveyed_}, {"histories", histories}, {"aliases", aliases}, {"unwatched", has_unwatched_data_}};
}

void DatabaseWatch::Restore(JsonView saved) {
  has_surveyed_ = saved["surveyed"].Bool().value_or(false);
  has_unwatched_data_ = saved["unwatched"].Bool().value_or(false);
  for (const JsonView entry : saved["aliases"].Items())
    aliases_[std::string(entry["alias"].String().value_or(""))] = entry["name"].String().value_or("");
  for (const JsonView entry : saved["histories"].Items())
    histories_[std::string(entry["name"].String().value_or(""))] = {
        .usual = RestoreSize(entry["usual"]),
        .usual_since = entry["usual_since"].Number().value_or(0),
        .latest = entry["latest"].IsObject() ? std::optional(RestoreSize(entry["latest"])) : std::nullopt,
        .lowest = RestoreSize(entry["lowest"]),
        .lowest_since = entry["lowest_since"].Number().value_or(0),
        .present = entry["present"].IsObject() ? std::optional(RestoreSize(entry["present"])) : std::nullopt,
        .lost_since = entry["lost_since"].Number(),
        .may_be_reload = entry["may_be_reload"].Bool().value_or(false),
        .was_dropped = entry["dropped"].Bool().value_or(entry["lost_since"].Number() && !entry["present"].IsObject()),
        .was_last = entry["last"].Bool().value_or(false),
        .has_new_tables = entry["new_tables"].Bool().value_or(false),
        .may_be_rotation = entry["rotation"].Bool().value_or(false)};
}

void DatabaseWatch::RestoreSum(double bytes, std::optional<double> lost_since) {
  histories_[""] = {.usual = {.bytes = bytes}, .present = DatabaseSize(), .lost_since = lost_since};
}
