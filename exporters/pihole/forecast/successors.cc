// Compares each Pi-hole with those that would have to replace it.
#include <algorithm>
#include <set>

#include "common/endpoint/cidr.h"
#include "common/text/quantity.h"
#include "exporters/pihole/differences.h"
#include "exporters/pihole/forecast/forecast.h"

namespace {

// The components of drift whose entries a successor needs. It may have more.
constexpr const char* kNeededComponents[] = {"groups",    "lists",      "domains",   "clients",
                                             "dns_hosts", "dns_cnames", "dhcp_hosts"};

struct Replacement {
  ServerComparison comparison;
  std::vector<std::string> uncompared;
};

// A probe from another machine shows that the right interface is in use.
bool IsInterfaceUntested(const PiholeSnapshot& pihole, const PiholeSettings& settings) {
  const bool is_probed_locally = IsLoopbackIp(pihole.dns_server.host) || pihole.dns_server.host == "localhost";
  return is_probed_locally && UsesOneInterface(SettingOf(settings, kListeningMode));
}

Replacement ReplacementOf(const PiholeSnapshot& lost, const PiholeSnapshot& successor,
                          const PiholesSnapshot& snapshot) {
  const Instant now = snapshot.now.at;
  const ApiSnapshot& first = lost.api.snapshot();
  const ApiSnapshot& second = successor.api.snapshot();
  PiholePair pair(lost.name, successor.name);
  std::vector<std::string> uncompared;
  std::optional<Instant> observed;
  if (first.settings.Fresh(now) != nullptr && second.settings.Fresh(now) != nullptr) {
    const PiholeSettings& of_lost = *first.settings.value;
    const PiholeSettings& of_successor = *second.settings.value;
    pair.AddSettings(of_lost, of_successor);
    if (IsInterfaceUntested(successor, of_successor))
      pair.Add(kInterface, SettingOf(of_lost, kInterface), SettingOf(of_successor, kInterface));
    observed = std::min(first.settings.at, second.settings.at);
  } else {
    uncompared.push_back("settings");
  }
  for (const char* component : kNeededComponents) {
    const auto count = snapshot.drift.CountShared(lost.name, successor.name, component, now);
    if (!count)
      uncompared.push_back(component);
    else if (count->shared < count->own)
      pair.Add(component, Quantity(count->own, "entry", "entries"), std::to_string(count->shared) + " of them");
  }
  const auto names_of = [&](const ApiSnapshot& api) -> std::string {
    const QuerySummary* summary = api.summary.Fresh(now);
    if (summary == nullptr || !summary->gravity_domains) return "";
    return std::to_string(static_cast<long long>(std::clamp(*summary->gravity_domains, 0.0, 1e15)));
  };
  if (!names_of(first).empty() && !names_of(second).empty()) pair.Add(kListedNames, names_of(first), names_of(second));
  return {pair.Compare(observed), uncompared};
}

DifferenceEffect WorstEffect(const ServerComparison& comparison) {
  return comparison.differences.empty() ? DifferenceEffect::kHarmless : comparison.differences.at(0).effect;
}

// A difference must not vanish because the API that showed it has failed, also before a restart of the exporter.
bool HasLostSightOfSettings(const PiholeSnapshot& pihole, Instant now) {
  const Part<PiholeSettings>& settings = pihole.api.snapshot().settings;
  return pihole.is_api_unseen || (settings.interval > Duration::zero() && settings.Fresh(now) == nullptr);
}

// Without its upstream, a Pi-hole still serves the local names.
bool ServesNothing(const PiholeSnapshot& pihole) {
  return pihole.resolves.IsNo() && pihole.state != PiholeState::kUpstreamDead;
}

void AssumeWhatSettingsHide(const PiholeSnapshot& lost, const PiholeSnapshot& successor, Instant now, Checklist& list) {
  const PiholeSettings* of_lost = lost.api.snapshot().settings.Fresh(now);
  const PiholeSettings* of_successor = successor.api.snapshot().settings.Fresh(now);
  if (of_lost != nullptr && SettingOf(*of_lost, "misc.etc_dnsmasq_d") == "true")
    list.Assume("The other Pi-holes have the files that " + lost.name + " reads from /etc/dnsmasq.d.");
  if (of_successor != nullptr && UsesOneInterface(SettingOf(*of_successor, kListeningMode)))
    list.Assume("All clients reach " + successor.name + " through the interface on which it listens.");
}

}  // namespace

void CheckReplacements(const PiholeSnapshot& lost, const std::vector<const PiholeSnapshot*>& successors,
                       const PiholesSnapshot& snapshot, Checklist& list) {
  const Instant now = snapshot.now.at;
  std::optional<ServerComparison> worst;
  bool is_partial = false;
  for (const PiholeSnapshot* successor : successors) {
    if (successor->lists_incomplete && !lost.lists_incomplete)
      list.Unknown("lists_loaded", successor->name + " has not loaded all its lists.", "Run pihole -g there.");
    for (const PiholeSnapshot* pihole : {&lost, successor}) {
      if (ServesNothing(lost) || !HasLostSightOfSettings(*pihole, now)) continue;
      list.Unknown("settings_known", "The settings of " + pihole->name + " cannot be read.",
                   "Restore the exporter's access to its API.");
      is_partial = true;
    }
    auto [comparison, uncompared] = ReplacementOf(lost, *successor, snapshot);
    if (uncompared.size() > std::size(kNeededComponents))
      list.Assume("The other Pi-holes have the settings and lists of " + lost.name + ": not all are compared.");
    else if (!uncompared.empty())
      list.Assume("The other Pi-holes have the " + Joined(uncompared) + " of " + lost.name +
                  ": they are not compared.");
    AssumeWhatSettingsHide(lost, *successor, now, list);
    const bool has_evidence = comparison.observed || !comparison.differences.empty();
    if (has_evidence && (!worst || WorstEffect(comparison) > WorstEffect(*worst))) worst = std::move(comparison);
  }
  if (worst && !(is_partial && WorstEffect(*worst) == DifferenceEffect::kHarmless)) CheckDifferences(*worst, list);
}

std::vector<ServerComparison> ComparisonsWithReference(const PiholesSnapshot& snapshot) {
  std::vector<ServerComparison> comparisons;
  const PiholeSnapshot* reference = snapshot.Find(snapshot.drift_reference);
  std::set<std::string> lacking_on_reference;
  for (auto& pihole : snapshot.piholes) {
    if (reference == nullptr || reference == &pihole) continue;
    comparisons.push_back(ReplacementOf(*reference, pihole, snapshot).comparison);
    // The series do not name the replaced Pi-hole, so the reference has each setting once.
    ServerComparison reverse = ReplacementOf(pihole, *reference, snapshot).comparison;
    std::erase_if(reverse.differences, [&](const Difference& difference) {
      return difference.effect != DifferenceEffect::kBreaking || !lacking_on_reference.insert(difference.name).second;
    });
    comparisons.push_back(std::move(reverse));
  }
  return comparisons;
}
