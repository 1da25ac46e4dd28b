#pragma once
#include <map>
#include <string>
#include <vector>

#include "common/json.h"
#include "common/text/json_writer.h"
#include "exporters/site-probe/config.h"
#include "exporters/site-probe/evidence.h"

// The last addresses of the names of the checks and resolvers, which enter their fingerprints. They outlast a failed
// lookup and a restart, because a target must not pass for another one during its outage.
class ResolvedNames {
 public:
  void Configure(const SitesOptions& options);
  // Returns whether Save() has something new.
  bool Observe(ResolvedName resolved);
  // Empty if the name has never been resolved. An address stands for itself.
  std::vector<std::string> AddressesOf(const std::string& host) const;

  JsonValue Save() const;
  void Restore(JsonView saved);

 private:
  std::map<std::string, std::vector<std::string>> addresses_;  // Sorted, by name.
};
