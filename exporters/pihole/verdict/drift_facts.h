#pragma once
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "common/text/json_writer.h"
#include "exporters/pihole/api_snapshot.h"
#include "exporters/pihole/config.h"

// What the Pi-holes should have in common and have not, over time: each is compared, component by
// component, with the reference. What cannot be compared now (the answer of one of both is missing
// or older than three intervals) is absent, never 0. The reference has no drift of its own. When
// the settings were last read goes on being said, and stands still, when they cannot be.
//
// Since when they differ survives a restart; whether they were equal while nobody looked is not
// known, and not assumed.
class DriftFacts {
 public:
  // Forgets all Pi-holes but these, and the components that are not compared.
  void Keep(const std::set<std::string>& piholes, const DriftOptions& options);
  // The newest configuration that `pihole` told (ApiSnapshot::config), after each look at its API.
  void Step(const std::string& pihole, const Part<ConfigItems>& config,
            const std::string& reference, const Now& now);
  void StepSettings(const std::string& pihole, const Part<PiholeSettings>& settings, const Now& now);

  // Absent if the settings of the Pi-hole or of the reference are not known.
  std::optional<std::vector<std::string>> SettingsThatDrift(const std::string& pihole, Instant now) const;
  // The components and settings that have differed for longer than the objective.
  std::vector<std::string> Overdue(const std::string& pihole, double objective_seconds, const Now& now) const;
  const ConfigItems* Fresh(const std::string& pihole, Instant now) const;  // Null if they are not known.
  std::optional<Instant> LastRead(const std::string& pihole) const;
  // In Unix seconds. Absent if the component does not differ.
  std::optional<double> DiffersSince(const std::string& reference, const std::string& pihole,
                                     const std::string& component) const;
  // Whose settings are compared with those of `pihole` now: the reference's, or for that one those
  // of all others.
  std::map<std::string, std::shared_ptr<const ConfigItems>> ComparedWith(
      const std::string& pihole, const std::string& reference, Instant now) const;

  // How many items of a component `pihole` has, and how many of them `other` shares. Absent if they are not compared.
  struct SharedItems {
    std::size_t own, shared;
  };
  std::optional<SharedItems> CountShared(const std::string& pihole, const std::string& other,
                                         const std::string& component, Instant now) const;

  int saved_revision() const { return saved_revision_; }
  JsonValue Save() const;  // an array
  // What makes no sense in `saved` is left out.
  void Restore(JsonView saved, const Now& now);

 private:
  using Key = std::tuple<std::string, std::string, std::string>;
  void Note(const Key& key, bool differs, const Now& now);

  DriftOptions options_;
  std::map<std::string, Part<PiholeSettings>> settings_;
  std::map<std::string, Part<ConfigItems>> configs_;  // by Pi-hole
  std::map<std::string, Instant> read_;               // when any of it was last read
  // By reference, Pi-hole and component: when the difference was first seen.
  std::map<Key, double> since_unix_seconds_;
  int saved_revision_ = 0;
};
