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
constexpr double kCompressionFactor = 10;
constexpr double kSavedTimeErrorSeconds = 0.002;
// The rest of the state file belongs to KnownFiles.
constexpr std::size_t kMaxSavedSizesBytes = 100'000;

double LowerMedian(std::vector<double> sizes) {
  std::ranges::sort(sizes);
  return sizes.at((sizes.size() - 1) / 2);
}

void AddToBaseline(double start, double bytes, Baseline& baseline) {
  if (baseline.recent.size() >= kRecentSizes) baseline.recent.erase(baseline.recent.begin());
  baseline.recent.push_back(bytes);
  const double median = LowerMedian(baseline.recent);
  if (median < baseline.bytes && start - baseline.reached_at <= kHighestMedianSeconds) return;
  baseline.bytes = median;
  baseline.reached_at = start;
}

Baseline ScaledBaseline(Baseline baseline, double factor) {
  baseline.bytes = std::round(baseline.bytes * factor);
  for (double& bytes : baseline.recent) bytes = std::round(bytes * factor);
  return baseline;
}

Measure BestCommonMeasure(const BackupSize& size, const BackupSize& usual) {
  if (size[kDataSize] && usual[kDataSize] >= kFewBytes) return kDataSize;
  return size[kUnpackedSize] && usual[kUnpackedSize] ? kUnpackedSize : kStoredSize;
}

// Appends the time in milliseconds, the usual size, and the recent sizes.
JsonArray WithBaseline(JsonArray fields, const Baseline& baseline) {
  if (baseline.recent.empty()) return fields;
  fields.emplace_back(std::llround(baseline.reached_at * 1000));
  fields.emplace_back(std::llround(baseline.bytes));
  for (const double bytes : baseline.recent) fields.emplace_back(std::llround(bytes));
  return fields;
}

Baseline DecodeBaseline(const std::vector<JsonView>& fields, std::size_t first = 0) {
  std::vector<double> numbers;
  for (std::size_t i = first; i < fields.size() && fields[i].Integer() >= 0; ++i)
    numbers.push_back(fields[i].Number().value_or(0));
  if (numbers.size() <= 2 || numbers.size() > 2 + kRecentSizes) return {};
  return {.bytes = numbers[1], .reached_at = numbers[0] / 1000, .recent = {numbers.begin() + 2, numbers.end()}};
}

}  // namespace

BackupSize UsualSize::Size() const {
  BackupSize size;
  for (std::size_t measure = 0; measure < size.size(); ++measure)
    if (!baselines[measure].recent.empty()) size[measure] = baselines[measure].bytes;
  return size;
}

SizeComparison::SizeComparison(double min_ratio, UsualSize remembered)
    : min_ratio_(min_ratio), result_(std::move(remembered)) {}

// Version 0.5.0 saved only the stored size. The rest then comes from the files that it has read.
void SizeComparison::ResumeRemembered(double start) {
  // If backups from before the remembered ones have appeared, the comparison begins anew with them.
  has_passed_remembered_ |= start < result_.from - kSavedTimeErrorSeconds;
  if (has_passed_remembered_ || start <= result_.until + kSavedTimeErrorSeconds) return;
  has_passed_remembered_ = true;
  const UsualSize replayed = std::exchange(usual_, result_);
  if (usual_.baselines[kUnpackedSize].recent.empty())
    usual_.baselines[kUnpackedSize] = replayed.baselines[kUnpackedSize];
  if (usual_.rose_at > 0) return;
  usual_.before_rise = replayed.before_rise;
  usual_.rose_at = replayed.rose_at;
}

std::optional<Shrink> SizeComparison::Compare(const MeasuredBackup& backup, const BackupSize& usual) const {
  const Measure measure = BestCommonMeasure(backup.size, usual);
  Shrink shrink{
      .measure = measure, .usual_bytes = usual[measure].value_or(0), .bytes = backup.size[measure].value_or(0)};
  const bool may_be_compressed = measure != kDataSize && backup.size[measure] == backup.size[kStoredSize];
  const bool has_new_format = format_ && *format_ != backup.format;
  const double least_bytes =
      min_ratio_ * shrink.usual_bytes / (may_be_compressed && has_new_format ? kCompressionFactor : 1);
  shrink.is_collapse = shrink.bytes < kCollapse * least_bytes;
  return shrink.bytes < least_bytes ? std::optional(shrink) : std::nullopt;
}

bool SizeComparison::Fits(const MeasuredBackup& backup, const BackupSize& usual) const {
  return usual[kStoredSize] && !Compare(backup, usual);
}

bool SizeComparison::IsAccepted(const MeasuredBackup& backup, const SizeComparison* accepted) const {
  // A size stays accepted when the key is removed.
  if (backup.is_accepted || (!has_passed_remembered_ && Fits(backup, result_.Size()))) return true;
  return accepted != nullptr && accepted->accepted_at_ > usual_.until &&
         accepted->Fits(backup, accepted->usual_.Size());
}

void SizeComparison::NoteRise(const MeasuredBackup& backup) {
  const BackupSize usual = usual_.Size();
  const Measure measure = BestCommonMeasure(backup.size, usual);
  const bool was_empty = std::min(usual[kDataSize].value_or(kFewBytes), usual[measure].value_or(0)) < kFewBytes;
  if (was_empty || min_ratio_ * *backup.size[measure] <= *usual[measure]) return;
  if (backup.start - usual_.rose_at > kHighestMedianSeconds) usual_.before_rise = usual;
  usual_.rose_at = backup.start;
}

void SizeComparison::AddNormal(const MeasuredBackup& backup) {
  if (usual_.from == 0) usual_.from = backup.start;
  usual_.until = backup.start;
  if (format_ && *format_ != backup.format) usual_.baselines[kStoredSize] = {};
  format_ = backup.format;
  last_normal_ = backup.name;
  std::size_t coarser = kStoredSize;
  for (std::size_t measure = 0; measure < backup.size.size(); ++measure) {
    const std::optional<double> bytes = backup.size[measure];
    if (!bytes) continue;
    Baseline& baseline = usual_.baselines[measure];
    if (baseline.recent.empty() && measure != coarser) {
      // The earlier backups were not measured in this way, and this one alone may be unusual.
      baseline = ScaledBaseline(usual_.baselines[coarser], *bytes / std::max(1.0, *backup.size[coarser]));
    } else {
      if (*bytes < min_ratio_ * baseline.bytes) baseline = {};  // A better measure has shown that the data is there.
      AddToBaseline(backup.start, *bytes, baseline);
    }
    coarser = measure;
  }
}

std::optional<Shrink> SizeComparison::Add(const MeasuredBackup& backup, const SizeComparison* accepted) {
  is_final_ &= backup.is_final;
  ResumeRemembered(backup.start);
  if (std::optional<Shrink> shrink = Compare(backup, usual_.Size())) {
    // The end of an import is not a collapse.
    const bool has_just_risen = usual_.until - usual_.rose_at <= kHighestMedianSeconds;
    if (has_just_risen && Fits(backup, usual_.before_rise)) shrink->is_collapse = false;
    shrink->last_normal = last_normal_;
    if (!IsAccepted(backup, accepted)) return shrink;
    accepted_at_ = backup.start;
    usual_ = {.from = usual_.from};
  }
  NoteRise(backup);
  AddNormal(backup);
  if (has_passed_remembered_ && is_final_) result_ = usual_;
  return std::nullopt;
}

// An entry is an array of the name, two times in milliseconds, the baseline of the stored size, and an object with the
// rest.
JsonValue EncodeUsualSizes(const UsualSizes& sizes) {
  JsonArray list;
  std::size_t saved_bytes = 0;
  for (const auto& [name, usual] : sizes) {
    if (usual.baselines[kStoredSize].recent.empty() || !IsUtf8(name)) continue;
    JsonArray fields = WithBaseline({name, std::llround(usual.from * 1000), std::llround(usual.until * 1000)},
                                    usual.baselines[kStoredSize]);
    fields.emplace_back(JsonObject{{"unpacked", WithBaseline({}, usual.baselines[kUnpackedSize])},
                                   {"data", WithBaseline({}, usual.baselines[kDataSize])},
                                   {"before_rise", JsonArray(usual.before_rise.begin(), usual.before_rise.end())},
                                   {"rose_at", usual.rose_at}});
    const JsonValue entry(fields);
    saved_bytes += entry.text().size() + 1;
    if (saved_bytes > kMaxSavedSizesBytes) break;
    list.push_back(entry);
  }
  return list;
}

UsualSizes DecodeUsualSizes(JsonView saved) {
  UsualSizes sizes;
  for (JsonView entry : saved.Items()) {
    const auto fields = entry.Items();
    const Baseline stored = DecodeBaseline(fields, 3);
    if (stored.recent.empty() || !fields[0].String()) continue;
    const JsonView rest = fields.back();
    UsualSize& usual = sizes[std::string(*fields[0].String())];
    usual = {.baselines = {stored, DecodeBaseline(rest["unpacked"].Items()), DecodeBaseline(rest["data"].Items())},
             .from = fields[1].Number().value_or(0) / 1000,
             .until = fields[2].Number().value_or(0) / 1000,
             .rose_at = rest["rose_at"].Number().value_or(0)};
    if (const auto before = rest["before_rise"].Items(); before.size() == usual.before_rise.size())
      std::ranges::transform(before, usual.before_rise.begin(), &JsonView::Number);
  }
  return sizes;
}
