#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/deadline.h"
#include "common/verdict/report.h"

// The precondition that the service also survives if the failed machine returns within seconds. A forecast of an
// automatic failover is unknown without it, because a reboot can preempt the failover.
inline constexpr std::string_view kQuickReboot = "quick_reboot";

// The observation time of evidence that comes from the configuration, and therefore has no age.
inline constexpr std::nullopt_t kFromConfiguration = std::nullopt;

// The objectives and the history of a service. An absent objective does not apply.
struct ForecastBasis {
  struct MeasuredFailover {
    double outage_seconds;
    double unix_seconds;
  };
  std::optional<double> rto_seconds = {};
  std::optional<double> rpo_seconds = {};
  std::optional<MeasuredFailover> last_failover = {};
  std::map<std::string, double> took_over_unix_seconds = {};  // The last time, by the name of the server.
};

// Collects the preconditions for surviving one failure, and derives the forecast from them. A forecast is favourable
// only if the list has entries, all of them are met, and an Expect...() call has said what happens then.
//
//   list.Met("store_quorum", "2 of 3 etcd members remain.", etcd_polled);
//   list.Unknown("write_route", "The machine of 10.0.0.9:5432 is unknown.", "Set routes.rw.machine.");
//   list.ExpectFailover("pg2 is promoted automatically.", ttl + loop_wait);
//
// Names are stable snake_case identifiers. Evidence and remedies are complete sentences.
class Checklist {
 public:
  explicit Checklist(Instant now) : now_(now) {}

  // `observed` is the time of the oldest poll that the evidence rests on.
  void Met(std::string_view name, std::string evidence, std::optional<Instant> observed);
  // `after` is kDown, or kByHand if an operator could restore the service with what remains.
  void Failed(std::string_view name, std::string evidence, std::optional<Instant> observed, After after = After::kDown);
  // `remedy` names the configuration key, right or drill that would settle the question.
  void Unknown(std::string_view name, std::string evidence, std::string remedy);

  // Something that the outcome depends on and that the exporter cannot check, or was not configured to check. It does
  // not change the outcome, and every answer prints it: "Clients find the new leader: no route is configured."
  void Assume(std::string sentence);
  // The same for a sentence that says nothing about this set-up in particular. A short answer only counts it.
  void AssumeInGeneral(std::string sentence);

  // No role changes. Clients may still have to wait for `stall_seconds`, for example for a new synchronous standby.
  void ExpectNoFailover(std::string summary, double stall_seconds = 0);
  // `timeouts_seconds` is the downtime that the current timeouts imply. The forecast is never below it, and never below
  // the last measured failover.
  void ExpectFailover(std::string summary, std::optional<double> timeouts_seconds);
  // Names a server that could take over, as Service::Failover() would name it. The forecast says when it last did.
  void ExpectSuccessor(std::string name);
  // The most writes that an automatic or manual failover would lose: 0 only if commits wait for the successor. Without
  // this call the loss is unknown.
  void ExpectLoss(std::optional<double> seconds) { lost_seconds_ = seconds; }
  // Raises that bound to the one of a smaller failure with which this one may begin.
  void IncludeLoss(const Forecast& inner);

  // Completes a forecast that names the service and the failure. The worst entry decides, in the order down, manual
  // action, unknown; among equals the first one does. The entries `rto` and `rpo` are added here. They decide only
  // `within_objectives`, because a service that recovers late still recovers.
  Forecast Conclude(Forecast forecast, const ForecastBasis& basis = {}) &&;

 private:
  std::optional<double> AgeOf(std::optional<Instant> observed) const;
  void AddMissingEntries();
  void EstimateRecovery(const ForecastBasis& basis, Forecast& forecast) const;

  Instant now_;
  std::vector<Precondition> entries_;
  std::optional<After> failure_;  // The impact of the worst failed entry.
  std::string failure_evidence_;
  std::optional<After> expected_;  // The impact if all entries are met.
  std::string summary_;
  std::optional<double> timeouts_seconds_;
  std::optional<double> lost_seconds_;
  std::vector<std::string> assumptions_;
  std::vector<std::string> general_assumptions_;
  std::vector<std::string> successors_;
};
