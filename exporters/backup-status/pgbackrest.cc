#include "exporters/backup-status/pgbackrest.h"

#include <algorithm>

#include "common/dumps/known_errors.h"
#include "common/json.h"
#include "common/system/network_fault.h"
#include "common/text/strings.h"
#include "common/utf8.h"

namespace {

// pgBackRest's status codes for a repository.
constexpr long long kOk = 0, kNoStanza = 1, kNoBackups = 2, kNoStanzaData = 3, kDiffers = 4, kOtherError = 99;

absl::StatusCode Meaning(long long code, std::string_view message) {
  if (code == kOk) return absl::StatusCode::kOk;
  if (code == kNoStanza || code == kNoBackups || code == kNoStanzaData) return absl::StatusCode::kNotFound;
  // The repository was reached, and has lost a file without which nothing restores.
  if (message.starts_with("[FileMissingError]") && message.find("archive.info") != message.npos)
    return absl::StatusCode::kNotFound;
  return message.find("Permission denied") != message.npos ? absl::StatusCode::kPermissionDenied
                                                           : absl::StatusCode::kUnknown;
}

// Only the message of another error is free text. It begins with the error's type, and may quote a file or a response.
std::string StatusInWords(long long code, std::string_view message) {
  if (code != kOtherError) return Abbreviate(message, 300);
  const std::size_t end = message.find("Error]");
  const bool has_type = message.starts_with('[') && end < 40 && IsVisibleAscii(message.substr(0, end));
  return (has_type ? std::string(message.substr(0, end)) + "Error]" : "an error") + KnownErrorIn(message) +
         ". `pgbackrest info` shows the message";
}

void ReadStatus(JsonView stanza, PgbackrestInfo& info) {
  std::string words;
  absl::StatusCode worst = absl::StatusCode::kOk;
  for (JsonView repo : stanza["repo"].Items()) {
    const long long code = repo["status"]["code"].Integer().value_or(kDiffers);
    const std::string message(repo["status"]["message"].String().value_or("unknown"));
    const int key = static_cast<int>(repo["key"].Integer().value_or(0));
    info.is_readable[key] = code == kOk || Meaning(code, message) == absl::StatusCode::kNotFound;
    if (code == kOk) continue;
    if (worst == absl::StatusCode::kOk || worst == absl::StatusCode::kNotFound) worst = Meaning(code, message);
    words += (words.empty() ? "repo" : "; repo") + std::to_string(key) + ": " + StatusInWords(code, message);
  }
  const long long code = stanza["status"]["code"].Integer().value_or(kDiffers);
  if (worst == absl::StatusCode::kOk && code != kOk) {
    const std::string_view message = stanza["status"]["message"].String().value_or("unknown");
    words = StatusInWords(code, message);
    worst = Meaning(code, message);
  }
  info.status = absl::Status(worst, words);
}

PgbackrestBackup ReadBackup(JsonView view, JsonView clusters) {
  PgbackrestBackup b;
  b.type = view["type"].String().value_or("");
  b.repo = static_cast<int>(view["database"]["repo-key"].Integer().value_or(1));
  b.start = view["timestamp"]["start"].Number().value_or(0);
  b.stop = view["timestamp"]["stop"].Number().value_or(0);
  b.repo_bytes = view["info"]["repository"]["delta"].Number().value_or(0);
  b.database_bytes = view["info"]["size"].Number().value_or(0);
  b.damaged = view["error"].Bool().value_or(false);
  b.first_wal = view["archive"]["start"].String().value_or("");
  b.last_wal = view["archive"]["stop"].String().value_or("");
  b.label = view["label"].String().value_or("");
  for (JsonView reference : view["reference"].Items()) b.references.emplace_back(reference.String().value_or(""));
  const std::optional<long long> own = view["database"]["id"].Integer();
  for (JsonView cluster : clusters.Items()) {
    if (cluster["repo-key"].Integer().value_or(1) != b.repo) continue;
    const std::optional<long long> id = cluster["id"].Integer();
    if (id == own) b.system_id = static_cast<std::uint64_t>(cluster["system-id"].Integer().value_or(0));
    b.is_of_earlier_cluster |= own && id > own;
  }
  return b;
}

}  // namespace

const PgbackrestBackup* PgbackrestInfo::NewestIn(int repo) const {
  const auto newest = std::find_if(backups.rbegin(), backups.rend(), [&](auto& backup) { return backup.repo == repo; });
  return newest == backups.rend() ? nullptr : &*newest;
}

void PgbackrestInfo::Merge(const PgbackrestInfo& other) {
  backups.insert(backups.end(), other.backups.begin(), other.backups.end());
  std::ranges::stable_sort(backups, {}, &PgbackrestBackup::stop);
  running |= other.running;
  is_readable.insert(other.is_readable.begin(), other.is_readable.end());
  if (other.status.ok()) return;
  const std::string before = status.ok() ? "" : std::string(status.message()) + "; ";
  status = Reworded(IsComplete() ? other.status : status, before + std::string(other.status.message()));
}

absl::StatusOr<PgbackrestInfo> ReadPgbackrestInfo(const std::string& json, const std::string& stanza) {
  auto parsed = Json::Parse(json);
  if (!parsed.ok()) return absl::DataLossError("not JSON: " + std::string(parsed.status().message()));
  if (!parsed->view().IsArray()) return absl::DataLossError("not a list of stanzas");
  for (JsonView view : parsed->view().Items()) {
    if (view["name"].String() != stanza) continue;
    PgbackrestInfo info;
    ReadStatus(view, info);
    info.running = view["status"]["lock"]["backup"]["held"].Bool().value_or(false);
    for (JsonView backup : view["backup"].Items()) info.backups.push_back(ReadBackup(backup, view["db"]));
    std::sort(info.backups.begin(), info.backups.end(), [](auto& a, auto& b) { return a.stop < b.stop; });
    return info;
  }
  return absl::NotFoundError("no stanza " + stanza);
}
