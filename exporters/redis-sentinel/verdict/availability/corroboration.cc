#include "exporters/redis-sentinel/verdict/availability/availability.h"

#include <algorithm>
#include <functional>

#include "common/system/errors.h"
#include "exporters/redis-sentinel/answer_error.h"

using namespace std::chrono_literals;

namespace {

// A Sentinel pings once a second, and a response within two more seconds is merely slow.
constexpr Milliseconds kUnreachableAfter = 3s;

// A Sentinel's entry for a node, as the master or as a replica. Null if it has none.
const Instance* EntryOf(const Membership& members, const MasterView& view, const std::string& node) {
  auto matches = [&](const Instance& entry) { return IsSame(members.nodes.all(), ToText(entry.address), node); };
  if (matches(view.master)) return &view.master;
  auto replica = std::ranges::find_if(view.replicas, matches);
  return replica == view.replicas.end() ? nullptr : &*replica;
}

using Times = std::vector<std::optional<Instant>>;  // One for each Sentinel.

// The latest time that a majority has reached, and the earliest time by which a majority had begun.
std::optional<Instant> LatestOfMajority(Times times) {
  std::ranges::sort(times, std::greater<>());
  return times[times.size() / 2];
}

std::optional<Instant> EarliestOfMajority(Times times) {
  std::ranges::sort(times, [](auto& a, auto& b) { return a && (!b || a < b); });
  return times[times.size() / 2];
}

Corroboration BySentinels(const Membership& members, bool objectively_down, Instant now) {
  const SentinelViews views = members.sentinels.Fresh(now);
  Corroboration result;
  result.unlisted = !views.empty();
  Times responses, steady, polls;
  int unreachable = 0, disconnected = 0;
  for (auto* view : views) {
    const Instance* entry = EntryOf(members, view->reported, members.master());
    if (entry == nullptr) continue;
    result.unlisted = false;
    if (entry->flags.unclear) continue;
    ++result.observers;
    const bool clock_was_set = entry->last_ok_ping < 0ms;
    responses.push_back(clock_was_set ? std::nullopt : std::optional<Instant>(view->begin - entry->last_ok_ping));
    steady.push_back(entry == &view->reported.master ? view->steady_since : std::nullopt);
    polls.push_back(view->begin);
    unreachable += entry->flags.s_down || entry->last_ok_ping > kUnreachableAfter;
    disconnected += entry->flags.disconnected;
  }
  if (result.observers == 0) return result;
  result.last_response = LatestOfMajority(responses);
  result.steady_since = EarliestOfMajority(steady);
  result.polled = LatestOfMajority(polls);
  result.unreachable = 2 * unreachable > result.observers || objectively_down;
  result.disconnected = 2 * disconnected > result.observers;
  return result;
}

}  // namespace

Corroboration CorroborateMaster(const Membership& members, bool objectively_down, Instant now) {
  Corroboration result = BySentinels(members, objectively_down, now);
  // If most Sentinels cannot reach the announced address, neither can clients, whatever other address the master has.
  if (result.unreachable) return result;
  for (auto& [name, node] : members.nodes.all()) {
    const bool works = node.result == Result::kOk && now - node.end <= members.nodes.stale_after();
    if (!works || name == members.master() || !members.IsMaster(name)) continue;
    Corroboration by_alias;
    by_alias.observers = result.observers + 1;
    by_alias.last_response = std::max(result.last_response, std::optional(node.begin));
    result = by_alias;
  }
  return result;
}

// "No route" is the exporter's own trouble, unless a Sentinel has responded since. Then only this path is affected.
PollOutcome OutcomeOfError(const Membership& members, const std::string& node, const absl::Status& error,
                           const RedisEvidence& e) {
  const std::optional<Silence>& silence = members.nodes.Of(node).silence;
  const Instant since = silence ? silence->first : e.begin;
  const bool isolated =
      std::ranges::none_of(members.sentinels.Fresh(e.end), [&](auto* view) { return view->begin >= since; });
  if (isolated && IsWithoutRoute(error)) return PollOutcome::kLocalError;
  return OutcomeOf(error);
}

Result ClassifyPoll(const Membership& members, const std::string& node, PollOutcome outcome, Instant now) {
  // The node may have returned at an address that the resolver does not reveal.
  if (outcome == PollOutcome::kSilent && members.names.MayHideServers()) return Result::kVoid;
  if (members.nodes.Of(node).reached) return Classify(outcome, {.reached = true});
  if (members.standalone) {
    const bool has_replica = std::ranges::any_of(members.nodes.all(), [](auto& item) {
      const Info* info = item.second.info();
      return info != nullptr && info->link_up == true;
    });
    return Classify(outcome, {.reached = false, .called_healthy = has_replica});
  }
  const SentinelViews views = members.sentinels.Fresh(now);
  const auto up = std::ranges::count_if(views, [&](auto* view) {
    const Instance* entry = EntryOf(members, view->reported, node);
    return entry != nullptr && IsFoundUp(*entry, now - view->begin);
  });
  // Without any Sentinel, the address may never have been reachable from this host.
  return Classify(outcome, {.reached = false, .called_healthy = views.empty() || 2 * up > std::ssize(views)});
}

std::vector<PingResponse> PingsOf(const Membership& members, const std::string& node, Instant now) {
  std::vector<PingResponse> responses;
  for (auto* view : members.sentinels.Fresh(now)) {
    const Instance* entry = EntryOf(members, view->reported, node);
    if (entry == nullptr) continue;
    const Milliseconds age = entry->last_ping_answer.value_or(entry->last_ok_ping);
    const bool refused = age + 100ms < entry->last_ok_ping;
    // In a new entry, all ages count from its creation, although no response has arrived yet.
    const bool never_responded = !refused && entry->pending_ping.value_or(-1s) + 10ms > entry->last_ok_ping;
    if (!never_responded) responses.push_back({view->begin - age, refused});
  }
  return responses;
}
