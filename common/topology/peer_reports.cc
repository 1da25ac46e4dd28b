#include "common/topology/peer_reports.h"

#include <algorithm>
#include <set>

#include "common/json.h"
#include "common/text/known_secrets.h"
#include "common/text/strings.h"
#include "common/utf8.h"
#include "common/verdict/words.h"

namespace {

// A few bytes of JSON can become hundreds in memory and on a page, so the size of a response bounds neither.
constexpr std::size_t kMaxJsonValues = 300'000;
constexpr std::size_t kMaxReports = 2'000;
constexpr std::size_t kMaxEntries = 50'000;  // Rows, forecasts, preconditions and addresses together.
constexpr std::size_t kMaxPeerTextBytes = 4096;
constexpr std::size_t kMaxNameBytes = 255;

std::string TextOf(JsonView value) { return OneLine(Abbreviate(value.String().value_or(""), kMaxPeerTextBytes)); }
std::string SentenceIn(JsonView value) {
  return OneLine(WithoutKnownSecrets(value.String().value_or(""), kMaxPeerTextBytes));
}
std::string NameIn(JsonView value) { return OneLine(Abbreviate(value.String().value_or(""), kMaxNameBytes)); }

// An upper bound that needs no parsing: each nested value follows a comma or an opening bracket.
std::size_t MaxValuesIn(std::string_view json) {
  return std::count_if(json.begin(), json.end(), [](char c) { return c == ',' || c == '[' || c == '{'; });
}

std::size_t EntriesIn(JsonView all) {
  std::size_t entries = 0;
  for (JsonView report : all["reports"].Items()) {
    entries += report["now"]["rows"].Items().size() + report["next"]["rows"].Items().size();
    entries += report["failed_machines"].Items().size();
    for (JsonView range : report["restore_ranges"].Items())
      entries += 1 + range["rows"].Items().size() + range["periods"].Items().size();
    for (JsonView forecast : report["plugs"].Items()) {
      ++entries;
      for (const char* list : {"preconditions", "assumptions", "general_assumptions", "successors"})
        entries += forecast[list].Items().size();
    }
  }
  for (auto& [name, addresses] : all["machines"].Members()) entries += addresses.Items().size();
  for (JsonView machine : all["declared_machines"].Items()) entries += 1 + machine["addresses"].Items().size();
  for (const char* list : {"unmatched", "peer_forecasts", "silent_peers", "peers"}) entries += all[list].Items().size();
  return entries;
}

absl::Status TooMany(std::size_t limit, const std::string& what) {
  return absl::DataLossError("the response has more than " + std::to_string(limit) + " " + what);
}

ReportCard CardIn(JsonView value) {
  ReportCard card{Grade::kUnknown, SentenceIn(value["title"]), SentenceIn(value["lead"]), {}, TextOf(value["runbook"])};
  for (Grade grade : {Grade::kGood, Grade::kWarn, Grade::kDown})
    if (value["grade"].String() == GradeName(grade)) card.grade = grade;
  const auto rows = value["rows"].Items();
  const auto facts = value["row_facts"].Items();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto cells = rows.at(i).Items();
    if (cells.size() != 2) continue;
    auto& [heading, text] = card.rows.emplace_back(TextOf(cells.at(0)), SentenceIn(cells.at(1)));
    if (i >= facts.size()) continue;
    const auto kind = facts.at(i)["kind"].String();
    if (kind == "fault") card.faults.push_back({NameIn(facts.at(i)["subject"]), text});
    if (kind == "advice" && !heading.starts_with(kAdviceHeading)) heading = kAdviceHeading;
  }
  return card;
}

SurvivalCard SurvivalCardIn(JsonView value) {
  const ReportCard card = CardIn(value);
  const auto name = value["survival"].String();
  for (Survival survival : {Survival::kNotJudged, Survival::kYes, Survival::kWithExceptions, Survival::kNo})
    if (name == SurvivalName(survival)) return {card, survival};
  return {card, Survival::kUnknown};
}

RestoreRange RestoreRangeIn(JsonView value) {
  RestoreRange range{.name = NameIn(value["name"]), .rows = CardIn(value).rows};
  for (JsonView item : value["periods"].Items()) {
    RestorePeriod period{.from = item["from"].Number().value_or(0), .to = item["to"].Number().value_or(0)};
    for (const RestorePeriod::Kind kind : {RestorePeriod::kVerified, RestorePeriod::kHole})
      if (item["kind"].String() == RestorePeriod::kKindNames.at(kind)) period.kind = kind;
    range.periods.push_back(period);
  }
  return range;
}

std::vector<Precondition> PreconditionsIn(JsonView list) {
  std::vector<Precondition> preconditions;
  for (JsonView value : list.Items()) {
    const auto state = value["state"].String();
    const Tri met = state == "met" || state == "failed" ? Tri(state == "met") : Tri();
    preconditions.push_back({TextOf(value["name"]), met, SentenceIn(value["evidence"]), value["age_seconds"].Number(),
                             TextOf(value["remedy"])});
  }
  return preconditions;
}

Forecast ForecastIn(JsonView value) {
  Forecast forecast{TextOf(value["service"]),
                    TextOf(value["scope"]),
                    ByNamed(value["by"].String().value_or("")),
                    TextOf(value["gone"]),
                    AfterNamed(value["after"].String().value_or("")),
                    SentenceIn(value["why"]),
                    value["seconds"].Number(),
                    value["measured"].Number(),
                    value["lost_seconds"].Number(),
                    value["within_objectives"].Bool(),
                    TextOf(value["remedy"]),
                    TextOf(value["machine"]),
                    PreconditionsIn(value["preconditions"])};
  for (JsonView sentence : value["assumptions"].Items()) forecast.assumptions.push_back(TextOf(sentence));
  for (JsonView sentence : value["general_assumptions"].Items())
    forecast.general_assumptions.push_back(TextOf(sentence));
  for (JsonView successor : value["successors"].Items())
    forecast.successors.push_back({NameIn(successor["name"]), successor["took_over"].Number()});
  forecast.active_part = NameIn(value["active_part"]);
  forecast.switchover = TextOf(value["switchover"]);
  forecast.site = NameIn(value["site"]);
  forecast.role = NameIn(value["role"]);
  forecast.healthy = Tri(value["healthy"].Bool());
  return forecast;
}

// The outcome is unknown, because a peer's last report may be old, and has no preconditions.
Forecast PeerForecastIn(JsonView value, const std::set<std::string>& silent_peers) {
  Forecast forecast{NameIn(value["service"]), NameIn(value["scope"]), ByNamed(value["by"].String().value_or("")),
                    NameIn(value["gone"]),    After::kUnknown,        "Another exporter monitors it."};
  const std::string url = NameIn(value["url"]);
  forecast.remedy = silent_peers.contains(url) ? "First restore the exporter at " + url + "." : "Add --exporter " + url;
  forecast.site = NameIn(value["site"]);
  return forecast;
}

}  // namespace

absl::StatusOr<PeerReports> ReadReportJson(std::string_view text) {
  if (MaxValuesIn(text) > kMaxJsonValues) return TooMany(kMaxJsonValues, "JSON values");
  auto json = Json::Parse(text);
  if (!json.ok() || !json->view()["reports"].IsArray())
    return absl::DataLossError("no report: something else listens there, or an exporter that is too old");
  const JsonView all = json->view();
  if (all["reports"].Items().size() > kMaxReports) return TooMany(kMaxReports, "reports");
  if (EntriesIn(all) > kMaxEntries) return TooMany(kMaxEntries, "rows and forecasts");
  PeerReports peer{NameIn(all["program"]), NameIn(all["id"]), NameIn(all["host"])};
  for (JsonView value : all["reports"].Items()) {
    Report& report = peer.reports.emplace_back();
    report.name = TextOf(value["name"]);
    report.now = CardIn(value["now"]);
    report.next = SurvivalCardIn(value["next"]);
    for (JsonView forecast : value["plugs"].Items()) report.forecasts.push_back(ForecastIn(forecast));
    for (JsonView range : value["restore_ranges"].Items()) report.restore_ranges.push_back(RestoreRangeIn(range));
    for (JsonView name : value["failed_machines"].Items()) report.failed_machines.push_back(NameIn(name));
  }
  for (auto& [name, addresses] : all["machines"].Members()) {
    std::vector<std::string> texts;
    for (JsonView address : addresses.Items()) texts.push_back(NameIn(address));
    if (!texts.empty()) peer.machines[OneLine(Abbreviate(name, kMaxNameBytes))] = std::move(texts);
  }
  for (JsonView value : all["declared_machines"].Items()) {
    const std::string name = NameIn(value["name"]);
    DeclaredMachine machine{.name = NormalHost(name), .site = NameIn(value["site"]), .written_name = name};
    for (JsonView address : value["addresses"].Items()) machine.addresses.push_back(NameIn(address));
    peer.declared_machines.push_back(std::move(machine));
  }
  for (JsonView value : all["unmatched"].Items())
    peer.unmatched.push_back({NameIn(value["kind"]), NameIn(value["name"]), SentenceIn(value["text"])});
  for (JsonView url : all["silent_peers"].Items()) peer.silent_peers.push_back(NameIn(url));
  const std::set<std::string> silent(peer.silent_peers.begin(), peer.silent_peers.end());
  for (JsonView value : all["peer_forecasts"].Items()) peer.peer_forecasts.push_back(PeerForecastIn(value, silent));
  for (JsonView url : all["peers"].Items()) peer.peers.push_back(NameIn(url));
  return peer;
}

std::vector<Forecast> WhereaboutsOf(const PeerReports& peer) {
  std::vector<Forecast> all;
  for (const Report& report : peer.reports)
    for (const Forecast& forecast : report.forecasts) {
      // A backup folder is the only part that no forecast for a machine covers.
      const bool is_folder = TraitsOf(forecast).is_storage && forecast.machine.empty();
      if (forecast.by == "part" && !is_folder) continue;
      all.push_back({.service = forecast.service,
                     .scope = forecast.scope,
                     .by = forecast.by,
                     .gone = forecast.gone == "localhost" ? peer.host : forecast.gone,
                     .site = forecast.site});
    }
  return all;
}

Report UnmatchedReport(const std::vector<Unmatched>& unmatched) {
  constexpr std::size_t kMaxRows = 10;
  Report report;
  report.name = "configuration";
  report.now.grade = Grade::kWarn;
  report.now.title = "The configuration does not match the servers";
  report.now.runbook = "ConfigurationUnmatched";
  std::set<std::string> texts;  // Both machines of a conflict have the same one.
  for (const Unmatched& entry : unmatched)
    if (texts.insert(entry.text).second && texts.size() <= kMaxRows) report.now.rows.emplace_back("Fix", entry.text);
  if (texts.size() > kMaxRows) report.now.rows.emplace_back("Also", "--check-config=connect lists the rest.");
  return report;
}

After AfterNamed(std::string_view name) {
  for (After after : {After::kWorks, After::kTakesOver, After::kByHand, After::kDown})
    if (name == AfterName(after)) return after;
  return After::kUnknown;
}

std::string_view ByNamed(std::string_view name) {
  return name == "site" ? "site" : name == "machine" ? "machine" : "part";
}

std::string PartOnMachine(const std::string& part, const std::string& machine) {
  return PartInWords(part) + (part.find(machine) == part.npos ? " on " + machine : "");
}

std::string SiteOfForecast(const Forecast& forecast) {
  const std::string& site = forecast.by == "site" ? forecast.gone : forecast.site;
  return site == "local" ? "" : site;  // A configuration without sites has one of that name.
}

std::string ServiceLabel(const Forecast& forecast) {
  const ServiceKind& kind = TraitsOf(forecast);
  const bool is_whole = forecast.scope == "all" && !kind.is_storage && !kind.name_of_all.empty();
  return is_whole ? std::string(kind.name_of_all) : forecast.service + " " + forecast.scope;
}

std::string LastChangeIn(const ReportCard& card) {
  const auto row = std::ranges::find_if(card.rows, [](auto& one) { return one.first == kLastChangeHeading; });
  return row == card.rows.end() ? "" : row->second;
}
