#include "exporters/site-probe/verdict/services.h"

#include "exporters/site-probe/causes.h"
#include "exporters/site-probe/verdict/own_host.h"

namespace {

ServiceOptions MakeServiceOptions(const SitesOptions& all, std::string service, std::string scope, std::string essence,
                                  std::string runbook) {
  return {.service = std::move(service),
          .scope = std::move(scope),
          .rto_objective_seconds = all.objectives.rto_seconds,
          .rpo_objective_seconds = -1,
          .look_interval_seconds = Seconds(all.path.interval),
          .patience_seconds = Seconds(HoldsFor(all.path.interval, all.longest_path() + kMaxAnchorWait)),
          .has_holder = false,
          .essence = std::move(essence),
          .outage_runbook = std::move(runbook)};
}

}  // namespace

ServiceOptions SiteServiceOptions(const SitesOptions& options, const std::string& site) {
  return MakeServiceOptions(options, "site", site, "public service", "SiteDown");
}

ServiceOptions PathServiceOptions(const SitesOptions& options, const std::string& resolver) {
  return MakeServiceOptions(options, "site_path", resolver, "public service for its clients", "SiteClientsNotServed");
}

ServiceOptions AllClientsServiceOptions(const SitesOptions& options) {
  ServiceOptions all = MakeServiceOptions(options, "site", "all", "public service for all clients", "SiteUnreachable");
  all.downtime_causes = {&kFailsOften, &kOftenDown};
  all.has_holder = true;
  return all;
}

ServiceOptions CheckServiceOptions(const std::string& scope, bool pages, Duration patience) {
  return {.service = kCheckService,
          .scope = scope,
          .rto_objective_seconds = -1,
          .rpo_objective_seconds = -1,
          .patience_seconds = Seconds(patience),
          // With a long interval, two failures are all that an alert waits for, and one success ends it.
          .fall = 2,
          .rise = 1,
          .has_holder = false,
          .essence = "success",
          .outage_runbook = pages ? "SiteCheckDown" : "SiteDependencyDown"};
}

OutageWatch::Event RecordRequest(Service& service, const Attempt& attempt, const CheckResult& result, Duration timeout,
                                 const Now& now) {
  timeout += result.allowance;
  // A late response proves that the server was still failing one timeout earlier. Once another request has succeeded,
  // it is only slow, or has lost a packet.
  const bool is_first_success = result.passed() && service.open_outage() && !service.open_outage()->first_ok;
  const bool ends_outage_late = is_first_success && result.took() > timeout;
  if (ends_outage_late) service.Attempted({Result::kFail, attempt.end - timeout, attempt.end}, now);

  // A request that hangs counts as two failures. The third must be another request, because only one of several servers
  // behind a load balancer may hang.
  const bool failed = attempt.result == Result::kFail;
  const bool hung = failed && result.outcome() == PollOutcome::kSilent && attempt.begin + 2 * timeout <= attempt.end;
  const bool opened = hung && service.Attempted({Result::kFail, attempt.begin, attempt.begin + timeout}, now).opened;
  OutageWatch::Event event = service.Attempted(attempt, now);
  event.opened = event.opened || opened;

  // A timeout is noticed at the end of the attempt, but the server was probably down when the attempt began.
  if (failed) service.Attempted({Result::kUnlikely, attempt.begin, attempt.end}, now);
  return event;
}
