#include "exporters/redis-sentinel/verdict/members/missed_writes.h"

#include <algorithm>

#include "common/verdict/lost_data.h"

namespace {

constexpr std::size_t kMaxGaps = 6;  // Of each kind. The state file must stay small even with 200 masters.

// An operator may have copied the master's append-only file. Only just after the start can clients have added so little
// that its size still tells.
bool HasLoadedFileOfSize(const Info& info, Info::Number size_bytes, double unpolled_bytes) {
  if (size_bytes <= 0 || info.aof_size_bytes < size_bytes) return false;
  const bool has_just_started = info.uptime && info.uptime <= std::chrono::seconds(2);
  const double added_bytes = has_just_started ? 2 * AsDouble(info.net_input_bytes_total) : 0;
  return AsDouble(info.aof_size_bytes) - AsDouble(size_bytes) <= unpolled_bytes + added_bytes;
}

}  // namespace

void MissedWrites::Close(Gaps& gaps, const std::string& key) {
  if (const auto gap = gaps.extract(key)) revision_ += gap.mapped().writes > 0;
}

void MissedWrites::ObserveNode(const NodeLook& look, const WatchedNode& node) {
  const bool was_down_from_start = node.lineage.is_listed && node.answered == Instant();
  if (node.lineage.run_id.empty() && !was_down_from_start) return;
  const bool follows = look.info && look.info->link_up == true && look.info->replication_id == replication_id_;
  if (follows || (look.info && look.info->run_id == run_id_)) return Close(by_address_, look.node);

  // Containers leave addresses behind. The oldest gap has the most writes.
  if (by_address_.size() >= kMaxGaps && !by_address_.contains(look.node))
    by_address_.erase(std::ranges::max_element(by_address_, {}, [](auto& entry) { return entry.second.writes; }));
  Gap& gap = by_address_[look.node];
  if (look.info && look.info->role == Role::kReplica) gap.replication_id = look.info->replication_id;
  if (!look.info || look.info->loading == true || gap.run_id == look.info->run_id) return;
  gap.run_id = look.info->run_id;
  if (HasLoadedFileOfSize(*look.info, aof_size_bytes_, 2 * aof_growth_bytes_)) Close(by_address_, look.node);
}

double MissedWrites::LackedBy(const std::string& node, const Info& successor) {
  double at_address = 0;
  for (const auto& [address, gap] : by_address_)
    if (address == node || gap.run_id == successor.run_id) at_address = std::max(at_address, gap.writes);

  if (successor.replication_id == replication_id_) return 0;
  // After a restart of the exporter, no Departure knows what the former master had written.
  if (successor.second_replication_id == replication_id_)
    return !mark_ && successor.second_offset_bytes && successor.second_offset_bytes <= offset_bytes_ ? at_address : 0;
  const double restored_keys = AsDouble(successor.restored_keys_total);
  if (restored_keys > 0 && IsBack(restored_keys, AsDouble(KeysOf(successor)))) return 0;  // It is a migrated copy.
  for (const std::string& id : {successor.replication_id, successor.second_replication_id})
    if (const auto gap = by_history_.find(id); gap != by_history_.end()) return gap->second.writes;
  // It may have caught up with a history that the exporter has not seen. A full copy that broke off leaves its ID.
  const auto own = by_address_.find(node);
  const bool has_kept_history = own != by_address_.end() && !successor.second_replication_id.empty() &&
                                own->second.replication_id == successor.second_replication_id;
  if (successor.replication_input_bytes_total > 0) return has_kept_history ? at_address : 0;
  may_be_copy_ = successor.aof_enabled == false && successor.loaded_keys > 0;
  return at_address;
}

void MissedWrites::Count(const Info& master, Instant at) {
  const WriteMark mark = MarkOf(master, at, at, mark_ ? &*mark_ : nullptr);
  const double writes = mark_ && mark.changes ? AsDouble(mark.changes) - AsDouble(mark_->changes) : 0;
  mark_ = mark;
  for (Gaps* gaps : {&by_address_, &by_history_})
    for (auto& [key, gap] : *gaps) {
      if (!std::exchange(gap.is_counted, true) || writes <= 0) continue;
      revision_ += gap.writes == 0;
      gap.writes += writes;
    }
}

double MissedWrites::ObserveMaster(const std::string& node, const Info& info, Instant at) {
  if (info.run_id.empty() || info.replication_id.empty()) return 0;
  const bool has_taken_over = !run_id_.empty() && info.run_id != run_id_;
  may_be_copy_ = false;
  const double lost = has_taken_over ? LackedBy(node, info) : 0;
  if (lost > 0) {  // The other members lack the same writes, which must not count twice.
    by_address_.clear();
    by_history_.clear();
    ++revision_;
  }
  if (has_taken_over || info.replication_id != replication_id_) {
    if (by_history_.size() >= kMaxGaps)
      by_history_.erase(std::ranges::max_element(by_history_, {}, [](auto& entry) { return entry.second.writes; }));
    if (!replication_id_.empty()) by_history_[replication_id_] = {};
    Close(by_history_, info.replication_id);
    mark_.reset();
  }
  run_id_ = info.run_id;
  replication_id_ = info.replication_id;
  offset_bytes_ = info.offset_bytes;
  const double growth_bytes = mark_ ? AsDouble(info.aof_size_bytes) - AsDouble(aof_size_bytes_) : 0;
  aof_growth_bytes_ = std::max(growth_bytes, mark_ ? aof_growth_bytes_ / 2 : 0);
  aof_size_bytes_ = info.aof_size_bytes;

  Close(by_address_, node);
  // Only the exporter's path to such a replica fails.
  for (const AttachedReplica& replica : info.replicas.value_or(std::vector<AttachedReplica>()))
    if (!replica.needs_full_copy && replica.lag_seconds && replica.lag_seconds <= 1)
      Close(by_address_, ToText(replica.address));
  Count(info, at);
  return lost;
}

JsonValue MissedWrites::Save() const {
  const auto to_json = [](const Gaps& gaps) {
    JsonObject saved;
    for (const auto& [key, gap] : gaps) saved.emplace_back(key, gap.writes);
    return saved;
  };
  return JsonObject{
      {"run_id", run_id_},           {"replication_id", replication_id_},  {"offset_bytes", offset_bytes_},
      {"aof_size", aof_size_bytes_}, {"by_address", to_json(by_address_)}, {"by_history", to_json(by_history_)}};
}

void MissedWrites::Restore(JsonView saved) {
  run_id_ = saved["run_id"].String().value_or("");
  replication_id_ = saved["replication_id"].String().value_or("");
  offset_bytes_ = saved["offset_bytes"].Integer();
  aof_size_bytes_ = saved["aof_size"].Integer();
  for (const auto& [name, gaps] : {std::pair("by_address", &by_address_), {"by_history", &by_history_}})
    for (const auto& [key, writes] : saved[name].Members())
      if (gaps->size() < kMaxGaps) (*gaps)[std::string(key)].writes = std::max(0.0, writes.Number().value_or(0));
}
