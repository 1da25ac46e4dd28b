#include "common/forecast/checklist.h"

#include <algorithm>

#include "common/verdict/words.h"

namespace {

// Compares an expected figure with its objective. `what` begins the sentence: "The expected downtime".
Precondition ObjectiveEntry(std::string name, const std::string& what, std::optional<double> seconds,
                            std::optional<double> objective_seconds, std::string remedy) {
  if (!seconds) return {std::move(name), Tri(), what + " is unknown.", std::nullopt, std::move(remedy)};
  const std::string objective = objective_seconds ? "; the objective is " + InWords(*objective_seconds) : "";
  const bool met = !objective_seconds || *seconds <= *objective_seconds;
  return {std::move(name), met, what + " is up to " + InWords(*seconds) + objective + "."};
}

void CompareWithObjectives(const ForecastBasis& basis, Forecast& forecast) {
  Tri within = true;
  const auto add = [&](Precondition entry) {
    within = Both(within, entry.met);
    if (forecast.remedy.empty()) forecast.remedy = entry.remedy;
    forecast.preconditions.push_back(std::move(entry));
  };
  if (forecast.seconds != 0)
    add(ObjectiveEntry("rto", "The expected downtime", forecast.seconds, basis.rto_seconds,
                       "Measure a failover with sentinelctl drill."));
  if (forecast.lost_seconds != 0)
    add(ObjectiveEntry("rpo", "The expected loss of writes", forecast.lost_seconds, basis.rpo_seconds,
                       "The exporter needs the replication lag: see its connections on the status page."));
  if (!within.IsUnknown()) forecast.within_objectives = within.IsYes();
}

}  // namespace

std::optional<double> Checklist::AgeOf(std::optional<Instant> observed) const {
  // Seen::end() is Instant::min() before the first poll, and the difference would overflow.
  if (!observed || *observed == Instant::min()) return std::nullopt;
  return std::max(0.0, Seconds(now_ - *observed));
}

void Checklist::Met(std::string_view name, std::string evidence, std::optional<Instant> observed) {
  entries_.push_back({std::string(name), true, std::move(evidence), AgeOf(observed)});
}

void Checklist::Failed(std::string_view name, std::string evidence, std::optional<Instant> observed, After after) {
  if (after != After::kByHand) after = After::kDown;
  if (!failure_ || after > *failure_) {
    failure_ = after;
    failure_evidence_ = evidence;
  }
  entries_.push_back({std::string(name), false, std::move(evidence), AgeOf(observed)});
}

void Checklist::Unknown(std::string_view name, std::string evidence, std::string remedy) {
  entries_.push_back({std::string(name), Tri(), std::move(evidence), std::nullopt, std::move(remedy)});
}

void Checklist::Assume(std::string sentence) {
  if (std::ranges::count(assumptions_, sentence) == 0) assumptions_.push_back(std::move(sentence));
}

void Checklist::AssumeInGeneral(std::string sentence) {
  if (std::ranges::count(general_assumptions_, sentence) == 0) general_assumptions_.push_back(sentence);
  Assume(std::move(sentence));
}

void Checklist::ExpectSuccessor(std::string name) {
  if (std::ranges::count(successors_, name) == 0) successors_.push_back(std::move(name));
}

void Checklist::ExpectNoFailover(std::string summary, double stall_seconds) {
  expected_ = After::kWorks;
  summary_ = std::move(summary);
  timeouts_seconds_ = stall_seconds;
}

void Checklist::ExpectFailover(std::string summary, std::optional<double> timeouts_seconds) {
  expected_ = After::kTakesOver;
  summary_ = std::move(summary);
  timeouts_seconds_ = timeouts_seconds;
}

void Checklist::IncludeLoss(const Forecast& inner) {
  if (inner.after != After::kTakesOver && inner.after != After::kByHand) return;
  lost_seconds_ = lost_seconds_ && inner.lost_seconds ? std::max(lost_seconds_, inner.lost_seconds) : std::nullopt;
}

// An omission in an exporter must not turn into a permission.
void Checklist::AddMissingEntries() {
  if (!std::all_of(entries_.begin(), entries_.end(), [](auto& entry) { return entry.met.IsYes(); })) return;
  const std::string remedy = "Test this failure with sentinelctl drill.";
  const bool covers_reboot =
      std::any_of(entries_.begin(), entries_.end(), [](auto& entry) { return entry.name == kQuickReboot; });
  if (entries_.empty() || !expected_)
    Unknown("model", "The exporter has no model of this failure.", remedy);
  else if (expected_ == After::kTakesOver && !covers_reboot)
    Unknown(kQuickReboot, "The effect of a reboot that ends before the failover is unknown.", remedy);
}

void Checklist::EstimateRecovery(const ForecastBasis& basis, Forecast& forecast) const {
  forecast.seconds = timeouts_seconds_;
  const auto& measured = basis.last_failover;
  if (forecast.after == After::kTakesOver && measured && measured->outage_seconds >= timeouts_seconds_) {
    forecast.seconds = measured->outage_seconds;
    forecast.measured_unix_seconds = measured->unix_seconds;
  }
}

Forecast Checklist::Conclude(Forecast forecast, const ForecastBasis& basis) && {
  AddMissingEntries();
  const auto unknown =
      std::find_if(entries_.begin(), entries_.end(), [](auto& entry) { return entry.met.IsUnknown(); });
  if (failure_) {
    forecast.after = *failure_;
    forecast.why = std::move(failure_evidence_);
  } else if (unknown != entries_.end()) {
    forecast.after = After::kUnknown;
    forecast.why = unknown->evidence;
    forecast.remedy = unknown->remedy;
  } else {
    forecast.after = expected_.value();
    forecast.why = std::move(summary_);
  }
  forecast.preconditions = std::move(entries_);
  if (forecast.after == After::kTakesOver)
    AssumeInGeneral(
        "The files on the servers and the links between them allow the failover: the exporter cannot see them.");
  forecast.assumptions = std::move(assumptions_);
  forecast.general_assumptions = std::move(general_assumptions_);
  for (const std::string& name : successors_) {
    const auto last = basis.took_over_unix_seconds.find(name);
    auto& successor = forecast.successors.emplace_back();
    successor.name = name;
    if (last != basis.took_over_unix_seconds.end()) successor.took_over_unix_seconds = last->second;
  }

  if (forecast.after == After::kWorks)
    forecast.lost_seconds = 0;
  else if (forecast.after <= After::kByHand)
    forecast.lost_seconds = basis.rpo_seconds ? lost_seconds_ : 0;  // A service without an RPO stores no writes.
  if (forecast.after <= After::kTakesOver) {
    EstimateRecovery(basis, forecast);
    CompareWithObjectives(basis, forecast);
  }
  return forecast;
}
