#include "exporters/postgres-ha/eyes/size_survey.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"

namespace {

constexpr int kDatabasesPerStep = 10;
constexpr Duration kPausePerStep = std::chrono::seconds(30);
constexpr Duration kFurtherPauseWithoutWrites = std::chrono::seconds(90);
constexpr int kMostDoublings = 8;
// An empty database exceeds template0 by its cache of the catalogs, and by the statistics on them.
constexpr double kSurplusOfEmptyBytes = 256 << 10;

}  // namespace

SizeSurvey::SizeSurvey(Duration time_limit)
    : set_limit_(absl::StrFormat("select set_config('statement_timeout', '%.0f', true)", 1000 * Seconds(time_limit))) {}

bool SizeSurvey::IsDue(const std::string& server, Instant now, std::optional<long long> position) {
  if (std::exchange(server_, server) != server) {
    Finish(true, now);
    due_ = now;
    position_.reset();
  }
  const bool is_under_way = last_oid_ != 0;
  if (is_under_way) return true;
  const bool is_unchanged = failures_ == 0 && position && position == position_;
  if (now < (is_unchanged ? due_ + kFurtherPauseWithoutWrites : due_)) return false;
  position_ = position;
  return true;
}

std::vector<Statement> SizeSurvey::NextStep() {
  query_ = absl::StrFormat(
      "select oid, case when has_database_privilege(oid, 'connect') or pg_has_role('pg_read_all_stats', 'usage')"
      " then pg_database_size(oid) end"
      " from (select oid from pg_catalog.pg_database where oid > '%d' order by oid limit %d) as step order by oid",
      last_oid_, kDatabasesPerStep);
  return {{"size_limit", set_limit_.c_str(), false}, {"sizes", query_.c_str(), false}};
}

std::optional<DataSize> SizeSurvey::Record(const absl::StatusOr<Rows>& response, Instant now) {
  if (!response.ok()) return Finish(false, now);
  for (const Row& row : response->rows) {
    const auto oid = row.size() == 2 ? ToInteger(row[0]) : std::nullopt;
    if (oid <= last_oid_) return Finish(false, now);
    last_oid_ = *oid;
    ++databases_;
    if (const auto bytes = ToNumber(row[1])) sizes_.push_back(*bytes);
  }
  if (std::ssize(response->rows) == kDatabasesPerStep) return std::nullopt;
  return Finish(true, now);
}

// The smallest database is a template, which has only the catalogs.
DataSize SizeSurvey::Finish(bool is_complete, Instant now) {
  DataSize size{.databases = databases_, .is_complete = is_complete};
  const double empty_bytes = sizes_.empty() ? 0 : std::ranges::min(sizes_) + kSurplusOfEmptyBytes;
  for (const double bytes : sizes_) size.bytes += std::max(0.0, bytes - empty_bytes);

  failures_ = is_complete ? 0 : std::min(failures_ + 1, kMostDoublings);
  due_ = now + kPausePerStep * std::max(1 + databases_ / kDatabasesPerStep, 1 << failures_);
  last_oid_ = 0;
  databases_ = 0;
  sizes_.clear();
  return size;
}
