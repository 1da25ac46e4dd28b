#include "common/endpoint/url.h"
#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>
#include <map>

#include "common/endpoint/machines.h"

namespace {

// A place, or a tool's repository. Unknown names are empty.
struct BackupLocation {
  std::string part = {};
  std::string host = {};
  std::string target_site = {};
  PlaceSet places = {};
  bool is_bucket = false;
};

// A folder may be mounted from any machine, so only the configuration knows its host.
std::string HostOfPlace(const PlaceOptions& place) {
  return place.source.s3 ? HostOfUrl(place.source.s3->url) : place.machine;
}

std::vector<BackupLocation> LocationsOf(const BackupOptions& options, bool has_valid_file) {
  std::vector<BackupLocation> locations;
  for (std::size_t i = 0; i < options.places.size(); ++i) {
    const PlaceOptions& place = options.places[i];
    locations.push_back({.part = "place " + place.name,
                         .host = HostOfPlace(place),
                         .target_site = place.target_site,
                         .places = PlaceSet().set(i),
                         .is_bucket = place.source.s3.has_value()});
  }
  if (!options.HasRepository()) return locations;
  // Prometheus does not store the machine of a part, so a repository is a part only while its machine is unknown.
  // Beside valid files its location does not matter, because their forecasts do not count on it.
  if (!options.stored_on.empty())
    locations.push_back({.host = options.stored_on});
  else if (!has_valid_file)
    locations.push_back({.part = "repository"});
  return locations;
}

struct LocationFailure {
  PlaceSet places;
  std::string machine;
  std::string site;
};

// The keys are the kind and the name of what fails.
using LocationFailures = std::map<std::pair<std::string_view, std::string>, LocationFailure>;

LocationFailures FailuresOf(const std::vector<BackupLocation>& locations) {
  LocationFailures failures;
  for (const BackupLocation& location : locations) {
    const std::string machine = location.host.empty() ? "" : MachineOf(location.host);
    const std::optional<DeclaredMachine> declared = FindMachine(machine);
    const std::string site = declared && !declared->site.empty() ? declared->site : location.target_site;
    if (!location.part.empty()) failures[{"part", location.part}] = {location.places, machine, site};
    if (!machine.empty()) {
      LocationFailure& failure = failures[{"machine", machine}];
      failure.places |= location.places;
      // An undeclared machine with a site can pass for a provider's, and only a bucket may be there.
      if (failure.site.empty() && (declared || location.is_bucket)) failure.site = site;
    }
    for (const std::string& name : {location.target_site, site})
      if (!name.empty()) failures[{"site", name}].places |= location.places;
  }
  return failures;
}

}  // namespace

Tri HasValidFile(const std::vector<Item>& items, const std::vector<PlaceSnapshot>& places, PlaceSet from) {
  Tri has_valid_file = false;
  for (const Item& item : items)
    if (item.IsRestorableFrom(from)) has_valid_file = Either(has_valid_file, item.has_lasting_data);
  if (!has_valid_file.IsNo()) return has_valid_file;
  std::unordered_set<std::string_view> verified;
  for (const Item& item : items) {
    if ((item.state == FileState::kValid && !item.has_unseen_wal) || IsBroken(item.state) ||
        item.has_lasting_data.IsNo())
      verified.insert(item.file->name);
    else if ((item.places & from).any())
      return {};
  }
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (!from[i]) continue;
    if (!places[i].listing || !places[i].listing->unlisted.ok()) return {};
    for (auto& file : places[i].listing->files)
      if (!verified.contains(file.name) || !file.has_known_size()) return {};
  }
  return false;
}

std::vector<LossScenario> ScenariosOf(const std::vector<Item>& items, const NewestRun& run,
                                      const BackupSnapshot& snapshot) {
  // A tool may have further repositories, and does not report where they are. pgBackRest at least counts them.
  const bool is_only_repository = snapshot.places.empty() && !snapshot.options.stored_on.empty() &&
                                  snapshot.pgbackrest && snapshot.pgbackrest->is_readable.size() == 1;
  const Tri repository_remains = snapshot.options.HasRepository() && !is_only_repository ? Tri() : Tri(false);
  const bool has_valid_file = HasValidFile(items, snapshot.places, ~PlaceSet()).IsYes();
  std::vector<LossScenario> scenarios;
  for (const auto& [what, failure] : FailuresOf(LocationsOf(snapshot.options, has_valid_file))) {
    const PlaceSet remaining = ~failure.places;
    const Tri has_valid_backup = Either(HasValidFile(items, snapshot.places, remaining), repository_remains);
    std::optional<double> oldest_listing;
    for (std::size_t i = 0; i < snapshot.places.size(); ++i)
      if (const auto& listed_at = snapshot.places[i].listed_at; remaining[i] && listed_at)
        oldest_listing = std::min(oldest_listing.value_or(*listed_at), *listed_at);
    scenarios.push_back({.by = what.first,
                         .name = what.second,
                         .machine = failure.machine,
                         .remaining = {has_valid_backup, run.RecoveryPoint(remaining)},
                         .listed_at = oldest_listing,
                         .site = failure.site});
  }
  return scenarios;
}
