#include "exporters/postgres-ha/verdict/availability/client_outages.h"

#include "exporters/postgres-ha/causes.h"

#include <algorithm>

namespace {

ServiceOptions ClientServiceOptions(const DataSetOptions& options) {
  const Duration interval = options.sites.front().look_interval;
  return {.service = "postgres_clients",
          .scope = options.name,
          .rto_objective_seconds = options.rto_objective_seconds,
          .look_interval_seconds = Seconds(interval),
          .patience_seconds = Seconds(HoldsFor(interval, LongestLookDeadline(options))),
          .fall = 1,
          .rise = 1,
          .has_holder = false,
          .essence = "service for the application",
          .outage_runbook = "PostgresClientsBlocked",
          .downtime_causes = {&cause::kClientsSometimesFail, &cause::kClientsOftenFail}};
}

// An outage is recognised late and ended late, so its share of the time is recorded apart from it. The result holds
// from `since`, and is still the last one at `end`.
void RecordShare(Service& service, Result result, Instant since, Instant end, const Now& now) {
  service.Attempted({Result::kVoid, since, end}, now, result);
}

}  // namespace

ClientOutages::ClientOutages(const DataSetOptions& options) : service_(ClientServiceOptions(options)) {}

void ClientOutages::Configure(const DataSetOptions& options) { service_.Configure(ClientServiceOptions(options)); }

void ClientOutages::Observe(const std::vector<Blockage>& blockages, bool is_awaited, Instant end, const Now& now) {
  if (!first_round_) first_round_ = end;
  service_.Looked(end);
  const auto blockage =
      std::ranges::find_if(blockages, [&](auto& each) { return each.IsOutage() && each.last_seen > accounted_until_; });
  if (blockage == blockages.end()) {
    if (IsRestored() && (is_awaited || end - *first_round_ < BlockedClients::kTimeToRecognise)) return;
    if (service_.open_outage() && last_blocked_) RecordShare(service_, Result::kOk, *last_blocked_, end, now);
    // A queue that is only a note may yet become an outage.
    Instant served_until = end;
    for (auto& each : blockages) served_until = std::min(served_until, each.began.end);
    RecordShare(service_, Result::kOk, served_until, end, now);
    const Attempt served{
        .result = Result::kOk, .begin = end, .end = end, .likely = last_blocked_.value_or(*first_round_)};
    if (service_.Attempted(served, now, Result::kVoid).closed) accounted_until_ = served.likely;
    return;
  }
  if (!service_.open_outage()) {
    // A blockage is recognised only after a while, so the outage is dated back.
    const Instant proven = std::max(blockage->began.end, accounted_until_);
    const Instant served = std::max(blockage->began.begin, accounted_until_);
    RecordShare(service_, Result::kFail, proven, end, now);
    service_.Attempted({.result = Result::kFail,
                        .begin = proven,
                        .end = proven,
                        .last_ok = served < *first_round_ ? Instant::min() : served},
                       now, Result::kVoid);
  }
  last_blocked_ = std::max(blockage->last_seen, last_blocked_.value_or(Instant()));
  service_.Attempted({Result::kFail, *last_blocked_, end}, now);
  std::string why = blockage->who + ": " + std::string(blockage->cause->is);
  if (auto* queue = std::get_if<StandingQueue>(&blockage->detail); queue != nullptr && queue->pid != 0)
    why += " (pid " + std::to_string(queue->pid) + " of " + queue->application + ")";
  service_.Explain(now.Unix(end), why, blockage->cause);
}

std::optional<Blockage> ClientOutages::RestoredBlockage(const Now& now) const {
  if (!IsRestored()) return std::nullopt;
  const double seconds = now.unix_seconds - service_.Summary(now).down_unix_seconds;
  return Blockage{.cause = &cause::kStillBlocked, .seconds = std::min(seconds, Seconds(BlockedClients::kWindow))};
}

void ClientOutages::ObserveOtherOutage(Instant end, const Now& now) {
  service_.LoseSight(now);
  accounted_until_ = end;
}
