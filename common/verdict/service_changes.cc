// The newest changes of the holder, each with the outage in which it lies and what it cost.
#include <algorithm>
#include <string>
#include <utility>

#include "common/metric_table.h"
#include "common/verdict/service.h"
#include "common/verdict/words.h"

namespace {

constexpr std::size_t kShownChanges = 10;

const Metric kHolder("ha_holder_info", Type::kInfo,
                     "The site of each server that could have the active role. Absent: not known.", "service", "scope",
                     "holder", "target_site");
const Metric kLastOutage("ha_last_failover_outage_seconds", Type::kGauge,
                         "Duration of the outage during which the active server last changed; a lower bound if "
                         "only a part was observed. Absent if there was none or it has not ended.",
                         "service", "scope");
const Metric kChange("ha_change_timestamp_seconds", Type::kGauge,
                     "When the active server changed: the ten newest changes. seq 0 is the last one.", "service",
                     "scope", "seq", "from", "to", "kind");
const MetricTable<FailoverFact, 3> kChangeFigures(
    {"service", "scope", "seq"},
    {{"ha_change_outage_seconds", Type::kGauge,
      "Duration of the outage during which this change happened, as in ha_last_failover_outage_seconds.",
      &FailoverFact::outage_seconds},
     {"ha_change_lost_seconds", Type::kGauge, "Writes lost in this change, as in ha_last_failover_lost_seconds.",
      [](const FailoverFact& change) { return change.loss.seconds; }},
     {"ha_change_lost_low_seconds", Type::kGauge, "Lower bound of ha_change_lost_seconds.",
      [](const FailoverFact& change) { return change.loss.low_seconds; }}});

// The edges of an outage are as unsure as its bounds are apart.
bool LiesIn(const FailoverFact& change, const OutageFact& outage) {
  const double unsure = outage.high_seconds.value_or(outage.low_seconds) - outage.low_seconds;
  return change.unix_seconds >= outage.start_unix_seconds - unsure &&
         change.unix_seconds <= outage.end_unix_seconds + unsure;
}

}  // namespace

void Service::Keep(OutageFact outage) {
  outage.has_gap = HasGap(outage);
  outages_.push_back(std::move(outage));
  if (outages_.size() > kKeptFacts) {
    Forget(outages_.front());
    outages_.pop_front();
  }
  for (auto& change : failovers_) FindOutageOf(change);
}

void Service::FindOutageOf(FailoverFact& change) const {
  for (auto& outage : outages_)
    if (LiesIn(change, outage)) change.outage_seconds = outage.mid_seconds.value_or(outage.low_seconds);
}

bool Service::IsOutageLowerBound(const FailoverFact& change) const {
  return std::ranges::any_of(outages_, [&](const OutageFact& outage) {
    return !outage.mid_seconds && outage.low_seconds == change.outage_seconds;
  });
}

// "; the outage lasted 3.10 s", or "" if the change lies in no finished outage.
std::string Service::OutageClause(const FailoverFact& change) const {
  if (!change.outage_seconds) return "";
  std::string length = InWords(*change.outage_seconds);
  for (const OutageFact& outage : outages_)
    if (LiesIn(change, outage)) length = (outage.is_lower_bound() ? "at least " : "") + InWords(outage.shown_seconds());
  return "; the outage lasted " + length;
}

void Service::ShowChanges(Samples& out) const {
  const std::string &service = options_.service, &scope = options_.scope;
  for (std::size_t i = 0; i < failovers_.size() && i < kShownChanges; ++i) {
    const FailoverFact& change = failovers_[failovers_.size() - 1 - i];
    const std::string seq = std::to_string(i);
    out.Add(kChange, {service, scope, seq, change.from, change.to, change.kind}, change.unix_seconds);
    kChangeFigures.Add(out, {service, scope, seq}, change);
    if (i == 0 && change.outage_seconds) out.Add(kLastOutage, {service, scope}, *change.outage_seconds);
  }
}

void ShowSiteOfHolder(const ServiceOptions& options, std::string_view holder, std::string_view site, Samples& out) {
  if (!site.empty()) out.Add(kHolder, {options.service, options.scope, holder, site}, 1);
}
