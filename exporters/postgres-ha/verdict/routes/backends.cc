#include <algorithm>

#include "common/endpoint/machines.h"
#include "exporters/postgres-ha/verdict/routes/haproxy_facts.h"

namespace {

constexpr Duration kSlowLogin = std::chrono::seconds(5);

// The backends that the write proxies list. A loopback address is one of HAProxy's own machine.
std::vector<Backend> BackendsOfProxies(const DataSetOptions& options, const Members& members,
                                       const std::vector<HaproxyStatus>& haproxies) {
  std::vector<Backend> backends;
  for (auto& haproxy : haproxies) {
    const auto own = ParseHostPort(haproxy.name);
    const bool is_remote = own.ok() && MachineOf(own->host) != MachineOf("localhost");
    for (auto& server : haproxy.servers) {
      const auto address = ParseHostPort(server.address);
      if (!server.for_writes || server.member.empty() || !address.ok() || address->port == 0) continue;
      if (is_remote && NormalHost(address->host) == "localhost") continue;
      backends.push_back({Backend::Kind::kHaproxy, IdOf(members, options, server.member), *address});
    }
  }
  return backends;
}

// A PgBouncer belongs to a member only if no other member shares their machine.
std::vector<Backend> BackendsOfPoolers(const DataSetOptions& options, const Members& members) {
  std::vector<Backend> backends;
  for (auto& site : options.sites)
    for (auto& pooler : site.poolers) {
      const auto is_beside = [&](auto& item) { return MachineOf(item.second.address.host) == MachineOf(pooler.host); };
      if (std::ranges::count_if(members, is_beside) == 1)
        backends.push_back(
            {Backend::Kind::kPooler, std::ranges::find_if(members, is_beside)->first, {pooler.host, pooler.port}});
    }
  return backends;
}

}  // namespace

void Backends::Update(const DataSetOptions& options, const Members& members,
                      const std::vector<HaproxyStatus>& haproxies) {
  const bool has_routes = std::ranges::any_of(options.sites, [](auto& site) { return !site.routes.empty(); });
  std::vector<Backend> found = has_routes ? BackendsOfProxies(options, members, haproxies) : std::vector<Backend>();
  std::ranges::move(BackendsOfPoolers(options, members), std::back_inserter(found));
  std::map<std::string, Backend> updated;
  const auto add = [&](const std::string& name, Backend backend) {
    backend.interval = 2 * options.sites.at(0).route_interval;
    if (const auto known = all_.find(name); known != all_.end()) backend.session = known->second.session;
    updated.emplace(name, std::move(backend));
  };
  for (auto& [id, member] : members) {
    if (member.address.host.empty() || member.server.foreign) continue;
    const HostPort own{member.address.host, member.address.port};
    std::optional<HostPort> first;
    for (auto& backend : found) {
      if (backend.member != id) continue;
      if (!first) first = backend.address;
      if (backend.address != own) add(ToText(backend.address), backend);
    }
    if (options.application && members.size() > 1)
      add(options.application->connection.user + "@" + ToText(first.value_or(own)),
          {Backend::Kind::kApplication, id, first.value_or(own)});
  }
  const auto is_same = [](auto& a, auto& b) { return a.first == b.first && a.second.member == b.second.member; };
  if (!std::ranges::equal(updated, all_, is_same)) ++revision_;
  all_ = std::move(updated);
}

bool Backends::NeedsTest(const std::string& name, const MemberId& leader) const {
  const auto own = all_.find(name);
  if (own == all_.end() || own->second.member != leader) return true;
  return std::ranges::any_of(all_, [&](auto& item) {
    const Backend::Session* last = item.second.session.Last();
    return item.second.kind == own->second.kind && (last == nullptr || last->answer != Answer::kAnswered);
  });
}

void Backends::Observe(const BackendLook& look, Landing landed_on, Instant end) {
  if (const auto backend = all_.find(look.name); backend != all_.end())
    backend->second.session.See({look.landed.answer, look.landed.error, std::move(landed_on)}, end,
                                HoldsFor(backend->second.interval, kSlowLogin));
}
