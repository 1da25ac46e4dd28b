#include "exporters/backup-status/verdict/sizes.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "common/utf8.h"

namespace {

// Two large backups in a row, as during an import, do not raise the median.
constexpr std::size_t kRecentSizes = 5;
// A median that followed each backup downwards would never notice a gradual shrink.
constexpr double kHighestMedianSeconds = 30 * 86'400;
constexpr double kCollapse = 0.2;  // As a share of min_ratio.
constexpr double kSavedTimeErrorSeconds = 0.002;
// The rest of the state file belongs to KnownFiles.
constexpr std::size_t kMaxSavedSizesBytes = 100'000;

double LowerMedian(std::vector<double> sizes) {
  std::ranges::sort(sizes);
  return sizes.at((sizes.size() - 1) / 2);
}

}  // namespace

SizeComparison::SizeComparison(const FilesOptions& files, UsualSize remembered)
    : files_(files), result_(std::move(remembered)) {}

void SizeComparison::AddNormal(double start, double bytes) {
  if (usual_.from == 0) usual_.from = start;
  usual_.until = start;
  if (usual_.recent.size() >= kRecentSizes) usual_.recent.erase(usual_.recent.begin());
  usual_.recent.push_back(bytes);
  const double median = LowerMedian(usual_.recent);
  if (median < usual_.bytes && start - usual_.reached_at <= kHighestMedianSeconds) return;
  usual_.bytes = median;
  usual_.reached_at = start;
}

std::optional<double> SizeComparison::Add(double start, double bytes, bool is_final) {
  is_final_ &= is_final;
  // Backups from before the remembered ones have appeared, so the comparison begins anew with them.
  if (!has_passed_remembered_ && start < result_.from - kSavedTimeErrorSeconds) has_passed_remembered_ = true;
  if (!has_passed_remembered_ && start > result_.until + kSavedTimeErrorSeconds) {
    has_passed_remembered_ = true;
    usual_ = result_;
  }
  const bool has_shrunk = bytes < files_.min_ratio * usual_.bytes;
  if (has_shrunk && start > files_.sizes_accepted_until) {
    // The oldest backup that is left may be an unusually large one, which only the remembered size shows.
    const bool was_normal = !has_passed_remembered_ && bytes >= files_.min_ratio * result_.bytes;
    return was_normal ? std::nullopt : std::optional(usual_.bytes);
  }
  if (has_shrunk) usual_ = {.from = usual_.from};
  AddNormal(start, bytes);
  if (has_passed_remembered_ && is_final_) result_ = usual_;
  return std::nullopt;
}

bool IsCollapse(double bytes, double usual_bytes, const FilesOptions& files) {
  return bytes < kCollapse * files.min_ratio * usual_bytes;
}

// An entry is an array of the name, the three times in milliseconds, the usual size, and the recent sizes.
JsonValue EncodeUsualSizes(const UsualSizes& sizes) {
  JsonArray list;
  std::size_t saved_bytes = 0;
  for (const auto& [name, usual] : sizes) {
    if (usual.recent.empty() || !IsUtf8(name)) continue;
    JsonArray fields;
    fields.emplace_back(name);
    for (const double time : {usual.from, usual.until, usual.reached_at})
      fields.emplace_back(std::llround(time * 1000));
    fields.emplace_back(std::llround(usual.bytes));
    for (const double bytes : usual.recent) fields.emplace_back(std::llround(bytes));
    const JsonValue entry(fields);
    saved_bytes += entry.text().size() + 1;
    if (saved_bytes > kMaxSavedSizesBytes) break;
    list.push_back(entry);
  }
  return list;
}

UsualSizes DecodeUsualSizes(JsonView saved) {
  constexpr std::size_t kFixedNumbers = 4;
  UsualSizes sizes;
  for (JsonView entry : saved.Items()) {
    const auto fields = entry.Items();
    std::vector<double> numbers;
    for (JsonView field : fields)
      if (const auto number = field.Integer(); number >= 0) numbers.push_back(static_cast<double>(*number));
    const bool has_sizes = numbers.size() > kFixedNumbers && numbers.size() <= kFixedNumbers + kRecentSizes;
    if (!has_sizes || numbers.size() + 1 != fields.size() || !fields[0].String()) continue;
    sizes[std::string(*fields[0].String())] = {.bytes = numbers.at(3),
                                               .reached_at = numbers.at(2) / 1000,
                                               .recent = {numbers.begin() + kFixedNumbers, numbers.end()},
                                               .from = numbers.at(0) / 1000,
                                               .until = numbers.at(1) / 1000};
  }
  return sizes;
}
