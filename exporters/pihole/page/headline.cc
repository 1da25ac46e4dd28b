// The first card of the status page: whether clients have DNS, what is wrong, and what to do.
#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "common/verdict/words.h"
#include "exporters/pihole/page/page.h"

namespace {

constexpr std::size_t kMaxTroubleRows = 6;

// Its faults above a note. The one that explains its present state is first.
std::vector<Diagnosis> FaultsOf(const PiholeSnapshot& pihole) {
  std::vector<Diagnosis> faults = pihole.diagnoses;
  std::erase_if(faults, [](const Diagnosis& each) { return each.is_note(); });
  if (pihole.repeated_outages)
    faults.insert(pihole.fails_to_resolve() ? faults.end() : faults.begin(), *pihole.repeated_outages);
  return faults;
}

// The faults of DNS as a whole that come from repeated outages.
std::vector<Found> RepeatedOutagesOfAll(const PiholesSnapshot& snapshot) {
  std::vector<Found> faults;
  for (const auto& fault :
       {snapshot.all.RepeatedOutages(snapshot.now), FaultOf(snapshot.several_down, snapshot.several_down_causes)})
    if (fault) faults.push_back(*fault);
  return faults;
}

FaultLevel WorstLevelOf(const PiholesSnapshot& snapshot) {
  std::vector<Found> faults = RepeatedOutagesOfAll(snapshot);
  if (snapshot.cause != nullptr) faults.push_back({snapshot.cause});
  for (const PiholeSnapshot* each : snapshot.RoutesAndPiholes())
    for (const Diagnosis& fault : FaultsOf(*each))
      faults.push_back({.cause = fault.cause, .judged_as = fault.judged_as});
  return WorstLevel(faults);
}

// Returns a sentence on the Pi-hole or route that was down longest of late. Empty if none was. Its events have
// the lengths.
std::string RecentOutageWords(const PiholesSnapshot& snapshot) {
  std::string words;
  double highest_ratio = 0;
  for (const PiholeSnapshot* each : snapshot.RoutesAndPiholes()) {
    const Downtime downtime = each->service.RecentDowntime(snapshot.now);
    if (downtime.ratio.value_or(0) <= highest_ratio) continue;
    highest_ratio = *downtime.ratio;
    words = "In the last " + InWords(downtime.window_seconds) + ", " + each->name + " has failed to resolve names.";
  }
  return words;
}

// Returns a sentence on the Pi-holes whose API failed while blocking was disabled. Empty if there are none.
std::string MayBeDisabledWords(const PiholesSnapshot& snapshot) {
  std::vector<std::string> names;
  for (const PiholeSnapshot& pihole : snapshot.piholes)
    if (pihole.may_be_disabled) names.push_back(pihole.name);
  if (names.empty()) return "";
  return "Blocking was disabled on " + Joined(names) + " when the API last responded, and may still be.";
}

// Adds the advice for each cause. The worst cause provides the lead and the runbook.
void AddAdvice(const PiholesSnapshot& snapshot, bool names_one, ReportCard& card) {
  auto is_worse = [](const PiholeCause* a, const PiholeCause* b) { return a->rank() > b->rank(); };
  std::map<const PiholeCause*, std::vector<std::string>, decltype(is_worse)> by_cause;
  for (const PiholeSnapshot* each : snapshot.RoutesAndPiholes())
    for (const Diagnosis& fault : FaultsOf(*each)) by_cause[fault.cause].push_back(each->name);
  const std::string recent_outage = RecentOutageWords(snapshot);
  const std::string may_be_disabled = MayBeDisabledWords(snapshot);
  std::set<std::string_view> given;
  for (auto& [cause, names] : by_cause) {
    if (given.insert(cause->do_now).second)
      card.rows.emplace_back(names_one ? kAdviceHeading : kAdviceHeading + (" on " + Joined(names)), cause->do_now);
    if (!card.lead.empty()) continue;
    card.lead = (names_one ? "Its clients " : "Clients of " + Joined(names) + " ") + std::string(cause->client_impact);
    if (cause->spares_clients() && !recent_outage.empty()) card.lead = recent_outage;
    if (cause->spares_clients() && !may_be_disabled.empty()) card.lead = may_be_disabled;
    card.runbook = cause->runbook;
  }
}

// Continues the sentence on the state. An outage has the length of its strip, although its cause may have changed.
std::string DurationWords(const PiholeSnapshot& pihole, const Now& now) {
  const Headline service = pihole.service.Summary(now);
  const bool lacks_only_api = ResolvesAndBlocks(pihole.state.value());
  if (!lacks_only_api && service.up == false)
    return ". It has not resolved and blocked names " + ForSince(service, now);
  const bool may_be_outage = pihole.fails_to_resolve() || service.up != true;
  if (!pihole.state_since_unix_seconds || (!lacks_only_api && may_be_outage)) return "";
  return ", " + ForSince(*pihole.state_since_unix_seconds, now);
}

std::string Reasons(const PiholeSnapshot& pihole, const std::optional<Now>& with_duration) {
  const Diagnosis* of_state = pihole.diagnosis_of_state();
  std::string text;
  for (const Diagnosis& fault : FaultsOf(pihole)) {
    absl::StrAppend(&text, text.empty() ? "" : " ", Capitalised(Explain(fault)));
    if (with_duration && of_state != nullptr && fault == *of_state && fault.cause->is_known())
      text += DurationWords(pihole, *with_duration);
    text += ".";
  }
  return text;
}

// Has a row for each Pi-hole with a fault, or for each reason if there are many, followed by the advice.
ReportCard TroubleCard(const PiholesSnapshot& snapshot) {
  ReportCard card{Grade::kWarn, "", "", {}, ""};
  std::vector<std::string> unhealthy, unknown;
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const PiholeSnapshot* each : snapshot.RoutesAndPiholes()) {
    const std::vector<Diagnosis> faults = FaultsOf(*each);
    if (faults.empty()) continue;
    (faults.at(0).cause->is_known() ? unhealthy : unknown).push_back(each->name);
    std::string reason = Capitalised(std::string(faults.at(0).cause->is)) + ".";
    if (!each->repeated_outages) reason = Reasons(*each, std::nullopt);  // Shares differ, and would not be grouped.
    by_reason[reason].push_back(each->name);
    card.rows.emplace_back(each->name, Reasons(*each, snapshot.now));
  }
  if (card.rows.size() > kMaxTroubleRows) {
    card.rows.clear();
    for (auto& [reason, names] : by_reason) card.rows.emplace_back(Joined(names), reason);
  }
  for (const Found& fault : RepeatedOutagesOfAll(snapshot))
    if (snapshot.piholes.size() > 1) card.rows.emplace_back("Together", Capitalised(fault.WithDetail()) + ".");
  AddAdvice(snapshot, unhealthy.size() + unknown.size() == 1, card);
  if (!unhealthy.empty())
    card.title = "DNS is up, but " + Joined(unhealthy) + (unhealthy.size() == 1 ? " is" : " are") + " not healthy";
  else if (!unknown.empty())
    card.title = "DNS is up, but the state of " + Joined(unknown) + " is unknown";
  else
    card.title = "DNS is up, but not all Pi-holes are known to be healthy";
  return card;
}

// Until a second poll has confirmed a failure, it has no start.
std::string DownFor(const Service& service, const Now& now) {
  const Headline summary = service.Summary(now);
  return summary.up == false ? ForSince(summary, now) : "at the last poll";
}

std::string NotServedWords(const PiholesSnapshot& snapshot) {
  const char* subject = snapshot.piholes.size() == 1 ? "The Pi-hole has not" : "No Pi-hole has";
  if (!snapshot.routes.empty()) subject = "No route has";
  return std::string(subject) + " resolved and blocked names " + DownFor(snapshot.all, snapshot.now) + ".";
}

// Clients know only their route, so its failure is the headline whatever the Pi-holes do. Returns whether one is down.
bool NameFailedRoutes(const PiholesSnapshot& snapshot, ReportCard& card) {
  std::vector<std::string> addresses;
  const Service* longest = nullptr;
  const auto start = [&](const Service& service) {
    const Headline summary = service.Summary(snapshot.now);
    return summary.up == false ? summary.down_unix_seconds : snapshot.now.unix_seconds;
  };
  for (auto& route : snapshot.routes) {
    if (!route.fails_to_resolve()) continue;
    addresses.push_back(route.dns_server.host);
    if (longest == nullptr || start(route.service) < start(*longest)) longest = &route.service;
  }
  if (longest == nullptr) return false;
  card.title = "DNS is down at " + Joined(addresses);
  card.lead = "Clients that use " + Joined(addresses) + " have had no DNS " + DownFor(*longest, snapshot.now) + ".";
  card.runbook = "PiholesDown";
  return true;
}

// The card of an outage that is going on, or keeps recurring.
ReportCard OutageCard(const PiholesSnapshot& snapshot) {
  ReportCard card = TroubleCard(snapshot);
  card.grade = Grade::kDown;
  if (NameFailedRoutes(snapshot, card)) return card;
  if (snapshot.cause != nullptr && snapshot.cause->level == FaultLevel::kOutage) {
    card.title = "DNS is down";
    card.lead = NotServedWords(snapshot);
    if (snapshot.piholes.size() > 1) card.runbook = snapshot.cause->runbook;
    return card;
  }
  card.title = "DNS is down again and again";
  card.runbook = kDnsOftenDown.runbook;
  if (const std::optional<Found> fault = snapshot.all.RepeatedOutages(snapshot.now))
    card.lead = "Clients had no DNS for " + fault->detail + ".";
  for (auto& route : snapshot.routes)
    if (route.repeated_outages && route.repeated_outages->cause == &kDnsOftenDown)
      card.lead =
          "Clients that use " + route.dns_server.host + " had no DNS for " + route.repeated_outages->detail + ".";
  return card;
}

ReportCard UnknownCard(const PiholesSnapshot& snapshot, bool resolves) {
  ReportCard card = TroubleCard(snapshot);
  card.grade = Grade::kUnknown;
  card.title = resolves ? "DNS is up, but it is unknown whether ads are blocked" : "It is unknown whether DNS is up";
  if (!resolves) card.lead = "The exporter would not notice a failure.";
  for (auto& pihole : snapshot.piholes)
    if (!pihole.polled) card.rows.emplace_back(pihole.name, Capitalised(WhyOf(pihole)) + ".");
  if (card.runbook.empty()) card.runbook = "PiholeNobodyLooking";
  return card;
}

ReportCard HealthyCard(const PiholesSnapshot& snapshot) {
  const std::vector<std::string> filtering = snapshot.Filtering();
  std::string lead = Joined(filtering) + (filtering.size() == 1 ? " resolves and blocks." : " resolve and block.");
  if (snapshot.piholes.size() == 1) lead = "The Pi-hole resolves and blocks.";
  return {Grade::kGood, "DNS is up", filtering.empty() ? "" : lead, {}, ""};
}

}  // namespace

std::string WhyOf(const PiholeSnapshot& pihole) {
  if (!pihole.diagnoses.empty()) return Explain(pihole.diagnoses.at(0));
  return pihole.state ? "" : "no response has been conclusive yet";
}

// The grade follows the worst cause, and the title the last polls of the addresses that clients use.
ReportCard HeadlineCard(const PiholesSnapshot& snapshot) {
  const FaultLevel worst = WorstLevelOf(snapshot);
  if (worst == FaultLevel::kOutage) return OutageCard(snapshot);

  std::vector<const PiholeSnapshot*> resolving = snapshot.FacingClients();
  std::erase_if(resolving, [](const PiholeSnapshot* each) { return !each->resolves.IsYes(); });
  const bool filters = std::ranges::any_of(resolving, &PiholeSnapshot::filters);
  const bool passes_ads = !resolving.empty() && std::ranges::all_of(resolving, &PiholeSnapshot::passes_ads);
  const bool is_known = filters || passes_ads || (snapshot.up.IsYes() && !resolving.empty());
  if (!is_known && worst != FaultLevel::kNote) return UnknownCard(snapshot, !resolving.empty());

  ReportCard card = worst == FaultLevel::kNote ? HealthyCard(snapshot) : TroubleCard(snapshot);
  if (snapshot.cause != nullptr && snapshot.piholes.size() > 1) card.runbook = snapshot.cause->runbook;
  if (FaultOf(snapshot.several_down, snapshot.several_down_causes)) card.runbook = kSeveralOftenDown.runbook;
  // An optional probe that is not blocked leaves the service up.
  if (passes_ads && (worst == FaultLevel::kNote || !snapshot.up.IsYes())) {
    card.title = "DNS is up, but nothing is blocked";
    card.lead = NotServedWords(snapshot);
  }
  return card;
}
