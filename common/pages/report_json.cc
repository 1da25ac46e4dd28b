#include "common/pages/report_json.h"

#include <random>
#include <span>

#include "absl/strings/str_format.h"

#include "common/endpoint/machines.h"
#include "common/net/net.h"
#include "common/text/json_writer.h"

using namespace std::chrono_literals;

namespace {

constexpr Duration kResolveWithin = 100ms;  // For all names together. Cached names take no time.

// The report omits empty texts.
std::optional<std::string_view> NonEmpty(std::string_view text) {
  if (text.empty()) return std::nullopt;
  return text;
}

// Consumes the first of `faults` if it belongs to this row. Two subjects may have the same text.
JsonObject RowFactJson(const std::string& heading, const std::string& text, std::span<const CardFault>& faults) {
  if (faults.empty() || faults.begin()->text != text)
    return {{"kind", heading.starts_with(kAdviceHeading) ? "advice" : "other"}};
  const std::string& subject = faults.begin()->subject;
  faults = faults.subspan(1);
  return {{"kind", "fault"}, {"subject", NonEmpty(subject)}};
}

JsonObject OneReportJson(const Report& report) {
  JsonArray forecasts;
  for (auto& forecast : report.forecasts) forecasts.push_back(ForecastJson(forecast));
  JsonObject json = {{"name", NonEmpty(report.name)},
                     {"now", CardJson(report.now)},
                     {"next", CardJson(report.next)},
                     {"plugs", forecasts},
                     {"failed_machines", JsonArray(report.failed_machines.begin(), report.failed_machines.end())}};
  AddRestoreRanges(report, json);
  return json;
}

void AddPeers(const std::vector<PeerState>& peers, const Now& now, JsonObject& json) {
  JsonArray forecasts;
  JsonArray silent;
  JsonArray urls;
  for (const PeerState& peer : peers) {
    urls.push_back(peer.url);
    // Its servers may have moved since its last response.
    const bool is_lost = !peer.error.empty() && now.unix_seconds - peer.responded_unix_seconds >= kPeerFreshSeconds;
    if (!peer.response || is_lost) silent.push_back(peer.url);
    if (!peer.response) continue;
    for (const Forecast& forecast : WhereaboutsOf(*peer.response))
      forecasts.push_back(JsonObject{{"url", peer.url},
                                     {"service", forecast.service},
                                     {"scope", forecast.scope},
                                     {"by", NonEmpty(forecast.by)},
                                     {"gone", forecast.gone},
                                     {"site", NonEmpty(forecast.site)}});
  }
  json.emplace_back("peer_forecasts", forecasts);
  json.emplace_back("silent_peers", silent);
  json.emplace_back("peers", urls);
}

}  // namespace

JsonObject CardJson(const ReportCard& card) {
  std::span<const CardFault> faults = card.faults;
  JsonArray rows;
  JsonArray facts;
  for (auto& [heading, text] : card.rows) {
    rows.push_back(JsonArray{heading, text});
    facts.push_back(RowFactJson(heading, text, faults));
  }
  return {{"grade", GradeName(card.grade)},
          {"title", NonEmpty(card.title)},
          {"lead", NonEmpty(card.lead)},
          {"rows", rows},
          {"row_facts", facts},
          {"runbook", NonEmpty(card.runbook)}};
}

JsonObject CardJson(const SurvivalCard& card) {
  JsonObject json = CardJson(static_cast<const ReportCard&>(card));
  json.emplace_back("survival", SurvivalName(card.survival));
  return json;
}

void AddRestoreRanges(const Report& report, JsonObject& json) {
  JsonArray ranges;
  for (const RestoreRange& range : report.restore_ranges) {
    JsonArray periods;
    for (const auto& [kind, from, to] : range.periods)
      periods.push_back(JsonObject{{"kind", RestorePeriod::kKindNames.at(kind)}, {"from", from}, {"to", to}});
    JsonArray rows;
    for (const auto& [heading, text] : range.rows) rows.push_back(JsonArray{heading, text});
    ranges.push_back(JsonObject{{"name", range.name}, {"periods", periods}, {"rows", rows}});
  }
  if (!ranges.empty()) json.emplace_back("restore_ranges", ranges);
}

JsonObject ForecastJson(const Forecast& forecast) {
  JsonArray preconditions;
  for (const Precondition& entry : forecast.preconditions)
    preconditions.push_back(JsonObject{{"name", entry.name},
                                       {"state", StateName(entry)},
                                       {"evidence", entry.evidence},
                                       {"age_seconds", entry.age_seconds},
                                       {"remedy", NonEmpty(entry.remedy)}});
  JsonArray successors;
  for (const Successor& successor : forecast.successors)
    successors.push_back(JsonObject{{"name", successor.name}, {"took_over", successor.took_over_unix_seconds}});
  JsonObject json = {{"service", NonEmpty(forecast.service)},
                     {"scope", NonEmpty(forecast.scope)},
                     {"by", NonEmpty(forecast.by)},
                     {"gone", NonEmpty(forecast.gone)},
                     {"after", AfterName(forecast.after)},
                     {"why", NonEmpty(forecast.why)},
                     {"seconds", forecast.seconds},
                     {"measured", forecast.measured_unix_seconds},
                     {"lost_seconds", forecast.lost_seconds},
                     {"within_objectives", forecast.within_objectives},
                     {"remedy", NonEmpty(forecast.remedy)},
                     {"machine", NonEmpty(forecast.machine)},
                     {"preconditions", preconditions},
                     {"assumptions", JsonArray(forecast.assumptions.begin(), forecast.assumptions.end())},
                     {"successors", successors},
                     {"active_part", NonEmpty(forecast.active_part)},
                     {"switchover", NonEmpty(forecast.switchover)},
                     {"site", NonEmpty(forecast.site)},
                     {"role", NonEmpty(forecast.role)}};
  if (const auto& general = forecast.general_assumptions; !general.empty())
    json.emplace_back("general_assumptions", JsonArray(general.begin(), general.end()));
  if (!forecast.healthy.IsUnknown()) json.emplace_back("healthy", forecast.healthy.IsYes());
  return json;
}

std::string ReportJson(const std::vector<Report>& reports, const ExporterState& exporter, const Now& now,
                       const std::vector<PeerState>& peers) {
  JsonArray all;
  for (auto& report : reports) all.push_back(OneReportJson(report));
  JsonObject machines;
  for (auto& [name, addresses] : MachinesOf(reports))
    machines.emplace_back(name, JsonArray(addresses.begin(), addresses.end()));
  JsonArray declared;
  for (const DeclaredMachine& machine : DeclaredMachines())
    declared.push_back(JsonObject{{"name", machine.written_name},
                                  {"site", NonEmpty(machine.site)},
                                  {"addresses", JsonArray(machine.addresses.begin(), machine.addresses.end())}});
  JsonArray unmatched;
  for (const Unmatched& entry : exporter.unmatched)
    unmatched.push_back(JsonObject{{"kind", entry.kind}, {"name", entry.name}, {"text", entry.text}});
  JsonObject json = {{"program", NonEmpty(exporter.program)},
                     {"version", NonEmpty(exporter.version)},
                     {"id", ProcessId()},
                     {"host", NonEmpty(HostName())},
                     {"time", now.unix_seconds},
                     {"reports", all},
                     {"machines", machines}};
  if (!declared.empty()) json.emplace_back("declared_machines", declared);
  if (!unmatched.empty()) json.emplace_back("unmatched", unmatched);
  if (!peers.empty()) AddPeers(peers, now, json);
  return JsonValue(json).text() + "\n";
}

void DropPreconditions(std::vector<Report>& reports) {
  for (Report& report : reports)
    for (Forecast& forecast : report.forecasts) {
      forecast.preconditions.clear();
      forecast.assumptions.clear();
      forecast.general_assumptions.clear();
    }
}

Machines MachinesOf(const std::vector<Report>& reports) {
  const Deadline deadline = Deadline::In(kResolveWithin);
  Machines machines;
  for (auto& report : reports)
    for (auto& forecast : report.forecasts) {
      if (forecast.by != "machine" || forecast.gone == "localhost" || IsNumeric(forecast.gone) ||
          machines.count(forecast.gone) > 0)
        continue;
      if (const auto declared = FindMachine(forecast.gone); declared && !declared->addresses.empty())
        machines[forecast.gone] = declared->addresses;
      else if (auto addresses = Resolve(forecast.gone, deadline); addresses.ok())
        machines[forecast.gone] = *std::move(addresses);
    }
  return machines;
}

const std::string& ProcessId() {
  static const std::string id = [] {
    std::random_device random;
    return absl::StrFormat("%08x%08x", random(), random());
  }();
  return id;
}
