#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/verdict/excess.h"
#include "common/verdict/outage.h"
#include "common/verdict/restarts.h"
#include "common/verdict/seen.h"
#include "exporters/redis-sentinel/evidence.h"
#include "exporters/redis-sentinel/verdict/data/dataset_watch.h"
#include "exporters/redis-sentinel/verdict/data/local_writes.h"
#include "exporters/redis-sentinel/verdict/members/rejections.h"
#include "exporters/redis-sentinel/verdict/data/write_mark.h"
#include "exporters/redis-sentinel/verdict/members/write_refusal.h"

// What a replication set keeps of its nodes.

// Looks without an answer: begin of the first and of the last one in a row.
struct Silence {
  Instant first, last;
};

// Whether the server at an address holds the data of this replication set. Another server may have taken the address.
struct Lineage {
  bool was_announced = false;     // The Sentinels have sent clients to this address.
  std::string run_id;             // Of the last process here that held the data.
  std::optional<long long> keys;  // That process had this many keys
  Instant last_seen{};            // when it was last polled.
  std::string compared_run_id;    // Of the last process whose key count was compared with `keys`.
  bool other_keys = false;        // The result: the count is that of a different data set.
  bool replaced = false;          // A different server has this address now.
  bool is_listed = false;         // The Sentinels of this set know the address.
  bool is_recalled = false;       // `keys` is from the state file, and may be outdated.
  std::set<std::string> partners;  // The masters and replicas with which it has shared the data, as it names them.
};

// Tracks a counter of INFO that rises while something is wrong. A run of rises ends after `max_gap` without one.
class RisingCounter {
 public:
  explicit RisingCounter(Duration max_gap) : max_gap_(max_gap) {}
  void Observe(long long count, Instant at) {
    const std::optional<long long> before = std::exchange(count_, count);
    if (!before || count <= *before) return;
    rises_ = Rises(at) + 1;
    last_ = at;
  }
  // How many polls of the current run have seen a rise.
  int Rises(Instant now) const { return now - last_ <= max_gap_ ? rises_ : 0; }

 private:
  Duration max_gap_;
  std::optional<long long> count_;
  Instant last_{};
  int rises_ = 0;
};

inline constexpr Duration kRejectionsRecurWithin = std::chrono::minutes(3);

// How fast a master writes, over the last half minute to minute, however often it is looked at.
class WritePace {
 public:
  void Step(const Info& info, Instant at) {
    if (!info.offset_bytes) return;
    Point now{at, *info.offset_bytes};
    bool anew = !newest_ || info.replication_id != id_ || now.bytes < newest_->bytes;
    if (anew) older_ = newer_ = now;
    id_ = info.replication_id;
    if (at - newer_.at >= std::chrono::seconds(30)) older_ = std::exchange(newer_, now);
    newest_ = now;
  }
  // None before it was watched for 8 s.
  std::optional<double> bytes_per_second() const {
    if (!newest_ || newest_->at - older_.at < std::chrono::seconds(8)) return {};
    return static_cast<double>(newest_->bytes - older_.bytes) / Seconds(newest_->at - older_.at);
  }

 private:
  struct Point {
    Instant at;
    long long bytes = 0;
  };
  std::string id_;  // of the history
  Point older_{}, newer_{};
  std::optional<Point> newest_;
};

struct WatchedNode {
  std::optional<NodeLook> last;             // the newest look
  Instant begin = Instant(), end = Instant();
  Instant answered = Instant();             // end of the newest look that was answered
  Instant listed = Instant();               // by a Sentinel, last
  Result result = Result::kVoid;            // whether it takes writes, by the newest look
  WriteRefusal refusal;                     // why not, if it answers
  bool reached = false;                     // since the start, or since a reload
  std::string run_id;                       // by the newest answer
  std::string reported_run_id;              // and by the newest Sentinel that told one
  bool renames = false;                     // commands that a Sentinel promotes with, which may not know their names
  std::optional<Instant> refused;           // nothing listens there since, at the latest
  std::optional<Instant> slow;              // it took long to answer, or did not, last
  std::optional<Duration> quickest_poll;
  bool was_replaced = false;                // It is down, and another address has taken its place.
  Lineage lineage;
  Restarts restarts;
  Seen<NodeSettings> settings;
  bool was_diskless = false;                // This process may have loaded a full copy without saving it.
  WriteMarks marks;                         // of the last looks that found it a master
  std::optional<Instant> master_since;      // end of the first look in a row that found it one
  Instant writable_since{};                 // The end of the first poll in a row with the result kOk.
  std::optional<Silence> silence;           // it has not answered since
  long long clients = 0;                    // connected, by the newest answer
  long long busy_errors = 0;                // likewise
  WritePace pace;                           // while it is a master
  DatasetWatch dataset;
  Excess lag_excess = Excess::OfLag(std::chrono::seconds(90));  // These are the waiting times of their tickets.
  Excess memory_excess = Excess::OfLimit(std::chrono::minutes(5)), clients_excess = memory_excess;
  RisingCounter rejected_connections{kRejectionsRecurWithin}, rejected_logins{std::chrono::seconds(10)};
  RisingCounter full_copies{std::chrono::minutes(5)};
  Rejections rejected_clients, rejected_writes;
  Rejections denied_writes;  // A part of rejected_clients that no number of successful reads outweighs.
  EarlyGreetings early_greetings;
  LocalWrites local_writes;

  const Rejections& RejectedClients(Instant now) const {
    return denied_writes.AreHarmful(now) ? denied_writes : rejected_clients;
  }

  // The response to the latest poll, however old that is. Null if it failed.
  const Info* info() const { return last && last->info ? &*last->info : nullptr; }
};

// Whether `info` comes from another process than the node's previous response.
inline bool HasRestarted(const WatchedNode& node, const Info& info) {
  return !node.run_id.empty() && !info.run_id.empty() && node.run_id != info.run_id;
}

// For how long the backlog of a master lasts at its present rate of writes.
inline std::optional<double> BacklogSeconds(const WatchedNode& master) {
  const double pace = master.pace.bytes_per_second().value_or(0);
  if (master.info() == nullptr || !master.info()->backlog_size_bytes || pace <= 0) return {};
  return static_cast<double>(*master.info()->backlog_size_bytes) / pace;
}

inline bool IsLoadedMaster(const Info& info) { return info.role == Role::kMaster && !info.loading.value_or(false); }

using NodesByName = std::map<std::string, WatchedNode>;

// One server may have several addresses: it is the same by its run id. A name, an announced address,
// and 127.0.0.1 for the Sentinel beside it, are told so by different Sentinels.
bool IsSame(const NodesByName& nodes, const std::string& node, const std::string& other);
bool IsKnown(const NodesByName& nodes, const std::string& node);  // its run id is
// Whether it is the address of a node, or one with which a node has shared the data.
bool IsKnownAddress(const NodesByName& nodes, const std::string& address);
// Whether it is a master with data of others, by its newest answer: the address is known, and the server is not.
bool IsForeign(const NodesByName& nodes, const std::string& name);

// The nodes of one master as they are known at one moment, for those who show them.
struct WatchedNodes {
  const std::string &master_name, &announced;  // announced: the node that clients are sent to
  const NodesByName& all;
  Duration patience;  // how long an answer counts as one of now
  Now now;
  bool writes_fail = false;  // those of the canary, to the announced one

  const NodeLook* RecentPoll(const std::string& name) const {  // Null if the node is not being polled.
    auto node = all.find(name);
    return node != all.end() && node->second.last && now.at - node->second.end <= patience ? &*node->second.last : nullptr;
  }
  const Info* Answer(const std::string& name) const {  // null: it does not answer
    const NodeLook* poll = RecentPoll(name);
    return poll != nullptr && poll->info ? &*poll->info : nullptr;
  }
};
