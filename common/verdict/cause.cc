#include "common/verdict/cause.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "common/text/json_writer.h"
#include "common/verdict/present_causes.h"
#include "common/verdict/words.h"

namespace {

const Metric kCause("ha_cause_info", Type::kInfo,
                    "Why the service is down or degraded, and which member is affected: one series for each cause.",
                    "service", "scope", "who", "cause", "is");
const Metric kCauseLevel(
    "ha_cause_level_info", Type::kInfo,
    "The level of each cause (note, defect, danger or outage), and the alert that fires if it lasts.", "service",
    "scope", "who", "cause", "is", "cause_level", "cause_alert");

std::string_view FaultLevelName(FaultLevel level) {
  constexpr std::string_view kNames[] = {"note", "defect", "danger", "outage"};
  return kNames[static_cast<int>(level)];
}

std::vector<const Cause*>& DefinedCauses() {
  static auto* causes = new std::vector<const Cause*>();
  return *causes;
}

FaultLevel LevelOf(const Found& found) { return found.fault().level; }

bool IsPresentOutage(const Found& found) {
  return LevelOf(found) == FaultLevel::kOutage && !found.fault().alert.ends_with("OftenDown");
}

std::string InWords(const Found& found) {
  return (found.who.empty() ? Capitalised(found.WithDetail()) : found.who + ": " + found.WithDetail()) + ".";
}

std::string CardTitle(const std::string& what, Tri works, Grade grade) {
  if (grade == Grade::kGood) return what + " is up";
  if (grade == Grade::kWarn) return what + " is up, but degraded";
  if (grade == Grade::kUnknown) return "It is unknown whether " + what + " is up";
  return what + (works.IsNo() ? " is down" : " does not serve its clients");
}

}  // namespace

Cause::Cause(std::string_view label, std::string_view text, std::string_view advice, std::string_view runbook_name,
             FaultLevel fault_level)
    : Cause(label, text, advice, runbook_name, fault_level, fault_level == FaultLevel::kNote ? "" : runbook_name) {}

Cause::Cause(std::string_view label, std::string_view text, std::string_view advice, std::string_view runbook_name,
             FaultLevel fault_level, std::string_view alert_name)
    : name(label), is(text), do_now(advice), runbook(runbook_name), level(fault_level), alert(alert_name) {
  DefinedCauses().push_back(this);
}

std::string Found::WithDetail() const { return std::string(is()) + (detail.empty() ? "" : " (" + detail + ")"); }

FaultLevel WorstLevel(const std::vector<Found>& found) {
  return found.empty() ? FaultLevel::kNote : LevelOf(*std::ranges::max_element(found, {}, LevelOf));
}

Grade GradeOf(Tri works, FaultLevel worst) {
  if (works.IsNo() || worst == FaultLevel::kOutage) return Grade::kDown;
  if (works.IsUnknown()) return Grade::kUnknown;
  return worst == FaultLevel::kNote ? Grade::kGood : Grade::kWarn;
}

ReportCard CardOf(const std::string& what, Tri works, std::string lead, std::vector<Found> causes,
                  std::string_view runbook) {
  std::ranges::stable_sort(causes, std::greater(), LevelOf);
  const auto first_note = std::ranges::find(causes, FaultLevel::kNote, LevelOf);
  const std::vector<Found> faults(causes.begin(), first_note);
  const std::vector<Found> notes(first_note, causes.end());

  const Grade grade = GradeOf(works, WorstLevel(faults));
  ReportCard card{grade, CardTitle(what, works, grade), std::move(lead), {}, ""};
  if (grade == Grade::kDown && works.IsYes() && std::ranges::none_of(faults, IsPresentOutage))
    card.title = what + " is down again and again";
  for (const Found& fault : faults) card.AddFault("Why", {fault.who, InWords(fault)});
  if (faults.empty() && works.IsNo()) card.rows.emplace_back("Why", "The cause is unknown.");
  const auto advised = std::ranges::find_if(faults, [](const Found& fault) { return !fault.cause->do_now.empty(); });
  if (advised != faults.end()) card.rows.emplace_back(kAdviceHeading, advised->cause->do_now);
  for (const Found& note : notes) card.rows.emplace_back("Note", InWords(note));
  if (grade != Grade::kGood)
    card.runbook = faults.empty() || faults.front().cause->runbook.empty() ? runbook : faults.front().cause->runbook;
  return card;
}

void ShowCauses(std::string_view service, std::string_view scope, const std::vector<Found>& found, Samples& out) {
  NoteCauses(service, scope, found, out);
  for (const Found& each : found) {
    const Cause& fault = each.fault();
    out.Add(kCause, {service, scope, each.who, each.cause->name, each.is()}, 1);
    out.Add(kCauseLevel,
            {service, scope, each.who, each.cause->name, each.is(), FaultLevelName(fault.level), fault.alert}, 1);
  }
}

std::string ListCauses() {
  std::vector<const Cause*> causes = DefinedCauses();
  std::ranges::stable_sort(causes, {}, &Cause::name);
  JsonArray list;
  for (const Cause* cause : causes)
    list.push_back(JsonObject{{"name", cause->name},
                              {"is", cause->is},
                              {"do_now", cause->do_now},
                              {"runbook", cause->runbook},
                              {"level", FaultLevelName(cause->level)},
                              {"alert", cause->alert}});
  return JsonValue(list).text() + "\n";
}
