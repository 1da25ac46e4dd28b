#pragma once
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "common/forecast/next_failure.h"
#include "tests/exporters/postgres-ha/replay.h"

// Servers without Patroni on the simulated clock. The exporter polls those that `options` lists, once a second.
struct PlainServers {
  static constexpr long long kPosition = 500'000;

  // pg1 is the primary, and streams to the others. A name that begins with "pgc" is on the second site.
  PlainServers(const std::vector<std::string>& names, const std::set<std::string>& listed) : options(TwoSites()) {
    for (SiteOptions& site : options.sites)
      std::erase_if(site.members, [&](auto& member) { return !listed.contains(member.name); });
    std::erase_if(options.sites, [](auto& site) { return site.members.empty(); });
    for (SiteOptions& site : options.sites) site.look_interval = std::chrono::seconds(1);
    for (const std::string& name : names) {
      const double start = kOrigin - 1000 + static_cast<double>(servers.size());
      servers[name] = name == "pg1" ? Primary(kPosition, 1, start) : Standby(kPosition, 1, start);
      servers[name].activity = Activity{.has_receiver = name != "pg1"};
      servers[name].health.emplace();
      if (name != "pg1") senders().push_back({"walreceiver", kPosition, kPosition});
    }
  }
  static PlainServers Single() { return {{"pg1"}, {"pg1"}}; }
  static PlainServers Pair() { return {{"pg1", "pg2"}, {"pg1", "pg2"}}; }
  // The drop-in beside one server of a pair.
  static PlainServers DropIn(const std::string& name) {
    PlainServers pair({"pg1", "pg2"}, {name});
    pair.options.sites.at(0).probe.direct = true;
    return pair;
  }

  std::vector<WalSender>& senders() { return servers.at("pg1").activity.value().senders; }
  void Disconnect(const std::string& standby) {
    servers.at(standby).receiving_timeline.reset();
    servers.at(standby).activity.value().has_receiver = false;
  }

  void Run(int seconds) {
    if (!set) set.emplace(options);
    for (const double end = at + seconds; at < end; at += 1) {
      for (const SiteOptions& site : options.sites) {
        for (const StaticMember& member : site.members) DeliverSql(*set, member.name, at, 0.01, Polled(member.name));
        for (const RouteOptions& route : site.routes)
          for (const bool fresh : {true, false})
            Deliver(*set, EvidenceOf(RouteEyeName(site.name, route.kind, fresh), {site.name, ""}, at, 0.01,
                                     RouteLook{route.kind, fresh, Polled("pg1")}));
      }
    }
  }
  void RestartExporter() {
    const std::string state = set.value().Save(NowAt(at));
    ASSERT_TRUE(set.emplace(options).Restore(state, NowAt(at)).ok());
    restarted_at = at;
  }

  ClusterSnapshot Snapshot() const { return set.value().Snapshot(NowAt(at)); }
  Report Page() const {
    Report report = Describe(Snapshot());
    NameExceptions(report);
    return report;
  }
  std::set<std::string_view> Alerts() const {
    std::set<std::string_view> alerts;
    for (auto& found : CausesOf(Snapshot()))
      if (found.ToFound().fault().level != FaultLevel::kNote) alerts.insert(found.ToFound().fault().alert);
    return alerts;
  }
  std::optional<int> Candidates() const { return Snapshot().leading_site().failover_candidates; }

  DataSetOptions options;
  std::map<std::string, SqlLook> servers;
  bool has_pg_monitor = true;
  std::optional<DataSet> set;
  double at = 0, restarted_at = 0;

 private:
  SqlLook Polled(const std::string& name) const {
    SqlLook look = servers.at(name);
    if (look.answer == Answer::kAnswered && !has_pg_monitor) {
      look.receiving_timeline.reset();
      look.health.value().lacks_pg_monitor = true;
      for (WalSender& sender : look.activity.value().senders) sender = {sender.name};
    }
    if (at == restarted_at) look.activity.reset();  // The first poll of a session does not read it.
    return look;
  }
};
