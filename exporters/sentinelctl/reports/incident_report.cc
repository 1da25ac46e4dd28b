#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <tuple>

#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"

#include "common/text/strings.h"
#include "common/text/utc_text.h"
#include "common/verdict/report.h"
#include "common/verdict/words.h"
#include "exporters/sentinelctl/reports/incident.h"
#include "exporters/sentinelctl/reports/outage_index.h"

namespace sentinelctl {
namespace {

constexpr double kShortestPhaseSeconds = 0.05;  // A shorter remainder of a phase is measurement noise.
// An alert keeps firing for two minutes. One that lasts much longer than its outage has another reason.
constexpr double kLongestLingeringSeconds = 240;
constexpr double kPreciseSeconds = 5;  // Bounds this close are always represented by their estimate.

// Each alert on an outage, with the service whose outage it reports.
const std::set<std::pair<std::string_view, std::string_view>> kOutageAlerts = {
    {"PiholeDown", "dns"},
    {"PiholesDown", "dns"},
    {"PiholesDown", "dns_route"},
    {"PostgresClientsBlocked", "postgres_clients"},
    {"PostgresNoLeader", "postgres"},
    {"PostgresReadRouteDown", "postgres_ro"},
    {"PostgresWriteRouteDown", "postgres_rw"},
    {"PostgresWriteRouteReadOnly", "postgres_rw"},
    {"RedisNoMaster", "redis"},
    {"RedisWriteRouteDown", "redis_rw"},
    {"SiteCheckDown", kServiceOfChecks},
    {"SiteDependencyDown", kServiceOfChecks},
    {"SiteDown", "site"},
    {"SiteUnreachable", "site"},
    {"SitesDown", "site"}};

using TableRows = std::vector<std::vector<Line>>;

// Describes the effect on users. It is followed by "from 03:06:02 to 03:06:29 UTC" or "for 27.1 s".
std::string EffectText(const Outage& outage) {
  if (outage.service == "postgres" || outage.service == "redis") return "writes were unavailable";
  if (outage.service == "postgres_clients") return "clients waited or failed";
  if (outage.service == "postgres_rw") return "clients could not write";
  if (outage.service == "site" && outage.scope == "all") return "the service was unreachable";
  return outage.only_filtering ? "names were resolved but not blocked" : "down";
}

// The outage of a write port or of the application is reported under the name of its cluster.
std::string SubjectOf(const Outage& outage) {
  const bool is_of_clients = outage.service == "postgres_rw" || outage.service == "postgres_clients";
  return is_of_clients ? ServiceName("postgres", outage.scope) : outage.Name();
}

// A lower bound of zero without an upper bound says nothing.
bool IsLossKnown(const Change& change) {
  return change.lost && (change.lost->high_seconds || change.lost->low_seconds > 0);
}

std::string LossText(const Change& change) {
  return InWords(IsLossKnown(change) ? change.lost.value_or(Loss()) : Loss());
}

std::optional<double> DemotionSeconds(const Change& change) {
  for (auto& [phase, seconds] : change.phases)
    if (phase == "demote") return seconds;
  return std::nullopt;
}

std::string AlertText(const Alert& alert) { return alert.summary.empty() ? AlertName(alert) : alert.summary; }

// The findings describe the time when the alert began, and may name a step that is wrong by now.
std::string AlertTextWithoutFindings(const Alert& alert) {
  const std::string text = AlertText(alert);
  return text.substr(0, text.find(kBeforeFindings));
}

// Tells whether an alert of the incident needs action.
class ActionTest {
 public:
  explicit ActionTest(const Incident& incident) : incident_(incident), outages_(incident.outages) {
    for (const Alert& alert : incident.repetition) repeated_.insert(alert.labels);
  }

  bool operator()(const Alert& alert) const {
    const bool is_over = ReportsPastEvent(alert) || alert.outlasts_cause || OutlastsOutage(alert);
    return alert.ongoing && !is_over && !IsDetailOfSite(alert, incident_);
  }

 private:
  // Whether the alert only keeps firing after the end of the outage that it reports. An outage that has recurred may
  // come again at any moment.
  bool OutlastsOutage(const Alert& alert) const {
    if (repeated_.contains(alert.labels)) return false;
    std::optional<double> end;
    std::set<std::string> seen;
    for (const Outage* outage : outages_.CandidatesFor(alert)) {
      const bool is_its_outage = kOutageAlerts.contains({alert.name, outage->service}) && outage->was_down &&
                                 (alert.subject.empty() || IsAbout(alert, *outage));
      if (!is_its_outage) continue;
      const bool has_recurred = !seen.insert(outage->Name()).second;
      if (outage->ongoing || has_recurred || incident_.down_again.contains(outage->Name())) return false;
      end = std::max(end.value_or(0), outage->end);
    }
    return end && incident_.reported < *end + kLongestLingeringSeconds;
  }

  const Incident& incident_;
  const OutageIndex outages_;
  std::set<Labels> repeated_;
};

std::string PeriodText(double begin, double end, bool ongoing) {
  if (ongoing) return UtcText(begin, "since %T UTC");
  const bool same_day = UtcText(begin, "%F") == UtcText(end, "%F");
  return UtcText(begin, "from %T") + UtcText(end, same_day ? " to %T UTC" : " to %T UTC on %-d %B");
}

std::string PeriodText(const Outage& outage) {
  const std::string text = PeriodText(outage.start, outage.end, outage.ongoing);
  return outage.is_end_unknown ? text + " or longer" : text;
}

std::string OngoingText(const std::vector<Outage>& outages) {
  std::vector<std::string> names;
  for (const Outage& outage : outages)
    if (outage.ongoing) names.push_back(outage.Name() + UtcText(outage.start, " (since %T UTC)"));
  return Join(names, ", ");
}

// `main` begins with the most important outage.
std::string TitleOf(const Incident& incident, const std::vector<Outage>& main) {
  if (const auto& lost = incident.lost_site)
    return "Site " + lost->name + UtcText(lost->begin, " was lost on %-d %B %Y");
  const bool only_link_paged = std::ranges::count(incident.pages, "P0", &Alert::priority) == 0;
  if (const Alert* link = BrokenLinkOf(incident); link != nullptr && only_link_paged)
    return "The link to site " + link->subject + UtcText(link->begin, " failed on %-d %B %Y");
  if (main.empty()) {
    const auto most_urgent = std::min_element(incident.pages.begin(), incident.pages.end(),
                                              [](auto& a, auto& b) { return a.priority < b.priority; });
    return AlertTextWithoutFindings(*most_urgent) + UtcText(incident.Begin(), ", %-d %B %Y");
  }
  const Outage& outage = main.front();
  const std::string date = UtcText(outage.start, " on %-d %B %Y");
  if (!outage.was_down) {
    const bool lost_writes = outage.change.lost && outage.change.lost->low_seconds > 0;
    return SubjectOf(outage) + ": " + (lost_writes ? LossText(outage.change) : ChangeText(outage.change)) + date;
  }
  const std::string effect = SubjectOf(outage) + ": " + EffectText(outage);
  if (outage.ongoing) return effect + UtcText(outage.start, " since %T UTC") + date;
  int count = 0;
  double total_seconds = 0;
  double low_seconds = 0;
  double high_seconds = 0;
  bool is_lower_bound = incident.partly_listed.contains(outage.Name());
  for (const Outage& other : main) {
    if (!other.was_down || other.Name() != outage.Name()) continue;
    ++count;
    total_seconds += other.Seconds();
    low_seconds += other.low_seconds;
    high_seconds += other.high_seconds.value_or(other.low_seconds);
    is_lower_bound = is_lower_bound || !other.high_seconds;
  }
  const bool is_vague = high_seconds - low_seconds > std::max(kPreciseSeconds, low_seconds / 2);
  std::string duration = InWords(is_vague ? low_seconds : total_seconds);
  if (is_vague && !is_lower_bound) duration += " to " + InWords(high_seconds);
  const char* bound = is_lower_bound ? "at least " : "";
  if (count == 1) return effect + " for " + bound + duration + date;
  return absl::StrFormat("%s %s%d times, %s in total%s", effect, bound, count, duration, date);
}

bool OutagesRecur(const Incident& incident) {
  return !incident.repetition.empty() || std::ranges::any_of(incident.pages, ReportsRepeatedOutages) ||
         std::ranges::any_of(incident.alerts, ReportsRepeatedOutages);
}

// Says whether the incident is over.
Line StateOf(const Incident& incident) {
  if (!incident.monitored_now)
    return {
        {"It is unknown whether the incident is over: Prometheus has no current data from any exporter.", "", true}};
  const bool has_unseen_end = std::ranges::any_of(incident.outages, &Outage::is_end_unknown);
  if (const std::string down = OngoingText(incident.outages); !down.empty()) {
    std::optional<double> recovered;
    for (const Outage& outage : incident.outages)
      if (!outage.ongoing) recovered = std::max(recovered.value_or(0), outage.end);
    const bool is_rest_known = incident.unwatched.empty() && incident.unknown_now.empty() && !has_unseen_end;
    const bool has_rest_stayed_up =
        incident.also_down.empty() && incident.down_again.empty() && OngoingText(incident.earlier).empty();
    const std::string others = recovered && is_rest_known && has_rest_stayed_up
                                   ? UtcText(*recovered, " Everything else has been up since %T UTC.")
                                   : "";
    return {{"The incident is ongoing.", "", true}, " Still down: " + down + "." + others};
  }
  for (const Outage& outage : incident.outages)
    if (outage.is_end_unknown && incident.unknown_now.contains(outage.Name()))
      return {{"It is unknown whether the incident is over: " + outage.Name() + " was down when it was last seen.", "",
               true}};
  const ActionTest needs_action(incident);
  std::vector<std::string> firing;
  std::set<std::string> listed;
  const auto add = [&](const Alert& alert) {
    const std::string text = AlertTextWithoutFindings(alert);
    if (needs_action(alert) && listed.insert(text).second) firing.push_back(text);
  };
  for (const Alert& page : incident.pages) add(page);
  for (const std::vector<Alert>* alerts : {&incident.alerts, &incident.repetition})
    for (const Alert& alert : *alerts)
      if (alert.priority == "P0" || alert.priority == "P1") add(alert);
  if (firing.empty() && has_unseen_end)
    return {UtcText(incident.End(), "The incident lasted at least until %T UTC. Its end was not observed.")};
  if (firing.empty()) return {UtcText(incident.End(), "The incident ended at %T UTC.")};
  const char* up = OutagesRecur(incident) ? " All services are up at the moment." : " All services are up again.";
  const bool are_all_up = incident.unknown_now.empty() && incident.down_now.empty();
  const std::string lead = !incident.outages.empty() && are_all_up ? up : "";
  return {{"The incident is not resolved.", "", true}, lead + " Still firing: " + Join(firing, "; ") + "."};
}

std::string OutageText(const Outage& outage, const std::vector<Outage>& all) {
  const Change& change = outage.change;
  const bool port_listed = outage.service == "postgres" && std::any_of(all.begin(), all.end(), [&](auto& other) {
                             return other.service == "postgres_rw" && other.scope == outage.scope;
                           });
  std::string text = SubjectOf(outage) + ": ";
  if (outage.was_down) {
    text += (port_listed ? "the database itself accepted no writes" : EffectText(outage)) + " " + PeriodText(outage) +
            ", " + outage.DurationText() + ".";
    if (outage.service == "postgres_rw") text += " The write port did not reach a leader.";
    if (!change.kind.empty()) text += " " + ChangeText(change) + ".";
  } else {
    text += UtcText(change.time, "at %T UTC ") + ChangeText(change) + ". No outage was observed.";
  }
  const std::optional<double> two_masters = outage.was_down ? std::nullopt : DemotionSeconds(change);
  if (two_masters) text += " " + change.from + " accepted writes for another " + InWords(*two_masters) + ".";
  if (MayHaveLostWrites(outage)) text += " " + Capitalised(LossText(change)) + ".";
  if (outage.causes.empty() || two_masters) return text;
  return text + (outage.causes.size() == 1 ? " Cause: " : " Causes: ") + Join(outage.causes, "; ") + ".";
}

std::vector<std::string> UnknownFacts(const std::vector<Outage>& outages) {
  std::vector<std::string> unknown;
  for (const Outage& outage : outages) {
    if (outage.was_down && outage.causes.empty() && outage.service != "postgres_rw")
      unknown.push_back("why " + outage.Name() + " failed" +
                        (outages.size() > 1 ? UtcText(outage.start, " at %T") : ""));
    if (outage.was_down && !outage.ongoing && !outage.high_seconds)
      unknown.push_back("the upper bound of the downtime of " + outage.Name());
    if (MayHaveLostWrites(outage) && !IsLossKnown(outage.change))
      unknown.push_back("the data loss of " + outage.Name());
  }
  return unknown;
}

std::vector<Line> WhatHappened(const Incident& incident, const std::vector<Outage>& main,
                               const std::vector<Outage>& parts) {
  std::vector<Line> lines;
  const auto add_list = [&](const std::string& lead, const std::vector<std::string>& names) {
    if (!names.empty()) lines.push_back({lead + Joined(names) + "."});
  };
  if (const auto& lost = incident.lost_site)
    lines.push_back({"Site " + lost->name + (lost->ongoing ? " has been down " : " was down ") +
                     PeriodText(lost->begin, lost->end, lost->ongoing) +
                     ". Neither its public address nor its database servers responded."});
  for (const Outage& outage : main) lines.push_back({OutageText(outage, main)});
  const auto cut_off = std::ranges::find_if(main, [](auto& outage) { return outage.link_failed.has_value(); });
  if (cut_off != main.end())
    lines.push_back({UtcText(cut_off->link_failed.value_or(0), "The link between the sites had failed at %T UTC. ") +
                     "That was no outage, but it stopped the replication."});
  for (const Alert& page : incident.pages)
    lines.push_back({AlertText(page) + ". Alert " + page.name + (page.ongoing ? " has fired " : " fired ") +
                     PeriodText(page.begin, page.end, page.ongoing) + ", " + RoundedInWords(page.end - page.begin) +
                     "."});
  for (const Alert& alert : incident.repetition)
    lines.push_back({"The failures began earlier: alert " + AlertName(alert) + " was already firing."});
  std::set<std::string> part_names;
  std::set<std::string> lost_names;
  for (const Outage& outage : parts) {
    const bool is_lost_site =
        incident.lost_site && outage.service == "site" && outage.scope == incident.lost_site->name;
    if (!is_lost_site) (outage.lost_with_site ? lost_names : part_names).insert(outage.Name());
  }
  std::set<std::string> hidden_names;
  for (const Outage& outage : incident.behind_link) hidden_names.insert(outage.Name());
  add_list("Down with that site: ", {lost_names.begin(), lost_names.end()});
  add_list("Not visible beyond the link, which is no outage: ", {hidden_names.begin(), hidden_names.end()});
  add_list("Also down: ", {part_names.begin(), part_names.end()});
  for (const std::string& backup : incident.backups) lines.push_back({backup + "."});
  for (const Outage& outage : incident.earlier)
    lines.push_back({outage.Name() + " was already down, " + PeriodText(outage) + "."});
  add_list("Also down meanwhile or just before, according to at least one exporter: ", incident.also_down);
  const bool has_seen_all = hidden_names.empty() && incident.unwatched.empty() && !incident.unaffected.empty();
  if (main.empty() && OutagesRecur(incident))
    lines.push_back({"None of these failures was measured as an outage of its own."});
  else if (main.empty() && incident.also_down.empty())
    lines.push_back({std::string(incident.earlier.empty() ? "No" : "No other") +
                     (has_seen_all ? " service was down" : " service is known to have been down") +
                     ", and no data loss is known."});
  add_list("Unaffected: ", incident.unaffected);
  add_list("Unknown, because not monitored throughout: ", incident.unwatched);
  add_list("More outages were counted than this report lists: ",
           {incident.partly_listed.begin(), incident.partly_listed.end()});
  add_list("Unknown: ", UnknownFacts(main));
  if (incident.alerts.empty() && incident.pages.empty() && incident.repetition.empty())
    lines.push_back({"Prometheus has no record of an alert."});
  return lines;
}

// Advises on the writes that only a formerly active server received.
std::vector<Line> LostWritesSteps(const Incident& incident) {
  std::set<std::string> keeping;
  std::set<std::string> discarded;
  for (const Outage& outage : incident.outages) {
    const Change& change = outage.change;
    const bool nothing_lost = change.lost && change.lost->high_seconds == 0;
    if (!MayHaveLostWrites(outage) || nothing_lost || change.from == change.to || change.from.empty()) continue;
    const bool was_demoted = DemotionSeconds(change).has_value();
    const bool is_loss_proven = change.lost && (change.lost->low_seconds > 0 || change.lost->low_bytes > 0);
    if (!was_demoted && !incident.in_service.contains({outage.scope, change.from}))
      keeping.insert(change.from);
    else if (was_demoted || is_loss_proven)
      discarded.insert(change.from);
  }
  std::vector<Line> steps;
  if (!keeping.empty())
    steps.push_back({"Some writes may exist only on " + Joined({keeping.begin(), keeping.end()}) +
                     ". Recover them before " + (keeping.size() == 1 ? "it is" : "these are") + " rebuilt."});
  if (!discarded.empty())
    steps.push_back({Joined({discarded.begin(), discarded.end()}) + (discarded.size() == 1 ? " has" : " have") +
                     " discarded the lost writes. Repeat those that matter."});
  return steps;
}

Span RunbookLink(const Incident& incident, const std::string& prefix, const std::string& alert) {
  return {prefix + alert, incident.runbooks_url.empty() ? "" : incident.runbooks_url + "runbooks/" + alert + ".md"};
}

// Returns the steps that the failure of a site or link calls for, beyond following the runbooks of its alerts.
std::vector<Line> SiteSteps(const Incident& incident) {
  if (const Alert* link = BrokenLinkOf(incident); link != nullptr && link->ongoing)
    return {{"Do not promote a standby: site " + link->subject + " still serves its users."}};
  if (!incident.lost_site || !incident.lost_site->ongoing) return {};
  const std::string& site = incident.lost_site->name;
  const ActionTest needs_action(incident);
  const auto needs_promotion = [&](auto& alert) {
    return alert.name == "PostgresPromoteByHand" && needs_action(alert);
  };
  if (std::ranges::any_of(incident.alerts, needs_promotion))
    return {{"Before any promotion, confirm that the leader on site " + site +
             " is off. Use its console, the provider or a person on site, and not the link."}};
  const auto has_new_leader = [](auto& outage) { return outage.service == "postgres" && !outage.change.to.empty(); };
  if (std::ranges::none_of(incident.outages, has_new_leader)) return {};
  return {{"If site " + site + " had a leader of its own, keep that and any failover manager there stopped. ",
           "Keep its application stopped until the failback. ", "Make that site a standby first: follow the ",
           RunbookLink(incident, "runbook ", "procedures/site-lost"), "."}};
}

// Data that has vanished is missing until the operator restores it or accepts that. The writes that a failover has lost
// may have advice of their own.
bool ReportsMissingData(const Alert& alert, const Incident& incident) {
  if (!alert.ongoing) return false;
  if (alert.name != "PostgresDataLost") return alert.name == "RedisDatasetReset";
  const auto follows_change = [&](auto& outage) {
    return outage.scope == alert.subject && outage.change.from != outage.change.to;
  };
  const bool has_advice = std::ranges::any_of(incident.outages, follows_change) && !LostWritesSteps(incident).empty();
  return !has_advice;
}

// Returns one step for each runbook, the most urgent first.
std::vector<Line> AlertSteps(const Incident& incident) {
  std::vector<Alert> alerts = incident.pages;
  alerts.insert(alerts.end(), incident.alerts.begin(), incident.alerts.end());
  const ActionTest needs_action(incident);
  std::erase_if(alerts, [&](auto& alert) { return !needs_action(alert) && !ReportsMissingData(alert, incident); });
  std::stable_sort(alerts.begin(), alerts.end(), [](auto& a, auto& b) { return a.priority < b.priority; });
  std::vector<Line> steps;
  std::set<std::string> runbooks;
  for (const Alert& first : alerts) {
    if (!runbooks.insert(first.name).second) continue;
    std::string text;
    std::set<std::string> faults;
    for (const Alert& alert : alerts) {
      // Findings or advice may follow the first clause. The timeline and the runbook have them.
      const std::string summary = AlertText(alert);
      const std::string fault = summary.substr(0, summary.find("; "));
      if (alert.name == first.name && faults.insert(fault).second)
        text += fault + UtcText(alert.begin, " (since %T UTC). ");
    }
    steps.push_back({text + "Follow the ", RunbookLink(incident, "runbook ", first.name), "."});
  }
  for (const Alert& alert : incident.repetition)
    if (alert.ongoing && runbooks.insert(alert.name).second)
      steps.push_back(
          {AlertName(alert) + " still fires. Follow the ", RunbookLink(incident, "runbook ", alert.name), "."});
  return steps;
}

std::string WeaknessAdvice(const Weakness& weakness) {
  return "Restore the redundancy of " + weakness.service + ". If " + Join(weakness.parts, " or ") +
         " failed now, it would " + (weakness.has_manual_failover ? "need a manual failover." : "be down.");
}

std::vector<Line> NextSteps(const Incident& incident) {
  std::vector<Line> steps = SiteSteps(incident);
  std::ranges::copy(AlertSteps(incident), std::back_inserter(steps));
  std::ranges::copy(LostWritesSteps(incident), std::back_inserter(steps));
  if (const std::string down = OngoingText(incident.earlier); !down.empty())
    steps.push_back({"Still down from an earlier incident: " + down + "."});
  for (const std::string& name : incident.down_again) steps.push_back({name + " is down again."});
  for (const std::string& name : incident.also_down)
    if (incident.down_now.contains(name)) steps.push_back({name + " is down. The status page has the cause."});
  for (const Weakness& weakness : incident.weaknesses) steps.push_back({WeaknessAdvice(weakness)});
  if (const std::string down = OngoingText(incident.outages); steps.empty() && !down.empty())
    steps.push_back({"Still down: " + down + ". The status page has the cause."});
  if (!incident.monitored_now)
    steps.insert(steps.begin(), Line{"Start the exporters, or repair their scrape. The current state is unknown."});
  else if (!incident.unknown_now.empty())
    steps.push_back({"The current state of " + Joined({incident.unknown_now.begin(), incident.unknown_now.end()}) +
                     " is unknown. Check the exporter and its scrape."});
  if (steps.empty()) return {{"Monitoring shows nothing that needs action."}};
  return steps;
}

Line ObjectiveText(std::optional<double> low, std::optional<double> high, std::optional<double> objective) {
  if (!objective) return {"no objective"};
  const std::string limit = "at most " + InWords(*objective) + ": ";
  if (high && *high <= *objective) return {limit + "met"};
  if (low && *low > *objective) return {limit, {"missed", "", true}};
  return {limit + "unknown"};
}

// The phases are timed independently of the outage, and some continue after the new server accepts writes. Only the
// part that fits into the outage is listed under it.
void AddPhaseRows(const Outage& outage, TableRows& rows) {
  double left = outage.Seconds();
  for (auto& [phase, seconds] : outage.change.phases) {
    const bool follows_recovery = phase == "route" || phase == "reconfigure" || phase == "demote";
    const bool began_during = !follows_recovery && left > 0;
    const double during = began_during ? std::min(seconds, left) : 0;
    left -= during;
    if (began_during) rows.push_back({{"... during the outage: " + phase}, {InWords(during)}, {}});
    if (!began_during || seconds - during >= kShortestPhaseSeconds)
      rows.push_back({{"... after the outage: " + phase}, {InWords(seconds - during)}, {}});
  }
}

void AddMeasurements(const std::vector<Outage>& outages, Document& document) {
  TableRows rows;
  std::map<std::string, int> counts;
  for (const Outage& outage : outages) ++counts[outage.Name()];
  for (const Outage& outage : outages) {
    const bool repeated = counts.at(outage.Name()) > 1;
    if (outage.was_down) {
      rows.push_back({{outage.Name() + ", downtime" + (repeated ? UtcText(outage.start, " at %T") : "")},
                      {outage.DurationText()},
                      ObjectiveText(outage.low_seconds, outage.high_seconds, outage.rto_seconds)});
      AddPhaseRows(outage, rows);
    }
    if (MayHaveLostWrites(outage)) {
      const Loss lost = outage.change.lost.value_or(Loss());
      // The sentence for a loss that has only an upper bound would repeat the first column.
      const std::string text = LossText(outage.change);
      rows.push_back({{outage.Name() + ", data loss"},
                      {std::string(absl::StripPrefix(text, "data loss: "))},
                      ObjectiveText(lost.low_seconds, lost.high_seconds, outage.rpo_seconds)});
    }
  }
  if (rows.empty()) return;
  document.Heading("RTO and RPO");
  document.Table({"measurement", "value", "objective"}, rows);
}

void AddLinkList(const Incident& incident, Document& document) {
  std::vector<Line> links;
  std::set<std::string> listed;
  for (const Alert& alert : incident.alerts)
    if (!incident.runbooks_url.empty() && listed.insert(alert.name).second)
      links.push_back({RunbookLink(incident, "Runbook ", alert.name)});
  if (!incident.dashboards_url.empty())
    links.push_back({{"Dashboard for this period",
                      absl::StrFormat("%s/d/sentinel-failover?from=%.0f000&to=%.0f000", incident.dashboards_url,
                                      incident.Begin() - 300, incident.End() + 900)}});
  if (links.empty()) return;
  document.Heading("Links");
  document.List(links);
}

}  // namespace

Document ReportOf(const Incident& incident) {
  // The text covers the services, longest outage first. Their parts appear only in a list and in the table.
  std::vector<Outage> main;
  std::vector<Outage> parts;
  for (const Outage& outage : incident.outages) {
    const bool is_service = IsWholeService(outage.service, outage.scope) || outage.service == "postgres_rw";
    (is_service && !outage.lost_with_site ? main : parts).push_back(outage);
  }
  if (main.empty()) main.swap(parts);
  // The outage of a site explains those of its checks, and a check that has paged matters more than another.
  std::ranges::stable_sort(main, std::greater(), [](const Outage& outage) {
    return std::tuple(!IsOfCheck(outage), outage.has_paged, outage.Seconds());
  });

  Document document(TitleOf(incident, main));
  if (!incident.environment.empty()) document.Paragraph({"Environment: " + incident.environment + "."});
  document.Paragraph(StateOf(incident));
  if (!incident.partial.empty())
    document.Paragraph({{"Data may be missing. Prometheus reports: " + incident.partial, "", true}});
  document.Heading("What happened");
  document.List(WhatHappened(incident, main, parts));
  document.Heading(UtcText(incident.reported, "What to do, as of %H:%M UTC on %-d %B"));
  document.List(NextSteps(incident));
  AddTimeline(incident, document);
  main.insert(main.end(), parts.begin(), parts.end());
  AddMeasurements(main, document);
  AddLinkList(incident, document);
  return document;
}

}  // namespace sentinelctl
