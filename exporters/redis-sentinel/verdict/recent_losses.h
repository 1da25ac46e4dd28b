#pragma once
#include <string>
#include <vector>

#include "common/deadline.h"
#include "common/json.h"
#include "common/text/json_writer.h"
#include "common/verdict/cause.h"

// A loss of data is over in a moment. This class keeps each one as a cause for as long as its alert should last, also
// if the node goes away or the exporter restarts.
class RecentLosses {
 public:
  // `cause` is one that CauseOfRemoval() returns. A further loss of the same kind on that node renews the entry.
  void Add(const Cause& cause, const std::string& node, Instant at);
  void Forget(const Cause& cause);
  // `master` stands in for the node of a loss from an older state file, which did not name it.
  std::vector<Found> At(Instant now, const std::string& master) const;

  JsonValue Save(const Now& now) const;
  void Restore(JsonView saved, const Now& now);
  void Recall(const Cause& cause, const std::string& node, JsonView unix_seconds, const Now& now);

 private:
  struct Entry {
    const Cause* cause;
    std::string node;
    Instant at;
  };
  std::vector<Entry> entries_;  // The oldest is first.
};
