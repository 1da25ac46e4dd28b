#include "common/endpoint/url.h"
#include "exporters/backup-status/verdict/steps.h"

#include <algorithm>
#include <map>

#include "common/dumps/names.h"
#include "common/endpoint/machines.h"

namespace {

// A place, a tool's repository or the WAL archive. Unknown names are empty.
struct BackupLocation {
  std::string part = {};
  std::string host = {};
  std::string target_site = {};
  PlaceSet places = {};
  bool is_bucket = false;
  bool holds_wal = false;
};

// A folder may be mounted from any machine, so only the configuration knows its host.
std::string HostOfPlace(const PlaceOptions& place) {
  return place.source.s3 ? HostOfUrl(place.source.s3->url) : place.machine;
}

// Barman keeps its archive beside the folders of its backups.
bool HoldsArchive(const SourceOptions& place, const SourceOptions& archive) {
  if (place.s3 && archive.s3) return HostOfUrl(place.s3->url) == HostOfUrl(archive.s3->url);
  if (place.s3 || archive.s3) return false;
  return (archive.directory + "/").starts_with(place.directory + "/") ||
         archive.directory == std::string(FolderOf(place.directory)) + "wals";
}

// The archive is a location of its own only if a backup needs it, and no other location holds it.
std::vector<BackupLocation> LocationsOf(const BackupOptions& options, bool has_valid_file, bool needs_archive) {
  const bool has_wal_folder = options.wal && !options.wal->source.s3;
  const bool is_wal_named = has_wal_folder && !options.stored_on.empty();
  std::vector<BackupLocation> locations;
  for (std::size_t i = 0; i < options.places.size(); ++i) {
    const PlaceOptions& place = options.places[i];
    locations.push_back({.part = "place " + place.name,
                         .host = HostOfPlace(place),
                         .target_site = place.target_site,
                         .places = PlaceSet().set(i),
                         .is_bucket = place.source.s3.has_value(),
                         .holds_wal = options.wal && !is_wal_named && HoldsArchive(place.source, options.wal->source)});
  }
  const bool lacks_archive = needs_archive && std::ranges::none_of(locations, &BackupLocation::holds_wal);
  if (lacks_archive && !has_wal_folder)
    locations.push_back({.host = HostOfUrl(options.wal->source.s3->url), .is_bucket = true, .holds_wal = true});
  // Prometheus does not store the machine of a part, so a repository is a part only while its machine is unknown.
  // Beside valid files its location does not matter, because their forecasts do not count on it.
  if (!options.stored_on.empty() && (options.HasRepository() || has_wal_folder))
    locations.push_back({.host = options.stored_on, .holds_wal = has_wal_folder});
  else if ((options.HasRepository() && !has_valid_file) || (lacks_archive && has_wal_folder))
    locations.push_back({.part = "repository", .holds_wal = lacks_archive && has_wal_folder});
  return locations;
}

struct LocationFailure {
  PlaceSet places;
  std::string machine;
  std::string site;
  bool loses_wal = false;

  void Add(const BackupLocation& location) {
    places |= location.places;
    loses_wal |= location.holds_wal;
  }
};

// The keys are the kind and the name of what fails.
using LocationFailures = std::map<std::pair<std::string_view, std::string>, LocationFailure>;

LocationFailures FailuresOf(const std::vector<BackupLocation>& locations) {
  LocationFailures failures;
  for (const BackupLocation& location : locations) {
    const std::string machine = location.host.empty() ? "" : MachineOf(location.host);
    const std::optional<DeclaredMachine> declared = FindMachine(machine);
    const std::string site = declared && !declared->site.empty() ? declared->site : location.target_site;
    if (!location.part.empty())
      failures[{"part", location.part}] = {location.places, machine, site, location.holds_wal};
    if (!machine.empty()) {
      LocationFailure& failure = failures[{"machine", machine}];
      failure.Add(location);
      // An undeclared machine with a site can pass for a provider's, and only a bucket may be there.
      if (failure.site.empty() && (declared || location.is_bucket)) failure.site = site;
    }
    for (const std::string& name : {location.target_site, site})
      if (!name.empty()) failures[{"site", name}].Add(location);
  }
  return failures;
}

}  // namespace

Tri HasValidFile(const std::vector<Item>& items, const std::vector<PlaceSnapshot>& places, PlaceSet from,
                 bool has_archive) {
  Tri has_valid_file = false;
  for (const Item& item : items)
    if (item.IsRestorableFrom(from, has_archive)) has_valid_file = Either(has_valid_file, item.has_lasting_data);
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
  const auto is_dependent = [](const Item& item) { return item.needs_archive && item.places.any(); };
  const bool needs_archive =
      snapshot.options.wal && (snapshot.options.HasOnlyReports() || std::ranges::any_of(items, is_dependent));
  const std::vector<BackupLocation> locations = LocationsOf(snapshot.options, has_valid_file, needs_archive);
  const auto places_archive = [](const BackupLocation& location) {
    return location.holds_wal && !location.host.empty();
  };
  const Tri loses_wal_elsewhere = std::ranges::any_of(locations, places_archive) ? Tri(false) : Tri();
  std::vector<LossScenario> scenarios;
  for (const auto& [what, failure] : FailuresOf(locations)) {
    const PlaceSet remaining = ~failure.places;
    const Tri has_valid_backup =
        Either(HasValidFile(items, snapshot.places, remaining, !failure.loses_wal), repository_remains);
    std::optional<double> oldest_listing;
    for (std::size_t i = 0; i < snapshot.places.size(); ++i)
      if (const auto& listed_at = snapshot.places[i].listed_at; remaining[i] && listed_at)
        oldest_listing = std::min(oldest_listing.value_or(*listed_at), *listed_at);
    scenarios.push_back({.by = what.first,
                         .name = what.second,
                         .machine = failure.machine,
                         .remaining = {has_valid_backup, run.RecoveryPoint(remaining, !failure.loses_wal)},
                         .listed_at = oldest_listing,
                         .site = failure.site,
                         .loses_wal = failure.loses_wal ? Tri(true) : loses_wal_elsewhere});
  }
  return scenarios;
}
