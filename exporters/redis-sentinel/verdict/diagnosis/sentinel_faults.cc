#include "exporters/redis-sentinel/verdict/diagnosis/sentinel_faults.h"

#include "exporters/redis-sentinel/causes.h"
#include "exporters/redis-sentinel/verdict/diagnosis/tickets.h"

namespace {

constexpr Duration kTiltRememberedFor = std::chrono::seconds(150);

}  // namespace

void SentinelFaults::Observe(const SentinelLook& poll, Instant at) {
  if (!poll.info) return;
  History& history = histories_[poll.sentinel];
  if (poll.info->tilt == true) history.tilt.See(true, at, kTiltRememberedFor);
  history.rejected_connections.Observe(poll.info->rejected_connections_total.value_or(0), at);
}

void SentinelFaults::Observe(const EventLook& event, Instant at) {
  if (event.event.name == "+tilt") histories_[event.sentinel].tilt.See(true, at, kTiltRememberedFor);
}

void SentinelFaults::KeepOnly(const std::set<std::string>& sentinels) {
  std::erase_if(histories_, [&](auto& entry) { return !sentinels.contains(entry.first); });
}

Tickets SentinelFaults::Judge(const DeploymentSnapshot& deployment, Instant now) const {
  Tickets tickets;
  for (const std::string& name : deployment.sentinels) {
    const TargetLabels labels = {{"sentinel", name}};
    const auto polls = deployment.sentinel_polls.find(name);
    const SentinelLook* poll = polls != deployment.sentinel_polls.end() ? polls->second.At(now) : nullptr;
    const Info* info = poll != nullptr && poll->info ? &*poll->info : nullptr;

    // A Sentinel that does not respond has an alert of its own.
    if (const auto subscribed = deployment.events.of(name).IsSubscribed(now); subscribed && info != nullptr) {
      tickets.checked.push_back({kNoEvents.alert, labels});
      if (!*subscribed) tickets.Add({&kNoEvents, name}, labels);
    }
    const auto history = histories_.find(name);
    if (history == histories_.end()) continue;
    if (history->second.tilt.At(now) != nullptr) {
      Found found{&kSentinelInTilt, name};
      if (info == nullptr || info->tilt != true)
        found.wording = "this Sentinel was in TILT within the last three minutes";
      tickets.Add(std::move(found), labels);
    }
    if (info == nullptr) continue;
    const bool is_crowded = ShareOfClients(*info) > deployment.options.objectives.clients_ratio;
    if (auto found = CrowdingOf(name, *info, is_crowded, history->second.rejected_connections.Rises(now), labels))
      tickets.found.push_back(*std::move(found));
  }
  return tickets;
}
