#pragma once
#include <map>
#include <optional>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/redis-sentinel/verdict/members/watched.h"

// Counts the writes that the master accepts while a member does not replicate it. They are lost if that member returns
// as the master. Its replication offset cannot show that, because it has none of the master's present history.
//
// A former member is recognised by an earlier replication ID of the set, which a snapshot keeps. An append-only file
// keeps none, so then only its address is left.
class MissedWrites {
 public:
  // Takes a poll of any node, whether it responded or not. `node` still holds the previous poll.
  void ObserveNode(const NodeLook& look, const WatchedNode& node);
  // Then takes the same poll, if clients write to that node. If it has just taken over, returns a lower bound of the
  // writes that it lacks, and otherwise 0. Departure measures a successor that continues the history.
  double ObserveMaster(const std::string& node, const Info& info, Instant at);

  // Whether only the address of that master is against it. It has loaded a snapshot, which may be a copy.
  bool may_be_copy() const { return may_be_copy_; }

  JsonValue Save() const;
  void Restore(JsonView saved);
  int revision() const { return revision_; }  // Grows when a member begins or ceases to lack writes.

 private:
  struct Gap {
    double writes = 0;
    bool is_counted = false;          // It was already open at the master's last poll.
    std::string run_id = {};          // Of the last process that has responded with its data loaded.
    std::string replication_id = {};  // At its last response as a replica.
  };
  using Gaps = std::map<std::string, Gap>;

  double LackedBy(const std::string& node, const Info& successor);
  void Count(const Info& master, Instant at);
  void Close(Gaps& gaps, const std::string& key);

  Gaps by_address_, by_history_;
  // These describe the master at its last poll.
  std::string run_id_, replication_id_;
  Info::Number offset_bytes_, aof_size_bytes_;
  std::optional<WriteMark> mark_;  // Absent until this process has polled a master.
  double aof_growth_bytes_ = 0;    // The most of late between two polls.
  bool may_be_copy_ = false;
  int revision_ = 0;
};
