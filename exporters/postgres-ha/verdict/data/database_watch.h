#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/lost_data.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/data_size.h"

// VACUUM FULL keeps the rows, and a reset of the statistics keeps the bytes. A loss takes most of both.
bool HasCollapsed(const DatabaseSize& present, const DatabaseSize& usual);

// What is known of one database. Times are Unix seconds.
struct DatabaseHistory {
  DatabaseSize usual = {};
  double usual_since = 0;
  std::optional<DatabaseSize> latest = {};  // The last size that has lasted, which is what a backup brings back.
  DatabaseSize lowest = {};                 // It becomes the usual size once it has lasted.
  double lowest_since = 0;
  std::optional<DatabaseSize> present = {};  // Absent if it does not exist.
  std::optional<double> lost_since = {};
  bool may_be_reload = false;    // It has not yet been seen missing for kReloadSeconds.
  bool was_dropped = false;      // It may have been created again.
  bool was_last = false;         // No other database with data was left.
  bool has_new_tables = false;   // Most are new, as after a reset.
  bool may_be_rotation = false;  // The old ones had gone before the new ones came, as partitions do.
  bool operator==(const DatabaseHistory&) const = default;
};

// A database that is gone or nearly gone.
struct LostDatabase : DatabaseHistory {
  std::string name;  // Empty for the sum of all, which is what version 0.5 saved.
  double since_unix_seconds = 0;
  bool is_declared = false;
  std::string transient_advice;

  bool pages() const { return (is_declared && !may_be_rotation) || was_last; }
};

// Compares each database with the highest size of its own that has lasted. METHOD.md has the rules. Times are Unix
// seconds.
class DatabaseWatch {
 public:
  void Configure(const DataSetOptions& options);
  void Observe(const DataSize& size, double now);
  // A login to `alias` has led to the database `name`. They differ if a pooler translates it.
  void ObserveName(const std::string& alias, const std::string& name);
  // The server has refused a login because this database does not exist.
  void ObserveAbsence(const std::string& name, double now);
  // No survey can end the wait for a reload now, and the outage must not hold the loss back.
  void ObserveFailedPoll(double now);
  // What is left of an accepted loss becomes the usual size.
  void Accept(const Acceptance& acceptance, double now);
  // The leader is another cluster, so an equal OID no longer shows that a database was renamed.
  void ForgetOids();
  void RetractSince(double noticed);  // The next survey judges those databases anew.
  // The next survey counts as the first one.
  void Reset();

  std::vector<LostDatabase> Lost() const;       // The worst comes first.
  bool IsNamed(const std::string& name) const;  // By the configuration, also under an alias.
  bool IsDeclared(const std::string& name) const;
  std::string NameAtServer(const std::string& alias) const;
  // Whether only the next count of its rows can show that the database is lost, or back.
  bool IsCountUrgent(const std::string& name) const;
  // Whether its rows have just seemed to go, or still seem so, which tables that were never analysed may explain.
  bool DoubtsRows(const std::string& name) const;
  // The databases in which such tables leave it open whether the data is lost.
  std::set<std::string> Uncountable() const;

  int revision() const { return revision_; }
  JsonValue Save() const;
  void Restore(JsonView saved);
  void RestoreSum(double bytes, std::optional<double> lost_since);

 private:
  using History = DatabaseHistory;

  // Surveys have listed a database since its rows were last counted.
  struct AwaitedCount {
    double since = 0;
    bool is_urgent = false;
  };

  void FollowRenames(const DataSize& size);
  void AddNewDatabases(const DataSize& size, double now);
  bool IsComparable(const std::string& name, const History& history, const DatabaseSize& measured, double now);
  bool AwaitsCount(const std::string& name, const History& history, const DatabaseSize& measured, double now);
  void Record(const std::string& name, History& history, std::optional<DatabaseSize> measured, bool is_kept) const;
  void Judge(const std::string& name, History& history, double now) const;
  static void UpdateUsualSize(History& history, double now);
  void JudgeWhatIsLeft();

  std::set<std::string> declared_;
  std::vector<std::string> transient_;
  std::map<std::string, History> histories_;
  std::map<std::string, std::string> aliases_;
  std::map<std::string, AwaitedCount> awaited_counts_;
  bool has_surveyed_ = false;
  bool has_unwatched_data_ = false;  // The last survey listed a database that may have data, and has no history.
  int revision_ = 0;
};
