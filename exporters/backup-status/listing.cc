#include "exporters/backup-status/listing.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace {

const std::map<absl::StatusCode, std::string_view> kStates = {
    {absl::StatusCode::kOk, "ok"},
    {absl::StatusCode::kNotFound, "not_found"},
    {absl::StatusCode::kPermissionDenied, "denied"},
    {absl::StatusCode::kInvalidArgument, "misconfigured"},
    {absl::StatusCode::kDeadlineExceeded, "timeout"},
    {absl::StatusCode::kUnauthenticated, "bad_credentials"},
    {absl::StatusCode::kOutOfRange, "clock_skew"},
    {absl::StatusCode::kFailedPrecondition, "wrong_region"},
    {absl::StatusCode::kResourceExhausted, "throttled"},
    {absl::StatusCode::kUnavailable, "unreachable"},
    {absl::StatusCode::kInternal, "server_error"},
    {absl::StatusCode::kDataLoss, "bad_answer"},
};

bool Earlier(const BackupFile& a, const BackupFile& b) { return std::tie(a.start, a.name) < std::tie(b.start, b.name); }

}  // namespace

const std::vector<std::string_view> kSourceStates = {
    "ok",           "not_found", "denied",      "misconfigured", "timeout",    "bad_credentials", "clock_skew",
    "wrong_region", "throttled", "unreachable", "server_error",  "bad_answer", "failed"};

std::string_view SourceState(const absl::Status& status) {
  auto state = kStates.find(status.code());
  return state == kStates.end() ? "failed" : state->second;
}

void Listing::Add(BackupFile file) {
  files.push_back(std::move(file));
  if (files.size() >= 2 * kMaxFiles) Sort();
}

void Listing::Sort() {
  std::sort(files.begin(), files.end(), Earlier);
  if (files.size() <= kMaxFiles) return;
  const auto latest = files.end() - kMaxFiles;
  oldest_omitted_start = std::min(oldest_omitted_start.value_or(files.front().start), files.front().start);
  omitted += static_cast<int>(latest - files.begin());
  for (auto file = files.begin(); file != latest; ++file) omitted_bytes += static_cast<double>(file->bytes);
  files.erase(files.begin(), latest);
}
