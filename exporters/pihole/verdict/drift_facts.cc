#include "exporters/pihole/verdict/drift_facts.h"

#include <algorithm>

#include "exporters/pihole/differences.h"

namespace {

constexpr std::size_t kMaxDifferences = 2000;  // 64 Pi-holes, 10 components, and some

}  // namespace

const ConfigItems* DriftFacts::Fresh(const std::string& pihole, Instant now) const {
  auto config = configs_.find(pihole);
  return config == configs_.end() ? nullptr : config->second.Fresh(now);
}

void DriftFacts::Keep(const std::set<std::string>& piholes, const DriftOptions& options) {
  options_ = options;
  auto gone = [&](auto& item) { return !piholes.count(item.first); };
  std::erase_if(configs_, gone);
  std::erase_if(read_, gone);
  std::erase_if(settings_, gone);
  saved_revision_ += std::erase_if(since_unix_seconds_, [&](auto& item) {
    auto& [reference, pihole, component] = item.first;
    const bool is_compared = component == kSettingsComponent || options_.Compares(component);
    return !piholes.count(reference) || !piholes.count(pihole) || !is_compared;
  }) > 0;
}

void DriftFacts::Step(const std::string& pihole, const Part<ConfigItems>& config,
                      const std::string& reference, const Now& now) {
  configs_[pihole] = config;
  if (config.value && !config.value->empty()) read_[pihole] = config.at;
  auto* wanted = Fresh(reference, now.at);
  for (auto& [name, part] : configs_) {
    auto* items = Fresh(name, now.at);
    if (name == reference || !items || !wanted) continue;
    for (auto& [component, theirs] : *wanted) {
      auto own = items->find(component);
      if (own == items->end() || !options_.Compares(component) || component == kSettingsComponent) continue;
      Note({reference, name, component}, own->second.fingerprint != theirs.fingerprint, now);
    }
  }
}

void DriftFacts::StepSettings(const std::string& pihole, const Part<PiholeSettings>& settings, const Now& now) {
  settings_[pihole] = settings;
  if (const auto drifting = SettingsThatDrift(pihole, now.at))
    Note({options_.reference, pihole, kSettingsComponent}, !drifting->empty(), now);
}

void DriftFacts::Note(const Key& key, bool differs, const Now& now) {
  const auto& [reference, pihole, component] = key;
  saved_revision_ += differs && !IsAcceptedComponent(component, pihole)
                         ? since_unix_seconds_.try_emplace(key, now.unix_seconds).second
                         : since_unix_seconds_.erase(key) > 0;
}

std::optional<std::vector<std::string>> DriftFacts::SettingsThatDrift(const std::string& pihole, Instant now) const {
  const auto fresh = [&](const std::string& name) { return settings_.contains(name) ? settings_.at(name).Fresh(now) : nullptr; };
  const PiholeSettings* own = fresh(pihole);
  const PiholeSettings* wanted = fresh(options_.reference);
  if (own == nullptr || wanted == nullptr || pihole == options_.reference) return std::nullopt;
  return DriftingSettings({options_.reference, *wanted}, {pihole, *own}, options_.Compares(kSettingsComponent));
}

std::vector<std::string> DriftFacts::Overdue(const std::string& pihole, double objective_seconds, const Now& now) const {
  std::vector<std::string> names;
  for (const std::string_view each : kDriftComponents) {
    const std::string component(each);
    const auto since = DiffersSince(options_.reference, pihole, component);
    if (!since || now.unix_seconds - *since <= objective_seconds) continue;
    if (component != kSettingsComponent) {
      if (CountShared(pihole, options_.reference, component, now.at)) names.push_back(component);
    } else if (const auto settings = SettingsThatDrift(pihole, now.at)) {
      names.insert(names.end(), settings->begin(), settings->end());
    }
  }
  return names;
}

std::optional<Instant> DriftFacts::LastRead(const std::string& pihole) const {
  auto read = read_.find(pihole);
  return read == read_.end() ? std::nullopt : std::optional(read->second);
}

std::optional<double> DriftFacts::DiffersSince(const std::string& reference, const std::string& pihole,
                                               const std::string& component) const {
  auto since = since_unix_seconds_.find({reference, pihole, component});
  return since == since_unix_seconds_.end() ? std::nullopt : std::optional(since->second);
}

std::optional<DriftFacts::SharedItems> DriftFacts::CountShared(const std::string& pihole, const std::string& other,
                                                               const std::string& component, Instant now) const {
  const ConfigItems* own = Fresh(pihole, now);
  const ConfigItems* theirs = Fresh(other, now);
  const bool both_known = own && theirs && own->contains(component) && theirs->contains(component);
  if (!both_known || !options_.Compares(component)) return std::nullopt;
  const ComponentItems& wanted = own->at(component);
  const ComponentItems& present = theirs->at(component);
  if (wanted.fingerprint == present.fingerprint) return SharedItems{wanted.items.size(), wanted.items.size()};
  const auto is_present = [&](uint64_t item) { return std::ranges::binary_search(present.items, item); };
  return SharedItems{wanted.items.size(), static_cast<std::size_t>(std::ranges::count_if(wanted.items, is_present))};
}

std::map<std::string, std::shared_ptr<const ConfigItems>> DriftFacts::ComparedWith(
    const std::string& pihole, const std::string& reference, Instant now) const {
  std::map<std::string, std::shared_ptr<const ConfigItems>> others;
  for (auto& [name, part] : configs_)
    if (name != pihole && (pihole == reference || name == reference) && part.Fresh(now))
      others[name] = part.value;
  return others;
}

JsonValue DriftFacts::Save() const {
  JsonArray list;
  for (auto& [key, since] : since_unix_seconds_) {
    auto& [reference, pihole, component] = key;
    list.push_back(JsonObject{
        {"reference", reference}, {"pihole", pihole}, {"component", component}, {"since", since}});
  }
  return list;
}

void DriftFacts::Restore(JsonView saved, const Now& now) {
  for (JsonView item : saved.Items()) {
    auto reference = item["reference"].String(), pihole = item["pihole"].String(),
         component = item["component"].String();
    auto since = item["since"].Number();
    if (!reference || !pihole || !component || since_unix_seconds_.size() >= kMaxDifferences)
      continue;
    const bool known = std::count(kDriftComponents.begin(), kDriftComponents.end(), *component) > 0;
    // A wall clock that went back does not tell any more.
    if (!known || !since || *since <= 0 || *since > now.unix_seconds) continue;
    since_unix_seconds_.try_emplace({std::string(*reference), std::string(*pihole),
                                     std::string(*component)}, *since);
  }
}
