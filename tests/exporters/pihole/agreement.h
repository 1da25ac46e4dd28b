#pragma once
#include <algorithm>
#include <string>

#include "absl/strings/match.h"
#include "tests/exporters/pihole/replay.h"
#include "tests/support/forecast_card.h"

inline std::string TextOf(const ReportCard& card) {
  std::string text = card.title + ". " + card.lead;
  for (auto& [name, row] : card.rows) text += " " + name + ": " + row;
  return text;
}

// Returns how the status page and the exported causes contradict each other or the polls, or "".
inline std::string Disagreement(const Piholes& piholes, double at) {
  const PiholesSnapshot snapshot = piholes.Snapshot(NowAt(at));
  const Report report = StatusReport(snapshot);
  if (!CardAgreesWithForecasts(report)) return "the card contradicts the forecasts";
  const ReportCard& card = report.now;
  bool has_fault = false, has_outage = false;
  for (const std::string& line : Lines(piholes, at, "ha_cause_level_info{")) {
    has_fault = has_fault || !absl::StrContains(line, "cause_level=\"note\"");
    has_outage = has_outage || absl::StrContains(line, "cause_level=\"outage\"");
  }
  if (has_fault != (card.grade != Grade::kGood)) return has_fault ? "good beside a fault" : "not good without a cause";
  if (has_outage != (card.grade == Grade::kDown)) return has_outage ? "not red in an outage" : "red without an outage";
  if (has_outage != card.title.starts_with("DNS is down")) return "the title contradicts the grade";

  const auto is_often_down = [&](const Service& service) {
    return service.RecentDowntime(snapshot.now).frequency == Frequency::kOften;
  };
  const auto route_fails = [&](auto& route) { return route.fails_to_resolve() || is_often_down(route.service); };
  const bool clients_fail = is_often_down(snapshot.all) || std::ranges::any_of(snapshot.routes, route_fails) ||
                            std::ranges::all_of(snapshot.piholes, &PiholeSnapshot::fails_to_resolve);
  if (has_outage && !clients_fail) return "an outage while clients are served";

  const auto was_down = [&](auto& pihole) { return pihole.service.RecentDowntime(snapshot.now).ratio > 0; };
  if (std::ranges::any_of(snapshot.piholes, was_down) && absl::StrContains(TextOf(card), "not affected"))
    return "not affected beside outages";
  return "";
}
