#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/verdict/lost_data.h"
#include "exporters/postgres-ha/config.h"
#include "exporters/postgres-ha/data_size.h"

// A database that is gone or nearly gone.
struct LostDatabase {
  std::string name;  // Empty for the sum of all, which is what version 0.5 saved.
  double since_unix_seconds = 0;
  bool is_declared = false;
  bool may_be_reload = false;  // It has not yet been seen missing for kReloadSeconds.
  DatabaseSize earlier;
  std::optional<DatabaseSize> present;  // Absent if it does not exist.
  std::string transient_advice;
};

// Compares each database with the highest size of its own that has lasted. METHOD.md has the rules. Times are Unix
// seconds.
class DatabaseWatch {
 public:
  void Configure(const DataSetOptions& options);
  void Observe(const DataSize& size, double now);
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

  std::vector<LostDatabase> Lost() const;  // The worst comes first.

  int revision() const { return revision_; }
  JsonValue Save() const;
  void Restore(JsonView saved);
  void RestoreSum(double bytes, std::optional<double> lost_since);

 private:
  struct History {
    DatabaseSize usual = {};
    double usual_since = 0;
    std::optional<DatabaseSize> latest = {};  // The last size that has lasted, which is what a backup brings back.
    DatabaseSize lowest = {};                 // It becomes the usual size once it has lasted.
    double lowest_since = 0;
    std::optional<DatabaseSize> present = {};
    std::optional<double> lost_since = {};
    bool may_be_reload = false;
    bool operator==(const History&) const = default;
  };

  void FollowRenames(const DataSize& size);
  void AddNewDatabases(const DataSize& size, double now);
  void Judge(const std::string& name, History& history, double now) const;
  bool IsDeclared(const std::string& name) const;

  std::set<std::string> declared_;
  std::vector<std::string> transient_;
  std::map<std::string, History> histories_;
  bool has_surveyed_ = false;
  int revision_ = 0;
};
