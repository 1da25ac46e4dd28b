#include "exporters/pihole/verdict/upstream_traffic.h"

#include <algorithm>
#include <cstdlib>

namespace {

// Unless strict-order is set, dnsmasq sends a query to all its upstreams every 20 s.
constexpr Duration kInUseFor = std::chrono::minutes(2);

// The upstreams keep failing if one of so many queries fails, in so many intervals in a row.
constexpr double kSentPerFailure = 10;
constexpr int kFailingIntervals = 3;

std::string CounterName(const DnsServer& upstream) { return upstream.host + "#" + std::to_string(upstream.port); }

}  // namespace

void UpstreamTraffic::Observe(const std::vector<UpstreamCounters>& counters, Instant end, Duration interval) {
  recent_queries_.clear();
  double sent = 0;
  double failed = 0;
  if (const auto* before = counters_.At(end)) {
    for (const UpstreamCounters& now : counters) {
      const auto old =
          std::find_if(before->begin(), before->end(), [&](auto& each) { return each.upstream == now.upstream; });
      const bool restarted = old == before->end() || now.sent < old->sent || now.failed < old->failed;
      if (restarted) continue;
      sent += static_cast<double>(now.sent - old->sent);
      failed += static_cast<double>(now.failed - old->failed);
      recent_queries_[now.upstream] = std::max(0LL, (now.sent - old->sent) - (now.failed - old->failed));
      if (recent_queries_[now.upstream] > 0) last_used_[now.upstream] = end;
    }
  }
  if (counters_.Last() == nullptr && !counters.empty()) {
    // At least one query in fifty goes to all upstreams, so the first totals already show which are in use.
    const auto most = std::ranges::max(counters, {}, &UpstreamCounters::sent).sent;
    for (const UpstreamCounters& now : counters)
      if (100 * (now.sent - now.failed) > most) last_used_[now.upstream] = end;
  }
  std::erase_if(last_used_, [&](auto& entry) { return end - entry.second > kInUseFor; });
  failing_intervals_ = failed > 0 && kSentPerFailure * failed >= sent ? failing_intervals_ + 1 : 0;
  counters_.See(counters, end, HoldsFor(interval));
}

void UpstreamTraffic::Observe(const DnsServer& upstream, bool resolves, Instant end, Duration interval) {
  const std::string name = CounterName(upstream);
  if (resolves || resolves_.contains(name)) resolves_[name].See(resolves, end, HoldsFor(interval));
}

void UpstreamTraffic::Keep(const std::vector<DnsServer>& configured) {
  std::erase_if(resolves_, [&](auto& item) { return std::ranges::count(configured, item.first, CounterName) == 0; });
}

std::vector<UpstreamUse> UpstreamTraffic::Upstreams(const std::vector<DnsServer>& configured, Instant now) const {
  std::vector<UpstreamUse> upstreams;
  for (std::size_t i = 0; counters_.At(now) != nullptr && i < counters_.Last()->size(); ++i) {
    const std::string& name = counters_.Last()->at(i).upstream;  // For example "10.0.0.1#5335".
    const std::size_t hash = name.find('#');
    UpstreamUse& upstream = upstreams.emplace_back(UpstreamUse{name.substr(0, hash)});
    if (hash != name.npos) upstream.port = static_cast<int>(std::strtol(name.c_str() + hash + 1, nullptr, 10));
    if (recent_queries_.contains(name)) upstream.recent_queries = recent_queries_.at(name);
    upstream.in_use = last_used_.contains(name);
  }
  for (auto& server : configured) {
    auto found = std::ranges::find_if(upstreams, [&](auto& each) { return DnsServer{each.host, each.port} == server; });
    if (found == upstreams.end()) found = upstreams.insert(found, {server.host, server.port});
    found->configured = true;
    const auto polled = resolves_.find(CounterName(server));
    const bool* resolves = polled == resolves_.end() ? nullptr : polled->second.At(now);
    if (resolves == nullptr) continue;
    found->responds = *resolves;
    found->polled = polled->second.end();
  }
  return upstreams;
}

bool UpstreamTraffic::KeepsFailing(Instant now) const {
  return counters_.At(now) != nullptr && failing_intervals_ >= kFailingIntervals;
}
