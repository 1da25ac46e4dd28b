#include "common/verdict/service.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "common/metric_table.h"
#include "common/verdict/present_causes.h"

namespace {

constexpr Duration kSaveOpenEvery = std::chrono::minutes(1);

const Metric kUp("ha_service_up", Type::kGauge,
                 "Whether the service is up. Absent if unknown.",
                 "service", "scope");
const Metric kLookInterval("ha_look_interval_seconds", Type::kGauge,
                           "The poll interval while the service is up. Always present, so it lists what is monitored.",
                           "service", "scope");
const Metric kLastLook("ha_last_look_timestamp_seconds", Type::kGauge,
                       "When the service was last polled: the oldest of the polls that ha_service_up "
                       "depends on.", "service", "scope");
const Metric kOutages("ha_outages_total", Type::kCounter,
                      "Outages, without the short failures.", "service", "scope");
const Metric kShortFailures("ha_short_failures_total", Type::kCounter,
                            "Failures that ended before they counted as outages.", "service",
                            "scope");
const Metric kUnavailable("ha_unavailable_seconds_total", Type::kCounter,
                          "How long the service was down: the proven part while an outage lasts, the "
                          "best estimate once it is over.",
                          "service", "scope");
const Metric kOpenOutage("ha_open_outage_start_timestamp_seconds", Type::kGauge,
                         "When the current outage began, or when the exporter first saw it. Absent: "
                         "there is none.",
                         "service", "scope");
const Metric kOpenSeconds("ha_open_outage_seconds", Type::kGauge,
                          "How long the current outage has lasted, regardless of the wall clock. Absent: there is "
                          "none.",
                          "service", "scope");
const Metric kLastOutageCause("ha_last_outage_cause_info", Type::kInfo,
                              "The longest-lasting cause of the last finished outage. Absent: unknown.",
                              "service", "scope", "is");
const Metric kActive("ha_active", Type::kGauge,
                     "Whether this server has the active role (leader, master).",
                     "service", "scope", "holder");
const Metric kFailovers("ha_failovers_total", Type::kCounter,
                        "Changes of the active server: failover (the old one failed), switchover (the "
                        "old one stepped down first), unseen (the change was not observed).",
                        "service", "scope", "kind");
const Metric kLastFailover("ha_last_failover_timestamp_seconds", Type::kGauge,
                           "When the active server last changed.", "service", "scope");
const Metric kLastFailoverInfo("ha_last_failover_info", Type::kInfo,
                               "The last change of the active server.",
                               "service", "scope", "from", "to",
                               "kind");
const Metric kSplitBrain("ha_split_brain", Type::kGauge,
                         "Whether two servers have the active role at once, proven by polls of one, "
                         "the other, and the first again.",
                         "service", "scope");
const Metric kSplitBrainSeconds("ha_split_brain_seconds_total", Type::kCounter,
                                "How long two servers had the active role at once.",
                                "service", "scope");
const Metric kRto("ha_rto_objective_seconds", Type::kGauge,
                  "Recovery time objective: how long an outage may take.", "service", "scope");
const Metric kRpo("ha_rpo_objective_seconds", Type::kGauge,
                  "Recovery point objective: how much work may be lost.", "service", "scope");

const MetricTable<OutageFact, 2> kLastOutageTable({"service", "scope"}, {
    {"ha_last_outage_start_timestamp_seconds", Type::kGauge,
     "When the last finished outage began.",
     &OutageFact::start_unix_seconds},
    {"ha_last_outage_end_timestamp_seconds", Type::kGauge,
     "When the last finished outage ended.",
     [](const OutageFact& f) { return f.end_unknown ? std::nullopt : std::optional(f.end_unix_seconds); }},
    {"ha_last_outage_seconds", Type::kGauge,
     "How long the last finished outage took, best estimate: the measured recovery time.",
     &OutageFact::mid_seconds},
    {"ha_last_outage_low_seconds", Type::kGauge,
     "Lower bound of ha_last_outage_seconds.",
     &OutageFact::low_seconds},
    {"ha_last_outage_high_seconds", Type::kGauge,
     "Upper bound of ha_last_outage_seconds. Absent: unknown.",
     &OutageFact::high_seconds},
});
const MetricTable<Loss, 2> kLastLossTable({"service", "scope"}, {
    {"ha_last_failover_lost_seconds", Type::kGauge,
     "Writes lost in the last change of the active server, in seconds of work, best estimate: the measured "
     "recovery point.",
     &Loss::seconds},
    {"ha_last_failover_lost_low_seconds", Type::kGauge,
     "Lower bound of ha_last_failover_lost_seconds.",
     &Loss::low_seconds},
    {"ha_last_failover_lost_high_seconds", Type::kGauge,
     "Upper bound of ha_last_failover_lost_seconds. Absent: unknown.",
     &Loss::high_seconds},
    {"ha_last_failover_lost_bytes", Type::kGauge,
     "Replication log lost in the last change of the active server, best estimate.",
     &Loss::bytes},
    {"ha_last_failover_lost_low_bytes", Type::kGauge,
     "Lower bound of ha_last_failover_lost_bytes.",
     &Loss::low_bytes},
    {"ha_last_failover_lost_high_bytes", Type::kGauge,
     "Upper bound of ha_last_failover_lost_bytes. Absent: unknown.",
     &Loss::high_bytes},
});

void ShowFailover(const FailoverFact& f, const ServiceOptions& o, Samples& out) {
  out.Add(kLastFailover, {o.service, o.scope}, f.unix_seconds);
  out.Add(kLastFailoverInfo, {o.service, o.scope, f.from, f.to, f.kind}, 1);
  kLastLossTable.Add(out, {o.service, o.scope}, f.loss);
}

}  // namespace

Service::Service(ServiceOptions options)
    : options_(std::move(options)),
      watch_(options_.fall, options_.rise, options_.sure),
      failovers_total_{{"failover", 0}, {"switchover", 0}, {"unseen", 0}} {
  downtime_.Configure(FromSeconds(options_.look_interval_seconds), FromSeconds(options_.patience_seconds));
}

void Service::Configure(ServiceOptions options) {
  options_ = std::move(options);
  watch_.Debounce(options_.fall, options_.rise, options_.sure);
  downtime_.Configure(FromSeconds(options_.look_interval_seconds), FromSeconds(options_.patience_seconds));
}

OutageWatch::Event Service::Attempted(const Attempt& attempt, const Now& now, std::optional<Result> for_clients) {
  downtime_.Add({for_clients.value_or(attempt.result), attempt.begin, attempt.end});
  if (attempt.result == Result::kOk || attempt.result == Result::kFail) {
    NoteGapBefore(attempt);
    attempted_ = std::max(attempted_, attempt.end);
    if (watched_since_ == 0) watched_since_ = now.Unix(attempt.begin);
  }
  auto event = watch_.Step(attempt);
  if (event.opened) {
    ++outages_total_;
    causes_ = {};
  }
  if (watch_.open()) {
    // The wall clock may have been set since, and alerts compare with this how long it lasts.
    const double start = now.Unix(watch_.open()->Start());
    if (event.opened || std::abs(start - open_start_unix_seconds_) >= 1) open_start_unix_seconds_ = start;
    open_counted_seconds_ = std::max(open_counted_seconds_, Counted(*watch_.open()).LowSeconds());
  }
  // A long outage is written down again and again, so that a later process knows it was still open.
  if (auto& open = watch_.open();
      open && (!open_saved_ || open->last_fail - *open_saved_ > kSaveOpenEvery)) {
    open_saved_ = open->last_fail;
    ++saved_revision_;
  }
  if (event.short_failure) ++short_failures_total_;
  if (event.closed) Close(*event.closed, now);
  return event;
}

void Service::LoseSight(const Now& now) {
  if (watch_.open()) Close(*watch_.LoseSight(), now);
}

void Service::Explain(double unix_seconds, const std::string& cause, const Cause* of_catalogue) {
  constexpr double kStartToleranceSeconds = 2;  // The start of an outage is an estimate.
  CauseLabel label;
  if (of_catalogue != nullptr) label = {std::string(of_catalogue->name), std::string(of_catalogue->runbook)};
  if (watch_.open()) {
    const double at_seconds = unix_seconds - open_start_unix_seconds_;
    if (at_seconds >= -kStartToleranceSeconds && causes_.Name(at_seconds, cause, label)) ++saved_revision_;
    return;
  }
  if (outages_.empty()) return;
  OutageFact& last = outages_.back();
  if (unix_seconds < last.start_unix_seconds - kStartToleranceSeconds || unix_seconds > last.end_unix_seconds) return;
  const bool is_explained_by_predecessor = causes_.current().empty() && !last.cause.empty();
  if (is_explained_by_predecessor) return;
  causes_.Name(unix_seconds - last.start_unix_seconds, cause, label);
  const std::string longest = causes_.Longest(last.end_unix_seconds - last.start_unix_seconds);
  last.cause_label = causes_.LabelOf(longest);
  if (std::exchange(last.cause, longest) != longest) ++saved_revision_;
}

void Service::Close(const Outage& outage, const Now& now) {
  OutageFact fact{now.Unix(outage.Start()), now.Unix(outage.End()), outage.LowSeconds(),
                  outage.MidSeconds(), outage.HighSeconds(), !outage.first_ok,
                  causes_.Longest(Seconds(outage.End() - outage.Start()))};
  fact.cause_label = causes_.LabelOf(fact.cause);
  Outage counted = Counted(outage);
  unavailable_seconds_ += std::max({std::exchange(open_counted_seconds_, 0), counted.LowSeconds(),
                                    counted.MidSeconds().value_or(0)});
  open_saved_.reset();
  Keep(std::move(fact));
  ++saved_revision_;
}

Outage Service::Counted(Outage outage) const {
  outage.first_fail = std::max(outage.first_fail, counted_from_);
  if (outage.last_ok) outage.last_ok = std::max(*outage.last_ok, counted_from_);
  return outage;
}

void Service::Hold(const std::string& holder) {
  holder_ = holder;
  if (holder.empty() || holder == last_holder_) return;
  last_holder_ = holder;
  ++saved_revision_;
}

void Service::Failover(FailoverFact fact) {
  ++failovers_total_[fact.kind];
  Hold(fact.to);
  FindOutageOf(fact);
  failovers_.push_back(std::move(fact));
  if (failovers_.size() > kKeptFacts) failovers_.pop_front();
  ++saved_revision_;
}

void Service::Amend(FailoverFact fact) {
  if (failovers_.empty()) return;
  fact.kind = failovers_.back().kind;
  FindOutageOf(fact);
  failovers_.back() = std::move(fact);
  ++saved_revision_;
}

bool Service::Known(const Now& now) const {
  return attempted_ != Instant() && Seconds(now.at - attempted_) <= options_.patience_seconds;
}

std::optional<Found> Service::RepeatedOutages(const Now& now) const {
  return FaultOf(RecentDowntime(now), options_.downtime_causes);
}

void Service::ShowOutages(const Now& now, Samples& out) const {
  const std::string &service = options_.service, &scope = options_.scope;
  if (watch_.open()) {
    out.Add(kOpenOutage, {service, scope}, open_start_unix_seconds_);
    // An outage stays open for a while after the service works again, in case it fails once more. That time must not
    // carry it over the threshold of an alert.
    const Instant failing_until = watch_.open()->first_ok.value_or(now.at);
    out.Add(kOpenSeconds, {service, scope}, Seconds(failing_until - watch_.open()->Start()));
  }
  if (!outages_.empty()) kLastOutageTable.Add(out, {service, scope}, outages_.back());
  if (!outages_.empty() && !outages_.back().cause.empty())
    out.Add(kLastOutageCause, {service, scope, outages_.back().cause}, 1);
}

void Service::Show(const Now& now, const std::vector<std::string>& holders, Samples& out) const {
  const std::string &service = options_.service, &scope = options_.scope;
  out.Add(kLookInterval, {service, scope}, options_.look_interval_seconds);
  out.Add(kRto, {service, scope}, options_.rto_objective_seconds);
  bool known = Known(now) && watch_.state() != OutageWatch::State::kUnknown;
  const bool is_up = known && watch_.state() == OutageWatch::State::kUp;
  if (known) out.Add(kUp, {service, scope}, is_up);
  // Most faults are judged only while the service is up. An unknown state also hides the causes of an outage.
  if (!is_up) NoteUnobserved({.service = service, .scope = scope}, out);
  if (!known) NoteUnobserved({.service = service, .scope = scope}, out);
  if (looked_ != Instant()) out.Add(kLastLook, {service, scope}, now.Unix(looked_));
  out.Add(kOutages, {service, scope}, outages_total_);
  out.Add(kShortFailures, {service, scope}, short_failures_total_);
  out.Add(kUnavailable, {service, scope}, unavailable_seconds_ + open_counted_seconds_);
  ShowDowntime(service, scope, RecentDowntime(now), options_.downtime_causes, out);
  ShowOutages(now, out);
  if (!options_.has_holder) return;

  if (options_.rpo_objective_seconds >= 0)
    out.Add(kRpo, {service, scope}, options_.rpo_objective_seconds);
  if (known)
    for (auto& holder : holders) out.Add(kActive, {service, scope, holder}, holder == holder_);
  for (auto& [kind, n] : failovers_total_) out.Add(kFailovers, {service, scope, kind}, n);
  if (!failovers_.empty()) ShowFailover(failovers_.back(), options_, out);
  ShowChanges(out);
  if (known) out.Add(kSplitBrain, {service, scope}, split_brain_);
  out.Add(kSplitBrainSeconds, {service, scope}, split_brain_seconds_);
}
