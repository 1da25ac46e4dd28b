#include "exporters/redis-sentinel/verdict/diagnosis/diagnosis.h"

#include <algorithm>

namespace {

// The master's offsets from before the poll of the replica began. Empty if the replica has another replication ID, or
// if the master was not polled recently.
std::deque<WriteMark> WrittenBefore(const WatchedNode& replica, const WatchedNode& master, Duration max_age) {
  if (master.marks.replication_id != replica.info()->replication_id) return {};
  std::deque<WriteMark> marks = master.marks.marks;
  while (!marks.empty() && marks.back().end > replica.begin) marks.pop_back();
  if (!marks.empty() && replica.begin - marks.back().end > max_age) return {};
  return marks;
}

}  // namespace

std::optional<ReplicaLag> LagOf(const WatchedNode& replica, const WatchedNodes& nodes) {
  auto master = nodes.all.find(nodes.announced);
  if (master == nodes.all.end() || replica.info() == nullptr || replica.info()->role != Role::kReplica)
    return std::nullopt;
  auto& offset = replica.info()->offset_bytes;
  auto marks = offset ? WrittenBefore(replica, master->second, nodes.patience) : std::deque<WriteMark>();
  if (marks.empty()) return std::nullopt;
  auto first = std::find_if(marks.begin(), marks.end(), [&](const WriteMark& m) { return m.offset_bytes > *offset; });
  if (first == marks.end()) return ReplicaLag{.bytes = 0, .seconds = 0, .high_seconds = 0};
  ReplicaLag lag{.bytes = static_cast<double>(std::max(0LL, marks.back().offset_bytes - *offset)),
                 .seconds = Seconds(replica.begin - first->end)};
  if (first != marks.begin()) lag.high_seconds = Seconds(replica.begin - std::prev(first)->begin);
  return lag;
}

bool IsCopying(const WatchedNodes& nodes, const std::string& name) {
  const Info* own = nodes.Answer(name);
  if (own != nullptr && (own->sync_in_progress == true || own->loading == true || own->async_loading == true))
    return true;
  // Until the transfer begins, only the master knows that a full copy is needed.
  const Info* master = nodes.Answer(nodes.announced);
  return master != nullptr && master->replicas && std::ranges::any_of(*master->replicas, [&](auto& replica) {
           return replica.needs_full_copy && IsSame(nodes.all, ToText(replica.address), name);
         });
}
