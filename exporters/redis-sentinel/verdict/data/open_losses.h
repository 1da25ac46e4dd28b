#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/verdict/lost_data.h"
#include "exporters/redis-sentinel/options.h"
#include "exporters/redis-sentinel/verdict/data/dataset_watch.h"
#include "exporters/redis-sentinel/verdict/data/durability.h"

// What was observed of one loss.
struct DataLoss {
  Removal removal;
  std::string node;  // The master at that time. Versions up to 0.4 did not save it.
  double noticed = 0;
  Durability observed = Durability::kPresumed;  // Before the loss, which may take the configuration with it.
  DatabaseNumbers databases = {};               // Empty for all.
  KeyCount had = {}, left = {};  // In these databases. `had` is 0 unless the number of keys shows the loss.
  bool is_inferred = false;      // Other databases may have been hit instead.
  double writes = 0;
  double memory_bytes = 0;  // Of the whole server before the loss.
  double loaded_keys = 0;   // Those that a file or another server has added since.
};

// The losses of a replication set that are neither repaired nor accepted. They outlast failovers and restarts of the
// exporter. Clients write new keys at once, and one key may hold a whole queue, so a number of keys ends no loss within
// its first hour. After that, a loss lasts while the number still proves it. Times are Unix seconds.
class OpenLosses {
 public:
  void Configure(const DeploymentOptions& options);
  Durability DurabilityOf(Durability observed) const { return declared_.value_or(observed); }

  // Call it with each piece of evidence, before adding the losses that it shows.
  void DropEnded(double now);
  // Takes the data that clients had at the last poll, and have now. Returns whether a load has repaired a loss.
  bool DropRepaired(const Dataset& before, const Info& master, double now);
  // A further event replaces the last one of its kind.
  void Add(const DataLoss& loss, double now);

  std::vector<Found> Causes(const std::string& master, double now) const;
  // The writes of such an event, while it pages.
  double LostWrites(Removal removal, double now) const;

  void SaveTo(JsonObject& saved) const;
  void Restore(JsonView saved);
  int revision() const { return revision_ + acceptance_.revision(); }

 private:
  const Cause* CauseOf(const DataLoss& loss, double now) const;  // Null if it has ended, or does not matter.
  // Whether listing its databases under `transient` would end it. That does not hold for what the server has proven.
  bool MayBeTransient(const DataLoss& loss) const;
  // Whether it raises only a ticket, because the user has not said that the data must last.
  bool IsUndeclaredTicket(const DataLoss& loss) const;
  // A loss or a repair has replaced the data at that time, so the canary's loss is no further one.
  void ExplainCanary(double replaced);

  std::optional<Durability> declared_;
  std::vector<std::string> transient_;
  Acceptance acceptance_;
  std::vector<DataLoss> losses_;  // The oldest is first.
  double last_replaced_ = 0;
  int revision_ = 0;
};
