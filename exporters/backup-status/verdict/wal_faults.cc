#include "exporters/backup-status/verdict/wal_faults.h"

#include <cmath>

namespace {

constexpr double kRoundingSeconds = 0.001;       // Of a time that was saved.
constexpr std::size_t kMaxBrokenSegments = 100;  // The newest ones, which keeps the state file small.

// A file with another time has been written anew. It may only have been empty for a moment.
std::shared_ptr<const WalArchive> WithBroken(std::shared_ptr<const WalArchive> archive,
                                             const std::map<SegmentId, double>& broken) {
  std::vector<SegmentId> unchecked;
  for (const auto& [id, archived] : broken) {
    const auto file = archive->doubts.find(id);
    if (file == archive->doubts.end() || file->second.state == SegmentState::kBroken) continue;
    if (std::abs(file->second.archived - archived) <= kRoundingSeconds) unchecked.push_back(id);
  }
  if (unchecked.empty()) return archive;
  auto corrected = std::make_shared<WalArchive>(*archive);
  for (const SegmentId& id : unchecked) {
    corrected->doubts.at(id).state = SegmentState::kBroken;
    auto& segments = corrected->segments.at(id.first);
    segments.erase(id.second);
    if (segments.empty()) corrected->segments.erase(id.first);
  }
  return corrected;
}

}  // namespace

std::shared_ptr<const WalArchive> WalFaults::Observe(std::shared_ptr<const WalArchive> archive, double now) {
  archive = WithBroken(std::move(archive), broken_);
  std::map<SegmentId, double> broken;
  for (const auto& [id, file] : archive->doubts) {
    if (file.state == SegmentState::kBroken) broken.emplace(id, file.archived);
    if (broken.size() > kMaxBrokenSegments) broken.erase(broken.begin());
  }
  has_changed_ |= broken != broken_;
  broken_ = std::move(broken);
  WatchArchiver(*archive, now);
  return archive;
}

// A server that does not respond changes nothing, because WAL that is not archived may have filled its disk.
void WalFaults::WatchArchiver(const WalArchive& archive, double now) {
  const auto chain = FollowWal(archive, {}, 0, now);
  const std::optional<double> before = awaited_since();
  const bool has_progressed = awaited_ && std::abs(archive.newest - awaited_->newest) > kRoundingSeconds;
  if (!chain || has_progressed || chain->unarchived == 0U) awaited_.reset();
  if (chain && chain->unarchived > 0U && !awaited_) awaited_ = {now, archive.newest};
  // A busy server has a segment on its way at many polls, so only one that is still awaited at the next is saved.
  const bool has_lasted = before && before == awaited_since();
  has_changed_ |= std::exchange(has_awaited_twice_, has_lasted) != has_lasted;
}

void WalFaults::SetGap(std::optional<WalGap> gap) {
  has_changed_ |= gap.has_value() != gap_.has_value() || (gap && gap->first_missing != gap_->first_missing);
  gap_ = std::move(gap);
}

JsonValue WalFaults::Save() const {
  JsonArray broken;
  for (const auto& [id, archived] : broken_)
    broken.push_back(JsonObject{{"timeline", id.first}, {"number", id.second}, {"archived", archived}});
  JsonObject saved = {{"broken", broken}};
  if (gap_)
    saved.emplace_back("gap", JsonObject{{"missing", gap_->missing},
                                         {"first_missing", gap_->first_missing},
                                         {"seen_at", gap_->seen_at},
                                         {"was_only_listed", gap_->was_only_listed}});
  if (awaited_) saved.emplace_back("awaited", JsonObject{{"since", awaited_->since}, {"newest", awaited_->newest}});
  return saved;
}

void WalFaults::Restore(JsonView saved) {
  for (const JsonView segment : saved["broken"].Items()) {
    const auto timeline = segment["timeline"].Integer(), number = segment["number"].Integer();
    const auto archived = segment["archived"].Number();
    if (timeline && number && archived) broken_.emplace(SegmentId(*timeline, *number), *archived);
  }
  const JsonView gap = saved["gap"], awaited = saved["awaited"];
  const auto missing = gap["missing"].Integer();
  if (const auto seen_at = gap["seen_at"].Number(); seen_at && missing > 0)
    gap_ = {.missing = static_cast<std::uint64_t>(*missing),
            .first_missing = std::string(gap["first_missing"].String().value_or("")),
            .seen_at = *seen_at,
            .was_only_listed = gap["was_only_listed"].Bool() == true};
  if (const auto since = awaited["since"].Number(), newest = awaited["newest"].Number(); since && newest)
    awaited_ = {*since, *newest};
}
