#include "exporters/backup-status/eyes/pgbackrest_eye.h"

#include <sys/stat.h>

#include <algorithm>
#include <chrono>

#include "common/system/file.h"
#include "common/system/network_fault.h"
#include "exporters/backup-status/eyes/command.h"
#include "exporters/backup-status/eyes/folder.h"

namespace {

constexpr std::size_t kMaxAnswer = 16 << 20;

// Since 2.53 pgBackRest prints warnings before the JSON, and with 2>&1 they may follow it. The JSON is one line, unless
// a tool such as jq has formatted it. Warnings may begin with a [ too.
std::string JsonIn(const std::string& text) {
  for (std::size_t begin = 0; begin < text.size(); begin = text.find('\n', begin), begin += begin != text.npos) {
    if (text[begin] != '[') continue;
    const std::size_t first = text.find_first_not_of(" \t\r\n", begin + 1);
    if (first == text.npos || (text[first] != '{' && text[first] != ']')) continue;
    const std::string line = text.substr(begin, text.find('\n', begin) - begin);
    const std::size_t last = line.find_last_not_of(" \t\r");
    if (line[last] == ']') return line;
    const std::size_t end = text.find("\n]", begin);
    return text.substr(begin, end == text.npos ? end : end + 2 - begin);
  }
  return text;
}

std::optional<double> WrittenAt(const std::string& file) {
  struct stat status {};
  return stat(file.c_str(), &status) == 0 ? std::optional<double>(status.st_mtime) : std::nullopt;
}

// The job that writes the file may have stopped. That is an error, but the old contents are still used.
absl::Status AgeOf(const std::string& file, double written_at) {
  constexpr int kOldHours = 24;
  const int hours = static_cast<int>((Now::Read().unix_seconds - written_at) / 3600);
  if (hours < kOldHours) return absl::OkStatus();
  return absl::DeadlineExceededError(file + ": was written " + std::to_string(hours) +
                                     " hours ago. Does the job that writes it still run?");
}

}  // namespace

absl::StatusOr<PgbackrestInfo> PgbackrestEye::Query(std::optional<int> repo, const Deadline& deadline) const {
  if (!options_.info_file.empty()) {
    auto text = ReadFile(options_.info_file, kMaxAnswer);
    if (text.ok()) return ReadPgbackrestInfo(JsonIn(*text), options_.stanza);
    return absl::InvalidArgumentError(options_.info_file + " " + std::string(text.status().message()));
  }
  std::vector<std::string> command = options_.command;
  if (repo) command.push_back("--repo=" + std::to_string(*repo));
  // The stanza is named explicitly, because one that was never created would be absent from the full list.
  command.insert(command.end(), {"--stanza=" + options_.stanza, "--output=json", "info"});
  auto text = RunProgram(command, kMaxAnswer, deadline.AtMost(options_.timeout));
  if (absl::IsDeadlineExceeded(text.status()))
    return Reworded(text.status(), std::string(text.status().message()) + " (see pgbackrest.timeout)");
  return text.ok() ? ReadPgbackrestInfo(JsonIn(*text), options_.stanza) : text.status();
}

absl::StatusOr<PgbackrestInfo> PgbackrestEye::QueryEachRepository(const Deadline& deadline) {
  // Nothing lists the repositories without contacting them. pgBackRest rejects a number that is not configured.
  const std::set<int> usual_numbers = {1, 2, 3, 4};
  PgbackrestInfo all;
  bool has_response = false;
  bool has_timeout = false;
  for (const int repo : repositories_.empty() ? usual_numbers : repositories_) {
    const auto info = Query(repo, deadline);
    const bool is_late = absl::IsDeadlineExceeded(info.status());
    has_response |= info.ok();
    has_timeout |= is_late;
    if (info.ok()) {
      all.Merge(*info);
    } else if (is_late || !repositories_.empty()) {
      const std::string why = "repo" + std::to_string(repo) + ": " + std::string(info.status().message());
      all.Merge({.status = is_late ? absl::DeadlineExceededError(why) : absl::UnknownError(why),
                 .backups = {},
                 .is_readable = {{repo, false}}});
    }
  }
  queries_each_ = has_response && has_timeout;
  if (has_response) return all;
  return all.status.ok() ? absl::UnknownError("pgbackrest: no repository has responded") : all.status;
}

// pgBackRest keeps trying an unreachable repository for minutes, and prints nothing about the others until then.
absl::StatusOr<PgbackrestInfo> PgbackrestEye::ReadInfo(const Deadline& deadline) {
  if (queries_each_) return QueryEachRepository(deadline);
  auto info = Query(std::nullopt, deadline);
  if (info.ok()) {
    repositories_.clear();
    for (const auto& [repo, is_readable] : info->is_readable) repositories_.insert(repo);
  }
  if (!absl::IsDeadlineExceeded(info.status()) || repositories_.size() == 1) return info;
  auto each = QueryEachRepository(deadline);
  return each.ok() ? each : info;
}

// A backup that lacks files may have expired since pgBackRest listed it.
absl::StatusOr<PgbackrestInfo> PgbackrestEye::ReadAndCheck(const Deadline& deadline) {
  auto info = ReadInfo(deadline);
  if (!info.ok()) return info;
  data_.Check(info->backups, deadline);
  auto lacks_files = [](auto& backup) {
    return IsBroken(backup.data.state) || backup.data.state == FileState::kUnreadable;
  };
  if (std::ranges::none_of(info->backups, lacks_files)) return info;
  auto renewed = ReadInfo(deadline);
  auto has_same_label = [](auto& a, auto& b) { return a.label == b.label; };
  if (!renewed.ok() || std::ranges::equal(info->backups, renewed->backups, has_same_label)) return info;
  data_.Check(renewed->backups, deadline);
  return renewed;
}

Next PgbackrestEye::Look(const Deadline& deadline) {
  const Instant begin = Clock::now();
  PgbackrestLook look;
  const std::optional<double> written_at = WrittenAt(options_.info_file);
  auto info = ReadAndCheck(deadline);
  if (info.ok()) info->written_at = written_at;
  if (info.ok() && options_.repository && !options_.repository->s3)
    info->space = SpaceOfFolder(options_.repository->directory);
  look.status = info.ok() ? info->status : info.status();
  if (look.status.ok() && written_at) look.status = AgeOf(options_.info_file, *written_at);
  if (info.ok()) look.info = std::make_shared<const PgbackrestInfo>(*std::move(info));
  absl::Status status = look.status;
  bool has_more = false;
  if (look.info && !look.info->backups.empty()) {
    const auto& backups = look.info->backups;
    has_more = std::any_of(backups.begin(), backups.end(), [](auto& backup) { return IsPending(backup.data.state); });
    // This lets --check-config=connect and the log report it at once.
    if (status.ok() && backups.back().data.state == FileState::kUnreadable)
      status = absl::UnknownError("the files of " + backups.back().label +
                                  " cannot be checked: " + backups.back().data.note);
  }
  board_->Post({{"pgbackrest", begin, Clock::now()}, std::move(look)});
  return {status, has_more ? Clock::now() + std::chrono::seconds(1) : begin + options_.interval};
}
