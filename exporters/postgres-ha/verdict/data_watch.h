#pragma once
#include <optional>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/postgres-ha/verdict/members.h"

// What a leader had at one moment.
struct DataMark {
  std::string member, system_identifier;
  long long major_version = 0, timeline = 0;
  long long position = 0, flushed = 0;  // In the WAL. No crash can undo what was flushed.
  long long next_transaction = 0;
  long long start_microseconds = 0;  // The start of the postmaster, which identifies the server.
  double seen_unix_seconds = 0;
  bool is_restored = false;  // It comes from the state file.
  std::optional<DataSize> size = {};
};

// The leader lacks data that the cluster had.
struct MissingData {
  enum class Kind {
    kNewCluster,       // It has another system identifier, and no higher major version.
    kOlderCopy,        // It lacks WAL that had been flushed.
    kUpgradeRunning,   // It has a higher major version, and the data may still arrive.
    kUpgradeEmpty,     // Next to nothing has arrived.
    kUpgradeUnproven,  // Only a part has arrived, or the sizes cannot show it.
    kCollapsed,        // It is the same cluster, and nearly empty.
  };
  Kind kind;
  std::string member;
  double since_unix_seconds = 0;
  double expected_bytes = 0, bytes = 0;
};

// Compares each poll of the leader with the last one that had the cluster's data. That record does not advance while
// data is missing, so the fault lasts until the data is back or the operator accepts the loss. METHOD.md has the rules.
class DataWatch {
 public:
  // A loss that was noticed until this time is accepted.
  void AcceptUntil(double unix_seconds) { accepted_until_ = unix_seconds; }
  // Takes the last poll of the leader, which must have been writable.
  void Observe(const Members& members, const MemberId& leader, const Now& now);

  std::optional<MissingData> Missing(const Now& now) const;

  int revision() const { return revision_; }
  JsonValue Save() const;
  void Restore(JsonView saved, const Now& now);

 private:
  using Kind = MissingData::Kind;
  // A restore has this long to begin, and then for each further step.
  static constexpr double kRestorePatienceSeconds = 180;
  // How the data of an upgrade arrives.
  struct Arrival {
    bool has_old_transactions = false;  // pg_upgrade continues the transaction IDs.
    double progress_unix_seconds = 0;   // When it last grew as fast as a restore does.
    double bytes = 0, measured_unix_seconds = 0;
  };
  // The lowest size of the last one to two hours, so that data which comes and goes is not missed when it goes.
  struct LastingSize {
    std::optional<double> earlier_bytes = {}, recent_bytes = {};
    double recent_unix_seconds = 0;

    double bytes() const { return std::min(earlier_bytes.value_or(0), recent_bytes.value_or(0)); }
    void Add(double bytes, double unix_seconds);
  };

  std::optional<Kind> Judge(const DataMark& before, const Now& now);
  std::optional<Kind> JudgeUpgrade(const DataMark& before, const Now& now);
  void TrackArrival(double expected_bytes, const Now& now);
  bool HasCollapsed() const;
  bool IsUnsettled(const Now& now) const;
  void AdoptPresent();

  double accepted_until_ = 0;
  std::optional<DataMark> expected_;
  DataMark present_;
  std::optional<Kind> missing_;
  double missing_since_ = 0;
  Arrival arrival_;
  LastingSize lasting_;
  Instant polled_ = Instant::min(), revised_ = Instant::min();
  long long revised_flushed_ = 0;
  int revision_ = 0;
};
