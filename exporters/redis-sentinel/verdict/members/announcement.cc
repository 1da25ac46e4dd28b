#include "exporters/redis-sentinel/verdict/members/announcement.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

namespace {

bool Names(const SentinelView& view, const NodesByName& nodes, const std::string& node) {
  return view.reported.address && IsSame(nodes, ToText(*view.reported.address), node);
}

// The Sentinels that name one server.
struct Tally {
  int votes = 0;
  long long epoch = 0;
  std::map<std::string, int> votes_by_address;

  const std::string& address() const { return votes_by_address.begin()->first; }
  bool Beats(const Tally& other) const { return std::pair(votes, epoch) > std::pair(other.votes, other.epoch); }
};

}  // namespace

// A tie goes to the current master, or else to the newer configuration. Among the addresses of the winner, prefer one
// that works from every host, then the most common one, then the current one.
std::string Announcement::MostNamed(const SentinelViews& views, const NodesByName& nodes) const {
  std::vector<Tally> servers;
  auto tally_of = [&](const std::string& address) {
    return std::ranges::find_if(servers, [&](auto& server) { return IsSame(nodes, server.address(), address); });
  };
  for (auto* view : views) {
    if (!view->reported.address || view->begin < settled_at_) continue;
    const std::string address = ToText(*view->reported.address);
    auto tally = tally_of(address);
    if (tally == servers.end()) tally = servers.emplace(tally);
    ++tally->votes;
    ++tally->votes_by_address[address];
    tally->epoch = std::max(tally->epoch, view->reported.master.config_epoch);
  }
  if (servers.empty()) return "";
  const auto current = tally_of(master_);
  auto best = current;
  for (auto server = servers.begin(); server != servers.end(); ++server)
    if (best == servers.end() || (best == current ? server->votes > best->votes : server->Beats(*best))) best = server;
  auto rank = [&](auto& entry) { return std::tuple(!IsLoopback(entry.first), entry.second, entry.first == master_); };
  return std::ranges::max_element(best->votes_by_address, {}, rank)->first;
}

// Dates a change that only new Sentinels report: until then, most of the departed ones named the current master.
Instant Announcement::LastNamedByMajority(const SentinelRegistry& sentinels, const NodesByName& nodes) const {
  std::vector<Instant> polls;
  for (auto& [sentinel, view] : sentinels.all())
    if (Names(view, nodes, master_)) polls.push_back(view.begin);
  if (polls.empty()) return announced_at_.value_or(*sentinels.first_response());
  std::ranges::sort(polls, std::greater<>());
  return polls[polls.size() / 2];
}

std::optional<Announcement::Choice> Announcement::Choose(const SentinelRegistry& sentinels, const NodesByName& nodes,
                                                         Instant at) const {
  const std::string node = MostNamed(sentinels.Fresh(at), nodes);
  if (node.empty()) return {};
  const bool same_server = IsSame(nodes, node, master_);
  // The first Sentinel to respond after a start may be partitioned, so the others get time to respond as well.
  const bool enough_reports =
      sentinels.IsMajority(sentinels.all().size()) || at - *sentinels.first_response() > kFollowWithin;
  if (!same_server && !enough_reports) return {};

  long long epoch = -1;
  std::size_t listed = 1, naming = 0, naming_now = 0;
  bool abandoned = true;  // No Sentinel may still follow the current master.
  std::optional<Instant> not_before;
  for (auto& [sentinel, view] : sentinels.all()) {
    if (!view.reported.address) continue;
    const bool recent = view.begin >= settled_at_;
    abandoned = abandoned && recent && !Names(view, nodes, master_);
    if (view.responding) listed = std::max(listed, view.reported.sentinels.size() + 1);
    if (!Names(view, nodes, node)) continue;
    ++naming;
    naming_now += view.responding && recent;
    epoch = std::max(epoch, view.reported.master.config_epoch);
    if (view.named_other && (!not_before || view.named_other < not_before)) not_before = view.named_other;
  }
  // Recreated Sentinels count epochs from 0 again. They are believed if they are a majority of those that they list.
  const bool outdated = epoch < min_epoch_ && !abandoned && 2 * naming_now <= listed;
  if (!same_server && outdated) return {};
  if (!not_before) not_before = LastNamedByMajority(sentinels, nodes);
  return Choice{node, same_server, *std::max(not_before, announced_at_), epoch, sentinels.IsMajority(naming)};
}

void Announcement::Follow(const std::string& node, bool replaced, Instant at) {
  if (replaced) last_.master.clear();  // The next epoch reflects this change, not an unseen one.
  settled_at_ = master_.empty() ? at : at + kFollowWithin;
  master_ = node;
  announced_at_ = at;
  min_epoch_ = std::max(min_epoch_, last_.epoch) + 1;
}

void Announcement::Rename(const std::string& node) {
  if (last_.master == master_) last_.master = node;
  master_ = node;
}

// While the exporter watches, it sees every change, and the epoch adds nothing: one change may raise it by more than
// one. After a gap, a higher epoch proves at least one change, but not which node was the master in between. If most
// Sentinels report a lower epoch, they have lost their state.
std::optional<Instant> Announcement::RecordEpoch(const Choice& choice, Duration stale_after, Instant at) {
  const long long epoch = choice.config_epoch;
  min_epoch_ = choice.same_server ? std::max(min_epoch_, epoch) : epoch;
  const bool same_master = last_.master == master_;
  const bool newer = epoch > last_.epoch;
  const bool reset = epoch < last_.epoch && choice.by_majority;
  const std::optional<Instant> previous = std::exchange(last_.confirmed, at);
  if (!same_master || newer || reset) {
    last_.master = master_;
    last_.epoch = epoch;
    ++revision_;
  }
  if (!same_master || !newer) return {};
  if (!previous) return at;
  return at - *previous > stale_after ? std::optional(*previous + (at - *previous) / 2) : std::nullopt;
}

JsonValue Announcement::Save() const { return JsonObject{{"master", last_.master}, {"config_epoch", last_.epoch}}; }

void Announcement::Restore(JsonView saved) {
  constexpr double kMaxEpoch = 1e15;  // A double holds this exactly.
  last_.master = saved["master"].String().value_or("");
  last_.epoch = static_cast<long long>(std::clamp(saved["config_epoch"].Number().value_or(0), 0.0, kMaxEpoch));
}
