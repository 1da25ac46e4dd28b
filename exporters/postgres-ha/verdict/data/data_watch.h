#pragma once
#include <optional>
#include <string>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/loss.h"
#include "exporters/postgres-ha/verdict/data/database_watch.h"
#include "exporters/postgres-ha/verdict/members/members.h"

// The sum of a DataSize.
struct ClusterSize {
  double bytes = 0;
  int databases = 0;
  bool is_complete = true;  // Otherwise both are lower bounds.
  DatabaseSize own = {};    // The database to which the exporter connects.
  bool operator==(const ClusterSize&) const = default;
};

// What a leader had at one moment.
struct DataMark {
  std::string member, system_identifier;
  long long major_version = 0, timeline = 0;
  long long position = 0, flushed = 0;  // In the WAL. No crash can undo what was flushed.
  long long next_transaction = 0;
  long long start_microseconds = 0;  // The start of the postmaster, which identifies the server.
  double seen_unix_seconds = 0;
  bool is_restored = false;  // It comes from the state file.
  std::optional<ClusterSize> size = {};
};

// The leader is not the continuation of the cluster that had the data.
struct MissingData {
  enum class Kind {
    kOlderCopy,  // It lacks WAL that had been flushed. The others have a new system identifier.
    kArriving,   // The data may still arrive.
    kEmpty,      // It has not arrived.
    kUnproven,   // Only a part has arrived, or the sizes cannot show it.
    kRestored,   // It has arrived within the last hour, possibly from an old dump.
  };
  Kind kind;
  std::string member;
  bool is_upgrade = false;    // It has a higher major version.
  bool is_successor = false;  // Another member had the data.
  bool is_recent = false;     // It may yet prove to be empty, and a ticket would then only repeat the page.
  double since_unix_seconds = 0;
  double expected_bytes = 0, bytes = 0;
};

struct DataStatus {
  std::optional<MissingData> cluster = {};
  std::vector<LostDatabase> databases = {};
  bool lacks_own_database = false;  // One of them is the reason why the exporter cannot log in.
  bool has_lost_writes = false;     // In a failover or split brain of the last hour.
  bool is_acceptance_ahead = false;
  // The errors with which the size, or the count of the rows, keeps failing. See DataSize::errors.
  std::map<std::string, std::string> unmeasured = {}, uncounted = {};
};

// Compares each poll of the leader with the last one that had the cluster's data. That record does not advance while
// data is missing, so the fault lasts until the data is back or the operator accepts the loss. METHOD.md has the rules.
class DataWatch {
 public:
  void Configure(const DataSetOptions& options);
  // Call it with each piece of evidence, before the others.
  void ApplyAcceptance(const Now& now);
  // Takes the last poll of the leader, which must have been writable, with the database of its login.
  void Observe(const Members& members, const MemberId& leader, const std::string& database, const Now& now);
  void ObserveCount(const SizeLook& look, const Now& now);
  void ObserveFailedCount(const std::string& database, const std::string& error, const Now& now);
  // Takes any poll of the last leader, with the database of its login.
  void ObserveLogin(const SqlLook& look, const std::string& database, const Now& now);
  void ObserveLostWrites(double unix_seconds, const Loss& loss);

  DataStatus Status(const Now& now) const;
  bool IsDeclared(const std::string& database) const { return databases_.IsDeclared(database); }
  // Whether the server that started then is the one whose data is watched.
  bool IsOnServer(double start_unix_seconds) const;
  // Whether a session in this database should count its rows, because it is declared and the polls do not.
  bool NeedsCount(const std::string& database) const;
  // Whether it should do so now.
  bool IsCountDue(const std::string& database, Instant now) const;
  // Whether that should not wait for its turn, because the database may have been emptied or reloaded.
  bool NeedsCountNow(const std::string& database) const;
  // Whether the next count needs DatabaseSize::unanalysed_bytes.
  bool DoubtsRows(const std::string& database) const {
    return databases_.DoubtsRows(databases_.NameAtServer(database));
  }
  // The size of an empty database on the leader, if a survey has found it. A count then need not measure the templates.
  std::optional<double> empty_bytes() const { return empty_bytes_; }

  int revision() const { return revision_ + databases_.revision() + acceptance_.revision(); }
  JsonValue Save() const;
  void Restore(JsonView saved, const Now& now);

 private:
  using Kind = MissingData::Kind;
  // How the data arrives in a new cluster.
  struct Arrival {
    bool has_old_transactions = false;  // pg_upgrade continues the transaction IDs.
    bool has_arrived = false;           // Most of it has, but single databases may follow.
    double began_unix_seconds = 0;
    double progress_unix_seconds = 0;  // When it last grew as fast as a restore does.
    double bytes = 0, measured_unix_seconds = 0;
  };

  std::optional<Kind> Judge(const DataMark& before, bool is_surveyed, const Now& now);
  std::optional<Kind> JudgeNewCluster(const Now& now);
  std::optional<DataSize> WithLastCount(const SqlLook& look) const;
  bool TrackArrival(const Now& now);
  bool IsUpgrade() const { return present_.major_version > expected_->major_version; }
  bool IsDisposable() const;
  bool IsUnsettled(const Now& now) const;
  void Advance();
  void AdoptPresent();

  std::vector<std::string> transient_;
  Acceptance acceptance_;
  DatabaseWatch databases_;
  std::optional<DataMark> expected_;
  DataMark present_;
  std::optional<Kind> missing_;
  double missing_since_ = 0;
  Arrival arrival_;
  std::optional<double> restored_unix_seconds_, lost_writes_unix_seconds_;
  std::optional<std::string> own_database_;  // That of the polls.
  std::set<std::string> site_databases_;     // What the key `database` names.
  std::optional<double> empty_bytes_;
  std::optional<SizeLook> last_count_;      // Of one of those, in the present cluster.
  std::map<std::string, Instant> counted_;  // By the database of the login.
  FailedMeasurements failed_sizes_, failed_counts_;
  Instant written_;               // When the WAL position last changed.
  std::string lacking_database_;  // The last login failed because it does not exist.
  Instant polled_ = Instant::min(), revised_ = Instant::min();
  long long revised_flushed_ = 0;
  int revision_ = 0;
};
