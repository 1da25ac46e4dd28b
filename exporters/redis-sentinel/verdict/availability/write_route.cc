#include "exporters/redis-sentinel/verdict/availability/clients.h"

#include <algorithm>

#include "common/system/errors.h"
#include "exporters/redis-sentinel/answer_error.h"
#include "exporters/redis-sentinel/causes.h"

namespace {

ServiceOptions RouteServiceOptions(const ServiceOptions& master, const DeploymentOptions& options) {
  ServiceOptions route = master;
  route.service = "redis_rw";
  route.essence = "working address for clients";
  route.outage_runbook = "RedisWriteRouteDown";
  route.downtime_causes = {&kRouteFailsOften, &kRouteOftenDown};
  route.has_holder = false;
  route.look_interval_seconds = Seconds(options.look_interval);
  route.patience_seconds = Seconds(HoldsFor(options.look_interval, kPollTimeoutsPerNewClient * options.look_deadline));
  return route;
}

struct RouteResult {
  Result result;
  const Cause* cause = nullptr;
};

RouteResult ResultOfError(const absl::Status& error, bool master_is_known) {
  if (const Cause* cause = CauseForAllClients(error)) return {Result::kFail, cause};
  switch (OutcomeOf(error)) {
    case PollOutcome::kClosed:
      return {Result::kFail, &kRouteRefused};
    case PollOutcome::kSilent:
      return {master_is_known && !IsWithoutRoute(error) ? Result::kFail : Result::kVoid, &kRouteSilent};
    case PollOutcome::kRefusingWork:
      return {Result::kFail, &kRouteRejects};
    default:
      return {Result::kVoid, &kNewClientUnchecked};
  }
}

// Another run ID proves another server only while the master itself responds, because it may just have restarted.
RouteResult ResultOfServer(const Info& info, const Membership& members) {
  if (!info.role) return {Result::kVoid, &kNewClientUnchecked};  // A proxy reports on itself.
  if (info.role == Role::kReplica) return {Result::kFail, &kRouteToReplica};
  const WatchedNode& master = members.nodes.Of(members.master());
  const bool is_other =
      master.result == Result::kOk && !info.run_id.empty() && !master.run_id.empty() && info.run_id != master.run_id;
  return is_other ? RouteResult{Result::kFail, &kRouteToOtherMaster} : RouteResult{Result::kOk};
}

RouteResult ResultOfRoute(const RouteLook& look, const Membership& members, bool master_is_known) {
  const RouteResult server =
      look.info.ok() ? ResultOfServer(*look.info, members) : ResultOfError(look.info.status(), master_is_known);
  if (server.result == Result::kFail || !look.application) return server;
  if (look.application->ok()) return {Result::kOk};
  const Cause* cause = CauseForApplication(*look.application);
  return cause != nullptr ? RouteResult{Result::kFail, cause} : ResultOfError(*look.application, master_is_known);
}

}  // namespace

WriteRoute::WriteRoute(const ServiceOptions& master, const DeploymentOptions& options, const RedisAddress& address)
    : service_(RouteServiceOptions(master, options)) {
  Configure(master, options, address);
}

void WriteRoute::Configure(const ServiceOptions& master, const DeploymentOptions& options,
                           const RedisAddress& address) {
  if (const std::string text = ToText(address); std::exchange(address_, text) != text) {
    port_ = address.port;
    hosts_.clear();
    has_moved_ = false;
    masters_reached_.clear();
  }
  service_.Configure(RouteServiceOptions(master, options));
  failures_.Configure(options.look_interval);
}

void WriteRoute::Observe(const Look& poll, const RouteLook& look, const Membership& members, bool master_is_known,
                         const Now& now) {
  const bool is_unresolved = IsFailedLookup(look.info.status()) && !service_.open_outage();
  const auto [result, cause] =
      is_unresolved ? RouteResult{Result::kVoid, &kResolverFails} : ResultOfRoute(look, members, master_is_known);
  if (cause != nullptr) {
    cause_ = cause;
    error_ = std::string(look.application.value_or(look.info.status()).message());
  }
  if (!look.hosts.empty()) {
    has_moved_ = has_moved_ || (!hosts_.empty() && std::ranges::find_first_of(hosts_, look.hosts) == hosts_.end());
    hosts_ = look.hosts;
  }
  std::erase_if(masters_reached_, [&](auto& node) { return !members.nodes.all().contains(node); });
  const std::string& run_id = members.nodes.Of(members.master()).run_id;
  if (look.info.ok() && !run_id.empty() && look.info->run_id == run_id) masters_reached_.insert(members.master());
  // The failovers of a rolling restart do not add up.
  if (std::exchange(master_, members.master()) != members.master()) {
    failures_ = {};
    failures_.Configure(FromSeconds(service_.options().look_interval_seconds));
  }
  service_.Looked(poll.end);
  service_.Attempted(failures_.Merge({result, poll.begin, poll.end}), now);
}

std::vector<std::string> WriteRoute::FixedAddresses() const {
  std::vector<std::string> addresses;
  if (has_moved_) return addresses;
  for (auto& host : hosts_) addresses.push_back(ToText({host, port_}));
  return addresses;
}
